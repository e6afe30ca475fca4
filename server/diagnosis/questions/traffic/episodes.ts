/** Finds episodes, and rises of a rate. Each is judged by the minutes around it, not by the whole log. */
import { firstIndex } from '#common/collections/firstIndex';
import { sum } from '#common/collections/sum';
import type { CountedInput, CountedRow, InputSpan, Period } from '../model';
import { bucketStart, byTime, datesOf, indexFrom, lengthOf } from './periods';
import { countOf, meanMs, rowsOf } from './rows';
import {
  AFFECTED,
  CALM_BEFORE_MS,
  FEW_REQUESTS,
  PAUSE_MS,
  RISE,
  RISE_EVIDENCE,
  TIME_SLACK_MS,
  WINDOW_MS,
} from '../tuning';

/** A pause counts as usual only if it fits this many times into its episode. */
const MIN_PAUSES_PER_EPISODE = 3;
/** A stretch of rare requests ends when this many in a row have failed to come. */
const MAX_MISSED_REQUESTS = 3;
/** A rise goes on while its rate is at least its peak divided by this. */
const MAX_DROP_FROM_PEAK = 9;
/** A rate needs this many requests to show: around a stretch, or beside a peak. */
const MIN_REQUESTS_FOR_RATE = 8;

/** A period in which something happened. Both times are 0 if its requests have no times. */
export interface Episode extends Period {
  /** The episode reaches the start or the end of the input, so it may have been longer. */
  readonly isFromStart: boolean;
  readonly isToEnd: boolean;
}

/**
 * The episode from the first of these requests to the last, or to `until`. It counts as reaching the
 * start or the end of the input if only a usual pause lies in between. `rows` must be in bucket order.
 */
export function episodeOf(
  rows: readonly CountedRow[],
  { times }: InputSpan,
  until?: number,
): Episode {
  const dated = datesOf(rows);
  if (times === undefined || dated === undefined) {
    return { since: 0, until: 0, isFromStart: true, isToEnd: true };
  }

  const maxSlack = Math.max(WINDOW_MS / 2, lengthOf(dated) / MIN_PAUSES_PER_EPISODE);
  const slack = Math.min(usualPauseMs(rows), maxSlack);
  const end = until ?? dated.until;
  return {
    since: dated.since,
    until: end,
    isFromStart: dated.since - times.since <= slack,
    // A request is logged when it ends, so allow for its duration.
    isToEnd: times.until - end <= (until === undefined ? slack + (meanMs(rows) || 0) : 0),
  };
}

/** The shortest episode that covers all of these. */
export function spanning(episodes: readonly Episode[]): Episode {
  const { since, isFromStart } = episodes.reduce((a, b) => (b.since < a.since ? b : a));
  const { until } = episodes.reduce((a, b) => (b.until > a.until ? b : a));
  return { since, until, isFromStart, isToEnd: episodes.some(({ isToEnd }) => isToEnd) };
}

/** Sorts episodes by time, and merges those that overlap. */
export function mergeEpisodes(episodes: readonly Episode[]): Episode[] {
  const sorted = episodes.toSorted((a, b) => a.since - b.since);
  return splitAtPauses(sorted, TIME_SLACK_MS).map(spanning);
}

/** Finds the pause at which the sorted pauses add up to half of `totalMs`. */
function weightedMedian(sortedPauses: Float64Array, totalMs: number): number {
  let leftMs = totalMs / 2;
  for (const pause of sortedPauses) {
    leftMs -= pause;
    if (leftMs <= 0) return pause;
  }

  return 0;
}

/** The median pause between these requests, weighted by its length, plus a margin. */
function usualPauseMs(rows: readonly CountedRow[]): number {
  const pauses = new Float64Array(2 * rows.length);
  rows.forEach(({ first, last, count }, i) => {
    pauses[2 * i] = (last - first) / Math.max(1, count - 1);
    pauses[2 * i + 1] = Math.max(0, first - (rows[i - 1]?.last ?? first));
  });
  const totalMs = sum(pauses);
  pauses.sort();
  const usual = weightedMedian(pauses, totalMs);

  // Use at most the second longest pause: the longest may be an outlier.
  return Math.min(usual, pauses.at(-2) ?? 0) + WINDOW_MS / 2;
}

/** Splits items, which must be sorted by `since`, at each gap longer than `pauseMs`. */
export function splitAtPauses<T extends Period>(
  items: readonly T[],
  pauseMs = PAUSE_MS,
): [T, ...T[]][] {
  const runs: [T, ...T[]][] = [];
  let end = -Infinity;
  for (const item of items) {
    if (item.since - end > pauseMs) runs.push([item]);
    else runs.at(-1)?.push(item);
    end = Math.max(end, item.until);
  }

  return runs;
}

export const splitRows = (rows: readonly CountedRow[], pauseMs = PAUSE_MS): CountedRow[][] =>
  splitAtPauses(
    rows.toSorted(byTime).map((row) => ({ row, since: row.first, until: row.last })),
    pauseMs,
  ).map((run) => run.map(({ row }) => row));

/** The requests of one bucket, which is `span.bucketMs` long. `before` counts those of all earlier buckets. */
interface Point {
  first: number;
  last: number;
  count: number;
  readonly before: number;
}

/** Merges the dated rows of each bucket into one point, with a running count. `rows` must be in bucket order. */
function pointsOf(rows: readonly CountedRow[], bucketMs: number): Point[] {
  const points: Point[] = [];
  for (const { first, last, count } of rows) {
    const point = points.at(-1);

    // A start of 0 means that the row has no time.
    if (first === 0) continue;

    if (point && bucketStart(point.first, bucketMs) === bucketStart(first, bucketMs)) {
      point.first = Math.min(point.first, first);
      point.last = Math.max(point.last, last);
      point.count += count;
    } else points.push({ first, last, count, before: point ? point.before + point.count : 0 });
  }

  return points;
}

/**
 * The first and the last point of each stretch that has more than `rate` requests a millisecond. A
 * stretch ends where its surplus over that rate is largest, as in the search for a maximum subarray.
 */
function stretchesAbove(points: readonly Point[], rate: number): (readonly [Point, Point])[] {
  const stretches: (readonly [Point, Point])[] = [];
  const maxPauseMs = Math.max(PAUSE_MS, MAX_MISSED_REQUESTS / rate);
  let [start, end] = [points[0] as Point, points[0] as Point];
  let maxSurplus = 0;
  for (const point of points) {
    const surplus = point.before - start.before - rate * (point.first - start.first);
    if (point !== start && (surplus <= 0 || point.first - end.last > maxPauseMs)) {
      stretches.push([start, end]);
      [start, end, maxSurplus] = [point, point, 0];
    }

    const endSurplus =
      point.before + point.count - start.before - rate * (point.last - start.first);
    if (endSurplus > maxSurplus) [end, maxSurplus] = [point, endSurplus];
  }

  return [...stretches, [start, end]];
}

interface Candidate extends Period {
  readonly count: number;
  /** Requests per millisecond in the time around the stretch. */
  readonly usualRate: number;
  /** The log-likelihood ratio that the stretch has a rate of its own. */
  readonly evidence: number;
}

const rateOf = ({ count, ...period }: Candidate): number =>
  count / Math.max(WINDOW_MS, lengthOf(period));

/** Compares a stretch with the minutes around it. Undefined unless its rate is clearly higher. */
function compareWithSurroundings(
  points: readonly Point[],
  [start, end]: readonly [Point, Point],
  span: InputSpan,
): Candidate | undefined {
  const { times = { since: 0, until: 0 }, bucketMs } = span;
  const count = end.before + end.count - start.before;
  if (count < FEW_REQUESTS) return undefined;

  const length = Math.max(WINDOW_MS, end.last - start.first);

  // Rare requests need a longer time around them to show anything.
  const aroundMs = Math.max(
    CALM_BEFORE_MS,
    bucketMs,
    (RISE * MIN_REQUESTS_FOR_RATE * length) / count,
  );
  const from = Math.max(times.since, bucketStart(start.first - aroundMs, bucketMs));
  const to = Math.min(times.until, bucketStart(end.last + aroundMs, bucketMs) + bucketMs);
  const countUpTo = (at: number): number => {
    const point = points[indexFrom(points, at) - 1];
    return point === undefined ? 0 : point.before + point.count;
  };

  const [all, allMs] = [countUpTo(to + 1) - countUpTo(from), to - from];
  const [rest, restMs] = [all - count, allMs - length];
  if (restMs < WINDOW_MS || count / length < (RISE * rest) / restMs) return undefined;

  const logLikelihood = (some: number, ms: number): number =>
    some === 0 ? 0 : some * Math.log(some / ms / (all / allMs));
  const evidence = logLikelihood(count, length) + logLikelihood(rest, restMs);
  if (evidence < RISE_EVIDENCE) return undefined;
  return { since: start.first, until: end.last, count, usualRate: rest / restMs, evidence };
}

/** Whether `outer` contains `peak`, and its remainder is well above the usual rate and not far below the peak. */
function extendsPeak(outer: Candidate, peak: Candidate): boolean {
  const rest = outer.count - peak.count;
  const rate = rest / (lengthOf(outer) - lengthOf(peak));
  const contains = outer.since <= peak.since && outer.until >= peak.until;
  return (
    contains &&
    rest >= MIN_REQUESTS_FOR_RATE &&
    rate >= RISE * outer.usualRate &&
    MAX_DROP_FROM_PEAK * rate >= rateOf(peak)
  );
}

/**
 * The periods in which these requests were far more frequent than around them. It collects the
 * stretches above each of several rates, and of those that overlap keeps the one with most evidence.
 * `rows` must be in the order of their buckets.
 */
export function findRises(rows: readonly CountedRow[], span: InputSpan): Period[] {
  const points = pointsOf(rows, span.bucketMs);
  if (span.isScrape === true || points.length === 0) return [];

  const total = countOf(points);

  // Requests a millisecond: from half the input's mean up to the fullest bucket's, sent in one second.
  const lowest = total / Math.max(1, lengthOf(span.times ?? { since: 0, until: 0 })) / 2;
  const highest = points.reduce((most, { count }) => Math.max(most, count), 0) / 1000;
  const candidates: Candidate[] = [];

  // Try powers of two as rates, so that the stretches do not depend on the input's length.
  for (let rate = 2 ** Math.floor(Math.log2(lowest)); rate <= highest; rate *= 2) {
    for (const stretch of stretchesAbove(points, rate)) {
      const candidate = compareWithSurroundings(points, stretch, span);
      if (candidate !== undefined) candidates.push(candidate);
    }
  }

  // `rises` stay sorted by time. A candidate that overlaps one of them can only replace it.
  const rises: Candidate[] = [];
  for (const candidate of candidates.sort((a, b) => b.evidence - a.evidence)) {
    const at = firstIndex(rises, ({ until }) => until >= candidate.since);
    const [peak, second] = rises.slice(at, at + 2).filter(({ since }) => since <= candidate.until);
    if (peak === undefined) rises.splice(at, 0, candidate);
    else if (second === undefined && extendsPeak(candidate, peak)) rises[at] = candidate;
  }

  return splitAtPauses(rises).map((run) => ({
    since: run[0].since,
    until: (run.at(-1) ?? run[0]).until,
  }));
}

/**
 * The input's times without a few lines long before or after all others, as from a wrong clock. This
 * needs Kubernetes' own requests, which never pause for minutes.
 */
export function timesWithoutStrays(input: CountedInput): Period | undefined {
  const { traffic, times, bucketMs, isScrape = false } = input;
  const hasKubernetes = traffic.some((each) => each.sender.isKubernetes && !each.isSlowOnly);
  if (times === undefined || isScrape || !hasKubernetes) return times;

  const points = pointsOf(rowsOf(traffic).sort(byTime), bucketMs);
  const periods = points.map(({ first, last, count }) => ({ since: first, until: last, count }));
  const runs = splitAtPauses(periods, CALM_BEFORE_MS);
  const kept = runs.filter((run) => countOf(run) >= AFFECTED.count);
  const [first, last] = [kept[0]?.[0], kept.at(-1)?.at(-1)];
  if (first === undefined || last === undefined) return times;

  return {
    since: first.since - times.since > CALM_BEFORE_MS ? first.since : times.since,
    until: times.until - last.until > CALM_BEFORE_MS ? last.until : times.until,
  };
}
