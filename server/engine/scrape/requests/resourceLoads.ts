/** Joins all that API servers count about the lists of each resource. */
import { qualifiedName } from '#common/cluster/groupResource';
import { apiRequests, type ApiRequests } from './apiRequests';
import { LIST_ROLES } from '../names/families';
import {
  byResource,
  cacheLists,
  countersOf,
  CounterTally,
  etcdLists,
  type CacheLists,
  type CounterSum,
  type EtcdLists,
} from './listCounts';
import type { ServerScrape } from '../model';
import {
  clientsAtCache,
  clientsAtEtcd,
  minus,
  ownReads,
  SERVER_LEASES,
  type OwnEvidence,
  type ServerOwnReads,
} from './ownReads';
import { nameResolver, type NameResolver } from '../names/resourceNames';
import type { MetricRole } from '../names/metricRole';

export interface Split<T> {
  /** All lists as counted, under the name that the counters have. */
  readonly all: T;
  /** The lists without the server's own reads. */
  readonly clients: T;
}

export interface ResourceLoad {
  /** `PLURAL.GROUP`. */
  readonly resource: string;
  readonly api: ApiRequests;
  /** Undefined if nothing was read from etcd. */
  readonly etcd: Split<EtcdLists> | undefined;
  readonly cache: Split<CacheLists> | undefined;
  readonly own: ServerOwnReads;
  /** Whether the scrape shows that the resource has a watch cache. */
  readonly isCached: boolean;
  /** Whether the scrape has the storage layer's list counters, of any resource. */
  readonly hasListCounters: boolean;
  /** For each source, whether a missing count of fetched objects means 0 rather than unknown. */
  readonly counts: { readonly etcd: boolean; readonly cache: boolean };
  /** Objects stored now. */
  readonly stored: CounterSum;
}

export function resourceLoads(servers: readonly ServerScrape[]): ResourceLoad[] {
  const resolve = nameResolver(servers);
  const tallies = new Map(byResource(countersOf(servers), (one) => resolve(qualifiedName(one))));
  const atEtcd = byName(etcdLists(servers).filter(readsEtcd), resolve);
  const atCache = byName(cacheLists(servers).filter(readsCache), resolve);
  const objects = storedCounts(servers, resolve);
  const present = presentRoles(servers);
  const counts = countedStorages(servers);
  const estimatesSizes = servers.some(
    ({ dialect, gates }) => dialect === 'group' && gates.get('SizeBasedListCostEstimate') !== false,
  );
  const hasListCounters = countsLists(present);
  return [...new Set([...tallies.keys(), ...atEtcd.keys(), ...atCache.keys()])].map((resource) => {
    const tally = tallies.get(resource) ?? new CounterTally([]);
    const stored = objects.get(resource);
    const api = apiRequests(tally, present);

    // A check with the status `error` may have read nothing.
    const checks = tally.sum('cacheChecks', ({ status }) => status !== 'error') ?? 0;
    const cached = atCache.get(resource);
    const cache = cached && {
      all: cached,
      clients: withScope(clientsAtCache(cached, checks, stored), api, stored),
    };
    const isCached =
      cache !== undefined || CACHE_ROLES.some((role) => tally.sum(role) !== undefined);
    const evidence: OwnEvidence = {
      checks,
      failedChecks: tally.sum('cacheChecks', ({ status }) => status === 'failure') ?? 0,
      fills: tally.sum('cacheFills') ?? 0,
      stored,
      uncachedLists: minus(api.lists, cache?.clients.lists ?? 0),
      countsSizeEstimates: estimatesSizes && isCached,
    };
    const read = atEtcd.get(resource);
    const own = ownReads(read, evidence);
    const etcd = read && {
      all: read,
      clients: withScope(clientsAtEtcd(read, own, evidence), api, stored),
    };
    return { resource, api, etcd, cache, own, isCached, hasListCounters, counts, stored };
  });
}

/**
 * Sets `hasNamespace` if lists of one namespace must have fetched most of the objects. Storage counts
 * no scopes, but a list of all namespaces fetches at most all stored objects.
 */
function withScope<T extends EtcdLists | CacheLists>(
  clients: T,
  api: ApiRequests,
  stored = Infinity,
): T {
  const { lists = 0, namespaceLists = 0 } = api;
  const others = lists - namespaceLists;

  // The other lists fetch at most `others * stored` objects, which must be less than half.
  const hasNamespace =
    namespaceLists > 0 && (others === 0 || 2 * others * stored < (clients.fetched ?? 0));
  return hasNamespace ? { ...clients, hasNamespace } : clients;
}

/** Whether the scrapes would show the objects that lists fetch from etcd, and from the watch cache. */
function countedStorages(servers: readonly ServerScrape[]): ResourceLoad['counts'] {
  // A scrape with the metrics of Go's runtime is taken to be whole.
  const isWhole = servers.some(({ lastGcAt }) => lastGcAt !== undefined);
  const all = countersOf(servers);
  const has = (name: string): boolean =>
    all.some(({ role, storage }) => role === 'fetched' && storage === name);
  return {
    etcd: isWhole || has('etcd'),
    cache: isWhole || has('watchcache') || all.some(({ role }) => role === 'cacheFetched'),
  };
}

export const presentRoles = (servers: readonly ServerScrape[]): Set<MetricRole> =>
  new Set(countersOf(servers).map(({ role }) => role));

const CACHE_ROLES: readonly MetricRole[] = [
  'cacheFills',
  'cacheChecks',
  'initialEvents',
  'cacheLists',
];

const STORAGE_ROLES: readonly MetricRole[] = [...LIST_ROLES, 'cacheLists', 'cacheFetched'];

export const countsLists = (present: ReadonlySet<MetricRole>): boolean =>
  STORAGE_ROLES.some((role) => present.has(role));

/** Indexes rows by resolved name. If servers of two versions name one resource differently, the second name stays. */
function byName<T extends { readonly resource: string }>(
  rows: readonly T[],
  resolve: NameResolver,
): Map<string, T> {
  const named = new Map(rows.map((row) => [row.resource, row]));
  for (const row of rows) {
    const name = resolve(row.resource);
    if (named.has(name)) continue;

    named.delete(row.resource);
    named.set(name, row);
  }

  return named;
}

/** The stored objects of each resource. With several servers, the largest count wins. */
function storedCounts(
  servers: readonly ServerScrape[],
  resolve: NameResolver,
): Map<string, number> {
  const all = servers.flatMap(({ stored }) => [...stored]);
  all.sort(([, a], [, b]) => a.keys - b.keys);
  return new Map(all.map(([name, { keys }]) => [resolve(name), keys]));
}

/** Whether the lists read anything. If requests are counted, lists without any read nothing. */
function readsEtcd({ lists, fetched, evaluated, returned, requests }: EtcdLists): boolean {
  return isAnyPositive(requests ?? lists, fetched, evaluated, returned);
}

const readsCache = ({ lists, fetched, returned, consistent }: CacheLists): boolean =>
  isAnyPositive(lists, fetched, returned, consistent);

export const isAnyPositive = (...counts: readonly CounterSum[]): boolean =>
  counts.some((count) => (count ?? 0) > 0);

/**
 * Estimates the number of API servers. Each API server lists the leases of all of them every 10
 * seconds. Undefined if that is not counted.
 */
export function countRunningServers(loads: readonly ResourceLoad[]): number | undefined {
  const { returned, lists } =
    loads.find(({ resource }) => resource === SERVER_LEASES)?.etcd?.all ?? {};
  return returned && lists ? Math.round(returned / lists) : undefined;
}
