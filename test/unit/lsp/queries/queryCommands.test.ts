/** Copies the query of a file, as the extension does. */
import { writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { beforeEach, expect, it, vi } from 'vitest';
import { copyText, type CopyForm } from '#client/queries/copies';
import { shellWord } from '#common/shell/shellWord';
import { sourceFlags } from '#lsp/connections/accessFlags';
import { takeHandle } from '#protocol/messages/handle';
import { useServer, type Client } from '#test/processes/lspClient';
import { tempFolder } from '#test/tempFolder';
import { inThisThread } from '../../support/inThisThread';

const server = useServer(inThisThread);
let kubeconfig = '';

beforeEach(() => {
  const folder = tempFolder();
  kubeconfig = join(folder, 'config');
  const contexts = [
    { name: 'east', context: { namespace: 'shop' } },
    { name: 'plain', context: { cluster: 'c' } },
  ];
  writeFileSync(kubeconfig, JSON.stringify({ contexts }));
  vi.stubEnv('KUBECONFIG', kubeconfig);
  return () => {
    vi.unstubAllEnvs();
  };
});

async function copy(text: string, form: CopyForm = 'kubectl', started?: Client): Promise<string> {
  const client = started ?? (await server.start());
  const uri = 'untitled:a.etcdlist';
  const textDocument = { uri, languageId: 'etcdlist', version: 1, text };
  await client.rpc.sendNotification('textDocument/didOpen', { textDocument });
  const request = (await client.request('etcdList/queries', { uri }))!.queries[0]!.request!;
  const handle = takeHandle(await client.request('etcdList/status', null));
  return copyText(client, request.query, request, form, handle);
}

it.each([
  ['pods --context=east', 'pods -n shop --context=east'],
  ['pods --context=plain', 'pods -n default --context=plain'],
  ['pods', 'pods -n default'],
])("gives %s its context's namespace", async (query, copied) => {
  expect(await copy(`kubectl get ${query}`)).toBe(`kubectl get ${copied}`);
});

it.each([
  'pods -n web --context=east',
  'pods -A --context=east',
  'nodes --context=east',
  "pods --context='a; b'",
  'pods web-1 --context=other',
  'pods --kubeconfig=other --context=east',
])('adds no namespace to %s', async (query) => {
  expect(await copy(`kubectl get ${query}`)).toBe(`kubectl get ${query}`);
});

it('adds no namespace without trust, or from a broken kubeconfig', async () => {
  const text = 'kubectl get pods --context=east';
  expect(await copy(text, 'kubectl', await server.start({ trusted: false }))).toBe(text);
  writeFileSync(kubeconfig, '{');
  expect(await copy(text)).toBe(text);
});

it.each(['kubectlRaw', 'apiPath'] as const)(
  'asks for an unknown namespace for %s',
  async (form) => {
    expect(await copy('kubectl get pods --context=east', form)).toContain('/namespaces/shop/pods');
    expect(await copy('kubectl get nodes --context=other', form)).toContain('/v1/nodes');
    await expect(copy('kubectl get pods --context=other', form)).rejects.toThrow('Add -n or -A');
  },
);

it('runs kubectl on a backup through serve, unless the query names a context', async () => {
  const client = await server.start();
  const path = resolve('samples/shop.db');
  await client.request('etcdList/connectSnapshot', { path, root: '/other' });
  expect(await copy('list pods -A --skip-unreadable', 'kubectl', client)).toContain(
    `etcd-list serve --skip-unreadable --root=/other --snapshot=${shellWord(path)} -- kubectl get pods -A`,
  );
  await client.rpc.sendNotification('textDocument/didClose', {
    textDocument: { uri: 'untitled:a.etcdlist' },
  });
  const named = 'kubectl get pods -A --context=east';
  expect(await copy(named, 'kubectl', client)).toBe(named);
});

it("gives a command on a backup the backup's EncryptionConfiguration", () => {
  expect(sourceFlags({ snapshot: 'a.db', encryptionConfig: 'keys.yaml' })).toEqual([
    '--encryption-config=keys.yaml',
    '--snapshot=a.db',
  ]);
});
