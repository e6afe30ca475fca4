/** Connections to addresses that do not lead to a healthy etcd. */
import { readFileSync } from 'node:fs';
import { createServer as createHttp } from 'node:http';
import { createServer as createHttp2, type Http2Server, type ServerHttp2Stream } from 'node:http2';
import type { AddressInfo, Server as NetServer, Socket } from 'node:net';
import { createServer } from 'node:net';
import { ServerCredentials, status } from '@grpc/grpc-js';
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { utf8 } from '#common/cluster/bytes';
import { ConnectionConfigError } from '#engine/etcd/configError';
import { startDemoEtcd } from '#engine/sources/demo/demoEtcd';
import { connect, type ConnectionConfig } from '#engine/etcd/connect';
import { describeEtcdError } from '#engine/etcd/describe';
import { EtcdError } from '#engine/etcd/errors';
import { probeRangeStream } from '#engine/etcd/probe';
import type * as m from '#engine/etcd/rpc/messages';
import type { TlsConfig } from '#engine/etcd/secureContext';
import {
  noHost,
  etcdRefusals,
  Refusal,
  sendLast,
  startFakeEtcd,
  type Handlers,
} from '#test/etcd/fakeEtcd';
import { makeCertificates, type Certificates } from '#test/network/certificates';
import { startFaultProxy } from '#test/network/faultProxy';
import { deadEndpoint } from '#test/network/ports';
import { waitFor } from '#test/waitFor';

const closers: (() => void)[] = [];
afterEach(() => {
  vi.useRealTimers();
  for (const close of closers.splice(0)) close();
});

const key = utf8('/registry/');

async function failure(config: ConnectionConfig): Promise<EtcdError> {
  const reader = connect({ connectTimeoutMs: 60_000, ...config });
  closers.push(() => {
    reader.close();
  });
  try {
    await reader.range({ key });
  } catch (error) {
    if (error instanceof EtcdError) return error;
    throw error;
  }
  throw new Error('the call did not fail');
}

async function listen(server: NetServer | Http2Server): Promise<string> {
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const sockets = new Set<Socket>();
  server.on('connection', (socket: Socket) => sockets.add(socket));
  closers.push(() => {
    server.close();
    for (const socket of sockets) socket.destroy();
  });
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

const rawServer = (onSocket: (socket: Socket) => void): Promise<string> =>
  listen(
    createServer((socket) => {
      socket.on('error', () => undefined);
      onSocket(socket);
    }),
  );

async function http2Server(status: number, contentType: string, body: string): Promise<string> {
  const server = createHttp2();
  server.on('stream', (stream: ServerHttp2Stream) => {
    stream.on('error', () => undefined);
    stream.respond({ ':status': status, 'content-type': contentType });
    stream.end(body);
  });
  return listen(server);
}

describe('an address that is not etcd', () => {
  it('fails as unavailable, with the reason, when nothing listens', async () => {
    const endpoint = await deadEndpoint();
    const error = await failure({ endpoints: [endpoint] });
    expect(error).toMatchObject({
      code: 'unavailable',
      message: `connect ECONNREFUSED ${endpoint}`,
    });
  });

  it('fails as unavailable for an unknown host', async () => {
    const error = await failure({ endpoints: [noHost] });
    expect(error.code).toBe('unavailable');
    expect(error.message).toContain(noHost);
  });

  it('fails at the connect timeout when the server is silent', async () => {
    const endpoint = await rawServer(() => undefined);
    const error = await failure({
      endpoints: [endpoint],
      connectTimeoutMs: 200,
      deadlineMs: 60_000,
    });
    expect(error).toMatchObject({ code: 'unavailable', message: 'no connection within 200 ms' });
  });

  it('moves on to the second endpoint when the first is silent', async () => {
    let isReached = false;
    const silent = await rawServer(() => {
      isReached = true;
    });
    const good = await startFakeEtcd({ range: () => ({ count: 3n }) });
    const reader = connect({ endpoints: [silent, good.endpoint], connectTimeoutMs: 1_000 });
    closers.push(() => {
      reader.close();
      good.stop();
    });
    // Time passes only for the silent endpoint.
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
    const reply = reader.range({ key });
    await waitFor(() => isReached);
    vi.advanceTimersByTime(1_000);
    expect((await reply).endpoint).toBe(good.endpoint);
  });

  it('reports an HTTP/1 server as not etcd', async () => {
    const endpoint = await listen(createHttp((_request, response) => response.end('<html>')));
    expect((await failure({ endpoints: [endpoint] })).code).toBe('notEtcd');
  });

  it('reports a server of another protocol as not etcd', async () => {
    const endpoint = await rawServer((socket) => {
      socket.write(Buffer.alloc(64, 'SSH-2.0-OpenSSH_9.6\r\n'));
    });
    expect((await failure({ endpoints: [endpoint] })).code).toBe('notEtcd');
  });

  it('fails as unavailable and names the endpoint when the server hangs up', async () => {
    const endpoint = await rawServer((socket) => socket.destroy());
    const error = await failure({ endpoints: [endpoint] });
    expect(error.code).toBe('unavailable');
    expect(describeEtcdError(error)).toContain(endpoint);
  });

  it.each([
    [404, 'text/html', 'notEtcd'],
    [401, 'text/plain', 'notEtcd'],
    [200, 'text/html', 'notEtcd'],
    [500, 'text/html', 'notEtcd'],
    [503, 'text/html', 'unavailable'],
  ])('reports an HTTP/2 server that answers %i %s as %s', async (httpStatus, contentType, code) => {
    const endpoint = await http2Server(httpStatus, contentType, '<html><body>sorry</body></html>');
    const error = await failure({ endpoints: [endpoint] });
    expect(error.code).toBe(code);
    expect(error.message).toMatch(httpStatus === 200 ? /text\/html/ : String(httpStatus));
  });
});

describe('after the first endpoint was unavailable', () => {
  const timedOut = new Refusal(status.DEADLINE_EXCEEDED, 'context deadline exceeded');

  it.each([
    ['keeps using the second endpoint if it refused the call', etcdRefusals.denied, ['range']],
    ['tries the first endpoint again if the second timed out', timedOut, ['range', 'range']],
  ])('%s', async (_title, refusal, callsToFirst) => {
    const first = await startFakeEtcd({ range: () => Promise.reject(etcdRefusals.noLeader) });
    const second = await startFakeEtcd({ range: () => Promise.reject(refusal) });
    const endpoints = [first.endpoint, second.endpoint];
    const reader = connect({ endpoints, connectTimeoutMs: 60_000 });
    closers.push(() => {
      reader.close();
      first.stop();
      second.stop();
    });
    await expect(reader.range({ key })).rejects.toMatchObject({ endpoint: second.endpoint });
    await expect(reader.range({ key })).rejects.toMatchObject({ endpoint: second.endpoint });
    expect(first.methods()).toEqual(callsToFirst);
  });
});

describe('a read from the only endpoint', () => {
  const election = new Refusal(status.UNAVAILABLE, 'etcdserver: leader changed');
  const dropped = new Refusal(status.UNAVAILABLE, 'Connection dropped');

  it.each([
    ['is repeated after an election', election, 3, 'fulfilled', 4],
    ['fails if the elections go on', election, 9, 'rejected', 4],
    ['is not repeated after a dropped connection', dropped, 1, 'rejected', 1],
  ])('%s', async (_title, refusal, refusals, outcome, wantedCalls) => {
    let calls = 0;
    const etcd = await startFakeEtcd({
      range: () => (++calls > refusals ? {} : Promise.reject(refusal)),
    });
    const reader = connect({ endpoints: [etcd.endpoint], connectTimeoutMs: 60_000 });
    closers.push(() => {
      reader.close();
      etcd.stop();
    });
    const [result] = await Promise.allSettled([reader.range({ key })]);
    expect([result.status, calls]).toEqual([outcome, wantedCalls]);
  });
});

describe('the RangeStream probe', () => {
  async function probe(handlers: Handlers, config: Partial<ConnectionConfig> = {}) {
    const server = await startFakeEtcd(handlers);
    const reader = connect({ endpoints: [server.endpoint], connectTimeoutMs: 60_000, ...config });
    closers.push(() => {
      reader.close();
      server.stop();
    });
    return probeRangeStream(reader, key);
  }

  it('asks for one key without its value below the prefix', async () => {
    let asked: m.WireRangeRequest | undefined;
    const answer = await probe({
      rangeStream: (call, request) => {
        asked = request;
        sendLast(call, {});
      },
    });
    expect(answer.answer).toBe('supported');
    expect(asked).toMatchObject({ limit: 1n, keysOnly: true });
    expect(Buffer.from(asked!.rangeEnd).toString()).toBe('/registry0');
  });

  it('treats a permission error from the RPC as support', async () => {
    const answer = await probe({ rangeStream: (call) => call.emit('error', etcdRefusals.denied) });
    expect(answer.answer).toBe('supported');
  });

  it('does not treat failed authentication as support', async () => {
    const answer = await probe(
      { authenticate: () => Promise.reject(etcdRefusals.authFailed) },
      { auth: { username: 'u', password: 'p' } },
    );
    expect(answer.answer).toBe('unknown');
  });

  it('treats Unimplemented as no support, and detects the gRPC proxy', async () => {
    expect(await probe({ range: () => ({}) })).toMatchObject({
      answer: 'notSupported',
      proxy: false,
    });
    const words = new Refusal(
      status.UNIMPLEMENTED,
      'RangeStream is not supported by the gRPC proxy',
    );
    const proxy = await probe({ rangeStream: (call) => call.emit('error', words) });
    expect(proxy).toMatchObject({ answer: 'notSupported', proxy: true });
  });

  it.each([
    ['an HTTP 404', () => http2Server(404, 'text/html', 'gone')],
    ['no connection', deadEndpoint],
    ['silence', () => rawServer(() => undefined)],
  ])('returns unknown when it gets %s', async (_what, start) => {
    const reader = connect({ endpoints: [await start()], connectTimeoutMs: 300 });
    closers.push(() => {
      reader.close();
    });
    const answer = await probeRangeStream(reader, key);
    expect(answer).toMatchObject({
      answer: 'unknown',
      reason: expect.stringMatching(/\.$/) as string,
    });
  });

  it('returns unknown when it is cancelled or the stream is empty', async () => {
    const reader = connect({ endpoints: [await deadEndpoint()] });
    const cancelled = await probeRangeStream(reader, key, { signal: AbortSignal.abort() });
    expect(cancelled.answer).toBe('unknown');
    expect(
      (
        await probe({
          rangeStream: (call) => {
            call.end();
          },
        })
      ).answer,
    ).toBe('unknown');
  });
});

describe('TLS', () => {
  let files: Certificates;
  beforeAll(() => {
    files = makeCertificates();
  });
  afterAll(() => {
    files.remove();
  });
  const read = (path: string) => readFileSync(path);

  async function secureEtcd(mutual: boolean): Promise<string> {
    const pair = { private_key: read(files.serverKey), cert_chain: read(files.serverCert) };
    const credentials = ServerCredentials.createSsl(mutual ? read(files.ca) : null, [pair], mutual);
    const server = await startFakeEtcd({ range: () => ({ count: 5n }) }, credentials);
    closers.push(() => {
      server.stop();
    });
    return server.endpoint;
  }

  async function count(endpoint: string, tls: TlsConfig): Promise<bigint> {
    const reader = connect({ endpoints: [`https://${endpoint}`], tls });
    closers.push(() => {
      reader.close();
    });
    return (await reader.range({ key })).count;
  }

  it('trusts only the given CA', async () => {
    const endpoint = await secureEtcd(false);
    expect(await count(endpoint, { rootCertificate: read(files.ca) })).toBe(5n);
    const wrong = { endpoints: [endpoint], tls: { rootCertificate: read(files.wrongCa) } };
    expect((await failure(wrong)).code).toBe('tls');
    expect((await failure({ endpoints: [`https://${endpoint}`] })).code).toBe('tls');
  });

  it("trusts the server's own certificate as the CA, and the extra roots without one", async () => {
    const endpoint = await secureEtcd(false);
    expect(await count(endpoint, { rootCertificate: read(files.serverCert) })).toBe(5n);
    vi.stubEnv('NODE_EXTRA_CA_CERTS', files.ca);
    onTestFinished(() => void vi.unstubAllEnvs());
    expect(await count(endpoint, {})).toBe(5n);
    const wrong = { endpoints: [endpoint], tls: { rootCertificate: read(files.clientCert) } };
    expect((await failure(wrong)).code).toBe('tls');
  });

  it('verifies the server despite NODE_TLS_REJECT_UNAUTHORIZED=0', async () => {
    const endpoint = await secureEtcd(false);
    vi.stubEnv('NODE_TLS_REJECT_UNAUTHORIZED', '0');
    const warn = vi.spyOn(process, 'emitWarning').mockReturnValue();
    onTestFinished(() => {
      vi.unstubAllEnvs();
      warn.mockRestore();
    });
    const wrong = { endpoints: [endpoint], tls: { rootCertificate: read(files.wrongCa) } };
    expect((await failure(wrong)).code).toBe('tls');
    expect(await count(endpoint, { skipVerify: true })).toBe(5n);
  });

  it('checks the name, which can be overridden', async () => {
    const endpoint = await secureEtcd(false);
    const tls = { rootCertificate: read(files.ca) };
    expect(await count(endpoint, { ...tls, serverName: 'localhost' })).toBe(5n);
    const other = { endpoints: [endpoint], tls: { ...tls, serverName: 'etcd.example' } };
    const error = await failure(other);
    expect(error.code).toBe('tls');
    expect(error.message).toMatch(/etcd\.example/);
  });

  it('checks an IP address that is given as the name', async () => {
    const endpoint = await secureEtcd(false);
    const tls = { rootCertificate: read(files.ca) };
    expect(await count(endpoint, { ...tls, serverName: '127.0.0.1' })).toBe(5n);
    const error = await failure({
      endpoints: [endpoint],
      tls: { ...tls, serverName: '127.0.0.2' },
    });
    expect(error.fault).toBe('wrongServerName');
  });

  it('skips verification only with skipVerify', async () => {
    const endpoint = await secureEtcd(false);
    expect(await count(endpoint, { skipVerify: true })).toBe(5n);
    expect(await count(endpoint, { skipVerify: true, serverName: 'etcd.example' })).toBe(5n);
    expect((await failure({ endpoints: [endpoint], tls: { skipVerify: false } })).code).toBe('tls');
  });

  it('presents its client certificate, with a plain or an encrypted key', async () => {
    const endpoint = await secureEtcd(true);
    const base = { rootCertificate: read(files.ca), clientCertificate: read(files.clientCert) };
    expect(await count(endpoint, { ...base, clientKey: read(files.clientKey) })).toBe(5n);
    const { passphrase } = files;
    const encrypted = { ...base, clientKey: read(files.encryptedClientKey), passphrase };
    expect(await count(endpoint, encrypted)).toBe(5n);
    const error = await failure({
      endpoints: [endpoint],
      tls: { rootCertificate: read(files.ca) },
    });
    expect(error.code).toBe('tls');
  });

  it.each([false, true])(
    'does not blame TLS when etcd dies behind a tunnel (TLS: %s)',
    async (usesTls) => {
      const plain = await startFakeEtcd({ range: () => ({}) });
      const tunnel = await startFaultProxy(usesTls ? await secureEtcd(false) : plain.endpoint);
      const config = {
        endpoints: [tunnel.endpoint],
        ...(usesTls && { tls: { rootCertificate: read(files.ca) } }),
      };
      const reader = connect({ connectTimeoutMs: 60_000, ...config });
      closers.push(() => {
        reader.close();
        plain.stop();
        void tunnel.close();
      });
      await reader.range({ key });
      tunnel.pointAt(await deadEndpoint());
      tunnel.cut();
      // A stream opens its own connection, so it cannot race with the closing of the old one.
      const stream = reader.rangeStream({ key })[Symbol.asyncIterator]();
      const error: unknown = await stream.next().catch((thrown: unknown) => thrown);
      expect(error).toMatchObject({ code: 'unavailable' });
      expect(describeEtcdError(error)).toMatch(/: check that etcd is running, and any tunnel /);
      const neverAnswered = describeEtcdError(await failure(config));
      expect(neverAnswered).toMatch(
        usesTls
          ? /: check that etcd is running, and any tunnel /
          : / TLS.*; if it is a tunnel or proxy, check that etcd is/,
      );
    },
  );

  it('explains plaintext on a TLS port, and TLS on a plaintext port', async () => {
    const secure = await secureEtcd(false);
    const error = await failure({ endpoints: [secure] });
    expect(error.code).toBe('unavailable');
    expect(describeEtcdError(error)).toMatch(/if the port expects TLS, .* if it is a tunnel/);
    const plain = await startFakeEtcd({ range: () => ({}) });
    closers.push(() => {
      plain.stop();
    });
    const tls = { rootCertificate: read(files.ca) };
    expect((await failure({ endpoints: [plain.endpoint], tls })).code).toBe('tls');
  });

  it.each<[string, () => Partial<TlsConfig>, RegExp]>([
    [
      'no passphrase',
      () => ({ clientKey: read(files.encryptedClientKey) }),
      /needs its passphrase/,
    ],
    [
      'wrong passphrase',
      () => ({ clientKey: read(files.encryptedClientKey), passphrase: 'guess' }),
      /passphrase does not open/,
    ],
    [
      'no key at all',
      () => ({ clientKey: utf8('nonsense') }),
      /key cannot be read: it is damaged, or not a supported PEM key \([a-z ]+\)/,
    ],
    [
      'a damaged certificate',
      () => ({
        clientKey: read(files.clientKey),
        clientCertificate: utf8('-----BEGIN CERTIFICATE-----\n'),
      }),
      /cannot be used: [a-z ]+\.$/,
    ],
    [
      'the key of another certificate',
      () => ({ clientKey: read(files.serverKey) }),
      /does not belong to the client certificate/,
    ],
    ['a certificate alone', () => ({}), /belong together/],
    [
      'a CA that is not PEM',
      () => ({ clientKey: read(files.clientKey), rootCertificate: utf8('x') }),
      /not a PEM/,
    ],
  ])('refuses %s before any connection', (_what, tls, sentence) => {
    const open = () =>
      connect({
        endpoints: ['https://127.0.0.1:1'],
        tls: { clientCertificate: read(files.clientCert), ...tls() },
      });
    expect(open).toThrow(ConnectionConfigError);
    expect(open).toThrow(sentence);
    expect(open).not.toThrow(/guess/);
  });
});

describe('the configuration', () => {
  it.each([
    [{ endpoints: ['http://a'], tls: {} }, /http:\/\//],
    [{ endpoints: ['a'], deadlineMs: 0 }, /deadlineMs/],
    [{ endpoints: ['a'], connectTimeoutMs: Number.NaN }, /connectTimeoutMs/],
    [{ endpoints: ['a'], byteBudget: 0 }, /byteBudget/],
    [{ endpoints: ['a'], auth: { username: '', password: 'x' } }, /user name/],
  ] satisfies [ConnectionConfig, RegExp][])('%j is refused', (config, sentence) => {
    expect(() => connect(config)).toThrow(ConnectionConfigError);
    expect(() => connect(config)).toThrow(sentence);
  });

  it('warns of an unencrypted password, except on localhost', () => {
    const warnings: string[] = [];
    const log = {
      debug: () => undefined,
      info: () => undefined,
      warn: (text: string) => warnings.push(text),
    };
    const auth = { username: 'u', password: 'secret' };
    connect({ endpoints: ['localhost'], auth, log });
    expect(warnings).toEqual([]);
    connect({ endpoints: ['etcd.example'], auth, log });
    expect(warnings).toEqual([expect.stringContaining('unencrypted')]);
    expect(warnings.join()).not.toContain('secret');
  });
});

describe('an etcd that comes back', () => {
  it('answers the next call without waiting for the reconnect backoff', async () => {
    const endpoint = await deadEndpoint();
    const reader = connect({ endpoints: [endpoint], connectTimeoutMs: 60_000 });
    closers.push(() => {
      reader.close();
    });
    await expect(reader.range({ key })).rejects.toMatchObject({ code: 'unavailable' });
    const port = Number(endpoint.split(':')[1]);
    const etcd = await startDemoEtcd({ port });
    closers.push(() => void etcd.stop());
    const { count } = await reader.range({ key });
    expect(count).toBe(0n);
  });
});
