/**
 * Checks `matchLabelKeys` and `mismatchLabelKeys` against their selector. Upstream:
 * `ValidateMatchLabelKeysAndMismatchLabelKeys` (`k8s.io/kubernetes/pkg/apis/core/validation`) and
 * `applyLabelKeysToLabelSelector` (`pkg/registry/core/pod/strategy.go`).
 */
import { isSeq } from 'yaml';
import { forbidden, invalid } from '#engine/kube/selectors/index';
import { CONTROLLER_LABEL } from '../summaries/roles';
import type { YamlTree, YamlValue } from '../../yaml/yamlTree';
import { DEFAULT_LABEL_RULES, parseLabels } from './checkLabels';
import { parseTemplate } from './checkTemplateLabels';
import type { DiagnosticCollector } from '../diagnosticCollector';
import { type KubeObject, untemplatedText } from '../fields/kubeObject';
import type { ManifestSelectorField } from '../fields/selectorFields';

const FIELD = /\.((?:mis)?matchLabelKeys)$/;

export function checkMatchLabelKeys(
  collector: DiagnosticCollector,
  object: KubeObject,
  field: ManifestSelectorField,
): void {
  const { tree } = collector;
  const { value, path, parent, anchor } = field;
  const name = FIELD.exec(path)?.[1];
  if (name === undefined || !isSeq(value.node) || value.node.items.length === 0) return;

  const selector = tree.field(parent, 'labelSelector');
  if (tree.lacks(parent, 'labelSelector')) {
    const { message } = forbidden(path, 'must not be specified when labelSelector is not set');
    collector.addOmission({}, anchor, 'request', message);
  }

  if (name !== 'matchLabelKeys') return;

  const keyOf = (item: YamlValue): string => untemplatedText(tree, item) ?? '';
  const others = new Set(tree.itemsAt(parent, 'mismatchLabelKeys').map(keyOf));
  const asked = selector === undefined ? new Set<string>() : selectorKeys(tree, selector);
  const term = path.replace(FIELD, '');
  tree.items(value).forEach((item, i) => {
    const key = keyOf(item);
    const tell = (at: string, where: string): void => {
      const detail = `exists in both matchLabelKeys and ${where}`;
      collector.add(item.span, 'request', invalid(at, { text: key }, detail).message);
    };

    if (others.has(key)) tell(`${path}[${i}]`, 'mismatchLabelKeys');

    // The key is asked for twice once the Pod's own value was added to the selector.
    else if (asked.has(key) && mayHaveLabel(tree, object, path, key)) {
      tell(`${term}[${i}]`, 'labelSelector');
    }
  });
}

/** What a label selector asks about, as far as that is certain. */
function selectorKeys(tree: YamlTree, selector: YamlValue): Set<string> {
  const labels = tree.field(selector, 'matchLabels');
  const read = labels === undefined ? [] : parseLabels(tree, labels, DEFAULT_LABEL_RULES).labels;
  const keys = tree.itemsAt(selector, 'matchExpressions').flatMap((item) => {
    const key = tree.field(item, 'key');
    return key === undefined ? [] : (untemplatedText(tree, key) ?? []);
  });
  return new Set([...read.map(({ key }) => key), ...keys]);
}

/** Whether the Pods may have the label: without it nothing is added to the selector. */
function mayHaveLabel(tree: YamlTree, { value }: KubeObject, path: string, key: string): boolean {
  const at = path.search(/(?:^|\.)spec\.(?:affinity|topologySpreadConstraints)\b/);
  if (at < 0 || CONTROLLER_LABEL.test(key)) return true;

  const pod = at === 0 ? value : tree.fieldAt(value, path.slice(0, at));
  if (pod === undefined) return false;

  const { labels, invalidKeys } = parseTemplate(tree, pod).read;
  return invalidKeys?.has(key) !== false || labels.some((label) => label.key === key);
}
