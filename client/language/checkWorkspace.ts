import { commands, Range, Uri, window, workspace } from 'vscode';
import { coverageText } from '#common/text/coverageText';
import { cellText } from '#common/text/escape';
import { counted } from '#common/text/numbers';
import { asSentence } from '#common/text/sentences';
import type { CheckedWorkspace } from '#protocol/queries/check';
import { showInformation } from '../common/notices';
import type { LspClient } from '../lsp/lspClient';
import { pickGap, SHOW_GAPS } from './pickGap';

export async function checkWorkspace(lsp: Pick<LspClient, 'request'>): Promise<void> {
  const checked = await lsp.request('etcdList/checkWorkspace', null);
  if (checked.errors + checked.warnings > 0) {
    await commands.executeCommand('workbench.panel.markers.view.focus');
  }

  void showSummary(checked);
}

async function showSummary(checked: CheckedWorkspace): Promise<void> {
  const texts = [foundText(checked), coverageText(checked.coverage), ...gapTexts(checked)];
  const summary = cellText(texts.filter(Boolean).map(asSentence).join(' '));
  const buttons = checked.gaps.length > 0 ? [SHOW_GAPS] : [];
  if ((await showInformation(summary, ...buttons)) !== SHOW_GAPS) return;

  const picked = await pickGap(
    checked.gaps,
    (gap) => `${workspace.asRelativePath(gap.path)}:${gap.line}`,
  );
  if (picked === undefined) return;

  const { path, line, column } = picked;
  const selection = new Range(line - 1, column - 1, line - 1, column - 1);
  await window.showTextDocument(Uri.file(path), { selection });
}

function foundText({ files, charts, errors, warnings, stoppedEarly }: CheckedWorkspace): string {
  if (files === 0 && !stoppedEarly) {
    return 'found no YAML or JSON files: open a folder with manifests or charts';
  }

  const where = counted(files, 'file') + (charts > 0 ? ` and ${counted(charts, 'chart')}` : '');
  return `found ${counted(errors, 'error')} and ${counted(warnings, 'warning')} in ${where}`;
}

function gapTexts({ failedCharts, skipped, stoppedEarly }: CheckedWorkspace): string[] {
  const texts: string[] = [];
  const [chart] = failedCharts;
  if (chart !== undefined) {
    const why = chart.failure ?? 'etcdList.helm.enabled is off';
    const others =
      failedCharts.length > 1 ? ` and ${counted(failedCharts.length - 1, 'other')}` : '';
    texts.push(`not checked: the chart ${workspace.asRelativePath(chart.path)} (${why})${others}`);
  }

  const [file] = skipped;
  if (stoppedEarly) {
    texts.push('not fully checked: the workspace is too large', 'run "etcd-list lint" instead');
  } else if (file !== undefined) {
    const others = skipped.length > 1 ? ` and ${counted(skipped.length - 1, 'other file')}` : '';
    texts.push(`not fully checked: ${workspace.asRelativePath(file)}${others}`);
  }

  return texts;
}
