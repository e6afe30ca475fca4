/** One row for each resource, with what its clients' lists cost. */
import type { ApiRequests } from '#engine/scrape/requests/apiRequests';
import { added, type CounterSum } from '#engine/scrape/requests/listCounts';
import { isAnyPositive, type ResourceLoad } from '#engine/scrape/requests/resourceLoads';
import type { MetricsSort } from '../sorts';
import { ratio } from './verdict';
import type { MetricsFinding } from '../model';

/** A resource's list costs, without the server's own reads. Undefined is unknown, never zero. */
export interface ResourceCosts extends Pick<
  ApiRequests,
  'lists' | 'seconds' | 'rejected' | 'initialEvents' | 'initialBytes'
> {
  /** Empty if the row sums all servers. */
  readonly server: string;
  /** `PLURAL.GROUP`, whichever name the counters have. */
  readonly resource: string;
  /** Bytes of the lists' responses, after compression. */
  readonly bytesSent: CounterSum;
  /** Objects that lists scanned in the watch cache. */
  readonly scanned: CounterSum;
  /** Keys that lists fetched from etcd. An estimate if `isFetchedEstimated`. */
  readonly fetched: CounterSum;
  readonly isFetchedEstimated: boolean;
  /** Objects that lists returned, from etcd and from the watch cache. */
  readonly returned: CounterSum;
  /** Requests to etcd, also those that begin a watch. */
  readonly etcdRequests: CounterSum;
  /** Both ratios cover only the lists from etcd. */
  readonly fetchedPerReturned: CounterSum;
  readonly evaluatedPerReturned: CounterSum;
  /** Objects stored now. */
  readonly stored: CounterSum;
  /** Watches that are open now. */
  readonly openWatches: CounterSum;
}

export interface ResourceRow extends ResourceCosts {
  /** A finding names this resource. */
  readonly standsOut: boolean;
}

export function resourceCosts(
  load: ResourceLoad,
  server: string,
  openWatches?: number,
): ResourceCosts {
  const { resource, api, own, stored } = load;
  const etcd = load.etcd?.clients ?? unread(load.counts.etcd);
  const cache = load.cache?.clients ?? unread(load.counts.cache);

  // Without any counter of the storage layer, another server may hold the resource.
  const isStored = load.isCached || stored !== undefined;
  const isCounted = load.etcd !== undefined || (isStored && load.hasListCounters);
  const known = (value: CounterSum): CounterSum => (isCounted ? value : undefined);
  return {
    server,
    resource,
    lists: api.isCounted ? api.lists : known(added(etcd.lists, cache.lists)),
    bytesSent: api.bytes,
    seconds: api.seconds,
    rejected: api.rejected,
    initialEvents: api.initialEvents,
    initialBytes: api.initialBytes,
    scanned: known(cache.fetched),
    fetched: known(etcd.fetched),
    isFetchedEstimated: own.fetched > 0 && !own.isAll,
    returned: known(added(etcd.returned, cache.returned)),
    etcdRequests: known(etcd.requests),
    fetchedPerReturned: ratio(etcd.fetched, etcd.returned),
    evaluatedPerReturned: ratio(etcd.evaluated, etcd.returned),
    stored,
    openWatches,
  };
}

function unread(isCounted: boolean) {
  const none = isCounted ? 0 : undefined;
  return { lists: none, fetched: none, evaluated: none, returned: none, requests: none };
}

/** Bytes of lists and initial events. Unknown rather than 0 if the events' bytes are missing. */
export function allBytes({ bytesSent, initialEvents, initialBytes }: ResourceCosts): CounterSum {
  if (initialBytes) return added(initialBytes, bytesSent);

  const isMissing = isAnyPositive(initialEvents) && initialBytes === undefined;
  return isMissing && bytesSent === 0 ? undefined : bytesSent;
}

export const isUsed = (row: ResourceCosts): boolean =>
  isAnyPositive(
    row.lists,
    row.bytesSent,
    row.rejected,
    row.initialEvents,
    row.scanned,
    row.fetched,
    row.etcdRequests,
    row.openWatches,
  );

const SORT_VALUES: Readonly<Record<MetricsSort, (row: ResourceCosts) => CounterSum>> = {
  fetched: (row) => row.fetchedPerReturned,
  evaluated: (row) => row.evaluatedPerReturned,
  requests: (row) => row.etcdRequests,
  time: (row) => row.seconds,
  bytes: allBytes,
};

/** Compares two sums to sort the larger first. Unknown values come last; infinities are equal. */
export function descending(a: CounterSum, b: CounterSum): number {
  if (a === b) return 0;
  return (b ?? -1) > (a ?? -1) ? 1 : -1;
}

const keyOf = (of: { readonly resource: string; readonly server: string }): string =>
  `${of.resource}\0${of.server}`;

export function byName(a: { resource: string; server: string }, b: typeof a): number {
  return keyOf(a) < keyOf(b) ? -1 : Number(keyOf(a) > keyOf(b));
}

/** Sorts resources by `sort` or else in the order of the findings, then by bytes sent. Drops unused ones. */
export function rankResourceRows(
  rows: readonly ResourceCosts[],
  findings: readonly MetricsFinding[],
  sort: MetricsSort | undefined,
): ResourceRow[] {
  const places = new Map(
    findings.map((one, i) => [keyOf(one), findings.length - i] as const).reverse(),
  );
  const first =
    sort === undefined ? (row: ResourceCosts) => places.get(keyOf(row)) : SORT_VALUES[sort];
  return rows
    .map((row) => ({ ...row, standsOut: places.has(keyOf(row)) }))
    .filter((row) => row.standsOut || isUsed(row))
    .sort(
      (a, b) =>
        descending(first(a), first(b)) ||
        descending(allBytes(a), allBytes(b)) ||
        descending(a.fetched, b.fetched) ||
        descending(a.scanned, b.scanned) ||
        byName(a, b),
    );
}
