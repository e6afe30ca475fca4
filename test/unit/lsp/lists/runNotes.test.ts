/** What a run on etcd says beside its rows. */
import { expect, it } from 'vitest';
import { startDemoEtcd } from '#engine/sources/demo/demoEtcd';
import { connectTo, list, query, rowsOf, useServer } from '#test/processes/lspClient';

const server = useServer();

async function connected(root = '/registry') {
  const etcd = await startDemoEtcd();
  server.after(() => etcd.stop());
  const put = (path: string, text: string): void =>
    void etcd.store.put(Buffer.from(`${root}/pods/web/${path}`), Buffer.from(text));
  const putPod = (name: string, app = 'shop'): void => {
    const metadata = { namespace: 'web', name, labels: { app } };
    put(name, JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata }));
  };
  for (const name of ['a', 'b', 'c']) putPod(name);
  const client = await server.start();
  await connectTo(client, etcd.endpoint);
  return { client, put, putPod };
}

it('says that its storage root is empty, and offers the one that is not', async () => {
  const { client } = await connected('/kubernetes.io');
  const run = await list(client, { limit: '2' });
  expect(run.notes).toEqual([expect.stringMatching(/^Nothing is stored below \/registry/)]);
  expect(run.otherRoots).toEqual(['/kubernetes.io']);
});

it("advises a namespace once, also for the pages after the user's token", async () => {
  const { client } = await connected();
  const asked = { fieldSelector: 'metadata.namespace=web', limit: '1' };
  const given = { ...asked, continueToken: (await list(client, asked)).total.continue };
  client.events.length = 0;
  await list(client, given, { pages: 2 });
  const notices = client.events.flatMap(({ body }) => (body.kind === 'notice' ? body.text : []));
  expect(notices.filter((text) => text.endsWith('-n web'))).toHaveLength(1);
});

it('counts only the rows that it has sent, if it fails within a page', async () => {
  const { client, put } = await connected();
  put('d', '{"kind":');
  const { failure, total } = await list(client, { limit: '9' });
  expect([failure?.code, total.returned]).toEqual(['unreadable', rowsOf(client).length]);
});

it('looks for typos in the present labels after it has found nothing', async () => {
  const { client, putPod } = await connected();
  const asked = query({ labelSelector: 'app=paymnets', limit: '9' });
  const advice = async () => JSON.stringify(await client.request('etcdList/checkMatches', asked));
  expect(await advice()).not.toContain('payments');

  putPod('d', 'payments');
  await list(client, asked);
  expect(await advice()).toContain('payments');
});
