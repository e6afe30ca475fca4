/** Figures over time. Buckets grow wider as the log grows longer, so their number has a limit. */
import type { AuditTimeline } from '../../../protocol/audit';
import type { CountedRow, Outcome } from '../../diagnosis/model';
import { OBJECTIVE_MS } from '../../diagnosis/tuning';
import { PERIOD_COUNT, PERIODS } from '../query/columns';

export class TimeSpan {
  from = Infinity;
  to = -Infinity;
  bucketMs = 1000;

  add(at: number): void {
    if (at >= this.from && at <= this.to) return;
    this.from = Math.min(this.from, at);
    this.to = Math.max(this.to, at);
    while (this.length > PERIOD_COUNT.max) this.widen();
  }

  /** For rows that were counted in periods of this length. */
  widenTo(ms: number): void {
    while (this.bucketMs < ms) this.widen();
  }

  get hasTimes(): boolean {
    return this.from <= this.to;
  }

  /** A log without times has one bucket. */
  get timeline(): AuditTimeline {
    const { bucketMs, hasTimes } = this;
    if (!hasTimes) return { start: 0, bucketMs, length: 1 };
    return { start: Math.floor(this.from / bucketMs) * bucketMs, bucketMs, length: this.length };
  }

  private widen(): void {
    const seconds = this.bucketMs / 1000;
    this.bucketMs = 1000 * (PERIODS.find((width) => width > seconds) ?? 2 * seconds);
  }

  private get length(): number {
    return Math.floor(this.to / this.bucketMs) - Math.floor(this.from / this.bucketMs) + 1;
  }
}

/** Slow requests have rows of their own, so that the mean of a long bucket does not hide them. */
const isSlow = ({ ms, timed }: CountedRow): boolean =>
  timed > 0 && ms >= timed * OBJECTIVE_MS.object;

type Counting = { -readonly [Name in keyof CountedRow]: CountedRow[Name] };

/** One counted row for each bucket, status and reason that has requests. Those without a time are in bucket 0. */
export class Series {
  private counted: Counting[] = [];
  private bucketMs = 0;
  /** No row begins later. */
  private latest = 0;

  add({ bucketMs }: TimeSpan, row: CountedRow): void {
    this.widen(bucketMs);
    this.merge(row);
  }

  addAll(span: TimeSpan, other: Series): void {
    for (const row of other.counted) this.add(span, row);
  }

  rows({ bucketMs }: AuditTimeline): readonly CountedRow[] {
    this.widen(bucketMs);
    return this.counted;
  }

  /** Requests with one of these outcomes; without any, all. */
  total(...outcomes: readonly Outcome[]): number {
    let total = 0;
    for (const { outcome, count } of this.counted) {
      if (outcomes.length === 0 || outcomes.includes(outcome)) total += count;
    }
    return total;
  }

  /** The mean duration of served requests in each bucket that has one. */
  get servedMs(): number[] {
    const served = this.counted.filter(({ outcome, timed }) => outcome === 'served' && timed > 0);
    return served.map(({ ms, timed }) => ms / timed);
  }

  /** Of all outcomes, with waiting. Undefined without durations. */
  get measuredMs(): number | undefined {
    const timed = this.counted.filter((row) => row.timed > 0);
    return timed.length === 0 ? undefined : timed.reduce((total, { ms }) => total + ms, 0);
  }

  private widen(bucketMs: number): void {
    if (bucketMs === this.bucketMs) return;
    const { counted } = this;
    this.bucketMs = bucketMs;
    this.counted = [];
    for (const row of counted) this.merge(row);
  }

  private merge(row: CountedRow): void {
    const { counted, bucketMs } = this;
    const start = row.first - (row.first % bucketMs);
    // Logs are nearly in order, so the row is among the last ones, or begins a bucket.
    for (let i = start > this.latest ? -1 : counted.length - 1; i >= 0; i--) {
      const known = counted[i] as Counting;
      if (known.first < start || known.first >= start + bucketMs) continue;
      if (known.status !== row.status || known.outcome !== row.outcome) continue;
      if (isSlow(known) !== isSlow(row) || known.stated !== row.stated) continue;
      known.count += row.count;
      known.timed += row.timed;
      known.ms += row.ms;
      known.first = Math.min(known.first, row.first);
      known.last = Math.max(known.last, row.last);
      return;
    }
    this.latest = Math.max(this.latest, row.first);
    counted.push({ ...row });
  }
}
