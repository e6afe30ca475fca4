/** A report as plain text, for a terminal and for a document. */
import { counted } from '../../common/text/numbers';
import { alignTable } from '../../common/text/table';
import { wrapText } from '../../common/text/wrapText';
import { figureText, secondsText, shareText } from '../../common/text/figures';
import type { MetricsReport } from './report';
import { reportTables, type ReportTable, type TableRow } from './reportTables';

export interface TextStyle {
  /** Escapes text of a scrape, which is untrusted. */
  readonly clean: (text: string) => string;
  readonly bold: (text: string) => string;
}

export function reportText(report: MetricsReport, style: TextStyle): string {
  const tables = reportTables(report, style.clean);
  const lines = [
    ...headLines(report, style.clean),
    ...tables.flatMap((table) => ['', ...tableLines(table, style)]),
  ];
  return `${lines.join('\n')}\n`;
}

const DIALECTS = { resource: '1.33 or older', group: '1.34 to 1.36', storage: '1.37 or newer' };

/** The servers and the time span. */
export function headLines(
  { servers, span, seconds, slowest }: MetricsReport,
  clean: TextStyle['clean'],
): string[] {
  const named = servers.map(({ name, version, dialect }) => {
    const said = version === '' && dialect !== undefined ? DIALECTS[dialect] : version;
    return said === '' ? clean(name) : `${clean(name)} (${clean(said)})`;
  });
  const count = counted(servers.length, 'API server');
  const between =
    seconds === undefined
      ? 'Counted between the two scrapes (interval unknown)'
      : `Counted in ${secondsText(seconds)} between the two scrapes`;
  const when = span === 'total' ? 'Counted since server start' : between;
  return [`${count}: ${named.join(', ')}`, when, ...slowestLine(slowest, clean)];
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
