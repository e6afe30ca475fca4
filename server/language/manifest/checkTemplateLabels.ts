/**
 * Selectors that have to match the labels of their own template.
 *
 * Upstream: `ValidatePodTemplateSpecForReplicaSet` and its like
 * (`k8s.io/kubernetes/pkg/apis/apps/validation`, `pkg/apis/core/validation`).
 */
import { isMap, isScalar, isSeq } from 'yaml';
import { goJsonMap } from '../../common/goText';
import { invalid, requirementMatcher, labelSelectorJson } from '../../kube/selectors';
import { diagnostic, type CodeAction } from '../diagnostics';
import type { SelectorRequirement } from '../model';
import { findTypo, type Typo } from '../selectors/typos';
import { insertBelow, insertEntry, type NewLabel } from '../yaml/editYaml';
import {
  type YamlEntry,
  type YamlTree,
  type YamlValue,
  isTrue,
  stringValue,
} from '../yaml/yamlTree';
import { DEFAULT_LABEL_RULES, noLabels, parseLabels, type ParsedLabels } from './checkLabels';
import type { DiagnosticCollector } from './diagnosticCollector';
import type { KubeObject } from './kubeObject';
import { replaceScalarFix } from './scalarFixes';
import type { ManifestSelectorField } from './selectorFields';
import { type ParsedSelector, selectorSpan } from './selectorInfo';
import type { Edit } from '../../common/sourceText/span';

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
    (each) => isWhole || !each.isOmission,
  );
  const [first] = unmet;
  if (first === undefined) return;
  const labels = new Map(template.read.labels.map(({ key, value }) => [key, value]));
  const message = mismatchMessage(isMap(template.labels?.node) ? labels : null);
  const { key, span: anchor, typo, isOmission } = unmet.find((each) => !each.isOmission) ?? first;
  // Either side may have the typo, and the selector of a running workload cannot change.
  const fixes = [...labelFixes(tree, template, unmet), ...(typo?.fixes ?? [])];
  const mismatches = unmet.map((each) => ({ ...each, label: labels.get(each.key) }));
  const found = { ...diagnostic('template-labels', message, typo?.span ?? anchor, fixes), anchor };
  collector.push({ ...found, mismatches, ...(isOmission && { omission: { label: key } }) });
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
  if (!first || !tree.field(first, 'image') || !tree.fieldAt(spec, 'template.metadata.labels'))
    return;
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

/** A template without containers is a patch, which may list only some labels. */
function hasContainers(tree: YamlTree, template: YamlValue): boolean {
  const spec = tree.field(template, 'spec');
  const containers = spec && tree.field(spec, 'containers');
  return isSeq(containers?.node)
    ? containers.node.items.length > 0
    : spec?.isBesideTemplate === true;
}

function labelFixes(
  tree: YamlTree,
  template: Template,
  failing: readonly SelectorRequirement[],
): CodeAction[] {
  const asked = failing.flatMap(({ key, operator, values }) => {
    const [value, ...more] = values;
    const isOne = (operator === '=' || operator === 'in') && more.length === 0;
    return isOne && value !== undefined ? [{ key, value }] : [];
  });
  if (asked.length < failing.length) return [];
  const there = (key: string) => template.read.labels.find((label) => label.key === key);
  const missing = asked.filter(({ key }) => there(key) === undefined);
  const changed = asked.flatMap(({ key, value }) => {
    const node = there(key)?.entry;
    return node === undefined ? [] : replaceScalarFix(tree, node.node, value);
  });
  const added = missing.length === 0 ? [] : insertLabels(tree, template, missing);
  if (added === undefined || changed.length + missing.length < asked.length) return [];
  const edits = [...added, ...changed.flatMap((fix) => fix.edits)];
  return [{ title: titleOf(missing.length, changed.length), edits, isPreferred: true }];
}

function titleOf(missing: number, changed: number): string {
  if (missing === 0) return 'Change template label to match';
  if (changed > 0) return 'Update template labels to match';
  return missing === 1 ? 'Add missing label to template' : 'Add missing labels to template';
}

function insertLabels(tree: YamlTree, template: Template, missing: NewLabel[]): Edit[] | undefined {
  const { value, metadata, labels } = template;
  if (labels !== undefined) return insertBelow(tree, labels, [], missing);
  if (metadata !== undefined) return insertBelow(tree, metadata, ['labels'], missing);
  return insertEntry(tree, value, ['metadata', 'labels'], missing);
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
  else if (isCertainlyGenerated(collector.tree, field))
    collector.addOmission({}, span, 'request', message);
}

function hasManualSelector(tree: YamlTree, { parent }: ManifestSelectorField): boolean {
  return isTrue(tree.field(parent, 'manualSelector'));
}

function isCertainlyGenerated(tree: YamlTree, { parent }: ManifestSelectorField): boolean {
  const manual = tree.field(parent, 'manualSelector');
  return tree.hasCertainKeys(parent) && (manual === undefined || tree.isCertain(manual));
}
