/** Types shared by paged and streamed reads. */
import type { Clock } from '#common/time/clock';
import type { EtcdReader, KeyValue } from '#engine/etcd/interfaces';
import type { StoreMetrics } from '#engine/ownMetrics/storeMetrics';
import type { encodeContinue } from '../tokens/continueToken';
import type { GroupResource, ListHooks } from '../interfaces';
import type { OpenRequest, ReceiptBuilder } from '../receipt/receipt';

/** One batch of keys: a page of a paged list or a message of a stream. */
export interface ListChunk {
  /** The consumer clears each slot as it goes, to free the reply's memory. */
  readonly kvs: (KeyValue | undefined)[];
  /** Revision of the list, undefined until an unpinned stream sends it. */
  readonly revision: bigint | undefined;
  /** etcd's count of keys left in the range, this batch included. */
  readonly count: bigint;
  readonly hasMore: boolean;
  /** Absent for an empty chunk that only ends the list. */
  readonly request?: OpenRequest;
}

/** What a paged or streamed read needs from its list. */
export interface ReadContext {
  readonly etcd: EtcdReader;
  readonly keyPrefix: Uint8Array;
  readonly keysOnly?: boolean;
  /** Defaults to Kubernetes' encoding. */
  readonly encodeToken?: typeof encodeContinue;
  /** The resource prefix without a trailing slash. Used to read the current revision. */
  readonly resourceKey: Uint8Array;
  readonly groupResource: GroupResource;
  readonly metrics: StoreMetrics;
  readonly receipt: ReceiptBuilder;
  readonly clock: Clock;
  readonly signal: AbortSignal | undefined;
  readonly beforeRequest?: ListHooks<unknown>['beforeRequest'];
}

export interface ReadRange {
  /** Revision to read at; 0 is the latest. */
  readonly revision: bigint;
  /** The most keys in one etcd request: the page size, or a stream's total. 0 is no limit. */
  readonly limit: bigint;
  readonly continueKey: Uint8Array | undefined;
  /** By default, the end of the list's prefix. */
  readonly end?: Uint8Array | undefined;
}
