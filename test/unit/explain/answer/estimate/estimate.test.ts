import { describe, expect, it } from 'vitest';
import { exactly } from '#common/text/estimatedFigure';
import type { RowName } from '#protocol/costs/estimate';
import { explainRequestOfQuery } from '#explain/ways/explainRequest';
import { UNKNOWN_SERVER, type ServerFacts } from '#explain/facts/serverFacts';
import { estimateOf } from '#explain/answer/estimate/estimate';
import type { Estimate, Matches, StoredKeys } from '#explain/cost/estimateModel';
import { explain } from '#explain/answer/explain';
import { nothing, request } from '../../../selectors/language/query/support';

const share = (likely: number, low = likely, high = likely): Matches => ({
  kind: 'share',
  share: { likely, low, high },
  clustered: false,
});

const stored = (matches: Matches, keys = 50_000): StoredKeys => ({
  keys,
  bytesPerKey: exactly(2048),
  matches,
  source: { kind: 'given' },
});

function estimated(
  query: string,
  keys: StoredKeys = stored(share(0.01)),
  facts: Partial<ServerFacts> = {},
): Estimate | undefined {
  const asked = explainRequestOfQuery(request(query)!);
  return estimateOf(asked, explain(asked, { ...UNKNOWN_SERVER, ...facts }), keys);
}

const rowOf = (estimate: Estimate | undefined, name: RowName) =>
  estimate?.rows.find((row) => row.name === name);

const requests = (estimate: Estimate | undefined, name: RowName) =>
  rowOf(estimate, name)?.cost.requests;

it.each([
  [0.995, 1, 10],
  [0.9, 2, 30],
])('reads a page of 10 with a match rate of %f in %i requests', (rate, count, keys) => {
  const estimate = estimated('list events -l a=b --limit=10', stored(share(rate)));
  const { cost } = rowOf(estimate, 'asked')!;
  expect([cost.requests.likely, cost.keys.likely]).toEqual([count, keys]);
});

describe('a list that the cache serves', () => {
  const estimate = estimated('list pods -l app=nginx --limit=100');

  it('costs etcd one revision request and no keys', () => {
    const { way, cost } = rowOf(estimate, 'asked')!;
    expect(way).toBe('watchCache');
    expect(cost).toMatchObject({ requests: exactly(1), keys: exactly(0), returned: exactly(100) });
  });

  it('also gets an estimate for etcd and for every other way', () => {
    expect(estimate?.rows.map(({ name }) => name)).toEqual([
      'asked',
      'atEtcd',
      'naive',
      'withoutLimit',
      'streamed',
      'resourceVersion0',
      'oneKey',
    ]);
    expect(rowOf(estimate, 'atEtcd')?.cost).toEqual({
      requests: exactly(7),
      keys: exactly(12_700),
      examined: exactly(10_000),
      returned: exactly(100),
      bytes: exactly(12_700 * 2048),
      largestReply: exactly(6400 * 2048),
      held: exactly(6500 * 2048),
    });
    expect(requests(estimate, 'naive')).toEqual(exactly(100));
    expect(rowOf(estimate, 'withoutLimit')?.cost.largestReply).toEqual(exactly(50_000 * 2048));
    expect(rowOf(estimate, 'streamed')?.cost.chunks).toEqual(exactly(84));
    expect(rowOf(estimate, 'resourceVersion0')?.cost).toMatchObject({
      requests: exactly(0),
      returned: exactly(500),
    });
  });
});

it('estimates a stream or pages, depending on the gate', () => {
  const streams = estimated('list events');
  expect(rowOf(streams, 'asked')).toMatchObject({ way: 'etcdStream' });
  expect(rowOf(streams, 'otherGate')).toMatchObject({
    title: 'The same from etcd, without RangeStream',
    way: 'etcdPages',
  });
  const gates = { ...UNKNOWN_SERVER.gates, EtcdRangeStream: false };
  const off = estimated('list events', stored(share(0.01)), { gates });
  expect(rowOf(off, 'asked')).toMatchObject({ way: 'etcdPages' });
  expect(rowOf(off, 'otherGate')).toMatchObject({
    title: 'The same from etcd, with RangeStream',
    way: 'etcdStream',
  });
});

it('follows a client that pages to the end', () => {
  const estimate = estimated('kubectl get events -A -l a=b --chunk-size=100');
  // 500 of 50,000 match: five lists of 7 pages.
  expect(rowOf(estimate, 'toEnd')?.cost).toMatchObject({
    lists: exactly(5),
    requests: exactly(35),
    returned: exactly(500),
  });
  expect(requests(estimate, 'naiveToEnd')).toEqual(exactly(500));
});

it('estimates one key for a list narrowed to one object', () => {
  const estimate = estimated('list events -n web --field-selector metadata.name=a --limit=5');
  expect(rowOf(estimate, 'asked')).toMatchObject({ way: 'etcdKey' });
  expect(estimate?.rows.map(({ name }) => name)).toEqual(['asked']);
});

it('returns no estimate for a refused list', () => {
  const asked = explainRequestOfQuery({
    ...nothing,
    resource: 'pods',
    limit: '5',
    resourceVersionMatch: 'Exact',
  });
  const explanation = explain(asked, UNKNOWN_SERVER);
  expect(estimateOf(asked, explanation, stored(share(0.01)))).toBeUndefined();
});

describe('the range of an estimate', () => {
  it('follows the uncertainty of a sampled match rate', () => {
    const found = requests(
      estimated('list events -l a=b --limit=100', stored(share(0.01, 0.007, 0.014))),
      'asked',
    );
    expect(found).toEqual({ likely: 7, low: 7, high: 8 });
  });

  it('spans all matching to none matching when the rate is unknown', () => {
    const estimate = estimated('list events -l a=b --limit=100', stored({ kind: 'unknown' }));
    expect(requests(estimate, 'asked')).toMatchObject({ low: 1, high: 11 });
    expect(estimate?.assumptions.join(' ')).toContain('from all to none');
  });

  it('spans the first to the last position when matches are clustered', () => {
    const clustered: Matches = { kind: 'share', share: exactly(0.01), clustered: true };
    const found = requests(estimated('list events -l a=b --limit=100', stored(clustered)), 'asked');
    expect(found).toMatchObject({ low: 1, high: 11 });
  });

  it('is exact when every object was read', () => {
    const known: Matches = { kind: 'known', at: [150, 151, 900] };
    const estimate = estimated('list events -l a=b --limit=2', stored(known, 1000));
    expect(rowOf(estimate, 'asked')?.cost).toMatchObject({
      requests: exactly(7),
      examined: exactly(151),
    });
  });
});

it('treats every key as a match without a selector, and estimates no bytes without a size', () => {
  const { keys, matches, source } = stored({ kind: 'unknown' });
  const noSize: StoredKeys = { keys, matches, source };
  const estimate = estimated('list events --limit=100', noSize);
  expect(rowOf(estimate, 'asked')?.cost).toEqual({
    requests: exactly(1),
    keys: exactly(100),
    examined: exactly(100),
    returned: exactly(100),
  });
  expect(estimate?.assumptions).toContain(
    'The object size is not known, so no bytes are estimated.',
  );
});

describe('a reply that is larger than gRPC can send', () => {
  const words = (query: string, keys: number): string | undefined =>
    estimated(query, stored({ kind: 'all' }, keys))?.assumptions.find((text) =>
      text.includes('2 GiB'),
    );

  it('is reported for each way that would fail', () => {
    // 1,048,575 keys of 2 KiB are 2 kB below 2 GiB.
    expect(words('list events', 1_048_575)).toBeUndefined();
    expect(words('list events', 1_100_000)).toBe(
      'A list fails when one reply of etcd is larger than gRPC\'s 2 GiB: "The same from etcd, without RangeStream" (2.3 GB). Read it in smaller pages.',
    );
    expect(words('list events --limit=500', 1_100_000)).toContain(
      '"Without a limit, one read" (2.3 GB).',
    );
  });
});
