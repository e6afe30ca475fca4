/** Serves etcd reads from a snapshot or a copied data file. */
import { closeSync, readSync } from 'node:fs';
import { latin1, nextKey } from '#common/cluster/bytes';
import type { Clock } from '#common/time/clock';
import { firstIndex } from '#common/collections/firstIndex';
import { Turns } from '#common/time/turns';
import { EtcdError } from '#engine/etcd/errors';
import type {
  CallOptions,
  EtcdReader,
  KeyValue,
  Member,
  MemberStatus,
  OldRevision,
  RangeReply,
  RangeRequest,
  RangeStreamChunk,
  StoredRevision,
  WatchStream,
} from '#engine/etcd/interfaces';
import { keyValue } from '#engine/etcd/rpc/codecs';
import type { SnapshotHealth } from '#protocol/connections/snapshotHealth';
import { keyBounds } from '../history/keyPlaces';
import type { PageFilter } from './boltFile';
import { BoltError, SnapshotChangedError, UnusableSnapshotError } from './errors';
import { FILE_CHANGED, sameHistoryCheck } from './fileChanges';
import {
  findWrite,
  pagesFrom,
  revisionPages,
  revisionsOn,
  toOldRevision,
  type FileRevision,
} from './history';
import { readPastIndex, type KeyIndex, type ValuePlace } from './pastIndex';
import type { StoredState } from './storedState';

/** Keys of one part of a stream. */
const CHUNK = 1000n;

const KEYS_PER_TURN = 1024;

export interface SnapshotSource {
  readonly fd: number;
  /** As the user gave it. */
  readonly path: string;
  /** For messages and receipts. */
  readonly name: string;
  readonly size: number;
  readonly state: StoredState;
  readonly health: SnapshotHealth;
  readonly byteBudget: number;
  readonly clock: Clock;
  readonly isSameFile: () => boolean;
  readonly isReplaced: () => Promise<boolean>;
}

export class SnapshotReader implements EtcdReader {
  readonly endpoints: readonly string[];
  readonly currentEndpoint: string;
  readonly serializable = false;
  readonly byteBudget: number;
  readonly health: SnapshotHealth;
  readonly isReplaced = (): Promise<boolean> => this.source.isReplaced();

  private readonly turns: Turns;
  private readonly isSameHistory?: () => boolean;
  private isClosed = false;
  /** The older revision that was read last. The pages of a list share it. */
  private past: KeyIndex | undefined;

  constructor(private readonly source: SnapshotSource) {
    this.turns = new Turns(source.clock);
    this.endpoints = [source.name];
    this.currentEndpoint = source.name;
    this.byteBudget = source.byteBudget;
    this.health = source.health;
    if (this.health.isDataFile) {
      this.isSameHistory = sameHistoryCheck(source, source.state.revision);
    }
  }

  async range(request: RangeRequest, options?: CallOptions): Promise<RangeReply> {
    await this.giveTurn(options);
    try {
      this.checkRevision(request.revision ?? 0n);
      return this.readOldWrite(request) ?? (await this.read(request, options));
    } finally {
      this.checkUnchanged();
    }
  }

  visitOldRevisions(visit: (old: OldRevision) => void, options?: CallOptions): Promise<void> {
    const { state } = this.source;
    return this.scan({ skipped: state.currentPages }, options, (found) => {
      const old = toOldRevision(found, state);
      if (old !== undefined) visit(old);
    });
  }

  visitRevisions(
    range: RangeRequest,
    visit: (stored: StoredRevision) => void,
    options?: CallOptions,
  ): Promise<void> {
    const { places, currentPages } = this.source.state;
    const [start, end] = keyBounds(range);

    // A page with only latest values matters only if one of them is in the range.
    const skipped = currentPages.slice();
    for (const [key, { page }] of places) if (key >= start && key < end) skipped[page] = 0;
    return this.scan({ skipped }, options, ({ key, revision, isDeletion, offset, message }) => {
      if (key < start || key >= end) return;

      const place = { offset, length: message.length };
      const read = (): KeyValue => this.checked(() => this.valueAt(place));
      visit({ key, revision, isDeletion, read });
    });
  }

  *revisionsBetween(from: bigint, to: bigint): Generator<StoredRevision, void, undefined> {
    this.checkOpen();
    this.checkUnchanged();
    for (const page of revisionPages(this.source, pagesFrom(from))) {
      for (const { key, revision, isDeletion, offset, message } of revisionsOn(page)) {
        if (revision > to) return;

        const place = { offset, length: message.length };
        const read = (): KeyValue => this.checked(() => this.valueAt(place));
        if (revision >= from) yield { key, revision, isDeletion, read };
      }
    }
  }

  readWrite(key: Uint8Array, revision: bigint): KeyValue | undefined {
    this.checkOpen();
    return this.checked(() => findWrite(this.source, latin1(key), revision));
  }

  async *rangeStream(
    request: RangeRequest,
    options?: CallOptions,
  ): AsyncGenerator<RangeStreamChunk, void, undefined> {
    let key = request.key;
    let left = request.limit ?? 0n;
    let count: bigint | undefined;
    for (;;) {
      const limit = left > 0n && left < CHUNK ? left : CHUNK;
      const reply = await this.range({ ...request, key, limit }, options);
      count ??= reply.count;
      const last = reply.kvs.at(-1)?.key;
      left -= limit;
      if (!reply.more || last === undefined || left === 0n) {
        yield { ...reply, count };
        return;
      }

      yield {
        kvs: reply.kvs,
        count: 0n,
        more: false,
        bytes: reply.bytes,
        endpoint: reply.endpoint,
      };
      key = nextKey(last);
    }
  }

  watch(): WatchStream {
    throw this.error('a snapshot does not change, so it cannot be watched');
  }

  status(endpoint: string): Promise<MemberStatus> {
    const { size, state } = this.source;
    return Promise.resolve({
      endpoint,
      version: '',
      revision: state.revision,
      dbSizeBytes: BigInt(size),
      dbSizeInUseBytes: BigInt(state.usedBytes),
      quotaBytes: 0n,
      oldBytes: state.oldBytes,
      compactedRevision: state.compacted,
      leader: 0n,
      memberId: 0n,
      isLearner: false,
      errors: state.alarms,
      isKine: false,
    });
  }

  members(): Promise<readonly Member[]> {
    return Promise.resolve([]);
  }

  close(): void {
    if (!this.isClosed) closeSync(this.source.fd);
    this.isClosed = true;
  }

  /** Reads are synchronous, so they would never notice an abort without this. */
  private async giveTurn(options: CallOptions | undefined): Promise<void> {
    if (this.turns.due()) await this.turns.give();
    options?.signal?.throwIfAborted();
  }

  private async scan(
    pages: PageFilter,
    options: CallOptions | undefined,
    visit: (found: FileRevision) => void,
  ): Promise<void> {
    this.checkOpen();
    const { revision } = this.source.state;
    try {
      for (const page of revisionPages(this.source, pages)) {
        // A running etcd may have added revisions that the index lacks.
        for (const found of revisionsOn(page)) if (found.revision <= revision) visit(found);
        if (!this.turns.due()) continue;

        await this.giveTurn(options);
        this.checkOpen();
      }
    } finally {
      this.checkUnchanged();
    }
  }

  private async indexAt(revision: bigint, options: CallOptions | undefined): Promise<KeyIndex> {
    const { state } = this.source;
    if (revision <= 0n || revision === state.revision) return state;
    if (this.past?.revision === revision) return this.past;

    // Two older indexes might not fit the heap.
    this.past = undefined;
    try {
      this.past = await readPastIndex(state, revision, (pages, visit) =>
        this.scan(pages, options, visit),
      );
      return this.past;
    } catch (error) {
      const isOfFile = error instanceof BoltError || error instanceof UnusableSnapshotError;
      throw isOfFile ? this.error(error.message) : error;
    }
  }

  /** One value at the revision of its write needs no index. */
  private readOldWrite(request: RangeRequest): RangeReply | undefined {
    const { key, rangeEnd, revision = 0n, keysOnly, countOnly, minModRevision } = request;
    const { state, name: endpoint } = this.source;
    if (rangeEnd !== undefined || revision <= 0n || revision >= state.revision) return undefined;
    if (keysOnly || countOnly || minModRevision) return undefined;

    const kv = this.readWrite(key, revision);
    if (kv === undefined) return undefined;

    const bytes = kv.key.length + kv.value.length;
    return { kvs: [kv], count: 1n, more: false, revision: state.revision, bytes, endpoint };
  }

  /** The number of a closed descriptor may belong to another file by now. */
  private checkOpen(): void {
    if (this.isClosed) throw this.error('the file was closed').with({ code: 'cancelled' });
  }

  /** Call it after a read, even one that failed: another file's bytes look like damage. */
  private checkUnchanged(): void {
    if (this.isClosed || this.source.isSameFile() || this.isSameHistory?.()) return;

    throw this.changedError();
  }

  private checked<T>(read: () => T): T {
    try {
      return read();
    } finally {
      this.checkUnchanged();
    }
  }

  private async read(request: RangeRequest, options: CallOptions | undefined): Promise<RangeReply> {
    const { state, name } = this.source;
    const { keys, places } = await this.indexAt(request.revision ?? 0n, options);
    const [startKey, endKey] = keyBounds(request);
    const from = firstIndex(keys, (key) => key >= startKey);
    const to = firstIndex(keys, (key) => key >= startKey && key >= endKey);
    const limit = Number(request.limit ?? 0n);
    const end = limit > 0 ? Math.min(to, from + limit) : to;
    const countOnly = request.countOnly === true;
    const { kvs, bytes } = countOnly
      ? { kvs: [], bytes: 0 }
      : await this.values(request, keys.slice(from, end), places, options);
    return {
      kvs,
      count: BigInt(to - from),
      more: end < to && !countOnly,
      revision: state.revision,
      bytes,
      endpoint: name,
    };
  }

  private async values(
    { keysOnly, minModRevision = 0n }: RangeRequest,
    keys: readonly string[],
    places: KeyIndex['places'],
    options: CallOptions | undefined,
  ): Promise<Pick<RangeReply, 'kvs' | 'bytes'>> {
    const kvs: KeyValue[] = [];
    let bytes = 0;
    for (const [i, key] of keys.entries()) {
      if ((i + 1) % KEYS_PER_TURN === 0) await this.giveTurn(options);
      const place = places.get(key);
      if (place === undefined) continue;

      const kv = this.valueAt(place);

      // A newer revision or another key at this offset means that the file was overwritten.
      const isLater = kv.modRevision > this.source.state.revision && !this.source.isSameFile();
      if (isLater || latin1(kv.key) !== key) throw this.changedError();
      if (kv.modRevision < minModRevision) continue;

      kvs.push(keysOnly === true ? { ...kv, value: new Uint8Array(0) } : kv);
      bytes += keysOnly === true ? kv.key.length : place.length;
      if (bytes > this.byteBudget) throw this.tooLarge();
    }

    return { kvs, bytes };
  }

  private valueAt({ offset, length }: ValuePlace): KeyValue {
    this.checkOpen();
    const bytes = new Uint8Array(length);
    if (readSync(this.source.fd, bytes, 0, length, offset) < length) throw this.changedError();

    try {
      return keyValue.decode(bytes);
    } catch {
      throw this.source.isSameFile()
        ? this.error('a value in the file is damaged')
        : this.changedError();
    }
  }

  private checkRevision(revision: bigint): void {
    const { revision: latest, compacted } = this.source.state;
    if (revision <= 0n || (revision >= compacted && revision <= latest)) return;

    const error = this.error(`the snapshot has only revisions ${compacted || 1n} to ${latest}`);
    throw error.with({ code: revision > latest ? 'futureRevision' : 'compacted' });
  }

  private tooLarge(): EtcdError {
    const message = `the reply is larger than ${this.byteBudget} bytes`;
    const replySize = { limitBytes: this.byteBudget };
    return this.error(message).with({ code: 'replyTooLarge', replySize });
  }

  private changedError(): EtcdError {
    return this.error(FILE_CHANGED).with({ cause: new SnapshotChangedError(this.source.path) });
  }

  private error(message: string): EtcdError {
    return new EtcdError({ code: 'other', message, endpoint: this.source.name, isSnapshot: true });
  }
}
