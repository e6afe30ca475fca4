import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { ConnectionSetting } from '#protocol/settings';
import { etcdMissing, startEtcd, type RunningEtcd } from '#test/etcd/etcdServer';
import { sharedEtcd } from '#test/etcd/sharedEtcd';
import { makeCertificates, type Certificates } from '#test/network/certificates';
import { list, refusalOf, useServer, type Client } from '#test/processes/lspClient';
import { tempFolder } from '#test/tempFolder';

const server = useServer();
type Tls = NonNullable<ConnectionSetting['tls']>;

describe.skipIf(etcdMissing('3.7'))('TLS', () => {
  let made: Certificates;
  let etcd: RunningEtcd;
  let tls: Tls;

  beforeAll(async () => {
    made = makeCertificates();
    etcd = await startEtcd('3.7', { tls: { certificates: made, mode: 'mutual' } });
    tls = { ca: made.ca, cert: made.clientCert, key: made.encryptedClientKey };
  });

  afterAll(async () => {
    await etcd.stop();
    made.remove();
  });

  const connect = (
    client: Client,
    setting: Tls | undefined,
    passphrase?: string,
    endpoint = etcd.url,
  ) =>
    client.request('etcdList/connect', {
      connection: {
        name: 'tls',
        endpoints: [endpoint],
        ...(setting && { tls: setting }),
      },
      ...(passphrase !== undefined && { passphrase }),
    });

  it('opens an encrypted key with its passphrase', async () => {
    const client = await server.start();
    const status = await connect(client, tls, made.passphrase);
    expect(status).toMatchObject({ state: 'connected', members: [{ problem: '' }] });
    const { failure, commands } = await list(client);
    expect(failure).toBeUndefined();
    for (const command of [commands.etcdctl, commands.etcdList]) {
      expect(command).toContain(`--endpoints=https://`);
      expect(command).toContain(` --key=${made.encryptedClientKey}`);
    }
    const seen = JSON.stringify([client.statuses, client.logged]);
    expect(seen).not.toContain(made.passphrase);
  });

  it.each([
    [undefined, 'The client key is encrypted and needs its passphrase'],
    ['', 'The passphrase does not open the client key'],
    ['open barley', 'The passphrase does not open the client key'],
  ])('asks for the passphrase when %j is given', async (passphrase, what) => {
    const client = await server.start();
    const { failure } = await refusalOf(connect(client, tls, passphrase));
    expect(failure).toEqual({
      code: 'badRequest',
      sentence: `${what} ("${made.encryptedClientKey}"): give the passphrase of tls.key.`,
      needs: 'passphrase',
    });
    expect(await client.request('etcdList/status', null)).toEqual({
      state: 'disconnected',
      failure,
    });
  });

  it('names the file and the setting when a file is unusable', async () => {
    const client = await server.start();
    const plain = { ...tls, key: made.clientKey };
    const cases: readonly (readonly [Tls, string])[] = [
      [
        { ...plain, key: '/nowhere/a.key' },
        'The file "/nowhere/a.key" of tls.key cannot be read: there is no such file; choose a readable PEM file.',
      ],
      [
        { ...plain, key: made.dir },
        `The file "${made.dir}" of tls.key cannot be read: it is a folder; choose a readable PEM file.`,
      ],
      [
        { ...plain, key: made.serverKey },
        `The client key does not belong to the client certificate ("${made.serverKey}"): name the PEM private key that belongs to tls.cert in tls.key.`,
      ],
      [
        { ...plain, ca: made.clientKey },
        `The root certificate is not a PEM certificate ("${made.clientKey}"): name a PEM file of certificates in tls.ca.`,
      ],
      [
        { ...plain, cert: made.clientKey },
        `The client certificate is not a PEM certificate ("${made.clientKey}"): name a PEM file of certificates in tls.cert.`,
      ],
      [
        { ...plain, ca: `/no\n\u202e${'x'.repeat(2000)}` },
        `The file "/no\\n\\u202e${'x'.repeat(495)}…" of tls.ca cannot be read: its name is too long; choose a readable PEM file.`,
      ],
    ];
    for (const [setting, sentence] of cases) {
      const { failure } = await refusalOf(connect(client, setting));
      expect(failure).toEqual({ code: 'badRequest', sentence });
    }
    const { failure } = await refusalOf(connect(client, { ...plain, key: made.ca }));
    expect(failure.sentence).toMatch(
      /^The client key cannot be read: .*: name the PEM private key that belongs to tls\.cert in tls\.key\.$/,
    );
  });

  it('names the setting to change when either side rejects the certificate', async () => {
    const client = await server.start();
    const plain = { ...tls, key: made.clientKey };
    const other = { cert: made.serverCert, key: made.serverKey };
    const withoutCa = { cert: made.clientCert, key: made.clientKey };
    const cases: readonly (readonly [Tls, RegExp])[] = [
      [
        { ...plain, ca: made.wrongCa },
        /: the CA in "(.*)" did not sign .*\. Set tls\.ca to the one that did\.$/,
      ],
      [withoutCa, /: set tls\.ca to the CA that signed the server certificate\.$/],
      [
        { ...plain, serverName: 'etcd.example' },
        /: set tls\.serverName to a name in the certificate\.$/,
      ],
      [
        { ca: made.ca },
        /: the server requires a client certificate\. Set tls\.cert and tls\.key\.$/,
      ],
    ];
    for (const [setting, sentence] of cases) {
      const { failure } = await refusalOf(connect(client, setting));
      expect(failure).toEqual({
        code: 'etcd',
        sentence: expect.stringMatching(sentence) as string,
      });
      expect(failure.sentence).toContain(`The TLS connection to ${etcd.endpoint} failed (`);
    }
    // etcd accepts any certificate from the right CA, even the server's.
    expect(await connect(client, { ...plain, ...other })).toMatchObject({ state: 'connected' });
    const skipped = { ...plain, ca: made.wrongCa, serverName: 'etcd.example', skipVerify: true };
    expect(await connect(client, skipped)).toMatchObject({ state: 'connected' });
  });

  it('reports a mix-up of TLS and plain text', async () => {
    const client = await server.start();
    const plain = sharedEtcd('3.7');
    server.after(() => {
      plain.close();
    });
    const spoken = await refusalOf(
      connect(client, { ca: made.ca }, undefined, `https://${plain.endpoint}`),
    );
    expect(spoken.failure.sentence).toMatch(
      /: if the port does not use TLS, write http:\/\/ and remove "tls" from the connection[.;]/,
    );
    const silent = await refusalOf(connect(client, undefined, undefined, etcd.endpoint));
    expect(silent.failure.sentence).toContain('if the port expects TLS, write https://');
    const { failure } = await refusalOf(
      connect(client, tls, made.passphrase, `http://${etcd.endpoint}`),
    );
    expect(failure).toEqual({
      code: 'badRequest',
      sentence:
        'TLS is configured but the endpoints say http://: write https://, or remove the TLS settings.',
    });
  });
});

it('refuses a pipe or device as a TLS file, and still exits', async () => {
  const dir = tempFolder();
  const pipe = join(dir, 'ca.pem');
  execFileSync('mkfifo', [pipe]);
  const client = await server.startProcess();
  // More pipes than Node's thread pool has threads.
  for (const ca of [...Array<string>(6).fill(pipe), '/dev/zero']) {
    const connection = { name: 'x', endpoints: ['127.0.0.1:1'], tls: { ca } };
    const { failure } = await refusalOf(client.request('etcdList/connect', { connection }));
    expect(failure).toEqual({
      code: 'badRequest',
      sentence: `The file "${ca}" of tls.ca cannot be read: it is not a regular file; choose a readable PEM file.`,
    });
  }
  await client.rpc.sendRequest('shutdown');
  await client.notify('exit', null);
  expect(await client.exited).toBe(0);
});
