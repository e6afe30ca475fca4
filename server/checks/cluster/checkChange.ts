/** What applying an object does to its stored twin, and to the stored objects that select the twin. */
import { labelSelectorOf, sortRequirements } from '../../kube/selectors';
import type { IndexedObject } from '../../language/across/objectIndex';
import { describeEntry, relatedTo, titleOf } from '../../language/across/places';
import { isMet } from '../../language/across/search';
import { diagnostic, type Diagnostic } from '../../language/diagnostics';
import { CHANGE_SELECTOR } from '../../language/manifest/changeSelector';
import { TARGETS, type ObjectSelection, type ObjectSummary } from '../../language/manifest/summary';
import type { SelectorRequirement } from '../../language/model';
import { namespacesOf, selects, type AppliedIndex } from './appliedIndex';
import { ALL } from './storedObjects';

const IMMUTABLE = /^(?:Deployment|StatefulSet|DaemonSet|ReplicaSet)$/;

const textOf = (requirements: readonly SelectorRequirement[]): string =>
  requirements.map((each) => labelSelectorOf([each]).toString()).join();

const isLabel = ({ operator }: SelectorRequirement): boolean => operator === '=';

/** The order of expressions and of their values counts, but not that of labels. */
function fieldsOf(all: readonly SelectorRequirement[]): string {
  const ordered = [...sortRequirements(all.filter(isLabel)), ...all.filter((it) => !isLabel(it))];
  return JSON.stringify(ordered.map(({ key, operator, values }) => [key, operator, values]));
}

/**
 * The server compares the selectors field by field, so one that means the same may still be refused.
 * Spans start at the object's document.
 *
 * Upstream: `ValidateDeploymentUpdate` and its siblings (`k8s.io/kubernetes/pkg/apis/apps/validation`).
 */
export function checkImmutable(entry: IndexedObject, twin: ObjectSummary): Diagnostic[] {
  const { object } = entry;
  const [written, stored] = [object, twin].map(({ selections }) =>
    selections.find(({ purpose }) => purpose === 'workload'),
  );
  if (!IMMUTABLE.test(object.kind) || object.isRecreated || !written || !stored) return [];
  const kept = twin.stored?.kept;
  const isKept = (each: SelectorRequirement): boolean =>
    isLabel(each)
      ? kept?.matchLabels.includes(each.key) === true &&
        !written.requirements.some((own) => isLabel(own) && own.key === each.key)
      : kept?.matchExpressions === true && written.requirements.every(isLabel);
  const applied = [...written.requirements, ...stored.requirements.filter(isKept)];
  if (fieldsOf(stored.requirements) === fieldsOf(applied)) return [];
  const storedTexts = stored.requirements.map((each) => textOf([each]));
  const changed = written.requirements.find((each) => !storedTexts.includes(textOf([each])));
  const message = `The server will refuse this selector: it cannot change, and the stored ${titleOf(twin)} has ${textOf(stored.requirements)}. Keep that selector, and add new labels only to the Pod template. ${CHANGE_SELECTOR}`;
  const { anchor } = written;
  const related = [relatedTo({ ...entry, object: twin }, 'Selector')];
  return [
    { ...diagnostic('immutable-selector', message, changed?.span ?? anchor), anchor, related },
  ];
}

export interface Broken {
  readonly owner: IndexedObject;
  readonly selection: ObjectSelection;
}

const OWN_PODS: readonly ObjectSelection['purpose'][] = ['workload', 'antiAffinity'];

/** The stored selectors that select the twin, and nothing once the object has replaced it. */
export function findBroken(applied: AppliedIndex, object: ObjectSummary): Broken[] {
  const twin = applied.twins.get(object);
  if (twin === undefined) return [];
  const changed = [...twin.labels].filter(([key, value]) => object.labels.get(key) !== value);
  const asking = new Set(changed.flatMap(([key]) => [...(applied.asking.get(key) ?? [])]));
  const isBroken = (selection: ObjectSelection): boolean =>
    selection.target === object.role &&
    !OWN_PODS.includes(selection.purpose) &&
    namespacesOf(selection).some((each) => each === ALL || each === object.namespace) &&
    selects(selection, twin) &&
    !applied.hasMatch(selection);
  // A file that we cannot compare may replace an object whose keys are unknown.
  return [...asking]
    .filter((owner) => owner.object.unknownKeys !== undefined)
    .flatMap((owner) =>
      owner.object.selections.filter(isBroken).map((selection) => ({ owner, selection })),
    );
}

/** Marks the changed label, or else the labels as a whole. */
export function reportBroken(
  { object, path }: IndexedObject,
  { owner, selection }: Broken,
): Diagnostic {
  const failing = selection.requirements.filter((each) => !isMet(each, object));
  const label = object.labelSpans?.find(({ key }) => failing.some((each) => each.key === key));
  const what = selection.purpose === 'peer' ? 'a peer of the stored' : 'the stored';
  const message = `After this change, ${what} ${describeEntry(owner, path)} selects no ${TARGETS[selection.target].kind}: it asks for ${textOf(failing)}. Keep that label, and add the new one under another key.`;
  const found = diagnostic('breaks-selector', message, label?.span ?? object.span);
  return { ...found, related: [relatedTo(owner, 'Selector')] };
}
