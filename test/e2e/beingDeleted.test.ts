/** Objects that a finalizer holds, and a namespace that was made again, on a real etcd. */
import { afterAll, describe, expect, it } from 'vitest';
import { etcdMissing, startEtcd, type RunningEtcd } from '#test/etcd/etcdServer';
import { describeVSCode, newestVSCode } from './support/describeVSCode';
import { expand, rowMenu } from './support/explorer';
import { ListPanel } from './support/panel';
import { editorShows } from './support/parts';

const NAMESPACE = '/registry/namespaces/yard';
const namespace = JSON.stringify({
  apiVersion: 'v1',
  kind: 'Namespace',
  metadata: { name: 'yard' },
});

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

  describeVSCode([newestVSCode], { name: 'being deleted', prepare }, (workbench) => {
    it('marks the row of an object that is being deleted, and names its finalizer', async () => {
      const code = workbench();
      const panel = await ListPanel.open(code);
      await panel.connect('staging');
      await panel.run({ resource: 'configmaps' });
      await panel.frame
        .getByText(/held by the finalizer a.example\/guard/)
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
      for (let tabs = 0; tabs < 2; tabs++) await code.palette('View: Revert and Close Editor');
    });
  });
});
