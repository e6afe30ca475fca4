/**
 * Reports two budgets that select the same Pods.
 *
 * Upstream: `EvictionREST.Create` (`k8s.io/kubernetes/pkg/registry/core/pod/storage`).
 */
import { diagnostic, type Diagnostic } from '../../diagnostics';
import { areAppliedTogether } from '../appliedTogether';
import { roughSize, type IndexedObject } from '../objectIndex';
import { fileOf, describeEntry, relatedTo } from '../places';
import { Distance, take, type Search, type Superset, hasKnownLabels } from '../search';
import type { ObjectSelection } from '../../manifest/summaries/summary';

const REACHES = [Distance.file, Distance.folder, Distance.kustomization];

export function checkPdb(
  search: Search,
  budget: IndexedObject,
  selection: ObjectSelection,
): Diagnostic[] {
  if (!isCertain(budget, selection)) return [];

  let others = [Distance.folder, Distance.kustomization].map((it) => search.within('budget', it));

  // Dropping the budgets that cannot overlap takes one look at each. That pays once we have spent as much.
  let narrowAt = others.flat().reduce((sum, set) => sum + roughSize(set), search.comparisons);
  for (const pods of nearestFirst(search, selection)) {
    if (search.comparisons >= narrowAt) {
      others = others.map((each) => onlySecond(search, budget, each));
      narrowAt = Infinity;
    }

    const isOnlyBudget = others.flat().every(({ size }) => size === 0);
    if (isOnlyBudget) return [];
    if (!hasKnownLabels(pods.object, selection) || pods.object.unknownKeys === undefined) continue;
    if (!areAppliedTogether(search, [budget, budget, pods], [selection])) continue;

    const overlaps = ([entry, its]: readonly [IndexedObject, ObjectSelection]): boolean =>
      isSecond(budget, entry) &&
      isCertain(entry, its) &&
      hasKnownLabels(pods.object, its) &&
      areAppliedTogether(search, [budget, entry, pods], [selection, its]);
    const other = others
      .flatMap((each) => take(search.selectorsOf(pods, 'budget', each), 1, overlaps))
      .at(0);
    if (other === undefined) continue;

    const message = `This PodDisruptionBudget and ${describeEntry(other[0], budget.path)} both select ${describeEntry(pods, budget.path)}, so a drain cannot evict it. This pod has more than one PodDisruptionBudget, which the eviction subresource does not support.`;
    const related = [relatedTo(other[0], 'Selector'), relatedTo(pods)];
    return [{ ...diagnostic('overlapping-budgets', message, selection.anchor), related }];
  }

  return [];
}

/** The workloads that a budget selects. Searches only as far as the caller reads. */
function* nearestFirst(search: Search, selection: ObjectSelection): Generator<IndexedObject, void> {
  for (const reach of REACHES) {
    for (const pods of search.matches(selection, reach)) {
      if (search.distance(pods) === reach) yield pods;
    }
  }
}

/** Leaves out the budget's own copies, which would otherwise be compared for each workload. */
function onlySecond(search: Search, budget: IndexedObject, budgets: Superset): Superset {
  return [new Set([...search.scan([budgets])].filter((each) => isSecond(budget, each)))];
}

function isCertain({ object }: IndexedObject, { isComplete }: ObjectSelection): boolean {
  return isComplete && !object.isConditional && object.name !== undefined;
}

/**
 * Whether to report the overlap with `other` on `budget`. Budgets of one name replace each other, and
 * within a file only the later one is reported.
 */
function isSecond(budget: IndexedObject, other: IndexedObject): boolean {
  const { object } = budget;
  const isLater =
    fileOf(other) === fileOf(budget) && other.object.position.line > object.position.line;
  return other.object.name !== object.name && !isLater;
}
