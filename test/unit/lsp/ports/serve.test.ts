import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { get } from 'node:https';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { expect, it, vi } from 'vitest';
import { CancellationTokenSource } from 'vscode-jsonrpc/node';
import { takeHandle } from '#protocol/messages/handle';
import { HistoryEntry } from '#protocol/model';
import { fits } from '#protocol/messages/schema';
import type { ClientRun, ServeStarted } from '#protocol/messages/serve';
import { startDemoEtcd } from '#engine/sources/demo/demoEtcd';
import { damagedShop } from '#test/backups/shopSnapshot';
import { connectTo, refusalOf, useServer, type Client } from '#test/processes/lspClient';
import { tempFolder } from '#test/tempFolder';
import { waitFor } from '#test/waitFor';

const server = useServer();

interface Kubeconfig {
  clusters: [{ cluster: Record<'server' | 'certificate-authority-data', string> }];
  users: [{ user: { token: string } }];
}

async function connected<C extends Client>(client: C): Promise<C> {
  const etcd = await startDemoEtcd();
  server.after(() => etcd.stop());
  const put = (kind: string, name: string, rest = {}): void => {
    const object = { apiVersion: 'v1', kind, metadata: { namespace: 'a', name }, ...rest };
    const key = `/registry/${kind.toLowerCase()}s/a/${name}`;
    etcd.store.put(Buffer.from(key), Buffer.from(JSON.stringify(object)));
  };
  for (const name of ['one', 'two', 'three']) put('Pod', name);
  put('Secret', 'login', { data: { password: btoa('hunter2') } });
  await connectTo(client, etcd.endpoint);
  return client;
}

async function serve(client: Client, showSecrets = false) {
  const status = await client.request('etcdList/status', null);
  const handle = takeHandle(status);
  const stop = new CancellationTokenSource();
  const params = { serveId: String(showSecrets), showSecrets, handle };
  const ended = refusalOf(client.request('etcdList/serve', params, stop.token));
  const started = await new Promise<ServeStarted>((resolve) => {
    client.rpc.onNotification('etcdList/serveStarted', resolve);
  });
  const file = started.variables['KUBECONFIG']!;
  const { clusters, users } = JSON.parse(readFileSync(file, 'utf8')) as Kubeconfig;
  const { server: url, 'certificate-authority-data': ca } = clusters[0].cluster;
  const headers = { authorization: `Bearer ${users[0].user.token}`, 'user-agent': 'k9s/v1 (a)' };
  const request = (path: string): Promise<IncomingMessage> =>
    new Promise<IncomingMessage>((resolve, reject) => {
      get(url + path, { ca: atob(ca), headers, agent: false }, resolve).on('error', reject);
    });
  const read = (path: string): Promise<string> => request(path).then(text);
  return { ...started, file, ended, stop, request, read };
}

it('reports the pages of alike lists as one row, and ends with the connection', async () => {
  const client = await connected(await server.start());
  const runs: ClientRun[] = [];
  client.rpc.onNotification('etcdList/clientLists', (all: ClientRun[]) => void runs.push(...all));
  const { read, file, ended, greeting } = await serve(client);
  expect(greeting.at(-1)).toContain('No watch cache');
  const path = '/api/v1/namespaces/a/pods?limit=2';
  const first = JSON.parse(await read(path)) as { metadata: { continue: string } };
  await waitFor(() => runs[0], { what: 'the first page' });
  await read(`${path}&continue=${first.metadata.continue}`);
  const { id, entry } = await waitFor(() => runs[1], { what: 'the second page' });
  expect(id).toBe(runs[0]?.id);
  expect(fits(HistoryEntry, entry)).toBe(true);
  expect(entry).toMatchObject({
    sentBy: 'k9s',
    query: { resource: 'pods', namespace: 'a', limit: '2', continueToken: '' },
    total: { requests: 2, returned: 3, continue: '' },
  });
  expect(runs.map(({ joined }) => joined.unfinished)).toEqual([1, 0]);
  await read('/api/v1/namespaces/b/pods?limit=2&continue=invalid');
  expect(await waitFor(() => runs[2], { what: 'the second list' })).toMatchObject({
    id,
    joined: { lists: 2, failed: 1, selection: { namespace: '*' }, cost: { returned: 3 } },
    failureCode: expect.any(String) as string,
    entry: { query: { namespace: 'b' } },
  });
  await client.request('etcdList/disconnect', null);
  expect((await ended).failure.sentence).toBe('The connection was closed.');
  expect(existsSync(file)).toBe(false);
});

it('gives each terminal its own server and its own choice about Secrets', async () => {
  const client = await connected(await server.start());
  const [hiding, showing] = [await serve(client), await serve(client, true)];
  expect(await hiding.read('/api/v1/secrets')).toContain('open another kubectl terminal');
  hiding.stop.cancel();
  expect((await hiding.ended).failure.code).toBe('cancelled');
  expect(existsSync(hiding.file)).toBe(false);
  expect(await showing.read('/api/v1/secrets')).toContain(btoa('hunter2'));
});

it('clears the variables that would send Helm to another cluster', async () => {
  vi.stubEnv('HELM_KUBECONTEXT', 'prod');
  server.after(() => vi.unstubAllEnvs());
  const { variables } = await serve(await connected(await server.start()));
  expect(variables['HELM_KUBECONTEXT']).toBeNull();
});

it('refuses an untrusted workspace, and a choice made for another connection', async () => {
  const params = {
    serveId: 's',
    showSecrets: true,
    handle: { number: 0, name: 'old', source: null },
  };
  const refusal = async (client: Client): Promise<string> =>
    (await refusalOf(client.request('etcdList/serve', params))).failure.sentence;
  const untrusted = await server.start({ trusted: false });
  const handle = takeHandle(await untrusted.request('etcdList/connectDemo', { pods: 1 }));
  await expect(untrusted.request('etcdList/serve', { ...params, handle })).rejects.toThrow(
    /^Trust .* kubectl/,
  );
  expect(await refusal(await connected(await server.start()))).toContain('connection changed');
});

it('warns the terminal and kubectl of a damaged snapshot, and says how old it is', async () => {
  const folder = tempFolder();
  const path = join(folder, 'torn.db');
  writeFileSync(path, damagedShop());
  const client = await server.start();
  await client.request('etcdList/connectSnapshot', { path, skipsDamage: true });
  const { request, greeting, stop, ended } = await serve(client);
  const damage = /snapshot torn\.db is damaged: .* Lost revisions: \d/;
  expect(greeting.join('\n')).toMatch(damage);
  expect(greeting.join('\n')).toMatch(/newest write is from 2026-12-30 .* Ages and durations/);
  const reply = await request('/api/v1/serviceaccounts');
  expect(reply.headers.warning).toMatch(damage);
  expect(JSON.parse(await text(reply))).toHaveProperty('items', []);
  stop.cancel();
  await ended;
});
