/** Kubeconfig contexts in the language server, with a scripted kubectl. */
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { CancellationTokenSource } from 'vscode-jsonrpc/node';
import { refusalOf, useServer } from '../../lsp/client';
import { kubeconfigText, startFakeApiServer } from '../../support/fakeApiServer';
import { writeFakeKubectl } from '../../support/fakeKubectl';
import { hasEnded } from '../../support/processes';
import { waitFor } from '../../support/waitFor';

const prod = { context: 'prod' };
const query = {
  ...prod,
  resource: 'secrets',
  namespace: 'web',
  labelSelector: 'a=b',
  fieldSelector: '',
  limit: 1,
  continueToken: '',
};
const METRICS = '--context=prod get --raw /metrics';

describe('a context', () => {
  const server = useServer();
  let folder = '';
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'etcd-list-kubectl-'));
    vi.stubEnv('PATH', [folder, process.env['PATH']].join(delimiter));
  });
  afterEach(() => {
    vi.unstubAllEnvs();
    rmSync(folder, { recursive: true });
  });

  it('ranks resources by size from one read of the metrics', async () => {
    const calls = writeFakeKubectl(folder);
    const client = await server.start();
    expect(await client.request('etcdList/contexts', null)).toEqual(['prod', 'staging']);
    const { total, resources, notes } = await client.request('etcdList/contextUsage', prod);
    expect(total).toEqual({ keys: 12_700, bytes: 36e6 });
    expect(resources.map(({ name, bytes }) => [name, bytes])).toEqual([
      ['secrets', 27e6],
      ['pods', 9e6],
      ['events', undefined],
    ]);
    expect(notes.at(-1)).toContain('no size for 1 resource');
    expect(calls()).toEqual(['config get-contexts --output=name', METRICS]);
  });

  it('lists a page with its cost, and without the values of Secrets', async () => {
    const calls = writeFakeKubectl(folder);
    const client = await server.start();
    const { text, continueToken } = await client.request('etcdList/contextList', query);
    const path = '/api/v1/namespaces/web/secrets?labelSelector=a%3Db&limit=1';
    expect(calls()).toEqual([METRICS, `--context=prod get --raw ${path}`, METRICS]);
    expect(text).toContain('etcd: 700 fetched, 650 evaluated, 1 returned, in 3 requests');
    expect(text).toMatch(/^web +first +Opaque +1$/m);
    expect(text).not.toMatch(/aHVudGVyMg|hunter2|other list/);
    const next = await client.request('etcdList/contextList', { ...query, continueToken });
    expect(next.text).toMatch(/^web +second/m);
    expect(next.continueToken).toBe('');
  });

  it.each([
    ['*/metrics) echo Forbidden >&2; exit 1', /Cost unknown: kubectl could not .*: Forbidden\./],
    ['*/secrets*) echo /secrets >> "$0.log"', /Includes 1 other list /],
    ['*/metrics) echo process_start_time_seconds $$; exit', /Cost unknown: several API servers/],
  ])('lists, and says why the cost is not exact: %s', async (arm, why) => {
    writeFakeKubectl(folder, `case "$*" in ${arm} ;; esac`);
    const { text } = await (await server.start()).request('etcdList/contextList', query);
    expect(text).toMatch(why);
    expect(text).toMatch(/^web +first/m);
  });

  it.each([
    [0, 4200],
    [1, 700],
  ])('analyzes the metrics of %i seconds', async (seconds, fetched) => {
    writeFakeKubectl(folder, 'echo /secrets >> "$0.log"');
    const client = await server.start();
    const { tables } = await client.request('etcdList/contextMetrics', { ...prod, seconds });
    expect(tables[0]?.rows[0]?.values).toContain(fetched);
  });

  /** Returns whether the context's login plugin has run. */
  async function useLoginPlugin(): Promise<() => boolean> {
    const { url } = await startFakeApiServer((_, response) => response.end());
    const mark = join(folder, 'logged-in');
    const exec = { apiVersion: 'client.authentication.k8s.io/v1', command: 'touch', args: [mark] };
    const file = join(folder, 'kubeconfig');
    writeFileSync(file, kubeconfigText({ server: url.replace('http', 'https') }, { exec }));
    vi.stubEnv('KUBECONFIG', file);
    return () => existsSync(mark);
  }

  it('runs a login plugin only when its context is read', async () => {
    writeFakeKubectl(folder);
    const hasRun = await useLoginPlugin();
    const client = await server.start();
    await client.request('etcdList/contexts', null);
    expect(hasRun()).toBe(false);
    const { failure } = await refusalOf(client.request('etcdList/contextUsage', prod));
    expect(failure.sentence).toBe('The login plugin touch printed no token and no certificate.');
    expect(hasRun()).toBe(true);
  });

  it('reads an API server without kubectl, and closes the connection', async () => {
    const calls = writeFakeKubectl(folder);
    const { url, sockets } = await startFakeApiServer((_, response) =>
      response.end('apiserver_storage_objects{resource="pods"} 12\n'),
    );
    writeFileSync(join(folder, 'kubeconfig'), kubeconfigText({ server: url }));
    vi.stubEnv('KUBECONFIG', join(folder, 'kubeconfig'));
    const { total } = await (await server.start()).request('etcdList/contextUsage', prod);
    expect([total, calls()]).toEqual([{ keys: 12 }, []]);
    await waitFor(() => [...sockets].every(({ destroyed }) => destroyed));
  });

  it('never runs kubectl or a login plugin in an untrusted workspace', async () => {
    const hasRun = await useLoginPlugin();
    const calls = writeFakeKubectl(folder);
    const client = await server.start({ trusted: false });
    for (const name of ['contexts', 'contextUsage', 'contextMetrics', 'contextList'] as const) {
      const request = client.rpc.sendRequest(`etcdList/${name}`, { ...query, seconds: 0 });
      expect((await refusalOf(request)).failure.code).toBe('untrusted');
    }
    expect(hasRun()).toBe(false);
    expect(calls()).toEqual([]);
  });

  it.each([{ context: '' }, { limit: 0 }, { labelSelector: 'a in (' }, { resource: '/registry/' }])(
    'refuses %j before it runs kubectl',
    async (change) => {
      const calls = writeFakeKubectl(folder);
      const request = (await server.start()).request('etcdList/contextList', {
        ...query,
        ...change,
      });
      expect((await refusalOf(request)).failure.code).toBe('badRequest');
      expect(calls()).toEqual([]);
    },
  );

  it.each([
    ['echo "error: You must be logged in" >&2; exit 1', {}, /in context prod: error: You must be/],
    ['echo "<html>"; exit', {}, /^The reply to \/apis\/apps\/v1\/\S+ is not JSON\.$/],
    ['exec yes', { byteBudgetMiB: 1 }, /more than 1 MiB.*etcdList\.byteBudgetMiB/],
    ['exec sleep 600', { deadlineSeconds: 1 }, /did not finish in 1 s.*etcdList\.deadlineSeconds/],
  ])('says why kubectl failed: %s', async (script, settings, why) => {
    writeFakeKubectl(folder, script);
    const client = await server.start(settings);
    const request = client.request('etcdList/contextList', { ...query, resource: 'deployments' });
    expect((await refusalOf(request)).failure.sentence).toMatch(why);
  });

  it('says that kubectl is missing', async () => {
    vi.stubEnv('PATH', folder);
    const { failure } = await refusalOf((await server.start()).request('etcdList/contexts', null));
    expect(failure.sentence).toBe('kubectl was not found: install it, or add its folder to PATH.');
  });

  it.each(['cancel', 'shutdown'])('ends kubectl on %s', async (how) => {
    const calls = writeFakeKubectl(folder, 'echo $$ >> "$0.log"; exec sleep 600');
    const client = await server.start();
    const source = new CancellationTokenSource();
    const refusal = refusalOf(client.request('etcdList/contextUsage', prod, source.token));
    const pid = Number(await waitFor(() => calls()[1]));
    if (how === 'cancel') source.cancel();
    else await client.rpc.sendRequest('shutdown');
    expect((await refusal).failure.code).toBe('cancelled');
    await waitFor(() => hasEnded(pid));
  });
});
