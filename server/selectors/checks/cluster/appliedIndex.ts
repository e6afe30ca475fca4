/** The objects of a cluster as they will be after the files are applied. */
import { sep } from 'node:path';
import { ObjectIndex, type IndexedObject } from '#selectors/language/across/objectIndex';
import { addTo } from '#selectors/language/kustomize/overlays';
import { isMet, some } from '#selectors/language/across/search';
import { cached } from '#selectors/language/cached';
import { foldOwned, identityOf } from '#selectors/language/manifest/summaries/foldOwned';
import {
  CONTROLLER_LABEL,
  isJob,
  NAMESPACE_NAME_LABEL,
  WORKLOAD_ENTRY,
} from '#selectors/language/manifest/summaries/roles';
import type {
  ObjectSelection,
  ObjectSummary,
} from '#selectors/language/manifest/summaries/summary';
import type { SelectorRequirement } from '#selectors/language/model';
import { kindAndName, type AppliedFiles } from './appliedFiles';
import { isLabel } from './checkImmutable';
import { ALL, type StoredObjects } from './storedObjects';
import { appliedByTool } from './toolLabels';

/** The folder that stands for a namespace in the index. No two share a parent, or the rules would see them as related. */
export const folderOfNamespace = (namespace = ALL): string => ['', namespace, 'objects'].join(sep);

export interface OwnedSelection {
  readonly owner: IndexedObject;
  readonly selection: ObjectSelection;
}

/** A stored object of a Helm release that the render lacks. */
interface Unrendered {
  readonly stored: ObjectSummary;
  /** False if the render is partial. */
  readonly isDeleted: boolean;
  /** The identity of the chart's object that gets the findings about it. */
  readonly shownAt: string | undefined;
}

/** These select their own Pods, or repeat a part of another selector. */
const NEVER_BROKEN: readonly ObjectSelection['purpose'][] = [
  'workload',
  'antiAffinity',
  'namespaceName',
];

export class AppliedIndex {
  /** Each stored object is a file of its own. The number of objects that are read limits the size. */
  readonly index = new ObjectIndex(Infinity, (_, object) => folderOfNamespace(object?.namespace));
  /** The stored objects that no file replaces. */
  readonly stored: IndexedObject[] = [];
  /** All stored objects, folded into their owners. */
  readonly before: readonly ObjectSummary[];
  readonly unrendered: Unrendered[] = [];
  /** By a label's key, the selectors that have it. */
  private readonly asking = new Map<string, Set<OwnedSelection>>();
  /** For an object of a file, the stored one of the same kind, namespace and name. */
  readonly twins = new Map<ObjectSummary, ObjectSummary>();
  /** Several checks ask whether the same selector has a match. */
  private readonly matched = new Map<ObjectSelection, boolean>();

  constructor(objects: StoredObjects['objects'], files: AppliedFiles) {
    this.before = foldOwned(objects);
    const left = new Map(this.before.map((each) => [identityOf(each, each.namespace), each]));
    const running = new Set(objects.flatMap(makersOf));
    for (const [path, all] of files.objects) {
      const applied = all.map((object) => {
        const identity = identityOf(object, object.namespace);

        // The Pods of an operator's object stay, and show what it creates.
        if (object.role === 'operator' && left.get(identity)?.role !== 'operator') {
          return running.has(identity) ? { ...object, role: 'other' as const } : object;
        }

        const twin = left.get(identity);
        if (twin === undefined) return object;

        const merged = appliedOver(twin, appliedByTool(object, twin, path, files.workspace));
        left.delete(identity);
        this.twins.set(merged, twin);
        return merged;
      });
      this.index.set(path, { objects: applied, editedKeys: [] });
    }

    for (const [identity, object] of [...left].sort(([a], [b]) => (a < b ? -1 : 1))) {
      const isUncertain = files.uncertain.has(kindAndName(object));
      const unrendered = isUncertain ? undefined : this.findUnrendered(object, files);
      if (unrendered) this.unrendered.push(unrendered);
      if (unrendered?.isDeleted) continue;

      // A file that we cannot compare may replace this object, so its labels count as unknown.
      const kept = isUncertain ? { ...object, unknownKeys: undefined } : object;
      this.index.set(identity, { objects: [kept], editedKeys: [] });
      this.stored.push(...this.index.entriesOf(identity));
    }

    const written = [...files.objects.keys()].flatMap((path) => this.index.entriesOf(path));
    for (const owner of [...this.stored, ...written]) {
      for (const each of breakableSelectors(owner.object).map((selection) => ({
        owner,
        selection,
      }))) {
        for (const { key } of each.selection.requirements) addTo(this.asking, key, each);
      }
    }
  }

  private findUnrendered(
    stored: ObjectSummary,
    { releases }: AppliedFiles,
  ): Unrendered | undefined {
    const { name, namespace } = stored.stored?.release ?? {};
    const charts = [...releases].filter(([it]) => it.name === name && it.namespace === namespace);
    if (charts.length === 0) return undefined;

    const entries = charts.flatMap(([, paths]) => paths.flatMap((at) => this.index.entriesOf(at)));
    const isDeleted = charts.every(([it]) => !it.isPartial);
    const [successor] = entries
      .filter(({ object }) => this.mayRename(object, stored))
      .sort((a, b) => sharedWords(b.object, stored) - sharedWords(a.object, stored));
    if (successor && isDeleted) this.setFormerLabels(successor, stored);
    const place = (successor ?? entries[0])?.object;
    return { stored, isDeleted, shownAt: place && identityOf(place, place.namespace) };
  }

  /** Makes the entry the near miss of the selectors that selected the deleted object. */
  private setFormerLabels({ path, object }: IndexedObject, deleted: ObjectSummary): void {
    const objects = this.index
      .entriesOf(path)
      .map((it) =>
        it.object === object ? { ...object, formerLabels: deleted.labels } : it.object,
      );
    this.index.set(path, { objects, editedKeys: [] });
  }

  /** Whether an object of a file is new, and may be the stored one under another name. */
  mayRename(object: ObjectSummary, old: ObjectSummary): boolean {
    const isNew = !object.stored && !this.twins.has(object);
    const isWrittenByUser = old.stored && !old.stored.controller && old.stored.resource !== 'pods';
    const isAlike =
      object.role === old.role && old.role !== 'other' && isJob(object.kind) === isJob(old.kind);
    return isNew && isWrittenByUser === true && isAlike && object.namespace === old.namespace;
  }

  /** The selectors that select the object, and ask about one of these keys. */
  selectorsOf(object: ObjectSummary, keys = [...object.labels.keys()]): OwnedSelection[] {
    const asking = new Set(keys.flatMap((key) => [...(this.asking.get(key) ?? [])]));
    return [...asking].filter(({ selection }) => this.isMatch(selection, object));
  }

  /**
   * For a new workload, the selectors without a match that ask about its keys. It may adopt the Pods
   * that `--cascade=orphan` has left, and only those show which labels it had.
   */
  unmatchedNear(object: ObjectSummary): ObjectSelection[] {
    if (object.role !== 'pods' || object.stored || this.twins.has(object)) return [];

    return [...object.labels.keys()]
      .flatMap((key) => [...(this.asking.get(key) ?? [])].map(({ selection }) => selection))
      .filter((each) => each.namespace === object.namespace && !this.hasMatch(each));
  }

  /** Whether an object that passes the test has matching labels, or Pods with such. */
  hasMatch(selection: ObjectSelection, test?: (object: ObjectSummary) => boolean): boolean {
    if (test) return some(this.matches(selection), ({ object }) => test(object));
    return cached(this.matched, selection, () => some(this.matches(selection)));
  }

  /** May repeat an entry. */
  *matches(selection: ObjectSelection): Generator<IndexedObject> {
    const { target, requirements } = selection;
    const labelled = requirements
      .filter(({ operator }) => operator === '=')
      .map(({ key, values }) => this.index.get(target, 'label', `${key}=${values.join()}`));
    for (const namespace of namespacesOf(selection)) {
      const [all, running] =
        namespace === ALL
          ? [this.index.get(target, 'all'), this.index.get('running')]
          : [this.index.get(target, 'in', namespace), this.index.get('running', namespace)];
      const fewest = labelled.reduce((best, each) => (each.size < best.size ? each : best), all);

      // The index lacks the labels that Pods got while they ran.
      for (const entries of [fewest, running, this.index.get('kind', WORKLOAD_ENTRY)]) {
        for (const entry of entries) if (this.isMatch(selection, entry.object)) yield entry;
      }
    }
  }

  isMatch(selection: ObjectSelection, object: ObjectSummary): boolean {
    const { role, kind, namespace = ALL } = object;
    const isTarget =
      kind === WORKLOAD_ENTRY ? selection.selectsEntries === true : role === selection.target;
    return isTarget && this.looksIn(selection, namespace) && selects(selection, object);
  }

  private looksIn(selection: ObjectSelection, name: string): boolean {
    const names = namespacesOf(selection);
    if (!names.includes(ALL)) return names.includes(name);

    const [known] = this.index.get('namespaces', 'label', `${NAMESPACE_NAME_LABEL}=${name}`);
    const namespace = known?.object ?? { labels: new Map([[NAMESPACE_NAME_LABEL, name]]) };
    return (selection.namespacesBeside ?? []).every((each) => isMet(each, namespace));
  }
}

const sharedWords = ({ name = '' }: ObjectSummary, other: ObjectSummary): number =>
  name.split('-').filter((word) => other.name?.split('-').includes(word)).length;

export function breakableSelectors(object: ObjectSummary): ObjectSelection[] {
  const { selections, outerPeers = [], affinities = [], unknownKeys, isIdleHook } = object;

  // A file that we cannot compare may replace an object whose keys are unknown.
  if (unknownKeys === undefined) return [];

  // A peer that names its namespace is among the selections too.
  const peers = outerPeers.filter(({ namespace }) => namespace === undefined);
  const all = [...selections, ...peers, ...(isIdleHook ? [] : affinities)];
  return all.filter(({ purpose }) => !NEVER_BROKEN.includes(purpose));
}

export const namespacesOf = ({ matchNames, namespace }: ObjectSelection): readonly string[] =>
  matchNames?.names ?? [namespace ?? ALL];

/** Whether the selector matches the labels of the object or of one of its Pods. Ignores namespaces. */
export function selects({ requirements }: ObjectSelection, object: ObjectSummary): boolean {
  const all = [object.labels, ...(object.pods ?? [])];
  return all.some((labels) => requirements.every((each) => isMet(each, { labels })));
}

/** The identities of the operator's object or the HelmRelease that made a stored object. */
function makersOf({ stored, namespace, labels, ownLabels = labels }: ObjectSummary): string[] {
  const [name, place] = ['name', 'namespace'].map((key) =>
    ownLabels.get(`helm.toolkit.fluxcd.io/${key}`),
  );
  const makers = stored?.controller ? [identityOf(stored.controller, namespace)] : [];
  return name === undefined
    ? makers
    : [...makers, identityOf({ kind: 'HelmRelease', name }, place)];
}

/** The file's object as it is once applied over `twin`, its version in the cluster. */
function appliedOver(twin: ObjectSummary, object: ObjectSummary): ObjectSummary {
  // An apply keeps the labels that others have added, and new Pods get those that old ones got at run time.
  const withKept = (part: 'labels' | 'ownLabels'): Map<string, string> => {
    const kept = [...(twin[part] ?? [])].filter(([key]) => twin.stored?.kept?.[part].includes(key));
    return new Map([...kept, ...(object[part] ?? [])]);
  };

  const labels = withKept('labels');
  const pods = twin.pods?.map(
    (old) => new Map([...labels, ...[...old].filter(([key]) => !twin.labels.has(key))]),
  );
  const selections = object.selections.map((each) => mergeSelector(twin, each));
  const ownLabels = object.ownLabels && { ownLabels: withKept('ownLabels') };
  return { ...object, labels, pods, selections, ...ownLabels };
}

/** Adds to a file's selector the requirements of the stored one that an apply leaves in place. */
function mergeSelector(twin: ObjectSummary, written: ObjectSelection): ObjectSelection {
  const { purpose, requirements: own, anchor: span } = written;
  const stored = twin.selections.find((each) => each.purpose === purpose);
  const stays = twin.stored?.kept;

  // An apply replaces a list as a whole, such as that of peers.
  const isInList = ['peer', 'antiAffinity', 'namespaceName'].includes(purpose);
  if (!stored || !stays || isInList) return written;

  const survivesApply = (requirement: SelectorRequirement): boolean => {
    // `matchExpressions` is a list too: one expression in the file replaces all stored ones.
    if (!isLabel(requirement)) return stays.matchExpressions && own.every(isLabel);

    const isOverwritten = own.some((it) => isLabel(it) && it.key === requirement.key);
    return stays.matchLabels.includes(requirement.key) && !isOverwritten;
  };

  const kept = stored.requirements
    // Argo Rollouts keeps its hash in a Service's selector up to date.
    .filter(({ key }) => purpose === 'workload' || !CONTROLLER_LABEL.test(key))
    .filter(survivesApply)
    .map(({ kind, key, operator, values }) => ({ kind, key, operator, values, span }));
  return { ...written, requirements: [...own.filter(({ isNull }) => !isNull), ...kept], kept };
}
