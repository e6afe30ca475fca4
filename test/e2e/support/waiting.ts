import type { Locator } from 'playwright-core';
import { waitFor } from '#test/waitFor';
import { focusSettled } from './focus';

/** Timeout for conditions. It is generous, because a busy machine is slow. */
export const patienceMs = 90_000;

/** Resolves with the condition's first truthy answer. */
export const until = <T>(what: string, condition: () => T | Promise<T>): Promise<NonNullable<T>> =>
  waitFor(condition, { timeoutMs: patienceMs, intervalMs: 50, what });

/** Playwright options for one attempt. */
export interface Brief {
  readonly timeout: number;
}

/**
 * Repeats what VS Code may ignore, such as a click on a menu that then loses the focus. Each attempt
 * gets more time than the last.
 */
export function retry<T>(
  what: string,
  attempt: (brief: Brief) => Promise<T>,
): Promise<NonNullable<T>> {
  let timeout = 1500;
  return until(what, () => {
    timeout = Math.min(timeout * 1.5, patienceMs);
    return attempt({ timeout });
  });
}

/** Types into a field of a webview, once. Fails if the text is lost. */
export async function fill(field: Locator, text: string): Promise<void> {
  await field.waitFor();
  await focusSettled(field.page());
  await field.fill(text);
  const found = await field.inputValue();
  if (found !== text) throw new Error(`Typed “${text}”, but ${String(field)} has “${found}”.`);
}
