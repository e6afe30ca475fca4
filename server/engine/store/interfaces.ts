/**
 * The LIST engine's contract. Rules and names follow `k8s.io/apiserver/pkg/storage`; sizes are
 * bytes, times milliseconds, revisions and counts int64 as bigint.
 */
import type { GroupResource } from '#common/cluster/groupResource';
import type { Arriving } from '#common/text/arrivingText';
import type { SampleCost } from '#common/text/ownReads';
import type { SearchedValue, TextSearch } from '#engine/kube/search/textSearch';
import type { ObjectIdentity, ShardSelector } from '#engine/kube/selectors/shardSelector';
import type { FieldSelector, LabelSelector, StringSet } from '#engine/kube/selectors/types';
import type { StoreError, UnreadableObject } from './errors';

export type { GroupResource };

export interface ObjectAttributes {
  readonly labels: StringSet;
  readonly fields: StringSet;
  /** Without it, the object is in no shard. */
  readonly identity?: ObjectIdentity;
}

/** The parsed filters of a list. Only `predicate.ts` decides whether an object matches them. */
export interface Selectors {
  readonly label: LabelSelector | undefined;
  readonly field: FieldSelector | undefined;
  readonly shard?: ShardSelector | undefined;
  /** Upstream has no such filter. */
  readonly search?: TextSearch | undefined;
}

/** Selection of one list (`storage.SelectionPredicate`). */
export interface Predicate extends Selectors {
  /** Maximum number of matching objects; zero or less is no limit (rule O6). */
  readonly limit: bigint;
  /** Continue token as the client sent it; empty for none. */
  readonly continueToken: string;
}

export interface ListOptions {
  /** Storage path below the root, such as `/pods/web`, or of one object when not recursive. */
  readonly key: string;
  /** The store has a `rawPrefix`, so the tokens are those of `encodeRawContinue`. */
  readonly isRaw?: boolean;
  /** The prefix is not Kubernetes', so a token may be escaped to hold its key (rule T4). */
  readonly isOutsideRoot?: boolean;
  /** False reads the single key (rule N2). */
  readonly recursive: boolean;
  readonly resourceVersion: string;
  /** Upstream's `Exact` and `NotOlderThan`, empty for the legacy rule; other text is an error. */
  readonly resourceVersionMatch: string;
  readonly predicate: Predicate;
  readonly settings?: ReadSettings | undefined;
}

export interface ItemContext {
  readonly key: Uint8Array;
  readonly modRevision: bigint;
}

export type Rejects = (bytes: Uint8Array, start: number, end: number) => boolean;

/** Turns stored bytes into objects. Both steps may throw; the message becomes part of the error. */
export interface ItemDecoder<T> {
  /** Undoes encryption at rest; throwing is upstream's "unable to transform key". */
  transform(value: Uint8Array, item: ItemContext): Uint8Array;
  decode(value: Uint8Array, item: ItemContext): T;
  /** Decodes a value without copying it out of the reply. */
  readonly inPlace?: InPlaceDecoder<T>;
  /** Attributes to match; throwing means "does not match" (upstream's `getAttrs`). */
  attributes(object: T): ObjectAttributes;
  /** What a search reads. Without it, a search matches nothing. */
  readonly searched?: ((object: T) => SearchedValue) | undefined;
  /**
   * Makes a prefilter for a byte range. It returns true only if the value is valid and does not
   * match, and false when in doubt.
   */
  rejecter?: (predicate: Selectors) => Rejects | undefined;
  /** Copies the object out of its reply. Absent if objects never share memory with one. */
  detach?(object: T): T;
}

/** Reads a value from a byte range of a reply. */
export interface InPlaceDecoder<T> {
  /** Whether transforming and decoding would surely succeed. False when it cannot tell. */
  isSurelyValid(bytes: Uint8Array, start: number, end: number): boolean;
  /** Makes the object of a valid value. They share memory. */
  make(bytes: Uint8Array, start: number, end: number): T;
}

export interface ListItem<T> {
  readonly object: T;
  readonly key: Uint8Array;
  readonly modRevision: bigint;
  /** Length of the stored value in bytes. */
  readonly size: number;
  /** The ID of the key's lease, if it has one. Only for values that were decoded at once. */
  readonly lease?: bigint;
}

/** What to do with an object that cannot be read (rule E3). */
export type UnreadablePolicy = 'abort' | 'aggregate' | 'skip';

/** The operation names in upstream's metrics. */
export type Operation =
  'list' | 'listStream' | 'get' | 'getCurrentResourceVersion' | 'listWithCount';

/** One etcd request of a list. Streams are one record, updated as chunks arrive. */
export interface RequestRecord {
  readonly n: number;
  readonly operation: Operation;
  readonly endpoint: string;
  readonly serializable: boolean;
  readonly startKey: Uint8Array;
  /** The end of the range; undefined for a single key. */
  readonly endKey: Uint8Array | undefined;
  readonly limit: bigint;
  readonly revision: bigint;
  readonly keys: number;
  readonly matched: number;
  /** Keys that were fetched but not examined, because the list ended first. Absent if none. */
  readonly unused?: number;
  /** Size of the reply messages as received, without gRPC frames. */
  readonly bytes: number;
  readonly durationMs: number;
  /** Absent until a byte of the reply is here, and for a snapshot. */
  readonly firstByteMs?: number;
  /** The part of a stream's time in which its rows were drawn or printed. Absent if small. */
  readonly outputMs?: number;
  /** Only while a slow reply arrives. For a stream, it counts all messages. */
  readonly arriving?: Arriving | undefined;
  /** Messages of a stream so far. */
  readonly chunks?: number;
  /** etcd's count of the keys from `startKey` to `endKey`. A stream has it only at its end. */
  readonly count?: bigint;
  /**
   * etcd answered RangeStream with Unimplemented (rule M2), or a learner refused it, which also
   * sets `error`.
   */
  readonly refused?: true;
  /** Our own count or size sample before a list without a limit. */
  readonly sample?: true;
  readonly error?: { readonly code: string; readonly message: string };
}

/** `arriving` reports bytes; `progress` reports a whole message, its matches or an error. */
export type RequestState = 'started' | 'arriving' | 'progress' | 'done';

export interface TotalRecord {
  readonly requests: number;
  /** How many of the requests were refused RangeStream calls; absent if none. */
  readonly refusedStreams?: number;
  /** The cost of our size samples. Included in `requests` and `durationMs`, not in `fetched`. */
  readonly samples?: SampleCost;
  readonly fetched: number;
  /** The sum of etcd's counts, without samples. */
  readonly counted?: number;
  /** Keys examined, unreadable ones included. */
  readonly examined: number;
  /** Keys decoded and tested. */
  readonly evaluated: number;
  readonly returned: number;
  /** The list's revision; null when the list failed before one was known. */
  readonly resourceVersion: bigint | null;
  /** Empty when nothing follows. */
  readonly continueToken: string;
  readonly remainingItemCount: bigint | null;
  /** How many requests fixed pages of the client's limit would take; null without a limit. */
  readonly naiveRequests: number | null;
  readonly streamed: boolean;
  /** A token may have lost its key, or etcd refused the keys below a granted one. */
  readonly mayHaveSkipped?: true;
  /** Absent if etcd served the list; `mixed` if the cache served only some of its pages. */
  readonly servedBy?: 'watchcache' | 'mixed';
  readonly largestReplyBytes: number;
  readonly durationMs: number;
  readonly error?: { readonly code: string; readonly message: string };
}

export interface Receipt {
  readonly requests: readonly RequestRecord[];
  readonly total: TotalRecord;
}

export interface ListResult<T> {
  /** Empty if `onItems` received the rows. */
  readonly items: readonly ListItem<T>[];
  readonly resourceVersion: bigint;
  readonly continueToken: string;
  readonly remainingItemCount: bigint | null;
  /** Skipped objects. Filled only under the policy `skip`. */
  readonly unreadable: readonly UnreadableObject[];
  /** The last key examined, if any. Continue tokens are checked against it. */
  readonly lastKey: Uint8Array | undefined;
  readonly receipt: Receipt;
}

/** A failed list, with the receipt of the requests it made. */
export class ListFailedError extends Error {
  override readonly name = 'ListFailedError';
  constructor(
    override readonly cause: StoreError,
    readonly receipt: Receipt,
    /**
     * Objects selected before the failure and not yet passed to the caller. The API server drops
     * them.
     */
    readonly items: readonly ListItem<unknown>[],
  ) {
    super(cause.message, { cause });
  }
}

/** How to read (rule S1 and the command line's `--stream`). */
export type StreamMode =
  /** Upstream: stream when the gate is on and the server is not marked as lacking it. */
  | 'auto'
  /** The gate is off. */
  | 'off'
  /** Ignore the ten-minute mark; fall back when refused. */
  | 'on'
  /** Fail instead of falling back. */
  | 'force';

/** How to size pages after the first. Upstream uses `doubling`; the rest are for comparison. */
export type PageSizing =
  | 'doubling'
  /** Every page has the size of the client's limit. */
  | 'fixed'
  /** Sizes pages by the share of keys that matched so far (`adaptivePages.ts`). */
  | 'adaptive';

/** The key count and estimated size of a range. */
export interface RangeMeasure {
  readonly count: bigint;
  /** Estimated size of one reply with all keys. */
  readonly bytes: number;
}

/** How the core reads a list from etcd. Kubernetes' clients cannot choose these. */
export interface ReadSettings {
  readonly unreadable?: UnreadablePolicy;
  readonly stream?: StreamMode;
  /** Defaults to `doubling`, as upstream. */
  readonly pageSizing?: PageSizing;
  /**
   * Streams a list that has both a limit and a selector, and cancels the stream when the list is
   * full. Upstream never does this.
   */
  readonly openStream?: boolean;
  /** A fresh count of the list's whole range. With it, a list without a limit skips its own count. */
  readonly measured?: RangeMeasure | undefined;
}

export interface ListHooks<T> {
  readonly signal?: AbortSignal;
  /** Called when a request starts, while its reply arrives, and when it ends. */
  readonly onRequest?: (record: RequestRecord, state: RequestState) => void;
  /**
   * Receives matching rows as they arrive; the result then has no items. Awaited, so a slow
   * consumer slows the reads. Rows are provisional until the list resolves.
   */
  readonly onItems?: (items: readonly ListItem<T>[]) => void | Promise<void>;
  /** Awaited before each request, so it can pause the list. To end the list, it rejects with `StoreError`. */
  readonly beforeRequest?: (() => Promise<void>) | undefined;
  /** Called once when a stream was refused and pages take over. */
  readonly onFallback?: (reason: string) => void;
}

export interface ListStore<T> {
  /** Rejects with `ListFailedError`, which carries the `StoreError` and the receipt. */
  getList(options: ListOptions, hooks?: ListHooks<T>): Promise<ListResult<T>>;
}

/** Remembers whether this etcd supports RangeStream (rule S3). */
export interface StreamSupport {
  supports(feature: 'RangeStream'): boolean;
  markUnsupported(feature: 'RangeStream'): void;
}

/** The API server's feature gates that the engine obeys. */
export interface FeatureGates {
  readonly etcdRangeStream: boolean;
  readonly allowUnsafeMalformedObjectDeletion: boolean;
}
