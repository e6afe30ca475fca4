/** Watch in the panel, on a real etcd. The screenshot "watch" is the one in docs/images. */
import { afterAll, describe, expect, it } from 'vitest';
import { etcdMissing, startEtcd, type RunningEtcd } from '#test/etcd/etcdServer';
import { describeVSCode, newestVSCode } from './support/describeVSCode';
import { ListPanel } from './support/panel';
import { pods } from './support/pods';
import { fill } from './support/waiting';

const OLD = ['2xk9p', '7hq4d', 'c8zvn', 'm5trw', 'q6bjs', 'w4lfg'].map((id) => `5d59d67564-${id}`);
const NEW = ['4nd8s', 'b7wqz', 'k2vhx'].map((id) => `7c9f8b6d45-${id}`);
const keyOf = (id: string): string => `/registry/pods/shop/checkout-${id}`;

function checkoutPod(id: string, shown = 'Running'): [string, string] {
  const ready = shown !== 'ContainerCreating';
  const ago = (seconds: number): string => new Date(Date.now() - seconds * 1000).toISOString();
  const metadata = {
    name: `checkout-${id}`,
    namespace: 'shop',
    labels: { app: 'checkout' },
    creationTimestamp: ago(OLD.includes(id) ? 260_000 : 0),
    ...(shown === 'Terminating' && { deletionTimestamp: ago(0) }),
  };
  const spec = {
    nodeName: `node-${([...OLD, ...NEW].indexOf(id) % 3) + 1}`,
    containers: [{ name: 'app' }],
  };
  const state = ready ? { running: {} } : { waiting: { reason: shown } };
  const status = {
    phase: ready ? 'Running' : 'Pending',
    containerStatuses: [{ name: 'app', ready, state }],
  };
  return [keyOf(id), JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata, spec, status })];
}

describe.skipIf(etcdMissing('3.7'))('with etcd', () => {
  let etcd: RunningEtcd;
  const prepare = async () => {
    etcd = await startEtcd('3.7');
    await etcd.writer.bulkLoad([...pods(300), ...OLD.map((id) => checkoutPod(id))]);
    return {
      settings: { 'etcdList.connections': [{ name: 'staging', endpoints: [etcd.endpoint] }] },
    };
  };
  afterAll(() => etcd.stop());

  describeVSCode([newestVSCode], { name: 'watch', prepare }, (workbench) => {
    it('follows a rollout, and finds the Pods that are not Running on a node', async () => {
      const code = workbench();
      const panel = await ListPanel.open(code);
      await panel.connect('staging');
      await panel.run({ labels: 'app=checkout' });
      await panel.footerSays(/^6 rows · complete · read at /);
      await panel.frame.getByRole('switch', { name: 'Watch' }).click();
      await panel.footerSays(/watching/);
      await etcd.writer.bulkLoad([...pods(240), checkoutPod(NEW[0]!, 'ContainerCreating')]);
      await etcd.writer.delete(keyOf(OLD[0]!));
      await etcd.writer.txn([
        checkoutPod(NEW[0]!),
        checkoutPod(OLD[2]!, 'Terminating'),
        ...NEW.slice(1).map((id) => checkoutPod(id, 'ContainerCreating')),
      ]);
      await panel.frame.getByText(/^246 changes read · 6 matched · /).waitFor();
      await panel.grid.getByRole('gridcell', { name: /metadata\.deletionTimestamp/ }).waitFor();
      await code.screenshot('watch', code.page.locator('.part.editor'));
      await panel.footerSays(/^8 rows · complete · watching/);
      await panel.grid.locator('[data-change]').first().waitFor({ state: 'detached' });
      await fill(panel.field('Filter'), 'node-3 !running');
      await panel.frame.getByText('2 of 8 rows').waitFor();
      await etcd.writer.put(...checkoutPod(NEW[2]!));
      await panel.frame.getByText('1 of 8 rows').waitFor();
      await fill(panel.field('Filter'), '');
    });

    it('reports a killed etcd, and lists again after a compaction', async () => {
      const code = workbench();
      const panel = await ListPanel.find(code);
      await etcd.kill();
      await panel.footerSays(/not current/);
      await code.screenshot('broken');
      await etcd.restart();
      await panel.footerSays(/watching/);
      const toggle = panel.frame.getByRole('switch', { name: 'Watch' });
      await toggle.click();
      for (const id of OLD) await etcd.writer.delete(keyOf(id));
      await etcd.writer.compact(await etcd.writer.revision());
      await toggle.click();
      await panel.frame.getByText('listed again after 410 Gone').waitFor();
      await panel.footerSays(/^3 rows · complete · watching/);
      expect(code.panelErrors).toEqual([]);
    });

    it('lists again if the remaining pages were compacted before Watch', async () => {
      const panel = await ListPanel.find(workbench());
      await panel.run({ limit: '2' });
      await panel.footerSays(/^2 rows/);
      await etcd.writer.put(...checkoutPod(OLD[0]!));
      await etcd.writer.compact(await etcd.writer.revision());
      await panel.frame.getByRole('switch', { name: 'Watch' }).click();
      await panel.frame.getByText('listed again after 410 Gone').waitFor();
      await panel.footerSays(/^4 rows · complete · watching/);
    });
  });
});
