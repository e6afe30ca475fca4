/** Recovery from a killed language server, a hidden panel and a window reload. */
import { expect, it } from 'vitest';
import { describeVSCode, newestVSCode } from './support/describeVSCode';
import { ListPanel } from './support/panel';
import { until } from './support/waiting';
import type { Workbench } from './support/workbench';

const files = { 'notes.txt': 'nothing to see\n' };
const languageServer = '/dist/server/main.js';
const demo = '/dist/demo/main.js';

const settings = { 'etcdList.demoPods': 2000 };

/** Each test has its own suite, which resets the window, or opens another if it was closed. */
function describeRecovery(name: string, test: (workbench: () => Workbench) => void): void {
  describeVSCode([newestVSCode], { name, files, settings, newWindow: false }, test);
}

async function listTenPods(code: Workbench): Promise<ListPanel> {
  const panel = await ListPanel.open(code);
  await panel.connect('Demo cluster');
  await panel.run({ labels: 'app=nginx', limit: '10' });
  await panel.totalsSay(/^10 Pods from /);
  return panel;
}

describeRecovery('killed server', (workbench) => {
  it('restarts a language server that is killed during a list, and keeps the rows', async () => {
    const code = workbench();
    const panel = await ListPanel.open(code);
    await panel.connect('Demo cluster');
    await panel.run({ labels: '', limit: '1' });
    await panel.button('Fetch all pages').click();
    await panel.footerSays(/^\d{2,} rows · loading/);
    const killed = await code.killServer(languageServer);
    await panel.footerSays(/^[\d,]+ rows before the error/);
    await panel.frame.getByText('The rows shown are still valid').first().waitFor();
    await panel.connectedTo('demo');
    await code.screenshot('server recovered');
    const now = code.server.processes(languageServer).map(({ pid }) => pid);
    expect(now).toHaveLength(1);
    expect(now).not.toContain(killed);
    await panel.run({ labels: 'app=nginx', limit: '10' });
    expect(await panel.totalsText()).toMatch(/^10 Pods from /);
  });
});

describeRecovery('hidden panel', (workbench) => {
  it('keeps the panel as it is while another editor hides it', async () => {
    const code = workbench();
    const panel = await listTenPods(code);
    await code.openFile('notes.txt');
    await code.palette('View: Close Editor');
    const again = await ListPanel.find(code);
    expect(await again.totalsText()).toBe(await panel.totalsText());
    expect(await again.field('labels').inputValue()).toBe('app=nginx');
    await again.row('Running').waitFor();
  });
});

describeRecovery('reloaded window', (workbench) => {
  it('restores the query and history after a reload, without connecting', async () => {
    const code = workbench();
    await listTenPods(code);
    await code.reload();
    // The active editor after a reload depends on when VS Code last saved its state. The activity
    // bar has a tab with the same name.
    const editors = code.page.locator('.tabs-container');
    await editors.getByRole('tab', { name: 'etcd LIST' }).click();
    const panel = await ListPanel.find(code);
    await until(
      'the restored query',
      async () => (await panel.field('labels').inputValue()) === 'app=nginx',
    );
    await panel.totals.getByText(/^Old figures: read at /).waitFor();
    await code.statusBarItem(/^etcd LIST: choose a cluster$/).waitFor();
    expect(code.server.processes(demo)).toEqual([]);
    await code.screenshot('after a reload');
    await panel.more();
    await panel.button('History').click();
    const past = panel.frame.getByRole('menuitem', { name: /pods -l app=nginx limit 10/ });
    await past.first().click();
    await panel.totalsSay(/^10 Pods from /);
    expect(await panel.footer.innerText()).toContain('from history');
  });
});

describeRecovery('closed window', (workbench) => {
  it('leaves no process behind when the window is closed', async () => {
    const code = workbench();
    const panel = await ListPanel.open(code);
    await panel.connect('Demo cluster');
    const programs = [languageServer, demo];
    const running = () => programs.map((program) => code.server.processes(program).length);
    expect(running()).toEqual([1, 1]);
    await code.page.goto('about:blank');
    await code.server.untilWindowEnded();
    expect(running()).toEqual([0, 0]);
  });
});
