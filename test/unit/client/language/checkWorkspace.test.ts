import { setImmediate as settle } from 'node:timers/promises';
import { expect, it, vi } from 'vitest';
import { checkWorkspace } from '#client/language/checkWorkspace';
import type { LspClient } from '#client/lsp/lspClient';
import type { CheckedWorkspace, SelectorGap } from '#protocol/queries/check';
import { commands, pick, Range, Uri, window, workspace } from '#test/vscode/fake';

vi.mock('vscode', () => import('#test/vscode/fake'));

const coverage = { matched: 0, withFinding: 0, unmatched: 0, formOnly: 0, notChecked: 0 };
const CLEAN = {
  coverage,
  gaps: [],
  files: 1,
  charts: 0,
  errors: 0,
  warnings: 0,
  failedCharts: [],
  skipped: [],
  stoppedEarly: false,
};
const broken = { path: '/repo/oven', failure: 'helm was not found' };

it.each<[Partial<CheckedWorkspace>, string]>([
  [{}, 'Found 0 errors and 0 warnings in 1 file.'],
  [
    { coverage: { ...coverage, matched: 3, unmatched: 2 } },
    'Found 0 errors and 0 warnings in 1 file. 3 of 5 selectors match.',
  ],
  [
    { files: 0, skipped: ['/repo'], stoppedEarly: true },
    'Found 0 errors and 0 warnings in 0 files. Not fully checked: the workspace is too large. Run "etcd-list lint" instead.',
  ],
  [{ files: 0 }, 'Found no YAML or JSON files: open a folder with manifests or charts.'],
  [
    { files: 1200, charts: 2, errors: 1, warnings: 3, skipped: ['/repo/a.yaml'] },
    'Found 1 error and 3 warnings in 1,200 files and 2 charts. Not fully checked: a.yaml.',
  ],
  [
    { failedCharts: [broken, broken], skipped: ['/repo/a.yaml', '/repo/b.yaml', '/repo/c.yaml'] },
    'Found 0 errors and 0 warnings in 1 file. Not checked: the chart oven (helm was not found) and 1 other. Not fully checked: a.yaml and 2 other files.',
  ],
  [
    { failedCharts: [{ ...broken, failure: null }] },
    'Found 0 errors and 0 warnings in 1 file. Not checked: the chart oven (etcdList.helm.enabled is off).',
  ],
])('ends with one line, and shows the problems if there are any: %j', async (result, line) => {
  workspace.asRelativePath.mockImplementation((path) => path.replace('/repo/', ''));
  const request = () => Promise.resolve({ ...CLEAN, ...result });
  await checkWorkspace({ request } as Pick<LspClient, 'request'>);
  expect(window.showInformationMessage.mock.calls.map(([text]) => text)).toEqual([line]);
  expect(commands.executeCommand).toHaveBeenCalledTimes(result.errors ? 1 : 0);
  await settle();
  expect(window.showQuickPick).not.toHaveBeenCalled();
});

it('lists the unmatched selectors first, and opens the chosen one', async () => {
  const gaps: SelectorGap[] = [
    { path: '/a.yaml', line: 2, column: 1, state: 'formOnly', text: 'only the syntax' },
    { path: '/$(zap).yaml', line: 5, column: 3, state: 'unmatched', text: 'nothing matches' },
  ];
  workspace.asRelativePath.mockImplementation((path) => path.slice(1));
  window.showInformationMessage.mockResolvedValue('Show the other selectors');
  pick('zap');

  const request = () => Promise.resolve({ ...CLEAN, gaps });
  await checkWorkspace({ request } as Pick<LspClient, 'request'>);

  await expect
    .poll(() => window.showTextDocument.mock.lastCall)
    .toEqual([Uri.file('/$(zap).yaml'), { selection: new Range(4, 2, 4, 2) }]);
  expect(window.showQuickPick.mock.lastCall?.[0]).toMatchObject([
    { label: '$ (zap).yaml:5', detail: 'nothing matches' },
    { label: 'a.yaml:2', detail: 'only the syntax' },
  ]);
});
