/** The types of etcd's messages as plain data, so that object literals and the range reader fit. */
import type { Message } from '@bufbuild/protobuf';
import type * as kv from './generated/kv_pb';
import type * as rpc from './generated/rpc_pb';

/** A generated message without `$typeName`, at any depth. */
export type PlainMessage<T> = { readonly [K in keyof Omit<T, keyof Message>]: PlainField<T[K]> };

type PlainField<T> = T extends kv.KeyValue
  ? WireKeyValue
  : T extends Message
    ? PlainMessage<T>
    : T extends (infer Item)[]
      ? PlainField<Item>[]
      : T;

export interface WireKeyValue extends Readonly<Omit<kv.KeyValue, keyof Message>> {
  /** The reply's bytes, and the value's start and end offsets in them. */
  readonly within?: Uint8Array;
  readonly valueStart?: number;
  readonly valueEnd?: number;
}

export type Event = PlainMessage<kv.Event>;
export type ResponseHeader = PlainMessage<rpc.ResponseHeader>;
export type WireRangeRequest = PlainMessage<rpc.RangeRequest>;
export type RangeResponse = PlainMessage<rpc.RangeResponse>;
export type RangeStreamResponse = PlainMessage<rpc.RangeStreamResponse>;
export type PutRequest = PlainMessage<rpc.PutRequest>;
export type PutResponse = PlainMessage<rpc.PutResponse>;
export type DeleteRangeRequest = PlainMessage<rpc.DeleteRangeRequest>;
export type DeleteRangeResponse = PlainMessage<rpc.DeleteRangeResponse>;
export type RequestOp = PlainMessage<rpc.RequestOp>;
export type ResponseOp = PlainMessage<rpc.ResponseOp>;
export type Compare = PlainMessage<rpc.Compare>;
export type TxnRequest = PlainMessage<rpc.TxnRequest>;
export type TxnResponse = PlainMessage<rpc.TxnResponse>;
export type WireWatchRequest = PlainMessage<rpc.WatchRequest>;
export type WatchCreateRequest = PlainMessage<rpc.WatchCreateRequest>;
export type WatchResponse = PlainMessage<rpc.WatchResponse>;
export type MemberListResponse = PlainMessage<rpc.MemberListResponse>;
export type StatusResponse = PlainMessage<rpc.StatusResponse>;
