/** The audit page: from the Explorer to a finding, a time range and the panel. */
import { expect, it } from 'vitest';
import { sampleAuditLog } from '#engine/sources/demo/sampleAuditLog';
import { describeVSCode, newestVSCode } from './support/describeVSCode';
import { pictures, treeRow } from './support/explorer';
import { ListPanel } from './support/panel';

const lines = sampleAuditLog().split(/(?<=\n)/);
const FULL = '{"level":"warn","ts":"2026-03-04T08:00:00Z","error":"etcdserver: no space"}\n';
const files = {
  'a.log': lines.slice(0, 1000).join(''),
  'b.log': lines.slice(1000).join(''),
  'etcd.log': FULL,
};

describeVSCode([newestVSCode], { name: 'audit', files, newWindow: false }, (workbench) => {
  it('reads the selected logs, narrows to a range, and explains a request', async () => {
    const code = workbench();
    await code.palette('View: Show Explorer');
    await treeRow(code, /^a\.log/).click();
    // The Explorer selects a file again once its editor is open.
    await code.page.locator('.view-line').first().waitFor();
    await treeRow(code, /^b\.log/).click({ modifiers: ['ControlOrMeta'] });
    await treeRow(code, /^b\.log/).click({ button: 'right' });
    await code.page.getByRole('menuitem', { name: 'Analyze audit log…' }).hover();
    await code.page.keyboard.press('Enter');
    const page = await code.panelFrame('Audit log: a.log and 1 more');
    await page
      .getByRole('status')
      .getByText(/^inventory /)
      .waitFor();
    await pictures(code, 'page');
    await page.locator('.band.error .mark').first().click();
    await page
      .getByRole('region', { name: 'Timeline' })
      .getByRole('article', { name: /^inventory / })
      .waitFor();
    await page
      .getByRole('button', { name: /^Show requests/ })
      .first()
      .click();
    await code.page
      .locator('.view-line', { hasText: /200\s+inventory\s+list/ })
      .first()
      .waitFor();
    await code.screenshot('requests');
    await code.palette('View: Close Editor');
    await page.getByRole('combobox', { name: 'To' }).selectOption('23:40:00');
    await page.getByRole('button', { name: 'Show range' }).click();
    await page.getByText(/^Part of the log/).waitFor();
    expect(await page.getByRole('treegrid').innerText()).not.toContain('inventory');
    await page.getByRole('treegrid').getByText('deploy-bot', { exact: true }).click();
    await page
      .getByRole('treegrid')
      .getByText(/^list pods -n checkout-prod/)
      .hover();
    await page.getByRole('button', { name: /^Explain list pods -n checkout-prod/ }).click();
    const panel = await ListPanel.find(code);
    await panel.tab('Explain').and(panel.frame.locator('[aria-selected=true]')).waitFor();
    expect(await panel.field('labels').inputValue()).toBe('tier=frontend');
    await code.screenshot('beside Explain');
    expect(code.panelErrors).toEqual([]);
  });

  it('names the reason in a log without requests', async () => {
    const code = workbench();
    await code.palette('View: Show Explorer');
    await treeRow(code, /^etcd\.log/).click({ button: 'right' });
    await code.page.getByRole('menuitem', { name: 'Analyze audit log…' }).hover();
    await code.page.keyboard.press('Enter');
    const page = await code.panelFrame('Audit log: etcd.log');
    await page
      .getByRole('status')
      .getByText(/^etcd is full/i)
      .waitFor();
    await code.screenshot('without requests');
    expect(code.panelErrors).toEqual([]);
  });
});
