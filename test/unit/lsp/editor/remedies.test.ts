import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { list, refusalOf, useServer } from '#test/processes/lspClient';
import { tempFolder } from '#test/tempFolder';

const server = useServer();

it('advises no setting of an etcd connection for a snapshot', async () => {
  const folder = tempFolder();
  const path = join(folder, 'small.db');
  const packed = readFileSync(
    join(import.meta.dirname, '../../engine/sources/snapshot/small.db.gz'),
  );
  // Only a snapshot without any known root gets the general advice.
  const moved = gunzipSync(packed).toString('latin1').replaceAll('/registry/', 'not-a-k8s:');
  writeFileSync(path, moved, 'latin1');
  const client = await server.start();
  await client.request('etcdList/connectSnapshot', { path });
  await list(client);
  const notices = client.events.flatMap(({ body }) => (body.kind === 'notice' ? body.text : []));
  const advice =
    'Nothing is stored below /registry/. Check that this is the snapshot of a Kubernetes cluster.';
  expect(notices).toEqual([advice]);
  const { failure } = await refusalOf(list(client, { resource: 'gadgets.example.com' }));
  expect(failure.sentence).toContain(advice);
});
