/** Names the writer and the fields of each change that the panel's watch sees. */
import { copyBytes, latin1 } from '#common/cluster/bytes';
import { sum } from '#common/collections/sum';
import { truncate } from '#common/text/escape';
import type { StoredValue } from '#engine/lists/targets/target';
import { compareVersions } from '#engine/sources/history/compareStates';
import type { ShownForm } from '#engine/sources/shownForm';
import type { ListChange } from '#engine/store/watch/watchList';
import type { SeenChange } from '#protocol/model';
import { fieldsText, writerText, type FieldChange } from '#protocol/reports/history';
import { MAX_CELL_LENGTH } from './rows';

/** @internal */
export const MAX_KEPT_BYTES = 16_000_000;
/** Enough to show two controllers that fight, among the status updates that they set off. */
const MAX_TEXTS = 20;
const FIRST_SEEN: SeenChange = { text: '(first change seen)', count: 1 };

interface KeptVersion {
  readonly value: Uint8Array;
  readonly changes: readonly SeenChange[];
}

/** Keeps the last version of the objects that changed most recently. The list's objects are not kept. */
export class ChangedObjects {
  /** The least recently changed object comes first. */
  private readonly kept = new Map<string, KeptVersion>();
  private bytes = 0;

  constructor(private readonly form: ShownForm) {}

  /** Takes a watch's event, and returns the latest changes of its object, newest first. */
  add({ type, item }: ListChange<StoredValue>): readonly SeenChange[] {
    const id = latin1(item.key);
    const before = this.take(id);
    const { object } = item.object;
    if (type === 'DELETED' || object === undefined) return [];

    // A view of the reply would keep all of the reply in memory.
    const value = copyBytes(object.value);
    if (before === undefined) {
      this.keep(id, { value, changes: [] });
      return type === 'ADDED' ? [] : [FIRST_SEEN];
    }

    const change = compareVersions(before.value, value, { ...this.form, key: item.key });
    const changes = withChange(before.changes, change);
    this.keep(id, { value, changes });
    return changes;
  }

  clear(): void {
    this.kept.clear();
    this.bytes = 0;
  }

  private take(id: string): KeptVersion | undefined {
    const version = this.kept.get(id);
    this.kept.delete(id);
    if (version) this.bytes -= sizeOf(version);
    return version;
  }

  private keep(id: string, version: KeptVersion): void {
    this.kept.set(id, version);
    this.bytes += sizeOf(version);
    for (const oldest of this.kept.keys()) {
      if (this.bytes <= MAX_KEPT_BYTES) return;

      this.take(oldest);
    }
  }
}

const sizeOf = ({ value, changes }: KeptVersion): number =>
  value.length + sum(changes.map(({ text }) => text.length));

function changeText(change: FieldChange): string {
  const [writer, fields] = [writerText(change), fieldsText(change)];
  return truncate(writer === '' ? fields : `${writer}: ${fields}`, MAX_CELL_LENGTH);
}

function withChange(earlier: readonly SeenChange[], change: FieldChange): SeenChange[] {
  const text = changeText(change);
  const isStatus = change.fields?.every((field) => /^status(?:\.|$)/.test(field)) === true;
  const count = (earlier.find((each) => each.text === text)?.count ?? 0) + 1;
  const others = earlier.filter((each) => each.text !== text);
  return [{ text, count, ...(isStatus && { isStatus }) }, ...others].slice(0, MAX_TEXTS);
}
