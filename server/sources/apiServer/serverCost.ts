/** What the API server's own counters say that lists of one resource cost. */
import type { Scrape } from '../../metrics/scrape/model';
import { readScrape, type ReadScrape } from '../../metrics/scrape/readScrape';
import { metricsReport, type CacheRow, type EtcdRow } from '../../metrics/scrape/report';
import { ScrapeError } from '../../metrics/scrape/scrapeReader';
import type { ListTarget } from '../../lists/targets/target';
import { ClusterError, StatusError } from './client/errors';
import type { GetPath } from './client/kubectl';

export interface ServerCost {
  /** Undefined where no list of the resource read etcd. */
  readonly etcd: EtcdRow | undefined;
  readonly cache: CacheRow | undefined;
  /** Lists of other clients that are counted too. */
  readonly otherLists: number;
}

export interface UnknownCost {
  /** The reason. */
  readonly unknown: string;
}

const SEVERAL_SERVERS: UnknownCost = {
  unknown: 'several API servers answered, and each has its own counters',
};

/** Such as a list of an aggregated API server, or of a resource that is not stored. */
const NOT_COUNTED: UnknownCost = {
  unknown: 'the API server did not count this list: another server may have answered it',
};

/**
 * Reads the counters now. The result reads them again, and takes the number of lists that were sent.
 * A user who may not read the metrics gets an unknown cost.
 */
export async function startCounting(
  get: GetPath,
  target: ListTarget,
  options: ReadScrape,
): Promise<(lists: number) => Promise<ServerCost | UnknownCost>> {
  const before = await tryScrape(get, options);
  return async (lists) => {
    if ('unknown' in before) return before;
    const after = await tryScrape(get, options);
    return 'unknown' in after ? after : serverCost(before, after, target, lists);
  };
}

async function tryScrape(get: GetPath, options: ReadScrape): Promise<Scrape | UnknownCost> {
  try {
    return await readScrape('/metrics', get('/metrics'), options);
  } catch (error) {
    options.signal.throwIfAborted();
    if (!(error instanceof ClusterError || error instanceof ScrapeError)) throw error;
    const isForbidden = error instanceof StatusError && error.status === 403;
    return { unknown: isForbidden ? 'this user may not read /metrics' : error.message };
  }
}

/** `lists` is how many lists were sent. */
function serverCost(
  before: Scrape,
  after: Scrape,
  { name, path }: ListTarget,
  lists: number,
): ServerCost | UnknownCost {
  if (before.servers[0]?.startedAt !== after.servers[0]?.startedAt) return SEVERAL_SERVERS;
  const options = { sort: 'fetched', byServer: false, top: undefined, seconds: undefined } as const;
  const { etcd, cache } = metricsReport([after], [before], options);
  // Before Kubernetes 1.34, the cache names the prefix. Both groups of Events are counted as `events`.
  const names = [name, path, path.slice(1)];
  const isOurs = ({ resource }: { readonly resource: string }): boolean => names.includes(resource);
  const cost = { etcd: etcd.find(isOurs), cache: cache.find(isOurs) };
  const counted = (cost.etcd?.lists ?? 0) + (cost.cache?.lists ?? 0);
  return counted < lists ? NOT_COUNTED : { ...cost, otherLists: counted - lists };
}
