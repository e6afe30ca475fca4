/** Confirming, filling, showing and stopping a watch cache. */
import { expect, it } from 'vitest';
import { describeVSCode, newestVSCode } from './support/describeVSCode';
import { ListPanel } from './support/panel';
import { dialog } from './support/parts';

const settings = { 'etcdList.demoPods': 2000 };
const options = { name: 'the watch cache', settings, newWindow: false } as const;

describeVSCode([newestVSCode], options, (workbench) => {
  it('is filled after a confirmation with its size, and stopped with its button', async () => {
    const code = workbench();
    const panel = await ListPanel.open(code);
    await panel.connect('Demo cluster');
    await panel.more();
    await panel.choose('Serve from', 'watch cache');
    await panel.ask({ labels: '', limit: '10' });
    await panel.button('Run').click();
    const question = dialog(code).getByText(/^A watch cache of pods reads all 2,000 objects, /);
    await question.waitFor();
    expect(await question.innerText()).toMatch(
      /, about [\d.]+ MiB of at most 256 MiB, and keeps watching them until you stop it\.$/,
    );
    await code.screenshot('question');
    await panel.untilEnded(() =>
      dialog(code).getByRole('button', { name: 'Fill the watch cache', exact: true }).click(),
    );
    const caches = panel.region('Watch caches');
    const line = caches.getByText(
      /^This extension's local watch cache of pods · ready · 2,000 objects · /,
    );
    await line.waitFor();
    expect(await line.innerText()).toMatch(/ objects · [\d.]+ MiB of at most 256 MiB$/);
    expect(await line.getAttribute('title')).toMatch(/^At revision \d+, with \d+ snapshots? in /);
    await panel.totalsSay(/^10 Pods from 0 keys /);
    await panel.totals.getByText(/ in local cache$/).waitFor();
    await code.screenshot('ready');

    await panel.more();
    await panel.choose('Serve from', 'etcd');
    await panel.run();
    const totals = await panel.totalsText();
    expect(totals).toMatch(/^10 Pods from 10 keys .* Evaluated 10 objects/);
    expect(totals).not.toContain('watch cache');
    await panel.button('Stop local cache of pods').click();
    await caches.waitFor({ state: 'hidden' });
    expect(code.panelErrors).toEqual([]);
  });
});
