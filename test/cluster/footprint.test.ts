/** The main budgets of `unit/footprint`, judged by the audit log of a real API server. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, describe, expect, inject, it } from 'vitest';
import { pluralOf } from '#common/cluster/groupResource';
import { startEtcd } from '#test/etcd/etcdServer';
import { makeCertificates } from '#test/network/certificates';
import type { KubeJson } from '#test/objects/kubeObjects';
import { waitFor } from '#test/waitFor';
import { BUDGETS } from '../unit/footprint/budgets';
import { expectWithinBudget, usePerformer, type LoggedRequest } from '../unit/footprint/perform';
import { OBJECTS, ROLES, TENANT_RESOURCES, type Role } from '../unit/footprint/shop';
import { ApiClient, startApiServer } from './apiServer';
import { findControlPlane } from './programs.mjs';

const RBAC = 'rbac.authorization.k8s.io/v1';
const PODS = '/api/v1/namespaces/shop/pods';

const binding = (group: Role, role: string, namespace?: string): KubeJson => ({
  apiVersion: RBAC,
  kind: namespace ? 'RoleBinding' : 'ClusterRoleBinding',
  metadata: { name: group, ...(namespace && { namespace }) },
  roleRef: { kind: 'ClusterRole', name: role },
  subjects: [{ kind: 'Group', name: group }],
});

const PERMISSIONS: KubeJson[] = [
  {
    apiVersion: RBAC,
    kind: 'ClusterRole',
    metadata: { name: 'tenant' },
    rules: [{ verbs: ['get', 'list', 'watch'], apiGroups: [''], resources: TENANT_RESOURCES }],
  },
  binding('tenant', 'tenant', 'shop'),
  // No controller runs here to copy these rules into `view`.
  binding('viewer', 'system:aggregate-to-view'),
  binding('admin', 'cluster-admin'),
];

const AUDIT_POLICY = {
  apiVersion: 'audit.k8s.io/v1',
  kind: 'Policy',
  omitStages: ['RequestReceived'],
  rules: [{ level: 'Metadata', verbs: ['get', 'list'], users: ['admin'] }],
};

interface AuditEvent {
  readonly requestURI: string;
  readonly userAgent: string;
  readonly responseStatus: { readonly code: number };
  readonly impersonatedUser?: { readonly username: string };
}

const impersonate = (role: Role, user = 'setup') => ({
  'impersonate-user': user,
  'impersonate-group': role,
});

describe.skipIf(inject('cluster') === undefined)('in a real audit log', () => {
  const perform = usePerformer();
  const stops: (() => unknown)[] = [];
  let api: ApiClient;
  let auditLog: string;

  // The shared cluster would not do: other tests change its objects, and so our requests.
  beforeAll(async () => {
    const certificates = makeCertificates();
    stops.push(() => certificates.remove());
    const etcd = await startEtcd('3.7', { tls: { certificates, mode: 'mutual' } });
    stops.push(() => etcd.stop());
    const policy = join(certificates.dir, 'policy.json');
    writeFileSync(policy, JSON.stringify(AUDIT_POLICY));
    auditLog = join(certificates.dir, 'audit.log');
    const server = await startApiServer({
      binary: join(findControlPlane(inject('release'))!, 'kube-apiserver'),
      etcdUrl: etcd.url,
      certificates,
      flags: [
        `--audit-policy-file=${policy}`,
        `--audit-log-path=${auditLog}`,
        '--etcd-compaction-interval=0',
      ],
    });
    api = new ApiClient(server);
    stops.push(server.stop, () => api.close());
    const [namespace, ...others] = [...OBJECTS, ...PERMISSIONS];
    await create(namespace!);
    await Promise.all(others.map(create));
    for (const role of ROLES) {
      await waitFor(async () => (await api.send('GET', PODS, impersonate(role))).status === 200);
    }
  });

  afterAll(async () => {
    for (const stop of stops.reverse()) await stop();
  });

  async function create(object: KubeJson): Promise<void> {
    const { apiVersion, kind, metadata } = object;
    const root = apiVersion === 'v1' ? '/api/v1' : `/apis/${apiVersion}`;
    const within = metadata.namespace ? `/namespaces/${metadata.namespace}` : '';
    const reply = await api.send('POST', `${root}${within}/${pluralOf(kind)}`, {}, object);
    expect(reply.status, reply.text).toBe(201);
  }

  const requestsOf = (user: string): LoggedRequest[] =>
    readFileSync(auditLog, 'utf8')
      .split('\n')
      .slice(0, -1)
      .map((line) => JSON.parse(line) as AuditEvent)
      .filter(({ impersonatedUser }) => impersonatedUser?.username === user)
      .map(({ requestURI: uri, userAgent, responseStatus }) => ({
        uri,
        userAgent,
        status: responseStatus.code,
      }));

  describe.each(ROLES)('the %s stays within the budget', (role) => {
    const main = BUDGETS.filter(({ isMain }) => isMain);
    it.each(main.map((each) => [each.action, each] as const))('%s', async (action, budget) => {
      const user = `${role}: ${action}`;
      const page = JSON.parse((await api.get(`${PODS}?limit=2`)).text) as {
        metadata: { continue: string };
      };
      let sent = 0;
      const shown = await perform(budget, {
        token: page.metadata.continue,
        // The test passes each request on, so that its clock can wait for the reply.
        async reply({ url = '', headers }, isCounted) {
          if (isCounted) sent++;
          const reply = await api.open('GET', url, {
            accept: headers.accept ?? '*/*',
            'user-agent': headers['user-agent'] ?? '',
            ...impersonate(role, isCounted ? user : undefined),
          });
          const type = reply.headers['content-type'] ?? '';
          return { status: reply.statusCode ?? 0, type, body: await text(reply) };
        },
      });
      await waitFor(() => requestsOf(user).length === sent, { what: 'a complete audit log' });
      expectWithinBudget(budget, role, shown, requestsOf(user));
    });
  });
});
