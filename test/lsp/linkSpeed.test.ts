/** Only lower bounds, which the link guarantees on any machine. */
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { startDemoEtcd } from '#engine/sources/demo/demoEtcd';
import { seedCluster } from '#engine/sources/demo/seed/seed';
import type { ListEvent } from '#protocol/model';
import { startSlowLink } from '#test/network/slowLink';
import { connectTo, list, useServer } from '#test/processes/lspClient';

const LINK = { roundTripMs: 20, megabits: 50 };
const BYTES_PER_MS = (LINK.megabits * 1000) / 8;
const DRAW_MS = 300;

const server = useServer();

it.each([
  ['pages', 'list'],
  ['stream', 'listStream'],
] as const)(
  'never reports %s faster than the link, if the panel is slow',
  async (readMode, kind) => {
    const etcd = await startDemoEtcd();
    server.after(() => etcd.stop());
    await seedCluster(etcd.store, { pods: 5000 });
    const link = await startSlowLink(etcd.endpoint, LINK);
    server.after(() => link.close());
    const client = await server.start();
    await connectTo(client, link.endpoint);
    let drawn = Promise.resolve();
    client.rpc.onNotification('etcdList/listEvents', (batch: ListEvent[]) => {
      client.events.push(...batch);
      const { listId, seq } = batch.at(-1)!;
      drawn = drawn.then(async () => {
        if (batch.some(({ body }) => body.kind === 'rows')) await sleep(DRAW_MS);
        await client.notify('etcdList/taken', { listId, seq });
      });
    });

    const { total } = await list(client, { readMode }, { confirmed: true, acknowledged: true });
    await drawn;

    const requests = client.events.flatMap(({ body }) =>
      body.kind === 'request' && body.done ? [body.request] : [],
    );
    expect(requests).toMatchObject([{ operation: kind, keys: 5000 }]);
    const { bytes, durationMs } = requests[0]!;
    expect(durationMs).toBeGreaterThan(bytes / BYTES_PER_MS);
    expect(total.durationMs).toBeGreaterThanOrEqual(durationMs);
  },
);
