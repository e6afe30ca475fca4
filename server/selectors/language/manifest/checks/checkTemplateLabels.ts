/**
 * Selectors that have to match the labels of their own template.
 *
 * Upstream: `ValidatePodTemplateSpecForReplicaSet` and its like
 * (`k8s.io/kubernetes/pkg/apis/apps/validation`, `pkg/apis/core/validation`).
 */
import { isMap, isScalar, isSeq } from 'yaml';
import { goJsonMap } from '#common/go/goText';
import { cellText } from '#common/text/escape';
import {
  invalid,
  requirementMatcher,
  labelSelectorJson,
  labelSelectorOf,
} from '#engine/kube/selectors/index';
import { diagnostic } from '../../diagnostics';
import type { SelectorRequirement } from '../../model';
import { findTypo, type Typo } from '../../selectors/typos';
import {
  type YamlEntry,
  type YamlTree,
  type YamlValue,
  isTrue,
  stringValue,
} from '../../yaml/yamlTree';
import { DEFAULT_LABEL_RULES, noLabels, parseLabels, type ParsedLabels } from './checkLabels';
import type { DiagnosticCollector } from '../diagnosticCollector';
import type { KubeObject } from '../fields/kubeObject';
import type { ManifestSelectorField } from '../fields/selectorFields';
import { type ParsedSelector, selectorSpan } from '../fields/selectorInfo';
import type { PodLabels } from '../summaries/summary';

/** A Pod or Pod template with its labels. */
interface Template {
  readonly value: YamlValue;
  readonly metadata: YamlEntry | undefined;
  readonly labels: YamlEntry | undefined;
  readonly read: ParsedLabels;
}

export function parseTemplate(tree: YamlTree, value: YamlValue): Template {
  const metadata = tree.field(value, 'metadata');
  const labels = metadata && tree.field(metadata, 'labels');
  const read = labels
    ? parseLabels(tree, labels, DEFAULT_LABEL_RULES)
    : noLabels(tree.hasCertainKeys(metadata ?? value));
  return { value, metadata, labels, read };
}

export interface UnmetRequirement extends SelectorRequirement {
  /** The Pods lack the label, or the selector its value. A patch may mean that. */
  readonly isOmission: boolean;
  readonly typo: Typo | undefined;
}

/** The requirements that the Pods do not meet, whatever the templates of the file write. */
export function findUnmetRequirements(
  tree: YamlTree,
  { value, metadata, labels, read }: Template,
  { requirements, unknownValues }: ParsedSelector,
): UnmetRequirement[] {
  const byKey = new Map(read.labels.map((label) => [label.key, label]));
  const values = new Map(read.labels.map((label) => [label.key, label.value]));
  const keysOnly = unknownValues
    .filter(({ entry }) => isScalar(entry.node))
    .map(({ key, entry }): SelectorRequirement => {
      return { kind: 'label', span: entry.keySpan, key, operator: 'exists', values: [] };
    });
  const keys = new Set(requirements.map(({ key }) => key));
  const { region } = labels ?? metadata ?? value;
  return [...requirements, ...keysOnly].flatMap((each) => {
    const label = byKey.get(each.key);
    const isKnown = label !== undefined || read.invalidKeys?.has(each.key) === false;
    if (!isKnown || !tree.isSameBranch(each.span, label?.span ?? region)) return [];

    const isOmission = label === undefined || each.isNull === true;
    if (requirementMatcher(each)(values)) return [];

    const typo = findTypo(each, { labels: values });

    // A key that the selector has already cannot be the one that is meant.
    const isUsed = typo?.part === 'key' && keys.has(typo.meant);
    return [{ ...each, isOmission, typo: isUsed ? undefined : typo }];
  });
}

export function checkTemplateLabels(
  collector: DiagnosticCollector,
  field: ManifestSelectorField,
  read: ParsedSelector,
): void {
  const { tree } = collector;
  const template = findTemplate(tree, field);
  if (template === undefined || !read.isValid) return;

  const isWhole = hasContainers(tree, template.value);
  const unmet = findUnmetRequirements(tree, template, read).filter(
    // A patch need not repeat the labels of its base, so a missing label is no mistake there.
    (each) => isWhole || !each.isOmission,
  );
  const [first] = unmet;
  if (first === undefined) return;

  const labels = new Map(template.read.labels.map(({ key, value }) => [key, value]));
  const message = mismatchMessage(isMap(template.labels?.node) ? labels : null);
  const shown = unmet.find((each) => !each.isOmission) ?? first;
  const { key, span: anchor, typo, isOmission } = shown;
  const mismatches = unmet.map((each) => ({ ...each, label: labels.get(each.key) }));

  // There is no fix: a change of either side may move the Pods into another app.
  const found = diagnostic('template-labels', message, typo?.span ?? anchor);
  const isController = field.rule.options.goType === 'ReplicationControllerSpec';
  const advice = describeMismatch(
    shown,
    labels,
    isController,
    typo?.part === 'key' ? typo.meant : key,
  );
  const omission = isOmission && { omission: { label: key } };
  collector.push({ ...found, anchor, advice, mismatches, ...omission });
}

/** Says what the selector asks for, and what the Pod template has. `key` names the Pods' closest label. */
export function describeMismatch(
  unmet: SelectorRequirement,
  labels: PodLabels,
  isReplicationController: boolean,
  key = unmet.key,
): string {
  const asked = labelSelectorOf([unmet]).toString();
  const has = labels.has(key) ? `${key}=${labels.get(key)}` : `no label ${key}`;
  const immutable = isReplicationController
    ? ''
    : ' Once the workload exists in a cluster, its selector is immutable.';
  return cellText(`The selector asks for ${asked}, but the Pod template has ${has}.${immutable}`);
}

export function mismatchMessage(labels: ReadonlyMap<string, string> | null): string {
  const detail = '`selector` does not match template `labels`';
  return invalid('spec.template.metadata.labels', { json: goJsonMap(labels) }, detail).message;
}

const WORKLOAD = /^(?:deployments|replicasets|daemonsets|statefulsets)\.apps$/;

/** Warns of a workload that has Pod labels and images but no selector. A patch rarely has both. */
export function checkMissingSelector(collector: DiagnosticCollector, object: KubeObject): void {
  if (!WORKLOAD.test(object.resource ?? '')) return;

  const { tree } = collector;
  const spec = tree.field(object.value, 'spec');
  if (spec === undefined || tree.field(spec, 'selector') || !tree.hasCertainKeys(spec)) return;

  // Older versions take the selector from the template.
  if (stringValue(tree.field(object.value, 'apiVersion')) !== 'apps/v1') return;

  const [first] = tree.itemsAt(spec, 'template.spec.containers');
  if (!first || !tree.field(first, 'image') || !tree.fieldAt(spec, 'template.metadata.labels')) {
    return;
  }

  const message =
    'Add a selector for the labels of the template, unless Kustomize adds it. spec.selector: Required value';
  collector.addOmission({ isSelector: true }, spec.keySpan, 'selects-no-pod', message);
}

/** The template beside the selector. Each branch of an `if` may have its own. */
function findTemplate(tree: YamlTree, field: ManifestSelectorField): Template | undefined {
  const { hasTemplate = false, generated } = field.rule.options;
  if (!hasTemplate && !(generated === 'job' && hasManualSelector(tree, field))) return undefined;

  const value = tree
    .entries(field.parent, (key) => key === 'template')
    .findLast(({ keySpan }) => tree.isSameBranch(keySpan, field.anchor));
  return value && parseTemplate(tree, value);
}

/** Whether a Pod template has or may have containers. Without any it is a patch, which may list only some labels. */
function hasContainers(tree: YamlTree, template: YamlValue): boolean {
  const spec = tree.field(template, 'spec');
  const containers = spec && tree.field(spec, 'containers');
  return isSeq(containers?.node)
    ? containers.node.items.length > 0
    : spec?.isBesideTemplate === true;
}

// Selectors of Jobs. Kubernetes generates them unless `manualSelector` is set.
//
// Upstream: `validateGeneratedSelector` and `ValidateJobTemplateSpec` (`k8s.io/kubernetes/pkg/apis/batch/validation`).
//

/** Labels that Kubernetes gives to the Pods of a Job, and asks for. */
const GENERATED_LABELS: ReadonlySet<string> = new Set([
  'controller-uid',
  'job-name',
  'batch.kubernetes.io/controller-uid',
  'batch.kubernetes.io/job-name',
]);

export function checkGeneratedSelector(
  collector: DiagnosticCollector,
  field: ManifestSelectorField,
  read: ParsedSelector,
): void {
  const { generated } = field.rule.options;
  if (generated === undefined || !read.isComplete || !isMap(field.value.node)) return;

  const isJob = generated === 'job';
  const isGenerated = read.requirements.every(({ key }) => GENERATED_LABELS.has(key));
  if (isJob && (hasManualSelector(collector.tree, field) || isGenerated)) return;

  const detail = isJob ? '`selector` not auto-generated' : '`selector` will be auto-generated';
  const json = labelSelectorJson({
    matchLabels: new Map(read.labels.map(({ key, value }) => [key, value])),
    matchExpressions: read.expressions,
  });
  const { message } = invalid(field.path, { json }, detail);
  const span = selectorSpan(field);

  // A Job may get `manualSelector` from a template, or from the object that it patches.
  if (!isJob) collector.add(span, 'request', message);
  else if (isCertainlyGenerated(collector.tree, field)) {
    collector.addOmission({}, span, 'request', message);
  }
}

function hasManualSelector(tree: YamlTree, { parent }: ManifestSelectorField): boolean {
  return isTrue(tree.field(parent, 'manualSelector'));
}

function isCertainlyGenerated(tree: YamlTree, { parent }: ManifestSelectorField): boolean {
  const manual = tree.field(parent, 'manualSelector');
  return tree.hasCertainKeys(parent) && (manual === undefined || tree.isCertain(manual));
}
