/** The lanes that the language server works out for a run. */
import type { CostPlan, KnownLane, Lane, YourServer } from '#protocol/costs/costPlan';
import type { EtcdCost } from '#protocol/costs/etcdCost';

export const inCache = (scanned: number): KnownLane => ({
  is: 'exact',
  work: { servedBy: 'cache', keys: 0, requests: 0, scanned },
});

export const fromEtcd = (keys: number, requests: number): KnownLane => ({
  is: 'exact',
  work: { servedBy: 'etcd', keys, requests, scanned: 0 },
});

/** An estimate of what etcd sends, a tenth more or less. */
export const aboutKeys = (likely: number): KnownLane => ({
  is: 'about',
  work: { servedBy: 'etcd', keys: { likely, low: 0.9 * likely, high: 1.1 * likely } },
});

/** Later pages on Kubernetes 1.34, without proof of who served them. */
export const eitherOr = (withSnapshot: KnownLane, without: KnownLane): Lane => ({
  is: 'eitherOr',
  on: 'recentWrite',
  cases: [
    { hasSnapshot: true, lane: withSnapshot },
    { hasSnapshot: false, lane: without },
  ],
});

export const byVersion = (before131: KnownLane, since131: KnownLane): Lane => ({
  is: 'eitherOr',
  on: 'version',
  cases: [
    { versions: { to: '1.30' }, lane: before131 },
    { versions: { from: '1.31' }, lane: since131 },
  ],
});

interface Rest extends Partial<Pick<CostPlan, 'ran' | 'got' | 'uncached' | 'kind'>> {
  readonly yours?: Partial<YourServer>;
}

/** A plan for Kubernetes 1.34, unless the lane depends on the version. */
export function planOf(lane: Lane, { yours, ...rest }: Rest = {}): CostPlan {
  const isUnknown = lane.is === 'eitherOr' && lane.on === 'version';
  const server = isUnknown
    ? { server: '' }
    : { server: 'Kubernetes 1.34.3 (from etcd)', version: '1.34' };
  return {
    ran: 'yours',
    state: 'done',
    got: {},
    yours: { ...server, settings: 'defaults', lane, ...yours },
    ...rest,
  };
}

export const costOf = (lane: Lane, rest?: Rest): EtcdCost => ({
  lists: [],
  plan: planOf(lane, rest),
});
