import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import type { ConnectionStatus } from '#protocol/connections/status';
import {
  etcdMissing,
  etcdVersions,
  startEtcd,
  type EtcdVersion,
  type RunningEtcd,
} from '#test/etcd/etcdServer';
import { startRecordingProxy } from '#test/etcd/recordingProxy';
import { makeCertificates } from '#test/network/certificates';
import { list, refusalOf, rowsOf, useServer, type Client } from '#test/processes/lspClient';

const server = useServer();

const wrongPassword = (endpoint: string) => ({
  code: 'etcd',
  sentence: `etcd at ${endpoint} refused this user name and password.`,
  needs: 'password',
});

const pods = 150;

/**
 * Root's password is `correct horse`. `reader` has the password `battery` and may read only pods.
 */
async function guarded(version: EtcdVersion): Promise<RunningEtcd> {
  const users = [{ name: 'reader', password: 'battery', readPrefix: '/registry/pods/' }];
  const etcd = await startEtcd(version, { auth: { rootPassword: 'correct horse', users } });
  await etcd.writer.bulkLoad(
    Array.from({ length: pods }, (_, i) => {
      const name = `p-${String(i).padStart(4, '0')}`;
      const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { namespace: 'a', name } };
      return [`/registry/pods/a/${name}`, JSON.stringify(pod)] as const;
    }),
  );
  return etcd;
}

const connectAs = (client: Client, { endpoint }: RunningEtcd, user?: string, password?: string) =>
  client.request('etcdList/connect', {
    connection: { name: 'guarded', endpoints: [endpoint], ...(user !== undefined && { user }) },
    ...(password !== undefined && { password }),
  });

/** Changes the password of `reader` until the test ends. */
async function changePassword({ writer }: RunningEtcd): Promise<void> {
  onTestFinished(() => writer.changePassword('reader', 'battery'));
  await writer.changePassword('reader', 'staple');
}

const everyText = (client: Client): string =>
  JSON.stringify([client.statuses, client.events, client.logged]);

for (const version of etcdVersions) {
  describe.skipIf(etcdMissing(version))(`etcd ${version} with authentication`, () => {
    let etcd: RunningEtcd;
    beforeAll(async () => {
      etcd = await guarded(version);
    });
    afterAll(() => etcd.stop());

    it('accepts only the right password', async () => {
      const client = await server.start();
      const wrong = wrongPassword(etcd.endpoint);
      for (const [user, password] of [
        ['root', undefined],
        ['root', ''],
        ['root', 'incorrect horse'],
        ['nobody', 'correct horse'],
      ] as const) {
        const { failure } = await refusalOf(connectAs(client, etcd, user, password));
        expect([user, password, failure]).toEqual([user, password, wrong]);
        expect(await client.request('etcdList/status', null)).toEqual({
          state: 'disconnected',
          failure: wrong,
        });
      }
      const status = await connectAs(client, etcd, 'root', 'correct horse');
      expect(status).toMatchObject({ state: 'connected', members: [{ problem: '' }] });
      const done = await list(client);
      expect(done.failure).toBeUndefined();
      expect(done.total.returned).toBe(pods);
      expect(everyText(client)).not.toMatch(/horse/);
    });

    it('reports that a user is required', async () => {
      const client = await server.start();
      // Before 3.6, etcd returns its version to anyone, and only reads need a user.
      const { failure } = await refusalOf(connectAs(client, etcd));
      expect(failure).toEqual({
        code: 'etcd',
        sentence: `etcd at ${etcd.endpoint} requires a user: set "user" of the connection in etcdList.connections; you are asked for the password.`,
        needs: 'user',
      });
    });

    it('shows the granted prefix in the tree', async () => {
      const client = await server.start();
      await connectAs(client, etcd, 'reader', 'battery');
      expect(await client.request('etcdList/storedResources', null)).toEqual([]);
      const { entries, notes } = await client.request('etcdList/keyLevel', { prefix: '' });
      expect(entries).toEqual([{ resource: '"/registry/pods/"', isGrant: true, keys: pods }]);
      expect(notes?.[0]).toContain('may not read all keys');
    });

    it('names the key or prefix that the user may not read', async () => {
      const client = await server.start();
      const status = await connectAs(client, etcd, 'reader', 'battery');
      const answer = version === '3.7' ? 'supported' : 'notSupported';
      expect(status).toMatchObject({ state: 'connected', rangeStream: { answer } });
      expect((await list(client)).total.returned).toBe(pods);
      const refused = (place: string, what = 'prefix') => ({
        code: 'etcd',
        sentence: `The etcd user "reader" may not read the ${what} "${place}" at ${etcd.endpoint}: its roles allow reading the prefix "/registry/pods/".`,
      });
      for (const limit of ['', '10']) {
        const done = await list(client, { resource: 'secrets', limit });
        expect(done.failure).toEqual(refused('/registry/secrets/'));
        expect(done.total).toMatchObject({
          returned: 0,
          error: { code: 'permissionDenied' },
        });
      }
      expect(await client.request('etcdList/resources', null)).toContainEqual(
        expect.objectContaining({ name: 'pods' }),
      );
      expect((await refusalOf(client.request('etcdList/namespaces', null))).failure).toEqual(
        refused('/registry/namespaces/'),
      );
      const key = '/registry/secrets/a/b';
      const open = client.request('etcdList/openObject', {
        key: Buffer.from(key).toString('hex'),
        revision: '',
        resource: 'secrets',
        reveal: false,
      });
      expect((await refusalOf(open)).failure).toEqual(refused(key, 'key'));
    });

    it('asks for the password again after it has changed', async () => {
      const client = await server.start();
      await connectAs(client, etcd, 'reader', 'battery');
      expect((await list(client)).failure).toBeUndefined();
      await changePassword(etcd);
      const done = await list(client);
      expect(done.failure).toEqual(wrongPassword(etcd.endpoint));
      expect(done.total).toMatchObject({ returned: 0, error: { code: 'authentication' } });
      const probed = (await client.request('etcdList/probe', null)) as Extract<
        ConnectionStatus,
        { state: 'connected' }
      >;
      expect(probed.members[0]?.problem).toBe(wrongPassword(etcd.endpoint).sentence);
      await connectAs(client, etcd, 'reader', 'staple');
      expect((await list(client)).total.returned).toBe(pods);
      expect(everyText(client)).not.toMatch(/battery|staple/);
    });
  });
}

describe.skipIf(etcdMissing('3.6'))('auth token', () => {
  let etcd: RunningEtcd;
  beforeAll(async () => {
    etcd = await guarded('3.6');
  });
  afterAll(() => etcd.stop());

  /** Runs a list of one Pod per request. `change` ends before etcd gets each of these requests. */
  async function listWithChanges(requests: readonly number[], change: () => Promise<void>) {
    let ranges: number | undefined;
    const proxy = await startRecordingProxy(etcd.endpoint, async (path) => {
      if (ranges === undefined || !path.endsWith('/Range')) return;
      ranges += 1;
      if (requests.includes(ranges)) await change();
    });
    server.after(() => proxy.close());
    const client = await server.start();
    await connectAs(client, { ...etcd, endpoint: proxy.endpoint }, 'reader', 'battery');
    client.events.splice(0);
    proxy.clear();
    ranges = 0;
    const done = await list(client, { limit: '1', readMode: 'pages' }, { follow: true });
    return { proxy, done, rows: rowsOf(client) };
  }

  it('is renewed when it expires during a list, and no rows are lost', async () => {
    // Setting a password, even the same one, invalidates the user's tokens. A call renews its token
    // only once, so no two changes may meet the same call.
    const { proxy, done, rows } = await listWithChanges([10, 50, 100], () =>
      etcd.writer.changePassword('reader', 'battery'),
    );
    expect(proxy.methods().filter((method) => method === 'Authenticate')).toHaveLength(3);
    expect(
      proxy.calls.filter(({ method, status }) => method === 'Range' && status !== 0),
    ).not.toEqual([]);
    expect(done.failure).toBeUndefined();
    expect(done.total).toMatchObject({ returned: pods, requests: pods });
    expect(new Set(rows.map(({ key }) => key)).size).toBe(pods);
  });

  it('fails the list but keeps its rows when the password changes during it', async () => {
    const { proxy, done, rows } = await listWithChanges([10], () => changePassword(etcd));
    expect(done.failure).toEqual(wrongPassword(proxy.endpoint));
    expect(rows).not.toEqual([]);
    expect(done.total.returned).toBe(rows.length);
    expect(done.total.returned).toBeLessThan(pods);
  });
});

describe.each(etcdVersions)('a client certificate on etcd %s', (version) => {
  async function connectWith(name: string, readPrefix = '/registry/') {
    const certificates = makeCertificates();
    onTestFinished(() => certificates.remove());
    // The name in this certificate is localhost.
    const { ca, serverCert: cert, serverKey: key } = certificates;
    const users = [{ name, password: 'battery', readPrefix }];
    const auth = { rootPassword: 'correct horse', users };
    const etcd = await startEtcd(version, { auth, tls: { certificates, mode: 'mutual' } });
    onTestFinished(() => etcd.stop());
    const client = await server.start();
    const connection = { name: 'prod', endpoints: [etcd.url], tls: { ca, cert, key } };
    const [diagnosis] = await client.request('etcdList/diagnose', { connection });
    return {
      client,
      connection,
      diagnosis,
      user: diagnosis?.checks.find((check) => check.name === 'User'),
    };
  }

  it.skipIf(etcdMissing(version))('needs a user if it names none that etcd has', async () => {
    const { client, connection, diagnosis, user } = await connectWith('reader');
    expect([user?.outcome, diagnosis?.field]).toEqual(['failed', 'user']);
    expect(user?.text).toMatch(/^etcd has no user ".+", the name in the client certificate$/);
    const { failure } = await refusalOf(client.request('etcdList/connect', { connection }));
    expect(failure.needs).toBe('user');
    const login = { connection: { ...connection, user: 'reader' }, password: 'battery' };
    expect((await client.request('etcdList/connect', login)).state).toBe('connected');
  });

  it.skipIf(etcdMissing(version))('connects if its user may read only a prefix', async () => {
    const { client, connection, user } = await connectWith('localhost', '/app/');
    expect(user?.outcome).toBe('ok');
    expect((await client.request('etcdList/connect', { connection })).state).toBe('connected');
  });
});
