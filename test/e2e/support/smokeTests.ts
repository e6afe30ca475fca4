/** The smoke test, for code-server and the desktop. It needs only Node.js and VS Code. */
import { expect, it } from 'vitest';
import { focusSettled } from './focus';
import { ListPanel } from './panel';
import { applyFix, clearNotifications, connectByPalette } from './parts';
import { goodToken, tokenFiles } from './tokens';
import type { VSCodeWindow } from './vscodeWindow';
import { retry, until } from './waiting';

export interface Launcher {
  /** A window with `smokeFiles`, and the settings from `useTlsServers`. */
  readonly workbench: () => VSCodeWindow;
  /** Starts the window and the extension's processes again, with the same profile. */
  readonly restart: () => Promise<void>;
  readonly readClipboard: () => Promise<string>;
}

export const smokeFiles = {
  ...tokenFiles,
  'operator.yaml': [
    'apiVersion: apps/v1',
    'kind: Deployment',
    'metadata: { name: web }',
    'spec:',
    '  selector:',
    '    matchExpressions:',
    '      - { key: app, operator: in, values: [nginx] }',
    '  template:',
    '    metadata: { labels: { app: nginx } }',
    '',
  ].join('\n'),
  'fields.etcdlist': 'list pods --field-selector=status.ph',
  'pods.etcdlist': 'list pods -l app=nginx --limit=100\n',
};

/** Declares the tests. Each continues in the window that the previous one leaves. */
export function smokeTests({ workbench, restart, readClipboard }: Launcher): void {
  it('reports an invalid selector in a manifest, and fixes it', async () => {
    const code = workbench();
    await code.openFile('operator.yaml');
    await code.page.locator('.squiggly-error').first().waitFor();
    await applyFix(code, 'operator: in', 'Change to In');
    await code.page.locator('.view-line', { hasText: 'operator: In' }).waitFor();
    await code.page.locator('.squiggly-error').first().waitFor({ state: 'hidden' });
  });

  it('completes a selector', async () => {
    const code = workbench();
    await code.openFile('fields.etcdlist');
    await code.editor('fields.etcdlist').locator('.view-line').click();
    await code.page.keyboard.press('End');
    const row = code.page.locator('.suggest-widget .monaco-list-row', { hasText: 'status.phase' });
    await retry('status.phase among the suggestions', async (brief) => {
      await code.page.keyboard.press('Escape');
      await code.page.keyboard.press('Control+Space');
      await row.first().waitFor(brief);
      return true;
    });
    await code.page.keyboard.press('Escape');
  });

  it('explains a continue token on hover', async () => {
    const code = workbench();
    await code.openFile('list.yaml');
    const hover = await code.hoverOver(goodToken.slice(0, 30), /Inspect/);
    expect(await hover.innerText()).toMatch(/84,?213/);
  });

  it('runs a query file, once it is connected to the demo cluster', async () => {
    const code = workbench();
    await code.openFile('pods.etcdlist');
    await code.page.locator('.codelens-decoration a').filter({ hasText: /^Run$/ }).click();
    const offer = await code.notification(/Not connected to a cluster/);
    await offer.getByRole('button', { name: 'Connect…' }).click();
    await code.choose(/demo cluster/);
    const panel = await ListPanel.find(code);
    await panel.totalsSay(/^100 Pods from 12,700 keys .* Evaluated 9,901 /);
    await code.statusBarItem(/^etcd demo · RangeStream ✓$/).waitFor();
    await code.screenshot('list');
  });

  it('copies one row, and all rows after Select All', async () => {
    const code = workbench();
    const { grid, frame } = await ListPanel.find(code);
    const copiedRows = async () => (await readClipboard()).match(/^[a-z][\w-]*\t/gm)?.length;
    await grid.getByRole('gridcell').first().click();
    await code.page.keyboard.press('ControlOrMeta+c');
    await expect.poll(copiedRows).toBe(1);
    await code.page.keyboard.press('ControlOrMeta+a');
    // Lets VS Code's own Select All arrive, if it has heard the key.
    await focusSettled(code.page);
    await code.page.keyboard.press('ControlOrMeta+c');
    await expect.poll(copiedRows).toBe(100);
    expect(await frame.evaluate(() => String(getSelection()))).toBe('');
  });

  it('says that a server requires a client certificate', async () => {
    const code = workbench();
    await code.palette('etcd LIST: Diagnose connection', /^mutual/);
    const page = await code.panelFrame('Diagnosis: mutual');
    await page
      .getByText(/the server requires a client certificate/i)
      .first()
      .waitFor();
    expect(await page.locator('body').innerText()).not.toMatch(/Check the port|boringssl|openssl/i);
    await code.palette('View: Close Editor');
    await connectByPalette(code, /^mutual/);
    await code.notification(/requires a client certificate/);
    await clearNotifications(code);
  });

  it('connects to a server with a P-521 key, as etcd --auto-tls makes', async () => {
    const code = workbench();
    await connectByPalette(code, /^p521/);
    await code.statusBarItem(/^etcd p521 · RangeStream ✓$/).waitFor();
  });

  it('restores the panel at a second start, and draws the pages of a new list', async () => {
    const before = await ListPanel.open(workbench());
    // A narrow panel draws no bars.
    await workbench().palette('View: Close Editors in Other Groups');
    // The other connections have cleared the first run.
    await before.connect('Demo cluster');
    await before.run({ resource: 'pods', labels: 'app=nginx', limit: '100' });
    await restart();
    const panel = await ListPanel.find(workbench());
    await panel.totalsSay(/^100 Pods from \S+ keys · 7 requests/);
    await panel.connect('Demo cluster');
    await panel.run({ labels: 'app=nginx', limit: '10' });
    await panel.totalsSay(/^10 Pods from \S+ keys · 7 requests/);
    await panel.region('Page sizes').locator('rect[class]:visible').first().waitFor();
  });

  it('opens a terminal in which etcd-list prints its help', async () => {
    const code = workbench();
    await code.palette('etcd LIST: Open terminal');
    await until('the help to its end, and a prompt below it', async () =>
      /etcd is never written to\.\n.*\S/.test(await code.terminalText()),
    );
    await code.screenshot('terminal');
    expect(await code.terminalText()).toContain('Exit codes: 0 done');
    expect(await code.notifications()).toEqual([]);
    expect(code.errorsInOurFiles).toEqual([]);
  });
}
