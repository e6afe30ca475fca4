/** Before 3.7, etcd loads the values of a keys-only read. The user did not ask for these reads. */
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, it } from 'vitest';
import type { PublishDiagnosticsParams } from 'vscode-languageserver/node';
import { stringify } from 'yaml';
import { utf8 } from '#common/cluster/bytes';
import { connect } from '#engine/etcd/connect';
import { countStored } from '#engine/sources/usage/countStored';
import { allocatedMb, fillWithLargeObjects, fillWithMixedSizes } from '#test/etcd/etcdMemory';
import { etcdMissing, startEtcd, type RunningEtcd } from '#test/etcd/etcdServer';
import { deployment } from '#test/objects/kubeObjects';
import { connectTo, query, useServer, type Client } from '#test/processes/lspClient';
import { tempFolder } from '#test/tempFolder';
import { waitFor } from '#test/waitFor';

const server = useServer();

/** Other tests would add to the allocations of a shared etcd. */
async function ownEtcd(): Promise<RunningEtcd> {
  const etcd = await startEtcd('3.6');
  server.after(() => etcd.stop());
  return etcd;
}

async function startEditor(): Promise<{ client: Client; uri: string }> {
  const folder = tempFolder();
  const client = await server.start({ initialize: false });
  client.rpc.onRequest('client/registerCapability', () => null);
  client.rpc.onRequest('workspace/workspaceFolders', () => [{ uri: pathToFileURL(folder).href }]);
  await client.rpc.sendRequest('initialize', {
    processId: null,
    rootUri: null,
    capabilities: { workspace: { workspaceFolders: true } },
    initializationOptions: { trusted: true, byteBudgetMiB: 64, deadlineSeconds: 30 },
  });
  return { client, uri: pathToFileURL(join(folder, 'orders.yaml')).href };
}

function orders(namespace: string, app: string) {
  const made = deployment('orders', { app });
  return { ...made, metadata: { ...made.metadata, namespace } };
}

/** Edits a stored Deployment's selector. The warning about that shows that the cluster was read. */
async function openAndSave(etcd: RunningEtcd, client: Client, uri: string, namespaces: string[]) {
  await etcd.writer.bulkLoad(
    namespaces.flatMap((name) => {
      const namespace = { apiVersion: 'v1', kind: 'Namespace', metadata: { name } };
      return [
        [`/registry/namespaces/${name}`, utf8(JSON.stringify(namespace))],
        [`/registry/deployments/${name}/orders`, utf8(JSON.stringify(orders(name, 'old')))],
      ] as const;
    }),
  );
  let latest: PublishDiagnosticsParams | undefined;
  client.rpc.onNotification('textDocument/publishDiagnostics', (params: typeof latest) => {
    latest = params;
  });
  const [first, second] = namespaces.map((name) =>
    stringify(orders(name, 'new'), { aliasDuplicateObjects: false }),
  );
  const warned = (version: number) =>
    waitFor(
      () =>
        latest?.version === version &&
        latest.diagnostics.some(({ code }) => code === 'immutable-selector'),
    );
  return {
    async open() {
      const textDocument = { uri, languageId: 'yaml', version: 1, text: first };
      await client.notify('textDocument/didOpen', { textDocument });
      await warned(1);
    },
    async save() {
      const change = { textDocument: { uri, version: 2 }, contentChanges: [{ text: second }] };
      await client.notify('textDocument/didChange', change);
      await client.notify('textDocument/didSave', { textDocument: { uri } });
      await warned(2);
    },
  };
}

/** Each resource gets a new connection, which has nothing cached. `large` has large objects. */
async function expectSmallReads(etcd: RunningEtcd, resource: string, large: string): Promise<void> {
  const { client, uri } = await startEditor();
  const reader = connect({ endpoints: [etcd.endpoint] });
  server.after(() => reader.close());
  const storage = { root: '/registry', encryption: undefined };
  const counted = [resource, `${resource}/${large}`];
  const { signal } = new AbortController();
  const file = await openAndSave(etcd, client, uri, [large, 'n11']);
  const prefix = `/registry/${resource}/`;
  const place = { resource, namespace: '', text: 'version=', offset: 8 };
  const complete = async () => {
    const request = { ...place, field: 'labelSelector' } as const;
    return (await client.request('etcdList/completeSelector', request)).items.length > 0;
  };
  const typed = query({ resource, namespace: '', labelSelector: 'version=9' });
  const reads: [name: string, maxMb: number, read: () => Promise<unknown>][] = [
    ['connecting', 5, () => connectTo(client, etcd.endpoint)],
    ['the status bar', 15, () => client.request('etcdList/probe', null)],
    ['the tree', 30, () => client.request('etcdList/storedResources', null)],
    ['completing a resource', 30, () => client.request('etcdList/resources', null)],
    ['completing a namespace', 15, () => client.request('etcdList/namespaces', null)],
    ['completing a key', 50, () => client.request('etcdList/keyLevel', { prefix })],
    ['expanding a resource', 50, () => client.request('etcdList/storedNamespaces', { prefix })],
    // A sample reads 16 MiB of values, which etcd also copies into its replies.
    ['a size', 70, () => client.request('etcdList/storedSize', { prefix })],
    ['the counts of audit', 70, () => countStored(reader, storage, counted, signal)],
    ['completing a label', 70, () => waitFor(complete)],
    // This uses the sample of completion.
    ['checking a typed selector', 15, () => client.request('etcdList/checkMatches', typed)],
    ['opening a manifest', 15, () => file.open()],
    ['saving it with another namespace', 15, () => file.save()],
    ['sizing a list without a limit', 70, () => client.request('etcdList/measure', typed)],
  ];

  // Writing the last objects to disk allocates as much as they weigh, which would count for connecting.
  await etcd.writer.flush();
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
  await expectSmallReads(etcd, 'secrets', 'n10');
});

it.skipIf(etcdMissing('3.6')).each([
  ['first', 'a'],
  ['in the middle', 'n25-large'],
  ['last', 'z'],
])('makes etcd 3.6 load few of 90 MB of ConfigMaps that come %s', async (_, namespace) => {
  const etcd = await ownEtcd();
  await fillWithMixedSizes(etcd, namespace);
  await expectSmallReads(etcd, 'configmaps', namespace);
});
