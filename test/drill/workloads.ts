/** What the cluster holds. The controllers make the Pods and nearly all Events. */
import { waitFor } from '#test/waitFor';
import { THROTTLED } from '../../generate/drill/clients';
import type { ApiClient } from '../cluster/apiServer';
import type { ControlPlane } from './controlPlane';

/** Everybody in this group may do anything. */
export const CLIENT_GROUP = 'drill';
/** The flow schema of all clients but the throttled one. */
export const WIDE_SCHEMA = 'drill';

const range = (length: number): number[] => Array.from({ length }, (_, i) => i);

export const NODES = range(14).map((i) => `node-${i}`);
const NAMESPACES = range(12).map((i) => `app-${String(i).padStart(2, '0')}`);
/**
 * The same in each namespace. The model assumes that matches are spread evenly, and they are if `web`
 * comes last in key order and a page holds the `web` Pods of whole namespaces.
 */
const REPLICAS = { api: 34, canary: 1, queue: 20, web: 15 };
const PODS = NAMESPACES.length * Object.values(REPLICAS).reduce((sum, count) => sum + count);
const SECRETS = 18;
const SECRET_BYTES = 300_000;
const WARNINGS = 6;

const FLOW_CONTROL = '/apis/flowcontrol.apiserver.k8s.io/v1';
const RBAC = 'rbac.authorization.k8s.io';

type Creation = readonly [path: string, body: object];

function node(name: string): Creation {
  const room = { cpu: '32', memory: '128Gi', pods: '110' };
  const now = new Date().toISOString();
  const ready = { type: 'Ready', status: 'True', lastHeartbeatTime: now, lastTransitionTime: now };
  const status = { capacity: room, allocatable: room, conditions: [ready] };
  return ['/api/v1/nodes', { metadata: { name }, status }];
}

function deployment(namespace: string, app: string, replicas: number): Creation {
  const container = {
    name: 'app',
    image: 'registry.example/shop/app:4.2',
    ports: [{ name: 'http', containerPort: 8080 }],
    env: range(5).map((i) => ({ name: `OPTION_${i}`, value: `choice-${i}` })),
    resources: { requests: { cpu: '20m', memory: '32Mi' } },
    readinessProbe: { httpGet: { path: '/ready', port: 'http' } },
  };
  const template = { metadata: { labels: { app } }, spec: { containers: [container] } };
  const spec = { replicas, selector: { matchLabels: { app } }, template };
  return [`/apis/apps/v1/namespaces/${namespace}/deployments`, { metadata: { name: app }, spec }];
}

function secret(i: number): Creation {
  const data = { archive: Buffer.alloc(SECRET_BYTES, i).toString('base64') };
  return ['/api/v1/namespaces/vault/secrets', { metadata: { name: `archive-${i}` }, data }];
}

/** About as large as the controllers' Events, since the model knows only the mean size. */
function warning(i: number): Creation {
  const now = new Date().toISOString();
  const name = `archive-${i}`;
  const event = {
    metadata: { name: `${name}.expiring` },
    involvedObject: { apiVersion: 'v1', kind: 'Secret', namespace: 'vault', name },
    type: 'Warning',
    reason: 'Expiring',
    message: `The certificate in vault/${name} expires in 14 days, and its issuer has not renewed it yet`,
    source: { component: 'certificate-checker' },
    reportingComponent: 'certificate-checker',
    firstTimestamp: now,
    lastTimestamp: now,
    count: 1,
  };
  return ['/api/v1/namespaces/vault/events', event];
}

export function flowSchema(
  name: string,
  level: string,
  precedence: number,
  subject: object,
): Creation {
  const all = ['*'];
  const rule = { verbs: all, apiGroups: all, resources: all, namespaces: all, clusterScope: true };
  const spec = {
    matchingPrecedence: precedence,
    priorityLevelConfiguration: { name: level },
    rules: [{ subjects: [subject], resourceRules: [rule] }],
  };
  return [`${FLOW_CONTROL}/flowschemas`, { metadata: { name }, spec }];
}

function clientRules(): Creation[] {
  const binding = {
    metadata: { name: CLIENT_GROUP },
    roleRef: { apiGroup: RBAC, kind: 'ClusterRole', name: 'cluster-admin' },
    subjects: [{ apiGroup: RBAC, kind: 'Group', name: CLIENT_GROUP }],
  };
  const limited = {
    nominalConcurrencyShares: 1,
    borrowingLimitPercent: 0,
    limitResponse: { type: 'Reject' },
  };
  const level = { metadata: { name: THROTTLED }, spec: { type: 'Limited', limited } };
  return [
    [`/apis/${RBAC}/v1/clusterrolebindings`, binding],
    [`${FLOW_CONTROL}/prioritylevelconfigurations`, level],
    flowSchema(THROTTLED, THROTTLED, 400, { kind: 'User', user: { name: THROTTLED } }),
    // The level of service accounts.
    flowSchema(WIDE_SCHEMA, 'workload-low', 450, { kind: 'Group', group: { name: CLIENT_GROUP } }),
  ];
}

export async function create(api: ApiClient, creations: readonly Creation[]): Promise<void> {
  for (const [path, body] of creations) {
    const { status, text } = await api.send('POST', path, {}, body);
    if (status !== 201) throw new Error(`POST ${path}: ${status} ${text}`);
  }
}

/** Counts without reading the objects. */
async function hasAll(api: ApiClient, path: string, count: number): Promise<boolean> {
  const { text } = await api.get(`${path}?limit=1`);
  const { metadata } = JSON.parse(text) as { metadata: { remainingItemCount?: number } };
  return metadata.remainingItemCount === count - 1;
}

async function hasUnscheduledPods(api: ApiClient): Promise<boolean> {
  const { text } = await api.get('/api/v1/pods?limit=1&fieldSelector=spec.nodeName%3D');
  return (JSON.parse(text) as { items: unknown[] }).items.length > 0;
}

/** Creates the objects, starts the controllers, and resolves when every Pod has a Node. */
export async function fillCluster(plane: ControlPlane): Promise<void> {
  const { api } = plane;
  await create(api, [
    ...clientRules(),
    ...NODES.map(node),
    ...[...NAMESPACES, 'vault'].map((name): Creation => [
      '/api/v1/namespaces',
      { metadata: { name } },
    ]),
    ...NAMESPACES.flatMap((namespace) =>
      Object.entries(REPLICAS).map(([app, replicas]) => deployment(namespace, app, replicas)),
    ),
    ...range(SECRETS).map(secret),
    ...range(WARNINGS).map(warning),
  ]);
  await plane.startControllers();
  await waitFor(
    async () => (await hasAll(api, '/api/v1/pods', PODS)) && !(await hasUnscheduledPods(api)),
    { timeoutMs: 600_000, intervalMs: 500, what: `${PODS} scheduled Pods` },
  );
}
