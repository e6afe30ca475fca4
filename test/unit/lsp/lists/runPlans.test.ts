/** Which runs the language server can still work out a plan for. */
import { expect, it } from 'vitest';
import { startDemoEtcd } from '#engine/sources/demo/demoEtcd';
import { connectTo, list, useServer } from '#test/processes/lspClient';

const server = useServer();

async function connected() {
  const etcd = await startDemoEtcd();
  server.after(() => etcd.stop());
  const put = (name: string): void => {
    const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { namespace: 'web', name } };
    etcd.store.put(Buffer.from(`/registry/pods/web/${name}`), Buffer.from(JSON.stringify(pod)));
  };
  for (const name of ['a', 'b', 'c']) put(name);
  const client = await server.start();
  await connectTo(client, etcd.endpoint);
  const planOf = async (listId: string) =>
    (await client.request('etcdList/etcdCost', { listId })).plan;
  return { etcd, put, client, planOf };
}

it('has one plan for all pages of a run, also after another run', async () => {
  const { client, planOf } = await connected();
  const run = await list(client, { limit: '2' });
  await list(client, { limit: '1' }, { listId: 'other' });
  await list(client, { limit: '2' }, { listId: 'next', more: { run } });
  expect(await planOf('next')).toMatchObject({ got: { rows: 3, pages: 2 } });

  // The panel shows the totals of the earlier pages while it waits for the next.
  const first = client.events.find(({ listId }) => listId === 'next');
  expect(first?.body).toMatchObject({ kind: 'totals', total: { returned: 2 } });
});

it('has no plan for a run that failed, or went on at the latest revision', async () => {
  const { etcd, put, client, planOf } = await connected();
  const first = await list(client, { limit: '2' });
  put('d');
  etcd.store.compact(etcd.store.revision);
  const run = await list(client, { limit: '2' }, { listId: 'gone', more: { run: first } });
  const how = { listId: 'mixed', more: { run, atLatest: true } };
  expect((await list(client, { limit: '2' }, how)).total.returned).toBe(4);
  expect([await planOf('gone'), await planOf('mixed')]).toEqual([undefined, undefined]);
});

it('forgets all but the last 100 runs, and those with their connection', async () => {
  const { etcd, client, planOf } = await connected();
  for (let n = 0; n <= 100; n++) await list(client, { limit: '1' }, { listId: `run ${n}` });
  expect(await planOf('run 0')).toBeUndefined();
  expect(await planOf('run 1')).toBeDefined();

  await connectTo(client, etcd.endpoint, 'again');
  expect(await planOf('run 1')).toBeUndefined();
});
