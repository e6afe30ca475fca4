/** Measures the objects of a list on any source: etcd, a snapshot or an API server. */
import { sum } from '#common/collections/sum';
import { isKeyPrefix } from '#common/text/keyPrefix';
import { prefixEnd } from '#common/cluster/bytes';
import { exactly, type Figure } from '#common/text/estimatedFigure';
import { withDoubt } from '#common/text/sampleText';
import { readFilters } from '#common/text/listFilters';
import { keyPrefixOf, type ListConnection, type PrepareOptions } from '#engine/lists/prepare';
import type { ListRequest } from '#engine/lists/request';
import type { SampleRequest, ServedSample, SizedPlace } from '#engine/lists/servedSample';
import type { ListTarget } from '#engine/lists/targets/target';
import { planRequest, type CostedPlan } from '#explain/cost/plan';
import { stopsAtLimit } from '#explain/cost/rules';
import { isWhatIf } from '#explain/ways/shownServer';
import type { Matches, SampledSizes, StoredKeys } from '#explain/cost/estimateModel';
import { indexedKeys } from '../estimate/estimateSample';
import { meanOf } from '#explain/cost/estimateShare';
import type { ExplainRequest } from '#explain/ways/explainRequest';
import type { ServerFacts } from '#explain/facts/serverFacts';
import { measureList, ONE_KEY, type SampledList } from './measure';
import { parseRequest, withTarget } from '#explain/ways/parseRequest';

/** The part of `Source` that measuring needs. */
export interface MeasuredSource {
  readonly etcd: ListConnection | undefined;
  readonly contextNamespace?: string | undefined;
  findTarget(
    request: Pick<ListRequest, 'resource' | 'namespace'>,
    options: PrepareOptions,
  ): Promise<ListTarget>;
  sampleServed?(request: SampleRequest, signal: AbortSignal): Promise<ServedSample>;
}

interface MeasureOptions extends PrepareOptions, Pick<SampleRequest, 'isLimited'> {
  /** The caller only asks whether the list reads much from etcd. */
  readonly isSizeCheck?: boolean | undefined;
}

/** Samples a list's objects for an estimate, in etcd or through an API server. Undefined for a refused list. */
export function measureSource(
  asked: ExplainRequest,
  source: MeasuredSource,
  facts: ServerFacts,
  options: MeasureOptions,
): Promise<SampledList | undefined> {
  return source.etcd
    ? measureStored(asked, source, source.etcd, options)
    : measureServed(asked, source, facts, options);
}

/** Samples a list in etcd. Also counts the objects of all namespaces, since flow control's seats depend on them. */
async function measureStored(
  asked: ExplainRequest,
  source: MeasuredSource,
  etcd: ListConnection,
  options: PrepareOptions,
): Promise<SampledList | undefined> {
  const list = await measureList(asked, etcd, options);
  if (list?.stored?.source.kind !== 'measured') return list;

  // The sample's range was the whole resource, so it has that count already.
  if (namespaceOf(list.asked) === '' && !list.stored.startsAtToken) return list;

  const { signal } = options;
  const target = await source.findTarget(list.asked, { signal, notice: () => undefined });
  const key = keyPrefixOf(target);
  const { count } = await etcd.reader.range(
    { key, rangeEnd: prefixEnd(key), countOnly: true },
    { signal },
  );
  const measured = list.stored.source;
  const cost = { ...measured.cost, requests: measured.cost.requests + 1 };
  const stored = { ...list.stored, resourceKeys: Number(count), source: { ...measured, cost } };
  return { ...list, stored };
}

/** The list's namespace, including one that a field selector names. */
function namespaceOf(asked: ExplainRequest): string {
  const read = isKeyPrefix(asked.resource) ? undefined : parseRequest(asked);
  return read?.kind === 'request' ? read.request.narrowed.namespace : '';
}

async function measureServed(
  written: ExplainRequest,
  source: MeasuredSource,
  facts: ServerFacts,
  options: MeasureOptions,
): Promise<SampledList | undefined> {
  const target = await source.findTarget(written, options);
  const asked = withTarget(written, target);
  if (asked.servedBy === 'otherServer') return { asked };

  const plan = planRequest(asked, facts)?.likely;
  if (plan === undefined) return undefined;

  const latest = planRequest({ ...asked, ...LATEST_PAGE }, facts)?.likely;
  if (latest === undefined || !latest.list.narrowed.recursive) return { asked, stored: ONE_KEY };

  const { keys = 0, bytes } = facts.stored.get(target.name) ?? {};
  const storedBytes = bytes === undefined || keys === 0 ? undefined : bytes / keys;
  const wanted = { target, storedBytes, ...whatToSample(asked, { plan, latest }, facts, options) };
  const sample = await source.sampleServed?.(wanted, options.signal);
  const start = wanted.continueToken !== '' && { startsAtToken: true };
  if (sample === undefined) return undefined;

  // With a mean size of Secrets, the sample reads none. A size check then needs that mean for a namespace too.
  const needsMean = options.isSizeCheck && target.name === 'secrets' && storedBytes !== undefined;
  const mean = needsMean && { oneSecretBytes: storedBytes };
  const stored = { ...mean, ...servedKeys(sample, target.name), ...start };
  return { asked, stored, shown: sample.shown };
}

/** Chooses the range and the selectors of a sample. `latest` is the plan of the list's first page at the latest revision. */
function whatToSample(
  asked: ExplainRequest,
  { plan, latest }: Record<'plan' | 'latest', CostedPlan>,
  facts: ServerFacts,
  { isSizeCheck, isLimited }: MeasureOptions,
): Omit<SampleRequest, 'target' | 'storedBytes'> {
  const continueToken = asked.from.kind === 'token' ? asked.from.token : '';

  // A list with a token may reach etcd on any release.
  const isCached = continueToken === '' && isSurelyCached(latest, facts);

  // In etcd, we count matches only in a range that is small anyway. So they can change a size
  // check only if the cache counts them, and a resourceVersion sends the list itself to etcd.
  const skipsMatches = isSizeCheck && !(isCached && asked.resourceVersion !== '');
  const maxSent = stopsAtLimit(plan) && asked.from.kind !== 'tokenOf' ? plan.limit : Infinity;
  return {
    // A field selector does not narrow a list that has a token (rule N1).
    namespace: continueToken === '' ? latest.list.narrowed.namespace : namespaceOf(asked),
    // The shard's share is applied later, if the server knows shards.
    ...readFilters((name) => (skipsMatches || name === 'shardSelector' ? '' : asked[name])),
    continueToken,
    // Another query's token is not known yet, so the places of the matches would not help.
    limit: asked.from.kind === 'tokenOf' ? 0 : Number(asked.limit),
    maxSent: isSizeCheck ? undefined : maxSent,
    isCached,
    isLimited,
  };
}

/**
 * Whether the server's own facts show that its watch cache serves the list. Flags and settings may
 * describe another server, as before an upgrade, so they prove nothing.
 */
function isSurelyCached({ way }: CostedPlan, facts: ServerFacts): boolean {
  const isObserved = facts.origins.version.kind === 'context' && !isWhatIf(facts);
  return isObserved && way === 'watchCache';
}

/** The kind of list that the sample sends. */
const LATEST_PAGE = {
  limit: 1n,
  toEnd: false,
  watch: false,
  deleteCollection: false,
  resourceVersion: '',
  resourceVersionMatch: '',
  from: { kind: 'beginning' },
} as const;

function servedKeys(sample: ServedSample, resource: string): StoredKeys {
  const { keys, resourceKeys, sizes, matches, revision, cost, sparedSecrets } = sample;
  const objects = sum(sizes.map((place) => place.objects));

  // We read only one Secret, which says nothing about the size of the others.
  const isOneOfMany = resource === 'secrets' && objects === 1 && keys > 1;
  const isSized = objects > 0 && !isOneOfMany;
  return {
    keys,
    ...(resourceKeys !== undefined && { resourceKeys }),
    ...(sample.namespaceOfMatches && { namespaceOfMatches: sample.namespaceOfMatches }),
    ...(isSized && meanSizes(sample)),
    ...(sample.sent && { matchSizes: meanSizes(sample.sent) }),
    ...(isOneOfMany && { oneSecretBytes: meanOf(sizes).likely }),
    ...(revision > 0n && { revision: String(revision) }),
    matches: servedMatches(sample),
    source: { kind: 'served', objects, matches, cost, sparedSecrets },
  };
}

function meanSizes({ keys, sizes }: Pick<ServedSample, 'keys' | 'sizes'>): SampledSizes {
  const isAll = sum(sizes.map((place) => place.objects)) >= keys;
  const metadata = sizes.map((place) => ({ ...place, bytes: place.metadataBytes }));
  const json = meanSize(sizes, isAll);
  const jsonBytes = !isAll && restsOnOneObject(sizes) ? withDoubt(json) : json;
  return { keys, jsonBytes, metadataBytes: meanSize(metadata, isAll) };
}

/** One sampled object may raise the mean by this factor, before the mean is only a guess. */
const MAX_LIFT = 1.25;

/** Whether the mean would be far lower without the largest object. A few objects cannot show how common its size is. */
function restsOnOneObject(places: readonly SizedPlace[]): boolean {
  const objects = sum(places.map((place) => place.objects));
  const bytes = sum(places.map((place) => place.bytes));
  const largest = Math.max(...places.map((place) => place.largestBytes));
  return objects > 1 && bytes / objects > (MAX_LIFT * (bytes - largest)) / (objects - 1);
}

function servedMatches({ keys, matches, at, firstPage }: ServedSample): Matches {
  if (at !== undefined) return { kind: 'known', at };
  if (matches === undefined) return { kind: 'unknown' };

  const found = indexedKeys({ keys, ...matches }).matches;
  return firstPage && found.kind === 'share' ? { ...found, firstPage } : found;
}

/** Even if all sampled objects have the same size, the others may not. */
const MIN_SAMPLE_ERROR = 0.1;

/** The mean size of sampled objects. One place cannot show how much sizes vary, so it gets a wide range. */
function meanSize(places: readonly SizedPlace[], isAll: boolean): Figure {
  const { likely, low, high } = meanOf(places);
  if (isAll) return exactly(likely);
  if (places.length < 2) return { likely, low: likely / 4, high: likely * 4 };

  const error = likely * MIN_SAMPLE_ERROR;
  return { likely, low: Math.min(low, likely - error), high: Math.max(high, likely + error) };
}
