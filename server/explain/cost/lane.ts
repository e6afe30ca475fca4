/** Works out who serves a request and what it reads, with a case for each condition that we do not know. */
import { exactly, type Figure } from '#common/text/estimatedFigure';
import { isKeyPrefix } from '#common/text/keyPrefix';
import {
  isKnown,
  servedByCounters,
  toFigure,
  type KnownLane,
  type Lane,
  type LaneCase,
  type ServedBy,
  type UnknownLane,
  type YourServer,
} from '#protocol/costs/costPlan';
import type { ServerCounts } from '#protocol/costs/served';
import type { ServerFacts } from '#explain/facts/serverFacts';
import { isVersionKnown, versionCases } from '#explain/facts/versionCases';
import { capabilitiesOf } from '#engine/store/cache/versions/capabilities';
import type { ExplainRequest } from '#explain/ways/explainRequest';
import { byRulesAlone } from '#explain/ways/shownServer';
import { estimateCost, estimateOtherCase, planKnownPages } from './estimateCost';
import { widened } from './figures';
import { knownWork } from './knownWork';
import type { CostWithLane, KnownObjects } from './model';
import { isList, requestKind, type CostedPlan, type Plans } from './plan';

type OneLane = KnownLane | UnknownLane;

/** What a run or a sample has shown of a list. */
export interface Seen {
  readonly known: KnownObjects;
  /** Where else the matches may lie, if a run did not count each page. They bound the scans. */
  readonly extremes?: readonly KnownObjects[] | undefined;
  /** Why `known` lacks the counts. Default: nobody has counted. */
  readonly uncounted?: YourServer['uncounted'] | undefined;
  /** The API server's counters of the run. */
  readonly counts?: ServerCounts | undefined;
  /** The resource was written since etcd's last compaction, which has left the cache a snapshot. */
  readonly isWrittenSinceCompaction?: boolean | undefined;
}

/** The whole cost of a request. Its `lane` says who serves it, and how certain that is. */
export function estimateWithLane(
  asked: ExplainRequest,
  facts: ServerFacts,
  known: KnownObjects = {},
): CostWithLane {
  const lane = estimateLane(asked, facts, { known });
  const cost = { ...estimateCost(asked, facts, known), lane };
  if (lane.is !== 'eitherOr') return cost;

  // An older version reads pages where a newer one streams, and a page is the larger reply.
  const fromEtcd = lane.on === 'version' ? ({ ...asked, stream: 'off' } as const) : asked;
  const uncached = { ...byRulesAlone(facts), watchCache: false };
  const largestEtcdReply = estimateCost(fromEtcd, uncached, known).largestReply;
  const otherwise = estimateOtherCase(asked, facts, known);
  return { ...cost, forJson: { otherwise, largestEtcdReply } };
}

/** Prices a request by the rules of the server's version. If that is unknown, a list gets a case for each. */
export function estimateLane(asked: ExplainRequest, facts: ServerFacts, seen: Seen): Lane {
  // A trace shows who served it, or nothing that a version could add to.
  const isApiList =
    isList(requestKind(asked)) && !isKeyPrefix(asked.resource) && !asked.unknown?.length;
  if (isVersionKnown(facts) || !isApiList) return laneOnVersion(asked, facts, seen);

  const ranges = versionCases(facts, (server) => waysOf(planKnownPages(asked, server, seen.known)));
  const cases = ranges.flatMap(({ versions, oldest, newest }): LaneCase[] => {
    const first = laneOnVersion(asked, oldest, seen);
    const last = laneOnVersion(asked, newest, seen);
    const ofFirst: readonly LaneCase[] = first.is === 'eitherOr' ? first.cases : [{ lane: first }];
    return ofFirst.map((each) => ({
      ...each,
      versions,
      lane: joined(each.lane, last) ?? each.lane,
    }));
  });

  // The version does not matter if etcd sends the same on each.
  const [first, ...others] = cases.map(({ lane }) => lane);
  const common = others.reduce<OneLane | undefined>((sum, lane) => sum && joined(sum, lane), first);
  if (common !== undefined) return common;

  const [range, ...otherRanges] = ranges;
  if (range && otherRanges.length === 0) return laneOnVersion(asked, range.oldest, seen);
  return { is: 'eitherOr', on: 'version', cases };
}

/** Equal for two servers if etcd sends them the same keys. */
function waysOf(plans: Plans | undefined): string {
  if (plans === undefined) return 'refused';

  const { likely, otherwise } = plans;
  const readsEtcd = otherwise !== undefined || servedByPlan(likely) !== 'cache';
  const hasShard = readsEtcd && likely.list.predicate.shard !== undefined;
  return [servedByPlan(likely), otherwise && servedByPlan(otherwise), hasShard].join();
}

/** One lane for two that differ at most in their scans. Undefined if etcd sends other keys. */
function joined(a: OneLane, b: Lane): OneLane | undefined {
  if (a.is === 'unknown' && b.is === 'unknown') {
    return a.servedBy === b.servedBy && a.why === b.why ? a : undefined;
  }

  if (!isKnown(a) || !isKnown(b) || a.work.servedBy !== b.work.servedBy) return undefined;

  const { servedBy, keys, requests, scanned } = a.work;
  if (toFigure(keys).likely !== toFigure(b.work.keys).likely) return undefined;

  const other = b.work.scanned;
  const isScanKnown = scanned !== undefined && other !== undefined;
  return knownLane(servedBy, {
    keys: toFigure(keys),
    requests: requests === undefined ? undefined : toFigure(requests),
    scanned: isScanKnown ? widened(toFigure(scanned), [toFigure(other)]) : undefined,
  });
}

/** Prices a request for the version in `facts`, even if that is only assumed. */
function laneOnVersion(asked: ExplainRequest, facts: ServerFacts, seen: Seen): Lane {
  return laneOfPlans(planKnownPages(asked, facts, seen.known), seen);
}

/** `laneOnVersion` for a caller that has the result of `planKnownPages`. */
export function laneOfPlans(plans: Plans | undefined, seen: Seen): Lane {
  if (plans === undefined) return { is: 'unknown', why: 'refused' };

  const { likely, otherwise } = plans;
  const both = [likely, otherwise ?? likely];
  const [withSnapshot = likely, without = likely] = both.toSorted(
    (a, b) => cachedParts(b) - cachedParts(a),
  );
  if (servedByCounters(seen.counts) === 'cache') {
    const isExpected = servedByPlan(withSnapshot) === 'cache';
    return isExpected ? priced(withSnapshot, seen) : knownLane('cache', { keys: exactly(0) });
  }

  const on = snapshotDoubt(plans, seen);
  if (on === undefined) return priced(withSnapshot, seen);

  const cases = [
    { hasSnapshot: true, lane: priced(withSnapshot, seen) },
    { hasSnapshot: false, lane: priced(without, seen) },
  ];
  return { is: 'eitherOr', on, cases };
}

/**
 * What decides whether the cache has a snapshot for the list. Undefined if it has one, or needs none.
 * We can prove that it has one, but never that it has none: a deletion leaves one too, and no key.
 */
function snapshotDoubt(
  { likely, otherwise }: Plans,
  seen: Seen,
): 'recentWrite' | 'keptRevision' | undefined {
  if (otherwise === undefined) return undefined;

  // The request names a revision of unknown age, or the cache may not have seen the first page's.
  const startsCached = otherwise.way === likely.way || likely.asked.from.kind === 'tokenOf';
  const isOwnRevision = startsCached && likely.way === 'watchCache';
  if (!isOwnRevision) return 'keptRevision';

  const needsWrite = capabilitiesOf(likely.facts.version).dropsSnapshots;
  return needsWrite && !seen.isWrittenSinceCompaction ? 'recentWrite' : undefined;
}

/** How many of the first page and the later pages the cache serves. */
const cachedParts = ({ way, laterWay = way }: CostedPlan): number =>
  [way, laterWay].filter((each) => each === 'watchCache').length;

function servedByPlan(plan: CostedPlan): ServedBy {
  const parts = cachedParts(plan);
  if (parts === 1 || plan.laterWays !== undefined) return 'both';
  return parts === 0 ? 'etcd' : 'cache';
}

function priced(plan: CostedPlan, seen: Seen): OneLane {
  const servedBy = servedByPlan(plan);
  const work = knownWork(plan, seen.known);

  // A simulation that stopped early has only minimums.
  const { keys, etcdRequests: requests, scanned } = work.isPartial ? knownWork(plan, {}) : work;
  if (keys === undefined) {
    const missing = seen.uncounted ?? { why: 'notCounted', reads: readsOf(plan) };
    return { is: 'unknown', servedBy, ...missing };
  }

  // The likely figures then assume that nothing matches, so only their range is true.
  if (work.isWorstCase) return knownLane(servedBy, { keys: { ...keys, doubt: 'wide' }, scanned });
  if (seen.extremes === undefined) return knownLane(servedBy, { keys, requests, scanned });

  const others = seen.extremes.map((known) => knownWork(plan, known));
  const ofOthers = (name: 'keys' | 'scanned'): Figure[] =>
    others.flatMap((other) => other[name] ?? []);
  const anyKeys = widened(keys, ofOthers('keys'));

  // A page fetches at most twice the keys that it evaluates, and one limit more (rule P1).
  const most = 2 * anyKeys.low + plan.limit * (work.lists?.high ?? 1);
  return knownLane(servedBy, {
    keys: servedBy === 'cache' ? keys : { ...anyKeys, high: Math.max(anyKeys.high, most) },
    scanned: scanned && widened(scanned, ofOthers('scanned')),
  });
}

function readsOf(plan: CostedPlan): NonNullable<UnknownLane['reads']> {
  const { limit, laterWay, isFiltered } = plan;
  if (servedByPlan(plan) === 'both') return plan.way === 'watchCache' ? 'laterPages' : 'untilFull';
  if (limit === 0 || laterWay !== undefined) return 'all';
  return isFiltered ? 'untilFull' : 'onePage';
}

interface Figures {
  readonly keys: Figure;
  readonly requests?: Figure | undefined;
  readonly scanned?: Figure | undefined;
}

/** The lane is exact if no figure has a range. */
function knownLane(servedBy: ServedBy, { keys, requests, scanned }: Figures): KnownLane {
  const workAs = <N>(convert: (figure: Figure) => N) => ({
    servedBy,
    keys: convert(keys),
    ...(requests && { requests: convert(requests) }),
    ...(scanned && { scanned: convert(scanned) }),
  });
  const isExact = [keys, requests, scanned].every((figure) => figure?.low === figure?.high);
  if (isExact) return { is: 'exact', work: workAs(({ likely }) => likely) };
  return { is: 'about', work: workAs((figure) => figure) };
}
