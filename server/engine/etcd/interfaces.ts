/**
 * The transport as the engine sees it: reads, and nothing but reads. Plain data, no gRPC types.
 * Keys are bytes; revisions, limits and counts are int64 and therefore bigint.
 */
import type { EtcdError } from './errors';

export interface RangeRequest {
  readonly key: Uint8Array;
  /** Absent to read only `key`. */
  readonly rangeEnd?: Uint8Array;
  /** Maximum number of keys; 0 or absent for no limit. */
  readonly limit?: bigint;
  /** Revision to read at; 0 or absent is the latest. */
  readonly revision?: bigint;
  readonly keysOnly?: boolean;
  readonly countOnly?: boolean;
  /** Only keys written at this revision or later; the count still covers all keys. */
  readonly minModRevision?: bigint;
}

export interface KeyValue {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
  readonly createRevision: bigint;
  readonly modRevision: bigint;
  readonly version: bigint;
  readonly lease: bigint;
  /**
   * The reply's bytes and the value's start and end offsets, for reading the value without creating
   * a view. All three are set, or none.
   */
  readonly within?: Uint8Array;
  readonly valueStart?: number;
  readonly valueEnd?: number;
}

export interface RangeReply {
  /** Views into the reply's memory. The caller owns the array and may empty it. */
  readonly kvs: KeyValue[];
  /** Keys in the range from its start, whatever the limit. */
  readonly count: bigint;
  readonly more: boolean;
  /** The header's revision: the store's latest, also for a read pinned to an older one. */
  readonly revision: bigint;
  /** Length of the reply message as received, without gRPC framing. */
  readonly bytes: number;
  /** The endpoint that answered, as `host:port`. */
  readonly endpoint: string;
  /** Set if a serializable read was requested but kine made a linearizable one. */
  readonly serializable?: false;
  /** Set if kine answered. */
  readonly isKine?: true;
}

/**
 * One RangeStream message. Chunks carry disjoint keys in order; header, count and more come with
 * the last one only (rule S2).
 */
export interface RangeStreamChunk extends Omit<RangeReply, 'revision'> {
  /** Header revision, absent when the message has no header. */
  readonly revision?: bigint;
}

/** How much of a call's reply is here. It starts again when the call moves to another endpoint. */
export interface ArrivingBytes {
  /** All messages so far, with gRPC's framing. */
  readonly received: number;
  /** What `received` will be at the end; undefined for a stream. */
  readonly expected: number | undefined;
}

export interface CallOptions {
  /** Aborting ends the gRPC call itself; the call then fails with code `cancelled`. */
  readonly signal?: AbortSignal | undefined;
  /** Milliseconds; absent uses the connection's. */
  readonly deadlineMs?: number;
  /** Absent uses the connection's choice; false is linearizable. */
  readonly serializable?: boolean;
  /** For `range`: asks this endpoint alone, without waiting for `ConnectionObserver.beforeCall`. */
  readonly endpoint?: string;
  /** For a `range` that is sent side by side with others: what etcd will load. It may have to wait. */
  readonly expectedBytes?: number;
  /**
   * For a keys-only `range`, on an etcd that may load the values (before 3.7): a lower limit, and
   * the size to expect of each value. The reply's `more` says whether keys are left.
   */
  readonly ifValuesLoad?: { readonly limit: number; readonly valueBytes: number } | undefined;
  /** Called when an attempt leaves, after any wait for a login or a connection. */
  readonly onSent?: (() => void) | undefined;
  /** Called for each piece of the reply, of about 16 KB. A snapshot never calls it. */
  readonly onBytes?: ((arriving: ArrivingBytes) => void) | undefined;
}

export interface WatchRequest {
  readonly key: Uint8Array;
  readonly rangeEnd?: Uint8Array;
  /** First revision wanted. */
  readonly startRevision: bigint;
  readonly prevKv?: boolean;
  readonly progressNotify?: boolean;
  /** Makes etcd split messages at its request limit. Slow: it remeasures after every event. */
  readonly fragment?: boolean;
}

export interface WatchEvent {
  readonly type: 'put' | 'delete';
  readonly kv: KeyValue;
  readonly prevKv?: KeyValue;
}

/** One watch message: events of one or more revisions, or none for a progress notification. */
export interface WatchBatch {
  readonly revision: bigint;
  readonly events: readonly WatchEvent[];
  /** The message is cut here, perhaps within a revision: it goes on in the next batch. */
  readonly partial: boolean;
  /** Whether the batch answers a progress request. etcd's own notifications name the watch. */
  readonly requested: boolean;
}

/** A watch as the server acknowledged it. */
export interface OpenedWatch {
  /** Latest revision of the member that serves the watch. */
  readonly revision: bigint;
  readonly clusterId: bigint;
  /** The endpoint that serves the watch, as `host:port`. */
  readonly endpoint: string;
}

/** An open watch. It reads one batch at a time, as the iteration takes them. */
export interface WatchStream extends AsyncIterable<WatchBatch> {
  /** Rejects with what the iteration would fail with. */
  readonly opened: Promise<OpenedWatch>;
  /** Asks for a progress notification on this stream (WatchProgressRequest). */
  requestProgress(): void;
  /** Whether replies to reads have filled the link since the last call. The watch may wait behind them. */
  readonly isQueued?: () => boolean;
  /** Ends the call. Iteration then finishes without an error. */
  cancel(): void;
}

/** Which long pages load little into etcd's memory, whatever the range holds. */
export type SafePages = 'all' | 'keysOnly' | 'none';

export interface MemberStatus {
  readonly endpoint: string;
  /** Server version, such as `3.6.16`; untrusted text. */
  readonly version: string;
  readonly revision: bigint;
  readonly dbSizeBytes: bigint;
  /** The part of the file that holds data; 0 if not reported. */
  readonly dbSizeInUseBytes: bigint;
  /** Size at which etcd refuses writes; 0 if not reported, as before etcd 3.6. */
  readonly quotaBytes: bigint;
  /** Bytes of replaced and deleted revisions not yet compacted. Only for snapshots. */
  readonly oldBytes?: number;
  /** The revision of the last compaction; 0 for none. Only for snapshots. */
  readonly compactedRevision?: bigint;
  readonly leader: bigint;
  readonly memberId: bigint;
  /** Absent for a snapshot. */
  readonly clusterId?: bigint;
  /** Indexes in the raft log; 0 if not reported. Absent for a snapshot. */
  readonly raft?: { readonly committed: bigint; readonly applied: bigint };
  readonly isLearner: boolean;
  /** What the member reports about itself, alarms such as NOSPACE included; untrusted text. */
  readonly errors: readonly string[];
  /** The server is kine, not etcd. Its status has no revision, leader or member. */
  readonly isKine: boolean;
}

/** A revision in a snapshot that was replaced or deleted. */
export interface OldRevision {
  /** The key, with one character for each byte. */
  readonly key: string;
  readonly revision: number;
  /** The stored size. The sizes of all old revisions add up to `MemberStatus.oldBytes`. */
  readonly bytes: number;
  /** The revision records a deletion, so it has no value. */
  readonly isDeletion: boolean;
  /** The key does not exist any more. */
  readonly isDeleted: boolean;
  /** Valid only during the visit. */
  value(): Uint8Array;
}

/** A write or deletion in a snapshot. */
export interface StoredRevision extends Pick<OldRevision, 'key' | 'isDeletion'> {
  readonly revision: bigint;
  /** Reads from the file, also after the visit. A deletion has only its key. */
  read(): KeyValue;
}

export interface Member {
  readonly id: bigint;
  readonly name: string;
  readonly clientUrls: readonly string[];
  readonly isLearner?: boolean;
}

/** Who sent a reply. The IDs are 0 if the server names none. */
export interface ReplyHeader {
  readonly clusterId: bigint;
  readonly memberId: bigint;
  readonly revision: bigint;
}

/** Follows what happens on a reader's connections. */
export interface ConnectionObserver {
  /** An established connection ended, for whatever reason. */
  closed(endpoint: string): void;
  /**
   * Called for each message before it is used. Closing the reader here discards the message. Also
   * called, without a header, while a message arrives.
   */
  answered(endpoint: string, header: ReplyHeader | undefined): void;
  /** A call failed at `error.endpoint`. It may still succeed at another one. */
  failed(error: EtcdError): void;
  /** A call that needs a leader has succeeded. */
  foundLeader?(endpoint: string): void;
  /** Called with the reply to every Status call, including those that a report makes. */
  gaveStatus?(status: MemberStatus): void;
  /** A call waits for a message. Call the result when the wait ends. Idle watches do not count. */
  waiting(endpoint: string): () => void;
  /** A read waits for the promise, if any, and treats its rejection as the endpoint's failure. */
  beforeCall(endpoint: string): Promise<void> | undefined;
}

/** The engine's only view of etcd. Every failure rejects with an `EtcdError`. */
export interface EtcdReader {
  /** Configured endpoints as `host:port`, in the order they are tried. */
  readonly endpoints: readonly string[];
  /** The endpoint the next call will try first, for the receipt of a call that failed. */
  readonly currentEndpoint: string;
  /** Default consistency of this connection. */
  readonly serializable: boolean;
  /** Largest reply accepted in bytes. */
  readonly byteBudget: number;
  /** Costs a round trip. Absent for a snapshot, which has no server to protect. */
  readonly safePages?: ((signal: AbortSignal) => Promise<SafePages>) | undefined;
  /** Whether kine answers in place of etcd, as far as its replies have shown. */
  readonly isKine?: boolean;
  /** Like `isKine`, but also true after a stream that looked like kine's, which is no proof. */
  readonly mayBeKine?: boolean;
  readonly usesTls?: boolean;
  range(request: RangeRequest, options?: CallOptions): Promise<RangeReply>;
  /**
   * Yields messages as they arrive, with backpressure: at most a few messages are buffered. Leaving
   * the loop early cancels the call (rule S5). A refused call fails at the first `next()`.
   */
  rangeStream(request: RangeRequest, options?: CallOptions): AsyncIterable<RangeStreamChunk>;
  watch(request: WatchRequest, options?: CallOptions): WatchStream;
  status(endpoint: string, options?: CallOptions): Promise<MemberStatus>;
  members(options?: CallOptions): Promise<readonly Member[]>;
  /** Visits a snapshot's old revisions, oldest first. `readWrite` can read each again. */
  visitOldRevisions?(visit: (old: OldRevision) => void, options?: CallOptions): Promise<void>;
  /** Visits all that a snapshot holds of these keys, oldest first, also from before the compaction. */
  visitRevisions?(
    keys: Pick<RangeRequest, 'key' | 'rangeEnd'>,
    visit: (stored: StoredRevision) => void,
    options?: CallOptions,
  ): Promise<void>;
  /** What a snapshot holds of these revisions, oldest first. Both ends are included. */
  revisionsBetween?(from: bigint, to: bigint): Iterable<StoredRevision>;
  /** What was put at exactly this revision of a snapshot, also before the compaction. */
  readWrite?(key: Uint8Array, revision: bigint): KeyValue | undefined;
  /**
   * A call that costs etcd nothing. It needs no login, and the observer does not see it. Its timeout
   * does not run while the endpoint's other replies arrive.
   */
  ping?(endpoint: string, deadlineMs: number): Promise<void>;
  /** Pings, and replaces a connection that stays silent. Fails if a new one does too. */
  testConnection?(endpoint: string): Promise<void>;
  /**
   * Call it before the first read. An observed reader no longer reconnects between calls: the observer
   * decides when to try again.
   */
  observe?(observer: ConnectionObserver): void;
  close(): void;
}
