/** Reads what an object of Flux or Argo CD changes in the files that it applies. */
import { join } from 'node:path';
import { isTrue, stringValue, type YamlTree, type YamlValue } from '../../yaml/yamlTree';
import { untemplatedText } from '../fields/kubeObject';
import type { ToolChange, DocumentObject } from './summary';

/** Reads how a Flux or Argo CD object changes the files that it applies. Undefined if it changes nothing. */
export function summarizeGitOps(
  tree: YamlTree,
  value: YamlValue,
  kind: string,
): Pick<DocumentObject, 'toolChanges' | 'movedFolders'> | undefined {
  // An ApplicationSet has the template of an Application.
  const specs = ['spec', 'spec.template.spec'].flatMap((at) => tree.fieldAt(value, at) ?? []);
  const sources = specs.flatMap((spec) =>
    [tree.field(spec, 'source') ?? [], tree.itemsAt(spec, 'sources')].flat(),
  );
  const read = (from: YamlValue, path: string, reach: ToolChange['reach']): ToolChange[] => {
    const map = tree.fieldAt(from, path);
    const keys = map ? tree.entries(map).map(({ key }) => String(key.value)) : [];
    return keys.length === 0 ? [] : [{ folder: folderOf(tree, from), keys, reach }];
  };

  const toolChanges = [
    ...specs.flatMap((at) => read(at, 'commonMetadata.labels', 'metadata')),
    ...specs.flatMap((at) => read(at, 'syncPolicy.managedNamespaceMetadata.labels', 'namespace')),
    ...sources.flatMap((at) => read(at, 'kustomize.commonLabels', reachOf(tree, at))),
  ];
  if (kind === 'Kustomization') toolChanges.push(...specs.map((at) => readFlux(tree, at)));

  // A HelmRelease's `targetNamespace` and Argo CD's `destination` only fill in a missing namespace.
  const moving =
    kind === 'Kustomization'
      ? specs.filter((at) => tree.field(at, 'targetNamespace'))
      : sources.filter((at) => tree.fieldAt(at, 'kustomize.namespace'));
  if (moving.length > 0) {
    return { toolChanges, movedFolders: moving.map((at) => folderOf(tree, at)) };
  }

  return toolChanges.length > 0 ? { toolChanges } : undefined;
}

/** A Kustomization without `force` counts too, since the nearest one decides. */
function readFlux(tree: YamlTree, spec: YamlValue): ToolChange {
  const flux = {
    isForced: isTrue(tree.field(spec, 'force')),
    sourceKind: stringValue(tree.fieldAt(spec, 'sourceRef.kind')),
    sourceName: stringValue(tree.fieldAt(spec, 'sourceRef.name')),
  };
  return { folder: folderOf(tree, spec), keys: [], reach: 'metadata', flux };
}

function folderOf(tree: YamlTree, source: YamlValue): string {
  const path = tree.field(source, 'path');
  return join('/', (path && untemplatedText(tree, path)) ?? '', '/');
}

function reachOf(tree: YamlTree, source: YamlValue): ToolChange['reach'] {
  if (!isTrue(tree.fieldAt(source, 'kustomize.labelWithoutSelector'))) return 'selectors';
  return isTrue(tree.fieldAt(source, 'kustomize.labelIncludeTemplates')) ? 'templates' : 'metadata';
}
