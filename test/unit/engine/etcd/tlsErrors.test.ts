/** TLS with the libraries of Node.js and of Electron. Only OpenSSL runs here; BoringSSL's texts are recorded. */
import { generateKeyPairSync } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { createSecureServer } from 'node:http2';
import { syncBuiltinESMExports } from 'node:module';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import tls from 'node:tls';
import { status } from '@grpc/grpc-js';
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { describeError } from '#cli/errors/describeError';
import { systemClock } from '#common/time/clock';
import { connect } from '#engine/etcd/connect';
import { secureContext } from '#engine/etcd/secureContext';
import { tlsFault, tlsReason } from '#engine/etcd/tlsErrors';
import { translateFailure } from '#engine/etcd/translate';
import { ContextClient } from '#engine/sources/apiServer/client/contextClient';
import { examineConnection } from '#engine/sources/doctor/examineConnection';
import type { DiagnosedConnection } from '#engine/sources/doctor/model';
import { kubeconfigText, listen } from '#test/apiServer/fakeApiServer';
import { issueCertificate } from '#test/network/x509';
import { tempFolder } from '#test/tempFolder';

afterEach(() => {
  delete process.versions['electron'];
  vi.restoreAllMocks();
  syncBuiltinESMExports();
});

/** Starts a server that answers "ok". Returns its address. */
async function serve(namedCurve = 'P-256', options: tls.TlsOptions = {}): Promise<string> {
  const identity = { commonName: 'etcd', ...generateKeyPairSync('ec', { namedCurve }) };
  const key = identity.privateKey.export({ type: 'pkcs8', format: 'pem' });
  const cert = issueCertificate(identity, { ...identity });
  const server = createSecureServer({ key, cert, allowHTTP1: true, ...options });
  server.on('request', (_, response) => response.end('ok'));
  return `127.0.0.1:${await listen(server)}`;
}

/** The first failed check of the doctor, with its fix. */
async function diagnose(endpoint: string, usesTls = true): Promise<string> {
  const subject = {
    endpoints: [endpoint],
    root: '/registry',
    timeoutMs: 60_000,
    open: connect,
    words: { clientCertificate: '--cert and --key' } as DiagnosedConnection['words'],
    ...(usesTls && { tls: { skipVerify: true } }),
  };
  const { signal } = new AbortController();
  for await (const { checks, fix } of examineConnection(subject, signal, Date.now())) {
    const failed = checks.find(({ outcome }) => outcome === 'failed');
    return `${failed?.name}: ${failed?.text}. ${fix}`;
  }
  throw new Error('nothing was diagnosed');
}

/** The reply or the error of a context, without kubectl. */
function readContext(address: string): Promise<string> {
  const home = tempFolder();
  const cluster = { server: `https://${address}`, 'insecure-skip-tls-verify': true };
  writeFileSync(join(home, 'config'), kubeconfigText(cluster));
  const limit = { value: 60_000, text: '', advice: '' };
  const client = new ContextClient('prod', {
    clock: systemClock,
    signal: new AbortController().signal,
    stdin: 'ignore',
    canPrompt: false,
    timeout: limit,
    byteBudget: limit,
    env: { KUBECONFIG: join(home, 'config'), HOME: home, PATH: home },
  });
  onTestFinished(() => {
    client.close();
  });
  return text(client.get('/api', {})).catch(String);
}

function commandError(message: string): string {
  const details = `No connection established. Last error: Error: ${message}. Resolution note: `;
  const where = { endpoint: 'h:1', method: 'range' } as const;
  return describeError(translateFailure({ code: status.UNAVAILABLE, details }, where)).text;
}

const boringSsl = (code: string, reason: string): string =>
  `4402:error:${code}:SSL routines:OPENSSL_internal:${reason}:../../third_party/boringssl/src/ssl/tls_record.cc:592:\n`;
const openSsl = (code: string, reason: string): string =>
  `write EPROTO 80AC:error:${code}:SSL routines:ssl3_read_bytes:${reason}:../deps/openssl/openssl/ssl/record/rec_layer_s3.c:1605:\n`;

describe('a TLS error', () => {
  const refused = ['--cert and --key', "check the user's client-certificate"] as const;
  const plain = ['http://', ': wrong version number'] as const;
  const unsupported = ['digitalSignature', 'digitalSignature'] as const;

  it.each([
    [boringSsl('1000045c', 'TLSV1_ALERT_CERTIFICATE_REQUIRED'), refused],
    [openSsl('0A00045C', 'tlsv13 alert certificate required'), refused],
    [boringSsl('10000418', 'TLSV1_ALERT_UNKNOWN_CA'), refused],
    [openSsl('0A000418', 'tlsv1 alert unknown ca'), refused],
    [boringSsl('10000415', 'SSLV3_ALERT_CERTIFICATE_EXPIRED'), refused],
    [openSsl('0A000415', 'sslv3 alert certificate expired'), refused],
    [boringSsl('100000f7', 'WRONG_VERSION_NUMBER'), plain],
    [openSsl('0A00010B', 'wrong version number'), plain],
    [boringSsl('1000006b', 'BAD_ECC_CERT'), unsupported],
    [boringSsl('1000012e', 'KEY_USAGE_BIT_INCORRECT'), unsupported],
  ])('gets its advice everywhere, without a source path: %j', async (message, [etcd, context]) => {
    const address = await serve();
    const open = tls.connect;
    vi.spyOn(tls, 'connect').mockImplementation((...args) => {
      const socket = open(...args);
      return socket.once('keylog', () =>
        process.nextTick(() => socket.destroy(new Error(message))),
      );
    });
    syncBuiltinESMExports();
    const said = [commandError(message), await diagnose(address), await readContext(address)];
    expect(said).toEqual(
      [etcd, etcd, context].map((each): unknown => expect.stringContaining(each)),
    );
    expect(said.join()).not.toMatch(/routines|\.\.\//);
  });

  it('names both causes of a handshake failure', () => {
    expect(commandError(boringSsl('10000410', 'SSLV3_ALERT_HANDSHAKE_FAILURE'))).toMatch(
      /\(sslv3 alert handshake failure\).*--cert and --key.*or has an unsupported key/,
    );
  });

  it('is no network failure if BoringSSL cannot check a name constraint', () => {
    expect(commandError('unsupported name constraint type')).toMatch(/TLS .*name constraint/);
  });

  it('from a plain HTTP server does not make the doctor ask for https://', async () => {
    const address = `127.0.0.1:${await listen(createServer())}`;
    expect(await diagnose(address, false)).toMatch(/^HTTP\/2: not supported .*Check the port/);
  });

  it.each(['certificate has expired', 'tlsv1 alert internal error', 'error: a:b:c:NO_SUCH_KEY'])(
    'is neither reworded nor blamed on the client: %s',
    (message) => {
      expect([tlsReason(message), tlsFault(message)]).toEqual([undefined, undefined]);
    },
  );
});

describe('a client key', () => {
  const ca = { commonName: 'ca', ...generateKeyPairSync('ec', { namedCurve: 'P-256' }) };

  it.each([
    ['RSA', generateKeyPairSync('rsa', { modulusLength: 2048 })],
    ['Ed25519', generateKeyPairSync('ed25519')],
    ['P-384', generateKeyPairSync('ec', { namedCurve: 'P-384' })],
  ])('of type %s must belong to the first certificate of its file', (_, pair) => {
    const key = pair.privateKey.export({ type: 'pkcs8', format: 'pem' });
    const own = issueCertificate({ commonName: 'client', ...pair }, ca);
    const other = issueCertificate(ca, ca);
    const load = (file: string) => () =>
      secureContext({ clientCertificate: Buffer.from(file), clientKey: Buffer.from(key) });
    for (const file of [own, own + other, key + own]) expect(load(file)).not.toThrow();
    expect(load(other)).toThrow('does not belong to the client certificate');
  });
});

describe("the server's name in the handshake", () => {
  it.each([
    [{}, []],
    [{ serverName: '::1' }, []],
    [{ serverName: 'etcd' }, ['etcd']],
    [{ serverName: '10.0.0.1.example' }, ['10.0.0.1.example']],
  ])('is never an IP address: %j', async (override, expected) => {
    const names = new Set<string>();
    const address = await serve('P-256', {
      SNICallback: (name, done) => {
        names.add(name);
        done(null);
      },
    });
    const reader = connect({
      endpoints: [address],
      tls: { skipVerify: true, ...override },
      connectTimeoutMs: 60_000,
    });
    onTestFinished(() => reader.close());
    // The server is no etcd.
    await expect(reader.range({ key: Uint8Array.of(1) })).rejects.toThrow();
    expect([...names]).toEqual(expected);
  });
});

describe('signature algorithms', () => {
  /** The handshake passed, and the server is no etcd. */
  const PAST_TLS = /^gRPC: /;

  /** Makes P-521 need a setting, as it does in BoringSSL. */
  function imitateElectron({ refusesSetting = false } = {}): void {
    process.versions['electron'] = '30.4.0';
    const create = tls.createSecureContext;
    vi.spyOn(tls, 'createSecureContext').mockImplementation((options) => {
      if (refusesSetting && options?.sigalgs !== undefined) throw new Error('not supported');
      return create({ sigalgs: 'ecdsa_secp256r1_sha256', ...options });
    });
    syncBuiltinESMExports();
  }

  it('are not set on Node.js', () => {
    const create = vi.spyOn(tls, 'createSecureContext');
    secureContext({});
    expect(create.mock.calls.map(([options]) => options?.sigalgs)).toEqual([undefined]);
  });

  it.each(['P-256', 'P-384', 'P-521'])('let Electron reach a server with %s', async (curve) => {
    const address = await serve(curve);
    imitateElectron();
    expect(await diagnose(address)).toMatch(PAST_TLS);
    expect(await diagnose(address, false)).toContain('the server expects TLS');
    expect(await readContext(address)).toBe('ok');
  });

  it('are left out if Electron refuses them', async () => {
    const address = await serve();
    imitateElectron({ refusesSetting: true });
    expect(await diagnose(address)).toMatch(PAST_TLS);
    expect(await readContext(address)).toBe('ok');
  });

  it('are not confused with a missing client certificate, which gets the same alert', async () => {
    const unusual = await serve('P-521');
    const mutual = await serve('P-256', { requestCert: true, maxVersion: 'TLSv1.2' });
    imitateElectron({ refusesSetting: true });
    expect(await diagnose(unusual)).toMatch(/^TLS: the server's key .*handshake failure/);
    expect(await diagnose(mutual)).toMatch(/requires a client certificate .*handshake failure/);
    expect(await readContext(unusual)).toMatch(/handshake failure, and kubectl was not found/);
    for (const address of [unusual, mutual]) {
      expect(await diagnose(address, false)).toContain('the server expects TLS');
    }
  });
});

it("drops the final dot of etcd's name in the handshake, since Go refuses it", async () => {
  const names = new Set<string>();
  const endpoint = await serve('P-256', {
    SNICallback(name, done) {
      names.add(name);
      done(new Error('only the name matters'));
    },
  });
  const config = { endpoints: [endpoint], tls: { serverName: 'etcd.shop.svc.', skipVerify: true } };
  const { signal } = new AbortController();

  const reader = connect(config);
  onTestFinished(() => reader.close());
  await expect(reader.status(reader.endpoints[0]!, { signal })).rejects.toThrow(
    'before secure TLS',
  );
  expect([...names]).toEqual(['etcd.shop.svc']);
});
