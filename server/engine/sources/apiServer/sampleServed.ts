/** Measures a list through an API server, with small requests that all have a limit. */
import { concatBytes, utf8 } from '#common/bytes';
import { readFilters } from '#common/text/listFilters';
import { compactJson } from '#engine/kube/print/json';
import { listForTarget } from '#engine/lists/prepare';
import { activeFilters, plainRequest, type ListRequest } from '#engine/lists/request';
import type { SampleRequest, ServedSample, SizedPlace } from '#engine/lists/servedSample';
import { listAt, textAt, valueAt } from '#engine/lists/targets/jsonFields';
import { decodeContinue, encodeContinue } from '#engine/store/tokens/continueToken';
import { MAX_METADATA_BYTES, SampleBudget } from '#engine/samples/sampleBudget';
import { sharedNamespace } from '#engine/samples/sharedNamespace';
import { SHORT_PAGE } from '#protocol/workedOutText';
import { getJson, requestPath } from './apiPath';
import { ClusterError, isForbidden, NeedsAcceptError } from './client/errors';
import type { GetPath } from './client/kubectl';
import { isShortPage, readPageEnd } from './pageEnd';
import { resourceVersionOf } from './servedItem';
import { metadataOnlyRead, readNamespaces } from './smallReads';
import type { JsonValue } from '#engine/kube/decode/jsonValue';

/** Full objects to read at each place in the key range, to measure their size. */
const MAX_OBJECTS_PER_PLACE = 3;
const MAX_EXTRA_PLACES = 5;
/** Up to this many objects, one more list of metadata shows where the matches are. */
const MAX_LOCATED_OBJECTS = 2000;
/** Assumed if no object was read whole. */
const USUAL_METADATA_BYTES = 2048;
/** In a continue token, it asks for the latest revision. */
const LATEST_REVISION = -1n;
/** First letters of names, spread over the alphabet, at which a sample can start. */
const LETTERS = 'bdfhkmprtw'.split('');

interface Page {
  readonly items: readonly JsonValue[];
  readonly token: string;
  /** Undefined if the server does not say, as with a selector. */
  readonly remaining: number | undefined;
  readonly revision: bigint;
}

export class ServedSampler {
  private readonly cost = { requests: 0, bytes: 0 };
  private readonly get: GetPath;
  private readonly keyPrefix: Uint8Array;
  private readonly startToken: string;
  private namespaces: Promise<string[]> | undefined;
  private sparedSecrets = false;

  constructor(
    get: GetPath,
    private readonly request: SampleRequest,
    private readonly byteBudget: number,
  ) {
    const { target, namespace, continueToken } = request;
    const { keyPrefix } = listForTarget(plainRequest(target.name, namespace, 1n), target);
    this.keyPrefix = keyPrefix;
    // The list's own revision may have expired.
    this.startToken =
      continueToken &&
      encodeContinue(decodeContinue(continueToken, keyPrefix).key, keyPrefix, LATEST_REVISION);
    const { cost } = this;
    this.get = async function* (path, options) {
      cost.requests++;
      for await (const piece of get(path, options)) {
        cost.bytes += Buffer.byteLength(piece);
        yield piece;
      }
    };
  }

  /** Throws `ClusterError`. */
  async read(): Promise<ServedSample> {
    const { target, namespace, storedBytes } = this.request;
    const isSecret = target.name === 'secrets';
    // Ask for a whole Secret only if nothing else gives their size or their count.
    const needsSizes = !isSecret || storedBytes === undefined;
    const first =
      (needsSizes ? undefined : await this.unlessSpared(this.readPage({}, true))) ??
      (await this.readPage({ limit: isSecret ? 1n : BigInt(MAX_OBJECTS_PER_PLACE) }, false));
    const keys = countObjects(first);
    const later = isSecret || first.token === '' ? [] : await this.readExtraPlaces(first);
    const sizes = needsSizes ? measureSizes([first, ...later]) : [];
    const isAll = namespace === '' && this.startToken === '';
    const resourceKeys = isAll ? keys : await this.unlessSpared(this.countAll());
    const isFiltered = activeFilters(this.request).length > 0 && keys > 0;
    const found = isFiltered ? await this.unlessSpared(this.findMatches(keys, sizes)) : undefined;
    const { matches, at, namespaceOfMatches } = found ?? {};
    const { cost, sparedSecrets } = this;
    const { revision } = first;
    return {
      keys,
      resourceKeys,
      sizes,
      matches,
      at,
      namespaceOfMatches,
      revision,
      cost,
      sparedSecrets,
    };
  }

  /** Undefined if the list was not sent, because it would have fetched whole Secrets. */
  private async unlessSpared<T>(read: Promise<T>): Promise<T | undefined> {
    try {
      return await read;
    } catch (error) {
      if (!(error instanceof NeedsAcceptError)) throw error;
      this.cost.requests--;
      this.sparedSecrets = true;
      return undefined;
    }
  }

  private listRequest(overrides: Partial<ListRequest>): ListRequest {
    const { target, namespace } = this.request;
    return {
      ...plainRequest(target.name, namespace, 1n),
      continueToken: this.startToken,
      ...overrides,
    };
  }

  private async readPage(overrides: Partial<ListRequest>, isMetadata: boolean): Promise<Page> {
    const get = isMetadata ? metadataOnlyRead(this.get) : this.get;
    const request = this.listRequest(overrides);
    const reply = await getJson(get, requestPath(this.request.target, request));
    const { token, remaining } = readPageEnd(reply);
    const items = listAt(reply, 'items');
    if (isShortPage(items.length, request.limit, token)) throw new ClusterError(SHORT_PAGE);
    const count = token === '' ? 0n : remaining;
    return {
      items,
      token,
      remaining: count === null ? undefined : Number(count),
      revision: resourceVersionOf(reply),
    };
  }

  private async countAll(): Promise<number | undefined> {
    try {
      return countObjects(await this.readPage({ namespace: '', continueToken: '' }, true));
    } catch (error) {
      if (isForbidden(error)) return undefined;
      throw error;
    }
  }

  private async startPrefixes(): Promise<readonly string[]> {
    const { target, namespace } = this.request;
    if (!target.namespaced || namespace !== '') return LETTERS;
    const names = await (this.namespaces ??= readNamespaces(this.get));
    return names.length === 0 ? LETTERS : names.toSorted();
  }

  /** Neighbours have similar sizes, so a few more objects come from other parts of the range. */
  private async readExtraPlaces(first: Page): Promise<Page[]> {
    const { keyPrefix } = this;
    const prefixes = await this.startPrefixes();
    const count = Math.min(MAX_EXTRA_PLACES, prefixes.length);
    const budget = new SampleBudget(this.byteBudget);
    const pages: Page[] = [];
    for (let i = 0, spent = 0, last = first; i < count; i++) {
      budget.spend(this.cost.bytes - spent, last.items.length);
      spent = this.cost.bytes;
      if (budget.isUsedUp || last.token === '' || first.revision === 0n) break;
      const start = utf8(prefixes[Math.floor(((i + 0.5) * prefixes.length) / count)] ?? '');
      const continueToken = encodeContinue(
        concatBytes(keyPrefix, start),
        keyPrefix,
        first.revision,
      );
      last = await this.readPage(
        { limit: BigInt(budget.pageSize(MAX_OBJECTS_PER_PLACE)), continueToken },
        false,
      );
      pages.push(last);
    }
    return pages;
  }

  /**
   * Counts all matches in one list of metadata, because the first ones say nothing of the rest.
   * Undefined if there are too many, or if the selector could make etcd send a large range.
   */
  private async findMatches(
    keys: number,
    sizes: readonly SizedPlace[],
  ): Promise<Pick<ServedSample, 'matches' | 'at' | 'namespaceOfMatches'> | undefined> {
    const { isCached, storedBytes = 0 } = this.request;
    const fromEtcd = new SampleBudget(this.byteBudget);
    const sent = new SampleBudget(this.byteBudget, MAX_METADATA_BYTES);
    for (const { bytes, metadataBytes, objects } of sizes) {
      fromEtcd.spend(bytes, objects);
      sent.spend(metadataBytes, objects);
    }
    if (sizes.length === 0) {
      fromEtcd.spend(storedBytes, 1);
      sent.spend(Math.min(storedBytes, USUAL_METADATA_BYTES), 1);
    }
    if (!isCached && keys > fromEtcd.capacity) return undefined;
    const limit = BigInt(Math.max(1, Math.min(2 * keys, sent.capacity)));
    const filters = readFilters((name) => this.request[name]);
    const { items, token } = await this.readPage({ ...filters, limit }, true);
    if (token !== '') return undefined;
    const matched = items.length;
    const isSmall = keys <= Math.min(MAX_LOCATED_OBJECTS, sent.capacity);
    // A list that its matches cannot fill reads the whole range, wherever they are.
    const canFill = this.request.limit > 0 && this.request.limit <= matched;
    return {
      matches: { by: 'server', objects: Math.max(keys, matched), matched, places: 1 },
      namespaceOfMatches: sharedNamespace(
        items.map((item) => textAt(item, 'metadata', 'namespace')),
      ),
      at: isSmall && canFill && matched < keys ? await this.locate(items, keys) : undefined,
    };
  }

  /** The positions of the matches among all objects, from 1. Undefined if objects came or went between our lists. */
  private async locate(matches: readonly JsonValue[], keys: number): Promise<number[] | undefined> {
    const { items, token } = await this.readPage({ limit: BigInt(keys) }, true);
    const ids = new Set(matches.map(objectId));
    const at = items.flatMap((item, i) => (ids.has(objectId(item)) ? i + 1 : []));
    return token === '' && items.length === keys && at.length === matches.length ? at : undefined;
  }
}

const objectId = (item: JsonValue): string =>
  `${textAt(item, 'metadata', 'namespace')}/${textAt(item, 'metadata', 'name')}`;

function countObjects({ items, remaining }: Page): number {
  if (remaining !== undefined) return items.length + remaining;
  throw new ClusterError('the API server does not say how many objects there are');
}

/** Adds up the JSON bytes of the objects at each sampled place. Places can overlap, and an object counts once. */
function measureSizes(pages: readonly Page[]): SizedPlace[] {
  const seen = new Set<string>();
  const jsonBytes = (value: JsonValue): number => Buffer.byteLength(compactJson(value));
  const type = { kind: 'PartialObjectMetadata', apiVersion: 'meta.k8s.io/v1' };
  return pages.flatMap(({ items }) => {
    const place = { objects: 0, bytes: 0, metadataBytes: 0 };
    for (const item of items) {
      const id = objectId(item);
      if (seen.has(id)) continue;
      seen.add(id);
      place.objects++;
      place.bytes += jsonBytes(item);
      place.metadataBytes += jsonBytes({ ...type, metadata: valueAt(item, 'metadata') ?? null });
    }
    return place.objects === 0 ? [] : [place];
  });
}
