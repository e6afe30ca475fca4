/** When the editor asks again for what an API server has refused. */
import { readFileSync, writeFileSync } from 'node:fs';
import { text } from 'node:stream/consumers';
import { expect, it } from 'vitest';
import { StatusError } from '#engine/sources/apiServer/client/errors';
import type { GetOptions } from '#engine/sources/apiServer/client/kubectl';
import { Refusals } from '#engine/sources/apiServer/refusals';
import { startFakeCluster } from '#test/apiServer/fakeCluster';
import { listOnAnySource, useServer } from '#test/processes/lspClient';

const server = useServer();

const ALL = '/api/v1/pods';
const SHOP = '/api/v1/namespaces/shop/pods';
const BANK = '/api/v1/namespaces/bank/pods';

type Reply = [path: string, status: number, upstream?: string, options?: GetOptions];

/** Whether an automatic read is sent after the user's own reads got these replies. */
async function isSentAfter(path: string, ...replies: Reply[]): Promise<boolean> {
  const refusals = new Refusals();
  const read = ([url, status, upstream = '', options]: Reply, isAutomatic: boolean) => {
    const get = async function* () {
      if (status === 200) yield await Promise.resolve('sent');
      else throw new StatusError('no', { status, upstream, reason: '', continueToken: '' });
    };
    return text(refusals.track(get, isAutomatic)(url, options)).catch(() => 'failed');
  };
  for (const reply of replies) await read(reply, false);
  return (await read([path, 200], true)) === 'sent';
}

it('remembers a 403 for one resource in one namespace', async () => {
  expect(await isSentAfter(`${SHOP}?limit=5`, [`${SHOP}?limit=1`, 403])).toBe(false);
  expect(await isSentAfter(SHOP, [BANK, 403], [ALL, 403])).toBe(true);
});

it('remembers no server error, missing login or refused watch', async () => {
  expect(await isSentAfter(SHOP, [SHOP, 500])).toBe(true);
  expect(await isSentAfter(SHOP, [SHOP, 403, 'User "system:anonymous" cannot'])).toBe(true);
  expect(await isSentAfter(SHOP, [SHOP, 403, '', { onStream: () => undefined }])).toBe(true);
});

it('forgets a 403 only after a read that proves the permission', async () => {
  expect(await isSentAfter(SHOP, [SHOP, 403], [SHOP, 200])).toBe(true);
  expect(await isSentAfter(SHOP, [SHOP, 403], [ALL, 200])).toBe(true);
  expect(await isSentAfter(ALL, [ALL, 403], [SHOP, 200])).toBe(false);
  expect(await isSentAfter(SHOP, [SHOP, 403], [`${SHOP}/web`, 200])).toBe(false);
});

it.each([
  [500, 2],
  [403, 1],
  [404, 1],
])('if /metrics answers %i, connecting and the side bar read it %i times', async (code, reads) => {
  const { kubeconfig, requests } = await startFakeCluster([], {}, ({ pathname }) =>
    pathname === '/metrics' ? [code, { kind: 'Status', code }] : undefined,
  );
  const client = await server.start();
  await client.request('etcdList/connectContext', { context: 'prod', kubeconfig });
  await expect
    .poll(() => client.request('etcdList/status', null))
    .toMatchObject({ probing: false });
  await client.request('etcdList/storedResources', null);
  expect(requests.filter(({ url }) => url === '/metrics')).toHaveLength(reads);
});

it("reads the discovery once for the panel's resource box", async () => {
  const flow = { apiVersion: 'example.com/v1', kind: 'Flow', metadata: { name: 'a' } };
  const { kubeconfig, requests } = await startFakeCluster([flow]);
  const client = await server.start();
  await client.request('etcdList/connectContext', { context: 'prod', kubeconfig });
  const resources = await client.request('etcdList/resources', null);
  expect(resources.map(({ name }) => name)).toContain('flows.example.com');
  expect(requests.filter(({ url }) => url === '/apis')).toHaveLength(1);
});

it.each([
  ['asks again after a login with new credentials', { as: 'admin' }, 2],
  ['does not ask again after a login with the same credentials', {}, 1],
])('%s', async (_, user, requests) => {
  const { kubeconfig, lists } = await startFakeCluster([], { namespaces: 403, pods: 401 });
  const client = await server.start();
  await client.request('etcdList/connectContext', { context: 'prod', kubeconfig });
  await client.request('etcdList/namespaces', null);
  const config = JSON.parse(readFileSync(kubeconfig, 'utf8')) as object;
  writeFileSync(kubeconfig, JSON.stringify({ ...config, users: [{ name: 'u', user }] }));
  await listOnAnySource(client);
  await client.request('etcdList/namespaces', null);
  expect(lists.filter((each) => each === '/namespaces')).toHaveLength(requests);
});
