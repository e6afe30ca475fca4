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
  /** Says who served the run, as in `Kubernetes 1.34 serves this list from etcd by default.` */
  summary: optional(text()),
  /** etcd served the whole run. */
  isFromEtcd: optional(flag),
  /** The objects that the watch cache scanned, if it served the whole run. */
  scanned: optional(number),
  /** Only in 1.6.0. */
  cluster: optional(Cluster),
};

const OlderCost = record(olderCostMembers);
type OlderCost = TypeOf<typeof OlderCost>;

/** Doubling pages fetch at most this many keys for each one that the server evaluates. */
const MAX_FETCHED_PER_EVALUATED = 3;

/**
 * The user's API server by a stored run's figures. Undefined if it has none. `bars` are the run's
 * etcd pages, and `rows` is the number of objects that it returned.
 */
export function olderServer(
  cost: OlderCost,
  bars: EtcdPages | undefined,
  rows: number,
): YourServer | undefined {
  const lane = shownLane(cost, bars) ?? clusterLane(cost, bars, rows);
  if (lane === undefined) return undefined;

  // The panel stored a placeholder for the server's name, so there only the summary has the version.
  const { cluster: { server = '', basis = 'defaults' } = {}, summary = '' } = cost;
  const version = /Kubernetes (\d+\.\d+)/.exec(`${server} ${summary}`)?.[1];
  const hasVersion = version !== undefined && lane.is !== 'eitherOr';
  return { server, ...(hasVersion && { version }), settings: basis, lane };
}

/** The figure that the panel showed first. After Next page, `cluster` lacks it. */
function shownLane(
  { scanned, isFromEtcd }: OlderCost,
  bars: EtcdPages | undefined,
): Lane | undefined {
  if (scanned !== undefined) return laneOf({ keys: 0, scanned });

  const pages = isFromEtcd ? (bars?.pages ?? []) : [];
  if (pages.length === 0) return undefined;

  const keys = pages.reduce((sum, page) => sum + page.keys, 0);
  return laneOf({ keys, etcdRequests: pages.length });
}

function clusterLane(
  { cluster }: OlderCost,
  bars: EtcdPages | undefined,
  rows: number,
): Lane | undefined {
  if (cluster === undefined) return undefined;

  // For several pages with a selector, 1.6.0 took the matches to be evenly spread.
  const isEstimated = bars?.pages.length === 0 && rows < bars.evaluated;
  const cases = cluster.cases.map(({ versions, work }) => {
    const lane = laneOf(work);
    return { versions, lane: isEstimated ? asEstimate(lane, bars.evaluated) : lane };
  });

  const [only, ...others] = cases;
  return only && others.length === 0 ? only.lane : { is: 'eitherOr', on: 'version', cases };
}

/** Gives a lane's keys the bounds that follow from the keys that the run `evaluated`. */
function asEstimate(lane: KnownLane | UnknownLane, evaluated: number): KnownLane | UnknownLane {
  if (lane.is !== 'exact' || lane.work.servedBy === 'cache') return lane;

  const { servedBy, keys: likely } = lane.work;
  const low = servedBy === 'etcd' ? evaluated : 0;
  const high = MAX_FETCHED_PER_EVALUATED * evaluated;
  return { is: 'about', work: { servedBy, keys: { likely, low, high } } };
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
