/** The status follows etcd when it goes down, comes back, or is replaced at the same address. */
import { describe, expect, it } from 'vitest';
import { startDemoEtcd } from '#engine/sources/demo/demoEtcd';
import { etcdMissing, startEtcd, type EtcdVersion } from '#test/etcd/etcdServer';
import { kineMissing, startKine } from '#test/etcd/kineServer';
import { sharedEtcd } from '#test/etcd/sharedEtcd';
import { type FaultProxy } from '#test/network/faultProxy';
import { connectTo, list, rowsOf, useServer } from '#test/processes/lspClient';
import { waitFor } from '#test/waitFor';
import { isBack, isDown, outageRig, takeDown, until, wasDown } from './outageRig';

const server = useServer();
const { proxyTo, connected, demo } = outageRig(server);

function shared(version: EtcdVersion) {
  const etcd = sharedEtcd(version);
  server.after(() => {
    etcd.close();
  });
  return etcd;
}

describe.skipIf(etcdMissing('3.7'))('etcd 3.7', () => {
  it('is unreachable after it is killed, and keeps its connection after a restart', async () => {
    // Own etcd: the test kills it.
    const etcd = await startEtcd('3.7', { auth: { rootPassword: 'secret' } });
    server.after(() => etcd.stop());
    const client = await server.start();
    const connection = { name: 'x', endpoints: [etcd.endpoint], user: 'root' };
    await client.request('etcdList/connect', { connection, password: 'secret' });
    const first = await until(client, () => true);
    await etcd.kill();
    expect(await until(client, isDown)).toMatchObject({
      unreachable: { cause: 'closed' },
      rangeStream: { answer: 'unknown' },
      members: [{ version: '', problem: expect.stringContaining('cannot be reached') as string }],
    });
    await etcd.restart();
    const back = await until(client, isBack);
    expect(back).toEqual({ ...first, probedAt: back.probedAt, probeCause: 'reconnect' });
  });

  it('is unreachable when it stops answering over an open connection', async () => {
    const etcd = shared('3.7');
    const proxy = await proxyTo(etcd.endpoint);
    const { client } = await connected([proxy.endpoint], etcd.root);
    await client.notify('etcdList/settings', { deadlineSeconds: 1 });
    proxy.stall();
    expect((await list(client)).failure?.code).toBe('timeout');
    expect((await until(client, isDown)).unreachable?.cause).toBe('request');
    await client.notify('etcdList/settings', { deadlineSeconds: 30 });
    await proxy.heal();
    expect((await until(client, isBack)).rangeStream).toEqual({ answer: 'supported' });
  });

  it('is unreachable while a list waits for a hung etcd, and the list goes on afterwards', async () => {
    // Own etcd: the test stops it.
    const etcd = await startEtcd('3.7');
    server.after(() => etcd.stop());
    await etcd.writer.put('/k/1', 'a');
    const { client } = await connected([etcd.endpoint]);
    await client.notify('etcdList/settings', { deadlineSeconds: 600 });
    await etcd.pause();
    const waiting = list(client, { resource: '/k/' });
    const down = await until(client, isDown).finally(() => {
      etcd.resume();
    });
    expect(down).toMatchObject({
      unreachable: { cause: 'request' },
      rangeStream: { answer: 'unknown' },
    });
    expect((await waiting).total.returned).toBe(1);
    expect((await until(client, isBack)).rangeStream).toEqual({ answer: 'supported' });
  });

  describe.each(['3.6', '3.4'] as const)('replaced by etcd %s', (version) => {
    it.skipIf(etcdMissing(version))('loses RangeStream, and gets it back with 3.7', async () => {
      const [newer, older] = [shared('3.7'), shared(version)];
      const proxy = await proxyTo(newer.endpoint);
      const { client, first } = await connected([proxy.endpoint], newer.root);
      proxy.pointAt(older.endpoint);
      proxy.cut();
      const second = await until(client, ({ replaced }) => replaced);
      expect(second.rangeStream).toEqual({ answer: 'notSupported' });
      expect(second.members[0]?.version).toContain(`${version}.`);
      expect(second.replaced?.sentence).toContain(
        `${proxy.endpoint} has changed its version, or was restored or replaced (version ${version}.`,
      );
      // The engine now remembers the refusal for ten minutes.
      expect((await list(client)).total.streamed).toBe(false);
      await takeDown(proxy);
      await until(client, isDown);
      proxy.pointAt(newer.endpoint);
      await proxy.heal();
      const third = await until(client, (status) => !isDown(status));
      expect(third).toMatchObject({ members: first.members, rangeStream: { answer: 'supported' } });
      expect((await list(client)).total.streamed).toBe(true);
      expect(new Set([first, second, third].map((each) => each.connectionNumber)).size).toBe(3);
    });
  });

  it('notices another cluster that a running list reaches over a new connection', async () => {
    const [etcd, other] = [shared('3.7'), await demo('b')];
    const proxy = await proxyTo(etcd.endpoint);
    const { client } = await connected([proxy.endpoint], etcd.root);
    // The open connections stay, so only the watch goes to the other etcd.
    proxy.pointAt(other.endpoint);
    await list(client, { serveFrom: 'watchCache' }, { confirmed: true }).catch(() => undefined);
    const { replaced } = await until(client, (status) => status.replaced);
    expect(replaced?.sentence).toContain('another cluster ID');
  });
});

it.skipIf(kineMissing())('recognizes kine, which has no IDs, after writes', async () => {
  const kine = await startKine();
  server.after(() => kine.stop());
  const { client, first } = await connected([kine.url]);
  for (const value of ['a', 'b']) {
    await kine.writer.put('/registry/namespaces/kube-system', value);
    const status = await client.request('etcdList/probe', null);
    expect(status).toMatchObject({
      connectionNumber: first.connectionNumber,
      members: first.members,
    });
  }
});

it('is not unreachable while a large reply fills a slow link', async () => {
  const etcd = await startDemoEtcd({ rangeStream: false });
  server.after(() => etcd.stop());
  etcd.store.put(Buffer.from('/k/large'), Buffer.alloc(1_000_000));
  const proxy = await proxyTo(etcd.endpoint);
  const { client } = await connected([proxy.endpoint]);
  await client.notify('etcdList/settings', { deadlineSeconds: 600 });
  proxy.slow(10_000);
  const before = proxy.passed('toClient');
  const waiting = list(client, { resource: '/k/', limit: '1' });
  // These bytes take longer than a hang takes to show.
  await expect.poll(() => proxy.passed('toClient') > before + 70_000).toBeTruthy();
  await proxy.heal();
  expect((await waiting).total.returned).toBe(1);
  expect(wasDown(client)).toBe(false);
});

it('lists over a new connection after a sleep, and sends the request once', async () => {
  const etcd = await demo('a');
  const proxy = await proxyTo(etcd.endpoint);
  const { client } = await connected([proxy.endpoint]);
  const query = { resource: '/k/', limit: '2', readMode: 'pages' } as const;
  proxy.forget();
  const forgottenAt = Date.now();
  await waitFor(() => Date.now() - forgottenAt > 1500, { what: 'the connection to count as idle' });
  const { failure, total } = await list(client, query);
  expect([failure, total.returned, total.requests]).toEqual([undefined, 2, 1]);
});

it('is unreachable when all endpoints go silent in the middle of a stream', async () => {
  const etcd = await demo('a', 0);
  for (let n = 0; n < 40; n++) etcd.store.put(Buffer.from(`/k/${n}`), Buffer.alloc(100_000));
  const [one, two] = [await proxyTo(etcd.endpoint), await proxyTo(etcd.endpoint)];
  const { client } = await connected([one.endpoint, two.endpoint]);
  await client.notify('etcdList/settings', { deadlineSeconds: 600 });
  one.slow(500_000);
  const waiting = list(client, { resource: '/k/', limit: '' }, { confirmed: true });
  await expect.poll(() => rowsOf(client).length).toBeGreaterThan(0);
  for (const proxy of [one, two]) proxy.stall();
  await until(client, isDown);
  for (const proxy of [one, two]) await proxy.heal();
  expect((await waiting).total).toMatchObject({ returned: 40, streamed: true });
  await until(client, isBack);
});

it.skipIf(etcdMissing('3.7'))('refuses an address that leads to several clusters', async () => {
  const etcd = shared('3.7');
  const onCall = (): undefined => {
    proxy.pointAt(etcd.endpoint);
  };
  const other = await startDemoEtcd({ onCall });
  server.after(() => other.stop());
  const proxy: FaultProxy = await proxyTo(other.endpoint);
  const client = await server.start();
  await expect(connectTo(client, proxy.endpoint)).rejects.toThrow('More than one etcd cluster');
  expect(client.statuses.at(-1)?.state).toBe('disconnected');
});
