/** A new user's first list: no settings, the demo cluster, and the README's query. */
import { expect, it } from 'vitest';
import { accessibilityFaults } from './support/axe';
import { describeVSCode, newestVSCode } from './support/describeVSCode';
import { ListPanel } from './support/panel';
import { startWebServer } from './support/ports';
import { themes, type Theme } from './support/workbench';
import { fill, until } from './support/waiting';

// It has its own window: the labels in other suites' manifests would change the suggestions.
const options = { name: 'a first run without settings' };
describeVSCode([newestVSCode], options, (workbench) => {
  it('offers the demo cluster, and runs its list with one click', async () => {
    const code = workbench();
    const panel = await ListPanel.open(code);
    await code.statusBarItem(/^etcd LIST: choose a cluster$/).waitFor();
    await panel.frame.getByText('See what a LIST costs').waitFor();
    await panel.field('labels').and(panel.frame.locator(':focus')).waitFor();
    await code.screenshot('empty');
    await panel.follow('Try the demo cluster');
    await panel.connectedTo('demo');
    await code.statusBarItem(/^etcd demo · RangeStream ✓$/).waitFor();
    await code.screenshot('connected');
  });

  it('shows pages of 100 to 6,400 keys and the exact totals of a list with 1 % matches', async () => {
    // The palette offers this only while the side bar is open.
    if (await workbench().page.locator('.part.sidebar').isVisible()) {
      await workbench().palette('View: Close Primary Side Bar');
    }
    const panel = await ListPanel.find(workbench());
    // The chart appears without a click.
    const bars = panel.frame.locator('.chart-box .bar');
    await bars.nth(6).locator('.matches', { hasText: '37' }).waitFor();
    await panel.frame.getByText('2,799 fetched, not needed').waitFor();
    expect((await bars.locator('.size').allTextContents()).join(' ')).toBe(
      '100 200 400 800 1,600 3,200 6,400',
    );
    const heights = await bars
      .locator('.fetched')
      .evaluateAll((all) => all.map((bar) => bar.getBoundingClientRect().height));
    expect(heights[5]! / heights[1]!).toBeCloseTo(16, 0);
    expect(await panel.totalsText()).toMatch(
      /^100 Pods from 12,700 keys · 7 requests · [\d.]+ MB · measured · [\d.,]+ m?s Evaluated 9,901 objects Keys read per object returned 127 Counted [\d,]+ keys Largest reply [\d.]+ MB With fixed pages 100 requests Read as pages Revision \d+$/,
    );
    expect(await panel.askedText()).toBe('pods -l app=nginx limit 100 · demo');
    expect(await panel.footer.innerText()).toContain('100 rows · more may follow');
    const trips = await panel.roundTrips();
    expect(trips.map(([, , asked]) => asked)).toEqual(
      ['100', '200', '400', '800', '1,600', '3,200', '6,400'], // prettier-ignore
    );
    expect(trips.map(([, , , keys]) => keys)).toEqual(trips.map(([, , asked]) => asked));
    const matched = trips.map(([, , , , text = '']) => Number(text));
    // The last page has more matches than the list needs.
    expect(matched.slice(0, -1)).toEqual([1, 2, 4, 8, 16, 32]);
    const chart = panel.frame.getByRole('img', { name: /^Chart of 7 requests: 12,700 keys/ });
    await chart.waitFor();
    for (const title of ['STATUS', 'READY', 'RESTARTS']) {
      await panel.grid.getByRole('columnheader', { name: title, exact: true }).waitFor();
    }
    await workbench().screenshot('one percent');
  });

  it('opens a row as a read-only document with its labels', async () => {
    const code = workbench();
    const panel = await ListPanel.find(code);
    const cell = panel.grid.getByRole('row').nth(1).getByRole('gridcell').nth(1);
    const name = await cell.innerText();
    await cell.click();
    const editor = code.page.locator('.editor-instance .view-lines');
    await editor.filter({ hasText: 'kind: Pod' }).waitFor();
    await code.page.locator(`.tab.active[data-resource-name^="${name} ("]`).waitFor();
    expect((await editor.innerText()).replaceAll('\u00a0', ' ')).toMatch(/labels:\s+app: nginx\n/);
    await code.page.locator('.codelens-decoration', { hasText: 'Show managedFields' }).waitFor();
    await code.screenshot('object');
    await code.palette('View: Close Editor');
  });

  it('passes axe-core in every theme', async () => {
    const code = workbench();
    for (const theme of Object.keys(themes) as Theme[]) {
      await code.theme(theme);
      const { frame } = await ListPanel.find(code);
      await frame.locator(`body[data-vscode-theme-id="${themes[theme].id}"]`).waitFor();
      // The library's controls get their colours at the next frame.
      await frame.evaluate(() => new Promise(requestAnimationFrame));
      expect.soft(await accessibilityFaults(frame), theme).toEqual([]);
      await code.screenshot(`list in ${theme}`);
    }
    const { frame } = await ListPanel.find(code);
    await frame.evaluate(() => {
      document.body.append(document.createElement('button'));
    });
    // Proves that the checks above can fail.
    expect(await accessibilityFaults(frame)).toEqual([expect.stringMatching(/^button-name: /)]);
    await frame.evaluate(() => {
      document.body.lastElementChild?.remove();
    });
  });

  it('fixes, completes and pastes a selector, and keeps it when the panel is closed', async () => {
    const code = workbench();
    const { keyboard } = code.page;
    const panel = await ListPanel.find(code);
    const labels = panel.field('labels');
    const holds = (text: string) =>
      until(`the selector ${text}`, async () => (await labels.inputValue()) === text);
    await fill(labels, 'app=ngnix');
    await panel.frame.getByText(/No Pod in a sample of 500 has app=ngnix\.$/).waitFor();
    await code.screenshot('typo');
    await keyboard.press('Control+.');
    await holds('app=nginx');
    await keyboard.type(',tier=');
    await panel.frame.getByRole('option', { name: /^backend about [\d,]+ Pods/ }).waitFor();
    await code.screenshot('completion');
    await code.page.evaluate(() => navigator.clipboard.writeText("-l 'tier in (web)'"));
    await keyboard.press('Control+V');
    await holds('tier in (web)');
    await panel.frame.getByText('valid selector').waitFor({ state: 'attached' });
    await code.palette('View: Close All Editors');
    await until('the panel to close', () => panel.frame.isDetached());
    const again = await ListPanel.open(code);
    expect(await again.field('labels').inputValue()).toBe('tier in (web)');
  });

  it('causes no content policy violation and no uncaught error', async () => {
    const code = workbench();
    expect(code.panelErrors).toEqual([]);
    const { frame } = await ListPanel.find(code);
    const web = await startWebServer();
    // Proves that the check above can fail.
    await frame.evaluate((src) => {
      setTimeout(() => {
        throw new Error('thrown by the test');
      });
      document.body.append(Object.assign(document.createElement('img'), { src }));
    }, `http://${web.endpoint}/not-allowed.png`);
    await until('both errors', () =>
      [/thrown by the test/, /Content Security Policy/].every((expected) =>
        code.panelErrors.some((text) => expected.test(text)),
      ),
    );
    await web.close();
  });
});
