/**
 * Kubernetes 1.33, and 1.34 to 1.36: the cache keeps snapshots if `ListFromCacheSnapshot` is on.
 * All four share the same delegation code. Since 1.34 that gate is on by default, the other two are
 * locked, and the cache reads etcd's revision only once it is ready. Upstream: `ShouldDelegateList`
 * of `pkg/storage/cacher/delegator/interface.go`, `delegator.go`.
 */
import { cacheHelper, shouldDelegateList } from '../delegation';
import { afterFailure, cacheLimit } from '../firstSource';
import type { VersionRules } from './rules';
import { resilientCache } from './notReady';

export const v1_33: VersionRules = {
  readsRevisionBeforeReady: true,
  ...resilientCache,
  shouldDelegateList: (options, facts, gates) =>
    shouldDelegateList(
      options,
      cacheHelper({
        ...facts,
        snapshotting: gates.ListFromCacheSnapshot,
        supportsProgress: () => gates.ConsistentListFromCache && facts.supportsProgress(),
      }),
    ),
  afterFailure: (failure, consistentRead, gates) =>
    afterFailure(failure, consistentRead, {
      listFromCacheSnapshot: gates.ListFromCacheSnapshot,
      consistentListFromCacheSkipTimeoutFallback: false,
    }),
  cacheLimit,
};

export const v1_34: VersionRules = { ...v1_33, readsRevisionBeforeReady: false };
