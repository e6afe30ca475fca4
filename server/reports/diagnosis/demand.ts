/**
 * Step 3 of a diagnosis: who asks for how much? Demand is the number of requests times what one costs
 * on a calm server. It is not the time that they took, since victims wait longest.
 */
import { sum } from '../../common/sum';
import { blamesServer, type CountedRow, type Span, type Traffic } from './model';
import { byPeriod, meanMs, periodOf, quantile, rowsWithin, type Range } from './periods';
import type { Pace } from './symptoms';
import { CALM_MS, HUGE_LIST_MS, QUANTILE, REPEATS, RISE, SLOWDOWN } from './tuning';

/** In seconds of the API server's work. */
export interface Demand {
  readonly byPeriod: readonly number[];
  readonly total: number;
  /** Of one request that is served. */
  readonly each: number;
  /** It is an upper limit: the input cannot tell a huge list from a client that reads slowly. */
  readonly mayReadSlowly: boolean;
}

interface ThrottledSpan extends Span {
  /** When flow control rejected requests. */
  readonly throttled: readonly Range[];
}

/** The server reads nothing for these. It does for a conflict or a missing object. */
const isRejected = ({ outcome, status }: CountedRow): boolean =>
  outcome === 'throttled' || status === 401 || status === 403;

export function estimateDemand(traffic: Traffic, pace: Pace, span: ThrottledSpan): Demand {
  const { kind, rows, waits, listCost } = traffic;
  const eachMs = costMs(traffic, pace, span);
  // A list that is refused or fails at once has read nothing. A narrow one that is lost only waited.
  const didWork = (row: CountedRow): boolean =>
    kind === 'list'
      ? row.outcome === 'served' || (row.outcome === 'lost' && listCost?.isWide === true)
      : !isRejected(row);
  // The retries of a victim are no demand.
  const seconds = byPeriod(
    rows.filter((row) => row.outcome === 'served' || !blamesServer(row)),
    span,
    (row) => (row.count * (didWork(row) ? eachMs : CALM_MS.rejected)) / 1000,
  );
  const isAlone = rows.every((row) => pace.isSlow[periodOf(row, span)] !== true);
  return {
    byPeriod: seconds,
    total: sum(seconds),
    each: eachMs / 1000,
    mayReadSlowly:
      eachMs >= HUGE_LIST_MS && isAlone && waits.sending === 0 && listCost?.maxMs === Infinity,
  };
}

/** Only the time of a read shows how much it reads. */
function costMs(traffic: Traffic, pace: Pace, span: ThrottledSpan): number {
  const { kind, rows, listCost, repeats } = traffic;
  if (kind === 'write') return CALM_MS.write + (traffic.bodyMs ?? 0);
  if (kind !== 'get' && kind !== 'list') return CALM_MS[kind === 'healthCheck' ? 'other' : kind];
  const timed = rows.filter(
    (row) => row.outcome === 'served' && row.timed > 0 && !blamesServer(row),
  );
  const calm = timed.filter((row) => pace.isSlow[periodOf(row, span)] !== true);
  if (kind === 'get') {
    const ms = calm.length === 0 ? 0 : ownMs(calm, traffic, pace, span);
    const isLargeObject = ms >= RISE * CALM_MS.get && pace.calmMs !== undefined;
    const byTime = isLargeObject ? Math.min(ms, SLOWDOWN * CALM_MS.write) : 0;
    return Math.max(byTime, CALM_MS.get + (traffic.bodyMs ?? 0));
  }
  const { minMs = 0, maxMs = Infinity, guessMs = CALM_MS.write, isWide = false } = listCost ?? {};
  // One download over a slow line can take any time.
  const mostMs = repeats < REPEATS / 2 ? Math.min(maxMs, HUGE_LIST_MS) : maxMs;
  const bounded = (ms: number): number => Math.max(minMs, CALM_MS.watch, Math.min(mostMs, ms));
  if (timed.length === 0) return bounded(guessMs);
  const ms = ownMs(calm.length > 0 ? calm : timed, traffic, pace, span);
  // A list that began with the slowness may have caused it, and then the division hides its cost.
  const beganIt = isWide && calm.length === 0 && pace.calmMs !== undefined;
  return bounded(beganIt ? Math.max(ms, Math.min(guessMs, meanMs(timed))) : ms);
}

/** The mean time of these rows, divided by how much slower than usual the server was meanwhile. */
function ownMs(
  timed: readonly CountedRow[],
  { rows, waits }: Traffic,
  pace: Pace,
  span: ThrottledSpan,
): number {
  // Sending is no work, but a list keeps its seats meanwhile, and others may need them.
  const holdsSeats = span.throttled.some((range) => rowsWithin(timed, range, span).length > 0);
  const waitedMs = waits.queue + (holdsSeats ? 0 : waits.sending);
  const ownShare = Math.max(0, 1 - waitedMs / Math.max(1, sum(rows.map(({ ms }) => ms))));
  const costs = timed.map((row) => {
    const ms = row.ms / row.timed;
    const last = periodOf({ first: row.last + ms }, span);
    const slowdown = Math.max(pace.calmest, ...pace.slowdown.slice(periodOf(row, span), last + 1));
    return (ms * ownShare) / slowdown;
  });
  // One slow reader must not set the price of all.
  const most = quantile(costs, QUANTILE.price) ?? 0;
  const total = sum(timed.map((row, i) => Math.min(most, costs[i] ?? 0) * row.timed));
  return total / sum(timed.map((row) => row.timed));
}
