/** What one input reveals about an API server and its etcd. Unknown properties are absent. */
import { qualifiedName, type GroupResource } from '#common/cluster/groupResource';
import type { Scrape } from '#engine/scrape/model';
import type { StoredObjects } from '#engine/scrape/storage/storedCounts';
import { capabilitiesOf } from './capabilities';
import { KUBERNETES_VERSIONS, nearestVersion, type KubernetesVersion } from './version';

/** An answer and how we know it; without an answer, why it is unknown. */
export interface Fact {
  readonly answer: boolean | undefined;
  readonly because: string;
}

export interface ServerDescription {
  /** The version as the input has it, such as `v1.34.3-eks-1`. */
  readonly version?: string | undefined;
  /** The older version that the server behaves like, such as `1.32`. */
  readonly emulatedVersion?: string | undefined;
  /** The newest version among several API servers, if they differ. `version` is the oldest. */
  readonly newestVersion?: string | undefined;
  /** A kubelet's version, such as `1.33`. No API server is older than its kubelets. */
  readonly minVersion?: string | undefined;
  /** The read of the version failed, or was too slow to wait for. */
  readonly isUnread?: true;
  /** No API server has ever written to this etcd. */
  readonly hasNoApiServer?: true;
  /** By `PLURAL.GROUP`, the address of the etcd that holds a resource, if it is not the main one. */
  readonly otherEtcds?: ReadonlyMap<string, string> | undefined;
  /** Gates that were set, as in `--feature-gates`. */
  readonly setGates?: ReadonlyMap<string, boolean> | undefined;
  /** Gates as the server reports them, so with the defaults of its version. */
  readonly reportedGates?: ReadonlyMap<string, boolean> | undefined;
  readonly watchCache?: boolean | undefined;
  /** Watch cache sizes by `PLURAL.GROUP`. */
  readonly watchCacheSizes?: ReadonlyMap<string, number> | undefined;
  /** The server runs with `--encryption-provider-config`, for any resource. */
  readonly hasEncryption?: boolean | undefined;
  /** The lowest version among the members that answered. */
  readonly etcdVersion?: string | undefined;
  /** Every member supports RequestWatchProgress. */
  readonly progress?: Fact | undefined;
  readonly rangeStream?: Fact | undefined;
  /** Stored objects by `PLURAL.GROUP`, and by `PLURAL.GROUP/NAMESPACE` for a counted namespace. */
  readonly stored?: ReadonlyMap<string, StoredObjects> | undefined;
  /** The server's metrics, whose counters show how it has served lists. */
  readonly scrape?: Scrape | undefined;
}

/** Whether a resource has a watch cache by default, as all but Events do. */
export function isCachedByDefault(
  resource: GroupResource | string,
  version: KubernetesVersion,
): boolean {
  const name = typeof resource === 'string' ? resource : qualifiedName(resource);
  return !capabilitiesOf(version).uncachedResources.includes(name);
}

/** The same for a server's release, such as `v1.34.3`. If that is unknown, every version must cache the resource. */
export function isCachedOnRelease(
  resource: GroupResource | string,
  release: string | undefined,
): boolean {
  const version = nearestVersion(release ?? '');
  const versions = version === undefined ? KUBERNETES_VERSIONS : [version];
  return versions.every((each) => isCachedByDefault(resource, each));
}
