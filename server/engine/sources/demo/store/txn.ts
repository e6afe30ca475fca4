/** Transactions on the store (upstream: `etcdserver/txn/txn.go`). */
import { compareBytes } from '#common/cluster/bytes';
import {
  Compare_CompareResult as CompareResult,
  Compare_CompareTarget as CompareTarget,
} from '#engine/etcd/rpc/generated/rpc_pb';
import type * as m from '#engine/etcd/rpc/messages';
import { failures } from './failures';
import { rangeEndOf, tombstone, type MvccStore, type WriteTxn } from './mvcc';
import { executeRange } from './range';
import { checkPutOnStore, executeDeleteRange, executePut, revisionHeader } from './writes';

/** A transaction with the branch chosen at every level, before anything is written. */
interface Path {
  readonly succeeded: boolean;
  readonly ops: readonly m.RequestOp[];
  /** One for each op that is a transaction itself, in order. */
  readonly nested: readonly Path[];
}

const missing = tombstone(new Uint8Array(0), 0n);

/**
 * Runs a transaction whose request was checked. Compares see the store before it; ranges inside see
 * the writes before them. The reply's header holds only the revision, a nested one's not even that.
 */
export function executeTxn(store: MvccStore, request: m.TxnRequest): m.TxnResponse {
  const path = choose(store, request);
  checkOnStore(store, path);
  const before = store.revision;
  return store.write((txn) => {
    const response = execute(txn, path, before);
    const revision = txn.changed ? before + 1n : before;
    return { ...response, header: revisionHeader(revision) };
  });
}

function choose(store: MvccStore, request: m.TxnRequest): Path {
  const succeeded = request.compare.every((one) => holds(store, one));
  const ops = succeeded ? request.success : request.failure;
  const nested = ops.flatMap(({ requestTxn }) =>
    requestTxn === undefined ? [] : [choose(store, requestTxn)],
  );
  return { succeeded, ops, nested };
}

function checkOnStore(store: MvccStore, path: Path): void {
  const nested = path.nested.values();
  for (const op of path.ops) {
    if (op.requestRange !== undefined) checkRevision(store, op.requestRange.revision);
    else if (op.requestPut !== undefined) checkPutOnStore(store, op.requestPut);
    else if (op.requestTxn !== undefined) {
      const { value } = nested.next();
      if (value !== undefined) checkOnStore(store, value);
    }
  }
}

function checkRevision(store: MvccStore, revision: bigint): void {
  if (revision === 0n) return;
  if (revision > store.revision) throw failures.futureRevision();
  if (revision < store.compactRevision) throw failures.compacted();
}

function execute(txn: WriteTxn, path: Path, before: bigint): m.TxnResponse {
  const nested = path.nested.values();
  const responses = path.ops.map((op): m.ResponseOp => {
    if (op.requestRange !== undefined) {
      return { responseRange: executeRange(txn, op.requestRange, true) };
    }

    if (op.requestPut !== undefined) {
      return { responsePut: executePut(txn, op.requestPut) };
    }

    if (op.requestDeleteRange !== undefined) {
      const deleted = executeDeleteRange(txn, op.requestDeleteRange, before);
      return { responseDeleteRange: deleted };
    }

    const { value } = nested.next();
    return { responseTxn: value && execute(txn, value, before) };
  });
  return { header: revisionHeader(0n), succeeded: path.succeeded, responses };
}

function holds(store: MvccStore, compare: m.Compare): boolean {
  const end = rangeEndOf(compare.rangeEnd);
  const { kvs } = store.range({ key: compare.key, end, revision: 0n, limit: 0n });
  if (kvs.length > 0) return kvs.every((kv) => holdsFor(kv, compare));

  // As in etcd, a missing key has version and revisions 0, but fails every compare of values.
  return compare.target !== CompareTarget.VALUE && holdsFor(missing, compare);
}

function holdsFor(kv: m.WireKeyValue, compare: m.Compare): boolean {
  const order = orderOf(kv, compare);
  switch (compare.result) {
    case CompareResult.EQUAL:
      return order === 0;
    case CompareResult.GREATER:
      return order > 0;
    case CompareResult.LESS:
      return order < 0;
    case CompareResult.NOT_EQUAL:
      return order !== 0;
    default:
      return true;
  }
}

function orderOf(kv: m.WireKeyValue, compare: m.Compare): number {
  switch (compare.target) {
    case CompareTarget.VERSION:
      return Number(kv.version - compare.version);
    case CompareTarget.CREATE:
      return Number(kv.createRevision - compare.createRevision);
    case CompareTarget.MOD:
      return Number(kv.modRevision - compare.modRevision);
    case CompareTarget.VALUE:
      return compareBytes(kv.value, compare.value);
    case CompareTarget.LEASE:
      return Number(kv.lease - compare.lease);
    default:
      return 0;
  }
}
