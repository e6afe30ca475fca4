/** The requests that API servers counted, by resource and verb, with the time that they waited. */
import { qualifiedName } from '#common/cluster/groupResource';
import { sum } from '#common/collections/sum';
import { BUCKET_SECONDS, type Counter } from '#engine/scrape/names/families';
import { countersOf, CounterTally } from '#engine/scrape/requests/listCounts';
import type { MetricRole } from '#engine/scrape/names/metricRole';
import type { ServerScrape } from '#engine/scrape/model';
import { nameResolver } from '#engine/scrape/names/resourceNames';
import { webhookCalls, type WebhookCalls } from '#engine/scrape/requests/webhooks';
import { groupsOf } from '#diagnosis/questions/traffic/groups';
import type { TrafficKind } from '#diagnosis/questions/model';
import { factsOf } from '../lists/typicalReads';

export interface ScrapedRequests {
  readonly kind: TrafficKind;
  /** `PLURAL.GROUP`; empty for a path such as `/apis`. */
  readonly resource: string;
  /** The subresource or, without a resource, the path. */
  readonly subresource: string;
  readonly byStatus: ReadonlyMap<number, number>;
  /** The server sent most of these requests itself. */
  readonly isOwn: boolean;
  readonly needsEtcd: boolean;
  /** How many of the requests have a duration. `ms` is the sum of these durations. */
  readonly timed: number;
  readonly ms: number;
  /** How many took longer than `BUCKET_SECONDS.fast`, and than their objective; 0 without buckets. */
  readonly slow: number;
  readonly late: number;
  /** How many lack a status, a duration or the bucket of their objective, because a series is missing. */
  readonly incomplete: number;
  /** The mean size of a write's body, or of a get's answer; 0 if that is unknown. */
  readonly bodyBytes: number;
  /** Watches that are open now, beyond those of the older scrape. */
  readonly opened: number;
  /** Parts of `ms`. The server counts them by resource and by webhook, so they are shared out. */
  readonly etcdMs: number;
  readonly webhookMs: number;
}

const REQUESTS = /^(?:api|other|self)(?:Requests|Seconds|Timed|Within)$|^otherBytes$/;
/** Health checks, and our own scrapes. */
const PROBES = /^\/?(?:healthz|livez|readyz|metrics)\b/;
const DISCOVERY = /^\/?(?:api|apis|version)$/;
const STAYS_OPEN = /^(?:attach|exec|log|portforward|proxy)$/;
const WRITES = /^(?:POST|PUT|PATCH|APPLY|DELETE)$/;
/** The server answers these without etcd. */
export const REVIEWS = /reviews\.(?:authentication|authorization)\.k8s\.io$/;

const BODY_VERBS: Readonly<Record<string, string>> = {
  POST: 'create',
  PUT: 'update',
  PATCH: 'patch',
  APPLY: 'patch',
};

function meanBodyBytes(tally: CounterTally, { operation }: Counter): number {
  const verb = BODY_VERBS[operation];
  if (verb === undefined) return 0;

  const count = tally.sum('otherRequests', (each) => BODY_VERBS[each.operation] === verb);
  return count ? (tally.sum('bodyBytes', (each) => each.operation === verb) ?? 0) / count : 0;
}

function kindOf({ operation, index, scope }: Counter, resource: string): TrafficKind {
  if (resource === '') return DISCOVERY.test(index) ? 'get' : 'other';
  if (STAYS_OPEN.test(index)) return 'other';
  if (operation === 'LIST' && index === '') return 'list';
  if (operation === 'WATCH') return 'watch';
  if (operation === 'GET' || REVIEWS.test(resource)) return 'get';

  const deletesAll = operation === 'DELETE' && (scope === 'namespace' || scope === 'cluster');
  return WRITES.test(operation) && !deletesAll ? 'write' : 'other';
}

const isOfOneKey = ({ operation }: Counter): boolean =>
  /^(?:get|create|(?:update|delete)(?:Get)?)$/.test(operation);

/** The mean duration of etcd requests for one key. Undefined if there were none. */
export function meanEtcdMs(servers: readonly ServerScrape[]): number | undefined {
  const tally = new CounterTally(countersOf(servers));
  const count = tally.sum('requestCount', isOfOneKey);
  const seconds = tally.sum('requestSeconds', isOfOneKey);
  return count && seconds !== undefined ? (1000 * seconds) / count : undefined;
}

export function countedRequests(servers: readonly ServerScrape[]): ScrapedRequests[] {
  const resolve = nameResolver(servers);
  const byResource = Map.groupBy(countersOf(servers), (counter) => resolve(qualifiedName(counter)));
  const { gates, origins } = factsOf(servers);
  const cachesGets = gates.ConsistentGetFromCache && origins.version.kind !== 'assumed';
  const all = [...byResource].flatMap(([name, counters]) =>
    requestsOfResource(name, counters, cachesGets),
  );
  return withWebhooks(all, webhookCalls(servers));
}

export const countAll = (all: readonly ScrapedRequests[]): number =>
  sum(all.flatMap(({ byStatus }) => [...byStatus.values()]));

/** Counts the gets and writes with a duration (`timed`), and those over 200 ms (`slow`) and over 1 s (`late`). */
export function countSlow(
  all: readonly ScrapedRequests[],
): Pick<ScrapedRequests, 'timed' | 'slow' | 'late'> {
  const small = all.filter(({ kind }) => kind === 'get' || kind === 'write');
  const total = (name: 'timed' | 'slow' | 'late'): number => sum(small.map((each) => each[name]));
  return { timed: total('timed'), slow: total('slow'), late: total('late') };
}

/** Turns one resource's counters into requests by verb and subresource, and shares out their time in etcd. */
function requestsOfResource(
  resource: string,
  counters: readonly Counter[],
  cachesGets: boolean,
): ScrapedRequests[] {
  const tally = new CounterTally(counters);
  const requests = counters.filter(({ role, index, value }) => {
    if (!REQUESTS.test(role)) return false;

    // An empty bucket says something too: all requests took longer than its bound.
    const isInformative = value > 0 || role === 'otherWithin';
    const isProbe = resource === '' && PROBES.test(index);
    return isInformative && !isProbe;
  });
  const shapes = groupsOf(
    requests.filter(({ role }) => role !== 'selfRequests'),
    (counter) => `${kindOf(counter, resource)} ${counter.operation} ${counter.index}`,
  );

  // A get with resourceVersion=0 needs no etcd. A consistent one from the cache waits for its revision.
  const asksRevision = cachesGets && (tally.sum('consistentReads') ?? 0) > 0;
  const isOfGet = ({ operation }: Counter): boolean =>
    operation === 'get' || (asksRevision && operation === 'getCurrentResourceVersion');
  const getsFromEtcd = tally.part('requestCount', isOfGet) !== 0;
  const found = shapes.flatMap((same) => {
    const [first] = same;
    const shape = new CounterTally(same);
    const valueOf = (...roles: MetricRole[]): number =>
      sum(roles.map((role) => shape.sum(role) ?? 0));
    const byStatus = new Map<number, number>();
    for (const { role, status, value } of same) {
      const code = Number(status) || 200;
      if (role.endsWith('Requests')) byStatus.set(code, (byStatus.get(code) ?? 0) + value);
    }

    const all = valueOf('apiTimed', 'otherTimed');
    const ms = 1000 * valueOf('apiSeconds', 'otherSeconds');
    const timed = ms > 0 ? all : 0;
    const answered = sum(byStatus.values());
    if (byStatus.size === 0 && same.every(({ value }) => value === 0)) return [];

    // The scrape has durations but no statuses for these requests, so assume that they succeeded.
    if (byStatus.size === 0) byStatus.set(200, all);
    const within = (seconds: number): number | undefined =>
      shape.sum('otherWithin', ({ status }) => Number(status) === seconds);
    const longerThan = (seconds: number): number => Math.max(0, all - (within(seconds) ?? all));
    const kind = kindOf(first, resource);
    const objective = kind === 'list' ? BUCKET_SECONDS.list : BUCKET_SECONDS.objective;

    // The duration of a watch says nothing, and flow control's rejections have none.
    const needsTime =
      kind === 'watch' || kind === 'other' ? 0 : answered - (byStatus.get(429) ?? 0);
    const judged = within(objective) === undefined ? 0 : timed;
    const isSame = ({ operation, index }: Counter): boolean =>
      operation === first.operation && index === first.index;
    const ownCount = tally.sum('selfRequests', isSame);
    const isStored = resource !== '' && !REVIEWS.test(resource) && first.index !== 'token';
    return {
      kind,
      resource,
      subresource: first.index,
      byStatus,
      isOwn: 2 * (ownCount ?? 0) > sum(byStatus.values()),
      needsEtcd: isStored && (kind !== 'get' || getsFromEtcd),
      timed,
      slow: longerThan(BUCKET_SECONDS.fast),
      late: longerThan(objective),
      incomplete: Math.max(0, all - answered, needsTime - judged),
      bodyBytes:
        kind === 'get' && resource !== ''
          ? valueOf('otherBytes') / Math.max(1, sum(byStatus.values()))
          : meanBodyBytes(tally, first),
      opened: 0,
      ms,
    };
  });
  const waiting = found.filter(
    ({ kind, needsEtcd }) => needsEtcd && (kind === 'get' || kind === 'write'),
  );
  const etcdMs =
    1000 * (tally.sum('requestSeconds', (one) => isOfOneKey(one) || isOfGet(one)) ?? 0);
  const share = shareOf(etcdMs, sum(waiting.map(({ ms }) => ms)));
  return found.map((each) => ({
    ...each,
    etcdMs: waiting.includes(each) ? each.ms * share : 0,
    webhookMs: 0,
  }));
}

const shareOf = (part: number, whole: number): number =>
  whole > 0 ? Math.min(1, part / whole) : 0;

/** Shares the webhooks' time among the writes that wait outside etcd, since their counters name no resource. */
function withWebhooks(
  all: readonly ScrapedRequests[],
  webhooks: readonly WebhookCalls[],
): ScrapedRequests[] {
  const writes = all.filter(({ kind }) => kind === 'write');
  const share = shareOf(
    sum(webhooks.map(({ ms }) => ms)),
    sum(writes.map(({ ms, etcdMs }) => ms - etcdMs)),
  );
  return all.map((each) =>
    each.kind === 'write' ? { ...each, webhookMs: (each.ms - each.etcdMs) * share } : each,
  );
}
