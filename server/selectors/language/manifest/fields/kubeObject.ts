/** Finds the Kubernetes objects of a YAML document. */
import { isSeq } from 'yaml';
import { qualifiedName } from '#common/cluster/groupResource';
import { BUILT_IN, type Resource } from '#engine/kube/resources/resources';
import { stringValue, type YamlEntry, type YamlTree, type YamlValue } from '../../yaml/yamlTree';
import { normalizeKeys } from '../../kustomize/kustomizationKeys';
import { isFragment } from '../summaries/roles';
import {
  apiGroup,
  emptyTree,
  KUSTOMIZATION,
  fieldsOfWrittenKind,
  type FieldTree,
  type WrittenKind,
  type WrittenVersion,
} from './selectorFields';

export interface KubeObject {
  readonly value: YamlValue;
  /** The fields that may hold selectors and labels. */
  readonly selectorFields: FieldTree;
  /** Undefined if missing or templated. */
  readonly namespace: string | undefined;
  /** A template decides which namespace it is. */
  readonly isNamespaceTemplated: boolean;
  /** As kubectl names it; undefined for a custom resource, and where a template chooses the kind. */
  readonly resource: string | undefined;
  /** The object's Go type is one of Kubernetes' own. */
  readonly isBuiltIn: boolean;
  /** The object's definition may have no schema, so the API server stores any field. */
  readonly isOpen: boolean;
  /** A custom resource with a list of other objects to apply. */
  readonly isWrapper?: boolean;
}

/**
 * A field's name in the errors of Go's decoder, such as `ObjectMeta.spec.template.metadata.labels`;
 * undefined for a custom resource. Includes the embedded `VolumeSource`, which no manifest names.
 */
export function goFieldPath(
  { isBuiltIn }: KubeObject,
  path: string,
  holder: string | undefined,
): string | undefined {
  if (!isBuiltIn || holder === undefined) return undefined;

  const within = path.replace(/\bvolumes\[\d+\]/, 'volumes.VolumeSource');
  return `${holder}.${within.replace(/\[\d+\]/g, '')}`;
}

/** The objects of a document: one, those of a list, a wrapper with its objects, or none. */
export function findKubeObjects(tree: YamlTree, fileName = ''): KubeObject[] {
  const root = tree.root();
  if (isKustomization(fileName)) normalizeKeys(tree, root);
  const kinds = alternativeEntries(tree, root, 'kind');
  if (kinds.length === 0 && isKustomization(fileName)) return [parseObject(tree, root, [], [])];

  const versions = alternativeEntries(tree, root, 'apiVersion');

  // A template may write the version with its key.
  const isObject = versions.length > 0 || (root.isBesideTemplate && !tree.hasCertainKeys(root));
  const kind = stringValue(kinds.at(-1)) ?? '';
  if (!isObject || kind === '') return [];

  // The arms of an `if` write objects of different kinds, and the last kind does not fit the others.
  const all = (name: string): YamlEntry[] =>
    tree.hasTemplates ? tree.entries(root, (key) => key === name) : [];
  if (all('kind').some((each) => stringValue(each) !== kind) && all('spec').length > 1) return [];

  const items = listItems(tree, root, kind);
  if (items === undefined || !isSeq(items.node)) {
    return withWrapped(tree, parseObject(tree, root, versions, kinds));
  }

  const itemKind = kind.replace(/List$|^Template$/, '');
  return tree.items(items).flatMap((item) => parseListItem(tree, item, versions, itemKind));
}

/** Where wrappers list whole objects, such as a ManifestWork or a SyncSet. Other lists may hold patches. */
const WRAPPED_LISTS = ['workload.manifests', 'manifests', 'resources', 'objects'];

function withWrapped(tree: YamlTree, object: KubeObject): KubeObject[] {
  if (object.isBuiltIn) return [object];

  const wrapped = WRAPPED_LISTS.flatMap((path) => tree.itemsAt(object.value, `spec.${path}`))
    .filter((item) => tree.field(item, 'apiVersion') && tree.field(item, 'metadata'))
    .filter((item) => !isFragment(tree, item, stringValue(tree.field(item, 'kind')) ?? ''))
    .flatMap((item) => parseListItem(tree, item, [], ''));
  return wrapped.length === 0 ? [object] : [{ ...object, isWrapper: true }, ...wrapped];
}

/** A document that is no object, such as the values of a chart. */
export function plainDocument(tree: YamlTree): KubeObject {
  return {
    value: tree.root(),
    selectorFields: emptyTree(),
    namespace: undefined,
    isNamespaceTemplated: false,
    resource: undefined,
    isBuiltIn: false,
    isOpen: false,
  };
}

/** Whether a file name, with or without folders, is a kustomization's. Its text need not say what it is. */
export function isKustomization(fileName: string): boolean {
  return /(?:^|[\\/])(?:kustomization\.ya?ml|Kustomization)$/.test(fileName);
}

/** Most that a template is taken to choose from. */
const MAX_ALTERNATIVES = 10;

/** Returns the last entry of a key, or all of them if a template may choose one. */
function alternativeEntries(tree: YamlTree, value: YamlValue, name: string): YamlEntry[] {
  const entries = tree
    .entries(value, (key) => key === name)
    .filter((entry) => stringValue(entry) !== undefined);
  return entries.slice(entries.at(-1)?.isBesideTemplate === true ? -MAX_ALTERNATIVES : -1);
}

/** The objects in a `List`, or in an OpenShift `Template`. */
function listItems(tree: YamlTree, root: YamlValue, kind: string): YamlValue | undefined {
  if (kind === 'Template') return tree.field(root, 'objects');
  return kind.endsWith('List') ? tree.field(root, 'items') : undefined;
}

/** Reads the object in an item of a list. In a list of one kind, items may leave out their `kind`. */
function parseListItem(
  tree: YamlTree,
  item: YamlValue,
  listVersions: readonly YamlEntry[],
  listKind: string,
): KubeObject[] {
  const kinds = alternativeEntries(tree, item, 'kind');
  const versions = alternativeEntries(tree, item, 'apiVersion');
  const kind = stringValue(kinds.at(-1)) ?? listKind;
  if (kind === '') return [];

  const named = kinds.length === 0 ? listKind : kinds;
  return [parseObject(tree, item, versions.length === 0 ? listVersions : versions, named)];
}

/**
 * Works out an object's resource, namespace and selector fields. `kinds` may be the kind that a list has
 * for its items. Without any, the object is a kustomization.
 */
function parseObject(
  tree: YamlTree,
  value: YamlValue,
  versions: readonly YamlEntry[],
  kinds: readonly YamlEntry[] | string,
): KubeObject {
  const written = kinds.length === 0 ? KUSTOMIZATION_KIND : parseKind(tree, value, versions, kinds);
  const known = builtInResources(written);
  const [only, ...others] = new Set(known);
  return {
    value,
    selectorFields: fieldsOfWrittenKind(written),
    ...namespaceOf(tree, value),
    resource: only === undefined || others.length > 0 ? undefined : qualifiedName(only),
    isBuiltIn: known.every((each) => each !== undefined) || isBuiltInGroup(written),
    isOpen: written.kinds.some((kind) => KINDS_WITHOUT_SCHEMA.has(kind)),
  };
}

/** Argo Workflows' `manifests/base/crds/minimal` omit the schemas of these kinds. */
const KINDS_WITHOUT_SCHEMA: ReadonlySet<string> = new Set([
  'Workflow',
  'WorkflowTemplate',
  'ClusterWorkflowTemplate',
]);

function namespaceOf(
  tree: YamlTree,
  value: YamlValue,
): Pick<KubeObject, 'namespace' | 'isNamespaceTemplated'> {
  const metadata = tree.field(value, 'metadata');
  const entry = metadata && tree.field(metadata, 'namespace');

  // A template in the metadata may add a namespace.
  const isBeside =
    metadata?.isBesideTemplate === true && (entry === undefined || entry.isBesideTemplate);
  const namespace = entry && untemplatedText(tree, entry);
  const isUnread =
    entry !== undefined && namespace === undefined && stringValue(entry) !== undefined;
  const isNamespaceTemplated = isBeside || isUnread;
  return { namespace: isNamespaceTemplated ? undefined : namespace, isNamespaceTemplated };
}

const KUSTOMIZATION_KIND: WrittenKind = {
  versions: [{ apiVersion: KUSTOMIZATION, group: apiGroup(KUSTOMIZATION) }],
  kinds: ['Kustomization'],
};

function parseKind(
  tree: YamlTree,
  value: YamlValue,
  versions: readonly YamlEntry[],
  kinds: readonly YamlEntry[] | string,
): WrittenKind {
  const names =
    typeof kinds === 'string' ? [kinds] : kinds.map((kind) => untemplatedText(tree, kind));
  const written =
    versions.length === 0 ? [ANY_VERSION] : versions.map((each) => parseVersion(tree, each));
  if (!names.includes(undefined)) {
    return { versions: written, kinds: names.flatMap((name) => name ?? []) };
  }

  const isWorkload =
    written.every(({ group = 'apps' }) => group === 'apps') &&
    tree.fieldAt(value, 'spec.template.spec.containers') !== undefined;
  return { versions: written, kinds: isWorkload ? ['Deployment', 'StatefulSet', 'DaemonSet'] : [] };
}

const ANY_VERSION: WrittenVersion = { apiVersion: undefined, group: undefined };

function parseVersion(tree: YamlTree, entry: YamlEntry): WrittenVersion {
  const apiVersion = untemplatedText(tree, entry);
  if (apiVersion !== undefined) return { apiVersion, group: apiGroup(apiVersion) };

  const text = stringValue(entry) ?? '';
  const slash = text.indexOf('/');
  const span =
    slash < 0 ? undefined : tree.mappedText(entry.node)?.toDocument({ start: 0, end: slash });
  const group = text.slice(0, Math.max(0, slash));
  const isOpen = span === undefined || tree.isTemplated(group, span);
  return { apiVersion, group: isOpen ? undefined : group };
}

/** The value as a string, unless a template or a placeholder replaces a part of it. */
export function untemplatedText(tree: YamlTree, value: YamlValue): string | undefined {
  const text = stringValue(value);
  return text === undefined || tree.isTemplated(text, value.span) ? undefined : text;
}

/** The resource of each kind that may be meant, or undefined for one that is not built in. */
function builtInResources({ versions, kinds }: WrittenKind): (Resource | undefined)[] {
  if (kinds.length === 0) return [undefined];

  return versions.flatMap(({ group }) =>
    kinds.flatMap((kind) => {
      if (group !== undefined) return [RESOURCES_BY_KIND.get(`${group} ${kind}`)];

      const named = BUILT_IN.filter((each) => each.kind === kind);
      return named.length === 0 ? [undefined] : named;
    }),
  );
}

function isBuiltInGroup({ versions }: WrittenKind): boolean {
  return versions.every(({ group }) => group !== undefined && BUILT_IN_GROUPS.has(group));
}

const RESOURCES_BY_KIND: ReadonlyMap<string, Resource> = new Map(
  BUILT_IN.map((each) => [`${each.group || 'core'} ${each.kind}`, each]),
);

/** Groups whose kinds are never stored, or no longer. */
const BUILT_IN_GROUPS: ReadonlySet<string> = new Set([
  'core',
  'apps',
  'autoscaling',
  'batch',
  'extensions',
  'policy',
  'authorization.k8s.io',
  'authentication.k8s.io',
]);

/**
 * The resource of a built-in kind, as kubectl names it. Without a group undefined where several groups
 * have such a kind; `core` or nothing is the empty one.
 */
export function resourceOfKind(kind: string, group?: string): string | undefined {
  const [only, ...others] = BUILT_IN.filter(
    (each) =>
      each.kind === kind && (group === undefined || each.group === group.replace(/^core$/, '')),
  );
  return only === undefined || others.length > 0 ? undefined : qualifiedName(only);
}
