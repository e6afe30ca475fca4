import { afterEach, expect, it, vi } from 'vitest';
import { startFakeCluster } from '#test/apiServer/fakeCluster';
import { listOnAnySource, useServer } from '#test/processes/lspClient';

const server = useServer();
afterEach(() => vi.unstubAllEnvs());

it('marks the rows that are being deleted, and notes them on their own page', async () => {
  const mark = { deletionTimestamp: '2020-01-02T03:04:05Z', finalizers: ['a.example/guard'] };
  const objects = Array.from({ length: 6 }, (_, i) => ({
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: { name: `run-${i}`, namespace: 'shop', ...(i % 4 === 1 && mark) },
  }));
  vi.stubEnv('KUBECONFIG', (await startFakeCluster(objects)).kubeconfig);
  const client = await server.start();
  await client.request('etcdList/connectContext', { context: 'prod' });
  const asked = { resource: 'configmaps', namespace: 'shop', limit: '2' };

  const first = await listOnAnySource(client, asked);
  const rows = client.events.flatMap(({ body }) => (body.kind === 'rows' ? body.rows : []));
  expect(rows.map((row) => row.isBeingDeleted)).toEqual([undefined, true]);

  const second = await listOnAnySource(client, asked, { more: { run: first } });
  await listOnAnySource(client, asked, { more: { run: second } });
  const rest =
    'is being deleted, since 2020-01-02 03:04:05 UTC. It has the finalizer a.example/guard.';
  expect(client.events.flatMap(({ body }) => (body.kind === 'notice' ? body.text : []))).toEqual([
    `1 object (run-1) ${rest}`,
    `Further down, 1 object (run-5) ${rest}`,
  ]);
});
