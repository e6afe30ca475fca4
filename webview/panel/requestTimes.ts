/** Where the time of a run's requests went. */
import { bytesText } from '#common/text/numbers';
import { duration } from '#common/text/time';
import { listCost } from '#protocol/listCost';
import type { RequestEntry } from '#protocol/model';
import { bytesSoFar, isRunning, type Run, type RunRequest } from './run';
import { listReads, requestsMade, sum } from './runPages';

/** In the order of time. `reading` is a time that was not measured in parts. */
export const STAGES = ['reading', 'waiting', 'receiving', 'decoding'] as const;
export type Stage = (typeof STAGES)[number];
/** Milliseconds. */
export type Times = Readonly<Record<Stage, number>>;

export type Timed = Pick<RequestEntry, 'durationMs' | 'firstByteMs' | 'decodeMs' | 'chunks'>;

export function timesOf({ durationMs, firstByteMs, decodeMs = 0, chunks }: Timed): Times {
  // In a stream, etcd's work, the transfer and decoding overlap.
  if (firstByteMs === undefined || chunks !== undefined)
    return { reading: durationMs, waiting: 0, receiving: 0, decoding: decodeMs };
  const receiving = Math.max(0, durationMs - firstByteMs);
  return { reading: 0, waiting: firstByteMs, receiving, decoding: decodeMs };
}

const totalMs = (times: Times): number => sum(Object.values(times));

export const timesText = (times: Times): string =>
  STAGES.filter((stage) => times[stage] > 0)
    .map((stage) => `${stage} ${duration(times[stage])}`)
    .join(', ');

/** The waterfall then starts at the left again. Otherwise the bars of a long run would be dots. */
const WATERFALL_ROWS = 25;

export interface Waterfall {
  /** Where each request's bar begins, in milliseconds. A list sends one request at a time. */
  readonly starts: readonly number[];
  readonly spanMs: number;
}

export function waterfallOf(requests: readonly Timed[]): Waterfall {
  let [end, spanMs] = [0, 0];
  const starts = requests.map((request, index) => {
    const start = index % WATERFALL_ROWS === 0 ? 0 : end;
    end = start + totalMs(timesOf(request));
    spanMs = Math.max(spanMs, end);
    return start;
  });
  return { starts, spanMs };
}

export interface TimeSpent {
  /** Empty until there is something to say. */
  readonly verdict: string;
  /** Absent for a stream. */
  readonly times?: Times;
}

/** Nothing is called slow, or a limit, that took less than this in the whole run. */
const SLOW_MS = 500;

const byteRateText = (reads: readonly RunRequest[], ms: number): string =>
  `${bytesText(Math.round((1000 * sum(reads.map(bytesSoFar))) / ms))}/s`;

const SHARED_LINK = 'Completion read labels meanwhile. Run again to time the list alone.';

/** Another read's bytes make our replies wait, which would look like a slow etcd or link. */
const mayBeDelayed = (reads: readonly RunRequest[]): boolean =>
  reads.some(({ sharedLink }) => sharedLink) &&
  sum(reads.map(({ durationMs }) => durationMs)) > SLOW_MS;

function verdictOf(run: Run, reads: readonly RunRequest[], times: Times): string {
  if (mayBeDelayed(reads)) return SHARED_LINK;
  const { reading, waiting, receiving, decoding } = times;
  const listMs = run.total && !isRunning(run) ? listCost(run.total).durationMs : 0;
  const mostMs = Math.max(SLOW_MS, listMs / 2, totalMs(times) / 2);
  if (receiving > mostMs)
    return `The link is the limit, not etcd: it delivers ${byteRateText(reads, receiving)}.`;
  if (decoding > mostMs) return 'Decoding on this computer is the limit, not etcd or the link.';
  const waits = reads.flatMap(({ firstByteMs }) => firstByteMs ?? []);
  // Each wait includes a round trip, which cannot be longer than the shortest wait.
  const etcdMs = waiting - waits.length * waits.reduce((min, ms) => Math.min(min, ms));
  const wait = `the average wait is ${duration(waiting / waits.length)}`;
  if (etcdMs > mostMs) return `etcd is the limit, not the link: ${wait}.`;
  if (waiting > mostMs) return `etcd or the link's delay is the limit: ${wait}.`;
  if (run.phase !== 'done') return '';
  const isFast = Math.max(reading, waiting, receiving) <= SLOW_MS;
  // A wait cannot be split between the two, so only their sum is known.
  const both = duration(reading + waiting + receiving);
  return isFast
    ? `Neither etcd nor the link was slow: ${both} together.`
    : `No one part is the limit: etcd and the link took ${both}.`;
}

/** Undefined unless the run has all its requests, and a running etcd has answered one. */
export function timeSpentBy(run: Run): TimeSpent | undefined {
  const reads = listReads(run);
  const isMeasured = reads.some(({ firstByteMs }) => firstByteMs !== undefined);
  if (!isMeasured || requestsMade(run) !== null) return undefined;
  const all = reads.map(timesOf);
  if (reads.some(({ chunks }) => chunks !== undefined)) {
    if (mayBeDelayed(reads)) return { verdict: SHARED_LINK };
    const ms = sum(all.map(totalMs));
    const rate = `Streamed at ${byteRateText(reads, ms)}, which includes etcd's work.`;
    return { verdict: ms > 0 ? rate : '' };
  }
  const totals = STAGES.map((stage) => [stage, sum(all.map((each) => each[stage]))]);
  const times = Object.fromEntries(totals) as Times;
  return { verdict: verdictOf(run, reads, times), times };
}
