/** Periods of time, and the counted rows in them. Each list of rows is in the order of its buckets. */
import { firstIndex } from '#common/collections/firstIndex';
import type { CountedRow, InputSpan, Period } from '../model';
import { CALM_BEFORE_MS, TIME_SLACK_MS, WINDOW_MS } from '../tuning';

type Dated = Pick<CountedRow, 'first'>;

export const bucketStart = (at: number, bucketMs: number): number => at - (at % bucketMs);

/** The index of the first row that begins at or after `start`, which must start a bucket. */
export const indexFrom = (rows: readonly Dated[], start: number): number =>
  firstIndex(rows, ({ first }) => first >= start);

/** The rows of all buckets that the period touches. */
export function rowsWithin<Row extends Dated>(
  rows: readonly Row[],
  { since, until }: Period,
  { bucketMs }: Pick<InputSpan, 'bucketMs'>,
): Row[] {
  const end = bucketStart(until, bucketMs) + bucketMs;
  return rows.slice(indexFrom(rows, bucketStart(since, bucketMs)), indexFrom(rows, end));
}

export const byTime = (a: Dated, b: Dated): number => a.first - b.first;

export const lengthOf = ({ since, until }: Period): number => until - since;

export function widened({ since, until }: Period, beforeMs: number, afterMs = beforeMs): Period {
  return { since: Math.max(0, since - beforeMs), until: until + afterMs };
}

/** Whether two periods meet, give or take `TIME_SLACK_MS`: a log has a request only once it ends. */
export const overlaps = (a: Period, b: Period): boolean =>
  a.since <= b.until + TIME_SLACK_MS && b.since <= a.until + TIME_SLACK_MS;

/** The value below which `share` of the values lie. Picks the lower of two neighbours; undefined without values. */
export function quantile(values: readonly number[], share = 0.5): number | undefined {
  return Float64Array.from(values).sort()[Math.floor(share * (values.length - 1))];
}

/** The period in which these requests began. Undefined if none has a time. */
export function datesOf(rows: readonly CountedRow[]): Period | undefined {
  let [since, until] = [Infinity, 0];
  for (const { first, last } of rows) {
    if (first === 0) continue;

    if (first < since) since = first;
    if (last > until) until = last;
  }

  return until > 0 ? { since, until } : undefined;
}

/** The whole buckets of `CALM_BEFORE_MS` before a period. Undefined if the input has too little of that time. */
export function timeBefore({ since }: Period, span: InputSpan): Period | undefined {
  const { times, bucketMs, isScrape = false } = span;
  if (times === undefined || isScrape) return undefined;

  const end = bucketStart(since, bucketMs);
  const start = Math.max(times.since, bucketStart(end - CALM_BEFORE_MS, bucketMs));
  return end - start < WINDOW_MS ? undefined : { since: start, until: end - 1 };
}

/** Some logs have only whole seconds, so a period includes the second in which it ends. */
const LAST_SECOND_MS = 1000;

/** How much of its buckets a period fills, from 0 to 1. It counts as at least `minMs` long. */
export function filledShare(
  period: Period,
  { bucketMs, times, isScrape }: InputSpan,
  minMs = 0,
): number {
  if (times === undefined || isScrape === true) return 1;

  const bucketsMs = bucketStart(period.until, bucketMs) - bucketStart(period.since, bucketMs);
  return Math.min(1, Math.max(minMs, lengthOf(period) + LAST_SECOND_MS) / (bucketsMs + bucketMs));
}
