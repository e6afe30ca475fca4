import { join } from 'node:path';
import { expect, it } from 'vitest';
import { utf8 } from '#common/cluster/bytes';
import { systemClock } from '#common/time/clock';
import type { OldRevision } from '#engine/etcd/interfaces';
import { openSnapshot } from '#engine/sources/snapshot/openSnapshot';
import { addStoredHistory } from '#engine/sources/usage/cause/historyReader';
import { familyStem } from '#engine/sources/history/keyPlaces';
import { UsageTotals } from '#engine/sources/usage/cause/totals';

it('visits the old revisions of a snapshot, and reads each of them', async () => {
  const file = join(import.meta.dirname, '../snapshot/small.db.gz');
  const { signal } = new AbortController();
  const reader = await openSnapshot(file, { clock: systemClock, signal, byteBudget: 2 ** 20 });
  const old: OldRevision[] = [];
  await reader.visitOldRevisions((each) => old.push(each));
  expect(old.map(({ key, isDeleted, isDeletion }) => [key, isDeleted, isDeletion])).toEqual([
    ['/registry/pods/web/a', false, false],
    ['/registry/pods/web/b', true, false],
    ['/registry/pods/web/b', true, true],
  ]);
  const { oldBytes } = await reader.status('');
  expect(old.reduce((sum, { bytes }) => sum + bytes, 0)).toBe(oldBytes);
  for (const { key, revision } of old.slice(0, 2)) {
    const { kvs } = await reader.range({ key: utf8(key), revision: BigInt(revision) });
    expect(kvs.map(({ modRevision }) => Number(modRevision))).toEqual([revision]);
  }
  reader.close();
});

it('counts exactly although it keeps far fewer keys than there are', async () => {
  const write = (name: string, revision: number, bytes: number): OldRevision => ({
    key: `/registry/configmaps/ci/${name}`,
    revision,
    bytes,
    isDeletion: false,
    isDeleted: name !== 'hot',
    value: () => new Uint8Array(0),
  });
  const visitOld = (visit: (old: OldRevision) => void): Promise<void> => {
    for (let i = 0; i < 1000; i++) {
      visit(write(`run-${i}`, 2 * i, 100));
      visit(write('hot', 2 * i + 1, i < 500 ? 1 : 50));
    }
    return Promise.resolve();
  };
  const totals = new UsageTotals('/registry');
  const top = await addStoredHistory({ visitOld, totals, includes: () => true, top: 1 }, 16);
  expect(top).toMatchObject([
    { oldWrites: 1000, bytes: 25_500, revisions: [1999, 1997, 1995, 1993, 1991, 1989, 1987, 1985] },
  ]);
  expect(top[0]?.middleRevisions).toEqual([1023, 1021, 1019, 1017, 1015, 1013, 1011, 1009]);
  expect(totals.group('configmaps', 'ci')).toMatchObject({
    rewritten: { bytes: 25_500 },
    deleted: { bytes: 100_000 },
  });
});

it.each([
  ['web-5d8f7b9c4-x2lqk', 'web-'],
  ['backup-29001234-bcdfg', 'backup-'],
  ['report17', 'report'],
  ['kube-root-ca.crt', undefined],
  ['12345', undefined],
])('takes %s for a name that starts with %s', (name, stem) => {
  expect(familyStem(name)).toBe(stem);
});
