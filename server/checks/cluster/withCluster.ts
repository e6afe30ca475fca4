/** Joins what a cluster shows with what the files show. */
import type { AppliedTemplate } from '../../helm/model';
import { sortByPosition, type Diagnostic } from '../../language/diagnostics';
import { ruleOf } from '../../language/rules';

export const startOf = ({ anchor, span }: Diagnostic): number => (anchor ?? span).start;

export const isMiss = ({ code }: Diagnostic): boolean =>
  ruleOf(code).misses !== undefined && ruleOf(code).explainsNoMatch === true;

export interface ClusterFindings {
  readonly diagnostics: readonly Diagnostic[];
  /** The anchors of the selectors that select something in the cluster. */
  readonly matched: readonly number[];
  /** Whether all objects of the file were compared with the cluster. */
  readonly isCompared: boolean;
}

/** From the rendered text to the template. */
export function inTemplate(
  found: ClusterFindings,
  { place, keyAt }: AppliedTemplate,
): ClusterFindings {
  const matched = found.matched.map((offset) => keyAt(offset).start);
  return { ...found, diagnostics: found.diagnostics.map(place), matched };
}

/** What the cluster shows overrules a guess from the files, and adds what they did not show. */
export function withCluster(
  own: readonly Diagnostic[],
  { diagnostics, matched, isCompared }: ClusterFindings,
): Diagnostic[] {
  const isOverruled = (each: Diagnostic): boolean =>
    isMiss(each)
      ? matched.includes(startOf(each))
      : isCompared && ruleOf(each.code).needs === 'cluster';
  const kept = own.filter((each) => !isOverruled(each));
  const isNew = (found: Diagnostic): boolean =>
    !kept.some((each) => each.code === found.code && startOf(each) === startOf(found));
  return sortByPosition([...kept, ...diagnostics.filter(isNew)]);
}
