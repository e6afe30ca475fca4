/** The keys of our tabs, inside VS Code, which hears them too and has its own uses for them. */
import type { Locator } from 'playwright-core';
import { afterAll, expect, it } from 'vitest';
import { startDemoEtcd, type DemoEtcd } from '#engine/sources/demo/demoEtcd';
import { describeVSCode, newestVSCode } from './support/describeVSCode';
import { focusSettled } from './support/focus';
import { ListPanel } from './support/panel';
import { editorShows, focusedTab } from './support/parts';
import { fill } from './support/waiting';

const hasFocus = (target: Locator): Promise<void> =>
  expect.poll(() => target.evaluate((element) => element.matches(':focus'))).toBe(true);

let etcd: DemoEtcd | undefined;
let isStalled = false;
afterAll(() => etcd?.stop());

async function prepare() {
  etcd = await startDemoEtcd({ onCall: () => (isStalled ? new Promise(() => {}) : undefined) });
  const connections = [{ name: 'stalling', endpoints: [etcd.endpoint] }];
  return { settings: { 'etcdList.demoPods': 2000, 'etcdList.connections': connections } };
}

describeVSCode([newestVSCode], { name: 'shortcuts', prepare }, (workbench) => {
  let panel: ListPanel;
  const clipboard = () => workbench().page.evaluate(() => navigator.clipboard.readText());

  /** Presses each key, and lets VS Code act on it before the next. */
  async function press(...keys: string[]): Promise<void> {
    for (const key of keys) {
      await workbench().page.keyboard.press(key);
      await focusSettled(workbench().page);
    }
  }

  it('fixes, completes, edits and runs a selector', async () => {
    panel = await ListPanel.open(workbench());
    await panel.connect('Demo cluster');
    await panel.ask({ resource: 'pods', limit: '10', labels: 'app=ngnix' });
    const labels = panel.field('labels');
    const holds = (text: string) => expect.poll(() => labels.inputValue()).toBe(text);
    await panel.frame.getByText(/has app=ngnix\.$/).waitFor();
    await press('Control+.');
    await holds('app=nginx');
    await press('Control+a', 'Control+x');
    await holds('');
    await press('Control+z');
    await holds('app=nginx');
    await press('Control+a', 'Delete', 'Control+v');
    await holds('app=nginx');
    const option = panel.frame.getByRole('option', { name: /^nginx/ }).first();
    await fill(labels, 'app=ngin');
    await option.waitFor();
    await press('Escape');
    await option.waitFor({ state: 'hidden' });
    await press('Control+Space');
    await option.waitFor();
    await press('ArrowDown', 'Tab');
    await holds('app=nginx');
    await panel.untilEnded(() => press('Enter'));
  });

  it('goes to Filter, and from there to the rows', async () => {
    for (const key of ['Control+f', '/']) {
      await press(key);
      await hasFocus(panel.field('Filter'));
      await press('ArrowDown');
      await hasFocus(panel.grid);
    }
  });

  it('moves in the rows, selects them and copies them', async () => {
    const steps = [
      ['End', 'row-9', 1],
      ['ArrowUp', 'row-8', 1],
      ['PageUp PageUp', 'row-0', 1],
      ['PageDown PageDown', 'row-9', 1],
      ['Home Shift+ArrowDown', 'row-1', 2],
      ['Control+ArrowDown Space', 'row-2', 3],
      ['Control+a', 'row-2', 10],
      ['Escape', 'row-2', 1],
    ] as const;
    for (const [keys, active, count] of steps) {
      await press(...keys.split(' '), 'Control+c');
      expect(await panel.grid.getAttribute('aria-activedescendant'), keys).toBe(active);
      await expect.poll(async () => (await clipboard()).match(/\tRunning\t/g)).toHaveLength(count);
    }
    await press('ArrowRight', 'ArrowRight', 'ArrowRight', 'ArrowLeft', 'Control+c');
    await expect.poll(clipboard).toBe(await panel.grid.locator('#row-2-cell-1').innerText());
  });

  it('resizes a column, switches tabs and opens a menu', async () => {
    const headers = panel.grid.getByRole('columnheader');
    const width = () => headers.nth(1).evaluate((header) => header.clientWidth);
    const before = await width();
    await headers.first().getByRole('button').focus();
    await press('ArrowRight', 'Shift+ArrowRight');
    await expect.poll(width).toBeGreaterThan(before);
    await press('Shift+ArrowLeft', 'Shift+ArrowLeft');
    await expect.poll(width).toBeLessThan(before);
    await panel.tab('Results').press('ArrowRight');
    await hasFocus(panel.tab('Requests'));
    await press('End', 'ArrowLeft', 'Home');
    await hasFocus(panel.tab('Results'));
    await panel.connection.press('ArrowDown');
    await panel.frame.getByRole('menu').waitFor();
    await press('Escape');
    await hasFocus(panel.connection);
  });

  it("follows a link in a row's menu, and goes back", async () => {
    await panel.run({ resource: 'deployments', labels: '' });
    const items = panel.frame.getByRole('menuitem');
    for (const key of ['ContextMenu', 'Shift+F10']) {
      await panel.grid.focus();
      await press(key);
      await hasFocus(items.first());
      await press('End');
      await hasFocus(items.last());
      expect(await workbench().page.locator('.monaco-menu:visible').count()).toBe(0);
      await press('Escape');
      await hasFocus(panel.grid);
    }
    await press('Shift+F10');
    await panel.untilEnded(() => items.filter({ hasText: 'Show Pods' }).press('Enter'));
    await panel.untilEnded(() => panel.grid.press('Alt+ArrowLeft'));
    expect(await panel.askedText()).toMatch(/^deployments/);
    await focusedTab(workbench(), 'etcd LIST');
  });

  it("leaves VS Code's own shortcuts to it, and opens a row", async () => {
    const code = workbench();
    await panel.grid.press('Control+p');
    await code.quickInput.waitFor();
    await press('Escape');
    await panel.grid.press('Enter');
    await editorShows(code, 'kind: Deployment');
    await code.palette('View: Close All Editors');
  });

  it("moves in a report's table, and unfolds its rows", async () => {
    const code = workbench();
    await code.palette('etcd LIST: Show what fills etcd');
    const page = await code.panelFrame(/Demo cluster/);
    const rows = page.getByRole('treegrid').first().locator('tbody tr');
    const parent = rows.and(page.locator('[aria-expanded]')).first();
    await parent.waitFor();
    await page.getByText(/^Read at /).waitFor();
    await focusSettled(code.page);
    await rows.first().press('End');
    await hasFocus(rows.last());
    await press('Home', 'ArrowDown', 'ArrowDown', 'ArrowUp');
    await hasFocus(rows.nth(1));
    for (const [key, isOpen] of Object.entries({
      ArrowRight: true,
      ArrowLeft: false,
      Space: true,
    })) {
      await parent.press(key);
      await expect.poll(() => parent.getAttribute('aria-expanded')).toBe(String(isOpen));
    }
  });

  it('stops a list and a report with Escape', async () => {
    const code = workbench();
    panel = await ListPanel.open(code);
    await panel.connect('stalling');
    await panel.run({ resource: 'pods' });
    isStalled = true;
    await panel.button('Run').click();
    await panel.button('Stop').press('Escape');
    await panel.frame
      .getByText(/Stopped/)
      .first()
      .waitFor({ state: 'attached' });
    await code.palette('etcd LIST: Show what fills etcd');
    const page = await code.panelFrame('What fills etcd: stalling');
    await page.getByRole('button', { name: 'Cancel' }).press('Escape');
    await page.getByText('Cancelled.').first().waitFor();
  });
});
