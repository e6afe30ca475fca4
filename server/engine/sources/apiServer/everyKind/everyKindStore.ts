/** A list of the storage root on a context: one list for each kind that the API server stores. */
import type { Clock } from '#common/time/clock';
import type { PageStore } from '#engine/lists/pages';
import type { PreparedList } from '#engine/lists/prepare';
import type { Page } from '#engine/lists/run';
import type { ListTarget, StoredValue } from '#engine/lists/targets/target';
import type { ListHooks, ListItem, ListOptions } from '#engine/store/interfaces';
import type { KindsGap, KindsSearched } from '#protocol/queries/kindsSearched';
import { NAMESPACE_READ_MS, type NamespaceRead, type OpenOptions } from '../../source';
import { EMPTY_PAGE } from '../apiServerStore';
import {
  AllNamespacesError,
  ClusterError,
  lacksPermission,
  UntriedKindsError,
} from '../client/errors';
import type { GetPath } from '../client/kubectl';
import { EVERYDAY_RESOURCES } from '../refusals';
import { readNamespace } from '../smallReads';
import { findKinds } from './findKinds';
import { Gaps, reasonOf } from './gaps';
import { KindReader } from './kindReader';
import { ReadAhead } from './readAhead';

type Kinds = ReadAhead<ListTarget, Page>;
type Reason = Pick<KindsGap, 'why' | 'message'>;

export interface KindsServer {
  /** May fetch Secrets in bulk. */
  readonly get: GetPath;
  readonly clock: Clock;
  readonly contextNamespace: string | undefined;
  /** The user has chosen how long a request may take. */
  readonly hasUsersTimeout: boolean;
}

/** Serves one list, as one page without a token. Its rows have the order of their keys in etcd. */
export class EveryKindStore implements PageStore<StoredValue> {
  readonly reader: KindReader;
  /** Known once the list has ended. */
  namespace: NamespaceRead;
  private readonly ended = new AbortController();
  private readonly maxRows: number;
  private readonly progress = { done: 0, total: 0 };
  private startedAt = 0;
  /** May exceed `maxRows`, which then shows that the list is cut off. */
  private matches = 0;

  constructor(
    private readonly server: KindsServer,
    private readonly list: PreparedList,
    private readonly wanted: OpenOptions,
  ) {
    const { signal } = this.ended;
    const get: GetPath = (path, options) => server.get(path, { ...options, signal });
    this.reader = new KindReader(get, list.request, wanted, server.hasUsersTimeout);
    const { limit, toEnd } = list.request;
    this.maxRows = toEnd || limit <= 0n ? Infinity : Number(limit);
  }

  async getList(_options: ListOptions, hooks: ListHooks<StoredValue> = {}): Promise<Page> {
    this.startedAt = this.server.clock.monotonic();
    const { beforeRequest } = hooks;
    if (beforeRequest) {
      this.reader.beforeRequest = () => {
        // Report first, since `beforeRequest` may pause the list once enough bytes have arrived.
        this.report(false);
        return beforeRequest();
      };
    }

    try {
      return { ...EMPTY_PAGE, kinds: await this.search(hooks) };
    } finally {
      this.ended.abort();
      this.report(true);
    }
  }

  private async search(hooks: ListHooks<StoredValue>): Promise<KindsSearched> {
    const { reader, progress } = this;
    const { namespace, contains } = this.list.request;
    const { kinds, failedGroups, ...leftOut } = await findKinds(reader.get, namespace);
    const gaps = new Gaps();
    for (const [group, error] of failedGroups) gaps.add('groups', group, reasonOf(error, group));

    progress.total = kinds.length;
    let searched = 0;
    const ahead: Kinds = new ReadAhead(kinds, (kind, onArrival) => reader.pagesOf(kind, onArrival));
    try {
      await this.stopIfLockedOut(kinds, ahead);
      for (const kind of kinds) {
        const reason = await this.passOn(kind, ahead, hooks);
        if (reason) gaps.add('kinds', kind.name, reason);
        else searched++;
        progress.done++;
      }
    } finally {
      ahead.stop();
    }

    // A server that kept failing gets no further request.
    const hasGivenUp = gaps.all.some(({ why }) => why === 'notTried');
    const isEmpty = this.matches === 0;
    const needsNamespace = namespace !== '' && (isEmpty || this.wanted.readsNamespace === true);
    if (needsNamespace && !hasGivenUp) this.namespace = await this.readNamespace();

    const isMissing = isEmpty && this.namespace === 'missing';
    return {
      searched,
      gaps: gaps.all,
      ...leftOut,
      ...(reader.mixed.size > 0 && { mixed: [...reader.mixed] }),
      ...(contains && !reader.isWhole({ name: 'secrets' }) && { secretsAsMetadata: true }),
      ...(isMissing && { missingNamespace: namespace }),
    };
  }

  /** Asks once, and briefly. Returns the server's error, which must not fail a list that is complete. */
  private async readNamespace(): Promise<NamespaceRead> {
    // One small object is not worth a question about the size of the read.
    this.reader.beforeRequest = undefined;

    const timeout = !this.server.hasUsersTimeout && { silenceMs: NAMESPACE_READ_MS };
    const get: GetPath = (path) => this.reader.get(path, { noRetries: true, ...timeout });
    try {
      return await readNamespace(get, this.list.request.namespace);
    } catch (error) {
      if (error instanceof ClusterError) return error;

      throw error;
    }
  }

  /** As `usage` does, sends no further list unasked if the role allows none of the everyday kinds. */
  private async stopIfLockedOut(kinds: readonly ListTarget[], ahead: Kinds): Promise<void> {
    if (this.wanted.triesEveryKind === true) return;

    const errors = await ahead.tryFirst(kinds.filter(({ name }) => EVERYDAY_RESOURCES.has(name)));
    const [refusal] = errors;
    if (!lacksPermission(refusal) || !errors.every(lacksPermission)) return;

    const isOfAll = this.list.request.namespace === '';
    const { contextNamespace } = this.server;
    throw new UntriedKindsError(
      isOfAll ? new AllNamespacesError(refusal, contextNamespace) : refusal,
    );
  }

  /** Passes on the rows of one kind. Returns why some may be missing. */
  private async passOn(
    kind: ListTarget,
    ahead: Kinds,
    { onItems, signal }: ListHooks<StoredValue>,
  ): Promise<Reason | undefined> {
    if (this.matches > this.maxRows) return { why: 'limit' };

    const { metadataOnly = false, countsSecrets = false } = this.wanted;
    const lacksContent = !metadataOnly && !countsSecrets && !this.reader.isWhole(kind);
    this.report(false);
    let hasBegun = false;
    try {
      for await (const { items } of ahead.pagesOf(kind)) {
        hasBegun = true;
        const found = items.filter((item) => this.isMatch(item));
        if (lacksContent && found.length > 0) return { why: 'wholeSecrets' };

        const rows = found.slice(0, this.maxRows - this.matches);
        this.matches += found.length;
        if (rows.length > 0) await onItems?.(rows);
        signal?.throwIfAborted();
        if (this.matches > this.maxRows) return { why: 'limit' };
      }
    } catch (error) {
      signal?.throwIfAborted();
      return reasonOf(error, kind.groupResource.group, hasBegun);
    }

    return undefined;
  }

  /** Checks the selectors again, since some aggregated servers ignore them. */
  private isMatch({ object: stored, key }: ListItem<StoredValue>): boolean {
    const { label, field, search } = this.list.options.predicate;
    const { name = '', namespace = '', labels = new Map() } = stored.object?.metadata ?? {};
    const fields = new Map(
      Object.entries({ 'metadata.name': name, 'metadata.namespace': namespace }),
    );
    const isSelected = (label?.matches(labels) ?? true) && (field?.matches(fields) ?? true);
    return isSelected && (search?.matches(stored, key) ?? true);
  }

  /** The requests overlap, so one record stands for all of them. */
  private report(isDone: boolean): void {
    const { requests: n, bytes, wholeObjects } = this.reader;
    const rows = this.list.request.contains ? wholeObjects : Math.min(this.matches, this.maxRows);
    const durationMs = this.server.clock.monotonic() - this.startedAt;
    const isMetadata = this.wanted.metadataOnly === true && wholeObjects === 0;
    const page = { n, limit: 0, rows, bytes, durationMs, kinds: { ...this.progress } };
    this.wanted.onServedPage?.({ ...page, ...(isMetadata && { form: 'metadata' }) }, isDone);
  }
}
