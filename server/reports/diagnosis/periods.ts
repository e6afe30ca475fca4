/** Counted rows by period, and the stretch of time in which something happened. */
import { sum } from '../../common/sum';
import type { CountedRow, Period, Span } from './model';
import { EDGE, MOMENT_MS, RISE, RISE_EVIDENCE } from './tuning';

/** Periods, including both. */
export interface Range {
  readonly first: number;
  readonly last: number;
}

/** Its times are 0 if the input has none. */
export interface Episode extends Range, Period {
  readonly isFromStart: boolean;
  readonly isToEnd: boolean;
}

/** A row without a time is in the first period. */
export const periodOf = (
  { first }: Pick<CountedRow, 'first'>,
  { timeline }: Pick<Span, 'timeline'>,
): number => Math.max(0, Math.floor((first - timeline.start) / timeline.bucketMs));

export function byPeriod(
  rows: Iterable<CountedRow>,
  span: Pick<Span, 'timeline'>,
  valueOf: (row: CountedRow) => number = ({ count }) => count,
): number[] {
  const totals = new Array<number>(span.timeline.length).fill(0);
  for (const row of rows) {
    const period = periodOf(row, span);
    totals[period] = (totals[period] ?? 0) + valueOf(row);
  }
  return totals;
}

export function addUp(series: Iterable<readonly number[]>, length: number): number[] {
  const totals = new Array<number>(length).fill(0);
  for (const values of series) {
    for (let i = 0; i < length; i++) totals[i] = (totals[i] ?? 0) + (values[i] ?? 0);
  }
  return totals;
}

export const within = (values: readonly number[], { first, last }: Range): number =>
  sum(values.slice(first, last + 1));

export function rowsWithin(rows: readonly CountedRow[], range: Range, span: Span): CountedRow[] {
  return rows.filter(
    (row) => periodOf(row, span) >= range.first && periodOf(row, span) <= range.last,
  );
}

export const countOf = (rows: readonly CountedRow[]): number => sum(rows.map(({ count }) => count));

/** NaN without durations. */
export const meanMs = (rows: readonly CountedRow[]): number =>
  sum(rows.map(({ ms }) => ms)) / sum(rows.map(({ timed }) => timed));

export const lengthOf = ({ since, until }: Period): number => until - since;

/** Within a moment: a line of a log comes when its request ends. */
export const overlaps = (a: Period, b: Period): boolean =>
  a.since <= b.until + MOMENT_MS && b.since <= a.until + MOMENT_MS;

/** The lower one of two in the middle. Undefined without values. */
export function quantile(values: readonly number[], share = 0.5): number | undefined {
  return values.toSorted((a, b) => a - b)[Math.floor(share * (values.length - 1))];
}

/**
 * From the first to the last of these requests; or, if they were far rarer at other times, the stretch
 * in which they were not. `values` may weigh the periods by more than their count.
 */
export function findEpisode(
  rows: readonly CountedRow[],
  span: Span,
  values: readonly number[] = byPeriod(rows, span),
): Episode {
  const active = rangeAbove(values, 0);
  const rise = findRise(
    values,
    active,
    countOf(rows),
    Math.max(RISE_EVIDENCE.periods, MOMENT_MS / span.timeline.bucketMs),
  );
  const range = rise === undefined ? active : widen(values, rise, active);
  const { times } = span;
  if (times === undefined)
    return { ...range, since: 0, until: 0, isFromStart: true, isToEnd: true };
  const dated = datesOf(rowsWithin(rows, range, span)) ?? times;
  const slack = slackMs(dated, values.slice(range.first, range.last + 1), times);
  return {
    ...range,
    ...dated,
    isFromStart: dated.since - times.since <= slack,
    isToEnd: times.until - dated.until <= slack,
  };
}

/** From the first to the last of these requests. Undefined if none has a time. */
export function datesOf(rows: readonly CountedRow[]): Period | undefined {
  let [since, until] = [Infinity, 0];
  for (const { first, last } of rows) {
    if (first > 0) [since, until] = [Math.min(since, first), Math.max(until, last)];
  }
  return until > 0 ? { since, until } : undefined;
}

/** An episode may go on beyond an end of the input if it only pauses there as usual. */
function slackMs(episode: Period, values: readonly number[], input: Period): number {
  const busy = values.filter((value) => value > 0).length;
  const hasPauses = values.length - busy > 1;
  const pauseMs = hasPauses ? lengthOf(episode) / busy : 0;
  const usualMs = Math.max(EDGE.minMs, 2 * pauseMs, EDGE.ofEpisode * lengthOf(episode));
  return Math.min(usualMs, EDGE.ofInput * lengthOf(input));
}

/** The share of its periods that an episode fills, if it lasts for at least `minMs`. */
export function filledShare(episode: Episode, { timeline, times }: Span, minMs: number): number {
  if (times === undefined) return 1;
  const periodsMs = (episode.last - episode.first + 1) * timeline.bucketMs;
  return Math.min(1, Math.max(minMs, lengthOf(episode) + 1000) / periodsMs);
}

const rangeAbove = (values: readonly number[], level: number): Range => ({
  first: values.findIndex((value) => value > level),
  last: values.findLastIndex((value) => value > level),
});

/**
 * The range that is least likely to hold so much by chance: Kulldorff's scan statistic. At least
 * `minRest` periods are left to show what is usual.
 */
function findRise(
  values: readonly number[],
  active: Range,
  events: number,
  minRest: number,
): Range | undefined {
  const total = within(values, active);
  const activeLength = active.last - active.first + 1;
  let best: Range | undefined;
  let bestEvidence: number = RISE_EVIDENCE.log;
  for (let first = Math.max(0, active.first); first <= active.last; first++) {
    if (values[first] === 0) continue;
    let share = 0;
    for (let last = first; last <= active.last; last++) {
      share += (values[last] ?? 0) / total;
      const length = last - first + 1;
      if (activeLength - length < minRest) break;
      const time = length / activeLength;
      const rest = Math.max(1e-9, 1 - share); // The logarithm needs more than 0.
      const hasRisen = share / time >= (RISE * rest) / (1 - time);
      if (!hasRisen) continue;
      const evidence =
        events * (share * Math.log(share / time) + rest * Math.log(rest / (1 - time)));
      if (evidence > bestEvidence) [best, bestEvidence] = [{ first, last }, evidence];
    }
  }
  return best;
}

/** Adds all other bursts of a like size, as those of a CronJob, and the periods that it only grazes. */
function widen(values: readonly number[], rise: Range, active: Range): Range {
  const inside = values.slice(rise.first, rise.last + 1).filter((value) => value > 0);
  const outside = values.map((value, i) => (i < rise.first || i > rise.last ? value : 0));
  const window = Math.min(rise.last - rise.first + 1, RISE_EVIDENCE.periods);
  const level = sum(inside) / inside.length / RISE;
  const staysHighFrom = (first: number): boolean =>
    within(outside, { first: Math.max(0, first), last: first + window - 1 }) >= window * level;
  const isBurst = (i: number): boolean =>
    (outside[i] ?? 0) >= level && (staysHighFrom(i - window + 1) || staysHighFrom(i));
  const bursts = values.flatMap((_, i) => (isBurst(i) ? [i] : []));
  const [first, last] = [Math.min(rise.first, ...bursts), Math.max(rise.last, ...bursts)];
  const rest = [...values.slice(active.first, first), ...values.slice(last + 1, active.last + 1)];
  const usual = sum(rest) / Math.max(1, rest.length);
  const grazes = (i: number): number => Number((values[i] ?? 0) > 2 * usual);
  return { first: first - grazes(first - 1), last: last + grazes(last + 1) };
}
