import { onTestFinished, vi } from 'vitest';

/**
 * Replaces an exported limit for one test, so that little data exceeds it. Only the code of other
 * modules sees the new value.
 */
export function lowerLimit<Name extends string>(
  module: Record<NoInfer<Name>, number>,
  name: Name,
  value: number,
): void {
  const limits: Record<string, number> = module;
  const spy = vi.spyOn(limits, name as string, 'get').mockReturnValue(value);
  onTestFinished(() => spy.mockRestore());
}
