/**
 * For every page, etcd counts all remaining keys, so its work grows with the square of the keys.
 * 300,000 keys cost it 15 s of CPU in pages of 500, 1.5 s in pages of 10,000, and 0.8 s as one stream.
 */
import { sum } from '#common/collections/sum';
import type { Receipt } from '#engine/store/interfaces';

const MAX_QUIET_COUNTED_KEYS = 10_000_000;
/** A suggested page stays below this, and below half the byte budget: later values may be larger. */
const MAX_PAGE_BYTES = 16 * 1024 * 1024;
const PAGE_SIZES = [10_000, 5000, 2000, 1000, 500, 200];

export interface CostlyWalk {
  readonly kind: 'costlyWalk';
  /** Estimated, for all pages. */
  readonly counted: number;
  /** Undefined if no larger page fits. */
  readonly pageSize: number | undefined;
  /** etcd has streamed a page, so it can send all keys in small messages. */
  readonly canStream: boolean;
}

/**
 * Estimates from the first page's receipt how many keys etcd will count if the client reads all
 * pages, and suggests a larger page. Undefined if that is cheap.
 */
export function findCostlyWalk(
  { requests, total }: Receipt,
  limit: bigint,
  byteBudget: number,
): CostlyWalk | undefined {
  const first = requests.find(
    ({ count, endKey, sample }) => count !== undefined && endKey !== undefined && !sample,
  );
  if (first === undefined || total.continueToken === '') return undefined;

  const pages = Number(first.count) / total.examined;

  // Each page counts only the remaining keys, so on average half as many as the first.
  const counted = Math.round(((total.counted ?? 0) * (pages + 1)) / 2);
  if (counted <= MAX_QUIET_COUNTED_KEYS) return undefined;

  const bytesPerKey = sum(requests.map(({ bytes }) => bytes)) / total.fetched;
  const maxBytes = Math.min(MAX_PAGE_BYTES, byteBudget > 0 ? byteBudget / 2 : Infinity);
  const pageSize = PAGE_SIZES.find((size) => size > limit && size * bytesPerKey <= maxBytes);
  return { kind: 'costlyWalk', counted, pageSize, canStream: total.streamed };
}
