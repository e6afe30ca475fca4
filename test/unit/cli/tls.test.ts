/** The advice for TLS failures, checked against real failed connections. */
import { readFileSync } from 'node:fs';
import { once } from 'node:events';
import { connect as connectTcp, createServer, type AddressInfo } from 'node:net';
import { ServerCredentials } from '@grpc/grpc-js';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { connectionPlan } from '#cli/args/connection';
import { connectionConfig } from '#cli/sources/connectionConfig';
import type { Context } from '#cli/context';
import { describeError } from '#cli/errors/describeError';
import { utf8 } from '#common/cluster/bytes';
import { systemClock } from '#common/time/clock';
import { connect, type ConnectionConfig } from '#engine/etcd/connect';
import { startFakeEtcd } from '#test/etcd/fakeEtcd';
import { makeCertificates, type Certificates } from '#test/network/certificates';
import { runCommand } from '#test/processes/inProcess';

describe('a TLS failure', () => {
  let files: Certificates;
  const closers: (() => void)[] = [];
  beforeAll(() => {
    files = makeCertificates();
  });
  afterEach(() => {
    for (const close of closers.splice(0)) close();
  });
  afterAll(() => {
    files.remove();
  });
  const read = (path: string) => readFileSync(path);

  async function serving(credentials?: ServerCredentials): Promise<string> {
    const server = await startFakeEtcd({ range: () => ({}), status: () => ({}) }, credentials);
    closers.push(() => {
      server.stop();
    });
    return server.endpoint;
  }

  function secure(mutual: boolean): Promise<string> {
    const pair = { private_key: read(files.serverKey), cert_chain: read(files.serverCert) };
    const ca = mutual ? read(files.ca) : null;
    return serving(ServerCredentials.createSsl(ca, [pair], mutual));
  }

  async function sentence(config: ConnectionConfig): Promise<string> {
    const reader = connect(config);
    closers.push(() => {
      reader.close();
    });
    const failure: unknown = await reader
      .range({ key: utf8('/a') })
      .catch((error: unknown) => error);
    return describeError(failure).text;
  }

  it('suggests --cacert for a server that cannot be verified', async () => {
    const endpoint = await secure(false);
    for (const tls of [{}, { rootCertificate: read(files.wrongCa) }]) {
      expect(await sentence({ endpoints: [endpoint], tls })).toContain('use --cacert');
    }
  });

  it('suggests --cert and --key for a server that requires a client certificate', async () => {
    const tls = { rootCertificate: read(files.ca) };
    expect(await sentence({ endpoints: [await secure(true)], tls })).toContain('--cert and --key.');
  });

  it('suggests https:// for plain text sent to a TLS port', async () => {
    const said = await sentence({ endpoints: [await secure(false)] });
    expect(said).toContain('write https:// before the endpoint');
  });

  it('suggests http:// for TLS sent to a plain port', async () => {
    const tls = { rootCertificate: read(files.ca) };
    expect(await sentence({ endpoints: [await serving()], tls })).toContain(
      'write http:// instead',
    );
  });

  /** A balancer that passes on only each `nth` connection, and ends the others after their first bytes. */
  async function balancing(nth: number, end: 'destroy' | 'resetAndDestroy'): Promise<string> {
    const port = Number((await secure(false)).split(':')[1]);
    let count = 0;
    const server = createServer((client) => {
      client.on('error', () => undefined);
      closers.push(() => client.destroy());
      if (++count % nth !== 0) client.once('data', () => client[end]());
      else client.pipe(connectTcp(port, '127.0.0.1').on('error', () => undefined)).pipe(client);
    });
    closers.push(() => server.close());
    await once(server.listen(0, '127.0.0.1'), 'listening');
    return `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
  }

  it.each(['destroy', 'resetAndDestroy'] as const)(
    'is repeated if a balancer ends the handshake with %s',
    async (end) => {
      const flags = [`--cacert=${files.ca}`, '--dial-timeout=30s'];
      const some = `--endpoints=${await balancing(3, end)}`;
      expect((await runCommand(['probe', some, ...flags])).code).toBe(0);
      expect((await runCommand(['doctor', some, ...flags])).stdout).toMatch(/ok +gRPC/);

      const none = `--endpoints=${await balancing(Infinity, end)}`;
      for (const command of ['probe', 'doctor']) {
        const { stdout, stderr } = await runCommand([command, none, ...flags]);
        expect(stdout + stderr).toContain('etcd is running, and any tunnel or proxy');
        expect(stdout + stderr).not.toContain('http://');
      }
    },
  );

  it('is not repeated after the time for connecting has passed', async () => {
    let minutes = 0;
    const clock = { ...systemClock, monotonic: () => 60_000 * minutes++ };
    const tls = { rootCertificate: read(files.ca) };
    const endpoints = [await balancing(2, 'destroy')];
    expect(await sentence({ endpoints, tls, clock, connectTimeoutMs: 30_000 })).toContain(
      'before secure TLS',
    );
  });

  it('advises http:// for a plain etcd that resets every handshake', async () => {
    const TLS_HANDSHAKE = 22;
    const port = Number((await serving()).split(':')[1]);
    const server = createServer((client) => {
      client.on('error', () => undefined);
      closers.push(() => client.destroy());
      client.once('data', (first: Buffer) => {
        if (first[0] === TLS_HANDSHAKE) return void client.resetAndDestroy();

        const etcd = connectTcp(port, '127.0.0.1').on('error', () => undefined);
        etcd.write(first);
        client.pipe(etcd).pipe(client);
      });
    });
    closers.push(() => server.close());
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const endpoint = `--endpoints=https://127.0.0.1:${(server.address() as AddressInfo).port}`;
    for (const command of ['probe', 'doctor']) {
      const { stdout, stderr } = await runCommand([command, endpoint, '--dial-timeout=30s']);
      expect(stdout + stderr).toMatch(/write http:\/\//i);
    }
  });

  it('takes the passphrase of the key and the name of the server from variables', async () => {
    const flags = {
      endpoints: await secure(true),
      cacert: files.ca,
      cert: files.clientCert,
      key: files.encryptedClientKey,
    };
    const context = {
      env: {},
      clock: systemClock,
      readFile: (path: string) => Promise.resolve(read(path)),
    } as unknown as Context;
    const config = (name: string) =>
      connectionConfig(
        connectionPlan(
          { ...flags, dialTimeout: '20s' },
          { ETCD_LIST_KEY_PASSPHRASE: files.passphrase, ETCD_LIST_SERVER_NAME: name },
        ),
        context,
      );
    const reader = connect(await config('localhost'));
    closers.push(() => {
      reader.close();
    });
    expect((await reader.range({ key: utf8('/a') })).count).toBe(0n);
    expect(await sentence(await config('etcd.example'))).toContain('in the server certificate');
  });

  it('reports a host name that is not in the certificate', async () => {
    const tls = { rootCertificate: read(files.ca), serverName: 'etcd.example' };
    const said = await sentence({ endpoints: [await secure(false)], tls });
    expect(said).toContain('a host name or address that is in the server certificate');
    expect(said).toContain('or set ETCD_LIST_SERVER_NAME');
  });

  it('lets doctor show the names in the certificate, and where to set one', async () => {
    const args = ['doctor', `--endpoints=${await secure(false)}`, `--cacert=${files.ca}`];
    const { stdout } = await runCommand(args, { env: { ETCD_LIST_SERVER_NAME: 'etcd.example' } });
    expect(stdout.replace(/\s+/g, ' ')).toMatch(/localhost.*or set one in ETCD_LIST_SERVER_NAME/);
  });
});
