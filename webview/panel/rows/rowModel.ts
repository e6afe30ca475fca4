/** Maps grid positions to rows, and to dividers between revisions. */
import type { GridSort, ListRow } from '#protocol/model';
import { arrange, compareOf, matchesFilter, type OptionalColumns } from './arrange';
import type { Run } from '../run/run';
import type { WatchedRow } from '../watch/watchState';

export type GridItem =
  | {
      readonly kind: 'row';
      readonly row: WatchedRow;
      readonly later: boolean;
      /** The revision of the later snapshot that the row belongs to. */
      readonly revision: string | null;
    }
  | { readonly kind: 'divider'; readonly revision: string | null };

interface Divider {
  readonly position: number;
  readonly snapshot: Run['snapshots'][number];
}

export class RowModel {
  readonly rows: ListRow[] = [];
  private order: Uint32Array | null = null;
  private snapshots: Run['snapshots'] = [];
  private dividers: readonly Divider[] = [];
  /** Sorted rows mix the snapshots; a mark in the row then tells them apart. */
  private divided = true;

  constructor(private readonly columns: () => OptionalColumns = () => ({})) {}

  clear(): void {
    this.rows.length = 0;
    this.order = null;
    this.snapshots = [];
    this.dividers = [];
  }

  /** New rows go to the end, whatever the order of those before them. */
  append(chunk: readonly ListRow[], filter: string): void {
    const from = this.rows.length;
    for (const row of chunk) this.rows.push(row);
    if (this.order) this.order = joined(this.order, this.rows, from, filter, this.columns());
  }

  /** Takes the rows of a watch. Sorts and filters only the changed ones, and returns them. */
  replace(rows: readonly ListRow[], filter: string, sort: GridSort | null): ListRow[] {
    const known = new Set(this.rows);
    const changed = rows.filter((row) => !known.has(row));
    const work = arrange(changed, filter, sort, this.columns());
    let step = work.next();
    while (!step.done) step = work.next();
    const added = step.value && [...step.value].flatMap((index) => changed[index] ?? []);
    const order = added && mergeOrders(rows, [...this.shown()], added, sort);
    this.clear();
    this.append(rows, filter);
    this.order = order;
    return changed;
  }

  setSnapshots(snapshots: Run['snapshots']): void {
    this.snapshots = snapshots;
    this.placeDividers();
  }

  /** @param covered Rows that the order was made from; later ones are appended. */
  setOrder(order: Uint32Array | null, covered: number, filter: string, divided: boolean): void {
    this.order = order && joined(order, this.rows, covered, filter, this.columns());
    this.divided = divided;
    this.placeDividers();
  }

  /** Rows shown, dividers not counted. */
  get rowCount(): number {
    return this.order?.length ?? this.rows.length;
  }

  get length(): number {
    return this.rowCount + this.dividers.length;
  }

  at(position: number): GridItem | undefined {
    let before = 0;
    for (const { position: divider, snapshot } of this.dividers) {
      if (divider === position) return { kind: 'divider', revision: snapshot.revision };

      if (divider < position) before += 1;
    }

    const index = this.indexAt(position - before);
    const row = this.rows[index];
    const first = this.snapshots[0]?.at ?? Infinity;
    if (!row) return undefined;

    const own = index >= first ? this.snapshots.findLast(({ at }) => at <= index) : undefined;
    return { kind: 'row', row, later: own !== undefined, revision: own?.revision ?? null };
  }

  *shown(): Generator<ListRow, void> {
    for (let at = 0; at < this.rowCount; at++) {
      const row = this.rows[this.indexAt(at)];
      if (row) yield row;
    }
  }

  private indexAt(at: number): number {
    return this.order ? (this.order[at] ?? -1) : at;
  }

  private placeDividers(): void {
    this.dividers = this.divided
      ? this.snapshots.map((snapshot, number) => ({
          // Each earlier divider takes a position too.
          position: this.shownBefore(snapshot.at) + number,
          snapshot,
        }))
      : [];
  }

  /** How many shown rows come before the row with this index. The order must be ascending. */
  private shownBefore(index: number): number {
    return this.order ? countBefore(this.order, (each) => each < index) : index;
  }
}

/** A binary search for the first index in `order` that fails the test. */
function countBefore(order: ArrayLike<number>, isBefore: (index: number) => boolean): number {
  let low = 0;
  let high = order.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (isBefore(order[middle] ?? Infinity)) low = middle + 1;
    else high = middle;
  }

  return low;
}

/** Merges two sorted lists into indices of `rows`, and drops the rows that are gone. */
function mergeOrders(
  rows: readonly ListRow[],
  shown: readonly ListRow[],
  added: readonly ListRow[],
  sort: GridSort | null,
): Uint32Array {
  const indices = new Map(rows.map((row, index) => [row, index]));
  const order = shown.map((row) => indices.get(row)).filter((index) => index !== undefined);
  const compare = sort ? compareOf(sort) : () => 0;
  const sign = sort?.descending ? -1 : 1;
  for (const row of added) {
    const index = indices.get(row) ?? 0;
    const isBefore = (other: number): boolean =>
      (sign * compare(rows[other] ?? row, row) || other - index) < 0;
    order.splice(countBefore(order, isBefore), 0, index);
  }

  return Uint32Array.from(order);
}

function joined(
  order: Uint32Array,
  rows: readonly ListRow[],
  from: number,
  filter: string,
  columns: OptionalColumns,
): Uint32Array {
  const text = filter.toLowerCase();
  const more: number[] = [];
  for (let index = from; index < rows.length; index++) {
    const row = rows[index];
    if (row && (text === '' || matchesFilter(row, text, columns))) more.push(index);
  }

  if (more.length === 0) return order;

  const all = new Uint32Array(order.length + more.length);
  all.set(order);
  all.set(more, order.length);
  return all;
}
