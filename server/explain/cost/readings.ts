/** What one way of reading costs, as figures with their range. */
import { exactly, type Figure } from '#common/text/estimatedFigure';
import type { EstimatedCost } from '#protocol/costs/estimate';
import type { EstimateRow, Matches, StoredKeys } from './estimateModel';
import {
  naive,
  readToEnd,
  simulatePages,
  type EstimatedRange,
  type ListsRead,
  type Pager,
  type PagesRead,
} from './estimatePages';
import {
  ALL,
  at,
  even,
  fitted,
  NO_PLACEMENT,
  START,
  through,
  together,
  type Placement,
} from './estimatePlacement';
import { shareAmong } from './estimateShare';
import { combine, spanOf } from './figures';
import { readStream, type StreamRead } from './estimateStream';

export type Reading = Pick<EstimateRow, 'cost' | 'pages' | 'isPartial'>;

interface Placements {
  readonly likely: Placement;
  readonly best: Placement;
  readonly worst: Placement;
}

/** The cost of reading pages from etcd. A limit of 0 means none. */
export function pagesReading(stored: StoredKeys, limit: number, pager: Pager): Reading {
  return readingOf(stored, limit, (range) => simulatePages(range, pager));
}

/** The cost of all LIST requests of a client that follows its tokens. */
export function toEndReading(stored: StoredKeys, limit: number, pager: Pager): Reading {
  const read = (range: EstimatedRange) => readToEnd(range, pager);
  return readingOf(stored, limit, read, placementsBetween(stored, limit));
}

type MatchingKeys = Pick<StoredKeys, 'keys' | 'matches'>;

/** Where matches may lie among the keys: the likely placement, then those that bound a list's or a walk's cost. */
export function placementsToTry(stored: MatchingKeys, limit: number, toEnd: boolean): Placement[] {
  const { likely, best, worst } = placementsOf(stored.matches, stored.keys, limit);
  return [...new Set([likely, best, worst, ...(toEnd ? placementsBetween(stored, limit) : [])])];
}

/** Shares that are tried between the least and the most. */
const BETWEEN = 24;

/**
 * More placements of matches to try for a list that is read to its last page. How many keys are read
 * twice depends on where each page ends, so the maximum may lie between the extremes.
 */
function placementsBetween({ matches, keys }: MatchingKeys, limit: number): Placement[] {
  if (matches.kind === 'run') {
    const unchecked = keys - (matches.checkpoints.at(-1) ?? START).keys;
    if (unchecked === 0) return [];

    // Just below all, each list needs a second page for its last match.
    const rates = [...ratesBetween(1 / unchecked, 1), 1 - 1 / (limit + 1)];
    return rates.map((rate) => through(matches.checkpoints, even(rate)));
  }

  if (matches.kind !== 'share' || matches.clustered === true) return [];

  const split = splitAtFirstPage(matches, keys);
  if (split) return placementsBetween(split.rest, limit).map(split.join);

  const { low, high } = rangeOf(matches, keys, limit);
  const count = Math.round(matches.share.high * keys);
  const wasteful = matches.clustered === 'perhaps' ? wastefulPlacements(count, keys, limit) : [];
  if (low === high) return wasteful;

  const least = Math.max(low, 1 / keys);
  return [...ratesBetween(least, Math.max(high, least)).map((rate) => even(rate)), ...wasteful];
}

/** Placements that fill each list at the first key of one of its pages, so that the next reads the rest again. */
function wastefulPlacements(count: number, keys: number, limit: number): Placement[] {
  const placements: Placement[] = [];
  if (limit === 0 || count < limit || count === keys) return placements;

  // Pages double, so they end after 1, 3, 7, ... times the limit.
  for (let before = limit; before < keys; before = 2 * before + limit) {
    placements.push(fitted(even(limit / (before + 1)), count, keys));
  }

  return placements;
}

const ratesBetween = (low: number, high: number): number[] =>
  Array.from({ length: BETWEEN }, (_, i) => low * (high / low) ** (i / (BETWEEN - 1)));

export function streamReading(stored: StoredKeys, limit: number): Reading {
  const sizes = stored.bytesPerKey;
  const reading = readingOf(stored, limit, (range) => readStream(range, sizes?.likely));
  if (sizes === undefined) return reading;

  const ends = [sizes.low, sizes.high].map((size) =>
    readingOf(stored, limit, (range) => readStream(range, size)),
  );
  const chunks = [reading, ...ends].map(({ cost }) => cost.chunks?.likely ?? 0);
  return { ...reading, cost: { ...reading.cost, chunks: spanOf(chunks) } };
}

/** The cost of reading one key. `one` is how many objects that finds. */
export function keyReading(stored: StoredKeys, one: Figure): Reading {
  const read = { requests: exactly(1), keys: one, examined: one, returned: one };
  return { cost: { ...read, ...sizesOf(stored, one, one, one) }, pages: [], isPartial: false };
}

/** The cost of a list from the watch cache, which asks etcd at most for its revision. A limit of 0 means none. */
export function cacheReading(stored: StoredKeys, limit: number, asksRevision: boolean): Reading {
  const { returned } = pagesReading(stored, 0, naive).cost;
  const capped = limit > 0 ? combine(returned, exactly(limit), Math.min) : returned;
  const none = exactly(0);
  const read = {
    requests: exactly(asksRevision ? 1 : 0),
    keys: none,
    examined: none,
    returned: capped,
  };
  const sizes = sizesOf(stored, none, none, capped);
  return { cost: { ...read, ...sizes }, pages: [], isPartial: false };
}

type AnyRead = PagesRead & Partial<Pick<ListsRead, 'lists'> & Pick<StreamRead, 'chunks'>>;

function readingOf(
  stored: StoredKeys,
  limit: number,
  read: (range: EstimatedRange) => AnyRead,
  others: readonly Placement[] = [],
): Reading {
  const { keys, matches } = stored;
  const { likely, best, worst } = placementsOf(matches, keys, limit);
  const reads = [likely, best, worst, ...others].map((placement) =>
    read({ keys, placement, limit }),
  );
  const [first] = reads;
  const figure = (name: keyof Omit<AnyRead, 'pages' | 'more' | 'isPartial'>): Figure =>
    spanOf(reads.map((one) => one[name] ?? 0));
  const optional = (name: 'chunks' | 'lists') =>
    first?.[name] === undefined ? {} : { [name]: figure(name) };
  const fetched = figure('fetched');
  const returned = doubtReturned(figure('returned'), stored);
  const largest = figure('largest');
  return {
    cost: {
      requests: figure('requests'),
      keys: fetched,
      examined: figure('examined'),
      returned,
      ...sizesOf(stored, fetched, largest, returned),
      ...optional('chunks'),
      ...optional('lists'),
    },
    pages: first?.pages ?? [],
    isPartial: reads.some(({ isPartial }) => isPartial),
  };
}

/** Marks a likely count of 0 that only means "none in the sample" or "unknown". */
function doubtReturned(returned: Figure, { matches, source }: StoredKeys): Figure {
  if (returned.likely > 0 || returned.high === 0 || source.kind === 'given') return returned;
  return { ...returned, doubt: matches.kind === 'unknown' ? 'unknown' : 'noMatch' };
}

function sizesOf(
  { bytesPerKey, inflatedBytesPerKey }: StoredKeys,
  keys: Figure,
  largest: Figure,
  returned: Figure,
): Pick<EstimatedCost, 'bytes' | 'largestReply' | 'held'> {
  if (bytesPerKey === undefined) return {};

  const bytes = (count: Figure, size = bytesPerKey): Figure => ({
    likely: Math.round(count.likely * size.likely),
    low: Math.floor(count.low * size.low),
    high: Math.ceil(count.high * size.high),
  });
  const reply = bytes(largest);
  const held = combine(reply, bytes(returned, inflatedBytesPerKey), (x, y) => x + y);
  return { bytes: bytes(keys), largestReply: reply, held };
}

function placementsOf(matches: Matches, keys: number, limit: number): Placements {
  switch (matches.kind) {
    case 'all':
      return { likely: ALL, best: ALL, worst: ALL };
    case 'unknown':
      return { likely: NO_PLACEMENT, best: ALL, worst: NO_PLACEMENT };
    case 'known': {
      const known = at(matches.at);
      return { likely: known, best: known, worst: known };
    }
    case 'run': {
      const { checkpoints } = matches;
      const last = checkpoints.at(-1) ?? START;
      const likely = through(checkpoints, even(last.matched / Math.max(1, last.keys)));
      return { likely, best: through(checkpoints, ALL), worst: through(checkpoints, NO_PLACEMENT) };
    }
    case 'share':
      return shared(matches, keys, limit);
  }
}

/** If the end of the first page was counted: the keys after it, and how to put their placement behind that page. */
function splitAtFirstPage({ firstPage, ...matches }: Share, keys: number) {
  if (firstPage === undefined) return undefined;

  const restKeys = keys - firstPage.keys;
  const restMatches = Math.round(matches.share.likely * keys) - firstPage.matched;
  const share = exactly(restMatches / Math.max(1, restKeys));
  return {
    rest: { keys: restKeys, matches: { ...matches, share } },
    join: (rest: Placement): Placement => through([firstPage], rest),
  };
}

function shared(matches: Share, keys: number, limit: number): Placements {
  const split = splitAtFirstPage(matches, keys);
  if (split) {
    const { likely, best, worst } = shared(split.rest.matches, split.rest.keys, limit);
    return { likely: split.join(likely), best: split.join(best), worst: split.join(worst) };
  }

  const { share, clustered } = matches;
  if (clustered === true) return sideBySide(share, keys);

  const { likely, low, high } = rangeOf(matches, keys, limit);
  const usual = likelyEven(likely, limit);
  if (clustered === 'perhaps') return { ...sideBySide(share, keys), likely: usual };

  // The share is exact if the user gave it.
  if (low === high) return { likely: usual, best: usual, worst: usual };
  return { likely: usual, best: even(high, 'first'), worst: even(low) };
}

/** Spreads matches evenly. If nearly all keys match, it starts with a match, so that the first page is full. */
function likelyEven(share: number, limit: number): Placement {
  // `share ** limit` is the chance that every key of the first page matches.
  return even(share, limit > 0 && share ** limit > 0.5 ? 'first' : 'last');
}

type Share = Extract<Matches, { kind: 'share' }>;

/** The match rate among the keys that the list examines until it is full. */
function rangeOf({ share, alike = 1 }: Share, keys: number, limit: number): Figure {
  const scanned = limit > 0 ? Math.min(keys, limit / Math.max(share.likely, 1 / keys)) : keys;
  return shareAmong(share, Math.max(1, scanned / alike));
}

function sideBySide({ likely, low, high }: Figure, keys: number): Placements {
  const count = (share: number): number => Math.round(share * keys);
  const free = keys - count(likely);
  return {
    likely: together(Math.floor(free / 2), count(likely)),
    best: together(0, count(high)),
    worst: together(keys - count(low), count(low)),
  };
}
