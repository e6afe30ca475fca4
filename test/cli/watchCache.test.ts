/** `get --serve-from=watch-cache`. */
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { startDemoEtcd, type DemoEtcd } from '#engine/sources/demo/demoEtcd';
import { seedCluster } from '#engine/sources/demo/seed/seed';
import { utf8 } from '#common/cluster/bytes';
import type { WireRangeRequest } from '#engine/etcd/rpc/messages';
import { etcdBinary, startEtcd } from '#test/etcd/etcdServer';
import { cli, expectCalm, receiptOf } from '#test/processes/cli';
import { runCommand } from '#test/processes/inProcess';
import { requireOrSkip } from '#test/requireOrSkip';

let etcd: DemoEtcd;

beforeAll(async () => {
  etcd = await startDemoEtcd();
  await seedCluster(etcd.store, { pods: 1000 });
});

afterAll(async () => {
  await etcd.stop();
});

const get = (...args: string[]) => runCommand(['get', ...args, '--endpoints', etcd.endpoint]);
const cached = (...args: string[]) => get(...args, '--serve-from=watch-cache');
const lines = (text: string): string[] => text.split('\n').filter((line) => line !== '');

describe('a list from a watch cache', () => {
  it('returns the same rows as etcd, with every kind of paging', async () => {
    const ways = [
      [],
      ['--chunk-size=0'],
      ['--chunk-size=170', '-l', 'app=nginx'],
      ['--limit=9', '--follow', '-l', 'app=nginx', '--field-selector', 'status.phase=Running'],
      ['-n', 'billing-dev', '-o', 'json'],
    ];
    for (const way of ways) {
      const [ours, theirs] = await Promise.all([cached('pods', ...way), get('pods', ...way)]);
      expect([ours.code, theirs.code]).toEqual([0, 0]);
      // Column widths depend on the first chunk, and ages on the time of the run.
      const rows = (text: string): string => text.replace(/ +(\d+[dhms]\w* )?/g, ' ');
      expect(rows(ours.stdout)).toBe(rows(theirs.stdout));
      expect(lines(ours.stdout).length).toBeGreaterThan(5);
    }
  });

  it('reports the size of the cache, and asks etcd only for its revision', async () => {
    const { stderr } = await cached('pods', '--limit=3', '--receipt=json', '-o', 'name');
    expect(stderr).toMatch(/^note: filling a watch cache of pods: 1,000 objects, about /);
    expect(stderr).toMatch(/^note: it holds 1,000 objects \(.* MB\) as of revision /m);
    const { requests, total } = receiptOf(stderr);
    expect(requests.map(({ operation }) => operation)).toEqual(['getCurrentResourceVersion']);
    expect(total).toMatchObject({
      requests: 1,
      fetched: 3,
      returned: 3,
      remainingItemCount: 997,
      servedBy: 'watchcache',
    });
  });

  it('ignores the limit at resource version 0, without a note about API servers', async () => {
    const { stdout, stderr } = await cached(
      'pods',
      '--limit=3',
      '--resource-version=0',
      '-o',
      'name',
    );
    expect(lines(stdout)).toHaveLength(1000);
    expect(stderr).toContain('from the watch cache · 0 requests · 0 B · ');
    expect(stderr).not.toContain('an API server answers');
  });

  it('returns a continue token that also works with etcd', async () => {
    const first = await cached('pods', '--limit=3', '--receipt=json', '-o', 'name');
    const token = String(receiptOf(first.stderr).total?.['continue']);
    expect(Buffer.from(token, 'base64url').toString()).toMatch(/"start":"\w/);
    const more = ['pods', '--limit=3', `--continue=${token}`, '-o', 'name'];
    const [fromCache, fromEtcd] = await Promise.all([cached(...more), get(...more)]);
    expect(fromCache.stdout).toBe(fromEtcd.stdout);
    expect(lines(fromCache.stdout)).toHaveLength(3);
  });

  it('passes tokens on to etcd where the gate ListFromCacheSnapshot is off', async () => {
    const asked = ['pods', '--limit=400', '--follow', '--receipt=json', '-o', 'name'];
    const off = '--feature-gates=ListFromCacheSnapshot=false';
    const [without, by] = await Promise.all([cached(...asked, off), cached(...asked)]);
    expect(lines(without.stdout)).toHaveLength(1000);
    expect(without.stdout).toBe(by.stdout);
    expect(receiptOf(by.stderr).total?.['servedBy']).toBe('watchcache');
    expect(receiptOf(without.stderr).total?.['servedBy']).toBe('mixed');
  });

  it('fails before the fill if the cache would be too large', async () => {
    const refused = await cached('pods', '--watch-cache-limit=1MiB');
    expect(refused.code).toBe(1);
    expect(refused.stdout).toBe('');
    expect(refused.stderr).toMatch(
      /^error: a watch cache of 1,000 objects would take about \d+\.\d MB, more than its limit of 1\.0 MB: raise --watch-cache-limit, or list without the watch cache\n$/,
    );
    expectCalm(refused);
  });

  it('fails with the key of an unreadable object', async () => {
    const key = utf8('/registry/configmaps/broken/one');
    etcd.store.put(key, utf8('k8s\0\u0001'));
    try {
      const refused = await cached('configmaps');
      expect(refused.code).toBe(1);
      expect(refused.stderr).toMatch(
        /^error: \/registry\/configmaps\/broken\/one cannot be read: .*; a watch cache needs all objects of a resource: list from etcd$/m,
      );
      expect(refused.stderr).not.toContain('--skip-unreadable');
      expectCalm(refused);
    } finally {
      etcd.store.delete(key);
    }
  });
});

/** Unrefs every timer, so that Node.js exits while the program awaits one. */
const unrefTimers =
  '--import=data:text/javascript,const{setTimeout:t}=globalThis;globalThis.setTimeout=(...a)=>t(...a).unref()';

describe('while etcd compacts in the middle of the fill', () => {
  const objects = 10_001;
  let compacting: DemoEtcd;
  let compactions = 0;
  beforeAll(async () => {
    compacting = await startDemoEtcd({
      onCall: () => {
        const { revision = 0n } = compacting.calls.at(-1)!.request as Partial<WireRangeRequest>;
        if (revision === 0n || compactions > 0) return undefined;
        compactions++;
        compacting.store.compact(compacting.store.put(utf8('/other'), utf8('x')));
        return undefined;
      },
    });
    compacting.store.bulkLoad(
      Array.from({ length: objects }, (_, i) => {
        const metadata = { name: `c${i}`, namespace: 'a' };
        const object = { apiVersion: 'v1', kind: 'ConfigMap', metadata };
        return { key: utf8(`/registry/configmaps/a/c${i}`), value: utf8(JSON.stringify(object)) };
      }),
    );
  });
  beforeEach(() => {
    compactions = 0;
  });
  afterAll(() => compacting.stop());

  // Runs as a process, since only then can Node.js exit too early.
  const fill = (env?: Record<string, string>) =>
    cli.run(
      [
        ...['get', 'configmaps', '-o', 'name', '--stream=off', '--serve-from=watch-cache'],
        ...['--endpoints', compacting.endpoint],
      ],
      { env: env ?? {} },
    );

  it('fills the cache again and lists all objects', async () => {
    const result = await fill();
    expect([result.code, lines(result.stdout).length, compactions]).toEqual([0, objects, 1]);
    expectCalm(result);
  });

  it('fails instead of ending with 0 when nothing keeps the process alive', async () => {
    const result = await fill({ NODE_OPTIONS: unrefTimers });
    expect([result.code, result.stdout]).toEqual([1, '']);
    expect(result.stderr).toMatch(/^error: etcd-list ended before its work was done/m);
    expectCalm(result);
  });
});

const has34 = requireOrSkip('etcd 3.4', etcdBinary('3.4'), 'it is looked for in the system');
describe.skipIf(has34)('on etcd 3.4', () => {
  it('says that consistent lists go to etcd, which serves them', async () => {
    // Own etcd: after a write elsewhere, a cache on 3.4 would not reach the revision of the token.
    const old = await startEtcd('3.4');
    try {
      for (let i = 0; i < 5; i++) {
        const object = {
          apiVersion: 'v1',
          kind: 'ConfigMap',
          metadata: { name: `c${i}`, namespace: 'a' },
        };
        await old.writer.put(`/registry/configmaps/a/c${i}`, utf8(JSON.stringify(object)));
      }
      const { code, stderr, stdout } = await runCommand([
        ...['get', 'configmaps', '--limit=2', '--follow', '--receipt=json', '-o', 'name'],
        ...['--serve-from=watch-cache', '--endpoints', old.endpoint],
      ]);
      expect([code, lines(stdout).length]).toEqual([0, 5]);
      expect(stderr).toContain('lists without a resource version go to etcd, because');
      const { requests, total } = receiptOf(stderr);
      expect(requests.map(({ operation }) => operation)).toEqual(['list']);
      expect(total?.['servedBy']).toBe('mixed');
    } finally {
      await old.stop();
    }
  });
});
