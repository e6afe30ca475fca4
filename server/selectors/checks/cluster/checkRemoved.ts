/** What follows when a Helm upgrade deletes an object that the chart no longer has. */
import type { IndexedObject } from '#selectors/language/across/objectIndex';
import { relatedTo, titleOf } from '#selectors/language/across/places';
import { diagnostic, type Diagnostic } from '#selectors/language/diagnostics';
import { identityOf } from '#selectors/language/manifest/summaries/foldOwned';
import { isJob } from '#selectors/language/manifest/summaries/roles';
import type { ObjectSummary } from '#selectors/language/manifest/summaries/summary';
import type { AppliedIndex, OwnedSelection } from './appliedIndex';
import { describeLoss } from './checkChange';

interface Orphan extends OwnedSelection {
  readonly removed: ObjectSummary;
}

/** The selectors that break when a chart's upgrade deletes an object, where that is to be reported on `object`. */
export function findOrphans(applied: AppliedIndex, object: ObjectSummary): Orphan[] {
  const isBroken = ({ selection, removed }: Orphan): boolean => {
    const isRenamed = applied.mayRename(object, removed);

    // A policy, budget or monitor misses nothing if its workload is gone for good.
    if (!applied.hasMatch(selection)) {
      return ['service', 'affinity'].includes(selection.purpose) || isRenamed;
    }

    const hasSuccessor = applied.hasMatch(selection, (each) => applied.mayRename(each, removed));
    return isRenamed && !hasSuccessor && !isJob(removed.kind);
  };

  return applied.unrendered
    .filter(
      ({ shownAt, isDeleted }) => shownAt === identityOf(object, object.namespace) && isDeleted,
    )
    .flatMap(({ stored }) => applied.selectorsOf(stored).map((it) => ({ ...it, removed: stored })))
    .filter(isBroken);
}

export function reportOrphan(
  applied: AppliedIndex,
  { object, path }: IndexedObject,
  orphan: Orphan,
  isKnown: boolean,
): Diagnostic {
  const { owner, selection, removed } = orphan;
  const loss = { path, title: 'that match', wanted: selection.requirements, isKnown };
  const message = `This upgrade deletes ${titleOf(removed)}. Then ${describeLoss(applied, orphan, loss)}`;
  const related = [relatedTo(owner, 'Selector')];
  return { ...diagnostic('breaks-selector', message, object.span), related };
}

export function notePartialRender(applied: AppliedIndex, object: ObjectSummary): Diagnostic[] {
  const [first, ...others] = applied.unrendered.filter(
    ({ shownAt, isDeleted }) => shownAt === identityOf(object, object.namespace) && !isDeleted,
  );
  if (first === undefined) return [];

  const more = others.length > 0 ? ` and ${others.length} more` : '';
  const message = `Not checked: whether this upgrade deletes ${titleOf(first.stored)}${more}. The chart was only partly rendered.`;
  return [diagnostic('not-checked', message, object.span)];
}
