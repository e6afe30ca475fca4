import { CancellationTokenSource } from 'vscode-jsonrpc/node';
import { expect, it } from 'vitest';
import { startDemoEtcd, type DemoEtcdOptions } from '#engine/sources/demo/demoEtcd';
import type { WatchCacheInfo } from '#protocol/connections/watchCache';
import { startRecordingProxy, type RecordingProxy } from '#test/etcd/recordingProxy';
import {
  connectTo,
  list,
  query,
  refusalOf,
  rowsOf,
  useServer,
  type Client,
  type StartOptions,
} from '#test/processes/lspClient';
import { notCountedText } from '#protocol/costs/listCost';
import { rowsCostText } from '#protocol/wording/costText';
import { waitFor } from '#test/waitFor';

const server = useServer();

const pod = (name: string, namespace = 'web'): readonly [Buffer, Buffer] => {
  const object = { apiVersion: 'v1', kind: 'Pod', metadata: { namespace, name } };
  return [Buffer.from(`/registry/pods/${namespace}/${name}`), Buffer.from(JSON.stringify(object))];
};

/** Starts with fifty Pods. `latest` returns the caches in the last notification. */
async function started(options: StartOptions = {}, onCall?: DemoEtcdOptions['onCall']) {
  const etcd = await startDemoEtcd({ ...(onCall && { onCall }) });
  server.after(() => etcd.stop());
  for (let i = 0; i < 50; i++) etcd.store.put(...pod(`p-${i}`, i % 2 === 0 ? 'web' : 'api'));
  const proxy = await startRecordingProxy(etcd.endpoint);
  server.after(() => proxy.close());
  const client = await server.start(options);
  const notifications: (readonly WatchCacheInfo[])[] = [];
  client.rpc.onNotification('etcdList/watchCaches', (caches: WatchCacheInfo[]) => {
    notifications.push(caches);
  });
  await connectTo(client, proxy.endpoint);
  return { etcd, proxy, client, latest: () => notifications.at(-1) };
}

const cached = { serveFrom: 'watchCache' } as const;
const confirmed = { confirmed: true };

/** Counts the open Watch calls. */
const openWatches = ({ calls }: RecordingProxy): number =>
  calls.filter(({ method, endedAt }) => method === 'Watch' && endedAt === undefined).length;

const noticesOf = (client: Client): string[] =>
  client.events.flatMap(({ body }) => (body.kind === 'notice' ? [body.text] : []));

it('fills the cache on request, ignores the limit with resourceVersion=0, and follows writes', async () => {
  const { etcd, client, latest, proxy } = await started();
  const asked = { ...cached, limit: '5', resourceVersion: '0' };
  const done = await list(client, asked, confirmed);
  expect(done.failure).toBeUndefined();
  expect(done.total).toMatchObject({
    returned: 50,
    servedBy: 'watchcache',
    requests: 0,
    continue: '',
  });
  expect(rowsOf(client)).toHaveLength(50);
  expect(noticesOf(client).join()).toContain('the watch cache ignores the limit of 5');
  expect(done.commands.etcdList).toContain(' --serve-from=watch-cache');
  expect(done.commands.apiPath).toBe('/api/v1/pods?limit=5&resourceVersion=0');
  await waitFor(() => latest()?.[0]?.state === 'ready', { what: 'the cache to be ready' });
  expect(latest()).toMatchObject([
    { resource: 'pods', objects: 50, limitBytes: 256 * 1024 ** 2, snapshots: 1 },
  ]);
  etcd.store.put(...pod('new'));
  await waitFor(() => latest()?.[0]?.objects === 51, { what: 'the write in the cache' });
  proxy.clear();
  const web = await list(client, { ...asked, namespace: 'web' }, { listId: 'web' });
  expect(web.total).toMatchObject({ returned: 26, servedBy: 'watchcache' });
  expect(rowsOf(client, 'web').map(({ name }) => name)).toContain('new');
  expect(proxy.calls).toEqual([]);
  // Any other list respects its limit.
  const page = await list(client, { ...cached, limit: '5' }, { listId: 'page' });
  expect(page.total).toMatchObject({ returned: 5, remainingItemCount: 46 });
});

it('names the read that filled the cache in the run that caused it, and on its later pages', async () => {
  const { client } = await started();
  const asked = { ...cached, limit: '5' };
  const run = await list(client, asked, confirmed);
  const { total } = await list(client, asked, { more: { run } });
  expect(notCountedText(total)).toBe(
    'Not in these totals: 50 keys from etcd to fill the watch cache.',
  );
  expect(rowsCostText(total)).toBe('10 rows from the watch cache');
  expect(notCountedText((await list(client, asked)).total)).toBe('');
});

it('measures the cache and asks before filling it, but not once it runs', async () => {
  const { client } = await started();
  const asked = query({ ...cached, limit: '5', namespace: 'web' });
  expect(await client.request('etcdList/check', asked)).toMatchObject({ fillsCache: true });
  const measure = await client.request('etcdList/measure', asked);
  expect(measure).toMatchObject({ keys: '50', budget: 256 * 1024 ** 2 });
  expect(measure.bytes).toBeGreaterThan(50 * 2_700);
  const { failure } = await refusalOf(list(client, asked));
  expect(failure.sentence).toMatch(/^No watch cache of pods is running: run the list again/);
  const done = await list(client, asked, confirmed);
  expect(done.total).toMatchObject({ returned: 5, servedBy: 'watchcache' });
  const check = await client.request('etcdList/check', { ...asked, limit: '' });
  expect(check.fillsCache).toBeUndefined();
  expect(check.unlimited).toBe(false);
  // Only etcd is sure to have an old revision.
  const exact = {
    ...asked,
    limit: '',
    resourceVersion: '5',
    resourceVersionMatch: 'Exact',
  } as const;
  expect((await client.request('etcdList/check', exact)).unlimited).toBe(true);
});

it.each([
  [true, 'watchcache'],
  [false, 'etcd'],
])('with ListFromCacheSnapshot %s a continue token is served by the %s', async (on, servedBy) => {
  const { client } = await started({ featureGates: { ListFromCacheSnapshot: on } });
  const first = await list(client, { ...cached, limit: '5' }, confirmed);
  expect(first.total).toMatchObject({ returned: 5, servedBy: 'watchcache' });
  const next = { ...cached, limit: '5', continueToken: first.total.continue };
  const { total } = await list(client, next, { listId: 'next' });
  expect([total.returned, total.servedBy ?? 'etcd']).toEqual([5, servedBy]);
  expect(noticesOf(client).join().includes('This list was passed on to etcd')).toBe(!on);
});

it.each(['stopWatchCache', 'disconnect'] as const)('%s ends the watch', async (how) => {
  const { client, proxy, latest } = await started();
  await list(client, cached, confirmed);
  const open = (): number => openWatches(proxy);
  expect(open()).toBe(1);
  await waitFor(() => latest()?.length === 1, { what: 'the cache notification' });
  if (how === 'disconnect') await client.request('etcdList/disconnect', null);
  else await client.request('etcdList/stopWatchCache', { resource: 'pods' });
  await waitFor(() => open() === 0, { what: 'the end of the watch' });
  await waitFor(() => latest()?.length === 0, { what: 'the notification that no cache runs' });
  if (how === 'disconnect') return;
  const { failure } = await refusalOf(list(client, cached));
  expect(failure.sentence).toMatch(/^No watch cache of pods is running/);
});

it('refuses a cache over its memory limit, and gives the sizes', async () => {
  const { client, etcd, latest, proxy } = await started({ 'watchCache.memoryLimitMiB': 1 });
  for (let i = 0; i < 500; i++) etcd.store.put(...pod(`more-${i}`));
  const { failure } = await refusalOf(list(client, cached, confirmed));
  expect(failure.code).toBe('overBudget');
  expect(failure.sentence).toMatch(
    /^A watch cache of 550 objects would take about 1\.\d MiB, more than its limit of 1 MiB: raise etcdList\.watchCache\.memoryLimitMiB/,
  );
  expect(proxy.calls.map(({ method }) => method)).not.toContain('Watch');
  expect(latest() ?? []).toEqual([]);
});

it('stops filling the cache when the waiting list is cancelled', async () => {
  let isHeld = false;
  const { client, etcd, proxy } = await started({}, (method) =>
    isHeld && method.endsWith('/RangeStream') ? new Promise(() => undefined) : undefined,
  );
  isHeld = true;
  const before = etcd.calls.length;
  const stop = new CancellationTokenSource();
  const refused = refusalOf(list(client, cached, confirmed, stop.token));
  const filling = await waitFor(
    () => etcd.calls.slice(before).find(({ method }) => method.endsWith('/RangeStream')),
    { what: 'the filling' },
  );
  stop.cancel();
  expect((await refused).failure.code).toBe('cancelled');
  await waitFor(() => filling.cancelled, { what: 'the end of the filling' });
  expect(proxy.methods()).not.toContain('Watch');
  expect(await client.request('etcdList/check', query(cached))).toMatchObject({ fillsCache: true });
});

it('refuses a cache in an untrusted workspace, for a prefix, and with skipUnreadable', async () => {
  const untrusted = await server.start({ trusted: false });
  const refused = await refusalOf(list(untrusted, cached, confirmed));
  expect(refused.failure.code).toBe('untrusted');
  const { client } = await started();
  const prefix = await refusalOf(
    list(client, { ...cached, resource: '/registry/pods/' }, confirmed),
  );
  expect(prefix.failure.sentence).toMatch(/^A watch cache holds a resource/);
  const skip = await refusalOf(list(client, { ...cached, skipUnreadable: true }, confirmed));
  expect(skip.failure.sentence).toMatch(/^A watch cache cannot skip unreadable/);
});

it('keeps one cache per version of a custom resource, with its own selectable fields', async () => {
  const { etcd, client, latest } = await started();
  const version = (name: string, extra: object = {}) => ({ name, served: true, ...extra });
  const spec = {
    group: 'example.com',
    scope: 'Namespaced',
    names: { plural: 'lamps', singular: 'lamp', kind: 'Lamp' },
    versions: [
      version('v1', { storage: true }),
      version('v2', { selectableFields: [{ jsonPath: '.spec.color' }] }),
    ],
  };
  const put = (key: string, object: object): void => {
    etcd.store.put(Buffer.from(`/registry/${key}`), Buffer.from(JSON.stringify(object)));
  };
  put('apiextensions.k8s.io/customresourcedefinitions/lamps.example.com', {
    kind: 'CustomResourceDefinition',
    apiVersion: 'apiextensions.k8s.io/v1',
    metadata: { name: 'lamps.example.com' },
    spec,
  });
  for (const color of ['red', 'blue']) {
    put(`example.com/lamps/web/${color}`, {
      kind: 'Lamp',
      apiVersion: 'example.com/v1',
      metadata: { namespace: 'web', name: color },
      spec: { color },
    });
  }
  const older = { ...cached, resource: 'lamps.v1.example.com' };
  expect((await list(client, older, confirmed)).total.returned).toBe(2);
  const red = { ...cached, resource: 'lamps', fieldSelector: 'spec.color=red' };
  const done = await list(client, red, { ...confirmed, listId: 'red' });
  expect(done.total).toMatchObject({ returned: 1, servedBy: 'watchcache' });
  await waitFor(() => latest()?.length === 2, { what: 'both caches' });
  const names = latest()?.map(({ resource }) => resource);
  expect(names).toEqual(['lamps.v1.example.com', 'lamps.v2.example.com']);
});
