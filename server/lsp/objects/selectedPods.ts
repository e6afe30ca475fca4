/** Finds the Pods that an object selects, by the table of selector fields. */
import {
  mapAt,
  printedTextOf,
  printedValueAt,
  selectorObjectAt,
  textsAt,
} from '#engine/kube/columns/values';
import { EMPTY_BUDGET_KEY } from '#engine/kube/convert/betaKinds';
import type { JsonObject } from '#engine/kube/decode/jsonValue';
import { labelSelectorOfObject, SelectorError } from '#engine/kube/selectors/index';
import type { LabelSelectorObject } from '#engine/kube/selectors/index';
import { findKind, type SelectorRule } from '#selectors/language/manifest/fields/selectorFields';
import { textAt } from '#engine/lists/targets/jsonFields';

/** Cilium derives these labels, so no Pod has them. */
const CILIUM_KEY = /^io\.(?:kubernetes\.pod\.namespace$|cilium\.k8s\.)/;

const ISTIO_DEFAULT_ROOT = 'istio-system';

export type SelectedPods =
  | { readonly namespace: string; readonly labelSelector: string }
  /** `unlistable`: no single list returns exactly these Pods. */
  | 'none'
  | 'unlistable';

/** Finds the field by which a kind selects its own Pods. The table lists it before those of a policy's peers. */
export function findPodRule(apiVersion: string, kind: string): SelectorRule | undefined {
  return findKind(apiVersion, kind)?.rules.find(
    ({ resource, options }) =>
      resource === 'pods' &&
      (options.hasTemplate === true ||
        options.generated === 'job' ||
        options.purpose !== undefined),
  );
}

export function selectedPods(object: JsonObject, rule: SelectorRule): SelectedPods {
  const selector = readSelector(object, rule);
  const labelSelector = selector ? selectorText(selector) : '';
  if (labelSelector === undefined) return 'unlistable';

  // The conversion of a `policy/v1beta1` budget puts this key in place of an empty selector.
  if (labelSelector === EMPTY_BUDGET_KEY) return 'none';

  if (labelSelector === '') {
    const meaning = selector ? rule.emptyMeaning : rule.absentMeaning;
    if (meaning === 'unknown') return 'unlistable';
    if (meaning !== 'all') return 'none';

    // An Istio policy may name a gateway in place of a selector.
    if (['spec.targetRef', 'spec.targetRefs'].some((path) => printedValueAt(object, path))) {
      return 'unlistable';
    }
  }

  if (rule.options.isCilium && selector && keysOf(selector).some((key) => CILIUM_KEY.test(key))) {
    return 'unlistable';
  }

  const [namespace = '', ...others] = selectedNamespaces(object, rule);
  return others.length > 0 ? 'unlistable' : { namespace, labelSelector };
}

/** Reads the label selector at the rule's path. Null if the object has none. */
function readSelector(
  object: JsonObject,
  { form, path }: SelectorRule,
): LabelSelectorObject | null {
  if (form === 'object') return selectorObjectAt(object, path);
  if (printedValueAt(object, path) === undefined) return null;

  const labels = Object.entries(mapAt(object, path));
  const matchLabels = new Map(labels.map(([key, value]) => [key, printedTextOf(value)]));
  return { matchLabels, matchExpressions: [] };
}

const keysOf = ({ matchLabels, matchExpressions }: LabelSelectorObject): string[] => [
  ...matchLabels.keys(),
  ...matchExpressions.map(({ key }) => key),
];

/** A selector object as text, such as `app=web`. Undefined if Kubernetes would refuse it. */
function selectorText(selector: LabelSelectorObject): string | undefined {
  try {
    return labelSelectorOfObject(selector).toString();
  } catch (error) {
    if (error instanceof SelectorError) return undefined;

    throw error;
  }
}

/** The namespaces in which the object's selector applies. Empty for all namespaces. */
function selectedNamespaces(object: JsonObject, rule: SelectorRule): readonly string[] {
  const { isMeshWide, namespaceFields = [] } = rule.options;
  const own = textAt(object, 'metadata', 'namespace');
  if (!rule.isOwnNamespace || (isMeshWide && own === ISTIO_DEFAULT_ROOT)) return [];

  const paths = namespaceFields.map((field) => rule.path.replace(/[^.]+$/, field));

  // A flag such as `namespaceSelector.any` selects from all namespaces.
  if (paths.some((path) => printedValueAt(object, path) === true)) return [];

  const named = paths.flatMap((path) => textsAt(object, path));
  return named.length > 0 ? named : [own];
}
