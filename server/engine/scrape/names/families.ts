/**
 * An API server's list metrics, in the three forms that they have had. Upstream:
 * `pkg/storage/etcd3/metrics`, `pkg/storage/cacher/metrics` and, from 0.37, `pkg/storage/metrics`; read
 * at 0.30, 0.31, 0.32, 0.33, 0.34, 0.35, 0.36, 0.37 and 0.38.
 */
import { pluralOf } from '#common/cluster/groupResource';
import { resourceOfGoType } from './goTypes';
import { COUNTED_KEYS, DATABASE_SIZES, MEMBER_METRICS } from './storageRoles';
import { STORED_METRICS } from '../storage/storedCounts';
import type { MetricRole } from './metricRole';

const STORAGE = 'apiserver_storage_list_';
const CACHE = 'apiserver_cache_list_';
const WEBHOOK = 'apiserver_admission_webhook_';

/** A gauge of watches and other requests that stay open. */
export const OPEN_REQUESTS = 'apiserver_longrunning_requests';

/** A gauge that is 1 for each APIService that is unavailable. */
export const UNAVAILABLE_APIS = 'aggregator_unavailable_apiservice';

/** Only a server with an encryption configuration counts these. */
export const TRANSFORMATIONS = 'apiserver_storage_transformation_operations_total';
export const COMPRESSIONS = 'apiserver_storage_compression_operations_total';

/** The only buckets that are kept. The last two are Kubernetes' objectives for one object and for a list. */
export const BUCKET_SECONDS = { fast: 0.2, objective: 1, list: 30 } as const;

const timed = (name: string, count: MetricRole, seconds: MetricRole): [string, MetricRole][] => [
  [`${name}_seconds_count`, count],
  [`${name}_seconds_sum`, seconds],
];

/** The role of each metric, by sample name. */
export const ROLES: ReadonlyMap<string, MetricRole> = new Map<string, MetricRole>([
  [`${STORAGE}total`, 'lists'],
  [`${STORAGE}fetched_objects_total`, 'fetched'],
  [`${STORAGE}evaluated_objects_total`, 'evaluated'],
  [`${STORAGE}returned_objects_total`, 'returned'],
  ...timed(`${STORAGE}duration`, 'listCount', 'listSeconds'),
  ['etcd_requests_total', 'requests'],
  ['etcd_request_errors_total', 'requestErrors'],
  ...timed('etcd_request_duration', 'requestCount', 'requestSeconds'),
  // Some articles use this name for the same histogram.
  ...timed('apiserver_etcd_request_duration', 'requestCount', 'requestSeconds'),
  ['apiserver_storage_decode_errors_total', 'decodeErrors'],
  [`${CACHE}total`, 'cacheLists'],
  [`${CACHE}fetched_objects_total`, 'cacheFetched'],
  [`${CACHE}returned_objects_total`, 'cacheReturned'],
  ['apiserver_watch_cache_consistent_read_total', 'consistentReads'],
  ['apiserver_request_total', 'apiRequests'],
  ...timed('apiserver_request_duration', 'apiTimed', 'apiSeconds'),
  ['apiserver_request_duration_seconds_bucket', 'otherWithin'],
  ['apiserver_request_body_size_bytes_sum', 'bodyBytes'],
  [OPEN_REQUESTS, 'sample'],
  [TRANSFORMATIONS, 'sample'],
  [COMPRESSIONS, 'sample'],
  ['authentication_attempts', 'authentications'],
  ['apiserver_flowcontrol_read_vs_write_current_requests_count', 'nanoseconds'],
  ['apiserver_response_sizes_sum', 'apiBytes'],
  ['apiserver_selfrequest_total', 'selfRequests'],
  ['authorization_attempts_total', 'authorizations'],
  ...timed(`${WEBHOOK}admission_duration`, 'webhookCalls', 'webhookSeconds'),
  [`${WEBHOOK}rejection_total`, 'webhookRejections'],
  [`${WEBHOOK}fail_open_total`, 'webhookFailOpen'],
  [`${WEBHOOK}rejection_count`, 'webhookRejectionsOld'],
  [`${WEBHOOK}fail_open_count`, 'webhookFailOpenOld'],
  ...timed('apiserver_crd_conversion_webhook_duration', 'conversionCalls', 'conversionSeconds'),
  ['apiserver_audit_error_total', 'auditErrors'],
  ...timed('apiserver_authorization_webhook_duration', 'authorizerCalls', 'authorizerSeconds'),
  ...timed('authentication_token_cache_request_duration', 'tokenChecks', 'tokenSeconds'),
  ...timed('apiserver_watch_cache_read_wait', 'cacheWaits', 'cacheWaitSeconds'),
  ['apiserver_admission_controller_admission_duration_seconds_count', 'admissionRejections'],
  ['apiserver_request_terminations_total', 'terminations'],
  [UNAVAILABLE_APIS, 'sample'],
  ['apiserver_flowcontrol_rejected_requests_total', 'flowRejections'],
  ['apiserver_flowcontrol_request_execution_seconds_sum', 'flowSeconds'],
  ['apiserver_init_events_total', 'initialEvents'],
  ['apiserver_watch_events_sizes_count', 'watchEvents'],
  ['apiserver_watch_events_sizes_sum', 'watchBytes'],
  ['apiserver_storage_consistency_checks_total', 'cacheChecks'],
  ['apiserver_watch_cache_initializations_total', 'cacheFills'],
  ...STORED_METRICS.map((name): [string, MetricRole] => [name, 'stored']),
  ...[...DATABASE_SIZES, ...MEMBER_METRICS].map((name): [string, MetricRole] => [name, 'sample']),
  [COUNTED_KEYS, 'stored'],
  ['process_start_time_seconds', 'start'],
  ['go_memstats_last_gc_time_seconds', 'lastGc'],
  ['kubernetes_build_info', 'build'],
  ['kubernetes_feature_enabled', 'gate'],
]);

/** Which labels an API server gives its lists, and so which releases it may be of. */
export type Dialect =
  /** `{resource}` and `{operation,type}`: up to 1.33. */
  | 'resource'
  /** `{group,resource}`: 1.34 to 1.36. */
  | 'group'
  /** `{group,resource,storage}`: 1.37 and newer. */
  | 'storage';

/** Roles of the storage layer's lists, whose labels tell the dialect. */
export const LIST_ROLES: ReadonlySet<MetricRole> = new Set([
  'lists',
  'fetched',
  'evaluated',
  'returned',
]);

/** The roles of lists and watches, and those of other requests. Upstream: `pkg/endpoints/metrics`. */
const OTHER_ROLES: ReadonlyMap<MetricRole, MetricRole> = new Map<MetricRole, MetricRole>([
  ['apiRequests', 'otherRequests'],
  ['apiSeconds', 'otherSeconds'],
  ['apiTimed', 'otherTimed'],
  ['apiBytes', 'otherBytes'],
]);

/** Whether a series counts requests that are neither lists nor watches of a resource. */
export function isOtherRequest(role: MetricRole, labels: Labels): boolean {
  if (!OTHER_ROLES.has(role) && role !== 'otherWithin') return false;

  const verb = labels.get('verb');
  const isOfResource = (labels.get('resource') ?? '') !== '' && !labels.get('subresource');
  return !isOfResource || (verb !== 'LIST' && verb !== 'WATCH');
}

/** The role of one series of a metric. Undefined if it is not kept. */
export function roleOfSeries(role: MetricRole | undefined, labels: Labels): MetricRole | undefined {
  if (role === 'otherWithin') {
    const { fast, objective, list } = BUCKET_SECONDS;
    const ofLists: number[] = labels.get('verb') === 'LIST' ? [list] : [];
    const kept = isOtherRequest(role, labels) ? [fast, objective] : ofLists;
    return kept.includes(Number(labels.get('le'))) ? role : undefined;
  }

  // This count serves only as a clock, so one of its series is enough.
  if (role === 'nanoseconds') {
    const isKept = labels.get('phase') === 'executing' && labels.get('request_kind') === 'readOnly';
    return isKept ? role : undefined;
  }

  if (role === 'admissionRejections') return labels.get('rejected') === 'true' ? role : undefined;

  if (role === 'terminations' && labels.get('code') !== '429') {
    const isKept = labels.get('component') === 'aggregator' && labels.get('code') === '503';
    return isKept ? 'aggregatorErrors' : undefined;
  }

  return role !== undefined && isOtherRequest(role, labels) ? OTHER_ROLES.get(role) : role;
}

/** One counter, under labels that all three forms share. */
export interface Counter {
  readonly role: MetricRole;
  readonly group: string;
  /** A cache's prefix, such as `/pods`, where the form up to 1.33 names no resource. */
  readonly resource: string;
  readonly storage: string;
  readonly operation: string;
  readonly streamed: string;
  readonly index: string;
  readonly success: string;
  readonly fallback: string;
  /** The HTTP code of a request, the result of a cache check, or why a request to etcd failed. */
  readonly status: string;
  /** A request's scope: `cluster`, `namespace` or `resource`. */
  readonly scope: string;
  readonly value: number;
}

/** A map key that is equal for the same counter of two scrapes, whatever form each has. */
export function counterKey(counter: Counter): string {
  const { role, group, resource, storage, operation, streamed, index, success, fallback } = counter;
  const labels = [storage, operation, streamed, index, success, fallback];
  return [role, group, resource, ...labels, counter.status, counter.scope].join('\0');
}

type Labels = ReadonlyMap<string, string>;

const REQUEST_ROLES: ReadonlySet<MetricRole> = new Set<MetricRole>([
  ...OTHER_ROLES.keys(),
  ...OTHER_ROLES.values(),
  'otherWithin',
  'bodyBytes',
  'selfRequests',
  'terminations',
]);

const STATUS_LABELS: Partial<Record<MetricRole, string>> = {
  requestErrors: 'reason',
  cacheChecks: 'status',
  otherWithin: 'le',
  authentications: 'result',
  authorizations: 'result',
  webhookRejections: 'error_type',
  webhookRejectionsOld: 'error_type',
  conversionCalls: 'succeeded',
  conversionSeconds: 'succeeded',
  authorizerCalls: 'result',
  authorizerSeconds: 'result',
  tokenChecks: 'status',
  tokenSeconds: 'status',
};

/** A counter's `index`, unless `nameLabel` has a label for it. */
function indexOf(role: MetricRole, label: (name: string) => string): string {
  if (role.startsWith('flow')) return `${label('priority_level')}/${label('flow_schema')}`;
  return label(REQUEST_ROLES.has(role) ? 'subresource' : 'index');
}

/** For the counters of a webhook, a plugin or an API: the label that has its name. */
function nameLabel(role: MetricRole): string | undefined {
  if (role.startsWith('conversion')) return 'crd_name';
  if (role === 'aggregatorErrors') return 'group';
  if (role === 'auditErrors') return 'plugin';
  return /^(?:webhook|authorizer|admission)/.test(role) ? 'name' : undefined;
}

/** A request for the discovery of an aggregated API has the group only in its path. */
const GROUP_PATH = /^\/apis\/([^/]+)/;

/** Converts a series into a counter, with only the labels that matter for its role. */
export function counterOf(role: MetricRole, labels: Labels, value: number): Counter {
  const label = (name: string): string => labels.get(name) ?? '';
  const named = nameLabel(role);
  if (named !== undefined) {
    // These counters' label `type` is not a resource. A CRD has the name of its resource.
    const resource = new Map([['resource', label('crd_name')]]);
    const status = label(STATUS_LABELS[role] ?? '');
    const index = label(named) || (GROUP_PATH.exec(label('subresource'))?.[1] ?? '');
    return { ...counterOf('sample', resource, value), role, index, status };
  }

  const isApi = REQUEST_ROLES.has(role);

  // Up to 1.33, watch events are counted by kind.
  const isByKind = labels.has('kind') && (role === 'watchEvents' || role === 'watchBytes');
  return {
    role,
    ...(isByKind
      ? { group: label('group'), resource: pluralOf(label('kind')) }
      : resourceOfLabels(labels)),
    storage: label('storage') === '' && LIST_ROLES.has(role) ? 'etcd' : label('storage'),
    operation: label(isApi ? 'verb' : 'operation'),
    streamed: label('streamed'),
    index: indexOf(role, label),
    success: label('success'),
    fallback: label('fallback'),
    status: label(STATUS_LABELS[role] ?? (isApi ? 'code' : '')),
    scope: isApi ? label('scope') : '',
    value,
  };
}

/**
 * Reads which resource a series is about. `deployments.apps` is split into resource and group, as in
 * later forms. A path stays whole, and so does the Go type of custom resources.
 */
export function resourceOfLabels(labels: Labels): Pick<Counter, 'group' | 'resource'> {
  const group = labels.get('group');
  const named = labels.get('resource') ?? labels.get('type') ?? labels.get('resource_prefix') ?? '';
  const typed = named.startsWith('*') ? resourceOfGoType(named) : undefined;
  if (typed !== undefined) return typed;
  if (group !== undefined || /^[/*]/.test(named)) return { group: group ?? '', resource: named };

  const dot = named.indexOf('.');
  if (dot < 0) return { group: '', resource: named };
  return { group: named.slice(dot + 1), resource: named.slice(0, dot) };
}

export function dialectOf(role: MetricRole, labels: Labels): Dialect | undefined {
  if (!LIST_ROLES.has(role)) return undefined;
  if (labels.has('storage')) return 'storage';
  return labels.has('group') ? 'group' : 'resource';
}
