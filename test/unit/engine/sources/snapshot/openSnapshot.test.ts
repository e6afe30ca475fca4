import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import * as fc from 'fast-check';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { runApp } from '#cli/app';
import { prefixEnd, utf8, utf8Lossy } from '#common/cluster/bytes';
import { systemClock } from '#common/time/clock';
import { EtcdError } from '#engine/etcd/errors';
import { plainRequest } from '#engine/lists/request';
import { openSource } from '#engine/sources/openSource';
import { sourceAtRevision } from '#engine/sources/sourceAtRevision';
import { encodeContinue } from '#engine/store/tokens/continueToken';
import { SnapshotFileError } from '#engine/sources/snapshot/errors';
import { openSnapshot } from '#engine/sources/snapshot/openSnapshot';
import { tempFolder } from '#test/tempFolder';
import { runs } from '#test/testSize';
import { keptContext } from '../../../cli/support';

/**
 * A snapshot of etcd 3.6: Pods a, b and c in the namespace web, of which a was written again and b was
 * deleted, and a ConfigMap that is longer than a page of the file.
 */
const small = gunzipSync(readFileSync(join(import.meta.dirname, 'small.db.gz')));

const folder = tempFolder();
const file = join(folder, 'small.db');
writeFileSync(file, small);

const { signal } = new AbortController();
const open = (path: string) =>
  openSnapshot(path, { clock: systemClock, signal, byteBudget: 2 ** 20 });

const registry = { key: utf8('/registry/'), rangeEnd: prefixEnd(utf8('/registry/')) };

describe('a snapshot', () => {
  it('has each key at its latest revision', async () => {
    const reader = await open(file);
    const { kvs, revision } = await reader.range(registry);
    reader.close();
    expect(revision).toBe(7n);
    expect(kvs.map(({ key, version }) => [utf8Lossy(key), version])).toEqual([
      ['/registry/configmaps/web/settings', 1n],
      ['/registry/pods/web/a', 2n],
      ['/registry/pods/web/c', 1n],
    ]);
  });

  it('leaves out the keys that were written before minModRevision', async () => {
    const reader = await open(file);
    const all = (await reader.range(registry)).kvs;
    const [, minModRevision = 0n] = all.map((kv) => kv.modRevision).sort((a, b) => Number(a - b));
    const { kvs } = await reader.range({ ...registry, minModRevision });
    reader.close();
    expect(kvs).toHaveLength(2);
    expect(kvs).toEqual(all.filter((kv) => kv.modRevision >= minModRevision));
  });

  it('asks for a larger heap if its index, or that of an older revision, would not fit', async () => {
    const reader = await open(file);
    onTestFinished(() => {
      reader.close();
      vi.unstubAllEnvs();
    });
    vi.stubEnv('NODE_OPTIONS', '--max-old-space-size=16');
    const advice = /more than the 16 MiB of heap .* NODE_OPTIONS=--max-old-space-size=128,/;
    await expect(open(file)).rejects.toThrow(advice);
    await expect(reader.range({ ...registry, revision: 3n })).rejects.toThrow(advice);
  });

  it('refuses a later revision, and a reply beyond the limit', async () => {
    const reader = await open(file);
    await expect(reader.range({ ...registry, revision: 8n })).rejects.toThrow(
      'the snapshot has only revisions 1 to 7',
    );
    reader.close();
    const tight = await openSnapshot(file, { clock: systemClock, signal, byteBudget: 5000 });
    await expect(tight.range(registry)).rejects.toMatchObject({ code: 'replyTooLarge' });
    tight.close();
  });

  it('shows an older revision as the latest one, and ends a watch from before it with 410', async () => {
    const storage = { root: '/registry', encryption: undefined };
    const latest = await openSource(
      { kind: 'snapshot', path: file, signal, byteBudget: 2 ** 20, ...storage },
      { clock: systemClock },
    );
    const past = sourceAtRevision(latest.etcd, 3n, latest.cannot);
    const { reader } = past.etcd;
    expect(await reader.range(registry)).toMatchObject({ revision: 3n, count: 2n });
    await expect(reader.range({ ...registry, revision: 4n })).rejects.toMatchObject({
      code: 'futureRevision',
    });
    const list = await past.prepare(plainRequest('pods', '', 0n), { signal, notice: () => {} });
    for (const [source, afterRevision] of [
      [latest, 6n],
      [past, 2n],
    ] as const) {
      const events = source.watch(list, { afterRevision, signal })[Symbol.asyncIterator]();
      await expect(events.next()).rejects.toMatchObject({ code: 'expired' });
    }
    latest.close();
  });

  it('that is closed leaves the file that got its descriptor alone', async () => {
    const closed = await open(file);
    closed.close();
    const next = await open(file);
    await expect(closed.range(registry)).rejects.toMatchObject({ code: 'cancelled' });
    closed.close();
    expect((await next.range(registry)).kvs).toHaveLength(3);
    next.close();
  });

  it('that is damaged is read or refused, and never read for ever', async () => {
    const damaged = join(folder, 'damaged.db');
    const change = fc.record({
      at: fc.oneof(fc.nat(300), fc.nat(small.length - 1)),
      byte: fc.nat(255),
    });
    await fc.assert(
      fc.property(
        fc.array(change, { minLength: 1, maxLength: 8 }),
        fc.option(fc.nat(small.length)),
        async (changes, length) => {
          const bytes = Buffer.from(small.subarray(0, length ?? small.length));
          for (const { at, byte } of changes) if (at < bytes.length) bytes[at] = byte;
          writeFileSync(damaged, bytes);
          try {
            const reader = await open(damaged);
            try {
              await reader.range(registry);
            } finally {
              reader.close();
            }
          } catch (error) {
            expect(error instanceof SnapshotFileError || error instanceof EtcdError).toBe(true);
          }
        },
      ),
      runs(100, 8000),
    );
  });
});

describe('--snapshot', () => {
  const run = async (...argv: string[]) => {
    const kept = keptContext({ clock: systemClock, invocation: { program: 'etcd-list', argv } });
    const code = await runApp(argv, kept.context, '0');
    return { code, printed: kept.rows.join(''), said: kept.notes.join('\n') };
  };

  it('lists Pods with no etcd running', async () => {
    const { code, printed } = await run(
      'get',
      'pods',
      '-n',
      'web',
      '-o',
      'name',
      '--snapshot',
      file,
    );
    expect([code, printed]).toEqual([0, 'pod/a\npod/c\n']);
  });

  it('points to the history of a deleted Pod, and prints it at an older revision', async () => {
    const get = ['get', 'pod/b', '-n', 'web', '-o', 'name', '--snapshot', file];
    expect((await run(...get)).said).toContain('etcd-list history pods/b -n web ');
    expect((await run(...get, '--revision=4')).printed).toBe('pod/b\n');
  });

  it.each([
    ['0', 2, '"0" is not a revision'],
    ['9223372036854775808', 2, 'is not a revision'],
    ['8', 1, 'Too large resource version: 8, current: 7'],
    ['4 --resource-version=4', 2, 'use either --revision'],
    ['4 -w', 2, '--revision cannot be watched'],
    [`4 --continue=${encodeContinue(utf8('/a'), utf8('/'), 5n)}`, 2, 'for another revision'],
  ])('refuses --revision %s', async (args, exitCode, why) => {
    const { code, said } = await run(
      'get',
      'pods',
      '--snapshot',
      file,
      '--revision',
      ...args.split(' '),
    );
    expect([code, said]).toEqual([exitCode, expect.stringContaining(why)]);
  });

  it('shows what takes the space, to the byte', async () => {
    const { code, printed } = await run('usage', '-o', 'csv', '--snapshot', file);
    expect(code).toBe(0);
    expect(printed.split('\r\n')).toEqual([
      'resource,namespace,objects,bytes,marginBytes,averageBytes,largestBytes,historyBytes',
      'configmaps,,1,9139,0,9139,9139,0',
      'configmaps,web,1,9139,0,9139,9139,0',
      'pods,,2,188,0,94,94,230',
      'pods,web,2,188,0,94,94,230',
      '',
    ]);
    const text = await run('usage', '--snapshot', file);
    expect(text.printed).toContain('Defragmentation frees about 20.5 kB.');
  });

  it.each([
    ['a file of another kind', __filename, 'it is not a bbolt database'],
    ['no file', join(folder, 'none.db'), 'there is no such file'],
    ['standard input', '-', 'it is not a file: save it to a disk first'],
    ['a folder', folder, 'it is a folder'],
  ])('refuses %s', async (_, path, why) => {
    const { code, said } = await run('get', 'pods', '--snapshot', path);
    expect([code, said]).toEqual([2, expect.stringContaining(why)]);
  });

  it('does not go with an address', async () => {
    const { code, said } = await run('get', 'pods', '--snapshot', file, '--endpoints', 'a:1');
    expect([code, said]).toEqual([
      2,
      expect.stringContaining('--endpoints cannot be used with it'),
    ]);
  });
});
