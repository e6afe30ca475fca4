/** Counts the requests, keys and objects of a plan, for a known number of keys. */
import type { Figure } from '#common/text/estimatedFigure';
import type { ServingWay } from '#protocol/costs/estimate';
import { placementsToTry } from './readings';
import { spanOf } from './figures';
import type { Matches } from './estimateModel';
import type { KnownObjects } from './model';
import { doubling, simulatePages, type EstimatedRange } from './estimatePages';
import { INTERNAL_PAGE, isWatch, type CostedPlan } from './plan';

export interface Work<T = number> {
  readonly lists: T;
  readonly etcdRequests: T;
  readonly keys: T;
  /** Keys of the largest reply of etcd; 0 for a stream, which sends chunks. */
  readonly replyKeys: T;
  readonly scanned: T;
  readonly returned: T;
}

interface Counted extends Work {
  readonly isPartial?: boolean;
}

interface WalkedRange extends EstimatedRange {
  readonly pagesRead: number;
}

interface Page extends Counted {
  /** Where the next page starts; undefined after the last. */
  readonly next: number | undefined;
}

const NO_WORK: Work = { lists: 0, etcdRequests: 0, keys: 0, replyKeys: 0, scanned: 0, returned: 0 };

/** Maximum pages of one walk to simulate. */
const MAX_PAGES = 20_000;

export interface WorkRange extends Work<Figure> {
  readonly isPartial: boolean;
}

/** Simulates a request for each key count, and returns the range of its work. The first count is the likely one. */
export function countWork(
  plan: CostedPlan,
  keyCounts: readonly number[],
  matches: Matches,
  { startsAtToken = false, pagesRead = Infinity }: KnownObjects,
): WorkRange {
  const { limit } = plan;
  const all = keyCounts.flatMap((keys) =>
    placementsToTry({ keys, matches }, limit, plan.laterWay !== undefined).flatMap((placement) =>
      casesOf(plan, { keys, placement, limit, pagesRead }, startsAtToken),
    ),
  );
  const figure = (name: keyof Work): Figure => spanOf(all.map((work) => work[name]));
  return {
    lists: figure('lists'),
    etcdRequests: figure('etcdRequests'),
    keys: figure('keys'),
    replyKeys: figure('replyKeys'),
    scanned: figure('scanned'),
    returned: figure('returned'),
    isPartial: all.some(({ isPartial }) => isPartial === true),
  };
}

/** Simulates a request's work for each position where it may start. The likely case comes first. */
function casesOf(plan: CostedPlan, range: WalkedRange, startsAtToken: boolean): Counted[] {
  const { way, laterWay, kind, list } = plan;
  if (isWatch(kind)) return [watchStart(plan, range)];

  const isContinued = list.asked.from.kind !== 'beginning' && list.narrowed.recursive;
  if (!isContinued) {
    const first = firstPage(plan, range);
    return [laterWay === undefined ? first : walk(plan, laterWay, range, first, first.next)];
  }

  // The keys were counted from the token on, so the list starts at the first of them.
  if (startsAtToken) {
    const first = readPage(plan, way, range, 0);
    return [laterWay === undefined ? first : walk(plan, laterWay, range, first, first.next)];
  }

  // A token exists only if the first page was full.
  const second = readPage(plan, way, range, 0).next ?? Math.min(range.limit, range.keys);
  if (laterWay !== undefined) {
    // The token of a 410 asks for the latest revision, so its page may be served unlike the later ones.
    const first = readPage(plan, way, range, second);
    return [walk(plan, laterWay, range, first, first.next)];
  }

  const last = Math.max(second, range.keys - 1);

  // The token's position is unknown, so try the middle, the earliest and the latest.
  return [Math.floor((second + last) / 2), second, last].map((from) =>
    readPage(plan, way, range, from),
  );
}

function firstPage(plan: CostedPlan, range: EstimatedRange): Page {
  const page = readPage(plan, plan.way, range, 0);

  // With an index, the cache scans only the matches, and knows whether more of them follow.
  if (plan.index === undefined) return page;

  const indexed = range.placement.among(range.keys);
  const scanned = plan.stopsScan ? Math.min(indexed, range.limit + 1) : indexed;
  return { ...page, scanned, next: indexed > page.returned ? page.next : undefined };
}

/** Simulates one LIST. A stream has the same requests and keys as pages: it is used only where one page is enough. */
function readPage(plan: CostedPlan, way: ServingWay, range: EstimatedRange, from: number): Page {
  const read = simulatePages(range, doubling, from);
  const { requests, fetched, examined, returned, largest, more, isPartial } = read;
  const page = { ...NO_WORK, lists: 1, returned, next: more ? from + examined : undefined };
  if (way === 'watchCache') {
    // With a selector, it takes one more object to learn that the list goes on.
    const untilFull = examined + (more && plan.isFiltered ? 1 : 0);
    return { ...page, scanned: plan.stopsScan ? untilFull : range.keys - from };
  }

  const replyKeys = way === 'etcdPages' ? largest : 0;
  return { ...page, etcdRequests: requests, keys: fetched, replyKeys, isPartial };
}

function walk(
  plan: CostedPlan,
  way: ServingWay,
  range: WalkedRange,
  before: Counted,
  start: number | undefined,
): Counted {
  let [sum, from] = [before, start];
  while (from !== undefined && sum.lists < range.pagesRead) {
    if (sum.lists >= MAX_PAGES) return { ...sum, isPartial: true };

    const pageWay = plan.laterWays?.[sum.lists - 1] ?? plan.laterWays?.at(-1) ?? way;
    const page = readPage(plan, pageWay, range, from);
    sum = {
      lists: sum.lists + 1,
      etcdRequests: sum.etcdRequests + page.etcdRequests,
      keys: sum.keys + page.keys,
      replyKeys: Math.max(sum.replyKeys, page.replyKeys),
      scanned: sum.scanned + page.scanned,
      returned: sum.returned + page.returned,
      isPartial: sum.isPartial === true || page.isPartial === true,
    };
    from = page.next;
  }

  return sum;
}

function watchStart(plan: CostedPlan, range: EstimatedRange): Counted {
  const { kind, way } = plan;
  if (kind === 'watch') return { ...NO_WORK, lists: 1 };

  const page = readPage(plan, way, range, 0);
  if (way !== 'etcdPages') return page;

  // The server reads a watch's initial objects in fixed pages of its own (rule W1).
  const etcdRequests = Math.max(1, Math.ceil(range.keys / INTERNAL_PAGE));
  return { ...page, etcdRequests, replyKeys: Math.min(range.keys, INTERNAL_PAGE) };
}
