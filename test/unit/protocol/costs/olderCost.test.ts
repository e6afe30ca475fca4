/** A run that 1.6.0 or earlier stored keeps the figures that it showed. */
import * as v from 'valibot';
import { expect, it } from 'vitest';
import type { CostPlan } from '#protocol/costs/costPlan';
import { EtcdCost, workedOutPlan } from '#protocol/costs/etcdCost';

const measured: CostPlan = { ran: 'yours', state: 'done', got: { rows: 5 } };

const serverOf = (stored: object, plan = measured) =>
  workedOutPlan(v.parse(EtcdCost, { lists: [], summary: '', ...stored }), plan)?.yours;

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

it("leaves the server's counters in place", () => {
  const lane = { is: 'measured', work: { servedBy: 'etcd', keys: 9 } } as const;
  const counted: CostPlan = { ...measured, yours: { server: '', settings: 'counters', lane } };
  expect(serverOf({ scanned: 60 }, counted)).toBeUndefined();
});
