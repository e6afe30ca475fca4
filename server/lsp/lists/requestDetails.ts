/** Derives the details of requests from their updates, which the panel gets only in batches. */
import type { RequestDetails } from '#protocol/model';
import type { RequestRecord } from '#engine/store/interfaces';

/** Call the result with every update of a list's requests, in order. */
export function trackRequestDetails(): (record: RequestRecord) => RequestDetails | undefined {
  let last: RequestRecord | undefined;
  let chunkSizes: { keys: number; matched: number }[] = [];
  return (record) => {
    const before = last?.n === record.n ? last : undefined;
    last = record;
    if (record.chunks === undefined) return undefined;
    if (before === undefined) chunkSizes = [];
    const keys = record.keys - (before?.keys ?? 0);
    if (keys > 0) chunkSizes.push({ keys, matched: 0 });
    const chunk = chunkSizes.at(-1);
    if (chunk) chunk.matched += record.matched - (before?.matched ?? 0);
    return { chunkSizes };
  };
}
