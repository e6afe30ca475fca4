/**
 * Which rows the grid shows and in what order. Works in small steps, so that 100,000 rows never hold
 * the page for long.
 */
import type { ListRow } from '#protocol/model';

export interface GridSort {
  /** Name of the column. */
  readonly column: string;
  /** Index into the row's cells, for a column of the resource. */
  readonly cell?: number;
  readonly descending: boolean;
}

type Compare = (a: ListRow, b: ListRow) => number;

const byText = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0);

/** Digits of any length, by value. */
const byDigits = (a: string, b: string): number => a.length - b.length || byText(a, b);

function firstLabels(row: ListRow): string {
  return row.labels.map(([key, value]) => `${key}=${value}`).join(',');
}

/** Longest first, in seconds. */
const units: Readonly<Record<string, number>> = { y: 31_536_000, d: 86_400, h: 3600, m: 60, s: 1 };

/** The numeric value of a duration, or of a cell that starts with a number, such as `1/2`. */
function cellValue(text: string): number | undefined {
  if (/^(?:\d+[ydhms])+$/.test(text)) {
    const parts = [...text.matchAll(/(\d+)([ydhms])/g)];
    return parts.reduce((sum, [, count, unit = '']) => sum + Number(count) * (units[unit] ?? 0), 0);
  }
  const [number] = /^\d+(?:\.\d+)?(?![\w.-])/.exec(text) ?? [];
  return number === undefined ? undefined : Number(number);
}

/** Numbers by value, and before texts. */
function byCell(a: string, b: string): number {
  const [one = Infinity, two = Infinity] = [cellValue(a), cellValue(b)];
  return one === two ? byText(a, b) : one - two;
}

const compares: Readonly<Record<string, Compare>> = {
  namespace: (a, b) => byText(a.namespace, b.namespace),
  name: (a, b) => byText(a.name, b.name),
  labels: (a, b) => byText(firstLabels(a), firstLabels(b)),
  // The younger has the smaller age.
  age: (a, b) => byText(b.created, a.created),
  version: (a, b) => byDigits(a.version, b.version),
  'stored-as': (a, b) => byText(a.storage?.[0] ?? '', b.storage?.[0] ?? ''),
  encryption: (a, b) => byText(a.storage?.[1] ?? '', b.storage?.[1] ?? ''),
  'found-in': (a, b) => byText(a.foundIn ?? '', b.foundIn ?? ''),
  size: (a, b) => a.size - b.size,
  value: (a, b) => byCell(a.value ?? '', b.value ?? ''),
};

export function compareOf({ column, cell }: GridSort): Compare {
  if (cell === undefined) return compares[column] ?? (() => 0);
  return (a, b) => byCell(a.cells?.[cell] ?? '', b.cells?.[cell] ?? '');
}

/** Whether the row has each word of the filter, and no `!word`, without regard to case. */
export function matchesFilter(row: ListRow, lowerCaseText: string, withValues: boolean): boolean {
  const { namespace, name, cells = [], foundIn } = row;
  const value = withValues ? row.value : '';
  const text = [namespace, name, ...cells, firstLabels(row), foundIn, value]
    .join(' ')
    .toLowerCase();
  return lowerCaseText.split(/\s+/).every((word) => {
    // The word after it is not typed yet.
    if (word === '!') return true;
    return word.startsWith('!') ? !text.includes(word.slice(1)) : text.includes(word);
  });
}

/** Rows between two yields: well below a frame's time. */
const step = 2000;

/**
 * Indices into `rows` as they are to be shown; null when that is simply all of them in order. Yields
 * now and then; the caller decides when to go on.
 */
export function* arrange(
  rows: readonly ListRow[],
  filter: string,
  sort: GridSort | null,
  withValues = false,
): Generator<void, Uint32Array | null> {
  if (filter === '' && !sort) return null;
  const text = filter.toLowerCase();
  const kept = new Uint32Array(rows.length);
  let count = 0;
  for (const [index, row] of rows.entries()) {
    if (text === '' || matchesFilter(row, text, withValues)) kept[count++] = index;
    if (index % step === step - 1) yield;
  }
  const order = kept.subarray(0, count);
  return sort ? yield* sorted(rows, order, sort) : order;
}

/** A bottom-up merge sort: stable, and interruptible after any merge step. */
function* sorted(
  rows: readonly ListRow[],
  indices: Uint32Array,
  sort: GridSort,
): Generator<void, Uint32Array> {
  const compare = compareOf(sort);
  const sign = sort.descending ? -1 : 1;
  const inOrder = (a: number, b: number): boolean => {
    const [one, two] = [rows[a], rows[b]];
    return !one || !two || sign * compare(one, two) <= 0;
  };
  let from: Uint32Array = indices;
  let to: Uint32Array = new Uint32Array(indices.length);
  let work = 0;
  for (let width = 1; width < indices.length; width *= 2) {
    for (let low = 0; low < indices.length; low += 2 * width) {
      const middle = Math.min(low + width, indices.length);
      const high = Math.min(low + 2 * width, indices.length);
      work = yield* merged(from, to, { low, middle, high }, inOrder, work);
    }
    [from, to] = [to, from];
  }
  return from;
}

function* merged(
  from: Uint32Array,
  to: Uint32Array,
  { low, middle, high }: { readonly low: number; readonly middle: number; readonly high: number },
  inOrder: (a: number, b: number) => boolean,
  workBefore: number,
): Generator<void, number> {
  let work = workBefore;
  let left = low;
  let right = middle;
  for (let at = low; at < high; at++) {
    const one = from[left] ?? 0;
    const two = from[right] ?? 0;
    const takeLeft = left < middle && (right >= high || inOrder(one, two));
    to[at] = takeLeft ? one : two;
    if (takeLeft) left++;
    else right++;
    if (++work % step === 0) yield;
  }
  return work;
}
