import { expect, it } from 'vitest';
import { startDemoEtcd } from '#engine/sources/demo/demoEtcd';
import { seedCluster } from '#engine/sources/demo/seed/seed';
import { decodeRange } from '#test/etcd/rangeRequest';
import { startRecordingProxy } from '#test/etcd/recordingProxy';
import { connectTo, list, query, rowsOf, useServer } from '#test/processes/lspClient';

const server = useServer();

it('finds resource names with fewer keys-only reads than there are prefixes', async () => {
  const etcd = await startDemoEtcd();
  server.after(() => etcd.stop());
  const { counts } = await seedCluster(etcd.store, { pods: 100 });
  const proxy = await startRecordingProxy(etcd.endpoint);
  server.after(() => proxy.close());
  const client = await server.start();
  await connectTo(client, proxy.endpoint);
  proxy.clear();

  const entries = await client.request('etcdList/resources', null);
  const stored = entries.flatMap((entry) => (entry.stored ? [entry.name] : []));
  expect(stored).toEqual(expect.arrayContaining(['pods', 'secrets', 'widgets.example.com']));
  expect(new Set(proxy.methods())).toEqual(new Set(['Range']));
  const ranges = proxy.calls.map(({ requests }) => decodeRange(requests[0] ?? Buffer.alloc(0)));
  expect(ranges.every(({ keysOnly }) => keysOnly)).toBe(true);
  expect(ranges.length).toBeLessThan(counts.size);
});

it('finds all resources when a key equals the root', async () => {
  const etcd = await startDemoEtcd();
  server.after(() => etcd.stop());
  await seedCluster(etcd.store, { pods: 20 });
  etcd.store.put(Buffer.from('/registry/'), Buffer.from('x'));
  const client = await server.start();
  await connectTo(client, etcd.endpoint);
  const entries = await client.request('etcdList/resources', null);
  const stored = entries.flatMap((entry) => (entry.stored ? [entry.name] : []));
  expect(stored).toEqual(expect.arrayContaining(['pods', 'secrets', 'widgets.example.com']));
});

it('recognizes the resources of an aggregated API server by their keys', async () => {
  const etcd = await startDemoEtcd();
  server.after(() => etcd.stop());
  const path = '/registry/wardle.example.com/wardle.example.com';
  for (const key of ['fischers/smith', 'flunders/web/one', 'flunders/web/two']) {
    const name = key.split('/').at(-1);
    const object = { apiVersion: 'wardle.example.com/v1alpha1', kind: 'Any', metadata: { name } };
    etcd.store.put(Buffer.from(`${path}/${key}`), Buffer.from(JSON.stringify(object)));
  }
  const client = await server.start();
  await connectTo(client, etcd.endpoint);
  const entries = await client.request('etcdList/resources', null);
  expect(entries.filter(({ stored }) => stored)).toMatchObject([
    { name: 'fischers.wardle.example.com', namespaced: false },
    { name: 'flunders.wardle.example.com', namespaced: true },
  ]);
  const check = await client.request('etcdList/check', query({ resource: 'flunders' }));
  expect(check.problems).toEqual([]);
  const done = await list(client, { resource: 'flunders', limit: '5' });
  expect(rowsOf(client).map(({ name }) => name)).toEqual(['one', 'two']);
  expect(done.commands.etcdctl).toContain(`${path}/flunders/`);
});
