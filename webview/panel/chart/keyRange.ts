/** How far a run has come in its range of keys. etcd's replies have the count, so this costs no request. */
import { joinEtcdPages } from '#protocol/costs/etcdCost';
import { hasSkipped, isServed } from '#protocol/costs/served';
import { wholeEtcdCost, type Run, type RunRequest } from '../run/run';
import {
  listReads,
  requestsMade,
  selectorsOf,
  sum,
  unusedIn,
  workedOutPages,
} from '../run/runPages';

/** `evaluated`, `unused` and `unread` are the parts of the range, in that order. */
export interface KeyRange {
  readonly evaluated: number;
  /** Fetched beyond the last key that was evaluated. */
  readonly unused: number;
  /** Undefined until etcd has sent a count. */
  readonly unread: number | undefined;
  readonly matched: number;
  /** Keys that one page left unused, and that a later page fetched again. */
  readonly refetched: number;
  /** Keys of the interrupted pages that were started over. Absent if none. */
  readonly discarded?: number;
  /** The keys that each request evaluated, in order. */
  readonly steps: readonly number[];
}

/** Whether one request evaluated every key. A strip of such a range would be one full bar. */
export function isReadAtOnce({ steps, unused, unread }: KeyRange, run: Run): boolean {
  // Without etcd's count, only the end of the list shows that no key is left.
  const hasEnded = run.phase === 'done' && run.total?.continue === '';
  const isAllRead = unread === undefined ? hasEnded : unread === 0;
  return steps.length === 1 && unused === 0 && isAllRead;
}

/** Whether a past run still has etcd's counts and all its requests, and read no page twice. */
function hasWholeReceipt(run: Run, reads: readonly RunRequest[]): boolean {
  const { total } = run;
  if (!total || isServed(total) || total.counted === undefined) return false;
  return requestsMade(run) === null && sum(reads.map(({ matched }) => matched)) === total.returned;
}

/** The requests that read the run's key range, without those of interrupted pages that were read again. */
function rangeReads(run: Run): RunRequest[] {
  const repeated = new Set(run.interrupted.filter((n) => n <= run.requestOffset));
  return listReads(run).filter(({ n, operation }) => operation !== 'get' && !repeated.has(n));
}

/**
 * How far a list through an API server came in its key range. A run that followed continue tokens
 * shows only how many keys it evaluated.
 */
function workedOutRange(run: Run): KeyRange | undefined {
  const etcd = joinEtcdPages(run.etcdCost?.lists);
  if (etcd === undefined || etcd.keys === 0) return undefined;

  const pages = workedOutPages(run);
  const steps: number[] = [];
  let [done, reach] = [0, etcd.evaluated];
  for (const { keys, unused = 0 } of pages) {
    reach = Math.max(reach, done + keys);
    steps.push(keys - unused);
    done += keys - unused;
  }

  return {
    evaluated: etcd.evaluated,
    unused: reach - etcd.evaluated,
    unread: etcd.keys - reach,
    matched: wholeEtcdCost(run) ? (run.total?.returned ?? 0) : run.rowsBefore,
    refetched: Math.max(0, sum(pages.map(({ keys }) => keys)) - reach),
    steps,
  };
}

/**
 * Divides a run's key range into evaluated, fetched but unused, and unread keys. Undefined unless the
 * run's own requests to etcd show its range, or it was inferred.
 */
export function keyRangeOf(run: Run): KeyRange | undefined {
  // Without a selector, an inferred range would only repeat the footer.
  if (run.served) return selectorsOf(run).length > 0 ? workedOutRange(run) : undefined;

  const reads = rangeReads(run);
  if (reads.length === 0 || run.total?.servedBy !== undefined) return undefined;

  // Skipped keys are in none of the parts.
  if (hasSkipped(run.total)) return undefined;

  // A page that could not be decoded was not evaluated.
  if (run.failure?.code === 'unreadable') return undefined;
  if (run.past && !hasWholeReceipt(run, reads)) return undefined;

  const steps: number[] = [];
  let [evaluated, reach] = [0, 0];
  let end: number | undefined;
  for (const read of reads) {
    // The latest count decides, since a later page may be of another revision.
    if (read.counted !== undefined) end = evaluated + read.counted;
    reach = Math.max(reach, evaluated + read.keys);
    const step = read.keys - unusedIn(read);
    steps.push(step);
    evaluated += step;
  }

  if (end === 0) return undefined;

  const fetched = sum(reads.map(({ keys }) => keys));
  const discarded = sum(listReads(run).map(({ keys }) => keys)) - fetched;
  return {
    evaluated,
    unused: reach - evaluated,
    unread: end === undefined ? undefined : Math.max(0, end - reach),
    matched: sum(reads.map(({ matched }) => matched)),
    refetched: fetched - reach,
    ...(discarded > 0 && { discarded }),
    steps,
  };
}
