/** The receipt as text: a line for each request. */
import { sum } from '#common/collections/sum';
import { arrivingText } from '#common/text/arrivingText';
import { FOLLOWS } from '#common/text/laterPages';
import { bytesText, counted, thousands } from '#common/text/numbers';
import { elideMiddle } from '#common/text/shorten';
import { alignRow } from '#common/text/table';
import { duration } from '#common/text/time';
import { textWidth } from '#common/text/width';
import { keyText } from '#engine/kube/print/keyText';
import { retryText } from '#protocol/wording/costText';
import type { RequestRecord } from '#engine/store/interfaces';
import type { CommandTotal } from '#engine/lists/totals';
import type { Style } from '../terminal/style';

/** Widths are fixed, since lines are printed one by one. */
const WIDTHS = [3, 13, 9, 8, 8, 8, 9, 10] as const;
const HEADERS = [
  '#',
  'operation',
  'page size',
  'keys',
  'matched',
  'so far',
  'bytes',
  'time',
  'start key',
];

/** The one name that is wider than its column. */
const SHORT_NAMES: ReadonlyMap<string, string> = new Map([
  ['getCurrentResourceVersion', 'getCurrentRV'],
]);

/** A narrower terminal gets fewer columns, so that something of the key remains. */
const MIN_WIDE_COLUMNS = 110;
const HIDDEN_WHEN_NARROW: readonly string[] = ['operation', 'so far'];

/** The indexes of the columns to show. `columns` is undefined for a pipe, which shows all. */
function visibleColumns(columns: number | undefined): readonly number[] {
  const all = [...HEADERS.keys()];
  if (columns === undefined || columns >= MIN_WIDE_COLUMNS) return all;
  return all.filter((i) => !HIDDEN_WHEN_NARROW.includes(HEADERS[i] ?? ''));
}

export function receiptHeader(style: Style, columns?: number): string {
  return style.dim(layOut(HEADERS, columns));
}

function keyOffset(columns: number): number {
  return sum(visibleColumns(columns).map((i) => (WIDTHS[i] === undefined ? 0 : WIDTHS[i] + 2)));
}

/**
 * The receipt's line for one request to etcd. `matchedSoFar` counts this request's matches too. The
 * start key is shortened in its middle to fit into `columns`; undefined leaves it whole.
 */
export function roundTripLine(
  record: RequestRecord,
  matchedSoFar: number,
  style: Style,
  columns?: number,
): string {
  const key = keyText(record.startKey);
  const end = record.sample ? sampleOutcome(record) : outcome(record);
  const room =
    columns === undefined ? undefined : columns - keyOffset(columns) - textWidth(end.text);
  const line = layOut(
    [
      record.n.toString(),
      SHORT_NAMES.get(record.operation) ?? record.operation,
      pageText(record),
      thousands(record.keys),
      thousands(record.matched),
      thousands(matchedSoFar),
      bytesText(record.bytes),
      duration(record.durationMs),
      room === undefined ? key : elideMiddle(key, room),
    ],
    columns,
  );
  return line + (end.colour === undefined ? end.text : style[end.colour](end.text));
}

function pageText(record: RequestRecord): string {
  if (record.endKey === undefined) return 'one';
  if (record.operation === 'listWithCount') return 'count';
  return record.limit > 0n ? thousands(record.limit) : 'all';
}

interface Outcome {
  readonly text: string;
  readonly colour?: 'red' | 'yellow';
}

function sampleOutcome({ error }: RequestRecord): Outcome {
  const text = '  sample, not counted';
  return error === undefined ? { text } : { text: `${text}: ${error.code}`, colour: 'red' };
}

function outcome(record: RequestRecord): Outcome {
  const retry = retryText(record);
  if (retry !== undefined) return { text: `  ${retry}`, colour: 'yellow' };
  if (record.error !== undefined) return { text: `  ${record.error.code}`, colour: 'red' };

  const { chunks, outputMs } = record;
  if (chunks === undefined) return { text: '' };

  const printing = outputMs === undefined ? '' : `, held up by ${duration(outputMs)} of printing`;
  return { text: `  ${counted(chunks, 'chunk')}${printing}` };
}

export function runningText(record: RequestRecord): string {
  const page = record.limit > 0n ? `a page of ${thousands(record.limit)}` : 'all keys';
  const what = record.endKey === undefined ? 'one key' : page;
  const keys = record.chunks === undefined ? '' : `${thousands(record.keys)} keys so far`;
  const parts = [record.operation, what, arrivingText(record.arriving), keys];
  return `request ${record.n}: ${parts.filter((part) => part !== '').join(', ')} …`;
}

function layOut(cells: readonly string[], columns: number | undefined): string {
  const visible = visibleColumns(columns);
  const isRight = (i: number): boolean => visible[i] !== 1 && i < visible.length - 1;
  const widths = visible.map((i) => WIDTHS[i] ?? 0);
  return alignRow(
    visible.map((i) => cells[i] ?? ''),
    widths,
    { isRight, gap: 2 },
  );
}

export function remainingLine(total: Pick<CommandTotal, 'remainingItemCount'>): string[] {
  return total.remainingItemCount === null ? [] : [counted(total.remainingItemCount, ...FOLLOWS)];
}
