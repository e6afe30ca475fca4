import { expect, it } from 'vitest';
import { utf8Lossy } from '#common/cluster/bytes';
import type { ListNotice } from '#engine/lists/notices';
import { plainRequest, withName, type ListRequest } from '#engine/lists/request';
import { runList } from '#engine/lists/run';
import { startSavedDemo } from '#test/backups/savedDemo';
import { openEtcd } from '#test/lists/followedList';
import { object } from '#test/objects/kubeObjects';

const configMap = (name: string, namespace: string): string =>
  JSON.stringify(object('v1 ConfigMap', name, undefined, { namespace }));
const ENCRYPTED = 'k8s:enc:aescbc:v1:one:0123';

async function list(query: Partial<ListRequest>, stored: Record<string, string> = {}) {
  const { endpoint, put } = await startSavedDemo();
  for (const [path, value] of Object.entries(stored)) put(`/registry/${path}`, value);
  const source = await openEtcd({ endpoints: [endpoint] });
  const keys: string[] = [];
  const notices: ListNotice[] = [];
  const { signal } = new AbortController();
  const options = { signal, notice: (notice: ListNotice) => void notices.push(notice) };
  const prepared = await source.prepare(
    { ...plainRequest('configmaps', '', 0n), ...query },
    options,
  );
  const { error } = await runList(
    prepared,
    {
      ...options,
      rows: (items) => {
        keys.push(...items.map(({ key }) => utf8Lossy(key).replace('/registry/', '')));
        return Promise.resolve();
      },
      request: () => undefined,
      page: () => Promise.resolve(),
    },
    { ...(await source.open(prepared, options)), signal },
  );
  return { keys, notices, error };
}

it.each<[Partial<ListRequest>, string]>([
  [{ resource: '' }, 'noResource'],
  [{ resource: '//' }, 'emptyPrefix'],
  [{ name: '..', namespace: 'shop' }, 'invalidName'],
  [{ name: 'a' }, 'noNamespace'],
])('refuses %j', async (query, kind) => {
  await expect(list(query)).rejects.toMatchObject({ fault: { kind } });
});

it("refuses invalid options with the API server's text", async () => {
  await expect(list({ resourceVersionMatch: 'Exact' })).rejects.toThrow(
    'resourceVersionMatch is forbidden unless resourceVersion is provided',
  );
});

it('gets one object by its name, whatever the field selector of its list', async () => {
  const request = { ...plainRequest('configmaps', 'shop', 5n), fieldSelector: 'metadata.name=b' };
  const stored = { 'configmaps/shop/a': configMap('a', 'shop') };
  expect((await list(withName(request, 'a'), stored)).keys).toEqual(['configmaps/shop/a']);
});

it('names no namespace for a missing object of a resource without namespaces', async () => {
  const { error } = await list({ resource: 'nodes', namespace: 'shop', name: 'a' });
  expect(error).toMatchObject({ message: 'nodes "a" not found', namespace: '' });
});

const mixed = {
  'configmaps/other/a': configMap('a', 'other'),
  'configmaps/shop/a': configMap('a', 'shop'),
  'secrets/other/locked': ENCRYPTED,
  'secrets/shop/locked': ENCRYPTED,
  'shop/plain': 'text',
};

it("finds an encrypted value's namespace in its key", async () => {
  const { keys } = await list({ resource: '/registry/', namespace: 'shop' }, mixed);
  expect(keys).toEqual(['configmaps/shop/a', 'secrets/shop/locked']);
});

it('matches no labels against values that are not objects, and counts those', async () => {
  const query = { resource: '/registry/', namespace: 'shop', labelSelector: '!app' };
  const { keys, notices } = await list(query, mixed);
  expect(keys).toEqual(['configmaps/shop/a']);
  expect(notices).toContainEqual({ kind: 'nonObjects', values: 2, encoded: 1 });
});
