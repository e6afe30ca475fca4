/** Judges the numbers of a resource. */
import type { CacheLists, EtcdLists } from '#engine/scrape/requests/listCounts';

/** Fetched per returned object from which a selector counts as wasteful. */
export const MANY_FETCHED = 10;
/** Requests per list from which page doubling is assumed. */
export const MANY_PAGES = 2;
/** Fetched per tested object from which pages count as too large. */
export const MANY_UNREAD = 2;
/** With fewer fetched objects, ratios say little. */
export const FEW_FETCHED = 1000;
/** Share of failed requests above which the report mentions them. */
export const MANY_FAILED = 0.01;
/** Share of consistent reads that may fall back to etcd before the report says so. */
export const MANY_FELL_BACK = 0.01;

export type EtcdListVerdict =
  /** Most objects are dropped, page after page. */
  | 'spiral'
  /** Most objects are dropped, in about one request per list. */
  | 'scan'
  /** Many fetched objects are never evaluated. */
  | 'overread'
  | 'fine'
  /** Too few objects to judge. */
  | 'little'
  /** A needed counter is missing. */
  | 'unknown';

export type CacheVerdict = 'fallbacks' | 'filtered' | 'fine' | 'unknown';

/** Divides `from` by `to`. Infinite when `to` is 0; undefined when one is unknown or both are 0. */
export function ratio(from: number | undefined, to: number | undefined): number | undefined {
  if (from === undefined || to === undefined || (from === 0 && to === 0)) return undefined;
  return to === 0 ? Infinity : from / to;
}

export function etcdListVerdict(of: EtcdLists): EtcdListVerdict {
  const { fetched, evaluated, returned, requests, lists } = of;
  if (fetched === undefined || returned === undefined) return 'unknown';
  if (fetched < FEW_FETCHED) return 'little';

  const perList = ratio(requests, lists);
  if ((ratio(fetched, returned) ?? 0) >= MANY_FETCHED) {
    return perList !== undefined && perList >= MANY_PAGES ? 'spiral' : 'scan';
  }

  // At least the returned objects were evaluated.
  if ((ratio(fetched, evaluated ?? returned) ?? 0) < MANY_UNREAD) return 'fine';
  return evaluated === undefined ? 'unknown' : 'overread';
}

export const isWasteful = (verdict: EtcdListVerdict): verdict is 'spiral' | 'scan' | 'overread' =>
  verdict === 'spiral' || verdict === 'scan' || verdict === 'overread';

export function cacheVerdict(of: CacheLists): CacheVerdict {
  const { lists, fetched, returned, consistent, fellBack } = of;
  if ((fellBack ?? 0) > (consistent ?? 0) * MANY_FELL_BACK) return 'fallbacks';

  if (fetched === undefined || returned === undefined) {
    // Gets are consistent reads too, and scan nothing.
    const hasOnlyGets = consistent !== undefined && !(lists ?? fetched ?? returned);
    return hasOnlyGets ? 'fine' : 'unknown';
  }

  if (fetched >= FEW_FETCHED && (ratio(fetched, returned) ?? 0) >= MANY_FETCHED) return 'filtered';
  return 'fine';
}
