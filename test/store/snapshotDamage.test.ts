import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { beforeAll, describe, expect, it } from 'vitest';
import { saveSnapshot } from '#test/backups/saveSnapshot';
import {
  checkContent,
  damagedCopies,
  judge,
  open,
  readRecording,
  recordSnapshots,
  saveRecording,
  SILENT_LOSSES,
  withoutHash,
  writeUpTo,
  type Damaged,
} from '#test/backups/snapshotDamage';
import { allEtcdVersions, etcdMissing, startEtcd, type EtcdVersion } from '#test/etcd/etcdServer';
import { tempFolder } from '#test/tempFolder';
import { bySize, isFull } from '#test/testSize';

const folder = tempFolder();
const file = join(folder, 'snapshot.db');

/** The last two snapshots follow a defragmentation, and a compaction at a deletion. */
async function takeSnapshots(version: EtcdVersion): Promise<Buffer[]> {
  // Own etcd: a snapshot holds the whole database.
  const etcd = await startEtcd(version);
  try {
    const snapshots = await recordSnapshots(etcd, file);
    const reply = await fetch(`${etcd.url}/v3/maintenance/defragment`, { method: 'POST' });
    if (!reply.ok) throw new Error(await reply.text());
    await writeUpTo(etcd.writer, 980);
    await saveSnapshot(etcd.url, file);
    const defragmented = readFileSync(file);
    await etcd.writer.compact(980n);
    await saveSnapshot(etcd.url, file);
    return [...snapshots, defragmented, readFileSync(file)];
  } finally {
    await etcd.stop();
  }
}

/** etcd lays out its pages differently in each run, so a seed alone does not repeat a failure. */
function keepFiles(version: string, { bytes, before }: Damaged): void {
  const kept = join(import.meta.dirname, '../../build/damaged-snapshots');
  mkdirSync(kept, { recursive: true });
  writeFileSync(join(kept, `${version}-damaged.db`), bytes);
  if (before) writeFileSync(join(kept, `${version}-before.db`), before);
}

const versions = bySize(['3.4', '3.7'] as const, allEtcdVersions);

describe.each(versions)('the snapshots of etcd %s', (version) => {
  describe.skipIf(isFull && etcdMissing(version))('', () => {
    let snapshots: Buffer[];

    beforeAll(async () => {
      // Recorded files give a commit the same result in each run.
      snapshots = isFull ? await takeSnapshots(version) : readRecording(version);
      if (process.env['RECORD_SNAPSHOTS']?.split(',').includes(version)) {
        saveRecording(version, snapshots);
      }
    });

    it('get no false alarm, also after compaction and defragmentation', async () => {
      for (const snapshot of snapshots) {
        for (const bytes of [snapshot, withoutHash(snapshot)]) {
          const reader = await open(file, bytes);
          expect(reader.health).toEqual({
            hasChecksum: bytes === snapshot,
            isDataFile: bytes !== snapshot,
          });
          await checkContent(reader);
          reader.close();
        }
      }
    });

    it(`get a warning or a refusal for each loss, except for ${SILENT_LOSSES}`, async () => {
      const outcomes = new Set<string>();
      await fc.assert(
        fc.property(damagedCopies(snapshots), async (damage) => {
          const damaged = damage();
          try {
            outcomes.add(await judge(file, damaged));
          } catch (error) {
            keepFiles(version, damaged);
            throw error;
          }
        }),
        { numRuns: 80, endOnFailure: true },
      );
      expect([...outcomes]).toEqual(expect.arrayContaining(['warned', 'refused']));
    });
  });
});
