/** The editor's two jobs that download whole objects from a context: a search, and a resource's report. */
import { readsAll } from '#protocol/queries/unlimited';
import { resolve } from 'node:path';
import { afterEach, expect, it, onTestFinished, vi } from 'vitest';
import { ApiServerSource } from '#engine/sources/apiServer/apiServerSource';
import type { UsageRequest } from '#engine/sources/source';
import { pod, startFakeCluster } from '#test/apiServer/fakeCluster';
import { listOnAnySource, query, useServer } from '#test/processes/lspClient';

const server = useServer();
afterEach(() => vi.unstubAllEnvs());

async function connect(failures: Record<string, number> = {}) {
  const pods = Array.from({ length: 30 }, (_, i) => pod(`p${i}`, { app: i < 4 ? 'cart' : 'web' }));
  vi.stubEnv('KUBECONFIG', (await startFakeCluster(pods, failures)).kubeconfig);
  const client = await server.start();
  await client.request('etcdList/connectContext', { context: 'prod' });
  return client;
}

it('measures only a search without a limit first, and asks even above the budget', async () => {
  const client = await connect();
  const search = query({ contains: 'cart', limit: '2' });
  expect(await client.request('etcdList/check', search)).toMatchObject({ unlimited: false });
  const inOneReply = { ...search, limit: '' };
  expect(await client.request('etcdList/check', inOneReply)).toMatchObject({ unlimited: true });
  expect(await client.request('etcdList/measure', inOneReply)).toMatchObject({ budget: -1 });
});

it.each([
  [{ resourceVersion: '0' }, true],
  [{ resourceVersion: '0', resource: 'events' }, false],
  [{ resourceVersion: '0', namespace: 'shop', fieldSelector: 'metadata.name=p1' }, false],
  [{ resourceVersion: '1' }, false],
])('measures a list with a limit and %j first: %s', async (more, unlimited) => {
  const client = await connect();
  const asked = query({ limit: '2', ...more });
  expect(await client.request('etcdList/check', asked)).toMatchObject({ unlimited });
  if (!unlimited) return;

  const measure = await client.request('etcdList/measure', asked);
  expect(readsAll(asked, measure)).toMatch(/all 30 pods in one reply .* ignores the limit\.$/);
});

it('takes no sample for a list of one name', async () => {
  const named = query({ namespace: 'shop', fieldSelector: 'metadata.name=p1' });
  const measure = await (await connect()).request('etcdList/measure', named);
  expect(measure).toMatchObject({ keys: '1', bytes: 0 });
});

it('does not measure a search with a limit in a backup', async () => {
  const client = await server.start();
  await client.request('etcdList/connectSnapshot', { path: resolve('samples/shop.db') });
  const check = await client.request('etcdList/check', query({ contains: 'cart', limit: '2' }));
  expect(check.unlimited).toBe(false);
});

it('counts the matches as rows, and plans for all that the server sent', async () => {
  const client = await connect();
  const { total } = await listOnAnySource(client, { contains: 'cart', limit: '' }, { listId: 'a' });
  expect(total).toMatchObject({ returned: 4, sent: 30 });
  const { plan } = await client.request('etcdList/etcdCost', { listId: 'a' });
  expect(plan?.got.rows).toBe(30);
});

it("reports on one resource, and names its largest object in the page's own table", async () => {
  const client = await connect();
  const scope = { resource: 'pods', namespace: '' };
  const report = await client.request('etcdList/usage', { runId: 'a', isExact: false, scope });
  expect(report.verdict[0]).toMatch(/^The resource pods has 30 objects/);
  expect(report.tables.at(-1)?.rows[0]?.item?.object).toMatchObject({ resource: 'pods' });
});

const POD_REPORT = { runId: 'a', isExact: false, scope: { resource: 'pods', namespace: '' } };

it('reads a large resource to its end only after the user agrees', async () => {
  const client = await connect();
  const spy = vi.spyOn(ApiServerSource.prototype, 'measureUsage');
  onTestFinished(() => spy.mockRestore());
  function withLowBound(this: ApiServerSource, request: UsageRequest) {
    return this.measureUsage({ ...request, maxBytes: 1 });
  }

  spy.mockImplementationOnce(withLowBound);
  const waiting = await client.request('etcdList/usage', POD_REPORT);
  expect(waiting.bytesToConfirm).toBeGreaterThan(0);

  spy.mockImplementationOnce(withLowBound);
  const report = await client.request('etcdList/usage', { ...POD_REPORT, mayReadLarge: true });
  expect(report.verdict[0]).toMatch(/^The resource pods has 30 objects/);
});

it('says why the report on a resource failed', async () => {
  const client = await connect({ pods: 403 });
  await expect(client.request('etcdList/usage', POD_REPORT)).rejects.toThrow(/pods/);
});
