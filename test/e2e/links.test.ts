/** From a Deployment of the demo to its Pods, and back. */
import { expect, it } from 'vitest';
import { describeVSCode, newestVSCode } from './support/describeVSCode';
import { ListPanel } from './support/panel';

const settings = { 'etcdList.demoPods': 2000 };

describeVSCode([newestVSCode], { name: 'links', settings }, (workbench) => {
  it("follows a row's menu and a lens, and goes back", async () => {
    const code = workbench();
    const panel = await ListPanel.open(code);
    const asked = () => panel.askedText();
    await panel.connect('Demo cluster');
    await panel.run({ resource: 'deployments', labels: '' });
    await panel.grid.press('Shift+F10');
    await panel.untilEnded(() =>
      panel.frame.getByRole('menuitem', { name: 'Show Pods' }).press('Enter'),
    );
    const pods = await asked();
    expect(pods).toMatch(/^pods in \S+ -l app\.kubernetes\.io\/instance=/);
    await panel.grid.locator('.grid-body .cell.name').first().click();
    await panel.untilEnded(() => code.page.getByRole('button', { name: 'Show owner' }).click());
    expect(await asked()).toMatch(/^replicasets\.apps in \S+ --field-selector metadata\.name=/);
    await panel.footerSays(/\b1 row/);
    await panel.follow('Back');
    expect(await asked()).toBe(pods);
  });
});
