/** One unary etcd read, recorded in the receipt and the metrics. */
import type { CallOptions, RangeReply, RangeRequest } from '#engine/etcd/interfaces';
import type { ReadContext } from './chunks';
import { failureReason } from '../receipt/failureReason';
import type { Operation } from '../interfaces';
import type { OpenRequest } from '../receipt/receipt';

export interface RecordedReply {
  readonly reply: RangeReply;
  /** Still open, so that matches can be added; the caller closes it. */
  readonly request: OpenRequest;
}

/** What a single read needs of the context of a list. */
export type RangeContext = Pick<
  ReadContext,
  'etcd' | 'receipt' | 'metrics' | 'groupResource' | 'clock' | 'signal'
> & {
  /** Marks the read as our own sample. */
  readonly sample?: true;
  /** What our own read makes etcd load, for the client's queue. */
  readonly load?: CallOptions | undefined;
};

/**
 * Sends one Range request, and records it in the receipt and the metrics. The caller closes the
 * record, unless the transport fails: then this closes it and rethrows. `serializable` defaults to
 * the connection's setting.
 */
export async function recordedRange(
  context: RangeContext,
  operation: Operation,
  range: RangeRequest,
  serializable = context.etcd.serializable,
): Promise<RecordedReply> {
  const { etcd, receipt, metrics, groupResource, clock, signal } = context;
  const request = receipt.begin({
    operation,
    endpoint: etcd.currentEndpoint,
    serializable,
    startKey: range.key,
    endKey: range.rangeEnd,
    limit: range.limit ?? 0n,
    revision: range.revision ?? 0n,
    ...(context.sample && { sample: true }),
  });
  const startedAt = clock.monotonic();
  let reason: string | undefined;
  try {
    const { onSent, onBytes } = request;
    const reply = await etcd.range(range, {
      ...context.load,
      signal,
      serializable,
      onSent,
      onBytes,
    });
    request.reply(reply);
    return { reply, request };
  } catch (error) {
    reason = failureReason(error);
    request.failed(error);
    request.done();
    throw error;
  } finally {
    const seconds = (clock.monotonic() - startedAt) / 1000;
    metrics.recordEtcdRequest(operation, groupResource, reason, seconds);
  }
}

/** Like `recordedRange`, but closes the record at once: for a read whose keys are not matched against selectors. */
export async function readAndRecord(
  ...read: Parameters<typeof recordedRange>
): Promise<RangeReply> {
  const { reply, request } = await recordedRange(...read);
  request.done();
  return reply;
}
