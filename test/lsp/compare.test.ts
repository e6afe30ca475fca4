import { CancellationTokenSource } from 'vscode-jsonrpc/node';
import { expect, it } from 'vitest';
import { utf8 } from '#common/cluster/bytes';
import { startDemoEtcd, type DemoEtcd } from '#engine/sources/demo/demoEtcd';
import type { CompareProgress } from '#protocol/reports/compare';
import type { Report } from '#protocol/reports/report';
import { connectTo, query, refusalOf, useServer } from '#test/processes/lspClient';
import { waitFor } from '#test/waitFor';

const server = useServer();

function put(etcd: DemoEtcd, count: number): void {
  for (let i = 0; i < count; i++) {
    const name = `p-${String(i).padStart(5, '0')}`;
    const labels = i % 10 === 9 ? { app: 'nginx' } : {};
    const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { namespace: 'web', name, labels } };
    etcd.store.put(utf8(`/registry/pods/web/${name}`), utf8(JSON.stringify(pod)));
  }
}

async function connected(
  options: Parameters<typeof startDemoEtcd>[0] = {},
  settings: Parameters<typeof server.start>[0] = {},
) {
  const etcd = await startDemoEtcd(options);
  server.after(() => etcd.stop());
  put(etcd, 1000);
  const client = await server.start(settings);
  await connectTo(client, etcd.endpoint);
  return { etcd, client };
}

const valuesOf = ({ tables }: Report, columns: number): unknown[][] =>
  (tables[0]?.rows ?? []).map(({ cells }) => cells.slice(0, columns).map(({ value }) => value));
const rowNotes = ({ tables }: Report): string[] =>
  (tables[0]?.rows ?? []).map(({ note }) => note ?? '');

const asked = query({ labelSelector: 'app=nginx', limit: '5' });

it('estimates a comparison from a bounded sample, then reports the cost of each way', async () => {
  const { etcd, client } = await connected();
  const before = etcd.calls.length;
  const forecast = await client.request('etcdList/forecastWays', { query: asked, toTheEnd: false });
  expect(etcd.calls.length - before).toBeLessThan(510);
  expect(forecast.report.notes[2]).toContain(' of 1,000 keys were read');
  expect(valuesOf(forecast.report, 3)).toEqual([
    ['Doubling pages', 4, 75],
    ['Stream', 1, 55],
    ['Fixed pages', 11, 55],
    ['Adaptive pages', 3, 108],
    ['Total', 19, 293],
  ]);
  const steps: CompareProgress[] = [];
  client.rpc.onNotification('etcdList/compareProgress', (step: CompareProgress) => {
    steps.push(step);
  });
  const params = { query: asked, toTheEnd: false, runId: 'one' };
  const done = await client.request('etcdList/compareWays', params);
  expect(done.failure).toBeUndefined();
  expect(valuesOf(done.report, 6)[0]).toEqual(['Doubling pages', 4, 75, 25, 50, 5]);
  expect(done.report.notes.at(-1)).toMatch(
    /^All 4 runs gave the same 5 objects at revision \d+: keys, /,
  );
  const started = new Set(steps.map(({ runId, way }) => `${runId} ${way}`));
  expect([...started]).toEqual(['one pages', 'one stream', 'one naive', 'one adaptive']);
});

it("says what the user's API server does, but not on the demo", async () => {
  const { client } = await connected({}, { kubernetesVersion: '1.33' });
  const firstNote = async () => {
    const params = { query: asked, toTheEnd: false, runId: 'one' };
    return (await client.request('etcdList/compareWays', params)).report.notes[0];
  };
  expect(await firstNote()).toMatch(/^These figures are of our own runs\. .* \(Kubernetes 1\.33, /);

  await client.request('etcdList/connectDemo', { pods: 100 });
  expect(await firstNote()).toMatch(/^Doubling pages: /);
});

it('neither estimates nor reports a stream on an etcd without RangeStream', async () => {
  const { client } = await connected({ rangeStream: false });
  const params = { query: asked, toTheEnd: false };
  const forecast = await client.request('etcdList/forecastWays', params);
  expect(forecast.ways).toEqual(['pages', 'naive', 'adaptive']);
  expect(valuesOf(forecast.report, 2)[1]).toEqual(['Stream', null]);
  const { report } = await client.request('etcdList/compareWays', params);
  expect(rowNotes(report)).toEqual(['', 'This etcd has no RangeStream', '', '']);
});

it.each([true, false])(
  'collects unreadable objects only with the feature gate on: %s',
  async (on) => {
    const featureGates = { AllowUnsafeMalformedObjectDeletion: on };
    const { etcd, client } = await connected({}, { featureGates });
    etcd.store.put(utf8('/registry/pods/web/p-00001x'), utf8('{"kind":'));
    etcd.store.put(utf8('/registry/pods/web/p-00002x'), utf8('{"kind":'));
    const params = { query: asked, toTheEnd: false };
    const { failure } = await client.request('etcdList/compareWays', params);
    expect(failure?.sentence).toContain('/registry/pods/web/p-00001x cannot be read');
    expect(failure?.sentence.includes('p-00002x cannot be read')).toBe(on);
  },
);

it.each([
  [{ limit: '' }, /^Set a limit to compare page sizes/],
  [{ continueToken: 'x' }, /^Remove the continue token/],
  [{ namespace: 'web', fieldSelector: 'metadata.name=p-00001' }, /^This query reads one object/],
] as const)('refuses a query that has nothing to compare: %j', async (over, sentence) => {
  const { client } = await connected();
  const params = { query: { ...asked, ...over }, toTheEnd: false };
  const { failure } = await refusalOf(client.request('etcdList/compareWays', params));
  expect(failure.sentence).toMatch(sentence);
});

it('cancels the etcd call when a comparison is stopped, and reports partial results', async () => {
  // After four doubling pages, the third fixed page stalls.
  let pages = 0;
  const { etcd, client } = await connected({
    onCall: (method) => {
      if (!method.endsWith('/Range') || pages === 0) return undefined;
      return --pages === 0 ? new Promise<void>(() => undefined) : undefined;
    },
  });
  pages = 7;
  const source = new CancellationTokenSource();
  const params = { query: asked, toTheEnd: false };
  const running = client.request('etcdList/compareWays', params, source.token);
  const call = await waitFor(() =>
    pages === 0 ? etcd.calls.find(({ endedAt }) => endedAt === undefined) : undefined,
  );
  source.cancel();
  await expect.poll(() => call.cancelled).toBeTruthy();
  const { report, failure } = await running;
  expect(failure).toMatchObject({ code: 'cancelled' });
  expect(rowNotes(report)).toEqual(['', '', 'Incomplete', 'Not run']);
  expect(valuesOf(report, 3)[0]).toEqual(['Doubling pages', 4, 75]);
});
