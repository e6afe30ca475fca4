/** Reads a list as one RangeStream (rules S2, S3, S5). */
import { prefixEnd, prefixStart } from '#common/cluster/bytes';
import { goQuote } from '#common/go/goText';
import type { RangeStreamChunk } from '#engine/etcd/interfaces';
import type { ListChunk, ReadContext, ReadRange } from '../reads/chunks';
import type { StoreError } from '../errors';
import { inconsistentReply } from '../errorTexts';
import { failureReason } from '../receipt/failureReason';
import { listReadError } from '../reads/readErrors';
import type { OpenRequest } from '../receipt/receipt';
import { resumableStream, StreamRequest } from '../streams/resumableStream';
import { isStreamRefusal } from '../streams/streamRefusal';

/** The stream's next message, its end, or its error. */
type Step =
  | { readonly kind: 'chunk'; readonly chunk: RangeStreamChunk }
  | { readonly kind: 'end' }
  | { readonly kind: 'error'; readonly error: unknown };

export type StreamStart =
  | { readonly supported: true; readonly chunks: AsyncGenerator<ListChunk, void, undefined> }
  | { readonly supported: false; readonly reason: unknown };

export interface OpenStream {
  readonly context: ReadContext;
  readonly range: ReadRange;
  readonly iterator: AsyncIterator<RangeStreamChunk>;
  readonly request: OpenRequest;
  readonly startedAt: number;
}

export async function nextStep(iterator: AsyncIterator<RangeStreamChunk>): Promise<Step> {
  try {
    const next = await iterator.next();
    return next.done === true ? { kind: 'end' } : { kind: 'chunk', chunk: next.value };
  } catch (error) {
    return { kind: 'error', error };
  }
}

export function openStream(context: ReadContext, range: ReadRange): OpenStream {
  const { etcd, keyPrefix, keysOnly, receipt, clock } = context;
  const key = range.continueKey ?? prefixStart(keyPrefix);
  const rangeEnd = range.end ?? prefixEnd(keyPrefix);
  const { limit, revision } = range;
  const request = new StreamRequest(receipt, {
    operation: 'listStream',
    endpoint: etcd.currentEndpoint,
    serializable: etcd.serializable,
    startKey: key,
    endKey: rangeEnd,
    limit: limit > 0n ? limit : 0n,
    revision: revision > 0n ? revision : 0n,
  });
  const rangeRequest = {
    key,
    rangeEnd,
    ...(limit > 0n ? { limit } : {}),
    ...(revision > 0n ? { revision } : {}),
    ...(keysOnly && { keysOnly }),
  };
  const startedAt = clock.monotonic();
  const iterator = resumableStream(context, rangeRequest, request);
  return { context, range, iterator, request, startedAt };
}

export const noRevisionError = (keyPrefix: Uint8Array): StoreError =>
  inconsistentReply(`rangeStream for ${goQuote(keyPrefix)} completed without a revision`);

/**
 * Yields a stream's messages as the list's chunks. Reads one message ahead, because only the last
 * one says whether the limit cut the range. Ignores the header of a pinned stream, which has etcd's
 * latest revision.
 */
async function* readMessages(
  stream: OpenStream,
  first: Step,
  onError: (error: unknown) => void,
): AsyncGenerator<ListChunk, void, undefined> {
  const { context, range, iterator, request } = stream;
  let revision = range.revision > 0n ? range.revision : undefined;
  let keys = 0n;
  for (let step = first; step.kind !== 'end';) {
    if (step.kind === 'error') {
      onError(step.error);
      request.failed(step.error);
      throw await listReadError(context, step.error, range, range.continueKey !== undefined);
    }

    const { chunk } = step;
    request.reply(chunk);
    const next = await nextStep(iterator);
    const hasMore = next.kind !== 'end' || chunk.more;
    keys += BigInt(chunk.kvs.length);

    // kine may send one key past the limit, with the revision and count only in that message.
    const isFull = range.limit > 0n && keys >= range.limit;
    const summary =
      isFull && next.kind === 'chunk' && next.chunk.kvs.length > 0 ? next.chunk : chunk;
    revision ??= summary.revision;
    yield { kvs: chunk.kvs, revision, count: summary.count, hasMore, request };
    step = next;
  }

  if (revision === undefined) {
    const error = noRevisionError(context.keyPrefix);
    request.failed(error);
    throw error;
  }
}

/** Yields the stream's chunks, then closes the call and records its time and outcome. */
async function* readWithMetrics(
  stream: OpenStream,
  first: Step,
): AsyncGenerator<ListChunk, void, undefined> {
  const { context, iterator, request, startedAt } = stream;
  let reason: string | undefined;
  try {
    yield* readMessages(stream, first, (error) => (reason = failureReason(error)));
  } catch (error) {
    reason ??= failureReason(error);
    throw error;
  } finally {
    // Ends the call if the consumer stopped early, which is not a failure.
    await iterator.return?.();
    request.done();
    const seconds = (context.clock.monotonic() - startedAt) / 1000;
    context.metrics.recordEtcdRequest('listStream', context.groupResource, reason, seconds);
  }
}

/**
 * Opens the stream and waits for its first message. Unimplemented, or a learner's refusal, means
 * "not supported".
 */
export async function streamChunks(context: ReadContext, range: ReadRange): Promise<StreamStart> {
  await context.beforeRequest?.();
  const stream = openStream(context, range);
  const first = await nextStep(stream.iterator);
  if (first.kind === 'error' && isStreamRefusal(first.error)) {
    stream.request.refused(first.error);
    stream.request.done();
    return { supported: false, reason: first.error };
  }

  return { supported: true, chunks: readWithMetrics(stream, first) };
}
