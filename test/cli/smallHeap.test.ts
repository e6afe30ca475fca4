import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { saveSnapshot } from '#test/backups/saveSnapshot';
import { etcdMissing, startEtcd } from '#test/etcd/etcdServer';
import { cli } from '#test/processes/cli';
import { tempFolder } from '#test/tempFolder';

const folder = tempFolder();

/** Long keys fill a heap with few writes: these have 40 MB. */
const KEYS = 10_000;
const keyOf = (i: number): string => `/registry/configmaps/web/${'a'.repeat(4000)}-${i}`;

const usage = (file: string, NODE_OPTIONS: string) =>
  cli.run(['usage', '--snapshot', join(folder, file), '-ojson'], { env: { NODE_OPTIONS } });

describe.skipIf(etcdMissing('3.6'))('usage of a snapshot, with a small heap', () => {
  beforeAll(async () => {
    const etcd = await startEtcd('3.6');
    try {
      await etcd.writer.put(keyOf(0), '{}');
      await saveSnapshot(etcd.url, join(folder, 'small.db'));
      await etcd.writer.bulkLoad(Array.from({ length: KEYS }, (_, i) => [keyOf(i), '{}']));
      await saveSnapshot(etcd.url, join(folder, 'large.db'));
    } finally {
      await etcd.stop();
    }
  });

  it('says that the keys do not fit, and names a heap size that works', async () => {
    const { code, stdout, stderr } = await usage('large.db', '--max-old-space-size=32');
    expect([code, stdout]).toEqual([2, '']);
    expect(stderr).toMatch(
      /^error: the snapshot .* its keys need more than the 32 MiB of heap .*\n$/,
    );
    const advised = await usage('large.db', /NODE_OPTIONS=([\w=-]+)/.exec(stderr)![1]!);
    expect(advised.code).toBe(0);
    expect(JSON.parse(advised.stdout)).toMatchObject({ total: { objects: KEYS } });
  });

  it('reads a snapshot whose keys fit', async () => {
    const { code, stdout } = await usage('small.db', '--max-old-space-size=32');
    expect(code).toBe(0);
    expect(JSON.parse(stdout)).toMatchObject({ total: { objects: 1 } });
  });
});
