/** The objects of a folder or workspace, by label, name and place. Both front ends fill one. */
import { dirname } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { inSearchOrder } from './inSearchOrder';
import { cached } from '../cached';
import { addTo, Overlays } from '../kustomize/overlays';
import { WORKLOAD_ENTRY } from '../manifest/summaries/roles';
import {
  UNREAD_FILE,
  type FileSummary,
  type ObjectSummary,
  type ObjectSelection,
} from '../manifest/summaries/summary';
import { ANY_FILE, WHOLE_INDEX, type Readers } from './readers';

/** Counts objects, labels, and the values of selectors. Each takes up to about 500 bytes. */
export const MAX_INDEX_SIZE = 250_000;

export interface IndexedObject {
  readonly path: string;
  readonly folder: string;
  readonly object: ObjectSummary;
}

export interface IndexedObjects extends Iterable<IndexedObject> {
  readonly size: number;
  has(entry: IndexedObject): boolean;
}

const NONE: IndexedObjects = new Set();

const MAX_EXACT_SIZE = 64;

/** Rounds a large group's size up. Checks must use no finer size: only a change of this one repeats them. */
export function roughSize({ size }: IndexedObjects): number {
  return size <= MAX_EXACT_SIZE ? size : 2 ** Math.ceil(Math.log2(size));
}

/** The group key of moved objects. No kustomization has this path. */
const MOVED = '';

interface IndexedFile {
  readonly summary: FileSummary;
  readonly size: number;
  /** Each entry with the keys that lead to it. */
  readonly entries: readonly (readonly [IndexedObject, readonly string[]])[];
}

/** Endings that say what an object is, not what it belongs to. */
const KIND_SUFFIX =
  /(?:[-.]?(?:svc|service|headless|hl|pdb|budget|deploy|deployment|controller|rc|sts|statefulset|daemonset|metrics|monitor|servicemonitor|podmonitor|nodeport|clusterip|lb|internal|external)){1,3}$/;

/** A name without the ending that says its kind: `web` for `web-svc` and `web-deployment`. */
export function nameStem(name: string): string {
  return name.replace(KIND_SUFFIX, '') || name;
}

export class ObjectIndex {
  private readonly files = new Map<string, IndexedFile>();
  private readonly byKey = new Map<string, Set<IndexedObject>>();
  private size = 0;
  private knownOverlays: Overlays | undefined;
  private byOverlay: Map<string, Set<IndexedObject>> | undefined;
  private readonly sorted = new WeakSet<IndexedObjects>();
  /** The keys of the groups that the current change writes, with their rough sizes before it. */
  private readonly written = new Map<string, number>();
  /** Increases with each change. */
  version = 0;

  /** `folderOf` groups the files that are applied together, such as all templates of a chart. */
  constructor(
    private readonly maxSize = MAX_INDEX_SIZE,
    readonly folderOf: (path: string, object?: ObjectSummary) => string = (path) => dirname(path),
    /** Only for an index whose files change after they are checked. */
    readonly readers?: Readers,
  ) {}

  /**
   * Replaces or removes the file at an absolute path, and returns whether that changed anything. A
   * file that does not fit counts as unread.
   */
  set(path: string, summary: FileSummary | undefined): boolean {
    const before = this.files.get(path);
    const room = this.maxSize - this.size + (before?.size ?? 0);
    const kept = summary !== undefined && sizeOf(summary) > room ? UNREAD_FILE : summary;
    if (isDeepStrictEqual(before?.summary, kept)) return false;

    const isOverlay = [before?.summary, kept].some((each) => each?.overlay ?? each?.editsAnyFile);
    const isMove =
      before !== undefined && withoutPositions(before.summary) === withoutPositions(kept);

    // Typing in any other file must not cost a pass over the whole workspace.
    if (isOverlay && !isMove) {
      this.knownOverlays = undefined;
      this.byOverlay = undefined;
      this.readers?.write([WHOLE_INDEX]);
    }

    if (before !== undefined) this.remove(path, before);
    if (kept !== undefined) this.add(path, kept, isMove ? before : undefined);
    const keys = [path, ...this.written.keys(), ...(this.knownOverlays?.forgetEdits(path) ?? [])];
    for (const [key, size] of this.written) {
      if (size !== roughSize(this.groupAt(key) ?? NONE)) keys.push(`size ${key}`);
    }

    this.written.clear();
    this.readers?.write(keys, isMove ? 'moved' : 'changed');
    this.version++;
    return true;
  }

  /** Call it when a file's text changes, since a summary lacks a patch's edits. Returns whether this is one. */
  touchPatch(path: string): boolean {
    if (this.knownOverlays?.editFiles.has(path) !== true) return false;

    const builders = this.knownOverlays.forgetEdits(path);
    this.readers?.write(builders);
    this.version++;
    return true;
  }

  /** Call it when a file without a summary changes, since a check may have read it from the disk. */
  touchUnindexed(path: string): void {
    if (this.readers?.has(path) !== true) return;

    this.readers.write([path]);
    this.version++;
  }

  summaryOf(path: string): FileSummary | undefined {
    this.readers?.read(path);
    return this.files.get(path)?.summary;
  }

  /** Whether the file did not fit. */
  isLeftOut(path: string): boolean {
    return this.summaryOf(path) === UNREAD_FILE;
  }

  /** `folder` ends with a separator. */
  hasFileOutside(folder: string): boolean {
    this.readers?.read(ANY_FILE);
    for (const path of this.files.keys()) if (!path.startsWith(folder)) return true;
    return false;
  }

  entriesOf(path: string): IndexedObject[] {
    this.readers?.read(path);
    return this.files.get(path)?.entries.map(([entry]) => entry) ?? [];
  }

  /** The parts of a key are listed in `keysOf`. */
  get(...key: readonly string[]): IndexedObjects {
    return this.read(key.join(' '));
  }

  get overlays(): Overlays {
    return (this.knownOverlays ??= new Overlays(this.files, this.readers));
  }

  /** The objects that a kustomization builds. */
  builtBy(kustomization: string): IndexedObjects {
    if (this.byOverlay === undefined) {
      this.byOverlay = new Map();

      // The check that happens to ask first does not depend on all files.
      const resume = this.readers?.follow('groups');
      for (const path of this.files.keys()) this.groupByOverlay(path, addTo);
      resume?.();
    }

    return this.read(`built by ${kustomization}`);
  }

  /** The objects whose own namespace a kustomization replaces. */
  moved(): IndexedObjects {
    return this.builtBy(MOVED);
  }

  private groupAt(key: string): Set<IndexedObject> | undefined {
    return this.byKey.get(key) ?? this.byOverlay?.get(key);
  }

  /** A search compares the sizes of several groups, but depends on the objects of only those that it walks. */
  private read(key: string): IndexedObjects {
    const group = this.groupAt(key);
    this.readers?.read(`size ${key}`);
    if (group === undefined || this.readers === undefined) return group ?? NONE;

    const walk = (): Iterator<IndexedObject> => {
      this.readers?.read(key);

      // A finding names the first object that fits, which must not depend on the order of edits.
      if (group.size > 1 && !this.sorted.has(group)) {
        for (const entry of inSearchOrder(group, ({ path }) => path)) {
          if (group.delete(entry)) group.add(entry);
        }

        this.sorted.add(group);
      }

      return group.values();
    };

    return { size: group.size, has: (entry) => group.has(entry), [Symbol.iterator]: walk };
  }

  /** Makes `addTo` or `removeFrom` record the groups that it writes. */
  private recording(change: typeof addTo): typeof addTo {
    if (this.readers === undefined) return change;

    return (groups, key, entry) => {
      const group = this.groupAt(key) ?? NONE;
      cached(this.written, key, () => roughSize(group));
      this.sorted.delete(group);
      change(groups, key, entry);
    };
  }

  /** Adds the entries of a file to their groups, or removes them, once the groups are needed. */
  private groupByOverlay(path: string, change: typeof addTo): void {
    const groups = this.byOverlay;
    if (groups === undefined) return;

    for (const entry of this.entriesOf(path)) {
      for (const above of this.overlays.above(path)) change(groups, `built by ${above}`, entry);
      if (entry.object.namespace && this.overlays.isMoved(path)) {
        change(groups, `built by ${MOVED}`, entry);
      }
    }
  }

  private add(path: string, summary: FileSummary, beforeMove?: IndexedFile): void {
    const add = this.recording(addTo);
    const entries = summary.objects.map((object, i) => {
      const entry = { path, folder: this.folderOf(path, object), object };

      // Another label may be the rarest by now, but checks watch the group that they found it in.
      const keys = beforeMove?.entries[i]?.[1] ?? this.keysOf(entry);
      for (const key of keys) add(this.byKey, key, entry);
      return [entry, keys] as const;
    });
    const size = sizeOf(summary);
    this.files.set(path, { summary, size, entries });
    this.size += size;
    this.groupByOverlay(path, add);
  }

  private remove(path: string, { entries, size }: IndexedFile): void {
    const remove = this.recording(removeFrom);
    this.groupByOverlay(path, remove);
    for (const [entry, keys] of entries) for (const key of keys) remove(this.byKey, key, entry);
    this.files.delete(path);
    this.size -= size;
  }

  private keysOf({ path, folder, object }: IndexedObject): string[] {
    const { role, name, namespace = '', labels, unknownKeys, selections } = object;
    const keys = [`${role} folder ${folder}`, `${role} file ${path}`, `${role} in ${namespace}`];
    keys.push(`${role} all`);
    if (name !== undefined) keys.push(`${role} named ${nameStem(name)}`);
    if (unknownKeys?.length !== 0) keys.push(`${role} uncertain`);
    for (const [key, value] of labels) keys.push(`${role} label ${key}=${value}`);
    for (const key of object.toolChanges?.flatMap((it) => it.keys) ?? []) keys.push(`adds ${key}`);
    if (object.installs) keys.push(`installs ${object.installs}`);
    if (object.toolChanges) keys.push('applies');
    if (object.formerLabels !== undefined) keys.push(`${role} relabelled`);
    for (const [key, value] of object.formerLabels ?? []) {
      if (labels.get(key) !== value) keys.push(`${role} lost ${key}=${value}`);
    }

    if (object.scales) keys.push(`scales ${object.scales.kind} ${object.scales.name}`);
    if (object.pods !== undefined) keys.push(`running ${namespace}`, 'running');
    if (object.movedFolders !== undefined) keys.push('moves');
    if (role === 'operator' || object.monitoring || object.kind === WORKLOAD_ENTRY) {
      keys.push(`kind ${object.kind}`);
    }

    if (object.monitoring?.selects) keys.push('servers');
    if (object.isNode === true) keys.push('nodes');
    if (object.endpoints) keys.push('endpoints');
    for (const selection of selections) {
      const { purpose } = selection;
      keys.push(`${purpose} folder ${folder}`, `${purpose} in ${namespace}`);
      keys.push(`${purpose} asks ${this.rarestLabel(selection)}`);
    }

    return keys;
  }

  /** A selector is filed under one label that it requires, or under the empty text. */
  private rarestLabel({ purpose, requirements }: ObjectSelection): string {
    const count = (label: string): number => this.get(purpose, 'asks', label).size;
    const [first = '', ...others] = requirements
      .filter(({ operator }) => operator === '=')
      .map(({ key, values }) => `${key}=${values.join()}`);
    return others.reduce((best, label) => (count(label) < count(best) ? label : best), first);
  }
}

/** A text that stays the same if the file's objects only move. */
function withoutPositions(summary: FileSummary | undefined): string {
  return JSON.stringify(summary ?? null, (key, value: unknown) => {
    if (typeof value === 'number' && /^(?:start|end|offset|line|column)$/.test(key)) return 0;

    // All objects share this, and it is as large as the workspace.
    if (key === 'atStart') return undefined;
    return value instanceof Map || value instanceof Set ? [...value] : value;
  });
}

function removeFrom<T>(groups: Map<string, Set<T>>, key: string, item: T): void {
  const group = groups.get(key);
  group?.delete(item);
  if (group?.size === 0) groups.delete(key);
}

function sizeOf({ objects, editedKeys, overlay }: FileSummary): number {
  let size = editedKeys.length;
  if (overlay) size += overlay.resources.length + overlay.patches.length + overlay.labels.length;
  size += (overlay?.edits.length ?? 0) + (overlay?.lateEdits.length ?? 0);
  for (const { labels, unknownKeys, toolChanges, podPorts, selections, ownLabels } of objects) {
    size += (podPorts?.length ?? 0) + (ownLabels?.size ?? 0);
    size += OBJECT_SIZE + labels.size + (unknownKeys?.length ?? 0);
    for (const { keys } of toolChanges ?? []) size += keys.length;
    for (const { requirements } of selections) {
      for (const { values } of requirements) size += 1 + values.length;
    }
  }

  return size;
}

/** An object without labels takes as much memory as so many labels. */
const OBJECT_SIZE = 3;
