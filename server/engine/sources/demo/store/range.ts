/** A Range request on the store (upstream: `etcdserver/txn/range.go` and the checks of `v3rpc/key.go`). */
import { compareBytes } from '#common/cluster/bytes';
import {
  RangeRequest_SortOrder as SortOrder,
  RangeRequest_SortTarget as SortTarget,
} from '#engine/etcd/rpc/generated/rpc_pb';
import type { WireKeyValue, WireRangeRequest, RangeResponse } from '#engine/etcd/rpc/messages';
import { failures } from './failures';
import { rangeEndOf, type RangeQuery, type RangeResult } from './mvcc';

/** What a range reads from: the store, or a transaction in it. */
export interface Readable {
  range(query: RangeQuery): RangeResult;
}

const maxInt64 = 2n ** 63n - 1n;
const noValue = new Uint8Array(0);

export function checkRangeRequest(request: WireRangeRequest): void {
  if (request.key.length === 0) throw failures.emptyKey();
  if (!(request.sortOrder in SortOrder)) throw failures.invalidSortOption();
  if (!(request.sortTarget in SortTarget)) throw failures.invalidSortOption();
}

/** Whether the keys come in byte order anyway, as far as reading with a limit is concerned. */
export function isDefaultOrder(request: WireRangeRequest): boolean {
  return (
    request.sortOrder === SortOrder.NONE ||
    (request.sortTarget === SortTarget.KEY && request.sortOrder === SortOrder.ASCEND)
  );
}

export function hasRevisionFilters(request: WireRangeRequest): boolean {
  return (
    request.minModRevision !== 0n ||
    request.maxModRevision !== 0n ||
    request.minCreateRevision !== 0n ||
    request.maxCreateRevision !== 0n
  );
}

/** The reply, with only the revision in its header. `countAll` as in {@link RangeQuery}. */
export function executeRange(
  from: Readable,
  request: WireRangeRequest,
  countAll: boolean,
): RangeResponse {
  const result = from.range({
    key: request.key,
    end: rangeEndOf(request.rangeEnd),
    revision: request.revision,
    limit: readLimit(request),
    countOnly: request.countOnly,
    countAll,
  });
  const kvs = sorted(filtered(result.kvs, request), request);
  const more = request.limit > 0n && BigInt(kvs.length) > request.limit;
  const kept = more ? kvs.slice(0, Number(request.limit)) : kvs;
  return {
    header: { clusterId: 0n, memberId: 0n, revision: result.revision, raftTerm: 0n },
    kvs: request.keysOnly ? kept.map((kv) => ({ ...kv, value: noValue })) : kept,
    more,
    count: BigInt(result.count),
  };
}

/** How many keys to read. One beyond the limit shows whether there are more; sorting and filtering need them all. */
function readLimit(request: WireRangeRequest): bigint {
  if (!isDefaultOrder(request) || hasRevisionFilters(request)) return 0n;

  const { limit } = request;
  return limit > 0n && limit < maxInt64 ? limit + 1n : limit;
}

function filtered(kvs: WireKeyValue[], request: WireRangeRequest): WireKeyValue[] {
  if (!hasRevisionFilters(request)) return kvs;

  const within = (value: bigint, least: bigint, most: bigint): boolean =>
    (least === 0n || value >= least) && (most === 0n || value <= most);
  return kvs.filter(
    (kv) =>
      within(kv.modRevision, request.minModRevision, request.maxModRevision) &&
      within(kv.createRevision, request.minCreateRevision, request.maxCreateRevision),
  );
}

/**
 * Sorts the keys as the request asks. Ties keep their byte order. Upstream does not promise it: its
 * sort is stable for up to 12 keys only.
 */
function sorted(kvs: WireKeyValue[], request: WireRangeRequest): WireKeyValue[] {
  const { sortTarget, sortOrder } = request;
  if (sortTarget === SortTarget.KEY && sortOrder !== SortOrder.DESCEND) return kvs;

  const compare = comparison(sortTarget);
  const sign = sortOrder === SortOrder.DESCEND ? -1 : 1;
  return [...kvs].sort((a, b) => sign * compare(a, b));
}

function comparison(sortTarget: SortTarget): (a: WireKeyValue, b: WireKeyValue) => number {
  const by =
    (value: (kv: WireKeyValue) => bigint) =>
    (a: WireKeyValue, b: WireKeyValue): number =>
      Number(value(a) - value(b));
  switch (sortTarget) {
    case SortTarget.VERSION:
      return by((kv) => kv.version);
    case SortTarget.CREATE:
      return by((kv) => kv.createRevision);
    case SortTarget.MOD:
      return by((kv) => kv.modRevision);
    case SortTarget.VALUE:
      return (a, b) => compareBytes(a.value, b.value);
    default:
      return (a, b) => compareBytes(a.key, b.key);
  }
}
