/** A run that 1.6.0 or earlier stored keeps the figures that it showed. */
import * as v from 'valibot';
import { describe, expect, it } from 'vitest';
import { EtcdCost } from '#protocol/costs/etcdCost';
import { toRunRecord } from '#protocol/costs/storedRun';
import { defaultQuery as query } from '#protocol/model';
import { servedTotal } from '#test/costPlans';

const serverOf = (stored: object, total = servedTotal()) =>
  toRunRecord({
    at: 0,
    connection: 'prod',
    query,
    requests: [],
    total,
    etcdCost: v.parse(EtcdCost, { lists: [], summary: '', ...stored }),
  }).etcdCost?.plan?.yours;

const cluster = (...works: object[]) => ({
  server: works.length === 1 ? 'Kubernetes 1.32.3 (from etcd)' : '',
  basis: 'flags',
  cases: works.map((work, i) => ({ versions: works.length === 1 ? {} : { to: `1.3${i}` }, work })),
});

it.each([
  [
    { keys: 0, etcdRequests: 0, scanned: 60 },
    { servedBy: 'cache', keys: 0, scanned: 60 },
  ],
  [{ keys: 0 }, { servedBy: 'cache', keys: 0 }],
  [
    { keys: 0, etcdRequests: 1, scanned: 0 },
    { servedBy: 'etcd', keys: 0, requests: 1 },
  ],
  [
    { keys: 45, etcdRequests: 4, scanned: 0 },
    { servedBy: 'etcd', keys: 45, requests: 4 },
  ],
  [
    { keys: 45, scanned: 60 },
    { servedBy: 'both', keys: 45, scanned: 60 },
  ],
])("restores 1.6.0's figures %j, with the version", (stored, work) => {
  expect(serverOf({ cluster: cluster(stored) })).toEqual({
    server: 'Kubernetes 1.32.3 (from etcd)',
    version: '1.32',
    settings: 'flags',
    lane: { is: 'exact', work },
  });
});

it("restores 1.6.0's figures for each range of versions", () => {
  const { lane } = serverOf({ cluster: cluster({ keys: 45 }, { keys: 0, scanned: 60 }) })!;
  expect(lane).toMatchObject({
    on: 'version',
    cases: [
      { versions: { to: '1.30' }, lane: { work: { keys: 45 } } },
      { versions: { to: '1.31' }, lane: { work: { scanned: 60 } } },
    ],
  });
});

it.each([{}, { keys: 0, scanned: 60, dependsOnRevision: true }])(
  'shows no figure for %j',
  (work) => {
    expect(serverOf({ cluster: cluster(work) })?.lane).toEqual({ is: 'unknown', why: 'notKept' });
  },
);

it('takes the keys from the bars only if etcd served the list', () => {
  const pages = [5, 10].map((keys) => ({ limit: keys, keys }));
  const lists = [{ ownRequests: [], etcd: { keys: 60, evaluated: 12, pages } }];

  expect(serverOf({ lists, isFromEtcd: true })?.lane).toMatchObject({
    work: { keys: 15, requests: 2 },
  });
  expect(serverOf({ lists })).toBeUndefined();
});

it('takes the keys from the bars if 1.6.0 has no others after Next page', () => {
  const pages = [3, 6].map((keys) => ({ limit: keys, keys }));
  const lists = [60, 52].map((keys) => ({ ownRequests: [], etcd: { keys, evaluated: 8, pages } }));

  expect(serverOf({ lists, isFromEtcd: true, cluster: cluster({ scanned: 0 }) })).toMatchObject({
    version: '1.32',
    settings: 'flags',
    lane: { is: 'exact', work: { keys: 18, requests: 4 } },
  });
});

describe('a run of several pages', () => {
  const laneAfter = (evaluated: number, work: object) => {
    const lists = [{ ownRequests: [], etcd: { keys: evaluated, evaluated, pages: [] } }];
    return serverOf({ lists, cluster: cluster(work) })?.lane;
  };

  it.each([
    ['etcd', { keys: 68, scanned: 0 }, 60],
    ['both', { keys: 68, scanned: 60 }, 0],
  ])('has only an estimate if a selector dropped keys, served by %s', (servedBy, work, low) => {
    const keys = { likely: 68, low, high: 180 };
    expect(laneAfter(60, work)).toEqual({ is: 'about', work: { servedBy, keys } });
  });

  it('has exact keys if it returned every object', () => {
    expect(laneAfter(5, { keys: 5 })).toMatchObject({ is: 'exact', work: { keys: 5 } });
  });

  it('has no keys if the watch cache served it', () => {
    expect(laneAfter(60, { keys: 0 })).toMatchObject({ is: 'exact', work: { keys: 0 } });
  });
});

it('has exact keys for one page with a selector', () => {
  const etcd = { keys: 60, evaluated: 12, pages: [{ limit: 15, keys: 15 }] };
  const stored = { lists: [{ ownRequests: [], etcd }], cluster: cluster({ keys: 15 }) };
  expect(serverOf(stored)?.lane).toMatchObject({ is: 'exact', work: { keys: 15 } });
});

it.each([
  ['Kubernetes 1.34 answers this list from its watch cache by default.', '1.34'],
  ["By the server's counters, its watch cache answered this.", undefined],
])('takes the version from the summary "%s"', (summary, version) => {
  const unnamed = { ...cluster({ keys: 0 }), server: 'not kept' };
  expect(serverOf({ summary, cluster: unnamed })?.version).toBe(version);
});

it('names no version beside the figures for several versions', () => {
  const several = cluster({ keys: 45 }, { keys: 0 });
  const server = 'Kubernetes 1.30 or later (from a Node)';
  expect(serverOf({ cluster: { ...several, server } })).not.toHaveProperty('version');
});

it("leaves the server's counters in place", () => {
  const counted = servedTotal({ counts: { etcd: { fetched: 9 }, otherLists: 0 } });
  expect(serverOf({ scanned: 60 }, counted)).toBeUndefined();
});
