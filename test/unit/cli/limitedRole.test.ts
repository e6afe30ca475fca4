/** What a user sees whose roles allow only some keys. */
import { readFileSync } from 'node:fs';
import { ServerCredentials } from '@grpc/grpc-js';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { runApp } from '#cli/app';
import { latin1, utf8 } from '#common/cluster/bytes';
import { systemClock } from '#common/time/clock';
import { leaseText } from '#common/text/leaseText';
import { connect, type ConnectionConfig } from '#engine/etcd/connect';
import { describeEtcdError, grantsText } from '#engine/etcd/describe';
import { createFeatureChecker } from '#engine/etcd/features';
import { Permission_Type } from '#engine/etcd/rpc/generated/rpc_pb';
import type { WireWatchRequest } from '#engine/etcd/rpc/messages';
import { createStoreMetrics } from '#engine/ownMetrics/storeMetrics';
import { etcdSource } from '#engine/sources/etcdSource';
import { registerExplorer } from '#lsp/resources/explorer';
import { registerMeasure } from '#lsp/lists/measure';
import { registerResources } from '#lsp/resources/resources';
import { defaultQuery } from '#protocol/model';
import { etcdRefusals, startFakeEtcd, type Handlers } from '#test/etcd/fakeEtcd';
import { makeCertificates } from '#test/network/certificates';
import { longDialTimeout } from '#test/processes/longDialTimeout';
import { keptContext } from './support';

const { READ, WRITE, READWRITE } = Permission_Type;
type Permission = readonly [key: string, rangeEnd: string, type?: Permission_Type];
type Roles = Record<string, readonly Permission[]>;

const POD = '/registry/pods/shop/a';
const KEYS = ['/hr/x', '/hr/x/y', '/log/a', '/pay/db', '/pay/eu/a', POD, '/ship/a'];
const ROLES: Roles = {
  shipping: [
    ['/ship/', '/ship0', READWRITE],
    ['/log/', '/log0', WRITE],
    ['/hr/x', ''],
    ['/pay/eu/', '/pay/eu0'],
  ],
  payments: [
    ['/pay/', '/pay0'],
    ['/hr/x', ''],
    ['a', 'c'],
  ],
};
const GRANTS =
  'its roles allow reading the key "/hr/x", the prefix "/pay/", the prefix "/ship/" and the keys from "a" to before "c"';
const PODS: Roles = { pods: [['/registry/pods/', '/registry/pods0']] };

const isWithin = (key: string, start: string, end: string): boolean =>
  end === '' ? key === start : key >= start && (end === '\0' || key < end);

async function limited(roles = ROLES, changes: Handlers = {}, credentials?: ServerCredentials) {
  const asked: string[] = [];
  const header = { clusterId: 1n, memberId: 1n, revision: 9n, raftTerm: 1n };
  const readable = Object.values(roles).flatMap((all) => all.filter((one) => one[2] !== WRITE));
  const handlers: Handlers = {
    authenticate: () => ({ token: 't' }),
    status: () => ({ header, version: '3.6.4' }),
    userGet: ({ name }) => {
      asked.push(`user ${name}`);
      return { roles: Object.keys(roles) };
    },
    roleGet: ({ role }) => {
      asked.push(`role ${role}`);
      const perm = (roles[role] ?? []).map(([key, end, permType = READ]) => ({
        permType,
        key: utf8(key),
        rangeEnd: utf8(end),
      }));
      return { perm };
    },
    range: (request, token) => {
      if (token === undefined && !credentials) throw etcdRefusals.userEmpty;
      const [start, end] = [latin1(request.key), latin1(request.rangeEnd)];
      const isAllowed = readable.some(
        ([from, to]) => isWithin(start, from, to) && end !== '\0' && end <= to,
      );
      if (!isAllowed) throw etcdRefusals.denied;
      const kvs = KEYS.filter((key) => isWithin(key, start, end)).map((key) => ({
        key: utf8(key),
        value: utf8('v'),
        createRevision: 2n,
        modRevision: 2n,
        version: 1n,
        lease: key === '/pay/db' ? 0xabcn : 0n,
      }));
      return { header, kvs: request.countOnly ? [] : kvs, count: BigInt(kvs.length) };
    },
    ...changes,
  };
  const etcd = await startFakeEtcd(handlers, credentials);
  onTestFinished(() => etcd.stop());
  const auth = { username: 'dev', password: 'pw' };
  const open = (config: Partial<ConnectionConfig> = { auth }) => {
    const reader = connect({ endpoints: [etcd.endpoint], connectTimeoutMs: 60_000, ...config });
    onTestFinished(() => reader.close());
    return reader;
  };
  const run = async (...argv: string[]) => {
    const env = { ...longDialTimeout, ETCDCTL_ENDPOINTS: etcd.endpoint, ETCDCTL_USER: 'dev:pw' };
    const { context, rows, notes } = keptContext({ env, clock: systemClock });
    const code = await runApp(argv, context, '0');
    return { code, out: rows.join(''), said: notes.join('\n') };
  };
  const request = (method: string, params: unknown): unknown => {
    const [reader, root, { signal }] = [open(), '/registry', new AbortController()];
    const features = createFeatureChecker(systemClock);
    const source = etcdSource({ reader, root, encryption: undefined, features });
    const current = {
      source,
      automatic: source,
      closed: signal,
      requireEtcd: () => source.etcd,
      serverDescription: {},
    };
    const holder = { current, required: () => current } as never;
    const routes = new Map<string, (params: unknown, call: object) => unknown>();
    const router = { handle: routes.set.bind(routes) } as never;
    for (const register of [registerExplorer, registerResources]) register(router, () => {});
    registerMeasure(router, { holder, clock: systemClock, metrics: createStoreMetrics() } as never);
    return routes.get(`etcdList/${method}`)?.(params, { signal, connection: current });
  };
  return { endpoint: etcd.endpoint, asked, auth, open, run, request };
}

const secret = { key: utf8('/secret') };
const refuse = (): never => {
  throw etcdRefusals.denied;
};

/** Reports the range of a watch, which has no events. A `cancelReason` ends it. */
const startWatch =
  (onRange: (keys: string[]) => unknown, cancelReason = ''): NonNullable<Handlers['watch']> =>
  (call) =>
    call.on('data', ({ createRequest: created }: WireWatchRequest) => {
      if (created) onRange([latin1(created.key), latin1(created.rangeEnd)]);
      const header = { clusterId: 1n, memberId: 1n, revision: 9n, raftTerm: 1n };
      call.write({ header, created: !!created, canceled: cancelReason !== '', cancelReason });
    });

describe('a refusal', () => {
  it('names only grants to read, once each, and asks only for the own user and roles', async () => {
    const { run, asked, endpoint } = await limited();
    const { code, out, said } = await run('get', '--prefix=');
    expect([code, out]).toEqual([1, '']);
    expect(said).toContain(`"dev" may not read all keys at ${endpoint}: ${GRANTS}.`);
    expect(asked.sort()).toEqual(['role payments', 'role shipping', 'user dev']);
  });

  it('asks for no roles after a permitted read or a check, and then at most every 10 s', async () => {
    const { open, auth, asked, endpoint } = await limited(PODS);
    let now = 0;
    const reader = open({ auth, clock: { ...systemClock, monotonic: () => now } });
    await reader.range({ key: utf8(POD) });
    await expect(reader.range(secret, { endpoint })).rejects.toThrow('permission denied');
    expect(asked).toEqual([]);
    const calls: number[] = [];
    for (now of [0, 9999, 10_000]) {
      calls.push(
        await reader.range(secret).then(
          () => 0,
          () => asked.length,
        ),
      );
    }
    expect(calls).toEqual([2, 2, 4]);
  });

  it('asks for the roles once if refusals arrive together, though one read is cancelled', async () => {
    const stop = new AbortController();
    const userGet = vi.fn(() => {
      stop.abort();
      return { roles: ['pods'] };
    });
    const reader = (await limited(PODS, { userGet })).open();
    const reads = [{ signal: stop.signal }, {}, {}].map((options) =>
      reader.range(secret, options).catch((error: unknown) => error),
    );
    const refused = { denied: { grants: [{ kind: 'prefix' }] } };
    expect(await Promise.all(reads)).toMatchObject([{ code: 'cancelled' }, refused, refused]);
    expect(userGet).toHaveBeenCalledTimes(1);
  });

  it("asks for the roles of a client certificate's common name, and for nobody's without", async () => {
    const files = makeCertificates();
    onTestFinished(() => files.remove());
    const pair = {
      cert_chain: readFileSync(files.serverCert),
      private_key: readFileSync(files.serverKey),
    };
    const { open, asked, auth } = await limited(
      PODS,
      {},
      ServerCredentials.createSsl(null, [pair]),
    );
    const rootCertificate = readFileSync(files.ca);
    await expect(open({ tls: { rootCertificate } }).range(secret)).rejects.toThrow('denied');
    expect(asked).toEqual([]);
    const clientCertificate = readFileSync(files.clientCert);
    const tls = { rootCertificate, clientCertificate, clientKey: readFileSync(files.clientKey) };
    expect(await open({ tls }).range(secret).catch(describeEtcdError)).toContain(
      '"/registry/pods/"',
    );
    await expect(open({ tls, auth }).range(secret)).rejects.toThrow('denied');
    expect(asked).toEqual(['user root', 'role pods', 'user dev', 'role pods']);
  });

  it('asks for a prefix if etcd does not tell the roles', async () => {
    const { run } = await limited(ROLES, { roleGet: refuse });
    expect((await run('get', '--prefix=')).said).toContain('may read some prefix, list that one');
    const { code, out } = await run('doctor');
    expect([code, out]).toEqual([1, expect.stringContaining('may read a prefix, list that one')]);
  });

  it('keeps no answer of a cancelled call', async () => {
    const stop = new AbortController();
    const userGet = () => {
      stop.abort();
      return { roles: ['pods'] };
    };
    const reader = (await limited(PODS, { userGet })).open();
    await expect(reader.range(secret, { signal: stop.signal })).rejects.toThrow('cancelled');
    expect(await reader.range(secret).catch(describeEtcdError)).toContain('"/registry/pods/"');
  });

  it('quotes the refused prefix as it quotes a grant', async () => {
    const { said } = await (await limited()).run('get', '--prefix=/bin/\\x81');
    expect(said).toContain('may not read the prefix "/bin/\\x5cx81" at ');
  });

  it('escapes a grant, words an open range, and names at most ten', () => {
    const open = { kind: 'range', key: utf8('a\n'), rangeEnd: Uint8Array.of(0) } as const;
    expect(grantsText([open])).toBe('its roles allow reading the keys from "a\\x0a" on');
    expect(grantsText(Array.from({ length: 12 }, () => open))).toMatch(/ on and 2 more$/);
  });
});

describe('doctor', () => {
  it('names what may be read, and does not check a refused root', async () => {
    const { code, out } = await (await limited()).run('doctor');
    expect(code).toBe(0);
    expect(out).toContain(`-       Permission   /registry/ is refused and not checked; ${GRANTS}`);
  });

  it('fails for a user who may read nothing', async () => {
    const { code, out } = await (await limited({ log: [['/log/', '/log0', WRITE]] })).run('doctor');
    expect(code).toBe(1);
    expect(out).toMatch(/none of its roles allows reading.*To fix it: Set --user to another user/s);
  });
});

describe('a granted key', () => {
  it.each(['/hr/x', '--prefix=/hr/x'])('opens as %s, with a note', async (word) => {
    const { code, out, said } = await (await limited()).run('get', word, '-o', 'name');
    expect([code, out]).toEqual([0, '/hr/x\n']);
    expect(said).toContain('only this key was read: etcd refused the keys below it');
  });

  it.each([
    ['/hr/x', true],
    ['/pay/db', false],
  ])('notes in the history of %s whether the keys below are refused', async (key, isRefused) => {
    const { run } = await limited(ROLES, { watch: startWatch(() => {}) });
    const { code, said } = await run('history', key);
    expect([code, said.includes('etcd refused the keys below it')]).toEqual([0, isRefused]);
  });

  it.each([
    ['/hr/x', ['/hr/x', '']],
    ['--prefix=/hr/x', ['/hr/x', '']],
    ['--prefix=/pay/dbx', ['/pay/dbx', '/pay/dby']],
  ])('watches only what may be read of %s', async (word, range) => {
    const watched: string[][] = [];
    const watch = startWatch((keys) => watched.push(keys), 'etcdserver: permission denied');
    await (await limited(ROLES, { watch })).run('get', word, '-w', '-o', 'name');
    expect(watched[0]).toEqual(range);
  });

  it('does not pass for a complete list', async () => {
    const { code, said } = await (await limited()).run('get', '/hr/x', '--receipt=json');
    expect([code, said]).toEqual([0, expect.stringContaining('"mayHaveSkipped":true')]);
    expect(said).not.toContain('lost its key');
  });

  it.each(['/hr/x/', '/hr/gone', '/log/a'])('does not hide the refusal of %s', async (word) => {
    const { run } = await limited({ ...ROLES, gone: [['/hr/gone', '']] });
    const { code, out, said } = await run('get', word, '-o', 'name');
    expect([code, out, said]).toEqual([1, '', expect.stringContaining('may not read')]);
  });

  it('does not hide the refusal of a later page', async () => {
    const kv = {
      key: utf8('/hr/x'),
      value: utf8('v'),
      createRevision: 2n,
      modRevision: 2n,
      version: 1n,
      lease: 0n,
    };
    const header = { clusterId: 1n, memberId: 1n, revision: 9n, raftTerm: 1n };
    const range: Handlers['range'] = ({ key, rangeEnd }) =>
      latin1(key) === '/hr/x'
        ? { header, kvs: [kv], count: 2n, more: rangeEnd.length > 0 }
        : refuse();
    const { run } = await limited(ROLES, { range });
    const get = (flag: string) => run('get', '--prefix=/hr/x', '-o', 'name', flag);
    const token = /--continue=(\S+)/.exec((await get('--limit=1')).said)?.[1] ?? '';
    for (const flag of ['--chunk-size=1', `--continue=${token}`]) {
      const { code, said } = await get(flag);
      expect([code, said]).toEqual([1, expect.stringContaining('may not read')]);
    }
  });

  it('passes the measurement before a list without a limit', async () => {
    const { request } = await limited();
    const measure = (resource: string) => request('measure', { ...defaultQuery, resource });
    expect(await measure('"/hr/x"')).toMatchObject({ keys: '0' });
    await expect(measure('pods')).rejects.toThrow('denied');
  });
});

describe('usage', () => {
  it.each([
    [ROLES, '/pay/', /\/pay\/ \(outside \/registry\/\) +2 /],
    [PODS, 'pods', /\npods +1 /],
    [PODS, '/registry/pods/shop/', /\npods +1 /],
  ])('measures a granted prefix (%#)', async (roles, word, row) => {
    const { code, out } = await (await limited(roles)).run('usage', word);
    expect([code, out]).toEqual([0, expect.stringMatching(row)]);
  });

  it('counts the keys outside the root in the total', async () => {
    const { out } = await (await limited()).run('usage', '/pay/');
    expect(out).toContain('Altogether 2 keys outside /registry/ (');
    expect(out).not.toContain('0 objects');
    expect((await (await limited(PODS)).run('usage', 'pods')).out).toContain('1 object, ');
  });

  it.each([[[]], [['/hr/x']]])('names the grants if %j is refused', async (words) => {
    const { code, said } = await (await limited()).run('usage', ...words);
    expect([code, said]).toEqual([1, expect.stringContaining(GRANTS)]);
  });
});

describe('the tree and completion', () => {
  const key = { resource: '"/hr/x"', isGrant: true };
  const prefix = (name: string, keys: number) => ({ resource: `"${name}"`, isGrant: true, keys });
  const refusal = expect.stringContaining('may not read') as string;

  it('shows the granted keys and prefixes, and says that they are not all', async () => {
    const { request } = await limited();
    expect(await request('storedResources', null)).toEqual([]);
    expect(await request('resources', null)).toContainEqual(
      expect.objectContaining({ name: 'pods' }),
    );
    expect(await request('keyLevel', { prefix: '' })).toEqual({
      entries: [key, prefix('/pay/', 2), prefix('/ship/', 1)],
      keysLeft: 0,
      notes: [refusal, 'Not checked: the storage root "/registry/" was refused.'],
    });
    const level = await request('keyLevel', { prefix: '"/hr/"' });
    expect(level).toEqual({ entries: [key], keysLeft: 0, notes: [refusal] });
  });

  it('opens a granted prefix inside a refused root', async () => {
    const { request } = await limited(PODS);
    const entries = [prefix('/registry/pods/', 1)];
    expect(await request('keyLevel', { prefix: '' })).toMatchObject({ entries });
    expect(await request('keyLevel', { prefix: '"/registry/pods/"' })).toMatchObject({
      entries: [{ resource: '"/registry/pods/shop/"', keys: 1 }],
    });
  });

  it('leaves a granted root to the resources', async () => {
    const { request } = await limited({ root: [['/registry/', '/registry0']] });
    const level = await request('keyLevel', { prefix: '' });
    expect(level).toEqual({ entries: [], keysLeft: 0, notes: [refusal] });
  });

  it('drops a grant that etcd refuses to read', async () => {
    const { request } = await limited(ROLES, { range: refuse });
    expect(await request('keyLevel', { prefix: '' })).toMatchObject({ entries: [] });
  });
});

describe('a lease', () => {
  it('is in JSON and in the wide table, if the key has one', async () => {
    const { run } = await limited();
    const { out } = await run('get', '/pay/', '-o', 'json');
    const { items } = JSON.parse(out) as { items: { lease?: string }[] };
    expect(items.map(({ lease }) => lease)).toEqual(['0000000000000abc', undefined]);
    const wide = await run('get', '/pay/', '-o', 'wide', '--contains=v');
    expect(wide.out).toMatch(/ LEASE\n\/pay\/db .* 0000000000000abc\n\/pay\/eu\/a /);
  });

  it('keeps the sign of an ID that a client chose', () => {
    expect([leaseText(-255n), leaseText(0n)]).toEqual(['-ff', '']);
  });
});
