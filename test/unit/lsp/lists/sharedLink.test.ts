import { expect, it } from 'vitest';
import { startDemoEtcd } from '#engine/sources/demo/demoEtcd';
import { seedCluster } from '#engine/sources/demo/seed/seed';
import { connectTo, query, useServer } from '#test/processes/lspClient';

const server = useServer();

it("marks a list's requests only while completion reads labels", async () => {
  const held: (() => void)[] = [];
  const state = { holds: false };
  const etcd = await startDemoEtcd({
    onCall: (method) =>
      state.holds && method.includes('Range')
        ? new Promise<void>((release) => held.push(release))
        : undefined,
  });
  server.after(() => etcd.stop());
  await seedCluster(etcd.store, { pods: 20 });
  const client = await server.start();
  await connectTo(client, etcd.endpoint);
  async function isShared(): Promise<boolean> {
    const params = { listId: 'a', query: query(), follow: false, confirmed: true, cells: true };
    await client.request('etcdList/list', params);
    const events = client.events.splice(0);
    return events.every(({ body }) => body.kind !== 'request' || body.details?.sharedLink);
  }
  expect(await isShared()).toBe(false);

  state.holds = true;
  const checked = client.request('etcdList/checkMatches', query({ labelSelector: 'app=web' }));
  await expect.poll(() => held.length).toBeGreaterThan(0);
  state.holds = false;
  expect(await isShared()).toBe(true);

  for (const release of held) release();
  await checked;
  await expect.poll(isShared).toBe(false);
});
