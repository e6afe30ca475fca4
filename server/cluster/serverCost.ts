/** What the API server's own counters say that lists of one resource cost. */
import { qualifiedName } from '../common/groupResource';
import type { Resource } from '../kube/resources/resources';
import type { Scrape } from '../metrics/scrape/model';
import { metricsReport, type CacheRow, type EtcdRow } from '../metrics/scrape/report';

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

/** `lists` is how many lists were sent. If fewer were counted, another server answered them. */
export function serverCost(
  before: Scrape,
  after: Scrape,
  resource: Resource,
  lists: number,
): ServerCost | UnknownCost {
  if (before.servers[0]?.startedAt !== after.servers[0]?.startedAt) return SEVERAL_SERVERS;
  const options = { sort: 'fetched', byServer: false, top: undefined, seconds: undefined } as const;
  const { etcd, cache } = metricsReport([after], [before], options);
  const name = qualifiedName(resource);
  const cost = {
    etcd: etcd.find((row) => row.resource === name),
    // Before Kubernetes 1.34, the prefix stands for the resource.
    cache: cache.find((row) => row.resource === name || row.resource === `/${resource.prefix}`),
  };
  const counted = (cost.etcd?.lists ?? 0) + (cost.cache?.lists ?? 0);
  return counted < lists ? SEVERAL_SERVERS : { ...cost, otherLists: counted - lists };
}
