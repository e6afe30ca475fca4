/** What a small, healthy API server answers. */
import { pluralOf } from '#common/cluster/groupResource';
import { BUILT_IN } from '#engine/kube/resources/resources';
import { readyzText } from '#test/apiServer/readyzText';
import { requestDump } from '#test/apiServer/requestDump';
import { deployment, namespace, object, pod, service } from '#test/objects/kubeObjects';
import type { KubeJson } from '#test/objects/kubeObjects';

export const REVISION = 7;
const VERSION = { major: '1', minor: '34', gitVersion: 'v1.34.3', platform: 'linux/amd64' };
const GROUP = 'monitoring.coreos.com';

const OBJECTS: KubeJson[] = [
  namespace('shop'),
  deployment('web', { app: 'web' }),
  service('web', { app: 'web' }, { labels: { app: 'web' } }),
  ...['db-0', 'web-1', 'web-2', 'web-3', 'zk-0'].map((name) =>
    pod(
      name,
      { app: name.replace(/-.*/, '') },
      name.startsWith('web') ? 'Deployment/web' : undefined,
    ),
  ),
  object(`${GROUP}/v1 ServiceMonitor`, 'web', { selector: { matchLabels: { app: 'web' } } }),
].map((each) => ({ ...each, metadata: { ...each.metadata, resourceVersion: '5' } }));

const MONITORS = { plural: 'servicemonitors', kind: 'ServiceMonitor', shortNames: ['smon'] };
const DEFINITION = {
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  metadata: { name: `servicemonitors.${GROUP}` },
  spec: {
    group: GROUP,
    scope: 'Namespaced',
    names: MONITORS,
    versions: [
      {
        name: 'v1',
        served: true,
        storage: true,
        additionalPrinterColumns: [
          { name: 'App', type: 'string', jsonPath: '.spec.selector.matchLabels.app' },
        ],
      },
    ],
  },
};

const verbs = ['get', 'list', 'watch'];
const STORED = { verbs, storageVersionHash: 'aGFzaA==' };
const RESOURCES = [
  ...BUILT_IN.map(({ group, kind, resource, namespaced = true }) => ({
    group,
    entry: { name: resource, kind, namespaced, ...STORED },
  })),
  { group: GROUP, entry: { ...MONITORS, name: MONITORS.plural, namespaced: true, ...STORED } },
  // Without a hash and a definition, this is an aggregated API.
  { group: GROUP, entry: { name: 'gauges', kind: 'Gauge', namespaced: true, verbs } },
];

/** Discovery names only these, which keeps the number of requests small. */
const DISCOVERED = ['namespaces', 'pods', 'services', 'deployments', 'servicemonitors'];

function describeGroup(name: string): object {
  const preferredVersion = { groupVersion: `${name}/v1`, version: 'v1' };
  return { name, versions: [preferredVersion], preferredVersion };
}

const objectsOf = (plural: string): KubeJson[] =>
  OBJECTS.filter(({ kind }) => pluralOf(kind) === plural);

export interface Reply {
  readonly status: number;
  readonly type: string;
  readonly body: string;
  /** A watch stays open after its body. */
  readonly isWatch?: boolean;
}

export const json = (value: object, status = 200): Reply => ({
  status,
  type: 'application/json',
  body: JSON.stringify(value),
});
export const plain = (body: string): Reply => ({ status: 200, type: 'text/plain', body });

export const refusal = (code: number, reason: string): Reply =>
  json({ kind: 'Status', apiVersion: 'v1', status: 'Failure', code, reason }, code);

export class ContextCluster {
  /** The lists of Pods so far, which the metrics count. */
  private podLists = 100;

  constructor(private readonly hidesMetrics: boolean) {}

  reply({ pathname, searchParams }: URL): Reply {
    if (pathname === '/version') return json(VERSION);
    if (pathname === '/readyz') return plain(readyzText([]));
    if (pathname.startsWith('/debug/')) return plain(requestDump(Date.now(), []));
    if (pathname === '/metrics') {
      return this.hidesMetrics ? refusal(403, 'Forbidden') : plain(this.metrics());
    }
    if (pathname === '/apis') return json({ groups: ['apps', GROUP].map(describeGroup) });
    if (pathname.endsWith(`/${DEFINITION.metadata.name}`)) return json(DEFINITION);
    const [, onlyGroup] = /^\/apis\/([^/]+)$/.exec(pathname) ?? [];
    if (onlyGroup !== undefined) return json(describeGroup(onlyGroup));
    const [, group = '', within, plural, name] =
      /^\/(?:api|apis\/([^/]+))\/v\w+(?:\/namespaces\/([^/]+)(?=\/))?(?:\/(\w+)(?:\/([^/]+))?)?$/.exec(
        pathname,
      ) ?? [];
    const served = RESOURCES.filter((each) => each.group === group).map(({ entry }) => entry);
    if (plural === undefined) {
      const isSmall = group === '' || group === 'apps';
      return json({ resources: served.filter((it) => !isSmall || DISCOVERED.includes(it.name)) });
    }
    const kind = served.find((each) => each.name === plural)?.kind;
    const all = objectsOf(plural).filter((it) => (within ?? 'shop') === 'shop' && it.kind === kind);
    if (kind === undefined) return refusal(404, 'NotFound');
    if (name !== undefined) {
      const found = all.find(({ metadata }) => metadata.name === name);
      return found ? json(found) : refusal(404, 'NotFound');
    }
    if (searchParams.has('watch')) return watch(Number(searchParams.get('resourceVersion')));
    if (plural === 'pods') this.podLists++;
    const type = { kind: `${kind}List`, apiVersion: group === '' ? 'v1' : `${group}/v1` };
    return json({ ...type, ...page(all, searchParams, within === undefined) });
  }

  private metrics(): string {
    const pods = 'group="",resource="pods"';
    const stored = DISCOVERED.flatMap((plural) => {
      const group = RESOURCES.find(({ entry }) => entry.name === plural)?.group;
      const of = `group="${group}",resource="${plural}"`;
      return [
        `apiserver_resource_objects{${of}} ${objectsOf(plural).length}`,
        `apiserver_resource_size_estimate_bytes{${of}} ${objectsOf(plural).length * 400}`,
      ];
    });
    const lists = this.podLists;
    const lines = [
      'kubernetes_build_info{git_version="v1.34.3"} 1',
      'process_start_time_seconds 1.79e+09',
      'apiserver_storage_size_bytes{storage_cluster_id="etcd-0"} 4e+06',
      `apiserver_request_total{code="200",${pods},verb="LIST"} ${lists}`,
      `apiserver_response_sizes_sum{${pods},verb="LIST"} ${lists * 2000}`,
      `apiserver_request_duration_seconds_sum{${pods},verb="LIST"} ${lists / 100}`,
      `apiserver_storage_list_total{${pods}} ${lists}`,
      `apiserver_storage_list_fetched_objects_total{${pods}} ${lists * 5}`,
      `apiserver_storage_list_evaluated_objects_total{${pods}} ${lists * 5}`,
      `apiserver_storage_list_returned_objects_total{${pods}} ${lists * 2}`,
      `etcd_requests_total{${pods},operation="list"} ${lists}`,
      ...stored,
    ];
    return `${lines.join('\n')}\n`;
  }
}

export const tokenAt = (start: string): string =>
  Buffer.from(JSON.stringify({ v: 'meta.k8s.io/v1', rv: REVISION, start })).toString('base64url');

function page(all: readonly KubeJson[], query: URLSearchParams, isEverywhere: boolean): object {
  const keyOf = ({ metadata: { name, namespace: within } }: KubeJson): string =>
    isEverywhere && within !== undefined ? `${within}/${name}` : name;
  const token = Buffer.from(query.get('continue') ?? '', 'base64url').toString();
  const { start = '' } = JSON.parse(token || '{}') as { start?: string };
  const [label, value] = query.get('labelSelector')?.split('=') ?? [];
  const wanted = query.get('fieldSelector')?.replace('metadata.name=', '');
  const following = all.filter((each) => keyOf(each) >= start.replace(/^\//, ''));
  const items = following
    .filter(({ metadata }) => (wanted ?? metadata.name) === metadata.name)
    .filter(({ metadata }) => !label || Reflect.get(metadata['labels'] ?? {}, label) === value)
    .slice(0, Number(query.get('limit') ?? Infinity));
  const last = items.length === Number(query.get('limit')) ? items.at(-1) : undefined;
  const left = last ? following.length - following.indexOf(last) - 1 : 0;

  // As in a token of the watch cache, a slash comes first.
  const more = last && left > 0 && { continue: tokenAt(`/${keyOf(last)}\0`) };
  const count = more && !label && { remainingItemCount: left };
  return { metadata: { resourceVersion: String(REVISION), ...more, ...count }, items };
}

/** One Pod is added after the list. */
function watch(after: number): Reply {
  const added = pod('web-9', { app: 'web' });
  const metadata = { ...added.metadata, resourceVersion: String(REVISION + 1) };
  const event = JSON.stringify({ type: 'ADDED', object: { ...added, metadata } });
  const body = after > REVISION ? '' : `${event}\n`;
  return { status: 200, type: 'application/json', body, isWatch: true };
}
