/** The Explain tab: measured cost, comparison with a run, and other Kubernetes versions. */
import { expect, it } from 'vitest';
import { describeVSCode, newestVSCode } from './support/describeVSCode';
import { ListPanel } from './support/panel';
import { clearNotifications } from './support/parts';
import type { Workbench } from './support/workbench';
import { retry, until } from './support/waiting';

/** The text of the tab, on one line. */
async function explanationText(panel: ListPanel): Promise<string> {
  const text = await panel.frame.getByRole('tabpanel', { name: 'Explain' }).innerText();
  return text.replaceAll(/\s+/g, ' ');
}

async function says(panel: ListPanel, text: RegExp): Promise<string> {
  return await until(`an explanation with ${String(text)}`, async () => {
    const found = await explanationText(panel);
    return text.test(found) ? found : undefined;
  });
}

/** The rows of a table in the tab, with their cells joined by " | ". */
async function lines(panel: ListPanel, region: string): Promise<string[]> {
  const rows = panel.region(region).getByRole('row');
  await rows.nth(1).waitFor();
  const cells = await rows.evaluateAll((elements) =>
    elements.map((row) =>
      Array.from(row.children, (cell) => (cell as HTMLElement).innerText.replaceAll(/\s+/g, ' ')),
    ),
  );
  return cells.map((line) => line.join(' | '));
}

/** Also opens the hidden folds, which appear when the query changes or the figures arrive. */
async function unfold(panel: ListPanel): Promise<void> {
  await says(panel, /Guide: Make a list cheaper/);
  await panel.frame.locator('.explain-fold').evaluateAll((folds) => {
    for (const fold of folds) fold.setAttribute('open', '');
  });
}

const opened = async (code: Workbench): Promise<ListPanel> => {
  const panel = await ListPanel.open(code);
  await panel.tab('Explain').click();
  await unfold(panel);
  return panel;
};

/** Also resets the feature gates, which an earlier test may have set. */
async function useKubernetesVersion(
  code: Workbench,
  panel: ListPanel,
  version: string,
): Promise<void> {
  code.server.changeSettings({
    'etcdList.kubernetesVersion': version,
    'etcdList.featureGates': undefined,
  });
  await says(panel, new RegExp(`Steps of Kubernetes ${version.replace('.', '\\.')} `));
  await clearNotifications(code);
}

const options = { name: 'the Explain tab', newWindow: false } as const;
describeVSCode([newestVSCode], options, (workbench) => {
  it('measures on request, and compares the estimate with a run', async () => {
    const code = workbench();
    const panel = await opened(code);
    await panel.connect('Demo cluster');
    await panel.ask({ labels: 'app=nginx', limit: '100' });
    await panel.button('Measure').click();
    const found = await says(panel, /500 of 20,000 keys were read for this estimate. That took /);
    // etcd has been checked by now.
    expect(found).not.toContain('(etcd was not checked; ');
    const cost = await lines(panel, 'Cost by way');
    expect(cost[2]).toMatch(
      /^The same from etcd \| etcd, pages \| [\d ]+\d+ to \d+ \| [\d,]+ [\d,]+ to/,
    );
    await code.screenshot('measured');
    await panel.run({ labels: 'app=nginx', limit: '100' });
    const held = await lines(panel, 'Estimate and actual cost');
    expect(held.map((line) => line.split(' | ').at(-1))).toEqual([
      'Result',
      ...[
        'as estimated',
        'as estimated',
        'as estimated',
        'as estimated',
        'as estimated',
        'as estimated',
      ],
    ]);
    expect(held[1]).toMatch(/^Requests \| \d+ to \d+ \| 7 /);
    expect(held[2]).toMatch(/^Keys \| [\d,]+ to [\d,]+ \| 12,700 /);
    // The table may be drawn again meanwhile.
    await retry('the table in view', async (brief) => {
      await panel.region('Estimate and actual cost').scrollIntoViewIfNeeded(brief);
      return true;
    });
    await code.screenshot('held');
  });

  it('explains the keys that the run read, and then what an API server would do', async () => {
    const code = workbench();
    const panel = await opened(code);
    // Otherwise the old connection would pass for the new one.
    await code.disconnect();
    await panel.connect('Demo cluster');
    await panel.run({ labels: 'app=nginx', limit: '200' });
    await says(panel, /Filled in from this run/);
    await unfold(panel);
    await says(
      panel,
      /^Cheaper .* Why it costs this much Only 1 % of the 19,901 Pods checked match app=nginx, .* up to the cap of 10,000 keys.* Your API server .* before 1\.31, it would read /,
    );
    await says(
      panel,
      /scan about [\d,]+ Pods in its watch cache\..* Based on this run: 20,000 keys of /,
    );
    await says(panel, / 1 more than this run checked\./);
  });

  it('updates when the version or feature gate settings change', async () => {
    const code = workbench();
    const panel = await opened(code);
    await panel.ask({ labels: 'app=nginx', limit: '100' });
    await useKubernetesVersion(code, panel, '1.33');
    expect(await explanationText(panel)).toMatch(
      / 0 keys assuming default settings Your API server 1\.33 .* Kubernetes 1\.33 \(from setting /,
    );
    code.server.changeSettings({ 'etcdList.featureGates': { ConsistentListFromCache: false } });
    await says(panel, /Your API server 1\.33 does not use its cache /);
    await code.screenshot('1.33 without consistent reads from the cache');
    code.server.changeSettings({ 'etcdList.kubernetesVersion': '1.37' });
    const newest = await says(panel, /Steps of Kubernetes 1\.37 /);
    expect(newest).toMatch(/Note: etcdList\.featureGates: ConsistentListFromCache is ignored: /);
    await code.screenshot('a gate that is gone');
    expect(code.panelErrors).toEqual([]);
  });
});
