import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { MAX_ARCHIVE_DEPTH } from '#diagnosis/audit/log/limits';
import { logWarnings } from '#diagnosis/audit/log/logWarnings';
import type { LogProgress } from '#diagnosis/audit/log/readLogs';
import { ReportBuilder } from '#diagnosis/audit/log/reportBuilder';
import { tempFolder } from '#test/tempFolder';
import { line, read, readPaths, tarOf, zipOf, type Read } from './support';

const root = tempFolder();

function write(name: string, content: string | Buffer): string {
  const path = join(root, name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, content);
  return path;
}

const [a, b] = [`${line('a')}\n`, `${line('b')}\n`];
const both = { 'logs/a.log.gz': gzipSync(a), 'logs/b.log': b };
const many = Array.from({ length: 2000 }, (_, i) => `${line(`id-${i}`)}\n`).join('');
const warnings = (report: Read): string[] =>
  logWarnings(report, ({ path, entry }) => entry ?? basename(path));

describe('a packed log', async () => {
  const tar = await tarOf(both);

  it.each([
    ['two gzip files in one', Buffer.concat([gzipSync(a), gzipSync(b)])],
    ['gzip after text', Buffer.concat([Buffer.from(a), gzipSync(b)])],
    ['gzip in gzip', gzipSync(gzipSync(a + b))],
    ['tar', tar],
    ['tar.gz', gzipSync(tar)],
    ['zip', zipOf({ ...both, 'logs/': '', '__MACOSX/._b.log': 'x' })],
    ['tar.gz in zip', zipOf({ 'logs.tgz': gzipSync(tar) })],
    ['zip in tar', await tarOf({ 'logs.zip': zipOf(both) })],
  ])('is read as %s, from a file and from a pipe', async (name, bytes) => {
    const expected = { ids: ['a', 'b'], skips: [] };
    expect(await readPaths([write(name, bytes)])).toMatchObject(expected);
    expect(await read(bytes, 100)).toMatchObject(expected);
  });

  it('names the files inside it', async () => {
    const { files } = await read(zipOf({ 'all.tar': tar }));
    expect(files.map(({ entry }) => entry)).toEqual([
      'all.tar/logs/a.log.gz',
      'all.tar/logs/b.log',
    ]);
  });

  it('reads on after a bad file inside it', async () => {
    const damaged = Buffer.concat([gzipSync(many).subarray(0, 20), Buffer.alloc(200_000, 0xff)]);
    const files = {
      'bad.gz': damaged,
      'cut.gz': gzipSync(a).subarray(0, -4),
      db: Buffer.alloc(99),
      b,
    };
    for (const archive of [await tarOf(files), zipOf(files)]) {
      const report = await read(archive);
      expect(report.ids).toEqual(['a', 'b']);
      expect(warnings(report)).toEqual([
        'cut.gz: the gzip file is cut off, so the requests after the cut are missing',
        'bad.gz: the gzip file is damaged, so its requests may be wrong or missing',
        'db: skipped, because it is not gzip, tar, zip, UTF-8, or UTF-16 with a byte order mark',
      ]);
    }
  });

  it.each(['tar', 'gzip'])('keeps the requests before the cut of a %s file', async (kind) => {
    const whole = await tarOf({ a, many });
    const bytes = kind === 'tar' ? whole : gzipSync(whole);
    const { ids, skipped } = await read(bytes.subarray(0, bytes.length / 2));
    expect(ids.length).toBeGreaterThan(500);
    expect(skipped).toMatchObject([{ kind: 'cut-file', why: `the ${kind} file is cut off` }]);
  });

  it.each([
    ['gzip', Buffer.concat([gzipSync(a).subarray(0, -8), Buffer.alloc(8)])],
    ['zip', zipOf(both).subarray(0, -30)],
    ['tar', Buffer.concat([tar.subarray(0, 1024), Buffer.alloc(1024, 'x')])],
  ])('is refused as a damaged %s file', async (kind, bytes) => {
    const path = write(`damaged.${kind}`, bytes);
    await expect(readPaths([path])).rejects.toMatchObject({
      path,
      cause: { message: expect.stringContaining(`the ${kind} file is damaged`) as unknown },
    });
  });

  it('is refused if text follows the gzip', async () => {
    await expect(read(Buffer.concat([gzipSync(a), Buffer.from(b)]))).rejects.toMatchObject({
      cause: { message: 'the gzip file is followed by data that is not gzip' },
    });
  });

  it('is skipped if it is packed too often', async () => {
    const pack = (times: number): Buffer =>
      times === 0 ? Buffer.from(a) : gzipSync(pack(times - 1));
    expect((await read(pack(MAX_ARCHIVE_DEPTH))).ids).toEqual(['a']);
    expect((await read(pack(MAX_ARCHIVE_DEPTH + 1))).skips).toEqual(['deep-archive']);
  });
});

describe('a folder', () => {
  it('is read with its subfolders, rotated files first', async () => {
    write('gather/node/audit.log', b);
    write('gather/node/audit-2026-05-06T10-00-00.000.log.gz', gzipSync(a));
    for (let i = 0; i < 7; i++) write(`gather/pod-${i}.yaml`, 'kind: Pod\nscheme: "HTTP"\n');
    symlinkSync(join(root, 'gather'), join(root, 'gather/loop'), 'junction');
    const report = await readPaths([join(root, 'gather')]);
    expect(report.ids).toEqual(['a', 'b']);
    expect(warnings(report).filter((text) => !/^pod-[1-4]/.test(text))).toEqual([
      'loop: skipped, because it is a link to a folder',
      'pod-0.yaml: skipped, because it has no requests and no error message that we recognize',
      'the same for 2 more files',
    ]);
  });

  it('keeps the totals, but not the names, of very many files', () => {
    const builder = new ReportBuilder();
    for (let i = 0; i < 6000; i++) builder.skipFile({ path: `${i}` }, 'no-requests');
    const report = builder.build();
    expect(report.skipped).toHaveLength(5000);
    expect(logWarnings(report, ({ path }) => path).at(-1)).toBe('the same for 5,995 more files');
  });
});

it('refuses a missing file before it reads the others', async () => {
  const missing = join(root, 'missing');
  const onRequest = (): never => expect.unreachable();
  await expect(readPaths([write('a', a), missing], { onRequest })).rejects.toMatchObject({
    path: missing,
    cause: { code: 'ENOENT' },
  });
});

it('does not blame the file for an error of the caller', async () => {
  const error = new TypeError('of the caller');
  const onRequest = (): never => {
    throw error;
  };
  for (const log of [
    a,
    await tarOf({ a }),
    `n,message\n1,"${line('a').replaceAll('"', '""')}"\n`,
  ]) {
    await expect(readPaths([write('caller', log)], { onRequest })).rejects.toBe(error);
  }
});

describe.each([
  ['text', Buffer.from(many)],
  ['zip', zipOf({ many })],
  ['tar.gz', gzipSync(await tarOf({ many }))],
])('reading %s', (name, bytes) => {
  /** Every look at it makes a turn due. */
  const clock = { time: 0, now: () => 0, monotonic: () => (clock.time += 10) };

  it('reports progress up to the size of the file', async () => {
    const seen: LogProgress[] = [];
    await readPaths([write(name, bytes)], { clock, onProgress: (each) => seen.push(each) });
    const done = seen.map((each) => each.done);
    expect(done).toEqual(done.toSorted((x, y) => x - y));
    expect(done.at(-1)).toBeGreaterThan(bytes.length * 0.9);
    expect(seen.at(-1)?.total).toBe(bytes.length);
  });

  it('stops when it is cancelled', async () => {
    const cancel = new AbortController();
    let count = 0;
    const onRequest = (): void => {
      count++;
      cancel.abort(new Error('cancelled'));
    };
    const reading = readPaths([write(name, bytes)], { onRequest, signal: cancel.signal });
    await expect(reading).rejects.toThrow('cancelled');
    expect(count).toBeLessThan(1000);
  });
});

it('says where something was skipped, and what a form lacks', async () => {
  const gke =
    '{"protoPayload":{"methodName":"io.k8s.get","resourceName":"a"},"timestamp":1778061601}';
  const report = await readPaths([write('g.log', `${gke}\n{"verb":\n{"auditID"`)]);
  expect(warnings(report)).toEqual([
    'g.log: skipped 2 unreadable lines (first in line 2)',
    expect.stringContaining("GKE's log has no query strings"),
  ]);
});

it('names the file that has no users, beside one that has them', async () => {
  const server = write(
    'server.log',
    'I0506 10:00:01.500250      11 httplog.go:134] "HTTP" verb="LIST" URI="/api/v1/pods" latency="5ms" userAgent="heron/1.2" audit-ID="c" srcIP="10.0.0.7:5123" resp=200\n',
  );
  expect(warnings(await readPaths([write('users.log', a), server]))).toEqual([
    "server.log: kube-apiserver's own log has no users, so its callers are told apart by user agent only",
  ]);
});
