/**
 * Builds a list's receipt: one record per etcd request, and the totals. All reported counts come
 * from it.
 */
import type { Clock } from '#common/time/clock';
import { sum } from '#common/collections/sum';
import type { Arriving } from '#common/text/arrivingText';
import { sampleCost } from '#common/text/ownReads';
import { errorText, isEtcdError, isLearnerRefusal } from '#engine/etcd/errors';
import type { KeyValue, RangeReply } from '#engine/etcd/interfaces';
import { HEADER_BYTES } from '#engine/etcd/streamDecoder';
import { isStoreError } from '../errors';
import { followArrival } from './followArrival';
import type { Receipt, RequestRecord, RequestState, TotalRecord } from '../interfaces';

export type RequestStart = Omit<RequestRecord, 'n' | 'keys' | 'matched' | 'bytes' | 'durationMs'>;

export interface RecordedError {
  readonly code: string;
  readonly message: string;
}

interface Reply extends Pick<RangeReply, 'bytes' | 'endpoint' | 'serializable'> {
  readonly kvs: readonly KeyValue[];
  readonly count?: bigint | undefined;
  /** In a stream, only the last message has a revision and a count. */
  readonly revision?: bigint | undefined;
}

/** Totals that the receipt adds by itself. */
type MeasuredTotal = 'requests' | 'refusedStreams' | 'samples' | 'largestReplyBytes' | 'durationMs';

type Listener = (record: RequestRecord, state: RequestState) => void;

/** One etcd request while it runs. */
export interface OpenRequest {
  /** Pass both to the etcd call. */
  readonly onSent: () => void;
  readonly onBytes: (soFar: Arriving) => void;
  /** A whole reply, or one more message of a stream. */
  reply(reply: Reply): void;
  /** Counts the matching objects in this request's replies, and the keys left unexamined. */
  matched(count: number, unused?: number): void;
  /** Records that the member lacks RangeStream or is a learner. */
  refused(error: unknown): void;
  failed(error: unknown): void;
  /** Closes the record; later calls change nothing. */
  done(): void;
}

/** The code and message that a receipt stores for an error. Transport errors keep their own code, even if wrapped. */
export function recordedError(error: unknown): RecordedError {
  // Upstream's text calls every cancelled list a timeout.
  if (isStoreError(error, 'cancelled')) {
    return { code: 'cancelled', message: 'the list was cancelled' };
  }

  const message = errorText(error);
  if (isEtcdError(error)) return { code: error.code, message };
  if (isStoreError(error, 'etcd') && isEtcdError(error.cause)) return recordedError(error.cause);

  const code = error instanceof Error && 'code' in error ? String(error.code) : 'unknown';
  return { code, message };
}

/** Output that took less than this, or than a tenth of a stream's time, is not worth a mention. */
const MIN_OUTPUT_MS = 250;

interface Interval {
  readonly startedAt: number;
  readonly durationMs: number;
}

/** How long at least one of these requests ran. Those that run side by side count once. */
function busyMs(requests: readonly Interval[]): number {
  let [total, endsAt] = [0, -Infinity];
  for (const { startedAt, durationMs } of requests.toSorted((a, b) => a.startedAt - b.startedAt)) {
    const overlapMs = Math.max(0, endsAt - startedAt);
    total += Math.max(0, durationMs - overlapMs);
    endsAt = Math.max(endsAt, startedAt + durationMs);
  }

  return total;
}

export class ReceiptBuilder {
  /** How long the list has waited for its rows to be drawn or printed. */
  outputMs = 0;
  private isComplete = false;
  private readonly records: RequestRecord[] = [];
  private readonly startedAt: number;
  private largestReply = 0;
  private readonly sampleTimes: Interval[] = [];

  constructor(
    private readonly clock: Clock,
    private readonly listener: Listener = () => undefined,
  ) {
    this.startedAt = clock.monotonic();
  }

  begin(start: RequestStart): OpenRequest {
    const index = this.records.length;
    let startedAt = this.clock.monotonic();
    const outputBefore = this.outputMs;
    const streamed = start.operation === 'listStream';
    let open = true;
    let received = 0;
    let record: RequestRecord = {
      n: index + 1,
      ...start,
      keys: 0,
      matched: 0,
      bytes: 0,
      durationMs: 0,
      ...(streamed ? { chunks: 0 } : {}),
    };
    const update = (change: Partial<RequestRecord>, state: RequestState) => {
      record = { ...record, ...change };
      this.records[index] = record;
      this.listener(record, state);
    };

    const elapsed = (): number => this.clock.monotonic() - startedAt;
    const times = (): Partial<RequestRecord> => {
      const [durationMs, outputMs] = [elapsed(), this.outputMs - outputBefore];
      const isSlowed = outputMs > Math.max(MIN_OUTPUT_MS, durationMs / 10);
      return { durationMs, ...((isSlowed || record.outputMs !== undefined) && { outputMs }) };
    };

    /** Counts the bytes of messages that arrived, but were cut off or never taken. */
    const untaken = (): Partial<RequestRecord> => {
      const bytes = received - HEADER_BYTES * ((record.chunks ?? 0) + 1);
      return bytes > record.bytes ? { bytes, ...times() } : {};
    };

    const onArrival = followArrival(elapsed, (arrival) => {
      if (open) update({ ...arrival, ...times() }, 'arriving');
    });
    update({}, 'started');
    return {
      onSent: () => {
        // The wait for a login or a connection does not count as the time of the request.
        if (received === 0) startedAt = this.clock.monotonic();
      },
      onBytes: (soFar) => {
        received = soFar.received;
        onArrival(soFar);
      },
      reply: ({ kvs, bytes, endpoint, count, revision, serializable = record.serializable }) => {
        this.largestReply = Math.max(this.largestReply, bytes);
        const hasCount = count !== undefined && (!streamed || revision !== undefined);
        const change = {
          keys: record.keys + kvs.length,
          bytes: record.bytes + bytes,
          ...(hasCount && { count }),
        };
        const size = streamed ? { chunks: (record.chunks ?? 0) + 1 } : { arriving: undefined };
        update({ ...change, ...size, endpoint, serializable, ...times() }, 'progress');
      },
      matched: (count, unused = 0) => {
        const change = { matched: record.matched + count, ...(unused > 0 && { unused }) };
        if (count + unused > 0) update(change, 'progress');
      },
      refused: (error) => {
        const reason = isLearnerRefusal(error) ? { error: recordedError(error) } : {};
        update({ refused: true, ...reason, ...times() }, 'progress');
      },
      failed: (error) => {
        // A message over the budget is refused at its header.
        if (isEtcdError(error, 'replyTooLarge')) received = 0;
        update({ error: recordedError(error), ...untaken(), ...times() }, 'progress');
      },
      done: () => {
        const isStopped = streamed && !this.isComplete;
        if (open) update({ arriving: undefined, ...(isStopped && untaken()) }, 'done');
        if (record.sample) this.sampleTimes.push({ startedAt, durationMs: record.durationMs });
        open = false;
      },
    };
  }

  /**
   * Records that the list has all its objects. Call it before leaving a stream, which then counts
   * only the messages that the list took: how far it had run ahead is chance.
   */
  markComplete(): void {
    this.isComplete = true;
  }

  /** Closes the receipt with the engine's counts. */
  finish(totals: Omit<TotalRecord, MeasuredTotal>): Receipt {
    const refusedStreams = this.records.filter(({ refused }) => refused === true).length;
    const samples = sampleCost(this.records);
    const total: TotalRecord = {
      ...totals,
      requests: this.records.length,
      counted: sum(this.records.map(({ count = 0n, sample }) => (sample ? 0 : Number(count)))),
      ...(refusedStreams === 0 ? {} : { refusedStreams }),
      ...(samples && { samples: { ...samples, durationMs: busyMs(this.sampleTimes) } }),
      largestReplyBytes: this.largestReply,
      durationMs: this.clock.monotonic() - this.startedAt,
    };
    return { requests: [...this.records], total };
  }
}
