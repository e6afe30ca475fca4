/** The panel's pages of a list whose field selector names the namespace (rule N1). */
import { expect, it } from 'vitest';
import { startDemoEtcd } from '#engine/sources/demo/demoEtcd';
import { expectTruePages, nameAt } from '#test/lists/pagedRun';
import { connectTo, list, query, useServer } from '#test/processes/lspClient';

const server = useServer();
const NAMES = [0, 1, 2, 3, 4].map(nameAt);

/** The Pods' names sort after the namespace `barn`, and before `yard`. */
async function connected() {
  const etcd = await startDemoEtcd();
  server.after(() => etcd.stop());
  for (const namespace of ['barn', 'yard']) {
    for (const name of NAMES) {
      const pod = JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata: { namespace, name } });
      etcd.store.put(Buffer.from(`/registry/pods/${namespace}/${name}`), Buffer.from(pod));
    }
  }
  const client = await server.start();
  await connectTo(client, etcd.endpoint);
  return client;
}

it.each(['barn', 'yard'])('gives each Pod of %s once, and counts the rest', async (namespace) => {
  const asked = query({ fieldSelector: `metadata.namespace=${namespace}`, limit: '2' });
  expect(await expectTruePages(await connected(), asked, 9, NAMES)).toEqual(['bound', 'bound']);
});

it("advises a namespace once, also for the pages after the user's token", async () => {
  const client = await connected();
  const asked = { fieldSelector: 'metadata.namespace=yard', limit: '2' };
  const given = { ...asked, continueToken: (await list(client, asked)).total.continue };
  client.events.length = 0;
  await list(client, given, { more: { run: await list(client, given) } });
  const advice = client.events.filter(
    ({ body }) => body.kind === 'notice' && body.text.endsWith('-n yard'),
  );
  expect(advice).toHaveLength(1);
});
