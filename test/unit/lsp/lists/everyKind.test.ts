/** The language server's part in a list of every kind on a context. */
import { expect, it, onTestFinished, vi } from 'vitest';
import { kindsIn } from '#protocol/costs/served';
import type { ListQuery } from '#protocol/model';
import { deployment, object, startFakeCluster } from '#test/apiServer/fakeCluster';
import { listOnAnySource, query, rowsOf, useServer } from '#test/processes/lspClient';

const server = useServer();
const resource = '/registry/';

async function connect(refused = ['secrets']) {
  const objects = [object('v1 ConfigMap', 'env'), deployment('web', { app: 'web' })];
  const { kubeconfig, requests } = await startFakeCluster(
    objects,
    Object.fromEntries(refused.map((name) => [name, 403])),
  );
  vi.stubEnv('KUBECONFIG', kubeconfig);
  onTestFinished(() => void vi.unstubAllEnvs());
  const client = await server.start();
  await client.request('etcdList/connectContext', { context: 'prod', name: 'prod' });
  return { client, requests };
}

it('offers the list for `all`, and marks only what a context refuses', async () => {
  const { client } = await connect();
  const check = (over: Partial<ListQuery>) => client.request('etcdList/check', query(over));
  const wrongFields = async (over: Partial<ListQuery>) =>
    (await check(over)).problems.map(({ field }) => field);

  expect((await check({ resource: 'all' })).problems).toMatchObject([
    {
      fixes: [{ title: 'List all kinds, including Secrets', text: 'all kinds', runs: true }],
    },
  ]);
  expect(await check({ resource: ` ${resource}`, namespace: 'shop', limit: '' })).toMatchObject({
    problems: [],
    unlimited: false,
  });
  expect(await wrongFields({ resourceVersion: '7' })).toEqual([]);
  expect(await wrongFields({ resource, limit: 'x' })).toEqual(['limit']);
  expect(await wrongFields({ resource, resourceVersion: '7' })).toEqual(['resourceVersion']);
  expect(await wrongFields({ resource: '/registry/pods/', resourceVersion: '7' })).toEqual([
    'resource',
  ]);
});

it('offers the other kinds after the everyday ones are refused, and then lists them', async () => {
  const { client } = await connect(['pods', 'services', 'configmaps', 'deployments']);
  const list = { resource, namespace: 'shop' };
  const { failure } = await listOnAnySource(client, list);
  expect(failure).toMatchObject({ status: 403, hasUntriedKinds: true });
  expect(failure?.sentence).toContain('press "Try all kinds"');

  const { total } = await listOnAnySource(client, list, { triesEveryKind: true });
  expect(kindsIn(total)?.gaps).toMatchObject([{ why: 'forbidden', kinds: { length: 4 } }]);
});

it('has no plan, and sends no request for one', async () => {
  const { client, requests } = await connect();
  const { listId } = await listOnAnySource(client, { resource });
  const lists = () => requests.filter(({ url }) => url?.includes('/configmaps')).length;
  const before = lists();
  expect(await client.request('etcdList/etcdCost', { listId })).toEqual({ lists: [] });
  expect(lists()).toBe(before);
});

it('sends rows with their kind and group, the gaps, and a command', async () => {
  const { client, requests } = await connect();
  const { total } = await listOnAnySource(client, { resource }, { cells: true });

  expect(rowsOf(client)).toMatchObject([
    { name: 'env', cells: ['ConfigMap'], leadsToPods: false },
    { name: 'web', cells: ['Deployment.apps'], leadsToPods: true },
  ]);
  expect(kindsIn(total)?.gaps).toMatchObject([{ why: 'forbidden', kinds: ['secrets'] }]);
  const sent = requests.find(({ url }) => url?.includes('/configmaps'));
  expect(sent?.headers.accept).toContain('PartialObjectMetadataList');

  const commands = await client.request('etcdList/commands', query({ resource }));
  expect(commands.etcdList).toContain('etcd-list get /registry/');
});
