/** Copies the query of a file in an editor that runs in a Pod. */
import { join } from 'node:path';
import { expect, it, vi } from 'vitest';
import { useServer } from '#test/processes/lspClient';
import { tempFolder } from '#test/tempFolder';
import { inThisThread } from '../../support/inThisThread';

// A test cannot write the folder of a Pod's service account.
vi.mock('#engine/sources/apiServer/client/podKubeconfig', () => ({ podNamespace: () => 'runner' }));

const server = useServer(inThisThread);

it.each([
  ['plain', 'runner'],
  ['east', 'shop'],
])('gives the context %s the namespace %s', async (context, namespace) => {
  const contexts = [
    { name: 'east', context: { namespace: 'shop' } },
    { name: 'plain', context: { cluster: 'c' } },
  ];
  vi.stubEnv('KUBECONFIG', join(tempFolder({ config: JSON.stringify({ contexts }) }), 'config'));

  const client = await server.start();
  const uri = 'untitled:a.etcdlist';
  const text = `kubectl get pods --context=${context}`;
  const textDocument = { uri, languageId: 'etcdlist', version: 1, text };
  await client.rpc.sendNotification('textDocument/didOpen', { textDocument });
  const { query } = (await client.request('etcdList/queries', { uri }))!.queries[0]!.request!;

  const params = { ...query, cluster: { context }, usesContextNamespace: true };
  const { kubectl } = await client.request('etcdList/commands', params);
  expect(kubectl).toBe(`kubectl get pods -n ${namespace} --context=${context}`);
});
