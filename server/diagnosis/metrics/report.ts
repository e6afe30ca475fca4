/** The report on scrapes, in display order. */
import { ScrapeError } from '#engine/scrape/errors';
import { membersOf } from '#engine/scrape/storage/etcdMetrics';
import { RATE_SECONDS } from '#engine/scrape/read/queryResult';
import type { Scrape, ServerScrape } from '#engine/scrape/model';
import type { RequestSample } from '#engine/scrape/live/requestsInFlight';
import type { ServerHealth } from '#engine/scrape/live/serverHealth';
import { serversOf } from '#engine/scrape/servers';
import { increases, uptime } from '#engine/scrape/increases';
import { openWatchesOf } from '#engine/scrape/requests/openWatches';
import { presentRoles, resourceLoads } from '#engine/scrape/requests/resourceLoads';
import { counted } from '#common/text/numbers';
import { quietVerdict, statusOf } from '#diagnosis/questions/verdict';
import { findScrapeBlindSpots, skippedLines, unknownReadiness } from './blindSpots';
import { checkReadiness, judgeWithoutCounters, withLiveFindings } from './findings/liveFindings';
import { findingsOf, headlineOf } from './findings/findings';
import { factsOf } from './lists/typicalReads';
import { asExcerpt, withMembers } from './partialInputs';
import { periodOf } from './period';
import { byName, descending, rankResourceRows, resourceCosts } from './lists/resourceRows';
import type { MetricsSort } from './sorts';
import { verdictNotes } from './lists/verdictNotes';
import { costsAmong } from './lists/costs';
import { newerServerText } from '#explain/facts/newerServer';
import { cacheVerdict, ratio, type EtcdListVerdict } from './lists/verdict';
import { cacheVerdictText, judgeEtcdLists } from './lists/verdictText';
import type { ServerGroup } from './model';
import type { EtcdRow, CacheRow, MetricsReport } from './reportModel';

export interface MetricsReportOptions {
  /** Undefined: resources by harm, and the etcd table by `fetched`. */
  readonly sort: MetricsSort | undefined;
  /** One row for each resource and server, instead of each resource. */
  readonly byServer: boolean;
  /** Most rows of each table; undefined for all. */
  readonly top: number | undefined;
  /** Seconds between the scrapes, if the user gives them. */
  readonly seconds: number | undefined;
  /** Another API server answered in between. */
  readonly isBalanced?: boolean;
  /** Samples of the requests in flight between the scrapes, on all servers. */
  readonly sample?: RequestSample | undefined;
  /** Set only for a live server. */
  readonly health?: ServerHealth;
  /** The whole `usage` command for this cluster. */
  readonly usageCommand?: string | undefined;
}

/**
 * Reports the load and the faults between older and newer scrapes. Without `older` and a range,
 * reports all since the servers started. Throws `ScrapeError`.
 */
export function metricsReport(
  newer: readonly Scrape[],
  older: readonly Scrape[],
  options: MetricsReportOptions,
): MetricsReport {
  const { health, sample } = options;
  if (health === undefined || (health.whyIncomplete === undefined && newer.length > 0)) {
    return reportOnInput(newer, older, options);
  }

  // The first scrapes still give figures, but these are not about the time that was watched.
  const figures = reportOnCounters(newer, [], { ...options, sample: undefined });
  const resources = figures.resources.map((row) => ({ ...row, standsOut: false }));
  return { ...figures, resources, requestRows: [], ...judgeWithoutCounters(health, sample) };
}

function reportOnInput(
  newer: readonly Scrape[],
  older: readonly Scrape[],
  options: MetricsReportOptions,
): MetricsReport {
  const guess = newer.find((scrape) => scrape.guess)?.guess;
  if ([...newer, ...older].some((scrape) => scrape.guess) && newer.length + older.length > 1) {
    throw new ScrapeError('the result of a query cannot be joined with others: give it alone');
  }

  const report = reportOnCounters(newer, older, options);
  const roles = presentRoles(report.servers);
  const isExcerpt =
    report.servers.length > 0 && [...roles].every((role) => /^(?:api|other)Requests$/.test(role));
  const ofEtcd = ({ members = [] }: Scrape): readonly ServerScrape[] => members;
  const before = baselineOf(newer, older).flatMap(ofEtcd);
  const members = membersOf(newer.flatMap(ofEtcd), before, options.seconds);
  const skipped = skippedLines([...newer, ...older]);
  return withMembers(isExcerpt ? asExcerpt(report, guess, skipped) : report, members, skipped);
}

function reportOnCounters(
  newer: readonly Scrape[],
  older: readonly Scrape[],
  options: MetricsReportOptions,
): MetricsReport {
  const now = serversOf(newer);
  const before = serversOf(baselineOf(newer, older));
  const isBetween = before.servers.length > 0;
  const span = isBetween
    ? increases(before.servers, now.servers, options.seconds)
    : sinceStart(now.servers);
  const { servers, roughSeconds: lengths } = span;
  const { kind, scale } = newer[0]?.guess ?? {};
  const seconds = kind === 'rate' ? RATE_SECONDS : span.seconds;
  const period = periodOf(servers, seconds, lengths);

  // `increases` returns a server unchanged if its counters fell.
  const unchanged = new Set(isBetween ? now.servers : []);
  const fell = new Set(servers.filter((server) => unchanged.has(server)));

  // A server that started before the older scrape is another one behind the same address.
  const olderAt = before.servers.reduce((at, one) => Math.min(at, seenAt(one)), Infinity);
  const restarted = new Set([...fell].filter(({ startedAt = -Infinity }) => startedAt > olderAt));
  const lengthOf = new Map(servers.map((one, i) => [one, lengths[i]]));
  const groupOf = (some: readonly ServerScrape[], server: string): ServerGroup => {
    const starts = some.flatMap((one) => (restarted.has(one) ? (one.startedAt ?? []) : []));
    const own = some.map((one) => lengthOf.get(one));
    return {
      servers: some,
      server,
      period: periodOf(some, some.every((one) => fell.has(one)) ? undefined : seconds, own),
      loads: resourceLoads(some),
      facts: factsOf(some),
      older: before.servers,
      restartedAt: starts.length === 0 ? undefined : 1000 * Math.max(...starts),
      sample: some.length === servers.length ? options.sample : undefined,
    };
  };

  const groups = options.byServer
    ? servers.map((one) => groupOf([one], one.name))
    : [groupOf(servers, '')];
  const { requests, timeSpent, minor, requestRows, ...ofCounters } = findingsOf(groups, scale);
  const findings = withLiveFindings(ofCounters.findings, options.health);
  const isQuiet = findings.length === 0;
  const roles = presentRoles(servers);
  const hasStatuses = roles.has('apiRequests') || roles.has('otherRequests');
  const checked = {
    what: counted(requests, 'request'),
    largest: [...timeSpent, ...minor].join(' '),
    health: hasStatuses ? ofCounters.health : [],
  };
  const isBalanced = options.isBalanced === true || fell.size > restarted.size;
  const blindSpots = [
    ...unknownReadiness(options.health),
    ...skippedLines([...newer, ...older]).map((sentence) => ({ sentence })),
    ...findScrapeBlindSpots(groups, period, isBalanced, options.usageCommand),
  ];
  const rows = groups.flatMap((group) => {
    const openOf = openWatchesOf(group.servers);
    return group.loads.map((load) => resourceCosts(load, group.server, openOf(load.resource)));
  });
  const newerServer = newerServerText(servers.map(({ version }) => version)) ?? '';
  const status = statusOf(findings.length, blindSpots, checked.health);
  return {
    status,
    health: [...checkReadiness(options.health), ...checked.health],
    blindSpots: blindSpots.map(({ sentence }) => sentence),
    verdict: {
      headline:
        `${isQuiet ? quietVerdict(checked, blindSpots) : headlineOf(findings)} ${newerServer}`.trimEnd(),
      allClear:
        status === 'healthy' ? `${quietVerdict(checked, [])} ${newerServer}`.trimEnd() : undefined,
      findings,
      timeSpent,
      notes: [...(isQuiet ? [] : [...timeSpent, ...minor]), ...verdictNotes(groups)],
    },
    resources: rankResourceRows(rows, findings, options.sort),
    requestRows,
    period,
    servers,
    span: isBetween ? 'between' : 'total',
    seconds,
    ...tablesOf(groups, options),
    notes: [...before.notes, ...now.notes, ...span.notes],
    kept: newer.reduce((sum, scrape) => sum + scrape.kept, 0),
    others: newer.reduce((sum, scrape) => sum + scrape.others, 0),
  };
}

function sinceStart(servers: readonly ServerScrape[]): ReturnType<typeof increases> {
  return { servers, seconds: undefined, roughSeconds: servers.map(uptime), notes: [] };
}

/** A time at which the server is known to have run, in seconds since 1970. */
const seenAt = (one: ServerScrape): number =>
  one.at === undefined ? (one.lastGcAt ?? one.startedAt ?? 0) : one.at / 1000;

/** The ranked tables of lists from etcd and from the watch cache, including the server's own reads. */
function tablesOf(
  groups: readonly ServerGroup[],
  { sort = 'fetched', top = Infinity }: MetricsReportOptions,
): Pick<MetricsReport, 'sort' | 'etcd' | 'cache' | 'left'> {
  const etcd = etcdRows(groups);
  const cache = groups.flatMap(cacheRows);
  return {
    sort,
    etcd: ranked(etcd, sort).slice(0, top),
    cache: cache.sort(byCost).slice(0, top),
    left: { etcd: Math.max(0, etcd.length - top), cache: Math.max(0, cache.length - top) },
  };
}

/** The older scrapes, or else the start of each Prometheus range, if all inputs have one. */
function baselineOf(newer: readonly Scrape[], older: readonly Scrape[]): readonly Scrape[] {
  const starts = newer.flatMap(({ start }) => start ?? []);
  return older.length === 0 && starts.length === newer.length ? starts : older;
}

function etcdRows(groups: readonly ServerGroup[]): EtcdRow[] {
  const found = groups.flatMap(({ server, loads, facts }) =>
    loads.flatMap(({ etcd, own }) => (etcd === undefined ? [] : [{ ...etcd, own, server, facts }])),
  );
  const costsOf = costsAmong(found.map(({ all }) => all));
  const clientCostsOf = costsAmong(found.map(({ clients }) => clients));
  return found.map(({ all, clients, own, server, facts }) => {
    const { isExpensive } = clientCostsOf(clients);
    return {
      ...all,
      server,
      clients,
      cacheChecks: own.checks,
      costs: { ...costsOf(all), isExpensive },
      ...judgeEtcdLists({ ...clients, version: facts.version }, own, isExpensive),
    };
  });
}

const cacheRows = ({ server, loads }: ServerGroup): CacheRow[] =>
  loads.flatMap(({ cache }) => {
    if (cache === undefined) return [];

    const { all, clients } = cache;
    const judged = { verdict: cacheVerdict(clients), words: cacheVerdictText(clients) };
    return [{ ...all, server, clients, ...judged }];
  });

/** These rows come last in a table that is sorted by a ratio, since their ratios say nothing. */
const LAST: Partial<Record<EtcdListVerdict, number>> = { little: 1, unknown: 2 };

function ranked(rows: readonly EtcdRow[], sort: MetricsSort): EtcdRow[] {
  const value = SORT_VALUES[sort];
  const isRatio = sort === 'fetched' || sort === 'evaluated';
  const group = ({ verdict }: EtcdRow): number => (isRatio ? (LAST[verdict] ?? 0) : 0);
  return [...rows].sort(
    (a, b) =>
      group(a) - group(b) ||
      descending(value(a), value(b)) ||
      descending(a.fetched, b.fetched) ||
      byName(a, b),
  );
}

const SORT_VALUES: Readonly<Record<MetricsSort, (row: EtcdRow) => number | undefined>> = {
  fetched: ({ clients }) => ratio(clients.fetched, clients.returned),
  evaluated: ({ clients }) => ratio(clients.evaluated, clients.returned),
  requests: (row) => row.requests,
  time: (row) => row.requestSeconds,
  bytes: (row) => row.fetchedBytes,
};

function byCost(a: CacheRow, b: CacheRow): number {
  return descending(a.fetched, b.fetched) || descending(a.lists, b.lists) || byName(a, b);
}
