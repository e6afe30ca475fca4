/**
 * A multi-version key-value store with etcd's revisions, in memory (upstream: `storage/mvcc`). The
 * empty store is at revision 1, hence the first write makes revision 2.
 */
import { compareBytes, copyBytes } from '#common/cluster/bytes';
import { firstIndex } from '#common/collections/firstIndex';
import type { WireKeyValue } from '#engine/etcd/rpc/messages';
import { failures } from './failures';
import { isDead, KeyIndex, valueAtRevision, type DemoKeyHistory, type KeyChange } from './keyIndex';

export interface RangeQuery {
  readonly key: Uint8Array;
  /** Undefined: this one key. Empty: no end. */
  readonly end: Uint8Array | undefined;
  /** Zero and below: the latest. */
  readonly revision: bigint;
  /** Most keys to return; zero and below: all. */
  readonly limit: bigint;
  readonly countOnly?: boolean;
  /** Counts the whole range, not only up to the limit. */
  readonly countAll?: boolean;
}

export interface RangeResult {
  readonly kvs: WireKeyValue[];
  readonly count: number;
  /** The latest revision, also when an older one was read. */
  readonly revision: bigint;
}

/** What a write transaction may read and do; all its changes share one revision. */
export interface WriteTxn {
  readonly changed: boolean;
  range(query: RangeQuery): RangeResult;
  /** Returns the transaction's revision. */
  put(key: Uint8Array, value: Uint8Array): bigint;
  /** Returns how many keys were deleted. */
  deleteRange(key: Uint8Array, end: Uint8Array | undefined): number;
}

export interface DemoObject {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
}

const nothing = new Uint8Array(0);

/** Converts etcd's range end for our store: a single NUL ("no end") becomes empty, and none ("one key") undefined. */
export function rangeEndOf(rangeEnd: Uint8Array): Uint8Array | undefined {
  if (rangeEnd.length === 0) return undefined;
  return rangeEnd.length === 1 && rangeEnd[0] === 0 ? nothing : rangeEnd;
}

export class MvccStore {
  private readonly index = new KeyIndex();
  /** Every change since the compaction, oldest first. */
  private log: KeyChange[] = [];
  private current = 1n;
  private compacted = -1n;
  private bytes = 0;
  private readonly listeners = new Set<() => void>();

  get revision(): bigint {
    return this.current;
  }

  /** The revision of the last compaction; -1 before the first. */
  get compactRevision(): bigint {
    return this.compacted;
  }

  /** Bytes of all keys and values held, history included. */
  get size(): number {
    return this.bytes;
  }

  /** Calls `listener` after every commit and compaction until the returned function is called. */
  onChange(listener: () => void): () => void {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }

  range(query: RangeQuery): RangeResult {
    return this.read(query, this.current);
  }

  /** Returns the revision it made. */
  put(key: Uint8Array, value: Uint8Array): bigint {
    return this.write((txn) => txn.put(key, value));
  }

  /** Deletes one key, or the range up to `end`; returns how many keys it deleted. */
  delete(key: Uint8Array, end?: Uint8Array): number {
    return this.write((txn) => txn.deleteRange(key, end));
  }

  /** Runs `work` in one write transaction. What it changed is visible to others once it returns. */
  write<T>(work: (txn: WriteTxn) => T): T {
    const revision = this.current + 1n;
    const changes: KeyChange[] = [];
    const readable = (): bigint => (changes.length > 0 ? revision : this.current);
    const apply = (change: KeyChange): void => {
      this.append(change);
      changes.push(change);
    };

    const result = work({
      get changed() {
        return changes.length > 0;
      },
      range: (query) => this.read(query, readable()),
      put: (key, value) => {
        apply({ deleted: false, kv: this.nextValue(key, copyBytes(value), revision) });
        return revision;
      },
      deleteRange: (key, end) => {
        const { kvs } = this.read({ key, end, revision: 0n, limit: 0n }, readable());
        for (const kv of kvs) apply({ deleted: true, kv: tombstone(kv.key, revision) });
        return kvs.length;
      },
    });
    if (changes.length > 0) {
      this.current = revision;
      this.announce();
    }

    return result;
  }

  /**
   * Writes many objects, each at a revision of its own, in the order given. Far faster than `put`
   * while no key is there already or comes twice; the bytes are kept, not copied.
   */
  bulkLoad(objects: Iterable<DemoObject>): void {
    let revision = this.current;
    const changes = Array.from(objects, ({ key, value }) => ({
      deleted: false,
      kv: firstValue(key, value, ++revision),
    }));
    if (!this.index.addNew(changes)) {
      for (const { kv } of changes) this.put(kv.key, kv.value);
      return;
    }

    for (const change of changes) this.record(change);
    this.current = revision;
    this.announce();
  }

  /** Writes one key many times, each at a revision of its own. The bytes are kept, not copied. */
  putAll(key: Uint8Array, values: Iterable<Uint8Array>): void {
    for (const value of values) {
      this.append({ deleted: false, kv: this.nextValue(key, value, ++this.current) });
    }

    this.announce();
  }

  /**
   * Drops the history below `revision`; reading at exactly this revision still works.
   *
   * Throws etcd's error when it is compacted already or lies in the future.
   */
  compact(revision: bigint): void {
    if (revision <= this.compacted) throw failures.compacted();
    if (revision > this.current) throw failures.futureRevision();

    this.compacted = revision;
    this.index.compact(revision);
    this.log = this.log.filter((change) => this.isKept(change, revision));
    this.bytes = this.log.reduce((sum, change) => sum + sizeOf(change), 0);
    this.announce();
  }

  /** Changes from `revision` on, oldest first, those of one revision in their order. */
  *changesFrom(revision: bigint): Generator<KeyChange> {
    for (let at = this.logPosition(revision); at < this.log.length; at++) {
      const change = this.log[at];
      if (change !== undefined) yield change;
    }
  }

  /** Position in the log of the first change at `revision` or later. */
  private logPosition(revision: bigint): number {
    return firstIndex(this.log, ({ kv }) => kv.modRevision >= revision);
  }

  /** The key's value just before `revision`; undefined when it had none or history lacks it. */
  valueBefore(key: Uint8Array, revision: bigint): WireKeyValue | undefined {
    const history = this.index.get(key);
    if (history === undefined || revision - 1n < this.compacted) return undefined;
    return valueAtRevision(history, revision - 1n);
  }

  private read(query: RangeQuery, latest: bigint): RangeResult {
    if (query.revision > latest) throw failures.futureRevision();

    const revision = query.revision <= 0n ? latest : query.revision;
    if (revision < this.compacted) throw failures.compacted();

    if (query.countOnly === true) {
      return { kvs: [], count: this.countAt(query, revision), revision: latest };
    }

    const kvs = this.valuesAt(query, revision);
    const isWhole = query.limit <= 0n || BigInt(kvs.length) < query.limit;
    const counts = query.countAll === true && !isWhole;
    const count = counts ? this.countAt(query, revision) : kvs.length;
    return { kvs, count, revision: latest };
  }

  /** The values of a range in key order, up to its limit. */
  private valuesAt({ key, end, limit }: RangeQuery, revision: bigint): WireKeyValue[] {
    const { from, to } = this.index.span(key, end);
    const most = limit > 0n ? Number(limit) : Infinity;
    const kvs: WireKeyValue[] = [];
    for (let at = from; at < to && kvs.length < most; at++) {
      const history = this.index.at(at);
      const kv = history && valueAtRevision(history, revision);
      if (kv !== undefined) kvs.push(kv);
    }

    return kvs;
  }

  /**
   * Counts the live keys, minus those created since the revision, plus those deleted since. The
   * cost depends on the number of changes. Scans all keys if there are more changes than keys.
   */
  private countAt({ key, end }: RangeQuery, revision: bigint): number {
    const { from, to } = this.index.span(key, end);
    const since = this.logPosition(revision + 1n);
    if (this.log.length - since > to - from) {
      return this.valuesAt({ key, end, revision, limit: 0n }, revision).length;
    }

    let count = this.index.countLive(key, end);
    const seen = new Set<DemoKeyHistory>();
    for (const { kv } of this.changesFrom(revision + 1n)) {
      const history = inRange(kv.key, key, end) ? this.index.get(kv.key) : undefined;
      if (history === undefined || seen.has(history)) continue;

      seen.add(history);
      if (valueAtRevision(history, revision) !== undefined) count++;
      if (!isDead(history)) count--;
    }

    return count;
  }

  private nextValue(key: Uint8Array, value: Uint8Array, revision: bigint): WireKeyValue {
    const history = this.index.get(key);
    const before = history && valueAtRevision(history, revision);
    const created = firstValue(history?.key ?? copyBytes(key), value, revision);
    if (before === undefined) return created;
    return { ...created, createRevision: before.createRevision, version: before.version + 1n };
  }

  private append(change: KeyChange): void {
    this.index.add(change);
    this.record(change);
  }

  private record(change: KeyChange): void {
    this.log.push(change);
    this.bytes += sizeOf(change);
  }

  private isKept(change: KeyChange, revision: bigint): boolean {
    // The index is already compacted, so an older change stays only if the index kept it.
    if (change.kv.modRevision > revision) return true;
    return this.index.get(change.kv.key)?.changes[0] === change;
  }

  private announce(): void {
    for (const listener of [...this.listeners]) listener();
  }
}

function sizeOf({ kv }: KeyChange): number {
  return kv.key.length + kv.value.length;
}

function firstValue(key: Uint8Array, value: Uint8Array, revision: bigint): WireKeyValue {
  return { key, createRevision: revision, modRevision: revision, version: 1n, value, lease: 0n };
}

export function tombstone(key: Uint8Array, revision: bigint): WireKeyValue {
  return { ...firstValue(key, nothing, 0n), modRevision: revision, version: 0n };
}

/** Whether `key` lies in the range; the end as in {@link RangeQuery}. */
export function inRange(key: Uint8Array, from: Uint8Array, end: Uint8Array | undefined): boolean {
  const order = compareBytes(key, from);
  if (end === undefined) return order === 0;
  return order >= 0 && (end.length === 0 || compareBytes(key, end) < 0);
}
