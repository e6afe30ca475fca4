/** Errors and log lines: the command, its menus, a paste and the hover, all without a connection. */
import { expect, it } from 'vitest';
import { describeVSCode, newestVSCode } from './support/describeVSCode';
import { openWalkthrough, pictures } from './support/explorer';
import { focusSettled } from './support/focus';
import { ListPanel } from './support/panel';
import { goodToken } from './support/tokens';
import { retry, until } from './support/waiting';
import type { Workbench } from './support/workbench';

const COMMAND = 'Explain error or log line';
const files = {
  'operator.log': [
    'etcdserver: mvcc: database space exceeded',
    'I0304 08:00:01.000000 1 round_trippers.go:553] GET https://10.0.0.1/api/v1/configmaps?limit=20 200 OK in 9 milliseconds',
    'the kettle is cold',
  ].join('\n'),
};

async function explained(code: Workbench, text: RegExp): Promise<ListPanel> {
  const panel = await ListPanel.find(code);
  await panel.region('Explained errors').getByText(text).first().waitFor();
  return panel;
}

async function chooseInMenu(code: Workbench): Promise<void> {
  const item = code.page.getByRole('menuitem', { name: COMMAND });
  await item.hover();
  await code.page.keyboard.press('Enter');
}

const options = { name: 'explaining errors', files, settings: { 'etcdList.demoPods': 200 } };
describeVSCode([newestVSCode], options, (workbench) => {
  it('explains the example of the walkthrough', async () => {
    const code = workbench();
    await openWalkthrough(code, 'Diagnose a cluster');
    const step = code.page.locator('.getting-started-step', { hasText: 'Explain an error' });
    await step.click();
    await pictures(code, 'walkthrough');
    await step.getByRole('button', { name: 'Try an example' }).click();
    await explained(code, /etcd is full/);
    await code.palette('View: Close All Editors');
  });

  it('asks for a paste without an editor, and opens a token in the inspector', async () => {
    const code = workbench();
    await code.palette(`etcd LIST: ${COMMAND}`);
    await code.quickInput.getByText('Paste an error').waitFor();
    await code.answer(goodToken);
    const panel = await ListPanel.find(code);
    const inspector = panel.frame.getByRole('tabpanel', { name: 'Continue token' });
    const revision = inspector.getByRole('group', { name: 'Token fields' }).locator('input').nth(1);
    await expect.poll(() => revision.inputValue()).toBe('84213');
  });

  it('explains an error that is pasted into a field, and says if it knows none', async () => {
    const code = workbench();
    const panel = await ListPanel.find(code);
    const paste = async (text: string): Promise<void> => {
      await code.page.evaluate((copied) => navigator.clipboard.writeText(copied), text);
      await panel.field('labels').click();
      await code.page.keyboard.press('Control+V');
    };
    await paste('etcdserver: no leader');
    await explained(code, /leader/);
    await paste('the kettle is cold');
    await panel.frame.locator('.banner').getByText('Found no known error').waitFor();
    expect(await panel.field('labels').inputValue()).toBe('');
    await code.palette('View: Close All Editors');
  });

  it("explains the line at the cursor from the editor's menu, and a request in a line", async () => {
    const code = workbench();
    await code.openFile('operator.log');
    const line = (text: string) => code.page.locator('.view-line', { hasText: text });
    const position = { x: 20, y: 5 };
    await line('exceeded').click({ button: 'right', position });
    await chooseInMenu(code);
    const panel = await explained(code, /etcd is full/);
    await pictures(code, 'error in the panel');
    await line('round_trippers').click({ position });
    await code.palette(`etcd LIST: ${COMMAND}`);
    await panel.frame.getByRole('tabpanel', { name: 'Explain' }).waitFor();
    expect(await panel.field('resource').inputValue()).toBe('configmaps');
    await explained(code, /A list of ConfigMaps in all namespaces took 9/);
    expect(
      await panel
        .region('Explained errors')
        .getByText(/etcd is full/)
        .count(),
    ).toBe(0);
    await code.palette('View: Close All Editors');
  });

  it('gives the causes of a 429 beside a path, and offers no cheaper list meanwhile', async () => {
    const code = workbench();
    await code.palette(`etcd LIST: ${COMMAND}`);
    await code.quickInput.getByText('Paste an error').waitFor();
    await code.answer('heron "GET /api/v1/services HTTP/1.1" 429 9');
    const panel = await explained(code, /Flow control rejects requests/);
    await panel.frame.locator('.explain-verdict .plan-note').first().waitFor();
    await pictures(code, 'status beside a path');
    expect(await panel.region('Cheaper ways').count()).toBe(0);
    await panel.frame.getByRole('button', { name: 'Dismiss' }).click();
    await panel.region('Cheaper ways').waitFor();
    await code.palette('View: Close All Editors');
  });

  it('asks for a paste if the line at the cursor has no answer', async () => {
    const code = workbench();
    await code.openFile('operator.log');
    await code.page
      .locator('.view-line', { hasText: 'kettle' })
      .click({ position: { x: 20, y: 5 } });
    await code.palette(`etcd LIST: ${COMMAND}`);
    await code.quickInput.getByText('Paste an error').waitFor();
    await code.answer('charge failed: context deadline exceeded');
    await explained(code, /own time ran out/);
    await pictures(code, 'pasted beside a line without an answer');
    await code.palette('View: Close All Editors');
  });

  it("explains the terminal's selection, and keeps the clipboard", async () => {
    const code = workbench();
    await code.palette('Terminal: Create New Terminal');
    await until('a prompt', async () => /[$#]$/m.test(await code.terminalText()));
    await code.page.locator('.terminal-wrapper.active:focus-within').waitFor();
    await code.page.keyboard.type('echo etcdserver: mvcc: database space exceeded\n');
    await until('the output', async () => /^etcdserver/m.test(await code.terminalText()));
    await code.page.evaluate(() => navigator.clipboard.writeText('kept'));
    await code.palette('Terminal: Select All');
    await code.page.locator('.terminal-wrapper.active .xterm-screen').click({ button: 'right' });
    await chooseInMenu(code);
    await explained(code, /etcd is full/);
    expect(await code.page.evaluate(() => navigator.clipboard.readText())).toBe('kept');
    await code.palette('Terminal: Kill All Terminals');
    // Its end moves the focus, which would close the next quick pick.
    await code.page.locator('.part.panel').waitFor({ state: 'hidden' });
    await focusSettled(code.page);
  });

  it('opens the usage page from the advice in the panel and in the hover', async () => {
    const code = workbench();
    const panel = await ListPanel.find(code);
    await panel.button('etcd-list usage').click();
    await code.choose(/Demo cluster/);
    const usageTab = code.page.locator('.tab', { hasText: /usage|fills/i });
    await usageTab.waitFor();
    await code.palette('View: Close All Editors');
    await code.openFile('operator.log');
    await retry('the link in the hover', async (brief) => {
      const hover = await code.hoverOver('exceeded', /etcd is full/);
      await code.screenshot('hover');
      await hover.getByText('etcd-list usage').click(brief);
      return true;
    });
    await usageTab.waitFor();
    expect(code.panelErrors).toEqual([]);
  });
});
