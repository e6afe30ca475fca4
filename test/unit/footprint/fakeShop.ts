/** An API server with the shop's objects and roles, and all built-in resources. */
import { BUILT_IN } from '#engine/kube/resources/resources';
import { namespace, type KubeJson } from '#test/objects/kubeObjects';
import {
  ContextCluster,
  json,
  plain,
  refusal,
  REVISION,
  tokenAt,
  type Reply,
} from '../../fault/sweep/contextCluster';
import { OBJECTS, TENANT_RESOURCES, type Role } from './shop';

const PATH =
  /^\/(?:api|apis\/([^/]+))\/v\w+(?:\/namespaces\/([^/]+)(?=\/))?(?:\/(\w+)(?:\/([^/]+))?)?$/;
const VIEWED_GROUPS = ['', 'apps', 'autoscaling', 'batch', 'networking.k8s.io', 'policy'];
const FORBIDDEN = refusal(403, 'Forbidden');
const NOT_FOUND = refusal(404, 'NotFound');

const SYSTEM_NAMESPACES = ['default', 'kube-node-lease', 'kube-public', 'kube-system'];
const FLOW_SCHEMA = {
  apiVersion: 'flowcontrol.apiserver.k8s.io/v1',
  kind: 'FlowSchema',
  metadata: { name: 'global-default' },
  spec: {
    priorityLevelConfiguration: { name: 'global-default' },
    rules: [
      {
        subjects: [{ kind: 'Group', group: { name: 'system:authenticated' } }],
        resourceRules: [{ verbs: ['*'], apiGroups: ['*'], resources: ['*'], clusterScope: true }],
      },
    ],
  },
};
const STORED = [...SYSTEM_NAMESPACES.map((name) => namespace(name)), FLOW_SCHEMA, ...OBJECTS];

/** A real server has two versions of this group, and each takes a request. */
const AUTOSCALING = json({
  versions: [{ groupVersion: 'autoscaling/v2' }, { groupVersion: 'autoscaling/v1' }],
});

const RESOURCES = BUILT_IN.map(({ group, resource, kind, namespaced = true }) => ({
  group,
  name: resource,
  kind,
  namespaced,
  verbs: ['get', 'list', 'watch'],
}));
type Resource = (typeof RESOURCES)[number];

const resourcesOf = (group: string): Resource[] => RESOURCES.filter((each) => each.group === group);
const objectsOf = (kind: string): KubeJson[] => STORED.filter((each) => each.kind === kind);

const AGGREGATED_DISCOVERY = json({
  kind: 'APIGroupDiscoveryList',
  items: [...new Set(RESOURCES.map(({ group }) => group))].filter(Boolean).map((group) => {
    const resources = resourcesOf(group).map(({ name, kind, namespaced, verbs }) => ({
      resource: name,
      responseKind: { kind },
      scope: namespaced ? 'Namespaced' : 'Cluster',
      verbs,
    }));
    return { metadata: { name: group }, versions: [{ version: 'v1', resources }] };
  }),
});

const EVENT_COUNT = `apiserver_resource_objects{group="",resource="events"} ${objectsOf('Event').length}\n`;

function mayRead(role: Role, { group, name, namespaced }: Resource, within?: string): boolean {
  if (role === 'tenant') return within === 'shop' && TENANT_RESOURCES.includes(name);
  if (role === 'admin' || name === 'namespaces') return true;
  return namespaced && name !== 'secrets' && VIEWED_GROUPS.includes(group);
}

/** Understands selectors of the form `a=b,c=d`. */
function matches(selector: string | null, values: unknown): boolean {
  if (!selector) return true;
  return selector.split(',').every((requirement) => {
    const [key = '', value] = requirement.split('=');
    return Reflect.get(values ?? {}, key) === value;
  });
}

export class FakeShop {
  /** Answers what is no resource, such as `/version`. */
  private readonly rest = new ContextCluster(false);

  constructor(private readonly role: Role) {}

  /** `keys` is the number of Events that the request examined. */
  reply(url: URL): Reply & { readonly keys?: number } {
    const { pathname, searchParams } = url;
    if (/^\/(?:metrics|debug)/.test(pathname) && this.role !== 'admin') return FORBIDDEN;
    if (pathname === '/metrics') return plain(this.rest.reply(url).body + EVENT_COUNT);
    if (pathname === '/apis') return AGGREGATED_DISCOVERY;
    if (pathname === '/apis/autoscaling') return AUTOSCALING;
    const [path, group = '', within, plural, name] = PATH.exec(pathname) ?? [];
    if (path === undefined) return this.rest.reply(url);
    if (plural === undefined) return json({ resources: resourcesOf(group) });
    const resource = resourcesOf(group).find((each) => each.name === plural);
    if (resource === undefined) return NOT_FOUND;
    if (!mayRead(this.role, resource, within)) return FORBIDDEN;
    if (searchParams.has('watch')) return this.rest.reply(url);
    const all = (within ?? 'shop') === 'shop' ? objectsOf(resource.kind) : [];
    if (name !== undefined) {
      const found = all.find(({ metadata }) => metadata.name === name);
      return found ? json(found) : NOT_FOUND;
    }
    const prefix = resource.namespaced && within === undefined ? 'shop/' : '';
    const { examined, ...list } = listPage(all, searchParams, prefix, plural !== 'events');
    const type = { kind: `${resource.kind}List`, apiVersion: group ? `${group}/v1` : 'v1' };
    return { ...json({ ...type, ...list }), keys: plural === 'events' ? examined : 0 };
  }
}

function listPage(
  all: readonly KubeJson[],
  query: URLSearchParams,
  prefix: string,
  isCached: boolean,
) {
  const token = Buffer.from(query.get('continue') ?? '', 'base64url').toString();
  const { start = '' } = JSON.parse(token || '{}') as { start?: string };
  const [labels, fields] = [query.get('labelSelector'), query.get('fieldSelector')];
  const limit = Number(query.get('limit') ?? Infinity);
  const following = all.filter(
    ({ metadata }) => prefix + metadata.name >= start.replace(/^\//, ''),
  );
  const items = following
    .filter(({ metadata }) => matches(labels, metadata['labels']))
    .filter(({ metadata, type }) => matches(fields, { type, 'metadata.name': metadata.name }))
    .slice(0, limit);
  const last = items[limit - 1];
  const examined = last ? following.indexOf(last) + 1 : following.length;
  const left = following.length - examined;
  const more = last &&
    left > 0 && { continue: tokenAt(`${isCached ? '/' : ''}${prefix}${last.metadata.name}\0`) };
  const count = more && !labels && !fields && { remainingItemCount: left };
  return { examined, items, metadata: { resourceVersion: String(REVISION), ...more, ...count } };
}
