/** Kubeconfig contexts and snapshots as connections. */
import { once } from 'node:events';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { dirname, join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { afterAll, expect, it } from 'vitest';
import { damagedShop } from '#test/backups/shopSnapshot';
import { describeVSCode, newestVSCode } from './support/describeVSCode';
import { expand, pictures, rowMenu, treeRow } from './support/explorer';
import { ListPanel } from './support/panel';
import { clearNotifications, dialog, panelMovedAside, statusTooltip } from './support/parts';
import { until } from './support/waiting';

const ARN = 'arn:aws:eks:eu-west-1:111122223333:cluster/shop';
const REPLIES: Readonly<Record<string, string>> = {
  '/version': JSON.stringify({ gitVersion: 'v1.37.0' }),
  '/apis': JSON.stringify({ kind: 'APIGroupList', groups: [] }),
  '/api/v1': JSON.stringify({
    kind: 'APIResourceList',
    groupVersion: 'v1',
    resources: [{ name: 'pods', kind: 'Pod', namespaced: true, verbs: ['list'] }],
  }),
  '/metrics': [
    'apiserver_resource_objects{group="",resource="pods"} 1200',
    'apiserver_resource_size_estimate_bytes{group="",resource="pods"} 6000000',
    '',
  ].join('\n'),
  '/api/v1/pods': JSON.stringify({
    kind: 'PodList',
    apiVersion: 'v1',
    metadata: { resourceVersion: '7' },
    items: [{ metadata: { name: 'checkout-1', namespace: 'web', resourceVersion: '5' } }],
  }),
};

const requests: string[] = [];
const apiServer = createServer(({ url = '' }, response) => {
  requests.push(url);
  const reply = REPLIES[url.replace(/\?.*/, '')];
  response.writeHead(reply === undefined ? 404 : 200).end(reply);
});
const podLists = (): number => requests.filter((url) => url.startsWith('/api/v1/pods')).length;

async function prepare() {
  await once(apiServer.listen(0, '127.0.0.1'), 'listening');
  const saved = readFileSync(join(import.meta.dirname, '../compat/samples/snapshot.db.gz'));
  const files = {
    'backup.db': gunzipSync(saved),
    'nightly.db.gz': saved,
    'default.etcd/member/snap/db': gunzipSync(saved),
    'torn.db': damagedShop(),
    'shop.etcdlist': `kubectl get pods -A --context ${ARN}\n`,
  };
  return { files, settings: { 'etcdList.demoPods': 200 } };
}

describeVSCode([newestVSCode], { name: 'sources', prepare, newWindow: false }, (workbench) => {
  const kubeconfig = (): string => join(workbench().server.address.home, '.kube', 'config');
  const onContext = /^shop · RangeStream \?$/;
  const onSnapshot = /^backup\.db · snapshot$/;

  async function press(row: RegExp, button: string): Promise<void> {
    await treeRow(workbench(), row).hover();
    await treeRow(workbench(), row).getByRole('button', { name: button, exact: true }).click();
  }

  afterAll(() => {
    rmSync(kubeconfig(), { force: true });
    apiServer.close().closeAllConnections();
  });

  it('shows the contexts of a new kubeconfig, and sends them nothing', async () => {
    const code = workbench();
    await code.palette('View: Show LIST Explorer');
    const server = `http://127.0.0.1:${(apiServer.address() as AddressInfo).port}`;
    const contexts = [ARN, 'kind-dev'].map((name) => ({ name, context: { cluster: 'c' } }));
    mkdirSync(dirname(kubeconfig()), { recursive: true });
    writeFileSync(
      kubeconfig(),
      JSON.stringify({ contexts, clusters: [{ name: 'c', cluster: { server } }] }),
    );
    await expand(code, /^shop EKS · eu-west-1/);
    await treeRow(code, /^Connect/).waitFor();
    await code.screenshot('contexts');
    expect(requests).toEqual([]);
  });

  it('connects to a clicked context, opens no overview, and lists its Pods in the panel', async () => {
    const code = workbench();
    await treeRow(code, /^shop EKS/)
      .getByText('shop', { exact: true })
      .click();
    await treeRow(code, /^pods ~1,200 · ~6\.0 MB/).click();
    await (await ListPanel.find(code)).frame.getByText('checkout-1').waitFor();
    expect(await code.page.getByRole('tab', { name: /^Overview/ }).count()).toBe(0);
    const tooltip = await statusTooltip(code, onContext, /Last checked at/);
    expect(tooltip[0]).toBe(`shop (kubeconfig context), ${ARN}, Kubernetes v1.37.0`);
    await pictures(code, 'context');
  });

  it('offers to open a packed snapshot and a data directory', async () => {
    const code = workbench();
    await code.palette('View: Show Explorer');
    for (const name of ['nightly.db.gz', 'default.etcd']) {
      await code.page
        .getByRole('treeitem')
        .getByText(name, { exact: true })
        .click({ button: 'right' });
      const item = code.page.getByRole('menuitem', { name: 'Open etcd snapshot' });
      await item.hover();
      await code.page.keyboard.press('Escape');
      await item.waitFor({ state: 'hidden' });
    }
    expect(code.panelErrors).toEqual([]);
  });

  it('opens a snapshot from the menu of its file', async () => {
    const code = workbench();
    await code.palette('View: Show Explorer');
    await treeRow(code, /^backup\.db/).click({ button: 'right' });
    // The menu ignores a click that comes right after it opens.
    await code.page.getByRole('menuitem', { name: 'Open etcd snapshot' }).hover();
    await code.page.keyboard.press('Enter');
    await code.statusBarItem(onSnapshot).waitFor();
    await treeRow(code, /^configmaps \d/).waitFor();
    await code.screenshot('snapshot');
  });

  it('stays on the snapshot when a context is expanded, and switches to run a list', async () => {
    const code = workbench();
    const before = podLists();
    await expand(code, /^kind-dev/);
    await treeRow(code, /^Connect/).waitFor();
    await code.statusBarItem(onSnapshot).waitFor();
    expect(podLists()).toBe(before);
    await press(/^pods\b.*\sshop · /s, 'Run again');
    await code.statusBarItem(onContext).waitFor();
    await until('the list of Run again', () => podLists() > before);
    await code.disconnect();
    const afterRunAgain = requests.length;
    await code.openFile('shop.etcdlist');
    await code.palette('etcd LIST: Run query');
    await code.statusBarItem(onContext).waitFor();
    // A sample of the Pods may come before the query's own list.
    await until('the list on the context', () =>
      requests.includes('/api/v1/pods?limit=500', afterRunAgain),
    );
    await panelMovedAside(code, 'shop.etcdlist');
  });

  it('offers to read what is left of a damaged file, and warns above its rows', async () => {
    const code = workbench();
    await code.palette('View: Show Explorer');
    await treeRow(code, /^torn\.db/).click({ button: 'right' });
    await code.page.getByRole('menuitem', { name: 'Open etcd snapshot' }).hover();
    await code.page.keyboard.press('Enter');
    await dialog(code).getByRole('button', { name: 'Read what is left' }).waitFor();
    expect(await dialog(code).innerText()).not.toContain('…');
    await code.screenshot('damaged-offer');
    await dialog(code).getByRole('button', { name: 'Read what is left' }).press('Enter');
    await treeRow(code, /^replicasets/).waitFor();
    const panel = await ListPanel.open(code);
    await panel.run({ resource: 'serviceaccounts' });
    const banner = panel.frame.getByRole('region', { name: 'Damaged snapshot' });
    expect(await banner.innerText()).toMatch(/Lost revisions: \d+ to \d+/);
    await code.screenshot('damaged');
    await clearNotifications(code);
    await statusTooltip(code, /torn\.db · damaged snapshot/, /newest write is from 2026-12-30/);
  });

  it('removes the row of the snapshot', async () => {
    const code = workbench();
    await code.palette('LIST Explorer: Focus on Connections View');
    await rowMenu(code, /^backup\.db/, 'Remove connection', dialog(code));
    await dialog(code).getByRole('button', { name: 'Remove' }).click();
    await treeRow(code, /^backup\.db/).waitFor({ state: 'hidden' });
    await code.disconnect();
    expect(code.panelErrors).toEqual([]);
  });
});
