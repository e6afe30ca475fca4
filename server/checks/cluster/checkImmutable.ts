/** Finds the changes of a stored object that the API server refuses. */
import { labelSelectorOf, sortRequirements } from '../../kube/selectors';
import type { IndexedObject } from '../../language/across/objectIndex';
import { relatedTo, titleOf } from '../../language/across/places';
import { diagnostic, type Diagnostic } from '../../language/diagnostics';
import type { ObjectSummary } from '../../language/manifest/summary';
import type { SelectorRequirement } from '../../language/model';

const IMMUTABLE = /^(?:Deployment|StatefulSet|DaemonSet|ReplicaSet)$/;

export const textOf = (requirements: readonly SelectorRequirement[]): string =>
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
  const message = `The server will refuse this selector: it cannot change, and the stored ${titleOf(twin)} has ${textOf(stored.requirements)}.`;
  const { anchor } = written;
  const related = [relatedTo({ ...entry, object: twin }, 'Selector')];
  return [
    { ...diagnostic('immutable-selector', message, changed?.span ?? anchor), anchor, related },
  ];
}
