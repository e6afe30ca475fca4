/**
 * Which rows the grid shows and in what order. Works in small steps, so that 100,000 rows never hold
 * the page for long.
 */
import type { GridSort, ListRow } from '#protocol/model';
import { hasState, isStateWord } from '#protocol/rows/cellStates';
import { columnOrder, NO_LABEL, searchedText, type CompareRows } from '#protocol/rows/columns';

export const compareOf = ({ column, cell }: GridSort): CompareRows => columnOrder(column, cell);

/** The columns that the filter searches only while they are shown. */
export interface OptionalColumns {
  readonly showsValues?: boolean;
  readonly labelKeys?: readonly string[];
}

/** Whether the row has each word of the filter, and no `!word`, without regard to case. */
export function matchesFilter(
  row: ListRow,
  lowerCaseText: string,
  { showsValues = false, labelKeys = [] }: OptionalColumns,
): boolean {
  const { cells = [] } = row;
  const lacksLabel = labelKeys.some((key) => !row.labels.some(([name]) => name === key));
  const text = `${searchedText(row, showsValues)} ${lacksLabel ? NO_LABEL : ''}`.toLowerCase();
  return lowerCaseText.split(/\s+/).every((word) => {
    // The word after it is not typed yet.
    if (word === '!') return true;
    if (!word.startsWith('!')) return text.includes(word);

    const excluded = word.slice(1);

    // `!completed` must keep a failing Pod that has the label `completed=false`.
    const isState = row.value === undefined && isStateWord(excluded);
    return !text.includes(excluded) || (isState && !hasState(cells, excluded));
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
  columns: OptionalColumns = {},
): Generator<void, Uint32Array | null> {
  if (filter === '' && !sort) return null;

  const text = filter.toLowerCase();
  const kept = new Uint32Array(rows.length);
  let count = 0;
  for (const [index, row] of rows.entries()) {
    if (text === '' || matchesFilter(row, text, columns)) kept[count++] = index;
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

/** Merges two sorted runs of `from` into `to`, and pauses every `step` rows. Returns the rows moved so far. */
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
    work++;
    if (work % step === 0) yield;
  }

  return work;
}
