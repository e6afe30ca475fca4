/** A real API server on the same etcd judges our watch. */
import { randomBytes } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { createInterface } from 'node:readline';
import { expect, inject, it, onTestFinished } from 'vitest';
import { Encryption } from '#engine/kube/encryption/encryption';
import { toPrintable } from '#engine/kube/print/printable';
import { startEtcd } from '#test/etcd/etcdServer';
import { follow, openContext, openEtcd } from '#test/lists/followedList';
import { makeCertificates } from '#test/network/certificates';
import { seeded } from '#test/seeded';
import { ApiClient, startApiServer } from './apiServer';
import { findControlPlane } from './programs.mjs';

const ENCRYPTION = JSON.stringify({
  apiVersion: 'apiserver.config.k8s.io/v1',
  kind: 'EncryptionConfiguration',
  resources: [
    {
      resources: ['secrets'],
      providers: [
        { aesgcm: { keys: [{ name: 'one', secret: randomBytes(32).toString('base64') }] } },
      ],
    },
  ],
});

const NAMESPACES = ['shop', 'shop2'];
const QUERIES = [
  { resource: 'secrets' },
  { resource: 'secrets', labelSelector: 'app=web' },
  { resource: 'pods', namespace: 'shop' },
  { resource: 'pods', labelSelector: 'app notin (db)' },
  { resource: 'pods', labelSelector: 'app', fieldSelector: 'status.phase!=Running' },
  { resource: 'pods', namespace: 'shop', fieldSelector: 'metadata.name=n1' },
].map((query) => ({ namespace: '', labelSelector: '', fieldSelector: '', ...query }));

/** The other files compare the objects of the shared cluster, so this one writes to its own. */
async function ownCluster() {
  const certificates = makeCertificates();
  onTestFinished(() => certificates.remove());
  const { dir, ca, clientCert, clientKey } = certificates;
  const etcd = await startEtcd('3.7', { tls: { certificates, mode: 'mutual' } });
  onTestFinished(() => etcd.stop());
  writeFileSync(join(dir, 'encryption.json'), ENCRYPTION);
  const server = await startApiServer({
    binary: join(findControlPlane(inject('release'))!, 'kube-apiserver'),
    etcdUrl: etcd.url,
    certificates,
    flags: [`--encryption-provider-config=${join(dir, 'encryption.json')}`],
  });
  onTestFinished(server.stop);
  const api = new ApiClient(server);
  onTestFinished(() => api.close());
  for (const name of NAMESPACES) {
    await api.send('POST', '/api/v1/namespaces', {}, { metadata: { name } });
  }
  const tls = {
    rootCertificate: readFileSync(ca),
    clientCertificate: readFileSync(clientCert),
    clientKey: readFileSync(clientKey),
  };
  return { api, server, config: { endpoints: [etcd.url], tls } };
}

/** A user with an unknown field is left to kubectl. */
function openThroughKubectl(kubeconfig: string) {
  const text = readFileSync(kubeconfig, 'utf8').replace(
    '"token"',
    '"only-for-kubectl":true,"token"',
  );
  writeFileSync(`${kubeconfig}-kubectl`, text);
  const env = { PATH: dirname(inject('cluster')!.kubectl), HOME: dirname(kubeconfig) };
  return openContext(`${kubeconfig}-kubectl`, { env });
}

async function writeAtRandom(api: ApiClient): Promise<void> {
  const random = seeded(Number(process.env['PROPERTY_SEED'] ?? 1));
  const pick = <T>(values: readonly T[]): T => values[Math.floor(random() * values.length)]!;
  const merge = { 'content-type': 'application/merge-patch+json' };
  for (let i = 0; i < 500; i++) {
    const resource = pick(['pods', 'secrets']);
    const path = `/api/v1/namespaces/${pick(NAMESPACES)}/${resource}`;
    const name = pick(['n1', 'n10']);
    const metadata = { name, labels: { app: pick(['web', 'db', null]) } };
    const content =
      resource === 'pods'
        ? { spec: { containers: [{ name: 'main', image: `v${i}` }] } }
        : { stringData: { password: `v${i}` } };
    await pick([
      () => api.send('POST', path, {}, { metadata, ...content }),
      () => api.send('PATCH', `${path}/${name}`, merge, { metadata }),
      () => api.send('PATCH', `${path}/${name}`, merge, content),
      () =>
        api.send('PATCH', `${path}/${name}/status`, merge, {
          status: { phase: pick(['Pending', 'Running']) },
        }),
      () => api.send('DELETE', `${path}/${name}`),
    ])();
  }
}

async function serverEvents(
  api: ApiClient,
  { resource, namespace, ...selectors }: (typeof QUERIES)[number],
  revision: bigint,
) {
  const query = new URLSearchParams({
    ...selectors,
    watch: 'true',
    resourceVersion: `${revision}`,
  });
  const input = await api.open(
    'GET',
    `/api/v1/${namespace && `namespaces/${namespace}/`}${resource}?${query.toString()}`,
  );
  const events: { type: string }[] = [];
  createInterface({ input })
    .on('line', (line) => events.push(JSON.parse(line) as { type: string }))
    // The test ends by killing the server.
    .on('error', () => undefined);
  return events;
}

it.skipIf(inject('cluster') === undefined)(
  'gives the events of the API server, on etcd, on a context and through kubectl',
  async () => {
    const { api, server, config } = await ownCluster();
    const etcd = await openEtcd(config, Encryption.parse(ENCRYPTION));
    const contexts = [
      await openContext(server.kubeconfig),
      await openThroughKubectl(server.kubeconfig),
    ];
    const withoutKey = await follow(await openEtcd(config), { resource: 'secrets' });
    const watches = [];
    for (const query of QUERIES) {
      const stored = await follow(etcd, query);
      const served = await Promise.all(contexts.map((source) => follow(source, query)));
      watches.push({ stored, served, expected: await serverEvents(api, query, stored.revision) });
    }
    await writeAtRandom(api);
    for (const { stored, served, expected } of watches) {
      for (const seen of [stored, ...served]) {
        await seen.equalsFreshList();
        await expect.poll(() => seen.changes.length - expected.length).toBe(0);
        const events = seen.changes.map(({ type, item: { object, key, modRevision } }) => ({
          type,
          object: toPrintable(object.object!, { key, modRevision, reveal: true }).value,
        }));
        expect(events).toEqual(expected);
      }
      expect(new Set(expected.map(({ type }) => type))).toEqual(
        new Set(['ADDED', 'MODIFIED', 'DELETED']),
      );
    }
    await expect.poll(withoutKey.events).toEqual(watches[0]!.stored.events());
    await server.stop();
    for (const seen of watches[0]!.served) await seen.reaches('broken');
  },
);
