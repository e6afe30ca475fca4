import { afterEach, expect, it, vi } from 'vitest';
import { prefixEnd, utf8, utf8Lossy } from '#common/cluster/bytes';
import type { WatchCreateRequest } from '#engine/etcd/rpc/messages';
import { MvccStore } from '#engine/sources/demo/store/mvcc';
import { replaceWatchedPods } from '#engine/sources/demo/replacePods';
import { seedCluster } from '#engine/sources/demo/seed/seed';

afterEach(() => {
  vi.useRealTimers();
});

async function demo(prefix: string, prevKv = true) {
  const store = new MvccStore();
  const { revision } = await seedCluster(store, { pods: 20 });
  const key = utf8(prefix);
  const watches = [{ key, rangeEnd: prefixEnd(key), prevKv } as WatchCreateRequest];
  const read = () => store.range({ key, end: prefixEnd(key), revision: 0n, limit: 0n }).kvs;
  const values = () => read().map(({ value }) => utf8Lossy(value));
  vi.useFakeTimers();
  replaceWatchedPods({ store, watches: () => watches });
  return { store, revision, watches, read, values };
}

it('keeps one watched Pod Pending, and restores all Pods when the watch ends', async () => {
  const { store, watches, values } = await demo('/registry/pods/');
  const before = values();
  for (let step = 0; step < 8; step++) {
    vi.advanceTimersToNextTimer();
    expect(values()).toHaveLength(20);
    expect(values().filter((value) => value.includes('Pending'))).toHaveLength(1);
  }
  watches.pop();
  vi.advanceTimersToNextTimer();
  const { revision } = store;
  vi.advanceTimersByTime(60_000);
  expect([values(), store.revision]).toEqual([before, revision]);
});

it.each([
  ['a watch cache', '/registry/pods/', false],
  ['a watch of another resource', '/registry/secrets/', true],
])('changes nothing for %s', async (_, prefix, prevKv) => {
  const { store, revision } = await demo(prefix, prevKv);
  vi.advanceTimersByTime(60_000);
  expect(store.revision).toBe(revision);
});

it("does not undo the user's writes", async () => {
  const { store, read, values } = await demo('/registry/pods/');
  vi.advanceTimersToNextTimer();
  for (const { key } of read()) store.put(key, utf8('mine'));
  vi.advanceTimersByTime(60_000);
  expect(new Set(values())).toEqual(new Set(['mine']));
});
