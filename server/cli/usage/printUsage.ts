import { cellText } from '#common/text/escape';
import { LINE_WIDTH, wrapText } from '#common/text/wrapText';
import type { UsageReport } from '#protocol/reports/usage';
import { printReport } from '#protocol/reportLayout/printReport';

/** Lays out the report of `usage`. The terminal has no chart of the databases, so it gets their sentences. */
export function printUsage(report: UsageReport, isVerbose = false, width = LINE_WIDTH): string {
  const notes = closingLines(report);
  if (report.unread) notes.push(`${notes.pop() ?? ''} --exact reads all values.`);
  const linesOf = (texts: readonly string[] = []): string[] =>
    texts.flatMap((text) => wrapText(cellText(text), '', '', width));
  const rest = printReport(
    { ...report, notes },
    {
      isVerbose,
      width,
      sections: [linesOf(report.remarks)],
      showMore: '--top=0 shows all',
    },
  );
  return [...linesOf(report.summary), rest].join('\n');
}

const closingLines = ({ databases, notes }: UsageReport): string[] => [
  ...databases.map(({ text }) => text),
  ...notes,
];

/** The sentences of the printed report that the JSON's figures and `notes` do not have. */
export function sentencesJson(report: UsageReport, notes: readonly string[]) {
  const { health = [], blindSpots = [] } = report;
  const noted = notes.join(' ');
  const isNew = (text: string): boolean => !noted.includes(text);
  return {
    health: health.map(({ status, text }) => ({ status, text })),
    blindSpots: [...blindSpots],
    footnotes: closingLines(report).filter(isNew),
  };
}
