/** The grid's columns: how each shows, sorts, filters and exports a row, and which of them fit. */
import { cellText } from '#common/text/escape';
import { bytesText } from '#common/text/numbers';
import { labelsText } from '#common/text/rows';
import { age } from '#common/text/time';
import type { ColumnChoice, ListColumns, ListRow } from '../model';
import { byCell, byDigits, byText, byTextAndNumbers, isTimeColumn } from './cellOrder';
import { cellState, type CellState } from './cellStates';

/** Longer cells would not fit on a screen. */
export const MAX_CELL_LENGTH = 1000;

export type CompareRows = (a: ListRow, b: ListRow) => number;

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
  /** Defaults to the order of the copied values as texts with numbers. */
  readonly compare?: CompareRows;
  /** Filter searches its copied value, even while the column is hidden. */
  readonly isSearched?: true;
  /** Its name in a file. Absent if every file has the value already, or none may have it. */
  readonly exportName?: string;
  /** kubectl shows this column of the resource only with `-o wide`. */
  readonly isWide?: boolean;
  readonly state?: (row: ListRow) => CellState | undefined;
}

/** The CSS classes of a column's cells. A column that every object has uses its id. */
export const columnClass = ({ id, cell }: GridColumn): string =>
  `cell ${cell === undefined && !isLabelColumn(id) ? id : 'own'}`;

/** A cell's text. Escapes line breaks and direction marks, which could stretch a row or disguise a name. */
export function columnText({ text, copy }: GridColumn, row: ListRow, now: number): string {
  return text ? text(row, now) : cellText(copy(row));
}

const before: readonly GridColumn[] = [
  { id: 'namespace', title: 'NAMESPACE', copy: ({ namespace }) => namespace, isSearched: true },
  { id: 'name', title: 'NAME', copy: ({ name }) => name, isSearched: true },
];

const after: readonly GridColumn[] = [
  {
    id: 'age',
    title: 'AGE',
    copy: ({ created }) => created,
    text: ({ created }, now) => age(created, now),
    // The younger has the smaller age.
    compare: (a, b) => byText(b.created, a.created),
  },
  {
    id: 'size',
    title: 'SIZE',
    copy: ({ size }) => String(size),
    text: ({ size }) => bytesText(size),
    compare: (a, b) => a.size - b.size,
  },
  { id: 'labels', title: 'LABELS', copy: ({ labels }) => labelsText(labels), isSearched: true },
  {
    id: 'version',
    title: 'REVISION',
    copy: ({ version }) => version,
    compare: (a, b) => byDigits(a.version, b.version),
  },
];

/** Shown only if the user chooses them, and then beside the name, where they need no scrolling. */
const storageColumns: readonly GridColumn[] = [
  {
    id: 'stored-as',
    title: 'STORED AS',
    exportName: 'STORED AS',
    copy: ({ storage }) => storage?.[0] ?? '',
  },
  {
    id: 'encryption',
    title: 'ENCRYPTION',
    exportName: 'ENCRYPTION',
    copy: ({ storage }) => storage?.[1] ?? '',
  },
];

/**
 * A column of the resource. Where the row has the time behind an age, it behaves like AGE. Other
 * cells, such as DURATION and the "5m ago" of RESTARTS, change only when their object does.
 */
function cellColumn(
  name: string,
  cell: number,
): Required<Pick<GridColumn, 'cell' | 'copy' | 'text' | 'compare'>> {
  const printed = ({ cells }: ListRow): string => cells?.[cell] ?? '';
  const time = ({ times }: ListRow): string => times?.[cell] ?? '';
  const isTime = isTimeColumn(name);
  return {
    cell,
    copy: (row) => time(row) || printed(row),
    text: (row, now) => (time(row) ? age(time(row), now) : cellText(printed(row))),
    compare: (a, b) =>
      time(a) && time(b)
        ? Date.parse(time(b)) - Date.parse(time(a))
        : byCell(printed(a), printed(b), isTime),
  };
}

/**
 * All that can be shown of a list's rows, in order.
 * @param isJson An API server sent the objects as JSON, so their stored size and form are unknown.
 */
export function allColumns(list: ListColumns | null, isJson = false): readonly GridColumn[] {
  const headers = list?.headers ?? [];
  const own = headers.map((header, cell): GridColumn => {
    // A definition may give two columns one name.
    const isAgain = headers.indexOf(header) < cell;
    const name = isAgain ? `${header} ${cell}` : header;
    return {
      ...cellColumn(name, cell),
      id: `=${name}`,
      title: cellText(header),
      exportName: name,
      isWide: list?.wide?.includes(header) ?? false,
      state: ({ cells = [] }) => cellState(header, (name) => cells[headers.indexOf(name)] ?? ''),
    };
  });
  const rest = after.map((column) =>
    isJson && column.id === 'size' ? { ...column, title: 'JSON SIZE' } : column,
  );
  return [...before, ...(isJson ? [] : storageColumns), ...own, ...rest];
}

/** For rows that came as metadata, whose size is not their object's. */
export const withoutSizeColumn = (columns: readonly GridColumn[]): readonly GridColumn[] =>
  columns.filter(({ id }) => id !== 'size');

/** A value may be a password, so no file gets it. */
const valueColumn: GridColumn = {
  id: 'value',
  title: 'VALUE',
  copy: ({ value = '' }) => value,
  compare: (a, b) => byCell(a.value ?? '', b.value ?? ''),
};

export const withValueColumn = (columns: readonly GridColumn[]): readonly GridColumn[] =>
  columns.toSpliced(before.length, 0, valueColumn);

const leaseColumn: GridColumn = {
  id: 'lease',
  title: 'LEASE',
  exportName: 'LEASE',
  copy: ({ lease = '' }) => lease,
};

/** Adds the lease column, for a list by prefix. Like the storage columns, it is shown only if the user chooses it. */
export const withLeaseColumn = (columns: readonly GridColumn[]): readonly GridColumn[] =>
  columns.toSpliced(before.length, 0, leaseColumn);

const foundInColumn: GridColumn = {
  id: 'found-in',
  title: 'FOUND IN',
  exportName: 'FOUND IN',
  isSearched: true,
  copy: ({ foundIn = '' }) => foundIn,
};

export const withFoundInColumn = (columns: readonly GridColumn[]): readonly GridColumn[] =>
  columns.toSpliced(before.length, 0, foundInColumn);

const changedColumn: GridColumn = {
  id: 'changed',
  title: 'CHANGED',
  exportName: 'CHANGED',
  isSearched: true,
  copy: ({ changes }) => changes?.[0]?.text ?? '',
};

export const withChangedColumn = (columns: readonly GridColumn[]): readonly GridColumn[] =>
  columns.toSpliced(before.length, 0, changedColumn);

/** Begins a label column's ID, title and name in a file, so that a key such as `name` is never another column. */
const LABEL_PREFIX = 'label:';

export const isLabelColumn = (id: string): boolean => id.startsWith(LABEL_PREFIX);

export const labelTitle = (key: string): string => cellText(LABEL_PREFIX + key);

/** The cell of a missing label. No valid value has this text. */
export const NO_LABEL = '<none>';

/** The column of one label. A missing label sorts last. */
export function labelColumn(key: string): GridColumn & { readonly compare: CompareRows } {
  const valueIn = ({ labels }: ListRow): string | undefined =>
    labels.find(([name]) => name === key)?.[1];
  const copy = (row: ListRow): string => valueIn(row) ?? NO_LABEL;
  return {
    id: LABEL_PREFIX + key,
    title: labelTitle(key),
    exportName: LABEL_PREFIX + key,
    copy,
    text: (row) => cellText(copy(row)) || '""',
    compare: (a, b) => {
      const [one, two] = [valueIn(a), valueIn(b)];
      if (one !== undefined && two !== undefined) return byTextAndNumbers(one, two);
      return Number(one === undefined) - Number(two === undefined);
    },
  };
}

export const withLabelColumns = (
  columns: readonly GridColumn[],
  labels: readonly GridColumn[],
): readonly GridColumn[] => columns.toSpliced(before.length, 0, ...labels);

const commonColumns = [...allColumns(null), valueColumn, leaseColumn, foundInColumn, changedColumn];
const searchedColumns = commonColumns.filter(({ isSearched }) => isSearched);

/** The ascending order of the column with this ID, or of the resource's column at `cell`. */
export function columnOrder(id: string, cell?: number): CompareRows {
  if (cell !== undefined) return cellColumn(id, cell).compare;
  if (isLabelColumn(id)) return labelColumn(id.slice(LABEL_PREFIX.length)).compare;

  const column = commonColumns.find((each) => each.id === id);
  if (!column) return () => 0;
  return column.compare ?? ((a, b) => byTextAndNumbers(column.copy(a), column.copy(b)));
}

/** What Filter searches. VALUE counts only while it is shown, or a match would give it away. */
export function searchedText(row: ListRow, withValues: boolean): string {
  const columns = withValues ? [...searchedColumns, valueColumn] : searchedColumns;
  return [...columns.map(({ copy }) => copy(row)), ...(row.cells ?? []).filter(hasValue)].join(' ');
}

/** The columns that the user has asked for in another way than by the Columns menu. */
export const askedColumns: readonly string[] = [valueColumn.id, foundInColumn.id, changedColumn.id];

export const isPlainValue = ({ value }: ListRow): boolean => value !== undefined;

/** Columns that show an object's status, best first. */
const states = ['=STATUS', '=PHASE', '=READY'];

/** An Event's name says nothing, so kubectl shows its object instead. */
const eventColumns = ['=OBJECT', '=REASON', '=MESSAGE'];

const areEvents = (ids: readonly string[]): boolean => eventColumns.every((id) => ids.includes(id));

/** Below this width, in pixels, a row has no room for READY beside STATUS. */
const TWO_STATES_WIDTH = 400;

/** The columns shown at any width: name, status, labels, a search's or a change's field, and namespace or age. */
function essentialColumns(wanted: readonly string[], width: number): readonly string[] {
  const labels = wanted.filter(isLabelColumn);
  const asked = [...askedColumns.filter((id) => wanted.includes(id)), ...labels];
  if (areEvents(wanted)) return [...eventColumns, ...asked];

  const hasField = asked.some((id) => id !== valueColumn.id);
  const isWanted = (id: string): boolean => wanted.includes(id);
  const known = states.filter(isWanted).slice(0, hasField || width < TWO_STATES_WIDTH ? 1 : 2);
  const status = known.length > 0 ? known : [wanted.find((id) => id.startsWith('='))];
  const last =
    hasField && width < TWO_STATES_WIDTH ? undefined : ['namespace', 'age'].find(isWanted);
  return ['name', ...asked, ...status, last].filter((id) => id !== undefined);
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
  const usual = columns.filter((column) => ![...storageColumns, leaseColumn].includes(column));

  // The sample is of the list, whose rows have no changes.
  const filled = usual.filter(
    (each) =>
      each.id === 'name' || each === changedColumn || isLabelColumn(each.id) || saying(each),
  );
  const all = filled.map(({ id }) => id);
  const ids = inOneNamespace ? all.filter((id) => id !== 'namespace') : all;
  const own = filled.filter(({ cell }) => cell !== undefined);
  const defaults = own.filter(({ isWide }) => !isWide).map(({ id }) => id);
  const asked = [...askedColumns, ...ids.filter(isLabelColumn)];

  // An Event's message needs all the room that is left.
  const order = areEvents(ids)
    ? [...asked, 'namespace', ...defaults]
    : ['name', ...asked, 'namespace', ...defaults, 'age', '=NODE', ...ids];
  return [...new Set(order)].filter((id) => ids.includes(id));
}

/** Pixels that a column takes at most before the others have their room. */
const most: Readonly<Record<string, number>> = { name: 420, labels: 170, '=MESSAGE': 340 };
const MAX_CELL_WIDTH = 260;
/** A writer and its fields are long, but must leave room for the name. */
const CHANGED_SHARE = 0.42;
const least = 44;
const MIN_NAME_WIDTH = 120;
/** A narrower row has only the essential columns, unless the user chose others. */
const NARROW_WIDTH = 480;
const NARROW_NAMESPACE_WIDTH = 104;

export interface Room {
  /** Pixels for the row. */
  readonly width: number;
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
    const width = own ?? Math.max(least, Math.min(room.needs(column), maxWidth(column, room)));
    return { column, isFixed: own !== undefined, width };
  });
  const ids = shownIds(sized, wanted, choice, room);
  const shown = sized.filter(({ column }) => ids.has(column.id));
  const isChosen = choice?.shown !== undefined || wanted.some(isLabelColumn);
  return spread(shown, room, !isChosen);
}

function maxWidth({ id }: GridColumn, room: Room): number {
  if (id === changedColumn.id) return Math.floor(room.width * CHANGED_SHARE);
  if (id === 'namespace' && room.width < NARROW_WIDTH) return NARROW_NAMESPACE_WIDTH;
  return most[id] ?? MAX_CELL_WIDTH;
}

function shownIds(
  sized: readonly Sized[],
  wanted: readonly string[],
  choice: ColumnChoice | undefined,
  room: Room,
): ReadonlySet<string> {
  if (choice?.shown) {
    const chosen = new Set([...choice.shown, ...askedColumns, ...wanted.filter(isLabelColumn)]);
    if (choice.isNamespaceAutomatic && wanted.includes('namespace')) chosen.add('namespace');
    return chosen;
  }

  const always = essentialColumns(wanted, room.width);
  if (room.width < NARROW_WIDTH) return new Set(always);

  let left = room.width;
  const shown = new Set<string>();
  for (const id of new Set([...always, ...wanted])) {
    left -= sized.find(({ column }) => column.id === id)?.width ?? 0;

    // A less important column never takes the room that a more important one lacks.
    if (left < 0 && !always.includes(id)) break;

    shown.add(id);
  }

  return shown;
}

/**
 * Divides the grid's width among the shown columns. When room is short, a wide CHANGED shrinks, then
 * the name, then the widest status, message or value, unless the user chose the columns. Free width
 * goes to the texts that are cut, and the rest to a value, a message, or the end of the row.
 */
function spread(shown: readonly Sized[], { width, needs }: Room, mayCut: boolean): ColumnsLayout {
  const flexible = shown.filter(({ isFixed }) => !isFixed);
  const withIds = (...ids: string[]): Sized[] =>
    ids.flatMap((id) => flexible.filter(({ column }) => column.id === id));
  const [name] = withIds('name', '=OBJECT');
  const [changed] = withIds('changed');
  const [growing] = withIds('value', '=MESSAGE');
  const [widest] = flexible
    .filter((each) => each !== name)
    .filter(({ column }) => column.cell !== undefined || askedColumns.includes(column.id))
    .sort((a, b) => b.width - a.width);

  const widths = new Map(shown.map((each) => [each, each.width]));
  const left = (): number => [...widths.values()].reduce((rest, px) => rest - px, width);
  const resize = (each: Sized, min: number, max: number): void => {
    const available = (widths.get(each) ?? 0) + left();
    widths.set(each, Math.max(min, Math.min(available, max)));
  };

  if (left() > 0) {
    for (const each of withIds('name', 'found-in', 'changed', 'labels')) {
      resize(each, each.width, needs(each.column));
    }
  } else {
    if (changed) resize(changed, Math.min(changed.width, MAX_CELL_WIDTH), changed.width);
    if (name) resize(name, Math.min(name.width, MIN_NAME_WIDTH), name.width);
    if (widest && mayCut) resize(widest, least, widest.width);
  }

  const tracks = [...widths].map(([each, px]) =>
    each === growing ? `minmax(${px}px, 1fr)` : `${px}px`,
  );
  if (!growing) tracks.push('minmax(0, 1fr)');
  const columns = shown.map(({ column }) => column);
  return { columns, tracks: tracks.join(' '), width: width - left() };
}
