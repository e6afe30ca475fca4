/** The Recent view, the manual, and how a newcomer finds the commands. */
import { expect, it } from 'vitest';
import type { Locator } from 'playwright-core';
import { describeVSCode, newestVSCode } from './support/describeVSCode';
import { pictures, rowMenu, treeRow } from './support/explorer';
import { ListPanel } from './support/panel';
import { dialog } from './support/parts';
import { until } from './support/waiting';
import type { Workbench } from './support/workbench';

const settings = { 'etcdList.demoPods': 2000 };

/** Waits until a page in the window has loaded this picture and shows it. */
const pictureShows = (code: Workbench, file: string): Promise<boolean> =>
  until(`the picture ${file}`, async () => {
    for (const frame of code.page.frames()) {
      const widths = await frame
        .locator(`img[src*="${file}"]`)
        .evaluateAll((all) =>
          all.map((image) => (image as HTMLImageElement).naturalWidth && image.clientWidth),
        );
      if (widths.some((width) => width > 0)) return true;
    }
    return false;
  });

describeVSCode([newestVSCode], { name: 'recent', settings, newWindow: false }, (workbench) => {
  const unlimited = (): Locator => treeRow(workbench(), /^pods -l !unlimited/);
  const stopped = (): Locator => treeRow(workbench(), /^pods -l !stopped/);

  it('counts one request for a list without a limit', async () => {
    const code = workbench();
    await code.palette('View: Show LIST Explorer');
    const panel = await ListPanel.open(code);
    await panel.connect('Demo cluster');
    await panel.ask({ resource: 'pods', labels: '!unlimited', limit: '' });
    await panel.run();
    await panel.planSays(/^2,000 Pods from 2,000 keys · 1 stream/);
    const operations = (await panel.roundTrips()).map(([, operation]) => operation);
    expect(operations).toEqual([expect.stringMatching(/^listStream/)]);
  });

  it('marks a stopped list as stopped, not failed', async () => {
    const panel = await ListPanel.find(workbench());
    await panel.run({ labels: '!stopped', limit: '1' });
    await panel.untilEnded(async () => {
      await panel.button('Fetch all pages').click();
      await panel.footerSays(/^\d{2,} rows · loading/);
      await panel.button('Stop').click();
    });
    await stopped().locator('.codicon-stop-circle').waitFor();
    expect(await stopped().getAttribute('aria-label')).toMatch(/Stopped after [\d,]+ rows from/);
  });

  it('opens a run by a click or by Enter, without a connection', async () => {
    const code = workbench();
    await code.disconnect();
    await code.palette('View: Close All Editors');
    await unlimited().locator('.label-name').click();
    const panel = await ListPanel.find(code);
    await panel.planSays(/^2,000 Pods from 2,000 keys · 1 stream · /);
    await panel.footerSays(/^2,000 rows · from history/);
    await pictures(code, 'run from Recent');
    await code.palette('LIST Explorer: Focus on Recent View');
    await code.page.locator('.monaco-list:focus', { has: stopped() }).waitFor();
    await code.page.keyboard.press('Home');
    await code.page.keyboard.press('Enter');
    await panel.planSays(/^[\d,]+ Pods from .* · stopped$/);
    expect(await panel.connection.innerText()).not.toContain('demo');
  });

  it('removes one run and all runs, also from the History menu', async () => {
    const code = workbench();
    const panel = await ListPanel.find(code);
    await stopped().hover();
    await stopped().getByRole('button', { name: 'Remove from Recent' }).click();
    await stopped().waitFor({ state: 'detached' });
    await panel.more();
    await panel.button('History').click();
    await panel.frame.getByRole('menuitem', { name: /!unlimited/ }).waitFor();
    expect(await panel.frame.getByRole('menuitem', { name: /!stopped/ }).count()).toBe(0);
    await code.page.keyboard.press('Escape');
    await rowMenu(code, /^pods -l !unlimited/, 'Clear recent lists', dialog(code));
    await dialog(code).getByRole('button', { name: 'Clear' }).click();
    await code.page.getByText('Your last lists appear here').waitFor();
    await panel.menu('History', 'No runs yet');
  });

  it('finds the main commands by "etcd LIST"', async () => {
    const code = workbench();
    await code.palette('View: Close All Editors');
    await code.page.keyboard.press('F1');
    for (const words of [
      'Connect…',
      'Show overview',
      'New etcd connection',
      'kubeconfig',
      'backup',
      'deleted',
    ]) {
      await code.quickBox.fill(`>etcd LIST ${words}`);
      await code.quickRows
        .filter({ hasText: new RegExp(`etcd LIST: .*${words}`) })
        .first()
        .waitFor();
    }
    await code.quickBox.fill('>etcd LIST:');
    await code.screenshot('palette');
    await code.page.keyboard.press('Escape');
  });

  it('shows the pictures of the manual', async () => {
    const code = workbench();
    await code.palette('etcd LIST: Open documentation');
    expect(await pictureShows(code, 'panel.png')).toBe(true);
    await code.screenshot('manual');
  });
});
