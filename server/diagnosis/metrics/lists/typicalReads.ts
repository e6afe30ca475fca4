/** Asks the cost model about typical reads of a whole resource, since metrics show no request. */
import type { ServerScrape } from '#engine/scrape/model';
import type { ResourceLoad } from '#engine/scrape/requests/resourceLoads';
import { isCachedByDefault } from '#engine/store/cache/versions/serverDescription';
import { estimateCost } from '#explain/cost/estimateCost';
import type { ExplainRequest } from '#explain/ways/explainRequest';
import type { ServerFacts } from '#explain/facts/serverFacts';
import { gatherFacts } from '#explain/facts/gatherFacts';

/** The facts of the first server that shows its version. */
export function factsOf(servers: readonly ServerScrape[]): ServerFacts {
  return gatherFacts(
    servers
      .filter(({ version }) => version !== '')
      .slice(0, 1)
      .map(({ name, version, gates }) => ({
        origin: { kind: 'scrape', name },
        version,
        reportedGates: gates,
      })),
  );
}

const listAll = (resource: string): ExplainRequest => ({
  resource,
  namespace: '',
  labelSelector: '',
  fieldSelector: '',
  limit: 0n,
  toEnd: false,
  resourceVersion: '',
  resourceVersionMatch: '',
  from: { kind: 'beginning' },
  stream: 'auto',
  named: false,
  watch: false,
});

export type UncachedReads = 'lists' | 'pagedLists' | 'laterPages' | 'none';

/** Which ordinary lists of a cached resource read etcd; undefined for Events or an unknown version. */
export function uncachedReads(load: ResourceLoad, facts: ServerFacts): UncachedReads | undefined {
  const isCached = isCachedByDefault(load.resource, facts.version);
  if (facts.origins.version.kind === 'assumed' || !isCached) return undefined;

  const list = listAll(load.resource);
  const whole = estimateCost(list, facts).way;
  if (whole !== 'watchCache') return whole === 'refused' ? undefined : 'lists';

  const { way, laterWay = way } = estimateCost({ ...list, limit: 500n, toEnd: true }, facts);
  if (way !== 'watchCache') return 'pagedLists';
  return laterWay === 'watchCache' ? 'none' : 'laterPages';
}

export interface WatchReads {
  /** Watches that read etcd, over all namespaces. An upper bound unless `isCertain`. */
  readonly watches: number;
  /** Keys read, assuming that each watch read as many objects as there are now. */
  readonly keys: number;
  /** No list dropped an object, so no list needed a second request. */
  readonly isCertain: boolean;
}

/**
 * Estimates how many watches began by reading etcd, and their keys. Without a watch cache, a watch
 * without a resourceVersion first reads its whole range from etcd. The server counts these requests to
 * etcd, but no list and no fetched objects.
 */
export function watchReads(load: ResourceLoad, facts: ServerFacts): WatchReads | undefined {
  const { api, etcd, isCached } = load;
  if (isCached || etcd === undefined || !api.clusterWatches) return undefined;

  const { requests = 0, lists = 0, evaluated, returned } = etcd.clients;
  const watch = { ...listAll(load.resource), watch: true };
  const each = estimateCost(watch, { ...facts, watchCache: false }, { keys: load.stored }).etcd;
  if (each.requests === undefined || each.keys === undefined) return undefined;

  // A list needs at least one request to etcd, so only those beyond can be the watches'.
  const watches = Math.min(
    api.clusterWatches,
    Math.floor((requests - lists) / each.requests.likely),
  );
  if (watches <= 0) return undefined;

  const isCertain = evaluated === returned && api.watches === api.clusterWatches;
  return { watches, keys: watches * each.keys.likely, isCertain };
}
