/**
 * The screenshots in docs/images, under their names there. They show the demo cluster. The overview
 * shows the context "staging" of the kubeconfig in PICTURES_KUBECONFIG, if that is set.
 */
import { cpSync, mkdirSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Locator } from 'playwright-core';
import { expect, it, onTestFinished } from 'vitest';
import { startDemoEtcd } from '#engine/sources/demo/demoEtcd';
import { seedCluster } from '#engine/sources/demo/seed/seed';
import * as fake from '#test/apiServer/fakeCluster';
import { startFaultProxy } from '#test/network/faultProxy';
import { below, OVEN, service } from '../helm/charts';
import { describeVSCode, newestVSCode } from './support/describeVSCode';
import { openWalkthrough, pressInStep } from './support/explorer';
import { installHelm } from './support/helm';
import { ListPanel } from './support/panel';
import { clearNotifications, connectByPalette, saidOnce, statusTooltip } from './support/parts';
import { token } from './support/tokens';
import type { Workbench } from './support/workbench';
import { fill, retry } from './support/waiting';

const manifest = `apiVersion: v1
kind: Service
metadata: { name: nginx, namespace: checkout-prod }
spec:
  selector:
    app: nginx
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: nginx, namespace: checkout-prod }
spec:
  selector:
    matchExpressions:
      - { key: app, operator: IN, values: [nginx] }
`;

const unfinished = `apiVersion: v1
kind: Service
metadata: { name: web, namespace: checkout-prod }
spec:
  selector:
    app: ngnix
    tier:${' '}
`;

const helpers = `{{- define "oven.name" -}}
{{ .Release.Name }}-oven
{{- end }}

{{- define "oven.labels" -}}
release: {{ .Release.Name }}
app: ovne
{{- end }}
`;

/** The token that the demo's first list ends with. */
const firstToken = token({ rv: 28_819, start: 'messaging-dev/feed-proxy-sxftb552pk-6shj4\u0000' });

const queries = `### The first page
# @name first
list pods -l app=nginx --limit=100

### The next page
list pods -l app=nginx --limit=100 \\
  --continue={{first.continue}}

### Out of an audit log
GET /api/v1/pods?labelSelector=tier%3Dcache&limit=500

### As kubectl asks
kubectl get pods -n checkout-prod
`;

const files = {
  'nginx.yaml': manifest,
  'web.yaml': unfinished,
  'nginx.etcdlist': queries,
  ...below('oven', {
    ...OVEN,
    'templates/_helpers.tpl': helpers,
    'templates/service.yaml': service('app: oven'),
    'templates/headless.yaml': service('app: oven', '-headless'),
  }),
  'client.log': `GET /api/v1/pods?limit=100&continue=${firstToken}\n`,
};
const settings = {
  // The minimap would cover the ends of long lines.
  'editor.minimap.enabled': false,
  'editor.lightbulb.enabled': 'off',
  'editor.hover.above': false,
  'editor.occurrencesHighlight': 'off',
  'editor.scrollBeyondLastLine': false,
  'breadcrumbs.enabled': false,
  // The status bar would count the faults of the other pictures' files.
  'etcdList.diagnostics.closedFiles': false,
};

/** GitHub shows a README about 840 pixels wide, and shrinks wider pictures. */
const resize = (code: Workbench, width: number, height = 800): Promise<void> =>
  code.page.setViewportSize({ width, height });

const editors = (code: Workbench): Locator => code.page.locator('.part.editor');
const tabs = (code: Workbench): Locator =>
  editors(code).locator('.editor-group-container > .title');
const statusBar = (code: Workbench): Locator => code.page.locator('.part.statusbar');

/** Takes a picture of the smallest rectangle around the parts, and `margin` pixels below them. */
async function crop(code: Workbench, name: string, parts: Locator[], margin = 0): Promise<void> {
  const elements = (await Promise.all(parts.map((part) => part.all()))).flat();
  const found = await Promise.all(elements.map((element) => element.boundingBox()));
  const boxes = found.filter((box) => box !== null);
  const x = Math.min(...boxes.map((box) => box.x));
  const y = Math.min(...boxes.map((box) => box.y));
  const width = Math.max(...boxes.map((box) => box.x + box.width)) - x;
  const height = Math.max(...boxes.map((box) => box.y + box.height)) - y + margin;
  await code.screenshot(name, { x, y, width, height });
}

async function openAlone(code: Workbench, file: string): Promise<void> {
  await code.palette('View: Close All Editors');
  await code.openFile(file);
}

describeVSCode([newestVSCode], { name: 'pictures', files, settings }, (workbench) => {
  it('shows a manifest with errors, counts and a hover', async () => {
    const code = workbench();
    await connectByPalette(code, /Connect to demo cluster/);
    await code.statusBarItem(/etcd demo/).waitFor();
    await code.openFile('nginx.yaml');
    await code.palette('View: Toggle Primary Side Bar Visibility');
    await clearNotifications(code);
    await resize(code, 820);
    await code.page.locator('.squiggly-error').first().waitFor();
    const lenses = code.page.locator('.codelens-decoration', { hasText: / Pods in / });
    await lenses.first().waitFor();
    const hover = await code.hoverOver('IN', /not a valid selector operator/);
    await hover.getByText('Quick Fix...').waitFor();
    await crop(code, 'manifest', [tabs(code), hover], 10);
  });

  it('shows completion below a misspelled label', async () => {
    const code = workbench();
    await resize(code, 700);
    await openAlone(code, 'web.yaml');
    await code.page.locator('.view-line', { hasText: 'tier:' }).click();
    await code.page.keyboard.press('End');
    const suggestions = code.page.locator('.suggest-widget');
    await retry('a stored value among the suggestions', async (brief) => {
      await code.page.keyboard.press('Escape');
      await code.page.keyboard.press('Control+Space');
      await suggestions.getByText('frontend').first().waitFor(brief);
      return true;
    });
    await crop(code, 'stored values', [tabs(code), suggestions], 10);
    await code.page.keyboard.press('Escape');
  });

  it('shows a marked label in a Helm helper', async () => {
    const code = workbench();
    installHelm(code);
    await resize(code, 820);
    await openAlone(code, 'oven/templates/_helpers.tpl');
    await code.page.locator('.squiggly-warning').first().waitFor();
    const hover = await code.hoverOver('ovne', /selects no Pod/);
    await crop(code, 'template', [tabs(code), hover], 10);
    await resize(code, 700);
  });

  it('shows the hover of a continue token', async () => {
    const code = workbench();
    await openAlone(code, 'client.log');
    const hover = await code.hoverOver(firstToken.slice(0, 8), /Continues after/);
    await crop(code, 'hover', [tabs(code), hover], 10);
  });

  it('shows the status bar item with its tooltip', async () => {
    const code = workbench();
    await statusTooltip(code, /etcd demo/, /RangeStream/);
    const tooltip = code.page.locator('.workbench-hover');
    await crop(code, 'status-bar', [
      tooltip,
      statusBar(code).locator('.left-items .statusbar-item'),
    ]);
  });

  it('shows a query file with its lenses and the cost of the last run', async () => {
    const code = workbench();
    await resize(code, 1280);
    await openAlone(code, 'nginx.etcdlist');
    const run = code.page.locator('.codelens-decoration a').filter({ hasText: /^Run$/ });
    await run.first().click();
    const receipt = code.page.locator('.codelens-decoration', {
      hasText: /etcd\srequests\s·\s100\srows/,
    });
    await receipt.first().waitFor();
    // The first run shares the CPU with the start of the panel.
    const panel = await ListPanel.find(code);
    await panel.untilEnded(() => run.first().click());
    const [time] = /[\d,.]+\sm?s\b/.exec(await panel.planText())!;
    await receipt.filter({ hasText: time }).first().waitFor();
    await crop(code, 'query-file', [tabs(code), panel.tab('Results')]);
  });

  it("shows a list's token, and an invalid one", async () => {
    const code = workbench();
    const panel = await ListPanel.open(code);
    await code.palette('View: Close Editors in Other Groups');
    await resize(code, 900, 700);
    await panel.grid.getByRole('columnheader', { name: 'STATUS' }).waitFor();
    await panel.run();
    await resize(code, 1000);
    await panel.tab('Continue token').click();
    await panel.frame.getByText('Still valid on demo when checked').waitFor();
    const last = panel.frame.getByText('Inspect another token');
    await crop(code, 'token', [tabs(code), last], 10);
    await last.click();
    await fill(panel.field('Continue token'), token({ rv: 84_213, start: '../secrets/' }));
    await panel.frame.getByText('Invalid: the start key').waitFor();
    await code.screenshot('invalid token');
  });

  it('shows a pinned run beside a cheaper one', async () => {
    const code = workbench();
    const panel = await ListPanel.find(code);
    await panel.pressInMore('Pin');
    await panel.run({ namespace: 'checkout-prod' });
    await panel.frame.getByRole('row', { name: /^Difference/ }).waitFor();
    await crop(code, 'pinned', [tabs(code), panel.tab('Results')]);
    await panel.frame.getByRole('button', { name: 'Unpin' }).press('Enter');
  });

  it('shows a custom resource with its printer columns', async () => {
    const code = workbench();
    const panel = await ListPanel.find(code);
    await panel.run({ resource: 'widgets', namespace: '', labels: '' });
    await panel.grid.locator('.grid-body .cell.own').first().click({ button: 'right' });
    await panel.frame.getByRole('menuitem', { name: 'Open as YAML' }).waitFor();
    await code.screenshot('custom resource');
  });

  it('shows the demo audit log', async () => {
    const code = workbench();
    await code.palette('View: Close All Editors');
    await resize(code, 1000);
    await openWalkthrough(code, 'Diagnose a cluster');
    await pressInStep(code, 'Find the culprit in an audit log', 'Try the sample log');
    await code.panelFrame('Audit log: demo sample');
    await code.palette('View: Close Editors in Other Groups');
    const page = await code.panelFrame('Audit log: demo sample');
    await page.getByText('Object counts and sizes are from demo').waitFor();
    await crop(code, 'audit', [tabs(code), page.getByText('in steps of 30 s').first()], 6);
  });

  it("shows a list's plan, and a list that is still running", async () => {
    const code = workbench();
    const etcd = await startDemoEtcd({ logCalls: false });
    onTestFinished(() => etcd.stop());
    await seedCluster(etcd.store, { pods: 20_000 });
    const proxy = await startFaultProxy(etcd.endpoint);
    onTestFinished(() => proxy.close());
    const connections = [{ name: 'test', endpoints: [proxy.endpoint] }];
    code.server.changeSettings({
      'etcdList.connections': connections,
      'etcdList.kubernetesVersion': '1.34',
    });
    await code.palette('View: Close All Editors');
    await resize(code, 900, 700);
    const panel = await ListPanel.open(code);
    await panel.connect('test');
    await panel.run({ resource: 'pods', namespace: '', labels: 'app=nginx' });
    await expect.poll(() => panel.totals.innerText()).toMatch(/would scan\s20,000/);
    await code.page.mouse.move(0, 0);
    await crop(code, 'panel', [editors(code), statusBar(code)]);

    proxy.slow(4_000_000);
    await panel.button('Run').click();
    await panel.footerSays(/^(31|63) rows so far/);
    proxy.stall();
    await crop(code, 'live', [tabs(code), panel.tab('Results')]);
    await panel.untilEnded(() => proxy.heal());
    await code.palette('etcd LIST: Disconnect');
    code.server.changeSettings({
      'etcdList.connections': undefined,
      'etcdList.kubernetesVersion': undefined,
    });
  });

  it('shows what fills etcd', async () => {
    const code = workbench();
    await code.palette('View: Close All Editors');
    await resize(code, 1000);
    await code.palette('etcd LIST: Show what fills etcd', /^Demo cluster/);
    const page = await code.panelFrame('What fills etcd: Demo cluster');
    await page.getByRole('row', { name: /^route-operator-state/ }).waitFor();
    await page.getByText('Reading objects…').waitFor({ state: 'hidden' });
    await crop(code, 'usage', [tabs(code), page.getByRole('row', { name: /^secrets/ })]);
    await code.palette('etcd LIST: Disconnect');
  });

  it('shows the overview', async () => {
    const code = workbench();
    const kubeconfig = process.env['PICTURES_KUBECONFIG'];
    if (kubeconfig) cpSync(kubeconfig, join(code.server.address.home, '.kube', 'config'));
    const name = kubeconfig ? 'staging' : 'Demo cluster';
    await code.palette('View: Close All Editors');
    await resize(code, 1000);
    if (await code.page.locator('.part.sidebar').isVisible()) {
      await code.palette('View: Toggle Primary Side Bar Visibility');
    }
    await code.palette('etcd LIST: Show overview', new RegExp(`^${name}`));
    const page = await code.panelFrame(`Overview: ${name}`);
    await page.getByRole('button', { name: 'Refresh' }).waitFor();
    await code.page.mouse.move(0, 0);
    await crop(code, 'overview', [tabs(code), page.getByRole('button', { name: 'Usage' })], 22);
  });

  // Last, so that all pictures of the manual have the default theme.
  it('shows the first list and Why? at three widths in three themes', async () => {
    const code = workbench();
    await code.palette('View: Close All Editors');
    const panel = await ListPanel.open(code);
    await panel.connect('Demo cluster');
    await panel.run({ resource: 'pods', namespace: '', labels: 'app=nginx' });
    await resize(code, 1280);
    // The panel follows the window a moment later.
    await expect
      .poll(async () => {
        const { x } = (await editors(code).boundingBox())!;
        return 1280 - x - (await panel.frame.evaluate(() => innerWidth));
      })
      .toBeLessThan(20);
    const size = code.page.viewportSize()!;
    const border = size.width - (await panel.frame.evaluate(() => innerWidth));
    const show = async (tab: 'Results' | 'Explain', width: number): Promise<void> => {
      await code.page.setViewportSize({ ...size, width: width + border });
      await panel.frame.waitForFunction((wanted) => Math.abs(innerWidth - wanted) < 4, width);
      await panel.tab(tab).click();
      if (tab === 'Explain') await panel.frame.getByText('Guide: Make a list cheaper').waitFor();
    };
    for (const theme of ['dark', 'high contrast', 'light'] as const) {
      await code.theme(theme);
      for (const width of [400, 800, 1400]) {
        await show('Results', width);
        await code.screenshot(`list ${theme} ${width}`);
        await show('Explain', width);
        await code.screenshot(`why ${theme} ${width}`);
      }
    }
    await show('Results', size.width - border);
    code.server.changeSettings({ 'workbench.colorTheme': undefined });
  });
});

const reselected = `apiVersion: apps/v1
kind: Deployment
metadata: { name: orders, namespace: shop }
spec:
  selector:
    matchLabels:
      tier: api
  template:
    metadata:
      labels: { app: orders, tier: api }
    spec:
      containers:
        - { name: orders, image: orders }
`;

const withCluster = { name: 'cluster', files: { 'orders.yaml': reselected }, settings };

describeVSCode([newestVSCode], withCluster, (workbench) => {
  it('shows a selector that the server will refuse, and opens stored objects', async () => {
    const code = workbench();
    const { page } = code;
    const labels = { app: 'orders', tier: 'api' };
    const cluster = await fake.startFakeCluster([
      fake.namespace('shop'),
      fake.applied(fake.deployment('orders', { app: 'orders' }, labels)),
      fake.service('orders', { app: 'ordres' }),
      ...['a', 'b', 'c'].map((id) => fake.pod(`orders-${id}`, labels, 'Deployment/orders')),
      ...['a', 'b'].map((id) => fake.pod(`migrate-${id}`, labels, 'Job/orders-migrate')),
    ]);
    const kubeconfig = join(code.server.address.home, '.kube', 'config');
    mkdirSync(dirname(kubeconfig), { recursive: true });
    cpSync(cluster.kubeconfig, kubeconfig);
    onTestFinished(() => {
      rmSync(kubeconfig);
      code.server.changeSettings({ 'workbench.colorTheme': undefined });
    });
    await openAlone(code, 'orders.yaml');
    await connectByPalette(code, /^prod/);
    await page.locator('.squiggly-warning').first().waitFor();
    if (await page.locator('.part.sidebar').isVisible()) {
      await code.palette('View: Toggle Primary Side Bar Visibility');
    }
    await resize(code, 820);
    await page.locator('.codelens-decoration', { hasText: 'Pods in shop' }).waitFor();
    const refused = /server will refuse[^]*3 of Deployment orders, 2 of Job orders-migrate/;
    const owners = (await code.hoverOver('tier', refused)).getByText('Job orders-migrate');
    await crop(code, 'cluster', [tabs(code), owners], 6);
    for (const theme of ['dark', 'high contrast', 'light'] as const) {
      await code.theme(theme);
      await crop(code, `cluster ${theme}`, [tabs(code), await code.hoverOver('tier', refused)], 10);
    }
    await resize(code, 1280);
    const hover = await code.hoverOver('tier', refused);
    await hover.getByRole('link', { name: 'Deployment orders', exact: true }).click();
    await page.locator('.view-line', { hasText: 'last-applied-configuration' }).waitFor();

    await code.palette('etcd LIST: Check selectors in cluster');
    await page.getByText('Enter a namespace').waitFor();
    await page.keyboard.press('Enter');
    await saidOnce(code, /Found 1 problem in 2 stored objects/);
    const problem = page.locator('.markers-panel .monaco-list-row', { hasText: /selects no Pod/ });
    await code.screenshot('cluster problems');
    await problem.dblclick();
    await page.locator('.view-line', { hasText: 'ordres' }).waitFor();
    await code.screenshot('stored object');
    await code.palette('etcd LIST: Disconnect');
    await problem.waitFor({ state: 'hidden' });
    await page.locator('.squiggly-warning').first().waitFor({ state: 'hidden' });
  });
});

const workload = (kind: string, name: string, labels: string): string => `apiVersion: apps/v1
kind: ${kind}
metadata: { name: ${name}, namespace: shop }
spec:
  selector:
    matchLabels: { ${labels} }
  template:
    metadata:
      labels: { ${labels} }
`;

const shop = {
  'api.yaml': workload('Deployment', 'orders-api', 'app: orders, tier: api'),
  'db.yaml': workload('StatefulSet', 'orders-db', 'app: orders, tier: db'),
  'service.yaml': `apiVersion: v1
kind: Service
metadata: { name: orders-api, namespace: shop }
spec:
  ports: [{ port: 80 }]
  selector:
    `,
};

describeVSCode([newestVSCode], { name: 'completion', files: shop, settings }, (workbench) => {
  it("shows the whole selector of a Service's workload as the first suggestion", async () => {
    const code = workbench();
    const { keyboard, mouse } = code.page;
    await openAlone(code, 'service.yaml');
    if (await code.page.locator('.part.sidebar').isVisible()) {
      await code.palette('View: Toggle Primary Side Bar Visibility');
    }
    await resize(code, 820);
    await code.page.locator('.view-line', { hasText: 'selector:' }).click();
    await keyboard.press('Control+End');
    const suggestions = code.page.locator('.suggest-widget');
    const first = suggestions.locator('.monaco-list-row').first();
    const suggest = () =>
      retry('the whole selector as the first suggestion', async (brief) => {
        await keyboard.press('Escape');
        await keyboard.press('Control+Space');
        await first.filter({ hasText: /app: orders, tier: api.*Deployment/ }).waitFor(brief);
        return true;
      });
    await suggest();
    // At its default width, the list cuts off the names of the workloads.
    await suggestions.locator('.monaco-sash.vertical:not(.disabled)').first().hover();
    await mouse.down();
    await mouse.move(790, 250, { steps: 5 });
    await mouse.up();
    await mouse.move(0, 0);
    await suggest();
    await crop(code, 'completion', [tabs(code), suggestions], 10);

    // The files that follow take their pictures in the same page.
    await resize(code, 1280);
  });
});
