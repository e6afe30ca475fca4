/** The lists that a report or a guard must not send to an API server by itself. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { startDemoEtcd } from '#engine/sources/demo/demoEtcd';
import { seedCluster } from '#engine/sources/demo/seed/seed';
import { NOT_COUNTED } from '#protocol/reports/usage';
import { kubeconfigText, startFakeApiServer } from '#test/apiServer/fakeApiServer';
import { service, startFakeCluster } from '#test/apiServer/fakeCluster';
import { runCommand } from '#test/processes/inProcess';
import { useServer } from '#test/processes/lspClient';
import { tempFolder } from '#test/tempFolder';
import { callTool } from '../../fault/sweep/command';
import { auditPage, SELECTOR_LOG } from '../../fault/sweep/editorJobs';

const server = useServer();

function tempFile(text: string): string {
  const folder = tempFolder();
  writeFileSync(join(folder, 'file'), text);
  return join(folder, 'file');
}

const counts = (pods: number, secrets: number): string =>
  `apiserver_storage_objects{resource="pods"} ${pods}\napiserver_storage_objects{resource="secrets"} ${secrets}\n`;

/** `metrics` is their text, or the status with which they fail. */
async function startCluster(
  metrics: string | number,
  { version = 'v1.30.0', listStatus = 200 } = {},
) {
  const resources = ['Pod', 'Secret'].map((kind) => ({
    kind,
    name: `${kind.toLowerCase()}s`,
    namespaced: true,
    verbs: ['list'],
  }));
  const replies: Record<string, object> = {
    '/version': { gitVersion: version },
    '/apis': { groups: [] },
    '/api/v1': { resources },
  };
  const lists: string[] = [];
  const { url } = await startFakeApiServer(({ url: path = '' }, response) => {
    const send = (code: number, body?: object) =>
      response
        .writeHead(code)
        .end(JSON.stringify(code === 200 ? body : { kind: 'Status', code, message: 'refused' }));
    if (path === '/metrics') {
      return typeof metrics === 'string' ? response.end(metrics) : send(metrics);
    }
    const listed = resources.find(({ name }) => path.includes(`/${name}?`));
    if (!listed) return send(path in replies ? 200 : 404, replies[path]);
    lists.push(path.includes('labelSelector') ? `${listed.name} by label` : listed.name);
    const items = [{ metadata: { namespace: 'shop', name: 'web' } }];
    return send(listStatus, {
      apiVersion: 'v1',
      kind: `${listed.kind}List`,
      metadata: { resourceVersion: '7' },
      items,
    });
  });
  const kubeconfig = tempFile(kubeconfigText({ server: url }));
  const connect = async () => {
    const client = await server.start();
    await client.request('etcdList/connectContext', { context: 'prod', kubeconfig });
    return client;
  };
  return { flag: `--kubeconfig=${kubeconfig}`, lists, connect };
}

describe('counting by listing', () => {
  const usage = { runId: 'u', isExact: false };

  it.each([
    ['are refused', 403],
    ['have no counts yet', counts(-1, -1)],
  ])('waits for the button of the usage page if the metrics %s', async (_, metrics) => {
    const { lists, connect } = await startCluster(metrics);
    const client = await connect();
    const waiting = await client.request('etcdList/usage', usage);
    expect([waiting.offersCount, lists]).toEqual([true, []]);
    const counted = await client.request('etcdList/usage', { ...usage, mayCountAll: true });
    expect([counted.offersCount, lists.toSorted()]).toEqual([undefined, ['pods', 'secrets']]);
    expect(counted.notes[0]).toContain('2 objects');
  });

  it('waits for the button of the overview', async () => {
    const { lists, connect } = await startCluster(403);
    const client = await connect();
    const params = { runId: 'o', seconds: 1 };
    const waiting = await client.request('etcdList/overview', params);
    expect([waiting.offersCount, lists]).toEqual([true, []]);
    expect(waiting.blindSpots).toContain(NOT_COUNTED);
    const counted = await client.request('etcdList/overview', { ...params, mayCountAll: true });
    expect(counted.offersCount).toBeUndefined();
    expect(counted.parts.map(({ question }) => question)).toEqual(['usage']);
  });

  it('needs no button if the metrics count the Secrets', async () => {
    const { lists, connect } = await startCluster(counts(-1, 4));
    const report = await (await connect()).request('etcdList/usage', usage);
    expect([report.offersCount, lists]).toEqual([undefined, ['pods']]);
  });

  it.each([
    ['the metrics fail for another reason', 404, false],
    ['the lists were refused too', 403, true],
  ])('is not offered if %s', async (_, status, mayCountAll) => {
    const client = await (await startCluster(status, { listStatus: 403 })).connect();
    await expect(client.request('etcdList/usage', { ...usage, mayCountAll })).rejects.toThrow(
      /refused/,
    );
  });

  it.each(['usage', 'overview'] as const)(
    'does not wait in the command or tool %s',
    async (name) => {
      const { flag } = await startCluster(403);
      expect((await runCommand([name, flag])).stdout).toContain('secrets');
      expect((await callTool([flag], name, { seconds: 1 })).answer).toContain('secrets');
    },
  );
});

describe('audit', () => {
  const SKIPPED =
    "we do not list Secrets, so their rows have at most the server's own estimates: to measure them, use --snapshot or --endpoints";
  const logOf = (resource: string): string =>
    tempFile(readFileSync(SELECTOR_LOG, 'utf8').replaceAll('pods', resource));

  it.each(['secrets', 'secret', 'Secrets'])(
    'does not repeat a logged list of %s on a context',
    async (resource) => {
      const { flag, lists, connect } = await startCluster(counts(900, 900));
      const log = logOf(resource);
      expect((await runCommand(['audit', log, flag])).stderr).toContain(SKIPPED);
      expect((await auditPage(log)(await connect())).answer).toContain(SKIPPED);
      expect(lists).toEqual([]);
    },
  );

  it('samples other resources on a context', async () => {
    const { flag, lists } = await startCluster(counts(900, 900));
    await runCommand(['audit', SELECTOR_LOG, flag]);
    expect(lists).toContain('pods by label');
  });

  it('does not skip Secrets in etcd', async () => {
    const etcd = await startDemoEtcd();
    server.after(() => etcd.stop());
    await seedCluster(etcd.store, { pods: 10 });
    const { code, stderr } = await runCommand([
      'audit',
      logOf('secrets'),
      `--endpoints=${etcd.endpoint}`,
    ]);
    expect(code).toBe(0);
    expect(stderr).not.toContain('sampled');
  });
});

describe('counting the matches', () => {
  it.each([
    { version: 'v1.30.0', resourceVersion: undefined, sent: 1 },
    { version: 'v1.30.0', resourceVersion: '7', sent: 1 },
    { version: 'v1.32.0', resourceVersion: undefined, sent: 1 },
    { version: 'v1.32.0', resourceVersion: '7', sent: 2 },
  ])(
    'precedes run_list only if that can change its guard: %o',
    async ({ version, resourceVersion, sent }) => {
      const { flag, lists } = await startCluster(403, { version });
      const input = { resource: 'pods', labelSelector: 'app=web', limit: 5, resourceVersion };
      expect((await callTool([flag], 'run_list', input)).answer).toContain('pod/web');
      expect(lists.filter((each) => each === 'pods by label')).toHaveLength(sent);
    },
  );

  it('is still part of the tool explain', async () => {
    const { flag, lists } = await startCluster(403);
    await callTool([flag], 'explain', { query: '/api/v1/pods?labelSelector=app%3Dweb&limit=5' });
    expect(lists).toContain('pods by label');
  });
});

it('asks before it checks the selectors of a large cluster', async () => {
  const metadata = { resourceVersion: '7', continue: 'next', remainingItemCount: 19_999 };
  const page = { kind: 'ServiceList', metadata, items: [service('web', { app: 'web' })] };
  const { kubeconfig } = await startFakeCluster([], {}, ({ pathname }) =>
    pathname === '/api/v1/services' ? [200, page] : undefined,
  );
  const client = await server.start();
  await client.request('etcdList/connectContext', { context: 'prod', kubeconfig });
  const all = { namespace: '', isConfirmed: false };
  expect(await client.request('etcdList/checkCluster', all)).toEqual({ toRead: 20_000 });
});
