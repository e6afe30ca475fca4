/** A read that misses keys, or outlives its revision, never passes for the whole answer. */
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { utf8, utf8Lossy } from '#common/cluster/bytes';
import { startDemoEtcd, type DemoEtcd } from '#engine/sources/demo/demoEtcd';
import { runCommand } from '#test/processes/inProcess';

// With the real limit, `usage` would send over 5,000 requests.
vi.mock(import('#engine/lists/targets/discover'), async (importOriginal) => {
  const real = await importOriginal();
  const discoverPrefixes: typeof real.discoverPrefixes = (etcd, root, signal, onFound, _, within) =>
    real.discoverPrefixes(etcd, root, signal, onFound, 4, within);
  return { ...real, discoverPrefixes };
});

type Put = (kind: string, name: string, namespace?: string) => void;

interface Setup {
  /** Keys of another program. */
  readonly others?: readonly string[];
  /** Write and compact just before the first read of ConfigMaps. */
  readonly compacts?: boolean;
  readonly change?: (put: Put, remove: (path: string) => void) => void;
}

async function start({ others = [], compacts = false, change }: Setup) {
  let isDue = compacts;
  const etcd: DemoEtcd = await startDemoEtcd({
    onCall: () => {
      const { key = utf8('') } = (etcd.calls.at(-1)?.request ?? {}) as { key?: Uint8Array };
      if (!isDue || !utf8Lossy(key).startsWith('/registry/configmaps/')) return;
      isDue = false;
      put('ConfigMap', 'late', 'shop');
      etcd.store.compact(etcd.store.revision);
    },
  });
  onTestFinished(() => etcd.stop());
  function put(kind: string, name: string, namespace?: string): void {
    const key = ['/registry', `${kind.toLowerCase()}s`, namespace, name].filter(Boolean).join('/');
    const object = { apiVersion: 'v1', kind, metadata: { name, namespace } };
    etcd.store.put(utf8(key), utf8(JSON.stringify(object)));
  }
  put('Namespace', 'shop');
  put('ConfigMap', 'settings', 'shop');
  put('Secret', 'db', 'shop');
  for (const key of others) etcd.store.put(utf8(key), utf8('1'));
  change?.(put, (path) => etcd.store.delete(utf8(`/registry/${path}`)));
  return (words: string) => runCommand([...words.split(' '), `--endpoints=${etcd.endpoint}`]);
}

const flags = (root: string, count: number): string[] =>
  Array.from({ length: count }, (_, i) => `${root}/other${i}`);

const flat = (text: string): string => text.replaceAll(/\s+/g, ' ');

describe('with more prefixes than are read', () => {
  const GAP = '2 keys after /registry/other1';
  const run = async (words: string) => (await start({ others: flags('/registry', 3) }))(words);

  it('recover prints what it found, names the gap, and exits with 1', async () => {
    const { code, stdout, stderr } = await run('recover -n shop --show-secrets');
    expect([code, stdout]).toEqual([1, expect.stringContaining('name: settings')]);
    expect(flat(stderr)).toContain(GAP);
    expect(stderr).not.toContain('create -f');
  });

  it('recover does not take a new namespace for empty, if its keys follow the cut', async () => {
    const runThere = await start({
      others: flags('/registry', 4),
      change: (put, remove) => {
        for (const key of ['configmaps/shop/settings', 'secrets/shop/db', 'namespaces/shop']) {
          remove(key);
        }
        put('Namespace', 'shop');
        put('Secret', 'renewed', 'shop');
      },
    });
    const { stdout } = await runThere('recover secrets -n shop --show-secrets');
    expect(stdout).toContain('name: renewed');
  });

  it('recover names a gap in a second root', async () => {
    const runThere = await start({ others: flags('/openshift.io', 5) });
    const { code, stderr } = await runThere('recover -n shop --show-secrets');
    expect([code, flat(stderr)]).toEqual([
      1,
      expect.stringContaining('after /openshift.io/other3'),
    ]);
  });

  it.each([
    ['recover secrets -n shop --show-secrets', 'name: db'],
    ['usage secrets -o csv', 'secrets,shop,1,'],
  ])('%s finds a resource that follows the cut', async (words, text) => {
    const { code, stdout, stderr } = await run(words);
    expect([code, stdout]).toEqual([0, expect.stringContaining(text)]);
    expect(stderr).not.toContain('prefixes');
  });

  it.each([
    ['/app/', true],
    ['/reg', false],
    ['/registry/other', false],
  ])('usage %s is exact only if it lies outside of the root', async (prefix, exact) => {
    const runThere = await start({ others: [...flags('/registry', 3), '/app/a'] });
    const { stdout } = await runThere(`usage ${prefix} -o json`);
    expect(JSON.parse(stdout)).toMatchObject({ exact });
  });

  it('usage is not exact, and does not count the rest as outside of the root', async () => {
    expect(JSON.parse((await run('usage -o json')).stdout)).toMatchObject({
      exact: false,
      otherKeys: 0,
      verdict: { sentences: ['The keys that were read do not show what fills etcd.'] },
      notes: expect.arrayContaining([expect.stringContaining(GAP)]) as unknown,
    });
  });

  it.each([
    ['usage', 'stdout'],
    ['usage -o csv', 'stderr'],
    ['resources', 'stderr'],
    ['resources --storage -y', 'stderr'],
  ] as const)('%s keeps its rows, and names the gap on %s', async (words, stream) => {
    const result = await run(words);
    expect(result).toMatchObject({
      code: 0,
      stdout: expect.stringContaining('configmaps') as string,
    });
    expect(flat(result[stream])).toContain(GAP);
  });

  it('resources --storage gives no all-clear', async () => {
    const { stdout } = await run('resources --storage -y');
    expect(stdout).toContain('may still mix encryption keys: not all prefixes were counted');
  });
});

it('does not warn if the prefixes just reach the limit', async () => {
  const run = await start({ others: flags('/registry', 1) });
  expect((await run('resources')).stderr).not.toContain('more than');
  expect(JSON.parse((await run('usage -o json')).stdout)).toMatchObject({ exact: true });
});

describe('with a compaction during the read', () => {
  const run = async (words: string) => (await start({ compacts: true }))(words);

  it('usage is not exact, and says why', async () => {
    expect(JSON.parse((await run('usage -o json')).stdout)).toMatchObject({
      exact: false,
      notes: expect.arrayContaining([expect.stringContaining('mix several revisions')]) as unknown,
    });
  });

  it('resources --storage warns', async () => {
    expect((await run('resources --storage -y')).stderr).toContain('mix several revisions');
  });

  it('recover says that it was interrupted, and names no flag', async () => {
    const { code, stdout, stderr } = await run('recover -n shop');
    expect([code, stdout]).toEqual([3, '']);
    expect(stderr).toMatch(/^1\. Protect the disks[^]*compacted during the recovery/);
    expect(stderr).not.toContain('--revision');
  });

  it('recover blames a --revision that was compacted before', async () => {
    const runThere = await start({ compacts: true });
    await runThere('get configmaps -A --stream=off');
    const { code, stderr } = await runThere('recover -n shop --revision=2');
    expect([code, stderr]).toEqual([3, expect.stringContaining('has compacted this revision')]);
    expect(stderr).toMatch(/^1\. Protect the disks/);
  });
});
