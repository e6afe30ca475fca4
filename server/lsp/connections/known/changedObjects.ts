/** Names the writer and the fields of each change that the panel's watch sees. */
import { copyBytes, latin1 } from '#common/cluster/bytes';
import { sum } from '#common/collections/sum';
import { truncate } from '#common/text/escape';
import { appliedFilters } from '#common/text/listFilters';
import {
  decryptedBytes,
  KeptObjects,
  type KeptChange,
  type KeptValue,
} from '#engine/lists/keptObjects';
import type { Page } from '#engine/lists/run';
import { compareWithKept } from '#engine/sources/history/compareStates';
import type { ShownForm } from '#engine/sources/shownForm';
import type { ListParams, ListQuery, SeenChange } from '#protocol/model';
import { sameQuery } from '#protocol/queries/sameQuery';
import { fieldsText, writerText, type FieldChange } from '#protocol/reports/history';
import { MAX_CELL_LENGTH } from '#protocol/rows/columns';

/** For all lists together. */
const MAX_KEPT_MB = 64;
/** @internal */
export const MAX_KEPT_BYTES = MAX_KEPT_MB * 1_000_000;
const MAX_LISTS = 50;
/** Enough to show two controllers that fight, among the status updates that they set off. */
const MAX_TEXTS = 20;
const CREATED_AGAIN = 'while not watching: deleted and created again';

/** The objects of one list of the panel, and their changes. It outlives a pause of the watch, and a gap. */
export class ChangedObjects {
  readonly kept = new KeptObjects<KeptValue>((item) => {
    // A view of the reply would keep all of the reply in memory.
    const value = copyBytes(decryptedBytes(item));
    this.makeRoom(value.length);
    return { value };
  }, MAX_KEPT_BYTES);
  /** The request that read the list's latest page. */
  listId = '';
  /** The revision of that list. */
  revision = 0n;
  /** Whether the objects begin with the list's first one. */
  hasFirstPage = false;
  /** Whether we have seen the whole list, so that an unknown object is a new one. */
  private isWhole = false;
  private readonly changes = new Map<string, readonly SeenChange[]>();

  constructor(
    readonly query: ListQuery,
    /** Is called before this many more bytes are kept. */
    private readonly makeRoom: (bytes: number) => void,
  ) {}

  /** Whether a watch goes on from these objects. One that starts earlier belongs to an older run. */
  isStartOf(query: ListQuery, revision: bigint): boolean {
    const listsFirst = revision === 0n;
    return sameQuery(this.query, query) && (listsFirst || revision >= this.revision);
  }

  endPage({
    resourceVersion,
    continueToken,
  }: Pick<Page, 'resourceVersion' | 'continueToken'>): void {
    this.revision = resourceVersion;
    this.isWhole = this.hasFirstPage && continueToken === '';
  }

  /** The latest changes of an object, newest first. */
  changesOf(key: Uint8Array): readonly SeenChange[] | undefined {
    return this.changes.get(latin1(key));
  }

  /** Records the writer and fields of a change from `kept.apply`. `now` is in milliseconds since 1970. */
  add(change: KeptChange, form: ShownForm, now: number): void {
    if (change.isRepeated) return;

    const id = latin1(change.item.key);
    if (change.type === 'DELETED') this.changes.delete(id);

    const isNew = change.type === 'ADDED' && (!change.isAfterGap || this.isWhole);

    // The change of a plain value has no text, which would replace this one.
    if (isNew && change.item.object.object) {
      const what = appliedFilters(this.query).length > 0 ? 'created or began to match' : 'created';
      const text = change.isAfterGap ? `while not watching: ${what}` : what;
      this.changes.set(id, [{ text, count: 1, at: now }]);
    }

    const found = compareWithKept(change, form);
    if (found === undefined) return;

    // A gap can hide a deletion. The writers of the deleted object are not those of the new one.
    const isOtherObject = found.fields?.includes('metadata.uid') === true;
    const text = isOtherObject ? CREATED_AGAIN : changeText(change, found);
    const earlier = isOtherObject ? [] : (this.changes.get(id) ?? []);
    const count = (earlier.find((each) => each.text === text)?.count ?? 0) + 1;
    const others = earlier.filter((each) => each.text !== text);
    const writtenAt = Date.parse(found.time ?? '');
    const time = Number.isNaN(writtenAt) ? { at: now } : { at: writtenAt, isStated: true as const };
    this.changes.set(id, [{ text, count, ...time }, ...others].slice(0, MAX_TEXTS));
  }

  /** Ends a new list, and forgets the objects that it lacked. */
  endList(): void {
    for (const id of this.kept.endList().keys()) this.changes.delete(id);
    this.isWhole = true;
  }
}

/** The objects of the panel's latest lists. After Back, an earlier one may be continued or watched. */
export class RecentLists {
  /** The latest comes first. */
  private lists: ChangedObjects[] = [];

  /** Returns where a list keeps its objects: with those of the list that it continues, if any. */
  forList({ query, listId, more }: Pick<ListParams, 'query' | 'listId' | 'more'>): ChangedObjects {
    const continued = more && this.lists.find((each) => each.listId === more.run.listId);
    const list = this.use(continued ?? this.create(query));
    list.listId = listId;
    if (!more) list.hasFirstPage = query.continueToken === '';
    return list;
  }

  /** Returns the objects that a watch starts from. It has none if its list is no longer kept. */
  forWatch(query: ListQuery, revision: bigint): ChangedObjects {
    const listed = this.lists.find((each) => each.isStartOf(query, revision));
    return this.use(listed ?? this.create(query));
  }

  private create(query: ListQuery): ChangedObjects {
    return new ChangedObjects(query, (bytes) => this.makeRoom(bytes));
  }

  /** Makes a list the latest, in place of any other list of its query. */
  private use(latest: ChangedObjects): ChangedObjects {
    const others = this.lists.filter(({ query }) => !sameQuery(query, latest.query));
    this.lists = [latest, ...others].slice(0, MAX_LISTS);
    return latest;
  }

  /** Forgets the oldest lists until the latest can grow by these bytes. */
  private makeRoom(bytes: number): void {
    const isFull = (): boolean =>
      sum(this.lists.map(({ kept }) => kept.bytes)) + bytes > MAX_KEPT_BYTES;
    while (this.lists.length > 1 && isFull()) this.lists.pop();
  }
}

function changeText({ before, isAfterGap }: KeptChange, found: FieldChange): string {
  const isOverBudget = before !== undefined && before.value === undefined;
  if (isOverBudget) return `(not compared: Watch keeps ${MAX_KEPT_MB} MB of objects)`;

  const [origin, fields] = [
    isAfterGap ? 'while not watching' : writerText(found),
    fieldsText(found),
  ];
  return truncate(origin === '' ? fields : `${origin}: ${fields}`, MAX_CELL_LENGTH);
}
