/** The overview of an etcd and of a context. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { CancellationTokenSource } from 'vscode-jsonrpc/node';
import type { Overview, OverviewProgress } from '#protocol/reports/overview';
import type { UsageReport } from '#protocol/reports/usage';
import { startDemoEtcd } from '#engine/sources/demo/demoEtcd';
import { seedCluster } from '#engine/sources/demo/seed/seed';
import { kubeconfigText, startFakeApiServer } from '#test/apiServer/fakeApiServer';
import { runCommand } from '#test/processes/inProcess';
import { connectTo, query, refusalOf, statusWhere, useServer } from '#test/processes/lspClient';
import { tempFolder } from '#test/tempFolder';

const server = useServer();

const METRICS = `process_start_time_seconds 1700000000
apiserver_storage_objects{resource="pods"} 1200
apiserver_storage_list_total{resource="pods"} 1
`;
const REPLIES: Readonly<Record<string, string>> = {
  '/version': '{"gitVersion":"v1.37.1"}',
  '/metrics': METRICS,
  '/readyz': 'ok',
  '/api/v1/pods': JSON.stringify({ apiVersion: 'v1', kind: 'PodList', metadata: {}, items: [] }),
};

const questions = ({ parts }: Overview): string[] => parts.map(({ question }) => question);

async function connectContext() {
  const { url, requests } = await startFakeApiServer(({ url: path = '' }, response) => {
    const reply = REPLIES[path.replace(/\?.*/, '')];
    response.writeHead(reply === undefined ? 404 : 200).end(reply);
  });
  const folder = tempFolder();
  writeFileSync(join(folder, 'config'), kubeconfigText({ server: url }));
  vi.stubEnv('KUBECONFIG', join(folder, 'config'));
  onTestFinished(() => {
    vi.unstubAllEnvs();
  });
  const client = await server.start();
  await client.request('etcdList/connectContext', { context: 'prod', name: 'Production' });
  await statusWhere(client, (status) => status.state === 'connected' && status.probedAt > 0);
  const partial: Overview[] = [];
  const usages: UsageReport[] = [];
  client.rpc.onNotification('etcdList/overviewProgress', (step: OverviewProgress) => {
    if ('overview' in step) partial.push(step.overview);
    if ('usage' in step) usages.push(step.usage);
  });
  return { client, partial, usages, paths: () => requests.map(({ url: path = '' }) => path) };
}

it("gives the command line's answer for an etcd", async () => {
  const etcd = await startDemoEtcd();
  server.after(() => etcd.stop());
  await seedCluster(etcd.store, { pods: 300, withHistory: true });
  const client = await server.start();
  await connectTo(client, etcd.endpoint, 'staging');
  const overview = await client.request('etcdList/overview', { runId: 'a', seconds: 1 });
  const { stdout } = await runCommand(['overview', '--endpoints', etcd.endpoint, '-o', 'json']);
  expect([overview.about, questions(overview)]).toEqual([['staging'], ['usage']]);
  expect(overview.parts[0]?.verdict).toEqual((JSON.parse(stdout) as Overview).parts[0]?.verdict);
  const usage = await client.request('etcdList/usage', { runId: 'b', isExact: false });
  expect(overview.usage?.tables).toEqual(usage.tables);
});

it('sends the readiness and the usage of a context before its load is known', async () => {
  const { client, partial, usages } = await connectContext();
  const overview = await client.request('etcdList/overview', { runId: 'a', seconds: 1 });
  expect(partial.at(-1)?.parts).toMatchObject([
    { status: 'unknown', verdict: ['The API server is ready. Its load is not known yet.'] },
    { question: 'usage' },
  ]);
  expect(usages.map(({ tables }) => tables[0]?.rows[0]?.cells[1]?.value)).toEqual([1200]);
  expect(questions(overview)).toEqual(['load', 'usage']);
  expect(overview.metrics?.verdict[0]).toBe(overview.parts[0]?.verdict[0]);
});

it('holds label samples back until it is cancelled', async () => {
  const { client, partial, paths } = await connectContext();
  const source = new CancellationTokenSource();
  const request = client.request('etcdList/overview', { runId: 'a', seconds: 600 }, source.token);
  await expect.poll(() => partial.length).toBeGreaterThan(0);
  const checked = client.request('etcdList/checkMatches', query({ labelSelector: 'app=web' }));
  const sampled = (): boolean => paths().some((path) => path.startsWith('/api/v1/pods'));
  // The server has taken the check by the time that it answers a later request.
  await client.request('etcdList/probe', null);
  expect(sampled()).toBe(false);
  source.cancel();
  expect((await refusalOf(request)).failure.code).toBe('cancelled');
  await checked;
  expect(sampled()).toBe(true);
});
