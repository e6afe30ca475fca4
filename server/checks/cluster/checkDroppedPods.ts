/** The new selector of a Service or budget counts at once, but Pods get new labels only in a rollout. */
import { relatedTo, titleOf } from '../../language/across/places';
import type { IndexedObject } from '../../language/across/objectIndex';
import { isMet } from '../../language/across/search';
import { diagnostic, type Diagnostic } from '../../language/diagnostics';
import { WORKLOAD_ENTRY } from '../../language/manifest/roles';
import type { ObjectSelection, ObjectSummary } from '../../language/manifest/summary';
import { canonicalRequirement } from '../../language/selectors/contradictions';
import { namespacesOf, selects, type AppliedIndex } from './appliedIndex';
import { textOf } from './checkImmutable';
import { ALL } from './storedObjects';

/** The stored and the new selector of a Service or budget, if the new one asks for more. */
export function changedSelector(
  applied: AppliedIndex,
  object: ObjectSummary,
): { before: ObjectSelection; after: ObjectSelection } | undefined {
  const [before, after] = [applied.twins.get(object), object].map((each) =>
    each?.selections.find(({ purpose }) => purpose === 'service' || purpose === 'budget'),
  );
  if (before === undefined || after === undefined) return undefined;
  const asked = new Set(before.requirements.map(canonicalRequirement));
  const keepsAll = after.requirements.every((each) => asked.has(canonicalRequirement(each)));
  return keepsAll ? undefined : { before, after };
}

/** Unless the namespace's Pods were read, the stored templates stand for them. */
export function checkDroppedPods(
  applied: AppliedIndex,
  entry: IndexedObject,
  hasPods: boolean,
): Diagnostic[] {
  const { before, after } = changedSelector(applied, entry.object) ?? {};
  if (before === undefined || after === undefined) return [];
  const workloads = applied.before.filter(
    ({ role, namespace, isIdleHook }) =>
      role === 'pods' && namespace === entry.object.namespace && !isIdleHook,
  );
  const [now, then] = [before, after].map(({ requirements }) =>
    workloads.find(({ labels, pods = hasPods ? [] : [labels] }) =>
      pods.some((pod) => requirements.every((each) => isMet(each, { labels: pod }))),
    ),
  );
  if (now === undefined || then !== undefined) return [];
  if (applied.hasMatch(after, ({ kind }) => kind === WORKLOAD_ENTRY)) return [];
  const wanted = textOf(after.requirements);
  const [owner, effect] =
    after.purpose === 'service'
      ? ['Service', 'It has no endpoints until such a Pod is ready.']
      : ['budget', 'It no longer protects those that run now.'];
  const message = hasPods
    ? `This change drops all Pods of this ${owner}: no running Pod has ${wanted}. ${effect}`
    : `This change may drop all Pods of this ${owner}: no stored Pod template has ${wanted}. The Pods were not read.`;
  const related = [relatedTo({ ...entry, object: now })];
  return [{ ...diagnostic('breaks-selector', message, after.anchor), related }];
}

/** Removes the fixes of a selector that works today: another spelling would drop its matches at once. */
export function withoutHarmfulFixes(
  applied: AppliedIndex,
  miss: Diagnostic,
  selection: ObjectSelection | undefined,
): Diagnostic {
  if (selection === undefined || miss.fixes.length === 0) return miss;
  const match = applied.before.find(
    (each) =>
      each.role === selection.target &&
      namespacesOf(selection).some((name) => name === ALL || name === each.namespace) &&
      selects(selection, each),
  );
  if (match === undefined) return miss;
  const message = `${miss.message} Until this change, it matches the stored ${titleOf(match)}.`;
  return { ...miss, message, fixes: [] };
}
