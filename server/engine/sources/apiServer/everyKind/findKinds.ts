/** The kinds that an API server stores, as its discovery names them. */
import { latin1 } from '#common/cluster/bytes';
import { qualifiedName } from '#common/cluster/groupResource';
import { compareUtf8 } from '#common/go/goText';
import { isMetricsGroup, isNotStored } from '#engine/kube/resources/notStored';
import {
  DEFAULT_ROOT,
  findResource,
  prefixOfKey,
  resourceOfOwner,
  resourceOfPrefix,
  rootBytes,
} from '#engine/kube/resources/resources';
import type { Crd } from '#engine/lists/targets/crd';
import { definitionName } from '#engine/lists/targets/matchCrds';
import { customTarget, type ListTarget } from '#engine/lists/targets/target';
import type { KindsSearched } from '#protocol/queries/kindsSearched';
import type { ClusterError } from '../client/errors';
import type { GetPath } from '../client/kubectl';
import { Discovery } from '../discovery';

/** These groups serve objects that another group serves too. */
const SECOND_NAMES: ReadonlySet<string> = new Set(['events.k8s.io', 'extensions']);

export interface FoundKinds extends Pick<KindsSearched, 'computed' | 'clusterScoped'> {
  /** In the order of their keys in etcd. */
  readonly kinds: readonly ListTarget[];
  readonly failedGroups: readonly (readonly [string, ClusterError])[];
}

/** With a namespace, finds only the kinds that have one. Throws if the core group's discovery fails. */
export async function findKinds(get: GetPath, namespace: string): Promise<FoundKinds> {
  const discovery = new Discovery(get);
  const served = await discovery.listableResources();
  const coreError = discovery.failedGroups.get('');
  if (coreError) throw coreError;

  const all = served.filter(
    (each) => !isNotStored(definitionName(each)) && !SECOND_NAMES.has(each.group),
  );
  const inScope = all.filter(({ namespaced }) => namespaced || namespace === '');
  const stored = inScope.filter((each) => !isComputed(each)).map(targetOf);
  return {
    kinds: stored.sort((a, b) => compareUtf8(`${a.path}/`, `${b.path}/`)),
    failedGroups: [...discovery.failedGroups].filter(([group]) => !isMetricsGroup(group)),
    computed: inScope.filter(isComputed).map(definitionName),
    clusterScoped: all.length - inScope.length,
  };
}

/** The resource of a row, as kubectl names it. Empty if the key names none. */
export function resourceOfKey(key: Uint8Array): string {
  const prefix = prefixOfKey(rootBytes(DEFAULT_ROOT), key);
  const resource = prefix && resourceOfOwner(resourceOfPrefix(latin1(prefix)));
  return resource ? qualifiedName(resource) : '';
}

const isComputed = ({ servedBy }: Crd): boolean => servedBy === 'otherServer';

/** A built-in kind gets its path in etcd, which orders the rows and masks Secrets. */
function targetOf(definition: Crd): ListTarget {
  const target = customTarget(definition, definition.versions[0]?.name ?? '', DEFAULT_ROOT);
  const prefix = findResource(target.name)?.resource.prefix;
  return prefix === undefined ? target : { ...target, path: `/${prefix}` };
}
