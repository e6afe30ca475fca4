/** The work of a plan, as far as the known counts determine it. */
import { exactly, type Figure } from '#common/text/estimatedFigure';
import { withDoubt } from '#common/text/sampleText';
import { hasSelector } from '#engine/store/items/predicate';
import { shardShare } from '#explain/ways/shards';
import type { Matches } from './estimateModel';
import { plus, times } from './figures';
import type { KnownObjects } from './model';
import type { CostedPlan } from './plan';
import { countWork, type Work } from './work';

export interface KnownWork extends Work<Figure | undefined> {
  readonly isWorstCase: boolean;
  readonly isPartial: boolean;
}

const NONE = exactly(0);
const ONE = exactly(1);

export function resourceKeysOf({ list }: CostedPlan, known: KnownObjects): number | undefined {
  const { namespace, recursive } = list.narrowed;
  const isWhole = namespace === '' && recursive && known.startsAtToken !== true;
  return known.resourceKeys ?? (isWhole ? known.keys : undefined);
}

export function knownWork(plan: CostedPlan, known: KnownObjects): KnownWork {
  const work = withDeletes(plan, withDoubts(rangeWork(plan, known), known));
  if (plan.way !== 'watchCache' || !plan.scansResource || plan.kind === 'watch') return work;

  const all = resourceKeysOf(plan, known);
  return { ...work, scanned: all === undefined ? undefined : exactly(all) };
}

/** Adds what a deletecollection does for each match. */
function withDeletes({ kind, hasCache }: CostedPlan, work: KnownWork): KnownWork {
  if (kind !== 'deleteCollection') return work;

  // The registry reads each object, and without a cached copy the store reads it again.
  const reads = hasCache ? 1 : 2;
  const each = { likely: reads, low: reads, high: reads + 2 };
  return {
    ...work,
    keys: plus(work.keys, times(work.returned, each)),
    etcdRequests: plus(work.etcdRequests, times(work.returned, plus(each, ONE))),
  };
}

/** Marks the figures that a sample leaves open. */
function withDoubts(work: KnownWork, { matches }: KnownObjects): KnownWork {
  if (matches?.kind !== 'share') return work;
  if (matches.share.low === matches.share.high && matches.counted !== true) return work;

  const mark = (figure: Figure | undefined): Figure | undefined => figure && withDoubt(figure);
  return {
    ...work,
    lists: mark(work.lists),
    etcdRequests: mark(work.etcdRequests),
    keys: mark(work.keys),
    scanned: mark(work.scanned),
    returned: mark(work.returned),
  };
}

function rangeWork(plan: CostedPlan, known: KnownObjects): KnownWork {
  const keyCounts = keyCountsOf(plan, known);
  if (keyCounts === undefined) return withoutCounts(plan);

  const matches = matchesOf(plan, known, keyCounts[0] ?? 0);
  const work = {
    ...countWork(plan, keyCounts, matches, known),
    isWorstCase: false,
  };
  if (plan.index !== undefined && !selectsByIndexAlone(plan)) {
    return { ...withMatches(plan, work, matches), scanned: nodeObjects(known, keyCounts) };
  }

  return withMatches(plan, work, matches);
}

/** Drops the figures that would only repeat a guess about how many objects match. */
function withMatches(plan: CostedPlan, work: KnownWork, matches: Matches): KnownWork {
  if (matches.kind !== 'unknown' || work.returned?.high === 0) return work;

  const { way, laterWay, limit, index } = plan;
  const isWalk = laterWay !== undefined;
  const unknown = { ...work, returned: undefined, lists: isWalk ? undefined : work.lists };

  // The matches decide where one scan stops, or else how often the rest is scanned again.
  const needsMatches = plan.stopsScan
    ? way === 'watchCache' && laterWay !== 'watchCache'
    : laterWay === 'watchCache';
  const scanned = index !== undefined || needsMatches ? undefined : work.scanned;

  // With a limit, etcd's figures assume that nothing matches. Without one, it reads all anyway.
  if (way !== 'watchCache') return { ...unknown, scanned, isWorstCase: limit > 0 };
  if (!isWalk || laterWay === 'watchCache') return { ...unknown, scanned };

  // etcd takes over where the cache's first page ends, and that depends on the matches.
  return { ...unknown, scanned, keys: undefined, replyKeys: undefined, etcdRequests: undefined };
}

/** The key counts that a list's range may have, the likely one first. Undefined if nobody has counted them. */
function keyCountsOf({ list, kind }: CostedPlan, known: KnownObjects): number[] | undefined {
  const { keys, resourceKeys } = known;

  // A watch without initial events reads no stored objects.
  if (kind === 'watch') return [0];

  // A single key probably exists, but may not.
  if (!list.narrowed.recursive) return [1, 0];
  if (keys !== undefined) return [keys];
  if (resourceKeys === undefined) return undefined;
  return list.narrowed.namespace === '' || resourceKeys === 0 ? [resourceKeys] : undefined;
}

function matchesOf(plan: CostedPlan, known: KnownObjects, keys: number): Matches {
  const { matches, nodes, pages } = known;
  if (!plan.isFiltered || !plan.list.narrowed.recursive) return { kind: 'all' };

  const { shard } = plan.list.predicate;
  if (shard !== undefined) return matchesOfShard(plan, known, shardShare(shard));
  if (matches !== undefined && matches.kind !== 'unknown') return matches;
  if (pages !== undefined && plan.limit > 0) return matchesOfWalk(pages, plan.limit, keys);
  if (nodes === undefined || nodes < 1 || !selectsByIndexAlone(plan)) return { kind: 'unknown' };
  return { kind: 'share', share: nodeShare(nodes), clustered: false };
}

/** The matches within a shard. Its hash is independent of the other selectors' match rate. */
function matchesOfShard(
  { list }: CostedPlan,
  { matches, keys }: KnownObjects,
  shard?: number,
): Matches {
  if (shard === undefined) return { kind: 'unknown' };

  if (!hasSelector(list.predicate)) {
    return { kind: 'share', share: exactly(shard), clustered: false };
  }

  if (matches?.kind !== 'share' && matches?.kind !== 'known') return { kind: 'unknown' };

  const { likely, low, high } =
    matches.kind === 'share' ? matches.share : exactly(matches.at.length / Math.max(1, keys ?? 0));
  const share = { likely: likely * shard, low: low * shard, high: high * shard };
  return { kind: 'share', share, clustered: false };
}

/** Estimates the match rate from the pages of a list that was read to the end: all but the last are full. */
function matchesOfWalk(pages: number, limit: number, keys: number): Matches {
  const of = (full: number): number => Math.min(1, (full * limit) / Math.max(1, keys));
  const share = { likely: of(pages - 0.5), low: of(pages - 1), high: of(pages) };
  return { kind: 'share', share, clustered: false };
}

/** The share of all objects on one node, which may be empty, or have a few times as many as the average one. */
const nodeShare = (nodes: number): Figure => ({
  likely: 1 / nodes,
  low: 0,
  high: Math.min(1, 4 / nodes),
});

function nodeObjects({ nodes }: KnownObjects, keyCounts: readonly number[]): Figure | undefined {
  if (nodes === undefined || nodes < 1) return undefined;

  const { likely, high } = nodeShare(nodes);
  const [keys = 0] = keyCounts;
  const most = Math.max(...keyCounts);
  return { likely: Math.round(keys * likely), low: 0, high: Math.ceil(most * high) };
}

/** Whether the node's name is the only condition. */
function selectsByIndexAlone({ list: { asked } }: CostedPlan): boolean {
  if (asked.shardSelector !== undefined) return false;
  return asked.labelSelector === '' && /^spec\.nodeName==?[^,]*$/.test(asked.fieldSelector);
}

/** The work that is known without counts, because it is the same for any number of objects. */
function withoutCounts({ kind, way, laterWay, limit, isFiltered }: CostedPlan): KnownWork {
  const ways = [way, laterWay ?? way];
  const isCached = ways.every((each) => each === 'watchCache');

  // Only a selector with a limit makes the server ask etcd for more pages within one list.
  const isOneRead = laterWay === undefined && (limit === 0 || !isFiltered);
  const reads = isOneRead && kind !== 'watchWithObjects' ? ONE : undefined;
  return {
    lists: laterWay === undefined ? ONE : undefined,
    etcdRequests: isCached ? NONE : reads,
    keys: isCached ? NONE : undefined,
    replyKeys: undefined,
    scanned: ways.includes('watchCache') ? undefined : NONE,
    returned: undefined,
    isWorstCase: false,
    isPartial: false,
  };
}
