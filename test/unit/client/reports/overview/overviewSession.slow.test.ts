import { expect, it, vi } from 'vitest';
import type { CancellationToken } from 'vscode-jsonrpc';
import { Emitter } from '#client/common/emitter';
import { refused } from '#client/common/failure';
import { OverviewSession } from '#client/reports/overview/overviewSession';
import type { Overview, OverviewPageReport, OverviewProgress } from '#protocol/reports/overview';
import type { ReportMessage } from '#protocol/reports/report';
import type { UsageReport } from '#protocol/reports/usage';
import { commands, env } from '#test/vscode/fake';
import { FakeServer, handle } from '../../support';

vi.mock('vscode', () => import('#test/vscode/fake'));

const source = { kind: 'context', id: 'prod' } as const;
const advice = [{ text: 'Wait.' }, { text: 'Compact.', commands: ['compact', 'defrag'] }];
const part = { status: 'trouble', verdict: [], tables: [], notes: [] } as const;
const card = {
  severity: 'note',
  title: '',
  when: '',
  basis: 'measured',
  figures: [],
  nextStep: '',
} as const;
const usage = {
  ...part,
  question: 'usage',
  findings: [{ ...card, summary: '', evidence: [], advice }],
} as const;
const partial: Overview = { about: ['prod'], health: [], parts: [usage], blindSpots: [] };
const whole: Overview = { ...partial, parts: [{ ...part, question: 'load', findings: [] }, usage] };
const measurement = { verdict: ['inventory loads the API server.'] };
const usagePage: UsageReport = {
  ...part,
  findings: [],
  objects: [],
  databases: [],
  hasAlarm: false,
};

function setup(during?: (runId: string, token: CancellationToken) => unknown) {
  const server = new FakeServer({
    'etcdList/overview': async ({ runId }: OverviewProgress, token: CancellationToken) => {
      await during?.(runId, token);
      return { ...whole, metrics: measurement };
    },
  });
  const lsp = Object.assign(server, { overviewProgress: new Emitter<OverviewProgress>() });
  const ensureOpen = vi.fn(() => Promise.resolve(handle));
  const posted: ReportMessage<OverviewPageReport>[] = [];
  const metrics = { readContext: vi.fn(), showMeasurement: vi.fn() };
  const pages = { usage: { show: vi.fn() }, panel: { show: vi.fn() } };
  const session = new OverviewSession(
    source,
    { lsp, metrics, ...pages, connections: { ensureOpen, nameOf: () => 'prod' } },
    { post: (message) => posted.push(message), close: vi.fn() },
  );
  /** Status texts, and the number of answers of each report. */
  const shown = () =>
    posted.map((each) => ('text' in each ? each.text : each.report?.parts.length));
  return { session, lsp, metrics, ...pages, ensureOpen, shown };
}

it('shows its own progress, and each answer as it arrives', async () => {
  const { session, lsp, shown } = setup((runId) => {
    lsp.overviewProgress.fire({ runId: 'other', overview: whole });
    lsp.overviewProgress.fire({ runId, overview: partial });
    lsp.overviewProgress.fire({ runId, text: 'Watching…' });
  });
  await session.refresh();
  expect(shown()).toEqual(['Connecting…', 0, 'Reading…', 1, 'Watching…', 2, '']);
});

it('keeps the earlier answers if a refresh cannot connect', async () => {
  const { session, ensureOpen, shown } = setup();
  await session.refresh();
  const { reading } = session;
  ensureOpen.mockRejectedValueOnce(refused('No answer.'));
  await session.refresh();
  const answers = shown().findLast((each) => typeof each === 'number');
  expect([session.reading, answers, shown().at(-1)]).toEqual([reading, 2, 'No answer.']);
});

it('stores no figures if its first read cannot connect', async () => {
  const { session, ensureOpen } = setup();
  ensureOpen.mockRejectedValueOnce(refused('No.'));
  await session.refresh();
  expect(session.reading).toBeUndefined();
});

it('cancels the request, and keeps the answers so far', async () => {
  let isCancelled = false;
  const { session, lsp, shown } = setup(async (runId, token) => {
    lsp.overviewProgress.fire({ runId, overview: partial });
    await session.receive({ kind: 'cancel' });
    isCancelled = token.isCancellationRequested;
    throw refused('Stopped.');
  });
  await session.refresh();
  expect([isCancelled, ...shown().slice(-2)]).toEqual([true, 1, 'Cancelled.']);
});

it('opens the metrics of the interval that it watched, once it has them', async () => {
  const { session, metrics } = setup();
  await session.receive({ kind: 'openMetrics' });
  await session.refresh();
  await session.receive({ kind: 'openMetrics' });
  expect(metrics.readContext.mock.calls).toEqual([[source]]);
  expect(metrics.showMeasurement.mock.calls).toEqual([
    [source, measurement, session.reading?.readAt],
  ]);
});

it('opens the usage that it has measured, even while it still watches', async () => {
  const {
    session,
    lsp,
    usage: pages,
  } = setup(async (runId) => {
    await session.receive({ kind: 'openUsage' });
    lsp.overviewProgress.fire({ runId, usage: usagePage });
    await session.receive({ kind: 'openUsage' });
  });
  await session.refresh();
  await session.receive({ kind: 'openUsage' });
  expect(pages.show.mock.calls.map((call: unknown[]) => [call[0], call[2]])).toEqual([
    [source, undefined],
    [source, usagePage],
    [source, usagePage],
  ]);
});

it('opens an audit log', async () => {
  await setup().session.receive({ kind: 'openAuditLog' });
  expect(commands.executeCommand.mock.lastCall).toEqual(['etcdList.analyzeAuditLog']);
});

it('runs a list only on its own source', async () => {
  const { session, panel, ensureOpen, shown } = setup();
  const list = { resource: 'pods', namespace: 'shop', labelSelector: 'app=web' };
  commands.executeCommand.mockClear();
  ensureOpen.mockRejectedValueOnce(refused('No answer.'));
  await session.receive({ kind: 'list', ...list });
  expect([shown(), commands.executeCommand.mock.calls]).toEqual([['No answer.'], []]);
  await session.receive({ kind: 'list', ...list });
  expect(ensureOpen).toHaveBeenLastCalledWith(source);
  // The panel takes the place of the page before the list would open it beside it.
  expect(panel.show).toHaveBeenCalledOnce();
  expect(panel.show).toHaveBeenCalledBefore(commands.executeCommand);
  expect(commands.executeCommand.mock.calls).toEqual([
    ['etcdList.listSelected', { ...list, fieldSelector: '' }],
  ]);
});

it('copies only commands of its own report', async () => {
  const { session } = setup();
  await session.refresh();
  for (const index of [0, 1, 2, 'rm']) await session.receive({ kind: 'copy', advice: index });
  expect(env.clipboard.writeText.mock.calls).toEqual([['compact\ndefrag']]);
});

it('allows listing every resource only for the read that its button starts', async () => {
  const { session, lsp } = setup();
  for (const kind of ['refresh', 'countAll', 'refresh']) await session.receive({ kind });
  expect(lsp.asked).toMatchObject(
    [false, true, false].map((mayCountAll) => ({ params: { mayCountAll } })),
  );
});
