import { closeSync, mkdtempSync, openSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { BoltFile } from '#engine/sources/snapshot/boltFile';
import { fnv1a, PAGE } from '../../../../support/boltWriter';
import { shopDataFile } from '../../../../support/shopSnapshot';

const HEADER = 16;
/** Offsets in a meta page. */
const META = { pageSize: HEADER + 8, root: HEADER + 16, checksum: HEADER + 56 };

function open(bytes: Buffer): BoltFile {
  const folder = mkdtempSync(join(tmpdir(), 'etcd-list-bolt-'));
  writeFileSync(join(folder, 'db'), bytes);
  const fd = openSync(join(folder, 'db'), 'r');
  onTestFinished(() => {
    closeSync(fd);
    rmSync(folder, { recursive: true });
  });
  return new BoltFile(fd, bytes.length);
}

it.each([
  [PAGE, false],
  [0, true],
  [PAGE + 1, true],
])('checks the page size %i, although the checksum is right', (pageSize, hasLostMeta) => {
  const bytes = shopDataFile();
  bytes.writeUInt32LE(pageSize, META.pageSize);
  bytes.writeBigUInt64LE(fnv1a(bytes.subarray(HEADER, META.checksum)), META.checksum);
  expect(open(bytes)).toMatchObject({ pageSize: PAGE, hasLostMeta });
});

it('refuses a root with a plain value in place of a bucket', () => {
  const bytes = shopDataFile();
  expect(open(bytes).buckets().has('key')).toBe(true);
  for (const meta of [0, PAGE])
    bytes.writeUInt32LE(0, bytes.readUInt32LE(meta + META.root) * PAGE + HEADER);
  expect(() => open(bytes).buckets()).toThrow('a bucket is damaged');
});
