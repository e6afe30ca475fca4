/** Compares the selectors of one file with the objects of all files. Start here. */
import { thousands } from '../../common/text/numbers';
import { diagnostic, sortByPosition, type Diagnostic } from '../diagnostics';
import { shiftDiagnostic } from '../manifest/manifestFile';
import type { SelectorInfo } from '../model';
import { checkBudget, checkScale } from './rules/overlappingBudgets';
import { checkMonitored } from './rules/noPrometheus';
import { checkNodes } from './rules/selectsNoNode';
import { checkMonitorNamespaces } from './rules/selectsNoService';
import { checkOverlap } from './rules/overlappingWorkloads';
import { checkRevision } from './rules/selectsNoPodOfRevision';
import { checkSelection } from './rules/selectsNoPod';
import { checkSibling } from './rules/selectsOtherWorkload';
import { checkExtraPods, checkScaffoldLabel, checkScrapedTwice } from './rules/selectsExtraPods';
import { MAX_INDEX_SIZE, nameStem, ObjectIndex, type IndexedObject } from './objectIndex';
import { touchesKey } from '../kustomize/overlays';
import { checkPatchTargets, patchableObjects } from '../kustomize/patchTargets';
import { checkOuterPeer, checkSeparatePeers } from './policies';
import { storedName, titleOf } from './places';
import { picksVersion } from './picksVersion';
import { isKustomization } from '../manifest/kubeObject';
import { CONTROLLER_LABEL, NAMESPACE_NAME_LABEL } from '../manifest/roles';
import { Distance, isMet, mayBeMet, Search, some, take, unlessTooMany } from './search';
import {
  hasSelections,
  isTarget,
  type FileSummary,
  type ObjectSelection,
} from '../manifest/summary';
import type { DocumentAnalysis } from '../documentAnalysis';

const TOO_MANY = 'Selectors are not compared with other objects from here on: there are too many.';

const NOT_INDEXED = `Not compared with other objects: the index is full at ${thousands(MAX_INDEX_SIZE)} labels.`;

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

/** Adds and removes diagnostics by what other objects show. The index must hold this analysis' summary. */
export function withChecksAcross(
  analysis: DocumentAnalysis,
  place: IndexedPath = indexAlone(analysis.summary),
): DocumentAnalysis {
  const { summary } = analysis;
  const needsIndex = hasSelections(summary) || analysis.diagnostics.some(isVersionWarning);
  if (summary === undefined || !needsIndex) return analysis;
  const search = new Search(place.index, place.path, place.folder);
  const found = place.index.isLeftOut(place.path) ? notIndexed(summary) : checkFile(search);
  const own = analysis.diagnostics.filter(
    (each) => !isVersionWarning(each) || !picksVersion(search, analysis.selectors, each.span),
  );
  return { ...analysis, diagnostics: sortByPosition([...own, ...found]) };
}

function notIndexed({ objects }: FileSummary): Diagnostic[] {
  const owner = objects.find(({ selections }) => selections.length > 0);
  const anchor = owner?.selections[0]?.anchor;
  return anchor
    ? [shiftDiagnostic(diagnostic('not-checked', NOT_INDEXED, anchor), owner.offset)]
    : [];
}

/** Maximum diagnostics for one file. */
const MAX_FOUND = 1_000;

function checkFile(search: Search): Diagnostic[] {
  const found = unlessTooMany(() => checkPatchTargets(search)) ?? [];
  const isPatch = search.index.overlays.isPatch(search.path);
  for (const owner of search.index.entriesOf(search.path)) {
    if (owner.folder !== search.folder) continue;
    const { selections, outerPeers = [] } = owner.object;
    const peers = unlessTooMany(() =>
      outerPeers.flatMap((it) => checkOuterPeer(search, owner, it)),
    );
    found.push(...(peers ?? []).map((each) => inFile(each, owner)));
    for (const check of isPatch ? [] : [checkMonitored, checkNodes]) {
      const own = unlessTooMany(() => check(search, owner)) ?? [];
      found.push(...own.map((each) => inFile(each, owner)));
    }
    const reported = new Set<number>();
    for (const selection of selections) {
      if (isPatch && selection.purpose !== 'namespaceName') continue;
      // The warning about a peer says more than the remark about its label `name`.
      if (reported.has(selection.anchor.start)) continue;
      const check = (): Diagnostic[] => checkOne(search, owner, selection);
      const checked = found.length < MAX_FOUND ? unlessTooMany(check) : undefined;
      const shown = checked ?? [diagnostic('not-checked', TOO_MANY, selection.anchor)];
      found.push(...shown.map((each) => inFile(each, owner)));
      if (checked === undefined) return found;
      if (checked.length > 0)
        for (const { span } of selection.requirements) reported.add(span.start);
    }
  }
  return found;
}

/** In a dump, a line number does not say which object is meant. */
function inFile(found: Diagnostic, { object }: IndexedObject): Diagnostic {
  const shifted = shiftDiagnostic(found, object.offset);
  const isDumped = object.stored !== undefined && storedName(object) === undefined;
  return isDumped ? { ...shifted, advice: `${titleOf(object)}:` } : shifted;
}

/** Further checks for selectors that do match something. */
const OWN_CHECKS: Readonly<
  Partial<Record<ObjectSelection['purpose'], readonly (typeof checkSelection)[]>>
> = {
  budget: [checkRevision, checkBudget, checkScale],
  service: [checkRevision, checkSibling, checkExtraPods, checkScaffoldLabel],
  monitor: [checkMonitorNamespaces, checkScrapedTwice, checkScaffoldLabel],
};

function checkOne(search: Search, owner: IndexedObject, selection: ObjectSelection): Diagnostic[] {
  if (selection.purpose === 'namespaceName') return checkNamespaceName(search, selection);
  if (selection.purpose === 'workload') return checkOverlap(search, owner, selection);
  const separate = checkSeparatePeers(search, owner, selection);
  if (separate.length > 0) return separate;
  const checks = [checkSelection, ...(OWN_CHECKS[selection.purpose] ?? [])];
  return checks.flatMap((check) => check(search, owner, selection));
}

function checkNamespaceName(
  search: Search,
  { requirements, anchor }: ObjectSelection,
): Diagnostic[] {
  const { index } = search;
  const [requirement] = requirements;
  if (requirement === undefined) return [];
  const mayHaveLabel = (value: string): boolean => {
    if (index.get('namespaces', 'label', `name=${value}`).size > 0) return true;
    const wanted = { ...requirement, operator: '=', values: [value] } as const;
    const named = [
      index.get('namespaces', 'named', nameStem(value)),
      index.get('namespaces', 'uncertain'),
    ];
    return some(search.scan([named]), (entry) => {
      if ((entry.object.name ?? value) !== value) return false;
      const isAdded = index.overlays.changesTo(entry.path).some((each) => touchesKey(each, 'name'));
      return isAdded || mayBeMet(wanted, entry.object);
    });
  };
  const missing = requirement.values.find((value) => !mayHaveLabel(value));
  if (missing === undefined) return [];
  const message = `A namespace has no label name unless somebody adds it, and no Namespace here has name=${missing}. Kubernetes sets only ${NAMESPACE_NAME_LABEL}.`;
  const span = requirement.keyLocation?.span ?? anchor;
  return [{ ...diagnostic('namespace-name-label', message, span), anchor }];
}

/** Results of "Go to definition". */
export const MAX_SELECTED = 200;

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
