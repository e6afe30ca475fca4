/** The API server metrics page, and the extension's own metrics. */
import { once } from 'node:events';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { dirname, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { busyLoads, scrapeText } from '#test/reports/sampleScrape';
import { accessibilityFaults } from './support/axe';
import { describeVSCode, newestVSCode } from './support/describeVSCode';
import { pictures } from './support/explorer';
import { ListPanel } from './support/panel';
import { pageSays } from './support/parts';
import type { Workbench } from './support/workbench';

const scrape = join(import.meta.dirname, '../cli/scrapes/1.33.txt');
const files = { 'old.prom': readFileSync(scrape) };
const settings = { 'etcdList.demoPods': 2000 };

const REPLIES: Readonly<Record<string, string>> = {
  '/metrics': scrapeText(busyLoads),
  '/version': JSON.stringify({ gitVersion: 'v1.34.3' }),
  '/apis': JSON.stringify({ kind: 'APIGroupList', groups: [] }),
  '/api/v1': JSON.stringify({
    kind: 'APIResourceList',
    groupVersion: 'v1',
    resources: [{ name: 'pods', kind: 'Pod', namespaced: true, verbs: ['list'] }],
  }),
  '/api/v1/pods': JSON.stringify({
    kind: 'PodList',
    apiVersion: 'v1',
    metadata: { resourceVersion: '7' },
    items: [{ metadata: { name: 'basket-1', namespace: 'web', resourceVersion: '5' } }],
  }),
};

/** Adds the context "busy" for one test. */
async function addContext(code: Workbench): Promise<void> {
  const apiServer = createServer(({ url = '' }, response) => {
    const reply = REPLIES[url.replace(/\?.*/, '')];
    response.writeHead(reply === undefined ? 404 : 200).end(reply);
  });
  await once(apiServer.listen(0, '127.0.0.1'), 'listening');
  const server = `http://127.0.0.1:${(apiServer.address() as AddressInfo).port}`;
  const kubeconfig = join(code.server.address.home, '.kube', 'config');
  const contexts = [{ name: 'busy', context: { cluster: 'c' } }];
  mkdirSync(dirname(kubeconfig), { recursive: true });
  writeFileSync(
    kubeconfig,
    JSON.stringify({ contexts, clusters: [{ name: 'c', cluster: { server } }] }),
  );
  onTestFinished(() => {
    rmSync(kubeconfig);
    apiServer.close().closeAllConnections();
  });
}

describeVSCode(
  [newestVSCode],
  { name: 'metrics', files, settings, newWindow: false },
  (workbench) => {
    it('opens the active scrape as a page whose rows open Explain', async () => {
      const code = workbench();
      await code.openFile('old.prom');
      await code.palette('etcd LIST: Analyze API server metrics…', /old\.prom/);
      const page = await code.panelFrame('API server metrics: old.prom');
      await page.getByText('old.prom (v1.33.1)').waitFor();
      await page.getByText('selector death spiral').first().waitFor();
      await pictures(code, 'page');
      expect(await accessibilityFaults(page)).toEqual([]);
      await page.getByRole('button', { name: 'Open as text' }).click();
      await pageSays(code, 'lists.txt', /spiral/);
      await page.getByRole('row', { name: /^events/ }).press('Enter');
      const panel = await ListPanel.find(code);
      await panel.tab('Explain').and(panel.frame.locator('[aria-selected=true]')).waitFor();
      expect(await panel.field('resource').inputValue()).toBe('events');
      await code.screenshot('beside Explain');
    });

    it("shows the extension's own metrics as a document", async () => {
      const code = workbench();
      const panel = await ListPanel.open(code);
      await panel.connect('Demo cluster');
      await panel.run({ resource: 'pods', labels: 'app=nginx', limit: '10' });
      await code.palette('etcd LIST: Analyze API server metrics…', /Extension metrics/);
      const line = 'resource="pods",';
      const own = await pageSays(code, 'metrics.txt', /^apiserver_storage_list_total\{/m);
      expect(own).toContain(line);
      await code.screenshot('own');
    });

    it('measures a context, and lists a row there', async () => {
      const code = workbench();
      await addContext(code);
      await code.palette('View: Close All Editors');
      await code.palette('etcd LIST: Analyze API server metrics…', /Kubeconfig context/, /^busy/);
      const page = await code.panelFrame('API server metrics: busy');
      await page.getByRole('button', { name: 'Measure 60 seconds' }).click();
      await page.getByText('Measuring the next 60 seconds on busy…').waitFor();
      await page.getByRole('button', { name: 'Cancel' }).click();
      await page.getByText(/^Cancelled\./).waitFor();
      await page.getByRole('row', { name: /^pods/ }).click();
      await (await ListPanel.find(code)).frame.getByText('basket-1').waitFor();
      await code.screenshot('beside its list');
      await code.disconnect();
      expect(code.panelErrors).toEqual([]);
    });
  },
);
