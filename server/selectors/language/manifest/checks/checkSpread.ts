/** Checks that spread constraints and Pod affinity select Pods: the own ones, or any at all. */
import { cellText } from '#common/text/escape';
import { labelSelectorOf } from '#engine/kube/selectors/index';
import { diagnostic } from '../../diagnostics';
import type { SelectorRequirement } from '../../model';
import { misspelledLabel } from '../../selectors/typos';
import type { PodLabels } from '../summaries/summary';
import { CONTROLLER_LABEL } from '../summaries/roles';
import { findUnmetRequirements, parseTemplate } from './checkTemplateLabels';
import type { DiagnosticCollector } from '../diagnosticCollector';
import type { KubeObject } from '../fields/kubeObject';
import type { ManifestSelectorField } from '../fields/selectorFields';
import type { ParsedSelector } from '../fields/selectorInfo';

/** Upstream: `countPodsMatchSelector` (`k8s.io/kubernetes/pkg/scheduler`). */
export const EMPTY_SPREAD =
  'Up to Kubernetes 1.37, an empty selector without matchLabelKeys counts no Pod, so the constraint spreads nothing. From 1.38, it counts all Pods in its namespace.';

export function checkSpread(
  collector: DiagnosticCollector,
  { value, resource }: KubeObject,
  field: ManifestSelectorField,
  read: ParsedSelector,
): void {
  const at = /^(|.+(?=\.))\.?spec\.topologySpreadConstraints\[\d+\]\.labelSelector$/.exec(
    field.path,
  )?.[1];

  // The Pods of a custom resource get other labels than its own.
  if (at === undefined || !read.isValid || (at === '' && resource !== 'pods')) return;

  const { tree } = collector;
  const pod = at === '' ? value : tree.fieldAt(value, at);
  const template = pod && parseTemplate(tree, pod);
  if (template?.labels === undefined) return;

  const missed = findUnmetRequirements(tree, template, read).find(
    ({ key }) => !CONTROLLER_LABEL.test(key),
  );
  if (missed === undefined) return;

  const { key, span: anchor, typo, isOmission } = missed;
  const labels = new Map(template.read.labels.map((it) => [it.key, it.value]));
  const message = describeSpreadMiss(missed, labels);
  const found = diagnostic('selects-no-pod', message, typo?.span ?? anchor, typo?.fixes);
  collector.push({ ...found, anchor, ...(isOmission && { omission: { label: key } }) });
}

/** Says what a spread constraint asks for, and what its own Pods have instead. */
export function describeSpreadMiss(asked: SelectorRequirement, labels: PodLabels): string {
  const wanted = labelSelectorOf([asked]).toString();
  const [key] = misspelledLabel(asked, { labels }) ?? [asked.key];
  const has = labels.has(key) ? `${key}=${labels.get(key)} instead of` : 'no label';
  return cellText(
    `This spread constraint counts only other Pods, so it does not spread its own: the Pod has ${has} ${wanted}.`,
  );
}

/**
 * Reports a spread constraint or Pod affinity that has a `topologyKey` but no selector. Upstream:
 * `warningsForPodSpecAndMeta` and `warningsForPodAffinityTerms` (`k8s.io/kubernetes/pkg/api/pod`).
 */
export function checkSpreadSelector(
  collector: DiagnosticCollector,
  { path, parent, anchor }: ManifestSelectorField,
): void {
  if (!path.endsWith('.topologyKey') || !collector.tree.lacks(parent, 'labelSelector')) return;

  const at = path.replace(/topologyKey$/, 'labelSelector');
  const message = `The selector is missing. ${at}: a null labelSelector results in matching no pod`;
  collector.addOmission({}, anchor, 'selects-no-pod', message);
}
