import type { Locator } from 'playwright-core';
import { focusSettled, focusTaker, OUR_PAGES, watchFocus, WEBVIEW_FRAME } from './focus';
import { patienceMs, until } from './waiting';
import type { VSCodeWindow } from './vscodeWindow';

/** How long an open quick pick may lack a row at first. Each opening gets more time. */
const FIRST_WAIT_MS = 3000;

/** The time for an action on an element that is visible already. */
const ACTION_MS = 30_000;

/** One step in a quick pick: waits for `target`, then acts on it. */
export interface PickStep {
  readonly target: Locator;
  readonly act: (options: { timeout: number }) => Promise<void>;
}

export function clickRow(code: VSCodeWindow, row: RegExp): PickStep {
  const target = code.quickInput.getByRole('option', { name: row }).first();
  return { target, act: (options) => target.click(options) };
}

/**
 * Opens a quick pick and takes the steps. Opens it again in two cases, both VS Code's own:
 *
 * - It stays open without the row. It shows the commands, files or settings that VS Code knew when
 *   it opened, and nothing on the screen says when VS Code has read more.
 * - VS Code's frame around a webview closed it with a late message (see `focus.ts`). A page that is
 *   loading gets that message seconds late, and so may one that a command returns the focus to
 *   just before it opens the next quick pick.
 *
 * If anything else closes it, such as our `reveal()` or our page's `focus()`, this fails.
 */
export async function pick(
  code: VSCodeWindow,
  what: string,
  open: () => Promise<void>,
  steps: readonly PickStep[],
): Promise<void> {
  const { page } = code;
  const deadline = performance.now() + patienceMs;
  try {
    for (let waitMs = FIRST_WAIT_MS; ; waitMs *= 1.5) {
      // In an editor, Escape would clear the selection.
      if (await code.quickInput.isVisible()) await page.keyboard.press('Escape');
      await focusSettled(page);
      await watchFocus(page);
      await open();
      const outcome = await takeSteps(code, steps, waitMs);
      if (outcome === 'done') return;
      if (performance.now() > deadline) throw new Error(outcome);
    }
  } catch (cause) {
    throw new Error(`Could not choose ${what}. ${await focusTaker(page)}`, { cause });
  }
}

type Outcome = 'done' | 'the row is missing' | 'a webview closed it';

async function takeSteps(
  code: VSCodeWindow,
  steps: readonly PickStep[],
  waitMs: number,
): Promise<Outcome> {
  for (const { target, act } of steps) {
    const outcome = await waitForTarget(code, target, waitMs);
    if (outcome !== 'done') return outcome;
    try {
      await act({ timeout: ACTION_MS });
    } catch (error) {
      if (await isClosedByWebview(code)) return 'a webview closed it';
      throw error;
    }
  }
  return 'done';
}

function waitForTarget(code: VSCodeWindow, target: Locator, waitMs: number): Promise<Outcome> {
  let openSince: number | undefined;
  return until(String(target), async (): Promise<Outcome | undefined> => {
    const isOpen = await code.quickInput.isVisible();
    if (await target.isVisible()) return 'done';
    if (!isOpen) return (await isClosedByWebview(code)) ? 'a webview closed it' : undefined;
    openSince ??= performance.now();
    return performance.now() - openSince > waitMs ? 'the row is missing' : undefined;
  });
}

async function isClosedByWebview(code: VSCodeWindow): Promise<boolean> {
  // On the desktop, a webview has its own origin and process, so the stack does not show it.
  const isInOtherOrigin = await code.page.evaluate(() => {
    const focused = document.activeElement;
    return focused instanceof HTMLIFrameElement && focused.contentDocument === null;
  });
  if (isInOtherOrigin && (await focusTaker(code.page)) !== '') return true;
  const stack = await focusTaker(code.page);
  return stack.includes(WEBVIEW_FRAME) && !stack.includes(OUR_PAGES);
}
