import { createHash } from 'node:crypto';
import { closeSync, openSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { describe, expect, it, onTestFinished } from 'vitest';
import { findDamage } from '#engine/sources/snapshot/findDamage';
import {
  checkContent,
  damagedCopies,
  judge,
  open,
  PAGE,
  readRecording,
  SILENT_LOSSES,
  withoutHash,
} from '#test/backups/snapshotDamage';
import { tempFolder } from '#test/tempFolder';
import { runs } from '#test/testSize';

/** Recorded by `test/store/snapshotDamage.test.ts`. The first has revisions 2 to 800. */
const snapshots = readRecording('3.6');
const [plain, , , compactedAt600] = snapshots as [Buffer, Buffer, Buffer, Buffer];

const folder = tempFolder();
const file = join(folder, 'snapshot.db');

/** A data file to damage. Pages are given by their offsets. */
function dataFile(snapshot: Buffer) {
  const bytes = withoutHash(snapshot);
  const elements = (page: number) =>
    Array.from({ length: bytes.readUInt16LE(page + 10) }, (_, i) => page + 16 + 16 * i);
  const children = (page: number) => elements(page).map((at) => bytes.readUInt32LE(at + 8) * PAGE);
  const leavesOf = (page: number): number[] =>
    bytes[page + 8] === 1 ? children(page).flatMap(leavesOf) : [page];
  const keys = (leaf: number) => elements(leaf).map((at) => at + bytes.readUInt32LE(at + 4));
  const revisions = (leaf: number) => keys(leaf).map((at) => bytes.readUInt32BE(at + 4));
  const root = bytes.readUInt32LE(32) * PAGE;
  const bucket = keys(root).find((at) => bytes.toString('latin1', at, at + 3) === 'key')!;
  const keyRoot = bytes.readUInt32LE(bucket + 3) * PAGE;
  const leaves = leavesOf(keyRoot);
  const leafWith = (revision: number) => leaves.find((leaf) => revisions(leaf).includes(revision))!;
  const zero = (page: number) => bytes.fill(0, page, page + PAGE);
  const range = (first: number, last = first) => ({
    from: String(revisions(first)[0]),
    to: String(revisions(last).at(-1)),
  });
  return { bytes, root, keyRoot, leaves, children, leavesOf, keys, leafWith, zero, range };
}

/** Also checks that all that is not reported as lost can be read. */
async function damageOf(bytes: Buffer, skipsDamage = false) {
  const reader = await open(file, bytes, skipsDamage);
  try {
    await checkContent(reader);
    return reader.health.damage;
  } finally {
    reader.close();
  }
}

const withHash = (bytes: Buffer, hashed = bytes): Buffer =>
  Buffer.concat([bytes, createHash('sha256').update(hashed).digest()]);

it(`reports what a damaged snapshot has lost, except for ${SILENT_LOSSES}`, async () => {
  const outcomes = new Set<string>();
  await fc.assert(
    fc.property(damagedCopies(snapshots), async (damage) => {
      outcomes.add(await judge(file, damage()));
    }),
    runs(8, 1000),
  );
  expect(outcomes).toContain('warned');
}, 160_000);

it('finds no damage in a whole file whose compaction removed the first writes of keys', async () => {
  expect(await damageOf(withoutHash(compactedAt600))).toBeUndefined();
});

describe('a file of etcd 3.6 without the write at its compacted revision', () => {
  /** As if an older etcd had compacted at a deletion, after all other writes. */
  function restored() {
    const data = dataFile(compactedAt600);
    const name = 'finishedCompactRev';
    for (let at = data.bytes.indexOf(name); at >= 0; at = data.bytes.indexOf(name, at + 1)) {
      data.bytes.writeBigInt64BE(5000n, at + name.length);
    }
    return data;
  }
  async function healthOf(bytes: Buffer) {
    const reader = await open(file, bytes, true);
    reader.close();
    return reader.health;
  }

  it('is healthy if its hash is right', async () => {
    expect(await healthOf(withHash(restored().bytes))).toEqual({
      hasChecksum: true,
      isDataFile: false,
    });
  });

  it('may lack its newest revisions without a hash, with a wrong one, or with other damage', async () => {
    const { bytes } = restored();
    const { zero, leaves } = restored();
    for (const each of [bytes, withHash(bytes, plain), withHash(zero(leaves[3]!))]) {
      expect((await healthOf(each)).damage?.lost.at(-1)).toEqual({
        from: expect.any(String) as string,
      });
    }
  });
});

describe('an unreadable page', () => {
  it('is refused, and passed over on request', async () => {
    const { bytes, leafWith, range, zero } = dataFile(plain);
    const leaf = leafWith(403);
    const lost = [range(leaf)];
    const why = `page ${leaf / PAGE} is damaged (a likely cause is copying the file of a running member)`;
    await expect(open(file, zero(leaf))).rejects.toMatchObject({
      canSkip: true,
      message: `${why}; use another copy if you have one`,
    });
    expect(await damageOf(bytes, true)).toEqual({ why, lost });
  });

  it('loses all revisions below a branch', async () => {
    const { keyRoot, children, leavesOf, range, zero } = dataFile(plain);
    const branch = children(keyRoot)[0]!;
    const leaves = leavesOf(branch);
    const lost = [range(leaves[0]!, leaves.at(-1))];
    expect(leaves.length).toBeGreaterThan(1);
    expect((await damageOf(zero(branch), true))?.lost).toEqual(lost);
  });

  it('joins neighbours, and leaves the end of the newest revisions open', async () => {
    const { bytes, leaves, range, zero } = dataFile(compactedAt600);
    const [first, second, last] = [leaves[3]!, leaves[4]!, leaves.at(-1)!];
    const lost = [{ from: range(first).from }, { from: range(last).from }];
    for (const leaf of [first, second, last]) zero(leaf);
    const damage = await damageOf(bytes, true);
    expect(damage?.lost).toMatchObject(lost);
    expect(damage?.lost.map(({ to }) => to === undefined)).toEqual([false, true]);
  });

  it.each(['root', 'keyRoot'] as const)('cannot be passed over if it is the %s', async (name) => {
    const data = dataFile(plain);
    await expect(open(file, data.zero(data[name]))).rejects.toMatchObject({
      canSkip: false,
      message: expect.stringMatching(/^its top-level index is lost.*running member/) as string,
    });
  });

  it('cannot be passed over if no other is left', async () => {
    const { bytes, leaves, zero } = dataFile(plain);
    for (const leaf of leaves) zero(leaf);
    await expect(open(file, bytes, true)).rejects.toThrow('all pages with its keys are lost');
  });

  it('may be a branch that refers to itself', async () => {
    const { bytes, keyRoot, children } = dataFile(plain);
    const branch = children(keyRoot)[0]!;
    bytes.writeUInt16LE(1, branch + 10);
    bytes.writeUInt32LE(branch / PAGE, branch + 24);
    expect((await damageOf(bytes, true))?.why).toContain('in a loop');
  });

  it('may claim more overflow pages than its keys need', async () => {
    const { bytes, leafWith, range } = dataFile(plain);
    const lost = [range(leafWith(403))];
    bytes.writeUInt32LE(50, leafWith(403) + 12);
    expect((await damageOf(bytes, true))?.lost).toEqual(lost);
  });

  it('may have a long value with a page that was used again', async () => {
    const { bytes, leafWith } = dataFile(plain);
    const page = leafWith(423) + PAGE;
    bytes.writeBigUInt64LE(BigInt(page / PAGE), page);
    bytes.writeUInt16LE(2, page + 8);
    await expect(open(file, bytes)).rejects.toThrow(`page ${page / PAGE} is damaged`);
  });

  it('may have a value whose fields are damaged', async () => {
    const { bytes, leafWith, keys } = dataFile(plain);
    const value = keys(leafWith(403))[0]! + 17;
    bytes.fill(0, value + 5, value + 30);
    await expect(open(file, bytes)).rejects.toMatchObject({ canSkip: true });
  });
});

describe('a file is read with a warning', () => {
  /** As when etcd has used the page again. */
  function replace(bytes: Buffer, page: number, other: number): void {
    bytes.copy(bytes, page + 8, other + 8, other + PAGE);
  }

  it('if a page has keys outside its range, also before the last compaction', async () => {
    const { bytes, leaves, leafWith } = dataFile(compactedAt600);
    const [first, second] = leaves.filter((leaf) => bytes.readUInt32LE(leaf + 12) === 0).slice(1);
    for (const [page, other] of [
      [first!, leafWith(803)],
      [second!, first!],
    ] as const) {
      const copy = Buffer.from(bytes);
      replace(copy, page, other);
      expect((await damageOf(copy))?.why).toContain(`page ${page / PAGE} has keys outside`);
    }
  });

  it('if only the last key of a page is outside its range', async () => {
    const { bytes, leaves, keys } = dataFile(compactedAt600);
    bytes.writeUInt32BE(599, keys(leaves[1]!).at(-1)! + 4);
    expect((await damageOf(bytes))?.why).toContain('has keys outside');
  });

  it('if an old leaf has taken the place of the root', async () => {
    const { bytes, keyRoot, leaves } = dataFile(compactedAt600);
    replace(
      bytes,
      keyRoot,
      leaves.find((leaf) => bytes.readUInt32LE(leaf + 12) === 0)!,
    );
    const reader = await open(file, bytes);
    reader.close();
    expect(reader.health.damage?.why).toContain('its newest revisions are missing');
    expect(reader.health.damage?.lost).toEqual([{ from: '2' }]);
  });

  it('if the newest branch has taken the place of the root', async () => {
    const { bytes, keyRoot, leaves, keys } = dataFile(compactedAt600);
    // It begins before the compaction, so its revisions have no gap.
    const first = leaves.findLastIndex((leaf) => bytes.readUInt32BE(keys(leaf)[0]! + 4) <= 600);
    const kept = leaves.slice(first);
    bytes.writeUInt16LE(kept.length, keyRoot + 10);
    kept.forEach((leaf, i) => {
      const [at, key] = [keyRoot + 16 + 16 * i, keyRoot + 16 + 16 * kept.length + 18 * i];
      const length = bytes.readUInt32LE(leaf + 24);
      bytes.writeUInt32LE(key - at, at);
      bytes.writeUInt32LE(length, at + 4);
      bytes.writeBigUInt64LE(BigInt(leaf / PAGE), at + 8);
      bytes.copy(bytes, key, keys(leaf)[0], keys(leaf)[0]! + length);
    });
    const { why, lost } = (await damageOf(bytes))!;
    expect(why).toContain('its older revisions are missing');
    expect(lost).toEqual([{ from: '2', to: '600' }, { from: '890' }]);
  });

  it('if a newer leaf has taken the place of the root, which loses both ends', async () => {
    const { bytes, keyRoot, leafWith } = dataFile(compactedAt600);
    replace(bytes, keyRoot, leafWith(823));
    expect((await damageOf(bytes))?.lost).toMatchObject([{ from: '2' }, { from: '826' }]);
  });

  it('if its revisions have a gap', async () => {
    const { bytes, leafWith, range } = dataFile(plain);
    const leaf = leafWith(403);
    const { to } = range(leaf);
    bytes.writeUInt16LE(bytes.readUInt16LE(leaf + 10) - 1, leaf + 10);
    const { why, lost } = (await damageOf(bytes))!;
    expect([why, lost]).toEqual([expect.stringContaining('have a gap'), [{ from: to, to }]]);
  });

  it('if one of its first two pages is lost', async () => {
    const damage = await damageOf(dataFile(plain).zero(0));
    expect(damage?.why).toContain('one of its first two pages');
  });
});

it('reads older revisions on pages that are newer than the first two', async () => {
  const { bytes, keyRoot, children, leafWith } = dataFile(plain);
  const leaf = leafWith(403);
  const branch = children(keyRoot).find((page) => children(page).includes(leaf))!;
  const grown = Buffer.concat([bytes, bytes.subarray(leaf, leaf + 4 * PAGE)]);
  grown.writeUInt32LE(bytes.length / PAGE, bytes.length);
  grown.writeUInt32LE(bytes.length / PAGE, branch + 24 + 16 * children(branch).indexOf(leaf));
  expect(await damageOf(grown)).toBeUndefined();
});

describe('zeros inside a long value', () => {
  const { bytes } = dataFile(plain);
  const { leafWith, zero } = dataFile(plain);
  const zeroed = zero(leafWith(423) + PAGE);

  it('are passed over if the hash is wrong', async () => {
    expect((await damageOf(withHash(zeroed, bytes), true))?.lost).toHaveLength(1);
  });

  it('are data if the hash is right', async () => {
    const reader = await open(file, withHash(zeroed), true);
    reader.close();
    expect(reader.health).toEqual({ hasChecksum: true, isDataFile: false });
  });
});

describe('the hash of a large file', () => {
  const large = Buffer.concat([withoutHash(plain), Buffer.alloc(2 ** 24, 1)]);

  it('is checked', async () => {
    expect(await damageOf(withHash(large))).toBeUndefined();
    expect((await damageOf(withHash(large, plain)))?.why).toBe(
      'its SHA-256 does not match (objects may be altered)',
    );
  });

  it('ends with the reason of an abort', async () => {
    const bytes = withHash(large);
    writeFileSync(file, bytes);
    const fd = openSync(file, 'r');
    onTestFinished(() => closeSync(fd));
    const stop = new AbortController();
    const checking = findDamage(fd, { size: bytes.length, needed: 0 }, { signal: stop.signal });
    stop.abort(new Error('stopped'));
    await expect(checking).rejects.toThrow('stopped');
  });
});
