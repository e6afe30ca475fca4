/** What a run on etcd says beside its rows. */
import { expect, it } from 'vitest';
import { startDemoEtcd } from '#engine/sources/demo/demoEtcd';
import { connectTo, list, useServer } from '#test/processes/lspClient';

const server = useServer();

async function connected(root: string) {
  const etcd = await startDemoEtcd();
  server.after(() => etcd.stop());
  const put = (path: string, object: object): void =>
    void etcd.store.put(Buffer.from(`${root}/${path}`), Buffer.from(JSON.stringify(object)));
  put('namespaces/default', { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'default' } });
  for (const name of ['a', 'b', 'c']) {
    put(`pods/web/${name}`, {
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { namespace: 'web', name },
    });
  }
  const client = await server.start();
  await connectTo(client, etcd.endpoint);
  return client;
}

it('says that its storage root is empty, and offers the one that is not', async () => {
  const run = await list(await connected('/kubernetes.io'), { limit: '2' });
  expect(run.notes).toEqual([expect.stringMatching(/^Nothing is stored below \/registry/)]);
  expect(run.otherRoots).toEqual(['/kubernetes.io']);
});

it('advises a namespace on its first page only', async () => {
  const client = await connected('/registry');
  const asked = { fieldSelector: 'metadata.namespace=web', limit: '2' };
  await list(client, asked, { more: { run: await list(client, asked) } });
  const notices = client.events.flatMap(({ body }) => (body.kind === 'notice' ? body.text : []));
  expect(notices).toEqual([expect.stringMatching(/-n web$/)]);
});
