/** Fills the cost plan of a list that has run, on any source. */
import { sum } from '#common/collections/sum';
import { readCompactRevision } from '#engine/store/cache/compaction';
import type { PageEnds } from '#engine/lists/pageEnds';
import type { PreparedList } from '#engine/lists/prepare';
import { activeFilters } from '#engine/lists/request';
import {
  servedByCounters,
  servedByOf,
  type CostPlan,
  type Lane,
  type YourServer,
} from '#protocol/costs/costPlan';
import { joinEtcdPages, joinPageServers } from '#protocol/costs/etcdCost';
import type { ServedTotal, WorkedOut } from '#protocol/costs/served';
import { pagesGrow } from '#protocol/costs/doublingPages';
import type { Checkpoint } from '#explain/cost/estimatePlacement';
import type { Seen } from '#explain/cost/lane';
import type { KnownObjects } from '#explain/cost/model';
import type { ServerFacts } from '#explain/facts/serverFacts';
import { explainRequestOf, type ExplainRequest } from '#explain/ways/explainRequest';
import { requestedResourceOf, withTarget } from '#explain/ways/parseRequest';
import { shownByRun, withShown } from '#explain/ways/shownServer';
import { whyNotServed, whyNotStored } from '../notAList';
import { otherEtcdOf } from '../otherEtcd';
import { serverWithout, yourServer } from './yourLane';

type List = Pick<PreparedList, 'request' | 'target'>;

/** A list's last line waits for this read. */
const REMARK_TIMEOUT_MS = 5000;

/** What our own run on etcd or a snapshot has shown. */
export interface OwnRun {
  readonly pageEnds: PageEnds;
  /** To read the revision of its last compaction, if that decides who serves the later pages. */
  readonly etcd: Parameters<typeof readCompactRevision>[0];
  readonly signal: AbortSignal;
}

/**
 * Says what the user's API server does for a list that we ran on etcd or a snapshot. Undefined if no
 * API server could send the list, or none uses this etcd. Without `run`, it has no figures.
 */
export async function serverOfOwnRun(
  list: List,
  facts: ServerFacts,
  run?: OwnRun,
): Promise<YourServer | undefined> {
  if (list.target.kind === 'values' || facts.hasNoApiServer) return undefined;

  const asked = askedOf(list, run?.pageEnds.pages);
  if (whyNotServed(asked) !== undefined) return undefined;

  // Our run has counted the keys of the wrong etcd.
  const message = otherEtcdOf(asked, facts);
  if (message !== undefined) {
    return serverWithout(facts, { is: 'unknown', why: 'otherEtcd', message });
  }

  if (run === undefined) return yourServer(asked, facts, { known: {} });

  const { keys, ends, showsMatches, pages, newestRevision } = run.pageEnds;
  const seen = { known: knownOf(asked, keys, pages, showsMatches ? ends : undefined) };
  const yours = yourServer(asked, facts, seen);
  if (!dependsOnSnapshot(yours.lane)) return yours;

  const signal = AbortSignal.any([run.signal, AbortSignal.timeout(REMARK_TIMEOUT_MS)]);
  const compacted = await readCompactRevision(run.etcd, signal);
  const isWrittenSinceCompaction = typeof compacted === 'bigint' && newestRevision >= compacted;
  return yourServer(asked, facts, { ...seen, isWrittenSinceCompaction });
}

function dependsOnSnapshot(lane: Lane): boolean {
  if (lane.is !== 'eitherOr' || lane.on === 'keptRevision') return false;
  return lane.cases.some(({ hasSnapshot }) => hasSnapshot !== undefined);
}

function askedOf({ request, target }: List, pages: number | undefined): ExplainRequest {
  const asked = withTarget(explainRequestOf(request), target);
  return pages === undefined ? asked : { ...asked, toEnd: pages > 1 };
}

function knownOf(
  asked: ExplainRequest,
  keys: number | undefined,
  pagesRead: number,
  checkpoints: readonly Checkpoint[] | undefined,
): KnownObjects {
  // The model places a shard's matches only on average, and they decide where a page ends.
  if (asked.shardSelector && asked.limit > 0n) return {};

  const matches = checkpoints && ({ kind: 'run', checkpoints } as const);
  return { keys, matches, pagesRead, startsAtToken: asked.from.kind === 'token' };
}

/** The whole pages of one list through an API server: one, or all that follow until the end or Stop. */
export interface ServedList extends Pick<ServedTotal, 'returned' | 'requests'> {
  readonly workedOut: WorkedOut;
}

export interface ServedRun {
  readonly total: ServedTotal;
  /** The first list of the run, and each that continued it. */
  readonly lists: readonly ServedList[];
}

/** The lanes of a list that ran through an API server. */
export function lanesOfServedRun(
  list: List,
  facts: ServerFacts,
  run: ServedRun,
): Pick<CostPlan, 'yours' | 'uncached'> {
  const { total, lists } = run;

  // The server gets the list without the text to search for.
  const asked = { ...askedOf(list, countPages(total)), contains: '' };
  const message = whyNotStored(asked);
  if (message !== undefined) {
    return { yours: serverWithout(facts, { is: 'unknown', why: 'otherServer', message }) };
  }

  const seen = seenThroughServer(asked, run);

  // Tokens that are not etcd's suggest an aggregated API, for which the defaults do not hold.
  const isForeign = seen.uncounted?.why === 'otherStorage' && requestedResourceOf(asked).isCustom;
  if (isForeign && servedByCounters(total.counts) === undefined) {
    return { yours: serverWithout(facts, { is: 'unknown', why: 'otherStorage' }) };
  }

  const servers = joinPageServers(lists.map(withServerOfEachPage));
  const yours = yourServer(asked, withShown(facts, shownByRun(asked, servers)), seen);
  const pages = joinEtcdPages(lists.map(({ workedOut }) => workedOut))?.pages ?? [];
  if (!pagesGrow(pages) || servedByOf(yours.lane) === 'etcd') return { yours };

  const keys = sum(pages.map((page) => page.keys));
  const work = { servedBy: 'etcd', keys, requests: pages.length } as const;
  return { yours, uncached: { is: 'exact', work } };
}

const countPages = ({ requests, failedRequests = 0 }: ServedTotal): number =>
  requests - failedRequests;

/** Repeats a list's last server for its remaining pages, so that a later list's servers keep their places. */
function withServerOfEachPage({ workedOut, requests }: ServedList): WorkedOut {
  const { servedBy: known = [] } = workedOut;
  const servedBy = Array.from(
    { length: requests },
    (_, page) => known[Math.min(page, known.length - 1)] ?? null,
  );
  return { ...workedOut, servedBy };
}

function seenThroughServer(asked: ExplainRequest, { total, lists }: ServedRun): Seen {
  const { counts } = total;
  const isFiltered = activeFilters(asked).length > 0;
  const known = (keys: number | undefined, checkpoints?: readonly Checkpoint[]): KnownObjects =>
    knownOf(asked, keys, countPages(total), checkpoints);

  const { why, message } = lists.find(({ workedOut }) => workedOut.why)?.workedOut ?? {};
  if (why === 'oneKey') return { counts, known: {} };

  // A list with `resourceVersion=0` has no pages. Without a selector, its rows are all of its range.
  const isWholeRange = why === 'anyRevision' && total.continue === '' && !isFiltered;
  if (isWholeRange) return { counts, known: known(total.returned) };

  if (why !== undefined) {
    return { counts, known: {}, uncounted: { why, ...(message && { message }) } };
  }

  const keys = lists[0]?.workedOut.etcd?.keys ?? 0;
  const limit = Number(asked.limit);
  const ends = pageEndsOf(lists, limit);

  // If every key matches, each page ends where the limit says.
  const bounds = (['earliest', 'latest'] as const).map((at) => pageEndsOf(lists, limit, at));
  if (isFiltered && bounds.some((each) => each.length > ends.length)) {
    // Wherever the last match lies, the pages went on to the end of the range.
    const extremes = bounds.map((each) => ({ ...known(keys, each), pagesRead: undefined }));
    return { counts, known: known(keys, ends), extremes };
  }

  // The cache gives no token if no match follows a full page, although keys may.
  const hasUnmatchedRest = total.continue === '' && keys > (ends.at(-1)?.keys ?? 0);
  if (hasUnmatchedRest) ends.push({ keys, matched: total.returned });
  return { counts, known: known(keys, ends) };
}

/**
 * The keys evaluated and the matches so far, at the end of each page that was counted. With `extreme`, it
 * also places the matches of the pages in between: all before the other keys, or all after them.
 */
function pageEndsOf(
  lists: readonly ServedList[],
  limit: number,
  extreme?: 'earliest' | 'latest',
): Checkpoint[] {
  const ends: Checkpoint[] = [];
  for (const { workedOut, returned, requests } of lists) {
    const { keys, matched } = ends.at(-1) ?? { keys: 0, matched: 0 };
    const { firstPageKeys, etcd } = workedOut;
    const last = { keys: keys + (etcd?.evaluated ?? 0), matched: matched + returned };
    if (firstPageKeys !== undefined) {
      const first = { keys: keys + firstPageKeys, matched: matched + limit };
      ends.push(first);

      const rest = last.matched - first.matched;
      const isOpen = requests > 2 && last.keys - first.keys > rest;
      if (isOpen && extreme === 'earliest') ends.push({ ...last, keys: first.keys + rest });
      if (isOpen && extreme === 'latest') ends.push({ ...first, keys: last.keys - rest });
    }

    ends.push(last);
  }

  return ends;
}
