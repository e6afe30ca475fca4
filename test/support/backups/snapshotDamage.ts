/** Fills an etcd with known writes, damages its snapshots, and judges what the reader makes of them. */
import { closeSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { brotliCompressSync, brotliDecompressSync } from 'node:zlib';
import * as fc from 'fast-check';
import { expect } from 'vitest';
import { latin1, prefixEnd, utf8 } from '#common/cluster/bytes';
import { systemClock } from '#common/time/clock';
import type { KeyValue } from '#engine/etcd/interfaces';
import type { LostRevisions } from '#protocol/connections/snapshotHealth';
import { BoltFile } from '#engine/sources/snapshot/boltFile';
import { SnapshotFileError } from '#engine/sources/snapshot/errors';
import { openSnapshot } from '#engine/sources/snapshot/openSnapshot';
import type { SnapshotReader } from '#engine/sources/snapshot/snapshotReader';
import type { EtcdWriter } from '../etcd/etcdWriter';
import { saveSnapshot } from './saveSnapshot';

export const PAGE = 4096;
export const ALL_KEYS = { key: utf8('/app/'), rangeEnd: prefixEnd(utf8('/app/')) };
const LONG_BYTES = 9000;
const LAST_COMPACTION = 910;
/** The revision of each recorded snapshot, and that of a compaction just before it. */
const STEPS = [[800], [830], [860, 600], [890], [920, LAST_COMPACTION], [950]];

/** The writes of a revision. A deletion has no value, and removes the key of the revision before. */
function writesAt(revision: number): [key: string, value?: string][] {
  const key = `/app/${(revision * revision) % 701}`;
  if (revision % 10 === 0) return [[writesAt(revision - 1)[0]![0]]];
  const value = `${revision} `.padEnd(revision % 47 === 0 ? LONG_BYTES : 600, 'x');
  const keys = revision % 7 === 0 ? [key, `${key}/b`, `${key}/c`] : [key];
  return keys.map((each) => [each, value]);
}

/** Writes the revisions after the latest one, up to `last`. */
export async function writeUpTo(writer: EtcdWriter, last: number): Promise<void> {
  for (let revision = Number(await writer.revision()) + 1; revision <= last; revision++) {
    const writes = writesAt(revision);
    const [key, value] = writes[0]!;
    if (value === undefined) await writer.delete(key);
    else await writer.txn(writes as [string, string][]);
  }
}

/** A snapshot has the pages of the data file in their places, so several make a torn copy. */
export async function recordSnapshots(
  { writer, url }: { readonly writer: EtcdWriter; readonly url: string },
  file: string,
): Promise<Buffer[]> {
  const snapshots: Buffer[] = [];
  for (const [revision, compacted] of STEPS) {
    await writeUpTo(writer, revision!);
    if (compacted !== undefined) await writer.compact(BigInt(compacted));
    await saveSnapshot(url, file);
    snapshots.push(readFileSync(file));
  }
  return snapshots;
}

const recordingPath = (version: string): string =>
  join(import.meta.dirname, 'snapshots', `${version}.json.br`);

/** Saves the snapshots of an etcd release in one file, which stays small since they share most pages. */
export function saveRecording(version: string, snapshots: readonly Buffer[]): void {
  const json = JSON.stringify(snapshots.map((bytes) => bytes.toString('latin1')));
  writeFileSync(recordingPath(version), brotliCompressSync(json));
}

export function readRecording(version: string): Buffer[] {
  const json = String(brotliDecompressSync(readFileSync(recordingPath(version))));
  return (JSON.parse(json) as string[]).map((text) => Buffer.from(text, 'latin1'));
}

export const withoutHash = (snapshot: Buffer): Buffer => Buffer.from(snapshot.subarray(0, -32));

export function open(file: string, bytes: Buffer, skipsDamage = false): Promise<SnapshotReader> {
  writeFileSync(file, bytes);
  const { signal } = new AbortController();
  return openSnapshot(file, { clock: systemClock, signal, byteBudget: 2 ** 30, skipsDamage });
}

export interface Damaged {
  readonly kind: 'zeroed' | 'swapped' | 'cut' | 'torn';
  readonly bytes: Buffer;
  /** The page that holds the middle of a long value has no header, so only a hash can check it. */
  readonly mayAlterValue: boolean;
  /** For a torn copy: the file as it was when the copy began. */
  readonly before?: Buffer;
  /** For a torn copy: etcd compacted to `LAST_COMPACTION` during the copy. */
  readonly spansLastCompaction?: boolean;
}

function damage(
  snapshots: readonly Buffer[],
  kind: Damaged['kind'],
  [which = 0, ...places]: readonly number[],
  hasHash: boolean,
): Damaged {
  const index = which % (snapshots.length - 1);
  const bytes = hasHash ? Buffer.from(snapshots[index]!) : withoutHash(snapshots[index]!);
  const starts = places.map((place) => (place % Math.floor(bytes.length / PAGE)) * PAGE);
  const [a = 0, b = 0] = starts;
  const mayAlterValue = starts.some((at) => bytes.readUInt32LE(at) !== at / PAGE);
  if (kind === 'cut') return { kind, bytes: bytes.subarray(0, a + (b % 3)), mayAlterValue: false };
  if (kind === 'zeroed') for (const at of starts) bytes.fill(0, at, at + PAGE);
  if (kind === 'swapped') {
    snapshots[index]!.copy(bytes, a, b, b + PAGE);
    snapshots[index]!.copy(bytes, b, a, a + PAGE);
  }
  if (kind !== 'torn') {
    return { kind, bytes, mayAlterValue: mayAlterValue && !(hasHash && kind === 'zeroed') };
  }
  const later = index + 1 + (places[1]! % (snapshots.length - 1 - index));
  const torn = Buffer.concat([bytes.subarray(0, a), withoutHash(snapshots[later]!).subarray(a)]);
  const stepsBetween = STEPS.slice(index + 1, later + 1);
  const spansLastCompaction = stepsBetween.some(([, compacted]) => compacted === LAST_COMPACTION);
  return { kind, bytes: torn, mayAlterValue, before: bytes, spansLastCompaction };
}

/** Damages the snapshots of `recordSnapshots`, and ignores any that follow them. */
export const damagedCopies = (snapshots: readonly Buffer[]): fc.Arbitrary<() => Damaged> =>
  fc
    .tuple(
      fc.constantFrom('zeroed', 'swapped', 'cut', 'torn'),
      fc.array(fc.noBias(fc.nat()), { minLength: 3, maxLength: 6 }),
      fc.boolean(),
    )
    .map((choice) =>
      Object.assign(() => damage(snapshots.slice(0, STEPS.length), ...choice), {
        toString: () => JSON.stringify(choice),
      }),
    );

/** The revision of each key's last write, up to `last`. */
function stateAt(last: number): Map<string, number> {
  const state = new Map<string, number>();
  for (let revision = 2; revision <= last; revision++) {
    for (const [key, value] of writesAt(revision)) {
      if (value === undefined) state.delete(key);
      else state.set(key, revision);
    }
  }
  return state;
}

const isLost = (revision: number, lost: readonly LostRevisions[]): boolean =>
  lost.some(({ from, to }) => revision >= Number(from) && revision <= Number(to ?? Infinity));

/** Returns whether a long value differs from the written one. Anything else must have existed. */
function checkWrite({ key, value, modRevision }: KeyValue, mayAlterValue: boolean): boolean {
  const written = writesAt(Number(modRevision)).find(([each]) => each === latin1(key))?.[1];
  if (latin1(value) === written) return false;
  expect([mayAlterValue, written?.length]).toEqual([true, LONG_BYTES]);
  return true;
}

/** The writes that may be missing although the reader does not report them as lost. */
type MayLack = 'anything' | ((key: string, revision: number) => boolean);

/** Fails if the reader hides a loss. Returns whether a long value was altered. */
export async function checkContent(
  reader: SnapshotReader,
  mayAlterValue = false,
  mayLack?: MayLack,
): Promise<boolean> {
  const { revision: latest, compactedRevision = 0n } = await reader.status('');
  const lost = reader.health.damage?.lost ?? [];
  let isAltered = false;
  for (const revision of [latest, (latest + compactedRevision) / 2n]) {
    const { kvs } = await reader.range({ ...ALL_KEYS, revision });
    for (const kv of kvs) isAltered = checkWrite(kv, mayAlterValue) || isAltered;
    if (mayLack === 'anything') continue;
    const found = new Map(kvs.map((kv) => [latin1(kv.key), Number(kv.modRevision)]));
    const truth = stateAt(Number(revision));
    if (lost.length === 0) expect([...found.keys()].filter((key) => !truth.has(key))).toEqual([]);
    const missing = [...truth].filter(([key, at]) => found.get(key) !== at && !isLost(at, lost));
    expect(missing.filter(([key, at]) => !mayLack?.(key, at))).toEqual([]);
  }
  await reader.visitRevisions(ALL_KEYS, (stored) => {
    if (!stored.isDeletion) isAltered = checkWrite(stored.read(), mayAlterValue) || isAltered;
  });
  return isAltered;
}

export type Outcome = 'whole' | 'warned' | 'refused' | 'silently altered' | 'silently partial';

/** Whether etcd reused the root page of the keys during the copy. */
function hasOtherRoot(file: string, { bytes, before }: Damaged): boolean {
  if (before === undefined) return false;
  const fd = openSync(file, 'r');
  const root = new BoltFile(fd, bytes.length).buckets().get('key');
  closeSync(fd);
  const pageOf = (all: Buffer) => all.subarray(Number(root) * PAGE).subarray(0, PAGE);
  return !pageOf(bytes).equals(pageOf(before));
}

/** The losses of a torn copy that its warning may leave out. The command reference names both. */
function unreportedLosses(file: string, damaged: Damaged, compacted: bigint): MayLack | undefined {
  // Beside lost pages, a branch in the root's place cannot show what lay outside it.
  if (hasOtherRoot(file, damaged)) return 'anything';
  if (damaged.spansLastCompaction !== true) return undefined;
  // A compaction can write a page back to its old place, with the same first key and fewer writes.
  // Up to the file's own compaction, the gaps that this leaves look like those of a whole file.
  const kept = stateAt(LAST_COMPACTION);
  return (key, revision) => revision <= compacted && kept.get(key) !== revision;
}

/** The losses that `judge` accepts although the reader does not report them, for the tests' titles. */
export const SILENT_LOSSES =
  'altered bytes in a long value, keys outside a replaced root page, and writes compacted during the copy';

export async function judge(file: string, damaged: Damaged): Promise<Outcome> {
  const { bytes, mayAlterValue, before = bytes } = damaged;
  const refusal = (error: unknown): SnapshotFileError => {
    if (error instanceof SnapshotFileError) return error;
    throw error;
  };
  const plain = await open(file, bytes).catch(refusal);
  if (!(plain instanceof SnapshotFileError)) plain.close();
  const reader = await open(file, bytes, true).catch(refusal);
  if (reader instanceof SnapshotFileError) {
    expect(plain).toMatchObject({ canSkip: false });
    return 'refused';
  }
  try {
    const isWarned = reader.health.damage !== undefined;
    if (plain instanceof SnapshotFileError) expect([plain.canSkip, isWarned]).toEqual([true, true]);
    else expect(plain.health.damage !== undefined).toBe(isWarned);
    // If an old leaf takes the root's place, a file before etcd 3.6 looks as if the rest was deleted.
    // This also applies to a newer etcd that had not yet stored its version when the copy began.
    const { revision, compactedRevision } = await reader.status('');
    const mayLookWhole = revision === compactedRevision && !before.includes('storageVersion');
    if (!isWarned && mayLookWhole) return 'silently partial';
    const mayLack = isWarned ? unreportedLosses(file, damaged, compactedRevision ?? 0n) : undefined;
    const isAltered = await checkContent(reader, mayAlterValue, mayLack);
    if (isWarned) return 'warned';
    expect(revision).toBeGreaterThanOrEqual(800n);
    return isAltered ? 'silently altered' : 'whole';
  } finally {
    reader.close();
  }
}
