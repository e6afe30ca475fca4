/** The shared cluster's objects are compared, so a test that writes many starts its own. */
import { join } from 'node:path';
import { expect, inject, onTestFinished } from 'vitest';
import { makeCertificates } from '#test/network/certificates';
import { waitFor } from '#test/waitFor';
import { ApiClient, startApiServer } from './apiServer';
import { findControlPlane } from './programs.mjs';

const openAPIV3Schema = { type: 'object', properties: { text: { type: 'string' } } };
const CARTS = {
  metadata: { name: 'carts.shop.example.com' },
  spec: {
    group: 'shop.example.com',
    scope: 'Namespaced',
    names: { plural: 'carts', kind: 'Cart' },
    versions: [{ name: 'v1', served: true, storage: true, schema: { openAPIV3Schema } }],
  },
};

/** This user may not read `/metrics`. */
const READER = {
  metadata: { name: 'reader' },
  roleRef: { kind: 'ClusterRole', name: 'reader' },
  subjects: [{ kind: 'User', name: 'reader' }],
};

export function pathOf(resource: string, namespace: string): string {
  const group = resource === 'carts' ? '/apis/shop.example.com' : '/api';
  return `${group}/v1${namespace && `/namespaces/${namespace}`}/${resource}`;
}

interface Options {
  readonly etcdUrl: string;
  readonly release?: string | undefined;
  readonly namespaces: readonly string[];
  /** The context `reader` may list these. */
  readonly resources: readonly string[];
  readonly flags?: readonly string[];
}

/** Starts an API server with the custom resource `carts`, until the test ends. */
export async function startOwnCluster(options: Options) {
  const { etcdUrl, release = inject('release'), namespaces, resources, flags = [] } = options;
  const certificates = makeCertificates();
  onTestFinished(() => certificates.remove());
  const server = await startApiServer({
    binary: join(findControlPlane(release)!, 'kube-apiserver'),
    etcdUrl,
    certificates,
    flags: ['--etcd-cafile=', '--etcd-certfile=', '--etcd-keyfile=', ...flags],
  });
  onTestFinished(server.stop);
  const api = new ApiClient(server);
  onTestFinished(() => api.close());
  const create = async (path: string, body: object): Promise<void> =>
    expect(await api.send('POST', path, {}, body)).toMatchObject({ status: 201 });
  await create('/apis/apiextensions.k8s.io/v1/customresourcedefinitions', CARTS);
  const rules = [{ apiGroups: ['*'], resources, verbs: ['list'] }];
  const rbac = '/apis/rbac.authorization.k8s.io/v1';
  await create(`${rbac}/clusterroles`, { metadata: READER.metadata, rules });
  await create(`${rbac}/clusterrolebindings`, READER);
  for (const name of namespaces) await create('/api/v1/namespaces', { metadata: { name } });
  await waitFor(async () => (await api.get(pathOf('carts', ''))).status === 200, {
    timeoutMs: 60_000,
    what: 'the custom resource',
  });
  return { api, create, kubeconfig: server.kubeconfig };
}
