/**
 * The built language server connects to an etcd, lists from it and checks a query file. Needs neither Go
 * nor an etcd on the machine.
 */
import { expect, it } from 'vitest';
import { startDemoEtcd } from '#engine/sources/demo/demoEtcd';
import { seedCluster } from '#engine/sources/demo/seed/seed';
import { connectTo, list, rowsOf, startProcess } from '#test/processes/lspClient';
import { waitFor } from '#test/waitFor';

it('lists Pods, reports an invalid selector, and exits on request', async () => {
  const etcd = await startDemoEtcd();
  await seedCluster(etcd.store, { pods: 200 });
  const client = await startProcess();
  const diagnostics: { message: string }[] = [];
  client.rpc.onNotification(
    'textDocument/publishDiagnostics',
    (params: { diagnostics: { message: string }[] }) =>
      void diagnostics.push(...params.diagnostics),
  );
  expect(await connectTo(client, etcd.endpoint)).toMatchObject({ state: 'connected' });
  const { total, failure } = await list(client, { labelSelector: 'app=nginx', limit: '2' });
  expect(failure).toBeUndefined();
  expect(total.returned).toBe(2);
  expect(rowsOf(client).map(({ labels }) => new Map(labels).get('app'))).toEqual([
    'nginx',
    'nginx',
  ]);

  const text = "list pods -l 'app in ('\n";
  const textDocument = { uri: 'file:///a.etcdlist', languageId: 'etcdlist', version: 1, text };
  await client.notify('textDocument/didOpen', { textDocument });
  await waitFor(() => diagnostics.length > 0, { what: 'the diagnostic' });
  expect(diagnostics[0]?.message).toContain('unable to parse requirement');

  await client.rpc.sendRequest('shutdown');
  await client.notify('exit', undefined);
  expect(await client.exited).toBe(0);
  await etcd.stop();
});
