/**
 * Not in upstream: if a member fails, the stream resumes on the next one, after the last key and at
 * the same revision.
 */
import { nextKey } from '#common/cluster/bytes';
import { isEtcdError } from '#engine/etcd/errors';
import type { RangeRequest, RangeStreamChunk, RangeReply } from '#engine/etcd/interfaces';
import type { ReadContext } from '../reads/chunks';
import { checkPageAdvances, smallerLimit } from '../reads/pageChecks';
import type { OpenRequest, RequestStart } from '../receipt/receipt';
import { isStreamRefusal } from './streamRefusal';
import { findStreamRevision } from './streamRevision';

/** The keys received before the stream broke. */
class ReceivedPart {
  keys = 0;
  lastKey: Uint8Array | undefined;
  /** The highest revision at which one of these keys was written. */
  newest = 0n;

  add(kvs: RangeStreamChunk['kvs']): void {
    this.keys += kvs.length;
    for (const { modRevision } of kvs) if (modRevision > this.newest) this.newest = modRevision;
    const last = kvs.at(-1);

    // A copy: a view would hold the whole message in memory.
    if (last !== undefined) this.lastKey = last.key.slice();
  }
}

/** Delegates to the current request. Each restart of the stream gets its own record. */
export class StreamRequest implements OpenRequest {
  private current: OpenRequest;
  /** The request that delivered the last message. Its matches may be counted after a restart. */
  private lastReplied: OpenRequest;
  private keys = 0n;
  /** The keys of earlier requests, which a resumed stream adds to its count. */
  private keysBefore = 0n;

  constructor(
    private readonly receipt: ReadContext['receipt'],
    private readonly start: RequestStart,
  ) {
    this.current = receipt.begin(start);
    this.lastReplied = this.current;
  }

  restart(change: Partial<RequestStart>): void {
    if (this.current !== this.lastReplied) this.current.done();
    this.keysBefore = this.keys;
    this.current = this.receipt.begin({ ...this.start, ...change });
  }

  readonly onSent = (): void => this.current.onSent();
  readonly onBytes: OpenRequest['onBytes'] = (soFar) => this.current.onBytes(soFar);

  reply(reply: Parameters<OpenRequest['reply']>[0]): void {
    if (this.current !== this.lastReplied) this.lastReplied.done();
    this.lastReplied = this.current;
    this.keys += BigInt(reply.kvs.length);
    this.current.reply({ ...reply, count: reply.count && reply.count - this.keysBefore });
  }

  matched(count: number, unused?: number): void {
    this.lastReplied.matched(count, unused);
  }

  refused(error: unknown): void {
    this.current.refused(error);
  }

  failed(error: unknown): void {
    this.current.failed(error);
  }

  done(): void {
    this.lastReplied.done();
    this.current.done();
  }
}

/**
 * Yields the messages of a RangeStream. If it breaks, reads the rest from the next member or in
 * pages where possible, unseen by the consumer.
 */
export async function* resumableStream(
  context: ReadContext,
  range: RangeRequest,
  request: StreamRequest,
): AsyncGenerator<RangeStreamChunk, void, undefined> {
  const received = new ReceivedPart();
  const call = { signal: context.signal, onSent: request.onSent, onBytes: request.onBytes };
  let rest: RemainingRange | undefined;
  for (let attempts = 1; ; attempts++) {
    const before = BigInt(received.keys);
    try {
      const chunks = context.etcd.rangeStream(rest ?? range, call);
      for await (const chunk of chunks) {
        received.add(chunk.kvs);
        yield rest === undefined ? chunk : adjustResumedChunk(chunk, rest, before);
      }

      return;
    } catch (error) {
      const hasNextMember = received.keys > 0 && attempts < context.etcd.endpoints.length;
      const recovery = chooseRecovery(error, rest !== undefined, hasNextMember);
      if (recovery === undefined) throw error;

      recordFailure(request, error);
      rest = await findRemainingRange(context, range, rest?.revision, received);
      if (rest === undefined) throw error;

      if (recovery === 'pages') {
        yield* readRestInPages(context, rest, request, BigInt(received.keys));
        return;
      }

      const { key: startKey, revision, limit } = rest;
      request.restart({ endpoint: context.etcd.currentEndpoint, startKey, revision, limit });
    }
  }
}

/**
 * A resumed stream reports the latest revision and counts only its own keys, so this corrects both.
 */
function adjustResumedChunk(
  chunk: RangeStreamChunk,
  rest: RemainingRange,
  before: bigint,
): RangeStreamChunk {
  if (chunk.revision === undefined) return chunk;
  return { ...chunk, revision: rest.revision, count: chunk.count + before };
}

/**
 * Chooses how to read the rest: as a stream from the next member, or in pages if that member has no
 * RangeStream or a message exceeds the byte budget. Undefined if the list must fail.
 */
function chooseRecovery(
  error: unknown,
  isResumed: boolean,
  hasNextMember: boolean,
): 'stream' | 'pages' | undefined {
  if (isEtcdError(error, 'replyTooLarge')) return 'pages';
  if (isResumed && isStreamRefusal(error)) return 'pages';
  return isEtcdError(error, 'unavailable') && hasNextMember ? 'stream' : undefined;
}

function recordFailure(request: StreamRequest, error: unknown): void {
  if (isStreamRefusal(error)) request.refused(error);
  else request.failed(error);
}

/**
 * The unread part of the range; undefined if it is empty or unknown. Once a revision is `fixed`,
 * all later reads use it.
 */
async function findRemainingRange(
  context: ReadContext,
  range: RangeRequest,
  fixed: bigint | undefined,
  received: ReceivedPart,
): Promise<RemainingRange | undefined> {
  const { lastKey, keys } = received;
  const { limit = 0n, revision: pinned = 0n } = range;
  const known = fixed ?? pinned;
  if (lastKey === undefined) return { ...range, limit, revision: known };
  if (limit > 0n && BigInt(keys) >= limit) return undefined;

  const key = nextKey(lastKey);
  const part = { key: range.key, rangeEnd: key };
  const revision =
    known > 0n ? known : await findStreamRevision(context, part, received).catch(() => undefined);
  if (revision === undefined) return undefined;
  return { ...range, limit: limit > 0n ? limit - BigInt(keys) : 0n, key, revision };
}

const PAGE_SIZE = 1_000n;

/** The unread part of a range. */
type RemainingRange = RangeRequest & Required<Pick<RangeRequest, 'limit' | 'revision'>>;

/**
 * Not in upstream: yields the rest of a failed stream from pages. `before` counts the keys already
 * received.
 */
async function* readRestInPages(
  context: ReadContext,
  start: RemainingRange,
  request: StreamRequest,
  before: bigint,
): AsyncGenerator<RangeStreamChunk, void, undefined> {
  let [rest, size, keysBefore] = [start, PAGE_SIZE, before];
  for (;;) {
    const page = await readPage(context, rest, request, size);
    const { reply, limit } = page;
    checkPageAdvances(reply.kvs, rest.key);
    size = limit;
    const keys = BigInt(reply.kvs.length);
    const more = keys < reply.count;
    const revision = rest.revision === 0n ? reply.revision : rest.revision;

    // Take the last key first: the consumer empties the page.
    const last = reply.kvs.at(-1);
    const next = last === undefined ? rest : { ...rest, key: nextKey(last.key), revision };
    yield { ...reply, revision, count: reply.count + keysBefore, more };
    if (!more || keys === rest.limit) return;

    rest = { ...next, limit: rest.limit === 0n ? 0n : rest.limit - keys };
    keysBefore += keys;
  }
}

/**
 * Reads one page of the rest of a failed stream. Retries with fewer keys if the page exceeds the
 * byte budget. Also returns the size used.
 */
async function readPage(
  context: ReadContext,
  rest: RemainingRange,
  request: StreamRequest,
  size: bigint,
): Promise<{ readonly reply: RangeReply; readonly limit: bigint }> {
  const { currentEndpoint: endpoint } = context.etcd;
  const limit = rest.limit > 0n && rest.limit < size ? rest.limit : size;
  const { key: startKey, revision } = rest;
  request.restart({ operation: 'list', endpoint, startKey, revision, limit });
  try {
    const call = { signal: context.signal, onSent: request.onSent, onBytes: request.onBytes };
    const reply = await context.etcd.range({ ...rest, limit }, call);
    return { reply, limit };
  } catch (error) {
    const smaller = smallerLimit(error, limit);
    if (smaller === undefined) throw error;

    request.failed(error);
    return readPage(context, rest, request, smaller);
  }
}
