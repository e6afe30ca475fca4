/**
 * The first step of an estimate: who serves a request, and which objects it ranges over. `work.ts`
 * then turns this plan into counts.
 *
 * `explain/ways` gives a trail: the API server's decisions, with a fork wherever we do not know a
 * condition. Each branch ends in a way, such as the watch cache or pages from etcd. The plan follows
 * the likely branches.
 */
import { isKeyPrefix } from '#common/text/keyPrefix';
import { readsEarlierState } from '#common/text/laterPages';
import type { ServingWay } from '#protocol/costs/estimate';
import { indexedFields } from '#engine/store/cache/fieldIndex';
import { rulesForVersion } from '#engine/store/cache/versions/rulesByVersion';
import { capabilitiesOf } from '#engine/store/cache/versions/capabilities';
import { requestProblems } from '#engine/store/options/requestOptions';
import { exploreRequest } from '#explain/ways/decide';
import { nextPage, type ExplainRequest } from '#explain/ways/explainRequest';
import type { ServerFacts } from '#explain/facts/serverFacts';
import { isFork, likelyPath, type ServingBranch, type Trail } from '#explain/ways/model';
import { parseRequest, type ServedRequest } from '#explain/ways/parseRequest';
import { isFiltered } from '#explain/ways/requestText';
import { withoutIgnoredShard } from '#explain/ways/shards';
import { isCached } from '#explain/ways/watchCache';
import type { RequestKind } from './model';

export interface CostedPlan {
  readonly kind: RequestKind;
  /** The request as the client sent it. */
  readonly asked: ExplainRequest;
  /** The list that the request amounts to. */
  readonly list: ServedRequest;
  readonly facts: ServerFacts;
  /** Who serves the first page. */
  readonly way: ServingWay;
  /** Who serves the later pages. Undefined unless continue tokens are followed. */
  readonly laterWay: ServingWay | undefined;
  /** Who served each later page of a run, if not all the same. The last entry holds for the rest. */
  readonly laterWays?: readonly ServingWay[];
  readonly hasCache: boolean;
  /** The API server first asks etcd for its current revision. */
  readonly asksRevision: boolean;
  /** The limit that takes effect; 0 for none. */
  readonly limit: number;
  readonly isFiltered: boolean;
  /** The field by whose index the cache finds the objects of the first page. */
  readonly index: string | undefined;
  /** The cache scans all namespaces, whichever the request names. */
  readonly scansResource: boolean;
  /** The cache stops when a page is full. Before 1.38 it copies the rest of the range first. */
  readonly stopsScan: boolean;
}

export interface Plans {
  readonly likely: CostedPlan;
  /** The plan if the cache has no snapshot of the revision, or has one against our expectation. */
  readonly otherwise?: CostedPlan;
  /** When `otherwise` applies: a clause that follows "if". */
  readonly when?: string;
}

/** Upstream: `deleteCollectionPageSize` of the registry, `defaultWatcherMaxLimit` of the etcd store. */
export const INTERNAL_PAGE = 10_000;

/** Classifies a request. A walk is a list with a limit whose client follows the continue tokens to the last page. */
export function requestKind(asked: ExplainRequest): RequestKind {
  if (asked.deleteCollection === true) return 'deleteCollection';

  if (asked.watch) {
    const withObjects = asked.sendInitialEvents ?? /^0?$/.test(asked.resourceVersion);
    return withObjects ? 'watchWithObjects' : 'watch';
  }

  if (asked.named) return 'get';
  return asked.toEnd && asked.limit > 0n ? 'walk' : 'list';
}

/** Whether the input, such as a trace, does not show the limit or the selectors. */
export const hidesOptions = ({ asked, list }: CostedPlan): boolean =>
  list.narrowed.recursive && (asked.unknown ?? []).some((option) => option !== 'resourceVersion');

export const isList = (kind: RequestKind): boolean => kind === 'list' || kind === 'walk';

export const isWatch = (kind: RequestKind): boolean => kind.startsWith('watch');

/** Works out how the server serves a request, as far as that decides its cost. Undefined for a refused request. */
export function planRequest(asked: ExplainRequest, facts: ServerFacts): Plans | undefined {
  const kind = requestKind(asked);
  if (isWatch(kind) && isInvalidWatch(asked, facts)) return undefined;

  const request = asList(withoutIgnoredShard(asked, facts), kind);
  const parsed = parseRequest(request);
  if (parsed.kind === 'refused') return undefined;

  const list = parsed.request;
  const hasCache = !isKeyPrefix(asked.resource) && isCached(list.resource, facts);
  const base = { kind, asked, list, facts, hasCache, isFiltered: isFiltered(list) };
  const trail = exploreRequest(request, facts);
  const way = likelyWay(trail);
  if (way === 'refused') return undefined;
  return isWatch(kind) ? { likely: planWatch(base, way) } : planList(base, trail);
}

export const likelyWay = (trail: Trail): ServingWay => likelyPath(trail).end.way;

function isInvalidWatch(asked: ExplainRequest, { gates }: ServerFacts): boolean {
  const { sendInitialEvents, from } = asked;
  const continueToken = from.kind === 'token' ? from.token : '';
  const options = { ...asked, sendInitialEvents, continueToken, watchListEnabled: gates.WatchList };

  // A query drops the match of a watch without a version, so that its first list can be run.
  const isDropped = sendInitialEvents !== undefined && asked.resourceVersion === '';
  const resourceVersionMatch = asked.resourceVersionMatch || (isDropped ? 'NotOlderThan' : '');
  return requestProblems({ ...options, resourceVersionMatch }).length > 0;
}

/** What the plans of lists and watches have in common. */
type Base = Pick<CostedPlan, 'kind' | 'asked' | 'list' | 'facts' | 'hasCache' | 'isFiltered'>;

/** The list that the server runs for a watch's initial events, or to delete a collection. */
function asList(asked: ExplainRequest, kind: RequestKind): ExplainRequest {
  if (kind === 'deleteCollection') {
    const hasLimit = asked.limit > 0n;
    return { ...asked, limit: hasLimit ? asked.limit : BigInt(INTERNAL_PAGE), toEnd: !hasLimit };
  }

  if (!isWatch(kind)) return asked;

  const latest = { resourceVersion: '0', resourceVersionMatch: '' };
  return { ...asked, ...latest, limit: 0n, toEnd: false, from: { kind: 'beginning' } };
}

/**
 * Works out how the server starts a watch. Upstream: `Cacher.Watch` and
 * `newCacheIntervalFromStore`; without a cache, `watchChan.sync`.
 */
function planWatch(base: Base, way: ServingWay): CostedPlan {
  const { asked, facts, hasCache, kind, list } = base;

  // With the gate on, a watch without a version gets sendInitialEvents by default.
  const needsRevision = hasCache ? facts.gates.WatchList : kind === 'watch';
  const findsOne = !list.narrowed.recursive && capabilitiesOf(facts.version).narrowsScans;
  return {
    ...base,
    way,
    laterWay: undefined,
    asksRevision: needsRevision && asked.resourceVersion === '',
    limit: 0,
    index: undefined,
    scansResource: !findsOne,
    stopsScan: false,
  };
}

function planList(base: Base, firstPage: Trail): Plans {
  const { list, facts } = base;
  const { way, asksRevision } = likelyPath(firstPage).end;
  const limit = effectiveLimit(base, way);
  const hasLaterPages = list.asked.toEnd && limit > 0;
  const laterPages = hasLaterPages ? exploreRequest(nextPage(list.asked), facts) : undefined;
  const index = way === 'watchCache' ? indexedField(base) : undefined;
  const likely: CostedPlan = {
    ...base,
    way,
    laterWay: laterPages && likelyWay(laterPages),
    ...(laterPages && mixedWays(facts, likelyWay(laterPages))),
    asksRevision: asksRevision === true,
    limit,
    index,
    scansResource: index === undefined && scansAllNamespaces(base),
    stopsScan: limit > 0 && capabilitiesOf(facts.version).stopsScans,
  };
  return withSnapshotDoubt(likely, firstPage, laterPages);
}

/** The way of each later page, if the tokens show that the cache served some and etcd others. */
function mixedWays({ shown }: ServerFacts, fromEtcd: ServingWay): Pick<CostedPlan, 'laterWays'> {
  const { laterPages = [] } = shown ?? {};
  if (new Set(laterPages).size < 2) return {};
  return { laterWays: laterPages.map((server) => (server === 'cache' ? 'watchCache' : fromEtcd)) };
}

/** Adds a second plan if a snapshot in the cache decides who serves the first or the later pages. */
function withSnapshotDoubt(likely: CostedPlan, firstPage: Trail, laterPages?: Trail): Plans {
  const firstPageBranch = snapshotBranch(firstPage);
  const laterPagesBranch = laterPages && snapshotBranch(laterPages);
  const branch = firstPageBranch ?? laterPagesBranch;
  if (branch === undefined) return { likely };

  const otherWay = likelyWay(branch.trail);
  const plan = {
    ...likely,
    way: firstPageBranch ? otherWay : likely.way,
    laterWay: laterPagesBranch ? otherWay : likely.laterWay,
  };
  return { likely, otherwise: plan, when: branch.when };
}

/** The limit that the server applies; 0 for none. The watch cache ignores the limit of some lists. */
function effectiveLimit({ list, facts }: Base, way: ServingWay): number {
  const { limit, resourceVersion } = list.asked;
  if (!list.narrowed.recursive || limit <= 0n) return 0;

  const used =
    way === 'watchCache'
      ? rulesForVersion(facts.version).cacheLimit(limit, resourceVersion)
      : limit;
  return Math.min(Number(used), Number.MAX_SAFE_INTEGER);
}

/** The less likely case, if a snapshot in the watch cache decides whether the cache or etcd serves (rule C3). */
export function snapshotBranch({ end }: Trail): ServingBranch | undefined {
  if (!isFork(end)) return undefined;

  const otherWay = likelyWay(end.otherwise.trail);
  const changesWay = otherWay !== likelyWay(end.likely.trail) && otherWay !== 'refused';
  const branch = end.rule === 'C3' && changesWay ? end.otherwise : undefined;

  // Rule C3 forks several times, and its last fork is the one about the snapshot.
  return snapshotBranch(end.likely.trail) ?? branch;
}

/**
 * The selected field that the watch cache can look up in an index. Snapshots have no indexes.
 * Upstream: `listLatestRV` and `waitAndListExactRV` of the watch cache.
 */
function indexedField({ list }: Base): string | undefined {
  const { asked, resource, predicate, narrowed } = list;
  if (!narrowed.recursive || readsEarlierState(asked, asked.from.kind !== 'beginning')) {
    return undefined;
  }

  return indexedFields(resource).find(
    (field) => predicate.field?.requiresExactMatch(field) !== undefined,
  );
}

/**
 * Whether the watch cache scans all namespaces, even for a list of one. In 1.30 only Pods are
 * narrowed to a namespace, by an index (gate `StorageNamespaceIndex`).
 */
function scansAllNamespaces({ list, facts }: Base): boolean {
  const { narrowed, resource } = list;
  if (!narrowed.recursive || capabilitiesOf(facts.version).narrowsScans) return false;

  const isBefore130 = facts.actualVersion !== undefined;
  return isBefore130 || resource.name !== 'pods';
}
