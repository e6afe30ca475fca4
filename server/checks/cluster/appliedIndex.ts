/** The objects of a cluster as they will be after the files are applied. */
import { sep } from 'node:path';
import { ObjectIndex, type IndexedObject } from '../../language/across/objectIndex';
import { addTo } from '../../language/across/overlays';
import { isMet, some } from '../../language/across/search';
import { foldOwned, identityOf } from '../../language/manifest/foldOwned';
import type { ObjectSelection, ObjectSummary } from '../../language/manifest/summary';
import { kindAndName, type AppliedFiles } from './appliedFiles';
import { ALL, type StoredObjects } from './storedObjects';

/** A namespace counts as a folder. No two are below the same one, which would make them relatives. */
export const folderOfNamespace = (namespace = ALL): string => ['', namespace, 'objects'].join(sep);

export class AppliedIndex {
  /** Each stored object is a file of its own. The number of objects that are read limits the size. */
  readonly index = new ObjectIndex(Infinity, (_, object) => folderOfNamespace(object?.namespace));
  /** The stored objects that no file replaces. */
  readonly stored: IndexedObject[] = [];
  /** By a label's key, those of them that have a selector with it. */
  readonly asking = new Map<string, Set<IndexedObject>>();
  /** For an object of a file, the stored one of the same kind, namespace and name. */
  readonly twins = new Map<ObjectSummary, ObjectSummary>();

  constructor(objects: StoredObjects['objects'], files: AppliedFiles) {
    const left = new Map(
      foldOwned(objects).map((each) => [identityOf(each, each.namespace), each]),
    );
    const running = new Set(objects.flatMap(makersOf));
    for (const [path, all] of files.objects) {
      const applied = all.map((object) => {
        const identity = identityOf(object, object.namespace);
        // The Pods of an operator's object stay, and show what it creates.
        if (object.role === 'operator' && left.get(identity)?.role !== 'operator')
          return running.has(identity) ? { ...object, role: 'other' as const } : object;
        const twin = left.get(identity);
        if (twin === undefined) return object;
        const merged = appliedOver(twin, object);
        left.delete(identity);
        this.twins.set(merged, twin);
        return merged;
      });
      this.index.set(path, { objects: applied, editedKeys: [] });
    }
    for (const [identity, object] of [...left].sort(([a], [b]) => (a < b ? -1 : 1))) {
      const isUncertain = files.uncertain.has(kindAndName(object));
      const kept = isUncertain ? { ...object, unknownKeys: undefined } : object;
      this.index.set(identity, { objects: [kept], editedKeys: [] });
      this.stored.push(...this.index.entriesOf(identity));
    }
    for (const entry of this.stored)
      for (const { key } of entry.object.selections.flatMap(({ requirements }) => requirements))
        addTo(this.asking, key, entry);
  }

  /** Whether an object that passes the test has matching labels, or Pods with such. */
  hasMatch(selection: ObjectSelection, test?: (object: ObjectSummary) => boolean): boolean {
    const { target, requirements } = selection;
    const labelled = requirements
      .filter(({ operator }) => operator === '=')
      .map(({ key, values }) => this.index.get(target, 'label', `${key}=${values.join()}`));
    return namespacesOf(selection).some((namespace) => {
      const isMatch = ({ object }: IndexedObject): boolean =>
        object.role === target &&
        [ALL, object.namespace].includes(namespace) &&
        selects(selection, object) &&
        test?.(object) !== false;
      const [all, running] =
        namespace === ALL
          ? [this.index.get(target, 'all'), this.index.get('running')]
          : [this.index.get(target, 'in', namespace), this.index.get('running', namespace)];
      const fewest = labelled.reduce((best, each) => (each.size < best.size ? each : best), all);
      // The index lacks the labels that Pods got while they ran.
      return some(fewest, isMatch) || some(running, isMatch);
    });
  }
}

export const namespacesOf = ({ matchNames, namespace }: ObjectSelection): readonly string[] =>
  matchNames?.names ?? [namespace ?? ALL];

/** Compares labels, not namespaces. */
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

/** An apply keeps the labels that others have added, and new Pods get those that old ones got at run time. */
function appliedOver(twin: ObjectSummary, object: ObjectSummary): ObjectSummary {
  const withKept = (part: 'labels' | 'ownLabels'): Map<string, string> => {
    const kept = [...(twin[part] ?? [])].filter(([key]) => twin.stored?.kept?.[part].includes(key));
    return new Map([...kept, ...(object[part] ?? [])]);
  };
  const labels = withKept('labels');
  const pods = twin.pods?.map(
    (old) => new Map([...labels, ...[...old].filter(([key]) => !twin.labels.has(key))]),
  );
  return { ...object, labels, pods, ...(object.ownLabels && { ownLabels: withKept('ownLabels') }) };
}
