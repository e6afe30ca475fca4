/** What applying an object does to the stored objects that select its stored twin. */
import type { IndexedObject } from '../../language/across/objectIndex';
import { describeEntry, relatedTo } from '../../language/across/places';
import { isMet } from '../../language/across/search';
import { diagnostic, type Diagnostic } from '../../language/diagnostics';
import { TARGETS, type ObjectSelection, type ObjectSummary } from '../../language/manifest/summary';
import { namespacesOf, selects, type AppliedIndex } from './appliedIndex';
import { textOf } from './checkImmutable';
import { ALL } from './storedObjects';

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
