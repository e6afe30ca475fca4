/** Sends the requests of a list of every kind, and counts them. */
import { listForTarget } from '#engine/lists/prepare';
import { plainRequest, type ListRequest } from '#engine/lists/request';
import type { Page } from '#engine/lists/run';
import type { ListTarget } from '#engine/lists/targets/target';
import { hasSelector, readOwnPages, renewingTokens } from '../../ownPages';
import type { OpenOptions } from '../../source';
import { ApiServerStore } from '../apiServerStore';
import { ClusterError } from '../client/errors';
import type { GetPath } from '../client/kubectl';
import { isCustomGroup } from '../discovery';
import { metadataOnlyRead } from '../smallReads';
import { sparingSecrets } from '../sparingSecrets';
import { isSilence } from './gaps';
import { OutageCheck } from './outageCheck';

/** An aggregated server or a conversion webhook that hangs must not hold up the answer for long. */
const SILENCE_MS = 10_000;

/** A proxy may drop the Accept header that asks for metadata. */
const SENT_VALUES =
  'the server sent whole Secrets, although only metadata was requested, so no further page was read';

const groupOfPath = (path: string): string => /^\/apis\/([^/]+)/.exec(path)?.[1] ?? '';

export class KindReader {
  requests = 0;
  bytes = 0;
  /** The objects that came with more than their metadata. */
  wholeObjects = 0;
  /** The kinds whose pages have different revisions. */
  readonly mixed = new Set<string>();
  beforeRequest: (() => Promise<void>) | undefined;
  private readonly silentGroups = new Map<string, ClusterError>();
  private readonly outages = new OutageCheck((kind) => this.listOne(kind));

  constructor(
    private readonly send: GetPath,
    private readonly request: ListRequest,
    private readonly wanted: OpenOptions,
    private readonly hasUsersTimeout: boolean,
  ) {}

  /** For the requests around the lists, such as discovery. */
  readonly get: GetPath = (path, options) => this.counted(path, options, () => undefined);

  /** Whether the kind is fetched as whole objects. Secrets are only if the user wants their values. */
  isWhole({ name }: Pick<ListTarget, 'name'>): boolean {
    const { metadataOnly = false, showsSecrets = false } = this.wanted;
    if (name === 'secrets') return showsSecrets && !metadataOnly;
    return !metadataOnly || Boolean(this.request.contains);
  }

  async *pagesOf(kind: ListTarget, onArrival: (length: number) => void): AsyncGenerator<Page> {
    await this.outages.requireServer();
    const { group } = kind.groupResource;
    const silence = this.silentGroups.get(group);
    if (silence) throw silence;

    const get = this.listGetter(onArrival);

    // Many kinds refuse a selector on the namespace, so only we apply that.
    const { fieldSelector: fields, limit, isChunkSize } = this.request;
    const fieldSelector = fields.includes('metadata.namespace') ? '' : fields;
    const request = { ...this.request, resource: kind.name, fieldSelector, contains: '' };
    const list = listForTarget(request, kind);
    const isWhole = this.isWhole(kind);
    const store = new ApiServerStore(isWhole ? get : metadataOnlyRead(sparingSecrets(get)), list);
    store.mayAskForWhole = !isWhole && kind.name !== 'secrets';

    const most = isChunkSize && limit > 0n ? Number(limit) : Infinity;
    const shape = { resource: kind.name, hasSelector: hasSelector(request), isMetadata: !isWhole };
    const isOnlyCounted = kind.name === 'secrets' && this.wanted.countsSecrets === true;

    // A first page is read ahead, so its token can expire while a slow kind has its turn.
    const renewing = renewingTokens(store, () => this.mixed.add(kind.name));
    try {
      for await (const page of readOwnPages(renewing, shape, list.options, most)) {
        this.outages.noteAnswer(kind);
        const wholeObjects = store.form === 'metadata' ? 0 : page.items.length;
        this.wholeObjects += wholeObjects;
        if (isOnlyCounted && wholeObjects > 0) throw new ClusterError(SENT_VALUES);

        yield page;
        if (page.continueToken !== '') await this.outages.requireServer();
      }
    } catch (error) {
      // One server or webhook usually has all kinds of a group that is not Kubernetes' own.
      if (isSilence(error) && kind.servedBy === 'unknown') this.silentGroups.set(group, error);
      this.outages.noteFailure(kind, error);
      throw error;
    }
  }

  private listOne(kind: ListTarget): Promise<Page> {
    const list = listForTarget(plainRequest(kind.name, this.request.namespace, 1n), kind);
    const get = metadataOnlyRead(this.listGetter(() => undefined));
    return new ApiServerStore(get, list).getList(list.options);
  }

  private listGetter(onArrival: (length: number) => void): GetPath {
    // That one kind is deprecated does not concern a list of all.
    return (path, options) =>
      this.counted(path, { ...options, isFollowUp: true, onWarning: () => undefined }, onArrival);
  }

  private async *counted(
    path: string,
    options: Parameters<GetPath>[1],
    onArrival: (length: number) => void,
  ): AsyncGenerator<string> {
    await this.beforeRequest?.();
    this.requests++;

    // The client tries again after a reset, or the 429 of a server that fills a watch cache.
    let isRetry = false;
    const onSend = (): void => {
      if (isRetry) this.requests++;
      isRetry = true;
    };

    const mayHang = isCustomGroup(groupOfPath(path));
    const timeout = mayHang && !this.hasUsersTimeout && { silenceMs: SILENCE_MS };
    for await (const piece of this.send(path, { ...options, ...timeout, onSend })) {
      this.bytes += Buffer.byteLength(piece);
      onArrival(piece.length);
      yield piece;
    }
  }
}
