/** Runs against kine releases that each lack different etcd reads. */
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { utf8 } from '#common/cluster/bytes';
import { kineMissing, startKine } from '#test/etcd/kineServer';
import { startOldKine } from '#test/etcd/oldKine';
import { runCommand } from '#test/processes/inProcess';

const object = (apiVersion: string, kind: string, name: string, more: object = {}): Uint8Array => {
  const metadata = { name, namespace: 'web', labels: { app: name.slice(0, 1) } };
  return utf8(JSON.stringify({ apiVersion, kind, metadata, ...more }));
};

const definition = (plural: string, shortNames: readonly string[]): Uint8Array => {
  const names = { plural, kind: 'Widget', singular: plural.slice(0, -1), shortNames };
  const versions = [{ name: 'v1', served: true, storage: true }];
  const spec = { group: 'example.com', scope: 'Namespaced', names, versions };
  const apiVersion = 'apiextensions.k8s.io/v1';
  return object(apiVersion, 'CustomResourceDefinition', `${plural}.example.com`, { spec });
};

const definitions = '/registry/apiextensions.k8s.io/customresourcedefinitions';

/** More than the ten objects in a stream's first message. */
const configMaps = Array.from({ length: 12 }, (_, i) => `m${String(i + 10)}`);

/** Deliberately not in key order. */
const entries: readonly (readonly [string, Uint8Array])[] = [
  ...['b2', 'c1', 'a1', 'b1', 'a2'].map(
    (name) => [`/registry/pods/web/${name}`, object('v1', 'Pod', name)] as const,
  ),
  [`${definitions}/widgets.example.com`, definition('widgets', ['wd'])],
  [`${definitions}/gadgets.example.com`, definition('gadgets', ['gd'])],
  ...configMaps.map(
    (name) => [`/registry/configmaps/web/${name}`, object('v1', 'ConfigMap', name)] as const,
  ),
  ['/registry/example.com/widgets/web/w', object('example.com/v1', 'Widget', 'w')],
];

interface Kine {
  readonly url: string;
  /** A compacted revision. */
  readonly expired: bigint;
  stop(): void | Promise<void>;
}

async function oldKine(release: '0.11.8' | '0.13.19'): Promise<Kine> {
  const kine = await startOldKine(release, entries, 3n);
  const stop = (): void => {
    kine.stop();
  };
  return { url: `http://${kine.endpoint}`, expired: 2n, stop };
}

async function currentKine(): Promise<Kine> {
  const kine = await startKine();
  const { url, writer } = kine;
  const revisions: bigint[] = [];
  for (const [key, value] of entries) revisions.push(await writer.put(key, value));
  await writer.compact(revisions.at(-1)!);
  return { url, expired: revisions[2]!, stop: () => kine.stop() };
}

describe.each([
  ['0.11.8', () => oldKine('0.11.8')],
  ['0.13.19', () => oldKine('0.13.19')],
  ['with SQLite', currentKine],
] as const)('kine %s', (_, start) => {
  const isCurrent = start === currentKine;
  if (isCurrent && kineMissing()) {
    // A suite without a test fails.
    it.skip('needs kine', () => undefined);
    return;
  }
  let kine: Kine;
  beforeAll(async () => {
    kine = await start();
  });
  afterAll(() => kine.stop());

  const run = (...words: string[]) => runCommand([...words, '--endpoints', kine.url]);
  const get = (...words: string[]) => run('get', ...words, '-o', 'name');
  const pods = (...names: string[]) => names.map((name) => `pod/${name}\n`).join('');

  it('lists all objects in order, with and without pages', async () => {
    for (const flags of [[], ['--chunk-size=2'], ['--limit=2', '--follow'], ['--serializable']]) {
      const { code, stdout } = await get('pods', '-A', ...flags);
      expect([flags, code, stdout]).toEqual([flags, 0, pods('a1', 'a2', 'b1', 'b2', 'c1')]);
    }
  });

  it('lists every kind of one namespace', async () => {
    const keys = entries.map(([key]) => key).filter((key) => key.includes('/web/'));
    for (const flags of [[], ['--limit=0'], ['--limit=2', '--follow']]) {
      const { stdout } = await run('get', '/registry/', '-nweb', '--keys-only', ...flags);
      expect([flags, stdout.trim().split('\n')]).toEqual([flags, keys.toSorted()]);
    }
  });

  it('refuses history', async () => {
    const { code, stderr } = await run('history', 'pods');
    expect(code).toBe(2);
    expect(stderr).toContain('this server is kine');
  });

  it('returns the first page, and the next one from its token', async () => {
    const first = await get('pods', '-A', '--limit=2', '--receipt=json');
    expect(first.stdout).toBe(pods('a1', 'a2'));
    const total = first.stderr.split('\n').find((line) => line.startsWith('{"type":"total"'));
    const { continue: token } = JSON.parse(total ?? '') as { continue: string };
    expect((await get('pods', '-A', '--limit=2', `--continue=${token}`)).stdout).toBe(
      pods('b1', 'b2'),
    );
    expect((await run('token', 'check', token)).stderr).toMatch(/^note: still valid on \S+\n$/);
  });

  it('reports a token whose revision is compacted', async () => {
    const key = ['--key=/registry/pods/a/b', '--prefix=/registry/pods/'];
    const made = await runCommand(['token', 'encode', `--rv=${kine.expired}`, ...key]);
    const { code, stderr } = await run('token', 'check', made.stdout.trim());
    expect([code, stderr]).toEqual([3, expect.stringContaining('410 Gone')]);
  });

  it('returns all twelve objects when the first page has ten', async () => {
    const { code, stdout } = await get('configmaps', '-A', '--limit=10', '--follow');
    expect([code, stdout]).toEqual([0, configMaps.map((name) => `configmap/${name}\n`).join('')]);
  });

  it('filters pages', async () => {
    const { stdout } = await get('pods', '-A', '-l', 'app in (b,c)', '--limit=1', '--follow');
    expect(stdout).toBe(pods('b1', 'b2', 'c1'));
  });

  it('resolves short names and lists the stored resources', async () => {
    expect((await get('wd', '-A')).stdout).toBe('widget.example.com/w\n');
    const { code, stdout } = await run('resources');
    expect(code).toBe(0);
    expect(stdout).toMatch(/^pods +5 +namespaced/m);
    expect(stdout).toMatch(/^widgets\.example\.com +1 +namespaced/m);
  });

  it('measures usage, and says that the history is unknown', async () => {
    const { code, stdout, stderr } = await run('usage');
    expect([code, stderr]).toEqual([0, expect.stringContaining('note: read ')]);
    expect(stdout).toMatch(/ takes? \d+ % of the data \(/);
    expect(stdout).toMatch(/^configmaps +12 /m);
    expect(stdout).toContain('The history is unknown');
  });

  if (isCurrent) {
    it('reads each value once for usage', async () => {
      // usage reads ten typical objects of a resource again, so it needs far more than those.
      const own = await startKine();
      onTestFinished(() => own.stop());
      const data = { text: 'x'.repeat(2000) };
      for (let i = 0; i < 100; i++) {
        const value = object('v1', 'ConfigMap', `m${i}`, { data });
        await own.writer.put(`/registry/configmaps/web/m${i}`, value);
      }

      const { stdout } = await runCommand(['usage', '-o', 'json', '--endpoints', own.url]);
      const { read, total } = JSON.parse(stdout) as Record<'read' | 'total', { bytes: number }>;
      expect(read.bytes).toBeLessThan(1.5 * total.bytes);
    });
  }

  it('says that kine has no serializable reads', async () => {
    const { stderr } = await get('pods', '-A', '--serializable', '--receipt=json');
    expect(stderr).toContain('kine has no serializable reads');
    expect(stderr).toMatch(/"operation":"list(Stream)?",.*"serializable":false/);
  });

  it('exits with 3 when the revision is compacted', async () => {
    const exact = [`--resource-version=${kine.expired}`, '--resource-version-match=Exact'];
    for (const flags of [[], ['--stream=off'], ['-l', 'app=a', '--limit=1']]) {
      const { code, stderr } = await get('pods', '-A', ...exact, ...flags);
      expect([flags, code, stderr]).toEqual([flags, 3, expect.stringContaining('compacted')]);
    }
  });

  it('is identified as kine by probe', async () => {
    const { code, stdout } = await run('probe');
    expect(code).toBe(0);
    expect(stdout).toMatch(/ kine$/m);
    expect(stdout).toContain(isCurrent ? 'RangeStream: supported' : 'reason: The kine at ');
  });
});
