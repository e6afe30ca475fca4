/**
 * In an untrusted folder the network stays off, offline features work, and granting trust needs no
 * restart.
 */
import { afterAll, describe, expect, it } from 'vitest';
import { etcdMissing } from '#test/etcd/etcdServer';
import { sharedEtcd } from '#test/etcd/sharedEtcd';
import type { SharedEtcd } from '#test/etcd/sharedEtcd';
import { startFaultProxy } from '#test/network/faultProxy';
import type { FaultProxy } from '#test/network/faultProxy';
import { describeVSCode, newestVSCode } from './support/describeVSCode';
import { ListPanel } from './support/panel';
import { clearNotifications, statusTooltip } from './support/parts';
import { pods } from './support/pods';
import { token, wellFormed } from './support/tokens';

const podToken = token({ rv: 42, start: 'web/pod-1\u0000' });

describe.skipIf(etcdMissing('3.7'))('with an etcd that must not be contacted', () => {
  let etcd: SharedEtcd | undefined;
  /** These count connections. `door` is in the user's settings, `trap` only in the folder's. */
  let door: FaultProxy | undefined;
  let trap: FaultProxy | undefined;
  const accepted = () => ({ door: door?.accepted, trap: trap?.accepted });

  const prepare = async () => {
    etcd = sharedEtcd('3.7');
    const { root } = etcd;
    await etcd.writer.bulkLoad(pods(250, root));
    door = await startFaultProxy(etcd.endpoint);
    trap = await startFaultProxy(etcd.endpoint);
    const connection = (name: string, { endpoint }: FaultProxy) => ({
      name,
      endpoints: [endpoint],
      root,
    });
    const real = connection('real', door);
    const folderSettings = { 'etcdList.connections': [real, connection('trap', trap)] };
    return {
      settings: { 'etcdList.connections': [real] },
      files: {
        '.vscode/settings.json': JSON.stringify(folderSettings),
        'list.yaml': `metadata:\n  continue: ${podToken}\n`,
        'pods.etcdlist': 'list pods --limit=3\n',
      },
    };
  };
  afterAll(async () => {
    await door?.close();
    await trap?.close();
    etcd?.close();
  });

  const suite = { name: 'an untrusted folder', trusted: false, prepare };
  describeVSCode([newestVSCode], suite, (workbench) => {
    it('says in the panel and the status bar that the network is off', async () => {
      const code = workbench();
      await code.statusBarItem(/Restricted Mode/).waitFor();
      const panel = await ListPanel.open(code);
      await panel.frame.getByText('Restricted Mode', { exact: true }).waitFor();
      await code.statusBarItem(/^etcd LIST: choose a cluster$/).waitFor();
      await code.screenshot('panel');
      expect(await panel.button('Run').isDisabled()).toBe(true);
      expect(await statusTooltip(code, /^etcd LIST: choose a cluster$/, /Restricted Mode/)).toEqual(
        [
          'Restricted Mode: use the demo cluster, or trust this workspace to connect to your own.',
          'Connect… · List resources · Show log',
        ],
      );
    });

    it('offers the demo cluster and Manage workspace trust, but no configured etcd', async () => {
      const panel = await ListPanel.find(workbench());
      await panel.connection.click();
      const offered = await panel.frame.getByRole('menu', { name: 'Connection' }).innerText();
      expect(offered).toContain('Demo cluster');
      expect(offered).toContain('Manage workspace trust');
      expect(offered).not.toMatch(/real|trap/);
      // A second click closes it.
      await panel.connection.click();
    });

    it('explains a continue token in a YAML file', async () => {
      const code = workbench();
      await code.openFile('list.yaml');
      const hover = await code.hoverOver(podToken.slice(0, 20), /web\/pod-1/);
      await code.screenshot('hover');
      expect(await hover.innerText()).toContain('revision 42');
      await hover.getByText('Inspect', { exact: true }).click();
      const panel = await ListPanel.find(code);
      await panel.frame.getByText(wellFormed).waitFor();
      await expect.poll(() => panel.field('Continue token').inputValue()).toBe(podToken);
      await code.screenshot('inspector');
    });

    it('explains a query, and asks for trust before running it', async () => {
      const code = workbench();
      await code.openFile('pods.etcdlist');
      const lenses = code.page.locator('.codelens-decoration a');
      await lenses.filter({ hasText: /^Run$/ }).click();
      await code.notification(/Trust this workspace to connect to/);
      await lenses.filter({ hasText: /^Explain$/ }).click();
      const { frame } = await ListPanel.find(code);
      await frame
        .getByRole('tabpanel', { name: 'Explain' })
        .getByText(/watch cache/)
        .first()
        .waitFor();
      await clearNotifications(code);
    });

    it('has connected to nothing so far', () => {
      expect(accepted()).toEqual({ door: 0, trap: 0 });
      expect(workbench().server.processes('/dist/demo/main.js')).toEqual([]);
    });

    it('lists the demo cluster without trust', async () => {
      const code = workbench();
      const panel = await ListPanel.open(code);
      await panel.tab('Results').click();
      await panel.connect('Demo cluster');
      await panel.run({ labels: '', limit: '7' });
      expect(await panel.footer.innerText()).toMatch(/^7 of 20,000 rows/);
      expect(accepted()).toEqual({ door: 0, trap: 0 });
    });

    it('connects and lists once the folder is trusted, without a restart', async () => {
      const code = workbench();
      const panel = await ListPanel.open(code);
      await panel.menu(/^Connection/, 'Manage workspace trust');
      const trust = code.page.getByRole('button', { name: 'Trust', exact: true });
      await trust.click();
      await code.statusBarItem(/Restricted Mode/).waitFor({ state: 'hidden' });
      await code.screenshot('trusted');
      // VS Code shows that page in a dialog, which takes the keys.
      await code.page
        .locator('.monaco-modal-editor-block')
        .getByRole('button', { name: /^Close/ })
        .click();
      await code.palette('etcd LIST: List resources');
      await panel.focused();
      expect(accepted()).toEqual({ door: 0, trap: 0 });
      await panel.connect('real');
      expect(door?.accepted).toBeGreaterThan(0);
      await panel.run({ limit: '100' });
      expect(await panel.totalsText()).toMatch(/^100 Pods from 100 keys .* Evaluated 100 /);
      expect(await panel.footer.innerText()).toMatch(/^100 of 250 rows/);
      await code.screenshot('listed');
      expect(trap?.accepted).toBe(0);
      expect(code.panelErrors).toEqual([]);
    });
  });
});
