/**
 * The server's latency over time, from requests for one object, which cost nearly the same everywhere.
 * A slowdown compares with the fixed reference times in `CALM_MS`. The baseline is this server's own:
 * its fastest windows, or the time before the input.
 */
import type { CountedInput, CountedRow, Traffic } from '../model';
import { bucketStart, quantile } from './periods';
import { CALM_MS, CALM_QUANTILE, MIN_SLOW_MS, PAUSE_MS, SLOWDOWN, WINDOW_MS } from '../tuning';

export interface WindowLatency {
  /** 1 at the reference times, 20 if the requests took 20 times as long. */
  readonly slowdown: number;
  /** The median of the mean durations of each `Traffic` in the window; 0 if the input does not show it. */
  readonly ms: number;
  readonly isSlow: boolean;
}

export interface Latency {
  readonly at: (time: number) => WindowLatency;
  /** The slowest window while these requests ran. */
  readonly during: (row: CountedRow) => WindowLatency;
  /** The slowdown in the fastest windows. */
  readonly baseSlowdown: number;
  /** A request's time at the baseline. Undefined if the server was never clearly fast. */
  readonly calmMs: number | undefined;
}

export const isForOneObject = ({ kind }: Traffic): boolean => kind === 'get' || kind === 'write';

/** How long a get or a write takes on a calm server. It is a fixed default, not this traffic's usual time. */
export const defaultCalmMsOf = ({ kind }: Traffic): number =>
  CALM_MS[kind === 'write' ? 'write' : 'get'];

/** Whether a row's time shows the server's latency. Only served and lost requests do: a rejection comes at once. */
export const showsLatency = ({ timed, outcome }: CountedRow): boolean =>
  timed > 0 && (outcome === 'served' || outcome === 'lost');

/** From this share of the reference times up to all of them, the slowdown is 1. Below, it is less. */
const MIN_ORDINARY_RATIO = 0.4;
/** A slow window needs samples of this many kinds of request: a single one may wait for a webhook. */
const MIN_SLOW_KINDS = 2;
/** If the baseline reaches this share of `slowLimitMs`, the server may have been slow all along. */
const MAX_BASELINE_SHARE = 0.5;

/** The server's slowdown for `ratio`, a request's time over its reference time. A little faster still counts as 1. */
const slowdownOf = (ratio: number): number =>
  ratio >= 1 ? ratio : Math.min(1, ratio / MIN_ORDINARY_RATIO);

/** The time from which a window is slow. It is capped, since the baseline may be slow itself. */
const slowLimitMs = (baselineMs: number): number =>
  Math.min(Math.max(SLOWDOWN * baselineMs, MIN_SLOW_MS), 2 * MIN_SLOW_MS);

type Sample = Record<'start' | 'ms' | 'slowdown', number>;

/** Takes one mean time per window and kind of request, so that no single client decides the median. */
function collectSamples(all: readonly Traffic[], windowMs: number): Sample[] {
  const samples: Sample[] = [];
  for (const traffic of all) {
    if (!isForOneObject(traffic) || !traffic.needsEtcd || traffic.isSlowOnly === true) continue;

    const rows = traffic.rows.filter(showsLatency);
    let [ms, timed] = [0, 0];
    rows.forEach((row, i) => {
      [ms, timed] = [ms + row.ms, timed + row.timed];
      const start = bucketStart(row.first, windowMs);

      // Keep adding up until the window's last row, which then gives one sample.
      if ((rows[i + 1]?.first ?? Infinity) < start + windowMs) return;

      const slowdown = slowdownOf(ms / timed / defaultCalmMsOf(traffic));
      if (ms > 0) samples.push({ start, ms: ms / timed, slowdown });
      [ms, timed] = [0, 0];
    });
  }

  return samples;
}

export function measureLatency(input: CountedInput): Latency {
  const windowMs = Math.max(WINDOW_MS, input.bucketMs);
  const byWindow = Map.groupBy(collectSamples(input.traffic, windowMs), ({ start }) => start);
  const medians = [...byWindow].map(([start, samples]) => ({
    start,
    ms: quantile(samples.map(({ ms }) => ms)) ?? 0,
    slowdown: quantile(samples.map(({ slowdown }) => slowdown)) ?? 1,
    kinds: samples.length,
  }));
  const slowdowns = medians.map(({ slowdown }) => slowdown);
  const typicalMs = medians.map(({ ms }) => ms);
  const baselineMs = Math.min(
    input.earlierCalmMs ?? Infinity,
    quantile(typicalMs, CALM_QUANTILE) ?? Infinity,
  );
  const slowMs = slowLimitMs(baselineMs);
  const windows = new Map<number, WindowLatency>();
  for (const { start, ms, slowdown, kinds } of medians) {
    windows.set(start, { ms, slowdown, isSlow: kinds >= MIN_SLOW_KINDS && ms >= slowMs });
  }

  const fallback = { ms: 0, slowdown: quantile(slowdowns) ?? 1, isSlow: false };
  const at = (time: number): WindowLatency => {
    const start = bucketStart(time, windowMs);

    // A stalled server may answer nothing in a window, so fall back to the one before.
    return windows.get(start) ?? windows.get(start - windowMs) ?? fallback;
  };

  return {
    at,
    during: ({ first, last, ms, timed }) => {
      // `last` is when the last request began, so add the time that it probably ran.
      const end = last + Math.min(PAUSE_MS, ms / Math.max(1, timed));
      let slowest = at(first);
      for (let time = bucketStart(first, windowMs) + windowMs; time <= end; time += windowMs) {
        if (at(time).slowdown > slowest.slowdown) slowest = at(time);
      }

      return slowest;
    },
    baseSlowdown: quantile(slowdowns, CALM_QUANTILE) ?? 1,
    calmMs: baselineMs < MAX_BASELINE_SHARE * slowMs ? baselineMs : undefined,
  };
}
