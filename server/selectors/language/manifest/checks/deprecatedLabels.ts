/**
 * Keys of node labels that are out of use. The API server itself warns of them, in these words and in
 * these places. There is no fix: the Nodes may lack the new key.
 *
 * Upstream: `k8s.io/kubernetes/pkg/api/node/util.go`, `pkg/api/pod/warnings.go`,
 * `pkg/api/storage/util.go`.
 */
import { isSeq } from 'yaml';
import { stringValue, type YamlTree, type YamlValue } from '../../yaml/yamlTree';
import type { LabelEntry } from './checkLabels';
import type { DiagnosticCollector } from '../diagnosticCollector';
import type { KubeObject } from '../fields/kubeObject';
import type { ManifestSelectorField } from '../fields/selectorFields';

const MESSAGES: ReadonlyMap<string, string> = new Map([
  ['beta.kubernetes.io/arch', 'deprecated since v1.14; use "kubernetes.io/arch" instead'],
  ['beta.kubernetes.io/os', 'deprecated since v1.14; use "kubernetes.io/os" instead'],
  [
    'failure-domain.beta.kubernetes.io/region',
    'deprecated since v1.17; use "topology.kubernetes.io/region" instead',
  ],
  [
    'failure-domain.beta.kubernetes.io/zone',
    'deprecated since v1.17; use "topology.kubernetes.io/zone" instead',
  ],
  [
    'beta.kubernetes.io/instance-type',
    'deprecated since v1.17; use "node.kubernetes.io/instance-type" instead',
  ],
  ['app.kubernetes.io/created-by', 'deprecated since v1.9'],
  [
    'scheduler.alpha.kubernetes.io/preferAvoidPods',
    'deprecated since v1.22; use Taints and Tolerations instead',
  ],
  ['node-role.kubernetes.io/master', 'use "node-role.kubernetes.io/control-plane" instead'],
]);

export const isDeprecatedLabel = (key: string): boolean => MESSAGES.has(key);

const successorIn = (message = ''): string | undefined => /"(.*)"/.exec(message)?.[1];

/** Reports deprecated node labels in a selector's map. */
export function reportDeprecatedLabels(
  collector: DiagnosticCollector,
  { rule, path }: ManifestSelectorField,
  labels: readonly LabelEntry[],
): void {
  const { warns } = rule.options;
  if (warns === undefined) return;

  for (const { key, entry } of labels) {
    const message = MESSAGES.get(key);
    if (message === undefined) continue;

    const named = rule.form === 'object' ? `${path}.${key}` : `${path}[${key}]`;
    const text = `${warns === 'whole' ? path : named}: ${message}`;
    collector.add(entry.keySpan, 'deprecated', text);
  }
}

/** Reports deprecated node labels in expressions. Skips an old key beside its successor: it serves older clusters. */
export function reportDeprecatedExpressions(
  collector: DiagnosticCollector,
  object: KubeObject,
  field: ManifestSelectorField,
  list: YamlValue,
  path: string,
): void {
  if (field.rule.options.warns === undefined) return;

  const { tree } = collector;
  let keys: ReadonlySet<string | undefined> | undefined;
  tree.items(list).forEach((item, i) => {
    const key = tree.field(item, 'key');
    const message = MESSAGES.get(stringValue(key) ?? '');
    if (key === undefined || message === undefined) return;

    keys ??= keysOfAllTerms(tree, object, path);
    if (!keys.has(successorIn(message) ?? '')) {
      reportDeprecatedKey(collector, field, key, `${path}[${i}].key`);
    }
  });
}

const MAX_TERMS = 20;

/** The keys that a list of required or preferred terms uses. `path` leads to the expressions of one term. */
function keysOfAllTerms(
  tree: YamlTree,
  { value }: KubeObject,
  path: string,
): Set<string | undefined> {
  const [, list = '', within = ''] = /^(.*)\[\d+\]\.(.*)$/.exec(path) ?? [];
  const terms = tree.fieldAt(value, list);
  if (!terms || !isSeq(terms.node) || terms.node.items.length > MAX_TERMS) return new Set();

  const expressions = tree.items(terms).flatMap((term) => tree.itemsAt(term, within));
  return new Set(expressions.map((each) => stringValue(tree.field(each, 'key'))));
}

/** Reports a deprecated node label in a field that holds just its key. */
export function reportDeprecatedKey(
  collector: DiagnosticCollector,
  { rule }: ManifestSelectorField,
  value: YamlValue,
  path: string,
): void {
  const { warns } = rule.options;
  const key = stringValue(value) ?? '';
  const message = warns === undefined ? undefined : MESSAGES.get(key);
  if (message === undefined) return;

  // Upstream writes "is use" for a key without a version.
  const state = message.startsWith('deprecated') ? message : `deprecated; ${message}`;
  const text = warns === 'whole' ? `${path}: ${message}` : `${path}: ${key} is ${state}`;
  collector.add(value.span, 'deprecated', text);
}
