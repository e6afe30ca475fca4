/**
 * Watches that began by reading etcd. Without a watch cache, a watch without a resourceVersion reads
 * the whole range first. That counts as requests to etcd, but not as a list or as fetched objects.
 */
import type { ResourceLoad } from '../../metrics/scrape/resourceLoads';

export interface WatchReads {
  /** Over all namespaces. An upper bound unless `isCertain`. */
  readonly watches: number;
  /** If each read as many objects as there are now. */
  readonly keys: number;
  /** No list dropped an object, so no list needed a second request. */
  readonly isCertain: boolean;
}

export function watchReads({ api, etcd, isCached, stored }: ResourceLoad): WatchReads | undefined {
  if (isCached || etcd === undefined || !stored) return undefined;
  const { requests = 0, lists = 0, evaluated, returned } = etcd.clients;
  const pages = Math.ceil(stored / 10_000);
  const watches = Math.min(api.clusterWatches ?? 0, Math.floor((requests - lists) / pages));
  if (watches <= 0) return undefined;
  const isCertain = evaluated === returned && api.watches === api.clusterWatches;
  return { watches, keys: watches * stored, isCertain };
}
