import { expect, it } from 'vitest';
import { sum } from '#common/collections/sum';
import { startDemoEtcd } from '#engine/sources/demo/demoEtcd';
import { startRecordingProxy } from '#test/etcd/recordingProxy';
import { receiptTotal } from '#test/lists/receiptTotal';
import { connectTo, query, refusalOf, useServer } from '#test/processes/lspClient';

const server = useServer();

const pod = (i: number): readonly [string, string] => {
  const name = `p-${String(i).padStart(5, '0')}`;
  const metadata = { namespace: i % 2 === 0 ? 'a' : 'b', name };
  const object = { apiVersion: 'v1', kind: 'Pod', metadata, spec: { note: 'x'.repeat(900) } };
  return [`/registry/pods/${metadata.namespace}/${name}`, JSON.stringify(object)];
};

/** Pods behind a recording proxy, and a client connected to it. */
async function recorded(pods: number, byteBudgetMiB?: number, largePods = 0) {
  const etcd = await startDemoEtcd();
  server.after(() => etcd.stop());
  for (let i = 0; i < pods; i++) {
    const [key, value] = pod(i);
    etcd.store.put(Buffer.from(key), Buffer.from(value));
  }
  for (let i = 0; i < largePods; i++) {
    etcd.store.put(Buffer.from(`/registry/pods/c/large-${i}`), Buffer.alloc(600_000));
  }
  const proxy = await startRecordingProxy(etcd.endpoint);
  server.after(() => proxy.close());
  const client = await server.start(byteBudgetMiB === undefined ? {} : { byteBudgetMiB });
  await connectTo(client, proxy.endpoint);
  proxy.clear();
  return { etcd, proxy, client };
}

const bytesIn = ({ calls }: Awaited<ReturnType<typeof startRecordingProxy>>): number =>
  sum(calls.flatMap(({ replyLengths }) => replyLengths));

it('measures only the namespace of a list of the whole root', async () => {
  const { proxy, client } = await recorded(1000, 64, 20);
  const list = query({ resource: '/registry/', namespace: 'a', limit: '' });
  const { keys, bytes } = await client.request('etcdList/measure', list);
  expect([keys, Math.round(bytes / 100_000)]).toEqual(['500', 5]);
  expect(bytesIn(proxy)).toBeLessThan(20_000);
});

it('measures an unlimited list in a small database with a count and two small reads', async () => {
  const { proxy, client } = await recorded(1000, 8);
  const all = await client.request('etcdList/measure', query({ limit: '', readMode: 'pages' }));
  expect(all).toMatchObject({ keys: '1000', budget: 8 * 1024 ** 2, streams: false });
  expect(all).not.toHaveProperty('loadsNoServer');
  expect(all.bytes).toBeGreaterThan(900_000);
  expect(all.bytes).toBeLessThan(1_400_000);
  const reads = proxy.calls.filter(({ method }) => method === 'Range');
  expect(reads).toHaveLength(3);
  expect(bytesIn(proxy)).toBeLessThan(14_000);
  for (const readMode of ['auto', 'stream'] as const) {
    const streamed = await client.request('etcdList/measure', query({ limit: '', readMode }));
    expect(streamed).toEqual({ ...all, budget: -1, streams: true });
  }
  const some = await client.request('etcdList/measure', query({ limit: '', namespace: 'a' }));
  expect(some.keys).toBe('500');
  const none = await client.request('etcdList/measure', query({ limit: '', namespace: 'none' }));
  expect(none).toMatchObject({ keys: '0', bytes: 0 });
});

it('estimates no more than a small database holds, although its first Pod is large', async () => {
  const { etcd, client } = await recorded(500);
  etcd.store.put(Buffer.from('/registry/pods/a/large'), Buffer.alloc(1_000_000));
  const { bytes } = await client.request('etcdList/measure', query({ limit: '' }));
  expect(bytes).toBeGreaterThan(1_000_000);
  expect(bytes).toBeLessThan(3_000_000);
});

it.each([
  ['the default byte budget', undefined, 100],
  ['a budget for one of them', 1, 50],
])('finds large Pods behind small ones, with %s', async (_, byteBudgetMiB, small) => {
  const { client } = await recorded(small, byteBudgetMiB, 60);
  const { bytes, budget } = await client.request('etcdList/measure', query({ limit: '5' }));
  expect(bytes).toBeGreaterThan(25e6);
  expect(bytes).toBeLessThan(45e6);
  expect(budget).toBe(-1);
});

it.each([
  [13, 0, 1000],
  [14, 8e6, 2.5e6],
  [85, 50e6, 2.5e6],
])('samples %i large Pods with few bytes, or none', async (pods, least, mostRead) => {
  const { proxy, client } = await recorded(0, undefined, pods);
  const { keys, bytes } = await client.request('etcdList/measure', query({ limit: '' }));
  expect(keys).toBe(String(pods));
  expect(bytes).toBeGreaterThanOrEqual(least);
  expect(bytesIn(proxy)).toBeLessThan(mostRead);
});

it.each([
  ['/registry/', '', true],
  ['/', '', true],
  ['/registry/', 'a', false],
  ['/registry/pods/', '', false],
])("bounds %s in the namespace %j by etcd's size: %s", async (resource, namespace, isBounded) => {
  const { client } = await recorded(300);
  const measure = await client.request(
    'etcdList/measure',
    query({ resource, namespace, limit: '' }),
  );
  expect((measure.mostBytes ?? 0) > 300_000).toBe(isBounded);
});

it('measures the keys after a token, but no search with a limit', async () => {
  const { client } = await recorded(300);
  const first = { query: query({ limit: '100' }), follow: false, confirmed: false };
  const { total } = await client.request('etcdList/list', { ...first, listId: 'list' });
  const rest = query({ resourceVersion: '7', continueToken: total.continue });
  expect(await client.request('etcdList/measure', rest)).toMatchObject({ keys: '200' });

  const search = query({ limit: '100', contains: 'x' });
  expect(await client.request('etcdList/check', search)).toMatchObject({ unlimited: false });
});

/** Pods that exceed the smallest byte budget (1 MiB), behind a recording proxy. */
async function overBudget() {
  const { proxy, client } = await recorded(2000, 1);
  const list = async (listId: string, over: Partial<ReturnType<typeof query>> = {}) => {
    const asked = query({ limit: '', readMode: 'pages', ...over });
    const how = { listId, follow: false, confirmed: false, measured: true };
    const { total, failure } = await client.request('etcdList/list', { query: asked, ...how });
    expect(failure?.code).toBe('overBudget');
    const limits = client.events.flatMap(({ listId: id, body }) =>
      id === listId && body.kind === 'request' && body.done ? [body.request.limit] : [],
    );
    expect([total.requests, receiptTotal(total).samples?.requests ?? 0]).toEqual([
      limits.length,
      limits.length,
    ]);
    return { limits, sentence: failure?.sentence };
  };
  return { client, proxy, list };
}

it('refuses a measured list over the budget without measuring it again', async () => {
  const { client, proxy, list } = await overBudget();
  const { keys } = await client.request(
    'etcdList/measure',
    query({ limit: '', readMode: 'pages' }),
  );
  proxy.clear();
  const { limits, sentence } = await list('refused');
  expect(limits).toEqual([]);
  expect(proxy.calls).toEqual([]);
  expect([keys, sentence]).toEqual(['2000', expect.stringContaining('Reading 2,000 keys')]);
  // A measurement is used once, so the next list takes its own.
  expect((await list('alone')).limits).toEqual([0, 100]);
});

it('does not reuse a measurement for other keys or another revision', async () => {
  const { client, list } = await overBudget();
  const measure = (over: Partial<ReturnType<typeof query>> = {}) =>
    client.request('etcdList/measure', query({ limit: '', readMode: 'pages', ...over }));
  await measure({ resource: 'nodes' });
  expect((await list('pods')).limits).toEqual([0, 100]);
  await measure();
  const exact = { resourceVersion: '1900', resourceVersionMatch: 'Exact' } as const;
  const pinned = await list('pinned', exact);
  expect(pinned.limits).toEqual([0, 100]);
  expect(pinned.sentence).not.toContain('2,000 keys');
});

it('refuses to measure without a connection', async () => {
  const client = await server.start();
  const { failure } = await refusalOf(client.request('etcdList/measure', query()));
  expect(failure.code).toBe('notConnected');
});
