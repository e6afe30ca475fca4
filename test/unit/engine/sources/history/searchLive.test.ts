import { expect, it, onTestFinished, vi } from 'vitest';
import { utf8 } from '#common/bytes';
import { startDemoEtcd } from '#engine/sources/demo/demoEtcd';
import type { Search } from '#engine/sources/history/search';
import { PROGRESS_DEADLINE_MS, searchLive } from '#engine/sources/history/searchLive';
import { waitFor } from '../../../../support/waitFor';
import { openEtcd } from '../../../../support/followedList';
import { overriding } from '../../../../support/readerOverride';
import { batch, modified, progress, scriptedWatches } from '../../../../support/scriptedWatch';

const writes = (first: number, last: number) =>
  Array.from({ length: last - first + 1 }, (_, i) => modified('/app/a', BigInt(first + i)));

const searchOfApp = (): Search => ({
  keys: { key: utf8('/app/'), rangeEnd: utf8('/app0') },
  onlyDeleted: true,
  selects: ({ isDeletion }) => isDeletion,
  limit: 20,
  confirmed: false,
  signal: new AbortController().signal,
  cost: { requests: 0, bytes: 0, replayedRevisions: 0 },
});

/** An etcd whose latest revision is this one. */
async function readerAt(revision: number) {
  const etcd = await startDemoEtcd();
  onTestFinished(() => etcd.stop());
  etcd.store.putAll(utf8('/other'), Array(revision - 1).fill(utf8('1')) as Uint8Array[]);
  return (await openEtcd({ endpoints: [etcd.endpoint] })).etcd!.reader;
}

it('counts what etcd rereads after a full batch that arrives in fragments', async () => {
  const { watch } = scriptedWatches([
    { steps: [progress(2001n)] },
    { steps: [batch(writes(2, 601), true), batch(writes(602, 1001)), progress(2001n)] },
  ]);
  const search = searchOfApp();
  await searchLive(overriding(await readerAt(2001), { watch }), search);
  const [firstWatch, secondWatch, reread] = [500, 2000, 1000];
  expect(search.cost.replayedRevisions).toBe(firstWatch + secondWatch + reread);
});

it.each(['arrives', 'is queued'])('keeps a watch while its reply %s', async (state) => {
  const scripted = scriptedWatches([{}, { steps: [progress(10n)] }]);
  let isQueued = state === 'is queued';
  const reader = overriding(await readerAt(10), {
    watch: (request, options) => ({
      ...scripted.watch(request, options),
      isQueued: () => isQueued,
    }),
  });
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  const searching = searchLive(reader, searchOfApp());
  const call = await waitFor(() => scripted.calls[0]);
  for (let received = 1; received < 10; received++) {
    if (!isQueued) call.options?.onBytes?.({ received, expected: undefined });
    vi.advanceTimersByTime(PROGRESS_DEADLINE_MS / 2);
  }
  expect(call.cancelled).toBe(false);
  isQueued = false;
  vi.advanceTimersByTime(2 * PROGRESS_DEADLINE_MS);
  expect(call.cancelled).toBe(true);
  await searching;
});

it('refuses kine', async () => {
  const reader = await readerAt(2);
  const kine = overriding(reader, {
    status: async (endpoint) => ({ ...(await reader.status(endpoint)), isKine: true }),
  });
  await expect(searchLive(kine, searchOfApp())).rejects.toThrow('this server is kine');
});

it('asks for progress, so that one watch is enough for keys without changes', async () => {
  const search = searchOfApp();
  expect((await searchLive(await readerAt(10), search)).writes).toEqual([]);
  expect(search.cost.replayedRevisions).toBe(9);
});
