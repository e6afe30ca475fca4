/** Checks a predicted list from the watch cache against the API server's own counters. */
import { cellText } from '../../common/text/escape';
import { counted } from '../../common/text/numbers';
import type { CacheLists } from '../../metrics/scrape/listCounts';
import type { Scrape } from '../../metrics/scrape/model';
import { resourceLoads } from '../../metrics/scrape/resourceLoads';
import type { ExplainRequest, ServerFacts } from '../explain/explainRequest';
import { resourceOf } from '../explain/parseRequest';
import { originName, type Origin } from './origin';

export interface CountedLists {
  readonly origin: Origin;
  /** By `PLURAL.GROUP`. Only resources that clients listed from etcd. */
  readonly fromEtcd: ReadonlyMap<string, ResourceLists>;
}

interface ResourceLists {
  readonly fetched: number;
  readonly fromCache: number;
  /** Those without a resourceVersion, less the ones that fell back to etcd. */
  readonly consistentFromCache: number;
}

/** Not every version counts how often a cache was filled, which takes a pass over the objects. */
const MAX_OWN_PASSES = 2;

/** Leaves out the server's own reads, such as the checks of its cache. */
export function countedLists({ servers }: Scrape, origin: Origin): CountedLists {
  const fromEtcd = new Map<string, ResourceLists>();
  const ownPasses = MAX_OWN_PASSES * servers.length;
  for (const { resource, etcd, cache, stored = 0 } of resourceLoads(servers)) {
    const { fetched = 0, lists = 0 } = { ...etcd?.clients };
    if (lists <= ownPasses || fetched <= ownPasses * stored) continue;
    fromEtcd.set(resource, { fetched, ...servedBy(cache?.clients) });
  }
  return { origin, fromEtcd };
}

function servedBy(cache: Partial<CacheLists> = {}): Omit<ResourceLists, 'fetched'> {
  const { lists = 0, consistent = 0, fellBack = 0 } = cache;
  return { fromCache: lists, consistentFromCache: consistent - fellBack };
}

/**
 * For a list that we predict from the cache. Counters do not say which lists read etcd, so they
 * contradict us only if the cache has served no list of this kind.
 */
export function contradictionOf(asked: ExplainRequest, facts: ServerFacts): string | undefined {
  const { name } = resourceOf(asked);
  const lists = facts.counted?.fromEtcd.get(name);
  if (facts.counted === undefined || lists === undefined || asked.named) return undefined;
  const isConsistent = asked.resourceVersion === '' && asked.from.kind === 'beginning';
  if ((isConsistent ? lists.consistentFromCache : lists.fromCache) > 0) return undefined;
  const cause = isConsistent
    ? 'etcd may be older than 3.4.31 or 3.5.13, or the cache may be off'
    : 'The cache may be off';
  return `The counters of ${originName(facts.counted.origin)} contradict this for ${cellText(name)}: lists fetched ${counted(lists.fetched, 'object')} from etcd, and the watch cache served no such list. ${cause}.`;
}
