/** A report as plain text, for a terminal and for a document. */
import { alignTable } from '../../common/text/table';
import { wrapText } from '../../common/text/wrapText';
import { figureText, shareText } from '../../common/text/figures';
import type { MetricsReport } from './report';
import { reportTables, type ReportTable, type TableRow } from './reportTables';
import { summaryLines, type TextStyle } from './summaryText';

export type { TextStyle };

/** The verdict, and the rows that matter. */
export const summaryText = (report: MetricsReport, style: TextStyle, rows?: number): string =>
  `${summaryLines(report, style, { rows }).join('\n')}\n`;

/** All findings, and the counters of the storage layer. */
export function reportText(report: MetricsReport, style: TextStyle, rows = Infinity): string {
  const slowest = slowestLine(report.slowest, style.clean);
  const lines = [
    ...summaryLines(report, style, { rows, verbose: true }),
    ...(slowest.length === 0 ? [] : ['', ...slowest]),
    ...reportTables(report, style.clean).flatMap((table) => ['', ...tableLines(table, style)]),
  ];
  return `${lines.join('\n')}\n`;
}

function slowestLine(slowest: MetricsReport['slowest'], clean: TextStyle['clean']): string[] {
  if (slowest.length === 0) return [];
  const parts = slowest.map(({ server, resource, costs }) => {
    const of = server === '' ? '' : ` of ${clean(server)}`;
    return `${clean(resource)}${of} ${shareText(costs.time.share, 1)}`;
  });
  return [`Most list time in etcd: ${parts.join(', ')}`];
}

function tableLines(table: ReportTable, { bold }: TextStyle): string[] {
  const { title, rows, left } = table;
  return [
    bold(title),
    ...(rows.length === 0 ? ['none'] : laidOut(table, bold)),
    ...(left === 0 ? [] : [`… ${figureText(left)} more`]),
    ...meanings(rows.filter(({ isTold }) => isTold)),
  ];
}

function laidOut({ columns, rows }: ReportTable, bold: TextStyle['bold']): string[] {
  const [head = '', ...lines] = alignTable(
    [columns.map(({ header }) => header), ...rows.map(({ cells }) => cells)],
    { isRight: (i) => columns[i]?.right === true },
  );
  return [bold(head), ...lines];
}

/** Each advice appears once, below its resources. */
function meanings(rows: readonly TableRow[]): string[] {
  const advice = new Set<string>();
  const said = rows.flatMap(({ server, resource, words }) => {
    for (const text of words.advice) advice.add(text);
    const where = server === '' ? resource : `${resource} of ${server}`;
    return wrapText(`${where}: ${words.meaning}`, '  ', '    ');
  });
  const tried = [...advice].flatMap((text) => wrapText(text, '  - ', '    '));
  return [
    ...(said.length === 0 ? [] : ['', ...said]),
    ...(tried.length === 0 ? [] : ['', '  What to try:', ...tried]),
  ];
}
