/** A real API server rotates an encryption key half way, and changes a storage version. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { etcdMissing, startEtcd } from '#test/etcd/etcdServer';
import { makeCertificates } from '#test/network/certificates';
import { requireOrSkip } from '#test/requireOrSkip';
import { waitFor } from '#test/waitFor';
import { ApiClient, startApiServer } from '../cluster/apiServer';
import { etcdList } from '../cluster/etcdList';
import { findKubernetes } from '../cluster/programs.mjs';

const programs = findKubernetes();
const isMissing =
  requireOrSkip('Kubernetes', programs, 'see node test/programs/get.mjs') || etcdMissing('3.7');

const DEFINITIONS = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';
const LAMPS = '/apis/example.com/v1/namespaces/shop/lamps';
const SECRETS = '/api/v1/namespaces/shop/secrets';

const aescbc = (name: string): object => ({
  aescbc: { keys: [{ name, secret: Buffer.alloc(32, name).toString('base64') }] },
});
const versions = (stored: string): object[] =>
  ['v1beta1', 'v1'].map((name) => ({
    name,
    served: true,
    storage: name === stored,
    schema: { openAPIV3Schema: { type: 'object' } },
  }));
const lamp = (name: string): object => ({
  apiVersion: 'example.com/v1',
  kind: 'Lamp',
  metadata: { name },
});

/** Retries, since the server needs a moment to serve a new definition. */
async function write(api: ApiClient, method: string, path: string, body: object): Promise<void> {
  const headers = method === 'PATCH' ? { 'content-type': 'application/merge-patch+json' } : {};
  const succeeds = async () => (await api.send(method, path, headers, body)).status < 300;
  await waitFor(succeeds, { timeoutMs: 60_000, what: `${method} ${path}` });
}

it.skipIf(isMissing)('shows the keys and versions that an API server wrote', async () => {
  const certificates = makeCertificates();
  onTestFinished(() => certificates.remove());
  const etcd = await startEtcd('3.7', { tls: { certificates, mode: 'mutual' } });
  onTestFinished(() => etcd.stop());
  const cluster = { etcdUrl: etcd.url, certificates };
  const config = join(certificates.dir, 'encryption.json');
  const withServer = async (providers: object[], work: (api: ApiClient) => Promise<void>) => {
    const type = { apiVersion: 'apiserver.config.k8s.io/v1', kind: 'EncryptionConfiguration' };
    writeFileSync(
      config,
      JSON.stringify({ ...type, resources: [{ resources: ['secrets'], providers }] }),
    );
    const flags = [`--encryption-provider-config=${config}`];
    const server = await startApiServer({
      ...cluster,
      binary: join(programs!, 'kube-apiserver'),
      flags,
    });
    const api = new ApiClient(server);
    await work(api).finally(() => {
      api.close();
      return server.stop();
    });
  };
  const run = async (command: string, ...flags: string[]): Promise<string> => {
    const { code, stdout, stderr } = await etcdList(cluster, [...command.split(' '), ...flags]);
    expect(code, stderr).toBe(0);
    return (stdout + stderr).replace(/ +/g, ' ');
  };

  await withServer([aescbc('key1')], async (api) => {
    await write(api, 'POST', '/api/v1/namespaces', { metadata: { name: 'shop' } });
    for (const name of ['a', 'b', 'c']) await write(api, 'POST', SECRETS, { metadata: { name } });
    await write(api, 'POST', DEFINITIONS, {
      metadata: { name: 'lamps.example.com' },
      spec: {
        group: 'example.com',
        scope: 'Namespaced',
        names: { kind: 'Lamp', plural: 'lamps' },
        versions: versions('v1beta1'),
      },
    });
    await write(api, 'POST', LAMPS, lamp('old'));
    expect(await run('resources --storage -y')).toMatch(/^No resource mixes/);
    await write(api, 'PATCH', `${DEFINITIONS}/lamps.example.com`, {
      spec: { versions: versions('v1') },
    });
  });
  await withServer([aescbc('key2'), aescbc('key1')], async (api) => {
    await write(api, 'PATCH', `${SECRETS}/b`, {});
    await write(api, 'POST', LAMPS, lamp('new'));
  });

  expect((await run('resources --storage -y')).split('\n').slice(0, 5)).toEqual([
    'lamps.example.com: mixed versions: 1 with example.com/v1, 1 with example.com/v1beta1',
    'lamps.example.com: 1 object is not in the storage version example.com/v1',
    ' /registry/example.com/lamps/shop/old: stored as example.com/v1beta1',
    'secrets: mixed encryption: 2 with aescbc (key1), 1 with aescbc (key2)',
    expect.stringContaining('The version of 3 encrypted objects is unknown'),
  ]);
  const keys = `--encryption-config=${config}`;
  expect(await run('resources secrets --storage -y', keys)).toContain('secrets 2 v1 aescbc (key1)');
  expect(await run('get secrets --show-storage', keys)).toMatch(/^shop b .* v1 aescbc \(key2\)$/m);
  expect(await run('get secrets')).toContain(
    '2 of 3 listed objects are encrypted by aescbc (key1)',
  );
  expect(await run('get lamps --show-storage')).toMatch(/^shop old .* example.com\/v1beta1 none$/m);
  const old = await run('get lamp old -n shop -o yaml');
  expect(old).toMatch(/^apiVersion: example.com\/v1\n/);
  expect(old).toContain('This object is stored as example.com/v1beta1, not as example.com/v1.');
  expect(await run('get lamp new -n shop -o yaml')).not.toContain('stored as');
});
