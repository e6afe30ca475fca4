import { expect, it, vi } from 'vitest';
import type { CancellationToken } from 'vscode-jsonrpc';
import { Emitter } from '../../../../client/common/emitter';
import { refused } from '../../../../client/lsp/failure';
import { UsageSession } from '../../../../client/usage/usageSession';
import type { ReportMessage } from '../../../../server/protocol/report';
import type { StorageUsage, UsageProgress } from '../../../../server/protocol/usage';
import { FakeServer } from '../support';

const vscode = vi.hoisted(() => ({ showWarningMessage: vi.fn(), executeCommand: vi.fn() }));
vi.mock('vscode', async () => ({
  CancellationTokenSource: (await import('../support')).FakeSource,
  window: vscode,
  commands: vscode,
}));

const usage = { total: { keys: 2000, bytes: 5e6 }, resources: [], databases: [], notes: [] };

const source = { kind: 'etcd', id: 'prod' } as const;

function setup(during?: (runId: string, token: CancellationToken) => unknown) {
  const server = new FakeServer({
    'etcdList/usage': async ({ runId }: UsageProgress, token: CancellationToken) => {
      await during?.(runId, token);
      return usage;
    },
  });
  const lsp = Object.assign(server, { usageProgress: new Emitter<UsageProgress>() });
  const ensureOpen = vi.fn(() => Promise.resolve());
  const posted: ReportMessage<StorageUsage>[] = [];
  const session = new UsageSession(
    source,
    { lsp, connections: { ensureOpen, nameOf: () => 'prod' } },
    { post: (message) => posted.push(message), close: vi.fn() },
  );
  const press = (kind: string) => session.receive({ kind });
  const shown = () => posted.map((message) => ('text' in message ? message.text : message.report));
  return { session, lsp, ensureOpen, press, shown };
}

it('shows its own progress and the report, also to a page that loads later', async () => {
  const { session, lsp, press, shown } = setup((runId) => {
    lsp.usageProgress.fire({ runId: 'other', resource: 'nodes', keys: 0 });
    lsp.usageProgress.fire({ runId, resource: 'pods', keys: 1500 });
  });
  await session.refresh();
  await press('ready');
  expect(shown()).toEqual([
    'Measuring…',
    'Measuring pods, 1,500 objects so far…',
    usage,
    '',
    usage,
    '',
  ]);
});

it.each(['cancel', 'close'])('stops reading on %s, and drops a late report', async (how) => {
  let isCancelled = false;
  const { session, press, shown, ensureOpen } = setup(async (_, token): Promise<void> => {
    if (how === 'cancel') await press('cancel');
    else session.dispose();
    expect(ensureOpen).toHaveBeenCalledWith(source, token);
    isCancelled = token.isCancellationRequested;
  });
  await session.refresh();
  expect(isCancelled).toBe(true);
  expect(shown()).toEqual(['Measuring…', ...(how === 'cancel' ? ['Cancelled.'] : [])]);
});

it('reads all values only after the user agrees to their size', async () => {
  const { session, lsp, press } = setup();
  await session.refresh();
  await press('readAll');
  expect(vscode.showWarningMessage.mock.lastCall?.[0]).toContain('2,000 objects, about 5.0 MB');
  vscode.showWarningMessage.mockResolvedValueOnce('Read all');
  await press('readAll');
  expect(lsp.asked).toMatchObject([{ params: { isExact: false } }, { params: { isExact: true } }]);
});

it('lists only in the etcd that it measured', async () => {
  const { session, ensureOpen, shown } = setup();
  const list = { resource: 'pods', namespace: 'web' };
  ensureOpen.mockRejectedValueOnce(refused('No answer.'));
  await session.receive({ kind: 'list', list });
  expect(shown()).toEqual(['No answer.']);
  await session.receive({ kind: 'list', list });
  expect(ensureOpen).toHaveBeenLastCalledWith(source);
  expect(vscode.executeCommand.mock.calls).toMatchObject([['etcdList.listSelected', list]]);
});
