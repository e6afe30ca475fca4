import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it, vi } from 'vitest';
import { startDemoEtcd } from '#engine/sources/demo/demoEtcd';
import { seedCluster } from '#engine/sources/demo/seed/seed';
import type { ImportParams } from '#protocol/connections/connections';
import { makeCertificates } from '#test/network/certificates';
import { deadEndpoint } from '#test/network/ports';
import { refusalOf, useServer } from '#test/processes/lspClient';
import { tempFolder } from '#test/tempFolder';

const server = useServer();

it('imports an etcdctl command and diagnoses its etcd', async () => {
  const etcd = await startDemoEtcd();
  server.after(() => etcd.stop());
  await seedCluster(etcd.store, { pods: 1 });
  const client = await server.start();
  const command = `etcdctl --endpoints ${etcd.endpoint} --user ada:secret get /`;
  const imported = await client.request('etcdList/importConnection', { kind: 'etcdctl', command });
  expect(imported).toEqual({
    connection: { name: '', endpoints: [etcd.endpoint], user: 'ada' },
    password: 'secret',
    notes: [],
  });
  const { connection } = imported;
  const [found] = await client.request('etcdList/diagnose', { connection });
  expect(found?.fix).toBeUndefined();
  expect(found?.checks.at(-1)).toEqual({ name: 'RangeStream', outcome: 'ok', text: 'supported' });
  const tls = { ca: '/nowhere/ca.crt' };
  const [broken] = await client.request('etcdList/diagnose', {
    connection: { ...connection, tls },
  });
  expect(broken).toMatchObject({ field: 'ca', checks: [{ name: 'Files', outcome: 'failed' }] });
});

it('imports a manifest with an unset variable, and adds a note', async () => {
  const folder = tempFolder();
  const path = join(folder, 'pod.yaml');
  await writeFile(path, 'spec: { containers: [args: ["--etcd-servers=http://$(HOST):2379"]] }');
  const client = await server.start();
  expect(await client.request('etcdList/importConnection', { kind: 'path', path })).toEqual({
    connection: { name: '', endpoints: ['http://$(HOST):2379'] },
    notes: [`"$(HOST)" has no value in the container's env. Replace it with the real value.`],
  });
});

it("imports the certificates of etcdctl's variables", async () => {
  server.after(() => vi.unstubAllEnvs());
  for (const name of Object.keys(process.env)) {
    if (name.startsWith('ETCDCTL_')) vi.stubEnv(name, '');
  }
  const tls = { ca: '/pki/ca.crt', cert: '/pki/a.crt', key: '/pki/a.key' };
  const variables = {
    ENDPOINTS: 'https://etcd.test:2379',
    CACERT: tls.ca,
    CERT: tls.cert,
    KEY: tls.key,
    INSECURE_SKIP_TLS_VERIFY: 'true',
  };
  for (const [name, value] of Object.entries(variables)) vi.stubEnv(`ETCDCTL_${name}`, value);
  const client = await server.start();
  const { connection } = await client.request('etcdList/importConnection', {
    kind: 'etcdctl',
    command: '',
  });
  expect(connection).toEqual({
    name: '',
    endpoints: [variables.ENDPOINTS],
    tls: { ...tls, skipVerify: true },
  });
});

it.each<[ImportParams, RegExp]>([
  [{ kind: 'etcdctl', command: 'ls' }, /etcdctl/],
  [
    { kind: 'path', path: join(import.meta.dirname, 'none.yaml') },
    /cannot be read: there is no such file\.$/,
  ],
])('says why it cannot import %j', async (params, sentence) => {
  const { failure } = await refusalOf(
    (await server.start()).request('etcdList/importConnection', params),
  );
  expect([failure.code, failure.sentence]).toEqual(['badRequest', expect.stringMatching(sentence)]);
});

it('diagnoses nothing without an endpoint', async () => {
  const connection = { name: 'x', endpoints: [''] };
  const { failure } = await refusalOf(
    (await server.start()).request('etcdList/diagnose', { connection }),
  );
  expect(failure.sentence).toContain('has no endpoint');
});

it('names the setting whose file is unusable', async () => {
  const made = makeCertificates();
  server.after(() => made.remove());
  const client = await server.start();
  const endpoints = [await deadEndpoint()];
  const sentence = async (setting: object): Promise<string> => {
    const connection = { name: 'x', endpoints, ...setting };
    return (await refusalOf(client.request('etcdList/connect', { connection }))).failure.sentence;
  };
  expect(await sentence({ tls: { ca: made.clientKey } })).toMatch(
    /client\.key"\): name a PEM file of certificates in tls\.ca\.$/,
  );
  expect(await sentence({ encryptionConfig: made.dir })).toMatch(
    /of encryptionConfig cannot be read: .*; choose a readable file\.$/,
  );
  expect(await sentence({ encryptionConfig: made.ca })).toContain(
    'of encryptionConfig is refused, ',
  );
  const encryptionConfig = join(made.dir, 'binary');
  await writeFile(encryptionConfig, Uint8Array.of(0x1f, 0x8b, 8, 0, 0, 0, 0, 0));
  expect(await sentence({ encryptionConfig })).toMatch(/of encryptionConfig (?!is refused)/);
});
