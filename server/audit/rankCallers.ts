/** Says for each group of requests who serves it and what it costs etcd, and what would help. */
import { exactly } from '../explain/estimateCost';
import { estimateOf } from '../explain/estimate';
import type { Cost, StoredKeys } from '../explain/estimateModel';
import { explain } from '../explain/explain';
import type { ServerFacts } from '../explain/explainRequest';
import { likelyPath, type Explanation, type Way } from '../explain/model';
import type { StoredObjects } from '../metrics/storedObjects';
import type { CallerReport, RequestGroup } from './callers';

export interface RankedGroup extends RequestGroup {
  readonly way: Way;
  /** Keys and bytes that etcd sends for all of these requests; undefined where no counts are known. */
  readonly keys: number | undefined;
  readonly bytes: number | undefined;
  /** What would help; empty where nothing stands out. */
  readonly advice: string;
}

export interface RankOptions {
  readonly facts: ServerFacts;
  /** By `PLURAL.GROUP`. */
  readonly stored: ReadonlyMap<string, StoredObjects>;
}

/** The group that costs etcd most comes first; without counts, the one with most requests to etcd. */
export function rankCallers({ groups }: CallerReport, options: RankOptions): RankedGroup[] {
  return groups
    .map((group) => ranked(group, options))
    .toSorted(
      (a, b) =>
        (b.keys ?? 0) - (a.keys ?? 0) ||
        Number(readsEtcd(b)) - Number(readsEtcd(a)) ||
        b.requests - a.requests,
    );
}

export const readsEtcd = ({ way }: Pick<RankedGroup, 'way'>): boolean => way.startsWith('etcd');

function ranked(group: RequestGroup, { facts, stored }: RankOptions): RankedGroup {
  const { first, shape, requests } = group;
  if (shape.verb === 'watch') {
    return { ...group, way: 'watchCache', keys: 0, bytes: 0, advice: '' };
  }
  const explanation = explain(first.request, facts);
  const { way } = likelyPath(explanation.trail).end;
  const cost = costOf(group, explanation, stored);
  const bytes = cost?.bytes && Math.round(cost.bytes.likely * requests);
  return {
    ...group,
    way,
    keys: cost && Math.round(cost.keys.likely * requests),
    bytes,
    advice: adviceOf(group, explanation, way),
  };
}

function costOf(
  { first, shape, namespaces }: RequestGroup,
  explanation: Explanation,
  stored: ReadonlyMap<string, StoredObjects>,
): Cost | undefined {
  const found = stored.get(shape.resource);
  if (found === undefined || found.keys === 0) return undefined;
  // Objects of a namespace are not counted one by one: this is the mean of all namespaces.
  const count = stored.get('namespaces')?.keys;
  if (shape.scope === 'namespace' && count === undefined) return undefined;
  const all = Math.max(namespaces, count ?? 1);
  const keys = shape.scope === 'namespace' ? Math.ceil(found.keys / all) : found.keys;
  const keysOf: StoredKeys = {
    keys,
    ...(found.bytes !== undefined && { bytesPerKey: exactly(found.bytes / found.keys) }),
    matches: { kind: 'unknown' },
    source: { kind: 'given' },
  };
  return estimateOf(first.request, explanation, keysOf)?.rows.find(({ name }) => name === 'asked')
    ?.cost;
}

/** A caller that lists this often should watch. */
const MANY_LISTS = 20;

function adviceOf({ shape, requests }: RequestGroup, explanation: Explanation, way: Way): string {
  if (way === 'refused') return 'The API server refuses it.';
  if (shape.verb === 'get') return '';
  const isOften = requests >= MANY_LISTS && !shape.isContinued;
  if (!way.startsWith('etcd')) return isOften ? 'Watch instead of listing again.' : '';
  const fromCache = explanation.alternatives.some(
    ({ name, trail }) => name === 'resourceVersion0' && likelyPath(trail).end.way === 'watchCache',
  );
  if (fromCache) return 'Add resourceVersion=0 to use the watch cache.';
  if (shape.limit === '0') return 'Read it in pages, with limit=500.';
  const hasSelector = shape.labelSelector !== '' || shape.fieldSelector !== '';
  if (hasSelector && shape.scope === 'all') return 'Ask for one namespace, to read fewer keys.';
  return isOften ? 'Watch instead of listing again.' : '';
}
