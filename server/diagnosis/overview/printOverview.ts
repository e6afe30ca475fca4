/** Lays an overview out for one screen of a terminal, in the order of its page. */
import { cellText } from '#common/text/escape';
import { elideMiddle } from '#common/text/shorten';
import { alignRow, columnWidths } from '#common/text/table';
import { wrapText } from '#common/text/wrapText';
import { QUESTIONS, type Bars, type Overview, type OverviewPart } from '#protocol/overview';
import { healthLines, printReport } from '#protocol/reportLayout/printReport';

const MAX_LINES = 30;
const BAR_WIDTH = 20;
const NAME_WIDTH = 56;

const firstOnly = (part: OverviewPart): OverviewPart => ({
  ...part,
  findings: part.findings.slice(0, 1),
  notes: [],
});

/** Ways to shorten a part, each shorter than the last. The part's command shows the rest. */
const CUTS: readonly ((part: OverviewPart) => OverviewPart)[] = [
  (part) => part,
  firstOnly,
  (part) => ({ ...firstOnly(part), bars: undefined }),
];

const wrapped = (text: string | undefined): string[] =>
  text === undefined ? [] : wrapText(cellText(text), '', '  ');

const barText = (length: number): string =>
  '█'.repeat(Math.round(BAR_WIDTH * Math.min(1, length))) || (length > 0 ? '▏' : '');

function barLines({ title, rows }: Bars): string[] {
  const cells = rows.map(({ name, length, figure }) => [
    elideMiddle(cellText(name), NAME_WIDTH),
    barText(length).padEnd(BAR_WIDTH),
    figure.text,
  ]);
  const widths = columnWidths(cells);
  const layout = { isRight: (i: number) => i === 2, gap: 2 };
  return [
    rows.length === 0 ? `${title}.` : `${title}:`,
    ...cells.map((row) => `  ${alignRow(row, widths, layout)}`),
  ];
}

function partLines(part: OverviewPart, command: string, end: readonly string[]): string[] {
  const { question, verdict, gauge, bars, notes } = part;
  // The commands of the advice need their notes, which only the whole report has.
  const findings = part.findings.map((finding) => ({ ...finding, advice: [] }));
  const answer = printReport({ verdict, findings, tables: [], notes: [] }).split('\n');
  const lines = [`${QUESTIONS[question]}:`, ...answer.filter((line) => line !== '')];
  if (gauge !== undefined) {
    const bar = barText(gauge.sizeBytes / gauge.limitBytes).padEnd(BAR_WIDTH, '░');
    lines.push(`${gauge.text}  ${bar}`);
  }
  if (bars !== undefined) lines.push(...barLines(bars));
  return [...lines, ...notes.flatMap(wrapped), `More: ${cellText(command)}`, ...end, ''];
}

export function printOverview(
  { about, health, missing, parts, blindSpots }: Overview,
  commands: Readonly<Record<OverviewPart['question'], string>>,
): string {
  const notSeen = blindSpots.length === 0 ? undefined : `Not seen: ${blindSpots.join(' ')}`;
  const screens = CUTS.map((cut) => [
    ...healthLines(health),
    ...wrapped(missing),
    // The first paragraph has the blind spots.
    ...parts.flatMap((part, i) =>
      partLines(cut(part), commands[part.question], i === 0 ? wrapped(notSeen) : []),
    ),
    ...(parts.length === 0 ? wrapped(notSeen) : []),
    ...wrapped(about.join(' · ')),
  ]);
  const lines = screens.find(({ length }) => length <= MAX_LINES) ?? screens.at(-1) ?? [];
  return `${lines.join('\n')}\n`;
}
