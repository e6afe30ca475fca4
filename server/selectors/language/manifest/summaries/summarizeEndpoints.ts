/** Reads whether an Endpoints object or an EndpointSlice has hand-written addresses. */
import { stringValue, type YamlTree, type YamlValue } from '../../yaml/yamlTree';
import type { DocumentObject } from './summary';

/** Undefined for another kind, and for an object from a dump of a cluster. */
export function summarizeEndpoints(
  tree: YamlTree,
  value: YamlValue,
  kind: string,
): DocumentObject['endpoints'] {
  if (kind !== 'Endpoints' && kind !== 'EndpointSlice') return undefined;
  if (tree.fieldAt(value, 'metadata.uid') !== undefined) return undefined;

  const targets =
    kind === 'Endpoints'
      ? tree.itemsAt(value, 'subsets').flatMap((subset) => tree.itemsAt(subset, 'addresses'))
      : tree.itemsAt(value, 'endpoints');

  // Kubernetes names the Pod of each address that it writes, which also shows in a cleaned dump.
  const isPod = (target: YamlValue): boolean =>
    stringValue(tree.fieldAt(target, 'targetRef.kind')) === 'Pod';
  return { hasAddresses: !targets.every(isPod) };
}
