/** An open context whose API server is down or hangs. These tests wait for retries and deadlines. */
import { expect, it } from 'vitest';
import { listOnAnySource, query, statusWhere } from '#test/processes/lspClient';
import { gate, LISTS, STREAMS, useScriptedContext } from './scriptedContext';

const connect = useScriptedContext();

it('reports RangeStream as unknown during an outage, and recovers with the next list', async () => {
  const { client, state, status } = await connect(gate(1) + STREAMS);
  state.isDown = true;
  expect((await listOnAnySource(client)).failure?.code).toBe('etcd');
  await statusWhere(client, (now) => now.state === 'connected' && now.unreachable !== undefined);
  expect(await status()).toMatchObject({ rangeStream: { answer: 'unknown' } });
  state.isDown = false;
  expect((await listOnAnySource(client)).failure).toBeUndefined();
  await statusWhere(client, (now) => now.state === 'connected' && now.probeCause === 'reconnect');
  expect(await status()).not.toHaveProperty('unreachable');
  expect(await status()).toMatchObject({ rangeStream: { answer: 'supported' } });
});

it('samples labels again as soon as the server is back', async () => {
  const { client, state } = await connect(LISTS);
  const events = query({ resource: 'events', labelSelector: 'team=pya' });
  state.isDown = true;
  await client.request('etcdList/probe', null);
  expect(await client.request('etcdList/checkMatches', events)).toEqual([]);
  state.isDown = false;
  await client.request('etcdList/probe', null);
  expect(await client.request('etcdList/checkMatches', events)).toHaveLength(1);
});

it('reads the metrics again on a refresh, unless the server is down', async () => {
  const { client, state, requests } = await connect(LISTS);
  expect(await client.request('etcdList/probe', null)).toMatchObject({ probeCause: 'refresh' });
  state.isDown = true;
  const before = requests.length;
  expect(await client.request('etcdList/probe', null)).toMatchObject({
    unreachable: { cause: 'probe' },
  });
  expect(requests.slice(before).filter(({ url }) => /metrics|readyz/.test(url ?? ''))).toEqual([]);
});

it('ranks a list although /metrics never ends', { timeout: 20_000 }, async () => {
  const { client, state } = await connect(LISTS);
  state.holdsMetrics = true;
  await client.request('etcdList/connectContext', { context: 'prod' });
  await listOnAnySource(client, { resource: 'events', limit: '300' });
  const cost = await client.request('etcdList/etcdCost', { listId: 'list', hasChart: false });
  expect(cost.plan?.yours?.lane).toMatchObject({ work: { keys: 300 } });
  expect(await client.request('etcdList/status', null)).toMatchObject({ probing: true });
});
