/** The objects that the `labelSelector` of a patch or replacement selects from. */
import { labelSelectorOf } from '#engine/kube/selectors/index';
import { diagnostic, type Diagnostic } from '../diagnostics';
import { resourceOfKind } from '../manifest/fields/kubeObject';
import { patchTargetsOf } from '../manifest/summaries/summary';
import type { SelectorRequirement } from '../model';
import { findTypo } from '../selectors/typos';
import type { IndexedObject } from '../across/objectIndex';
import { describeEntry, relatedTo } from '../across/places';
import { mayBeMet, type Search } from '../across/search';

/** What the kustomization builds, each with the labels that it has when `wanted` is tested. */
export function patchableObjects(
  search: Search,
  resource: string | undefined,
  wanted?: SelectorRequirement,
): IndexedObject[] {
  const { index, path } = search;
  const { overlays } = index;

  // A `labelSelector` of a late edit sees this kustomization's own labels. An ordinary patch runs
  // before they are added.
  const { isComponent, lateEdits = [] } = index.summaryOf(path)?.overlay ?? {};
  const builds = isComponent ? [...overlays.above(path)] : [path];
  const isLate = lateEdits.some(({ target }) =>
    target?.requirements?.some(({ span }) => span.start === wanted?.span.start),
  );
  const own = overlays
    .withComponents(path)
    .slice(0, isLate ? undefined : -1)
    .map(([, it]) => it);
  const isBase = (at: string): boolean =>
    !overlays.above(path).has(at) && builds.some((each) => overlays.above(at).has(each));
  return [...search.scan([builds.map((each) => index.builtBy(each))])].flatMap((entry) => {
    const { kind, ownLabels, labels } = entry.object;
    if (resource !== undefined && resourceOfKind(kind) !== resource) return [];

    const all = new Map(ownLabels ?? labels);
    for (const each of [...overlays.changesTo(entry.path, isBase), ...own]) {
      for (const { key, value } of each?.labels ?? []) if (value !== undefined) all.set(key, value);
    }

    return [{ ...entry, object: { ...entry.object, labels: all } }];
  });
}

/** Finds typos in the selectors of patch targets. Only typos, since the index lacks some kinds and remote bases. */
export function checkPatchTargets(search: Search): Diagnostic[] {
  const { index, path } = search;
  return patchTargetsOf(index.summaryOf(path)).flatMap(({ kind, requirements = [] }) => {
    const objects = patchableObjects(search, undefined, requirements[0]).filter(
      ({ object }) => !kind || object.kind === kind,
    );
    search.count(objects.length * requirements.length);
    return requirements.flatMap((wanted) => {
      const entry = objects.find(({ object }) => findTypo(wanted, object));
      const typo = entry && findTypo(wanted, entry.object);
      if (!entry || !typo || objects.some(({ object }) => mayBeMet(wanted, object))) return [];
      if (search.mayBePatched(wanted, entry, entry, true)) return [];

      const message = `This target selects nothing with ${labelSelectorOf([wanted]).toString()}: ${describeEntry(entry, path)} has the ${typo.part} ${typo.meant}.`;
      const found = diagnostic('probably-misspelled', message, typo.span, typo.fixes);
      return [{ ...found, related: [relatedTo(entry)] }];
    });
  });
}
