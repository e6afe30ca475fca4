/** What the terminal and the page say about scrapes. */
import { counted } from '#common/text/numbers';
import { elideMiddle } from '#common/text/shorten';
import { LINE_WIDTH } from '#common/text/wrapText';
import type { MetricsDescription } from '#protocol/reports/metrics';
import { newerServerText } from '#explain/facts/newerServer';
import { counterTables } from './counterTables';
import { MAX_SHOWN_FINDINGS } from '../findings/findings';
import { memberTable } from '../findings/memberFindings';
import { periodText } from '../period';
import { chooseFigure, firstFigure, requestTable } from './requestTable';
import { resourceTable } from './resourceTable';
import type { MetricsReport } from '../reportModel';

export interface DescribeOptions {
  /** Resources to show. By default, those that a finding names, or all if it is verbose. */
  readonly top?: number | undefined;
  /** Shows all findings, and the counters of the storage layer. */
  readonly isVerbose?: boolean;
}

export function describeMetrics(
  report: MetricsReport,
  options: DescribeOptions = {},
): MetricsDescription {
  const { isVerbose = false, top = isVerbose ? Infinity : undefined } = options;
  const { headline, findings, notes } = report.verdict;
  const shown = isVerbose ? findings : findings.slice(0, MAX_SHOWN_FINDINGS);
  const more = findings.length - shown.length;
  const isQuiet = findings.length === 0;
  const { coverage, newerServer } = describeServers(report);
  return {
    health: report.health,
    verdict: [headline, ...(isQuiet ? coverage : [])].map(shortenNames),
    findings: shown.map((finding) => {
      const { severity, title, when, basis, nextStep, sentence, evidence = [], advice } = finding;
      const [summary = '', ...lines] = [sentence, ...evidence].map(shortenNames);
      return {
        severity,
        title: shortenNames(title),
        when,
        basis,
        figures: finding.figures.map(shortenNames),
        nextStep: shortenNames(nextStep),
        summary,
        evidence: lines,
        advice: advice.map((text) => ({ text: shortenNames(text) })),
      };
    }),
    blindSpots: isQuiet ? [] : report.blindSpots.concat(newerServer).map(shortenNames),
    tables: chooseTables(report, top, isVerbose),
    notes: [
      ...(more > 0 ? [`${counted(more, 'more finding')} (--verbose).`] : []),
      ...(isQuiet ? [] : coverage),
      ...notes,
    ].map(shortenNames),
  };
}

/** Sentences on which servers and period the report covers, and on a release that is newer than we know. */
export function describeServers(
  report: MetricsReport,
): Record<'coverage' | 'newerServer', string[]> {
  const { servers, excerpt } = report;
  const newerServer = newerServerText(servers.map(({ version }) => version));
  return {
    coverage: servers.length > 0 && !excerpt ? [coverageText(report)] : [],
    newerServer: newerServer === undefined ? [] : [newerServer],
  };
}

const FIRST_REQUEST_ROWS = 3;
/** Without a finding, the table is the answer. */
const RANKED_REQUEST_ROWS = 10;

/** Picks a report's tables. The first shows the first finding, unless the user asks for a number of lists. */
function chooseTables(
  report: MetricsReport,
  top: number | undefined,
  isVerbose: boolean,
): MetricsDescription['tables'] {
  const { requestRows: rows, verdict } = report;
  const members = report.members ? [memberTable(report.members)] : [];
  if (members[0] && report.servers.length === 0) return [members[0]];

  const figure = firstFigure(report);
  const lists = resourceTable(report, top);
  const counters = [...members, ...(isVerbose ? counterTables(report) : [])];
  if (figure === undefined || (top !== undefined && !isVerbose && !report.excerpt)) {
    return [lists, ...counters];
  }

  const first = verdict.findings.slice(0, MAX_SHOWN_FINDINGS);
  const length = first.length > 0 ? FIRST_REQUEST_ROWS : RANKED_REQUEST_ROWS;
  const requests = requestTable(rows, figure, first, top ?? length);
  if (report.excerpt) {
    return [report.excerpt === 'rate' ? { ...requests, title: 'Requests a second' } : requests];
  }

  const isAboutLists = first.some((finding) => chooseFigure(rows, [finding]) === undefined);
  return isVerbose || isAboutLists ? [requests, lists, ...counters] : [requests, ...members];
}

/** Shortens each word that would not fit on an indented line. A name in a scrape may have any length. */
const shortenNames = (text: string): string =>
  text.replace(/\S+/g, (word) => elideMiddle(word, LINE_WIDTH - 10));

const DIALECTS = { resource: '1.33 or older', group: '1.34 to 1.36', storage: '1.37 or newer' };

/** Names the scraped servers, such as `2 API servers, read from a.txt (v1.34.3), b.txt (v1.34.3)`. */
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

function coverageText({ servers, span, period }: MetricsReport): string {
  const length = period === undefined ? '' : ` in ${periodText(period)}`;
  const when = span === 'total' ? 'since server start' : 'between the two scrapes';
  return `${serversText(servers, MAX_NAMED_SERVERS)}. Counted${length} ${when}.`;
}
