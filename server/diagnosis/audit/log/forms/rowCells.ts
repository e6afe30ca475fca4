/** Finds what the columns of a query's result stand for, however its engine names and nests them. */
import { chooseCount, readCountName, type CountName } from '#common/input/countColumn';
import { readNumber, WHOLE } from '#common/input/readNumber';
import { COLUMNS } from '../../query/columns';
import { AFTER_KEY } from './aggregations';
import { spelling } from './columns';
import { fieldsOf, isFields, numberOf, textOf, type Fields } from './fields';
import { isTotalsTable } from './totalsRow';

/** Such as `count(DISTINCT user)`. A row that has one stands for many events. */
const OTHER_COUNT = /(?:^|[^a-z])d?count(?![a-z])|distinct|^dc\(/i;

/** By the end of a column's name. */
const ALIASES: readonly (readonly [RegExp, string])[] = [
  [/requesturi$|^(?:key|metric)?ur[il]$/, 'requesturi'],
  [/useragent(?:original)?$/, 'useragent'],
  [/impersonateduser(?:username)?$/, 'impersonateduser'],
  [/(?:username|principalemail|^(?:key|metric)?user)$/, 'username'],
  [/statuscode$|^status$/, 'code'],
  [/(verb|stage|methodname|resourcename|auditid)$/, '$1'],
  [/(?:received|stage)time(?:stamp)?$/, 'eventtime'],
];
const OURS: ReadonlySet<string> = new Set(COLUMNS.map(spelling));
const ABOUT_REQUESTS = ['requesturi', 'useragent', 'username', 'resourcename'];
/** Numbers that describe a request or its record. A longer phrase may be `Anzahl pro Namespace`. */
const NO_FIGURE =
  /^(?!\S+ \S+ )(?:.*(?:time(?:stamp)?|date|code|version|\bport|name(?:space)?|id|offset|score)\b|\d*$)/i;
/** A single request has these. Any other column of numbers may be a count, in any language. */
const MEASURE = /latency|duration|elapsed|bytes|size|seconds|millis/;
const NULL = /^(?:null|none|missing|\((?:missing value|empty|blank|null)\))$/i;
const MAX_NAMES = 1000;
const MAX_DEPTH = 4;

/** What a name says about its column. */
interface ColumnRole extends CountName {
  /** The spelling of our name for it. */
  readonly meaning: string;
  readonly isCount: boolean;
  readonly mayBeFigure: boolean;
}

/** Finds our name for a column by its alias. A name without an alias stays as it is. */
function resolveAlias(plain: string): string {
  const [pattern, alias] = ALIASES.find(([each]) => each.test(plain)) ?? [];
  return pattern?.exec(plain)?.[1] ?? alias ?? plain;
}

function roleOf(name: string): ColumnRole {
  const plain = spelling(name).replace(/(?:keyword)?(?::(?:de|a)scending)?$/, '');
  const countName = readCountName(name);
  const isCount = countName.rank >= 0 || OTHER_COUNT.test(name);

  // A count of users holds no user name, however its own name ends.
  const keepsName = OURS.has(plain) || isCount;
  const meaning = keepsName ? plain : resolveAlias(plain);
  const words = name.replace(/_|(?<=[a-z])(?=[A-Z])/g, '-');
  return { ...countName, meaning, isCount, mayBeFigure: isCount || !NO_FIGURE.test(words) };
}

/** Whether these columns are those of a query's result: counted rows, totals, or both. */
export function isCountedTable(names: readonly string[]): boolean {
  const roles = names.map(roleOf);
  const has = (wanted: string): boolean => roles.some(({ meaning }) => meaning === wanted);

  // A shipper may add a count to a single event.
  const hasCounts = roles.some(({ isCount }) => isCount) && !has('auditid');
  return isTotalsTable(names) || (hasCounts && ABOUT_REQUESTS.some(has));
}

export interface RowCells {
  /** By the spelling of our name for the column. Empty cells are missing. */
  readonly cells: ReadonlyMap<string, unknown>;
  /** It stands for many events. If the cell `requests` is missing, its count is unclear. */
  readonly isCounted: boolean;
  /** The names of the columns of numbers that have no meaning to us. */
  readonly unused: readonly string[];
  /** The text of a count that is not clearly a whole number of requests. */
  readonly badCount?: string;
  readonly isRounded?: boolean | undefined;
  /** Grafana repeats a series for each step of a range, and this is not the first step. */
  readonly isLaterStep: boolean;
}

/** All rows of a file have the same names, so it remembers their roles. */
export class RowReader {
  private readonly roles = new Map<string, ColumnRole>();
  private firstStep: unknown;

  /** Reads a row of a query's result. Undefined unless it is about requests, has a number, and has no audit ID. */
  read(row: Fields): RowCells | undefined {
    if (row.auditID !== undefined || row.AuditId !== undefined) return undefined;

    const columns = Object.keys(row).map((name) => ({
      name,
      cell: cellOf(name, row[name]),
      ...this.roleOf(name),
    }));
    const hasUri = columns.some(({ name }) => /requesturi(?:\W|$)/i.test(name));
    const hasTime = columns.some(({ name }) => /time|^ts$/i.test(name));
    if (hasTime && !hasUri && !columns.some(({ isCount }) => isCount)) return undefined;

    const figures = columns.filter(({ cell, rank, mayBeFigure }) => {
      if (mayBeFigure && readNumber(cell) !== undefined) return true;

      // A count that is no number, such as `n/a`, must not turn its row into one event.
      const isCountOfUri = rank >= 0 && hasUri;
      return isCountOfUri && textOf(cell) !== '' && !NULL.test(textOf(cell));
    });
    if (figures.length === 0 && columns.every(({ rank }) => rank < 0)) return undefined;

    const leaves = leavesOf(row, '', 0);
    const cells = new Map(leaves.map(([name, value]) => [this.roleOf(name).meaning, value]));
    if (cells.has('auditid') || !ABOUT_REQUESTS.some((name) => cells.has(name))) return undefined;

    // A row with a time of its own is one event, unless a column is clearly a count.
    const isEvent = cells.has('eventtime');
    const counts = figures.filter(({ rank, isClear }) => (isEvent ? isClear : rank >= 0));
    const count = chooseCount(counts);

    // Grafana's `Value` beside a `Time` is one step of a range. Steps may overlap, so one counts.
    const isStep = count?.isWhole === false && row.Time !== undefined;
    if (isStep) this.firstStep ??= row.Time;
    cells.delete('requests');
    const isUsed = (each: ColumnRole): boolean => OURS.has(each.meaning) || each === count;
    const mayCount = (each: ColumnRole): boolean => !isUsed(each) && !MEASURE.test(each.meaning);
    const suggestsCount = (each: ColumnRole): boolean => each.isCount || (hasUri && mayCount(each));
    const hasCountColumn = counts.length > 0 || columns.some(({ isClear }) => isClear);
    return {
      cells,
      ...(count && readCount(count, row, cells)),
      isLaterStep: isStep && row.Time !== this.firstStep,
      isCounted: hasCountColumn || (!isEvent && figures.some(suggestsCount)),
      unused: figures.filter((each) => !isUsed(each)).map(({ name }) => name),
    };
  }

  private roleOf(name: string): ColumnRole {
    const role = this.roles.get(name) ?? roleOf(name);
    if (this.roles.size < MAX_NAMES) this.roles.set(name, role);
    return role;
  }
}

/** Sets the cell `requests`, unless the count could be misread. */
function readCount(
  { cell, isWhole, isRate }: CountName & { readonly cell: unknown },
  row: Fields,
  cells: Map<string, unknown>,
): Pick<RowCells, 'badCount' | 'isRounded'> {
  // Without quotes, `4,211` is two cells, and the last cell has only its position as a name.
  const extra = Object.entries(row).find(([name]) => /^[1-9]\d?$/.test(name))?.[1];
  if (/^\d+$/.test(textOf(extra))) return { badCount: `${String(cell)},${textOf(extra)}` };

  const number = readNumber(cell, isWhole || textOf(cell).includes(',') ? WHOLE : undefined);
  if (typeof number !== 'object' || isRate || number.isRate || !Number.isInteger(number.value)) {
    return { badCount: String(cell) };
  }

  cells.set('requests', cell);
  return { isRounded: number.isRounded };
}

/** A field's value as a cell. Unwraps Loki's `value`, which is a time and then the count, as a text. */
const cellOf = (name: string, value: unknown): unknown =>
  name === 'value' && isFields(value) ? Object.values(value).findLast(textOf) : value;

/** Flattens nested fields into dotted names and values. Skips arrays, since they hold rows of their own. */
function leavesOf(fields: Fields, path: string, depth: number): [string, unknown][] {
  return Object.entries(fields).flatMap(([name, value]): [string, unknown][] => {
    if (name === AFTER_KEY) return [];

    // Tables keep an object as JSON in a text.
    const inner = /^(?:user|responseStatus)$/i.test(name) ? fieldsOf(value) : value;
    if (!isFields(inner) || Object.keys(inner).length === 0) {
      return value === null || NULL.test(textOf(value)) ? [] : [[path + name, value]];
    }

    const isArray = numberOf(inner.length) !== undefined;
    return isArray || depth >= MAX_DEPTH ? [] : leavesOf(inner, `${path}${name}.`, depth + 1);
  });
}
