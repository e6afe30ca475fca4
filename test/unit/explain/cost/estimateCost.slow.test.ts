import { describe, expect, it } from 'vitest';
import { utf8 } from '#common/cluster/bytes';
import { encodeContinue } from '#engine/store/tokens/continueToken';
import { rankedFigure } from '#protocol/costs/rankedFigure';
import { exactly } from '#common/text/estimatedFigure';
import { estimateWithLane } from '#explain/cost/lane';
import { knownFromCounts } from '#explain/cost/knownFromCounts';
import type { CostWithLane, KnownObjects, RequestCost } from '#explain/cost/model';
import { asked, PODS, server, share, WALK } from './support';

const cost = (version: string, uri: string, known?: KnownObjects, more = {}): CostWithLane =>
  estimateWithLane(asked(uri, more), server(version), known);

/** The client's requests, etcd's requests and keys, scanned objects, and objects sent. */
const counts = ({ requests, etcd, scanned, sent }: RequestCost) =>
  [requests, etcd.requests, etcd.keys, scanned, sent.objects].map((figure) => figure?.likely);

const NAMESPACE = { ...PODS, keys: 100, resourceKeys: 2000 };
const NODE = 'pods?fieldSelector=spec.nodeName%3Da';
const HALF = `pods?shardSelector=shardRange(object.metadata.uid,'0x0000000000000000','0x8000000000000000')`;
const _ = undefined;

describe('the cost of a list', () => {
  it.each<[string, string, KnownObjects, (number | undefined)[]]>([
    ['1.30', 'pods', PODS, [1, 1, 2000, 0, 2000]],
    ['1.31', 'pods', PODS, [1, 1, 0, 2000, 2000]],
    ['1.34', 'pods?limit=10', PODS, [1, 1, 0, 2000, 10]],
    ['1.34', 'pods?limit=10&resourceVersion=0', PODS, [1, 0, 0, 2000, 2000]],
    ['1.34', 'namespaces/a/pods', NAMESPACE, [1, 1, 0, 100, 100]],
    ['1.30', 'namespaces/a/pods?resourceVersion=0', NAMESPACE, [1, 0, 0, 100, 100]],
    ['1.30', 'namespaces/a/secrets?resourceVersion=0', NAMESPACE, [1, 0, 0, 2000, 100]],
    ['1.34', 'namespaces/a/pods', { resourceKeys: 2000 }, [1, 1, 0, _, _]],
    ['1.34', NODE, { ...PODS, matches: share(0.01) }, [1, 1, 0, 20, 20]],
    ['1.34', NODE, { ...PODS, nodes: 40 }, [1, 1, 0, 50, 50]],
    ['1.34', NODE, PODS, [1, 1, 0, _, _]],
    ['1.34', `${NODE}&labelSelector=a`, { ...PODS, nodes: 40 }, [1, 1, 0, 50, _]],
    ['1.30', NODE, { ...PODS, nodes: 40 }, [1, 1, 2000, 0, 50]],
    ['1.34', 'pods?labelSelector=a', PODS, [1, 1, 0, 2000, _]],
    [
      '1.34',
      'events?limit=10&labelSelector=a',
      { ...PODS, matches: share(0.1) },
      [1, 4, 150, 0, 10],
    ],
    ['1.34', 'pods?limit=100&continue=TOKEN', PODS, [1, 0, 0, 951, 100]],
    ['1.34', 'namespaces/a/pods/b', {}, [1, 1, 1, 0, 1]],
    ['1.34', 'events', {}, [1, 1, _, 0, _]],
    ['1.37', 'pods?limit=10', PODS, [1, 1, 0, 2000, 10]],
    ['1.38', 'pods?limit=10', PODS, [1, 1, 0, 10, 10]],
    [
      '1.38',
      `${HALF}&labelSelector=a`,
      { ...PODS, matches: { kind: 'known', at: [3, 5, 80, 900] } },
      [1, 1, 0, 2000, 2],
    ],
    ['1.38', 'pods?limit=10&resourceVersion=0', PODS, [1, 0, 0, 2000, 2000]],
    ['1.38', 'pods?limit=10&labelSelector=a', { ...PODS, matches: share(0.1) }, [1, 1, 0, 101, 10]],
    ['1.38', 'pods?limit=10&labelSelector=a', PODS, [1, 1, 0, _, _]],
    ['1.38', `${NODE}&limit=10`, { ...PODS, nodes: 40 }, [1, 1, 0, 11, 10]],
    ['1.37', 'namespaces/a/pods/b', {}, [1, 1, 1, 0, 1]],
    ['1.38', 'namespaces/a/pods/b', {}, [1, 1, 0, 1, 1]],
    ['1.38', 'namespaces/a/events/b', {}, [1, 1, 1, 0, 1]],
  ])('on %s for %s with %j', (version, uri, known, expected) => {
    expect(counts(cost(version, uri, known))).toEqual(expected);
  });

  it('uses the index of ResourceSlices', () => {
    const uri = '/apis/resource.k8s.io/v1/resourceslices?fieldSelector=spec.nodeName%3Da';
    expect(cost('1.34', uri, { keys: 80, nodes: 40 }).scanned?.likely).toBe(2);
  });

  it('marks the worst case where the matches of a page are unknown', () => {
    const { etcd, isWorstCase } = cost('1.34', 'events?limit=10&labelSelector=a', PODS);
    expect([etcd.keys, isWorstCase]).toEqual([{ likely: 2000, low: 10, high: 2000 }, true]);
  });

  it('gives the rules even when no counts are known', () => {
    expect(cost('1.34', 'pods?limit=500&resourceVersion=0').rules).toEqual({
      etcd: 'reads nothing',
      server: 'scans all pods in its cache',
      client: 'gets all pods in one response; to apply the limit, leave out resourceVersion=0',
      seats: 'up to 10 seats, one per 100 kB that the server expects to load',
    });
  });

  it.each([
    ['1.34', 'scans all pods in its cache'],
    ['1.38', 'scans pods in its cache until 7 match'],
  ])('says "all" only of a scan that does not stop at the limit, on %s', (version, rule) => {
    expect(cost(version, 'pods?limit=7&labelSelector=a').rules.server).toBe(rule);
  });

  it('has no figures if the limit and the selectors are unknown', () => {
    const traced = cost('1.34', 'events', PODS, { unknown: ['limit', 'selectors'] });
    expect(counts(traced)).toEqual([_, _, _, _, _]);
    expect(traced.rules.etcd).toBe('reads at most all events');
  });

  it.each([
    'pods?labelSelector=a%3D(',
    'pods?watch=1&sendInitialEvents=true&resourceVersionMatch=NotOlderThan',
    'pods?watch=1&resourceVersion=7&resourceVersionMatch=Exact',
  ])('has no figures for %s, which 1.31 refuses', (uri) => {
    const refused = cost('1.31', uri, PODS);
    expect([refused.way, ...counts(refused)]).toEqual(['refused', _, _, _, _, _]);
  });
});

describe('the cost of a walk', () => {
  it('reads the later pages from etcd on 1.31', () => {
    const walk = cost('1.31', 'pods?limit=600', PODS, WALK);
    expect(counts(walk)).toEqual([4, 4, 1400, 2000, 2000]);
    expect(walk.lane.is).toBe('exact');
  });

  it('scans the rest of the range for each page on 1.34, unless the snapshot is gone', () => {
    const walk = cost('1.34', 'pods?limit=600', PODS, WALK);
    expect(counts(walk)).toEqual([4, 1, 0, 2000 + 1400 + 800 + 200, 2000]);
    expect(walk.lane).toMatchObject({
      on: 'recentWrite',
      cases: [
        { hasSnapshot: true, lane: { work: { keys: 0, scanned: 4400 } } },
        { hasSnapshot: false, lane: { work: { keys: 1400, requests: 3, scanned: 2000 } } },
      ],
    });
  });

  it('has no second case if one page holds everything', () => {
    expect(cost('1.34', 'pods?limit=5000', PODS, WALK).lane.is).toBe('exact');
  });

  it('does not mention etcd for later pages if one page holds everything', () => {
    const { laterWay, rules } = cost('1.31', 'pods?limit=5000', PODS, WALK);
    expect([laterWay, rules.etcd]).toEqual([undefined, 'only reports its revision']);
  });

  it('expects no later page if all objects fit the limit, however many match', () => {
    const laterWay = (limit: number) =>
      cost('1.34', `secrets?labelSelector=a&limit=${limit}`, PODS, WALK).laterWay;
    expect([laterWay(2000), laterWay(1999)]).toEqual([undefined, 'watchCache']);
  });

  it('does not guess from the name of the resource', () => {
    const lane = (resource: string) => cost('1.34', `${resource}?limit=600`, PODS, WALK).lane;
    expect(lane('secrets')).toEqual(lane('pods'));
  });

  it.each([
    ['1.37', 'eitherOr'],
    ['1.38', 'exact'],
  ])('on %s, has a lane that is %s', (version, is) => {
    expect(cost(version, 'secrets?limit=600', PODS, WALK).lane.is).toBe(is);
  });

  it("prices the page of a 410's token as a first page", () => {
    const token = encodeContinue(utf8('/a/b\0'), utf8('/'), -1n);
    const known = { ...PODS, keys: 70, startsAtToken: true };
    const { lane } = cost('1.34', `pods?limit=20&continue=${token}`, known, WALK);
    expect(rankedFigure(lane, 'keys')?.text).toBe('0 or 50');
  });

  it('uses the index only for the first page', () => {
    const known = { ...PODS, matches: { kind: 'known', at: [100, 500, 900] } } as const;
    expect(counts(cost('1.34', `${NODE}&limit=2`, known, WALK))).toEqual([2, 1, 0, 1503, 3]);
    expect(counts(cost('1.34', `${NODE}&limit=3`, known, WALK))).toEqual([1, 1, 0, 3, 3]);
  });

  it('is one response with resourceVersion=0', () => {
    const walk = cost('1.34', 'pods?limit=600&resourceVersion=0', PODS, WALK);
    expect(counts(walk)).toEqual([1, 0, 0, 2000, 2000]);
  });

  it('does not guess the later pages where the matches are unknown', () => {
    const walk = cost('1.31', 'pods?limit=10&labelSelector=a', PODS, WALK);
    expect(counts(walk)).toEqual([_, _, _, 2000, _]);
  });

  it('stops after 20,000 pages, and says so', () => {
    const { requests, isPartial } = cost('1.34', 'pods?limit=1', { keys: 1e9 }, WALK);
    expect([requests?.likely, isPartial]).toEqual([20_000, true]);
  });
});

describe('the cost of a watch', () => {
  const EVENTS = { keys: 25_000, matches: share(0.001) };

  it.each<[string, string, KnownObjects, (number | undefined)[]]>([
    ['1.31', 'pods?watch=1', PODS, [1, 0, 0, 2000, 2000]],
    ['1.34', 'pods?watch=1&limit=5', PODS, [1, 1, 0, 2000, 2000]],
    ['1.34', 'namespaces/a/pods?watch=1&resourceVersion=0', NAMESPACE, [1, 0, 0, 2000, 100]],
    ['1.34', 'pods?watch=1&resourceVersion=7', {}, [1, 0, 0, 0, 0]],
    [
      '1.30',
      'namespaces/a/pods?watch=1&fieldSelector=metadata.name%3Db',
      NAMESPACE,
      [1, 0, 0, 2000, 1],
    ],
    [
      '1.31',
      'namespaces/a/pods?watch=1&fieldSelector=metadata.name%3Db',
      NAMESPACE,
      [1, 0, 0, 1, 1],
    ],
    ['1.34', 'events?watch=1&labelSelector=a', EVENTS, [1, 3, 25_000, 0, 25]],
    ['1.37', 'events?watch=1&labelSelector=a', EVENTS, [1, 1, 25_000, 0, 25]],
    ['1.34', 'events?watch=1&resourceVersion=7', EVENTS, [1, 0, 0, 0, 0]],
  ])('on %s for %s', (version, uri, known, expected) => {
    expect(counts(cost(version, uri, known))).toEqual(expected);
  });
});

describe('the cost of a deletecollection', () => {
  const DELETE = { deleteCollection: true };

  it('is a list, and a read and a write for each match', () => {
    const known = { keys: 230, matches: share(0.2) };
    const deleted = cost('1.34', 'namespaces/a/pods?labelSelector=a', known, DELETE);
    expect([...counts(deleted), deleted.seats?.likely]).toEqual([1, 93, 46, 230, 46, 1]);
  });

  it('reads each object twice more without a cache', () => {
    const deleted = cost('1.34', 'namespaces/a/events', { keys: 250 }, DELETE);
    expect(counts(deleted)).toEqual([1, 751, 750, 0, 250]);
  });
});

describe('bytes', () => {
  // Mean sizes of one object on kube-apiserver 1.34.3: stored, JSON, protobuf, metadata.
  it.each([
    ['pods', 2434, 3505, 2410, 2171],
    ['secrets', 300_216, 399_287, 300_216, 420],
    ['configmaps', 304, 480, 286, 444],
    ['namespaces', 297, 505, 282, 504],
    ['/apis/rbac.authorization.k8s.io/v1/clusterroles', 741, 1082, 689, 704],
    ['/apis/apiextensions.k8s.io/v1/customresourcedefinitions', 2170, 2192, 1389, 1260],
  ])('of %s are within 25 %% and within their range', (uri, stored, json, protobuf, metadata) => {
    const { sent } = cost('1.34', uri, { keys: 1000, bytesPerKey: exactly(stored) });
    for (const [format, size] of Object.entries({ json, protobuf, metadata })) {
      const { likely = 0, low = 0, high = 0 } = sent[format as keyof typeof sent] ?? {};
      expect(Math.abs(likely / (size * 1000) - 1), format).toBeLessThan(0.25);
      expect([low <= size * 1000, size * 1000 <= high], format).toEqual([true, true]);
    }
  });

  it('use a measured JSON size, and derive the stored size from it', () => {
    const { sent, etcd } = cost('1.34', 'events', { keys: 10, jsonBytes: exactly(900) });
    expect([sent.json?.likely, etcd.bytes?.likely]).toEqual([9090, 6000]);
  });

  const sampled = (likely: number, low = likely * 0.9) => ({ likely, low, high: likely * 2 });

  it.each([
    ['a sample that agrees', 1000, sampled(2400), 2400, 1900],
    ['a sample that missed the large objects', 1000, sampled(700), 2200, 1900],
    ['a sample that is full of escapes', 1000, sampled(9000), 9000, 1900],
    ['a run that returned only small objects', 1000, exactly(550), 550, 475],
    ['a sample of a small namespace', 100, sampled(550), 550, 475],
    ['a sample of a small namespace with large objects', 100, sampled(11_000), 11_000, 9500],
  ])('weigh the stored mean against %s', (_, keys, jsonBytes, json, protobuf) => {
    const uri = keys < 1000 ? 'namespaces/a/configmaps' : 'configmaps';
    const known = { keys, resourceKeys: 1000, bytesPerKey: exactly(2000), jsonBytes };
    const { sent } = cost('1.34', uri, known);
    const means = [sent.json!, sent.protobuf!].map(({ likely }) => Math.floor(likely / keys));
    expect([means, sent.json?.doubt]).toEqual([[json, protobuf], undefined]);
  });

  it('are a range as JSON if an unsure sample is far above the stored mean', () => {
    const sizes = { bytesPerKey: exactly(2000), jsonBytes: sampled(5000, 1250) };
    const { sent } = cost('1.34', 'configmaps', { keys: 1000, resourceKeys: 1000, ...sizes });
    expect(sent.json?.doubt).toBe('wide');
    const totals = [sent.json!.low, sent.json!.high, sent.protobuf!.likely];
    expect(totals.map((bytes) => Math.floor(bytes / 1000))).toEqual([2200, 5000, 1900]);
  });

  it('are a range if the sample of a large namespace contradicts the stored mean', () => {
    const sizes = { bytesPerKey: exactly(2000), jsonBytes: sampled(550) };
    const known = { keys: 900, resourceKeys: 1000, ...sizes };
    const { sent } = cost('1.34', 'namespaces/a/configmaps', known);
    expect(sent.json).toMatchObject({ low: 495_020, high: 1_980_400, doubt: 'wide' });
    expect(sent.protobuf?.doubt).toBe('wide');
  });

  it('are unknown without a size, and as protobuf for a custom resource', () => {
    expect(cost('1.34', 'pods', { keys: 10 }).sent).toEqual({ objects: exactly(10) });
    const { sent } = cost('1.34', '/apis/example.com/v1/widgets', PODS);
    expect(Object.keys(sent)).toEqual(['objects', 'json', 'metadata']);
  });

  it("of a namespace use its own object size, and never the resource's", () => {
    const stored = new Map([
      ['pods', { keys: 100, bytes: 5000 }],
      ['pods/a', { keys: 10, bytes: 900 }],
    ]);
    expect(knownFromCounts(stored, 'pods', 'a')).toMatchObject({ bytesPerKey: exactly(90) });
    expect(knownFromCounts(stored, 'pods', 'b')).toMatchObject({
      keys: undefined,
      resourceKeys: 100,
      bytesPerKey: undefined,
    });
  });
});

it.each([
  ['1.29', 2000],
  ['1.30', 20],
])('on %s, scans %i Pods in the cache for a namespace of 20', (version, scanned) => {
  const request = asked('namespaces/a/pods?resourceVersion=0');
  const cost = estimateWithLane(request, server(version), { keys: 20, resourceKeys: 2000 });
  expect(cost.scanned?.likely).toBe(scanned);
});
