/** Sums the counters of API servers by resource. Missing counters stay undefined. */
import { qualifiedName } from '#common/cluster/groupResource';
import { sum } from '#common/collections/sum';
import { LIST_ROLES, type Counter } from '../names/families';
import type { ServerScrape } from '../model';
import { isBuiltInGroup, pluralOfPrefix } from '../names/resourceNames';
import type { MetricRole } from '../names/metricRole';

export type CounterSum = number | undefined;

/** Lists of one resource that etcd served. */
export interface EtcdLists {
  readonly resource: string;
  /** The number of lists, without the reads of etcd's revision that some versions count too. */
  readonly lists: CounterSum;
  readonly fetched: CounterSum;
  readonly evaluated: CounterSum;
  readonly returned: CounterSum;
  /** Requests to etcd: pages and streams. */
  readonly requests: CounterSum;
  readonly failedRequests: CounterSum;
  readonly requestSeconds: CounterSum;
  /** Duration of the lists, including decoding; 1.37 and newer. */
  readonly listSeconds: CounterSum;
  /** Streamed lists, counted only by servers of 1.37 and newer. */
  readonly streamed: CounterSum;
  readonly timedLists: CounterSum;
  readonly decodeErrors: CounterSum;
  /** Bytes of the fetched objects, assuming the average stored size; 1.34 and newer. */
  readonly fetchedBytes: CounterSum;
  /** Lists within one namespace fetched most of the objects. */
  readonly hasNamespace?: boolean;
}

/** Lists of one resource that a watch cache served. */
export interface CacheLists {
  /** A prefix such as `/pods`, if a server up to 1.33 reports only that. */
  readonly resource: string;
  readonly lists: CounterSum;
  readonly fetched: CounterSum;
  readonly returned: CounterSum;
  /** The part of `lists` that an index served. */
  readonly indexed: CounterSum;
  /** Consistent reads, since 1.38 also gets: all, those passed on to etcd, and failed ones. */
  readonly consistent: CounterSum;
  readonly fellBack: CounterSum;
  readonly failed: CounterSum;
  /** Lists within one namespace fetched most of the objects. */
  readonly hasNamespace?: boolean;
}

/** Operations of a list; a watch starts with them, too. */
const LIST_OPERATIONS: ReadonlySet<string> = new Set(['list', 'listStream']);

type Want = (counter: Counter) => boolean;

export class CounterTally {
  constructor(private readonly counters: readonly Counter[]) {}

  sum(role: MetricRole, wants: Want = () => true): CounterSum {
    const found = this.counters.filter((counter) => counter.role === role && wants(counter));
    return found.length === 0 ? undefined : sum(found.map(({ value }) => value));
  }

  /** Like `sum`, but 0 if the metric exists and no counter matches. */
  part(role: MetricRole, wants: Want): CounterSum {
    return this.sum(role) === undefined ? undefined : (this.sum(role, wants) ?? 0);
  }
}

export function etcdLists(servers: readonly ServerScrape[]): EtcdLists[] {
  const sizes = averageSizes(servers);
  return byResource(servers.flatMap(withoutRevisionReads).filter(isOfEtcd)).map(
    ([resource, tally]) => ({
      resource,
      lists: tally.sum('lists'),
      fetched: tally.sum('fetched'),
      evaluated: tally.sum('evaluated'),
      returned: tally.sum('returned'),
      requests: tally.sum('requests') ?? tally.sum('requestCount'),
      failedRequests: tally.sum('requestErrors'),
      requestSeconds: tally.sum('requestSeconds'),
      listSeconds: tally.sum('listSeconds'),
      streamed: tally.part('listCount', ({ streamed }) => streamed === 'true'),
      timedLists: tally.sum('listCount'),
      decodeErrors: tally.sum('decodeErrors'),
      fetchedBytes: product(tally.sum('fetched'), sizes.get(resource)),
    }),
  );
}

const product = (a: CounterSum, b: CounterSum): CounterSum =>
  a === undefined || b === undefined ? undefined : Math.round(a * b);

/** Bytes of an object, by resource, where a server knows them. */
function averageSizes(servers: readonly ServerScrape[]): Map<string, number> {
  const sums = new Map<string, { keys: number; bytes: number }>();
  for (const [resource, { keys, bytes }] of servers.flatMap(({ stored }) => [...stored])) {
    if (bytes === undefined || keys === 0) continue;

    const known = sums.get(resource) ?? { keys: 0, bytes: 0 };
    sums.set(resource, { keys: known.keys + keys, bytes: known.bytes + bytes });
  }

  return new Map([...sums].map(([resource, { keys, bytes }]) => [resource, bytes / keys]));
}

function isOfEtcd({ role, storage, operation }: Counter): boolean {
  if (LIST_ROLES.has(role)) return storage === 'etcd';
  if (role.startsWith('request')) return LIST_OPERATIONS.has(operation);
  return role === 'listSeconds' || role === 'listCount' || role === 'decodeErrors';
}

/** Totals the lists that the watch cache answered, by resource. */
export function cacheLists(servers: readonly ServerScrape[]): CacheLists[] {
  const ofCache = servers.flatMap((server) => {
    const counters = countersOf([server]).filter(isOfCache);

    // 1.37 counts each list under an old and a new name; the new one is used.
    const hasNew = counters.some(({ role }) => role === 'lists');
    return hasNew ? counters.filter(({ role }) => !OLD_CACHE_ROLES.has(role)) : counters;
  });
  return byResource(ofCache).map(([resource, tally]) => {
    const either = (name: MetricRole, old: MetricRole, wants?: Want): CounterSum =>
      added(tally.sum(name, wants), tally.sum(old, wants));
    const lists = either('lists', 'cacheLists');
    const indexed = either('lists', 'cacheLists', ({ index }) => index !== '');
    return {
      resource,
      lists,
      fetched: either('fetched', 'cacheFetched'),
      returned: either('returned', 'cacheReturned'),
      indexed: lists === undefined ? undefined : (indexed ?? 0),
      consistent: tally.sum('consistentReads'),
      fellBack: tally.part('consistentReads', ({ fallback }) => fallback === 'true'),
      failed: tally.part('consistentReads', ({ success }) => success === 'false'),
    };
  });
}

const OLD_CACHE_ROLES: ReadonlySet<MetricRole> = new Set([
  'cacheLists',
  'cacheFetched',
  'cacheReturned',
]);

function isOfCache({ role, storage }: Counter): boolean {
  return OLD_CACHE_ROLES.has(role) || role === 'consistentReads' || storage === 'watchcache';
}

export function added(a: CounterSum, b: CounterSum): CounterSum {
  return a === undefined ? b : a + (b ?? 0);
}

export const countersOf = (servers: readonly ServerScrape[]): Counter[] =>
  servers.flatMap(({ counters }) => [...counters.values()]);

export function byResource(
  counters: readonly Counter[],
  nameOf: (counter: Counter) => string = qualifiedName,
): [string, CounterTally][] {
  const named = counters.filter(({ resource }) => resource !== '');
  return [...Map.groupBy(named, nameOf)].map(([name, own]) => [name, new CounterTally(own)]);
}

// Before 1.37 the API server counts a list for each consistent read from its watch cache: the read of
// etcd's current revision, which fetches no object. Upstream: `GetCurrentResourceVersion` in
// `pkg/storage/etcd3/store.go`, until 1.32 `GetCurrentResourceVersionFromStorage` in `pkg/storage/util.go`.

/** The server's counters, with only the lists that read objects from etcd. */
function withoutRevisionReads(server: ServerScrape): Counter[] {
  const counters = countersOf([server]);
  if (server.dialect === 'storage') return counters;

  const reads = new Map<string, number>();
  for (const read of counters.filter(({ role }) => role === 'consistentReads')) {
    for (const key of keysOfRead(read)) reads.set(key, (reads.get(key) ?? 0) + read.value);
  }

  return counters.map((counter) => {
    if (counter.role !== 'lists') return counter;

    const rest = counter.value - sum(keysOfLists(counter).map((key) => reads.get(key) ?? 0));

    // A scrape can be cut or put together from several: then the counts do not fit.
    return rest < 0 ? counter : { ...counter, value: rest };
  });
}

/** The keys that match a consistent read to its lists. Up to 1.33 it counts under a prefix, such as `/deployments`. */
function keysOfRead({ group, resource }: Counter): string[] {
  if (!resource.startsWith('/')) return [`resource ${group}/${resource}`];

  const prefix = resource.slice(1);
  return [`prefix ${prefix}`, `built-in ${pluralOfPrefix(prefix)}`];
}

/** The keys under which `keysOfRead` counts the reads of this resource. */
function keysOfLists({ group, resource }: Counter): string[] {
  const keys = [`resource ${group}/${resource}`, `prefix ${group}/${resource}`];
  return isBuiltInGroup(group) ? [...keys, `built-in ${resource}`] : keys;
}
