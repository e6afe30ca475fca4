/** Checks a predicted list from the watch cache against the API server's own counters. */
import { cellText } from '../../common/text/escape';
import { counted } from '../../common/text/numbers';
import { cacheLists, etcdLists } from '../../metrics/scrape/listCounts';
import type { Scrape } from '../../metrics/scrape/model';
import type { ExplainRequest, ServerFacts } from '../explain/explainRequest';
import { resourceOf } from '../explain/parseRequest';
import { originName, type Origin } from './origin';

export interface CountedLists {
  readonly origin: Origin;
  /** By `PLURAL.GROUP`. Only resources whose lists read more of etcd than it takes to fill a cache. */
  readonly fromEtcd: ReadonlyMap<string, ResourceLists>;
}

interface ResourceLists {
  readonly fetched: number;
  readonly fromCache: number;
  /** Those without a resourceVersion, less the ones that fell back to etcd. */
  readonly consistentFromCache: number;
}

/** A cache fills with one pass over the objects, and with another after it lost its watch. */
const MAX_OWN_PASSES = 2;

export function countedLists({ servers, stored }: Scrape, origin: Origin): CountedLists {
  const cached = new Map(cacheLists(servers).map((row) => [row.resource, row]));
  const fromEtcd = new Map<string, ResourceLists>();
  for (const { resource, fetched = 0, lists = 0 } of etcdLists(servers)) {
    const ownPasses = MAX_OWN_PASSES * servers.length;
    if (lists <= ownPasses || fetched <= ownPasses * (stored.get(resource)?.keys ?? 0)) continue;
    // Before Kubernetes 1.34, some of the cache's counters name the prefix.
    const rows = [resource, resourceOf({ resource }).path].flatMap(
      (name) => cached.get(name) ?? [],
    );
    const sum = (name: 'lists' | 'consistent' | 'fellBack'): number =>
      rows.reduce((all, row) => all + (row[name] ?? 0), 0);
    const consistentFromCache = sum('consistent') - sum('fellBack');
    fromEtcd.set(resource, { fetched, fromCache: sum('lists'), consistentFromCache });
  }
  return { origin, fromEtcd };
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
