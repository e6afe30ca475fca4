/** Commands that ask the API server of a kubectl context. */
import { writeFileSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { afterAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { kubeconfigText, startFakeApiServer } from '#test/apiServer/fakeApiServer';
import { runCommand } from '#test/processes/inProcess';
import { startClient } from '#test/processes/lspClient';
import { clusterUnderTest } from './cluster';
import { etcdList } from './etcdList';
import { kubectlOutput } from './kubectl';

const under = await clusterUnderTest();

const ROLES =
  '/apis/rbac.authorization.k8s.io/v1/clusterroles?labelSelector=%21kubernetes.io%2Fbootstrapping';

describe.skipIf(under === undefined)('--context', () => {
  if (under === undefined) return;
  const { cluster, api } = under;
  afterAll(() => {
    api.close();
  });
  const PATH = [dirname(cluster.kubectl), process.env['PATH']].join(delimiter);
  const env = { PATH, HOME: cluster.certificates.dir, KUBECONFIG: cluster.api.kubeconfig };
  const run = (...args: string[]) => runCommand(args, { env });

  /** Starts a proxy for the API server. Returns its --kubeconfig flag and the requested paths. */
  async function startProxy(before: (path: string, count: number) => Promise<unknown> | undefined) {
    const paths: string[] = [];
    const { url } = await startFakeApiServer(({ url: path = '' }, response, count) => {
      paths.push(path);
      void Promise.resolve(before(path, count))
        .then(() => api.get(path))
        .then(({ status, text }) => response.writeHead(status).end(text));
    });
    const file = join(cluster.certificates.dir, `proxy-${new URL(url).port}`);
    writeFileSync(file, kubeconfigText({ server: url }));
    return { flag: `--kubeconfig=${file}`, paths };
  }

  it.each(['pods', 'books.press.example.com'])('measures the same %s as etcd has', async (name) => {
    const counts = ({ stdout }: { stdout: string }): string[] =>
      stdout.split('\n').map((line) => line.split(',', 3).join());
    const served = counts(await run('usage', name, '--context=test', '-ocsv'));
    const stored = counts(await etcdList(cluster, ['usage', name, '-ocsv']));
    expect(served.toSorted()).toEqual(stored.toSorted());
    expect(served.join()).toContain(`${name},press,`);
  });

  it('gives the same pages of a search as etcd, whose tokens fit both', async () => {
    const search = ['get', 'pods', '-A', '--contains=rack-2', '--limit=3', '-oname'];
    const tokenIn = (text: string): string => /--continue=\S+/.exec(text)?.[0] ?? '';
    const served = await run(...search, '--context=test');
    const stored = await etcdList(cluster, search);
    expect(served.stdout).toBe(stored.stdout);
    const next = await run(...search, '--context=test', tokenIn(stored.stderr));
    expect(next.stdout).toBe((await etcdList(cluster, [...search, tokenIn(served.stderr)])).stdout);
    expect(next.stdout).toMatch(/^pod\//);
  });

  it('ranks the lists made between two scrapes', async () => {
    const listEvents = () => Promise.all([1, 2, 3, 4].map(() => api.get('/api/v1/events')));
    const isSample = (path: string) => path.startsWith('/debug/');
    const { flag, paths } = await startProxy((path): Promise<unknown> | undefined =>
      !isSample(path) && paths.some(isSample) ? listEvents() : undefined,
    );
    const { code, stdout } = await run('metrics', flag, '--interval', '1ms', '-o', 'json');
    expect(code).toBe(0);
    const { etcd } = JSON.parse(stdout) as { etcd: { resource: string; lists: number }[] };
    const events = etcd.find(({ resource }) => resource === 'events');
    expect(events?.lists).toBeGreaterThan(3);
  });

  it('refuses to explain a resource that the API server does not have', async () => {
    const { code, stdout, stderr } = await run('explain', 'podz', '--context', 'test');
    expect([code, stdout]).toEqual([2, '']);
    expect(stderr).toContain('there is no resource "podz"');
  });

  it('shows the resources that the API server counts', async () => {
    const { code, stdout } = await run('usage', '--context', 'test', '--top=0', '-o', 'json');
    expect(code).toBe(0);
    const { resources } = JSON.parse(stdout) as { resources: { resource: string }[] };
    // The server counts once a minute, so the figures may still be 0.
    expect(resources.map(({ resource }) => resource)).toContain(
      'clusterroles.rbac.authorization.k8s.io',
    );
  });

  it('lists through the API server, and shows what the server counted', async () => {
    const args = ['get', 'clusterroles', '-l', '!kubernetes.io/bootstrapping', '--limit=1'];
    const { code, stdout, stderr } = await run(
      ...args,
      '--context=test',
      '--server-counters',
      '-oname',
    );
    expect(code).toBe(0);
    const same = await kubectlOutput(cluster, ['get', '--raw', `${ROLES}&limit=1`]);
    const { items } = JSON.parse(same) as { items: { metadata: { name: string } }[] };
    expect(stdout).toBe(`clusterrole.rbac.authorization.k8s.io/${items[0]?.metadata.name}\n`);
    expect(stderr).toMatch(/evaluated : 1 returned {3}from the watch cache/);
    expect(stderr).toContain('; next page ');
  });

  it('reports the same counts as a direct read of etcd', async () => {
    const args = ['get', 'events', '-A', '--chunk-size=0', '-o', 'name', '--verbose'];
    const through = await run(...args, '--context=test', '--server-counters');
    const direct = await etcdList(cluster, args);
    expect(through.stdout).toBe(direct.stdout);
    const counts = /\d+ fetched : \d+ evaluated : \d+ returned/;
    expect(counts.exec(through.stderr)?.[0]).toBe(counts.exec(direct.stderr)?.[0]);
  });

  it('finds the cost of events.k8s.io, which the server counts as events', async () => {
    const { stderr } = await run(
      'get',
      'events.events.k8s.io',
      '--context=test',
      '--server-counters',
    );
    expect(stderr).toMatch(/\d+ returned {3}from etcd/);
  });

  it('lists without counters if the metrics are forbidden', async () => {
    const { code, stdout, stderr } = await run(
      'get',
      'nodes',
      '-oname',
      '--context=reader',
      '--server-counters',
    );
    expect([code, stdout]).toEqual([0, 'node/rack-1\n']);
    expect(stderr).toContain('counters are unknown: this user may not read /metrics');
  });

  it.each([
    [['--context', '.'], env],
    [['--kubeconfig', cluster.api.kubeconfig], {}],
    [['--kubeconfig', cluster.api.kubeconfig, '--context', 'reader'], {}],
  ])('finds the cluster with %j', async (flags, variables) => {
    const args = ['get', 'node/rack-1', '-o', 'name', ...flags];
    expect((await runCommand(args, { env: variables })).stdout).toBe('node/rack-1\n');
  });

  it.each([
    ['nodes', 0],
    ['nodes --server-counters', 2],
    ['nodes --receipt=json', 2],
    ['node/rack-1 --server-counters', 0],
    ['nodes --continue=e30 --server-counters', 1],
  ])('get %s reads the metrics %d times', async (args, times) => {
    const { flag, paths } = await startProxy(() => undefined);
    await run('get', ...args.split(' '), flag);
    expect(paths.filter((path) => path === '/metrics')).toHaveLength(times);
    expect(paths.filter((path) => path.startsWith('/api/v1/nodes'))).toHaveLength(1);
  });

  it("works out etcd's pages for a user without the metrics", async () => {
    const { stderr } = await run('get', 'pods', '-l', 'no-such', '--limit=10', '--context=reader');
    expect(stderr).toMatch(
      /^Your API server \(Kubernetes 1\.\d+, (?:default settings|inferred|estimated)\) reads /m,
    );
    expect(stderr).toMatch(/reads? 61 keys from etcd in 3 requests\.$/m);
    expect(stderr).toMatch(/ 10 +█+\n.* 20 +█+\n.* 31 +█+\nThis tool sent [12] extra request/);
    expect(stderr).not.toContain('warning');
  });

  it('counts the keys only after the second scrape', async () => {
    const { flag, paths } = await startProxy(() => undefined);
    await run('get', 'pods', '-l', '!no-such', '--limit=2', '--receipt=json', flag);
    const sent = paths.flatMap((path) => /^\/metrics|limit=\d+/.exec(path) ?? []);
    expect(sent).toEqual(['/metrics', 'limit=2', '/metrics', 'limit=1', 'limit=1']);
  });

  it('shows the size of the replies and the number of remaining objects', async () => {
    const args = ['get', 'pods', '--limit=2', '--context=reader'];
    expect((await run(...args)).stderr).toMatch(
      /^1 request to the API server · [\d.]+ kB · .* · resourceVersion \d+\n(?:.*\n)*59 more objects follow; /m,
    );
    const line = (await run(...args, '--receipt=json')).stderr.trim().split('\n').at(-1);
    const receipt = JSON.parse(line ?? '') as { bytes: number };
    expect(receipt).toMatchObject({ requests: 1, rows: 2, etcd: null, remainingItemCount: 59 });
    expect(receipt.bytes).toBeGreaterThan(1000);
  });

  it('stops at --command-timeout', async () => {
    const { flag } = await startProxy(() => new Promise(() => undefined));
    const { code, stderr } = await run('get', 'pods', flag, '--command-timeout=50ms');
    expect(code).toBe(1);
    expect(stderr).toMatch(/^error: .*did not finish in .*--command-timeout/m);
  });

  it('applies --byte-budget to each page', async () => {
    const args = ['get', 'pods', '-o', 'name', '--context=reader', '--byte-budget=30kB'];
    const whole = await run(...args);
    expect([whole.code, whole.stderr]).toEqual([1, expect.stringContaining('--byte-budget')]);
    expect((await run(...args, '--chunk-size=5')).code).toBe(0);
  });

  it('gives VS Code the contexts and the metrics', async () => {
    for (const [name, value] of Object.entries(env)) vi.stubEnv(name, value);
    onTestFinished(() => void vi.unstubAllEnvs());
    const client = await startClient();
    onTestFinished(() => client.stop());
    const context = 'test';
    expect((await client.request('etcdList/contexts', {})).names).toContain(context);
    await api.get('/api/v1/events');
    const { tables } = await client.request('etcdList/contextMetrics', { context, seconds: 0 });
    expect(tables[1]?.rows.map(({ cells }) => cells[0]?.text)).toContain('events');
  });

  it('prints one error for an unknown context', async () => {
    const { code, stderr } = await run('usage', '--context', 'nowhere');
    expect(code).toBe(1);
    expect(stderr).toMatch(/^error: the kubeconfig has no context nowhere: .*\n$/);
  });
});
