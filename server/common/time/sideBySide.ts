import pLimit from 'p-limit';

/** The most reads that we send to one server at a time. */
export const MAX_SIDE_BY_SIDE = 64;

/** Runs independent jobs side by side, and starts no more after a failure. Results keep their order. */
export function sideBySide<T, R>(
  items: readonly T[],
  run: (item: T) => Promise<R>,
  concurrency: number = MAX_SIDE_BY_SIDE,
): Promise<R[]> {
  const limit = pLimit(concurrency);
  return limit.map(items, async (item) => {
    try {
      return await run(item);
    } catch (error) {
      limit.clearQueue();
      throw error;
    }
  });
}
