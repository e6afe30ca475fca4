import { expect, it, vi } from 'vitest';
import { ConnectionGone } from '#client/connections/connectionGone';
import type { Connections } from '#client/connections/connections';
import { DoctorSession } from '#client/reports/doctor/doctorSession';
import { cancelledFailure } from '#client/common/failure';
import { commands } from '#test/vscode/fake';

vi.mock('vscode', () => import('#test/vscode/fake'));

function setup(diagnose: Connections['diagnose']) {
  const post = vi.fn();
  return {
    post,
    session: new DoctorSession(
      { kind: 'etcd', id: 'prod' },
      { diagnose },
      { post, close: vi.fn() },
    ),
  };
}

it('ends the checks on Cancel', async () => {
  let isCancelled: boolean | undefined;
  const { session, post } = setup(async (_, token): Promise<never> => {
    await session.receive({ kind: 'cancel' });
    isCancelled = token?.isCancellationRequested;
    throw cancelledFailure('The request was cancelled.');
  });
  await session.refresh();
  expect(isCancelled).toBe(true);
  expect(post).toHaveBeenLastCalledWith({ kind: 'status', state: 'idle', text: 'Cancelled.' });
});

it('does not show a dismissed password prompt as an error', async () => {
  const text = 'Not connected: password missing.';
  const { session, post } = setup(() => Promise.reject(cancelledFailure(text)));
  await session.refresh();
  expect(post).toHaveBeenLastCalledWith({ kind: 'status', state: 'idle', text });
});

it.each([
  ['etcd', 'Read "live"', { kind: 'etcd', id: 'live' }],
  ['context', 'Read another connection…', undefined],
] as const)(
  'offers another etcd if its own is gone, and this kind is open: %s',
  async (kind, readOther, source) => {
    const open = { source: { kind, id: 'live' }, name: 'live' };
    const gone = new ConnectionGone({ kind: 'etcd', id: 'prod', address: 'a' }, open);
    const { session, post } = setup(() => Promise.reject(gone));
    await session.refresh();
    expect(post.mock.lastCall).toMatchObject([{ state: 'failed', readOther }]);
    await session.receive({ kind: 'readOther' });
    expect(commands.executeCommand.mock.calls).toEqual([
      ['etcdList.diagnoseConnection', { source }],
    ]);
  },
);

it('edits its own connection, and ignores unknown messages', async () => {
  const { session } = setup(() => Promise.resolve([]));
  for (const message of [null, { kind: 'remove' }, { kind: 'edit', name: 'other' }]) {
    await session.receive(message);
  }
  expect(commands.executeCommand.mock.calls).toEqual([
    ['etcdList.editConnection', { source: { kind: 'etcd', id: 'prod' } }],
  ]);
});
