/**
 * Estimates what requests would cost on a calm server, which the tables show as their load. Their
 * measured time would mislead, because victims wait longest.
 */
import { sum } from '#common/collections/sum';
import type { CountedRow, InputSpan, Period, Traffic } from '../model';
import { defaultCalmMsOf, type Latency } from './latency';
import { datesOf, lengthOf, quantile, rowsWithin, widened } from './periods';
import { blamesServer, countOf, isMost, meanMs, msPerRequest, totalMs, wasServed } from './rows';
import { CALM_MS, FEW_REQUESTS, HUGE_LIST_MS, OBJECTIVE_MS, REPEATS, WINDOW_MS } from '../tuning';

/** The cost of one sender's requests of one shape, in seconds of API server work. */
export interface TrafficCost {
  /** The estimated work of one row. `work` is the total of all rows. */
  readonly workOf: (row: CountedRow) => number;
  /** The measured time of the row, without waits in queues. Without durations, its estimated work. */
  readonly timeOf: (row: CountedRow) => number;
  readonly work: number;
  /** The number of requests in all rows. */
  readonly count: number;
  /** The cost of one served request. */
  readonly secondsEach: number;
  /** The cost is an upper limit: the input cannot tell a huge list from a slow reader. */
  readonly mayReadSlowly: boolean;
}

interface CostSpan extends InputSpan {
  /** When flow control rejected requests. */
  readonly throttled: readonly Period[];
}

/** Whether the server answered without reading anything: a 429, 401 or 403. For a conflict or a 404, it does read. */
const isRejected = ({ outcome, status }: CountedRow): boolean =>
  outcome === 'throttled' || status === 401 || status === 403;

export function estimateTrafficCost(
  traffic: Traffic,
  latency: Latency,
  span: CostSpan,
): TrafficCost {
  const { kind, rows, waits, listCost, isOurs = false } = traffic;

  // Sending is not work, unless others are throttled: a list keeps its seats while it sends.
  const holdsSeats = span.throttled.some((period) => rowsWithin(rows, period, span).length > 0);
  const waitedMs = waits.queue + (holdsSeats ? 0 : waits.sending);
  const admittedMs = totalMs(rows.filter(({ outcome }) => outcome !== 'throttled'));

  // The share of the measured time in which the server worked for these requests.
  const workShare = waitedMs === 0 ? 1 : Math.max(0, 1 - waitedMs / Math.max(1, admittedMs));
  const eachMs = isOurs ? 0 : costMs(traffic, latency, workShare, span);

  // A list that was refused or failed at once read nothing. A lost narrow list only waited.
  const didWork = (row: CountedRow): boolean =>
    kind === 'list'
      ? row.outcome === 'served' || (row.outcome === 'lost' && listCost?.isWide === true)
      : !isRejected(row);
  const workOf = (row: CountedRow): number => {
    // Retries after a fault of the server do not count as the sender's load.
    if (isOurs || (row.outcome !== 'served' && blamesServer(row))) return 0;
    return (row.count * (didWork(row) ? eachMs : CALM_MS.rejected)) / 1000;
  };

  const timeOf = (row: CountedRow): number => {
    if (isOurs || !didWork(row) || blamesServer(row)) return workOf(row);
    if (row.timed > 0 && kind !== 'watch') return (row.ms * workShare) / 1000;
    return workOf(row) * Math.max(1, latency.at(row.first).slowdown);
  };

  const mayBeSending =
    eachMs >= HUGE_LIST_MS && waits.sending === 0 && listCost?.maxMs === Infinity;
  return {
    workOf,
    timeOf,
    work: sum(rows.map(workOf)),
    count: countOf(rows),
    secondsEach: eachMs / 1000,
    mayReadSlowly: mayBeSending && !rows.some((row) => latency.during(row).isSlow),
  };
}

/** A request that takes this multiple of its reference time is for a large object. */
const LARGE_OBJECT_FACTOR = 3;
/** Even the largest object costs only half as much as a wide list. */
const MAX_OBJECT_MS = CALM_MS.wideList / 2;
/** Durations vary, so only this multiple of another one counts as longer. */
const CLEARLY_LONGER = 2;

/** The cost of one request. Its duration on the calm server is the only sign of its size. */
function costMs(traffic: Traffic, latency: Latency, workShare: number, span: CostSpan): number {
  if (traffic.kind === 'watch') return CALM_MS.watch;

  const timed = traffic.rows.filter((row) => wasServed(row) && row.timed > 0 && !blamesServer(row));

  // A scrape does not show which requests came while flow control was queueing.
  const throttled = span.isScrape ? [] : span.throttled;
  const queued = new Set(
    throttled.flatMap((period) => rowsWithin(timed, widened(period, WINDOW_MS, 0), span)),
  );
  const calm = timed.filter((row) => !queued.has(row) && !latency.during(row).isSlow);
  if (traffic.kind === 'list') {
    return listCostMs(traffic, { timed, calm, workShare }, latency, span);
  }

  // No object is large enough to miss the objective, so such requests waited for something else.
  const withinObjective = calm.filter((row) => msPerRequest(row) < OBJECTIVE_MS.object);
  const ms = withinObjective.length === 0 ? 0 : unslowedMs(withinObjective, latency) * workShare;

  // If the server was never fast, a long time says nothing about the object's size.
  const isLargeObject =
    ms >= LARGE_OBJECT_FACTOR * defaultCalmMsOf(traffic) && latency.calmMs !== undefined;
  const measuredMs = isLargeObject ? Math.min(ms, MAX_OBJECT_MS) : 0;
  return Math.max(measuredMs, defaultCalmMsOf(traffic) + (traffic.body?.ms ?? 0));
}

/**
 * Estimates the server's work for one list, without the time that it only waited. `timed` are the
 * served lists with a duration, and `calm` those of them that nothing held up.
 */
function listCostMs(
  { listCost, repeats, timeoutMs }: Traffic,
  { timed, calm, workShare }: { timed: CountedRow[]; calm: CountedRow[]; workShare: number },
  latency: Latency,
  span: InputSpan,
): number {
  const { minMs = 0, maxMs = Infinity, guessMs = CALM_MS.write, isWide = false } = listCost ?? {};

  // Cap the cost of a rare list: one download over a slow line can take any time.
  const capMs = repeats < REPEATS.object ? Math.min(maxMs, HUGE_LIST_MS) : maxMs;
  const bounded = (ms: number): number => Math.max(minMs, CALM_MS.watch, Math.min(capMs, ms));

  // Without durations, use the guess. The server gives up on a list at its timeout.
  if (timed.length === 0) return bounded(Math.min(guessMs, timeoutMs || Infinity));

  // Trust a minority of calm lists only if they are faster: those at an incident's edge are slow too.
  const calmAreFaster =
    calm.length >= FEW_REQUESTS && CLEARLY_LONGER * meanMs(calm) < meanMs(timed);
  if (isMost(calm.length, timed.length) || calmAreFaster) {
    return bounded(unslowedMs(calm, latency) * workShare);
  }

  // The list may have caused the slowdown, and then dividing by it hides the list's cost. That is
  // likely if the server was calm without it, or if it takes far longer than a small request.
  const oneObjectMs = quantile(timed.map((row) => latency.during(row).ms)) ?? 0;
  const mayBeCause =
    isWide && (latency.calmMs !== undefined || meanMs(timed) > CLEARLY_LONGER * oneObjectMs);

  // Lists that run side by side slow each other, even if nothing else gets through to show it.
  const dates = span.isScrape ? undefined : datesOf(timed);
  const concurrency = dates ? totalMs(timed) / (lengthOf(dates) + meanMs(timed)) : 1;
  const aloneMs = Math.min(unslowedMs(timed, latency), meanMs(timed) / concurrency);
  const atLeastMs = mayBeCause ? Math.min(CALM_MS.wideList, guessMs, meanMs(timed)) : 0;
  return bounded(Math.max(aloneMs, atLeastMs) * workShare);
}

/** Costs are capped at this quantile, so that a few slow readers do not raise the mean. */
const COST_CAP_QUANTILE = 0.8;

/** The mean time of these rows, divided by how much slower than usual the server was meanwhile. */
function unslowedMs(timed: readonly CountedRow[], latency: Latency): number {
  const costs = timed.map(
    (row) => msPerRequest(row) / Math.max(latency.baseSlowdown, latency.during(row).slowdown),
  );
  const capMs = quantile(costs, COST_CAP_QUANTILE) ?? 0;
  const total = sum(timed.map((row, i) => Math.min(capMs, costs[i] ?? 0) * row.timed));
  return total / sum(timed.map((row) => row.timed));
}
