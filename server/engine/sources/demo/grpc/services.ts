/** etcd's gRPC services on a store (upstream: `etcdserver/api/v3rpc`). */
import * as rpc from '#engine/etcd/rpc/codecs';
import type * as m from '#engine/etcd/rpc/messages';
import { methods } from '#engine/etcd/rpc/methods';
import type { Codec } from '#engine/etcd/rpc/codec';
import { refuseMethod, serveDuplex, serveStream, serveUnary, type CallContext } from './calls';
import { clusterHeader, clusterStatus, filledHeader, memberList } from './cluster';
import { failures, unknownMethod } from '../store/failures';
import type { MvccStore } from '../store/mvcc';
import { checkRangeRequest, executeRange } from '../store/range';
import { encodeRangeResponse, encodeRangeStreamResponse } from './rangeEncoding';
import { checkRangeStreamRequest, rangeStreamChunks } from './rangeStream';
import { executeTxn } from '../store/txn';
import { checkTxnRequest } from '../store/txnChecks';
import { DemoWatchStream } from './watchStream';
import {
  checkDeleteRequest,
  checkPutOnStore,
  checkPutRequest,
  executeDeleteRange,
  executePut,
} from '../store/writes';

export interface ServiceOptions extends CallContext {
  readonly store: MvccStore;
  readonly version: string;
  readonly rangeStream: boolean;
  readonly maxRequestBytes: number;
  /** Milliseconds between the progress notices of watches. */
  readonly progressNotifyMs: number;
  readonly openStreams: Set<DemoWatchStream>;
  readonly endpoint: () => string;
}

/** Added to the request limit for gRPC messages and watch fragments (upstream: `config.go`). */
export const grpcOverheadBytes = 512 * 1024;

/** etcd methods that this server does not implement. */
const absent: Readonly<Record<string, readonly string[]>> = {
  Lease: ['LeaseGrant', 'LeaseRevoke', 'LeaseKeepAlive', 'LeaseTimeToLive', 'LeaseLeases'],
  Cluster: ['MemberAdd', 'MemberRemove', 'MemberUpdate', 'MemberPromote'],
  Maintenance: ['Alarm', 'Defragment', 'Hash', 'HashKV', 'Snapshot', 'MoveLeader', 'Downgrade'],
  Auth: [
    ...['AuthEnable', 'AuthDisable', 'AuthStatus', 'UserAdd', 'UserGet', 'UserList', 'UserDelete'],
    ...['UserChangePassword', 'UserGrantRole', 'UserRevokeRole', 'RoleAdd', 'RoleGet', 'RoleList'],
    ...['RoleDelete', 'RoleGrantPermission', 'RoleRevokePermission'],
  ],
};

export function addServices(options: ServiceOptions): void {
  addReads(options);
  addWrites(options);
  addWatch(options);
  addOthers(options);
  for (const [name, list] of Object.entries(absent)) {
    for (const method of list) {
      const path = `/etcdserverpb.${name}/${method}`;
      refuseMethod(options, path, unknownMethod(path));
    }
  }
}

function addReads(options: ServiceOptions): void {
  const { store } = options;
  const codecs = { request: rpc.rangeRequest, response: { encode: encodeRangeResponse } };
  serveUnary(options, methods.range, codecs, (request) => {
    checkRangeRequest(request);
    const response = executeRange(store, request, true);
    return { ...response, header: filledHeader(response.header, store) };
  });
  const streamResponse = { encode: encodeRangeStreamResponse };
  const streamCodecs = { request: rpc.rangeRequest, response: streamResponse };
  serveStream(options, methods.rangeStream, streamCodecs, function* (request) {
    if (!options.rangeStream) throw unknownMethod(methods.rangeStream);

    checkRangeStreamRequest(request);
    for (const chunk of rangeStreamChunks(store, request, options.maxRequestBytes)) {
      const header = chunk.header && filledHeader(chunk.header, store);
      yield { rangeResponse: { ...chunk, header } };
    }
  });
}

function addWrites(options: ServiceOptions): void {
  const { store } = options;
  const limitSize = <T extends object>(codec: Codec<T>, request: T): void => {
    if (codec.encode(request).length > options.maxRequestBytes) throw failures.requestTooLarge();
  };

  const filled = <T extends { readonly header?: m.ResponseHeader | undefined }>(reply: T): T => ({
    ...reply,
    header: filledHeader(reply.header, store),
  });
  const put = { request: rpc.putRequest, response: rpc.putResponse };
  serveUnary(options, methods.put, put, (request) => {
    checkPutRequest(request);
    limitSize(rpc.putRequest, request);
    checkPutOnStore(store, request);
    return filled(store.write((txn) => executePut(txn, request)));
  });
  const deletion = { request: rpc.deleteRangeRequest, response: rpc.deleteRangeResponse };
  serveUnary(options, methods.deleteRange, deletion, (request) => {
    checkDeleteRequest(request);
    limitSize(rpc.deleteRangeRequest, request);
    const before = store.revision;
    return filled(store.write((txn) => executeDeleteRange(txn, request, before)));
  });
  const transaction = { request: rpc.txnRequest, response: rpc.txnResponse };
  serveUnary(options, methods.txn, transaction, (request) => {
    checkTxnRequest(request);
    if (!isReadOnly(request)) limitSize(rpc.txnRequest, request);
    return filled(executeTxn(store, request));
  });
  const compaction = { request: rpc.compactionRequest, response: rpc.compactionResponse };
  serveUnary(options, methods.compact, compaction, (request) => {
    store.compact(request.revision);
    return { header: clusterHeader(store.revision) };
  });
}

function isReadOnly(request: m.TxnRequest): boolean {
  return [...request.success, ...request.failure].every((op) => op.requestRange !== undefined);
}

function addWatch(options: ServiceOptions): void {
  const { store, progressNotifyMs, openStreams } = options;
  const codecs = { request: rpc.watchRequest, response: rpc.watchResponse };
  serveDuplex(options, methods.watch, codecs, (send) => {
    const fragmentBytes = options.maxRequestBytes + grpcOverheadBytes;
    return new DemoWatchStream({ store, send, fragmentBytes, progressNotifyMs, openStreams });
  });
}

function addOthers(options: ServiceOptions): void {
  const { store, version } = options;
  const status = { request: rpc.statusRequest, response: rpc.statusResponse };
  serveUnary(options, methods.status, status, () => clusterStatus(store, version));
  const members = { request: rpc.memberListRequest, response: rpc.memberListResponse };
  serveUnary(options, methods.memberList, members, () => memberList(options.endpoint()));
  const auth = { request: rpc.authenticateRequest, response: rpc.authenticateResponse };
  serveUnary(options, methods.authenticate, auth, () => {
    throw failures.authNotEnabled();
  });
}
