/** Says so if a few objects hold most of a list's bytes. Reads nothing more than the list. */
import { sum } from '#common/collections/sum';
import { cellText } from '#common/text/escape';
import { bytesText, thousands } from '#common/text/numbers';
import { DecodeError } from '#engine/kube/decode/errors';
import type { StoredObject } from '#engine/kube/decode/storedObject';
import { toPrintable, withoutSecretData } from '#engine/kube/print/printable';
import type { PreparedList } from '#engine/lists/prepare';
import type { StoredValue } from '#engine/lists/targets/target';
import { findBulkField, measureFields } from '#engine/sources/history/bulkField';
import { pathText } from '#engine/sources/history/changes';
import { shownForm } from '#engine/sources/shownForm';
import type { Source } from '#engine/sources/source';
import type { ListItem } from '#engine/store/interfaces';

/** A large object has at least this many times the median size. */
const LARGE_FACTOR = 10;
/** The large objects are few if they are at most this share of the rows. */
const MAX_ROW_SHARE = 0.2;
/** Fewer bytes than this are no burden, however they are spread. */
const MIN_LARGE_BYTES = 1_000_000;

type Item = ListItem<StoredValue>;
type SizeCount = readonly [size: number, count: number];

export class LargeObjects {
  /** The number of objects of each size, which needs less memory than a size for each row. */
  private readonly counts = new Map<number, number>();
  private largest: Item | undefined;

  constructor(
    private readonly source: Pick<Source, 'etcd'>,
    private readonly list: PreparedList,
  ) {}

  add(items: readonly Item[]): void {
    // A prefix mixes kinds, whose sizes differ by nature.
    if (this.list.target.kind === 'values') return;

    for (const item of items) {
      // The row of an API server's Table comes without its object.
      if (item.object.tableRow !== undefined) continue;

      // The exact size of an API server's object costs a serialization, so only the largest gets it.
      const estimate = item.object.estimateSize?.() ?? item.size;
      if (estimate > (this.largest?.size ?? 0)) this.largest = item;

      const size = item === this.largest ? item.size : estimate;
      this.counts.set(size, (this.counts.get(size) ?? 0) + 1);
    }
  }

  /** Two sentences without the last full stop. Undefined unless a few objects hold most of the bytes. */
  describe(): string | undefined {
    const all = [...this.counts].sort(([a], [b]) => a - b);
    const threshold = LARGE_FACTOR * medianSize(all);
    const large = all.filter(([size]) => size >= threshold);
    const areFew = countOf(large) <= MAX_ROW_SHARE * countOf(all);
    const holdMost = bytesOf(large) >= Math.max(bytesOf(all) / 2, MIN_LARGE_BYTES);
    if (!areFew || !holdMost || this.largest === undefined) return undefined;

    const subject = `${thousands(countOf(large))} of ${thousands(countOf(all))} objects`;
    const verb = countOf(large) === 1 ? 'holds' : 'hold';
    const share = `${bytesText(bytesOf(large))} of ${bytesText(bytesOf(all))}`;
    return `${subject} ${verb} ${share}${this.largestText(this.largest)}`;
  }

  private largestText({ key, size, object: { object } }: Item): string {
    if (object === undefined) return '';

    const { namespace, name } = object.metadata;
    const needsNamespace = namespace !== '' && this.list.request.namespace === '';
    const shown = withoutSecretData(needsNamespace ? `${namespace}/${name}` : name, object, key);
    const field = this.bulkField(object, key);
    return cellText(
      `. The largest is ${shown} (${bytesText(size)})${field && `, mostly ${field}`}`,
    );
  }

  /** Empty if no field holds half of the object, or if the object cannot be read. */
  private bulkField(object: StoredObject, key: Uint8Array): string {
    const options = { ...shownForm(this.source, this.list), key, modRevision: 0n };
    try {
      const whole = toPrintable(object, { ...options, reveal: true }).value;
      const fields = measureFields(whole, toPrintable(object, options).value);
      return pathText(findBulkField([fields])?.steps ?? []);
    } catch (error) {
      if (error instanceof DecodeError) return '';

      throw error;
    }
  }
}

const countOf = (sizes: readonly SizeCount[]): number => sum(sizes.map(([, count]) => count));

const bytesOf = (sizes: readonly SizeCount[]): number =>
  sum(sizes.map(([size, count]) => size * count));

function medianSize(ascending: readonly SizeCount[]): number {
  let left = countOf(ascending) / 2;
  for (const [size, count] of ascending) {
    left -= count;
    if (left <= 0) return size;
  }

  return 0;
}
