/** What the counters show of requests that repeat, and what to do about it. */
import { figureText, ratioText, workText } from '#common/text/figures';
import { bytesText, counted, roughBytes, thousands } from '#common/text/numbers';
import { duration } from '#common/text/time';
import type { EtcdLists } from '#engine/scrape/requests/listCounts';
import type { ResourceLoad } from '#engine/scrape/requests/resourceLoads';
import { ADVICE } from '#explain/cost/commonAdvice';
import { LEASES, type Traffic } from '#diagnosis/questions/model';
import { realChangesText } from '#diagnosis/questions/wording/realChangesText';
import { countOf, isMostOf, meanMs } from '#diagnosis/questions/traffic/rows';
import { CALM_MS, OBJECTIVE_MS } from '#diagnosis/questions/tuning';
import { isCachedByDefault } from '#engine/store/cache/versions/serverDescription';
import { kindPlural } from '#explain/answer/figureText';
import type { ServerFacts } from '#explain/facts/serverFacts';
import { listWork } from '../lists/listWork';
import type { DescribedFinding, ServerGroup } from '../model';
import { resourceCosts, type ResourceCosts } from '../lists/resourceRows';
import { uncachedReads, watchReads } from '../lists/typicalReads';
import { cacheVerdict, etcdListVerdict, isWasteful, ratio } from '../lists/verdict';
import {
  cacheAdvice,
  cacheVerdictText,
  ETCD_VERDICTS,
  etcdVerdictText,
} from '../lists/verdictText';

/** `sentence` is empty if the count of the requests says it all. */
export type DescribedDemand = Pick<
  DescribedFinding,
  'kind' | 'figures' | 'nextStep' | 'sentence' | 'advice' | 'evidence'
>;

/** Describes lists by the largest part of their work: reading etcd, scanning the cache, or sending. */
export function describeDemand(traffic: Traffic, group: ServerGroup): DescribedDemand {
  const { kind, isWatchStart } = traffic;
  const load = group.loads.find(({ resource }) => resource === traffic.resource);
  if (kind === 'watch') return watches(traffic);
  if (kind !== 'list' || load === undefined) return smallRequests(traffic);

  const row = resourceCosts(load, group.server);
  if (isWatchStart) return watchesAtEtcd(load, group.facts) ?? initialEvents(row);

  const { etcd, scan, sending } = listWork(load);
  if (load.etcd && etcd > 0 && (scan === 0 || etcd >= Math.max(scan, sending))) {
    return describeWaste(load, group) ?? etcdLoad(load.etcd.clients, load, group);
  }

  // `fellBack: 0` keeps the verdict `fallbacks` from hiding `filtered`.
  const isFiltered =
    load.cache && cacheVerdict({ ...load.cache.clients, fellBack: 0 }) === 'filtered';
  return isFiltered && scan >= sending ? cacheScan(load) : heavy(row);
}

/** The next step for writes of these resources, and further advice. */
const WRITE_ADVICE: ReadonlyMap<string, readonly [string, string]> = new Map([
  [LEASES, [ADVICE.renewLess, 'A leader needs one renewal in 2 s, and a Node one in 10 s.']],
  ['events', [ADVICE.fixEvents, ADVICE.recordLess]],
  [
    'pods',
    [
      'Look for a client that keeps scaling workloads, and for Pods that keep failing.',
      'Controllers write most Pods.',
    ],
  ],
]);

/** Whether these writes may have left etcd alone. Only a create has a status of its own. */
export const mayChangeNothing = ({ kind, rows }: Traffic): boolean =>
  kind === 'write' &&
  !isMostOf(
    rows.filter(({ status }) => status === 201),
    rows,
  );

function smallRequests(traffic: Traffic): DescribedDemand {
  const { kind, resource, body = { bytes: 0, ms: 0 }, needsEtcd } = traffic;
  const isLarge = body.ms >= CALM_MS[kind === 'get' ? 'get' : 'write'];
  const size = `about ${roughBytes(body.bytes)} on average`;
  const card = { figures: isLarge ? [size] : [], sentence: isLarge ? `They sent ${size}.` : '' };
  if (kind === 'write') {
    const [nextStep, more] = WRITE_ADVICE.get(resource) ?? [
      ADVICE.writeChanges,
      'Look for two programs that undo each other. Each change adds a revision to etcd and wakes its watchers.',
    ];
    const evidence = mayChangeNothing(traffic) ? [realChangesText(resource)] : [];
    return { ...card, kind: 'writes', nextStep, advice: [`${nextStep} ${more}`], evidence };
  }

  const nextStep =
    needsEtcd && kind === 'get'
      ? `${ADVICE.useInformer} An informer keeps the objects in memory.`
      : 'Keep the answers instead of asking again.';
  return { ...card, kind: 'gets', nextStep, advice: [nextStep] };
}

function watches({ rows, opened = 0 }: Traffic): DescribedDemand {
  if (2 * opened > countOf(rows)) {
    return {
      kind: 'watches',
      figures: [`${thousands(opened)} more are open than before`],
      nextStep: ADVICE.closeWatches,
      sentence: `${thousands(opened)} more are open than in the older scrape.`,
      advice: [
        `${ADVICE.closeWatches} Clients that moved here from another API server open theirs only once.`,
      ],
    };
  }

  const ms = meanMs(rows);
  const expired = `A watch ends at once if its resourceVersion has expired. ${ADVICE.listAgain}`;
  return {
    kind: 'watches',
    figures: Number.isNaN(ms) ? [] : [`they last ${duration(ms)} on average`],
    nextStep: ADVICE.keepWatches,
    sentence: Number.isNaN(ms) ? '' : `Each lasted ${duration(ms)} on average.`,
    advice: [ADVICE.keepWatches, ...(ms < OBJECTIVE_MS.object ? [expired] : [])],
  };
}

function heavy({ bytesSent, seconds, returned, stored }: ResourceCosts): DescribedDemand {
  const card = {
    kind: 'heavy',
    figures: bytesSent ? [`${bytesText(bytesSent)} sent`] : [],
    sentence:
      bytesSent && seconds ? `They sent ${bytesText(bytesSent)} in ${workText(seconds)}.` : '',
  } as const;
  if (returned === undefined) {
    return {
      ...card,
      nextStep: 'Check the server that answers for this resource.',
      advice: ['No storage counter names this resource, so check the server that answers for it.'],
    };
  }

  const passes = stored ? returned / stored : 0;
  const repeats = passes < 2 ? '' : `Clients got each object about ${thousands(passes)} times. `;
  return {
    ...card,
    nextStep: 'Use an informer instead of listing again.',
    advice: [
      `${repeats}An informer gets each once and then only changes, but keeps all in memory.`,
    ],
  };
}

/** What lists of this resource waste in etcd, however little time that takes. */
export function describeWaste(load: ResourceLoad, group: ServerGroup): DescribedDemand | undefined {
  if (load.etcd === undefined) return undefined;

  const { clients } = load.etcd;
  const kind = etcdListVerdict(clients);
  if (!isWasteful(kind)) return undefined;

  const row = resourceCosts(load, group.server);
  const { returned = 0, requests, lists } = clients;
  const perList = ratio(requests, lists);
  const cause = {
    spiral: `a selector death spiral, with ${ratioText(perList)} requests per list`,
    scan: 'selectors drop most of what etcd reads',
    overread: 'pages are larger than needed',
  }[kind];
  return {
    figures: [
      `${keysText(row)} read for ${thousands(returned)} returned`,
      ...(kind === 'spiral' ? [ETCD_VERDICTS.spiral] : []),
    ],
    nextStep: bypassStep(clients, group.facts),
    kind,
    sentence: `Lists of ${row.resource} fetched ${keysText(row)} from etcd to return ${thousands(returned)}: ${cause}.`,
    advice: [
      bypassAdvice(clients, load, group.facts),
      ...etcdVerdictText({ ...clients, version: group.facts.version }).advice.slice(1),
    ],
  };
}

const keysText = ({ fetched = 0, isFetchedEstimated }: ResourceCosts): string =>
  `${isFetchedEstimated ? 'about ' : ''}${counted(fetched, 'key')}`;

/** The next step for a client whose lists bypass the watch cache. */
function bypassStep({ resource, hasNamespace }: EtcdLists, { version }: ServerFacts): string {
  if (isCachedByDefault(resource, version)) {
    return 'Use an informer, or list with resourceVersion=0 if slightly stale data will do.';
  }

  // Without a watch cache, resourceVersion=0 would not help.
  return hasNamespace
    ? 'Watch instead of listing again.'
    : `List the ${kindPlural(resource) ?? resource} of one namespace, or watch instead of listing again.`;
}

const UNCACHED = {
  lists: 'every list without a resourceVersion',
  pagedLists: 'every list with a limit',
  laterPages: 'every page after the first',
} as const;

const UNUSUAL_LISTS =
  'This version serves ordinary lists from its watch cache. Look for an exact resourceVersion, old continue tokens, a cache that is off or not ready, or an etcd before 3.4.31 or 3.5.13.';

/** Advice for lists that bypass the watch cache. Names the cause where the server's version explains it. */
function bypassAdvice(clients: EtcdLists, load: ResourceLoad, facts: ServerFacts): string {
  const reads = uncachedReads(load, facts);
  if (reads === undefined) return cacheAdvice({ ...clients, version: facts.version });
  if (reads === 'none') return UNUSUAL_LISTS;
  return `On this server, ${UNCACHED[reads]} reads etcd. With resourceVersion=0 none does, but the result may be stale and comes in one response.`;
}

function etcdLoad(clients: EtcdLists, load: ResourceLoad, group: ServerGroup): DescribedDemand {
  const row = resourceCosts(load, group.server);
  const { fetchedBytes } = clients;
  const size = fetchedBytes === undefined ? '' : ` (about ${roughBytes(fetchedBytes)})`;
  return {
    figures: [`${keysText(row)} read from etcd`],
    nextStep: bypassStep(clients, group.facts),
    kind: 'etcdLoad',
    sentence: `Lists of ${row.resource} fetched ${keysText(row)}${size} from etcd.`,
    advice: [bypassAdvice(clients, load, group.facts)],
  };
}

/**
 * Describes watches that began by reading all objects from etcd, as a watch of Events without a
 * resourceVersion does. No counter shows that, so it is inferred from unexplained etcd requests.
 */
function watchesAtEtcd(load: ResourceLoad, facts: ServerFacts): DescribedDemand | undefined {
  const reads = watchReads(load, facts);
  if (reads === undefined) return undefined;

  const watches = `${reads.isCertain ? '' : 'Up to '}${thousands(reads.watches)} watches`;
  return {
    figures: [`about ${thousands(reads.keys)} keys read from etcd`],
    nextStep: ADVICE.resumeWatch,
    kind: 'watchReads',
    sentence: `${watches} of ${load.resource} began by reading all ${figureText(load.stored)} objects from etcd: about ${thousands(reads.keys)} keys, which the list counters miss.`,
    advice: [`${ADVICE.resumeWatch} It then reads no keys, and gets only changes.`],
  };
}

function initialEvents(row: ResourceCosts): DescribedDemand {
  const { initialEvents: events, initialBytes: bytes, resource } = row;
  const size = bytes === undefined ? 'size unknown' : `about ${bytesText(bytes)} sent`;
  return {
    figures: [`${figureText(events)} initial events (${size})`],
    nextStep: ADVICE.resumeWatch,
    kind: 'initialEvents',
    sentence: `Watches of ${resource} began with ${figureText(events)} events from the watch cache (${size}): current objects, or changes that they had missed.`,
    advice: [
      'A watch that begins with all objects costs as much as a list. Look for clients that restart, or that watch again without a resourceVersion.',
    ],
  };
}

function cacheScan({ resource, cache }: ResourceLoad): DescribedDemand {
  const { fetched, returned, hasNamespace } = { ...cache?.clients };
  return {
    figures: [`${figureText(fetched)} scanned for ${figureText(returned)} returned`],
    nextStep: hasNamespace
      ? 'Use larger pages or an indexed field.'
      : 'Use larger pages, an indexed field or, if they have one, a namespace.',
    kind: 'cacheScan',
    sentence: `Lists of ${resource} scanned ${figureText(fetched)} objects in the watch cache to return ${figureText(returned)}. Selectors cause this, and before Kubernetes 1.38 so does paging: each page scans the rest of the range.`,
    advice: cache ? cacheVerdictText({ ...cache.clients, fellBack: 0 }).advice : [],
  };
}
