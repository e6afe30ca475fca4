/** Before 3.7, etcd loads the values of a keys-only read. The user did not ask for these reads. */
import { expect, it } from 'vitest';
import { allocatedMb, fillWithLargeObjects, fillWithMixedSizes } from '../support/etcdMemory';
import { etcdMissing, startEtcd, type RunningEtcd } from '../support/etcdServer';
import { waitFor } from '../support/waitFor';
import { connectTo, query, useServer } from './client';

const server = useServer();

/** Other tests would add to the allocations of a shared etcd. */
async function ownEtcd(): Promise<RunningEtcd> {
  const etcd = await startEtcd('3.6');
  server.after(() => etcd.stop());
  return etcd;
}

/** Each resource gets a new connection, which has nothing cached. */
async function expectSmallReads(etcd: RunningEtcd, resource: string): Promise<void> {
  const client = await server.start();
  const prefix = `/registry/${resource}/`;
  const place = { resource, namespace: '', text: 'version=', offset: 8 };
  const complete = async () => {
    const request = { ...place, field: 'labelSelector' } as const;
    return (await client.request('etcdList/completeSelector', request)).items.length > 0;
  };
  const typed = query({ resource, namespace: '', labelSelector: 'version=9' });
  const reads: [name: string, maxMb: number, read: () => Promise<unknown>][] = [
    ['connecting', 15, () => connectTo(client, etcd.endpoint)],
    ['the status bar', 15, () => client.request('etcdList/probe', null)],
    ['the tree', 30, () => client.request('etcdList/storedResources', null)],
    ['completing a resource', 30, () => client.request('etcdList/resources', null)],
    ['completing a namespace', 15, () => client.request('etcdList/namespaces', null)],
    ['completing a key', 50, () => client.request('etcdList/keyLevel', { prefix })],
    ['expanding a resource', 50, () => client.request('etcdList/storedNamespaces', { prefix })],
    // A sample reads 16 MiB of values, which etcd also copies into its replies.
    ['a size', 70, () => client.request('etcdList/storedSize', { prefix })],
    ['completing a label', 70, () => waitFor(complete)],
    // This uses the sample of completion.
    ['checking a typed selector', 15, () => client.request('etcdList/checkMatches', typed)],
  ];
  for (const [name, maxMb, read] of reads) {
    const before = await allocatedMb(etcd);
    await read();
    expect.soft((await allocatedMb(etcd)) - before, `${resource}: ${name}`).toBeLessThan(maxMb);
  }
}

it.skipIf(etcdMissing('3.6'))('makes etcd 3.6 load few of 120 MB of Secrets', async () => {
  const etcd = await ownEtcd();
  const secrets = { paths: ['secrets'], type: 'v1 Secret', count: 600, bytes: 200_000 };
  await fillWithLargeObjects(etcd, secrets);
  await expectSmallReads(etcd, 'secrets');
});

it.skipIf(etcdMissing('3.6')).each([
  ['first', 'a'],
  ['in the middle', 'n25-large'],
  ['last', 'z'],
])('makes etcd 3.6 load few of 90 MB of ConfigMaps that come %s', async (_, namespace) => {
  const etcd = await ownEtcd();
  await fillWithMixedSizes(etcd, namespace);
  await expectSmallReads(etcd, 'configmaps');
});
