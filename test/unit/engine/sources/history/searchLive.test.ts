import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { utf8 } from '#common/cluster/bytes';
import type { MemberStatus } from '#engine/etcd/interfaces';
import { startDemoEtcd } from '#engine/sources/demo/demoEtcd';
import type { Search } from '#engine/sources/history/search';
import { PROGRESS_DEADLINE_MS, searchLive } from '#engine/sources/history/searchLive';
import { overriding } from '#test/etcd/readerOverride';
import { scriptedError, scriptedEtcd, scriptedValue } from '#test/etcd/scriptedEtcd';
import { openEtcd } from '#test/lists/followedList';
import { waitFor } from '#test/waitFor';
import { batch, modified, progress, scriptedWatches } from '../../scriptedWatch';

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

it('leaves room for rereads on an etcd without progress, where it watches all keys', async () => {
  const reader = await readerAt(4001);
  const status = async (endpoint: string) => ({
    ...(await reader.status(endpoint)),
    version: '3.4.0',
  });
  const search = searchOfApp();
  const { unsearched } = await searchLive(overriding(reader, { status }), search);
  expect([unsearched?.upTo, search.cost.replayedRevisions]).toEqual(['1501', 500 + 2500 + 1500]);
});

it('gives up an unasked watch if keys that seemed quiet fill a batch', async () => {
  const { watch } = scriptedWatches([{ steps: [batch(writes(2, 1001)), progress(4001n)] }]);
  const search = { ...searchOfApp(), limit: Infinity };
  const { unsearched } = await searchLive(overriding(await readerAt(4001), { watch }), search);
  expect(unsearched).toEqual({ upTo: '4001', revisions: 4000, reason: 'notConfirmed' });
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

describe('a denied status', () => {
  const denied = scriptedError('permissionDenied');
  const status = () => Promise.reject(denied);

  it('allows no unasked replay', async () => {
    const search = searchOfApp();
    const { unsearched } = await searchLive(overriding(await readerAt(100), { status }), search);
    expect([unsearched?.reason, search.cost.replayedRevisions]).toEqual(['notConfirmed', 0]);
  });

  it('relies on progress only if the user may not watch all keys', async () => {
    const { watch, calls } = scriptedWatches([{ opened: denied }, { steps: [progress(10n)] }]);
    await searchLive(overriding(await readerAt(10), { status, watch }), {
      ...searchOfApp(),
      confirmed: true,
    });
    expect(calls.map(({ request }) => request.key)).toEqual([Uint8Array.of(0), utf8('/app/')]);
  });

  it('is the only reason to try again after a denied watch', async () => {
    const { watch } = scriptedWatches([{ opened: denied }, { steps: [progress(10n)] }]);
    const reader = overriding(await readerAt(10), { watch });
    await expect(searchLive(reader, searchOfApp())).rejects.toBe(denied);
  });
});

describe('a long past', () => {
  /** Every watch reaches the latest revision without an event. Only `/app/kept` exists. */
  async function searchIn(revisions: number, more: Partial<Search> = {}, dbSizeInUseBytes = 1n) {
    const revision = BigInt(revisions + 1);
    const kept = { ...scriptedValue('/app/kept', new Map()), modRevision: revision };
    const { reader } = scriptedEtcd({
      watch: scriptedWatches([{ steps: [progress(revision)] }]).watch,
      range: (request) => {
        const exists = request.revision === revision && Buffer.from(kept.key).equals(request.key);
        const kvs = exists ? [kept] : [];
        return Promise.resolve({ kvs, count: 0n, more: false, revision, bytes: 0, endpoint: '' });
      },
    });
    const sizes = { dbSizeBytes: 1_000_000_000n, dbSizeInUseBytes };
    const status = () => Promise.resolve({ version: '3.6.0', ...sizes } as MemberStatus);
    const search = { ...searchOfApp(), ...more };
    const { unsearched } = await searchLive({ ...reader, status }, search);
    return [unsearched?.reason, search.cost.replayedRevisions];
  }
  const answer = (isAgreed: boolean) => ({ ask: () => Promise.resolve(isAgreed) });
  const existing = { keys: { key: utf8('/app/kept') }, onlyDeleted: false };

  it('is replayed only if the user agrees', async () => {
    expect(await searchIn(6000)).toEqual(['notConfirmed', 500 + 4500]);
    expect(await searchIn(6000, answer(false))).toEqual(['notConfirmed', 500 + 4500]);
    expect(await searchIn(6000, answer(true))).toEqual([undefined, 500 + 4500 + 6000]);
    expect(await searchIn(6000, { confirmed: true })).toEqual([undefined, 500 + 5000 + 6000]);
  });

  it.each([
    [4500, 500 + 4500],
    [4501, 4501],
    [5000, 5000],
  ])('needs no consent for %i revisions that change other keys', async (revisions, replayed) => {
    expect(await searchIn(revisions)).toEqual([undefined, replayed]);
  });

  it('is replayed once for a search without a limit, or for one key', async () => {
    expect(await searchIn(6000, { limit: Infinity, ...answer(true) })).toEqual([undefined, 6000]);
    const oneKey = { keys: { key: utf8('/app/gone') }, confirmed: true };
    expect(await searchIn(6000, oneKey)).toEqual([undefined, 500 + 6000]);
  });

  it('is offered once, and searched in part after a no', async () => {
    const ask = vi.fn(() => Promise.resolve(false));
    expect(await searchIn(6000, { limit: Infinity, ask })).toEqual(['notConfirmed', 5000]);
    expect(ask).toHaveBeenCalledOnce();
  });

  const LARGE = 12_000_001n;

  it('needs the agreement for any replay in a large database', async () => {
    expect(await searchIn(1000, {}, LARGE - 1n)).toEqual([undefined, 500 + 1000]);
    expect(await searchIn(1, {}, LARGE)).toEqual(['notConfirmed', 0]);
    expect(await searchIn(0, {}, LARGE)).toEqual([undefined, 0]);
  });

  it("takes the file's size if etcd does not report the bytes in use", async () => {
    expect(await searchIn(1, {}, 0n)).toEqual(['notConfirmed', 0]);
  });

  it.each([
    [6000, 6000, [undefined, 500 + 5000 + 6000]],
    [50_001, 5000, ['tooMany', 500 + 5000]],
  ])('asks once for all steps of %i revisions', async (revisions, longest, result) => {
    const ask = vi.fn(() => Promise.resolve(true));
    expect(await searchIn(revisions, { ask }, LARGE)).toEqual(result);
    expect(ask.mock.calls).toEqual([[longest]]);
  });

  it('is never replayed above the limit', async () => {
    const agreed = { confirmed: true, ...answer(true) };
    expect(await searchIn(50_001, agreed)).toEqual(['tooMany', 500 + 5000]);
  });

  it('of the whole root is tried in part first, since its rereads may pass the limit', async () => {
    const all = { confirmed: true, limit: Infinity };
    expect(await searchIn(20_000, all)).toEqual([undefined, 20_000]);
    expect(await searchIn(20_000, { ...all, isWholeRoot: true })).toEqual([
      undefined,
      5000 + 20_000,
    ]);
  });

  it('is not offered for the earlier objects of an existing key', async () => {
    expect(await searchIn(1000, { ...existing, ...answer(true) })).toEqual(['earlierObjects', 500]);
    expect(await searchIn(9, { ...existing, ...answer(true) }, LARGE)).toEqual([
      'earlierObjects',
      0,
    ]);
  });
});
