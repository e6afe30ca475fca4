/** Lays an overview out for one screen of a terminal, in the order of its page. */
import { barText } from '#common/text/bar';
import { cellText } from '#common/text/escape';
import { elideMiddle } from '#common/text/shorten';
import { alignRow, columnWidths } from '#common/text/table';
import { LINE_WIDTH, wrapText } from '#common/text/wrapText';
import { QUESTIONS, type Bars, type Overview, type OverviewPart } from '#protocol/reports/overview';
import { healthLines, printReport } from '#protocol/reportLayout/printReport';

const MAX_LINES = 32;
const BAR_WIDTH = 20;
/** The columns beside a name: its bar, its figure and the gaps. */
const BAR_ROOM = 44;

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

const wrapped = (text: string | undefined, width: number): string[] =>
  text === undefined ? [] : wrapText(cellText(text), '', '  ', width);

function barLines({ title, rows }: Bars, width: number): string[] {
  const cells = rows.map(({ name, length, figure }) => [
    elideMiddle(cellText(name), width - BAR_ROOM),
    barText(length, BAR_WIDTH).padEnd(BAR_WIDTH),
    figure.text,
  ]);
  const widths = columnWidths(cells);
  const layout = { isRight: (i: number) => i === 2, gap: 2 };
  return [
    ...wrapped(rows.length === 0 ? `${title}.` : `${title}:`, width),
    ...cells.map((row) => `  ${alignRow(row, widths, layout)}`),
  ];
}

function partLines(
  part: OverviewPart,
  command: string,
  end: readonly string[],
  width: number,
): string[] {
  const { question, verdict, gauge, bars, notes } = part;

  // The commands of the advice need their notes, which only the whole report has.
  const findings = part.findings.map((finding) => ({ ...finding, advice: [] }));
  const answer = printReport({ verdict, findings, tables: [], notes: [] }, { width }).split('\n');
  const lines = [`${QUESTIONS[question]}:`, ...answer.filter((line) => line !== '')];
  if (gauge !== undefined) {
    const bar = barText(gauge.sizeBytes / gauge.limitBytes, BAR_WIDTH).padEnd(BAR_WIDTH, '░');
    lines.push(...wrapped(`Database: ${gauge.text}  ${bar}`, width));
  }

  if (bars !== undefined) lines.push(...barLines(bars, width));
  lines.push(...notes.flatMap((note) => wrapped(note, width)));
  return [...lines, `More: ${cellText(command)}`, ...end, ''];
}

export function printOverview(
  { about, health, missing, parts, blindSpots }: Overview,
  commands: Readonly<Record<OverviewPart['question'], string>>,
  width = LINE_WIDTH,
): string {
  const caveats = blindSpots.length === 0 ? undefined : `Caveats: ${blindSpots.join(' ')}`;
  const screens = CUTS.map((cut) => [
    ...healthLines(health, width),
    ...wrapped(missing, width),
    // The first paragraph has the blind spots.
    ...parts.flatMap((part, i) =>
      partLines(cut(part), commands[part.question], i === 0 ? wrapped(caveats, width) : [], width),
    ),
    ...(parts.length === 0 ? wrapped(caveats, width) : []),
    ...wrapped(`Source: ${about.join(' · ')}`, width),
  ]);
  const lines = screens.find(({ length }) => length <= MAX_LINES) ?? screens.at(-1) ?? [];
  return `${lines.join('\n')}\n`;
}
