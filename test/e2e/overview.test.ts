/** The page "Overview". */
import { expect, it } from 'vitest';
import { accessibilityFaults } from './support/axe';
import { describeVSCode, newestVSCode } from './support/describeVSCode';
import { expand, pictures, rowMenu, treeRow } from './support/explorer';
import { ListPanel } from './support/panel';
import { fill } from './support/waiting';

const settings = { 'etcdList.demoPods': 2000 };

describeVSCode([newestVSCode], { name: 'overview', settings, newWindow: false }, (workbench) => {
  it('opens from the menu of a connection but not with a click, and leads to the usage page and the panel', async () => {
    const code = workbench();
    await code.palette('etcd LIST: Show overview', /^Demo cluster/);
    await (
      await code.panelFrame('Overview: Demo cluster')
    )
      .getByRole('button', { name: 'Refresh' })
      .waitFor();
    await code.palette('View: Close All Editors');
    await code.palette('View: Show LIST Explorer');
    await expand(code, /^Demo cluster/);
    await treeRow(code, /^pods /).waitFor();
    await treeRow(code, /^Demo cluster/)
      .getByText('Demo cluster')
      .click();
    const tab = code.page.getByRole('tab', { name: /^Overview: Demo cluster/ });
    expect(await tab.count()).toBe(0);
    await rowMenu(code, /^Demo cluster/, 'Show overview', tab);
    const page = await code.panelFrame('Overview: Demo cluster');
    await page
      .getByRole('heading', { name: /route-operator-state/ })
      .first()
      .waitFor();
    await page.getByRole('button', { name: 'Refresh' }).waitFor();
    await page.getByRole('heading', { name: /^inventory lists all Pods/ }).waitFor();
    await page.getByText('work in the sample log').waitFor();
    expect(await accessibilityFaults(page)).toEqual([]);
    await pictures(code, 'overview');
    await page.getByRole('button', { name: 'Usage' }).click();
    await code.panelFrame('What fills etcd: Demo cluster');
    await code.palette('View: Close Editor');
    await fill(page.getByLabel('Labels'), 'app=nginx');
    await code.page.keyboard.press('Enter');
    const panel = await ListPanel.find(code);
    await panel.footerSays(/^\d+ rows/);
    expect(await panel.askedText()).toContain('pods -l app=nginx');
  });
});
