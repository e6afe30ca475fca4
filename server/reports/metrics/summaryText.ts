/** The verdict of a report and the rows that prove it, for a terminal. */
import { figureText, secondsText } from '../../common/text/figures';
import { bytesText, compactCount, counted } from '../../common/text/numbers';
import { elideMiddle } from '../../common/text/shorten';
import { alignTable, columnWidths } from '../../common/text/table';
import { LINE_WIDTH, wrapText } from '../../common/text/wrapText';
import { added, type Sum } from '../../metrics/scrape/listCounts';
import { MAX_SHOWN_FINDINGS, type Finding } from './findings';
import { periodText } from './period';
import type { MetricsReport } from './report';
import { allBytes, type ResourceRow } from './resourceRows';

export interface TextStyle {
  /** Escapes text of a scrape, which is untrusted. */
  readonly clean: (text: string) => string;
  readonly bold: (text: string) => string;
}

export interface SummaryOptions {
  /** Rows to show; undefined for those that a finding names. */
  readonly rows?: number | undefined;
  /** All findings, with all of their advice. */
  readonly verbose?: boolean;
}

export function summaryLines(
  report: MetricsReport,
  { clean, bold }: TextStyle,
  { rows, verbose = false }: SummaryOptions = {},
): string[] {
  const { headline, findings } = report.verdict;
  const shown = verbose ? findings : findings.slice(0, MAX_SHOWN_FINDINGS);
  const wrap = (text: string, first = '', others = first): string[] =>
    wrapText(clean(text).replace(/\S+/g, fitWord), first, others);
  const named = report.resources.filter((row) => shown.some((one) => isAbout(one, row)));
  const listed = rows === undefined ? named : report.resources.slice(0, rows);
  const more = findings.length - shown.length;
  const advice = adviceTexts(shown, verbose).flatMap((text) => wrap(text, '- ', '  '));
  const parts = [
    [...wrap(headline).map(bold), ...wrap(coverageText(report))],
    [
      ...shown.flatMap(({ sentence }, i) => wrap(sentence, `${i + 1}. `, '   ')),
      ...(more > 0 ? [`… ${counted(more, 'more finding')} (--verbose)`] : []),
    ],
    listed.length === 0 ? wrap(totalText(report.resources)) : tableLines(report, listed, clean),
    advice.length === 0 ? [] : [bold('What to try'), ...advice],
    noteTexts(report).flatMap((note) => wrap(note)),
  ];
  return parts.filter((part) => part.length > 0).flatMap((part, i) => (i ? ['', ...part] : part));
}

/** Leaves room for the indentation. */
const fitWord = (word: string): string => elideMiddle(word, LINE_WIDTH - 10);

const WHO = 'Metrics do not name clients. "etcd-list audit" finds them in an audit log.';

export const noteTexts = ({ verdict }: MetricsReport): string[] => [
  ...verdict.notes,
  ...(verdict.findings.length === 0 ? [] : [WHO]),
];

export const isAbout = (finding: Finding, row: ResourceRow): boolean =>
  finding.resource === row.resource && finding.server === row.server;

const DIALECTS = { resource: '1.33 or older', group: '1.34 to 1.36', storage: '1.37 or newer' };

/** `2 API servers, read from a.txt (v1.34.3), b.txt (v1.34.3)`. Not escaped. */
function serversText(servers: MetricsReport['servers'], most: number): string {
  const named = servers.slice(0, most).map(({ name, version, dialect }) => {
    const said = version === '' && dialect !== undefined ? DIALECTS[dialect] : version;
    return said === '' ? name : `${name} (${said})`;
  });
  const all = [...named, ...(servers.length > most ? ['…'] : [])];
  const link = servers.every(({ isInstance }) => isInstance) ? ':' : ', read from';
  return `${counted(servers.length, 'API server')}${link} ${all.join(', ')}`;
}

const MAX_NAMED_SERVERS = 5;

export function coverageText({ servers, span, period }: MetricsReport): string {
  const length = period === undefined ? '' : ` in ${periodText(period)}`;
  const when = span === 'total' ? 'since server start' : 'between the two scrapes';
  return `${serversText(servers, MAX_NAMED_SERVERS)}. Counted${length} ${when}.`;
}

/** For a report without rows to show. */
export function totalText(rows: readonly ResourceRow[]): string {
  if (rows.length === 0) return 'No list of a client was counted.';
  const sum = (of: (row: ResourceRow) => Sum): Sum =>
    rows.reduce<Sum>((total, row) => added(total, of(row)), undefined);
  const said = (value: Sum, text: (known: number) => string): string[] =>
    value === undefined ? [] : [text(value)];
  const [lists, bytes, seconds] = [
    sum((r) => r.lists),
    sum((r) => r.bytesSent),
    sum((r) => r.seconds),
  ];
  const [rejected, fetched] = [sum((r) => r.rejected), sum((r) => r.fetched)];
  const about = rows.some((row) => row.isFetchedEstimated) ? 'about ' : '';
  const figures = [
    ...said(lists, (count) => counted(count, 'list')),
    ...said(bytes, (count) => `${bytesText(count)} sent`),
    ...said(seconds, secondsText),
    ...said(rejected, (count) => `${figureText(count)} rejected`),
    ...said(fetched, (count) => `${about}${counted(count, 'key')} from etcd`),
  ];
  const ofLists =
    figures.length === 0 ? 'The cost of lists is unknown.' : `All clients: ${figures.join(', ')}.`;
  const events = sum((r) => r.initialEvents);
  if (!events) return ofLists;
  const watchBytes = sum((r) => (r.initialEvents ? r.initialBytes : undefined));
  const size = watchBytes === undefined ? 'size unknown' : `about ${bytesText(watchBytes)}`;
  return `${ofLists} Besides, watches began with ${counted(events, 'event')} (${size}).`;
}

const count = (value: Sum): string => figureText(value, compactCount);

export const CELLS = {
  lists: (row) => count(row.lists),
  sent: (row) => `${row.initialBytes ? '~' : ''}${figureText(allBytes(row), bytesText)}`,
  time: ({ seconds }) => ((seconds ?? 0) < 1000 ? secondsText(seconds) : `${count(seconds)} s`),
  rejected: (row) => count(row.rejected),
  initialEvents: (row) => count(row.initialEvents),
  scanned: (row) => count(row.scanned),
  keys: (row) => `${row.isFetchedEstimated ? '~' : ''}${count(row.fetched)}`,
} satisfies Record<string, (row: ResourceRow) => string>;

const COLUMNS = [
  ['LISTS', CELLS.lists],
  ['SENT', CELLS.sent],
  ['TIME', CELLS.time],
  ['REJECTED', CELLS.rejected],
  ['INIT EVENTS', CELLS.initialEvents],
  ['SCANNED', CELLS.scanned],
  ['FROM ETCD', CELLS.keys],
] as const;

const GAP = 2;

/** A server's name has its own line, since a column would not fit. */
function tableLines(
  { resources }: MetricsReport,
  rows: readonly ResourceRow[],
  clean: TextStyle['clean'],
): string[] {
  const servers = [...new Set(rows.map(({ server }) => server))];
  const grouped = servers.flatMap((name) => rows.filter(({ server }) => server === name));
  const figures = [
    COLUMNS.map(([header]) => header),
    ...grouped.map((row) => COLUMNS.map(([, cell]) => cell(row))),
  ];
  const room = columnWidths(figures).reduce((left, width) => left - width - GAP, LINE_WIDTH);
  const names = ['RESOURCE', ...grouped.map(({ resource }) => elideMiddle(clean(resource), room))];
  const [head = '', ...lines] = alignTable(
    figures.map((cells, i) => [names[i] ?? '', ...cells]),
    { isRight: (column) => column > 0, gap: GAP },
  );
  const body = grouped.flatMap(({ server }, i) => {
    const isFirst = server !== '' && server !== grouped[i - 1]?.server;
    return [...(isFirst ? [`${elideMiddle(clean(server), LINE_WIDTH - 1)}:`] : []), lines[i] ?? ''];
  });
  const left = resources.length - rows.length;
  return [head, ...body, ...(left > 0 ? [`… ${counted(left, 'more resource')} (--top)`] : [])];
}

/** Each advice appears once, after the numbers of its findings. */
export function adviceTexts(findings: readonly Finding[], verbose: boolean): string[] {
  const numbers = new Map<string, number[]>();
  for (const [i, { advice }] of findings.entries()) {
    for (const text of verbose ? advice : advice.slice(0, 1)) {
      const known = numbers.get(text) ?? [];
      known.push(i + 1);
      numbers.set(text, known);
    }
  }
  return [...numbers].map(([text, of]) =>
    findings.length === 1 ? text : `(${of.join(', ')}) ${text}`,
  );
}
