/** A new user who has only a kubeconfig for one namespace, on a real API server. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Locator } from 'playwright-core';
import { afterAll, describe, expect, it } from 'vitest';
import { etcdMissing } from '#test/etcd/etcdServer';
import { requireOrSkip } from '#test/requireOrSkip';
import { findKubernetes } from '../cluster/programs.mjs';
import { describeVSCode, newestVSCode } from './support/describeVSCode';
import { expand, pictures, rowMenu } from './support/explorer';
import { ListPanel } from './support/panel';
import { startTeamCluster, WARNING, type Team, type TeamCluster } from './support/teamCluster';
import { fill, until } from './support/waiting';
import type { Workbench } from './support/workbench';

const mayRead = ['pods', 'events'];
const apps = { api: 20, cart: 15, reports: 10, web: 15 };
// The panel's menu shows five contexts.
const TEAMS: readonly Team[] = [
  { name: 'empty', apps: {}, mayRead },
  { name: 'noisy', apps: {}, moreEvents: 1198, mayRead },
  { name: 'pods-only', apps, mayRead: ['pods'] },
  { name: 'shop', apps, mayRead },
  { name: 'three', apps: { api: 2, web: 1 }, mayRead: [...mayRead, 'configmaps'] },
];
const LINK = /^See what a selector costs: (\S+), limit (\d+)$/;

const missing =
  requireOrSkip('Kubernetes', findKubernetes(), 'see test/README.md') || etcdMissing('3.7');

/** With PICTURES=1, takes a screenshot in each theme, and one of an editor half as wide. */
async function screens(code: Workbench, name: string): Promise<void> {
  if (process.env['PICTURES'] !== '1') return;
  await pictures(code, name);
  await code.theme('light');
  const size = code.page.viewportSize()!;
  await code.page.setViewportSize({ ...size, width: 820 });
  const { frame } = await ListPanel.find(code);
  await frame.waitForFunction(() => innerWidth < 640);
  await code.screenshot(`${name} at half width`);
  await code.page.setViewportSize(size);
}

/** Fails if the user would have to scroll first, which Playwright does by itself. */
async function clickInView(target: Locator): Promise<void> {
  const isInView = await target.evaluate((element) => {
    const { x, y, width, height } = element.getBoundingClientRect();
    const root = element.getRootNode();
    // The toolkit's buttons are inside their own elements.
    const outer = root instanceof ShadowRoot ? root.host : element;
    return outer.contains(document.elementFromPoint(x + width / 2, y + height / 2));
  });
  expect(isInView, `${String(target)} is in view`).toBe(true);
  await target.click();
}

describe.skipIf(missing)('a user of one namespace', () => {
  const stops: (() => Promise<void> | void)[] = [];
  let cluster: TeamCluster;
  const prepare = async () => {
    cluster = await startTeamCluster(findKubernetes()!, TEAMS, stops);
    return {};
  };
  afterAll(async () => {
    for (const stop of stops) await stop();
  });

  /** Follows the link, and checks the bars and the rows against the list that it names. */
  async function seePagesDouble(panel: ListPanel, namespace: string): Promise<void> {
    const [, label = '', limit = ''] = LINK.exec(await panel.button(LINK).innerText())!;
    await panel.untilEnded(() => clickInView(panel.button(LINK)));
    const bars = panel.frame.locator('.chart-box .bar');
    await bars.nth(2).waitFor();
    const sizes = (await bars.locator('.size').allTextContents()).map(Number);
    expect(sizes).toEqual(sizes.map((_, page) => Number(limit) * 2 ** page));

    const pods = `/api/v1/namespaces/${namespace}/pods`;
    const matches = await cluster.names(`${pods}?labelSelector=${label}&limit=${limit}`);
    await panel.footerSays(new RegExp(`^${matches.length} rows?\\b`));
    await panel.row(matches[0]!).waitFor();
    // The last bar is the page with the last match.
    const lastKey = (await cluster.names(pods)).indexOf(matches.at(-1)!) + 1;
    expect(sizes).toHaveLength(Math.ceil(Math.log2(lastKey / Number(limit) + 1)));
    expect(await panel.button(LINK).count()).toBe(0);
  }

  const script = `kubectl get events --field-selector type=Warning
kubectl get events --sort-by=.lastTimestamp
`;
  const files = { 'events.etcdlist': script };
  const options = { name: 'own cluster', newProfile: true, prepare, files } as const;
  describeVSCode([newestVSCode], options, (workbench) => {
    /** Connects to a team's context, and opens the panel without a list. */
    async function startOn(context: string): Promise<ListPanel> {
      const code = workbench();
      const old = await ListPanel.find(code);
      await old.menu(/^Connection/, new RegExp(`^${context}`));
      await old.button(`Connection: ${context}`).waitFor();
      await old.ask({ resource: 'pods', namespace: context, labels: '', limit: '100' });
      await fill(old.field('fields'), '');
      await code.palette('View: Close All Editors');
      await until('the panel to close', () => old.frame.isDetached());
      return await ListPanel.open(code);
    }

    it('gets from F1 to at least three bars in five actions, and types only the command', async () => {
      const code = workbench();
      const folder = join(code.server.address.home, '.kube');
      mkdirSync(folder);
      const kubeconfig = { ...cluster.kubeconfig, 'current-context': 'shop' };
      writeFileSync(join(folder, 'config'), JSON.stringify(kubeconfig));

      // 1 and 2: F1, and the command.
      await code.palette('etcd LIST: List resources');
      const panel = await ListPanel.find(code);
      // 3: the first button.
      const connect = panel.button('Connect to shop').and(panel.button(/^Connect to /).first());
      await connect.waitFor();
      await screens(code, '1 first screen');
      await clickInView(connect);
      // 4: a list.
      await panel.button('List Warning Events').waitFor();
      await screens(code, '2 connected');
      await panel.untilEnded(() => clickInView(panel.button('List Pods')));
      await panel.footerSays(/^60 rows/);
      // 5: the link.
      await panel.button(LINK).waitFor();
      await screens(code, '3 pods');
      await seePagesDouble(panel, 'shop');
      await screens(code, '4 bars');
    });

    it('offers no link for 3 Pods', async () => {
      const panel = await startOn('three');
      await panel.follow('List Pods');
      await panel.footerSays(/^3 rows/);
      // The link waits for the pages, as the lane does.
      await panel.frame.locator('.yours .lane-keys', { hasText: /keys/ }).waitFor();
      await screens(workbench(), '5 three pods');
      expect(await panel.button(LINK).count()).toBe(0);
    });

    it('offers the Warning Events of a namespace without Pods', async () => {
      const panel = await startOn('empty');
      await panel.follow('List Pods');
      await panel.footerSays(/^No rows/);
      await screens(workbench(), '6 no pods');
      expect(await panel.button(LINK).count()).toBe(0);
      await panel.follow('List Warning Events');
      await panel.row(WARNING).waitFor();
      await panel.footerSays(/^1 row\b/);
      await screens(workbench(), '7 warning events');
    });

    it('says that the role may not list Events, and goes on to the Pods and their bars', async () => {
      const panel = await startOn('pods-only');
      await panel.button('List Warning Events').click();
      await panel.frame.locator('.failure', { hasText: /may not list|cannot list/ }).waitFor();
      await screens(workbench(), '8 events refused');
      await panel.follow('List Pods');
      await seePagesDouble(panel, 'pods-only');
      expect(workbench().panelErrors).toEqual([]);
    });

    const CONFIG_MAPS = '/api/v1/namespaces/three/configmaps';
    const tile = (i: number, light: string) => ({
      metadata: { name: `tile-${i}` },
      data: { light, table: 'x'.repeat(700_000 + i) },
    });

    it('searches large objects, finds the text, and watches it come and go', async () => {
      const code = workbench();
      for (let i = 10; i < 42; i++) {
        await cluster.api.send('POST', CONFIG_MAPS, {}, tile(i, i % 10 === 5 ? 'amber' : 'green'));
      }

      const panel = await startOn('three');
      await panel.ask({ resource: 'configmaps', contains: 'amber', limit: '2' });
      await panel.follow('Run');
      await panel.footerSays(/^2 rows/);
      await panel.totals.getByText(/it sent \d+ whole objects, and we kept 2\.\s*$/).waitFor();
      await screens(code, '10 search with a limit');
      await panel.follow('Next page');
      await panel.footerSays(/^3 rows · complete/);

      await panel.frame.getByRole('switch', { name: 'Watch' }).click();
      await panel.footerSays(/watching/);
      await cluster.api.send('PUT', `${CONFIG_MAPS}/tile-15`, {}, tile(15, 'red'));
      await panel.footerSays(/^2 rows/);
      await cluster.api.send('PUT', `${CONFIG_MAPS}/tile-40`, {}, tile(40, 'amber'));
      await panel.row('tile-40').waitFor();
      await panel.frame.getByRole('switch', { name: 'Watch' }).click();

      await panel.run({ resource: 'pods', contains: 'web', limit: '' });
      await panel.totals.getByText(/it sent 3 whole objects, and we kept 1\./).waitFor();
      await screens(code, '11 search');
      await panel.ask({ contains: '' });
    });

    it("opens a resource's report from its row in the side bar", async () => {
      const code = workbench();
      const title = 'What fills configmaps in three: three';
      await code.palette('LIST Explorer: Focus on Connections View');
      await expand(code, /^three/);
      const tab = code.page.getByRole('tab', { name: title });
      await rowMenu(code, /^configmaps/, 'Show what fills etcd', tab);
      const page = await code.panelFrame(title);
      await page.getByText(/has 32 objects in three, with 22.4 MB of JSON/).waitFor();
      await page.getByRole('row', { name: /^configmaps three\/tile-41/ }).waitFor();
      await pictures(code, '12 resource');

      await cluster.api.send('POST', CONFIG_MAPS, {}, tile(99, 'green'));
      await page.getByRole('button', { name: 'Refresh' }).click();
      await page.getByRole('row', { name: /^configmaps three\/tile-99/ }).press('Enter');
      await code.page.getByRole('tab', { name: /tile-99/ }).waitFor();

      await code.palette('View: Close All Editors');
      await ListPanel.open(code);
    });

    it('says what kubectl can do about a costly list of Events', async () => {
      const code = workbench();
      await startOn('noisy');
      await code.palette('View: Close All Editors');
      await code.openFile('events.etcdlist');
      await code.palette('etcd LIST: Run all queries in file');
      const lenses = code.page.locator('.codelens-decoration');
      await lenses.filter({ hasText: /1,200\srows/ }).waitFor();
      const explain = (rows: RegExp): Promise<void> =>
        lenses.filter({ hasText: rows }).getByText('Explain').click();

      await explain(/1,200\skeys.*\s1\srow/);
      const panel = await ListPanel.find(code);
      const cheaper = panel.region('Cheaper ways');
      await cheaper.getByText('Every list of Events here reads all 1,200.').waitFor();
      expect(await cheaper.getByRole('listitem').count()).toBe(0);
      const versionLink = panel.frame.getByText('Choose another version');
      expect([await versionLink.count(), await versionLink.isVisible()]).toEqual([1, false]);
      await screens(code, '9 nothing saves keys');

      await explain(/1,200\srows/);
      await cheaper.getByText('Use --chunk-size=500 instead of --sort-by').waitFor();
    });
  });
});
