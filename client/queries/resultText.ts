/** Rows and receipt of lists as one plain text. */
import { arrivingText } from '#common/text/arrivingText';
import { cellText, truncate } from '#common/text/escape';
import { counted, thousands } from '#common/text/numbers';
import { rowCountText } from '#common/text/rows';
import { asSentence, joined, upperFirst } from '#common/text/sentences';
import { alignTable } from '#common/text/table';
import { receiptLines, servedLines, type ListFacts } from '#protocol/wording/costText';
import type { RunRecord } from '#protocol/model';
import { listBytes, notInTotalsText } from '#protocol/costs/listCost';
import { countingReadsText } from '#protocol/costs/etcdCost';
import {
  allColumns,
  columnText,
  wantedColumns,
  withFoundInColumn,
  withoutSizeColumn,
} from '#protocol/rows/columns';
import { hasSkipped, isServed, kindsIn } from '#protocol/costs/served';
import {
  allGapLines,
  coverageText,
  gapsHeadline,
  kindsDoneText,
  nothingFoundText,
} from '#protocol/wording/kindsText';
import { planTexts, yourServerText } from '#protocol/wording/planLines';
import { keptText, uncountedText } from '#protocol/wording/servedText';
import type { Collected } from './collected';

/** Maximum number of rows in one results document. */
export const MAX_ROWS = 10_000;
/** Maximum length of one cell, in UTF-16 units. */
const MAX_CELL_LENGTH = 100;
/** Unreadable objects that are named. */
const MAX_UNREADABLE = 100;

/** Formats the results of queries as one document. Ages count up to `now`, in milliseconds since 1970. */
export function resultsText(results: readonly Collected[], now: number): string {
  return results.map((result) => resultText(result, now)).join('\n\n');
}

function resultText(result: Collected, now: number): string {
  return [
    `### ${cellText(result.title)}`,
    ...result.warnings.map((warning) => `Warning: ${cellText(warning)}`),
    '',
    ...table(result, now),
    ...(result.rows.length > 0 ? [''] : []),
    rowsLine(result),
    ...(result.run?.damage === undefined ? [] : [`Warning: ${cellText(result.run.damage)}`]),
    ...kindsLines(result),
    ...result.notices.map((notice) => `Note: ${cellText(notice)}`),
    ...(result.run?.skipped ? unreadableLines(result.run) : []),
    ...(result.ending === '' ? [] : [cellText(result.ending)]),
    ...totalLines(result),
    '',
  ].join('\n');
}

function rowsLine(result: Collected): string {
  const { rows, rowCount } = result;
  const shown = rows.length === 0 ? 'none' : `only the first ${thousands(rows.length)}`;
  const more =
    rowCount > rows.length ? `${shown} shown; run it in the panel to see or export all rows` : '';
  return joined([countText(result), more]);
}

function countText(result: Collected): string {
  const { rowCount, run, query, isRunning, arriving, allKinds } = result;
  const rows = counted(rowCount, 'row');
  const progress = allKinds?.kinds ? kindsDoneText(allKinds.kinds) : arrivingText(arriving);
  if (isRunning) return joined([rows, 'running', progress]);

  if (run === undefined || run.total.error !== undefined) {
    return rowCount === 0 ? 'No result' : joined([rows, 'incomplete']);
  }

  const { total, damage, skipped } = run;
  const kinds = kindsIn(total);
  if (kinds && rowCount === 0) return upperFirst(nothingFoundText(kinds));

  const remaining = total.continue === '' ? 0 : total.remainingItemCount;
  const mayLackRows = damage !== undefined || hasSkipped(total) || skipped > 0;
  return rowCountText(rowCount, remaining, Boolean(query?.continueToken), mayLackRows);
}

/** What a list of every kind has searched, and all that it has not. */
function kindsLines({ run }: Collected): string[] {
  const kinds = kindsIn(run?.total);
  if (kinds === undefined) return [];

  const coverage = `Note: ${asSentence(coverageText(kinds))}`;
  if (kinds.gaps.length === 0) return [coverage];

  const gaps = allGapLines(kinds).map((line) => `  ${line}`);
  return [`Warning: ${gapsHeadline(kinds)}.`, ...gaps, coverage];
}

function unreadableLines({ unreadable, skipped }: RunRecord): string[] {
  const named = unreadable.slice(0, MAX_UNREADABLE);
  const rest = skipped - named.length;
  return [
    `Skipped ${counted(skipped, 'unreadable object')}:`,
    ...named.map(({ key, reason }) => `  ${cellText(key)}: ${cellText(reason)}`),
    ...(rest > 0 ? [`  and ${thousands(rest)} more`] : []),
  ];
}

function factsOf(run: RunRecord): ListFacts {
  const { query, requests, pagesRead = 0, failure } = run;

  // A single key has no pages.
  const limit = requests.some(({ endKey }) => endKey === null) ? 0 : Number(query.limit);
  return { limit, lists: pagesRead + (failure ? 1 : 0), bytes: listBytes(run) ?? 0 };
}

function totalLines(result: Collected): string[] {
  if (result.run === undefined) return [];

  const { total } = result.run;
  const lines = isServed(total)
    ? [
        ...servedLines(total, result.allKinds?.form),
        keptText(total),
        ...etcdCostLines(result),
        uncountedText(total),
      ]
    : [...receiptLines(total, factsOf(result.run)), ...etcdCostLines(result)];
  const token = total.continue === '' ? '' : `continue: ${total.continue}`;
  return [...lines, token].filter((line) => line !== '').map(cellText);
}

function etcdCostLines({ etcdCost }: Collected): string[] {
  if (etcdCost === undefined) return [];

  const { plan } = etcdCost;

  // The receipt has the figures of our own run.
  const lanes = plan?.ran === 'yours' ? planTexts(plan) : [plan ? yourServerText(plan) : ''];
  return [...lanes, notInTotalsText(countingReadsText(etcdCost))];
}

const NUMBER_COLUMNS = ['age', 'size', 'version'];

/** The rows in the panel's default columns, without those that it adds only if it has room. */
function table({ rows, columns, run, query, allKinds }: Collected, now: number): string[] {
  if (rows.length === 0) return [];

  const listed = allColumns(columns, isServed(run?.total));
  const all = withFoundInColumn(allKinds ? withoutSizeColumn(listed) : listed);
  const wanted = wantedColumns(all, rows, Boolean(query?.namespace));
  const shown = all.filter(({ id, isWide }) => wanted.includes(id) && !isWide);
  const cells = rows.map((row) =>
    shown.map((column) => truncate(columnText(column, row, now), MAX_CELL_LENGTH)),
  );
  const isRight = (i: number): boolean => NUMBER_COLUMNS.includes(shown[i]?.id ?? '');
  return alignTable([shown.map(({ title }) => title), ...cells], { isRight, gap: 2 });
}
