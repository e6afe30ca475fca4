/** VS Code services for the panel: clipboard, files and dialogs. */
import { commands, env, window, type LogOutputChannel } from 'vscode';
import { cellText } from '#common/text/escape';
import { counted } from '#common/text/numbers';
import { commands as names } from '#protocol/names';
import type { ExportFormat } from '#protocol/messages/panel';
import { withoutIcons } from './common/withoutIcons';
import type { LargeReads } from './common/largeReads';
import { openSetting } from './common/notices';
import { showCopied } from './common/statusMessage';
import type { WaysComparison } from './reports/compare/comparison';
import { openSection } from './lsp/ruleLink';
import type { HistoryView } from './objects/historyView';
import type { ObjectDocuments } from './objects/objectDocuments';
import { saveFile } from './common/saveFile';
import { saveQuery } from './queries/saveQuery';
import type { Workbench } from './panel/bridge';

const filters: Record<ExportFormat, Record<string, string[]>> = {
  csv: { CSV: ['csv'] },
  json: { JSON: ['json'] },
  ndjson: { NDJSON: ['ndjson', 'jsonl'] },
  receipt: { 'Request log (NDJSON)': ['jsonl'] },
};

export function createWorkbench(
  log: LogOutputChannel,
  objects: ObjectDocuments,
  historyView: HistoryView,
  comparison: WaysComparison,
  largeReads: LargeReads,
): Workbench {
  return {
    copy: async (text, what, difference) => {
      if (text !== null) await env.clipboard.writeText(text);
      showCopied(what, difference);
    },
    save: ({ format, text, suggestedName }) => saveFile(suggestedName, text, filters[format]),
    saveQuery,
    pickLabel: async ({ keys }) => {
      const items = keys.map(([key, rows]) => ({
        key,
        label: withoutIcons(cellText(key)),
        description: counted(rows, 'row'),
      }));
      const picked = await window.showQuickPick(items, { title: 'Show a label as a column' });
      return picked?.key ?? null;
    },
    showLog: () => log.show(),
    openSetting,
    openSection,
    runCommand: async (command) => {
      await commands.executeCommand(command);
    },
    confirm: (read) => largeReads.confirm(read),
    openObject: ({ row, ...params }, token) =>
      objects.open(
        { ...params, key: row.key, reveal: false, ...(row.foundIn && { field: row.foundIn }) },
        token,
      ),
    showNamespaceUsage: async ({ namespace, handle: { source } }) => {
      // The command takes a row of the side bar.
      const row = { kind: 'namespace', resource: '', namespace, source };
      await commands.executeCommand(names.showNamespaceUsage, row);
    },
    showHistory: (subject) => historyView.show(subject),
    showRecovery: async ({ row, ...params }, token) => {
      const recovery = await objects.recoveryOfRow(
        { ...params, key: row.key, reveal: false },
        token,
      );
      await commands.executeCommand(names.showRecovery, { recovery });
    },
    compare: ({ query, toTheEnd }) => comparison.run(query, toTheEnd),
  };
}
