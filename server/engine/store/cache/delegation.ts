/**
 * Decides which lists the watch cache delegates to etcd (rules C3, C4). Upstream:
 * `ShouldDelegateList` in `pkg/storage/cacher/delegator/interface.go`,
 * and the cacher's own answers in `pkg/storage/cacher/cacher.go`.
 */
import { decodeContinue } from '../tokens/continueToken';
import type { ListOptions } from '../interfaces';
import { parseResourceVersion } from '../options/resourceVersion';

export interface Delegation {
  /** The cache cannot serve the list: etcd does. */
  readonly toEtcd: boolean;
  /** The list must be at least as new as etcd's revision at the time of the request. */
  readonly consistentRead: boolean;
}

/** `exactVersion` and `continued` throw upstream's plain error for text they cannot parse. */
export interface DelegationHelper {
  exactVersion(version: string, recursive: boolean): Delegation;
  continued(token: string, recursive: boolean): Delegation;
  consistentRead(): Delegation;
}

/** Each fact is looked up only when needed, in upstream's order. */
export interface CacheFacts {
  /** Continue tokens are relative to this prefix. */
  readonly keyPrefix: Uint8Array;
  /** The gate `ListFromCacheSnapshot`, while the cache was not found inconsistent. */
  readonly snapshotting: boolean;
  /** etcd supports RequestWatchProgress. */
  supportsProgress(): boolean;
  /** The cache has seen this revision. */
  hasSeen(revision: bigint): boolean;
  /** There is a snapshot of this revision or of an earlier one. */
  hasSnapshotFor(revision: bigint): boolean;
}

const FROM_CACHE: Delegation = { toEtcd: false, consistentRead: false };
const TO_ETCD: Delegation = { toEtcd: true, consistentRead: false };

/**
 * Decides whether etcd or the watch cache serves a list. Call with validated options. An unknown
 * match goes to etcd, which refuses it.
 */
export function shouldDelegateList(options: ListOptions, cache: DelegationHelper): Delegation {
  const { resourceVersion, resourceVersionMatch, recursive, predicate } = options;
  switch (resourceVersionMatch) {
    case 'Exact':
      return cache.exactVersion(resourceVersion, recursive);
    case 'NotOlderThan':
      return FROM_CACHE;
    case '':
      if (predicate.continueToken !== '') {
        return cache.continued(predicate.continueToken, recursive);
      }

      if (isLegacyExact(options)) return cache.exactVersion(resourceVersion, recursive);
      return resourceVersion === '' ? cache.consistentRead() : FROM_CACHE;
    default:
      return TO_ETCD;
  }
}

/** Whether a list without `resourceVersionMatch` is exact by the legacy rule: a limit, and a version other than 0. */
export function isLegacyExact({ resourceVersion, predicate }: ListOptions): boolean {
  return predicate.limit > 0n && resourceVersion !== '' && resourceVersion !== '0';
}

const consistent = (facts: CacheFacts): Delegation => ({
  toEtcd: !facts.supportsProgress(),
  consistentRead: true,
});

/**
 * Tells `shouldDelegateList` which exact, continued and consistent reads this cache can serve. It
 * never serves a single key at an exact version.
 */
export function cacheHelper(facts: CacheFacts): DelegationHelper {
  const { keyPrefix, snapshotting } = facts;
  const exact = (revision: bigint): Delegation => {
    // A past revision needs a snapshot. To reach a later one, the cache needs watch progress.
    const canServe = facts.hasSeen(revision)
      ? facts.hasSnapshotFor(revision)
      : facts.supportsProgress();
    return canServe ? FROM_CACHE : TO_ETCD;
  };

  return {
    exactVersion: (version, recursive) => {
      if (!recursive || !snapshotting) return TO_ETCD;
      return exact(parseResourceVersion(version));
    },
    continued: (token, recursive) => {
      if (!recursive || !snapshotting) return TO_ETCD;

      const { resourceVersion } = decodeContinue(token, keyPrefix);

      // A negative revision, as in the token of a 410, asks for the latest state.
      return resourceVersion > 0n ? exact(resourceVersion) : consistent(facts);
    },
    consistentRead: () => consistent(facts),
  };
}
