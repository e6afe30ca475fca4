/** Not in upstream: reads only those parts of a list's range that can have matches. */
import { compareBytes } from '#common/cluster/bytes';
import { isEtcdError } from '#engine/etcd/errors';
import type { EtcdReader } from '#engine/etcd/interfaces';
import type { ListChunk, ReadContext, ReadRange } from './chunks';
import { listReadError, plainReadError } from './readErrors';
import { readAndRecord } from './recordedRange';

export interface KeySpan {
  readonly start: Uint8Array;
  readonly end: Uint8Array;
}

export interface Spans {
  /** In key order. */
  readonly spans: readonly KeySpan[];
  /** The list's range has keys after the last span, so a page that ends there gets a token. */
  readonly isFollowed: boolean;
}

type Reader = Pick<EtcdReader, 'range'>;
type FindSpans = (etcd: Reader, signal: AbortSignal) => Promise<Spans>;
type OpenChunks = (range: ReadRange) => Promise<AsyncIterable<ListChunk>>;

interface FoundSpans extends Spans {
  readonly revision: bigint;
}

/** Serves the pages of one list, which share the spans of their revision. */
export class SpanReader {
  private found: FoundSpans | undefined;

  constructor(private readonly find: FindSpans) {}

  /** Yields the chunks of each span from the range's start on, all at one revision. */
  async *chunks(
    context: ReadContext,
    range: ReadRange,
    open: OpenChunks,
  ): AsyncGenerator<ListChunk, void, undefined> {
    if (this.found?.revision !== range.revision) this.found = await this.findAt(context, range);
    const { spans, isFollowed, revision } = this.found;
    for (const span of spans) {
      const { continueKey: from = span.start } = range;
      if (compareBytes(from, span.end) >= 0) continue;

      const continueKey = compareBytes(from, span.start) > 0 ? from : span.start;
      const hasKeysAfter = isFollowed || span !== spans.at(-1);
      for await (const chunk of await open({ ...range, revision, continueKey, end: span.end })) {
        if (chunk.kvs.length > 0) yield { ...chunk, hasMore: chunk.hasMore || hasKeysAfter };
      }
    }

    yield { kvs: [], revision, count: 0n, hasMore: false };
  }

  /** Searches at the list's revision, and records the requests in its receipt. */
  private async findAt(context: ReadContext, range: ReadRange): Promise<FoundSpans> {
    let { revision } = range;
    const read: Reader['range'] = async (request, load) => {
      try {
        const sampling = { ...context, sample: true, load } as const;
        const reply = await readAndRecord(sampling, 'list', { ...request, revision });
        if (revision === 0n) revision = reply.revision;
        return reply;
      } catch (error) {
        // The search repeats such a read with a lower limit.
        if (isEtcdError(error, 'replyTooLarge')) throw error;

        throw await listReadError(context, error, range, range.continueKey !== undefined);
      }
    };

    const signal = context.signal ?? new AbortController().signal;
    const spans = await this.find({ range: read }, signal).catch((error: unknown) => {
      throw plainReadError(error);
    });
    return { ...spans, revision };
  }
}
