import { expect, it, vi } from 'vitest';
import type { CancellationToken } from 'vscode-jsonrpc';
import { Emitter } from '#client/common/emitter';
import { CompareSession } from '#client/reports/compare/compareSession';
import type { EditorAccess } from '#client/status/access';
import type { CompareProgress, CompareReport } from '#protocol/reports/compare';
import { compared, forecastWithoutStream as forecast } from '#test/reports/sampleReports';
import { FakeServer, query } from '../../support';

vi.mock('vscode', () => import('#test/vscode/fake'));

type Compare = (runId: string, token: CancellationToken) => unknown;

function setup(compare: Compare = () => compared) {
  const server = new FakeServer({
    'etcdList/forecastWays': () => forecast,
    'etcdList/compareWays': ({ runId }: CompareProgress, token: CancellationToken) =>
      compare(runId, token),
  });
  const lsp = Object.assign(server, { compareProgress: new Emitter<CompareProgress>() });
  const status = { state: 'connected', name: 'prod', connectionNumber: 1 };
  const ask = vi.fn<EditorAccess['ask']>();
  const connect = () => (status.state = 'connected');
  const access = {
    facts: () => ({ status, trusted: true }),
    ask,
    connect,
  } as unknown as EditorAccess;
  const page = { report: null as CompareReport | null, statuses: [] as string[], close: vi.fn() };
  const session = new CompareSession(
    { query, toTheEnd: true },
    { lsp, access },
    {
      close: page.close,
      post: (message) => {
        if (message.kind === 'report') page.report = message.report;
        else page.statuses.push(`${message.state} ${message.text}`.trim());
      },
    },
  );
  const press = (kind: string) => session.receive({ kind });
  const reads = () => lsp.asked.filter(({ method }) => method === 'etcdList/compareWays');
  return { session, lsp, status, page, press, reads, ask };
}

it('reads the list only after the user agrees, and once for each agreement', async () => {
  const { page, press, reads } = setup();
  await press('agree');
  expect(page.report).toEqual({ forecast });
  expect(reads()).toEqual([]);
  await Promise.all([press('agree'), press('agree')]);
  await press('agree');
  expect(reads()).toMatchObject([{ params: { query, toTheEnd: true } }]);
  expect(page.report?.result).toEqual(compared);
  await press('refresh');
  expect([page.report?.result, reads().length]).toEqual([undefined, 1]);
});

it('closes the page when the user declines', async () => {
  const { session, page, press, reads } = setup();
  await session.refresh();
  await press('decline');
  expect(page.close).toHaveBeenCalledOnce();
  expect(reads()).toEqual([]);
});

it('asks again if another etcd was opened since the estimate', async () => {
  const { session, status, page, press, reads } = setup();
  await session.refresh();
  const first = page.report;
  Object.assign(status, { name: 'staging', connectionNumber: 2 });
  await press('agree');
  expect(page.report).not.toBe(first);
  expect([page.report, reads()]).toEqual([{ forecast }, []]);
  status.state = 'disconnected';
  await press('agree');
  expect([page.report, reads()]).toEqual([{ forecast }, []]);
  expect(page.statuses.at(-1)).toBe('failed Connect to etcd, then compare again.');
});

it('offers to connect, and then estimates again, on a page from before a reload', async () => {
  const { session, status, page, press, reads, ask } = setup();
  status.state = 'disconnected';
  ask.mockResolvedValue('Connect…');
  session.restore({ title: 'Compare', reading: { report: { forecast }, readAt: 1 } });
  await press('agree');
  expect([status.state, page.statuses.at(-1), reads()]).toEqual(['connected', 'idle', []]);
});

it('shows its own progress, without the stream that this etcd lacks', async () => {
  const { session, lsp, page, press } = setup((runId) => {
    lsp.compareProgress.fire({ runId: 'other', way: 'pages', keys: 1 });
    lsp.compareProgress.fire({ runId, way: 'naive', keys: 1500 });
    const arriving = { received: 1_200_000, expected: 4_800_000 };
    lsp.compareProgress.fire({ runId, way: 'naive', keys: 0, arriving });
    return compared;
  });
  await session.refresh();
  await press('agree');
  expect(page.statuses.slice(-4)).toEqual([
    'running Comparing…',
    'running Fixed pages (2 of 3): 1,500 keys so far…',
    'running Fixed pages (2 of 3), receiving 1.2 of 4.8 MB…',
    'idle',
  ]);
});

it('shows the partial result of a cancelled comparison', async () => {
  const partial = { ...compared, failure: { code: 'cancelled', sentence: 'Stopped.' } };
  const { session, page, press } = setup(async (_, token): Promise<unknown> => {
    await press('cancel');
    return token.isCancellationRequested ? partial : compared;
  });
  await session.refresh();
  await press('agree');
  expect([page.report?.result, page.statuses.at(-1)]).toEqual([partial, 'idle Cancelled.']);
});

it('drops the late result of a cancelled comparison once a new estimate is shown', async () => {
  const { session, page, press } = setup(async (): Promise<unknown> => {
    await press('cancel');
    await press('refresh');
    return compared;
  });
  await session.refresh();
  await press('agree');
  expect(page.report).toEqual({ forecast });
});

it('shows a failure together with what was read until then', async () => {
  const failed = { ...compared, failure: { code: 'etcd', sentence: 'Answers differ.' } };
  const { session, page, press } = setup(() => failed);
  await session.refresh();
  await press('agree');
  expect([page.report?.result, page.statuses.at(-1)]).toEqual([failed, 'failed Answers differ.']);
});
