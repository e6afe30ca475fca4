/** The command line's verdict and rows, in the shape of the metrics page. */
import { cellText } from '../../common/text/escape';
import { shortened } from '../../common/text/shorten';
import type {
  LoadColumn,
  LoadFigure,
  LoadRank,
  MetricsRead,
  ResourceFigures,
} from '../../protocol/metrics';
import { MAX_SHOWN_FINDINGS, type Finding, type FindingKind } from '../../reports/metrics/findings';
import type { MetricsReport } from '../../reports/metrics/report';
import { allBytes, type ResourceRow } from '../../reports/metrics/resourceRows';
import {
  adviceTexts,
  CELLS,
  coverageText,
  isAbout,
  noteTexts,
  totalText,
} from '../../reports/metrics/summaryText';
import { harmOf, THRESHOLDS } from '../../reports/metrics/thresholds';

const clean = (text: string): string => shortened(cellText(text));

export const pageNotes = (report: MetricsReport): string[] => noteTexts(report).map(clean);

export function pageVerdict(report: MetricsReport): Omit<MetricsRead, 'tables' | 'notes' | 'text'> {
  const { verdict, resources } = report;
  const first = verdict.findings.slice(0, MAX_SHOWN_FINDINGS);
  const more = verdict.findings.slice(MAX_SHOWN_FINDINGS);
  const advised = first.map((finding) => ({ ...finding, advice: finding.advice.slice(1) }));
  const sentences = (findings: readonly Finding[]): string[] =>
    findings.map(({ sentence }) => clean(sentence));
  return {
    headline: clean(verdict.headline),
    coverage: clean(coverageText(report)),
    total: first.length === 0 ? totalText(resources) : null,
    first: { sentences: sentences(first), advice: adviceTexts(first, false).map(clean) },
    more: {
      sentences: sentences(more),
      advice: adviceTexts([...advised, ...more], true).map(clean),
    },
    rank: rankFor(first[0], resources),
    resources: resources.map((row) => figuresOf(row, first)),
  };
}

const ABOUT_ETCD: ReadonlySet<FindingKind> = new Set<FindingKind>([
  'spiral',
  'scan',
  'overread',
  'etcdLoad',
  'watchReads',
  'fallbacks',
]);

function rankFor(finding: Finding | undefined, rows: readonly ResourceRow[]): LoadRank {
  if (finding === undefined || finding.kind === 'initialEvents') return 'sent';
  if (ABOUT_ETCD.has(finding.kind)) return 'keys';
  const row = rows.find((each) => isAbout(finding, each));
  const isSlow =
    harmOf(row?.seconds, THRESHOLDS.seconds) > harmOf(row?.bytesSent, THRESHOLDS.bytes);
  return isSlow ? 'time' : 'sent';
}

/** A scrape may hold any text as a name, and a query would take `/x` for a key prefix. */
const RESOURCE_NAME = /^[a-z0-9][a-z0-9.-]{0,316}$/;

function figuresOf(row: ResourceRow, findings: readonly Finding[]): ResourceFigures {
  const { server, resource } = row;
  const figure = (column: LoadColumn, value: number | undefined): LoadFigure => ({
    text: CELLS[column](row),
    value: value ?? null,
  });
  return {
    name: clean(server === '' ? resource : `${resource} of ${server}`),
    resource: RESOURCE_NAME.test(resource) ? resource : null,
    matters: findings.some((finding) => isAbout(finding, row)),
    stored: row.stored ?? null,
    figures: {
      lists: figure('lists', row.lists),
      sent: figure('sent', allBytes(row)),
      time: figure('time', row.seconds),
      rejected: figure('rejected', row.rejected),
      initialEvents: figure('initialEvents', row.initialEvents),
      scanned: figure('scanned', row.scanned),
      keys: figure('keys', row.fetched),
    },
  };
}
