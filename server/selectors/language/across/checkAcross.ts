/** A file's place in an index, and what its selectors select there. */
import type { Diagnostic } from '../diagnostics';
import type { SelectorInfo } from '../model';
import { ObjectIndex, type IndexedObject } from './objectIndex';
import { patchableObjects } from '../kustomize/patchTargets';
import { isKustomization } from '../manifest/fields/kubeObject';
import { CONTROLLER_LABEL } from '../manifest/summaries/roles';
import { Distance, isMet, Search, take, unlessTooMany } from './search';
import { isTarget, type FileSummary } from '../manifest/summaries/summary';

/** Where a file is in an index. */
export interface IndexedPath {
  readonly index: ObjectIndex;
  readonly path: string;
  /** Where the objects of one file count as being in several folders, the one to check. */
  readonly folder?: string;
}

/** An index of nothing but this file. */
export function indexAlone(summary: FileSummary | undefined, path = '/'): IndexedPath {
  const index = new ObjectIndex();
  index.set(path, summary);
  return { index, path };
}

export const isVersionWarning = ({ code }: Diagnostic): boolean => code === 'version-in-selector';

/** Results of "Go to definition". */
export const MAX_SELECTED = 200;

/** What a selector selects in the first of these places that has a match. */
export function findSelectedFrom(
  places: readonly IndexedPath[],
  selector: SelectorInfo,
): { readonly index: ObjectIndex; readonly entries: IndexedObject[] } | undefined {
  for (const place of places) {
    const entries = findSelected(place, selector);
    if (entries.length > 0) return { index: place.index, entries };
  }

  return undefined;
}

/** What a selector selects: the objects that are applied with its file, or else those anywhere. */
export function findSelected(
  { index, path }: IndexedPath,
  selector: SelectorInfo,
): IndexedObject[] {
  const { resource: target, usesContextNamespace } = selector.target;
  const namespace = usesContextNamespace ? undefined : selector.target.namespace;
  const requirements = selector.requirements.filter(({ key }) => !CONTROLLER_LABEL.test(key));
  const isKnown = requirements.length > 0 || selector.alternatives?.[0]?.labels === '';
  if (!isKnown || requirements.some(({ kind }) => kind !== 'label')) return [];

  const search = new Search(index, path);
  const found = unlessTooMany(() => {
    if (isKustomization(path)) {
      const all = patchableObjects(search, target, requirements[0]);
      return all.filter(({ object }) => requirements.every((each) => isMet(each, object)));
    }

    if (!isTarget(target)) return [];

    const query = { target, namespace, requirements };
    const labelled = requirements.flatMap(({ key }) => [...search.labelledMatches(query, key)]);
    const within = (reach: number): IndexedObject[] => [
      ...take(search.matches(query, reach), MAX_SELECTED),
      ...labelled.filter((entry) => search.distance(entry) <= reach),
    ];
    const near = within(Distance.kustomization);
    return near.length > 0 ? near : within(Distance.far);
  });
  return take(new Set(found), MAX_SELECTED);
}
