/** "Check selectors in workspace": brings the problems of all files and charts up to date, and counts them. */
import { basename } from 'node:path';
import { DiagnosticSeverity } from 'vscode-languageserver/node';
import { chartToRender, isTemplate } from '#selectors/helm/find';
import type { CheckedWorkspace } from '#protocol/queries/check';
import { unlessAborted } from '../../editor/failures';
import type { Progress, StartProgress } from '../../editor/progress';
import type { Router } from '../../requests/router';
import type { AnalysisCache } from '../documents/analysisCache';
import type { ClosedProblems } from './closedProblems';
import type { DiagnosticsPublisher } from '../documents/diagnosticsPublisher';
import type { DelayedDiagnostics } from '../documents/delayedDiagnostics';
import type { OpenCluster } from '../cluster/openCluster';
import { requestLabels } from '../features/selectorFeatures';
import { workspaceCoverage, type CoverageParts } from './workspaceCoverage';
import type { WorkspaceFiles } from './workspaceFiles';

export interface WorkspaceChecks extends CoverageParts {
  readonly analyses: AnalysisCache;
  readonly diagnostics: DiagnosticsPublisher;
  readonly marks: DelayedDiagnostics;
  readonly cluster: OpenCluster;
  /** Brings what we know of the files up to date with the disk. Undefined if the editor cannot watch its folders. */
  readonly readFiles: () => Promise<WorkspaceFiles | undefined>;
}

export function registerCheckWorkspace(
  router: Router,
  checks: WorkspaceChecks,
  startProgress: StartProgress,
): void {
  router.handle('etcdList/checkWorkspace', (_, call) => {
    const progress = startProgress('Checking selectors in the workspace');
    const signal = AbortSignal.any([call.signal, progress.signal]);
    return unlessAborted(checkWorkspace(checks, { ...progress, signal }), signal).finally(() =>
      progress.end(),
    );
  });
}

async function checkWorkspace(
  checks: WorkspaceChecks,
  progress: Progress,
): Promise<CheckedWorkspace> {
  const { analyses, cluster, diagnostics, closed, charts, projects, readFiles } = checks;
  const { signal } = progress;
  const files = await readFiles();
  const setups = await projects.files();
  const isChecked = (path: string): boolean => setups.of(path) !== 'excluded';
  const paths = ((await files?.paths()) ?? []).filter(isChecked).sort();
  const skipped = new Set([...(files?.skipped ?? []), ...partlyChecked(closed)]);
  for (const path of paths) if (checks.objects.index.isLeftOut(path)) skipped.add(path);
  const unfinished = [...(files?.unfinished ?? [])];
  const chartFiles = paths.filter((path) => basename(path) === 'Chart.yaml');
  const folders = [...new Set(chartFiles.flatMap((path) => chartToRender(path) ?? []))];
  const failedCharts = [];
  for (const [i, path] of folders.entries()) {
    signal.throwIfAborted();
    progress.report(`chart ${i + 1} of ${folders.length}, ${basename(path)}`);
    const result = await charts.keep(path, signal);

    // Null means that Helm is turned off, and undefined that the chart was checked.
    const failure = result === undefined ? null : result.failure;
    if (failure !== undefined) failedCharts.push({ path, failure });
    for (const [file, { note, hiddenSelectors }] of result?.templates ?? []) {
      if (note !== undefined || hiddenSelectors > 0) skipped.add(file);
    }
  }

  signal.throwIfAborted();

  // The findings of open files also rest on the connected cluster.
  await cluster.readAgain((document) => requestLabels(analyses, document, cluster.store));
  const shown = [...(await diagnostics.checkNow()), ...(await closed.checkNow())];
  checks.marks.showAll();
  const count = (level: DiagnosticSeverity): number =>
    shown.filter(({ severity }) => severity === level).length;
  return {
    files: paths.length,
    charts: folders.length - failedCharts.length,
    errors: count(DiagnosticSeverity.Error),
    warnings: count(DiagnosticSeverity.Warning),
    ...(await workspaceCoverage(checks, paths, signal)),
    failedCharts,
    skipped: [...unfinished, ...[...skipped].filter(isChecked).sort()],
    stoppedEarly: unfinished.length > 0,
  };
}

/** The paths of files that were checked only in part. Omits templates, whose chart's result says so. */
function partlyChecked({ saved }: ClosedProblems): string[] {
  return [...saved].flatMap(([path, { analysis }]) => {
    const hasGap = analysis.diagnostics.some(({ code }) => code === 'not-checked');
    return (hasGap || analysis.summary?.templatedSelectors) && !isTemplate(path) ? path : [];
  });
}
