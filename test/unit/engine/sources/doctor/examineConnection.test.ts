/** Diagnoses real local servers that each fail in a different way. */
import { readFileSync } from 'node:fs';
import { createServer as createHttpsServer } from 'node:https';
import { createServer, type AddressInfo, type Server } from 'node:net';
import { createServer as createTlsServer, type TlsOptions } from 'node:tls';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { ServerCredentials } from '@grpc/grpc-js';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { utf8 } from '#common/cluster/bytes';
import type { DiagnosedEndpoint } from '#protocol/connections/connections';
import { examineConnection } from '#engine/sources/doctor/examineConnection';
import type { DiagnosedConnection } from '#engine/sources/doctor/model';
import { connect } from '#engine/etcd/connect';
import { etcdRefusals, startFakeEtcd, type Handlers } from '#test/etcd/fakeEtcd';
import { makeCertificates, type Certificates } from '#test/network/certificates';
import { deadEndpoint } from '#test/network/ports';

const closers: (() => void)[] = [];
afterEach(() => {
  for (const close of closers.splice(0)) close();
});

const healthy: Handlers = {
  status: () => ({ version: '3.6.4' }),
  range: () => ({ kvs: [{ key: utf8('/registry/pods/a/b') }], count: 1234n }) as never,
};

async function serving(handlers: Handlers, credentials?: ServerCredentials): Promise<string> {
  const server = await startFakeEtcd(handlers, credentials);
  closers.push(() => {
    server.stop();
  });
  return server.endpoint;
}

/** Returns the address. */
async function listening(server: Server): Promise<string> {
  closers.push(() => server.close());
  server.listen(0, '127.0.0.1');
  await new Promise((resolve) => server.once('listening', resolve));
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

async function diagnosed(
  endpoint: string,
  own: Partial<DiagnosedConnection> = {},
  now = Date.now(),
): Promise<DiagnosedEndpoint> {
  const subject: DiagnosedConnection = {
    endpoints: [endpoint],
    root: '/registry',
    timeoutMs: 60_000,
    open: connect,
    words: {
      ca: '--cacert',
      clientCertificate: '--cert and --key',
      serverName: 'ETCD_LIST_SERVER_NAME',
      tls: 'the TLS flags',
      user: '--user',
      password: 'the password',
      root: (root) => `--root ${root}`,
    },
    ...own,
  };
  for await (const found of examineConnection(subject, new AbortController().signal, now)) {
    return found;
  }
  throw new Error('nothing was diagnosed');
}

/** The first failed check, with its fix. */
function failure({ checks, fix }: DiagnosedEndpoint): string {
  const failed = checks.find(({ outcome }) => outcome === 'failed');
  return failed === undefined ? 'none' : `${failed.name}: ${failed.text}. ${fix ?? ''}`;
}

const textOf = ({ checks }: DiagnosedEndpoint, name: string): string | undefined =>
  checks.find((check) => check.name === name)?.text;

describe('a diagnosis without TLS', () => {
  it('passes a healthy etcd', async () => {
    const found = await diagnosed(await serving(healthy));
    expect(found.fix).toBeUndefined();
    expect(found.checks.map(({ name, outcome }) => `${name} ${outcome}`)).toEqual([
      'Name skipped',
      'TCP ok',
      'TLS skipped',
      'HTTP/2 ok',
      'gRPC ok',
      'User ok',
      'Permission ok',
      'Version ok',
      'RangeStream skipped',
    ]);
    expect(textOf(found, 'Permission')).toBe('may read /registry/ (1,234 keys)');
    expect(textOf(found, 'Version')).toBe('etcd 3.6.4');
    expect(textOf(found, 'RangeStream')).toBe(
      `The etcd at ${found.endpoint} has no RangeStream (etcd 3.7 and later have it). A list without a limit arrives as one reply.`,
    );
  });

  it('gives up on a silent server, also after a garbage collection', async () => {
    setFlagsFromString('--expose-gc');
    const collect = runInNewContext('gc') as () => void;
    const server = createServer((socket) => {
      socket.on('error', () => undefined);
      socket.once('data', () => {
        collect();
      });
    });
    const found = await diagnosed(`https://${await listening(server)}`, { timeoutMs: 300 });
    expect(failure(found)).toMatch(
      /^TCP: no answer\.|^TLS: the port accepts.*waits for its quorum/,
    );
  });

  it('reports a closed port, and skips the later checks', async () => {
    const found = await diagnosed(await deadEndpoint());
    expect(failure(found)).toMatch(/^TCP: refused.*--listen-client-urls/);
    expect(textOf(found, 'gRPC')).toBe('not checked');
  });

  it('reports a server that speaks another protocol', async () => {
    const server = createServer((socket) => {
      socket.on('error', () => undefined);
      socket.end('HTTP/1.1 400 Bad Request\r\n\r\n');
    });
    const found = failure(await diagnosed(await listening(server)));
    expect(found).toMatch(/^HTTP\/2: .*Check the port/);
  });

  it('reports a port that closes the connection, with or without https://', async () => {
    const server = createServer((socket) => {
      socket.on('error', () => undefined);
      socket.end();
    });
    const endpoint = await listening(server);
    expect(failure(await diagnosed(endpoint))).toMatch(/^HTTP\/2: .*closed the connection/);
    const secure = failure(await diagnosed(`https://${endpoint}`));
    expect(secure).toMatch(/^TLS: the server closed the connection\. Check that etcd is running/);
  });

  it('reports an empty storage root, and suggests the one with keys', async () => {
    const handlers: Handlers = {
      ...healthy,
      range: ({ key }) =>
        (Buffer.from(key).toString().startsWith('/registry')
          ? { count: 0n }
          : { count: 5n, kvs: [{ key: utf8('/kubernetes.io/pods/a') }] }) as never,
    };
    const found = failure(await diagnosed(await serving(handlers)));
    expect(found).toMatch(/^Permission: .*nothing is stored.*--root \/kubernetes\.io/);
  });
});

describe('a diagnosis with authentication', () => {
  const guarded = (token: string): Handlers => ({
    ...healthy,
    authenticate: ({ password }) => {
      if (password !== 'right') throw etcdRefusals.authFailed;
      return { token };
    },
    range: (_, given) => {
      if (given === undefined) throw etcdRefusals.userEmpty;
      if (given === 'guest') throw etcdRefusals.denied;
      return { count: 7n, kvs: [{ key: utf8('/registry/a') }] } as never;
    },
  });

  it.each([
    ['root', undefined, /^User: etcd requires a user\. .*--user/],
    ['root', 'wrong', /^User: etcd does not accept "ada".*the password/],
    ['guest', 'right', /^Permission: this user may not read \/registry\/.*every Secret/],
    ['root', 'right', /^none$/],
  ])('checks %s with the password %s', async (token, password, expected) => {
    const auth = password === undefined ? undefined : { username: 'ada', password };
    const found = await diagnosed(await serving(guarded(token)), { auth });
    expect(failure(found)).toMatch(expected);
    expect(textOf(found, 'Version')).toBe('etcd 3.6.4');
    expect(JSON.stringify(found)).not.toContain('wrong');
  });
});

it('prints no command that grants access to all Secrets', async () => {
  const range = (): never => {
    throw etcdRefusals.denied;
  };
  const endpoint = await serving({ ...healthy, range });
  const { fix } = await diagnosed(endpoint);
  expect(fix).toMatch(/can read every Secret/);
  expect(fix).not.toContain('etcdctl');
});

it('does not pass the user if etcd denies a read, and does not confirm the user', async () => {
  const range = () => Promise.reject(etcdRefusals.denied);
  const { checks } = await diagnosed(await serving({ ...healthy, range }));
  expect(checks.find(({ name }) => name === 'User')?.outcome).toBe('skipped');
});

it('does not pass the user or the alarms if etcd did not answer those checks', async () => {
  const fail = (code: number, details: string) => () => {
    throw Object.assign(new Error(details), { code, details });
  };
  const status = fail(3, 'etcdserver: user name is empty');
  const { checks } = await diagnosed(await serving({ status, range: fail(13, 'broken') }));
  const outcomes = checks.map(({ name, outcome }) => `${name} ${outcome}`);
  expect(outcomes).toEqual(
    expect.arrayContaining(['User skipped', 'Permission failed', 'Alarms skipped']),
  );
});

describe('a diagnosis with TLS', () => {
  let files: Certificates;
  beforeAll(() => {
    files = makeCertificates();
  });
  afterAll(() => {
    files.remove();
  });
  const read = (path: string): Buffer => readFileSync(path);

  function secure(mutual: boolean): Promise<string> {
    const pair = { private_key: read(files.serverKey), cert_chain: read(files.serverCert) };
    const ca = mutual ? read(files.ca) : null;
    return serving(healthy, ServerCredentials.createSsl(ca, [pair], mutual));
  }

  it('describes the certificate of the server', async () => {
    const pair = { clientCertificate: read(files.clientCert), clientKey: read(files.clientKey) };
    const tls = { rootCertificate: read(files.ca), ...pair };
    const found = await diagnosed(await secure(true), { tls });
    expect(failure(found)).toBe('none');
    expect(textOf(found, 'TLS')).toMatch(
      /^certificate for 127\.0\.0\.1, localhost; signed by "etcd-list test CA"; valid until \d{4}-\d\d-\d\d$/,
    );
  });

  it('reports a missing or wrong CA', async () => {
    const endpoint = await secure(false);
    const without = failure(await diagnosed(`https://${endpoint}`));
    expect(without).toMatch(/^TLS: not trusted.*Set --cacert to the certificate.*test CA"/);
    const tls = { rootCertificate: read(files.wrongCa) };
    const other = failure(await diagnosed(endpoint, { tls }));
    expect(other).toMatch(/^TLS: not trusted.*did not sign it. Set --cacert/);
  });

  it('reports a server name that is not in the certificate', async () => {
    const tls = { rootCertificate: read(files.ca), serverName: 'etcd.example' };
    const found = await diagnosed(await secure(false), { tls });
    expect(found.field).toBe('serverName');
    expect(failure(found)).toMatch(
      /^TLS: not for etcd\.example: certificate for 127\.0\.0\.1, localhost/,
    );
  });

  it('reports a missing, refused or expired client certificate', async () => {
    const endpoint = await secure(true);
    const tls = { rootCertificate: read(files.ca) };
    const missing = failure(await diagnosed(endpoint, { tls }));
    expect(missing).toMatch(/^TLS: the server requires a client certificate.*--cert and --key/);
    // Self-signed, so the server refuses it.
    const pair = {
      clientCertificate: read(files.wrongCa),
      clientKey: read(`${files.dir}/wrong-ca.key`),
    };
    const refused = failure(await diagnosed(endpoint, { tls: { ...tls, ...pair } }));
    expect(refused).toMatch(/^TLS: the server refuses the client certificate.*clientAuth/);
    const later = Date.now() + 1000 * 24 * 3600 * 1000;
    const expired = failure(await diagnosed(endpoint, { tls: { ...tls, ...pair } }, later));
    expect(expired).toMatch(
      /^TLS: the client certificate expired on .*Renew the client certificate\.$/,
    );
  });

  it('reports a TLS server that is not etcd', async () => {
    const tls = { rootCertificate: read(files.ca) };
    const pair = { key: read(files.serverKey), cert: read(files.serverCert) };
    const web = failure(await diagnosed(await listening(createHttpsServer(pair)), { tls }));
    expect(web).toMatch(/^HTTP\/2: not supported by the server \(.*no application protocol\)/);
    const closing = createTlsServer({ ...pair, ALPNProtocols: ['h2'] }, (socket) => {
      socket.on('error', () => undefined);
      socket.end();
    });
    const closed = failure(await diagnosed(await listening(closing), { tls }));
    expect(closed).toMatch(/^HTTP\/2: the server closed the connection\. Check the port/);
  });

  it('reports a missing client certificate with TLS 1.2', async () => {
    const pair = { key: read(files.serverKey), cert: read(files.serverCert), ca: read(files.ca) };
    const options: TlsOptions = { ...pair, requestCert: true, maxVersion: 'TLSv1.2' };
    const server = createTlsServer({ ...options, ALPNProtocols: ['h2'] });
    const endpoint = await listening(server);
    const found = failure(await diagnosed(endpoint, { tls: { rootCertificate: read(files.ca) } }));
    expect(found).toMatch(/^TLS: the server requires a client certificate/);
  });

  it('reports the wrong scheme in both directions', async () => {
    expect(failure(await diagnosed(await secure(false)))).toMatch(/expects TLS.*https:\/\//);
    const plain = `https://${await serving(healthy)}`;
    expect(failure(await diagnosed(plain))).toMatch(/^TLS: the port does not use TLS.*http:\/\//);
  });
});

it('fails for a member that reports an error other than an alarm', async () => {
  const status = () => ({ version: '3.6.4', errors: ['etcdserver: no leader'] });
  const { checks, fix } = await diagnosed(await serving({ ...healthy, status }));
  expect(checks.filter(({ outcome }) => outcome === 'failed')).toEqual([
    { name: 'Version', outcome: 'failed', text: 'etcd 3.6.4; it reports: etcdserver: no leader' },
  ]);
  expect(fix).toMatch(/lost its quorum.*check that most members/);
});

it.each([
  ['NOSPACE', /etcd-list usage/],
  ['CORRUPT', /^Copy every member's data directory/],
])('fails for an etcd with the alarm %s', async (alarm, advice) => {
  const status = () => ({ version: '3.6.4', errors: [`memberID:171 alarm:${alarm} `] });
  const { checks, fix } = await diagnosed(await serving({ ...healthy, status }));
  expect(checks.filter(({ outcome }) => outcome === 'failed')).toEqual([
    { name: 'Alarms', outcome: 'failed', text: `${alarm} on member ab: etcd refuses writes` },
  ]);
  expect(fix).toMatch(advice);
});
