/** Chooses the size of a list's next page. Upstream doubles it (rule P1). */
import { AdaptivePages } from './adaptivePages';
import type { PageSizing } from './interfaces';
import { maxPageSize, nextPageSize } from './doublingPages';

/** The size of the page after one of this size. Asked only when the consumer wants that page. */
export type NextSize = (size: bigint) => bigint;

/** The list's running counts, read before each page is sized. */
interface Progress {
  readonly examined: number;
  readonly returned: number;
}

const same: NextSize = (size) => size;

function adaptive(limit: bigint, progress: Progress): NextSize {
  // Growth stops there, and a client's larger limit is kept: as with doubling.
  if (limit <= 0n || limit >= maxPageSize) return same;
  const pages = new AdaptivePages(Number(limit));
  return () => BigInt(pages.next({ keys: progress.examined, matched: progress.returned }));
}

/** `limit` is the client's, and the size of the first page whatever the sizing. */
export function nextSizeOf(sizing: PageSizing, limit: bigint, progress: Progress): NextSize {
  switch (sizing) {
    case 'doubling':
      return nextPageSize;
    case 'fixed':
      return same;
    case 'adaptive':
      return adaptive(limit, progress);
  }
}
