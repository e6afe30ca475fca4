/** What follows when a Helm upgrade deletes an object that the chart no longer has. */
import type { IndexedObject } from '../../language/across/objectIndex';
import { relatedTo, titleOf } from '../../language/across/places';
import { diagnostic, type Diagnostic } from '../../language/diagnostics';
import { TARGETS, type ObjectSummary } from '../../language/manifest/summary';
import type { AppliedIndex, OwnedSelection } from './appliedIndex';
import { describeOwner } from './checkChange';
import { textOf } from './checkImmutable';

interface Orphan extends OwnedSelection {
  readonly removed: ObjectSummary;
}

/** The selectors whose last match is deleted, if this object is the place to say so. */
export function findOrphans(applied: AppliedIndex, object: ObjectSummary): Orphan[] {
  const found = applied.unrendered
    .filter(({ shownAt, isDeleted }) => shownAt === object && isDeleted)
    .flatMap(({ stored }) => applied.selectorsOf(stored).map((it) => ({ ...it, removed: stored })))
    .filter(({ selection }) => !applied.hasMatch(selection));
  // A policy, budget or monitor misses nothing if its workload is gone for good.
  return found.filter(
    ({ selection, removed }) =>
      selection.purpose === 'service' || applied.mayRename(object, removed),
  );
}

export function reportOrphan(
  { object, path }: IndexedObject,
  orphan: Orphan,
  isKnown: boolean,
): Diagnostic {
  const { owner, selection, removed } = orphan;
  const message = `This upgrade deletes ${titleOf(removed)}. Then ${describeOwner(orphan, path)} ${isKnown ? 'selects' : 'may select'} no ${TARGETS[selection.target].kind}: it asks for ${textOf(selection.requirements)}.`;
  const related = [relatedTo(owner, 'Selector')];
  return { ...diagnostic('breaks-selector', message, object.span), related };
}

export function notePartialRender(applied: AppliedIndex, object: ObjectSummary): Diagnostic[] {
  const [first, ...others] = applied.unrendered.filter(
    ({ shownAt, isDeleted }) => shownAt === object && !isDeleted,
  );
  if (first === undefined) return [];
  const more = others.length > 0 ? ` and ${others.length} more` : '';
  const message = `Not checked: whether this upgrade deletes ${titleOf(first.stored)}${more}. The chart was only partly rendered.`;
  return [diagnostic('not-checked', message, object.span)];
}
