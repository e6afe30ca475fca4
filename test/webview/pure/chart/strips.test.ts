import { describe, expect, it } from 'vitest';
import { defaultQuery, type RequestEntry } from '#protocol/model';
import { toReceipt } from '../../../../webview/panel/export/exporters';
import { isReadAtOnce, keyRangeOf } from '../../../../webview/panel/chart/keyRange';
import { timesOf, timeSpentBy, waterfallOf } from '../../../../webview/panel/chart/requestTimes';
import { freshRun, type Run, type RunRequest } from '../../../../webview/panel/run/run';
import { pagesOf } from '../../../../webview/panel/run/runPages';
import { restoredRun, savedRun } from '../../../../webview/panel/run/savedRun';
import { nothingText, rowsText } from '../../../../webview/panel/run/totalsText';
import { whyInShort, whyRun } from '../../../../webview/panel/run/whyRun';
import { KeyStrip } from '../../../../webview/panel/views/chart/strips';
import { planText } from '#test/planText';
import * as data from '../../support/data';

const query = { ...defaultQuery, labelSelector: 'app=nginx' };

function runOf(requests: readonly Partial<RunRequest>[], over: Partial<Run> = {}): Run {
  const { length } = requests;
  const run: Run = {
    ...freshRun('a', query, false),
    phase: 'done',
    requests: requests.map((each, i) => ({ ...data.request(i + 1), ended: true, ...each })),
    total: data.total({ requests: length, returned: length, counted: 1, durationMs: 0 }),
    ...over,
  };
  return { ...run, record: run.total && data.done({ total: run.total, requests: run.requests }) };
}

describe('the strip of keys', () => {
  const twoPages = [
    { counted: 1000 },
    { counted: 900, limit: 200, keys: 200, unused: 50, firstByteMs: 1, decodeMs: 2 },
  ];
  const skipped = data.total({ mayHaveSkipped: true });
  const past = (total: Parameters<typeof data.total>[0]) =>
    runOf(twoPages, { past: true, total: data.total({ requests: 2, returned: 2, ...total }) });

  const ended = data.total({ continue: '' });
  it.each([
    ['one request for all keys', runOf([{ counted: 100 }]), true],
    ['one request without a count that ends the list', runOf([{}], { total: ended }), true],
    ['one request without a count, with a next page', runOf([{}]), false],
    ['one request that was stopped', runOf([{}], { phase: 'stopped', total: ended }), false],
    ['one request that leaves keys', runOf([{ counted: 900 }]), false],
    ['one request with unused keys', runOf([{ counted: 100, unused: 30 }]), false],
    ['two requests', runOf([{ counted: 200 }, { counted: 100 }]), false],
  ])('is left out only if one request evaluated every key: %s', (_, run, isLeftOut) => {
    expect(isReadAtOnce(keyRangeOf(run)!, run)).toBe(isLeftOut);
  });

  it('survives a reload, as the times do', () => {
    const run = runOf(twoPages);
    const restored = restoredRun(savedRun(run)!);
    expect(keyRangeOf(restored)).toMatchObject({ evaluated: 250, unused: 50, unread: 700 });
    expect(timeSpentBy(restored)).toEqual(timeSpentBy(run));
  });

  it.each([
    ['a run without requests to etcd', runOf([])],
    ['a single key', runOf([{ operation: 'get', counted: 1 }])],
    ['an empty range', runOf([{ keys: 0, matched: 0, counted: 0 }])],
    [
      'a run that a cache served in part',
      runOf(twoPages, { total: data.total({ servedBy: 'mixed' }) }),
    ],
    ['a run whose token may have skipped keys', runOf(twoPages, { total: skipped })],
    ["a saved run without etcd's counts", past({})],
    ['a saved run that lacks requests', past({ counted: 1, requests: 300 })],
    ['a saved run that read a page twice', past({ counted: 1, returned: 1 })],
  ])('is absent for %s', (_, run) => {
    expect(keyRangeOf(run)).toBeUndefined();
  });

  it('has an open end while a stream runs', () => {
    const stream = { operation: 'listStream', chunks: 2, matched: 0, ended: false };
    expect(keyRangeOf(runOf([stream]))).toMatchObject({ evaluated: 100, unread: undefined });
  });

  it('agrees with the last bar of a stopped stream, also after a reload', () => {
    const chunkSizes = [
      { keys: 10, matched: 10 },
      { keys: 20, matched: 5 },
    ];
    const stream = { operation: 'listStream', chunks: 2, keys: 30, matched: 15, unused: 15 };
    const total = data.total({ requests: 1, returned: 15, counted: 0 });
    const run = runOf([{ ...stream, chunkSizes }], { phase: 'stopped', total });
    for (const each of [run, restoredRun(savedRun(run)!)]) {
      expect(keyRangeOf(each)).toMatchObject({ evaluated: 15, unused: 15 });
      expect(pagesOf(each).pages.map(({ unused = 0 }) => unused)).toEqual([0, 15]);
    }
  });

  it('counts a page as evaluated only when it is decoded', () => {
    const evaluated = (matched: number) =>
      keyRangeOf(runOf([{ matched, ended: false }]))?.evaluated;
    expect([evaluated(0), evaluated(1)]).toEqual([0, 100]);
  });

  it('keeps an interrupted page until it is read again', () => {
    const stopped = runOf([{ counted: 1000 }], { interrupted: [1] });
    const resumed = runOf([{ counted: 1000 }, { counted: 1000 }], {
      interrupted: [1],
      requestOffset: 1,
    });
    for (const run of [stopped, resumed]) {
      expect(keyRangeOf(run)).toMatchObject({ evaluated: 100, unread: 900 });
    }
    expect(keyRangeOf(resumed)).toMatchObject({ refetched: 0, discarded: 100 });

    const range = keyRangeOf(resumed)!;
    const { props } = KeyStrip({ run: resumed, range, marks: [], onToken: () => undefined });
    expect(props).toHaveProperty('parts.0.label', '100 checked (100 more in interrupted pages)');
  });
});

describe('the line above the chart', () => {
  const cause = 'etcd cannot filter by label, and 1 of 100 keys matched.';
  it.each([
    [runOf([{}]), cause],
    [
      runOf([{}, { limit: 200 }]),
      'etcd cannot filter by label, so requests double in size until 100 keys match.',
    ],
    [
      runOf([{}, { limit: 10_000 }]),
      'etcd cannot filter by label, so requests grow to the cap until 100 keys match.',
    ],
    [runOf([{ matched: 0 }]), 'etcd cannot filter by label, and 0 of 100 keys matched.'],
    [
      runOf([{ matched: 0 }, { limit: 200, matched: 0 }]),
      expect.stringMatching(/, and 0 of \d+ keys matched\.$/),
    ],
    [runOf([{ matched: 100 }]), ''],
    [runOf([{}], { skipped: 1 }), ''],
    [runOf([{}], { query: defaultQuery }), ''],
  ])('says why keys were dropped, case %#', (run, text) => {
    expect(whyInShort(run, keyRangeOf(run)!)).toEqual(text);
  });

  const shardSelector =
    "shardRange(object.metadata.uid, '0x0000000000000000', '0x4000000000000000')";
  it.each([
    ['shard', { shardSelector }],
    ['field', { shardSelector, fieldSelector: 'spec.nodeName=a' }],
    ['label', { shardSelector, labelSelector: 'app=nginx' }],
  ])('says that etcd cannot filter by %s', (name, filters) => {
    const run = runOf([{}], { query: { ...defaultQuery, ...filters } });
    expect(whyInShort(run, keyRangeOf(run)!)).toContain(`etcd cannot filter by ${name},`);
  });
});

describe('the time of a run', () => {
  const sharedLink = 'Completion read labels meanwhile. Run again to time the list alone.';
  const timed = (firstByteMs: number, receivingMs = 1, decodeMs = 1): Partial<RequestEntry> => ({
    firstByteMs,
    durationMs: firstByteMs + receivingMs,
    decodeMs,
    bytes: 5_000_000,
  });

  it.each<[Partial<RequestEntry>[], string]>([
    [[timed(250, 1000)], 'Most of the time went into receiving, at 4.0 MB/s including the waits.'],
    [[timed(80), timed(2000)], 'Most of the time went into waiting.'],
    [[timed(1, 1, 900)], 'Most of the time went into decoding.'],
    [[timed(600, 600, 600)], ''],
    [[timed(80), { ...timed(2000), sharedLink: true }], sharedLink],
    [[{ ...timed(1, 999), chunks: 3, sharedLink: true }], sharedLink],
    [[{ ...timed(1, 999), chunks: 3 }], 'Streamed at 5.0 MB/s, including waiting and decoding.'],
    [
      [{ ...timed(1, 999), chunks: 3, outputMs: 600 }],
      "The stream's time includes 600 ms of drawing its rows here.",
    ],
    [[{ ...timed(0, 0, 0), chunks: 0 }], ''],
  ])('names what took most of it, case %#', (requests, sentence) => {
    expect(timeSpentBy(runOf(requests))?.sentence).toBe(sentence);
  });

  it('names no part if most of the time was not measured', () => {
    const run = runOf([timed(1, 1000)], { total: data.total({ durationMs: 5000 }) });
    expect(timeSpentBy(run)?.sentence).toBe('');
  });

  it('is not split without first bytes, or if requests are missing', () => {
    expect(timeSpentBy(runOf([{}]))).toBeUndefined();
    expect(timeSpentBy(runOf([timed(1)], { past: true, total: data.total() }))).toBeUndefined();
  });

  it('counts a request without a reply as waiting', () => {
    expect(timesOf({ durationMs: 50 })).toEqual({ waiting: 50, receiving: 0, decoding: 0 });
  });

  it('starts the waterfall at the left again after 25 requests', () => {
    const { starts, spanMs } = waterfallOf(Array.from({ length: 27 }, () => ({ durationMs: 10 })));
    expect([starts.slice(-3), spanMs]).toEqual([[240, 0, 10], 250]);
  });

  it('is exported as the command line prints it', () => {
    const { requests } = runOf([{ ...timed(1), sharedLink: true }]);
    expect(toReceipt(requests, null)).not.toMatch(/decodeMs|sharedLink/);
  });
});

it.each([
  [1, '1 of 8 keys matched.', 'Only 1 of the 8 pods checked matches app'],
  [5, '5 of 8 keys matched.', '5 of the 8 pods checked match app'],
])('counts %d matches among few keys, and gives no rate', (matched, short, long) => {
  const total = data.total({ requests: 1, examined: 8, returned: matched });
  const run = runOf([{ keys: 8, matched }], { total });
  expect(whyInShort(run, keyRangeOf(run)!)).toBe(`etcd cannot filter by label, and ${short}`);
  expect(whyRun(run)).toContain(long);
});

describe('a list without rows', () => {
  const total = data.total({ returned: 0, continue: '' });
  const kind = { one: 'Pod', many: 'Pods' };
  const empty = (over: Partial<Run> = {}): Run => runOf([{ matched: 0 }], { total, kind, ...over });

  it('has no result and no evaluated keys if its objects cannot be read', () => {
    const run = empty({ phase: 'failed', failure: { code: 'unreadable', sentence: 'Encrypted.' } });
    expect(planText(run)).toContain('→ no result');
    expect(keyRangeOf(run)).toBeUndefined();
  });

  it('has unknown matches if it skipped objects', () => {
    const run = empty({ skipped: 3 });
    expect(planText(run)).toContain('→ unknown');
    expect(nothingText(run, false)).toBe('Matches are unknown: 3 objects could not be read');
    expect(rowsText(run)).toBe('No rows · some may be missing');
    expect(planText(empty())).toContain('→ 0 Pods');
  });

  it.each([
    ['metadata.name=a', true, undefined, 'This Pod no longer exists'],
    ['metadata.name=a', false, undefined, 'No resources found'],
    ['spec.nodeName=a', true, undefined, 'No resources found'],
    [
      'metadata.name=a',
      true,
      'Torn.',
      'No resources found in what is left of the damaged snapshot',
    ],
  ])('for %s, from a link: %s, with the damage %s', (fieldSelector, isLink, damage, text) => {
    const run = empty({ query: { ...defaultQuery, fieldSelector }, damage });
    expect(nothingText(run, isLink)).toBe(text);
  });

  it('does not call an object gone at a revision that may be before its creation', () => {
    const earlier = { resourceVersion: '5', resourceVersionMatch: 'Exact' } as const;
    const run = empty({ query: { ...defaultQuery, fieldSelector: 'metadata.name=a', ...earlier } });
    expect(nothingText(run, true)).toBe('No resources found');
  });
});
