/** What the lists of each resource cost. */
import { workText } from '#common/text/figures';
import { bytesText, compactCount } from '#common/text/numbers';
import { shortened } from '#common/text/shorten';
import type { MetricsRead, ResourceItem } from '#protocol/reports/metrics';
import type { Table } from '#protocol/reports/report';
import { MS_PER } from '#explain/cost/workPrices';
import {
  estimated,
  measured,
  numberColumn,
  tableOf,
  textColumn,
  type ColumnOf,
} from '#protocol/reportLayout/table';
import { MAX_SHOWN_FINDINGS } from '../findings/findings';
import { firstFigure, isNamed, openWatchesColumn, requestRanking } from './requestTable';
import { allBytes, isUsed, type ResourceRow } from '../lists/resourceRows';
import type { MetricsFinding, MetricsFindingKind } from '../model';
import type { MetricsReport } from '../reportModel';

const resourceRowName = ({ resource, server }: Pick<ResourceRow, 'resource' | 'server'>): string =>
  server === '' ? resource : `${resource} of ${server}`;

const timeText = (seconds: number): string =>
  seconds < 1000 ? workText(seconds) : `${compactCount(seconds)} s`;

const SENT = numberColumn<ResourceRow>('Sent', (row) =>
  (row.initialBytes ? estimated : measured)(allBytes(row), bytesText),
);
const TIME = numberColumn<ResourceRow>('Time', ({ seconds }) => measured(seconds, timeText));
const FROM_ETCD = numberColumn<ResourceRow>('From etcd', (row) =>
  (row.isFetchedEstimated ? estimated : measured)(row.fetched, compactCount),
);

const COLUMNS: readonly ColumnOf<ResourceRow>[] = [
  textColumn('Resource', (row) => shortened(resourceRowName(row))),
  numberColumn('Lists', ({ lists }) => measured(lists, compactCount)),
  SENT,
  TIME,
  numberColumn('Rejected', ({ rejected }) => measured(rejected, compactCount)),
  numberColumn('Init events', ({ initialEvents }) => measured(initialEvents, compactCount)),
  numberColumn('Scanned', ({ scanned }) => measured(scanned, compactCount)),
  FROM_ETCD,
];

/** Only such a name can open a query: a scrape may have any text, and `/x` would be a key prefix. */
const RESOURCE_NAME = /^[a-z0-9][a-z0-9.-]{0,316}$/;

const isAbout = (finding: MetricsFinding, row: ResourceRow): boolean =>
  finding.resource === row.resource && finding.server === row.server;

/** The table of list costs by resource. Without `top`, it has only the listed resources that the first findings name. */
export function resourceTable(
  { resources, verdict }: MetricsReport,
  top: number | undefined,
): Table<ResourceItem> {
  const first = verdict.findings.slice(0, MAX_SHOWN_FINDINGS);
  const standsOut = (row: ResourceRow): boolean => first.some((one) => isAbout(one, row));
  const isShown = (row: ResourceRow): boolean => standsOut(row) || isNamed(row, first);
  const rows =
    top === undefined ? resources.filter(isShown).filter(isUsed) : resources.slice(0, top);
  return tableOf(rows, {
    title: 'Resources',
    columns: [...COLUMNS, ...openWatchesColumn(resources)],
    more: resources.length - rows.length,
    item: (row) => ({
      resource: RESOURCE_NAME.test(row.resource) ? row.resource : null,
      standsOut: standsOut(row),
      stored: row.stored ?? null,
    }),
  });
}

const ABOUT_ETCD: ReadonlySet<MetricsFindingKind> = new Set<MetricsFindingKind>([
  'spiral',
  'scan',
  'overread',
  'etcdLoad',
  'watchReads',
  'fallbacks',
]);

export function rankingOf(report: MetricsReport): MetricsRead['ranking'] {
  if (report.members && report.servers.length === 0) return { columns: [1, 2, 3, 4], suggested: 1 };

  const figure = firstFigure(report);
  if (figure !== undefined) return requestRanking(figure);

  return {
    columns: [SENT, TIME, FROM_ETCD].map((column) => COLUMNS.indexOf(column)),
    suggested: COLUMNS.indexOf(columnOfFirstFinding(report)),
  };
}

function columnOfFirstFinding({ verdict, resources }: MetricsReport): ColumnOf<ResourceRow> {
  const [finding] = verdict.findings;
  if (finding === undefined || finding.kind === 'initialEvents') return SENT;
  if (ABOUT_ETCD.has(finding.kind)) return FROM_ETCD;

  const row = resources.find((each) => isAbout(finding, each));

  // Rank by time if the lists took over twice as long as sending their bytes explains.
  const isSlow = 1000 * (row?.seconds ?? 0) > 2 * (row?.bytesSent ?? 0) * MS_PER.byte;
  return isSlow ? TIME : SENT;
}
