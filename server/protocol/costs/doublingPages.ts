/**
 * Upstream's page sizes (rule P1). The limit counts matches, but etcd cannot apply a selector. With
 * fixed pages, a selector that drops most keys would need hundreds of requests to fill one list.
 * Doubling the page each time the list is still short needs only a few.
 */

/** Doubling stops here, to bound one reply. A larger limit is kept. Upstream: `maxLimit`. */
export const MAX_PAGE_SIZE = 10_000n;

export function doublePageSize(limit: bigint): bigint {
  if (limit >= MAX_PAGE_SIZE) return limit;

  const doubled = limit * 2n;
  return doubled > MAX_PAGE_SIZE ? MAX_PAGE_SIZE : doubled;
}

/** Whether a page is larger than the one before it. */
export const pagesGrow = (pages: readonly { readonly limit: number | bigint }[]): boolean =>
  pages.some(({ limit }, i) => limit > (pages[i - 1]?.limit ?? limit));

/** `MAX_PAGE_SIZE` and `doublePageSize` for estimates and charts, which count in numbers. */
export const MAX_PAGE_KEYS = Number(MAX_PAGE_SIZE);
export const nextPageKeys = (keys: number): number => Number(doublePageSize(BigInt(keys)));
