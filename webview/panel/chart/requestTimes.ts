/** Where the time of a run's requests went. */
import { bytesText } from '#common/text/numbers';
import { duration } from '#common/text/time';
import { listCost } from '#protocol/costs/listCost';
import type { RequestEntry } from '#protocol/model';
import { bytesSoFar, isRunning, type Run, type RunRequest } from '../run/run';
import { listReads, requestsMade, sum } from '../run/runPages';

/** The parts of a request's time. Decoding follows it, except in a stream, where they overlap. */
export const REQUEST_STAGES = ['waiting', 'receiving'] as const;
export const STAGES = [...REQUEST_STAGES, 'decoding'] as const;
/** Milliseconds. */
export type Times = Readonly<Record<(typeof STAGES)[number], number>>;

export type Timed = Pick<RequestEntry, 'durationMs' | 'firstByteMs' | 'decodeMs'>;

export function timesOf({ durationMs, firstByteMs = durationMs, decodeMs = 0 }: Timed): Times {
  const receiving = Math.max(0, durationMs - firstByteMs);
  return { waiting: firstByteMs, receiving, decoding: decodeMs };
}

const totalMs = (times: Times): number => sum(Object.values(times));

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
  /** Empty if there is nothing to say. */
  readonly sentence: string;
  /** Absent for a stream. */
  readonly times?: Times;
}

/**
 * The requests' bytes per second. Includes the waits: a reply's first bytes travel during them, and
 * would inflate the rate.
 */
function rateText(reads: readonly RunRequest[]): string {
  const seconds = sum(reads.map(({ durationMs }) => durationMs)) / 1000;
  return `${bytesText(Math.round(sum(reads.map(bytesSoFar)) / seconds))}/s`;
}

const SHARED_LINK = 'Completion read labels meanwhile. Run again to time the list alone.';

function streamSentence(reads: readonly RunRequest[]): string {
  const drawingMs = sum(reads.map(({ outputMs = 0 }) => outputMs));
  if (drawingMs > 0) {
    return `The stream's time includes ${duration(drawingMs)} of drawing its rows here.`;
  }

  const hasTime = reads.some(({ durationMs }) => durationMs > 0);
  return hasTime ? `Streamed at ${rateText(reads)}, including waiting and decoding.` : '';
}

function pagesSentence(run: Run, reads: readonly RunRequest[], times: Times): string {
  const listMs = run.total && !isRunning(run) ? listCost(run.total).durationMs : 0;
  const most = STAGES.find((stage) => times[stage] > Math.max(listMs, totalMs(times)) / 2);
  const rate = most === 'receiving' ? `, at ${rateText(reads)} including the waits` : '';
  return most ? `Most of the time went into ${most}${rate}.` : '';
}

/** Says where a run's time went. Undefined unless it has all its requests, and a running etcd has answered one. */
export function timeSpentBy(run: Run): TimeSpent | undefined {
  const reads = listReads(run);
  const isMeasured = reads.some(({ firstByteMs }) => firstByteMs !== undefined);
  if (!isMeasured || requestsMade(run) !== null) return undefined;

  const note = reads.some(({ sharedLink }) => sharedLink) ? SHARED_LINK : undefined;
  if (reads.some(({ chunks }) => chunks !== undefined)) {
    return { sentence: note ?? streamSentence(reads) };
  }

  const all = reads.map(timesOf);
  const totals = STAGES.map((stage) => [stage, sum(all.map((each) => each[stage]))]);
  const times = Object.fromEntries(totals) as Times;
  return { sentence: note ?? pagesSentence(run, reads, times), times };
}
