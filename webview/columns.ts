/** The grid's columns: what each shows of a row, and which of them there is room for. */
import { cellText } from '../server/common/text/escape';
import { bytesText } from '../server/common/text/numbers';
import { labelsText } from '../server/common/text/rows';
import { age } from '../server/common/text/time';
import type { ColumnChoice, ListColumns, ListRow } from '../server/protocol/model';

export interface GridColumn {
  /** The key under which its visibility and width are saved. */
  readonly id: string;
  /** As kubectl prints it. */
  readonly title: string;
  /** Index into the row's cells; absent for the columns that all resources have. */
  readonly cell?: number;
  /** The value, exact to the character. */
  readonly copy: (row: ListRow) => string;
  /** The text to display; defaults to the copied value. */
  readonly text?: (row: ListRow, now: number) => string;
}

/** The class of a column that every object has is its name. */
export const columnClass = ({ id, cell }: GridColumn): string =>
  `cell ${cell === undefined ? id : 'own'}`;

/** Escapes line breaks and direction marks, which could stretch a row or disguise a name. */
export function columnText({ text, copy }: GridColumn, row: ListRow, now: number): string {
  return text ? text(row, now) : cellText(copy(row));
}

const before: readonly GridColumn[] = [
  { id: 'namespace', title: 'NAMESPACE', copy: ({ namespace }) => namespace },
  { id: 'name', title: 'NAME', copy: ({ name }) => name },
];

const after: readonly GridColumn[] = [
  {
    id: 'age',
    title: 'AGE',
    copy: ({ created }) => created,
    text: ({ created }, now) => age(created, now),
  },
  {
    id: 'size',
    title: 'SIZE',
    copy: ({ size }) => String(size),
    text: ({ size }) => bytesText(size),
  },
  { id: 'labels', title: 'LABELS', copy: ({ labels }) => labelsText(labels) },
  { id: 'version', title: 'REVISION', copy: ({ version }) => version },
];

/** Shown only if the user chooses them, and then beside the name, where they need no scrolling. */
const storageColumns: readonly GridColumn[] = [
  { id: 'stored-as', title: 'STORED AS', copy: ({ storage }) => storage?.[0] ?? '' },
  { id: 'encryption', title: 'ENCRYPTION', copy: ({ storage }) => storage?.[1] ?? '' },
];

/**
 * All that can be shown of a list's rows, in order.
 * @param isJson An API server sent the objects as JSON, so their stored size and form are unknown.
 */
export function allColumns(list: ListColumns | null, isJson = false): readonly GridColumn[] {
  const headers = list?.headers ?? [];
  const own = headers.map((header, cell): GridColumn => {
    // A definition may give two columns one name.
    const isAgain = headers.indexOf(header) < cell;
    const id = isAgain ? `=${header} ${cell}` : `=${header}`;
    return { id, title: cellText(header), cell, copy: ({ cells = [] }) => cells[cell] ?? '' };
  });
  const rest = after.map((column) =>
    isJson && column.id === 'size' ? { ...column, title: 'JSON SIZE' } : column,
  );
  return [...before, ...(isJson ? [] : storageColumns), ...own, ...rest];
}

const valueColumn: GridColumn = { id: 'value', title: 'VALUE', copy: ({ value = '' }) => value };

export const withValueColumn = (columns: readonly GridColumn[]): readonly GridColumn[] =>
  columns.toSpliced(before.length, 0, valueColumn);

export const isPlainValue = ({ value }: ListRow): boolean => value !== undefined;

/** Columns that show an object's status, best first. */
const states = ['=STATUS', '=PHASE', '=READY'];

/** The columns shown at any width: name, status, and the first of namespace and age that is wanted. */
function essentialColumns(
  columns: readonly GridColumn[],
  wanted: readonly string[],
): readonly string[] {
  const has = (id: string): boolean => columns.some((column) => column.id === id);
  const state = states.find(has) ?? columns.find(({ cell }) => cell !== undefined)?.id;
  const last = ['namespace', 'age'].find((id) => wanted.includes(id));
  return ['name', 'value', state, last].filter((id) => id !== undefined).filter(has);
}

const hasValue = (text: string): boolean => !/^(?:<none>|<unset>)?$/.test(text);

/** The default columns, most important first, without the empty ones. */
export function wantedColumns(
  columns: readonly GridColumn[],
  sample: readonly ListRow[],
  inOneNamespace: boolean,
): readonly string[] {
  const saying = ({ copy }: GridColumn): boolean =>
    sample.length === 0 || sample.some((row) => hasValue(copy(row)));
  const usual = columns.filter((column) => !storageColumns.includes(column));
  const all = usual.filter(saying).map(({ id }) => id);
  const ids = inOneNamespace ? all.filter((id) => id !== 'namespace') : all;
  const first = ['age', '=NODE', 'size'].filter((id) => ids.includes(id));
  return [...new Set([...essentialColumns(columns, ids), ...first, ...ids])];
}

/** Pixels that a column takes at most before the others have their room. */
const most: Readonly<Record<string, number>> = { name: 420, labels: 170 };
const MAX_CELL_WIDTH = 260;
const least = 44;
const MIN_NAME_WIDTH = 120;
const NARROW_NAMESPACE_WIDTH = 104;

export interface Room {
  /** Pixels for the row. */
  readonly width: number;
  /** The grid is so narrow that it shows only the essential columns. */
  readonly isNarrow: boolean;
  /** Pixels that a column's texts take. */
  readonly needs: (column: GridColumn) => number;
}

export interface ColumnsLayout {
  readonly columns: readonly GridColumn[];
  /** For `grid-template-columns`. */
  readonly tracks: string;
  /** The row's minimum width, in pixels. */
  readonly width: number;
}

interface Sized {
  readonly column: GridColumn;
  /** The user has set the width. */
  readonly isFixed: boolean;
  readonly width: number;
}

export function layoutColumns(
  all: readonly GridColumn[],
  wanted: readonly string[],
  choice: ColumnChoice | undefined,
  room: Room,
): ColumnsLayout {
  const sized = all.map((column): Sized => {
    const own = choice?.widths.find(({ id }) => id === column.id)?.width;
    const isTight = room.isNarrow && column.id === 'namespace';
    const bound = isTight ? NARROW_NAMESPACE_WIDTH : (most[column.id] ?? MAX_CELL_WIDTH);
    const width = own ?? Math.max(least, Math.min(room.needs(column), bound));
    return { column, isFixed: own !== undefined, width };
  });
  const ids = shownIds(sized, wanted, choice, room);
  return spread(
    sized.filter(({ column }) => ids.has(column.id)),
    room,
  );
}

function shownIds(
  sized: readonly Sized[],
  wanted: readonly string[],
  choice: ColumnChoice | undefined,
  room: Room,
): ReadonlySet<string> {
  const always = essentialColumns(
    sized.map(({ column }) => column),
    wanted,
  );
  if (room.isNarrow) return new Set(always);
  if (choice?.shown) return new Set([...choice.shown, 'value']);
  let left = room.width;
  const shown = new Set<string>();
  for (const id of wanted) {
    const width = sized.find(({ column }) => column.id === id)?.width ?? 0;
    if (width > left && !always.includes(id)) continue;
    shown.add(id);
    left -= width;
  }
  return shown;
}

/**
 * The name shrinks when room is short, then a narrow grid's status or value. Free width goes to the
 * name, since later rows may have longer names than those measured, unless values are shown.
 */
function spread(shown: readonly Sized[], { width, isNarrow, needs }: Room): ColumnsLayout {
  const taken = shown.reduce((sum, each) => sum + each.width, 0);
  const left = width - taken;
  const name = shown.find(({ column, isFixed }) => column.id === 'name' && !isFixed);
  const lacking = Math.max(0, -left - (name ? name.width - MIN_NAME_WIDTH : 0));
  const spare = Math.max(0, left - (name ? needs(name.column) - name.width : 0));
  const widths = shown.map(({ column, isFixed, width: own }) => {
    if (isFixed) return own;
    const mayShrink = column.cell !== undefined || column === valueColumn;
    if (mayShrink && isNarrow) return Math.max(least, own - lacking);
    if (column.id === 'labels') return Math.min(own + Math.floor(spare / 2), needs(column));
    if (column.id !== 'name') return own;
    return left < 0
      ? Math.max(MIN_NAME_WIDTH, own + left)
      : Math.min(own + left, Math.max(own, needs(column)));
  });
  const flexible = shown.map(({ column, isFixed }) => (isFixed ? '' : column.id));
  const grows = flexible.indexOf(flexible.includes('value') ? 'value' : 'name');
  const tracks = widths.map((each, index) =>
    index === grows ? `minmax(${each}px, 1fr)` : `${each}px`,
  );
  return {
    columns: shown.map(({ column }) => column),
    // An empty last track takes the remaining width.
    tracks: [...tracks, ...(grows < 0 ? ['minmax(0, 1fr)'] : [])].join(' '),
    width: widths.reduce((sum, each) => sum + each, 0),
  };
}
