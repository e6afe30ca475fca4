import { cellText } from '#common/text/escape';
import { lineWidth, wrapText } from '#common/text/wrapText';
import type { UsageReport } from '#protocol/reports/usage';
import { printReport } from '#protocol/reportLayout/printReport';
import { fitTable } from './fitTable';

/** The longest row of a table in a pipe. The names of resources are long. */
const TABLE_WIDTH = 110;
const INDENT = '  ';

/** Lays out the report of `usage`. The terminal has no chart of the databases, so it gets their sentences. */
export function printUsage(
  report: UsageReport,
  isVerbose = false,
  output: { readonly columns?: number | undefined } = {},
): string {
  const width = lineWidth(output);
  const tableWidth = Math.max(width, output.columns ?? TABLE_WIDTH);
  const tables = report.tables.map((table) => fitTable(table, tableWidth));

  const { leftOut = [] } = report;
  const notes = closingLines(report);
  if (report.unread) notes.push(`${notes.pop() ?? ''} --exact reads all values.`);
  if (leftOut.length > 0) {
    notes.unshift(`--verbose also lists ${new Intl.ListFormat('en').format(leftOut)}.`);
  }

  const linesOf = (texts: readonly string[] = []): string[] =>
    texts.flatMap((text) => wrapText(cellText(text), '', INDENT, width));
  const rest = printReport(
    { ...report, tables, notes },
    {
      isVerbose,
      width,
      tableWidth,
      indent: INDENT,
      // That title says that the shares leave out Secrets.
      needsTitle: report.unsized !== undefined,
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
