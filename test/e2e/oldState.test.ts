/** Pages, runs, filters and names stay with their own connection, and leave with it. */
import { once } from 'node:events';
import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { gunzipSync } from 'node:zlib';
import { afterAll, describe, expect, it } from 'vitest';
import { etcdMissing, startEtcd, type RunningEtcd } from '#test/etcd/etcdServer';
import { requireOrSkip } from '#test/requireOrSkip';
import { findKubernetes } from '../cluster/programs.mjs';
import { describeVSCode, newestVSCode } from './support/describeVSCode';
import { openWalkthrough, pressInStep, rowMenu, treeRow } from './support/explorer';
import { ListPanel, type QueryText } from './support/panel';
import { pod, pods } from './support/pods';
import { startTeamCluster, type TeamCluster } from './support/teamCluster';
import { until } from './support/waiting';

const SHOP = join(import.meta.dirname, '../../samples/shop.db');
const SHOP_REVISION = '45';
const OTHER_BACKUP = join(import.meta.dirname, '../compat/samples/snapshot.db.gz');
const GONE = 'was renamed, changed or removed.';
const ADMIN = {
  metadata: { name: 'shop-admin' },
  roleRef: { kind: 'ClusterRole', name: 'cluster-admin' },
  subjects: [{ kind: 'ServiceAccount', name: 'shop', namespace: 'shop' }],
};
const DEFINITION = {
  metadata: { name: 'certs.tls.example' },
  spec: {
    group: 'tls.example',
    scope: 'Namespaced',
    names: { plural: 'certs', kind: 'Cert' },
    versions: [
      { name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: { type: 'object' } } },
    ],
  },
};
const MAX_AGE_SECONDS = 5;

const missing =
  requireOrSkip('Kubernetes', findKubernetes(), 'see test/README.md') || etcdMissing('3.7');

describe.skipIf(missing)('state that belongs to a connection', () => {
  const stops: (() => Promise<void> | void)[] = [];
  const tunnel = { isCut: false, sockets: new Set<Socket>() };
  let cluster: TeamCluster;
  let one: RunningEtcd;
  let two: RunningEtcd;

  const saved = (name: string, { endpoint }: RunningEtcd) => ({
    'etcdList.connections': [{ name, endpoints: [endpoint] }],
  });

  async function create(path: string, body: object): Promise<void> {
    expect(await cluster.api.send('POST', path, {}, body)).toMatchObject({ status: 201 });
  }

  /** Returns a kubeconfig that reaches the API server through a tunnel, which a test can cut. */
  async function throughTunnel(): Promise<string> {
    const text = JSON.stringify(cluster.kubeconfig);
    const [server = '', port] = /127\.0\.0\.1:(\d+)/.exec(text) ?? [];
    const proxy = createServer((front) => {
      const back = connect(Number(port), '127.0.0.1');
      tunnel.sockets.add(front);
      front.on('error', () => undefined).on('close', () => back.destroy());
      back.on('error', () => undefined).on('close', () => front.destroy());
      if (tunnel.isCut) front.resetAndDestroy();
      else front.pipe(back).pipe(front);
    });
    await once(proxy.listen(0, '127.0.0.1'), 'listening');
    stops.unshift(() => void proxy.close());
    return text.replace(server, `127.0.0.1:${(proxy.address() as AddressInfo).port}`);
  }

  async function prepare() {
    [one, two] = await Promise.all([startEtcd('3.7'), startEtcd('3.7')]);
    stops.push(
      () => one.stop(),
      () => two.stop(),
    );
    await one.writer.bulkLoad(pods(3));
    await two.writer.put(...pod({ name: 'of-two' }));
    const [key, value] = pod({ name: 'deleted' });
    await two.writer.put(key, value);
    await two.writer.delete(key);
    const team = { name: 'shop', apps: { mail: 3 }, mayRead: ['pods'] };
    // By default, a new API server has no counts for a minute or two.
    const countsSoon = ['--etcd-count-metric-poll-period=2s'];
    cluster = await startTeamCluster(findKubernetes()!, [team], stops, countsSoon);
    await create('/apis/rbac.authorization.k8s.io/v1/clusterrolebindings', ADMIN);
    await create('/api/v1/namespaces', { metadata: { name: 'team-00' } });
    const maxAge = { 'etcdList.completion.maxAgeSeconds': MAX_AGE_SECONDS };
    return { settings: { ...saved('dev', one), ...maxAge } };
  }

  afterAll(async () => {
    for (const stop of stops) await stop();
  });

  const options = { name: 'old state', newProfile: true, prepare } as const;
  describeVSCode([newestVSCode], options, (workbench) => {
    const backup = (): string => join(workbench().folder.path, 'backup.db');

    async function type(panel: ListPanel, field: QueryText | 'Filter', text: string) {
      const { keyboard } = workbench().page;
      await panel.field(field).click();
      // After Ctrl+A, VS Code's own Select All could arrive among the typed letters.
      await panel.field(field).selectText();
      await keyboard.type(text);
    }

    it('quotes an explained error, and drops it at a connection', async () => {
      const code = workbench();
      await openWalkthrough(code, 'Diagnose a cluster');
      await pressInStep(code, 'Explain an error', 'Try an example');
      const panel = await ListPanel.find(code);
      const answer = panel.region('Explained errors');
      await answer
        .getByText('About the text "etcdserver: mvcc: database space exceeded"')
        .waitFor();
      await code.screenshot('quoted error');
      await panel.connect('dev');
      await answer.waitFor({ state: 'detached' });
      await code.palette('View: Close All Editors');
    });

    it('moves no page and no run to the etcd that a connection is changed to', async () => {
      const code = workbench();
      await code.palette('View: Show LIST Explorer');
      await (await ListPanel.open(code)).run({ resource: 'pods' });
      await code.palette('etcd LIST: Show what fills etcd');
      const page = await code.panelFrame('What fills etcd: dev');
      await page.getByText(/^Read at /).waitFor();

      await code.disconnect();
      code.server.changeSettings(saved('dev', two));
      await treeRow(code, new RegExp(`^dev ${two.endpoint}`)).click();
      await code.statusBarItem(/^etcd dev/).waitFor();
      await page.locator('#refresh').press('Enter');
      await page.getByText(`The connection "dev" ${GONE}`).waitFor();
      await code.screenshot('page of a changed connection');
      await page.getByRole('button', { name: 'Read "dev"' }).press('Enter');
      await expect.poll(() => code.page.getByRole('tab', { name: /^What fills/ }).count()).toBe(2);

      const recent = treeRow(code, /^pods\b.*\sdev · /s);
      await recent.hover();
      await recent.getByRole('button', { name: 'Run again' }).click();
      const panel = await ListPanel.find(code);
      await panel.frame.locator('.intended').getByText(`the etcd "dev", which ${GONE}`).waitFor();
      await code.screenshot('run of a changed connection');
      await panel.untilEnded(() => panel.button('Run on "dev"').press('Enter'));
      await panel.row('of-two').waitFor();
    });

    it('keeps the name of a run if another connection gets its address', async () => {
      const code = workbench();
      await code.disconnect();
      code.server.changeSettings(saved('prod', two));
      await treeRow(code, /^prod /).click();
      const panel = await ListPanel.open(code);
      await panel.connectedTo('prod');
      await panel.more();
      await panel.button('History').press('Enter');
      const entries = panel.frame.getByRole('menuitem');
      await entries.first().waitFor();
      expect(await entries.allInnerTexts()).toEqual(
        Array(2).fill(expect.stringContaining('dev ·')),
      );
      await code.page.keyboard.press('Enter');
      await panel.frame.locator('.intended').getByText(`the etcd "dev", which ${GONE}`).waitFor();
      await panel.follow('Run on "prod"');
    });

    it('offers to search for deleted objects again after a switch', async () => {
      const code = workbench();
      const deleted = treeRow(code, /web\/deleted/);
      await rowMenu(code, /^prod /, 'Show deleted objects', deleted);
      copyFileSync(SHOP, backup());
      await code.palette('View: Show Explorer');
      await rowMenu(code, /^backup\.db/, 'Open etcd snapshot', code.statusBarItem(/backup\.db/));
      // The command ends by moving the focus to the side bar, which would close a quick pick.
      await code.page
        .locator('.monaco-list:focus', { has: treeRow(code, /^replicasets/) })
        .waitFor();
      await treeRow(code, /^prod /).click();
      await code.statusBarItem(/^etcd prod/).waitFor();
      const again = treeRow(code, /^Search again/);
      await again.waitFor();
      await code.screenshot('search again');
      await again.click();
      await again.waitFor({ state: 'detached' });
      await deleted.waitFor();
      await code.page.locator('.part.panel [role=tree]:focus').waitFor();
      await code.palette('View: Toggle Panel Visibility');
    });

    it('opens a backup again that cp has overwritten', async () => {
      const code = workbench();
      await treeRow(code, /^backup\.db/).click();
      await treeRow(code, /^replicasets/).waitFor();
      writeFileSync(backup(), gunzipSync(readFileSync(OTHER_BACKUP)));
      const panel = await ListPanel.open(code);
      await panel.run({ resource: 'pods' });
      await panel.follow('Open snapshot again');
      await treeRow(code, /^configmaps \d/).waitFor();

      copyFileSync(SHOP, backup());
      await treeRow(code, /^backup\.db/).hover();
      await code.page
        .locator('.pane-header')
        .getByRole('button', { name: /^Refresh/ })
        .first()
        .click();
      const row = treeRow(code, /open it again/);
      await row.waitFor();
      await code.screenshot('overwritten backup');
      await row.click();
      await treeRow(code, /^replicasets/).waitFor();
    });

    it('drops the filter for another resource, and the revision for another source', async () => {
      const code = workbench();
      const folder = join(code.server.address.home, '.kube');
      mkdirSync(folder);
      writeFileSync(join(folder, 'config'), await throughTunnel());
      const panel = await ListPanel.open(code);
      await panel.run({ resource: 'pods' });
      await type(panel, 'Filter', 'node-1');
      await panel.frame.getByText('No rows match the filter.').first().waitFor();
      await type(panel, 'resource', 'sa');
      await panel.untilEnded(() => code.page.keyboard.press('Enter'));
      await panel.row('default').waitFor();
      expect(await panel.field('Filter').inputValue()).toBe('');

      await panel.more();
      await type(panel, 'resourceVersion', SHOP_REVISION);
      await panel.run({ resource: 'pods' });
      await panel.footerSays(/^1 row/);
      await treeRow(code, /^shop/).click();
      await code.statusBarItem(/^shop · /).waitFor();
      await expect.poll(() => panel.field('resourceVersion').inputValue()).toBe('');
      await panel.run();
      await panel.row('mail-0').waitFor();
    });

    it('completes a namespace and a CRD that were created since their names were read', async () => {
      const code = workbench();
      const { keyboard } = code.page;
      const panel = await ListPanel.open(code);
      const option = (name: RegExp) => panel.frame.getByRole('option', { name });
      await type(panel, 'resource', 'cert');
      await option(/^certificatesigningrequests/).waitFor();
      await type(panel, 'namespace', 'team');
      await option(/^team-00/).waitFor();
      await keyboard.press('Escape');
      await panel.field('limit').focus();
      await create('/api/v1/namespaces', { metadata: { name: 'team' } });
      await create('/apis/apiextensions.k8s.io/v1/customresourcedefinitions', DEFINITION);
      await until('the CRD', async () =>
        (await cluster.api.get('/apis')).text.includes('tls.example'),
      );
      await setTimeout(MAX_AGE_SECONDS * 1000);

      await type(panel, 'namespace', 'team');
      await option(/^team$/).waitFor();
      await keyboard.press('Tab');
      expect(await panel.field('namespace').inputValue()).toBe('team');
      await type(panel, 'resource', 'cert');
      await option(/^certs\.tls\.example/).waitFor();
      await keyboard.press('Tab');
      expect(await panel.field('resource').inputValue()).toMatch(/^cert(s\.tls\.example)?$/);
    });

    it("marks a context's counts as estimates", async () => {
      const code = workbench();
      await treeRow(code, /^namespaces ~\d/).waitFor();
      await code.screenshot('estimated counts');
    });

    it('says in the status bar that a list has lost its connection', async () => {
      const code = workbench();
      const panel = await ListPanel.open(code);
      tunnel.isCut = true;
      for (const socket of tunnel.sockets) socket.destroy();
      await panel.run({ resource: 'pods', namespace: 'shop' });
      await panel.frame
        .getByText(/the connection was closed/)
        .first()
        .waitFor();
      await code.statusBarItem(/shop · unreachable/).waitFor();
      await code.screenshot('closed connection');
      tunnel.isCut = false;
      await panel.run();
      await code.statusBarItem(/^shop · RangeStream/).waitFor();
      expect(code.panelErrors).toEqual([]);
    });
  });
});
