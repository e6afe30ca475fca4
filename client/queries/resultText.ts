/** Rows and receipt of lists as one plain text. */
import { arrivingText, type Arriving } from '#common/text/arrivingText';
import { cellText, truncate } from '#common/text/escape';
import { counted, thousands } from '#common/text/numbers';
import { rowCountText } from '#common/text/rows';
import { asSentence, joined, upperFirst } from '#common/text/sentences';
import { alignTable } from '#common/text/table';
import { receiptLines, servedLines, type ListFacts } from '#protocol/wording/costText';
import type { ListColumns, ListTotal, ListRow, UnreadableEntry } from '#protocol/model';
import { countingReadsText, type EtcdCost } from '#protocol/costs/etcdCost';
import {
  allColumns,
  columnText,
  wantedColumns,
  withFoundInColumn,
  withoutSizeColumn,
} from '#protocol/rows/columns';
import { hasSkipped, isServed, kindsIn, type ServedPage } from '#protocol/costs/served';
import {
  allGapLines,
  coverageText,
  gapsHeadline,
  kindsDoneText,
  nothingFoundText,
} from '#protocol/wording/kindsText';
import { planTexts, yourServerText } from '#protocol/wording/planLines';
import { keptText, uncountedText } from '#protocol/wording/servedText';

/** Maximum number of rows in one results document. */
export const MAX_ROWS = 10_000;
/** Maximum length of one cell, in UTF-16 units. */
const MAX_CELL_LENGTH = 100;
/** Unreadable objects that are named. */
const MAX_UNREADABLE = 100;

/** The results of one list so far. */
export interface Result extends ListFacts {
  readonly title: string;
  readonly columns: ListColumns | null;
  readonly inOneNamespace: boolean;
  /** Only the rows that are shown. */
  readonly rows: readonly ListRow[];
  /** The number of rows received. */
  readonly rowCount: number;
  /** Why the rows may not be those that the query's author means. */
  readonly warnings?: readonly string[];
  readonly notices: readonly string[];
  readonly unreadable: readonly UnreadableEntry[];
  readonly moreUnreadable: number;
  readonly total: ListTotal | undefined;
  readonly etcdCost?: EtcdCost | undefined;
  /** A sentence about what ended it early, or kept it from being run; empty for none. */
  readonly ending: string;
  readonly isRunning: boolean;
  readonly arriving?: Arriving | undefined;
  /** Only for a list of every kind on a context: all its requests so far. */
  readonly allKinds?: ServedPage | undefined;
  readonly damage?: string | undefined;
  /** The list started at a continue token. */
  readonly afterToken: boolean;
}

/** Formats the results of queries as one document. Ages count up to `now`, in milliseconds since 1970. */
export function resultsText(results: readonly Result[], now: number): string {
  return results.map((result) => resultText(result, now)).join('\n\n');
}

function resultText(result: Result, now: number): string {
  return [
    `### ${cellText(result.title)}`,
    ...(result.warnings ?? []).map((warning) => `Warning: ${cellText(warning)}`),
    '',
    ...table(result, now),
    ...(result.rows.length > 0 ? [''] : []),
    rowsLine(result),
    ...(result.damage === undefined ? [] : [`Warning: ${cellText(result.damage)}`]),
    ...kindsLines(result),
    ...result.notices.map((notice) => `Note: ${cellText(notice)}`),
    ...unreadableLines(result),
    ...(result.ending === '' ? [] : [cellText(result.ending)]),
    ...totalLines(result),
    '',
  ].join('\n');
}

function rowsLine(result: Result): string {
  const { rows, rowCount } = result;
  const shown = rows.length === 0 ? 'none' : `only the first ${thousands(rows.length)}`;
  const more =
    rowCount > rows.length ? `${shown} shown; run it in the panel to see or export all rows` : '';
  return joined([countText(result), more]);
}

function countText(result: Result): string {
  const { rowCount, total, isRunning, arriving, afterToken, damage, allKinds } = result;
  const rows = counted(rowCount, 'row');
  const progress = allKinds?.kinds ? kindsDoneText(allKinds.kinds) : arrivingText(arriving);
  if (isRunning) return joined([rows, 'running', progress]);

  if (total === undefined || total.error !== undefined) {
    return rowCount === 0 ? 'No result' : joined([rows, 'incomplete']);
  }

  const kinds = kindsIn(total);
  if (kinds && rowCount === 0) return upperFirst(nothingFoundText(kinds));

  const remaining = total.continue === '' ? 0 : total.remainingItemCount;
  const mayLackRows = damage !== undefined || hasSkipped(total) || result.unreadable.length > 0;
  return rowCountText(rowCount, remaining, afterToken, mayLackRows);
}

/** What a list of every kind has searched, and all that it has not. */
function kindsLines({ total }: Result): string[] {
  const kinds = kindsIn(total);
  if (kinds === undefined) return [];

  const coverage = `Note: ${asSentence(coverageText(kinds))}`;
  if (kinds.gaps.length === 0) return [coverage];

  const gaps = allGapLines(kinds).map((line) => `  ${line}`);
  return [`Warning: ${gapsHeadline(kinds)}.`, ...gaps, coverage];
}

function unreadableLines({ unreadable, moreUnreadable }: Result): string[] {
  if (unreadable.length === 0) return [];

  const named = unreadable.slice(0, MAX_UNREADABLE);
  const skipped = unreadable.length + moreUnreadable;
  const rest = skipped - named.length;
  return [
    `Skipped ${counted(skipped, 'unreadable object')}:`,
    ...named.map(({ key, reason }) => `  ${cellText(key)}: ${cellText(reason)}`),
    ...(rest > 0 ? [`  and ${thousands(rest)} more`] : []),
  ];
}

function totalLines(result: Result): string[] {
  const { total } = result;
  if (total === undefined) return [];

  const lines = isServed(total)
    ? [
        ...servedLines(total, result.allKinds?.form),
        keptText(total),
        ...etcdCostLines(result),
        uncountedText(total),
      ]
    : [...receiptLines(total, result), ...etcdCostLines(result)];
  const token = total.continue === '' ? '' : `continue: ${total.continue}`;
  return [...lines, token].filter((line) => line !== '').map(cellText);
}

function etcdCostLines({ etcdCost }: Result): string[] {
  if (etcdCost === undefined) return [];

  const reads = countingReadsText(etcdCost);
  const { plan } = etcdCost;

  // The receipt has the figures of our own run.
  const lanes = plan?.ran === 'yours' ? planTexts(plan) : [plan ? yourServerText(plan) : ''];
  return [...lanes, reads && `Not counted: ${reads}.`];
}

const NUMBER_COLUMNS = ['age', 'size', 'version'];

/** The rows in the panel's default columns, without those that it adds only if it has room. */
function table({ rows, columns, total, inOneNamespace, allKinds }: Result, now: number): string[] {
  if (rows.length === 0) return [];

  const listed = allColumns(columns, isServed(total));
  const all = withFoundInColumn(allKinds ? withoutSizeColumn(listed) : listed);
  const wanted = wantedColumns(all, rows, inOneNamespace);
  const shown = all.filter(({ id, isWide }) => wanted.includes(id) && !isWide);
  const cells = rows.map((row) =>
    shown.map((column) => truncate(columnText(column, row, now), MAX_CELL_LENGTH)),
  );
  const isRight = (i: number): boolean => NUMBER_COLUMNS.includes(shown[i]?.id ?? '');
  return alignTable([shown.map(({ title }) => title), ...cells], { isRight, gap: 2 });
}
