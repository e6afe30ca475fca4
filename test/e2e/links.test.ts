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

  it('goes back to the pages, the filter, the sort and the row that were left', async () => {
    const panel = await ListPanel.open(workbench());
    const names = () => panel.grid.locator('.grid-body .cell.name').allTextContents();
    const selected = () => panel.grid.locator('.row.active .cell.name').textContent();
    await panel.run({ resource: 'pods', namespace: '', labels: '', limit: '20' });
    await panel.follow('Next page');
    await panel.field('Filter').fill('!pending');
    await panel.frame.getByText(/^\d+ of 40 rows$/).waitFor();
    await panel.grid.getByRole('button', { name: 'NAME', exact: true }).dblclick();
    await panel.grid.locator('[aria-sort=descending]').waitFor();
    await panel.grid.press('ArrowDown');
    const left = { names: (await names()).slice(0, 3), selected: await selected() };
    await panel.follow('Show Events');
    await panel.follow('Back');
    await expect.poll(selected).toBe(left.selected);
    expect((await names()).slice(0, 3)).toEqual(left.names);
    expect(await panel.field('Filter').inputValue()).toBe('!pending');
    await panel.follow('Next page');
    await panel.footerSays(/^60 of 2,000 rows/);
    await panel.field('Filter').fill('');
  });
});
