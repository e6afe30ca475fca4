/** Reads a range in growing pages until the consumer stops (rules P1 to P5). */
import { nextKey, prefixEnd, prefixStart } from '#common/cluster/bytes';
import { doublePageSize } from '#protocol/costs/doublingPages';
import type { ListChunk, ReadContext, ReadRange } from '../reads/chunks';
import { checkPageAdvances, smallerLimit } from '../reads/pageChecks';
import type { PageSizer } from '../reads/pageSizing';
import { listReadError } from '../reads/readErrors';
import { recordedRange, type RecordedReply } from '../reads/recordedRange';

export interface PageOptions {
  readonly recursive: boolean;
  /** Whether the request carried a continue token; a single key's read ignores it (rule N2). */
  readonly hadToken: boolean;
  /** Not in upstream: replaces doubling, to compare it with other page sizes. */
  readonly customSize?: PageSizer | undefined;
}

function readPage(
  context: ReadContext,
  { revision, limit, continueKey, end }: ReadRange,
  recursive: boolean,
): Promise<RecordedReply> {
  const { keyPrefix, keysOnly } = context;
  const shared = { revision, ...(keysOnly && { keysOnly }) };
  if (!recursive) return recordedRange(context, 'get', { key: keyPrefix, limit: 1n, ...shared });

  const key = continueKey ?? prefixStart(keyPrefix);
  const rangeEnd = end ?? prefixEnd(keyPrefix);
  return recordedRange(context, 'list', { key, rangeEnd, limit, ...shared });
}

/** The key at which the next page starts. It is a copy: a view would keep the whole page in memory. */
function keyAfterPage(kvs: RecordedReply['reply']['kvs']): Uint8Array | undefined {
  const last = kvs.at(-1);
  return last === undefined ? undefined : nextKey(last.key);
}

/**
 * Yields a range in pages of `start.limit` keys at first. They double up to 10,000 keys, unless
 * `customSize` sizes them. Reads each page only when the consumer asks for it, at the first page's
 * revision. If a page exceeds the byte budget, retries with fewer keys and keeps later pages that
 * small. The API server has no such budget.
 */
export async function* pagedChunks(
  context: ReadContext,
  start: ReadRange,
  { recursive, hadToken, customSize }: PageOptions,
): AsyncGenerator<ListChunk, void, undefined> {
  let range = start;
  let maxKeys: bigint | undefined;

  // Keys in earlier, shrunken pages. The API server's single page would count them.
  let keysBefore = 0n;
  for (;;) {
    await context.beforeRequest?.();
    let page: RecordedReply;
    try {
      page = await readPage(context, range, recursive);
    } catch (error) {
      const limit = recursive ? smallerLimit(error, range.limit) : undefined;
      if (limit !== undefined) {
        maxKeys = limit;
        range = { ...range, limit };
        continue;
      }

      throw await listReadError(context, error, range, hadToken);
    }

    const { reply, request } = page;
    checkPageAdvances(reply.kvs, range.continueKey);
    const keys = BigInt(reply.kvs.length);
    const hasMore = keys < reply.count;
    const count = reply.count + keysBefore;
    if (maxKeys !== undefined) keysBefore += keys;
    const revision = range.revision === 0n ? reply.revision : range.revision;

    // Take the continue key first: the consumer empties the page.
    const continueKey = keyAfterPage(reply.kvs) ?? range.continueKey;
    try {
      yield { kvs: reply.kvs, revision, count, hasMore, request };
    } finally {
      request.done();
    }

    if (!hasMore) return;

    // The list is still short. Double the page, so that rare matches need few requests (rule P1).
    const next = customSize === undefined ? doublePageSize(range.limit) : customSize(range.limit);
    const limit = maxKeys !== undefined && next > maxKeys ? maxKeys : next;
    range = { ...range, revision, continueKey, limit };
  }
}
