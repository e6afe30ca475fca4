/** The explorer view's requests, against an etcd whose calls are recorded. */
import { expect, it } from 'vitest';
import { CancellationTokenSource } from 'vscode-jsonrpc/node';
import { prefixEnd, utf8 } from '#common/cluster/bytes';
import { startDemoEtcd } from '#engine/sources/demo/demoEtcd';
import { seedCluster } from '#engine/sources/demo/seed/seed';
import type { UsageProgress } from '#protocol/reports/usage';
import { decodeRange } from '#test/etcd/rangeRequest';
import { startRecordingProxy } from '#test/etcd/recordingProxy';
import { runCommand } from '#test/processes/inProcess';
import { connectTo, refusalOf, useServer } from '#test/processes/lspClient';

const server = useServer();

it('returns the stored counts and sizes, and counts without reading values', async () => {
  const etcd = await startDemoEtcd();
  server.after(() => etcd.stop());
  const { counts } = await seedCluster(etcd.store, { pods: 700 });
  const proxy = await startRecordingProxy(etcd.endpoint);
  server.after(() => proxy.close());
  const client = await server.start();
  await connectTo(client, proxy.endpoint);
  proxy.clear();

  const stored = await client.request('etcdList/storedResources', null);
  expect(stored).toHaveLength(counts.size);
  expect(stored.map(({ keys }) => keys)).toEqual(
    stored.map(({ keys }) => keys).toSorted((a = 0, b = 0) => b - a),
  );
  const pods = stored.find(({ resource }) => resource === 'pods');
  expect(pods).toEqual({
    resource: 'pods',
    prefix: '/registry/pods/',
    keys: 700,
    namespaced: true,
  });
  const { namespaces, truncated } = await client.request('etcdList/storedNamespaces', {
    prefix: '/registry/pods/',
  });
  expect(truncated).toBe(false);
  expect(namespaces.length).toBeGreaterThan(1);
  expect(namespaces.reduce((sum, { keys }) => sum + keys, 0)).toBe(700);
  const ranges = proxy.calls.map(({ requests }) => decodeRange(requests[0] ?? Buffer.alloc(0)));
  expect(ranges.every(({ keysOnly, countOnly }) => keysOnly || countOnly)).toBe(true);

  proxy.clear();
  const { bytes } = await client.request('etcdList/storedSize', { prefix: '/registry/pods/' });
  const key = Buffer.from('/registry/pods/');
  const { kvs } = etcd.store.range({ key, end: prefixEnd(key), revision: 0n, limit: 0n });
  const real = kvs.reduce((sum, one) => sum + one.key.length + one.value.length, 0);
  expect(bytes / real).toBeGreaterThan(0.7);
  expect(bytes / real).toBeLessThan(1.4);
});

it('measures what etcd-list usage measures, and can be cancelled at its first progress', async () => {
  const etcd = await startDemoEtcd();
  server.after(() => etcd.stop());
  await seedCluster(etcd.store, { pods: 300 });
  const client = await server.start();
  await connectTo(client, etcd.endpoint);
  const usage = await client.request('etcdList/usage', { runId: 'a', isExact: true });
  const args = ['usage', '--exact', '--yes', '-o', 'json', '--endpoints', etcd.endpoint];
  const rows = usage.tables[0]?.rows ?? [];
  expect(rows[0]?.cells.slice(0, 2)).toMatchObject([{ value: 'pods' }, { value: 300 }]);
  expect(JSON.parse((await runCommand(args)).stdout)).toMatchObject({
    resources: rows.map(({ cells: [name, keys, bytes], children = [] }) => ({
      resource: name?.value,
      objects: keys?.value,
      bytes: bytes?.value,
      namespaces: children.map(({ cells }) => ({
        namespace: cells[0]?.value,
        bytes: cells[2]?.value,
      })),
    })),
  });

  const source = new CancellationTokenSource();
  client.rpc.onNotification('etcdList/usageProgress', ({ runId }: UsageProgress) => {
    if (runId === 'b') source.cancel();
  });
  const request = client.request('etcdList/usage', { runId: 'b', isExact: false }, source.token);
  expect((await refusalOf(request)).failure.code).toBe('cancelled');
});

it("gives the command line's verdict, and two revisions of a rewritten object that open", async () => {
  const etcd = await startDemoEtcd();
  server.after(() => etcd.stop());
  await seedCluster(etcd.store, { pods: 300, withHistory: true });
  const client = await server.start();
  await connectTo(client, etcd.endpoint);
  const { verdict } = await client.request('etcdList/usage', { runId: 'a', isExact: false });
  const { stdout } = await runCommand(['usage', '--verbose', '--endpoints', etcd.endpoint]);
  expect(stdout.replace(/\s+/g, ' ')).toContain(verdict[0]);

  const scope = { resource: 'configmaps', namespace: 'payments-prod' };
  const row = await client.request('etcdList/usage', { runId: 'b', isExact: false, scope });
  expect(row.tables[0]?.rows.map(({ cells }) => cells[0]?.text)).toEqual(['configmaps']);
  const { key = '', revisions = [] } = row.blamed ?? {};
  const object = { key: Buffer.from(key).toString('hex'), resource: 'configmaps', reveal: false };
  const leaders = revisions.map(async (revision) => {
    const params = { ...object, revision, needsRevision: true };
    return /leader: (.*)/.exec((await client.request('etcdList/openObject', params)).text)?.[1];
  });
  expect(await Promise.all(leaders)).toEqual(['route-operator-1', 'route-operator-2']);
});

it('masks both revisions of a rewritten Secret until they are revealed', async () => {
  const etcd = await startDemoEtcd();
  server.after(() => etcd.stop());
  const key = utf8('/registry/secrets/shop/login');
  for (const password of ['hunter2-a', 'hunter2-b']) {
    const annotations = { 'kubectl.kubernetes.io/last-applied-configuration': password };
    const metadata = { name: 'login', namespace: 'shop', annotations };
    const secret = {
      apiVersion: 'v1',
      kind: 'Secret',
      metadata,
      data: { password: btoa(password) },
    };
    etcd.store.put(key, utf8(JSON.stringify(secret)));
  }
  const client = await server.start();
  await connectTo(client, etcd.endpoint);
  const usage = await client.request('etcdList/usage', { runId: 'a', isExact: false });
  const revisions = usage.objects[0]?.item?.object?.revisions ?? [];
  const object = {
    key: Buffer.from(key).toString('hex'),
    resource: 'secrets',
    needsRevision: true,
  };
  const open = (reveal: boolean) =>
    Promise.all(
      revisions.map((revision) =>
        client.request('etcdList/openObject', { ...object, revision, reveal }),
      ),
    );
  const sides = await open(false);
  expect(sides).toMatchObject([{ masked: true }, { masked: true }]);
  expect(JSON.stringify([usage, sides])).not.toMatch(/hunter2|aHVudGVy/);
  expect((await open(true)).map(({ text }) => /password: (.*)/.exec(text)?.[1])).toEqual(
    ['hunter2-a', 'hunter2-b'].map((password) => btoa(password)),
  );
});
