/**
 * Kubernetes 1.31 and 1.32: the cache serves first pages and consistent reads, only from its latest
 * state. Upstream: `shouldDelegateList` and `GetList` of `pkg/storage/cacher/cacher.go`.
 */
import type { ListOptions } from '../../interfaces';
import { isLegacyExact } from '../delegation';
import { afterFailure, cacheLimit } from '../firstSource';
import type { Gates } from './gates';
import type { DelegationReason, VersionRules, VersionFacts } from './rules';
import { resilientCache } from './notReady';

export const v1_31: VersionRules = {
  readsRevisionBeforeReady: true,
  ...resilientCache,
  shouldDelegateList: (options, facts, gates) => {
    const because = delegationReason(options, facts, gates);
    const consistentRead = options.resourceVersion === '';
    if (because === undefined) return { toEtcd: false, consistentRead };
    return { toEtcd: true, consistentRead: because === 'consistent', because };
  },
  afterFailure: (failure, consistentRead) =>
    afterFailure(failure, consistentRead, {
      listFromCacheSnapshot: false,
      consistentListFromCacheSkipTimeoutFallback: false,
    }),
  cacheLimit,
};

function delegationReason(
  options: ListOptions,
  facts: VersionFacts,
  gates: Gates,
): DelegationReason | undefined {
  const { resourceVersion, resourceVersionMatch, predicate } = options;
  if (predicate.continueToken !== '') return 'continued';
  if (resourceVersionMatch === '' && isLegacyExact(options)) return 'exact';
  if (resourceVersionMatch !== '' && resourceVersionMatch !== 'NotOlderThan') return 'exact';
  if (resourceVersion !== '') return undefined;
  return gates.ConsistentListFromCache && facts.supportsProgress() ? undefined : 'consistent';
}
