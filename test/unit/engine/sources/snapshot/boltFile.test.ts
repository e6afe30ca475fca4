import { closeSync, openSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { BoltFile } from '#engine/sources/snapshot/boltFile';
import { boltFile, fnv1a, PAGE } from '#test/backups/boltWriter';
import { shopDataFile } from '#test/backups/shopSnapshot';
import { tempFolder } from '#test/tempFolder';

const HEADER = 16;
/** Offsets in a meta page. */
const META = {
  magic: HEADER,
  version: HEADER + 4,
  pageSize: HEADER + 8,
  root: HEADER + 16,
  pages: HEADER + 40,
  transaction: HEADER + 48,
  checksum: HEADER + 56,
};

/** Changes a number in the meta page at `page`, and corrects its checksum. */
function setMeta(bytes: Buffer, page: number, field: number, value: number): void {
  const meta = bytes.subarray(page);
  meta.writeUInt32LE(value, field);
  meta.writeBigUInt64LE(fnv1a(meta.subarray(HEADER, META.checksum)), META.checksum);
}

function open(bytes: Buffer): BoltFile {
  const folder = tempFolder();
  writeFileSync(join(folder, 'db'), bytes);
  const fd = openSync(join(folder, 'db'), 'r');
  onTestFinished(() => {
    closeSync(fd);
  });
  return new BoltFile(fd, bytes.length);
}

it.each([
  [PAGE, false],
  [0, true],
  [PAGE + 1, true],
])('checks the page size %i, although the checksum is right', (pageSize, hasLostMeta) => {
  const bytes = shopDataFile();
  setMeta(bytes, 0, META.pageSize, pageSize);
  expect(open(bytes)).toMatchObject({ pageSize: PAGE, hasLostMeta });
});

it('refuses a root with a plain value in place of a bucket', () => {
  const bytes = shopDataFile();
  expect(open(bytes).buckets().has('key')).toBe(true);
  for (const meta of [0, PAGE]) {
    bytes.writeUInt32LE(0, bytes.readUInt32LE(meta + META.root) * PAGE + HEADER);
  }
  expect(() => open(bytes).buckets()).toThrow('a bucket is damaged');
});

describe.each([
  { name: 'first', newer: 0, older: PAGE },
  { name: 'second', newer: PAGE, older: 0 },
])('if the $name meta page is the newer one', ({ newer, older }) => {
  /** Each meta page has its own root, whose one bucket is named after it. */
  function twoStates(): Buffer {
    const before = boltFile({ older: [] });
    const after = boltFile({ newer: [] });
    const rootOf = (file: Buffer) => file.readUInt32LE(META.root);
    const added = before.length / PAGE;
    const bytes = Buffer.concat([before, after.subarray(rootOf(after) * PAGE)]);
    bytes.writeUInt32LE(added, added * PAGE);
    setMeta(bytes, newer, META.root, added);
    setMeta(bytes, newer, META.pages, added + 1);
    setMeta(bytes, newer, META.transaction, 9);
    return bytes;
  }

  function stateOf(bytes: Buffer) {
    const file = open(bytes);
    return { buckets: [...file.buckets().keys()], hasLostMeta: file.hasLostMeta };
  }

  it('reads the state that it describes', () => {
    expect(stateOf(twoStates())).toEqual({ buckets: ['newer'], hasLostMeta: false });
  });

  it.each(['root', 'pages', 'transaction', 'checksum'] as const)(
    'reads the older state if a bit of its %s has flipped',
    (field) => {
      const bytes = twoStates();
      bytes[newer + META[field]]! ^= 2;
      expect(stateOf(bytes)).toEqual({ buckets: ['older'], hasLostMeta: true });
    },
  );

  it.each(['magic', 'version'] as const)('reads the older state if it has another %s', (field) => {
    const bytes = twoStates();
    setMeta(bytes, newer, META[field], 3);
    expect(stateOf(bytes)).toEqual({ buckets: ['older'], hasLostMeta: true });
  });

  it('keeps to it if damage makes the other one look newer', () => {
    const bytes = twoStates();
    bytes.writeUInt32LE(99, older + META.transaction);
    expect(stateOf(bytes)).toEqual({ buckets: ['newer'], hasLostMeta: true });
  });
});

it('says that a file of 0 bytes is empty', () => {
  expect(() => open(Buffer.alloc(0))).toThrow('it is empty');
});

it('refuses a file if neither meta page has the right checksum', () => {
  const bytes = shopDataFile();
  for (const meta of [0, PAGE]) bytes[meta + META.checksum]! ^= 1;
  expect(() => open(bytes)).toThrow('it is not a bbolt database');
});
