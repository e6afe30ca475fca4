/** Lays a report out for a terminal. It escapes every text, since names in it are untrusted. */
import { cellText } from '#common/text/escape';
import { counted } from '#common/text/numbers';
import { elideMiddle } from '#common/text/shorten';
import { alignRow, columnWidths } from '#common/text/table';
import { textWidth } from '#common/text/width';
import { LINE_WIDTH, wrapText } from '#common/text/wrapText';
import { MARKS, whenAndBasis } from '../wording/cardText';
import type { Advice, Card, Finding, HealthCheck, Report, Row, Table } from '../reports/report';

export interface ReportPrintOptions {
  /** Shows the evidence and advice of the findings, not only their cards. */
  readonly isVerbose?: boolean;
  /** Paragraphs below the findings, as lines. They are not escaped. */
  readonly sections?: readonly (readonly string[])[];
  /** How to see the rows that are left out, such as `--top=0 shows all`. */
  readonly showMore?: string;
  /** The longest line, in columns. */
  readonly width?: number;
  /** The longest row of a table, if that may be longer than a line of text. */
  readonly tableWidth?: number;
  /** Shows the title of a single table too. */
  readonly needsTitle?: boolean;
  /** Begins the later lines of a sentence of the verdict. */
  readonly indent?: string;
}

export const COLUMN_GAP = 2;
/** A name of this length always widens its column. */
const MIN_NAME_WIDTH = 24;

const wrapped = (text: string, width: number, first = '', others = first): string[] =>
  wrapText(cellText(text), first, others, width);

export function printReport(report: Report, options: ReportPrintOptions = {}): string {
  const { tables, notes } = report;
  const { width = LINE_WIDTH, needsTitle = false } = options;
  const sections = [
    ...answerSections(report, options),
    ...(options.sections ?? []),
    ...tables.map((table) => tableLines(table, needsTitle || tables.length > 1, options)),
    notes.flatMap((note) => wrapped(note, width, '', '  ')),
  ];
  return sections
    .filter((lines) => lines.length > 0)
    .map((lines) => `${lines.join('\n')}\n`)
    .join('\n');
}

/** Lays out a report's verdict and findings. The first paragraph has the health, the first card and the blind spots. */
function answerSections(
  { health = [], verdict, findings, blindSpots = [] }: Report,
  { isVerbose = false, width = LINE_WIDTH, indent = '' }: ReportPrintOptions,
): string[][] {
  const [first, ...others] = findings.map((finding) => [
    ...cardLines(finding, width),
    ...(isVerbose
      ? [...wrapped(finding.summary, width, '  ', '    '), ...detailLines(finding, width)]
      : adviceLines(
          finding.advice.filter(({ commands = [] }) => commands.length > 0),
          width,
        )),
  ]);

  // The first card takes the place of the verdict's first sentence.
  const sentences = (first ? verdict.slice(1) : verdict).filter((sentence) => sentence !== '');
  return [
    [
      ...healthLines(health, width),
      ...(first ?? []),
      ...[...sentences, ...blindSpots].flatMap((sentence) => wrapped(sentence, width, '', indent)),
    ],
    ...(isVerbose ? others : [others.flat()]),
  ];
}

/** Joins parts into lines that fit the width. Breaks inside a part only if it is too long for a line. */
function packed(
  parts: readonly string[],
  separator: string,
  indent: string,
  width: number,
): string[] {
  const lines: string[] = [];
  for (const part of parts.map((each) => cellText(each))) {
    const longer = `${lines.at(-1) ?? ''}${separator}${part}`;
    if (lines.length > 0 && textWidth(longer) <= width) lines[lines.length - 1] = longer;
    else lines.push(...wrapText(part, indent, indent, width));
  }

  return lines;
}

export const healthLines = (health: readonly HealthCheck[], width = LINE_WIDTH): string[] =>
  packed(
    health.map(({ status, text }) => `${MARKS[status].sign} ${text}`),
    '    ',
    '',
    width,
  );

/** Puts a label at the right edge of the last line, or below it if it does not fit. */
function withLabel(lines: readonly string[], label: string, width: number): readonly string[] {
  if (label === '') return lines;

  const last = lines.at(-1) ?? '';
  const room = width - textWidth(last) - textWidth(label);
  if (room < COLUMN_GAP) return [...lines, `  ${label}`];
  return lines.with(-1, `${last}${' '.repeat(room)}${label}`);
}

function cardLines(card: Card, width: number): string[] {
  const { severity, title, figures, facts = [], nextStep } = card;
  const head = wrapped(title, width, `${MARKS[severity].sign} `, '  ');
  return [
    ...withLabel(head, cellText(whenAndBasis(card)), width),
    ...packed(figures, ' · ', '  ', width),
    ...facts.flatMap((fact) => wrapped(fact, width, '  ')),
    ...(nextStep === '' ? [] : wrapped(nextStep, width, '  → ', '    ')),
  ];
}

const detailLines = ({ evidence, advice }: Finding, width: number): string[] => [
  ...evidence.flatMap((line) => wrapped(line, width, '  ', '    ')),
  ...adviceLines(advice, width),
];

/** Lays out advice, with its commands below. A command stays on one line, to be copied. */
const adviceLines = (advice: readonly Advice[], width: number): string[] =>
  advice.flatMap(({ text, commands = [] }) => [
    ...wrapped(text, width, '  → ', '    '),
    ...commands.map((command) => `      ${cellText(command)}`),
  ]);

interface Line {
  readonly cells: readonly string[];
  readonly note?: string | undefined;
}

function flatten(rows: readonly Row[], indent: string): Line[] {
  return rows.flatMap(({ cells, note, children = [] }) => [
    { cells: cells.map(({ text }, i) => (i === 0 ? indent : '') + cellText(text)), note },
    ...flatten(children, `${indent}  `),
  ]);
}

function tableLines(
  table: Table,
  hasTitle: boolean,
  { showMore, width: noteWidth = LINE_WIDTH, tableWidth: width = noteWidth }: ReportPrintOptions,
): string[] {
  const { title, columns, rows, more } = table;
  if (rows.length === 0) return [];

  const lines = [
    { cells: columns.map(({ header }) => header.toUpperCase()) },
    ...flatten(rows, ''),
  ];
  const widths = fittingWidths(lines, columns, width);
  const layout = { isRight: (i: number) => columns[i]?.isNumber === true, gap: COLUMN_GAP };
  const aligned = (cells: readonly string[]): string => alignRow(cells, widths, layout).trimEnd();
  const isTooLong = (cells: readonly string[]): boolean => textWidth(aligned(cells)) > width;

  // A long name moves above the figures, and a long last text below them.
  const rowLines = (cells: readonly string[]): string[] => {
    const [name = '', ...figures] = cells;
    if (textWidth(name) > (widths[0] ?? 0)) {
      return [elideMiddle(name, width), ...rowLines(['', ...figures])];
    }

    const before = cells.slice(0, -1);
    if (!isTooLong(cells) || columns.at(-1)?.isNumber !== false || isTooLong(before)) {
      return [aligned(cells)];
    }

    return [aligned(before), ...wrapText(cells.at(-1) ?? '', '    ', '    ', width)];
  };

  const printed = lines.flatMap(({ cells, note }: Line) => [
    ...rowLines(cells),
    ...(note === undefined ? [] : wrapped(note, noteWidth, '    → ', '      ')),
  ]);
  const rest = `${counted(more, 'more row')}${showMore === undefined ? '' : ` (${showMore})`}`;
  return [
    ...(hasTitle ? wrapped(`${title}:`, width) : []),
    ...printed,
    ...(more > 0 ? [rest] : []),
  ];
}

/**
 * The widths of a table's columns. A name that would push the table past the end of the line does
 * not widen its column.
 */
function fittingWidths(
  lines: readonly Line[],
  columns: Table['columns'],
  lineWidth: number,
): number[] {
  const widths = columnWidths(lines.map(({ cells }) => cells));
  const numbers = widths.filter((_, i) => columns[i]?.isNumber);
  const room = numbers.reduce(
    (left, width) => left - width,
    lineWidth - COLUMN_GAP * (widths.length - 1),
  );
  const isWide = widths.reduce((all, width) => all + width + COLUMN_GAP, -COLUMN_GAP) > lineWidth;
  if (!isWide || room <= 0) return widths;

  const most = Math.max(MIN_NAME_WIDTH, room / Math.min(2, widths.length - numbers.length));
  const fitting = (cell: string, i: number): string =>
    columns[i]?.isNumber === false && textWidth(cell) > most ? '' : cell;
  return columnWidths(lines.map(({ cells }) => cells.map(fitting)));
}
