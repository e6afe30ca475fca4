/** Measures the cost of a resource's lists with the API server's own counters. */
import { ScrapeError } from '#engine/scrape/errors';
import { increases } from '#engine/scrape/increases';
import type { CacheLists, EtcdLists } from '#engine/scrape/requests/listCounts';
import type { Scrape } from '#engine/scrape/model';
import { readScrape, type ReadScrape } from '#engine/scrape/read/readScrape';
import { resourceLoads, type ResourceLoad } from '#engine/scrape/requests/resourceLoads';
import { nameResolver } from '#engine/scrape/names/resourceNames';
import type { ListTarget } from '#engine/lists/targets/target';
import type { ServerCounts } from '#protocol/costs/served';
import { ClusterError, isForbidden } from './client/errors';
import type { GetPath } from './client/kubectl';

export interface CounterIncreases {
  /** Undefined where no list of the resource read etcd. */
  readonly etcd: EtcdLists | undefined;
  readonly cache: CacheLists | undefined;
  /** Lists of other clients that are counted too. */
  readonly otherLists: number;
}

export interface UnreadCounters {
  readonly unknown: string;
}

const SEVERAL_SERVERS: UnreadCounters = {
  unknown: 'several API servers answered, and each has its own counters',
};

/** For a list of an aggregated API server, or of a resource that is not stored. */
const NOT_COUNTED: UnreadCounters = {
  unknown:
    'no counter of the API server shows this list: the resource may be served elsewhere or counted under another name',
};

const NO_COST: CounterIncreases = { etcd: undefined, cache: undefined, otherLists: 0 };

/** Wraps `get` so that all requests keep the connection of the first, since each API server has its own counters. */
export function onOneServer(get: GetPath): GetPath {
  let requests = 0;
  return (path, options) => {
    requests++;
    return get(path, requests === 1 ? options : { ...options, connection: 0 });
  };
}

/**
 * Starts measuring what lists cost, by reading the API server's counters. The result reads them again,
 * and takes the number of lists that were sent. A user who may not read the metrics gets an unknown
 * cost.
 */
export async function startCounting(
  get: GetPath,
  target: ListTarget,
  options: ReadScrape,
): Promise<(lists: number) => Promise<CounterIncreases | UnreadCounters>> {
  const before = await tryScrape(get, options);
  return async (lists) => {
    if ('unknown' in before) return before;

    const after = await tryScrape(get, options);
    return 'unknown' in after ? after : serverCost(before, after, target, lists);
  };
}

async function tryScrape(get: GetPath, options: ReadScrape): Promise<Scrape | UnreadCounters> {
  try {
    return await readScrape('/metrics', get('/metrics'), options);
  } catch (error) {
    options.signal.throwIfAborted();
    if (!(error instanceof ClusterError || error instanceof ScrapeError)) throw error;
    return { unknown: isForbidden(error) ? 'this user may not read /metrics' : error.message };
  }
}

function serverCost(
  before: Scrape,
  after: Scrape,
  { name, path }: ListTarget,
  lists: number,
): CounterIncreases | UnreadCounters {
  if (before.servers[0]?.startedAt !== after.servers[0]?.startedAt) return SEVERAL_SERVERS;

  const { servers } = increases(before.servers, after.servers, undefined);
  const resolve = nameResolver(servers);
  const loads = resourceLoads(servers);

  // A resource can be stored under the name of another, as both groups of Events are.
  const load = [name, path]
    .map((each) => loads.find((one) => one.resource === resolve(each) && isRead(one)))
    .find((one) => one !== undefined);
  if (load === undefined) return lists > 0 ? NOT_COUNTED : NO_COST;

  const cost = clientCost(load);
  const countedLists = (cost.etcd?.lists ?? 0) + (cost.cache?.lists ?? 0);

  // If the counters show fewer lists than we sent, they did not count ours.
  return countedLists < lists ? NOT_COUNTED : { ...cost, otherLists: countedLists - lists };
}

const isRead = ({ etcd, cache }: ResourceLoad): boolean => (etcd ?? cache) !== undefined;

/** The clients' cost, without a cache check that ran at the same time. */
function clientCost({ etcd, cache, own }: ResourceLoad): Omit<CounterIncreases, 'otherLists'> {
  const isOnlyCheck = own.checks > 0 && cache?.clients.lists === 0;
  return {
    etcd: own.isAll || etcd === undefined ? undefined : withPointReads(etcd.clients),
    cache: isOnlyCheck ? undefined : cache?.clients,
  };
}

/** Adds the requests for lists of one name. Each reads one key (rule N2), which the server counts as a get. */
function withPointReads(etcd: EtcdLists): EtcdLists {
  const { lists = 0, fetched = 0, requests = 0 } = etcd;
  return requests < lists && fetched <= lists ? { ...etcd, requests: lists } : etcd;
}

export function toServerCounts({ etcd, cache, otherLists }: CounterIncreases): ServerCounts {
  return {
    ...(etcd && {
      etcd: omitUndefined({
        requests: etcd.requests,
        fetched: etcd.fetched,
        evaluated: etcd.evaluated,
        returned: etcd.returned,
      }),
    }),
    ...(cache && {
      watchCache: omitUndefined({ evaluated: cache.fetched, returned: cache.returned }),
    }),
    otherLists,
  };
}

function omitUndefined(
  figures: Readonly<Record<string, number | undefined>>,
): Record<string, number> {
  return Object.fromEntries(
    Object.entries(figures).flatMap(([name, count]) =>
      count === undefined ? [] : [[name, count]],
    ),
  );
}
