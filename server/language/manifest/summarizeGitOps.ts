/** Reads what an object of Flux or Argo CD changes in the files that it applies. */
import { join } from 'node:path';
import { isTrue, type YamlTree, type YamlValue } from '../yaml/yamlTree';
import { untemplatedText } from './kubeObject';
import type { AddedLabels, DocumentObject } from './summary';

/** Undefined if it changes neither labels nor namespaces. */
export function summarizeGitOps(
  tree: YamlTree,
  value: YamlValue,
  kind: string,
): Pick<DocumentObject, 'addedKeys' | 'addedLabels' | 'movedFolders'> | undefined {
  // An ApplicationSet has the template of an Application.
  const specs = ['spec', 'spec.template.spec'].flatMap((at) => tree.fieldAt(value, at) ?? []);
  const sources = specs.flatMap((spec) =>
    [tree.field(spec, 'source') ?? [], tree.itemsAt(spec, 'sources')].flat(),
  );
  const read = (from: YamlValue, path: string, reach: AddedLabels['reach']): AddedLabels[] => {
    const map = tree.fieldAt(from, path);
    const keys = map ? tree.entries(map).map(({ key }) => String(key.value)) : [];
    return keys.length > 0 ? [{ keys, reach, folder: folderOf(tree, from) }] : [];
  };
  const addedLabels = [
    ...specs.flatMap((at) => read(at, 'commonMetadata.labels', 'metadata')),
    ...specs.flatMap((at) => read(at, 'syncPolicy.managedNamespaceMetadata.labels', 'namespace')),
    ...sources.flatMap((at) => read(at, 'kustomize.commonLabels', reachOf(tree, at))),
  ];
  const addedKeys = addedLabels.flatMap(({ keys }) => keys);
  // A HelmRelease's `targetNamespace` and Argo CD's `destination` only fill in a missing namespace.
  const moving =
    kind === 'Kustomization'
      ? specs.filter((at) => tree.field(at, 'targetNamespace'))
      : sources.filter((at) => tree.fieldAt(at, 'kustomize.namespace'));
  if (addedKeys.length === 0 && moving.length === 0) return undefined;
  return {
    ...(addedKeys.length > 0 && { addedKeys, addedLabels }),
    ...(moving.length > 0 && { movedFolders: moving.map((at) => folderOf(tree, at)) }),
  };
}

function folderOf(tree: YamlTree, source: YamlValue): string {
  const path = tree.field(source, 'path');
  return join('/', (path && untemplatedText(tree, path)) ?? '', '/');
}

function reachOf(tree: YamlTree, source: YamlValue): AddedLabels['reach'] {
  if (!isTrue(tree.fieldAt(source, 'kustomize.labelWithoutSelector'))) return 'selectors';
  return isTrue(tree.fieldAt(source, 'kustomize.labelIncludeTemplates')) ? 'templates' : 'metadata';
}
