import { expect, it } from 'vitest';
import { startDemoEtcd } from '#engine/sources/demo/demoEtcd';
import { takeHandle, type ConnectionHandle } from '#protocol/messages/handle';
import { defaultQuery } from '#protocol/model';
import { connectTo, useServer } from '#test/processes/lspClient';

const server = useServer();

async function setup() {
  const client = await server.start();
  const open = async () =>
    takeHandle(await client.request('etcdList/connectSnapshot', { path: 'samples/shop.db' }));
  const read = (handle: ConnectionHandle) => client.request('etcdList/namespaces', { handle });
  return { client, open, read };
}

it('keeps the handles of a renamed connection valid', async () => {
  const etcd = await startDemoEtcd();
  server.after(() => etcd.stop());
  const client = await server.start();
  const handle = takeHandle(await connectTo(client, etcd.endpoint));
  await client.request('etcdList/renameConnection', { handle, name: 'live' });
  const renamed = { name: 'live', source: { kind: 'etcd', id: 'live' } };
  expect(client.statuses.at(-1)).toMatchObject(renamed);
  expect(await client.request('etcdList/probe', { handle })).toMatchObject(renamed);
});

it('keeps a handle after a refresh, a changed setting and a failed switch', async () => {
  const { client, open, read } = await setup();
  const handle = await open();
  await client.request('etcdList/probe', { handle });
  await client.request('etcdList/setRangeStreamGate', { on: false });
  await expect(client.request('etcdList/connectSnapshot', { path: 'missing.db' })).rejects.toThrow(
    'stays connected',
  );
  expect(await read(handle)).toContain('shop');
});

it('refuses the handle of an earlier connection, and says why', async () => {
  const { client, open, read } = await setup();
  const [first, handle] = [await open(), await open()];
  await expect(read(first)).rejects.toThrow('began on "shop.db", which was closed');
  await client.request('etcdList/disconnect', null);
  await expect(client.request('etcdList/commands', { ...defaultQuery, handle })).rejects.toThrow(
    'Not connected',
  );
});

it('reads nothing for a job that began without a connection', async () => {
  const { client, open, read } = await setup();
  const handle = takeHandle({ state: 'disconnected' });
  const { kubectl } = await client.request('etcdList/commands', { ...defaultQuery, handle });
  expect(kubectl).toMatch(/^kubectl get/);
  await expect(read(handle)).rejects.toThrow('Not connected');
  await open();
  await expect(read(handle)).rejects.toThrow('was not open yet');
});
