/** Figures over time, in buckets of a few seconds. Only a log that would not fit in memory gets longer ones. */
import { sum } from '#common/collections/sum';
import type { AuditTimeline } from '#protocol/reports/audit';
import {
  OUTCOMES,
  type CountedRow,
  type InputSpan,
  type RequestOutcome,
} from '#diagnosis/questions/model';
import { bucketStart, indexFrom } from '#diagnosis/questions/traffic/periods';
import { OBJECTIVE_MS, WINDOW_MS } from '#diagnosis/questions/tuning';
import { PERIOD_COUNT, PERIODS } from '../query/columns';
import { copied } from './keep';

/** Counted rows of all series together. Each takes about 170 bytes. */
export const MAX_COUNTED_ROWS = 500_000;

/** An audit ID takes another 90 bytes. Beyond this many rows, only some ordinary ones keep theirs. */
const MAX_ROWS_WITH_ID = 50_000;
const ROWS_PER_ID = 5;
/** A client may choose its own ID, of any length. */
const MAX_ID_LENGTH = 64;

const keptID = ({ auditID = '' }: CountedRow): string | undefined =>
  auditID === '' || auditID.length > MAX_ID_LENGTH ? undefined : copied(auditID);

const longer = (ms: number): number =>
  1000 * (PERIODS.find((seconds) => 1000 * seconds > ms) ?? ms / 500);

export class TimeSpan {
  from = Infinity;
  to = -Infinity;
  /** The bucket length of the counted rows. It divides that of the timeline. */
  bucketMs = 1000;
  /** How many counted rows were made since the buckets grew. */
  rowCount = 0;
  private timelineMs = 1000;

  add(at: number): void {
    if (at >= this.from && at <= this.to) return;

    this.from = Math.min(this.from, at);
    this.to = Math.max(this.to, at);
    while (this.length > PERIOD_COUNT.max) this.timelineMs = longer(this.timelineMs);
    this.widenTo(Math.min(this.timelineMs, WINDOW_MS));
  }

  widenTo(ms: number): void {
    while (this.bucketMs < ms) [this.bucketMs, this.rowCount] = [longer(this.bucketMs), 0];
    this.timelineMs = Math.max(this.timelineMs, this.bucketMs);
  }

  get covered(): InputSpan {
    const { from: since, to: until, bucketMs } = this;
    return { bucketMs, times: since <= until ? { since, until } : undefined };
  }

  /** What a chart shows. A log without times has one bucket. */
  get timeline(): AuditTimeline {
    const { timelineMs: bucketMs, from, to } = this;
    if (from > to) return { start: 0, bucketMs, length: 1 };
    return { start: bucketStart(from, bucketMs), bucketMs, length: this.length };
  }

  private get length(): number {
    return Math.floor(this.to / this.timelineMs) - Math.floor(this.from / this.timelineMs) + 1;
  }
}

/** Adds up a value of the rows for each bucket of the timeline. A row without a time is in the first one. */
export function byBucket(
  rows: Iterable<CountedRow>,
  { start, bucketMs, length }: AuditTimeline,
  valueOf: (row: CountedRow) => number,
): number[] {
  const totals = new Array<number>(length).fill(0);
  for (const row of rows) {
    const bucket = Math.max(0, Math.floor((row.first - start) / bucketMs));
    totals[bucket] = (totals[bucket] ?? 0) + valueOf(row);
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

/**
 * Whether the row's mean time reaches the latency objective for one object. Slow requests have rows of
 * their own, so that the mean of a long bucket does not hide them.
 */
const isSlow = ({ ms, timed }: CountedRow): boolean =>
  timed > 0 && ms >= timed * OBJECTIVE_MS.object;

export function noOutcomes(): Record<RequestOutcome, number> {
  return { served: 0, throttled: 0, refused: 0, failed: 0, lost: 0 };
}

type Counting = { -readonly [Name in keyof CountedRow]: CountedRow[Name] };

/** One counted row for each bucket, status and reason that has requests, in the order of the buckets. Those without a time come first. */
export class Series {
  private counted: Counting[] = [];
  private bucketMs = 0;
  private readonly totals = noOutcomes();

  add(span: TimeSpan, row: CountedRow): void {
    this.totals[row.outcome] += row.count;
    this.widen(span);
    this.merge(span, row);
  }

  addAll(span: TimeSpan, other: Series): void {
    for (const row of other.counted) this.add(span, row);
  }

  rows(span: TimeSpan): readonly CountedRow[] {
    this.widen(span);
    return this.counted;
  }

  /** Requests with one of these outcomes; without any, all. */
  total(...outcomes: readonly RequestOutcome[]): number {
    return sum((outcomes.length === 0 ? OUTCOMES : outcomes).map((each) => this.totals[each]));
  }

  /** The mean duration of served requests in each bucket that has one. */
  get servedMs(): number[] {
    const served = this.counted.filter(({ outcome, timed }) => outcome === 'served' && timed > 0);
    return served.map(({ ms, timed }) => ms / timed);
  }

  /** The summed duration of all requests, waits included. Undefined without durations. */
  get measuredMs(): number | undefined {
    let total: number | undefined;
    for (const { timed, ms } of this.counted) if (timed > 0) total = (total ?? 0) + ms;
    return total;
  }

  private widen(span: TimeSpan): void {
    if (span.bucketMs === this.bucketMs) return;

    const { counted } = this;
    this.bucketMs = span.bucketMs;
    this.counted = [];
    for (const row of counted) this.merge(span, row);
  }

  private merge(span: TimeSpan, row: CountedRow): void {
    const { counted, bucketMs } = this;
    const start = bucketStart(row.first, bucketMs);

    // Logs are nearly in order, so the row is mostly in the last bucket, or begins a new one.
    const isLast = (counted[counted.length - 1]?.first ?? 0) < start + bucketMs;
    const end = isLast ? counted.length : indexFrom(counted, start + bucketMs);
    for (let i = end - 1; i >= 0 && (counted[i] as Counting).first >= start; i--) {
      const known = counted[i] as Counting;
      if (known.status !== row.status || known.outcome !== row.outcome) continue;
      if (isSlow(known) !== isSlow(row) || known.stated !== row.stated) continue;

      addTo(known, row);
      return;
    }

    span.rowCount++;
    const { outcome, status, count, timed, ms, first, last, stated, subject, subjectLead } = row;
    const isOrdinary = outcome === 'served' && stated === undefined && !isSlow(row);
    const keepsID =
      span.rowCount <= MAX_ROWS_WITH_ID || !isOrdinary || counted.length % ROWS_PER_ID === 0;
    const auditID = keepsID ? keptID(row) : undefined;
    const copy = {
      outcome,
      status,
      count,
      timed,
      ms,
      first,
      last,
      stated,
      subject,
      subjectLead,
      again: row.again,
      auditID,
    };
    if (isLast) counted.push(copy);
    else counted.splice(end, 0, copy);
  }
}

function addTo(known: Counting, row: CountedRow): void {
  known.count += row.count;
  known.timed += row.timed;
  known.ms += row.ms;
  if (known.again !== undefined) known.again += row.again ?? 0;
  if (row.first < known.first) {
    known.first = row.first;

    // The ID of the earliest request does not depend on the order of the log.
    if (known.auditID !== undefined) known.auditID = keptID(row) ?? known.auditID;
  }

  if (row.last > known.last) known.last = row.last;
  if (row.subject === undefined) return;

  // Boyer and Moore's majority vote.
  const lead =
    (known.subjectLead ?? 0) + (row.subjectLead ?? 0) * (known.subject === row.subject ? 1 : -1);
  if (lead < 0) known.subject = row.subject;
  known.subjectLead = Math.abs(lead);
}
