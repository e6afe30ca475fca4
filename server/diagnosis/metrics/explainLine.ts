/** Explains one line of a scrape, with related numbers of the same scrape. */
import { qualifiedName } from '#common/cluster/groupResource';
import { figureText, ratioText, workText } from '#common/text/figures';
import { bytesText } from '#common/text/numbers';
import { isOtherRequest, resourceOfLabels } from '#engine/scrape/names/families';
import type { ServerScrape } from '#engine/scrape/model';
import { ScrapeReader } from '#engine/scrape/read/scrapeReader';
import {
  countFault,
  SampleError,
  SampleParser,
  type Sample,
} from '#engine/scrape/read/sampleParser';
import type { ApiRequests } from '#engine/scrape/requests/apiRequests';
import type { CacheLists, EtcdLists } from '#engine/scrape/requests/listCounts';
import { resourceLoads, type ResourceLoad } from '#engine/scrape/requests/resourceLoads';
import { NEWEST_VERSION } from '#protocol/kubernetes';
import { ratio } from './lists/verdict';
import { cacheVerdictText, judgeEtcdLists, type VerdictText } from './lists/verdictText';

export interface LineExplanation {
  /** What the line's number means. */
  readonly about: string;
  /** Related numbers; may be empty. */
  readonly beside: string;
  readonly words: VerdictText | undefined;
}

interface MetricLine {
  readonly value: number;
  /** `pods`, or the prefix of a cache. */
  readonly resource: string;
  readonly label: (name: string) => string;
}

type About = (line: MetricLine) => string;

const isCached = ({ label }: MetricLine): boolean => label('storage') === 'watchcache';

const lists: About = (line) => {
  const { value, resource, label } = line;
  const what = `${figureText(value)} LISTs of ${resource}`;
  if (isCached(line)) return `${what} were served by the watch cache${indexText(line)}.`;

  const isOld = label('storage') === '';
  return `${what} were read from etcd.${isOld ? REVISION_READS : ''}`;
};

const REVISION_READS =
  ' Before 1.37 each consistent read from the watch cache counts too: it asks etcd for the current revision.';

const fetched: About = (line) =>
  isCached(line)
    ? `${figureText(line.value)} objects in the watch cache were scanned for LISTs of ${line.resource}${indexText(line)}. etcd read nothing for them.`
    : `${figureText(line.value)} objects were read from etcd and sent to the API server for LISTs of ${line.resource}.`;

const evaluated: About = (line) =>
  isCached(line)
    ? 'The watch cache does not count what it tests: this is always 0.'
    : `${figureText(line.value)} fetched objects of ${line.resource} were decoded and tested against the selector.`;

const returned: About = ({ value, resource }) =>
  `${figureText(value)} objects of ${resource} were returned to the clients of these LISTs.`;

function indexText({ label }: MetricLine): string {
  return label('index') === '' ? '' : ` using the index ${label('index')}`;
}

/** Adapts a storage metric's explanation to the watch cache's own metric, as it was named before 1.37. */
const ofCache =
  (about: About): About =>
  (line) =>
    about({
      ...line,
      label: (name) => (name === 'storage' ? 'watchcache' : line.label(name)),
    });

const listSeconds: About = ({ resource, label }) => {
  const streamed = label('streamed') === 'true' ? ' that were streamed' : '';
  return `How long LISTs of ${resource}${streamed} took in the storage layer, with decoding.`;
};

const OPERATIONS: ReadonlyMap<string, string> = new Map([
  ['list', 'Pages of LISTs, and the initial list of watches that bypass the watch cache.'],
  ['listStream', 'RangeStream calls: LISTs without a limit or without a selector, on etcd 3.7.'],
  ['get', 'Reads of one key.'],
  ['updateGet', 'Reads of an object before it is updated.'],
  ['deleteGet', 'Reads of an object before it is deleted.'],
  [
    'getCurrentResourceVersion',
    'Reads of the current revision, for consistent reads from the cache.',
  ],
]);

const operationText = ({ label, resource }: MetricLine): string =>
  `operation ${label('operation')}, ${resource}. ${OPERATIONS.get(label('operation')) ?? ''}`.trimEnd();

const requests: About = (line) =>
  `${figureText(line.value)} requests to etcd: ${operationText(line)}`;
const failedRequests: About = (line) =>
  line.label('reason') === 'Conflict'
    ? `${figureText(line.value)} writes met an object that had changed or existed already, which is no failure of etcd: ${operationText(line)}`
    : `${figureText(line.value)} requests to etcd failed: ${operationText(line)}`;
const requestSeconds: About = (line) => `How long requests to etcd took: ${operationText(line)}`;

const consistent: About = ({ value, resource, label }) => {
  const end = label('success') === 'false' ? 'failed in' : 'were answered by';
  const reads = `${figureText(value)} consistent reads of ${resource}`;
  switch (label('fallback')) {
    case 'true':
      return `${reads} ${end} etcd: the watch cache did not catch up within 3 s.`;
    case 'skipped':
      return `${reads} were refused with 429: the watch cache did not catch up in time.`;
    default:
      return `${reads} ${end} the watch cache.`;
  }
};

const requestsOf = ({ label, resource }: MetricLine): string =>
  `${label('verb') === 'WATCH' ? 'watches' : 'LISTs'} of ${resource}`;

const apiRequests: About = (line) => {
  const code = line.label('code');
  const why =
    code === '429' ? ' Flow control rejected them, or the watch cache was not ready.' : '';
  const note =
    line.label('verb') === 'WATCH' ? 'A watch counts when it ends.' : 'Each page counts as one.';
  return `${figureText(line.value)} ${requestsOf(line)} were answered with ${code}.${why} ${note}`;
};

const apiSeconds: About = (line) =>
  line.label('verb') === 'WATCH'
    ? `How long ${requestsOf(line)} stayed open. This is not a cost.`
    : `How long ${requestsOf(line)} took, with their wait in a queue. Those that flow control rejected are not timed.`;

const apiBytes: About = (line) =>
  `Sizes of the responses to ${requestsOf(line)}, after compression.`;

const CHECK_RESULTS: ReadonlyMap<string, string> = new Map([
  ['success', 'found it equal to etcd'],
  ['failure', 'found that it differs from etcd'],
]);

const cacheChecks: About = ({ value, resource, label }) =>
  `${figureText(value)} checks of the watch cache of ${resource} ${CHECK_RESULTS.get(label('status')) ?? 'did not finish'}. About every five minutes, the server lists all objects from both. These lists are counted like those of clients.`;

const ABOUT: ReadonlyMap<string, About> = new Map([
  ['apiserver_storage_list_total', lists],
  ['apiserver_storage_list_fetched_objects_total', fetched],
  ['apiserver_storage_list_evaluated_objects_total', evaluated],
  ['apiserver_storage_list_returned_objects_total', returned],
  ['apiserver_storage_list_duration_seconds', listSeconds],
  ['etcd_requests_total', requests],
  ['etcd_request_errors_total', failedRequests],
  ['etcd_request_duration_seconds', requestSeconds],
  ['apiserver_etcd_request_duration_seconds', requestSeconds],
  [
    'apiserver_storage_decode_errors_total',
    ({ value, resource }) =>
      `${figureText(value)} stored objects of ${resource} could not be decoded.`,
  ],
  ['apiserver_cache_list_total', ofCache(lists)],
  ['apiserver_cache_list_fetched_objects_total', ofCache(fetched)],
  ['apiserver_cache_list_returned_objects_total', returned],
  ['apiserver_watch_cache_consistent_read_total', consistent],
  ['apiserver_request_total', apiRequests],
  ['apiserver_request_duration_seconds', apiSeconds],
  ['apiserver_response_sizes', apiBytes],
  ['apiserver_storage_consistency_checks_total', cacheChecks],
  [
    'apiserver_init_events_total',
    ({ value, resource }) =>
      `The watch cache sent ${figureText(value)} events when watches of ${resource} began: current objects, or changes that they had missed.`,
  ],
  [
    'apiserver_watch_events_sizes',
    () => 'Sizes of the events that watches sent, including the objects that they began with.',
  ],
  [
    'apiserver_watch_cache_initializations_total',
    ({ value, resource }) =>
      `The watch cache of ${resource} was filled from etcd ${figureText(value)} times. Once is normal.`,
  ],
  [
    'apiserver_flowcontrol_rejected_requests_total',
    ({ value, label }) =>
      `Flow control rejected ${figureText(value)} requests of FlowSchema ${label('flow_schema')} with 429 (${label('reason')}). This counts all verbs.`,
  ],
]);

const API_NAMES = /^apiserver_(?:request_|response_sizes)/;

/**
 * Explains the metric on one line of a scrape. Undefined for a line that is not about lists. `lines`
 * must include the scrape's list metrics of the same resource, in order. Other lines are ignored.
 */
export function explainLine(lines: readonly string[], index: number): LineExplanation | undefined {
  const sample = sampleOf(lines[index] ?? '');
  const about = ABOUT.get(sample?.name.replace(/_(?:bucket|sum|count)$/, '') ?? '');
  if (sample === undefined || about === undefined) return undefined;
  if (API_NAMES.test(sample.name) && isOtherRequest('apiRequests', sample.labels)) return undefined;

  const fault = countFault(sample.value);
  if (fault !== undefined) {
    return { about: `This line is skipped: ${fault}.`, beside: '', words: undefined };
  }

  const resource = qualifiedName(resourceOfLabels(sample.labels));
  const label = (name: string): string => sample.labels.get(name) ?? '';
  const text = `${about({ value: sample.value, resource, label })}${partText(sample)}`;
  const server = serverOf(lines, index, label('instance'));
  const loads = resourceLoads(server === undefined ? [] : [server]);
  return { about: text, beside: '', words: undefined, ...besideOf(loads, sample, resource) };
}

function sampleOf(line: string): Sample | undefined {
  try {
    return new SampleParser().parse(line.trim());
  } catch (error) {
    if (error instanceof SampleError) return undefined;

    throw error;
  }
}

/** A sentence about the part of a histogram that the line holds: its sum, its count or a bucket. */
function partText({ name, labels, value }: Sample): string {
  const isBytes = name.includes('_sizes_');
  if (name.endsWith('_sum')) return ` Total: ${isBytes ? bytesText(value) : workText(value)}.`;

  const most = labels.get('le') ?? '';
  if (name.endsWith('_count') || most === '+Inf') return ` Count: ${figureText(value)}.`;
  if (!name.endsWith('_bucket') || most === '') return '';

  const bound = isBytes ? `had ${bytesText(Number(most))}` : `took ${most} s`;
  return ` ${figureText(value)} ${bound} at most.`;
}

function serverOf(
  lines: readonly string[],
  index: number,
  instance: string,
): ServerScrape | undefined {
  const reader = new ScrapeReader('');
  reader.push(`${lines.join('\n')}\n`);
  const { servers } = reader.end();
  const own = servers.filter(({ name, isInstance }) => !isInstance || name === instance);
  return own.findLast(({ lines: [first] }) => first <= index + 1) ?? own[0];
}

const CACHE_NAMES = /^apiserver_(?:cache_list|watch_cache)_/;

/** The list figures of a line's resource, as counted, and a verdict that leaves out the server's own reads. */
function besideOf(
  loads: readonly ResourceLoad[],
  { name, labels }: Sample,
  resource: string,
): Omit<LineExplanation, 'about'> | undefined {
  if (API_NAMES.test(name)) {
    const load = loads.find((each) => each.resource === resource);
    return load && { beside: apiText(load.api), words: undefined };
  }

  if (labels.get('storage') === 'watchcache' || CACHE_NAMES.test(name)) {
    const row = loads.find(({ cache }) => cache?.all.resource === resource)?.cache;
    return row && { beside: cacheText(row.all), words: cacheVerdictText(row.clients) };
  }

  if (!['list', 'listStream', undefined].includes(labels.get('operation'))) return undefined;

  const load = loads.find(({ etcd }) => etcd?.all.resource === resource);
  if (load?.etcd === undefined) return undefined;

  // One resource's lines do not show the version.
  const { words } = judgeEtcdLists({ ...load.etcd.clients, version: NEWEST_VERSION }, load.own);
  return { beside: etcdText(load.etcd.all), words };
}

const apiText = ({ lists: served, rejected, bytes, seconds }: ApiRequests): string =>
  `${figureText(served)} lists sent ${figureText(bytes, bytesText)} in ${workText(seconds)}; ${figureText(rejected)} were rejected`;

function etcdText(row: EtcdLists): string {
  const { fetched: read, evaluated: tested, returned: sent, requests: asked } = row;
  return [
    `${figureText(read)} fetched : ${figureText(tested)} tested : ${figureText(sent)} returned`,
    `${ratioText(ratio(read, sent))} fetched for each one returned`,
    `${figureText(row.lists)} lists, ${figureText(asked)} requests to etcd in ${workText(row.requestSeconds)}`,
  ].join('; ');
}

function cacheText(row: CacheLists): string {
  const { fetched: read, returned: sent, consistent: asked } = row;
  return [
    `${figureText(row.lists)} lists, ${figureText(read)} scanned : ${figureText(sent)} returned`,
    ...(asked === undefined
      ? []
      : [`${figureText(asked)} consistent reads, ${figureText(row.fellBack)} fell back to etcd`]),
  ].join('; ');
}
