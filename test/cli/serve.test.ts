/** How `serve` starts and ends. Node.js stands in for kubectl. */
import { execFile, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { startDemoEtcd, type DemoEtcd } from '#engine/sources/demo/demoEtcd';
import { seedCluster } from '#engine/sources/demo/seed/seed';
import { reservePort } from '#test/network/ports';
import { cli, expectCalm, type RunOptions } from '#test/processes/cli';

const node = process.execPath;
const client = join(import.meta.dirname, '../support/processes/getPaths.mjs');
let etcd: DemoEtcd;

beforeAll(async () => {
  etcd = await startDemoEtcd();
  await seedCluster(etcd.store, { pods: 30 });
});

afterAll(() => etcd.stop());

const serve = (args: readonly string[], options?: RunOptions) =>
  cli.run(['serve', '--endpoints', etcd.endpoint, ...args], options);

const firstOutput = async ({ stdout }: ChildProcess): Promise<string> =>
  String((await once(stdout!, 'data'))[0]).trim();

it('gives the program its input and only our cluster, and removes the kubeconfig', async () => {
  const env = {
    KUBECONFIG: 'mine',
    HELM_KUBECONTEXT: 'prod',
    HELM_NAMESPACE: 'shop',
    ELECTRON_RUN_AS_NODE: '1',
  };
  const script = 'JSON.stringify({ ...process.env, input: fs.readFileSync(0, "utf8") })';
  const { stdout, stderr } = await serve([node, '-p', script], { env, input: 'typed' });
  const seen = JSON.parse(stdout) as Record<string, string>;
  const folder = dirname(seen['KUBECONFIG']!);
  expect(seen).toMatchObject({
    input: 'typed',
    HELM_NAMESPACE: 'shop',
    KUBECACHEDIR: join(folder, 'cache'),
  });
  expect(seen['HELM_KUBECONTEXT']).toBeUndefined();
  expect(seen['ELECTRON_RUN_AS_NODE']).toBeUndefined();
  expect(existsSync(folder)).toBe(false);
  expect(stderr).toContain('no watch cache protects this etcd');
});

it('prints the short receipt of one list, also inside demo', async () => {
  const args = ['demo', '--pods=30', 'serve', node, client, '/api/v1/pods?limit=500'];
  const { stdout, stderr } = await cli.run(args);
  expect(stdout).toBe('200\n');
  expect(stderr).toMatch(/^list pods: limit 500\n30 keys · 1 request · .*\n(?!.)/m);
  expect(stderr).not.toContain('watch cache');
});

it('warns only if the program never asked our server', async () => {
  expect((await serve([node, '-p', '1'])).stderr).toContain('may have used another cluster');
  expect((await serve([node, client, '/version'])).stderr).not.toContain('another cluster');
});

it('prints a table for several lists, the largest first', async () => {
  const paths = ['/api/v1/namespaces/none/pods?limit=9', '/api/v1/pods?labelSelector=a%3Db'];
  const { stderr } = await serve([node, client, ...paths]);
  expect(stderr.trimEnd().split('\n').slice(-3)).toEqual([
    expect.stringMatching(/^ +1 +none +1 +30 +0 .* pods -l a=b$/),
    expect.stringMatching(/^ +1 +9 +1 +0 +0 .* pods -n none$/),
    expect.stringMatching(/^ +2 +2 +30 +0 .* total$/),
  ]);
});

it('leaves signals to the program, and returns the one that ended it', async () => {
  const script =
    'process.on("SIGINT", () => console.log("got")); console.log("up"); setInterval(() => {}, 1e6)';
  const whileRunning = async (child: ChildProcess): Promise<void> => {
    for (const signal of ['SIGINT', 'SIGINT', 'SIGTERM'] as const) {
      await firstOutput(child);
      child.kill(signal);
    }
  };
  expect(await serve([node, '-e', script], { whileRunning })).toMatchObject({
    code: 143,
    stdout: 'up\ngot\ngot\n',
  });
});

it('serves until Ctrl-C without a command, with a line for each list', async () => {
  let file = '';
  const whileRunning = async (child: ChildProcess): Promise<void> => {
    try {
      file = (await firstOutput(child)).replace('export KUBECONFIG=', '');
      expect([file, dirname(file)].map((path) => statSync(path).mode & 0o777)).toEqual([
        0o600, 0o700,
      ]);
      const args = [client, '/api/v1/pods?limit=4', '/api/v1/pods'];
      await promisify(execFile)(node, args, { env: { KUBECONFIG: file } });
    } finally {
      child.kill('SIGINT');
    }
  };
  const { code, stderr } = await serve([], { whileRunning });
  expect(code).toBe(0);
  expect(stderr).toContain('kubectl --context etcd-list ');
  expect(stderr.match(/(?<=^pods: .*returned )\d+/gm)).toEqual(['30', '4']);
  expect(existsSync(dirname(file))).toBe(false);
});

it.each([
  ['no-such-program', 2, '"no-such-program" was not found'],
  [import.meta.dirname, 1, 'cannot run'],
])('says why it cannot run %s', async (program, code, text) => {
  const result = await serve([program]);
  expectCalm(result);
  expect(result.stderr).toContain(text);
  expect(result.code).toBe(code);
});

it('starts no program if etcd is unreachable', async () => {
  const args = ['serve', `--endpoints=127.0.0.1:${await reservePort()}`, '--dial-timeout=1s'];
  expect(await cli.run([...args, node, '-p', '1'])).toMatchObject({ code: 1, stdout: '' });
});
