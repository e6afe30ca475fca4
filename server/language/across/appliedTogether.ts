/** Decides whether objects of several files meet in one cluster. */
import { isJob } from '../manifest/roles';
import { DELETION, type ObjectSelection } from '../manifest/summary';
import type { IndexedObject } from './objectIndex';
import { touchesKey, type Changes } from '../kustomize/overlays';
import { Distance, isSameObject, some, type Search } from './search';

/** Whether one `kubectl apply` puts them all into one namespace, with these labels. */
export function areAppliedTogether(
  search: Search,
  entries: readonly [IndexedObject, IndexedObject, IndexedObject],
  selections: readonly ObjectSelection[],
  isOneNamespace = haveOneNamespace(entries),
): boolean {
  const { overlays } = search.index;
  const [first] = entries;
  const keys = selections.flatMap(({ requirements }) => requirements.map(({ key }) => key));
  const mayPatch = (changes: Changes): boolean =>
    ['*', DELETION, ...keys].some((key) => changes.keys.has(key)) ||
    changes.patches.some(({ kind }) => kind === first.object.kind);
  if (mayPatch(overlays.anywhere)) return false;
  const above = entries.map(({ path }) => overlays.above(path));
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
      const narrows = above[0]?.has(each) && changes.labels.some((it) => it.isInSelectors);
      const separates = (changes.setsNamespace && !isMoved) || narrows;
      return isShared(each) || !(separates || keys.some((key) => touchesKey(changes, key)));
    });
    return isUnchanged && (isOneNamespace || isMoved);
  });
}

function haveOneNamespace(entries: readonly IndexedObject[]): boolean {
  return new Set(entries.map(({ object }) => object.namespace)).size <= 1;
}

/** Like `areAppliedTogether` for a selector and two workloads, which must not be alternatives or patched. */
export function runSideBySide(
  search: Search,
  entries: readonly [owner: IndexedObject, first: IndexedObject, second: IndexedObject],
  selection: ObjectSelection,
): boolean {
  const [, { object: first, path }, { object: second, path: other }] = entries;
  // In one file, a Job may have the name of the workload that it serves.
  const isHelper = path === other && isJob(first.kind) !== isJob(second.kind);
  const isReplacement = first.name === second.name && !isHelper;
  const areAlternatives = isReplacement || (first.isConditional && second.isConditional);
  // A rendered chart often names the release's namespace in only some objects.
  const isOneFile = entries.every((each) => each.path === path);
  const placed = entries.filter(
    ({ object }) => !isOneFile || object.namespace !== undefined || object.isNamespaceTemplated,
  );
  return (
    !areAlternatives &&
    areAppliedTogether(search, entries, [selection], haveOneNamespace(placed)) &&
    !entries.some((each) => search.index.overlays.buildsOf(each.path).mayChangeAnything)
  );
}

/** A folder that holds a workload twice is a set of alternatives, so only a file counts there. */
function hasCopy(
  search: Search,
  [first, second, pods]: readonly [IndexedObject, IndexedObject, IndexedObject],
): boolean {
  if (first.path === second.path && first.path === pods.path) return false;
  const { name, namespace } = pods.object;
  return some(
    search.named('pods', name, Distance.folder),
    (entry) =>
      entry !== pods &&
      isSameObject(entry.object, pods.object) &&
      entry.object.namespace === namespace,
  );
}
