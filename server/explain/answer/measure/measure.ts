/** Samples the stored keys of a list, for an estimate. */
import type { Shown } from '#common/cluster/shownServers';
import { prefixEnd, prefixStart, utf8Lossy } from '#common/cluster/bytes';
import {
  prepareList,
  type ListConnection,
  type PrepareOptions,
  type PreparedList,
} from '#engine/lists/prepare';
import { validateListOptions } from '#engine/store/options/listOptions';
import { sharedNamespace } from '#engine/samples/sharedNamespace';
import { spreadSample } from '#engine/samples/spreadSample';
import type { ExplainRequest } from '#explain/ways/explainRequest';
import { listShape } from '../estimate/estimate';
import type { StoredKeys } from '#explain/cost/estimateModel';
import { measuredKeys } from '../estimate/estimateSample';
import { withTarget } from '#explain/ways/parseRequest';

export interface SampledList {
  /** The request, with the full name and scope of a resource that was looked up. */
  readonly asked: ExplainRequest;
  /** Absent if another server answers for the resource. */
  readonly stored?: StoredKeys;
  /** Who served the sample, on a context. */
  readonly shown?: Shown | undefined;
}

export const ONE_KEY: StoredKeys = { keys: 1, matches: { kind: 'all' }, source: { kind: 'given' } };

/** Samples a list's keys in etcd, for an estimate. Undefined for a refused list. Reads nothing for a single key. */
export async function measureList(
  asked: ExplainRequest,
  connection: ListConnection,
  options: PrepareOptions,
): Promise<SampledList | undefined> {
  // The shard's share is applied later, if the server knows shards.
  const whole = { ...asked, shardSelector: undefined };
  const shape = listShape(whole);
  if (shape === undefined) return undefined;
  if (asked.named || !shape.recursive) return { asked, stored: ONE_KEY };

  const request = {
    ...whole,
    continueToken: asked.from.kind === 'token' ? asked.from.token : '',
    // The sample is read at the latest revision.
    resourceVersion: '',
    resourceVersionMatch: '',
    skipUnreadable: false,
  };
  const list = await prepareList(request, connection, options);
  const stored = list.options.recursive
    ? await sampleKeys(list, connection, options.signal)
    : ONE_KEY;
  return { asked: withTarget(asked, list.target), stored };
}

/** Samples the list's range, from its continue token on. */
export async function sampleKeys(
  { target, keyPrefix, options }: PreparedList,
  { reader }: ListConnection,
  signal: AbortSignal,
): Promise<StoredKeys> {
  const { continueKey } = validateListOptions(keyPrefix, options);
  const namespaces: string[] = [];
  const sample = await spreadSample({
    etcd: reader,
    decoder: target.decoder({ readsFields: true, onNonObject: () => undefined }),
    predicate: options.predicate,
    onMatch: (key) => namespaces.push(utf8Lossy(key).split('/').at(-2) ?? ''),
    start: continueKey ?? prefixStart(keyPrefix),
    end: prefixEnd(keyPrefix),
    signal,
  });
  const hasAll = sample.at !== undefined && sample.unreadable === 0;
  const namespaceOfMatches = hasAll && target.namespaced && sharedNamespace(namespaces);
  return {
    ...measuredKeys(sample),
    ...(namespaceOfMatches && { namespaceOfMatches }),
    ...(continueKey && { startsAtToken: true }),
  };
}
