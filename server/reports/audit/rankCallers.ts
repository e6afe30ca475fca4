/** Says for each group of requests who serves it and what it costs etcd, and what would help. */
import { exactly } from '../explain/estimateCost';
import { estimateOf } from '../explain/estimate';
import type { StoredKeys } from '../explain/estimateModel';
import { explain } from '../explain/explain';
import type { ServerFacts } from '../explain/explainRequest';
import { likelyPath, type Explanation, type Way } from '../explain/model';
import type { StoredObjects } from '../../metrics/storedObjects';
import type { CallerReport, RequestGroup } from './callers';

export interface RankedGroup extends RequestGroup {
  readonly way: Way;
  /** Keys and bytes that etcd sends for all of these requests; undefined where no counts are known. */
  readonly keys: number | undefined;
  readonly bytes: number | undefined;
  /** What would help; empty where nothing stands out. */
  readonly advice: string;
}

/** What a report prints of a group. */
export type ShownGroup = Omit<RankedGroup, 'first'>;

export interface RankOptions {
  readonly facts: ServerFacts;
  /** By `PLURAL.GROUP`, and by `PLURAL.GROUP/NAMESPACE` where a namespace was counted. */
  readonly stored: ReadonlyMap<string, StoredObjects>;
}

/** The group that costs etcd most comes first; without counts, the one with most lists from etcd. */
export function rankCallers({ groups }: CallerReport, options: RankOptions): RankedGroup[] {
  return groups
    .map((group) => ranked(group, options))
    .toSorted(
      (a, b) =>
        (b.keys ?? 0) - (a.keys ?? 0) ||
        Number(readsEtcd(b)) - Number(readsEtcd(a)) ||
        Number(b.shape.verb === 'list') - Number(a.shape.verb === 'list') ||
        b.requests - a.requests,
    );
}

export const readsEtcd = ({ way }: Pick<RankedGroup, 'way'>): boolean => way.startsWith('etcd');

function ranked(group: RequestGroup, { facts, stored }: RankOptions): RankedGroup {
  const { first, shape } = group;
  if (shape.verb === 'watch') {
    return { ...group, way: 'watchCache', keys: 0, bytes: 0, advice: '' };
  }
  const explanation = explain(first.request, facts);
  const { way } = likelyPath(explanation.trail).end;
  const costs = rangesOf(group, stored).map((range) => costOf(group, explanation, range));
  return {
    ...group,
    way,
    keys: total(costs.map(({ keys }) => keys)),
    bytes: total(costs.map(({ bytes }) => bytes)),
    advice: adviceOf(group, explanation, way),
  };
}

/** Undefined if a part is unknown. */
const total = (parts: readonly (number | undefined)[]): number | undefined =>
  parts.every((part) => part !== undefined)
    ? Math.round(parts.reduce((sum, part) => sum + part, 0))
    : undefined;

interface ListedRange {
  readonly objects: StoredObjects | undefined;
  readonly requests: number;
}

/** A namespace that was not counted is taken to be of average size. */
function rangesOf(
  { shape, namespaces, requests }: RequestGroup,
  stored: RankOptions['stored'],
): ListedRange[] {
  const all = stored.get(shape.resource);
  // A resource without keys may be in another etcd, as events often are.
  if (all === undefined || all.keys === 0) return [{ objects: undefined, requests }];
  if (shape.scope !== 'namespace') return [{ objects: all, requests }];
  const counted = [...namespaces].flatMap(([namespace, count]) => {
    const objects = stored.get(`${shape.resource}/${namespace}`);
    return objects === undefined ? [] : [{ objects, requests: count }];
  });
  const rest = counted.reduce((left, range) => left - range.requests, requests);
  if (rest === 0) return counted;
  const count = stored.get('namespaces')?.keys;
  const keys = Math.ceil(all.keys / Math.max(namespaces.size, count ?? 1));
  const average = { keys, bytes: all.bytes && (all.bytes * keys) / all.keys };
  return [...counted, { objects: count === undefined ? undefined : average, requests: rest }];
}

function costOf(
  { first }: RequestGroup,
  explanation: Explanation,
  { objects, requests }: ListedRange,
): Pick<RankedGroup, 'keys' | 'bytes'> {
  if (objects === undefined) return { keys: undefined, bytes: undefined };
  const { keys, bytes } = objects;
  if (keys === 0) return { keys: 0, bytes: 0 };
  const range: StoredKeys = {
    keys,
    ...(bytes !== undefined && { bytesPerKey: exactly(bytes / keys) }),
    matches: { kind: 'unknown' },
    source: { kind: 'given' },
  };
  const rows = estimateOf(first.request, explanation, range)?.rows;
  const cost = rows?.find(({ name }) => name === 'asked')?.cost;
  return {
    keys: cost && cost.keys.likely * requests,
    bytes: cost?.bytes && cost.bytes.likely * requests,
  };
}

const MOST_COUNTED = 200;

/** The namespaces that are listed from etcd most often, as `PLURAL.GROUP/NAMESPACE`. */
export function namespacesToCount(report: CallerReport, facts: ServerFacts): string[] {
  const groups = report.groups.filter(({ shape }) => shape.scope === 'namespace');
  const ranked = rankCallers({ ...report, groups }, { facts, stored: new Map() });
  const counts = new Map<string, number>();
  for (const { shape, namespaces } of ranked.filter(readsEtcd)) {
    for (const [namespace, count] of namespaces) {
      const name = `${shape.resource}/${namespace}`;
      counts.set(name, (counts.get(name) ?? 0) + count);
    }
  }
  const sorted = [...counts].sort(([, a], [, b]) => b - a);
  return sorted.slice(0, MOST_COUNTED).map(([name]) => name);
}

/** A caller that lists this often should watch. */
const MANY_LISTS = 20;

/** The same program at this many addresses probably runs on every node. */
const MANY_ADDRESSES = 4;

function habitAdvice({ shape, requests, addresses }: RequestGroup): string {
  const isAllPods =
    shape.resource === 'pods' &&
    shape.scope === 'all' &&
    !shape.fieldSelector.includes('spec.nodeName=');
  if (isAllPods && addresses.length >= MANY_ADDRESSES) {
    return 'If each node needs only its own Pods, select by the indexed field spec.nodeName.';
  }
  return requests >= MANY_LISTS && !shape.isContinued
    ? 'Use an informer instead of listing again.'
    : '';
}

function adviceOf(group: RequestGroup, explanation: Explanation, way: Way): string {
  const { shape } = group;
  if (way === 'refused') return 'The API server refuses it.';
  if (shape.verb === 'get') return '';
  if (!way.startsWith('etcd')) return habitAdvice(group);
  const fromCache = explanation.alternatives.some(
    ({ name, trail }) => name === 'resourceVersion0' && likelyPath(trail).end.way === 'watchCache',
  );
  if (fromCache) return 'Add resourceVersion=0 to use the watch cache.';
  if (shape.limit === '0') return 'Read it in pages, with limit=500.';
  const hasSelector = shape.labelSelector !== '' || shape.fieldSelector !== '';
  if (hasSelector && shape.scope === 'all') return 'Ask for one namespace, to read fewer keys.';
  return habitAdvice(group);
}
