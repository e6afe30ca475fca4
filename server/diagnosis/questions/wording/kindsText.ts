/** How a card names resources, and lists names. */
import { qualifiedName } from '#common/cluster/groupResource';
import { pluralKind } from '#engine/kube/resources/pluralKind';
import { BUILT_IN } from '#engine/kube/resources/resources';

const KINDS: ReadonlyMap<string, string> = new Map(
  BUILT_IN.map((each) => [qualifiedName(each), each.kind]),
);

/** A resource's kind, such as `Lease` for `leases.coordination.k8s.io`. A custom resource keeps its name. */
export const kindText = (resource: string): string => KINDS.get(resource) ?? resource;

/** The plural kind: `NetworkPolicies` for `networkpolicies.networking.k8s.io`. A custom resource keeps its name. */
export function kindsText(resource: string): string {
  const kind = KINDS.get(resource);
  const [plural = ''] = resource.split('.', 1);
  return kind === undefined ? resource : pluralKind(kind, plural);
}

/** Joins names into an English list, such as `Pods, Nodes, and Secrets`. */
export const listText = (names: readonly string[]): string =>
  new Intl.ListFormat('en').format(names);
