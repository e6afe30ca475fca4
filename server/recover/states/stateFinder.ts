/** Finds the state that an object had before its deletion began, and notes what is missing. */
import { isDeepStrictEqual } from 'node:util';
import type { KeyValue } from '#engine/etcd/interfaces';
import type { JsonObject } from '#engine/kube/decode/jsonValue';
import { toPrintable } from '#engine/kube/print/printable';
import {
  resourceOfOwner,
  resourceOfPrefix,
  rootBytes,
  type Resource,
} from '#engine/kube/resources/resources';
import { textAt } from '#engine/lists/targets/jsonFields';
import type { Unsearched } from '#protocol/reports/history';
import { withObject } from '#engine/sources/history/compareStates';
import { KeyPlaces, type RawKey } from '#engine/sources/history/keyPlaces';
import type { RevisionWindow } from '#engine/sources/history/pastReader';
import type { EtcdAccess } from '#engine/sources/source';
import type { Gap, ObjectName } from '../found';
import { readValue, type Content, type NamedResource } from './readValue';
import { rawKey, type Deletion, type Timeline } from './timeline';

export interface State {
  readonly kv: KeyValue;
  /** The last revision before the deletion began, or the one that was asked for. */
  readonly revision: number;
  /** The deletion began before the history does. */
  readonly isCompacted?: boolean;
  /** The revision at which an empty Namespace replaced this one. */
  readonly replacedAt?: number;
}

export class StateFinder {
  readonly gaps: Gap[] = [];
  readonly root: RawKey;
  private readonly places: KeyPlaces;

  constructor(
    private readonly etcd: EtcdAccess,
    readonly timeline: Timeline,
    readonly window: RevisionWindow,
  ) {
    this.root = rawKey({ key: rootBytes(etcd.root) });
    this.places = new KeyPlaces(etcd.root);
  }

  /** Undefined for keys that belong to no resource. */
  resourceOf(key: RawKey): Resource | undefined {
    return resourceOfOwner(resourceOfPrefix(this.places.find(key).prefix.slice(this.root.length)));
  }

  nameOf(key: RawKey): ObjectName {
    const { namespace, name } = this.places.find(key);
    const { group = '', resource = '' } = this.resourceOf(key) ?? {};
    return { group, resource, namespace, name };
  }

  read(kv: KeyValue, named?: NamedResource): Content & { isCustom: boolean } {
    const resource = this.resourceOf(rawKey(kv));
    const isCustom = resource?.custom !== false;
    return { ...readValue(kv, resource, this.etcd, named), isCustom };
  }

  /** What can be read of an object that is not printed, even if it has unknown fields. */
  peek(kv: KeyValue): JsonObject | undefined {
    return withObject(kv, this.etcd, (object) => toPrintable(object, kv).value);
  }

  /** In ms since 1970. Undefined if the object does not say. */
  creationTime(kv: KeyValue): number | undefined {
    const time = Date.parse(textAt(this.read(kv).value, 'metadata', 'creationTimestamp'));
    return Number.isNaN(time) ? undefined : time;
  }

  noteGap(kind: 'notFound' | 'compacted', key: RawKey): void {
    const gap: Gap = { kind, ...this.nameOf(key) };
    if (!this.gaps.some((each) => isDeepStrictEqual(each, gap))) this.gaps.push(gap);
  }

  /** The object at a revision, or else the last one deleted up to then. Otherwise notes a gap. */
  async find(key: RawKey, revision: number, path = key): Promise<State | undefined> {
    const kv = await this.timeline.get(key, revision);
    const state = await (kv
      ? this.beforeDeletion(kv, revision)
      : this.findDeleted(key, revision, path));
    if (state === undefined) this.noteGap('notFound', key);
    return state;
  }

  /** Keys that pass the same `path` share one search. */
  async findDeleted(key: RawKey, upTo: number, path = key): Promise<State | undefined> {
    const { writes, unsearched } = await this.timeline.deletions(path, upTo);
    const last = writes.find((write) => write.key === key);
    if (last === undefined) this.noteUnsearched(unsearched);
    return last && this.deletedState(last);
  }

  noteUnsearched(unsearched: Unsearched | undefined): void {
    const isNoted = this.gaps.some(({ kind }) => kind === 'unsearched');
    if (unsearched && !isNoted) this.gaps.push({ kind: 'unsearched', unsearched });
  }

  async deletedState(deletion: Deletion): Promise<State | undefined> {
    const kv = deletion.before();
    return kv && this.beforeDeletion(kv, deletion.revision - 1);
  }

  /** Goes back from the state at `revision` to the last one that was not being deleted. */
  async beforeDeletion(kv: KeyValue, revision: number): Promise<State> {
    const { oldest } = this.window;
    let state: State = { kv, revision };
    while (this.isBeingDeleted(state.kv)) {
      const before = Number(state.kv.modRevision) - 1;
      if (before < oldest) return { kv: state.kv, revision: oldest, isCompacted: true };

      const older = await this.timeline.get(rawKey(kv), before);

      // Some releases of kine find no key at a compacted revision, and report no error.
      if (older === undefined) return { ...state, isCompacted: kv.createRevision <= before };

      state = { kv: older, revision: before };
    }

    return state;
  }

  /** Undefined if the object is deleted or being deleted at that revision. */
  async existing(key: RawKey, revision: number): Promise<State | undefined> {
    const kv = await this.timeline.get(key, revision);
    return kv && !this.isBeingDeleted(kv) ? { kv, revision } : undefined;
  }

  /** Whether this very object is still there at the latest revision, and is not being deleted. */
  async stillExists(kv: KeyValue): Promise<boolean> {
    const current = await this.existing(rawKey(kv), this.window.latest);
    return current?.kv.createRevision === kv.createRevision;
  }

  isBeingDeleted(kv: KeyValue): boolean {
    const isMarked = withObject(kv, this.etcd, ({ metadata }) => {
      // `helm uninstall` first labels the release `uninstalling`, and Helm refuses to upgrade such a release.
      const { labels } = metadata;
      const isUninstalling =
        labels.get('owner') === 'helm' && labels.get('status') === 'uninstalling';
      return isUninstalling || metadata.deletionTimestamp !== undefined;
    });
    return isMarked === true;
  }
}
