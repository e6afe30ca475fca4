/** Groups items, and adds up counts by key. */

export type NonEmpty<T> = readonly [T, ...T[]];

/** Groups the items by key. The groups are in the order of their first items. */
export const groupsOf = <T>(items: Iterable<T>, keyOf: (item: T) => unknown): [T, ...T[]][] =>
  [...Map.groupBy(items, keyOf).values()] as [T, ...T[]][];

export type Total<K> = readonly [key: K, count: number];

/** Adds up the counts of each key, and returns the largest total first. */
export function totalsOf<K>(counts: Iterable<Total<K>>): Total<K>[] {
  const totals = new Map<K, number>();
  for (const [key, count] of counts) totals.set(key, (totals.get(key) ?? 0) + count);
  return [...totals].sort(([, a], [, b]) => b - a);
}
