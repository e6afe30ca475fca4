import { expect, it } from 'vitest';
import { startDemoEtcd } from '#engine/sources/demo/demoEtcd';
import { seedCluster } from '#engine/sources/demo/seed/seed';
import type { ListEvent } from '#protocol/model';
import { connectTo, list, refusalOf, rowsOf, useServer } from '#test/processes/lspClient';
import { waitFor } from '#test/waitFor';

const server = useServer();

/** Connects to an etcd with 3,000 Pods that stops answering reads once `stall` is called. */
async function connected() {
  const state = { stalled: false };
  const etcd = await startDemoEtcd({
    onCall: (method) =>
      state.stalled && method.includes('Range') ? new Promise<void>(() => undefined) : undefined,
  });
  server.after(() => etcd.stop());
  await seedCluster(etcd.store, { pods: 3000 });
  const client = await server.start({ progress: true });
  await connectTo(client, etcd.endpoint);
  const stall = () => {
    state.stalled = true;
    const before = etcd.calls.length;
    return () => waitFor(() => etcd.calls[before]);
  };
  return { client, stall };
}

it('stops a list that waits for acknowledgements when its progress is cancelled', async () => {
  const { client } = await connected();
  const tokens: unknown[] = [];
  client.rpc.onRequest('window/workDoneProgress/create', ({ token }: { token: unknown }) => {
    tokens.push(token);
    return null;
  });
  let batches = 0;
  client.rpc.onNotification('etcdList/listEvents', (batch: ListEvent[]) => {
    batches += 1;
    client.events.push(...batch);
  });
  const running = list(client, { limit: '500' }, { follow: true, acknowledged: true });
  // The client acknowledges nothing, and the server sends at most four batches ahead.
  await expect.poll(() => batches).toBe(4);
  await waitFor(() =>
    client.progress.some((value) => (value as { kind: string }).kind === 'begin'),
  );
  await client.notify('window/workDoneProgress/cancel', { token: tokens[0] });
  const done = await running;
  expect(done.failure).toMatchObject({ code: 'cancelled', sentence: 'Stopped.' });
  expect(done.total.returned).toBe(rowsOf(client).length);
  expect(done.total.returned).toBeLessThan(3000);
});

it('stops a stalled recovery when its progress is cancelled', async () => {
  const { client, stall } = await connected();
  const tokens: unknown[] = [];
  client.rpc.onRequest('window/workDoneProgress/create', ({ token }: { token: unknown }) => {
    tokens.push(token);
    return null;
  });
  const next = stall();
  const params = { subject: { namespace: 'web' }, confirmed: false, showSecrets: false };
  const answer = refusalOf(client.request('etcdList/recover', params));
  const call = await next();
  await expect.poll(() => JSON.stringify(client.progress)).toContain('Reading the history');
  await client.notify('window/workDoneProgress/cancel', { token: tokens.at(-1) });
  await expect.poll(() => call.cancelled).toBeTruthy();
  expect((await answer).failure.code).toBe('cancelled');
});
