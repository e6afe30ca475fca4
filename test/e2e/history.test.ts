/** An object's past, on a real etcd. The screenshot "history" is the one in docs/images. */
import { afterAll, describe, expect, it } from 'vitest';
import { etcdMissing, startEtcd, type RunningEtcd } from '#test/etcd/etcdServer';
import { describeVSCode, newestVSCode } from './support/describeVSCode';
import { expand, pictures, rowMenu, treeRow } from './support/explorer';
import { ListPanel } from './support/panel';
import { dialog, editorShows } from './support/parts';

function deployment(
  name: string,
  replicas: number,
  tag: string,
  manager: string,
  minute: number,
): [string, string] {
  const time = `2026-03-02T09:${minute}:00Z`;
  const managedFields = [{ manager, operation: 'Update', time, fieldsV1: { 'f:spec': {} } }];
  const metadata = { name, namespace: 'shop', managedFields };
  const containers = [{ name: 'app', image: `shop/${name}:${tag}` }];
  const spec = { replicas, template: { spec: { containers } } };
  const object = { apiVersion: 'apps/v1', kind: 'Deployment', metadata, spec };
  return [`/registry/deployments/shop/${name}`, JSON.stringify(object)];
}

function secret(password: string): [string, string] {
  const metadata = { name: 'login', namespace: 'shop' };
  const data = { user: btoa('shop'), password: btoa(password) };
  return [
    '/registry/secrets/shop/login',
    JSON.stringify({ apiVersion: 'v1', kind: 'Secret', metadata, data }),
  ];
}

describe.skipIf(etcdMissing('3.7'))('with etcd', () => {
  let etcd: RunningEtcd;
  const prepare = async () => {
    etcd = await startEtcd('3.7');
    await etcd.writer.put(...deployment('checkout', 2, '1.4.2', 'helm', 10));
    await etcd.writer.put(...deployment('checkout', 5, '1.4.2', 'autoscaler', 12));
    await etcd.writer.put(...deployment('checkout', 5, 'latest', 'kubectl-edit', 13));
    await etcd.writer.put(...deployment('cart', 1, '2.0.1', 'helm', 13));
    await etcd.writer.delete('/registry/deployments/shop/cart');
    return {
      settings: { 'etcdList.connections': [{ name: 'staging', endpoints: [etcd.endpoint] }] },
    };
  };
  afterAll(() => etcd.stop());

  describeVSCode([newestVSCode], { name: 'history', prepare }, (workbench) => {
    it('steps through the revisions of a row with the keyboard', async () => {
      const code = workbench();
      const { keyboard } = code.page;
      const panel = await ListPanel.open(code);
      await panel.connect('staging');
      await panel.run({ resource: 'deployments' });
      await panel.button('Columns').click();
      for (const name of ['STORED AS', 'ENCRYPTION']) {
        await panel.frame.getByRole('menuitemcheckbox', { name }).click();
      }
      await keyboard.press('Escape');
      await panel
        .row('checkout')
        .filter({ hasText: /apps\/v1\s*none/ })
        .waitFor();
      await code.screenshot('storage columns');
      await panel.menu(/^Columns/, 'Reset columns');
      await panel.grid.press('Shift+F10');
      await panel.frame.getByRole('menuitem', { name: 'Show history' }).press('Enter');
      await treeRow(code, /^Revision 4 changed .*image.* kubectl-edit/).waitFor();
      await code.page.locator('.part.panel [role=tree]:focus').waitFor();
      await keyboard.press('Home');
      await keyboard.press('Enter');
      await code.page
        .getByRole('tab', { name: /shop\/checkout \(staging, revision 3 ↔ 4\)/ })
        .waitFor();
      await code.page.locator('.monaco-diff-editor .char-insert').first().waitFor();
      // The focused row's tooltip would cover the other revisions.
      const style = await code.page.addStyleTag({ content: '.context-view { opacity: 0 }' });
      await code.screenshot('history', { x: 352, y: 30, width: 924, height: 660 });
      await style.evaluate((element) => element.parentNode?.removeChild(element));
      await keyboard.press('ArrowDown');
      await keyboard.press('Enter');
      await code.page.getByRole('tab', { name: /revision 2 ↔ 3/ }).waitFor();
      await pictures(code, 'history');
    });

    it('opens the last state of a deleted object, even after a compaction', async () => {
      const code = workbench();
      await code.page
        .getByRole('tab', { name: /LIST Explorer/ })
        .first()
        .click();
      await expand(code, /^staging/);
      const deleted = treeRow(code, /^cart\b.*shop\/cart · deleted at revision 6/);
      await rowMenu(code, /^deployments/, 'Show deleted objects', deleted);
      const all = code.page.getByText('Deleted keys on staging.');
      await rowMenu(code, /^staging/, 'Show deleted objects', all);
      await etcd.writer.compact(await etcd.writer.put(...secret('first')));
      await deleted.click();
      expect(await editorShows(code, 'shop/cart:2.0.1')).toContain('its deletion at revision 6');
      await code.screenshot('deleted');
    });

    it('says that a listed Secret has changed, and masks its diff until asked', async () => {
      const code = workbench();
      await code.palette('View: Close All Editors');
      const panel = await ListPanel.open(code);
      await panel.run({ resource: 'secrets' });
      await etcd.writer.put(...secret('second'));
      await panel.row('login').getByRole('gridcell').nth(1).click();
      await editorShows(code, '# Changed since it was listed');
      await code.page.getByRole('button', { name: 'Show history' }).click();
      await treeRow(code, /^Revision 8 changed data.password/).click({
        position: { x: 80, y: 10 },
      });
      const diff = code.page.locator('.monaco-diff-editor');
      await diff.getByText('changed)').first().waitFor();
      expect(await diff.innerText()).not.toContain(btoa('second'));
      await code.screenshot('secret');
      await code.notification(/Values of shop\/login are masked/);
      await diff.locator('.modified .view-line').first().click();
      await code.palette('etcd LIST: Reveal Secret values');
      for (const password of ['first', 'second']) {
        await diff.getByText(btoa(password)).first().waitFor();
      }
    });

    it('shows more than the last 20 changes on request', async () => {
      const code = workbench();
      for (let each = 0; each < 20; each++) await etcd.writer.put(...secret(String(each)));
      await treeRow(code, /^Refresh/).click({ position: { x: 80, y: 10 } });
      await treeRow(code, /^Revision 28 changed/).waitFor();
      await code.page.keyboard.press('End');
      await treeRow(code, /^Show more/).waitFor();
      await code.page.keyboard.press('Enter');
      await treeRow(code, /^Revision 8 changed/).waitFor();
    });

    it('opens the manifests for the recovery of a deleted object', async () => {
      const code = workbench();
      await code.palette('View: Close All Editors');
      await etcd.writer.put(...deployment('search', 3, '3.1.0', 'helm', 20));
      await etcd.writer.delete('/registry/deployments/shop/search');
      const deleted = /^search\b.*shop\/search · deleted at/;
      await rowMenu(code, /^deployments/, 'Show deleted objects', treeRow(code, deleted));
      const unsaved = code.page.locator('.tab.dirty').first();
      await rowMenu(code, deleted, 'Show manifests for recovery', unsaved);
      expect(await editorShows(code, '# Printed 1 of 1 object')).toContain('Protect the disks');
      await code.screenshot('manifests for recovery');
      // The objects are named below the manifests.
      await code.page.locator('.view-line', { hasText: 'Printed' }).first().click();
      await code.page.keyboard.press('Control+End');
      await editorShows(code, 'deployment/search');
    });

    it('offers the recovery of a volume on its row, and warns above its YAML', async () => {
      const code = workbench();
      const discard = () => code.palette('View: Revert and Close Editor');
      await discard();
      const spec = { persistentVolumeReclaimPolicy: 'Delete' };
      const volume = {
        apiVersion: 'v1',
        kind: 'PersistentVolume',
        metadata: { name: 'disk' },
        spec,
      };
      await etcd.writer.put('/registry/persistentvolumes/disk', JSON.stringify(volume));
      const panel = await ListPanel.open(code);
      await panel.run({ resource: 'persistentvolumes' });
      const cell = panel.row('disk').getByRole('gridcell', { name: 'disk' });
      const name = 'Show manifests for recovery';
      await cell.click({ button: 'right' });
      await panel.frame.getByRole('menuitem', { name }).click();
      await editorShows(code, 'patch pv/disk');
      await code.screenshot('recovery of a row');
      await discard();
      await cell.click();
      await editorShows(code, 'can delete its data');
      await code.screenshot('open volume');
    });

    it('asks once for each job in a large database, and recovers the Secret that was replaced', async () => {
      const code = workbench();
      await code.palette('View: Close All Editors');
      await etcd.writer.put(...secret('lost'));
      await etcd.writer.delete(secret('')[0]);
      await etcd.writer.put(...secret('made again'));
      for (let n = 0; n < 30; n++) await etcd.writer.put('/large', 'x'.repeat(1_000_000));
      const search = dialog(code).getByRole('button', { name: 'Search' });
      await rowMenu(code, /^staging/, 'Show deleted objects', search);
      await code.screenshot('question before a replay');
      await search.click();
      const deleted = /^login\b.*shop\/login · deleted at/;
      await rowMenu(code, deleted, 'Show manifests for recovery', search);
      await search.click();
      await code.choose(/Include Secrets/);
      await editorShows(code, '# Printed 1 of 1 object');
      await code.page.keyboard.press('Control+End');
      await editorShows(code, btoa('lost'));
      await code.palette('View: Revert and Close Editor');
    });
  });
});
