import { expect, it, vi } from 'vitest';
import type { CancellationToken } from 'vscode-jsonrpc';
import { cancelledFailure, refused } from '#client/common/failure';
import { MetricsSession, type MetricsSubject } from '#client/reports/metrics/metricsSession';
import type { MetricsPageReport } from '#protocol/reports/metrics';
import type { ReportMessage } from '#protocol/reports/report';
import { commands, env } from '#test/vscode/fake';
import { FakeServer } from '../../support';

vi.mock('vscode', () => import('#test/vscode/fake'));

const row = (...values: unknown[]) => ({ cells: values.map((value) => ({ value })) });
const table = {
  columns: [{ header: 'Resource' }, { header: 'Lists' }, { header: 'Fetched' }],
  rows: [
    { ...row('pods', 240, 3_048_000), item: { resource: 'pods', stored: 3003 } },
    row('=1+1', null, 0),
  ],
};
const read = { tables: [table], text: 'all of it' };

const context = { kind: 'context', id: 'arn:prod' } as const;
const clipboard = {
  older: [],
  newer: [{ kind: 'text', name: 'the clipboard', text: 'up 1' }],
} as const;

function setup(subject: MetricsSubject, during?: (token: CancellationToken) => unknown) {
  const answer = async (_: unknown, token: CancellationToken) => {
    await during?.(token);
    return read;
  };
  const lsp = new FakeServer({
    'etcdList/scrapePart': () => null,
    'etcdList/readMetrics': answer,
    'etcdList/contextMetrics': answer,
  });
  const [ensureOpen, explainQuery, open] = [vi.fn(), vi.fn(), vi.fn()];
  const connections = {
    ensureOpen,
    nameOf: () => 'prod',
    contextParams: ({ id }: { id: string }) => ({ context: id }),
  };
  const posted: ReportMessage<MetricsPageReport>[] = [];
  const session = new MetricsSession(
    subject,
    { lsp, connections, panel: { explainQuery }, texts: { open } },
    { post: (message) => posted.push(message), close: vi.fn() },
  );
  const shown = () => posted.map((each) => ('text' in each ? each.text : each.report?.origin));
  return { session, lsp, ensureOpen, explainQuery, open, shown };
}

it('reads and measures a context under its display name, and does not connect to it', async () => {
  const { session, lsp, ensureOpen, shown } = setup({ context });
  await session.refresh();
  await session.receive({ kind: 'measure', seconds: 10 });
  expect(session.title).toBe('API server metrics: prod');
  expect(lsp.asked.map(({ params }) => params)).toEqual([
    { context: 'arn:prod', name: 'prod', seconds: 0 },
    { context: 'arn:prod', name: 'prod', seconds: 10 },
  ]);
  expect(shown()).toEqual([
    ...['Reading the metrics of prod…', 'context', ''],
    ...['Measuring the next 10 seconds on prod…', 'measurement', ''],
  ]);
  expect(ensureOpen).not.toHaveBeenCalled();
});

it.each([
  ['a context', { context }],
  ['a text', clipboard],
])('stops reading %s on Cancel, and drops a late report', async (_, subject) => {
  let isCancelled = false;
  const { session, shown } = setup(subject, async (token): Promise<void> => {
    await session.receive({ kind: 'cancel' });
    isCancelled = token.isCancellationRequested;
  });
  await session.refresh();
  expect(isCancelled).toBe(true);
  expect(shown().slice(1)).toEqual(['Cancelled.']);
});

it('shows on the page why the metrics cannot be read', async () => {
  const { session, shown } = setup({ context }, () => Promise.reject(refused('Forbidden.')));
  await session.refresh();
  expect(shown().slice(1)).toEqual(['Forbidden.']);
});

it('lists only on the context that it read, and not if the user stays connected elsewhere', async () => {
  const { session, ensureOpen, shown } = setup({ context });
  await session.refresh();
  ensureOpen.mockRejectedValueOnce(cancelledFailure('Still connected to "staging".'));
  await session.receive({ kind: 'list', resource: 'secrets' });
  expect(shown().at(-1)).toBe('Still connected to "staging".');
  await session.receive({ kind: 'list', resource: 'pods' });
  expect(ensureOpen).toHaveBeenLastCalledWith(context);
  expect(commands.executeCommand.mock.calls).toMatchObject([
    ['etcdList.listSelected', { resource: 'pods', namespace: '' }],
  ]);
});

it('explains a row of a saved scrape, and neither runs nor measures anything', async () => {
  const { session, lsp, ensureOpen, explainQuery } = setup(clipboard);
  await session.refresh();
  await session.receive({ kind: 'list', resource: 'pods' });
  await session.receive({ kind: 'measure', seconds: 10 });
  expect(explainQuery.mock.calls).toMatchObject([
    [{ query: { resource: 'pods' }, counts: { keys: '3003' } }],
  ]);
  expect(ensureOpen).not.toHaveBeenCalled();
  expect(commands.executeCommand).not.toHaveBeenCalled();
  expect(lsp.asked.at(-1)?.method).toBe('etcdList/readMetrics');
});

it('opens the text, and copies a table with empty cells for unknown values and no formula', async () => {
  const { session, open } = setup(clipboard);
  await session.refresh();
  await session.receive({ kind: 'openText' });
  expect(open.mock.calls).toEqual([['etcd-list:/the%20clipboard', 'all of it']]);
  await session.receive({ kind: 'copyTable', table: 0 });
  await session.receive({ kind: 'copyTable', table: 7 });
  expect(env.clipboard.writeText.mock.calls).toEqual([
    ["RESOURCE,LISTS,FETCHED\r\npods,240,3048000\r\n'=1+1,,0\r\n"],
  ]);
});
