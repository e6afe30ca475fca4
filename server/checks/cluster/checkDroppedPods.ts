/** A Service's new selector counts at once, but Pods get new labels only in a rollout. */
import { relatedTo } from '../../language/across/places';
import type { IndexedObject } from '../../language/across/objectIndex';
import { isMet } from '../../language/across/search';
import { diagnostic, type Diagnostic } from '../../language/diagnostics';
import { WORKLOAD_ENTRY } from '../../language/manifest/roles';
import type { ObjectSelection, ObjectSummary } from '../../language/manifest/summary';
import type { AppliedIndex } from './appliedIndex';
import { textOf } from './checkImmutable';

/** The stored and the new selector of a Service, if the new one asks for another label. */
export function changedSelector(
  applied: AppliedIndex,
  object: ObjectSummary,
): { before: ObjectSelection; after: ObjectSelection } | undefined {
  const [before, after] = [applied.twins.get(object), object].map((each) =>
    each?.selections.find(({ purpose }) => purpose === 'service'),
  );
  if (before === undefined || after === undefined) return undefined;
  const labels = new Map(before.requirements.map(({ key, values }) => [key, values.join()]));
  const keepsAll = after.requirements.every((each) => isMet(each, { labels }));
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
  const message = hasPods
    ? `This change drops all Pods of this Service: no running Pod has ${wanted}. It has no endpoints until such a Pod is ready.`
    : `This change may drop all Pods of this Service: no stored Pod template has ${wanted}. The Pods were not read.`;
  const related = [relatedTo({ ...entry, object: now })];
  return [{ ...diagnostic('breaks-selector', message, after.anchor), related }];
}
