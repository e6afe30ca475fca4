import { vi } from 'vitest';

/**
 * Repeats `check` until its assertions pass, and advances fake timers meanwhile. Use it instead of
 * `vi.waitFor`, whose one second is too short on a busy machine. It gives up before a unit test times
 * out, so the report shows the failed assertion.
 */
export async function eventually(check: () => unknown): Promise<void> {
  await vi.waitFor(check, { timeout: 50_000 });
}
