/**
 * Reports two budgets that select the same Pods, and a budget that miscounts its Pods.
 *
 * Upstream: `EvictionREST.Create` (`k8s.io/kubernetes/pkg/registry/core/pod/storage`).
 */
import { diagnostic, type Diagnostic } from '../../diagnostics';
import { areAppliedTogether, runSideBySide } from '../appliedTogether';
import type { IndexedObject } from '../objectIndex';
import { describeEntry, relatedTo } from '../places';
import { Distance, take, type Search, isFullyWritten, hasKnownLabels } from '../search';
import type { ObjectSelection } from '../../manifest/summary';

/** The nearest workloads of a budget, and the nearest budgets of each of them, that are compared. */
export const MAX_WORKLOADS = 20;
export const MAX_BUDGETS = 20;

const REACHES = [Distance.file, Distance.folder, Distance.kustomization];

export function checkBudget(
  search: Search,
  budget: IndexedObject,
  selection: ObjectSelection,
): Diagnostic[] {
  if (!isCertain(budget, selection)) return [];
  const workloads = REACHES.flatMap((reach) =>
    take(search.matches(selection, reach), MAX_WORKLOADS),
  );
  for (const pods of new Set(workloads)) {
    if (pods.object.isFragment || pods.object.unknownKeys === undefined) continue;
    if (!areAppliedTogether(search, [budget, budget, pods], [selection])) continue;
    const other = [Distance.folder, Distance.kustomization]
      .flatMap((reach) =>
        take(search.selectorsOf(pods, 'budget', search.within('budget', reach)), MAX_BUDGETS),
      )
      .find(
        ([entry, its]) =>
          isSecond(budget, entry) &&
          isCertain(entry, its) &&
          areAppliedTogether(search, [budget, entry, pods], [selection, its]),
      );
    if (other === undefined) continue;
    const message = `This budget and ${describeEntry(other[0], budget.path)} both select ${describeEntry(pods, budget.path)}, so a drain cannot evict it. This pod has more than one PodDisruptionBudget, which the eviction subresource does not support.`;
    const related = [relatedTo(other[0], 'Selector'), relatedTo(pods)];
    return [{ ...diagnostic('overlapping-budgets', message, selection.anchor), related }];
  }
  return [];
}

function isCertain({ object }: IndexedObject, { isComplete }: ObjectSelection): boolean {
  return isComplete && !object.isConditional && object.name !== undefined;
}

/** Budgets of one name replace each other. Within a file, only the later one is reported. */
function isSecond({ path, object }: IndexedObject, other: IndexedObject): boolean {
  const isLater = other.path === path && other.object.position.line > object.position.line;
  return other.object.name !== object.name && !isLater;
}

/** These kinds have no `scale` subresource. */
const UNSCALABLE = /^(?:Job|CronJob|DaemonSet)$/;

/**
 * A budget that selects nothing else may be meant to protect a Job.
 *
 * Upstream: `getExpectedScale` and `countHealthyPods` (`k8s.io/kubernetes/pkg/controller/disruption`).
 */
export function checkScale(
  search: Search,
  budget: IndexedObject,
  selection: ObjectSelection,
): Diagnostic[] {
  // A selector may use a label that controllers add, such as `job-name` with DoesNotExist.
  if (selection.budgetBasis === undefined || !isFullyWritten(selection)) return [];
  const matches = take(search.matches(selection, Distance.kustomization), MAX_WORKLOADS);
  const workloads = matches.filter(({ object }) => hasKnownLabels(object, selection));
  const scaled = workloads.filter(({ object }) => !UNSCALABLE.test(object.kind));
  for (const job of workloads.filter((each) => !scaled.includes(each))) {
    // Only ready Pods count as available.
    if (selection.budgetBasis === 'count' && job.object.isIdleHook) continue;
    const pods = scaled.find((each) => runSideBySide(search, [budget, each, job], selection));
    if (pods === undefined) continue;
    const own = describeEntry(pods, budget.path);
    const effect =
      selection.budgetBasis === 'scale'
        ? `While one of them exists, the budget fails to sync and allows no disruption, so a drain cannot evict ${own}.`
        : `While ready, they count towards minAvailable, so a drain may leave ${own} with fewer Pods than that, or none.`;
    const message = `This budget also selects the Pods of ${describeEntry(job, budget.path)}. ${effect}`;
    const related = [relatedTo(job)];
    return [{ ...diagnostic('budget-selects-job', message, selection.anchor), related }];
  }
  return [];
}
