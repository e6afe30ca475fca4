/** Objects that a finalizer holds, a namespace that was made again, and a deleted CRD, on a real etcd. */
import { afterAll, describe, expect, it } from 'vitest';
import { etcdMissing, startEtcd, type RunningEtcd } from '#test/etcd/etcdServer';
import { describeVSCode, newestVSCode } from './support/describeVSCode';
import { expand, rowMenu, treeRow } from './support/explorer';
import { ListPanel } from './support/panel';
import { editorShows, pageSays } from './support/parts';

const NAMESPACE = '/registry/namespaces/yard';
const namespace = JSON.stringify({
  apiVersion: 'v1',
  kind: 'Namespace',
  metadata: { name: 'yard' },
});

const terminating = {
  apiVersion: 'v1',
  kind: 'Namespace',
  metadata: {
    name: 'dock',
    deletionTimestamp: '2026-01-02T03:04:05Z',
    finalizers: ['a.example/tenant'],
  },
  spec: { finalizers: ['kubernetes'] },
  status: {
    phase: 'Terminating',
    conditions: [{ type: 'NamespaceContentRemaining', status: 'True', message: 'configmaps' }],
  },
};

const CRD = '/registry/apiextensions.k8s.io/customresourcedefinitions/tariffs.a.example';
const definition = JSON.stringify({
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  metadata: { name: 'tariffs.a.example' },
  spec: {
    group: 'a.example',
    scope: 'Cluster',
    names: { plural: 'tariffs', kind: 'Tariff' },
    versions: [{ name: 'v1', served: true, storage: true }],
  },
});
const files = { 'yard.etcdlist': 'list configmaps -n yard\n\n###\nlist namespaces\n' };

function configMap(name: string, more: object = {}): [string, string] {
  const metadata = { name, namespace: 'yard', ...more };
  const object = { apiVersion: 'v1', kind: 'ConfigMap', metadata };
  return [`/registry/configmaps/yard/${name}`, JSON.stringify(object)];
}

describe.skipIf(etcdMissing('3.7'))('with etcd', () => {
  let etcd: RunningEtcd;
  const prepare = async () => {
    etcd = await startEtcd('3.7');
    await etcd.writer.put(NAMESPACE, namespace);
    await etcd.writer.put(...configMap('lost'));
    await etcd.writer.delete(configMap('lost')[0]);
    await etcd.writer.delete(NAMESPACE);
    await etcd.writer.put(NAMESPACE, namespace);
    await etcd.writer.put(...configMap('plain'));
    await etcd.writer.put(...configMap('held'));
    const mark = { deletionTimestamp: '2026-01-02T03:04:05Z', finalizers: ['a.example/guard'] };
    await etcd.writer.put(...configMap('held', mark));
    return {
      settings: { 'etcdList.connections': [{ name: 'staging', endpoints: [etcd.endpoint] }] },
    };
  };
  afterAll(() => etcd.stop());

  describeVSCode([newestVSCode], { name: 'being deleted', files, prepare }, (workbench) => {
    it('marks the row of an object that is being deleted, and names its finalizer', async () => {
      const code = workbench();
      const panel = await ListPanel.open(code);
      await panel.connect('staging');
      await panel.run({ resource: 'configmaps' });
      await panel.frame
        .getByText(/It has the finalizer a.example\/guard/)
        .first()
        .waitFor();
      const marks = ['held', 'plain'].map((name) =>
        panel.row(name).getAttribute('aria-description'),
      );
      expect(await Promise.all(marks)).toEqual(['being deleted', null]);
      await code.screenshot('marked row');
    });

    it('offers the revision of the earlier namespace', async () => {
      const code = workbench();
      await code.page
        .getByRole('tab', { name: /LIST Explorer/ })
        .first()
        .click();
      await expand(code, /^staging/);
      await expand(code, /^configmaps/);
      const button = code.page.getByRole('button', { name: 'Show revision 3' });
      await rowMenu(code, /^yard/, 'Show manifests for recovery', button);
      await code.screenshot('namespace made again');
      await button.click();
      await editorShows(code, 'as of revision 3');
      await code.page.keyboard.press('Control+End');
      await editorShows(code, 'name: lost');

      // On a busy machine, `rowMenu` may have opened the manifests twice.
      const unsaved = code.page.locator('.tab.dirty');
      for (let tabs = await unsaved.count(); tabs > 0; tabs--) {
        await code.palette('View: Revert and Close Editor');
        await expect.poll(() => unsaved.count()).toBe(tabs - 1);
      }
    });

    it('has the command for the objects of a deleted CRD', async () => {
      const code = workbench();
      const revision = await etcd.writer.put(CRD, definition);
      await etcd.writer.delete(CRD);
      const deleted = /^tariffs\.a\.example.*deleted at/;
      await rowMenu(code, /^staging/, 'Show deleted objects', treeRow(code, deleted));
      const unsaved = code.page.locator('.tab.dirty').first();
      await rowMenu(code, deleted, 'Show manifests for recovery', unsaved);
      await code.palette('View: Toggle Panel Visibility');
      const text = await editorShows(code, 'The objects of the CRD tariffs.a.example.');
      expect(text).toContain(`recover tariffs.a.example --revision=${revision} --endpoints`);
      await code.screenshot('recovery of a CRD');
      await code.palette('View: Revert and Close Editor');
    });

    it("names the finalizer in a query file's results", async () => {
      const code = workbench();
      await code.palette('View: Close All Editors');
      await code.openFile('yard.etcdlist');
      await code.page
        .locator('.codelens-decoration a', { hasText: /^Run all$/ })
        .first()
        .click();
      await pageSays(code, 'results.txt', /1 object \(held\) is being deleted/);
      await code.screenshot('results of a query file');
    });

    it('leads from a Terminating namespace to what is left in it', async () => {
      const code = workbench();
      await etcd.writer.put('/registry/namespaces/dock', JSON.stringify(terminating));
      await etcd.writer.put(
        '/registry/configmaps/dock/left',
        configMap('left', { namespace: 'dock' })[1],
      );
      await code.palette('View: Close All Editors');
      const panel = await ListPanel.open(code);
      await panel.run({ resource: 'namespaces' });
      await panel.frame.getByText(/It has the condition NamespaceContentRemaining/).waitFor();
      await panel.row('dock').click();
      await panel.frame.getByText('This object is being deleted. It has the finalizer').waitFor();
      await code.screenshot('Terminating namespace');
      await panel.follow('Show all kinds, including Secrets');
      await panel.row('left').waitFor();
      await panel.frame.getByText(/The namespace dock is Terminating/).waitFor();
      await code.screenshot('all kinds of a Terminating namespace');
    });

    it('keeps the row of a deleted object that etcd has compacted', async () => {
      const code = workbench();
      await etcd.writer.put(...configMap('only-copy'));
      await etcd.writer.delete(configMap('only-copy')[0]);
      await rowMenu(code, /^staging/, 'Show deleted objects', treeRow(code, /^only-copy/));
      await etcd.writer.compact(await etcd.writer.put(...configMap('later')));
      await treeRow(code, /^Refresh/).click();
      await treeRow(code, /^only-copy.*compacted/).click();
      await editorShows(code, 'name: only-copy');
      await code.screenshot('compacted row');
      await code.palette('View: Toggle Panel Visibility');
    });
  });
});
