/** Kubernetes 1.37 and 1.38: the rules that `cache/` itself follows. */
import { cacheHelper, shouldDelegateList } from '../delegation';
import { afterFailure, cacheLimit, canDelegateWhenNotReady } from '../firstSource';
import type { VersionRules } from './rules';

export const v1_37: VersionRules = {
  readsRevisionBeforeReady: false,
  shouldDelegateList: (options, facts, gates) =>
    shouldDelegateList(
      options,
      cacheHelper({ ...facts, snapshotting: gates.ListFromCacheSnapshot }),
    ),
  whenNotReady: (options) => (canDelegateWhenNotReady(options) ? 'etcd' : 'refused'),
  getWhenNotReady: () => 'etcd',
  afterFailure: (failure, consistentRead, gates) =>
    afterFailure(failure, consistentRead, {
      listFromCacheSnapshot: gates.ListFromCacheSnapshot,
      consistentListFromCacheSkipTimeoutFallback: gates.ConsistentListFromCacheSkipTimeoutFallback,
    }),
  cacheLimit,
};
