/** What an etcd data file holds: each key at its latest revision, found by one pass over all revisions. */
import { BinaryReader } from '@bufbuild/protobuf/wire';
import type { Clock } from '../../common/clock';
import { runDirectly, Turns, type RunStep } from '../../common/turns';
import { WireReader, WireType } from '../../kube/decode/wire';
import { elementOf, type BoltFile, type BoltTree, type LeafPage } from './boltFile';
import { BoltError } from './errors';
import { estimateHeapBytes, heapLimitBytes, heapTooSmall, type IndexSize } from './heapNeeds';

/** Where a value is: a `KeyValue` message of etcd. */
export interface StoredPlace {
  readonly offset: number;
  readonly length: number;
  readonly page: number;
}

export interface StoredState {
  readonly revision: bigint;
  /** Sorted by their bytes, with one character for each byte. */
  readonly keys: readonly string[];
  readonly places: ReadonlyMap<string, StoredPlace>;
  /** 1 at the number of each page that has only latest values, and so no history. */
  readonly currentPages: Uint8Array;
  /** Bytes of revisions that were replaced or deleted, and not compacted yet. */
  readonly oldBytes: number;
  readonly usedBytes: number;
  readonly size: IndexSize;
  /** The revision of the last compaction; 0 for none. */
  readonly compacted: bigint;
  /** As in a running etcd's Status. */
  readonly alarms: readonly string[];
}

export interface ReadState {
  readonly clock: Clock;
  readonly signal: AbortSignal;
  readonly runStep?: RunStep;
  /** Pass over damaged pages and read the rest, instead of refusing the file. */
  readonly skipsDamage?: boolean;
  /** Called with the number of bytes that the step has done. */
  readonly onProgress?: (bytes: number, step: 'unpacking' | 'checking' | 'reading') => void;
  /** Called with the end of a sentence about the file, if its data may be wrong. */
  readonly onDamage?: (why: string) => void;
}

/** A key of the bucket is a revision: two numbers of 8 bytes with `_` between, and a `t` for a deletion. */
export const REVISION_BYTES = 17;

/** Throws `BoltError` if the file is not etcd data, and `UnusableSnapshotError` if the heap is too small. */
export async function readState(file: BoltFile, how: ReadState): Promise<StoredState> {
  const buckets = file.buckets();
  const tree = buckets.get('key');
  if (tree === undefined) throw new BoltError('it is a bbolt database, but not one of etcd');
  const turns = new Turns(how.clock);
  const found = new Found(file);
  const heapLimit = heapLimitBytes();
  const isHeapFull = (): boolean => estimateHeapBytes(found.size) > heapLimit;
  // Once the heap is full, the other revisions are only counted, to say what heap they would need.
  let unread = 0;
  for (const page of file.leaves(tree)) {
    if (isHeapFull()) unread += page.elements;
    else found.add(page);
    if (!turns.due()) continue;
    how.onProgress?.(file.pagesRead * file.pageSize, 'reading');
    await turns.give();
    how.signal.throwIfAborted();
  }
  if (isHeapFull()) throw heapTooSmall(found.size, unread, heapLimit);
  const { runStep = runDirectly } = how;
  return runStep(() => {
    let compacted = 0n;
    let alarms: string[] = [];
    for (const [name, other] of buckets) {
      if (name === 'meta') compacted = compactedIn(file, other);
      else if (name === 'alarm') alarms = readAlarms(file, other);
      else if (name !== 'key') file.countPages(other);
    }
    return { ...found.state(file.pagesRead * file.pageSize, compacted), compacted, alarms };
  });
}

/** A compaction that is only scheduled may already have removed some revisions. */
const COMPACTION_KEYS = ['scheduledCompactRev', 'finishedCompactRev'];

/** The bucket `meta` says up to which revision etcd was compacted. */
function compactedIn(file: BoltFile, tree: BoltTree): bigint {
  let compacted = 0n;
  for (const { key, value } of file.elements(tree)) {
    if (!COMPACTION_KEYS.includes(key.toString('latin1')) || value.length < 8) continue;
    const revision = value.readBigInt64BE(0);
    if (revision > compacted) compacted = revision;
  }
  return compacted;
}

class Found {
  private readonly places = new Map<string, StoredPlace>();
  private readonly last = Buffer.alloc(REVISION_BYTES);
  private readonly currentPages: Uint8Array;
  private bytes = 0;
  private keyBytes = 0;
  private revisions = 0;

  constructor(private readonly file: BoltFile) {
    this.currentPages = new Uint8Array(Math.ceil(file.size / file.pageSize));
  }

  get size(): IndexSize {
    return { keys: this.places.size, keyBytes: this.keyBytes, revisions: this.revisions };
  }

  add(page: LeafPage): void {
    this.revisions += page.elements;
    const number = Math.floor(page.offset / this.file.pageSize);
    this.currentPages[number] = 1;
    for (let i = 0; i < page.elements; i++) {
      const { key: revision, value, offset } = elementOf(page, i);
      if (revision.length < REVISION_BYTES) throw new BoltError('a revision is damaged');
      // Pages that etcd used again while the file was copied are out of order.
      if (revision.compare(this.last, 0, REVISION_BYTES, 0, REVISION_BYTES) <= 0) {
        throw new BoltError('it was copied while etcd wrote to it');
      }
      revision.copy(this.last, 0, 0, REVISION_BYTES);
      // A restore with --bump-revision leaves a revision without a key.
      if (value.length === 0) continue;
      const key = keyOf(value);
      const replaced = this.places.get(key);
      if (replaced === undefined) this.keyBytes += key.length;
      else this.currentPages[replaced.page] = 0;
      if (revision.length > REVISION_BYTES) {
        this.places.delete(key);
        this.keyBytes -= key.length;
        this.currentPages[number] = 0;
      } else this.places.set(key, { offset, length: value.length, page: number });
      this.bytes += value.length;
    }
  }

  /** `compacted` is the revision up to which etcd has removed old ones. */
  state(usedBytes: number, compacted: bigint): Omit<StoredState, 'compacted' | 'alarms'> {
    const { places, currentPages, size } = this;
    const latestWrite = this.last.readBigInt64BE(0);
    const written = latestWrite > compacted ? latestWrite : compacted;
    // The revision of an etcd that nobody has written to.
    const revision = written > 1n ? written : 1n;
    let latest = 0;
    for (const { length } of places.values()) latest += length;
    const keys = [...places.keys()].sort();
    return { revision, keys, places, currentPages, oldBytes: this.bytes - latest, usedBytes, size };
  }
}

/** The key of a `KeyValue` message, which etcd writes first. */
export function keyOf(message: Buffer): string {
  try {
    const reader = new WireReader(message);
    reader.tag();
    if (reader.field === 1 && reader.wireType === WireType.bytes) {
      const end = reader.extent();
      return message.toString('latin1', reader.at, end);
    }
  } catch {
    // The throw below reports the damage.
  }
  throw new BoltError('a key is damaged');
}

const ALARM_NAMES = ['NONE', 'NOSPACE', 'CORRUPT'];

/** Reads the bucket `alarm`. The texts are those of a running etcd's Status. */
function readAlarms(file: BoltFile, tree: BoltTree): string[] {
  return Array.from(file.elements(tree), ({ key }) => describeAlarm(key));
}

/** Each key is an `AlarmMember` message. */
function describeAlarm(message: Buffer): string {
  const reader = new BinaryReader(message);
  let text = '';
  try {
    while (reader.pos < reader.len) {
      const [field, type] = reader.tag();
      if (field === 1) text += `memberID:${reader.uint64()} `;
      else if (field === 2) text += `alarm:${alarmName(reader.int32())} `;
      else reader.skip(type);
    }
  } catch (error) {
    throw new BoltError('an alarm is damaged', { cause: error });
  }
  return text;
}

const alarmName = (number: number): string => ALARM_NAMES[number] ?? String(number);
