import { expect, it } from 'vitest';
import { RECENT_LIST_MS, RecentLists } from '#engine/sources/recentLists';
import type { ListOptions, ListResult } from '#engine/store/interfaces';

/** Each page has revision 7. */
function start() {
  const time = { ms: 0 };
  const lists = new RecentLists({ now: () => time.ms, monotonic: () => time.ms });
  const store = lists.track({
    getList: () => Promise.resolve({ resourceVersion: 7n } as ListResult<unknown>),
  });
  const read = (resourceVersion: string, continueToken = '') =>
    store.getList({ resourceVersion, predicate: { continueToken } } as ListOptions);
  const relist = () =>
    store.getList({
      resourceVersion: '3',
      resourceVersionMatch: '',
      predicate: { continueToken: '', limit: 500n },
    } as ListOptions);
  return { time, lists, read, relist };
}

it('forgets a list one minute after its last page', async () => {
  const { time, lists, read } = start();
  await read('');
  time.ms += RECENT_LIST_MS;
  await read('', 'token');
  time.ms += RECENT_LIST_MS;
  await read('7');
  expect(lists.has(7n)).toBe(true);
  time.ms += 1;
  expect(lists.has(7n)).toBe(false);
});

it('refuses the list of a revision for one minute after its watch', async () => {
  const { time, lists, relist } = start();
  expect(lists.limitReplay(undefined)(6000, 3n)).toBe(false);
  time.ms += RECENT_LIST_MS;
  await expect(relist()).rejects.toMatchObject({ status: 410 });
  time.ms += 1;
  await expect(relist()).resolves.toBeDefined();
});

it('ignores a list of a named revision, and an unknown continue token', async () => {
  const { lists, read } = start();
  await read('7');
  await read('', 'token');
  expect(lists.has(7n)).toBe(false);
  await read('3');
  expect(lists.has(7n)).toBe(true);
});
