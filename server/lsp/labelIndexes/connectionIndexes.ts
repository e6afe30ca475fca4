/** Label indexes of one connection, and the reads that fill them. */
import { isDeepStrictEqual } from 'node:util';
import type { ClusterReader } from '#selectors/checks/cluster/clusterReader';
import { namespaceNameErrors } from '#engine/kube/selectors/index';
import type { LabelIndex } from '#engine/labelIndex/labelIndex';
import type { DocumentSelector } from '#selectors/language/stored/storedLabels';
import type { KnownCustomResource } from '#selectors/language/query/options';
import type { ListPage } from '#engine/lists/pages';
import type { PreparedList } from '#engine/lists/prepare';
import { plainRequest } from '#engine/lists/request';
import type { ListTarget, StoredValue } from '#engine/lists/targets/target';
import {
  isCachedOnRelease,
  type ServerDescription,
} from '#engine/store/cache/versions/serverDescription';
import { isEtcdFailure, failureOf } from '../editor/failures';
import { knownTarget } from '../connections/known/knownTargets';
import type { OpenConnection } from '../connections/openConnection';
import { readDefinitionNames } from '../resources/resources';
import { customResourcesOf } from './customResources';
import { IndexCache } from './indexCache';
import type { IndexTarget } from './indexTarget';
import { openReader } from './openReader';
import type { Job } from './readQueue';
import { RecentFailures } from './recentFailures';
import { readServedIndex } from '#engine/sources/sample/servedIndex';
import { indexedResource, type IndexRequest } from '#engine/sources/sample/indexRequest';
import { readStoredIndex } from '#engine/sources/sample/storedIndex';
import type { EtcdAccess } from '#engine/sources/source';
import type { Services } from '../requests/services';

/** Where to look in one namespace, or in a resource without: names begin with a letter or digit. */
const LETTERS = ['c', 'e', 'h', 'k', 'n', 'p', 's', 'v'];
/** Metadata from a watch cache is small and costs etcd nothing, so more of it is read whole. */
const CACHED_FACTOR = 4;
/** A timer may fire a little early. */
const TIMER_SLACK_MS = 100;
const NAMESPACES = 'namespaces';
const DEFINITIONS = 'definitions';
const OBJECTS = 'objects';
export const SECRETS = 'secrets';

export type ReadObjects = (reader: ClusterReader) => Promise<void>;

/** The label indexes that each open document has asked for, in its current version. */
class RequestedIndexes {
  private readonly asked = new Map<
    string,
    { readonly version: number; readonly ids: Set<string> }
  >();
  private readonly selectors = new Map<string, Set<string>>();

  /** Whether the document asks for the index with this selector for the first time. */
  isNewSelector({ uri, selector }: DocumentSelector, id: string): boolean {
    const known = this.selectors.get(uri) ?? new Set<string>();
    const isNew = !known.has(id + selector);
    this.selectors.set(uri, known.add(id + selector));
    return isNew;
  }

  /** Whether this version of the document asks for the index for the first time. */
  isNew({ uri, version }: DocumentSelector, id: string): boolean {
    const known = this.asked.get(uri);
    if (known !== undefined && version < known.version) return false;

    const ids = known?.version === version ? known.ids : new Set<string>();
    if (ids.has(id)) return false;

    this.asked.set(uri, { version, ids: ids.add(id) });
    return true;
  }

  /** Lets every document ask again, without a new version. */
  reset(): void {
    this.asked.clear();
  }

  forget(uri: string): void {
    this.asked.delete(uri);
    this.selectors.delete(uri);
  }
}

export class ConnectionIndexes {
  readonly cache: IndexCache;
  readonly failures: RecentFailures;
  readonly requested = new RequestedIndexes();
  private custom: readonly KnownCustomResource[] = [];
  private names: { readonly all: readonly string[]; readonly readAt: number } | undefined;
  private keys = 0;
  /** The ids of the jobs that have succeeded. */
  private readonly done = new Set<string>();
  /** By index, the timer that fires when it is no longer young. */
  private readonly aging = new Map<string, NodeJS.Timeout>();
  /** A reader serves several jobs, and ends if one of them is stopped. */
  private stopReader = new AbortController();

  constructor(
    readonly connection: OpenConnection,
    private readonly services: Omit<Services, 'holder'>,
    /** Called after a read succeeds or fails, and when an index becomes old. */
    private readonly onChanged: () => void,
  ) {
    this.cache = new IndexCache(services.clock);
    this.failures = new RecentFailures(services.clock, connection);
  }

  dispose(): void {
    for (const timer of this.aging.values()) clearTimeout(timer);
  }

  get examined(): number {
    return this.keys;
  }

  /** Undefined if the index is older than the settings allow. */
  recentIndex(id: string): LabelIndex | undefined {
    return this.isYoung(id) ? this.cache.get(id) : undefined;
  }

  get namespaces(): readonly string[] | undefined {
    return this.names?.all;
  }

  /** Returns the same array until the resources change. */
  get customResources(): readonly KnownCustomResource[] {
    const known = customResourcesOf(this.connection);
    if (!isDeepStrictEqual(known, this.custom)) this.custom = known;
    return this.custom;
  }

  /** The read that fills the index; undefined if it is recent or failed lately. */
  indexJob(wanted: IndexTarget): Job | undefined {
    const { id } = wanted;
    if (this.isYoung(id) && this.cache.get(id) !== undefined) return undefined;
    return this.job(id, (signal) => this.readIndex(wanted, signal));
  }

  /**
   * As `indexJob`, if the document calls for it. Never reads Secrets. An index dropped for lack of
   * room is not read again at once, or two that do not fit together would replace each other.
   */
  backgroundJob(wanted: IndexTarget, document: DocumentSelector): Job | undefined {
    const { id, name } = wanted;
    const isWanted = name !== SECRETS && !this.isYoung(id);
    const job = isWanted ? this.job(id, (signal) => this.readIndex(wanted, signal)) : undefined;
    return this.forDocument(id, job, document);
  }

  /** Once per document version, until `forget`. After a success, only for a new or edited selector. */
  private forDocument(
    id: string,
    job: Job | undefined,
    document: DocumentSelector,
  ): Job | undefined {
    const isDue = this.requested.isNewSelector(document, id) || !this.done.has(id);
    return job !== undefined && isDue && this.requested.isNew(document, id) ? job : undefined;
  }

  /** Drops an index, and lets the documents ask for it again. */
  forget(id: string): void {
    this.cache.forget(id);
    this.failures.forget(id);
    this.done.delete(id);
    this.requested.reset();
  }

  /** Drops what is more than the setting allows now; answers whether that was anything. */
  trim(): boolean {
    return this.cache.trim(this.services.settings.current['completion.maxKeys']);
  }

  isYoung(id: string): boolean {
    return this.cache.wasReadWithin(id, this.maxAgeMs);
  }

  /** The read of the namespace names; undefined if they are recent or it failed lately. */
  namespacesJob(): Job | undefined {
    if (this.areNamesYoung) return undefined;
    return this.job(NAMESPACES, (signal) => this.readNamespaces(signal));
  }

  /** The read of the definition names; undefined if they are recent or it failed lately. */
  definitionsJob(): Job | undefined {
    const { clock, definitionNamesReadAt } = this.connection;
    if (clock.monotonic() - definitionNamesReadAt < this.maxAgeMs) return undefined;
    return this.job(DEFINITIONS, (signal) => this.readDefinitions(signal));
  }

  /** The read of a custom resource's definition. Only once, since the user may not be allowed to read it. */
  definitionJob({ name, word }: IndexTarget): Job | undefined {
    const { connection } = this;
    const id = `definition of ${name}`;
    if (this.done.has(id) || knownTarget(word, connection).kind !== 'custom') return undefined;

    return this.job(id, async (signal) => {
      const options = { signal, notice: (): undefined => undefined, needsColumns: true };
      await connection.automatic.prepare(plainRequest(name, '', 0n), options);
    });
  }

  /** Like `definitionsJob`, if the document calls for it. */
  backgroundDefinitionsJob(document: DocumentSelector): Job | undefined {
    return this.forDocument(DEFINITIONS, this.definitionsJob(), document);
  }

  /** Reads more stored objects, and starts over if they are stale. Undefined after a recent failure. */
  objectsJob(id: string, read: ReadObjects): Job | undefined {
    const job = this.job(OBJECTS, (signal) => this.readObjects(read, signal));
    return job && { ...job, id };
  }

  /** Why the latest read of objects failed. */
  get objectsFailure(): string | undefined {
    return this.failures.sentence(OBJECTS);
  }

  private async readObjects(read: ReadObjects, signal: AbortSignal): Promise<void> {
    const { connection } = this;
    const { objectsRead: before, recoveries } = connection;

    // After a recovery, start afresh: what the old reader has learned may be outdated.
    const previous = before?.recoveries === recoveries ? before.reader : undefined;
    const now = this.services.clock.monotonic();
    const recent = before && previous && now - before.readAt < this.maxAgeMs ? before : undefined;
    const options = { signal: this.stopReader.signal, isAutomatic: true, previous };
    const reader = recent?.reader ?? openReader(connection, options);
    const { objects } = reader.cost;
    const stop = (): void => this.stopReader.abort();
    signal.addEventListener('abort', stop);
    try {
      await read(reader);
      signal.throwIfAborted();
      connection.objectsRead = recent ?? { stored: reader.stored, readAt: now, reader, recoveries };
    } catch (error) {
      stop();
      this.stopReader = new AbortController();

      // Keep what was read, but drop the reader, which has been stopped.
      const kept = connection.objectsRead;
      connection.objectsRead = kept && { stored: kept.stored, readAt: kept.readAt };
      throw error;
    } finally {
      signal.removeEventListener('abort', stop);
      this.keys += reader.cost.objects - objects;
    }
  }

  private get maxAgeMs(): number {
    return this.services.settings.current['completion.maxAgeSeconds'] * 1000;
  }

  private get areNamesYoung(): boolean {
    const { clock } = this.services;
    return this.names !== undefined && clock.monotonic() - this.names.readAt < this.maxAgeMs;
  }

  private job(id: string, read: (signal: AbortSignal) => Promise<void>): Job | undefined {
    if (this.failures.sentence(id) !== undefined) return undefined;
    return { id, run: (signal) => this.run(id, read, signal) };
  }

  /**
   * Records failures, but not cancellations. Skips a job that was marked as failed while it waited,
   * which happens when etcd is unreachable.
   */
  private async run(
    id: string,
    read: (signal: AbortSignal) => Promise<void>,
    stop: AbortSignal,
  ): Promise<void> {
    const signal = AbortSignal.any([stop, this.connection.closed]);
    const isStopped = (): boolean => signal.aborted;
    if (isStopped() || this.failures.sentence(id) !== undefined) return;

    try {
      await read(signal);
      if (isStopped()) return;

      this.failures.forget(id);
      this.done.add(id);
    } catch (error) {
      if (isStopped()) return;

      this.failures.note(id, error);
      const failure = failureOf(error);
      if (isEtcdFailure(failure)) this.services.log.warn(`completion: ${failure.sentence}`);
    }

    this.onChanged();
  }

  private async readIndex(wanted: IndexTarget, signal: AbortSignal): Promise<void> {
    const { connection } = this;
    const target = await this.listTarget(wanted, signal);
    const { current } = this.services.settings;
    const maxKeys = current['completion.maxKeys'];
    const request: IndexRequest = {
      target,
      resource: indexedResource(target, wanted.namespace, connection.source),
      size: {
        objects: Math.min(current['completion.sampleObjects'], maxKeys),
        exactUpTo: Math.min(current['completion.exactUpTo'], maxKeys),
        // To list the keys, etcd would load every Event.
        ...(connection.id.kind === 'etcd' && isEvents(target) && { exactUpTo: 0, listedKeys: 0 }),
      },
      signal,
      onExamined: (keys) => {
        this.keys += keys;
      },
    };
    const { etcd } = connection.source;
    const index = await (etcd ? this.readStored(etcd, request) : this.readServed(request, maxKeys));
    if (signal.aborted) return;

    this.cache.put(wanted.id, index, maxKeys, this.maxAgeMs);

    // The lenses must then say that their counts are old. That sends no request.
    clearTimeout(this.aging.get(wanted.id));
    this.aging.set(wanted.id, setTimeout(this.onChanged, this.maxAgeMs + TIMER_SLACK_MS).unref());
  }

  private readStored(etcd: EtcdAccess, request: IndexRequest): Promise<LabelIndex> {
    const { connection } = this;
    connection.labelsReadUntil = Infinity;
    return readStoredIndex(etcd, request).finally(() => {
      connection.labelsReadUntil = connection.clock.monotonic();
    });
  }

  private readServed(request: IndexRequest, maxKeys: number): Promise<LabelIndex> {
    const { automatic: source, turns, serverDescription } = this.connection;
    const { target, resource, size, signal } = request;
    const send = async (list: PreparedList): Promise<ListPage<StoredValue>> => {
      const { store } = await source.open(list, { signal, metadataOnly: true });
      const page = await store.getList(list.options, { signal });
      turns?.countSample(target.name, page.items.length);
      return page;
    };

    const cachedUpTo = Math.min(CACHED_FACTOR * size.exactUpTo, maxKeys);
    return readServedIndex(
      {
        list: (list) => turns?.sample(() => send(list), signal) ?? send(list),
        byteBudget: source.byteBudget,
        cachedUpTo: lacksWatchCache(target, serverDescription) ? 0 : cachedUpTo,
        beginnings: () => this.beginnings(target, resource.namespace ?? '', signal),
      },
      request,
    );
  }

  /** A custom resource whose definition was not read yet costs a read of it. */
  private async listTarget(
    { word, namespace }: IndexTarget,
    signal: AbortSignal,
  ): Promise<ListTarget> {
    const { connection } = this;
    const known = knownTarget(word, connection);
    if (known.kind === 'target') return known.target;

    this.keys += 1;
    const notice = (): undefined => undefined;
    return connection.automatic.findTarget({ resource: word, namespace }, { signal, notice });
  }

  private async beginnings(
    { namespaced }: ListTarget,
    namespace: string,
    signal: AbortSignal,
  ): Promise<readonly string[]> {
    if (!namespaced || namespace !== '') return LETTERS;

    if (!this.areNamesYoung) await this.readNamespaces(signal);

    // Whatever else may be stored there would make a token that is refused.
    return (this.names?.all ?? []).filter((name) => namespaceNameErrors(name).length === 0);
  }

  private async readDefinitions(signal: AbortSignal): Promise<void> {
    this.keys += (await readDefinitionNames(this.connection, signal)).length;
  }

  private async readNamespaces(signal: AbortSignal): Promise<void> {
    const all = await this.connection.automatic.namespaces(signal);
    this.keys += all.length;
    if (!signal.aborted) this.names = { all, readAt: this.services.clock.monotonic() };
  }
}

const isEvents = ({ path }: ListTarget): boolean => path === '/events';

function lacksWatchCache(target: ListTarget, server: ServerDescription): boolean {
  return (
    !isCachedOnRelease(target.groupResource, server.version) ||
    server.watchCache === false ||
    server.watchCacheSizes?.get(target.name) === 0
  );
}
