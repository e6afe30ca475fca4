/** Summarizes the objects of a parsed YAML document: their labels and what they select. */
import { DEFAULT_LABEL_RULES, parseLabels } from '../checks/checkLabels';
import { untemplatedText, type KubeObject } from '../fields/kubeObject';
import type { SelectorInfo } from '../../model';
import { stringValue, type YamlEntry, type YamlTree, type YamlValue } from '../../yaml/yamlTree';
import { isFragment, NAMESPACE_NAME_LABEL, roleOf, templatePath, WORKLOAD_ENTRY } from './roles';
import { GETS_SELECTOR } from '../../kustomize/buildSteps';
import { readSelections } from './readSelections';
import { summarizeEndpoints } from './summarizeEndpoints';
import { summarizeGitOps } from './summarizeGitOps';
import { summarizeMetadata } from './summarizeMetadata';
import { requiredNodes } from './requiredNodes';
import { summarizeMonitoring } from './summarizeMonitoring';
import { summarizePorts } from './summarizePorts';
import { isTarget, type ClaimTemplate, type DocumentObject } from './summary';

/** No valid name, key or value is longer. */
const MAX_TEXT_LENGTH = 317;

const MAX_PORTS = 20;

/** The string at a path. Undefined if it is missing, templated or too long. */
export function untemplatedTextAt(
  tree: YamlTree,
  from: YamlValue,
  path: string,
): string | undefined {
  const entry = tree.fieldAt(from, path);
  const text = entry && untemplatedText(tree, entry);
  return text !== undefined && text.length <= MAX_TEXT_LENGTH ? text : undefined;
}

/** Reduces an object and its `selectors` to what the index keeps. Undefined if no check needs the object. */
export function summarizeObject(
  tree: YamlTree,
  object: KubeObject,
  selectors: readonly SelectorInfo[],
): DocumentObject | undefined {
  const { value, namespace, isNamespaceTemplated } = object;
  const kind = untemplatedTextAt(tree, value, 'kind') ?? '';
  const role = roleOf(tree, object, kind);
  const typed = { kind, role };
  const selecting = summarizeSelectors(tree, object, selectors, typed);
  const gitOps = object.isBuiltIn ? undefined : summarizeGitOps(tree, value, kind);
  const scales = kind === 'HorizontalPodAutoscaler' ? readScaled(tree, value) : undefined;
  const endpoints = object.isBuiltIn ? summarizeEndpoints(tree, value, kind) : undefined;
  const monitoring = summarizeMonitoring(tree, value, kind, selectors);
  const isNode = object.resource === 'nodes';
  const informsChecks = [gitOps, scales, endpoints, monitoring, isNode].some(Boolean);
  const hasRole = role !== 'other' || kind === WORKLOAD_ENTRY;
  if (!hasRole && !informsChecks && selecting.selections.length === 0) return undefined;

  const place = tree.fieldAt(value, role === 'other' && !endpoints ? 'spec.selector' : 'kind');
  const summary = {
    role,
    kind,
    apiVersion: untemplatedTextAt(tree, value, 'apiVersion'),
    name: untemplatedTextAt(tree, value, 'metadata.name'),
    namespace,
    isNamespaceTemplated,
    isFragment: role === 'pods' && isFragment(tree, value, kind),
    isConditional: tree.overlapsTemplate({ start: 0, end: value.span.start }),
    span: place?.keySpan ?? { start: value.span.start, end: value.span.start },
    ...selecting,
    ...(scales && { scales }),
    ...(endpoints && { endpoints }),
    ...(monitoring && { monitoring }),
    ...(isNode && { isNode }),
    ...summarizePorts(tree, value, kind),
    ...summarizeMetadata(tree, value),
    ...gitOps,
    ...summarizeSpec(tree, value, typed),
    ...summarizeLabels(tree, value, typed),
  };
  return withSelectorKeys(tree, value, summary);
}

type KindAndRole = Pick<DocumentObject, 'kind' | 'role'>;

/** What the object selects: other objects, the peers of a policy, and where its Pods may run. */
function summarizeSelectors(
  tree: YamlTree,
  object: KubeObject,
  selectors: readonly SelectorInfo[],
  typed: KindAndRole,
): Pick<DocumentObject, 'selections'> & Partial<DocumentObject> {
  const { value } = object;
  const { selections, outerPeers, affinities } = readSelections(tree, object, selectors, typed);
  const spreads = selectors.flatMap((it) => (it.emptyMeaning === 'spread' ? it.requirements : []));
  const nodes = typed.role === 'pods' ? requiredNodes(tree, value, typed.kind, selectors) : [];
  return {
    selections,
    ...(outerPeers.length > 0 && { outerPeers }),
    ...(spreads.length > 0 && { spreads }),
    ...(affinities.length > 0 && { affinities }),
    ...(nodes.length > 0 && { requiredNodes: nodes }),
    ...(selectors.some((it) => it.requirements.length === 0) && { extent: value.span }),
  };
}

/** What the spec says besides selectors: ports, claims, a release, and a selector that is left out. */
function summarizeSpec(
  tree: YamlTree,
  value: YamlValue,
  { kind, role }: KindAndRole,
): Partial<DocumentObject> {
  const ports = readPorts(tree, value, kind);
  const installs = role === 'operator' && readRelease(tree, value, kind);
  const spec = tree.field(value, 'spec');
  const isExternalName = untemplatedTextAt(tree, value, 'spec.type') === 'ExternalName';
  const takesSelector = isTarget(role) && GETS_SELECTOR.test(kind) && !isExternalName;
  return {
    ...(isExternalName && { isExternalName }),
    ...(ports.length > 0 && { ports }),
    ...(installs && { installs }),
    ...(kind === 'StatefulSet' && { claims: readClaims(tree, value) }),
    ...(spec && takesSelector && tree.lacks(spec, 'selector') && { selectorGap: spec.keySpan }),
  };
}

/** The labels that a selector sees, and the object's own labels if they differ. */
function summarizeLabels(
  tree: YamlTree,
  value: YamlValue,
  { kind, role }: KindAndRole,
): Pick<DocumentObject, 'labels' | 'unknownKeys' | 'ownLabels'> {
  return {
    ...((!isTarget(role) || templatePath(kind)) && { ownLabels: metadataLabels(tree, value) }),
    ...(isTarget(role) ? readLabels(tree, value, kind) : { labels: new Map(), unknownKeys: [] }),
    ...(kind === WORKLOAD_ENTRY && readEntryLabels(tree, value)),
  };
}

/** Adds the keys by which others should select the object. For a Namespace, that is the label with its name. */
function withSelectorKeys(
  tree: YamlTree,
  value: YamlValue,
  summary: DocumentObject,
): DocumentObject {
  const { role, name } = summary;
  if (role !== 'namespaces' || name === undefined) {
    return { ...summary, ...readSelectorKeys(tree, value, summary) };
  }

  const labels = new Map([...summary.labels, [NAMESPACE_NAME_LABEL, name]]);
  return { ...summary, labels, selectorKeys: [NAMESPACE_NAME_LABEL] };
}

export function metadataLabels(tree: YamlTree, object: YamlValue): ReadonlyMap<string, string> {
  return readLabels(tree, object, '').labels;
}

function readRelease(tree: YamlTree, value: YamlValue, kind: string): string | undefined {
  const read = (path: string): string | undefined => untemplatedTextAt(tree, value, path);
  if (kind !== 'HelmRelease') return read('spec.source.helm.releaseName');

  const defaultParts = [read('spec.targetNamespace'), read('metadata.name')];
  return read('spec.releaseName') ?? defaultParts.filter(Boolean).join('-');
}

function readPorts(tree: YamlTree, value: YamlValue, kind: string): string[] {
  const [list, name] = kind === 'Service' ? ['spec.ports', 'name'] : ['spec.endpoints', 'port'];
  const items = tree.itemsAt(value, list).slice(0, MAX_PORTS);
  return items.flatMap((item) => untemplatedTextAt(tree, item, name) ?? []);
}

/** Reads an autoscaler's target, and whether it averages a metric over the Pods. */
function readScaled(tree: YamlTree, value: YamlValue): DocumentObject['scales'] {
  const kind = untemplatedTextAt(tree, value, 'spec.scaleTargetRef.kind');
  const name = untemplatedTextAt(tree, value, 'spec.scaleTargetRef.name');
  const types = tree
    .itemsAt(value, 'spec.metrics')
    .map((at) => untemplatedTextAt(tree, at, 'type'));

  // Without any metric, the autoscaler uses the average CPU of the Pods.
  const isAverage = types.length === 0 || types.some((type) => /Resource|Pods/.test(type ?? ''));
  return kind && name ? { kind, name, isAverage } : undefined;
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

function readClaims(tree: YamlTree, value: YamlValue): ClaimTemplate[] {
  return tree.itemsAt(value, 'spec.volumeClaimTemplates').flatMap((claim) => {
    const name = untemplatedTextAt(tree, claim, 'metadata.name');
    const span = tree.field(claim, 'metadata')?.keySpan;
    const { unknownKeys, ...labels } = readLabels(tree, claim, '');
    return name && span && unknownKeys?.length === 0 ? { name, span, ...labels } : [];
  });
}

type Labels = Pick<DocumentObject, 'labels' | 'labelSpans' | 'unknownKeys'> &
  Partial<Pick<DocumentObject, 'span'>>;

/** The labels of a WorkloadEntry, where those of the metadata win. Upstream: `ConvertWorkloadEntry` (Istio). */
function readEntryLabels(tree: YamlTree, value: YamlValue): Labels {
  const spec = readLabels(tree, value, WORKLOAD_ENTRY, 'spec.labels');
  const own = readLabels(tree, value, WORKLOAD_ENTRY);
  return {
    labels: new Map([...spec.labels, ...own.labels]),
    unknownKeys: own.unknownKeys && spec.unknownKeys?.concat(own.unknownKeys),
  };
}

function readLabels(
  tree: YamlTree,
  value: YamlValue,
  kind: string,
  path = `${templatePath(kind)}metadata.labels`,
): Labels {
  let at = value;
  let entry: YamlEntry | undefined;
  for (const step of path.split('.')) {
    entry = tree.field(at, step);
    if (entry === undefined) {
      return { labels: new Map(), unknownKeys: tree.hasCertainKeys(at) ? [] : undefined };
    }

    // A template may write another branch of the same key.
    if (tree.entries(at, (key) => key === step).length > 1) {
      return { labels: new Map(), unknownKeys: undefined };
    }

    at = entry;
  }

  const { labels, invalidKeys } = parseLabels(tree, at, DEFAULT_LABEL_RULES);
  const valid = labels.filter(({ isValid }) => isValid);

  // An invalid label is reported already, and will be changed.
  const refused = labels.flatMap(({ key, isValid }) =>
    isValid ? [] : key.slice(0, MAX_TEXT_LENGTH),
  );
  const added = kind === 'Rollout' ? readRolloutKeys(tree, value) : [];
  return {
    labels: new Map(valid.map(({ key, value }) => [key, value])),
    labelSpans: valid.map(({ key, span }) => ({ key, span })),
    unknownKeys: invalidKeys && added && [...invalidKeys, ...refused, ...added],
    ...(entry && { span: entry.keySpan }),
  };
}

/** The keys that Argo Rollouts adds to the Pods during an update. Undefined if a template hides some. */
function readRolloutKeys(tree: YamlTree, value: YamlValue): string[] | undefined {
  const maps = ['canary.canary', 'canary.stable', 'blueGreen.active', 'blueGreen.preview']
    .map((name) => `spec.strategy.${name}Metadata`)
    .filter((path) => tree.fieldAt(value, path))
    .map((path) => readLabels(tree, value, '', `${path}.labels`));
  if (maps.some(({ unknownKeys }) => unknownKeys === undefined)) return undefined;
  return maps.flatMap(({ labels, unknownKeys = [] }) => [...labels.keys(), ...unknownKeys]);
}
