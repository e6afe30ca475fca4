/** Estimates the size of a range from a sample, with a margin that holds nine times in ten. */
import { sum } from '#common/collections/sum';
import { totalOf, type NamespaceUsage, type Usage } from '#protocol/reports/etcdUsage';
import { keySizeOf, type SampledGroup } from './keySample';

/** Standard errors in a margin. 2 would do if sizes were not skewed. */
const STANDARD_ERRORS = 2.5;
/** A group's own spread is mixed with that of all groups, as if from this many more objects. */
const BORROWED_OBJECTS = 2;
/**
 * A sample of n objects can miss a kind that makes up 3/n of all.
 * We allow for one this large, or as far above its group as any object that was read.
 */
const MISSED_TIMES_MEAN = 10;
export const MAX_OBJECT_BYTES = 1.5 * 1024 * 1024;

export interface SampledSize extends Usage {
  readonly namespaces: readonly NamespaceUsage[];
}

interface Spread {
  readonly count: number;
  readonly mean: number;
  /** Sum of the squared differences from the mean. */
  readonly squares: number;
  readonly largest: number;
}

interface Pooled {
  readonly mean: number;
  /** Variances: among all objects, and among those of one group. */
  readonly between: number;
  readonly within: number;
}

/** Estimates a range's bytes, with a margin. `read` is the part that was read whole, and `groups` sample the rest. */
export function estimateSize(read: SampledSize, groups: readonly SampledGroup[]): SampledSize {
  const all = spreadOf(groups.flatMap(({ values }) => values.map(keySizeOf)));
  const sampled = groups.filter(({ values }) => values.length > 0);
  const sampledKeys = Math.max(1, sum(sampled.map(({ keys }) => keys)));
  const mean = sum(sampled.map((group) => group.keys * spreadIn(group).mean)) / sampledKeys;
  const spreads = sampled.map(spreadIn);
  const freedom = all.count - sampled.length;
  const between = all.squares / Math.max(1, all.count - 1);
  const within = freedom < 1 ? between : sum(spreads.map(({ squares }) => squares)) / freedom;
  const parts = groups.map((group) => estimateGroup(group, { mean, between, within }));
  const total = totalOf([read, ...parts]);
  const unread = sum(groups.map(({ keys }) => keys)) - all.count;
  const outliers = spreads.map((spread) => mean + spread.largest - spread.mean);
  const missedBytes = Math.min(MAX_OBJECT_BYTES, Math.max(MISSED_TIMES_MEAN * mean, ...outliers));
  const missed = (3 / Math.max(1, all.count)) * unread * (missedBytes - mean);
  const byName = new Map<string, Usage>(read.namespaces.map((one) => [one.namespace, one]));
  for (const [i, part] of parts.entries()) {
    const namespace = groups[i]?.namespace;
    if (namespace === undefined) continue;

    const before = byName.get(namespace);
    byName.set(namespace, before === undefined ? part : totalOf([before, part]));
  }

  return {
    ...total,
    marginBytes: Math.ceil(Math.hypot(total.marginBytes, missed)),
    namespaces: [...byName]
      .map(([namespace, usage]) => ({ ...usage, namespace }))
      .toSorted((a, b) => b.bytes - a.bytes),
  };
}

function estimateGroup(group: SampledGroup, all: Pooled): Usage {
  const { keys } = group;
  const own = spreadIn(group);
  const mean = own.count === 0 ? all.mean : own.mean;
  const borrowed = own.count === 0 ? all.between : Math.max(all.within, mean ** 2 / 4);
  const variance =
    (own.squares + BORROWED_OBJECTS * borrowed) / (Math.max(0, own.count - 1) + BORROWED_OBJECTS);

  // The standard error of the group's total. It falls to 0 when all its keys were read.
  const error = Math.sqrt((keys * (keys - own.count) * variance) / Math.max(1, own.count));
  return {
    keys,
    bytes: Math.round(keys * mean),
    marginBytes: Math.ceil(STANDARD_ERRORS * error),
    largestBytes: own.largest,
  };
}

const spreadIn = ({ values }: SampledGroup): Spread => spreadOf(values.map(keySizeOf));

function spreadOf(sizes: readonly number[]): Spread {
  const mean = sum(sizes) / Math.max(1, sizes.length);
  const squares = sum(sizes.map((size) => (size - mean) ** 2));
  return { count: sizes.length, mean, squares, largest: Math.max(0, ...sizes) };
}
