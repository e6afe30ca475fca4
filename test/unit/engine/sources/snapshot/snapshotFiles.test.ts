import { closeSync, fstatSync, mkdirSync, mkdtempSync, readdirSync } from 'node:fs';
import { readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { Readable } from 'node:stream';
import { crc32, gunzipSync, gzipSync } from 'node:zlib';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { runApp } from '#cli/app';
import { systemClock } from '#common/time/clock';
import { openSnapshot } from '#engine/sources/snapshot/openSnapshot';
import { writeTemporaryFile } from '#engine/sources/snapshot/temporaryFile';
import { tempFolder } from '#test/tempFolder';
import { keptContext } from '../../../cli/support';

const fixture = (name: string): Buffer =>
  gunzipSync(readFileSync(join(import.meta.dirname, '.', name)));
const small = fixture('small.db.gz');
const folder = tempFolder();
afterEach(() => vi.unstubAllEnvs());

function save(name: string, bytes: Uint8Array | string): string {
  const path = join(folder, name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, bytes);
  return path;
}

async function run(...argv: string[]) {
  const kept = keptContext({ clock: systemClock, invocation: { program: 'etcd-list', argv } });
  const code = await runApp(argv, kept.context, '0');
  return { code, printed: kept.rows.join(''), said: kept.notes.join('\n') };
}
const getPods = (path: string) => run('get', 'pods', '-A', '-o', 'name', '--snapshot', path);
const PODS = 'pod/a\npod/c\n';

/** An archive whose files are not compressed. */
function zip(files: Record<string, Buffer>): Buffer {
  const [entries, directory]: [Buffer[], Buffer[]] = [[], []];
  for (const [name, data] of Object.entries(files)) {
    const shared = Buffer.alloc(26);
    shared.writeUInt32LE(crc32(data), 10);
    shared.writeUInt32LE(data.length, 14);
    shared.writeUInt32LE(data.length, 18);
    shared.writeUInt16LE(name.length, 22);
    const place = Buffer.alloc(14);
    place.writeUInt32LE(Buffer.concat(entries).length, 10);
    entries.push(Buffer.from('PK\x03\x04'), shared, Buffer.from(name), data);
    directory.push(Buffer.from('PK\x01\x02\0\0'), shared, place, Buffer.from(name));
  }
  const end = Buffer.alloc(18);
  end.writeUInt16LE(Object.keys(files).length, 6);
  end.writeUInt32LE(Buffer.concat(directory).length, 8);
  end.writeUInt32LE(Buffer.concat(entries).length, 12);
  return Buffer.concat([...entries, ...directory, Buffer.from('PK\x05\x06'), end]);
}

/** Saved by etcd 3.6, out of space, after `etcdutl snapshot restore --bump-revision 1000000`. */
it('reads a restored cluster with the revision and alarm that its etcd reported', async () => {
  const path = save('restored.db', fixture('restored.db.gz'));
  const { signal } = new AbortController();
  const reader = await openSnapshot(path, { clock: systemClock, signal, byteBudget: 2 ** 20 });
  const status = await reader.status('');
  reader.close();
  expect(status).toMatchObject({
    revision: 1_000_007n,
    errors: ['memberID:10276657743932975437 alarm:NOSPACE '],
  });
  expect(await getPods(path)).toMatchObject({ code: 0, printed: PODS });
  expect((await run('usage', '--snapshot', path)).code).toBe(0);
});

it("names a snapshot's revision in each format of usage", async () => {
  const usage = ['usage', '--snapshot', save('restored.db', fixture('restored.db.gz'))];
  const sentence = 'The data is at revision 1000007, and the time of';
  expect((await run(...usage)).printed).toContain(sentence);
  expect((await run(...usage, '-ocsv')).said).toContain(sentence);
  expect(JSON.parse((await run(...usage, '-ojson')).printed)).toMatchObject({
    snapshot: { revision: '1000007', writeTime: null, hasChecksum: true, isDataFile: false },
  });
});

it('reads the last of several snapshots, and warns of the others', async () => {
  const path = save('last.db', small);
  const get = ['get', 'pods', '-A', '-o', 'name', '--snapshot', path];
  const twice = await run('--snapshot=first.db', ...get);
  expect(twice).toMatchObject({ code: 0, printed: PODS });
  expect(twice.said).toContain(`warning: only the last --snapshot is read: ${path}, not first.db.`);
  expect((await run(...get, '--snapshot', path)).said).not.toContain('warning');
});

describe('a damaged snapshot', () => {
  const flipped = Buffer.from(small);
  flipped.writeUInt8(~flipped.readUInt8(small.length - 40) & 0xff, small.length - 40);

  it.each([
    ['flipped.db', flipped, 'its SHA-256 does not match'],
    ['flipped.gz', gzipSync(flipped), 'its SHA-256 does not match'],
    ['cut.db', small.subarray(0, -5), 'it is cut off'],
    ['cut.db.gz', gzipSync(small).subarray(0, -20), 'it is cut off'],
    ['longer.db', Buffer.concat([small, Buffer.from('\r\n')]), 'has other bytes'],
  ])('%s shows its data, warns and exits with 1', async (name, bytes, why) => {
    const { code, printed, said } = await getPods(save(name, bytes));
    expect([code, printed]).toEqual([1, PODS]);
    expect(said).toMatch(new RegExp(`^warning: .* is damaged: .*${why}`, 'm'));
  });

  it('whose keys cannot be found is refused with its damage as the reason', async () => {
    const { code, said } = await getPods(save('half.db', small.subarray(0, 3 * 4096)));
    expect([code, said]).toEqual([
      2,
      expect.stringContaining('cut off, and its top-level index is lost'),
    ]);
  });

  it.each(['usage', 'resources', 'explain pods -A', 'compare pods -A --limit 1 --yes'])(
    'fails %s',
    async (command) => {
      const path = save('flipped.db', flipped);
      const { code, printed, said } = await run(...command.split(' '), '--snapshot', path);
      expect([code, printed !== '']).toEqual([1, true]);
      expect(said).toContain('SHA-256 does not match');
    },
  );
});

describe('--snapshot', () => {
  const state = Buffer.from('{}');
  const sqlite = Buffer.from('SQLite format 3\0'.padEnd(4096));

  it.each([
    ['gzip', gzipSync(small)],
    ['zip', zip({ 'on-demand-1': small })],
    ['zip-with-more', zip({ 'etc/a.rkestate': state, 'backup/a': small })],
    ['gzip-in-zip', zip({ 'a.gz': gzipSync(small) })],
  ])('reads %s', async (name, bytes) => {
    expect(await getPods(save(name, bytes))).toMatchObject({ code: 0, printed: PODS });
  });

  it.each(['data', 'data/member', 'data/member/snap'])('reads the folder %s', async (name) => {
    save('data/member/snap/db', small.subarray(0, -32));
    expect(await getPods(join(folder, name))).toMatchObject({ code: 0, printed: PODS });
  });

  it('does not count the unused end of a data file as free space', async () => {
    const data = small.subarray(0, -32);
    const path = save('grown/db', Buffer.concat([data, Buffer.alloc(2 ** 24)]));
    expect(
      JSON.parse((await run('usage', '-o', 'json', '--snapshot', path)).printed),
    ).toMatchObject({
      databases: [{ sizeBytes: data.length }],
      verdict: { cause: 'none' },
    });
  });

  it('says what the CSV of usage leaves out', async () => {
    const flags = ['--root=/other', '--snapshot', save('plain.db', small)];
    const { said } = await run('usage', '-o', 'csv', ...flags);
    expect(said).toMatch(/CSV leaves out \d+ keys outside \/other\//);
  });

  it.each([
    ['state.db', sqlite, 'as kine keeps'],
    ['state.db.gz', gzipSync(sqlite), 'as kine keeps'],
    ['state.zip', zip({ 'state.db': sqlite }), 'as kine keeps'],
    ['a.tgz', gzipSync('ustar'.padStart(262)), 'it is a tar archive; unpack it first'],
    ['text.gz', gzipSync('text'), 'it is a gzip file, but not of a bbolt database'],
    ['cut.gz', gzipSync(small).subarray(0, 20), 'the gzip file is cut off'],
    ['zeroed.db', Buffer.from(small).fill(0, 0, 8192), 'starts with zeros, so its top-level index'],
    ['cut.zip', zip({ small }).subarray(0, -20), 'the zip file is damaged or cut off'],
    ['two.zip', zip({ a: small, b: small }), 'it is a zip of 2 snapshots'],
    ['none.zip', zip({ state }), 'it is a zip file without a bbolt database'],
  ])('refuses %s', async (name, bytes, why) => {
    const { code, said } = await getPods(save(name, bytes));
    expect([code, said]).toEqual([2, expect.stringContaining(why)]);
  });
});

describe('an unpacked copy', () => {
  const { signal } = new AbortController();
  const useTemporary = (path: string): void => {
    for (const name of ['TMPDIR', 'TEMP']) vi.stubEnv(name, path);
  };

  it('has no name that could be left behind', async () => {
    const temporary = mkdtempSync(join(folder, 'tmp'));
    useTemporary(temporary);
    const fd = await writeTemporaryFile(Readable.from([small]), { signal });
    const { size, nlink } = fstatSync(fd);
    closeSync(fd);
    expect([size, nlink, readdirSync(temporary)]).toEqual([small.length, 0, []]);
  });

  it('stops at the size limit, and when cancelled', async () => {
    await expect(writeTemporaryFile(Readable.from([small]), { signal }, 1000)).rejects.toThrow(
      'it unpacks to more than 1.0 kB',
    );
    const cancelled = { signal: AbortSignal.abort(new Error('stop')) };
    await expect(writeTemporaryFile(Readable.from([small]), cancelled)).rejects.toThrow('stop');
  });

  it('names the temporary folder that cannot be written', async () => {
    useTemporary(join(folder, 'missing'));
    const { code, said } = await getPods(save('a.gz', gzipSync(small)));
    expect([code, said]).toEqual([2, expect.stringContaining('missing cannot be written')]);
  });
});
