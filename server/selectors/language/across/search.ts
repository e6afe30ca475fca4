/** Searches the index from the viewpoint of one file. */
import { requirementMatcher } from '#engine/kube/selectors/index';
import type { Diagnostic } from '../diagnostics';
import type { AddedLabel } from '../kustomize/kustomization';
import type { SelectorInfo, SelectorRequirement } from '../model';
import { misspelledLabel, type Labelled } from '../selectors/typos';
import { hasLabelledFields } from '../kustomize/buildSteps';
import {
  nameStem,
  roughSize,
  type IndexedObjects,
  type IndexedObject,
  type ObjectIndex,
} from './objectIndex';
import { movesFile } from '../kustomize/repository';
import { templatePath, CONTROLLER_LABEL, WORKLOAD_ENTRY } from '../manifest/summaries/roles';
import type { ObjectSummary, ObjectSelection, PodLabels } from '../manifest/summaries/summary';

/** Maximum comparisons for the selectors of one file. */
export const MAX_LABELS_COMPARED = 2_000_000;

class TooManyComparisonsError extends Error {
  override readonly name = 'TooManyComparisonsError';
}

/** Runs a search, and returns undefined if it takes too many comparisons. */
export function unlessTooMany<T>(search: () => T): T | undefined {
  try {
    return search();
  } catch (error) {
    if (error instanceof TooManyComparisonsError) return undefined;

    throw error;
  }
}

/** How likely it is that another file is applied with this one: the lower, the likelier. */
export const Distance = { file: 0, folder: 1, kustomization: 2, far: 3 } as const;

/** How far away a template may write a selector's label. A command is in no folder of manifests, so any chart may. */
export const templateReach = ({ form }: SelectorInfo): number =>
  form === 'text' ? Distance.far : Distance.kustomization;

/** Sets that together hold every wanted entry, and others too. */
export type Superset = readonly IndexedObjects[];

export type LabelQuery = Pick<
  ObjectSelection,
  'target' | 'namespace' | 'requirements' | 'matchNames' | 'selectsEntries'
>;

/** A placeholder in place of a namespace. The parser masks a template with these letters. */
export const TEMPLATED_NAME = /xxxx|[^a-z\d-]/;

export function isMet(requirement: SelectorRequirement, { labels }: Labelled): boolean {
  return requirementMatcher(requirement)(labels);
}

export function mayBeMet(requirement: SelectorRequirement, object: ObjectSummary): boolean {
  const isUnknown = object.unknownKeys?.includes(requirement.key) ?? true;

  // Where a template may add keys, it may also replace the values above it.
  return isUnknown || isMet(requirement, object);
}

export class Search {
  /** Counts towards `MAX_LABELS_COMPARED`. */
  comparisons = 0;

  constructor(
    readonly index: ObjectIndex,
    readonly path: string,
    readonly folder = index.folderOf(path),
    private readonly built?: ReadonlyMap<IndexedObject, readonly IndexedObject[]>,
  ) {}

  /** Servers, Nodes or Namespaces. In a build, its final objects replace their sources. */
  applied(set: IndexedObjects): IndexedObject[] {
    return [...this.scan([[set]])].flatMap((entry) => this.built?.get(entry) ?? entry);
  }

  distance({ path, folder }: IndexedObject): number {
    if (path === this.path) return Distance.file;
    if (folder === this.folder) return Distance.folder;

    const isShared = this.index.overlays.shared(path, this.path).length > 0;
    return isShared ? Distance.kustomization : Distance.far;
  }

  /** All objects of a role or purpose that are not far. */
  near(role: string): Superset {
    return this.within(role, Distance.kustomization);
  }

  /** Goes through the smallest superset. Skips patches. `cost` is the work for each entry. */
  *scan(supersets: readonly Superset[], cost = 1): Generator<IndexedObject, void> {
    const size = (sets: Superset): number => sets.reduce((sum, set) => sum + roughSize(set), 0);
    const smallest = supersets.reduce((best, each) => (size(each) < size(best) ? each : best));
    const seen = new Set<IndexedObject>();
    for (const set of smallest) {
      for (const entry of set) {
        this.count(cost);
        if (!seen.has(entry) && !this.index.overlays.isPatch(entry.path)) yield entry;
        if (smallest.length > 1) seen.add(entry);
      }
    }
  }

  get isExhausted(): boolean {
    return this.comparisons > MAX_LABELS_COMPARED;
  }

  count(comparisons: number): void {
    this.comparisons += comparisons;
    if (this.isExhausted) throw new TooManyComparisonsError();
  }

  /** All objects of a role or purpose up to a distance. */
  within(role: string, reach: number): Superset {
    const { index } = this;
    if (reach === Distance.file) return [index.get(role, 'file', this.path)];
    if (reach === Distance.far) return [index.get(role, 'all')];

    const above = reach === Distance.folder ? [] : [...index.overlays.above(this.path)];
    return [index.get(role, 'folder', this.folder), ...above.map((each) => index.builtBy(each))];
  }

  /** Objects up to a distance whose known labels match. */
  *matches(query: LabelQuery, reach: number): Generator<IndexedObject, void> {
    const { target, requirements } = query;
    const supersets = [
      this.within(target, reach),
      ...requirements
        .filter(({ operator }) => operator === '=' || operator === 'in')
        .map(({ key, values }) =>
          values.map((v) => this.index.get(target, 'label', `${key}=${v}`)),
        ),
      ...this.inNamespace(target, query.namespace),
    ];
    for (const entry of this.scan(supersets, costOf(requirements))) {
      const { object } = entry;
      if (object.role !== target || !requirements.every((each) => isMet(each, object))) continue;
      if (reach !== Distance.far && this.distance(entry) > reach) continue;

      if (this.mayShareNamespace(query.namespace, entry) && this.mayWatch(query, entry)) {
        yield entry;
      }
    }
  }

  /** False if a monitor's `matchNames` certainly leaves out the object's namespace. */
  mayWatch({ matchNames }: LabelQuery, { path, object }: IndexedObject): boolean {
    if (matchNames === undefined || object.namespace === undefined) return true;

    const { index } = this;
    if (matchNames.names.includes(object.namespace)) return true;

    const isTemplated = [...matchNames.names, object.namespace].some((name) =>
      TEMPLATED_NAME.test(name),
    );
    if (isTemplated || index.overlays.isMoved(path)) return true;

    const mayBePatched = [this.path, path].some((at) =>
      index.overlays.maySilence('selects-no-service', at),
    );
    if (mayBePatched) return true;

    // Flux or Argo CD may replace the namespace in a file, but a stored object has its final one.
    return !object.stored && index.get('moves').size > 0;
  }

  /** Whether a WorkloadEntry may match. It is no Pod, so budgets and NetworkPolicies do not see it. */
  matchesEntry({ selectsEntries, namespace, requirements }: LabelQuery): boolean {
    if (selectsEntries !== true) return false;

    return some(
      this.scan([[this.index.get('kind', WORKLOAD_ENTRY)]], costOf(requirements)),
      (entry) =>
        requirements.every((each) => mayBeMet(each, entry.object)) &&
        this.mayShareNamespace(namespace, entry),
    );
  }

  /** Whether a stored Pod matches, with the labels that it got while it ran. */
  matchesStoredPod(query: LabelQuery): boolean {
    const { target, namespace, requirements } = query;
    const owners = this.index.get('running', ...(namespace === undefined ? [] : [namespace]));
    const isMatch = (labels: PodLabels): boolean =>
      requirements.every((each) => isMet(each, { labels }));
    return (
      target === 'pods' &&
      some(
        this.scan([[owners]]),
        (each) => this.mayWatch(query, each) && each.object.pods?.some(isMatch) === true,
      )
    );
  }

  /** Objects that match once a kustomization has added its labels, of which one has this key. */
  *labelledMatches(query: LabelQuery, key: string | undefined): Generator<IndexedObject, void> {
    const { target, namespace, requirements } = query;
    const { overlays } = this.index;
    for (const kustomization of overlays.adding(key)) {
      for (const entry of this.scan([[this.index.builtBy(kustomization)]], costOf(requirements))) {
        const { object } = entry;
        const built = this.withAddedLabels(entry, requirements);
        const isMatch = object.role === target && requirements.every((each) => isMet(each, built));
        if (isMatch && this.mayShareNamespace(namespace, entry)) yield entry;
      }
    }
  }

  /** What overlays add to the labels of an object's Pods, or with `isOwn` to its own. */
  addedLabels({ path, object }: IndexedObject): (readonly [string, string])[] {
    const changes = this.index.overlays.changesTo(path, this.usedWith(this.path, path));
    return changes
      .flatMap(({ labels }) => labels)
      .filter(({ isInTemplates }) => isInTemplates || templatePath(object.kind) === '')
      .flatMap(({ key, value }) => (value === undefined ? [] : [[key, value] as const]));
  }

  /** The object with those added labels that meet a requirement, or that one misspells. */
  withAddedLabels(entry: IndexedObject, wanted: readonly SelectorRequirement[]): ObjectSummary {
    const added = this.addedLabels(entry).map((label) => ({ labels: new Map([label]) }));
    if (added.length === 0) return entry.object;

    this.count(added.length * wanted.length);
    const chosen = wanted
      .filter((each) => !isMet(each, entry.object))
      .map(
        (each) =>
          added.find(({ labels }) => labels.has(each.key) && isMet(each, { labels })) ??
          added.find((label) => misspelledLabel(each, label)),
      );
    const labels = [entry.object, ...chosen].flatMap((each) => [...(each?.labels ?? [])]);
    return { ...entry.object, labels: new Map(labels) };
  }

  /** Tests kustomizations: another environment's overlay of the same base changes nothing here. */
  private usedWith(own: string, other: string): (kustomization: string) => boolean {
    const { overlays } = this.index;
    const isBuiltTogether = overlays.shared(own, other).length > 0;
    return (kustomization) => {
      this.count(overlays.above(kustomization).size);
      return !isBuiltTogether || overlays.shared(kustomization, own).length > 0;
    };
  }

  /** Objects of a role whose name has the same stem, up to a distance. `among` holds all that the caller wants. */
  *named(
    role: string,
    name: string | undefined,
    reach: number,
    ...among: Superset[]
  ): Generator<IndexedObject, void> {
    const named = this.index.get(role, 'named', nameStem(name ?? ''));
    for (const entry of this.scan([[named], this.within(role, reach), ...among])) {
      if (named.has(entry) && this.distance(entry) <= reach) yield entry;
    }
  }

  /** Objects up to a distance that match if their templates give the right labels. */
  *uncertainMatches(
    query: LabelQuery,
    reach: number = Distance.kustomization,
  ): Generator<IndexedObject, void> {
    const { target, namespace, requirements } = query;
    const supersets = [[this.index.get(target, 'uncertain')], this.within(target, reach)];
    for (const entry of this.scan(supersets, costOf(requirements))) {
      const { object } = entry;
      if (object.role !== target || !requirements.every((each) => mayBeMet(each, object))) continue;

      if (this.distance(entry) <= reach && this.mayShareNamespace(namespace, entry)) {
        yield entry;
      }
    }
  }

  /** No superset if the namespace is unknown, or if a kustomization may replace namespaces. */
  inNamespace(role: string, namespace: string | undefined): Superset[] {
    const { index } = this;
    if (namespace === undefined || index.overlays.isMoved(this.path)) return [];
    return [[index.get(role, 'in', namespace), index.get(role, 'in', ''), index.moved()]];
  }

  mayShareNamespace(namespace: string | undefined, { path, object }: IndexedObject): boolean {
    if (namespace === undefined || (object.namespace ?? namespace) === namespace) return true;
    return [path, this.path].some((each) => this.index.overlays.isMoved(each));
  }

  /** Where an object of this file ends up, whose own namespace is `own`. The empty text means any. */
  builtNamespaces(path: string, own = ''): readonly string[] {
    return this.index.overlays.isMoved(path) ? this.index.overlays.namespacesOf(path) : [own];
  }

  /** Stricter than `mayShareNamespace`: it trusts that all kustomizations are in the index. */
  mayBeBuiltIn(namespaces: readonly string[], { path, object }: IndexedObject): boolean {
    const built = this.builtNamespaces(path, object.namespace);
    return built.some((a) => namespaces.some((b) => !a || !b || a === b));
  }

  /** Drops a diagnostic about the namespaces in the files if Flux or Argo CD may replace them. */
  unlessMoved(found: Diagnostic, entry: IndexedObject, hasNamespaceSelector = false): Diagnostic[] {
    const paths = [this.path, entry.path].flatMap((at) => [at, ...this.index.overlays.above(at)]);
    for (const applier of this.index.get('moves')) {
      if (paths.some((path) => movesFile(applier, path, this.index))) return [];
    }

    // A kustomization that is not in the index may still move the objects.
    const omission = { isNamespace: !this.index.overlays.isMoved(this.path), hasNamespaceSelector };
    return [{ ...found, omission }];
  }

  /** Objects with a selector of this purpose that matches the known labels of `selected`. */
  *selectorsOf(
    selected: IndexedObject,
    purpose: ObjectSelection['purpose'],
    where: Superset,
  ): Generator<readonly [IndexedObject, ObjectSelection], void> {
    const { object } = selected;
    const labels = ['', ...[...object.labels].map((label) => label.join('='))];
    this.count(labels.length);
    const asking = labels.map((label) => this.index.get(purpose, 'asks', label));
    const supersets = [asking, where, ...this.inNamespace(purpose, object.namespace)];
    for (const entry of this.scan(supersets)) {
      const selection = entry.object.selections.find((each) => each.purpose === purpose);
      if (selection?.target !== object.role) continue;

      this.count(costOf(selection.requirements));
      const isMatch = selection.requirements.every((each) => isMet(each, object));
      if (isMatch && this.mayShareNamespace(selection.namespace, selected)) {
        yield [entry, selection];
      }
    }
  }

  /**
   * Whether a kustomization may change the selector or the labels of `selected` so that they match. Nobody
   * writes a patch to undo a typo, so a patch that only mentions the key does not count then.
   */
  mayBePatched(
    requirement: SelectorRequirement,
    owner: IndexedObject,
    selected: IndexedObject,
    isTypo: boolean,
  ): boolean {
    const { overlays } = this.index;
    const { key } = requirement;
    const isInMetadata = templatePath(selected.object.kind) === '';

    // A caller that does not know the selector's owner passes `selected`.
    const mayLabelSelector = (): boolean =>
      owner === selected ||
      hasLabelledFields(owner.object.kind) ||
      [...overlays.above(owner.path)]
        .flatMap((each) => overlays.withComponents(each))
        .some(([, overlay]) => overlay?.hasUnknownSelectors !== false);
    const addsLabel = (label: AddedLabel, path: string): boolean => {
      const { key: added, value, isInSelectors, isInTemplates } = label;
      if (added !== key || !(isInTemplates || isInMetadata)) return false;

      // The selector then gets the same value as the Pods.
      const setsBothSides = isInSelectors && path === this.path && mayLabelSelector();
      if (setsBothSides) return true;

      // An unknown value may be the right one.
      return value === undefined || requirementMatcher(requirement)(new Map([[key, value]]));
    };

    const changesLabel = (patch: ObjectSummary): boolean =>
      patch.role === selected.object.role &&
      (patch.labels.has(key) ? isMet(requirement, patch) : mayBeMet(requirement, patch));
    const changesSelector = (patch: ObjectSummary): boolean =>
      isSameObject(patch, owner.object) && patch.selections.length > 0;
    const isUsed = this.usedWith(owner.path, selected.path);
    return [owner, selected].some(({ path }) =>
      overlays.changesTo(path, isUsed).some(({ keys, labels, patches }) => {
        this.count(1 + labels.length + patches.length);
        if (labels.some((label) => addsLabel(label, path))) return true;
        if (!isTypo && (keys.has(key) || keys.has('*'))) return true;
        return patches.some((patch) => changesLabel(patch) || changesSelector(patch));
      }),
    );
  }
}

export function costOf(requirements: readonly SelectorRequirement[]): number {
  return requirements.reduce((sum, { values }) => sum + Math.max(1, values.length), 1);
}

/** Whether kind and name are equal, as they also are for a copy in another environment and for a patch. */
export function isSameObject(a: ObjectSummary, b: ObjectSummary): boolean {
  return a.kind === b.kind && a.name === b.name && a.name !== undefined;
}

/** The first `count` items that pass the test. */
export function take<T>(items: Iterable<T>, count: number, test?: (item: T) => boolean): T[] {
  const taken: T[] = [];
  for (const item of items) {
    if (test?.(item) !== false) taken.push(item);
    if (taken.length >= count) break;
  }

  return taken;
}

export function some<T>(items: Iterable<T>, test?: (item: T) => boolean): boolean {
  return take(items, 1, test).length > 0;
}

/** Whether every requirement is known, and about a label that manifests show. */
export function isFullyWritten({ isComplete, requirements }: ObjectSelection): boolean {
  return isComplete && !requirements.some(({ key }) => CONTROLLER_LABEL.test(key));
}

/** Whether the object is no patch, and no template decides the labels that the selection asks about. */
export function hasKnownLabels(object: ObjectSummary, { requirements }: ObjectSelection): boolean {
  return (
    !object.isFragment &&
    requirements.every(({ key }) => object.unknownKeys?.includes(key) === false)
  );
}
