/** What the metrics of API servers say about their etcd. */
import { findProvider, type Provider } from '#common/cluster/databaseLimit';
import type { Cluster } from '#protocol/reports/etcdUsage';
import { clusterOf, lacksLeader } from './etcdMetrics';
import { uptime } from '../increases';
import type { Scrape, ServerScrape } from '../model';
import type { Sample } from '../read/sampleParser';
import { serversOf } from '../servers';
import { COUNTED_KEYS, COUNTS, DATABASE_SIZES, SIZES } from '../names/storageRoles';
import { countsEtcdWrites, failedWrites, storageWrites, storedName } from './storageWrites';

export interface ReportedResource {
  /** `PLURAL.GROUP`. */
  readonly resource: string;
  /** Undefined if the server reports -1 or an outdated count, and we could not count either. */
  readonly keys: number | undefined;
  /** The server's estimate. Undefined for Events, and before Kubernetes 1.34. */
  readonly bytes: number | undefined;
  /** We counted it with a list. */
  readonly isListed?: boolean;
}

export interface ResourceWrites {
  readonly resource: string;
  readonly writes: number;
  readonly create: number;
  readonly update: number;
  readonly delete: number;
  /** Undefined if the scrape does not say how long the server has run. */
  readonly perSecond: number | undefined;
}

export interface ServerUsage {
  /** The resources by size. Those of unknown size follow by count. */
  readonly rows: readonly ReportedResource[];
  /** Set if only this namespace was counted, since lists of all were refused. */
  readonly namespace?: string;
  /** False for a few lines of a scrape, or if the account can count only some resources. */
  readonly hasAllResources: boolean;
  /** The API groups whose resources are missing, since their discovery failed. Untrusted text. */
  readonly failedGroups?: readonly string[];
  /** Lines that could not be read: of the resources' counts or sizes, or only of other figures. */
  readonly skipped?: 'resources' | 'others' | undefined;
  /** False if the account may not read the metrics. */
  readonly hasMetrics: boolean;
  /** Lists could find the missing counts, but the user has not agreed to them. */
  readonly offersCount?: boolean;
  /** The file of each etcd cluster, or in old releases of each member. Largest first. */
  readonly databases: readonly { readonly name: string; readonly sizeBytes: number }[];
  /** What etcd itself reports of its files, in place of `databases`. */
  readonly etcd?:
    | (Cluster & {
        readonly isRounded: boolean;
        readonly lacksLeader: boolean;
        readonly lacksFiles: boolean;
      })
    | undefined;
  /** No figure is from an API server. */
  readonly isFromEtcd?: boolean;
  /** The server's version, such as `v1.34.3`. */
  readonly version?: string | undefined;
  readonly provider?: Provider | undefined;
  /** Writes since the servers started, the most written resource first. */
  readonly writes: readonly ResourceWrites[];
  /** Writes that failed at any time since the servers started. */
  readonly failedWrites: number;
  /** `writes` are requests of clients, not requests to etcd. */
  readonly countsClientWrites: boolean;
  readonly servers: number;
  /** How long the oldest server had run. */
  readonly seconds: number | undefined;
  /** About when the scrape was taken, in milliseconds since 1970. */
  readonly scrapedAt: number | undefined;
}

/** Every API server counts these resources, so a text that lacks one is an excerpt. */
const ALWAYS_COUNTED = ['namespaces', 'podtemplates', 'limitranges', 'serviceaccounts'];
/** Go collects garbage every two minutes. If our clock is further ahead, one of the two is wrong. */
const MAX_GC_AGE_MS = 180_000;

/** A server counts when it starts, and then every 60 to 132 seconds. Later, it lags by a small part. */
export const MAX_STARTING_S = 300;
const OFTEN_LARGE = ['pods', 'events', 'secrets', 'configmaps'];

/**
 * Works out from metrics what a cluster stores and writes. `scrape` was read with `STORAGE_ROLES`.
 * Give `now` if it was taken just now.
 */
export function serverUsage(scrape: Scrape, now?: number): ServerUsage {
  const servers = serversOf([scrape]).servers.map((server) => dated(server, now));
  const samples = servers.flatMap((server) => [...server.samples.values()]);
  const counts = largestBy(samples, COUNTS, storedName);
  const sizes = largestBy(samples, SIZES, storedName);
  const writes = sumWrites(servers);
  const seconds = largest(servers.map(uptime));
  const rows = [...new Set([...counts.keys(), ...sizes.keys()])]
    .filter((resource) => resource !== '')
    .map((resource): ReportedResource => {
      const [keys, bytes] = [counts.get(resource), sizes.get(resource)];
      if (seconds !== undefined && seconds < MAX_STARTING_S && isOutdated(resource, keys, writes)) {
        return { resource, keys: undefined, bytes: undefined };
      }

      // Objects cannot take 0 bytes, so that size is unknown.
      return { resource, keys, bytes: bytes === 0 && keys !== 0 ? undefined : bytes };
    });
  const cluster = clusterOf(scrape.members ?? []);
  const { skippedMetrics = [] } = scrape;
  const lacksRows = [...COUNTS, ...SIZES].some((metric) => skippedMetrics.includes(metric));
  return {
    ...(skippedMetrics.length > 0 && { skipped: lacksRows ? 'resources' : 'others' }),
    etcd: cluster && {
      ...cluster,
      isRounded: scrape.hasRoundedSizes === true,
      lacksLeader: scrape.members?.some(lacksLeader) === true,
      lacksFiles: cluster.databases.length < (scrape.members ?? []).length,
    },
    isFromEtcd: samples.every(({ name }) => name === COUNTED_KEYS) && writes.length === 0,
    rows: rankResources(rows),
    hasAllResources: !lacksRows && ALWAYS_COUNTED.every((resource) => counts.has(resource)),
    hasMetrics: true,
    databases: cluster ? [] : databaseSizes(samples),
    version: scrape.build?.version,
    provider: findProvider(scrape.build?.version ?? ''),
    writes,
    failedWrites: servers.flatMap(failedWrites).reduce((sum, { count }) => sum + count, 0),
    countsClientWrites: !servers.some(countsEtcdWrites),
    servers: servers.filter((server) => storageWrites(server).length > 0).length,
    seconds,
    scrapedAt:
      now ?? largest(servers.map(({ at, lastGcAt }) => at ?? (lastGcAt && lastGcAt * 1000))),
  };
}

export const isEmptyUsage = ({ rows, databases, writes, etcd }: ServerUsage): boolean =>
  rows.length + databases.length + writes.length === 0 && etcd === undefined;

export function rankResources(rows: readonly ReportedResource[]): ReportedResource[] {
  const size = ({ bytes = 0 }: ReportedResource): number => bytes;

  // An unknown count goes before the empty resources.
  const count = ({ keys, resource }: ReportedResource): number =>
    keys ?? (OFTEN_LARGE.includes(resource) ? 0.2 : 0.1);
  return rows.toSorted((a, b) => size(b) - size(a) || count(b) - count(a));
}

/** Whether most objects were created after a newly started server counted them. */
function isOutdated(
  resource: string,
  keys: number | undefined,
  writes: readonly ResourceWrites[],
): boolean {
  const written = writes.find((each) => each.resource === resource);
  return written !== undefined && keys !== undefined && written.create - written.delete > 2 * keys;
}

function dated(server: ServerScrape, now: number | undefined): ServerScrape {
  if (now === undefined || server.lastGcAt === undefined) return server;

  const age = now - server.lastGcAt * 1000;
  return age >= 0 && age < MAX_GC_AGE_MS ? { ...server, at: now } : server;
}

/** The largest known figure. A server reports -1 for an unknown one. */
function largest(figures: readonly (number | undefined)[]): number | undefined {
  const known = figures.filter(
    (each): each is number => Number.isFinite(each) && Number(each) >= 0,
  );
  return known.length === 0 ? undefined : known.reduce((a, b) => Math.max(a, b));
}

/** The largest value for each name. All servers of a cluster report the same objects, so figures do not add up. */
function largestBy(
  samples: readonly Sample[],
  metrics: readonly string[],
  nameOf: (labels: Sample['labels']) => string,
): Map<string, number | undefined> {
  const figures = new Map<string, number | undefined>();
  for (const { labels, value } of samples.filter(({ name }) => metrics.includes(name))) {
    const name = nameOf(labels);
    figures.set(name, largest([figures.get(name), value]));
  }

  return figures;
}

function databaseSizes(samples: readonly Sample[]): ServerUsage['databases'] {
  const nameOf = (labels: Sample['labels']): string =>
    labels.get('storage_cluster_id') ?? labels.get('cluster') ?? labels.get('endpoint') ?? '';
  const byMetric = DATABASE_SIZES.map((metric) =>
    [...largestBy(samples, [metric], nameOf)]
      .map(([name, sizeBytes = 0]) => ({ name, sizeBytes }))
      .filter(({ sizeBytes }) => sizeBytes > 0),
  );
  const newest = byMetric.find((sizes) => sizes.length > 0) ?? [];
  return newest.toSorted((a, b) => b.sizeBytes - a.sizeBytes);
}

function sumWrites(servers: readonly ServerScrape[]): ResourceWrites[] {
  const sums = new Map<string, Record<'create' | 'update' | 'delete' | 'rate', number>>();
  for (const server of servers) {
    const seconds = uptime(server) ?? NaN;
    for (const { resource, operation, count } of storageWrites(server)) {
      const sum = sums.get(resource) ?? { create: 0, update: 0, delete: 0, rate: 0 };

      // A negative count takes back failed writes, but must not push the sum below zero.
      const added = Math.max(count, -sum[operation]);
      sum[operation] += added;
      sum.rate += added / seconds;
      sums.set(resource, sum);
    }
  }

  return [...sums]
    .map(([resource, { rate, ...counts }]) => ({
      resource,
      writes: counts.create + counts.update + counts.delete,
      ...counts,
      perSecond: Number.isFinite(rate) ? rate : undefined,
    }))
    .filter(({ writes }) => writes > 0)
    .toSorted((a, b) => b.writes - a.writes);
}
