import { expect, it } from 'vitest';
import { maxRequests } from '#protocol/messages/keptRequests';
import { maxRuns } from '#client/panel/history';
import { Runs } from '#client/panel/runs';
import type { HistoryEntry, RequestEntry } from '#protocol/model';
import { FakeSource, query, total, handle } from '../support';

const { token } = new FakeSource();

const request = (n: number): RequestEntry => ({
  n,
  operation: 'list',
  endpoint: 'a:1',
  serializable: false,
  startKey: '/registry/pods/',
  endKey: null,
  limit: 100,
  revision: '7',
  keys: 100,
  matched: 1,
  bytes: 1000,
  durationMs: 1,
});

it('counts the bytes of all replies, including requests that are not stored', async () => {
  const recorded: HistoryEntry[] = [];
  const many = maxRequests + 50;
  const runs: Runs = new Runs(
    {
      request: (() => {
        for (let n = 1; n <= many; n++) {
          for (const done of [false, true]) {
            runs.take({
              listId: 'a',
              seq: n,
              body: { kind: 'request', request: request(n), done },
            });
          }
        }
        return Promise.resolve({ total, unreadable: [], commands: {} });
      }) as never,
    },
    (entry) => recorded.push(entry),
    () => 1,
  );
  await runs.list({ listId: 'a', handle, query, follow: true, confirmed: false }, token);
  expect(recorded[0]).toMatchObject({ bytes: many * 1000 });
  expect(recorded[0]?.requests).toHaveLength(maxRequests);
});

it('records a continued list and its earlier pages as one entry', async () => {
  const recorded: HistoryEntry[] = [];
  const totals = [
    { ...total, requests: 1, returned: 5 },
    { ...total, requests: 2, returned: 3 },
  ];
  const failure = { code: 'etcd', sentence: 'Gone.' } as const;
  let time = 0;
  const runs: Runs = new Runs(
    {
      request: ((_: string, { listId }: { readonly listId: string }) => {
        if (listId === 'refused') return Promise.reject(new Error(failure.sentence));
        runs.take({ listId, seq: 0, body: { kind: 'request', request: request(1), done: true } });
        const unreadable = listId === 'c' ? [] : [{ key: `/${listId}`, reason: 'damaged' }];
        return Promise.resolve({ total: totals.shift() ?? total, unreadable, commands: {} });
      }) as never,
    },
    (entry) => recorded.push(entry),
    () => ++time,
  );
  const after = (listId: string) => ({ continueToken: 'T', listId, rows: 4 });
  const list = { handle, query, follow: false, confirmed: false };
  await runs.list({ ...list, listId: 'a' }, token);
  const refused = runs.list({ ...list, listId: 'refused', position: after('a') }, token);
  await expect(refused).rejects.toThrow();
  await runs.list({ ...list, listId: 'b', follow: true, position: after('refused') }, token);
  await runs.list({ ...list, listId: 'c' }, token);
  expect(recorded).toMatchObject([
    { at: 1, query, total: { returned: 5 } },
    { at: 1, query, follow: true, isContinued: true, total: { requests: 3, returned: 7 } },
    { at: 2, query, total },
  ]);
  expect(recorded[1]).toMatchObject({ requests: [{ n: 1 }, { n: 2 }], bytes: 2000 });
  expect(recorded.map(({ skipped }) => skipped)).toEqual([1, 2, undefined]);
  expect(recorded[2]).not.toHaveProperty('isContinued');
});

it.each([
  ['pages of one list', true],
  ['lists', false],
])('remembers as many lists as the history has, after many %s', async (_, isContinued) => {
  const answer = () => Promise.resolve({ total, unreadable: [], commands: {} });
  const runs = new Runs(
    { request: answer as never },
    () => undefined,
    () => 1,
  );
  const list = { handle, query, follow: false, confirmed: false };
  await runs.list({ ...list, listId: 'first' }, token);
  for (let n = 0; n < maxRuns; n++) {
    const position = { continueToken: 'T', listId: String(n - 1), rows: 0 };
    await runs.list({ ...list, listId: String(n), ...(isContinued && { position }) }, token);
  }

  const view = { filter: 'web', sort: null };
  expect(runs.setView('first', view)?.view).toEqual(isContinued ? view : undefined);
});
