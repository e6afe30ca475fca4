/**
 * What each Kubernetes version can do, by name. Code asks for a capability, and compares no versions.
 * Whatever a feature gate decides is in `gates.ts`.
 */
import { KUBERNETES_VERSIONS, type KubernetesVersion } from './version';

export interface Capabilities {
  /** By `PLURAL.GROUP`, the resources without a watch cache. Upstream: `DefaultWatchCacheSizes`. */
  readonly uncachedResources: readonly string[];
  /** The watch cache serves a list with a limit. */
  readonly paginates: boolean;
  /** The watch cache scans only the namespace, or the one key, that a request names. */
  readonly narrowsScans: boolean;
  /** The watch cache stops when a page is full, and does not copy the rest of the range first. */
  readonly stopsScans: boolean;
  /** A compaction drops every older snapshot of the watch cache, and only a write makes a new one (rule C8). */
  readonly dropsSnapshots: boolean;
  /** The start key in a token of the watch cache begins with a slash, unlike that in a token of etcd. */
  readonly marksCacheTokens: boolean;
  /** The server validates a list's options before it chooses between the cache and etcd. */
  readonly validatesFirst: boolean;
  /** Retry-After grows while the cache is not ready. */
  readonly backsOff: boolean;
  /** A shard that cannot be parsed is the client's error, and not an internal one. */
  readonly refusesBadShards: boolean;
  /** Flow control can count seats by bytes (rule A4). */
  readonly hasSeatsBySize: boolean;
  /** A watch that implies its initial events takes the seats of a list (rule A1). */
  readonly pricesLegacyWatches: boolean;
}

const OLDEST: Capabilities = {
  uncachedResources: ['events', 'events.events.k8s.io'],
  paginates: false,
  narrowsScans: false,
  stopsScans: false,
  dropsSnapshots: false,
  marksCacheTokens: false,
  validatesFirst: false,
  backsOff: false,
  refusesBadShards: false,
  hasSeatsBySize: false,
  pricesLegacyWatches: false,
};

/** How a version differs from the one before. */
const CHANGES: Readonly<Partial<Record<KubernetesVersion, Partial<Capabilities>>>> = {
  '1.31': { paginates: true, narrowsScans: true, marksCacheTokens: true },
  '1.33': { validatesFirst: true, backsOff: true },
  '1.34': { dropsSnapshots: true, hasSeatsBySize: true },
  '1.35': { pricesLegacyWatches: true },
  '1.38': {
    stopsScans: true,
    dropsSnapshots: false,
    marksCacheTokens: false,
    refusesBadShards: true,
  },
};

export function capabilitiesOf(version: KubernetesVersion): Capabilities {
  const upToVersion = KUBERNETES_VERSIONS.slice(0, KUBERNETES_VERSIONS.indexOf(version) + 1);
  return upToVersion.reduce((before, each) => ({ ...before, ...CHANGES[each] }), OLDEST);
}
