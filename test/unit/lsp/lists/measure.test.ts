import { expect, it } from 'vitest';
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
async function recorded(pods: number, byteBudgetMiB?: number) {
  const etcd = await startDemoEtcd();
  server.after(() => etcd.stop());
  for (let i = 0; i < pods; i++) {
    const [key, value] = pod(i);
    etcd.store.put(Buffer.from(key), Buffer.from(value));
  }
  const proxy = await startRecordingProxy(etcd.endpoint);
  server.after(() => proxy.close());
  const client = await server.start(byteBudgetMiB === undefined ? {} : { byteBudgetMiB });
  await connectTo(client, proxy.endpoint);
  proxy.clear();
  return { proxy, client };
}

it('measures an unlimited list with one small request', async () => {
  const { proxy, client } = await recorded(1000, 8);
  const all = await client.request('etcdList/measure', query({ limit: '', readMode: 'pages' }));
  expect(all).toMatchObject({ keys: '1000', budget: 8 * 1024 ** 2, streams: false });
  expect(all.bytes).toBeGreaterThan(900_000);
  expect(all.bytes).toBeLessThan(1_400_000);
  expect(proxy.calls.map(({ method }) => method)).toEqual(['Range']);
  expect(proxy.calls[0]?.replyLengths[0]).toBeLessThan(140_000);
  for (const readMode of ['auto', 'stream'] as const) {
    const streamed = await client.request('etcdList/measure', query({ limit: '', readMode }));
    expect(streamed).toEqual({ ...all, budget: -1, streams: true });
  }
  const some = await client.request('etcdList/measure', query({ limit: '', namespace: 'a' }));
  expect(some.keys).toBe('500');
  const none = await client.request('etcdList/measure', query({ limit: '', namespace: 'none' }));
  expect(none).toMatchObject({ keys: '0', bytes: 0 });
});

it('counts the sample as the first request of the measured list, and of no other', async () => {
  const { proxy, client } = await recorded(300);
  const unlimited = { limit: '', readMode: 'pages' } as const;
  await client.request('etcdList/measure', query(unlimited));
  const params = { query: query(unlimited), follow: false, confirmed: true };
  const measured = { ...params, measured: true };
  const done = await client.request('etcdList/list', { ...measured, listId: 'list' });
  const requests = client.events.flatMap(({ body }) =>
    body.kind === 'request' && body.done ? [body.request] : [],
  );
  expect(requests.map(({ n, limit, keys, sample }) => [n, limit, keys, sample])).toEqual([
    [1, 100, 100, true],
    [2, 0, 300, undefined],
  ]);
  expect(proxy.calls.map(({ method }) => method)).toEqual(['Range', 'Range']);
  expect(done.total).toMatchObject({ requests: 2, fetched: 300, returned: 300 });
  expect(receiptTotal(done.total).samples).toMatchObject({
    requests: 1,
    keys: 100,
    bytes: requests[0]?.bytes,
  });
  const again = await client.request('etcdList/list', { ...measured, listId: 'again' });
  expect(again.total.requests).toBe(1);
  // The user declines the measured list and runs another one.
  await client.request('etcdList/measure', query(unlimited));
  for (const listId of ['other', 'next']) {
    const other = await client.request('etcdList/list', { ...params, listId });
    expect(other.total.requests).toBe(1);
  }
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
    expect([total.requests, receiptTotal(total).samples?.requests]).toEqual([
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
  const { limits, sentence } = await list('refused');
  expect(limits).toEqual([100]);
  expect(proxy.calls).toHaveLength(1);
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
  expect(pinned.limits).toEqual([100, 0, 100]);
  expect(pinned.sentence).not.toContain('2,000 keys');
});

it('refuses to measure without a connection', async () => {
  const client = await server.start();
  const { failure } = await refusalOf(client.request('etcdList/measure', query()));
  expect(failure.code).toBe('notConnected');
});
