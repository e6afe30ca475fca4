import { CancellationTokenSource } from 'vscode-jsonrpc/node';
import { expect, it, onTestFinished, vi } from 'vitest';
import { Turns } from '#common/time/turns';
import { startDemoEtcd } from '#engine/sources/demo/demoEtcd';
import { connectTo, list, query, refusalOf, rowsOf, useServer } from '#test/processes/lspClient';
import { waitFor } from '#test/waitFor';

const server = useServer();

/** Connects to an etcd that stops answering reads once `stall` is called. */
async function connected() {
  const state = { stalled: false };
  const etcd = await startDemoEtcd({
    onCall: (method) =>
      state.stalled && method.includes('Range') ? new Promise<void>(() => undefined) : undefined,
  });
  server.after(() => etcd.stop());
  const client = await server.start();
  await connectTo(client, etcd.endpoint);
  const stall = () => {
    state.stalled = true;
    const before = etcd.calls.length;
    return () =>
      waitFor(() => etcd.calls.slice(before).find(({ method }) => method.includes('Range')));
  };
  return { client, stall };
}

it('counts only the rows that it has sent, if Stop comes within a page', async () => {
  const etcd = await startDemoEtcd();
  server.after(() => etcd.stop());
  for (let i = 1000; i < 1200; i++) {
    const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { namespace: 'web', name: `a-${i}` } };
    etcd.store.put(Buffer.from(`/registry/pods/web/a-${i}`), Buffer.from(JSON.stringify(pod)));
  }
  const client = await server.start();
  await connectTo(client, etcd.endpoint);

  // Stop arrives when the list first pauses among the page's keys. The later answer shows that it has.
  const stop = new CancellationTokenSource();
  vi.spyOn(Turns.prototype, 'due').mockReturnValueOnce(true);
  vi.spyOn(Turns.prototype, 'give').mockImplementationOnce(async () => {
    stop.cancel();
    await client.request('etcdList/check', query());
  });
  onTestFinished(() => void vi.restoreAllMocks());
  const { total, failure } = await list(
    client,
    { limit: '200', readMode: 'pages' },
    {},
    stop.token,
  );
  expect(total.evaluated).toBeGreaterThan(rowsOf(client).length);
  expect([failure?.code, total.returned]).toEqual(['cancelled', rowsOf(client).length]);
});

it('cancels the etcd call when a stalled measure is cancelled', async () => {
  const { client, stall } = await connected();
  const next = stall();
  const source = new CancellationTokenSource();
  const answer = refusalOf(client.request('etcdList/measure', query(), source.token));
  const call = await next();
  expect(call.cancelled).toBe(false);
  source.cancel();
  await expect.poll(() => call.cancelled).toBeTruthy();
  expect((await answer).failure.code).toBe('cancelled');
});

it.each([
  ['measure', (client) => client.request('etcdList/measure', query())],
  // The list reads the custom resource definition first.
  ['list', (client) => list(client, { resource: 'widgets.example.com' })],
  [
    'read of an object',
    (client) =>
      client.request('etcdList/openObject', {
        key: '2f',
        revision: '',
        resource: '',
        reveal: false,
      }),
  ],
] as const satisfies readonly (readonly [
  string,
  (client: Awaited<ReturnType<typeof connected>>['client']) => Promise<unknown>,
])[])('reports a closed connection for a stalled %s', async (_, ask) => {
  const { client, stall } = await connected();
  const next = stall();
  const answer = refusalOf(ask(client));
  const call = await next();
  await client.request('etcdList/disconnect', null);
  await expect.poll(() => call.cancelled).toBeTruthy();
  expect((await answer).failure).toEqual({
    code: 'notConnected',
    sentence: 'The connection was closed.',
  });
});
