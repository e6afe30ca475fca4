/** Labels as columns and pasted commands, with real keys, on an etcd and on a context. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { etcdMissing, startEtcd, type RunningEtcd } from '#test/etcd/etcdServer';
import { requireOrSkip } from '#test/requireOrSkip';
import { findKubernetes } from '../cluster/programs.mjs';
import { describeVSCode, newestVSCode } from './support/describeVSCode';
import { pictures } from './support/explorer';
import { ListPanel } from './support/panel';
import { startTeamCluster, type TeamCluster } from './support/teamCluster';
import type { Workbench } from './support/workbench';

type Labels = Record<string, string>;

const rareLabels = Object.fromEntries(Array.from({ length: 3000 }, (_, i) => [`rare-${i}`, 'x']));
const PODS: readonly (readonly [name: string, node: string, labels: Labels])[] = [
  ['api', 'node-11', { app: 'api', name: 'gateway', tier: 'back' }],
  ['cart', 'node-9', { app: 'cart', tier: '' }],
  ['debug', 'node-10', rareLabels],
  ['web', 'node-2', { app: 'web', name: 'storefront', tier: 'front' }],
];

const podOf = (name: string, nodeName: string, labels: Labels): object => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name, namespace: 'shop', labels, creationTimestamp: '2026-01-01T00:00:00Z' },
  spec: { nodeName, containers: [{ name: 'main', image: 'nginx' }] },
  status: { phase: 'Running' },
});

/** The cells of a column, from top to bottom. */
const cellsOf = (panel: ListPanel, id: string): Promise<string[]> =>
  panel.grid.locator(`.grid-body [data-column="${id}"]`).evaluateAll((cells) =>
    cells
      .filter((cell) => cell.checkVisibility())
      .sort((a, b) => a.getBoundingClientRect().top - b.getBoundingClientRect().top)
      .map((cell) => cell.textContent),
  );

async function paste(code: Workbench, panel: ListPanel, text: string): Promise<void> {
  await panel.field('labels').click();
  await code.page.evaluate((copied) => navigator.clipboard.writeText(copied), text);
  await code.page.keyboard.press('ControlOrMeta+v');
}

const missing =
  requireOrSkip('Kubernetes', findKubernetes(), 'see test/README.md') || etcdMissing('3.7');

describe.skipIf(missing)('labels as columns', () => {
  const stops: (() => Promise<void> | void)[] = [];
  let etcd: RunningEtcd;
  let cluster: TeamCluster;
  const addPod = {
    lab: (...pod: Parameters<typeof podOf>) =>
      etcd.writer.put(`/registry/pods/shop/${pod[0]}`, JSON.stringify(podOf(...pod))),
    shop: (...pod: Parameters<typeof podOf>) =>
      cluster.api.send('POST', '/api/v1/namespaces/shop/pods', {}, podOf(...pod)),
  };
  const prepare = async () => {
    const team = { name: 'shop', apps: {}, mayRead: ['pods', 'events'] };
    cluster = await startTeamCluster(findKubernetes()!, [team], stops);
    etcd = await startEtcd('3.7');
    stops.push(() => etcd.stop());
    for (const pod of PODS) await Promise.all([addPod.lab(...pod), addPod.shop(...pod)]);
    return { settings: { 'etcdList.connections': [{ name: 'lab', endpoints: [etcd.endpoint] }] } };
  };
  afterAll(async () => {
    for (const stop of stops) await stop();
  });

  describeVSCode(
    [newestVSCode],
    { name: 'label columns', newProfile: true, prepare },
    (workbench) => {
      it('opens the panel', async () => {
        const folder = join(workbench().server.address.home, '.kube');
        mkdirSync(folder);
        const kubeconfig = { ...cluster.kubeconfig, 'current-context': 'shop' };
        writeFileSync(join(folder, 'config'), JSON.stringify(kubeconfig));
        const panel = await ListPanel.open(workbench());
        await panel.button('Connect to shop').waitFor();
      });

      describe.each(['lab', 'shop'] as const)('on %s', (source) => {
        const press = async (...keys: string[]): Promise<void> => {
          for (const key of keys) await workbench().page.keyboard.press(key);
        };

        it('adds a column from the menu, sorts by it and follows Watch', async () => {
          const code = workbench();
          const panel = await ListPanel.find(code);
          await panel.menu(/^Connection/, new RegExp(`^${source}`));
          await panel.button(`Connection: ${source}`).waitFor();
          await panel.run({ resource: 'pods', namespace: 'shop', labels: '' });
          await panel.button('NODE').press('Enter');
          const nodes = ['node-2', 'node-9', 'node-10', 'node-11'];
          await expect.poll(() => cellsOf(panel, '=NODE')).toEqual(nodes);

          await panel.button('Columns').press('Enter');
          await panel.frame
            .getByRole('menuitemcheckbox', { name: 'label:tier 3 rows' })
            .press('Space');
          await code.screenshot(`menu on ${source}`);
          await press('Escape');
          await panel.button('label:tier').press('Enter');
          await expect
            .poll(() => cellsOf(panel, 'label:tier'))
            .toEqual(['""', 'back', 'front', '<none>']);

          const watch = panel.frame.getByRole('switch', { name: 'Watch' });
          await watch.click();
          await panel.footerSays(/watching/);
          await addPod[source]('queue', 'node-1', { tier: 'batch' });
          await expect.poll(async () => (await cellsOf(panel, 'label:tier'))[2]).toBe('batch');
          await watch.click();
        });

        it("adds a column from a row's menu, and finds one of 3,000 keys", async () => {
          const code = workbench();
          const panel = await ListPanel.find(code);
          await panel.run();
          await panel.row('cart').click({ button: 'right' });
          await panel.frame.getByRole('menuitem', { name: 'Add column label:app' }).press('Enter');
          await panel.button('label:app').waitFor();
          await pictures(code, `columns on ${source}`);
          const size = code.page.viewportSize()!;
          const width = await panel.frame.evaluate(() => innerWidth);
          await code.page.setViewportSize({ ...size, width: size.width - width + 500 });
          await panel.frame.waitForFunction(() => innerWidth < 520);
          await pictures(code, `columns at 500 px on ${source}`);
          await code.page.setViewportSize(size);

          await panel.menu('Columns', 'Find a label…');
          await code.quickInput.getByText('Show a label as a column').waitFor();
          await code.page.keyboard.type('rare-2999');
          await code.choose('rare-2999');
          await expect.poll(() => cellsOf(panel, 'label:rare-2999')).toContain('x');
        });

        it('copies the columns of a pasted -L, and remembers only the chosen ones', async () => {
          const code = workbench();
          let panel = await ListPanel.find(code);
          await paste(code, panel, 'kubectl get pods -n shop -l app -L name');
          await expect.poll(() => panel.field('labels').inputValue()).toBe('app');
          await panel.untilEnded(() => press('Enter'));
          await expect
            .poll(() => cellsOf(panel, 'label:name'))
            .toEqual(['gateway', '<none>', 'storefront']);
          await panel.menu('Copy', /^As kubectl(?! --raw)/);
          const copied = () => code.page.evaluate(() => navigator.clipboard.readText());
          await expect.poll(copied).toMatch(/ -L '?tier,app,rare-2999,name\b/);

          await code.palette('View: Close All Editors');
          panel = await ListPanel.open(code);
          await panel.run();
          await panel.button('label:tier').waitFor();
          expect(await panel.button('label:name').count()).toBe(0);
          await panel.menu('Columns', 'Reset columns');
          await panel.button('label:tier').waitFor({ state: 'detached' });
        });

        it('repeats all pages from History after a paste with --sort-by, and closes ⋯', async () => {
          const code = workbench();
          const panel = await ListPanel.find(code);
          await panel.run({ labels: '', limit: '2' });
          await panel.follow('Fetch all pages');
          await panel.pressInMore('Pin');
          await paste(code, panel, 'kubectl get pods -n shop --sort-by=.metadata.name');
          await panel.frame
            .getByText(/--sort-by disables paging/)
            .first()
            .waitFor();
          await panel.button('More').press('Enter');
          await panel.button('History').press('Enter');
          await panel.frame
            .getByRole('menuitem', { name: /limit 2/ })
            .first()
            .press('Enter');
          await panel.frame.locator('#more-button[aria-expanded=false]:focus').waitFor();
          await panel.run();
          await panel.footerSays(/^5 rows · complete/);
          await panel.button('Unpin').click();
          await panel.ask({ limit: '100' });
        });

        it.each([
          ['kubectl get pods -l “app=web”', 'Curly quotes are not allowed here'],
          ['kubectl get pods -n <namespace>', 'Fill in <namespace>'],
          ['kubectl logs web --tail 10', 'kubectl logs does not run'],
          ['kubectl events --for pod/web', 'kubectl events does not run'],
        ])('says what is wrong with %s', async (command, sentence) => {
          const panel = await ListPanel.find(workbench());
          await paste(workbench(), panel, command);
          await panel.frame.getByText(sentence).first().waitFor();
        });
      });
    },
  );
});
