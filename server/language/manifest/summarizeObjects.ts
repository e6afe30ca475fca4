/** Summarizes the objects of a parsed YAML document: their labels and what they select. */
import { join } from 'node:path';
import { DEFAULT_LABEL_RULES, labelRequirement, parseLabels } from './checkLabels';
import { untemplatedText, type KubeObject } from './kubeObject';
import type { SelectorInfo } from '../model';
import {
  isTrue,
  stringValue,
  type YamlEntry,
  type YamlTree,
  type YamlValue,
} from '../yaml/yamlTree';
import { isFragment, NAMESPACE_NAME_LABEL, roleOf, templatePath } from './roles';
import { summarizePorts } from './summarizePorts';
import {
  isTarget,
  wantedValues,
  type DocumentObject,
  type ObjectRole,
  type ObjectSelection,
} from './summary';

/** No valid name, key or value is longer. */
const MAX_TEXT_LENGTH = 317;

const MAX_NAMESPACES = 20;
const MAX_PORTS = 20;

/** Fields in which Flux and Argo CD's Applications and ApplicationSets add labels. */
const ADDED_LABELS = ['spec.', 'spec.template.spec.'].flatMap((spec) => [
  `${spec}commonMetadata.labels`,
  `${spec}syncPolicy.managedNamespaceMetadata.labels`,
  `${spec}source.kustomize.commonLabels`,
]);

/** Undefined if missing or templated. */
export function untemplatedTextAt(
  tree: YamlTree,
  from: YamlValue,
  path: string,
): string | undefined {
  const entry = tree.fieldAt(from, path);
  const text = entry && untemplatedText(tree, entry);
  return text !== undefined && text.length <= MAX_TEXT_LENGTH ? text : undefined;
}

/** `selectors` are those of this object. Undefined if no check needs the object. */
export function summarizeObject(
  tree: YamlTree,
  object: KubeObject,
  selectors: readonly SelectorInfo[],
): DocumentObject | undefined {
  const { value, namespace, isNamespaceTemplated } = object;
  const kind = untemplatedTextAt(tree, value, 'kind') ?? '';
  const role = roleOf(tree, object, kind);
  const reader = new SelectionReader(tree, object, selectors);
  const selections = reader.read(kind, role);
  const { outerPeers } = reader;
  const addedKeys = (object.isBuiltIn ? [] : ADDED_LABELS)
    .flatMap((path) => tree.fieldAt(value, path) ?? [])
    .flatMap((map) => tree.entries(map).map(({ key }) => String(key.value)));
  const moved = object.isBuiltIn ? [] : readMovedFolders(tree, value, kind);
  if (role === 'other' && [...selections, ...addedKeys, ...moved].length === 0) return undefined;
  const name = untemplatedTextAt(tree, value, 'metadata.name');
  const place = tree.fieldAt(value, role === 'other' ? 'spec.selector' : 'kind');
  const ports = readPorts(tree, value, kind);
  const summary = {
    role,
    kind,
    name,
    namespace,
    isNamespaceTemplated,
    isFragment: role === 'pods' && isFragment(tree, value, kind),
    isConditional: tree.overlapsTemplate({ start: 0, end: value.span.start }),
    selections,
    ...(outerPeers.length > 0 && { outerPeers }),
    ...((!isTarget(role) || templatePath(kind)) && { ownLabels: metadataLabels(tree, value) }),
    ...(ports.length > 0 && { ports }),
    ...summarizePorts(tree, value, kind),
    ...(addedKeys.length > 0 && { addedKeys }),
    ...(moved.length > 0 && { movedFolders: moved }),
    span: place?.keySpan ?? { start: value.span.start, end: value.span.start },
    ...(isTarget(role) ? readLabels(tree, value, kind) : { labels: new Map(), unknownKeys: [] }),
  };
  if (role !== 'namespaces' || name === undefined)
    return { ...summary, ...readSelectorKeys(tree, value, summary) };
  const labels = new Map([...summary.labels, [NAMESPACE_NAME_LABEL, name]]);
  return { ...summary, labels, selectorKeys: [NAMESPACE_NAME_LABEL] };
}

export function metadataLabels(tree: YamlTree, object: YamlValue): ReadonlyMap<string, string> {
  return readLabels(tree, object, '').labels;
}

function readPorts(tree: YamlTree, value: YamlValue, kind: string): string[] {
  const [list, name] = kind === 'Service' ? ['spec.ports', 'name'] : ['spec.endpoints', 'port'];
  const items = tree.itemsAt(value, list).slice(0, MAX_PORTS);
  return items.flatMap((item) => untemplatedTextAt(tree, item, name) ?? []);
}

/** The keys of a workload's own selector, or else all keys. */
function readSelectorKeys(
  tree: YamlTree,
  value: YamlValue,
  { role, labels, unknownKeys }: DocumentObject,
): Pick<DocumentObject, 'selectorKeys' | 'lostLabels'> {
  if (unknownKeys === undefined) return {};
  const selector = role === 'pods' ? tree.fieldAt(value, 'spec.selector') : undefined;
  const entries = selector ? tree.entries(tree.field(selector, 'matchLabels') ?? selector) : [];
  const all = [...labels.keys(), ...unknownKeys];
  const written = new Set(entries.map(({ key }) => key.value));
  const own = all.filter((key) => written.has(key));
  const selectorKeys = own.length > 0 ? own : all;
  const lostLabels = entries
    .filter((entry) => labels.get(String(entry.key.value)) !== stringValue(entry))
    .map((entry) => `${String(entry.key.value)}=${stringValue(entry) ?? ''}`);
  return {
    ...(selectorKeys.every((key) => labels.has(key)) && { selectorKeys }),
    ...(lostLabels.length > 0 && { lostLabels }),
  };
}

/** A HelmRelease's `targetNamespace` and Argo CD's `destination` only fill in a missing namespace. */
function readMovedFolders(tree: YamlTree, value: YamlValue, kind: string): string[] {
  const isFlux = kind === 'Kustomization';
  const argo = ['spec', 'spec.template.spec'].flatMap((at) => [`${at}.source`, `${at}.sources`]);
  return (isFlux ? ['spec'] : argo)
    .flatMap((path) => tree.fieldAt(value, path) ?? [])
    .flatMap((source) => [source, ...tree.items(source)])
    .filter((source) => tree.fieldAt(source, isFlux ? 'targetNamespace' : 'kustomize.namespace'))
    .map((source) => join('/', untemplatedTextAt(tree, source, 'path') ?? '', '/'));
}

type Labels = Pick<DocumentObject, 'labels' | 'labelSpans' | 'unknownKeys'> &
  Partial<Pick<DocumentObject, 'span'>>;

function readLabels(tree: YamlTree, value: YamlValue, kind: string): Labels {
  let at = value;
  let entry: YamlEntry | undefined;
  for (const step of `${templatePath(kind)}metadata.labels`.split('.')) {
    entry = tree.field(at, step);
    if (entry === undefined) {
      return { labels: new Map(), unknownKeys: tree.hasCertainKeys(at) ? [] : undefined };
    }
    // A template may write another branch of the same key.
    if (tree.entries(at, (key) => key === step).length > 1)
      return { labels: new Map(), unknownKeys: undefined };
    at = entry;
  }
  const { labels, invalidKeys } = parseLabels(tree, at, DEFAULT_LABEL_RULES);
  const valid = labels.filter(({ isValid }) => isValid);
  // An invalid label is reported already, and will be changed.
  const refused = labels.flatMap(({ key, isValid }) =>
    isValid ? [] : key.slice(0, MAX_TEXT_LENGTH),
  );
  const isRelabeled = kind === 'Rollout' && ROLLOUT_LABELS.test(tree.text);
  return {
    labels: new Map(valid.map(({ key, value }) => [key, value])),
    labelSpans: valid.map(({ key, span }) => ({ key, span })),
    unknownKeys:
      invalidKeys === undefined || isRelabeled ? undefined : [...invalidKeys, ...refused],
    ...(entry && { span: entry.keySpan }),
  };
}

/** Argo Rollouts adds these labels to the Pods during an update. */
const ROLLOUT_LABELS = /\b(?:canary|stable|active|preview)Metadata\b/;

const MAIN_PURPOSES: ReadonlyMap<string, ObjectSelection['purpose']> = new Map([
  ['Service', 'service'],
  ['PodDisruptionBudget', 'budget'],
  ['ServiceMonitor', 'monitor'],
  ['PodMonitor', 'monitor'],
]);

class SelectionReader {
  /** Filled by `read`. */
  readonly outerPeers: ObjectSelection[] = [];
  private readonly byAnchor: ReadonlyMap<number, SelectorInfo>;

  constructor(
    private readonly tree: YamlTree,
    private readonly object: KubeObject,
    private readonly selectors: readonly SelectorInfo[],
  ) {
    this.byAnchor = new Map(selectors.map((each) => [each.anchor.start, each]));
  }

  read(kind: string, role: ObjectRole): ObjectSelection[] {
    if (this.selectors.length === 0) return [];
    return [
      ...this.mainSelection(kind),
      ...(role === 'pods' ? this.antiAffinities(kind) : []),
      ...(kind === 'NetworkPolicy' && this.object.isBuiltIn ? this.policySelections() : []),
      ...this.selectors.flatMap(namespaceNames),
    ];
  }

  private mainSelection(kind: string): ObjectSelection[] {
    const { tree, object } = this;
    const purpose = MAIN_PURPOSES.get(kind);
    // An ExternalName Service ignores its selector.
    const isAlias = untemplatedTextAt(tree, object.value, 'spec.type') === 'ExternalName';
    if (purpose === undefined || isAlias) return [];
    const details = purpose === 'budget' ? { needsScale: this.needsScale() } : this.matchNames();
    return this.selection(purpose, tree.fieldAt(object.value, 'spec.selector')).map((each) => ({
      ...each,
      ...details,
      ...(tree.fieldAt(object.value, 'spec.namespaceSelector') && { hasNamespaceSelector: true }),
    }));
  }

  private needsScale(): boolean {
    const { tree } = this;
    const spec = tree.field(this.object.value, 'spec');
    if (spec === undefined) return false;
    // A template may write either field.
    if (tree.lacks(spec, 'maxUnavailable'))
      return untemplatedTextAt(tree, spec, 'minAvailable')?.endsWith('%') === true;
    return tree.lacks(spec, 'minAvailable');
  }

  private matchNames(): Pick<ObjectSelection, 'matchNames'> {
    const { tree } = this;
    const selector = tree.fieldAt(this.object.value, 'spec.namespaceSelector');
    const list = selector && tree.field(selector, 'matchNames');
    if (!selector || !list || !tree.isCertain(selector) || isTrue(tree.field(selector, 'any')))
      return {};
    const names = tree.items(list).map((item) => untemplatedText(tree, item) ?? '');
    const isKnown = names.length > 0 && names.length <= MAX_NAMESPACES && !names.includes('');
    return isKnown ? { matchNames: { names, span: list.keySpan } } : {};
  }

  /** Skips terms about other namespaces. */
  private antiAffinities(kind: string): ObjectSelection[] {
    const { tree } = this;
    const path = `${templatePath(kind)}spec.affinity.podAntiAffinity`;
    const items = (name: string): YamlValue[] =>
      this.items(`${path}.${name}DuringSchedulingIgnoredDuringExecution`);
    const preferred = items('preferred').flatMap((at) => tree.field(at, 'podAffinityTerm') ?? []);
    return [...items('required'), ...preferred]
      .filter((term) => !tree.field(term, 'namespaces') && !tree.field(term, 'namespaceSelector'))
      .flatMap((term) => this.selection('antiAffinity', tree.field(term, 'labelSelector')));
  }

  /** Upstream: `SetDefaults_NetworkPolicy` (`k8s.io/kubernetes/pkg/apis/networking/v1`). */
  private policySelections(): ObjectSelection[] {
    const rules = { Ingress: this.items('spec.ingress'), Egress: this.items('spec.egress') };
    const withRules = Object.entries(rules).flatMap(([type, all]) => (all.length > 0 ? type : []));
    const types = this.items('spec.policyTypes').flatMap((each) => stringValue(each) ?? []);
    const restricts = types.length > 0 ? types : ['Ingress', ...withRules];
    const traffic = { restricts, allows: withRules.filter((type) => restricts.includes(type)) };
    const own = this.selection('policy', this.tree.fieldAt(this.object.value, 'spec.podSelector'));
    const peers = [
      ...(restricts.includes('Ingress') ? rules.Ingress : []).flatMap((at) =>
        this.items('from', at),
      ),
      ...(restricts.includes('Egress') ? rules.Egress : []).flatMap((at) => this.items('to', at)),
    ];
    return [...own.map((each) => ({ ...each, traffic })), ...peers.flatMap((at) => this.peer(at))];
  }

  /** Skips the Pods of namespaces that are not selected by name. */
  private peer(peer: YamlValue): ObjectSelection[] {
    const pods = this.selection('peer', this.tree.field(peer, 'podSelector'));
    const entry = this.tree.field(peer, 'namespaceSelector');
    if (entry === undefined) return pods;
    const namespaces = this.selection('peer', entry);
    const [namespace, ...others] = namespaces
      .flatMap(({ requirements }) => requirements)
      .flatMap((each) => (each.key === NAMESPACE_NAME_LABEL ? wantedValues(each) : []));
    const named = others.length > 0 ? undefined : namespace;
    if (this.tree.fieldAt(peer, 'podSelector.matchLabels') !== undefined)
      this.outerPeers.push(...pods.map((each) => ({ ...each, namespace: named })));
    if (named === undefined) return namespaces;
    return [...namespaces, ...pods.map((each) => ({ ...each, namespace, namesNamespace: true }))];
  }

  private items(path: string, from = this.object.value): YamlValue[] {
    return this.tree.itemsAt(from, path);
  }

  private selection(
    purpose: ObjectSelection['purpose'],
    entry: YamlEntry | undefined,
  ): ObjectSelection[] {
    const selector = entry && this.byAnchor.get(entry.keySpan.start);
    if (entry === undefined || selector === undefined) return [];
    const { target, anchor, isComplete } = selector;
    const requirements = isComplete ? selector.requirements : this.knownPart(entry, selector);
    const selectsAll =
      selector.alternatives?.length === 1 && ['budget', 'policy'].includes(purpose);
    if (!isTarget(target.resource) || (requirements.length === 0 && !selectsAll)) return [];
    const { resource, namespace } = target;
    return [{ purpose, target: resource, namespace, requirements, isComplete, anchor }];
  }

  /** The labels without templates, unless a template decides which labels there are. */
  private knownPart(entry: YamlEntry, { form }: SelectorInfo): ObjectSelection['requirements'] {
    const { tree } = this;
    const map = form === 'map' ? entry : tree.field(entry, 'matchLabels');
    if (map === undefined) return [];
    const { labels, invalidKeys } = parseLabels(tree, map, DEFAULT_LABEL_RULES);
    const isKnown = invalidKeys !== undefined && labels.every(({ isValid }) => isValid);
    return isKnown ? labels.map((label) => labelRequirement(tree, label)) : [];
  }
}

function namespaceNames({ target, requirements, form }: SelectorInfo): ObjectSelection[] {
  if (target.resource !== 'namespaces' || form === 'text') return [];
  return requirements
    .filter(({ key, values }) => key === 'name' && values.length > 0)
    .map((requirement) => ({
      purpose: 'namespaceName',
      target: 'namespaces',
      namespace: undefined,
      requirements: [requirement],
      isComplete: true,
      anchor: requirement.span,
    }));
}
