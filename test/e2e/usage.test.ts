/** The page "What fills etcd". */
import { expect, it } from 'vitest';
import { accessibilityFaults } from './support/axe';
import { describeVSCode, newestVSCode } from './support/describeVSCode';
import { pictures } from './support/explorer';
import { ListPanel } from './support/panel';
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
});
