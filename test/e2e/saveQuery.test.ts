/** New query files, and saving the panel's list as a query. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { describeVSCode, newestVSCode } from './support/describeVSCode';
import { ListPanel } from './support/panel';
import { editorShows, fileShows } from './support/parts';
import { until } from './support/waiting';
import { Workbench } from './support/workbench';

const files = { 'team.etcdlist': 'kubectl get nodes' };
const settings = { 'etcdList.demoPods': 2000, 'files.autoSave': 'off' };

const labels = 'app in (nginx, redis),!canary';
const saved = `### pods -l ${labels}\n# Saved from the demo cluster. The query runs on whichever connection is open.\nlist pods -A -l '${labels}' --limit=7\n`;

const save = (panel: ListPanel): Promise<void> => panel.pressInMore('Save as query');

const runAtCursor = (code: Workbench): Promise<void> => code.palette('etcd LIST: Run query');

/** The query, the figures without the time, and the names. */
async function listed(panel: ListPanel): Promise<unknown> {
  const names = panel.grid.locator('[role=gridcell][data-column=name]');
  await until('the rows', async () => (await names.count()) === 7);
  const sentence = await panel.planText();
  return [
    await panel.askedText(),
    sentence.split(' · ', 3),
    (await names.allTextContents()).sort(),
  ];
}

describeVSCode([newestVSCode], { name: 'saved queries', files, settings }, (workbench) => {
  const onDisk = (): string => readFileSync(join(workbench().folder.path, 'team.etcdlist'), 'utf8');

  it('appends the list to a file, where it runs and gives the same list', async () => {
    const code = workbench();
    const panel = await ListPanel.open(code);
    await panel.connect('Demo cluster');
    await panel.run({ labels, limit: '7' });
    const first = await listed(panel);
    await save(panel);
    await code.choose('team.etcdlist');
    await until('the saved file', () => onDisk() === `kubectl get nodes\n\n${saved}`);
    await fileShows(code, 'team.etcdlist', '--limit=7');
    await code.screenshot('saved');
    expect(await code.page.locator('.tab[data-resource-name="team.etcdlist"]').count()).toBe(1);
    await panel.untilEnded(() => runAtCursor(code));
    expect(await listed(panel)).toEqual(first);
  });

  it("keeps a file's unsaved edits, and does not save them", async () => {
    const code = workbench();
    const before = onDisk();
    await code.page.locator('.view-line', { hasText: 'nodes' }).click();
    await code.page.keyboard.press('Control+End');
    await code.page.keyboard.insertText('# not saved yet');
    await editorShows(code, '# not saved yet');
    await save(await ListPanel.find(code));
    await code.choose('team.etcdlist');
    await fileShows(code, 'team.etcdlist', '# not saved yet\n\n### pods');
    await code.page.locator('.tab.dirty[data-resource-name="team.etcdlist"]').waitFor();
    expect(onDisk()).toBe(before);
    await code.palette('File: Revert File');
    expect(code.panelErrors).toEqual([]);
  });

  it('saves a list and starts a file from the Queries view, with no folder open', async () => {
    const { server, folder, page } = workbench();
    const url = new URL('/?ew=true', folder.url).href;
    const code = await Workbench.open(server, { ...folder, url }, page);
    const panel = await ListPanel.open(code);
    await panel.connect('Demo cluster');
    await panel.run({ labels, limit: '7' });
    await save(panel);
    await editorShows(code, '--limit=7');
    await panel.untilEnded(() => runAtCursor(code));
    await panel.totalsSay(/^7 Pods from /);

    await code.palette('LIST Explorer: Focus on Queries View');
    await page.locator('.welcome-view').getByRole('button', { name: 'New query file' }).click();
    await editorShows(code, '### The first 100 nginx Pods');
    await panel.untilEnded(() => runAtCursor(code));
    expect(await panel.askedText()).toBe('pods -l app=nginx limit 100 · demo');
    await code.screenshot('new file');

    await code.palette('etcd LIST: New query file');
    await until(
      'three untitled files',
      async () => (await page.locator('.tab.dirty').count()) === 3,
    );
    // No other suite may reuse this window.
    await code.close();
  });
});
