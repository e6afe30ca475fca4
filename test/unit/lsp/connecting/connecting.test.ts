import { createServer } from 'node:net';
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { startDemoEtcd, type DemoEtcd } from '#engine/sources/demo/demoEtcd';
import type { LspRequest } from '#protocol/messages/lsp';
import type { ConnectionStatus } from '#protocol/connections/status';
import { receiptTotal } from '#test/lists/receiptTotal';
import { makeCertificates } from '#test/network/certificates';
import { deadEndpoint } from '#test/network/ports';
import {
  connectTo,
  query,
  refusalOf,
  startClient,
  statusWhere,
  type Client,
  type StartOptions,
} from '#test/processes/lspClient';
import { waitFor } from '#test/waitFor';

const clients: Client[] = [];

afterEach(async () => {
  await Promise.all(clients.splice(0).map((client) => client.stop()));
});

async function start(options: StartOptions = {}): Promise<Client> {
  const client = await startClient(options);
  clients.push(client);
  return client;
}

const connected = (status: ConnectionStatus) => (status.state === 'connected' ? status : undefined);

describe('an untrusted workspace', () => {
  let etcd: DemoEtcd;
  beforeAll(async () => {
    etcd = await startDemoEtcd();
  });
  afterAll(() => etcd.stop());

  it('opens no connection until trust is granted', async () => {
    const client = await start({ trusted: false });
    const object = { key: '2f', revision: '', resource: 'pods', reveal: false };
    const list = { listId: 'l', query: query(), follow: false, confirmed: false };
    const connection = { name: 'x', endpoints: [etcd.endpoint] };
    const asked: [LspRequest, unknown][] = [
      ['etcdList/connect', { connection }],
      ['etcdList/probe', null],
      ['etcdList/list', list],
      ['etcdList/namespaces', null],
      ['etcdList/openObject', object],
    ];
    for (const [method, params] of asked) {
      const { failure } = await refusalOf(client.rpc.sendRequest(method, params));
      expect([method, failure.code]).toEqual([method, 'untrusted']);
    }
    expect(etcd.calls).toHaveLength(0);
    expect((await client.request('etcdList/check', query())).problems).toEqual([]);
    expect(await client.request('etcdList/status', null)).toEqual({ state: 'disconnected' });
    await client.notify('etcdList/trustGranted', null);
    expect(connected(await connectTo(client, etcd.endpoint))?.name).toBe('test');
  });

  it('is the default when the client sends no options', async () => {
    const client = await startClient({ initialize: false });
    clients.push(client);
    await client.rpc.sendRequest('initialize', {
      processId: null,
      rootUri: null,
      capabilities: {},
    });
    const { failure } = await refusalOf(connectTo(client, etcd.endpoint));
    expect(failure.code).toBe('untrusted');
  });
});

describe('a connection', () => {
  it('is required to list, but not to get the built-in resources', async () => {
    const client = await start();
    const list = { listId: 'l', query: query(), follow: false, confirmed: false };
    expect((await refusalOf(client.request('etcdList/list', list))).failure.code).toBe(
      'notConnected',
    );
    const builtIn = await client.request('etcdList/resources', null);
    expect(builtIn.find(({ name }) => name === 'pods')).toEqual({
      name: 'pods',
      kind: 'Pod',
      shortNames: ['po'],
      namespaced: true,
      stored: false,
    });
  });

  it('reports each connection state and the probe result', async () => {
    const etcd = await startDemoEtcd();
    const client = await start();
    const status = connected(await connectTo(client, etcd.endpoint));
    expect(status).toMatchObject({
      endpoints: [etcd.endpoint],
      root: '/registry',
      members: [{ endpoint: etcd.endpoint, version: '3.7.3', problem: '' }],
      rangeStream: { answer: 'supported' },
      probing: false,
    });
    expect(client.statuses.map(({ state }) => state)).toEqual([
      'connecting',
      'connected',
      'connected',
    ]);
    expect(connected(client.statuses[1]!)?.probing).toBe(true);
    await etcd.stop();
  });

  it('gets a unique number, even after a server restart', async () => {
    const etcd = await startDemoEtcd();
    const client = await start();
    const numbers = [];
    for (let n = 0; n < 2; n++) {
      client.statuses.splice(0);
      const answer = connected(await connectTo(client, etcd.endpoint));
      await client.request('etcdList/setRangeStreamGate', { on: n > 0 });
      await client.request('etcdList/probe', null);
      // The last notification matches the answer to a status request.
      expect(client.statuses.at(-1)).toEqual(await client.request('etcdList/status', null));
      const reported = client.statuses.flatMap((each) => connected(each)?.connectionNumber ?? []);
      expect(reported.length).toBeGreaterThan(3);
      expect(new Set(reported)).toEqual(new Set([answer?.connectionNumber]));
      numbers.push(answer?.connectionNumber);
    }
    const after = await start();
    numbers.push(connected(await connectTo(after, etcd.endpoint))?.connectionNumber);
    expect(new Set(numbers).size).toBe(3);
    await etcd.stop();
  });

  it("reports a list's fallback to pages in the status", async () => {
    const etcd = await startDemoEtcd({ rangeStream: false });
    const client = await start();
    const status = connected(await connectTo(client, etcd.endpoint));
    expect(status?.rangeStream).toEqual({ answer: 'notSupported' });
    client.statuses.splice(0);
    const list = { listId: 'l', query: query(), follow: false, confirmed: false };
    await client.request('etcdList/list', list);
    const marked = connected(await statusWhere(client, (each) => each.state === 'connected'));
    expect(marked).toMatchObject({ rangeStream: { answer: 'notSupported' }, probeCause: 'list' });
    const notices = client.events.flatMap(({ body }) => (body.kind === 'notice' ? body.text : []));
    expect(notices).toEqual([
      'Nothing is stored below /registry/. Set the "root" of this connection in the setting etcdList.connections. To list all keys, enter "" as the resource.',
    ]);
    await etcd.stop();
  });

  it('follows the RangeStream feature gate', async () => {
    const etcd = await startDemoEtcd();
    const client = await start({ rangeStream: false });
    const off = connected(await connectTo(client, etcd.endpoint));
    expect(off?.rangeStream).toEqual({ answer: 'gateOff' });
    const list = { listId: 'l', query: query(), follow: false, confirmed: false };
    expect(receiptTotal((await client.request('etcdList/list', list)).total).streamed).toBe(false);
    const on = connected(await client.request('etcdList/setRangeStreamGate', { on: true }));
    expect(on?.rangeStream).toEqual({ answer: 'supported' });
    expect(receiptTotal((await client.request('etcdList/list', list)).total).streamed).toBe(true);
    client.statuses.splice(0);
    await client.notify('etcdList/settings', { rangeStream: false, byteBudgetMiB: 'x' });
    await statusWhere(client, (each) => connected(each)?.rangeStream.answer === 'gateOff');
    await waitFor(() =>
      client.logged.some((text) => text.includes('etcdList.byteBudgetMiB must be a whole number')),
    );
    await etcd.stop();
  });

  it('fails with the reason when nothing listens', async () => {
    const client = await start();
    const { failure } = await refusalOf(connectTo(client, await deadEndpoint()));
    expect(failure).toMatchObject({ code: 'etcd' });
    expect(failure.sentence).toContain('cannot be reached');
    expect(await client.request('etcdList/status', null)).toEqual({
      state: 'disconnected',
      failure,
    });
  });

  it('stops waiting for a silent port when another connect request arrives', async () => {
    const silent = createServer(() => undefined);
    const port = await new Promise<number>((resolve) => {
      silent.listen(0, '127.0.0.1', () => {
        resolve((silent.address() as { port: number }).port);
      });
    });
    const client = await start();
    const first = refusalOf(connectTo(client, `127.0.0.1:${port}`, 'silent'));
    await statusWhere(client, ({ state }) => state === 'connecting');
    const etcd = await startDemoEtcd();
    const second = connectTo(client, etcd.endpoint, 'second');
    expect((await first).failure).toEqual({
      code: 'cancelled',
      sentence: 'Connecting was stopped.',
    });
    expect(connected(await second)?.name).toBe('second');
    expect(await client.request('etcdList/disconnect', null)).toEqual({ state: 'disconnected' });
    await etcd.stop();
    silent.close();
  });

  it('stays open, with its lists, until the next connection succeeds', async () => {
    let hangs = false;
    const onCall = () => (hangs ? new Promise<void>(() => undefined) : undefined);
    const etcd = await startDemoEtcd({ onCall });
    const client = await start();
    const first = connected(await connectTo(client, etcd.endpoint, 'first'));
    client.statuses.splice(0);
    const silent = createServer(() => undefined);
    const port = await new Promise<number>((resolve) => {
      silent.listen(0, '127.0.0.1', () => {
        resolve((silent.address() as { port: number }).port);
      });
    });
    const second = refusalOf(connectTo(client, `127.0.0.1:${port}`, 'silent'));
    await statusWhere(client, ({ state }) => state === 'connecting');
    const list = { listId: 'l', query: query(), follow: false, confirmed: false };
    expect((await client.request('etcdList/list', list)).total.requests).toBeGreaterThan(0);
    const third = refusalOf(connectTo(client, await deadEndpoint(), 'dead'));
    expect((await second).failure.code).toBe('cancelled');
    const { failure } = await third;
    expect(failure.sentence).toMatch(/cannot be reached.*\. "first" stays connected\.$/);
    // It is the same connection, so its lists can be continued.
    expect(await client.request('etcdList/status', null)).toEqual(first);
    expect(client.statuses.at(-1)).toEqual(first);
    expect((await client.request('etcdList/list', list)).total.requests).toBeGreaterThan(0);
    hangs = true;
    const unanswered = client.request('etcdList/list', list);
    const other = await startDemoEtcd();
    const last = connected(await connectTo(client, other.endpoint, 'other'));
    expect(last?.connectionNumber).not.toBe(first?.connectionNumber);
    expect((await unanswered).failure?.sentence).toMatch(/^The connection was closed/);
    await Promise.all([etcd.stop(), other.stop()]);
    silent.close();
  });

  it.each([
    ['no endpoint', { endpoints: [''] }, 'has no endpoint'],
    ['an invalid endpoint', { endpoints: ['http://a b'] }, 'http://a b'],
    [
      'a missing file',
      { endpoints: ['a:1'], tls: { ca: '/no/such.pem' } },
      'there is no such file',
    ],
    ['a relative file', { endpoints: ['a:1'], tls: { ca: 'ca.pem' } }, 'must be an absolute path'],
    [
      'a certificate without a key',
      { endpoints: ['a:1'], tls: { cert: import.meta.filename } },
      'belong together',
    ],
  ])('is refused for %s', async (_, setting, text) => {
    const client = await start();
    const connection = { name: 'x', ...setting };
    const { failure } = await refusalOf(client.request('etcdList/connect', { connection }));
    expect(failure.code).toBe('badRequest');
    expect(failure.sentence).toContain(text);
    expect(failure.sentence).not.toContain('\n');
  });

  it('asks for the passphrase of a key', async () => {
    const made = makeCertificates();
    onTestFinished(() => made.remove());
    const client = await start();
    const tls = { ca: made.ca, cert: made.clientCert, key: made.encryptedClientKey };
    const connection = { name: 'x', endpoints: [`https://${await deadEndpoint()}`], tls };
    const { failure } = await refusalOf(client.request('etcdList/connect', { connection }));
    expect(failure).toMatchObject({ code: 'badRequest', needs: 'passphrase' });
    const wrong = { connection, passphrase: 'wrong' };
    expect((await refusalOf(client.request('etcdList/connect', wrong))).failure.needs).toBe(
      'passphrase',
    );
  });
});

it("gives terminals and copied commands the connection's settings", async () => {
  const etcd = await startDemoEtcd();
  onTestFinished(() => etcd.stop());
  const client = await start();
  const variables = () => client.request('etcdList/accessVariables', null);
  expect(await variables()).toBeNull();
  const connection = { name: 'x', endpoints: [etcd.endpoint], root: '/kube', serializable: true };
  await client.request('etcdList/connect', { connection });
  expect(await variables()).toMatchObject({ ETCDCTL_ENDPOINTS: `http://${etcd.endpoint}` });
  const { etcdList, etcdctl } = await client.request('etcdList/commands', query());
  expect(etcdList).toContain(' --root=/kube --serializable ');
  expect(etcdctl).toContain('--prefix /kube/pods/ --consistency=s ');
});
