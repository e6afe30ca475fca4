import { describe, expect, it } from 'vitest';
import { exactly } from '#common/text/estimatedFigure';
import { compareWithReceipt } from '#protocol/costs/compareWithReceipt';
import { explainRequestOfQuery } from '#explain/ways/explainRequest';
import { UNKNOWN_SERVER } from '#explain/facts/serverFacts';
import { estimateOf } from '#explain/answer/estimate/estimate';
import type { Matches, StoredKeys } from '#explain/cost/estimateModel';
import { estimateText, comparisonLines } from '#explain/answer/estimate/estimateText';
import { indexedKeys, measuredKeys } from '#explain/answer/estimate/estimateSample';
import { explain } from '#explain/answer/explain';
import { open, request } from '../../../selectors/language/query/support';

function textOf(query: string, stored: StoredKeys): string {
  const asked = explainRequestOfQuery(request(query)!);
  return estimateText(estimateOf(asked, explain(asked, UNKNOWN_SERVER), stored)!);
}

const given = (matches: Matches): StoredKeys => ({
  keys: 50_000,
  bytesPerKey: exactly(2048),
  matches,
  source: { kind: 'given' },
});

const onePercent: Matches = { kind: 'share', share: exactly(0.01), clustered: false };

it('shows a table of the ways, the assumptions, and a chart of the pages', () => {
  expect(textOf('list events -l app=nginx --limit=100', given(onePercent))).toBe(
    `Estimate: 50,000 keys of about 2.0 kB, of which 1 % match

                             served by      requests    keys  objects     bytes   largest    memory
  This query                 etcd, pages           7  12,700      100   26.0 MB   13.1 MB   13.3 MB
  Fixed pages of 100         etcd, pages         100  10,000      100   20.5 MB  204.8 kB  409.6 kB
  Without a limit, one read  etcd, pages           1  50,000      500  102.4 MB  102.4 MB  103.4 MB
  Without a limit, streamed  etcd, stream          1  50,000      500  102.4 MB    1.3 MB    2.3 MB
  Get by name                etcd, one key         1       1        1    2.0 kB    2.0 kB    4.1 kB

  Matching objects are assumed to be evenly spread: one in every 100. If they are adjacent, the list
  may cost far less or far more.
  The chunks of a stream are sized as in etcd 3.7 with --max-request-bytes of 1.5 MiB, for objects
  of average size.
  Memory is the largest reply and the selected objects, in their stored size. Decoded objects need
  more.

  Page sizes over requests, in keys
  doubling pages: 7 requests, 12,700 keys
        1      100  ▋
        2      200  █▎
        3      400  ██▌
        4      800  █████
        5    1,600  ██████████
        6    3,200  ████████████████████
        7    6,400  ████████████████████████████████████████
  fixed pages: 100 requests, 10,000 keys, 100 each
  stream without a limit: 84 chunks in one request, 50,000 keys
        1       10  ▏
        2       20  ▏
        3       40  ▎
        4       80  ▌
        5      160  █
        6      320  ██
      … 77 more
       84       90  ▋
`,
  );
});

describe('an estimate from a sample', () => {
  const places = [3, 0, 5, 1, 2, 0, 4, 1, 0].map((matched) => ({
    objects: 60,
    matched,
    bytes: 60 * 2000,
    addedBytes: 0,
    matchedBytes: 0,
  }));
  const cost = { requests: 30, keys: 560, bytes: 1_100_000 };
  const text = textOf(
    'list events -l app=nginx --limit=100',
    measuredKeys({ keys: 40_000, places, isFair: true, unreadable: 2, cost }),
  );

  it('shows a range for each figure', () => {
    expect(text).toMatch(/of which \d{3} to [12],\d{3} match/);
    expect(text).toMatch(/This query {2,}etcd, pages {2,}6 {2,}6,300 .*\n {6}at least {2,}\d/);
    expect(text).toMatch(/ {6}at most {2,}8 {2,}22,700/);
  });

  it('says what was read, and how certain the result is', () => {
    const flat = text.replaceAll(/\s+/g, ' ');
    expect(flat).toContain(
      '540 of 40,000 keys were read for this estimate. That took 30 requests and',
    );
    expect(flat).toContain(
      '2 of them cannot be read. A list that meets one fails, unless it skips them',
    );
    expect(flat).toContain('(95 % confidence: ');
  });

  it('says when nothing in the sample matched', () => {
    const none = places.map((place) => ({ ...place, matched: 0 }));
    const words = textOf(
      'list events -l app=nginx --limit=100',
      measuredKeys({ keys: 40_000, places: none, isFair: true, unreadable: 0, cost }),
    );
    expect(words.replaceAll(/\s+/g, ' ')).toContain('No object in the sample matches. Up to ');
  });
});

describe('an estimate from an index of all keys', () => {
  const words = (keys: number, matched: number, query = 'list events -l app=nginx --limit=100') =>
    textOf(query, indexedKeys({ keys, objects: keys, places: 1, matched })).replaceAll(/\s+/g, ' ');

  it('gives the exact match rate, and says that the positions are unknown', () => {
    const all = words(1000, 100, 'list events -l app=nginx');
    expect(all).toContain('10 % of all keys match, but it is not known where');
    expect(all).not.toContain('at least');
    // The keys examined before the limit is reached depend on where the matches are.
    const limited = words(1000, 100, 'list events -l app=nginx --limit=10');
    expect(limited).toMatch(/This query etcd, pages 4 150 10 at least 1 10 10 at most 7 1,000 10 /);
  });

  it('shows no range when none match, all match, or there are no keys', () => {
    for (const [keys, matched, fetched] of [
      [1000, 0, '1,000 0'],
      [1000, 1000, '100 100'],
      [1, 0, '1 0'],
      [0, 0, '0 0'],
    ] as const) {
      const told = words(keys, matched);
      expect(told).toMatch(new RegExp(`This query etcd, (?:pages|stream) \\d+ ${fetched} `));
      expect(told).not.toMatch(/at most|sample|adjacent/);
    }
  });

  it('says how many keys were read', () => {
    expect(words(1000, 0)).toContain(' All 1,000 keys were read before. ');
    expect(words(1, 0)).toContain(' The one key was read before. ');
    expect(words(0, 0)).toContain(' An empty range was read before. ');
  });
});

it('uses the singular for a count of one', () => {
  const one = measuredKeys({
    keys: 1,
    places: [{ objects: 1, matched: 1, bytes: 100, addedBytes: 0, matchedBytes: 0 }],
    isFair: true,
    at: [1],
    unreadable: 0,
    cost: { requests: 1, keys: 1, bytes: 100 },
  });
  expect(textOf('list events -l app=nginx --limit=100', one)).toContain(
    'The one key was read for this estimate. That took 1 request and 100 B.',
  );
});

it('shows no stream chunks when the object size is unknown', () => {
  const { bytesPerKey: size, ...unsized } = given(onePercent);
  const query = 'list events -l app=nginx --limit=100';
  expect(size).toBeDefined();
  expect(textOf(query, given(onePercent))).toContain('84 chunks in one request');
  const text = textOf(query, unsized);
  expect(text).toContain('Without a limit, streamed');
  expect(text).not.toMatch(/chunks? in one request/);
});

it('says that it starts at the first key when the token is not known yet', () => {
  const text = `# @name page1
list events -l app=nginx --limit=100
###
list events -l app=nginx --limit=100 --continue={{page1.continue}}`;
  const asked = explainRequestOfQuery(open(text).queries()[1]!.request!);
  const estimate = estimateOf(asked, explain(asked, UNKNOWN_SERVER), given(onePercent))!;
  expect(estimateText(estimate).replaceAll(/\s+/g, ' ')).toContain(
    'The continue token of page1 is known only after that query has run, so this estimate starts at the first key.',
  );
  expect(textOf('list events -l app=nginx --limit=100', given(onePercent))).not.toContain(
    'continue token of',
  );
});

it('compares each figure with a receipt', () => {
  const asked = explainRequestOfQuery(request('list events -l app=nginx --limit=100')!);
  const estimate = estimateOf(asked, explain(asked, UNKNOWN_SERVER), given(onePercent))!;
  const row = estimate.rows[0]!;
  const spent = {
    requests: 7,
    keys: 12_700,
    examined: 9901,
    returned: 100,
    bytes: 27e6,
    largestReply: 2e7,
  };
  const lines = comparisonLines(row, compareWithReceipt(row, spent));
  expect(lines).toEqual([
    'Estimate and actual cost: this query',
    '            estimate  receipt',
    '  requests         7        7  exact',
    '  keys        12,700   12,700  exact',
    '  examined    10,000    9,901  less than estimated',
    '  objects        100      100  exact',
    '  bytes      26.0 MB  27.0 MB  as estimated',
    '  largest    13.1 MB  20.0 MB  more than estimated',
  ]);
});

it.each([
  ['--limit=100', []],
  ['-l app=nginx --limit=10000', ['fixed pages']],
  ['-l app=nginx --limit=100', ['doubling pages', 'fixed pages']],
])('charts only pages that take several reads: %s', (options, titles) => {
  const text = textOf(`list events ${options}`, given(onePercent));
  expect(text.match(/\w+ pages(?=: )/g) ?? []).toEqual(titles);
});

it('counts every page that the chart leaves out of a very long series', () => {
  const stored = {
    ...given({ kind: 'share', share: exactly(0), clustered: false }),
    keys: 30_000_000,
  };
  const text = textOf('list pods -A -l app=none --limit=10000', stored);
  expect(text).toMatch(/: 46,881 chunks .*\n(?:.*\n){6} +… 46,875 more\n/);
});
