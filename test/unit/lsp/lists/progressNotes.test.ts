import { expect, it } from 'vitest';
import { list, useServer } from '#test/processes/lspClient';

const server = useServer();

it('marks the note about reading a definition as progress', async () => {
  const client = await server.start();
  await client.request('etcdList/connectDemo', { pods: 10 });
  await list(client, { resource: 'widgets.example.com' }, { cells: true });
  expect(client.events.map(({ body }) => body)).toContainEqual({
    kind: 'notice',
    text: "reading the resource's CRD",
    isProgress: true,
  });
});
