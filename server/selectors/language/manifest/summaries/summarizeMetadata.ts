/** Reads what an object's metadata says about its life in a cluster. */
import { isTrue, stringValue, type YamlTree, type YamlValue } from '../../yaml/yamlTree';
import type { DocumentObject, ObjectName } from './summary';

/** With these, Helm, Argo CD or Flux deletes the object and creates it again. */
const RECREATING = [
  ['annotations', 'helm.sh/hook', /./],
  ['annotations', 'argocd.argoproj.io/hook', /./],
  ['annotations', 'argocd.argoproj.io/sync-options', /Force=true/],
  ['annotations', 'kustomize.toolkit.fluxcd.io/force', /enabled/i],
  ['labels', 'kustomize.toolkit.fluxcd.io/force', /enabled/i],
] as const;

export function summarizeMetadata(
  tree: YamlTree,
  value: YamlValue,
): Pick<DocumentObject, 'stored' | 'isRecreated'> {
  const isRecreated = RECREATING.some(([field, key, text]) => {
    const map = tree.fieldAt(value, `metadata.${field}`);
    return map !== undefined && text.test(stringValue(tree.field(map, key)) ?? '');
  });

  // Only an API server gives an object a UID.
  const isStored = tree.fieldAt(value, 'metadata.uid') !== undefined;
  return {
    ...(isRecreated && { isRecreated }),
    ...(isStored && { stored: { controller: readController(tree, value) } }),
  };
}

/** The object's controlling owner. Skips a Node, whose mirrors of static Pods have nothing else in common. */
function readController(tree: YamlTree, value: YamlValue): ObjectName | undefined {
  const owners = tree.itemsAt(value, 'metadata.ownerReferences');
  const owner = owners.find((each) => isTrue(tree.field(each, 'controller')));
  const [kind, name] = ['kind', 'name'].map((key) => owner && stringValue(tree.field(owner, key)));
  return kind && name && kind !== 'Node' ? { kind, name } : undefined;
}
