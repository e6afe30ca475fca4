import { expect, it } from 'vitest';
import { startDemoEtcd } from '#engine/sources/demo/demoEtcd';
import { reservePort } from '#test/network/ports';
import {
  connectTo,
  list,
  query,
  refusalOf,
  statusWhere,
  useServer,
} from '#test/processes/lspClient';
import { waitFor } from '#test/waitFor';

const server = useServer();

it('keeps etcd marked unreachable after a list that is refused before any request', async () => {
  const etcd = await startDemoEtcd({ port: await reservePort() });
  const client = await server.start();
  await connectTo(client, etcd.endpoint);
  await etcd.stop();
  expect((await list(client)).failure?.code).toBe('etcd');
  const gone = await statusWhere(client, (status) => 'unreachable' in status);
  expect(gone).toMatchObject({ rangeStream: { answer: 'unknown' } });
  const refused = await list(client, { resourceVersion: 'x' });
  expect(refused.failure?.code).toBe('badRequest');
  expect(refused.total.requests).toBe(0);
  expect(await client.request('etcdList/status', null)).toHaveProperty('unreachable');
});

it.each([
  ['etcdList/measure', query({ limit: '' })],
  ['etcdList/openObject', { key: '2f72', revision: '', resource: 'pods', reveal: false }],
  ['etcdList/forecastWays', { query: query({ limit: '10' }), toTheEnd: false }],
] as const)('%s notices that etcd is down, and that it is back', async (method, params) => {
  const port = await reservePort();
  const etcd = await startDemoEtcd({ port });
  etcd.store.put(Buffer.from('/r'), Buffer.from('x'));
  const client = await server.start();
  await connectTo(client, etcd.endpoint);
  const unreachable = async () => {
    const status = await client.request('etcdList/status', null);
    return status.state === 'connected' ? status.unreachable !== undefined : undefined;
  };
  expect(await unreachable()).toBe(false);
  await etcd.stop();
  expect((await refusalOf(client.request(method, params as never))).failure.code).toBe('etcd');
  await expect.poll(unreachable).toBeTruthy();
  const again = await startDemoEtcd({ port });
  again.store.put(Buffer.from('/r'), Buffer.from('x'));
  await waitFor(() => client.request(method, params as never).then(() => true), {
    timeoutMs: 30_000,
    what: 'an answer',
  });
  expect(await unreachable()).toBe(false);
  await again.stop();
});

it('inspects a token for the longest resource that a list accepts', async () => {
  const client = await server.start();
  const resource = `/${'r'.repeat(4000)}/`;
  const { problems } = await client.request('etcdList/check', query({ resource }));
  expect(problems).toEqual([]);
  const facts = await client.request('etcdList/decodeToken', {
    text: 'abc',
    resource,
    namespace: '',
    askEtcd: false,
  });
  expect(facts.verdict).toBe('notAToken');
});
