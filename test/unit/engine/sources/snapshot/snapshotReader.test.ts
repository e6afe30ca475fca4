import { truncateSync, writeFileSync } from 'node:fs';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { latin1, utf8 } from '#common/cluster/bytes';
import { systemClock, type Clock } from '#common/time/clock';
import { connect } from '#engine/etcd/connect';
import { isEtcdError } from '#engine/etcd/errors';
import type { EtcdReader, RangeRequest } from '#engine/etcd/interfaces';
import { BoltFile } from '#engine/sources/snapshot/boltFile';
import { openSnapshot } from '#engine/sources/snapshot/openSnapshot';
import { boltFile, PAGE, revisionKey, writeElement, type Element } from '#test/backups/boltWriter';
import { startSavedDemo, temporaryFile } from '#test/backups/savedDemo';

const ALL = { key: utf8('/'), rangeEnd: utf8('0') };

async function open(path: string, more: Partial<Parameters<typeof openSnapshot>[1]> = {}) {
  const { signal } = new AbortController();
  const how = { clock: systemClock, signal, byteBudget: 2 ** 30, ...more };
  const reader = await openSnapshot(path, how);
  onTestFinished(() => reader.close());
  return reader;
}

const openBuckets = (buckets: Parameters<typeof boltFile>[0], skipsDamage = false) =>
  open(temporaryFile(boltFile(buckets)), { skipsDamage });

const put = (revision: number, value = 'v', sub = 0): Element =>
  writeElement({ key: `/${String(revision).padStart(4, '0')}-${sub}`, value, revision, sub });

/** One new key at each revision from 2 on. */
const puts = (count: number): Element[] => Array.from({ length: count }, (_, i) => put(2 + i));

const compactedAt = (revision: number, name = 'finishedCompactRev'): Element => [
  Buffer.from(name),
  revisionKey(revision),
];

/** Each step seems to take a second, so the reader pauses wherever it can. */
function slowClock(): Clock {
  let ms = 0;
  return { now: () => 0, monotonic: () => (ms += 1000) };
}

it('answers as the live etcd does, at each revision', async () => {
  const etcd = await startSavedDemo();
  for (let i = 0; i < 24; i++) {
    if (i % 5 === 4) etcd.remove(`/${(i - 1) % 4}`);
    else etcd.put(`/${i % 4}`, `value ${i}`);
  }
  etcd.compact(12);
  const live = connect({ endpoints: [etcd.endpoint] });
  onTestFinished(() => live.close());
  const saved = await open(etcd.save());
  async function answer(reader: EtcdReader, request: RangeRequest) {
    try {
      const { kvs, count, more, revision } = await reader.range(request);
      const rows = kvs.map((kv) => [latin1(kv.key), latin1(kv.value), kv.modRevision, kv.version]);
      return { rows, count, more, revision };
    } catch (error) {
      if (isEtcdError(error)) return error.code;
      throw error;
    }
  }
  const key = utf8('/1');
  const requests: RangeRequest[] = [
    ALL,
    { ...ALL, limit: 2n },
    { ...ALL, limit: 1n, countOnly: true },
    { key },
    { key, keysOnly: true },
    { key, countOnly: true },
  ];
  for (const revision of [0n, 11n, 12n, 15n, 16n, 17n, 19n, 21n, 25n, 26n]) {
    for (const each of requests) {
      const request = { ...each, revision };
      expect(await answer(saved, request), `at ${revision}`).toEqual(await answer(live, request));
    }
  }
});

it('reads a value on a page of more than 64 KiB, and the keys around it', async () => {
  const values = ['before', '0123456789'.repeat(20_000), 'after'];
  const reader = await openBuckets({ key: values.map((value, i) => put(2 + i, value)) });
  expect(reader.health.damage).toBeUndefined();
  expect((await reader.range(ALL)).kvs.map((kv) => latin1(kv.value))).toEqual(values);
});

it.each([
  [0n, [1000, 1000, 100], false],
  [1500n, [1000, 500], true],
  [2000n, [1000, 1000], true],
])('streams with the limit %i in parts, with the count last', async (limit, sizes, more) => {
  const reader = await open(temporaryFile(boltFile({ key: puts(2100) }, 50)));
  const chunks = [];
  for await (const chunk of reader.rangeStream({ ...ALL, limit })) chunks.push(chunk);
  expect(chunks.map(({ kvs }) => kvs.length)).toEqual(sizes);
  expect(chunks.at(-1)).toMatchObject({ count: 2100n, more, revision: 2101n });
  expect(latin1(chunks[1]!.kvs[0]!.key)).toBe('/1002-0');
});

it('visits only the revisions between two others', async () => {
  const reader = await openBuckets({ key: puts(30) });
  const found = [...reader.revisionsBetween(12n, 14n)];
  expect(found.map((each) => each.read().modRevision)).toEqual([12n, 13n, 14n]);
});

it('reports the alarms as a running etcd does', async () => {
  const alarm = ['08071001', '08081002', '080910091801'].map((hex): Element => [
    Buffer.from(hex, 'hex'),
    Buffer.alloc(0),
  ]);
  const { errors } = await (await openBuckets({ key: [], alarm })).status('');
  expect(errors).toEqual([
    'memberID:7 alarm:NOSPACE ',
    'memberID:8 alarm:CORRUPT ',
    'memberID:9 alarm:9 ',
  ]);
});

it('reads the write of one key at one revision, also from before the compaction', async () => {
  const key = [put(2, 'first'), put(2, 'second', 1), put(3), put(4)];
  const reader = await openBuckets({ key, meta: [compactedAt(4)] });
  expect(latin1(reader.readWrite(utf8('/0002-1'), 2n)!.value)).toBe('second');
  expect(reader.readWrite(utf8('/0002-1'), 3n)).toBeUndefined();
});

it('begins at a compaction that was scheduled and has not finished', async () => {
  const meta = [compactedAt(3), compactedAt(5, 'scheduledCompactRev')];
  const reader = await openBuckets({ key: puts(6), meta });
  await expect(reader.range({ ...ALL, revision: 4n })).rejects.toMatchObject({
    code: 'compacted',
    message: 'the snapshot has only revisions 5 to 7',
  });
});

it('reads a restored file whose bumped revision has no key', async () => {
  const bumped: Element = [revisionKey(1000), Buffer.alloc(0)];
  const reader = await openBuckets({ key: [put(2), bumped], meta: [compactedAt(1000)] });
  expect(await reader.range(ALL)).toMatchObject({ count: 1n, revision: 1000n });
  const keys: string[] = [];
  await reader.visitRevisions(ALL, ({ key }) => keys.push(key));
  expect([keys, reader.health.damage]).toEqual([['/0002-0'], undefined]);
});

describe('a long read', () => {
  it('reports its progress while it indexes, and stops at an abort', async () => {
    const stop = new AbortController();
    const steps: string[] = [];
    const onProgress = (_: number, step: string) => {
      steps.push(step);
      stop.abort(new Error('stopped'));
    };
    const path = temporaryFile(boltFile({ key: puts(30) }));
    const opening = open(path, { clock: slowClock(), signal: stop.signal, onProgress });
    await expect(opening).rejects.toThrow('stopped');
    expect(steps).toEqual(['reading']);
  });

  it.each(['an abort', 'close()'])('stops after the page on which %s came', async (cause) => {
    const reader = await open(temporaryFile(boltFile({ key: puts(30) })), { clock: slowClock() });
    const stop = new AbortController();
    let visited = 0;
    const visit = () => {
      visited++;
      if (cause === 'close()') reader.close();
      else stop.abort(new Error('stopped'));
    };
    await expect(reader.visitRevisions(ALL, visit, { signal: stop.signal })).rejects.toThrow(
      cause === 'close()' ? 'the file was closed' : 'stopped',
    );
    expect(visited).toBe(8);
  });
});

describe('a file that changes after it was opened', () => {
  const bytes = boltFile({ key: puts(3) });
  const at = bytes.indexOf('/0003-0');
  const changed = 'the file changed after it was opened; open it again, or run the command again';

  it.each<[string, (path: string) => void, string]>([
    ['is cut off', (path) => truncateSync(path, at), changed],
    [
      'has another key',
      (path) => writeFileSync(path, Buffer.from(bytes).fill('x', at, at + 1)),
      changed,
    ],
    [
      'has a damaged value',
      (path) => writeFileSync(path, Buffer.from(bytes).fill(0xff, at - 2, at + 12)),
      'a value in the file is damaged',
    ],
  ])('fails a read if it %s', async (_, change, message) => {
    const path = temporaryFile(bytes);
    const reader = await open(path);
    change(path);
    await expect(reader.range(ALL)).rejects.toMatchObject({ code: 'other', message });
  });

  it('fails a read of an older revision if a page is gone', async () => {
    const path = temporaryFile(bytes);
    const reader = await open(path);
    writeFileSync(path, Buffer.from(bytes).fill(0, 2 * PAGE, 3 * PAGE));
    await expect(reader.range({ ...ALL, revision: 2n })).rejects.toMatchObject({
      code: 'other',
      message: 'page 2 is damaged',
    });
  });
});

describe('damage', () => {
  it.each<[string, Parameters<typeof boltFile>[0], string]>([
    ['no bucket of keys', { other: [] }, 'it is a bbolt database, but not one of etcd'],
    ['a bucket that is too short', { key: Buffer.alloc(4, 1) }, 'its top-level index is lost'],
    ['an inline bucket without a page', { key: Buffer.alloc(20) }, 'its top-level index is lost'],
    ['keys out of order', { key: [put(3), put(2)] }, 'its top-level index is lost'],
    [
      'keys that are no revisions',
      { key: [[Buffer.from('a'), put(2)[1]]] },
      'all pages with its keys are lost',
    ],
    [
      'a value without a key',
      { key: [[revisionKey(2), Buffer.of(0x10, 1)]] },
      'all pages with its keys are lost',
    ],
  ])('refuses a file with %s', async (_, buckets, message) => {
    await expect(openBuckets(buckets, true)).rejects.toThrow(message);
  });

  it('warns of a damaged alarm, and reads the keys', async () => {
    const reader = await openBuckets({ key: puts(2), alarm: [[Buffer.of(8), Buffer.alloc(0)]] });
    expect(reader.health.damage?.why).toContain('an alarm is damaged');
    expect((await reader.range(ALL)).count).toBe(2n);
  });

  it('reports a disk error as a failure, not as file damage', async () => {
    const countPages = vi.spyOn(BoltFile.prototype, 'countPages').mockImplementation(() => {
      throw Object.assign(new Error('EIO: i/o error, read'), { syscall: 'read' });
    });
    onTestFinished(() => countPages.mockRestore());
    await expect(openBuckets({ key: puts(2), lease: [] })).rejects.toThrow('EIO');
  });

  it('names the revision of a transaction that lacks a write', async () => {
    const whole = [put(2), put(3), put(3, 'v', 1), put(3, 'v', 2), put(4)];
    expect((await openBuckets({ key: whole })).health.damage).toBeUndefined();
    const { damage } = (await openBuckets({ key: whole.toSpliced(2, 1) })).health;
    expect(damage?.lost).toEqual([{ from: '3', to: '3' }]);
  });

  it.each([
    [32 + 5, 'it is cut off, or has other bytes where its SHA-256 belongs'],
    [32, 'its SHA-256 does not match (objects may be altered)'],
  ])('warns of %i other bytes after the last page', async (length, why) => {
    const bytes = Buffer.concat([boltFile({ key: puts(2) }), Buffer.alloc(length)]);
    expect((await open(temporaryFile(bytes))).health.damage).toEqual({ why, lost: [] });
  });

  /** The second leaf is page 3. Its header has the count at 10, and the overflow at 12. */
  it.each<[string, (page: Buffer) => void, string]>([
    ['no keys', (page) => page.writeUInt16LE(0, 10), 'page 3 is damaged'],
    ['more keys than fit', (page) => page.writeUInt16LE(999, 10), 'a page is too short'],
    ['a value longer than itself', (page) => page.writeUInt32LE(PAGE, 28), 'page 3 is damaged'],
    [
      'a value longer than its overflow',
      (page) => {
        page.writeUInt32LE(1, 12);
        page.writeUInt32LE(1e9, 16 * 8 + 12);
      },
      'page 3 is damaged',
    ],
    [
      'an overflow past the end of the file',
      (page) => {
        page.writeUInt32LE(100, 12);
        page.writeUInt32LE(100 * PAGE, 16 * 8 + 12);
      },
      'page 3 is missing',
    ],
  ])('passes over a page with %s', async (_, damage, why) => {
    const bytes = boltFile({ key: puts(24) });
    damage(bytes.subarray(3 * PAGE));
    const reader = await open(temporaryFile(bytes), { skipsDamage: true });
    expect(reader.health.damage).toEqual({
      why: expect.stringContaining(why) as string,
      lost: [{ from: '10', to: '17' }],
    });
    expect((await reader.range(ALL)).count).toBe(16n);
  });
});
