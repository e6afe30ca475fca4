/**
 * Stored labels and fields, learned from small reads, one at a time. Needs trust and a connection,
 * and forgets them with it.
 */
import type { LabelIndex } from '#engine/labelIndex/labelIndex';
import type {
  DocumentSelector,
  StoredLabels,
  StoredLabelsState,
} from '#selectors/language/stored/storedLabels';
import type { NamedCluster } from '#selectors/language/model';
import type { KnownCustomResource } from '#selectors/language/query/options';
import type { OpenConnection } from '../connections/openConnection';
import { ConnectionIndexes, SECRETS, type ReadObjects } from './connectionIndexes';
import { contradicts, needsExplanation, type FinishedRun } from './finishedRun';
import { indexTargetOf, type IndexTarget } from './indexTarget';
import { ReadQueue } from './readQueue';
import type { StartProgress } from '../editor/progress';
import type { Services } from '../requests/services';
import type { ConnectionHolder } from '../connections/connectionHolder';

type LabelServices = Omit<Services, 'holder'> & {
  holder: Pick<ConnectionHolder, 'usable'>;
  startProgress?: StartProgress;
};

type Found =
  | { readonly held: ConnectionIndexes; readonly target: IndexTarget; readonly unsure?: never }
  | {
      readonly held?: never;
      readonly target?: never;
      readonly sentence: () => string;
      /** Can check whether such a custom resource exists. */
      readonly unsure?: ConnectionIndexes | undefined;
    };

const NONE: readonly KnownCustomResource[] = [];

const OFF = 'The setting etcdList.completion.enabled is off.';

export class LabelStore implements StoredLabels {
  private readonly queue: ReadQueue;
  private readonly listeners = new Set<() => void>();
  private held: ConnectionIndexes | undefined;

  constructor(private readonly services: LabelServices) {
    this.queue = new ReadQueue(services.startProgress);
  }

  isFrom({ context, kubeconfig }: NamedCluster): boolean {
    const access = this.allowed().connection?.access;

    // A context's name identifies a cluster only within one kubeconfig, here the default one.
    if (access === undefined || kubeconfig !== undefined) return false;
    return 'context' in access && access.context === context && access.kubeconfig === undefined;
  }

  get isMetadataOnly(): boolean {
    return this.connection?.id.kind === 'context';
  }

  listsSecrets(resource: string): boolean {
    return this.isMetadataOnly && this.find(resource, '').target?.name === SECRETS;
  }

  index(resource: string, namespace: string | undefined): LabelIndex | undefined {
    const { held, target } = this.find(resource, namespace);
    return target === undefined ? undefined : held.cache.get(target.id);
  }

  requestIndex(
    resource: string,
    namespace: string | undefined,
    document: DocumentSelector,
  ): LabelIndex | undefined {
    const { held, target, unsure } = this.find(resource, namespace);
    const job =
      target === undefined
        ? unsure?.backgroundDefinitionsJob(document)
        : document.needsSample !== false && held.backgroundJob(target, document);
    if (job) this.queue.ask(job);
    return target === undefined ? undefined : held.cache.get(target.id);
  }

  ageMs(resource: string, namespace: string | undefined): number | undefined {
    const { held, target } = this.find(resource, namespace);
    return target === undefined ? undefined : held.cache.ageMs(target.id);
  }

  isOld(resource: string, namespace: string | undefined): boolean {
    const { held, target } = this.find(resource, namespace);
    return target !== undefined && !held.isYoung(target.id);
  }

  forget(uri: string): void {
    this.held?.requested.forget(uri);
  }

  async whenReady(
    resource: string,
    namespace: string | undefined,
    signal: AbortSignal,
    withinMs: number,
  ): Promise<LabelIndex | undefined> {
    const { clock } = this.services;
    const until = clock.monotonic() + withinMs;
    const at = await this.findWhenReady(resource, namespace, signal, withinMs);
    if (at.target === undefined) return undefined;

    const { target, held } = at;
    const job = held.indexJob(target);
    const old = held.cache.get(target.id);

    // An old index answers at once, while a new one is read in the background.
    if (job !== undefined && old !== undefined) this.queue.ask(job);
    else if (job !== undefined) await this.queue.wait(job, signal, until - clock.monotonic());

    // The connection may have changed during the wait.
    return this.live().held === held ? held.cache.get(target.id) : undefined;
  }

  /** As `whenReady`, but never returns a stale index, and never reads Secrets. */
  async whenRecent(
    resource: string,
    namespace: string | undefined,
    signal: AbortSignal,
    withinMs: number,
  ): Promise<LabelIndex | undefined> {
    const { held, target } = await this.findWhenReady(resource, namespace, signal, withinMs);
    if (target === undefined) return undefined;

    const job = target.name === SECRETS ? undefined : held.indexJob(target);
    if (job !== undefined) await this.queue.wait(job, signal, withinMs);

    const { held: now } = this.live();
    if (now === held) return held.recentIndex(target.id);

    // A Refresh has ended the read, so we ask for another.
    const isRefreshed = now?.connection === held.connection;
    return isRefreshed ? this.whenRecent(resource, namespace, signal, withinMs) : undefined;
  }

  /** Like `find`, but waits for the definition names if the name may be a custom resource. */
  private async findWhenReady(
    resource: string,
    namespace: string | undefined,
    signal: AbortSignal,
    withinMs: number,
  ): Promise<Found> {
    const at = this.find(resource, namespace);
    const job = at.unsure?.definitionsJob();
    if (job === undefined) return at;

    await this.queue.wait(job, signal, withinMs);
    return this.find(resource, namespace);
  }

  state(resource: string, namespace: string | undefined): StoredLabelsState {
    const at = this.find(resource, namespace);
    if (at.target === undefined) return { state: 'off', sentence: at.sentence() };

    const { id } = at.target;
    if (at.held.cache.get(id) !== undefined) return { state: 'ready' };
    if (this.queue.has(id)) return { state: 'reading' };

    const sentence = at.held.failures.sentence(id);
    return sentence === undefined ? { state: 'idle' } : { state: 'failed', sentence };
  }

  async whenNamespaces(
    signal: AbortSignal,
    withinMs: number,
  ): Promise<readonly string[] | undefined> {
    const { held } = this.live();
    const job = held?.namespacesJob();
    if (job !== undefined && held?.namespaces !== undefined) this.queue.ask(job);
    else if (job !== undefined) await this.queue.wait(job, signal, withinMs);
    return this.live().held === held ? held?.namespaces : undefined;
  }

  get customResources(): readonly KnownCustomResource[] {
    return this.live().held?.customResources ?? NONE;
  }

  async whenCustomResources(
    signal: AbortSignal,
    withinMs: number,
  ): Promise<readonly KnownCustomResource[]> {
    const { held } = this.live();
    const job = held?.definitionsJob();
    const isKnown = held?.connection.definitionNames !== undefined;
    if (job !== undefined && isKnown) this.queue.ask(job);
    else if (job !== undefined) await this.queue.wait(job, signal, withinMs);
    return this.customResources;
  }

  async whenDefinition(
    resource: string,
    signal: AbortSignal,
    withinMs: number,
  ): Promise<readonly KnownCustomResource[]> {
    const { held, target } = await this.findWhenReady(resource, '', signal, withinMs);
    const job = target && held.definitionJob(target);
    if (job !== undefined) await this.queue.wait(job, signal, withinMs);
    return this.customResources;
  }

  get unservedBuiltIns(): ReadonlySet<string> | undefined {
    return this.connection?.source.unservedBuiltIns;
  }

  /** Undefined unless it may be read from. */
  get connection(): OpenConnection | undefined {
    return this.allowed().connection;
  }

  /** Queues a read for the document with this URI. */
  readObjects(uri: string, read: ReadObjects): void {
    const job = this.live().held?.objectsJob(uri, read);
    if (job !== undefined) this.queue.ask(job);
  }

  whenIdle(): Promise<void> {
    return this.queue.whenIdle();
  }

  isReadingFor(uri: string): boolean {
    return this.queue.has(uri);
  }

  get objectsFailure(): string | undefined {
    return this.live().held?.objectsFailure;
  }

  get keysRead(): number {
    return this.live().held?.examined ?? 0;
  }

  onChanged(listener: () => void): () => void {
    this.listeners.add(listener);
    return () => {
      this.listeners.delete(listener);
    };
  }

  /** Drops all that was read, and ends the reads that have begun. */
  readonly drop = (): void => {
    if (this.held === undefined) return;

    this.held.connection.closed.removeEventListener('abort', this.drop);
    this.held.dispose();
    this.held = undefined;
    this.queue.clear();
    this.changed();
  };

  /** Takes what the user's list has shown: that its resource exists, and which indexes are outdated. */
  noteRun(run: FinishedRun): void {
    const { connection, prepared } = run;
    const { name, objectKind } = prepared.target;
    if (objectKind !== undefined && connection.definitionNames?.has(name) === false) {
      connection.definitionNames = new Set([...connection.definitionNames, name]);
    }

    const { held } = this.live();
    if (held?.connection !== connection) return;

    const idIn = (namespace: string) => indexTargetOf(name, namespace, connection).target?.id ?? '';
    const own = idIn(prepared.request.namespace);
    const outdated = [own, idIn('')].filter((id) => {
      const index = held.cache.get(id);
      return (id === own && needsExplanation(run)) || (index && contradicts(run, index));
    });
    for (const id of outdated) {
      held.forget(id);
      this.queue.cancel(id);
    }

    // A run of a custom resource has read its definition again.
    if (outdated.length > 0 || objectKind !== undefined) this.changed();
  }

  connectionChanged(): void {
    const before = this.held;
    const { held } = this.live();
    if (held !== undefined && held !== before) this.changed();
  }

  /** Call this after settings change: it drops indexes that are now turned off or too large. */
  settingsChanged(): void {
    const before = this.held;
    const { held } = this.live();
    if (held === undefined) return;

    if (held !== before || held.trim()) this.changed();
  }

  private find(resource: string, namespace: string | undefined): Found {
    const live = this.live();
    if (live.held === undefined) return { sentence: () => live.sentence };

    const { held } = live;
    const found = indexTargetOf(resource, namespace, held.connection);
    if (found.target !== undefined) return { held, target: found.target };

    const { sentence, isUnsure = false } = found;
    return { sentence, unsure: isUnsure ? held : undefined };
  }

  /** Returns the indexes of the current connection, and drops those of an earlier one. */
  private live():
    { readonly held: ConnectionIndexes } | { readonly held?: never; readonly sentence: string } {
    const { connection, sentence = '' } = this.allowed();
    if (this.held?.connection !== connection) this.drop();
    if (connection === undefined) return { sentence };

    // A listener may already have created new indexes.
    return { held: this.held ?? this.begin(connection) };
  }

  private allowed(): { readonly connection?: OpenConnection; readonly sentence?: string } {
    const { settings, holder } = this.services;
    if (!settings.current['completion.enabled']) return { sentence: OFF };

    const { connection, failure } = holder.usable();
    return connection === undefined ? { sentence: failure.sentence } : { connection };
  }

  private begin(connection: OpenConnection): ConnectionIndexes {
    const held = new ConnectionIndexes(connection, this.services, () => {
      if (this.held === held) this.changed();
    });
    this.held = held;
    connection.closed.addEventListener('abort', this.drop);
    return held;
  }

  private changed(): void {
    for (const listener of [...this.listeners]) listener();
  }
}
