/** The view in the activity bar, and the walkthrough. */
import type { Locator } from 'playwright-core';
import { retry } from './waiting';
import type { Theme, Workbench } from './workbench';

const themes: readonly Theme[] = ['light', 'dark', 'high contrast'];

/** With PICTURES=1, takes a screenshot in each theme. */
export async function pictures(code: Workbench, name: string): Promise<void> {
  if (process.env['PICTURES'] !== '1') return;
  for (const theme of themes) {
    await code.theme(theme);
    await code.screenshot(`${name} in ${theme}`);
  }
}

export const treeRow = (code: Workbench, text: RegExp): Locator =>
  code.page.getByRole('treeitem', { name: text }).first();

/** Expands a tree row, unless it is expanded already. */
export async function expand(code: Workbench, text: RegExp): Promise<void> {
  const found = treeRow(code, text);
  await found.waitFor();
  // The tree sometimes ignores a click that comes right after it has changed.
  await retry(`${String(text)} to expand`, async (brief) => {
    if ((await found.getAttribute('aria-expanded')) !== 'true') {
      await found.locator('.monaco-tl-twistie').click(brief);
    }
    await found.and(code.page.locator('[aria-expanded="true"]')).waitFor(brief);
    return true;
  });
}

/**
 * Chooses an entry in the context menu of a tree row, and waits for `result`. Retries, because a
 * command gets no row while the tree is being refreshed.
 */
export async function rowMenu(
  code: Workbench,
  row: RegExp,
  entry: string,
  result: Locator,
): Promise<void> {
  const item = code.page.getByRole('menuitem', { name: entry });
  await retry(`“${entry}” in the menu of ${String(row)}`, async (brief) => {
    if (await result.isVisible()) return true;
    await code.page.keyboard.press('Escape');
    await treeRow(code, row).click({ button: 'right', ...brief });
    await item.hover(brief);
    await code.page.keyboard.press('Enter');
    await result.waitFor(brief);
    return true;
  });
}

export async function openWalkthrough(
  code: Workbench,
  name: 'Get started' | 'Diagnose a cluster' = 'Get started',
): Promise<void> {
  const title = new RegExp(`${name} with etcd LIST Explorer`);
  await code.palette('Welcome: Open Walkthrough...', title);
  // The steps of the other walkthrough may still be there.
  await code.page.locator('.gettingStartedSlideDetails h2', { hasText: title }).waitFor();
  await code.page.locator('.getting-started-step').first().waitFor();
}

/** Presses a button in a step of the open walkthrough. */
export async function pressInStep(code: Workbench, title: string, button: string): Promise<void> {
  const step = code.page.locator('.getting-started-step', {
    has: code.page.locator('.step-title', { hasText: title }),
  });
  await step.locator('.step-title').click();
  await step.getByRole('button', { name: button }).click();
}

/** Titles of the completed steps of the open walkthrough. */
export async function stepsDone(code: Workbench): Promise<string[]> {
  const steps = code.page.locator('.getting-started-step', {
    has: code.page.locator('[role=checkbox][aria-checked=true]'),
  });
  return await steps.locator('.step-title').allInnerTexts();
}
