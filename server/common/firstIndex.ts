/** Binary search. All items after one that passes must pass too. Returns the length if none does. */
export function firstIndex<T>(
  items: Pick<readonly T[], 'length' | 'at'>,
  passes: (item: T) => boolean,
): number {
  let [low, high] = [0, items.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (passes(items.at(middle) as T)) high = middle;
    else low = middle + 1;
  }
  return low;
}
