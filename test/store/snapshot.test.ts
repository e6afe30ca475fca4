import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { prefixEnd, utf8 } from '#common/cluster/bytes';
import { systemClock } from '#common/time/clock';
import { connect } from '#engine/etcd/connect';
import type { EtcdReader, RangeRequest } from '#engine/etcd/interfaces';
import type { WireKeyValue } from '#engine/etcd/rpc/messages';
import { openSnapshot } from '#engine/sources/snapshot/openSnapshot';
import { saveSnapshot } from '#test/backups/saveSnapshot';
import { allEtcdVersions, etcdMissing, startEtcd, type RunningEtcd } from '#test/etcd/etcdServer';
import { tempFolder } from '#test/tempFolder';

const folder = tempFolder();
const { signal } = new AbortController();

const nameOf = (i: number) => `/registry/pods/ns-${i % 7}/pod-${i}`;
/** Its old revision is on a page that has no other history. */
const LONE = '/registry/leases/lone';
/** Some values are larger than a database page. */
const valueOf = (i: number) => new Uint8Array(i % 50 === 0 ? 30_000 : i % 300).fill(i);

/** `toEqual` compares text much faster than bytes. */
function asText(kv: WireKeyValue) {
  const [key, value] = [kv.key, kv.value].map((bytes) => Buffer.from(bytes).toString('latin1'));
  const { createRevision, modRevision, version, lease } = kv;
  return { key, value, createRevision, modRevision, version, lease };
}

/** Writes, replaces and deletes, so that the file has old revisions and free pages. */
async function fill({ writer }: RunningEtcd): Promise<void> {
  const entries = Array.from({ length: 1500 }, (_, i) => [nameOf(i), valueOf(i)] as const);
  await writer.put(LONE, 'first');
  await writer.bulkLoad(Array.from({ length: 200 }, (_, i) => [`/registry/jobs/${i}`, 'job']));
  await writer.bulkLoad(entries);
  await writer.bulkLoad(entries.filter((_, i) => i % 3 === 0));
  const middle = await writer.put(Uint8Array.of(0xff, 0xfe, 0), Uint8Array.of(1));
  await writer.deletePrefix('/registry/pods/ns-3/');
  await writer.compact(middle);
  await writer.put('/registry/events/ns-1/a', 'event');
  await writer.put(LONE, 'again');
}

describe.each(allEtcdVersions)('a snapshot of etcd %s', (version) => {
  describe.skipIf(etcdMissing(version))('', () => {
    let etcd: RunningEtcd;
    let live: EtcdReader;
    let saved: EtcdReader;

    beforeAll(async () => {
      // Own etcd: a snapshot holds the whole database.
      etcd = await startEtcd(version);
      await fill(etcd);
      const file = join(folder, `${version}.db`);
      // etcd counts freed pages as in use until a later commit. Each snapshot forces one.
      for (const value of ['1', '2', '3']) {
        await etcd.writer.put('/registry/events/ns-1/b', value);
        await saveSnapshot(etcd.url, file);
      }
      live = connect({ endpoints: [etcd.url], clock: systemClock });
      saved = await openSnapshot(file, { clock: systemClock, signal, byteBudget: 2 ** 30 });
    });
    afterAll(async () => {
      live.close();
      saved.close();
      await etcd.stop();
    });

    const answer = async (reader: EtcdReader, request: RangeRequest) => {
      const { kvs, count, more, revision } = await reader.range(request);
      return { kvs: kvs.map(asText), count, more, revision };
    };

    it('answers every read as the live etcd does', async () => {
      const key = fc.oneof(
        fc.integer({ min: 0, max: 1500 }).map((i) => utf8(nameOf(i))),
        fc
          .constantFrom('/', '/registry/', '/registry/pods/ns-3/', '/registry/pods/ns-5/')
          .map(utf8),
        fc.constant(Uint8Array.of(0xff)),
      );
      const request = fc
        .record({
          key,
          end: fc.constantFrom('none', 'prefix', 'all', 'other'),
          other: key,
          limit: fc.bigInt(0n, 40n),
          keysOnly: fc.boolean(),
          countOnly: fc.boolean(),
        })
        .map(({ key: start, end, other, ...rest }): RangeRequest => {
          const ends = { none: undefined, prefix: prefixEnd(start), all: Uint8Array.of(0), other };
          const rangeEnd = ends[end];
          return { key: start, ...(rangeEnd !== undefined && { rangeEnd }), ...rest };
        });
      await fc.assert(
        fc.property(request, async (one) => {
          expect(await answer(saved, one)).toEqual(await answer(live, one));
        }),
        { numRuns: 100 },
      );
    });

    it('finds every revision that was replaced or deleted since the compaction', async () => {
      const found: string[] = [];
      let bytes = 0;
      await saved.visitOldRevisions?.((old) => {
        found.push(`${old.isDeletion ? 'deletion' : 'write'} ${old.key}`);
        bytes += old.bytes;
      });
      const names = Array.from({ length: 1500 }, (_, i) => nameOf(i));
      const deleted = names.filter((name) => name.includes('/ns-3/'));
      expect(found.sort()).toEqual(
        [
          ...deleted.flatMap((name) => [`write ${name}`, `deletion ${name}`]),
          `write ${LONE}`,
          ...Array<string>(2).fill('write /registry/events/ns-1/b'),
        ].sort(),
      );
      expect(bytes).toBe((await saved.status(saved.currentEndpoint)).oldBytes);
    });

    it('reports the same revision and sizes as the live etcd', async () => {
      const [fromFile, fromEtcd] = await Promise.all([
        saved.status(saved.currentEndpoint),
        live.status(live.currentEndpoint),
      ]);
      expect(fromFile.revision).toBe(fromEtcd.revision);
      // The file ends in a checksum.
      expect(fromFile.dbSizeBytes - 32n).toBe(fromEtcd.dbSizeBytes);
      const part = Number(fromFile.dbSizeInUseBytes) / Number(fromEtcd.dbSizeInUseBytes);
      expect(part).toBeGreaterThan(0.9);
      expect(part).toBeLessThan(1.1);
    });
  });
});
