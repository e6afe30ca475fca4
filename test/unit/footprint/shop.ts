/** The cluster, its users and their files. The fake and the real API server get the same. */
import { stringify } from 'yaml';
import { deployment, namespace, object, service, type KubeJson } from '#test/objects/kubeObjects';

/**
 * The tenant has the role of docs/permissions.md: Pods and Events of `shop`. The viewer has
 * Kubernetes' role `view` in all namespaces, which lacks Secrets, Nodes and `/metrics`.
 */
export const ROLES = ['tenant', 'viewer', 'admin'] as const;
export type Role = (typeof ROLES)[number];
export const TENANT_RESOURCES = ['pods', 'events'];

const times = <T>(count: number, make: (i: number) => T): T[] =>
  Array.from({ length: count }, (_, i) => make(i));

const podsOf = (app: string, count: number): KubeJson[] =>
  times(count, (i) =>
    object(
      'v1 Pod',
      `${app}-${i}`,
      { containers: [{ name: 'main', image: 'none' }] },
      { labels: { app } },
    ),
  );

const event = (i: number): KubeJson => ({
  ...object('v1 Event', `event-${100 + i}`, undefined, { labels: { app: 'web' } }),
  type: i % 7 === 6 ? 'Warning' : 'Normal',
  involvedObject: { kind: 'Pod', namespace: 'shop', name: 'web-0' },
});

/** Each kind is in the order of its keys. */
export const OBJECTS: readonly KubeJson[] = [
  namespace('shop'),
  deployment('web', { app: 'web' }),
  service('web', { app: 'web' }),
  object('v1 Secret', 'login', undefined, { labels: { app: 'web' } }),
  ...podsOf('db', 2),
  ...podsOf('web', 3),
  // A few more than a sample has.
  ...times(600, event),
];

/** Lists that are slow enough for `audit` to try their selector. */
const loggedLists = (resource: string, count = 3, more = {}): string[] =>
  times(count, (i) =>
    JSON.stringify({
      kind: 'Event',
      apiVersion: 'audit.k8s.io/v1',
      auditID: `${resource}-${i}`,
      stage: 'ResponseComplete',
      verb: 'list',
      requestURI: `/api/v1/${resource}?labelSelector=app%3Dweb&limit=2`,
      user: { username: 'ann' },
      userAgent: 'poller/1.0',
      objectRef: { resource, apiVersion: 'v1' },
      responseStatus: { code: 200 },
      requestReceivedTimestamp: `2026-03-04T08:00:0${i}.000000Z`,
      stageTimestamp: `2026-03-04T08:00:0${i}.600000Z`,
      ...more,
    }),
  );

const THROTTLED = {
  requestURI: '/api/v1/pods',
  user: { username: 'ann', groups: ['system:authenticated'] },
  responseStatus: { code: 429 },
};

const serviceIn = (name: string): string =>
  stringify(service('web', { app: 'web' }, { namespace: name }));

export const FILES = {
  'service.yaml': serviceIn('shop'),
  'three.yaml': ['shop', 'bank', 'mail'].map(serviceIn).join('---\n'),
  'pods.etcdlist': 'list pods -n shop -l app=web\n',
  'events.etcdlist': 'list events -n shop --field-selector type=Warning\n',
  'secrets.etcdlist': 'list secrets -l app=web\n',
  'secrets.sh': 'kubectl get secrets -A -l app=web\n',
  'audit.jsonl': `${['secrets', 'pods'].flatMap((each) => loggedLists(each)).join('\n')}\n`,
  'throttled.jsonl': `${loggedLists('pods', 10, THROTTLED).join('\n')}\n`,
};
