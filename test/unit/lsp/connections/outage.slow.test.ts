/** The status follows etcd when it goes down, comes back, or is replaced at the same address. */
import { describe, expect, it } from 'vitest';
import { startDemoEtcd } from '#engine/sources/demo/demoEtcd';
import { takeHandle } from '#protocol/messages/handle';
import { list, rowsOf, useServer } from '#test/processes/lspClient';
import { isBack, isDown, outageRig, takeDown, until, wasDown } from '../../../lsp/outageRig';

const server = useServer();
const { proxyTo, connected, demo } = outageRig(server);

it('probes again, and reports no outage, when a proxy closes the idle connection', async () => {
  const proxy = await proxyTo((await demo('a')).endpoint);
  const { client, first } = await connected([proxy.endpoint]);
  client.statuses.splice(0);
  proxy.cut();
  expect((await until(client, isBack)).connectionNumber).toBe(first.connectionNumber);
  for (const status of client.statuses) {
    expect(status).toMatchObject({ probing: false, rangeStream: { answer: 'supported' } });
  }
});

it('ends an outage before the first row of a list arrives', async () => {
  const proxy = await proxyTo((await demo('a')).endpoint);
  const { client } = await connected([proxy.endpoint]);
  await takeDown(proxy);
  await until(client, isDown);
  const atEvents: unknown[] = [];
  client.rpc.onNotification('etcdList/listEvents', (events: { body: { kind: string } }[]) => {
    if (events.some(({ body }) => body.kind === 'rows')) atEvents.push(client.statuses.at(-1));
  });
  await proxy.heal();
  await list(client, { resource: '/k/', limit: '1' }, { follow: true });
  expect(atEvents.length).toBeGreaterThan(0);
  for (const status of atEvents) expect(status).not.toHaveProperty('unreachable');
});

it('is unreachable only when the last of several endpoints is down', async () => {
  const { endpoint } = await demo('a');
  const [one, two] = [await proxyTo(endpoint), await proxyTo(endpoint)];
  const { client, first } = await connected([one.endpoint, two.endpoint]);
  await takeDown(one);
  const partly = await until(client, ({ members }) => members[0]?.problem);
  expect(partly.rangeStream).toEqual({ answer: 'supported' });
  expect((await list(client, { resource: '/k/' })).total.returned).toBe(3);
  expect(wasDown(client)).toBe(false);
  await takeDown(two);
  await until(client, isDown);
  await one.heal();
  const back = await until(client, isBack);
  expect(back.members.map(({ problem }) => problem === '')).toEqual([true, false]);
  expect(back.connectionNumber).toBe(first.connectionNumber);
});

it('shows the RangeStream support of the member that takes over from one that is down', async () => {
  const older = await startDemoEtcd({ rangeStream: false });
  server.after(() => older.stop());
  // Demo etcds share their IDs, so only equal revisions let them pass for one cluster.
  older.store.put(Buffer.from('/registry/namespaces/kube-system'), Buffer.from('a'));
  const proxy = await proxyTo((await demo('a', 0)).endpoint);
  const { client, first } = await connected([proxy.endpoint, older.endpoint]);
  expect(first.rangeStream).toEqual({ answer: 'supported' });
  await takeDown(proxy);
  await until(client, ({ rangeStream }) => rangeStream.answer === 'notSupported');
  expect(wasDown(client)).toBe(false);
});

describe('another etcd with the same cluster ID and version', () => {
  it('gets no request of a list that began before we noticed it', async () => {
    const [old, other] = [await demo('a'), await demo('b', 5)];
    const proxy = await proxyTo(old.endpoint);
    const { client, first } = await connected([proxy.endpoint]);
    const query = { resource: '/k/', limit: '1' };
    const { total } = await list(client, query);
    // The list waits for the check, which cannot end until the proxy is healed.
    proxy.pointAt(other.endpoint);
    proxy.stall();
    const { accepted } = proxy;
    proxy.cut();
    await expect.poll(() => proxy.accepted).toBeGreaterThan(accepted);
    const next = list(client, { ...query, continueToken: total.continue });
    await client.request('etcdList/status', null);
    await proxy.heal();
    expect((await next).failure?.sentence).toBe(
      `The etcd at ${proxy.endpoint} has changed its version, or was restored or replaced (another kube-system Namespace). Run the list again.`,
    );
    const late = list(client, query, { handle: takeHandle(first) });
    await expect(late).rejects.toThrow('The connection changed');
    expect(rowsOf(client)).toHaveLength(1);
    expect((await list(client, { resource: '/k/' })).total.returned).toBe(5);
  });

  it('ends the watch caches of the old one', async () => {
    const [old, other] = [await demo('a'), await demo('b')];
    const proxy = await proxyTo(old.endpoint);
    const { client } = await connected([proxy.endpoint]);
    let caches: readonly unknown[] = [];
    client.rpc.onNotification('etcdList/watchCaches', (infos: unknown[]) => void (caches = infos));
    await list(client, { serveFrom: 'watchCache' }, { confirmed: true });
    await expect.poll(() => caches.length).toBe(1);
    proxy.pointAt(other.endpoint);
    proxy.cut();
    await until(client, ({ replaced }) => replaced);
    await expect.poll(() => caches.length).toBe(0);
    expect(other.calls.filter(({ method }) => /watch/i.test(method))).toEqual([]);
  });

  it('is reported by the probe that first notices it', async () => {
    const etcd = await demo('a');
    const { client, first } = await connected([etcd.endpoint]);
    const key = Buffer.from('/registry/namespaces/kube-system');
    etcd.store.delete(key);
    etcd.store.put(key, Buffer.from('b'));
    const status = await client.request('etcdList/probe', null);
    expect(status).toMatchObject({ probing: false, rangeStream: { answer: 'supported' } });
    expect(status).toHaveProperty('connectionNumber', first.connectionNumber + 1);
  });
});
