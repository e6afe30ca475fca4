/** A scrape, as a diagnosis reads it: one period, and one sender for each resource and kind of request. */
import { sum } from '#common/collections/sum';
import { countersOf, CounterTally } from '#engine/scrape/requests/listCounts';
import { addedWatches } from '#engine/scrape/requests/openWatches';
import type { ResourceLoad } from '#engine/scrape/requests/resourceLoads';
import { REQUEST_TIMEOUT_MS } from '#diagnosis/audit/log/timeLimit';
import { MS_PER } from '#explain/cost/workPrices';
import { isKubernetes } from '#diagnosis/questions/traffic/isKubernetes';
import {
  LEASES,
  type CountedInput,
  type CountedRow,
  type InputSpan,
  type RequestOutcome,
  type Sender,
  type Traffic,
} from '#diagnosis/questions/model';
import { measureLatency } from '#diagnosis/questions/traffic/latency';
import { countOf, meanMs, wasServed } from '#diagnosis/questions/traffic/rows';
import { isFrequent } from '#diagnosis/questions/symptoms/symptoms';
import {
  AFFECTED,
  CALM_BEFORE_MS,
  CALM_MS,
  OBJECTIVE_MS,
  REACTION_MS,
  REPEATS,
  ROUTINE_RATE,
  TIME_SLACK_MS,
  WARM_UP_MS,
} from '#diagnosis/questions/tuning';
import { explainAnswers } from './countedReasons';
import { countAll, countedRequests, countSlow, type ScrapedRequests } from './countedRequests';
import { findFullLevel } from './fullLevel';
import { listWork, SHORT_WATCH_SECONDS, watchStartWork } from '../lists/listWork';
import type { CountedReason, ServerGroup } from '../model';

/** A server younger than this is still starting, and its counters show mostly that. */
const STARTING_SECONDS = WARM_UP_MS / 1000;
/** Without a period, the totals of lists are judged like those of a short measurement. */
const ASSUMED_SECONDS = 60;
/** Healthy Leases are renewed at just the routine rate, and the period may be rough. */
const LEASE_MARGIN = 1.5;
/** client-go's pager and kubectl ask for this many objects. */
const PAGE_SIZE = 500;
/** A list that takes this many times as long as its objects explain waits for something. */
const MAX_ESTIMATE_ERROR = 10;

export const isStarting = ({ older, restartedAt, period }: ServerGroup): boolean =>
  (older.length === 0 || restartedAt !== undefined) &&
  (period?.seconds ?? Infinity) < STARTING_SECONDS;

export function scrapedTraffic(
  group: ServerGroup,
  reasons: readonly CountedReason[],
): CountedInput {
  const { servers, period, older, restartedAt } = group;

  // A scrape dates only a restart. Date the requests well after it, unless the server is still starting.
  const start = restartedAt ?? CALM_BEFORE_MS;
  const first = start + (isStarting(group) ? 0 : 2 * REACTION_MS);
  const length = 1000 * (period?.seconds ?? ASSUMED_SECONDS);
  const since = restartedAt === undefined ? first : start - TIME_SLACK_MS;
  const span: InputSpan = {
    bucketMs: length,
    isScrape: true,
    times: { since, until: first + length },
  };
  const nodes = group.loads.find(({ resource }) => resource === 'nodes')?.stored ?? 0;
  const trafficOf = (
    requests: readonly ScrapedRequests[],
    stated: readonly CountedReason[],
  ): Traffic[] => {
    const { late, timed } = countSlow(requests);
    const [last, isStalling] = [first + length, isFrequent(late, timed)];
    return toTraffic(requests, stated, { ...group, nodes, first, last, isStalling });
  };

  const earlier = { ...span, nodes, traffic: trafficOf(countedRequests(older), []) };
  return {
    ...span,
    traffic: trafficOf(withUncounted(countedRequests(servers), group), reasons),
    nodes,
    starts: restartedAt !== undefined || isStarting(group) ? [start] : [],
    earlierCalmMs: measureLatency(earlier).calmMs,
  };
}

/** Adds the reads that only the storage layer counted, the watches that have not ended, and denied requests. */
function withUncounted(
  requests: readonly ScrapedRequests[],
  { servers, loads, older }: ServerGroup,
): ScrapedRequests[] {
  const blank = {
    subresource: '',
    isOwn: false,
    needsEtcd: true,
    timed: 0,
    slow: 0,
    late: 0,
    incomplete: 0,
    bodyBytes: 0,
    opened: 0,
    ms: 0,
    etcdMs: 0,
    webhookMs: 0,
  };
  const known = new Set(requests.map(({ kind, resource }) => `${kind} ${resource}`));
  const reads = loads.flatMap(({ resource, api, etcd, cache }): ScrapedRequests[] => {
    const lists = (etcd?.clients.lists ?? 0) + (cache?.clients.lists ?? 0);
    const hasRead = Boolean(etcd?.clients.fetched) || Boolean(cache?.clients.fetched);
    const served = (count: number) => ({ ...blank, resource, byStatus: new Map([[200, count]]) });
    return [
      ...(hasRead ? [{ ...served(Math.max(1, lists)), kind: 'list' as const }] : []),
      // A watch is counted only when it ends.
      ...(api.initialEvents ? [{ ...served(0), kind: 'watch' as const }] : []),
    ].filter(({ kind }) => !known.has(`${kind} ${resource}`));
  });
  const tally = new CounterTally(countersOf(servers));
  const denials = DENIALS.flatMap(([code, role, results]): ScrapedRequests[] => {
    const count = tally.sum(role, ({ status }) => results.test(status)) ?? 0;
    if (count <= AFFECTED.share * (tally.sum(role) ?? 0)) return [];
    return [{ ...blank, kind: 'other', resource: '', byStatus: new Map([[code, count]]) }];
  });
  const all = [...requests, ...reads, ...denials];
  for (const [resource, opened] of addedWatches(servers, older)) {
    const at = all.findIndex(
      (each) => each.kind === 'watch' && each.resource === resource && each.subresource === '',
    );
    const ended = all[at] ?? { ...blank, kind: 'watch', resource, byStatus: new Map() };
    all[at < 0 ? all.length : at] = { ...ended, opened };
  }

  return all;
}

/** The status, the counter that has it, and its results. An authorizer's error gives 500. */
const DENIALS = [
  [401, 'authentications', /^(?:error|failure)$/],
  [403, 'authorizations', /^(?:denied|no-opinion)$/],
] as const;

/** Whether these requests name no resource, and all got 401 or all got 403. */
const isDenial = ({ resource, byStatus }: ScrapedRequests): boolean =>
  resource === '' && DENIALS.some(([code]) => byStatus.has(code) && byStatus.size === 1);

interface Setting extends ServerGroup, Pick<CountedRow, 'first' | 'last'> {
  readonly nodes: number;
  /** Too many requests for one object miss the objective. */
  readonly isStalling: boolean;
}

/** Controllers write these again for each Pod that changes, so any rollout repeats them. */
const FOLLOWS_PODS =
  /^(?:endpoints|endpointslices\.discovery\.k8s\.io|replicasets\.apps)\/|\.(?:apps|policy)\/status$/;

/** One write of a Pod explains up to this many writes of ReplicaSets. More are a loop. */
const MAX_WRITES_PER_POD_WRITE = 10;

/** Finds the requests that Kubernetes' own components send. */
function findOfKubernetes(all: readonly ScrapedRequests[]): Set<ScrapedRequests> {
  const podWrites = countAll(
    all.filter(({ kind, resource }) => kind === 'write' && resource === 'pods'),
  );
  const isOfKubernetes = (requests: ScrapedRequests): boolean => {
    const target = `${requests.resource}/${requests.subresource}`;
    if (requests.isOwn || isKubernetes({ target })) return true;

    const isLoop =
      requests.resource === 'replicasets.apps' &&
      countAll([requests]) > MAX_WRITES_PER_POD_WRITE * podWrites;
    return requests.kind === 'write' && FOLLOWS_PODS.test(target) && !isLoop;
  };

  return new Set(all.filter(isOfKubernetes));
}

function toTraffic(
  all: readonly ScrapedRequests[],
  reasons: readonly CountedReason[],
  setting: Setting,
): Traffic[] {
  const loads = new Map(setting.loads.map((load) => [load.resource, load]));
  const hasFlowRejections = findFullLevel(setting.servers) !== undefined;
  const ofKubernetes = findOfKubernetes(all);
  const answers = all.flatMap((requests) =>
    toRows(requests, setting).map((row) => ({ requests, row })),
  );
  const explained = explainAnswers(answers, reasons);
  const answersOf = Map.groupBy(answers, ({ requests }) => requests);
  const isRunning = setting.older.length > 0 && setting.restartedAt === undefined;

  // A watch cache rejects a few watches when the server starts, and after a CRD is created.
  const isRealRejection = ({ stated, count }: CountedRow): boolean =>
    stated?.reason.fault === 'watchCache'
      ? isRunning && count >= AFFECTED.count
      : hasFlowRejections;
  const senders = Map.groupBy(
    all,
    (each) => `${each.kind} ${each.resource} ${ofKubernetes.has(each)} ${isDenial(each)}`,
  );
  return [...senders.values()].flatMap((own) => {
    const load = loads.get(own[0]?.resource ?? '');
    const sender: Sender = {
      isKubernetes: own.some((each) => ofKubernetes.has(each)),
      copies: copiesOf(own, load, setting),
    };
    return own.flatMap((requests): Traffic[] => {
      const { kind, resource, subresource, needsEtcd, bodyBytes: bytes, opened } = requests;
      const isThrottledElsewhere = subresource === 'proxy';
      const rows = (answersOf.get(requests) ?? [])
        .map(({ row }) => ({
          ...row,
          stated: isThrottledElsewhere && row.status === 429 ? undefined : explained.get(row),
        }))
        .filter((row) => kind !== 'watch' || row.outcome !== 'throttled' || isRealRejection(row));

      // A stalled server delays every request. That part of a read's time says nothing about its size.
      const queue = setting.isStalling
        ? Math.min(requests.ms, requests.timed * OBJECTIVE_MS.object)
        : 0;
      const traffic: Traffic = {
        sender,
        kind,
        resource,
        subresource,
        needsEtcd,
        rows,
        waits: { queue, sending: 0, etcd: requests.etcdMs, webhook: requests.webhookMs },
        opened,
        isThrottledElsewhere,
        body: { bytes, ms: bytes * (kind === 'get' ? MS_PER.byte : MS_PER.writtenByte) },
        repeats: repeatsOf(requests, load),
        isStartUp: false,
        namespaces: new Map(),
      };
      if (load === undefined) return [traffic];
      if (kind === 'list') return [asLists(traffic, load, setting)];

      const isOfWatches = kind === 'watch' && subresource === '';
      return [traffic, ...(isOfWatches ? asWatchStarts(traffic, load, setting) : [])];
    });
  });
}

/** A lower bound on the requests for one object. Counters name none, so it divides by the stored or created objects. */
function repeatsOf(requests: ScrapedRequests, load: ResourceLoad | undefined): number {
  if (requests.kind === 'watch') return countAll([requests]) + requests.opened;

  const created = requests.kind === 'write' ? (requests.byStatus.get(201) ?? 0) : 0;
  return countAll([requests]) / Math.max(1, load?.stored ?? 0, created);
}

/** How many healthy programs may send these requests: one on each Node, or for each Lease or open watch. */
function copiesOf(
  own: readonly ScrapedRequests[],
  load: ResourceLoad | undefined,
  { nodes, period, older }: Setting,
): number {
  // Any number of small requests is ordinary in a time of unknown length.
  if (period === undefined) return own[0]?.kind === 'list' ? Math.max(1, nodes) : Infinity;

  if (own[0]?.kind === 'watch') {
    // The summed duration over the period is the mean number of open watches. Each may reopen
    // once in `SHORT_WATCH_SECONDS`, so count as many copies as send that rate routinely.
    const open = sum(own.map(({ ms }) => ms)) / 1000 / period.seconds;
    const isTimed = own.some(({ timed }) => timed > 0);
    return Math.max(1, isTimed ? open / SHORT_WATCH_SECONDS / ROUTINE_RATE.other : nodes);
  }

  if (load?.resource !== LEASES) return Math.max(1, nodes);

  // New Leases may be the trouble. A Node renews its own less often than a leader does.
  const leases = Math.min(load.stored ?? 0, older[0]?.stored.get(LEASES)?.keys ?? Infinity);
  const leaders = Math.max(1, leases - nodes);
  return LEASE_MARGIN * (leaders + (nodes * ROUTINE_RATE.other) / ROUTINE_RATE.lease);
}

function outcomeOf(status: number): RequestOutcome {
  if (status === 429) return 'throttled';
  if (status === 504) return 'lost';
  if (status >= 500) return 'failed';
  return status >= 400 ? 'refused' : 'served';
}

/**
 * Converts scraped requests into rows by status. Durations are not counted by status, so all but
 * rejected requests get the mean. If that hides requests that miss the objective, these get a row of
 * their own, with the least time that they can have taken.
 */
function toRows(requests: ScrapedRequests, { first, last, isStalling }: Setting): CountedRow[] {
  const { kind, byStatus, timed, ms, opened } = requests;
  const row = (status: number, count: number, eachMs: number | undefined): CountedRow => ({
    outcome: outcomeOf(status),
    status,
    count,
    timed: eachMs === undefined ? 0 : count,
    ms: count * (eachMs ?? 0),
    first,
    last,
  });
  const mean = timed > 0 ? ms / timed : undefined;
  const isHidden =
    isStalling && kind !== 'list' && mean !== undefined && mean < OBJECTIVE_MS.object;

  // The failed requests may be the late ones, so do not count them twice.
  const failed = sum([...byStatus].map(([status, count]) => (status >= 500 ? count : 0)));
  let left = isHidden ? Math.max(0, requests.late - failed) : 0;
  const restMs = left > 0 ? Math.max(0, ms - left * OBJECTIVE_MS.object) / (timed - left) : mean;
  const rows = [...byStatus].flatMap(([status, count]) => {
    const late = outcomeOf(status) === 'served' ? Math.min(left, count) : 0;
    left -= late;
    const rest = row(status, count - late, status === 429 ? undefined : restMs);
    if (late === 0) return [rest];

    const lateRow = row(status, late, OBJECTIVE_MS.object);
    return late === count ? [lateRow] : [rest, lateRow];
  });
  return opened > 0 ? [...rows, row(200, opened, undefined)] : rows;
}

/** Adds to a resource's lists the estimated cost of each, and how often they read the same objects. */
function asLists(traffic: Traffic, load: ResourceLoad, setting: Setting): Traffic {
  const { etcd, cache, stored } = load;
  const lists = Math.max(1, countOf(traffic.rows.filter(wasServed)));
  const objects = (etcd?.clients.fetched ?? 0) + (cache?.clients.fetched ?? 0);
  const estimated = sum(Object.values(listWork(load))) / lists;

  // Only its measured time can show that a list is huge.
  const each = Math.min(estimated, Math.max(meanMs(traffic.rows) || Infinity, OBJECTIVE_MS.object));

  // Each informer reads a resource once, in pages or a part on each Node.
  const perPass = Math.max(traffic.sender.copies, (stored ?? 0) / PAGE_SIZE);

  // Without a count of stored objects, nothing shows that the lists read each only once.
  const isWhole = stored === undefined && objects > 0;
  const readsPerObject = stored ? objects / stored : 0;
  const repeats = isWhole ? Infinity : Math.max(lists / perPass, readsPerObject);
  const maxMs = objects > 0 ? MAX_ESTIMATE_ERROR * (each + CALM_MS.write) : Infinity;

  // Durations have no status, and a failed list may have waited until the timeout.
  const failed = countOf(traffic.rows.filter(({ status }) => status >= 500));
  const servedMs = Math.max(0, sum(traffic.rows.map(({ ms }) => ms)) - failed * REQUEST_TIMEOUT_MS);
  const mostMs = failed > 0 ? Math.min(maxMs, servedMs / lists) : maxMs;
  const listCost = { minMs: each, maxMs: mostMs, guessMs: each, isWide: false };
  return { ...traffic, listCost, repeats, isStartUp: isStartUp(repeats, setting) };
}

function asWatchStarts(traffic: Traffic, load: ResourceLoad, setting: Setting): Traffic[] {
  const { objects, ms } = watchStartWork(load, setting.facts);
  if (objects === 0) return [];

  const repeats = load.stored ? objects / load.stored : REPEATS.list;
  const count = Math.ceil(repeats);
  const { first, last } = setting;
  return [
    {
      ...traffic,
      kind: 'list',
      isWatchStart: true,
      rows: [{ outcome: 'served', status: 200, count, timed: 0, ms: 0, first, last }],
      listCost: { minMs: ms / count, maxMs: ms / count, guessMs: ms / count, isWide: false },
      repeats,
      isStartUp: isStartUp(repeats, setting),
    },
  ];
}

/** Whether the server's start may explain these lists, since every informer lists again then. */
const isStartUp = (repeats: number, group: ServerGroup): boolean =>
  isStarting(group) ||
  (repeats < REPEATS.list && (group.older.length === 0 || group.restartedAt !== undefined));
