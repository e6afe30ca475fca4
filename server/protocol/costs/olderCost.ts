/** The figures that 1.6.0 and earlier stored with a run, in place of a plan. */
import * as v from 'valibot';
import { flag, listOf, number, oneOf, record, text, type TypeOf } from '../messages/schema';
import type { KnownLane, Lane, UnknownLane, YourServer } from './costPlan';
import type { EtcdPages } from './served';

const optional = v.exactOptional;

const Work = record({
  keys: optional(number),
  scanned: optional(number),
  etcdRequests: optional(number),
  /** The figures rest on a guess of who served the later pages. */
  dependsOnRevision: optional(flag),
});

const Versions = record({ from: optional(text()), to: optional(text()) });

const Cluster = record({
  /** Such as `Kubernetes 1.34.3 (from etcd)`. */
  server: text(),
  basis: oneOf(['counters', 'flags', 'defaults']),
  /** One case if the version is known. */
  cases: listOf(record({ versions: Versions, work: Work }), 3),
});

export const olderCostMembers = {
  /** etcd served the whole run. */
  isFromEtcd: optional(flag),
  /** The objects that the watch cache scanned, if it served the whole run. */
  scanned: optional(number),
  /** Only in 1.6.0. */
  cluster: optional(Cluster),
};

const OlderCost = record(olderCostMembers);

/** The user's API server by a stored run's figures. Undefined if it has none. `bars` are its etcd pages. */
export function olderServer(
  { cluster, scanned, isFromEtcd }: TypeOf<typeof OlderCost>,
  bars: EtcdPages | undefined,
): YourServer | undefined {
  if (cluster) return clusterServer(cluster);

  const unnamed = { server: '', settings: 'defaults' } as const;
  if (scanned !== undefined) return { ...unnamed, lane: laneOf({ keys: 0, scanned }) };

  const pages = isFromEtcd ? (bars?.pages ?? []) : [];
  if (pages.length === 0) return undefined;

  const keys = pages.reduce((sum, page) => sum + page.keys, 0);
  return { ...unnamed, lane: laneOf({ keys, etcdRequests: pages.length }) };
}

function clusterServer({ server, basis, cases }: TypeOf<typeof Cluster>): YourServer {
  const lanes = cases.map(({ versions, work }) => ({ versions, lane: laneOf(work) }));
  const [only, ...others] = lanes;
  if (only === undefined || others.length > 0) {
    const lane: Lane = { is: 'eitherOr', on: 'version', cases: lanes };
    return { server, settings: basis, lane };
  }

  const version = /\d+\.\d+/.exec(server)?.[0];
  return { server, ...(version !== undefined && { version }), settings: basis, lane: only.lane };
}

function laneOf(stored: TypeOf<typeof Work>): KnownLane | UnknownLane {
  const { keys, scanned = 0, etcdRequests = 0, dependsOnRevision } = stored;
  if (keys === undefined || dependsOnRevision) return { is: 'unknown', why: 'notKept' };

  if (keys === 0 && etcdRequests === 0) {
    return {
      is: 'exact',
      work: { servedBy: 'cache', keys, ...('scanned' in stored && { scanned }) },
    };
  }

  const fromEtcd = { keys, ...(etcdRequests > 0 && { requests: etcdRequests }) };
  if (scanned === 0) return { is: 'exact', work: { servedBy: 'etcd', ...fromEtcd } };
  return { is: 'exact', work: { servedBy: 'both', ...fromEtcd, scanned } };
}
