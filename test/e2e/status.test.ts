/**
 * The status bar item with an etcd that has RangeStream, one that does not, and one that goes down.
 */
import { afterAll, describe, expect, it } from 'vitest';
import { etcdMissing } from '#test/etcd/etcdServer';
import { sharedEtcd } from '#test/etcd/sharedEtcd';
import type { SharedEtcd } from '#test/etcd/sharedEtcd';
import { startFaultProxy } from '#test/network/faultProxy';
import type { FaultProxy } from '#test/network/faultProxy';
import { describeVSCode, newestVSCode } from './support/describeVSCode';
import { pictures, treeRow } from './support/explorer';
import { ListPanel } from './support/panel';
import { connectByPalette, statusMenu, statusTooltip } from './support/parts';
import { pods } from './support/pods';
import { until } from './support/waiting';

interface Servers {
  readonly old: SharedEtcd;
  readonly new: SharedEtcd;
  readonly proxy: FaultProxy;
}

/** Enough that an unlimited list asks for confirmation. */
const podCount = 600;

async function start(): Promise<Servers> {
  const [old, newest] = [sharedEtcd('3.4'), sharedEtcd('3.7')];
  for (const { writer, root } of [old, newest]) await writer.bulkLoad(pods(podCount, root));
  return { old, new: newest, proxy: await startFaultProxy(newest.endpoint) };
}

describe.skipIf(etcdMissing('3.4') || etcdMissing('3.7'))('on real etcds', () => {
  let servers: Servers | undefined;
  const running = (): Servers => {
    if (!servers) throw new Error('the etcds do not run yet');
    return servers;
  };
  const prepare = async () => {
    servers = await start();
    const connections = [
      { name: 'new', endpoints: [servers.proxy.endpoint], root: servers.new.root },
      { name: 'old', endpoints: [servers.old.endpoint], root: servers.old.root },
    ];
    return { settings: { 'etcdList.connections': connections } };
  };
  afterAll(async () => {
    await servers?.proxy.close();
    servers?.old.close();
    servers?.new.close();
  });

  const options = { name: 'the status bar item', newWindow: false, prepare } as const;
  describeVSCode([newestVSCode], options, (workbench) => {
    it('starts disconnected, with a menu that needs no connection', async () => {
      const code = workbench();
      await ListPanel.open(code);
      await code.statusBarItem(/^etcd LIST: choose a cluster$/).waitFor();
      expect(await statusTooltip(code, /^etcd LIST: choose a cluster$/, /Connect to a/)).toEqual([
        'Connect to a kubeconfig context, an etcd, a snapshot or the demo cluster.',
        'Connect… · List resources · Show log',
      ]);
      await code.statusBarItem(/^etcd LIST: choose a cluster$/).click();
      await code.quickRows.first().waitFor();
      await code.screenshot('menu not connected');
      await until('the menu', async () => {
        const entries = await code.quickRows.locator('.label-name:visible').allInnerTexts();
        expect(entries.map((entry) => entry.trim())).toEqual([
          'Connect…',
          'List resources',
          'Turn RangeStream off',
          'Changes only how this extension reads from etcd, not your cluster',
          'Show log',
        ]);
        return true;
      });
      await code.page.keyboard.press('Escape');
    });

    it('shows "connecting" until etcd answers, then its RangeStream support', async () => {
      const code = workbench();
      const { proxy } = running();
      proxy.stall();
      await connectByPalette(code, /^new/);
      await code.statusBarItem(/new · connecting$/).waitFor();
      await code.screenshot('connecting');
      await proxy.heal();
      await code.statusBarItem(/^etcd new · RangeStream ✓$/).waitFor();
      await code.statusBarItem(/^etcd new: RangeStream is supported$/).waitFor();
      await code.screenshot('supported');
    });

    it('names endpoint, version and last probe in its tooltip', async () => {
      const code = workbench();
      const { proxy } = running();
      const lines = await statusTooltip(code, /^etcd new ·/, /RangeStream is supported/);
      await code.screenshot('tooltip');
      expect(lines).toEqual([
        `new, root ${running().new.root}`,
        expect.stringMatching(new RegExp(String.raw`^${proxy.endpoint}: etcd 3\.7\.\d+$`)),
        'RangeStream is supported.',
        expect.stringMatching(/^Unless a list has both a limit and a selector, RangeStream/),
        expect.stringMatching(/^Last checked at \d\d:\d\d, when you connected\.$/),
        'List resources · Refresh · Switch connection…',
      ]);
    });

    it('says “checking” while a refresh runs', async () => {
      const code = workbench();
      const { proxy } = running();
      proxy.stall();
      await code.palette('etcd LIST: Refresh connection status');
      await code.statusBarItem(/etcd new · checking$/).waitFor();
      await code.screenshot('probing');
      await proxy.heal();
      await code.statusBarItem(/^etcd new · RangeStream ✓$/).waitFor();
    });

    it('shows “unreachable” in status bar, tree and panel as soon as etcd is down', async () => {
      const code = workbench();
      const { proxy } = running();
      await code.palette('View: Show LIST Explorer');
      await treeRow(code, /^new/).filter({ hasText: 'etcd 3.7.' }).waitFor();
      await proxy.refuse();
      proxy.cut();
      await code
        .statusBarItem(/etcd new · unreachable$/)
        .locator('.codicon-warning')
        .waitFor();
      const row = treeRow(code, /^new/).filter({ hasText: 'unreachable' });
      await row.locator('.codicon-warning').waitFor();
      await (await ListPanel.find(code)).connection.getByText('unreachable').waitFor();
      await pictures(code, 'unreachable');
      expect(await statusTooltip(code, /· unreachable$/, /ECONNREFUSED/)).toEqual([
        `new, root ${running().new.root}`,
        expect.stringContaining(`etcd at ${proxy.endpoint} cannot be reached`),
        // The tree opens by itself, so one of its reads may notice the cut first.
        expect.stringMatching(
          /^Unreachable since \d\d:\d\d: (the connection closed|a request got no answer)/,
        ),
        'List resources · Refresh · Switch connection…',
      ]);
      await code.screenshot('unreachable');
    });

    it('no longer shows “unreachable” while rows arrive', async () => {
      const code = workbench();
      const { proxy } = running();
      const panel = await ListPanel.find(code);
      await panel.ask({ limit: '1' });
      await proxy.heal();
      await panel.run();
      await code.statusBarItem(/^etcd new · RangeStream ✓$/).waitFor();
      await proxy.refuse();
      proxy.cut();
      await code.statusBarItem(/· unreachable$/).waitFor();
      await proxy.heal();
      // Slow enough that the 600 pages never end.
      proxy.slow(1000);
      await panel.button('Fetch all pages').click();
      // The first row is from the run before.
      await panel.footerSays(/^(?!1 )\d+ rows · loading/);
      expect(await code.page.locator('.statusbar').innerText()).not.toContain('unreachable');
      expect(await panel.connection.innerText()).toBe('new');
      // VS Code delays the refresh of a tree.
      await treeRow(code, /^new/).filter({ hasText: 'etcd 3.7.' }).waitFor();
      expect(await panel.footer.innerText()).toMatch(/^\d+ rows · loading/);
      await panel.untilEnded(() => panel.button('Stop').click());
      await proxy.heal();
    });

    it('shows the version and RangeStream support of an etcd that took over the address', async () => {
      const code = workbench();
      const { proxy, old } = running();
      const panel = await ListPanel.find(code);
      await panel.run();
      proxy.pointAt(old.endpoint);
      proxy.cut();
      await code.statusBarItem(/^etcd new · RangeStream not in use$/).waitFor();
      await treeRow(code, /^new/).filter({ hasText: 'etcd 3.4.' }).waitFor();
      expect(await statusTooltip(code, /^etcd new ·/, /has changed its version/)).toContainEqual(
        expect.stringMatching(
          /^The etcd at \S+ has changed its version, .* \(version 3\.4\.\d+, was 3\.7\./,
        ),
      );
      await panel.footerSays(/earlier connection/);
      await expect.poll(() => panel.button('Next page').isDisabled()).toBe(true);
      await code.screenshot('another etcd');
    });

    it('shows that an etcd has no RangeStream, also after a list', async () => {
      const code = workbench();
      const panel = await ListPanel.find(code);
      await connectByPalette(code, /^old/);
      await code.statusBarItem(/^etcd old · RangeStream not in use$/).waitFor();
      await panel.connectedTo('old');
      expect(await statusTooltip(code, /^etcd old ·/, /one reply\./)).toContain(
        'RangeStream is not supported (it needs etcd 3.7): a list without a limit arrives as one reply.',
      );
      await panel.run({ limit: '' });
      const trips = await panel.roundTrips();
      expect(trips.map(([, operation, asked, keys]) => [operation, asked, keys])).toEqual([
        ['listStream (refused: this etcd has no RangeStream)', 'all', '0'],
        ['list', 'all', '600'],
      ]);
      await code.screenshot('fallback');
      expect(await statusTooltip(code, /^etcd old ·/, /by a list/)).toEqual([
        `old, root ${running().old.root}`,
        expect.stringMatching(/: etcd 3\.4\./),
        expect.stringMatching(/^RangeStream is not supported .* arrives as one reply\.$/),
        expect.stringMatching(/^Last checked at \d\d:\d\d, by a list\.$/),
        'List resources · Refresh · Switch connection…',
      ]);
    });

    it('refreshes from the link in its tooltip', async () => {
      const code = workbench();
      await statusTooltip(code, /^etcd old ·/, /Last checked/);
      await code.page.locator('.workbench-hover').getByText('Refresh', { exact: true }).click();
      expect(await statusTooltip(code, /^etcd old ·/, /when you refreshed/)).toContainEqual(
        expect.stringMatching(/^RangeStream is not supported/),
      );
    });

    it('opens the log', async () => {
      const code = workbench();
      await statusMenu(code, /^etcd old ·/, /Show log/);
      const output = code.page.locator('.part.panel');
      await output
        .getByRole('tab', { name: /^Output/ })
        .and(output.locator('.checked'))
        .waitFor();
      const { endpoint } = running().old;
      const lines = output.locator('.view-lines');
      const logLine = `Connected to "old" (${endpoint}: etcd 3.4.`;
      await lines.filter({ hasText: logLine.replaceAll(' ', '\u00a0') }).waitFor();
      await code.screenshot('log');
      await output.getByRole('button', { name: /^(Hide|Close) Panel/ }).click();
    });

    it('shows no connection after Disconnect', async () => {
      const code = workbench();
      await statusMenu(code, /^etcd old ·/, /Disconnect/);
      await code.statusBarItem(/^etcd LIST: choose a cluster$/).waitFor();
      const panel = await ListPanel.find(code);
      await panel.frame.getByRole('button', { name: 'Connection: not connected' }).waitFor();
      await code.screenshot('disconnected');
      expect(code.panelErrors).toEqual([]);
      expect(await code.notifications()).toEqual([]);
    });
  });
});
