/** False at the quick size, that of `npm test` and of each commit: smaller inputs, fewer random runs. */
export const isFull = process.env.TEST_SIZE === 'full';

export function bySize<T>(quick: T, full: T): T {
  return isFull ? full : quick;
}

/** Every `step`th case at the quick size, and all of them at the full size. */
export function someOf<T>(cases: readonly T[], step: number): T[] {
  return cases.filter((_, i) => isFull || i % step === 0);
}

/** How often fast-check runs a property. `propertySeed.ts` sets its seed. */
export function runs(quick: number, full: number): { numRuns: number } {
  return { numRuns: bySize(quick, full) };
}
