/** Whom a context trusts, and as whom it acts. No kubectl is there to fall back on. */
import { generateKeyPairSync } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { createServer as createTlsServer } from 'node:https';
import { connect, createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import tls from 'node:tls';
import { afterAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { secureContext } from '#engine/etcd/secureContext';
import { showWarningsOnce } from '#engine/notices/serverWarnings';
import { kubeconfigText, listen, startFakeApiServer } from '#test/apiServer/fakeApiServer';
import { makeCertificates } from '#test/network/certificates';
import { issueCertificate, type Identity } from '#test/network/x509';
import { tempFolder } from '#test/tempFolder';
import { openClient } from './support';

const certificates = makeCertificates();
afterAll(() => {
  certificates.remove();
});
const { ca, wrongCa, serverCert, serverKey, clientCert } = certificates;
const pem = (path: string): string => readFileSync(path, 'utf8');
const file = (content: string): string => join(tempFolder({ file: content }), 'file');

interface Setup {
  readonly cluster?: object;
  readonly user?: object;
  readonly env?: Record<string, string>;
  readonly isPlain?: boolean;
}

/** Reads twice. `result` is `ok` or the error. */
async function read({ cluster, user = { token: 'abc' }, env, isPlain }: Setup) {
  const { url, requests } = await startFakeApiServer(
    (_, response) => response.end('ok'),
    isPlain ? undefined : certificates,
  );
  const config = kubeconfigText({ server: url, ...cluster }, user);
  const warnings: string[] = [];
  const client = openClient('prod', {
    kubeconfig: file(config.replaceAll('$PORT', new URL(url).port)),
    env: { PATH: tempFolder(), SSL_CERT_FILE: file(''), SSL_CERT_DIR: tempFolder(), ...env },
    onWarning: showWarningsOnce((line) => warnings.push(line)),
  });
  await text(client.get('/api')).catch(String);
  return { result: await text(client.get('/api')).catch(String), requests, warnings };
}

const authority = (path: string) => ({ 'certificate-authority': path });

function turnOffVerification(): void {
  vi.stubEnv('NODE_TLS_REJECT_UNAUTHORIZED', '0');
  vi.spyOn(process, 'emitWarning').mockReturnValue();
  onTestFinished(() => {
    vi.unstubAllEnvs();
    vi.restoreAllMocks();
  });
}

function pretendPlatform(platform: NodeJS.Platform): void {
  const real = process.platform;
  Object.defineProperty(process, 'platform', { value: platform });
  onTestFinished(() => void Object.defineProperty(process, 'platform', { value: real }));
}

describe('a named authority', () => {
  const damaged = '-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n';

  it.each([
    ["the server's own certificate", pem(serverCert)],
    ['a bundle with a damaged certificate', pem(clientCert) + damaged + pem(ca)],
    ['a file with CRLF and a comment', `# ours\n${pem(ca)}`.replaceAll('\n', '\r\n')],
  ])('may be %s', async (_, content) => {
    expect((await read({ cluster: authority(file(content)) })).result).toBe('ok');
  });

  it.each([
    ['another CA', pem(wrongCa)],
    ['another certificate of the same CA', pem(clientCert)],
    ['an empty file', ''],
    ['a certificate whose first line is commented out', `# ${pem(ca)}`],
  ])('is not widened by the roots if it is %s', async (_, content) => {
    const env = { SSL_CERT_FILE: ca, NODE_EXTRA_CA_CERTS: ca };
    const { result, requests } = await read({ cluster: authority(file(content)), env });
    expect([result, requests]).toEqual([expect.stringContaining('certificate-authority'), []]);
  });

  it('is checked despite NODE_TLS_REJECT_UNAUTHORIZED=0', async () => {
    turnOffVerification();
    const { result, requests } = await read({ cluster: authority(wrongCa) });
    expect([result, requests]).toEqual([expect.stringContaining('certificate-authority'), []]);
  });

  it('is overridden by insecure-skip-tls-verify, with one warning', async () => {
    const cluster = { ...authority(wrongCa), 'insecure-skip-tls-verify': true };
    expect(await read({ cluster })).toMatchObject({
      result: 'ok',
      warnings: [expect.stringMatching(/^the server of context prod is not verified/)],
    });
  });

  it.each<Setup>([
    { cluster: { 'insecure-skip-tls-verify': true } },
    { cluster: authority(ca) },
    { cluster: { ...authority(ca), 'insecure-skip-tls-verify': true }, isPlain: true },
  ])('gets no warning without that contradiction, case %#', async (setup) => {
    expect(await read(setup)).toMatchObject({ result: 'ok', warnings: [] });
  });
});

describe('without an authority', () => {
  it.each(['SSL_CERT_FILE', 'NODE_EXTRA_CA_CERTS'])('trusts the roots in %s', async (name) => {
    pretendPlatform('linux');
    expect((await read({ env: { [name]: ca } })).result).toBe('ok');
  });

  it.each([
    [true, 0],
    [false, 1],
  ])('with insecure-skip-tls-verify %s, reads the roots %i times', async (skips, reads) => {
    pretendPlatform('darwin');
    const real: unknown = Reflect.get(tls, 'getCACertificates');
    onTestFinished(() => void Reflect.set(tls, 'getCACertificates', real));
    const readRoots = vi.fn(() => [pem(ca)]);
    Reflect.set(tls, 'getCACertificates', readRoots);

    const { result } = await read({ cluster: { 'insecure-skip-tls-verify': skips } });
    expect(result).toBe('ok');
    expect(readRoots).toHaveBeenCalledTimes(reads);

    readRoots.mockClear();
    secureContext({ skipVerify: skips });
    expect(readRoots, 'for etcd').toHaveBeenCalledTimes(reads);
  });

  it("with insecure-skip-tls-verify, sends the client's intermediate that only the system has", async () => {
    const identity = (commonName: string): Identity => ({
      commonName,
      ...generateKeyPairSync('ec', { namedCurve: 'P-256' }),
    });
    const [root, intermediate, maria] = [identity('root'), identity('team'), identity('maria')];
    const server = createTlsServer(
      {
        cert: pem(serverCert),
        key: pem(serverKey),
        ca: issueCertificate(root, root),
        requestCert: true,
      },
      (_, response) => response.end('ok'),
    );

    const { result } = await read({
      cluster: {
        server: `https://127.0.0.1:${await listen(server)}`,
        'insecure-skip-tls-verify': true,
      },
      user: {
        'client-certificate': file(issueCertificate(maria, intermediate)),
        'client-key': file(maria.privateKey.export({ format: 'pem', type: 'pkcs8' })),
      },
      env: { SSL_CERT_FILE: file(issueCertificate(intermediate, root, { isCa: true })) },
    });
    expect(result).toBe('ok');
  });

  it('refuses a server that no root has signed', async () => {
    expect((await read({ env: { SSL_CERT_FILE: wrongCa } })).requests).toEqual([]);
  });

  it('accepts a renewed intermediate although the system still has the expired one', async () => {
    pretendPlatform('linux');
    const identity = (commonName: string): Identity => ({
      commonName,
      ...generateKeyPairSync('ec', { namedCurve: 'P-256' }),
    });
    const [root, issuer, host] = [identity('Root'), identity('Issuer'), identity('Host')];
    const intermediate = (isExpired: boolean) =>
      issueCertificate(issuer, root, { isCa: true, isExpired });
    const cert = issueCertificate(host, issuer, { names: ['127.0.0.1'] }) + intermediate(false);
    const key = host.privateKey.export({ format: 'pem', type: 'pkcs8' });
    const port = await listen(createTlsServer({ cert, key }, (_, response) => response.end('ok')));
    const env = {
      NODE_EXTRA_CA_CERTS: file(issueCertificate(root, root)),
      SSL_CERT_FILE: file(intermediate(true)),
    };
    const { result } = await read({ cluster: { server: `https://127.0.0.1:${port}` }, env });
    expect(result).toBe('ok');
  });

  it.each(['darwin', 'win32'] as const)('trusts the store of %s', async (platform) => {
    pretendPlatform(platform);
    const real: unknown = Reflect.get(tls, 'getCACertificates');
    onTestFinished(() => void Reflect.set(tls, 'getCACertificates', real));
    Reflect.set(tls, 'getCACertificates', (type: string) => (type === 'system' ? [pem(ca)] : []));
    expect((await read({})).result).toBe('ok');
    Reflect.set(tls, 'getCACertificates', undefined);
    expect((await read({ env: { NODE_EXTRA_CA_CERTS: ca } })).result).toBe('ok');
    Reflect.set(tls, 'getCACertificates', () => expect.unreachable('the store cannot be read'));
    expect((await read({ env: { NODE_EXTRA_CA_CERTS: ca } })).result).toBe('ok');
  });

  it('takes only a root from the store of Windows, but any named authority', async () => {
    pretendPlatform('win32');
    const real: unknown = Reflect.get(tls, 'getCACertificates');
    onTestFinished(() => void Reflect.set(tls, 'getCACertificates', real));
    Reflect.set(tls, 'getCACertificates', () => [pem(serverCert)]);
    expect((await read({})).requests).toEqual([]);
    expect((await read({ cluster: authority(serverCert) })).result).toBe('ok');
    pretendPlatform('darwin');
    expect((await read({})).result).toBe('ok');
  });
});

describe('through a proxy', () => {
  function tunnel(socket: Socket, port: number): void {
    const upstream = connect(port, '127.0.0.1').on('error', () => socket.destroy());
    socket.on('error', () => upstream.destroy());
    socket.pipe(upstream).pipe(socket);
  }

  /** Leads to 127.0.0.1, whatever the address. */
  async function startSocks(): Promise<string> {
    const proxy = createServer((socket) => {
      socket.once('data', () => {
        socket.write(Uint8Array.of(5, 0));
        socket.once('data', (request: Buffer) => {
          socket.write(Uint8Array.of(5, 0, 0, 1, 0, 0, 0, 0, 0, 0));
          tunnel(socket, request.readUInt16BE(request.length - 2));
        });
      });
    });
    return `socks5://127.0.0.1:${await listen(proxy)}`;
  }

  async function startHttps() {
    const targets: string[] = [];
    const proxy = createTlsServer({ cert: pem(serverCert), key: pem(serverKey) });
    proxy.on('connect', ({ url = '' }, socket: Socket) => {
      targets.push(url);
      socket.write('HTTP/1.1 200 OK\r\n\r\n');
      tunnel(socket, Number(url.split(':')[1]));
    });
    return { url: `https://localhost:${await listen(proxy)}`, targets };
  }

  it('does not take a certificate for localhost for that of an address', async () => {
    const server = 'https://127.0.0.9:$PORT';
    const cluster = { ...authority(ca), server, 'proxy-url': await startSocks() };
    const { result, requests } = await read({ cluster });
    expect([result, requests]).toEqual([expect.stringContaining('127.0.0.9 is not in'), []]);
    for (const name of ['localhost', '127.0.0.1']) {
      const named = await read({ cluster: { ...cluster, 'tls-server-name': name } });
      const servername: unknown = Reflect.get(named.requests[0]?.socket ?? {}, 'servername');
      expect([named.result, servername]).toEqual(['ok', name === 'localhost' && name]);
    }
  });

  it.each([{ server: 'https://localhost.:$PORT' }, { 'tls-server-name': 'localhost.' }])(
    "drops the name's final dot in the handshake: %j",
    async (name) => {
      const cluster = { ...authority(ca), ...name, 'proxy-url': await startSocks() };
      const { result, requests } = await read({ cluster });
      expect(result).toBe('ok');
      expect(requests[0]?.socket).toHaveProperty('servername', 'localhost');
    },
  );

  it('checks the certificate of an https:// proxy against its IP address', async () => {
    const { url } = await startHttps();
    const cluster = { ...authority(ca), 'proxy-url': url.replace('localhost', '127.0.0.1') };
    expect((await read({ cluster })).result).toBe('ok');

    const proxy = { commonName: 'proxy', ...generateKeyPairSync('ec', { namedCurve: 'P-256' }) };
    const cert = issueCertificate(proxy, proxy, { isCa: false, names: ['localhost'] });
    const key = proxy.privateKey.export({ format: 'pem', type: 'pkcs8' });
    const misnamed = `https://127.0.0.1:${await listen(createTlsServer({ cert, key }))}`;
    const { result } = await read({ cluster: { ...authority(file(cert)), 'proxy-url': misnamed } });
    expect(result).toContain('127.0.0.1 is not in');
  });

  it('trusts an https:// proxy that the authority or a root has signed', async () => {
    const { url } = await startHttps();
    expect((await read({ cluster: { ...authority(ca), 'proxy-url': url } })).result).toBe('ok');
    const { targets, url: other } = await startHttps();
    const cluster = { ...authority(wrongCa), 'proxy-url': other };
    const env = { NODE_EXTRA_CA_CERTS: ca };
    const { requests } = await read({ cluster, env });
    expect([targets.length, requests]).toEqual([2, []]);
  });

  it('verifies an https:// proxy despite NODE_TLS_REJECT_UNAUTHORIZED=0', async () => {
    turnOffVerification();
    const { url, targets } = await startHttps();
    const { result } = await read({ cluster: { ...authority(wrongCa), 'proxy-url': url } });
    expect([result, targets]).toEqual([expect.stringContaining('through its proxy'), []]);
  });
});

describe('the user', () => {
  const cluster = authority(ca);

  it.each([false, true])('impersonates with every field; without TLS: %s', async (isPlain) => {
    const user = {
      as: 'ann',
      'as-uid': '7',
      'as-groups': ['shop', 'north, south'],
      'as-user-extra': { 'shop.test/é%': ['a', 'b'], Why: ['c'], why: ['d'] },
    };
    const { requests } = await read({ cluster, user, isPlain });
    const headers = Object.entries(requests[0]?.headersDistinct ?? {});
    expect(Object.fromEntries(headers.filter(([name]) => name.startsWith('imp')))).toEqual({
      'impersonate-user': ['ann'],
      'impersonate-uid': ['7'],
      'impersonate-group': ['shop', 'north, south'],
      'impersonate-extra-shop.test%2f%c3%a9%25': ['a', 'b'],
      'impersonate-extra-why': ['c', 'd'],
    });
  });

  const exec = { apiVersion: 'client.authentication.k8s.io/v1', command: 'login' };
  it.each([
    [{ 'as-groups': ['shop'] }, 'has no field "as"'],
    [{ 'as-uid': '7' }, 'has no field "as"'],
    [{ 'as-user-extra': { why: ['a'] } }, 'has no field "as"'],
    [{ 'as-tenant': 'shop' }, 'only kubectl can read the as-tenant'],
    [{ exec: { ...exec, profile: 'a' } }, 'only kubectl can read the exec.profile'],
    [{ tokenFile: 'gone' }, 'cannot read '],
  ])('is left to kubectl with %j', async (user, why) => {
    const { result, requests } = await read({ cluster, user });
    expect([result, requests]).toEqual([expect.stringContaining(why), []]);
    expect(result).toContain('and kubectl was not found');
  });

  it.each([
    ['a missing token file', () => ({ tokenFile: 'gone' })],
    ['an empty token file', () => ({ tokenFile: file('\n') })],
    ['a password', () => ({ username: 'ann', password: 'b' })],
  ])('sends its token beside %s', async (_, more) => {
    const { requests } = await read({ cluster, user: { token: 'abc', ...more() } });
    expect(requests[0]?.headers.authorization).toBe('Bearer abc');
  });
});

it.each([
  ['region: north', 'colour: red', /^ok$/],
  ['<<: *shared', '', /only kubectl can read the merge key << of cluster c/],
  ['', '<<: *shared', /only kubectl can read the merge key << of context prod/],
])(
  'ignores an unknown field, but not a merge key: "%s", "%s"',
  async (cluster, context, result) => {
    const { url } = await startFakeApiServer((_, response) => response.end('ok'));
    const kubeconfig = file(`shared: &shared { extensions: [] }
clusters: [{ name: c, cluster: { server: "${url}", ${cluster} } }]
contexts: [{ name: prod, context: { cluster: c, ${context} } }]`);
    expect(await text(openClient('prod', { kubeconfig }).get('/api')).catch(String)).toMatch(
      result,
    );
  },
);
