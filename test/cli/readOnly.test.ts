/** Every command sends only reads, to every version of etcd. */
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { startDemoEtcd, type DemoEtcd } from '#engine/sources/demo/demoEtcd';
import { seedCluster } from '#engine/sources/demo/seed/seed';
import { etcdMissing, startEtcd, type EtcdOptions, type EtcdVersion } from '#test/etcd/etcdServer';
import { RawEtcd } from '#test/etcd/rawEtcd';
import { notReadOnly } from '#test/etcd/readOnly';
import { startRecordingProxy } from '#test/etcd/recordingProxy';
import { runCommand } from '#test/processes/inProcess';

const tokenOfLatest = Buffer.from('{"v":"meta.k8s.io/v1","rv":-1,"start":"a"}').toString(
  'base64url',
);

const client = join(import.meta.dirname, '../support/processes/getPaths.mjs');

/** Every command and its exit code, with each set of flags that changes how it reads. */
const commands: readonly (readonly [readonly string[], number])[] = [
  [['get', 'pods'], 0],
  [['get', 'pods', '-l', 'app=nginx', '--limit=5', '-o', 'json'], 0],
  [['get', 'pods', '--chunk-size=0', '--stream=on', '-o', 'name'], 0],
  [['get', 'pods', '--chunk-size=0', '--stream=off', '--skip-unreadable'], 0],
  [['get', 'pods', '--limit=50', '--follow', '--receipt=json'], 0],
  [['get', 'pods', '--resource-version=99999999'], 1],
  [['get', 'nodes', '-o', 'wide', '--serializable'], 0],
  [['get', 'pod', 'no-such-pod', '-n', 'default'], 1],
  [['get', 'secrets', '-o', 'yaml', '--limit=2'], 0],
  [['get', 'widgets', '--limit=2'], 0],
  [['get', 'gadgets.example.com'], 2],
  [['get', '/registry/services/', '-o', 'ndjson'], 0],
  [['serve', process.execPath, client, '/apis', '/api/v1/pods'], 0],
  [['resources'], 0],
  [['history', 'pods', '--limit=1', '--yes'], 0],
  [['recover', 'nodes', '--yes'], 0],
  [['usage'], 0],
  [['overview'], 0],
  [['usage', '--exact', '--yes', '-o', 'json'], 0],
  [['audit', join(import.meta.dirname, 'queries', 'audit.jsonl')], 0],
  [['probe'], 0],
  [['doctor'], 0],
  [['token', 'encode', '--rv', '7', '--key', '/r/p/a', '--prefix', '/r/p/'], 0],
  [['token', 'check', tokenOfLatest], 0],
  [['help'], 0],
  [['run', join(import.meta.dirname, 'queries', 'read.etcdlist')], 0],
  [['lint', join(import.meta.dirname, 'queries')], 0],
  [['lint', '-A', '--yes'], 0],
  [['explain', 'pods', '-l', 'app=nginx', '--limit=10'], 0],
  [['get', 'pods', '--serve-from=watch-cache', '--resource-version=0'], 0],
  [['compare', 'pods', '-l', 'app=nginx', '--limit=5', '--yes'], 0],
  [['metrics', join(import.meta.dirname, 'queries', 'read.etcdlist')], 1],
];

/** These commands do not connect to etcd. */
const withoutEndpoint = new Set(['token encode', 'help', 'metrics']);
const nameOf = ([first = '', second = '']: readonly string[]): string =>
  first === 'token' ? `${first} ${second}` : first;

let seeded: DemoEtcd;

beforeAll(async () => {
  seeded = await startDemoEtcd();
  await seedCluster(seeded.store, { pods: 200 });
});

afterAll(async () => {
  await seeded.stop();
});

async function runAll(connection: readonly string[], env: Record<string, string>): Promise<void> {
  const outcomes: unknown[] = [];
  for (const [args] of commands) {
    const more = withoutEndpoint.has(nameOf(args)) ? [] : connection;
    const argv = args[0] === 'serve' ? [...more, ...args] : [...args, ...more];
    const { code, stderr } = await runCommand(argv, { env });
    outcomes.push([args.join(' '), code, code === 2 ? stderr.includes('gadgets') : true]);
  }
  expect(outcomes).toEqual(commands.map(([args, code]) => [args.join(' '), code, true]));
}

/** Running every command is slow while other tests run. */
const patienceMs = 600_000;

const rpcs = (paths: Iterable<string>): string[] =>
  [...new Set(paths)].map((path) => path.slice(path.lastIndexOf('/') + 1)).sort();

it('covers every command', async () => {
  const { stdout } = await runCommand([]);
  const names = stdout.split('\n').flatMap((line) => /^ {2}(\w+)/.exec(line)?.[1] ?? []);
  const withoutEtcd = ['demo', 'completion', 'lsp'];
  // `mcp` needs a client, so mcp.test.ts checks its calls.
  expect(new Set([...commands.map(([args]) => args[0]), ...withoutEtcd, 'mcp'])).toEqual(
    new Set(names),
  );
});

it(
  'every command only reads the embedded etcd',
  async () => {
    const before = seeded.calls.length;
    const revision = seeded.store.revision;
    await runAll(['--endpoints', seeded.endpoint], {});
    const user = ['get', 'pods', '--user=root', '--endpoints', seeded.endpoint];
    await runCommand(user, { env: { ETCDCTL_PASSWORD: 'x' } });
    const paths = seeded.calls.slice(before).map(({ method }) => method);
    expect(notReadOnly(paths)).toEqual([]);
    expect(rpcs(paths)).toEqual(expect.arrayContaining(['Authenticate', 'Range', 'RangeStream']));
    expect(seeded.store.revision).toBe(revision);
  },
  patienceMs,
);

const rootPassword = 'root-secret';

const realOnes: readonly (readonly [EtcdVersion, EtcdOptions, readonly string[]])[] = [
  ['3.7', {}, ['Range', 'RangeStream', 'Status']],
  ['3.6', { auth: { rootPassword } }, ['Authenticate', 'Range', 'Status']],
];

describe.each(realOnes)('etcd %s', (version, options, expected) => {
  it.skipIf(etcdMissing(version))(
    'is only read by every command',
    async () => {
      // Own etcd: its revision must not move.
      const etcd = await startEtcd(version, options);
      const proxy = await startRecordingProxy(etcd.endpoint);
      const source = new RawEtcd(seeded.endpoint);
      try {
        const everything = { key: Uint8Array.of(0), rangeEnd: Uint8Array.of(0) };
        const { kvs } = await source.range(everything);
        await etcd.writer.bulkLoad(kvs.map(({ key, value }) => [key, value] as const));
        const revision = await etcd.writer.revision();
        const env = { ETCDCTL_PASSWORD: rootPassword };
        const user = options.auth === undefined ? [] : ['--user=root'];
        await runAll(['--endpoints', proxy.endpoint, ...user], env);
        expect(notReadOnly(proxy.everPaths)).toEqual([]);
        expect(rpcs(proxy.everPaths)).toEqual(expect.arrayContaining([...expected]));
        expect(await etcd.writer.revision()).toBe(revision);
      } finally {
        source.close();
        await proxy.close();
        await etcd.stop();
      }
    },
    patienceMs,
  );
});
