/** Verdicts as sentences: what the numbers mean and what to try. */
import { figureText, ratioText, shareText, workText } from '#common/text/figures';
import { counted } from '#common/text/numbers';
import { findResource } from '#engine/kube/resources/resources';
import type { ServerOwnReads } from '#engine/scrape/requests/ownReads';
import type { CacheLists, EtcdLists } from '#engine/scrape/requests/listCounts';
import { pluralOfPrefix } from '#engine/scrape/names/resourceNames';
import { isCachedByDefault } from '#engine/store/cache/versions/serverDescription';
import type { KubernetesVersion } from '#engine/store/cache/versions/version';
import { kindPlural } from '#explain/answer/figureText';
import {
  cacheVerdict,
  etcdListVerdict,
  isWasteful,
  MANY_FAILED,
  ratio,
  type CacheVerdict,
  type EtcdListVerdict,
} from './verdict';

/** Short form for a table column. */
export const ETCD_VERDICTS: Readonly<Record<EtcdListVerdict, string>> = {
  spiral: 'selector death spiral',
  scan: 'filtered reads',
  overread: 'pages too large',
  fine: 'fine',
  little: 'too little data',
  unknown: 'unknown',
};

export const CACHE_VERDICTS: Readonly<Record<CacheVerdict, string>> = {
  fallbacks: 'passes lists on to etcd',
  filtered: 'filtered or paged',
  fine: 'fine',
  unknown: 'unknown',
};

export interface VerdictText {
  /** What was counted, and what it means. */
  readonly meaning: string;
  /** What to try; may be empty. */
  readonly advice: readonly string[];
}

/** A resource's lists, and the version of their server. */
export interface JudgedLists extends EtcdLists {
  readonly version: KubernetesVersion;
}

/** Judges what clients read from etcd, and names the server's own reads. */
export function judgeEtcdLists(
  clients: JudgedLists,
  own: ServerOwnReads,
  isExpensive = false,
): { readonly verdict: EtcdListVerdict; readonly words: VerdictText } {
  const checks = counted(own.checks, 'cache check');
  if (own.isAll) {
    const which = own.checks > 0 ? `, in ${checks}` : '';
    const meaning = `No client's list read etcd: the server fetched these objects for itself${which}.`;
    return { verdict: 'fine', words: { meaning, advice: [] } };
  }

  const words = etcdVerdictText(clients, isExpensive);
  const without = ` These figures leave out the server's ${checks} (about ${figureText(own.fetched)} objects).`;
  const meaning = own.fetched > 0 ? `${words.meaning}${without}` : words.meaning;
  return { verdict: etcdListVerdict(clients), words: { ...words, meaning } };
}

export function etcdVerdictText(of: JudgedLists, isExpensive = false): VerdictText {
  const verdict = etcdListVerdict(of);

  // For wasteful lists, describe the waste rather than the cost.
  const isCostly = isExpensive && !isWasteful(verdict);
  const meaning = [
    isCostly ? EXPENSIVE : '',
    ETCD_MEANINGS[verdict](of),
    failedText(of),
    decodeText(of),
  ];
  return {
    meaning: meaning.filter((text) => text !== '').join(' '),
    advice: isCostly ? [cacheAdvice(of), LOAD_ADVICE] : adviceOf(verdict, of),
  };
}

const EXPENSIVE =
  'Expensive: these lists take a large part of the time or bytes of all lists in etcd.';

const ETCD_MEANINGS: Readonly<Record<EtcdListVerdict, (of: EtcdLists) => string>> = {
  spiral: (of) =>
    `A selector death spiral: ${lostText(of)}, in ${ratioText(perList(of))} requests per list. Pages double in size, up to 10,000 keys, until enough objects match${timeText(of)}.`,
  scan: (of) =>
    perList(of) === undefined
      ? `Filtered reads: ${lostText(of)}. The scrape has no request counts, so this may be a spiral or single large reads.`
      : `Filtered reads, no spiral: ${lostText(of)}, but in ${ratioText(perList(of))} requests per list${timeText(of)}. Either these lists have a selector and no limit, or many cheap lists hide a few spirals.`,
  overread: (of) =>
    `Pages are larger than needed: ${ratioText(ratio(of.fetched, of.evaluated))} objects fetched for each one tested. Lists reached their limit, or failed, in the middle of a large page.`,
  fine: (of) =>
    `Little is wasted: ${ratioText(ratio(of.fetched, of.returned))} objects fetched for each one returned.`,
  little: (of) => `Only ${figureText(of.fetched)} objects were fetched: too few to judge.`,
  unknown: noVerdictText,
};

/** Says which count the scrape lacks for a verdict on lists from etcd. */
function noVerdictText({ requests, lists, fetched, returned }: EtcdLists): string {
  const hasOnlyRequests = requests !== undefined && lists === undefined && fetched === undefined;
  if (hasOnlyRequests) {
    return 'No verdict: the scrape counts etcd requests for this resource, but no lists.';
  }

  const missing =
    fetched === undefined || returned === undefined ? 'fetched or returned' : 'tested';
  return `No verdict: the scrape has no count of ${missing} objects. It may be truncated or filtered.`;
}

function lostText({ fetched, evaluated, returned }: EtcdLists): string {
  const looked = evaluated === undefined ? '' : `, ${figureText(evaluated)} tested`;
  if (returned === 0) {
    return `${figureText(fetched)} objects were fetched${looked}, and none returned`;
  }

  return `${ratioText(ratio(fetched, returned))} objects fetched for each one returned (${figureText(fetched)} fetched${looked}, ${figureText(returned)} returned)`;
}

const perList = ({ requests, lists }: EtcdLists): number | undefined => ratio(requests, lists);

function timeText({ requestSeconds }: EtcdLists): string {
  return requestSeconds === undefined ? '' : `. The etcd requests took ${workText(requestSeconds)}`;
}

function failedText({ failedRequests, requests }: EtcdLists): string {
  if (failedRequests === undefined || requests === undefined) return '';
  if (failedRequests <= requests * MANY_FAILED) return '';
  return `${shareText(failedRequests, requests)} of the requests failed, which distorts these ratios.`;
}

function decodeText({ decodeErrors = 0 }: EtcdLists): string {
  return decodeErrors > 0 ? `${figureText(decodeErrors)} objects could not be decoded.` : '';
}

function adviceOf(verdict: EtcdListVerdict, of: JudgedLists): string[] {
  if (!isWasteful(verdict)) return [];

  return [
    cacheAdvice(of),
    ...(verdict === 'spiral' ? [LIMIT_ADVICE] : []),
    ...(verdict === 'overread' ? [] : [narrowAdvice(of)]),
  ];
}

/** Advice for lists that read etcd instead of the watch cache. Some resources have none (rule C1). */
export function cacheAdvice({ resource, hasNamespace, version }: JudgedLists): string {
  if (!isCachedByDefault(resource, version)) {
    return `${kindPlural(resource) ?? resource} have no watch cache by default, so every list reads etcd. ${hasNamespace ? 'Watch' : 'List one namespace, or watch'} instead of listing again.`;
  }

  return 'Find out why these lists bypass the watch cache. Common causes: an exact resourceVersion, old continue tokens, a cache that is off or not ready, Kubernetes before 1.31, or an old etcd (3.4 before 3.4.31, 3.5 before 3.5.13). If slightly stale data will do, list with resourceVersion=0, or use an informer.';
}

const LOAD_ADVICE =
  'Read large objects less often, and keep them small. A request for metadata only does not help: etcd still reads whole objects.';
const LIMIT_ADVICE =
  'Find the client that lists with a selector and a small limit ("etcd-list audit" shows it). A larger limit needs fewer pages. Without a limit, the list is one request, or a stream on etcd 3.7 with Kubernetes 1.37.';
const narrowAdvice = (of: EtcdLists): string =>
  `Read fewer keys: list ${isNarrow(of) ? 'one object by' : 'one namespace, or one object by namespace and'} metadata.name. Other selectors do not reduce what etcd reads.`;

const WATCH_INSTEAD = 'Watch instead of listing again. If a client pages, use a larger limit.';
/** Whether the lists have a namespace already, or the resource has none. */
const isNarrow = ({ resource, hasNamespace }: EtcdLists | CacheLists): boolean =>
  hasNamespace === true ||
  findResource(pluralOfPrefix(resource.replace(/^\//, '')))?.resource.namespaced === false;

export function cacheVerdictText(of: CacheLists): VerdictText {
  const verdict = cacheVerdict(of);
  const advice = verdict === 'filtered' && isNarrow(of) ? WATCH_INSTEAD : CACHE_ADVICE[verdict];
  return { meaning: CACHE_MEANINGS[verdict](of), advice: advice === '' ? [] : [advice] };
}

const CACHE_MEANINGS: Readonly<Record<CacheVerdict, (of: CacheLists) => string>> = {
  fallbacks: ({ fellBack, consistent }) =>
    `${shareText(fellBack, consistent)} of the consistent reads (${figureText(fellBack)} of ${figureText(consistent)}) fell back to etcd, because the cache did not catch up within 3 s. The lists among them also count as lists from etcd.`,
  filtered: (of) =>
    `The cache scanned ${figureText(of.fetched)} objects to return ${figureText(of.returned)}; ${shareText(of.indexed, of.lists)} of the lists used an index. Selectors cause this, and before Kubernetes 1.38 so does paging: each page scans the rest of the range. It costs CPU time in the API server, but nothing in etcd.`,
  fine: () =>
    'Served from memory, without reading objects from etcd. The responses can still be large.',
  unknown: () => 'No verdict: the scrape has no count of fetched or returned objects.',
};

const CACHE_ADVICE: Readonly<Record<CacheVerdict, string>> = {
  fallbacks: 'Find out why the cache lags: a busy API server, a slow etcd, or a stuck watch.',
  filtered:
    'List one namespace, or select by a field with an index, such as spec.nodeName of pods. If a client pages, use a larger limit.',
  fine: '',
  unknown: '',
};
