/** The requests for each resource, as the evidence of a finding that is not about lists. */
import { sum } from '#common/collections/sum';
import { perSecondText, shareText } from '#common/text/figures';
import { compactCount } from '#common/text/numbers';
import { shortened } from '#common/text/shorten';
import { duration } from '#common/text/time';
import { openWatchesOf } from '#engine/scrape/requests/openWatches';
import type { MetricsRead, ResourceItem } from '#protocol/reports/metrics';
import type { Table } from '#protocol/reports/report';
import { groupsOf } from '#diagnosis/questions/traffic/groups';
import type { CountedRow, Traffic, TrafficKind } from '#diagnosis/questions/model';
import { countOf, meanMs } from '#diagnosis/questions/traffic/rows';
import {
  measured,
  numberColumn,
  tableOf,
  textColumn,
  type ColumnOf,
} from '#protocol/reportLayout/table';
import { targetOf } from '../findings/describeTime';
import type {
  Context,
  MetricsFinding,
  MetricsFindingKind,
  RequestRow,
  UnnamedTarget,
} from '../model';
import type { MetricsReport } from '../reportModel';

const allRequests = (row: RequestRow): number =>
  sum([row.lists, row.gets, row.writes, row.watches].map((count) => count ?? 0));

export const isError = ({ status }: Pick<CountedRow, 'status'>): boolean =>
  status >= 500 || [401, 403, 429].includes(status);

export function countRequests(
  traffic: readonly Traffic[],
  { server, servers, reasons, times }: Context,
): RequestRow[] {
  const openOf = openWatchesOf(servers);
  const byTarget = groupsOf(traffic, (each) => JSON.stringify(targetOf(each)));
  const counted = byTarget.map((own) => {
    const target = targetOf(own[0]);
    const errors = countOf(own.flatMap(({ rows }) => rows).filter(isError));

    // Without a resource, we cannot tell a list from a get or a write either.
    if (target.unnamed === 'unknown') return { server, ...target, errors, listErrors: 0 };

    const rowsOf = (...kinds: TrafficKind[]) =>
      own.flatMap(({ kind, rows }) => (kinds.includes(kind) ? rows : []));
    const mean = meanMs(rowsOf('get', 'write'));
    const shares = times.filter((each) => own.some((one) => each.traffic[0] === one));
    return {
      server,
      ...target,
      lists: countOf(rowsOf('list')),
      gets: countOf(rowsOf('get')),
      writes: countOf(rowsOf('write')),
      watches: countOf(rowsOf('watch')),
      openWatches: openOf(target.resource),
      errors,
      listErrors: countOf(rowsOf('list').filter(isError)),
      meanMs: Number.isNaN(mean) ? undefined : mean,
      timeShare: times.length === 0 ? undefined : sum(shares.map(({ share }) => share)),
    };
  });

  // The counters of requests miss what the server passes on to an aggregated API.
  const passedOn = reasons
    .filter(({ stated }) => stated.reason.fault === 'aggregatedApi')
    .filter(({ stated }) => !traffic.some(({ rows }) => rows.some((row) => row.stated === stated)))
    .map(({ stated: { name }, count }): RequestRow => ({
      server,
      resource: name,
      ...(name === '' && { unnamed: 'aggregatedApi' }),
      isPassedOn: true,
      errors: count,
      listErrors: 0,
    }));
  return [...counted, ...passedOn];
}

function isAbout({ resource, program, unnamed }: MetricsFinding, row: RequestRow): boolean {
  if (row.resource === '') return row.unnamed === unnamed;
  return row.resource === resource || row.resource === program;
}

/** Whether the figures of a card name a row's resource. */
export const isNamed = (
  { resource, server }: Pick<RequestRow, 'resource' | 'server'>,
  findings: readonly MetricsFinding[],
): boolean => findings.some((one) => one.server === server && one.named?.includes(resource));

const UNNAMED_ROWS: Readonly<Record<UnnamedTarget, string>> = {
  path: '(discovery and other paths)',
  aggregatedApi: '(unknown aggregated API)',
  unknown: '(resource unknown)',
};

const countText = (count: number): string =>
  Number.isInteger(count) ? compactCount(count) : perSecondText(count);

const FIGURES = [
  ['lists', 'Lists', countText],
  ['gets', 'Gets', countText],
  ['writes', 'Writes', countText],
  ['watches', 'Watches', countText],
  ['errors', 'Errors', countText],
  ['meanMs', 'Latency', duration],
  ['timeShare', 'Time share', (share: number) => shareText(share, 1)],
] as const;

type Figure = (typeof FIGURES)[number][0];

/** The figure that shows a kind of finding. Kinds without one are about lists. */
export const PROOFS: Partial<Record<MetricsFindingKind, Figure>> = {
  gets: 'gets',
  writes: 'writes',
  watches: 'watches',
  failed: 'errors',
  refused: 'errors',
  rejected: 'errors',
  webhook: 'meanMs',
  etcd: 'timeShare',
  apiServer: 'timeShare',
};

/** Picks the column that proves the first finding. Undefined if that is about lists, or these rows cannot show it. */
export function chooseFigure(
  rows: readonly RequestRow[],
  [finding]: readonly MetricsFinding[],
): Figure | undefined {
  if (finding === undefined) return undefined;

  const own = rows.filter((row) => isAbout(finding, row));
  const total = (name: Figure | 'listErrors'): number => sum(own.map((row) => row[name] ?? 0));
  const figure = PROOFS[finding.kind];
  if (figure === 'meanMs' || figure === 'timeShare') {
    // With this many errors, their count shows the trouble better than a time does.
    if (total('errors') > total('writes') / 2) return 'errors';
    return rows.some((row) => row[figure] !== undefined) ? figure : undefined;
  }

  // The table of lists has a column for their rejections.
  if (finding.kind === 'rejected' && total('listErrors') >= total('errors') / 2) return undefined;
  return figure && total(figure) > 0 ? figure : undefined;
}

/** The figure that the first table is ranked by; undefined if that is the table of lists. */
export function firstFigure({
  requestRows: rows,
  verdict,
  excerpt,
}: MetricsReport): Figure | undefined {
  const most = (name: Figure): number => Math.max(0, ...rows.map((row) => row[name] ?? 0));
  const kinds = ['lists', 'gets', 'writes', 'watches'] as const;
  const commonest = excerpt && kinds.toSorted((a, b) => most(b) - most(a))[0];
  return chooseFigure(rows, verdict.findings) ?? commonest;
}

export const requestRanking = (figure: Figure): MetricsRead['ranking'] => ({
  columns: FIGURES.map((_, i) => i + 1),
  suggested: FIGURES.findIndex(([name]) => name === figure) + 1,
});

/** The column of open watches, or none if the input lacks their gauge. */
export function openWatchesColumn<Row extends Pick<RequestRow, 'openWatches'>>(
  rows: readonly Row[],
): ColumnOf<Row>[] {
  if (rows.every(({ openWatches }) => openWatches === undefined)) return [];
  return [numberColumn('Open watches', ({ openWatches }) => measured(openWatches, compactCount))];
}

export function requestTable(
  rows: readonly RequestRow[],
  figure: Figure,
  findings: readonly MetricsFinding[],
  top: number,
): Table<ResourceItem> {
  const standsOut = (row: RequestRow): boolean =>
    findings.some((one) => isAbout(one, row) && one.server === row.server);
  const isRanking = findings.length === 0;
  const weight = (row: RequestRow): number => (isRanking ? allRequests(row) : (row[figure] ?? -1));
  const shown = rows
    .toSorted((a, b) => weight(b) - weight(a))
    .filter((row, i) => i < top || standsOut(row) || isNamed(row, findings));
  return tableOf(shown, {
    title: 'Requests',
    more: isRanking ? rows.length - shown.length : 0,
    columns: [
      textColumn('Resource', ({ resource, unnamed, server }) =>
        shortened(`${unnamed ? UNNAMED_ROWS[unnamed] : resource}${server && ` of ${server}`}`),
      ),
      ...FIGURES.map(([name, header, format]) =>
        numberColumn<RequestRow>(header, (row) =>
          measured(name === 'errors' && row.lacksStatus ? undefined : row[name], format),
        ),
      ),
      ...openWatchesColumn(rows),
    ],
    item: (row) => ({ resource: null, standsOut: standsOut(row), stored: null }),
  });
}
