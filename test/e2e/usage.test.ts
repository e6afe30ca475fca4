/** The page "What fills etcd", for an etcd and for a kubeconfig context. */
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { writeFakeKubectl } from '../support/fakeKubectl';
import { accessibilityFaults } from './support/axe';
import { describeVSCode, newestVSCode } from './support/describeVSCode';
import { expand, pictures, treeRow } from './support/explorer';
import { ListPanel } from './support/panel';
import { dialog, pageSays } from './support/parts';
import { until } from './support/waiting';

const settings = { 'etcdList.demoPods': 2000 };

describeVSCode([newestVSCode], { name: 'usage', settings, newWindow: false }, (workbench) => {
  it('shows what fills the demo cluster, and lists a namespace from the keyboard', async () => {
    const code = workbench();
    await code.palette('etcd LIST: Show what fills etcd');
    await code.choose(/^Demo cluster/);
    const page = await code.panelFrame('What fills etcd: Demo cluster');
    await page.getByText(/Largest: pods/).waitFor();
    await pictures(code, 'usage');
    await page.getByRole('row', { name: /^pods .* 2,000/ }).press('ArrowRight');
    await code.page.keyboard.press('ArrowDown');
    const focused = page.locator('[aria-level="2"]:focus');
    const [namespace] = (await focused.innerText()).trim().split(/\s/);
    expect(await accessibilityFaults(page)).toEqual([]);
    await code.page.keyboard.press('Enter');
    const panel = await ListPanel.find(code);
    await until(
      'the namespace in the panel',
      async () => (await panel.field('namespace').inputValue()) === namespace,
    );
    await pictures(code, 'usage beside its list');
  });

  it('adds a context, reads it once it is expanded, and lists through it', async () => {
    const code = workbench();
    const calls = writeFakeKubectl(join(code.server.address.home, 'bin'));
    await code.palette('View: Close All Editors');
    await code.palette('etcd LIST: Add connection…');
    await code.choose(/Kubeconfig context/);
    await code.choose(/^prod/);
    const prod = treeRow(code, /^prod kubeconfig/);
    await prod.waitFor();
    expect(calls()).toEqual(['config get-contexts --output=name']);
    await expand(code, /^prod kubeconfig/);
    await treeRow(code, /^secrets 700 · 27\.0 MB/).waitFor();
    await prod.hover();
    await prod.getByRole('button', { name: 'Show what fills etcd' }).click();
    const page = await code.panelFrame('What fills etcd: prod');
    await page.getByRole('row', { name: /^secrets/ }).click();
    await code.quickInput.getByText('Label selector').waitFor();
    await code.screenshot('list form of a context');
    await code.choose(/Run/);
    await pageSays(code, 'list.txt', /700 fetched, 650 evaluated, 1 returned/);
    await code.screenshot('list of a context');
    await code.palette('etcd LIST: Remove context');
    await dialog(code).getByRole('button', { name: 'Remove' }).click();
    await prod.waitFor({ state: 'hidden' });
    expect(code.panelErrors).toEqual([]);
  });
});
