import { sum } from '#common/collections/sum';
import { lineWidth } from '#common/text/wrapText';
import type { Report } from '#protocol/reports/report';
import { printReport } from '#protocol/reportLayout/printReport';
import type { Context } from '../context';

/** The prompt and a few notes follow a report. */
const LINES_BELOW = 4;

/** Prints each report's verdict again, if their `text` is too tall for the terminal. Call it last. */
export function repeatVerdict(text: string, reports: readonly Report[], context: Context): void {
  const { rows, notes } = context;
  const heightOf = (line: string): number => Math.ceil(line.length / (rows.columns ?? 80)) || 1;
  if (!rows.height || sum(text.split('\n').map(heightOf)) + LINES_BELOW <= rows.height) return;

  for (const [i, { verdict, findings }] of reports.entries()) {
    const card = findings.slice(0, 1).map((finding) => ({ ...finding, advice: [] }));
    const short = { verdict, findings: card, tables: [], notes: [] };
    const heading = i === 0 ? 'Repeated from above:\n' : '';
    notes.line(`\n${heading}${printReport(short, { width: lineWidth(rows) }).trimEnd()}`);
  }
}
