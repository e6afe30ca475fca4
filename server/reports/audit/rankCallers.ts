/** Says for each group of requests who serves it and what it costs etcd, and what would help. */
import { estimateCost } from '../cost/estimateCost';
import { knownFromCounts, type ObjectCounts } from '../cost/knownFromCounts';
import type { KnownObjects } from '../cost/model';
import type { Figure } from '../explain/estimateModel';
import { explain } from '../explain/explain';
import type { ServerFacts } from '../explain/explainRequest';
import { likelyPath, type Explanation, type Way } from '../explain/model';
import type { CallerReport, RequestGroup } from './callers';
import { pagesPerWalk } from './pagesPerWalk';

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
  readonly stored: ObjectCounts;
}

/** The group that costs etcd most comes first; without counts, the one with most lists from etcd. */
export function rankCallers({ groups }: CallerReport, options: RankOptions): RankedGroup[] {
  const pages = pagesPerWalk(groups);
  return groups
    .map((group) => ranked(group, options, pages.get(group)))
    .toSorted(
      (a, b) =>
        (b.keys ?? 0) - (a.keys ?? 0) ||
        Number(readsEtcd(b)) - Number(readsEtcd(a)) ||
        Number(b.shape.verb === 'list') - Number(a.shape.verb === 'list') ||
        b.requests - a.requests,
    );
}

export const readsEtcd = ({ way }: Pick<RankedGroup, 'way'>): boolean => way.startsWith('etcd');

function ranked(
  group: RequestGroup,
  { facts, stored }: RankOptions,
  pages: number | undefined,
): RankedGroup {
  const { request } = group.first;
  const { way, kind } = estimateCost(request, facts);
  const readsNothing = kind === 'watch' || (request.watch && way === 'watchCache');
  const costs = readsNothing
    ? []
    : rangesOf(group, stored).map((range) => etcdCost(group, facts, range, pages));
  return {
    ...group,
    way,
    keys: total(costs.map(({ keys }) => keys)),
    bytes: total(costs.map(({ bytes }) => bytes)),
    advice: request.watch ? '' : adviceOf(group, explain(request, facts), way),
  };
}

/** Undefined if a part is unknown. */
const total = (parts: readonly (number | undefined)[]): number | undefined =>
  parts.every((part) => part !== undefined)
    ? Math.round(parts.reduce((sum, part) => sum + part, 0))
    : undefined;

interface ListedRange {
  readonly known: KnownObjects | undefined;
  readonly requests: number;
}

/** One range for each namespace that was counted, and one for all others. */
function rangesOf(
  { shape: { resource, scope }, namespaces, requests }: RequestGroup,
  stored: ObjectCounts,
): ListedRange[] {
  const all = knownFromCounts(stored, resource, '');
  // A resource without keys may be in another etcd, as events often are.
  if (all.keys === undefined || all.keys === 0) return [{ known: undefined, requests }];
  if (scope !== 'namespace') return [{ known: all, requests }];
  const counted = [...namespaces]
    .filter(([name]) => stored.has(`${resource}/${name}`))
    .map(([name, count]) => ({ known: knownFromCounts(stored, resource, name), requests: count }));
  const rest = counted.reduce((left, range) => left - range.requests, requests);
  if (rest === 0) return counted;
  const count = all.namespaces && Math.max(all.namespaces, namespaces.size);
  return [...counted, { known: { ...all, keys: undefined, namespaces: count }, requests: rest }];
}

/** Later pages cost the mean of their walk, as they share one pass over the keys. */
function etcdCost(
  { first: { request }, shape }: RequestGroup,
  facts: ServerFacts,
  { known, requests }: ListedRange,
  pages: number | undefined,
): Pick<RankedGroup, 'keys' | 'bytes'> {
  if (known === undefined) return { keys: undefined, bytes: undefined };
  const cost = estimateCost({ ...request, toEnd: shape.isContinued }, facts, { ...known, pages });
  const lists = Math.max(1, cost.requests?.likely ?? 1);
  const sum = (figure: Figure | undefined) => figure && (figure.likely / lists) * requests;
  return { keys: sum(cost.etcd.keys), bytes: sum(cost.etcd.bytes) };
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
