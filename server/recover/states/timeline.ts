/**
 * Reads keys at any revision, and finds their deletions. A live etcd reads old states with Range.
 * A snapshot would index each revision again, so one pass collects its writes instead.
 */
import { latin1, prefixEnd } from '#common/cluster/bytes';
import { systemClock } from '#common/time/clock';
import { Turns } from '#common/time/turns';
import type { EtcdReader, KeyValue } from '#engine/etcd/interfaces';
import { rootBytes } from '#engine/kube/resources/resources';
import type { HistoryCost } from '#protocol/reports/history';
import { NoHistoryError } from '#engine/sources/history/errors';
import { keyBytes, type RawKey } from '#engine/sources/history/keyPlaces';
import { PastReader, type RevisionWindow } from '#engine/sources/history/pastReader';
import { isShortHistory } from '#engine/sources/history/replaySteps';
import type { FoundWrites, HistoryOptions, Search, Write } from '#engine/sources/history/search';
import { countingReader, searchLive } from '#engine/sources/history/searchLive';
import { searchSnapshot } from '#engine/sources/history/searchSnapshot';
import type { EtcdAccess } from '#engine/sources/source';
import { readValuePages } from '#engine/store/reads/readPages';

/** A full page of values is then 4 MB, which is what `readValuePages` aims at. */
const EXPECTED_VALUE_BYTES = 40_000;

export type Deletion = Pick<Write, 'key' | 'revision' | 'before'>;
export type Deletions = Pick<FoundWrites, 'unsearched'> & { readonly writes: readonly Deletion[] };

export class Timeline {
  readonly cost: HistoryCost = { requests: 0, bytes: 0, replayedRevisions: 0 };
  readonly signal: AbortSignal;
  /** Set after a search on kine, which finds no deletions. */
  noHistory: NoHistoryError | undefined;
  private readonly turns = new Turns(systemClock);
  private readonly search: Search;
  private readonly isLive: boolean;
  private readonly reader: Pick<EtcdReader, 'range'>;
  private readonly searched = new Map<string, Deletions>();
  private readonly preloaded = new Map<string, KeyValue | undefined>();
  private answer: Promise<boolean> | undefined;
  private known: RevisionWindow | undefined;
  private readonly root: RawKey;
  /** A snapshot's writes for each key, newest first. */
  private writes: Map<RawKey, Write[]> | undefined;

  /** Only keys that pass `isWanted` have a history here. */
  constructor(
    private readonly etcd: EtcdAccess,
    isWanted: (key: RawKey) => boolean,
    options: HistoryOptions,
  ) {
    const key = rootBytes(etcd.root);
    this.search = {
      ...options,
      ask: async (revisions) => {
        // The user is asked once, and the answer holds for all searches.
        this.answer ??= options.ask?.(revisions);
        return (await this.answer) === true;
      },
      keys: { key, rangeEnd: prefixEnd(key) },
      onlyDeleted: true,
      selects: (write) => isWanted(write.key),
      limit: Infinity,
      cost: this.cost,
    };
    this.root = rawKey({ key });
    this.signal = options.signal;
    this.isLive = etcd.reader.visitRevisions === undefined;
    this.reader = this.isLive ? countingReader(etcd.reader, this.search) : etcd.reader;
  }

  async window(): Promise<RevisionWindow> {
    const window = await new PastReader(this.reader, this.signal).window(this.search.keys.key);
    this.known = window;
    return window;
  }

  /** Throws `EtcdError` if the revision is compacted, or not reached yet. */
  async checkRevision(revision: number): Promise<void> {
    const request = { key: this.search.keys.key, countOnly: true };
    await this.readerAt(revision).range(request, { signal: this.signal });
  }

  readerAt(revision: number): Pick<EtcdReader, 'range'> {
    return {
      range: (request, options) => {
        const expectedBytes = Number(request.limit ?? 1) * EXPECTED_VALUE_BYTES;
        const pinned = { ...request, revision: BigInt(revision) };
        return this.reader.range(pinned, { expectedBytes, ...options });
      },
    };
  }

  /** Saves a later `get` its round trip. Unlike `get`, it may be called side by side. */
  async preload(key: RawKey, revision: number): Promise<void> {
    if (!this.isLive) return;

    const past = new PastReader(this.readerAt(revision), this.signal);
    this.preloaded.set(`${revision} ${key}`, await past.get(key, revision));
  }

  async get(key: RawKey, revision: number): Promise<KeyValue | undefined> {
    const past = new PastReader(this.reader, this.signal);
    if (this.isLive) return this.preloaded.get(`${revision} ${key}`) ?? past.get(key, revision);

    if (this.turns.due()) await this.turns.give();
    this.signal.throwIfAborted();

    // The first write after `revision` knows the state before it. Without one, the key is
    // unchanged since, so read its latest state.
    const next = (await this.storedWrites()).get(key)?.findLast((each) => each.revision > revision);
    return next === undefined ? past.get(key, 0) : next.before();
  }

  async list(
    prefix: RawKey,
    revision: number,
    isEnough?: (page: KeyValue[]) => boolean,
  ): Promise<KeyValue[]> {
    const start = keyBytes(prefix);
    const { signal } = this;
    const range = { etcd: this.readerAt(revision), start, end: prefixEnd(start), signal };
    const pages: KeyValue[][] = [];
    for await (const { kvs } of readValuePages(range, Infinity)) {
      pages.push(kvs);
      if (isEnough?.(kvs)) break;
    }

    return pages.flat();
  }

  /** The deletions of a key, or below one that ends in a slash, up to a revision. Newest first. */
  async deletions(path: RawKey, upTo: number): Promise<Deletions> {
    const searchedPath = this.pathToSearch(path);
    const found = this.searched.get(searchedPath) ?? (await this.searchDeletions(searchedPath));
    this.searched.set(searchedPath, found);
    const writes = found.writes.filter(({ key, revision }) => revision <= upTo && isAt(path, key));
    return { ...found, writes };
  }

  /** Each search replays the history again, so one of the root serves all paths, unless it costs too much. */
  private pathToSearch(path: RawKey): RawKey {
    const { root, known } = this;
    const ofRoot = this.searched.get(root);
    const isRootSearched = ofRoot !== undefined && ofRoot.unsearched === undefined;
    const isCheap = known !== undefined && isShortHistory(known.latest - known.oldest);
    return isRootSearched || isCheap ? root : path;
  }

  /** Does the search for `deletions`: in a snapshot's writes, or by replaying the history of a live etcd. */
  private async searchDeletions(path: RawKey): Promise<Deletions> {
    const selects = (write: Write): boolean =>
      write.isDeletion && isAt(path, write.key) && this.search.selects(write);
    if (!this.isLive) {
      const writes = [...(await this.storedWrites()).values()].flat().filter(selects);
      return { writes: writes.sort((a, b) => b.revision - a.revision) };
    }

    const key = keyBytes(path);
    try {
      return await searchLive(this.etcd.reader, {
        ...this.search,
        keys: path.endsWith('/') ? { key, rangeEnd: prefixEnd(key) } : { key },
        isWholeRoot: path === this.root,
        selects,
        oldest: this.known?.oldest,
      });
    } catch (error) {
      if (!(error instanceof NoHistoryError)) throw error;

      this.noHistory = error;
      return { writes: [] };
    }
  }

  private async storedWrites(): Promise<Map<RawKey, Write[]>> {
    if (this.writes !== undefined) return this.writes;

    const byKey = new Map<RawKey, Write[]>();
    for (const write of (await searchSnapshot(this.etcd.reader, this.search)).writes) {
      if (!byKey.has(write.key)) byKey.set(write.key, []);
      byKey.get(write.key)?.push(write);
    }

    this.writes = byKey;
    return byKey;
  }
}

const isAt = (path: RawKey, key: RawKey): boolean =>
  path.endsWith('/') ? key.startsWith(path) : key === path;

export const rawKey = ({ key }: Pick<KeyValue, 'key'>): RawKey => latin1(key);
