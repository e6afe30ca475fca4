/** The lists that an API server's own counters show as read from etcd. */
import type { Scrape } from '#engine/scrape/model';
import { resourceLoads } from '#engine/scrape/requests/resourceLoads';
import type { FactOrigin } from './origin';

export interface CountedLists {
  readonly origin: FactOrigin;
  /** Lists by `PLURAL.GROUP`, only of resources that clients listed from etcd. */
  readonly fromEtcd: ReadonlyMap<string, ResourceLists>;
}

interface ResourceLists {
  readonly lists: number;
  readonly fetched: number;
  readonly fromCache: number;
  /** Reads without a resourceVersion that did not fall back to etcd. Since 1.38 also gets. */
  readonly consistentFromCache: number;
}

/** Not every version counts how often a cache was filled, which takes a pass over the objects. */
const MAX_OWN_PASSES = 2;

/** Finds the resources that clients list from etcd. Leaves out the server's own reads, such as checks of its cache. */
export function countedLists({ servers }: Scrape, origin: FactOrigin): CountedLists {
  const fromEtcd = new Map<string, ResourceLists>();
  const ownPasses = MAX_OWN_PASSES * servers.length;
  for (const { resource, etcd, cache, stored = 0 } of resourceLoads(servers)) {
    const { fetched = 0, lists = 0 } = { ...etcd?.clients };

    // So few lists or keys may all come from filling the cache, and prove nothing about clients.
    if (lists <= ownPasses || fetched <= ownPasses * stored) continue;

    const { lists: fromCache = 0, consistent = 0, fellBack = 0 } = { ...cache?.clients };
    fromEtcd.set(resource, {
      lists,
      fetched,
      fromCache,
      consistentFromCache: consistent - fellBack,
    });
  }

  return { origin, fromEtcd };
}
