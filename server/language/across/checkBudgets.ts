/**
 * Reports Pods that two PodDisruptionBudgets select.
 *
 * Upstream: `EvictionREST.Create` (`k8s.io/kubernetes/pkg/registry/core/pod/storage`).
 */
import { diagnostic, type Diagnostic } from '../diagnostics';
import type { Entry } from './objectIndex';
import { touchesKey, type Changes } from './overlays';
import { describeEntry, relatedTo } from './places';
import { Distance, isSameObject, some, take, type Search } from './search';
import { DELETION, type Selection } from '../manifest/summary';

/** The nearest workloads of a budget, and the nearest budgets of each of them, that are compared. */
export const MAX_WORKLOADS = 20;
export const MAX_BUDGETS = 20;

const REACHES = [Distance.file, Distance.folder, Distance.kustomization];

export function checkBudget(search: Search, budget: Entry, selection: Selection): Diagnostic[] {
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
    if (other !== undefined) return [report(budget, selection, other[0], pods)];
  }
  return [];
}

function isCertain({ object }: Entry, { isComplete }: Selection): boolean {
  return isComplete && !object.isConditional && object.name !== undefined;
}

/** Budgets of one name replace each other. Within a file, only the later one is reported. */
function isSecond({ path, object }: Entry, other: Entry): boolean {
  const isLater = other.path === path && other.object.position.line > object.position.line;
  return other.object.name !== object.name && !isLater;
}

/** Whether one `kubectl apply` puts them all into one namespace, with these labels. */
function areAppliedTogether(
  search: Search,
  entries: readonly [Entry, Entry, Entry],
  selections: readonly Selection[],
): boolean {
  const { overlays } = search.index;
  const [first] = entries;
  const keys = selections.flatMap(({ requirements }) => requirements.map(({ key }) => key));
  const mayPatch = (changes: Changes): boolean =>
    ['*', DELETION, ...keys].some((key) => changes.keys.has(key)) ||
    changes.patches.some(({ kind }) => kind === first.object.kind);
  if (mayPatch(overlays.anywhere)) return false;
  const above = entries.map(({ path }) => overlays.above(path));
  const isOneNamespace = entries.every(({ object }) => object.namespace === first.object.namespace);
  if (above.every(({ size }) => size === 0)) {
    return (
      isOneNamespace &&
      entries.every(({ folder }) => folder === first.folder) &&
      !hasCopy(search, entries)
    );
  }
  const all = [...new Set(above.flatMap((each) => [...each]))];
  const isShared = (each: string): boolean => above.every((set) => set.has(each));
  return all.filter(isShared).some((root) => {
    search.count(all.length * (1 + keys.length));
    const used = all.filter((each) => overlays.above(each).has(root));
    const isMoved = used.some((each) => isShared(each) && overlays.changesBy(each).setsNamespace);
    const isUnchanged = used.every((each) => {
      const changes = overlays.changesBy(each);
      if (mayPatch(changes)) return false;
      const separates = changes.setsNamespace && !isMoved;
      return isShared(each) || !(separates || keys.some((key) => touchesKey(changes, key)));
    });
    return isUnchanged && (isOneNamespace || isMoved);
  });
}

/** A folder that holds a workload twice is a set of alternatives, so only a file counts there. */
function hasCopy(search: Search, [budget, other, pods]: readonly [Entry, Entry, Entry]): boolean {
  if (budget.path === other.path && budget.path === pods.path) return false;
  const { name, namespace } = pods.object;
  return some(
    search.named('pods', name, Distance.folder),
    (entry) =>
      entry !== pods &&
      isSameObject(entry.object, pods.object) &&
      entry.object.namespace === namespace,
  );
}

function report(budget: Entry, { anchor }: Selection, other: Entry, pods: Entry): Diagnostic {
  const [second, workload] = [other, pods].map((each) => describeEntry(each, budget.path));
  const message = `Keep one budget for each Pod: ${second ?? ''} also selects ${workload ?? ''}, so a drain cannot evict it. This pod has more than one PodDisruptionBudget, which the eviction subresource does not support.`;
  const related = [relatedTo(other, 'Selector'), relatedTo(pods, 'Labels')];
  return { ...diagnostic('overlapping-budgets', message, anchor), related };
}
