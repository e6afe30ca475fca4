/**
 * Separates an API server's own lists from those of its clients. Upstream, at 0.34:
 *
 * - `consistencyChecker` in `pkg/storage/cacher/delegator.go` lists a resource every 5 to 7.5 minutes:
 *   once from the cache, and from etcd in pages, each of which counts as a list.
 * - `startObservingCount` in `pkg/registry/generic/registry/store.go` estimates a resource's size every
 *   1 to 2.2 minutes. `Cacher.getKeys` first asks for etcd's revision, which counts as a list until 1.36.
 * - A watch cache is filled with one list.
 */
import type { CacheLists, EtcdLists, CounterSum } from './listCounts';

/** Upstream: `storageWatchListPageSize`. */
const OWN_PAGE_SIZE = 10_000;
/** Size estimates run about every 96 s, and cache checks about every 375 s. */
const SIZE_ESTIMATES_PER_CHECK = 4;

/** The API servers list their own leases under this name, to keep the Service `kubernetes` current. */
export const SERVER_LEASES = 'apiServerIPInfo';

export interface ServerOwnReads {
  /** Cache checks that read the resource. */
  readonly checks: number;
  /** Checks that found the cache to differ from etcd. */
  readonly failedChecks: number;
  /** Keys fetched from etcd. Unless `isAll`, an estimate from the current number of objects. */
  readonly fetched: number;
  /** The server's own reads are all there is: no client's list read etcd. */
  readonly isAll: boolean;
}

export interface OwnEvidence extends Pick<ServerOwnReads, 'checks' | 'failedChecks'> {
  readonly fills: number;
  /** Objects stored now. */
  readonly stored: CounterSum;
  /** Lists of clients that the cache did not serve, by the count of requests. */
  readonly uncachedLists: CounterSum;
  /** Whether size estimates are counted as lists. */
  readonly countsSizeEstimates: boolean;
}

const pagesOf = (stored = 0): number => Math.max(1, Math.ceil(stored / OWN_PAGE_SIZE));

export const minus = (from: CounterSum, part: number): CounterSum =>
  from === undefined ? undefined : Math.max(0, from - part);

export function ownReads(all: EtcdLists | undefined, evidence: OwnEvidence): ServerOwnReads {
  const { checks, failedChecks, stored = 0 } = evidence;
  if (all === undefined) return { checks, failedChecks, fetched: 0, isAll: false };

  const { fetched = 0, returned = 0 } = all;
  const isAll = all.resource === SERVER_LEASES || explainsAll(all, evidence);
  const own = isAll ? fetched : Math.min(checks * stored, returned);
  return { checks, failedChecks, fetched: own, isAll };
}

/** Whether the server's own reads explain all lists. Goes by requests if they are counted: object counts change. */
function explainsAll(all: EtcdLists, evidence: OwnEvidence): boolean {
  const { checks, fills, stored, uncachedLists } = evidence;
  const reads = checks + fills;

  // The server's own lists have no selector.
  if (reads === 0 || all.fetched === undefined || all.fetched !== all.returned) return false;

  const ownRequests = reads * pagesOf(stored);
  if (all.requests === undefined) return all.fetched <= reads * (stored ?? 0);

  // `deletecollection` lists from the cache without a LIST, so the second test needs a bound.
  return all.requests <= ownRequests || (uncachedLists === 0 && all.requests <= 2 * ownRequests);
}

/** Subtracts the server's own reads. Splits time and bytes in proportion to the fetched objects. */
export function clientsAtEtcd(
  all: EtcdLists,
  own: ServerOwnReads,
  evidence: OwnEvidence,
): EtcdLists {
  if (!own.isAll && own.checks === 0) return { ...all, lists: clientLists(all, evidence) };

  const { fetched = 0 } = all;
  const share = own.isAll ? 0 : 1 - own.fetched / Math.max(1, fetched);
  const part = (value: CounterSum): CounterSum => (value === undefined ? undefined : value * share);
  const requests = minus(
    all.requests,
    own.isAll ? Infinity : own.checks * pagesOf(evidence.stored),
  );
  const bytes = part(all.fetchedBytes);
  return {
    ...all,
    lists: own.isAll ? part(all.lists) : clientLists({ ...all, requests }, evidence),
    fetched: minus(all.fetched, own.fetched),
    evaluated: minus(all.evaluated, own.fetched),
    returned: minus(all.returned, own.fetched),
    requests,
    requestSeconds: part(all.requestSeconds),
    listSeconds: part(all.listSeconds),
    fetchedBytes: bytes === undefined ? undefined : Math.round(bytes),
  };
}

/** Estimates the clients' lists. `requests` must already exclude the server's own. */
function clientLists({ lists, requests = 0 }: EtcdLists, evidence: OwnEvidence): CounterSum {
  const { checks, stored, uncachedLists = 0, countsSizeEstimates } = evidence;
  if (lists === undefined || (checks === 0 && !countsSizeEstimates)) return lists;

  // A list of one object by name is a `get` to etcd, and so not among the requests.
  const most = requests > 0 ? Math.min(lists, requests) : lists;
  if (uncachedLists > 0) return Math.min(uncachedLists, most);

  const rest = lists - (countsSizeEstimates ? checks * SIZE_ESTIMATES_PER_CHECK : 0);

  // Earlier checks may have needed fewer pages, but each needed one.
  const left = [rest - checks * pagesOf(stored), rest - checks].find((count) => count > 0);
  return Math.min(left ?? 1, most);
}

export function clientsAtCache(all: CacheLists, checks: number, stored = 0): CacheLists {
  if (checks === 0) return all;

  const lists = minus(all.lists, checks);

  // If the checks account for every list, they account for every object too.
  const own = lists === 0 ? Infinity : Math.min(checks * stored, all.returned ?? 0);
  return { ...all, lists, fetched: minus(all.fetched, own), returned: minus(all.returned, own) };
}
