/** Inputs for tests of cost plans. */
import type { CostPlan, KnownLane, Lane } from '#protocol/costs/costPlan';
import type { ServedTotal } from '#protocol/costs/served';

/** The totals of a list through an API server. Default: one page of five rows, with more to follow. */
export const servedTotal = (overrides: Partial<ServedTotal> = {}): ServedTotal => ({
  servedBy: 'apiServer',
  requests: 1,
  returned: 5,
  bytes: 4600,
  durationMs: 12,
  resourceVersion: '70',
  continue: 'more',
  remainingItemCount: null,
  ...overrides,
});

/** An exact lane. Without keys, the cache serves it. */
export function exactLane(work: { keys: number; requests?: number; scanned?: number }): KnownLane {
  const readsEtcd = work.keys > 0 || Boolean(work.requests);
  const withEtcd = work.scanned ? 'both' : 'etcd';
  return { is: 'exact', work: { servedBy: readsEtcd ? withEtcd : 'cache', ...work } };
}

/** The plan of a list of two rows through an API server of Kubernetes 1.34. */
export const servedPlan = (lane: Lane): CostPlan => ({
  ran: 'yours',
  state: 'done',
  got: { rows: 2, bytes: 4600 },
  yours: { server: 'Kubernetes 1.34', version: '1.34', settings: 'defaults', lane },
});
