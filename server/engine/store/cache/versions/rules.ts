/** Decisions of the watch cache that differ between Kubernetes versions, as pure functions. */
import type { ListOptions } from '../../interfaces';
import type { CacheFacts, Delegation } from '../delegation';
import type { AfterFailure, CacheFailure } from '../firstSource';
import type { Gates } from './gates';

/** The state of the cache and etcd. Feature gates are passed separately. */
export type VersionFacts = Omit<CacheFacts, 'snapshotting'>;

/** Why a list cannot be served from the latest state alone. */
export type DelegationReason =
  | 'continued'
  | 'exact'
  /** The cache serves no pages. */
  | 'limited'
  | 'consistent';

export interface VersionDelegation extends Delegation {
  readonly because?: DelegationReason;
}

/** What happens to a list while the cache is not ready. */
export type NotReadyAction =
  | 'etcd'
  /** 429 at once. */
  | 'refused'
  /** Waits until the cache is ready, or returns 503 when the request times out. */
  | 'waits';

export interface VersionRules {
  /**
   * Whether a consistent read fetches etcd's revision even if the cache is not ready and then
   * refuses it.
   */
  readonly readsRevisionBeforeReady: boolean;
  /** Call it with valid options. Throws upstream's own error for a version that cannot be parsed. */
  readonly shouldDelegateList: (
    options: ListOptions,
    facts: VersionFacts,
    gates: Gates,
  ) => VersionDelegation;
  readonly whenNotReady: (options: ListOptions, gates: Gates) => NotReadyAction;
  readonly getWhenNotReady: (resourceVersion: string, gates: Gates) => 'etcd' | 'waits';
  readonly afterFailure: (
    failure: CacheFailure,
    consistentRead: boolean,
    gates: Gates,
  ) => AfterFailure;
  /** The limit that the cache applies; 0 for none. */
  readonly cacheLimit: (limit: bigint, resourceVersion: string) => bigint;
}
