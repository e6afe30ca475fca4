import { expect, it, onTestFinished } from 'vitest';
import { startDemoEtcd } from '#engine/sources/demo/demoEtcd';
import { connectTo, query, startClient } from '#test/processes/lspClient';

it.each([
  ['k8s:enc:aescbc:v1:key1:\x01\x02', true],
  ['k8s\0 damaged', undefined],
])('says whether an EncryptionConfiguration would help with %j', async (value, helps) => {
  const etcd = await startDemoEtcd();
  const client = await startClient();
  onTestFinished(() => client.stop().then(() => etcd.stop()));
  etcd.store.put(Buffer.from('/registry/configmaps/a/b'), Buffer.from(value));
  await connectTo(client, etcd.endpoint);
  const list = (skipUnreadable: boolean) =>
    client.request('etcdList/list', {
      listId: String(skipUnreadable),
      query: query({ resource: 'cm', labelSelector: 'a=b', skipUnreadable }),
      follow: false,
      confirmed: true,
    });

  const failed = await list(false);
  expect(failed).toMatchObject({ resource: 'configmaps', failure: { code: 'unreadable' } });
  expect(failed.failure?.needsEncryptionConfig).toBe(helps);
  const { unreadable } = await list(true);
  expect(unreadable.map((each) => each.needsEncryptionConfig)).toEqual([helps]);
});
