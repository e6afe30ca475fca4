import { expect, it } from 'vitest';
import type { EtcdReader } from '#engine/etcd/interfaces';
import { listForTarget } from '#engine/lists/prepare';
import { plainRequest } from '#engine/lists/request';
import { runList, type Page } from '#engine/lists/run';
import { prefixTarget } from '#engine/lists/targets/target';
import { noticeText } from '#engine/notices/noticeText';
import type { RequestRecord, TotalRecord } from '#engine/store/interfaces';

const WALK = {
  keys: 300_000,
  bytesPerKey: 30,
  limit: 500,
  streamed: false,
  toEnd: true,
  isSnapshot: false,
  byteBudget: -1,
};

/** The notices of a walk whose first two pages look alike. */
async function notices(changed: Partial<typeof WALK>): Promise<string[]> {
  const { keys, bytesPerKey, limit, streamed, toEnd, isSnapshot, byteBudget } = {
    ...WALK,
    ...changed,
  };
  const request = { count: BigInt(keys), endKey: new Uint8Array(), bytes: limit * bytesPerKey };
  const pages = ['a', 'b', ''].map((continueToken): Page => {
    const total = { counted: keys, fetched: limit, examined: limit, streamed, continueToken };
    const receipt = { requests: [request as RequestRecord], total: total as TotalRecord };
    const position = { resourceVersion: 1n, remainingItemCount: null, lastKey: undefined };
    return { ...position, items: [], unreadable: [], continueToken, receipt };
  });
  const texts: string[] = [];
  const advice = { addConfig: '', dropLimit: 'leave out the limit' };
  const list = { ...plainRequest('/many/', '', BigInt(limit)), toEnd };
  await runList(
    listForTarget(list, prefixTarget('/many/')),
    {
      rows: () => Promise.resolve(),
      request: () => undefined,
      notice: (notice) => texts.push(noticeText(notice, advice)),
      page: () => Promise.resolve(),
    },
    {
      signal: new AbortController().signal,
      store: { getList: () => Promise.resolve(pages.shift()!) },
      etcd: { byteBudget } as EtcdReader,
      servedFrom: 'etcd',
      isSnapshot,
    },
  );
  return texts;
}

it('warns once of a walk that makes etcd count over ten million keys', async () => {
  expect(await notices({})).toEqual([
    'This list will make etcd count about 90 million keys, because it counts all remaining keys for every page. For fewer pages, set the limit to 10000.',
  ]);
});

it.each([{ keys: 99_000 }, { toEnd: false }, { isSnapshot: true }])(
  'does not warn with %j',
  async (changed) => expect(await notices(changed)).toEqual([]),
);

it.each([
  [{ bytesPerKey: 5000 }, /limit to 2000\.$/],
  [{ bytesPerKey: 5000, byteBudget: 12e6 }, /limit to 1000\.$/],
  [{ bytesPerKey: 30_000 }, /every page\.$/],
  [{ streamed: true }, /For one stream, leave out the limit\.$/],
])('fits the advice to %j', async (changed, advice) => {
  expect((await notices(changed))[0]).toMatch(advice);
});
