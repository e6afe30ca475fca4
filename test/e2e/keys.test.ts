/** A whole session with the keyboard alone. */
import type { Locator } from 'playwright-core';
import { expect, it } from 'vitest';
import { describeVSCode, newestVSCode } from './support/describeVSCode';
import { ListPanel } from './support/panel';
import { editorShows } from './support/parts';
import { pick } from './support/quickPick';
import type { Workbench } from './support/workbench';
import { until } from './support/waiting';

const MAX_TABS = 60;

/** Whether the element has the focus, including inside its shadow DOM. */
const hasFocus = (target: Locator): Promise<boolean> =>
  target.evaluate((element) => {
    let active = document.activeElement;
    while (active && active !== element && active.shadowRoot) {
      active = active.shadowRoot.activeElement;
    }
    return active === element || (active !== null && element.contains(active));
  });

async function tabTo(code: Workbench, target: Locator, key = 'Tab'): Promise<void> {
  // The library's buttons take the focus only a frame after the text around them has changed.
  await until(`${String(target)} to be enabled`, () => target.isEnabled());
  for (let i = 0; i < MAX_TABS; i++) {
    if (await hasFocus(target)) return;
    await code.page.keyboard.press(key);
  }
  throw new Error(`${MAX_TABS} presses of ${key} did not lead to ${String(target)}`);
}

async function paletteByKeys(code: Workbench, title: string): Promise<void> {
  const { keyboard } = code.page;
  await pick(code, `“${title}” in the palette`, () => keyboard.press('F1'), [
    { target: code.quickBox, act: () => keyboard.type(title) },
    {
      target: code.quickRows.first().filter({ hasText: title }),
      act: () => keyboard.press('Enter'),
    },
  ]);
}

describeVSCode([newestVSCode], { name: 'by keys alone', newWindow: false }, (workbench) => {
  it('connects, lists, stops, pages, opens a row and inspects a token', async () => {
    const code = workbench();
    const { keyboard } = code.page;
    await paletteByKeys(code, 'etcd LIST: List resources');
    const panel = await ListPanel.find(code);
    await panel.focused();

    await tabTo(code, panel.button('Try the demo cluster'));
    await panel.untilEnded(() => keyboard.press('Enter'));
    await panel.connectedTo('demo');
    expect(await panel.totalsText()).toMatch(/^100 Pods from 12,700 keys .* Evaluated 9,901 /);

    await tabTo(code, panel.button('Next page'));
    await panel.untilEnded(() => keyboard.press('Space'));
    await panel.footerSays(/^200 rows/);

    await tabTo(code, panel.field('labels'), 'Shift+Tab');
    // VS Code handles Ctrl+A itself and selects late, which would overwrite the text typed next.
    await keyboard.press('Home');
    await keyboard.press('Shift+End');
    await keyboard.press('Delete');
    await tabTo(code, panel.field('limit'));
    await keyboard.press('Home');
    await keyboard.press('Shift+End');
    await keyboard.type('1');
    await panel.untilEnded(() => keyboard.press('Enter'));
    await tabTo(code, panel.button('Fetch all pages'));
    await keyboard.press('Enter');
    await panel.footerSays(/^\d{2,} rows · loading/);
    await until('the focus on Stop', () => hasFocus(panel.button('Stop')));
    await panel.untilEnded(() => keyboard.press('Escape'));
    await panel.footerSays(/ rows · stopped/);

    await tabTo(code, panel.grid);
    for (const key of ['ArrowDown', 'ArrowDown', 'ArrowDown']) await keyboard.press(key);
    await code.screenshot('row with the focus');
    const row = panel.grid.locator('[role=row][aria-selected=true]');
    const name = await row.getByRole('gridcell').nth(1).innerText();
    await keyboard.press('Enter');
    expect(await editorShows(code, 'kind: Pod')).toContain('generateName: ');
    await code.page.locator(`.tab.active[data-resource-name^="${name} ("]`).waitFor();

    await paletteByKeys(code, 'etcd LIST: List resources');
    await panel.focused();
    await panel.field('labels').and(panel.frame.locator(':focus')).waitFor();
    await tabTo(code, panel.tab('Results'));
    await tabTo(code, panel.tab('Continue token'), 'ArrowRight');
    await tabTo(code, panel.frame.getByText('Inspect another token'));
    await keyboard.press('Enter');
    await tabTo(code, panel.field('Continue token'));
    const json = JSON.stringify({ v: 'meta.k8s.io/v1', rv: 1, start: '../x' });
    await keyboard.type(Buffer.from(json).toString('base64url'));
    await panel.frame
      .getByText('Invalid: the start key could point outside the listed resource')
      .waitFor();
    await code.screenshot('token by keys');
    expect(code.panelErrors).toEqual([]);
  });
});
