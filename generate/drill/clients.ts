/** The clients that `test/drill` runs, each with known habits. */

/** The name of the throttled client, and of its flow schema and priority level. */
export const THROTTLED = 'retry-storm';

export const RESOURCES = ['pods', 'events', 'secrets'] as const;
export type Resource = (typeof RESOURCES)[number];

export interface Client {
  readonly name: string;
  readonly resource: Resource;
  /** The core group when absent. */
  readonly group?: string;
  readonly namespace?: string;
  readonly query?: Readonly<Record<string, string>>;
  /** A single list when absent. `walk` follows the continue tokens; `burst` sends many lists at once. */
  readonly habit?: 'walk' | 'watch' | 'deletecollection' | 'burst';
  /** JSON when absent. */
  readonly format?: 'protobuf' | 'metadata';
  /** Repetitions per measurement. Defaults to 1. */
  readonly times?: number;
}

const PAGER: Client = { name: 'pager', resource: 'pods', query: { limit: '250' }, habit: 'walk' };
const WEB_PAGER: Client = {
  name: 'web-pager',
  resource: 'pods',
  query: { labelSelector: 'app=web', limit: '30' },
  habit: 'walk',
};

export const CLIENTS: readonly Client[] = [
  { name: 'rare-poller', resource: 'pods', query: { labelSelector: 'app=canary', limit: '50' } },
  { name: 'inventory', resource: 'pods', times: 16 },
  { name: 'stale-reader', resource: 'pods', query: { limit: '250', resourceVersion: '0' } },
  PAGER,
  WEB_PAGER,
  { name: 'log-agent', resource: 'pods', query: { fieldSelector: 'spec.nodeName=node-3' } },
  {
    name: 'edge-agent',
    resource: 'pods',
    query: { fieldSelector: 'spec.nodeName=node-8', limit: '500', resourceVersion: '0' },
  },
  { name: 'team-reader', resource: 'pods', namespace: 'app-04' },
  { name: 'protobuf-reader', resource: 'pods', format: 'protobuf' },
  { name: 'metadata-reader', resource: 'pods', format: 'metadata' },
  {
    name: 'informer',
    resource: 'pods',
    query: {
      sendInitialEvents: 'true',
      resourceVersionMatch: 'NotOlderThan',
      allowWatchBookmarks: 'true',
    },
    habit: 'watch',
  },
  // The cleaners match nothing, so they can run again.
  {
    name: 'cleaner',
    resource: 'pods',
    namespace: 'app-07',
    query: { labelSelector: 'app=retired' },
    habit: 'deletecollection',
  },
  {
    name: 'event-cleaner',
    resource: 'events',
    namespace: 'app-07',
    query: { fieldSelector: 'reason=Evicted' },
    habit: 'deletecollection',
  },
  { name: 'event-exporter', resource: 'events', times: 5 },
  { name: 'new-event-exporter', resource: 'events', group: 'events.k8s.io' },
  { name: 'event-tail', resource: 'events', query: { fieldSelector: 'type=Normal', limit: '10' } },
  {
    name: 'describer',
    resource: 'events',
    namespace: 'app-02',
    query: { fieldSelector: 'involvedObject.name=web', limit: '500' },
  },
  {
    name: 'warning-poller',
    resource: 'events',
    query: { fieldSelector: 'type=Warning', limit: '50' },
  },
  {
    name: 'event-watcher',
    resource: 'events',
    query: { fieldSelector: 'type=Warning' },
    habit: 'watch',
    times: 6,
  },
  { name: 'secret-scanner', resource: 'secrets', times: 8 },
  { name: THROTTLED, resource: 'pods', habit: 'burst' },
];

/** From 1.34 their later pages come from the cache. Up to 1.37, etcd serves them if a compaction followed the last write. */
export const PAGERS: readonly Client[] = [PAGER, WEB_PAGER];

export function requestPath(
  { group, namespace, resource, query, habit }: Client,
  more: Readonly<Record<string, string>> = {},
): string {
  const api = group === undefined ? '/api/v1' : `/apis/${group}/v1`;
  const scope = namespace === undefined ? '' : `/namespaces/${namespace}`;
  const watch = habit === 'watch' ? { watch: 'true' } : {};
  const search = new URLSearchParams({ ...watch, ...query, ...more }).toString();
  return `${api}${scope}/${resource}${search && '?'}${search}`;
}
