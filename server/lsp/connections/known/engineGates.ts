import type { CacheGates } from '#engine/store/cache/firstSource';
import { defaultGates } from '#engine/store/cache/versions/gates';
import { NEWEST_VERSION } from '#engine/store/cache/versions/version';
import type { FeatureGates } from '#engine/store/interfaces';
import type { ConnectionHolder } from '../connectionHolder';
import type { ServerSettings } from '../../editor/settings';

export type EngineGates = FeatureGates & CacheGates;

/** The feature gates that our engine runs with. Those missing from the settings get the newest version's defaults. */
export function engineGates(
  { rangeStreamGate }: Pick<ConnectionHolder, 'rangeStreamGate'>,
  { current }: Pick<ServerSettings, 'current'>,
): EngineGates {
  const gates = { ...defaultGates(NEWEST_VERSION), ...current.featureGates };
  return {
    etcdRangeStream: rangeStreamGate,
    allowUnsafeMalformedObjectDeletion: gates.AllowUnsafeMalformedObjectDeletion,
    listFromCacheSnapshot: gates.ListFromCacheSnapshot,
    consistentListFromCacheSkipTimeoutFallback: gates.ConsistentListFromCacheSkipTimeoutFallback,
  };
}
