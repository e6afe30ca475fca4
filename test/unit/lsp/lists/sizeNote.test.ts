import { afterEach, expect, it, vi } from 'vitest';
import { startFakeCluster } from '#test/apiServer/fakeCluster';
import { listOnAnySource, useServer } from '#test/processes/lspClient';

const server = useServer();
afterEach(() => vi.unstubAllEnvs());

it('notes a few large objects on the first page and on all later ones, but not on each', async () => {
  const objects = Array.from({ length: 12 }, (_, i) => ({
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: { name: `run-${i}`, namespace: 'shop' },
    data: { log: 'x'.repeat(i % 6 === 0 ? 1_100_000 : 1) },
  }));
  vi.stubEnv('KUBECONFIG', (await startFakeCluster(objects)).kubeconfig);
  const client = await server.start();
  await client.request('etcdList/connectContext', { context: 'prod' });
  const asked = { resource: 'configmaps', namespace: 'shop', limit: '6' };
  const notices = (): string[] =>
    client.events.splice(0).flatMap(({ body }) => (body.kind === 'notice' ? body.text : []));

  const run = await listOnAnySource(client, asked);
  expect(notices()).toEqual([
    '1 of 6 objects holds 1.1 MB of 1.1 MB. The largest is run-0 (1.1 MB), mostly data.log.',
  ]);

  await listOnAnySource(client, asked, { more: { run } });
  expect(notices()).toEqual([]);

  await listOnAnySource(client, asked, { more: { run }, follow: true });
  expect(notices()).toEqual([expect.stringMatching(/^On the later pages, 1 of 6 .* run-6 /)]);
});
