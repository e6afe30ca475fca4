/** Works out the lane of the user's API server in a cost plan. Every source and front end asks here. */
import { exactly, type Figure } from '#common/text/estimatedFigure';
import {
  countedLane,
  isKnown,
  servedByCounters,
  servedByOf,
  toFigure,
  type Amount,
  type KnownLane,
  type Lane,
  type LaneCase,
  type ServedBy,
  type UnknownLane,
  type YourServer,
} from '#protocol/costs/costPlan';
import type { ServerCounts } from '#protocol/costs/served';
import { fitsOneResponse } from '#explain/cost/estimateCost';
import { knownWork } from '#explain/cost/knownWork';
import type { KnownObjects } from '#explain/cost/model';
import { planRequest, type CostedPlan, type Plans } from '#explain/cost/plan';
import type { ServerFacts } from '#explain/facts/serverFacts';
import { isVersionKnown, versionCases } from '#explain/facts/versionCases';
import { contradictionOf } from '#explain/ways/contradiction';
import { dropsSnapshots } from '#explain/ways/delegate';
import type { ExplainRequest } from '#explain/ways/explainRequest';
import { minVersionText, serverText } from './serverText';
import { mayBeAggregated } from './servingText';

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

/** Names a server, and says why it has no figures. */
export function serverWithout(facts: ServerFacts, lane: UnknownLane): YourServer {
  return { ...describeServer(facts), lane };
}

function describeServer(facts: ServerFacts): Omit<YourServer, 'lane'> {
  const { version, actualVersion, newestVersion, minVersion, isUnread, origins } = facts;
  const settings = origins.watchCache.kind === 'assumed' ? 'defaults' : 'flags';
  if (!isVersionKnown(facts)) {
    return {
      server: minVersionText(facts),
      settings,
      ...(minVersion && { version: `${minVersion} or later` }),
      ...(isUnread && { isVersionUnread: true }),
    };
  }

  return {
    server: serverText(facts),
    version: actualVersion ?? version,
    settings,
    ...(actualVersion !== undefined && { answersAs: version }),
    ...(newestVersion !== undefined && { newestVersion }),
  };
}

/** Takes the server's counters if we have them, and otherwise prices the list by the rules of its version. */
export function yourServer(asked: ExplainRequest, facts: ServerFacts, seen: Seen): YourServer {
  const expected = planRequest(asked, facts)?.likely;
  const countedBy = servedByCounters(seen.counts);
  const expectsCache = expected?.way === 'watchCache';

  // Without counters of this run, those since the server's start may show that its cache serves nothing.
  const isContradicted = countedBy
    ? countedBy === 'etcd' && expectsCache
    : expectsCache && contradictionOf(asked, facts) !== undefined;
  const isUncached = countedBy === 'etcd' || isContradicted;
  const actual = isUncached ? { ...facts, watchCache: false } : facts;
  const lane = countedLane(seen.counts) ?? predictedLane(asked, actual, seen);

  const { uncounted } = seen;
  const readsOnlyEtcd = servedByOf(lane) === 'etcd';
  const whyEtcd = whyEtcdServes(asked, facts, isContradicted);
  const ignoresLimit = !isUncached && expected !== undefined && isLimitIgnored(expected);
  const rows = ignoresLimit ? knownWork(expected, seen.known).returned : undefined;
  return {
    ...describeServer(facts),
    ...((countedBy !== undefined || isContradicted) && { settings: 'counters' }),
    ...(readsOnlyEtcd && whyEtcd && { whyEtcd }),
    ...(ignoresLimit && { ignoresLimit }),
    ...(rows && { rows: toAmount(rows) }),
    // The API server counts only the lists of what it stores.
    ...(countedBy === undefined && mayBeAggregated(asked) && { mayBeAggregated: true }),
    ...(uncounted && uncounted.why !== 'anyRevision' && { uncounted }),
    lane,
  };
}

export const toAmount = (figure: Figure): Amount =>
  figure.low === figure.high ? figure.likely : figure;

const isLimitIgnored = ({ asked, list, limit }: CostedPlan): boolean =>
  asked.limit > 0n && limit === 0 && list.narrowed.recursive;

function whyEtcdServes(
  asked: ExplainRequest,
  facts: ServerFacts,
  isContradicted: boolean,
): YourServer['whyEtcd'] {
  const plan = planRequest(asked, facts)?.likely;
  if (plan?.hasCache === false) return 'noCache';

  // A token or an old revision reads etcd whenever the cache lacks it, which contradicts nothing.
  const isLatest = asked.from.kind === 'beginning' && /^0?$/.test(asked.resourceVersion);
  if (isContradicted) return isLatest && isVersionKnown(facts) ? 'unexpected' : undefined;
  if (facts.progress.answer !== false) return undefined;

  const withNewEtcd = { ...facts, progress: { ...facts.progress, answer: true } };
  return planRequest(asked, withNewEtcd)?.likely.way === 'watchCache' ? 'oldEtcd' : undefined;
}

function predictedLane(asked: ExplainRequest, facts: ServerFacts, seen: Seen): Lane {
  if (isVersionKnown(facts)) return laneOnVersion(asked, facts, seen);

  const cases = versionCases(facts).flatMap(({ versions, oldest, newest }): LaneCase[] => {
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

  const isOneRange = new Set(cases.map(({ versions }) => versions)).size === 1;
  return isOneRange
    ? laneOnVersion(asked, versionCases(facts)[0]?.oldest ?? facts, seen)
    : { is: 'eitherOr', on: 'version', cases };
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

function laneOnVersion(asked: ExplainRequest, facts: ServerFacts, seen: Seen): Lane {
  const toEnd = asked.toEnd && !fitsOneResponse(asked, facts, seen.known);
  const plans = planRequest({ ...asked, toEnd }, facts);
  if (plans === undefined) return { is: 'unknown', why: 'refused' };

  const { likely, otherwise } = plans;
  const both = [likely, otherwise?.plan ?? likely];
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
  const isOwnRevision = otherwise.plan.way === likely.way && likely.way === 'watchCache';
  if (!isOwnRevision) return 'keptRevision';

  const needsWrite = dropsSnapshots(likely.facts.version);
  return needsWrite && !seen.isWrittenSinceCompaction ? 'recentWrite' : undefined;
}

/** How many of the first page and the later pages the cache serves. */
const cachedParts = ({ way, laterWay = way }: CostedPlan): number =>
  [way, laterWay].filter((each) => each === 'watchCache').length;

function servedByPlan(plan: CostedPlan): ServedBy {
  const parts = cachedParts(plan);
  if (parts === 1) return 'both';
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

/** Extends a figure's range to those of others. */
const widened = (figure: Figure, others: readonly Figure[]): Figure => ({
  ...figure,
  low: Math.min(figure.low, ...others.map(({ low }) => low)),
  high: Math.max(figure.high, ...others.map(({ high }) => high)),
});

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
