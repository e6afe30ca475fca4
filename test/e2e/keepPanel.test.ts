/** The panel and the report pages stay open, and a reload keeps the panel's run and pin. */
import { expect, it } from 'vitest';
import { describeVSCode, newestVSCode } from './support/describeVSCode';
import { treeRow } from './support/explorer';
import { ListPanel } from './support/panel';
import { focusedTab, panelMovedAside } from './support/parts';
import type { Workbench } from './support/workbench';

const files = {
  'pods.etcdlist': 'list pods -l app=nginx --limit=10\n',
  'notes.txt': 'nothing to see\n',
  'plans.txt': 'nothing yet\n',
};
const settings = { 'etcdList.demoPods': 2000 };
const overview = 'Overview: Demo cluster';

/** The titles of the tabs in each editor group. */
const tabs = (code: Workbench): Promise<(string | undefined)[][]> =>
  code.page
    .locator('.editor-group-container .tabs-container')
    .evaluateAll((groups) =>
      groups.map((group) =>
        Array.from(group.querySelectorAll('.tab'), (tab) => tab.ariaLabel?.split(', ')[0]).sort(),
      ),
    );

/** One click opens a file in place of the active group's preview tab. */
async function preview(code: Workbench, name: string): Promise<void> {
  await treeRow(code, new RegExp(`^${name}`)).click();
  await focusedTab(code, name);
}

async function figures(panel: ListPanel) {
  const { totals, region } = panel;
  return {
    sentence: await panel.planText(),
    pinned: await totals.getByRole('table', { name: 'Pinned run' }).textContent(),
    chart: await region('Page sizes').ariaSnapshot(),
  };
}

describeVSCode([newestVSCode], { name: 'keep the panel', files, settings }, (workbench) => {
  it('keeps the panel and a report page open after Run in a file and clicks on other files', async () => {
    const code = workbench();
    await code.palette('etcd LIST: Show overview', /^Demo cluster/);
    await (await code.panelFrame(overview)).getByText(/^Read at /).waitFor();
    const panel = await ListPanel.open(code);
    await panel.run({ labels: 'app=nginx', limit: '5' });
    await panel.pressInMore('Pin');

    await code.openFile('pods.etcdlist');
    const run = code.page.locator('.codelens-decoration a').filter({ hasText: /^Run$/ });
    await panel.untilEnded(() => run.click());
    await panelMovedAside(code, 'pods.etcdlist');
    await panel.tab('Requests').click();
    // VS Code notices only after a moment that a webview has the focus.
    await focusedTab(code, 'etcd LIST');
    await preview(code, 'notes.txt');

    // The page is in the other group now.
    await code.palette('etcd LIST: Show overview');
    await focusedTab(code, overview);
    await preview(code, 'plans.txt');
    const [left, right] = await tabs(code);
    expect(left).toEqual(expect.arrayContaining([overview, 'plans.txt']));
    expect(right).toEqual(['etcd LIST', 'notes.txt']);
  });

  it('restores the query, the figures, the chart and the pin after a reload, and reads nothing', async () => {
    const code = workbench();
    const before = await ListPanel.open(code);
    // A narrow panel draws no bars.
    await code.palette('View: Close Primary Side Bar');
    await before.tab('Results').click();
    await before.region('Page sizes').locator('rect.outline').first().waitFor();
    const shown = await figures(before);
    expect(shown.sentence).toMatch(/^10 Pods from \S+ keys · \d+ requests/);
    expect(shown.pinned).toContain('pods -l app=nginx limit 5');
    await code.reload();

    await code.page.locator('.tabs-container').getByRole('tab', { name: 'etcd LIST' }).click();
    const panel = await ListPanel.find(code);
    await panel.totals
      .getByText(/^Old figures: read at [\d :-]+\. The pinned run was read at [\d :-]+\.$/)
      .waitFor();
    await panel.region('Page sizes').locator('rect.outline').first().waitFor();
    // Both runs name their source, since none is open.
    const pinned = shown.pinned?.replace(/limit (?:5|10)/g, '$& · demo');
    expect(await figures(panel)).toEqual({ ...shown, pinned });
    expect(await panel.field('labels').inputValue()).toBe('app=nginx');
    await panel.frame.getByText('Rows are not stored.').waitFor();
    await code.screenshot('restored');
    expect((await panel.roundTrips()).map((cells) => cells.at(-1))).toContain('not kept');
    await code.statusBarItem(/^etcd LIST: choose a cluster$/).waitFor();
    expect(code.server.processes('/dist/demo/main.js')).toEqual([]);

    await panel.frame.getByText('This query last ran on the demo cluster.').waitFor();
    await panel.button(/^Connect to /).click();
    await panel.connectedTo('demo');
    await panel.run();
    await panel.row('Running').waitFor();
    await panel.totals.getByText(/^The pinned run was read at /).waitFor();
    expect((await figures(panel)).pinned).toBe(shown.pinned);
  });
});
