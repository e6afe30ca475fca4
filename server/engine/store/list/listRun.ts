/** The state shared by the steps of a running list. */
import { prefixStart } from '#common/cluster/bytes';
import type { Clock } from '#common/time/clock';
import type { Log } from '#common/process/log';
import type { EtcdReader } from '#engine/etcd/interfaces';
import type { StoreMetrics } from '#engine/ownMetrics/storeMetrics';
import type { AppendContext, ListProgress } from './appendChunk';
import type { ReadContext } from '../reads/chunks';
import type { SpanReader } from '../reads/spanChunks';
import { tokenEncoder } from '../tokens/continueToken';
import { itemErrors, type ItemErrors } from '../items/itemErrors';
import type {
  FeatureGates,
  GroupResource,
  ItemDecoder,
  ListHooks,
  ListItem,
  ListOptions,
  StreamSupport,
  UnreadablePolicy,
} from '../interfaces';
import { fullKey } from '../options/keys';
import { validateListOptions } from '../options/listOptions';
import { isUnfiltered } from '../items/predicate';
import type { ReceiptBuilder } from '../receipt/receipt';

export interface StoreConfig<T> {
  readonly etcd: EtcdReader;
  /** Storage root, such as `/registry`. */
  readonly root: string;
  /** Path of the resource below the root, such as `/pods`; starts with a slash. */
  readonly resourcePrefix: string;
  /** Replaces the root and all paths, without rules K1 and K2. It may be empty. */
  readonly rawPrefix?: Uint8Array | undefined;
  readonly groupResource: GroupResource;
  readonly decoder: ItemDecoder<T>;
  readonly streamSupport: StreamSupport;
  readonly metrics: StoreMetrics;
  readonly clock: Clock;
  readonly log: Log;
  readonly gates: FeatureGates;
  /**
   * Estimates the size of a list without a limit before reading it as one reply, and refuses it
   * above the byte budget. Upstream does not, so turn this off to compare requests with upstream's.
   */
  readonly guardUnlimitedReads: boolean;
  /**
   * Not in upstream: pages and streams ask for no values, so the decoder gets empty ones and the
   * items' sizes mean nothing. The guard still samples values: before 3.7, etcd loads them anyway.
   */
  readonly keysOnly?: boolean;
  /** Not in upstream: reads only those parts of the range that can have matches. */
  readonly spans?: SpanReader | undefined;
}

/** The list's position in etcd. */
export interface Position {
  /** Revision of the list; a list at the latest revision has 0 until the first reply. */
  revision: bigint;
  /** etcd's count from the last chunk's start. */
  count: bigint;
  hasMore: boolean;
  /** Whether etcd has replied. Until then, `revision` is only the requested one. */
  hasReply: boolean;
}

export interface ListRun<T> {
  readonly options: ListOptions;
  readonly hooks: ListHooks<T>;
  readonly read: ReadContext;
  readonly append: AppendContext<T>;
  readonly errors: ItemErrors;
  readonly progress: ListProgress<T>;
  /** Selected objects, unless a hook takes them. */
  readonly items: ListItem<T>[];
  readonly position: Position;
  readonly continueKey: Uint8Array | undefined;
  readonly startedAt: number;
  streamed: boolean;
}

function unreadablePolicy(gates: FeatureGates, { settings }: ListOptions): UnreadablePolicy {
  return settings?.unreadable ?? (gates.allowUnsafeMalformedObjectDeletion ? 'aggregate' : 'abort');
}

const emptyProgress = <T>(): ListProgress<T> => ({
  pending: [],
  inflatedBytes: 0,
  returned: 0,
  fetched: 0,
  examined: 0,
  evaluated: 0,
  evaluatedForMetrics: 0,
  lastKey: undefined,
});

/**
 * Checks a list's key and options, and builds its starting state. Throws `StoreError`; nothing is
 * read and no metric recorded then.
 */
export function acceptList<T>(
  config: StoreConfig<T>,
  options: ListOptions,
  hooks: ListHooks<T>,
  receipt: ReceiptBuilder,
): ListRun<T> {
  const { groupResource, metrics, clock, decoder, etcd, resourcePrefix, keysOnly = false } = config;
  const keyPrefix = fullKey(config, options.key, options.recursive);
  const { revision, continueKey } = validateListOptions(keyPrefix, options);
  const resourceKey = prefixStart(fullKey(config, resourcePrefix, false));
  const encodeToken = tokenEncoder(options);
  const errors = itemErrors(unreadablePolicy(config.gates, options), groupResource);
  const { predicate } = options;
  const { beforeRequest } = hooks;
  const shared = { groupResource, metrics, clock, signal: hooks.signal };
  return {
    options,
    hooks,
    read: {
      ...shared,
      etcd,
      keyPrefix,
      keysOnly,
      resourceKey,
      receipt,
      encodeToken,
      beforeRequest,
    },
    append: {
      ...shared,
      decoder,
      predicate,
      rejects: isUnfiltered(predicate) ? undefined : decoder.rejecter?.(predicate),
      errors,
    },
    errors,
    progress: emptyProgress<T>(),
    items: [],
    position: { revision, count: 0n, hasMore: false, hasReply: false },
    continueKey,
    startedAt: clock.monotonic(),
    streamed: false,
  };
}
