/** The report on scrapes, in display order. */
import type { Note, Scrape, ServerScrape } from './model';
import { serversOf } from './servers';
import { increases } from './increases';
import { costsAmong, type Costs } from './costs';
import { cacheLists, etcdLists, type CacheLists, type EtcdLists } from './listCounts';
import { cacheVerdict, etcdVerdict, ratio, type CacheVerdict, type EtcdVerdict } from './verdict';
import { cacheVerdictText, etcdVerdictText, type VerdictText } from './verdictText';

export const SORTS = ['fetched', 'evaluated', 'requests', 'time', 'bytes'] as const;
/** By fetched : returned, by evaluated : returned, by requests to etcd, by their time and bytes. */
export type Sort = (typeof SORTS)[number];

export interface ReportOptions {
  readonly sort: Sort;
  /** One row for each resource and server, instead of each resource. */
  readonly byServer: boolean;
  /** Most rows of each table; undefined for all. */
  readonly top: number | undefined;
  /** Seconds between the scrapes, if the user gives them. */
  readonly seconds: number | undefined;
}

export interface EtcdRow extends EtcdLists {
  /** Empty for all of them. */
  readonly server: string;
  readonly verdict: EtcdVerdict;
  readonly costs: Costs;
  readonly words: VerdictText;
}

export interface CacheRow extends CacheLists {
  readonly server: string;
  readonly verdict: CacheVerdict;
  readonly words: VerdictText;
}

export interface MetricsReport {
  readonly servers: readonly ServerScrape[];
  /** Since the servers started, or between two scrapes. */
  readonly span: 'total' | 'between';
  /** Seconds between the scrapes; undefined when unknown. */
  readonly seconds: number | undefined;
  readonly sort: Sort;
  /** Those that took most of etcd's time, also where `top` leaves them out. */
  readonly slowest: readonly EtcdRow[];
  readonly etcd: readonly EtcdRow[];
  readonly cache: readonly CacheRow[];
  /** Rows omitted because of `top`. */
  readonly left: { readonly etcd: number; readonly cache: number };
  /** Of both, of what was read. */
  readonly notes: readonly Note[];
  readonly kept: number;
  readonly others: number;
}

/** Without `older` and a range, reports all since the servers started. Throws `ScrapeError`. */
export function metricsReport(
  newer: readonly Scrape[],
  older: readonly Scrape[],
  options: ReportOptions,
): MetricsReport {
  const now = serversOf(newer);
  const before = serversOf(older.length > 0 ? older : startsOf(newer));
  const isBetween = before.servers.length > 0;
  const since = isBetween ? increases(before.servers, now.servers, options.seconds) : undefined;
  const servers = since?.servers ?? now.servers;
  const groups = options.byServer ? servers.map((server) => [server]) : [servers];
  const name = ([first]: readonly ServerScrape[]) => (options.byServer ? (first?.name ?? '') : '');
  const etcd = etcdRows(
    groups.flatMap((group) =>
      etcdLists(group)
        .filter(readsEtcd)
        .map((lists) => ({ ...lists, server: name(group) })),
    ),
  );
  const cache = groups.flatMap((group) =>
    cacheLists(group)
      .filter(readsCache)
      .map(cacheRow(name(group))),
  );
  const top = options.top ?? Infinity;
  return {
    servers,
    span: isBetween ? 'between' : 'total',
    seconds: since?.seconds,
    sort: options.sort,
    slowest: ranked(etcd, 'time').filter(takesTime).slice(0, MOST_SLOWEST),
    etcd: ranked(etcd, options.sort).slice(0, top),
    cache: cache.sort(byCost).slice(0, top),
    left: { etcd: Math.max(0, etcd.length - top), cache: Math.max(0, cache.length - top) },
    notes: [...before.notes, ...now.notes, ...(since?.notes ?? [])],
    kept: newer.reduce((sum, scrape) => sum + scrape.kept, 0),
    others: newer.reduce((sum, scrape) => sum + scrape.others, 0),
  };
}

/** What a range of a Prometheus query begins with is an older scrape. */
function startsOf(scrapes: readonly Scrape[]): Scrape[] {
  const starts = scrapes.flatMap(({ start }) => (start === undefined ? [] : [start]));
  return starts.length === scrapes.length ? starts : [];
}

/** Whether its lists read anything. Where requests are counted, a list without one read nothing. */
function readsEtcd({ lists, fetched, evaluated, returned, requests }: EtcdLists): boolean {
  return isAnyPositive(requests ?? lists, fetched, evaluated, returned);
}

const readsCache = ({ lists, fetched, returned, consistent }: CacheLists): boolean =>
  isAnyPositive(lists, fetched, returned, consistent);

const isAnyPositive = (...counts: readonly (number | undefined)[]): boolean =>
  counts.some((count) => (count ?? 0) > 0);

const MOST_SLOWEST = 3;
/** Part of the time from which a resource is named. */
const SOME_TIME = 0.05;

/** On an idle server, a few milliseconds would be all of the time. */
const takesTime = ({ costs, requestSeconds = 0 }: EtcdRow): boolean =>
  requestSeconds >= 0.01 && (costs.time.share ?? 0) >= SOME_TIME;

function etcdRows(lists: readonly (EtcdLists & Pick<EtcdRow, 'server'>)[]): EtcdRow[] {
  const costsOf = costsAmong(lists);
  return lists.map((of) => {
    const costs = costsOf(of);
    return { ...of, costs, verdict: etcdVerdict(of), words: etcdVerdictText(of, costs) };
  });
}

const cacheRow =
  (server: string) =>
  (of: CacheLists): CacheRow => ({
    ...of,
    server,
    verdict: cacheVerdict(of),
    words: cacheVerdictText(of),
  });

/** Of what was too little or is not known a ratio says nothing: it comes last. */
const JUDGED: Readonly<Record<EtcdVerdict, number>> = {
  spiral: 0,
  scan: 0,
  overread: 0,
  fine: 0,
  little: 1,
  unknown: 2,
};

function ranked(rows: readonly EtcdRow[], sort: Sort): EtcdRow[] {
  const value = SORT_VALUES[sort];
  const isRatio = sort === 'fetched' || sort === 'evaluated';
  const group = ({ verdict }: EtcdRow): number => (isRatio ? JUDGED[verdict] : 0);
  return [...rows].sort(
    (a, b) =>
      group(a) - group(b) ||
      descending(value(a), value(b)) ||
      descending(a.fetched, b.fetched) ||
      byName(a, b),
  );
}

const SORT_VALUES: Readonly<Record<Sort, (row: EtcdRow) => number | undefined>> = {
  fetched: (row) => ratio(row.fetched, row.returned),
  evaluated: (row) => ratio(row.evaluated, row.returned),
  requests: (row) => row.requests,
  time: (row) => row.requestSeconds,
  bytes: (row) => row.fetchedBytes,
};

/** Unknown values come last; infinities are equal. */
function descending(a: number | undefined, b: number | undefined): number {
  if (a === b) return 0;
  return (b ?? -1) > (a ?? -1) ? 1 : -1;
}

function byName(a: { resource: string; server: string }, b: typeof a): number {
  const left = `${a.resource}\0${a.server}`;
  const right = `${b.resource}\0${b.server}`;
  return left < right ? -1 : Number(left > right);
}

function byCost(a: CacheRow, b: CacheRow): number {
  return descending(a.fetched, b.fetched) || descending(a.lists, b.lists) || byName(a, b);
}
