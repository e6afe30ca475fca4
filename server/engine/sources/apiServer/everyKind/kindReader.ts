/** Sends the requests of a list of every kind, and counts them. */
import { listForTarget } from '#engine/lists/prepare';
import type { ListRequest } from '#engine/lists/request';
import type { Page } from '#engine/lists/run';
import type { ListTarget } from '#engine/lists/targets/target';
import { readOwnPages } from '../../ownPages';
import type { OpenOptions } from '../../source';
import { ApiServerStore } from '../apiServerStore';
import type { ClusterError } from '../client/errors';
import type { GetPath } from '../client/kubectl';
import { metadataOnlyRead } from '../smallReads';
import { sparingSecrets } from '../sparingSecrets';
import { isSilence } from './gaps';

/** An aggregated server or a conversion webhook that hangs must not hold up the answer for long. */
const SILENCE_MS = 10_000;

/** No list can do without these, and the first may include a login. So they get the user's timeout. */
const NEEDED_PATHS: ReadonlySet<string> = new Set(['/apis', '/api/v1']);

export class KindReader {
  requests = 0;
  bytes = 0;
  /** The objects that came with more than their metadata. */
  wholeObjects = 0;
  private readonly silentGroups = new Map<string, ClusterError>();

  constructor(
    private readonly send: GetPath,
    private readonly request: ListRequest,
    private readonly wanted: OpenOptions,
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
    const { group } = kind.groupResource;
    const silence = this.silentGroups.get(group);
    if (silence) throw silence;

    // That one kind is deprecated does not concern a list of all.
    const get: GetPath = (path, options) =>
      this.counted(path, { ...options, isFollowUp: true, onWarning: () => undefined }, onArrival);

    // Many kinds refuse a selector on the namespace, so only we apply that.
    const { fieldSelector: fields, limit, isChunkSize } = this.request;
    const fieldSelector = fields.includes('metadata.namespace') ? '' : fields;
    const request = { ...this.request, resource: kind.name, fieldSelector, contains: '' };
    const list = listForTarget(request, kind);
    const isWhole = this.isWhole(kind);
    const store = new ApiServerStore(isWhole ? get : metadataOnlyRead(sparingSecrets(get)), list);
    store.mayAskForWhole = !isWhole && kind.name !== 'secrets';

    const most = isChunkSize && limit > 0n ? Number(limit) : Infinity;
    try {
      for await (const page of readOwnPages(store, kind.name, list.options, most)) {
        if (store.form !== 'metadata') this.wholeObjects += page.items.length;
        yield page;
      }
    } catch (error) {
      // One server or webhook usually has all kinds of a group that is not Kubernetes' own.
      if (isSilence(error) && kind.servedBy === 'unknown') this.silentGroups.set(group, error);
      throw error;
    }
  }

  private async *counted(
    path: string,
    options: Parameters<GetPath>[1],
    onArrival: (length: number) => void,
  ): AsyncGenerator<string> {
    this.requests++;

    // A kind's first list may get 429 while the server fills its watch cache.
    const onSend = (refusal?: Error): void => {
      if (refusal) this.requests++;
    };

    const timeout = !NEEDED_PATHS.has(path) && { silenceMs: SILENCE_MS };
    for await (const piece of this.send(path, { ...options, ...timeout, onSend })) {
      this.bytes += Buffer.byteLength(piece);
      onArrival(piece.length);
      yield piece;
    }
  }
}
