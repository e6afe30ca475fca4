/** Shortens the long texts of a table, so that each row stays on one line of a terminal. */
import { sum } from '#common/collections/sum';
import { cellText } from '#common/text/escape';
import { elideMiddle } from '#common/text/shorten';
import { columnWidths } from '#common/text/table';
import type { Row, Table } from '#protocol/reports/report';
import { COLUMN_GAP } from '#protocol/reportLayout/printReport';

/** A shorter text says too little. The rows then keep their texts, and break instead. */
const MIN_TEXT_WIDTH = 28;
const CHILD_INDENT = 2;

export function fitTable(table: Table, lineWidth: number): Table {
  const { columns, rows } = table;
  const widths = columnWidths([columns.map(({ header }) => header), ...textsOf(rows, 0)]);
  const widthWith = (maxText: number): number => {
    const cut = widths.map((width) => Math.min(width, maxText));
    return sum(cut) + COLUMN_GAP * (cut.length - 1);
  };

  let maxText = lineWidth;
  while (maxText >= MIN_TEXT_WIDTH && widthWith(maxText) > lineWidth) maxText--;
  return maxText < MIN_TEXT_WIDTH ? table : { ...table, rows: shorten(rows, maxText) };
}

const textsOf = (rows: readonly Row[], indent: number): string[][] =>
  rows.flatMap(({ cells, children = [] }) => [
    cells.map(({ text }, i) => ' '.repeat(i === 0 ? indent : 0) + cellText(text)),
    ...textsOf(children, indent + CHILD_INDENT),
  ]);

const shorten = (rows: readonly Row[], width: number): Row[] =>
  rows.map((row) => ({
    ...row,
    cells: row.cells.map((cell) => ({ ...cell, text: elideMiddle(cell.text, width) })),
    children: shorten(row.children ?? [], width - CHILD_INDENT),
  }));
