/** A list through an API server: its sums and its texts. */
import { describe, expect, it } from 'vitest';
import { addTotals } from '#protocol/addTotals';
import type { ServedTotal, ServerCounts } from '#protocol/served';
import { serverCountsText } from '#protocol/servedText';
import { chartContent } from '../../../webview/panel/chartContent';
import { derivePages } from '../../../webview/panel/derivedPages';
import { emptyQuery } from '../../../webview/panel/query';
import { freshRun, type Run } from '../../../webview/panel/run';
import { runDetails } from '../../../webview/panel/runDetails';
import { afterDone, afterEvents } from '../../../webview/panel/runEvents';
import { initialState, reduce } from '../../../webview/panel/state';
import { sentenceOf } from '../../../webview/panel/totalsText';
import { outcome } from '../../../webview/panel/views/history';
import { announcement } from '../../../webview/panel/views/live';
import { whyRun } from '../../../webview/panel/whyRun';
import * as data from '../support/data';
import { forbidden, fromCache, onContext, page, servedDone, servedTotal } from '../support/served';

const etcd = { requests: 7, fetched: 12_700, evaluated: 9901, returned: 100 };
const query = { ...emptyQuery, labelSelector: 'app=nginx' };
const ran = (over: Partial<ServedTotal>): Run =>
  afterDone(freshRun('a', query, false), 'a', servedDone(over));

describe("the API server's counters", () => {
  it.each<[ServerCounts, string]>([
    [fromCache.counts, 'The API server scanned 3,003 objects in its watch cache.'],
    [{ etcd, otherLists: 0 }, 'The API server read 12,700 keys from etcd in 7 requests.'],
    [
      { etcd: { fetched: 1 }, watchCache: {}, otherLists: 2 },
      'The API server answered from its watch cache and read 1 key from etcd, including 2 lists of other clients.',
    ],
    [
      { etcd: {}, otherLists: 1 },
      'The API server read from etcd, including 1 list of another client.',
    ],
    [{ otherLists: 0 }, ''],
  ])('name only what was reported: %j', (counts, text) => {
    expect(serverCountsText({ counts })).toBe(text);
  });

  it('add up over pages, except for a figure that one page lacks', () => {
    const first = servedTotal({ counts: { etcd, otherLists: 1 } });
    const second = servedTotal({ counts: { ...fromCache.counts, etcd: { fetched: 300 } } });
    expect(addTotals(first, second, '100')).toEqual(
      servedTotal({
        requests: 2,
        returned: 200,
        bytes: 460_000,
        durationMs: 90,
        counts: { ...fromCache.counts, etcd: { fetched: 13_000 }, otherLists: 1 },
        etcdReads: [{ pages: 1, requests: 7, fetched: 12_700 }],
      }),
    );
  });

  it.each([
    [forbidden, fromCache],
    [fromCache, forbidden],
    [{}, fromCache],
  ])('are unknown unless every page has them: %j, %j', (first, second) => {
    const sum = addTotals(servedTotal(first), servedTotal(second), '100');
    expect(sum).not.toHaveProperty('counts');
    expect(sum).toHaveProperty('whyUncounted');
  });

  it('are shown as unknown in Details, not as 0', () => {
    expect(runDetails(ran(forbidden)).slice(0, 2)).toEqual([
      ['Evaluated', 'unknown'],
      ['Served from', 'unknown'],
    ]);
    expect(runDetails(ran({ counts: { ...fromCache.counts, etcd } })).slice(0, 2)).toEqual([
      ['Evaluated', '12,904 objects'],
      ['Served from', 'watch cache and etcd'],
    ]);
  });
});

describe('pages derived from the counters', () => {
  const read = (requests: number, fetched: number, over: Partial<ServedTotal> = {}) =>
    servedTotal({ counts: { etcd: { requests, fetched, returned: 100 }, otherLists: 0 }, ...over });
  const keysOf = (total: ServedTotal, limit = 100) =>
    derivePages(total, limit).map(({ keys }) => keys);

  it.each([
    [100, read(6, 3457), [100, 200, 400, 800, 1600, 357]],
    [100, read(3, 700), [100, 200, 400]],
    [4000, read(4, 22_001), [4000, 8000, 10_000, 1]],
    [15_000, read(2, 20_000), [15_000, 5000]],
    [40, read(3, 100, { requests: 3 }), [40, 40, 20]],
  ])('follow the doubling rule from a limit of %i', (limit, total, keys) => {
    expect(keysOf(total, limit)).toEqual(keys);
  });

  it('start at the limit again after Next page', () => {
    const sum = [read(2, 300), read(3, 450), read(1, 7)].reduce(
      (a, b) => addTotals(a, b, '100') as ServedTotal,
    );
    expect(derivePages(sum, 100).map(({ request, keys }) => `${request}: ${keys}`)).toEqual([
      '1: 100',
      '1: 200',
      '2: 100',
      '2: 200',
      '2: 150',
      '3: 7',
    ]);
  });

  it.each([
    ['another client listed too', servedTotal({ counts: { etcd, otherLists: 1 } })],
    ['the cache served a part', servedTotal({ counts: { ...fromCache.counts, etcd } })],
    ['the server returned other objects too', read(3, 700, { returned: 99 })],
    ['there are too many keys', read(3, 701)],
    ['there are too many requests', read(4, 700)],
    ['any of several requests may have doubled', read(3, 400, { requests: 2 })],
    [
      'requests are not counted',
      servedTotal({ counts: { etcd: { fetched: 700, returned: 100 }, otherLists: 0 } }),
    ],
    ['the counters are unknown', servedTotal(forbidden)],
  ])('are not drawn if %s', (_, total) => {
    expect(keysOf(total)).toEqual([]);
  });

  it('are marked as derived, and show no matches', () => {
    const chart = chartContent({ ...ran(read(6, 3457)), served: true });
    expect(chart?.caption).toMatch(/derived from the API server's counters$/);
    expect(chart?.line).toBe('100 → 200 → 400 → … → 3,200 keys per request (derived)');
    expect(chart?.drawing.hasMatches).toBe(false);
  });
});

describe('Why?', () => {
  const sent = 'The API server sent 100 pods as 230.0 kB of JSON, in one reply.';

  it.each<[Partial<ServedTotal>, string]>([
    [
      fromCache,
      'It scanned 3,003 pods in its watch cache to find those that match app=nginx. It read no objects from etcd.',
    ],
    [
      { counts: { etcd, otherLists: 0 } },
      'It read 12,700 keys from etcd in 7 requests. etcd cannot filter by app=nginx, so the API server checked 9,901 pods and dropped 9,801. Its counters do not show the size of each request to etcd. While too few objects match, Kubernetes asks etcd again for twice as many keys, up to 10,000.',
    ],
    [
      { counts: { etcd: { ...etcd, requests: 1 }, otherLists: 3 } },
      'It read 12,700 keys from etcd in 1 request. These counts include 3 lists of other clients, so this list alone may have cost less.',
    ],
    [
      { counts: { ...fromCache.counts, etcd: { fetched: 900 } } },
      'It served some pages from its watch cache, and the others from etcd. It scanned 3,003 pods in its watch cache to find those that match app=nginx. It read 900 keys from etcd.',
    ],
    [forbidden, "Without the server's counters, we cannot tell how many objects it scanned."],
  ])('says only what was measured or counted: %j', (over, text) => {
    expect(whyRun(ran(over))).toBe(`${sent} ${text}`);
  });

  it('says why several pages scan more objects than there are', () => {
    expect(whyRun(ran({ ...fromCache, requests: 4 }))).toMatch(
      /in 4 pages of at most 100\. .* An object counts again for each page that scans it\.$/,
    );
  });
});

it('counts no keys before, during or after a list through an API server', () => {
  const connected = reduce(initialState(), { type: 'status', status: onContext() });
  const begin = { listId: 'a', query, follow: true, cause: 'fresh', continueToken: '' } as const;
  const run = reduce(connected, { type: 'run', at: 0, ...begin }).run!;
  expect(sentenceOf(run)).toBe('0 pods so far · 0 requests · 0 B');
  const body = { kind: 'page', page: page(1), done: true } as const;
  const running = afterEvents(run, [{ listId: 'a', seq: 0, body }]);
  expect(announcement(running)).toBe('1 request, 0 rows so far.');
  expect(announcement(ran({}))).toBe('100 rows in 1 request. More rows are available.');
  const entry = { at: data.now, connection: 'eks', query, requests: [], total: servedTotal() };
  expect(outcome(entry, data.now)).toMatch(/ · 100 rows in 1 request · 230.0 kB · \d+ ms$/);
});

it.each([
  ['prod', data.connected('prod'), false],
  ['prod', onContext('prod'), true],
  ['demo', data.connected('demo', true), false],
  ['demo', data.connected('prod'), true],
])('finds the source of an older history entry by its name: %s, %#', (name, status, isOther) => {
  const state = reduce(initialState(), { type: 'status', status });
  const entry = { ...data.history[0]!, connection: name };
  expect(reduce(state, { type: 'past', entry }).intended !== null).toBe(isOther);
});
