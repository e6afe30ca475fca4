/** The report as JSON. Unknown values and ratios to zero are null. */
import type { ScrapedMember } from '#engine/scrape/storage/etcdMetrics';
import { describeServers } from './describeMetrics';
import type { ResourceRow } from '../lists/resourceRows';
import { ratio } from '../lists/verdict';
import type { CacheRow, EtcdRow, MetricsReport } from '../reportModel';

export const reportJson = (report: MetricsReport): string =>
  `${JSON.stringify(metricsDocument(report), null, 2)}\n`;

export type MetricsDocument = ReturnType<typeof metricsDocument>;

export function metricsDocument(report: MetricsReport) {
  const { servers, span, seconds, sort, etcd, cache, left, notes, kept, others } = report;
  const { status, blindSpots, verdict, period, health } = report;
  const { coverage, newerServer } = describeServers(report);
  return {
    status,
    health,
    blindSpots,
    verdict: {
      headline: verdict.headline,
      findings: verdict.findings.map(({ unnamed: _unnamed, named: _named, ...rest }) =>
        withServerIfAny(rest),
      ),
      notes: verdict.notes,
    },
    servers: servers.map(({ name, version, dialect, startedAt, at, lines }) => ({
      name,
      version: version === '' ? null : version,
      labels: dialect ?? null,
      startedAt: dateOf(startedAt === undefined ? undefined : startedAt * 1000),
      at: dateOf(at),
      lines: { first: lines[0], last: lines[1] },
    })),
    span,
    seconds: seconds ?? null,
    period: period === undefined ? null : { seconds: period.seconds, exact: period.isExact },
    sort,
    resources: report.resources.map(resourceJson),
    members: report.members?.map(memberJson),
    etcd: etcd.map((row) => etcdJson(row, seconds)),
    watchCache: cache.map((row) => cacheJson(row, seconds)),
    left: { etcd: left.etcd, watchCache: left.cache },
    samples: { kept, others },
    notes,
    footnotes: [...newerServer, ...coverage],
  };
}

function withServerIfAny<T extends { readonly server: string }>({ server, ...rest }: T) {
  return { ...(server === '' ? {} : { server }), ...rest };
}

const memberJson = ({ name, hasLeader, leaderChanges, delays }: ScrapedMember) => ({
  name,
  hasLeader: hasLeader ?? null,
  leaderChanges: known(leaderChanges),
  fsyncMs: known(delays.fsync?.meanMs),
  commitMs: known(delays.commit?.meanMs),
  peerMs: known(delays.peer?.meanMs),
});

function resourceJson(row: ResourceRow) {
  return withServerIfAny({
    server: row.server,
    resource: row.resource,
    ...figures(row, 'lists', 'bytesSent', 'seconds', 'rejected'),
    ...figures(row, 'initialEvents', 'initialBytes', 'scanned', 'fetched'),
    fetchedIsEstimate: row.isFetchedEstimated,
    ...figures(row, 'returned', 'etcdRequests', 'stored', 'openWatches'),
    standsOut: row.standsOut,
  });
}

/** Formats a time as ISO 8601. Null if it is missing or outside the calendar. */
function dateOf(ms: number | undefined): string | null {
  const date = new Date(ms ?? NaN);
  return Number.isNaN(date.getTime()) ? null : date.toISOString();
}

function etcdJson(row: EtcdRow, seconds: number | undefined) {
  const { server, resource, lists, fetched, evaluated, returned, requests } = row;
  const { costs, clients, verdict, words } = row;
  return withServerIfAny({
    server,
    resource,
    ...figures(row, 'lists', 'fetched', 'evaluated', 'returned'),
    fetchedPerReturned: known(ratio(fetched, returned)),
    evaluatedPerReturned: known(ratio(evaluated, returned)),
    requests: known(requests),
    requestsPerList: known(ratio(requests, lists)),
    ...figures(row, 'failedRequests', 'requestSeconds', 'listSeconds'),
    streamedLists: known(row.streamed),
    ...figures(row, 'decodeErrors', 'fetchedBytes'),
    cacheChecks: row.cacheChecks,
    clients: figures(clients, 'lists', 'fetched', 'evaluated', 'returned', 'requests'),
    timeRank: known(costs.time.rank),
    timeShare: known(costs.time.share),
    bytesRank: known(costs.bytes.rank),
    bytesShare: known(costs.bytes.share),
    expensive: costs.isExpensive,
    ...perSecond({ lists, fetched, requests }, seconds),
    verdict,
    meaning: words.meaning,
    advice: words.advice,
  });
}

function cacheJson(row: CacheRow, seconds: number | undefined) {
  const { server, resource, lists, fetched, returned, verdict, words } = row;
  return withServerIfAny({
    server,
    resource,
    ...figures(row, 'lists', 'fetched', 'returned'),
    fetchedPerReturned: known(ratio(fetched, returned)),
    indexedLists: known(row.indexed),
    consistentReads: known(row.consistent),
    consistentReadsToEtcd: known(row.fellBack),
    failedConsistentReads: known(row.failed),
    clients: figures(row.clients, 'lists', 'fetched', 'returned'),
    ...perSecond({ lists, fetched }, seconds),
    verdict,
    meaning: words.meaning,
    advice: words.advice,
  });
}

const known = (value: number | undefined): number | null =>
  value === undefined || !Number.isFinite(value) ? null : value;

/** The figures that have the same name in a row and in JSON. */
function figures<Name extends string>(row: Record<Name, number | undefined>, ...names: Name[]) {
  return Object.fromEntries(names.map((name) => [name, known(row[name])]));
}

function perSecond(counts: Record<string, number | undefined>, seconds: number | undefined) {
  if (seconds === undefined) return {};

  const rates = Object.entries(counts).map(
    ([name, count = NaN]) => [name, known(count / seconds)] as const,
  );
  return { perSecond: Object.fromEntries(rates) };
}
