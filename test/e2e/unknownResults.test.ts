/** Results that must not pass for more than they show: encrypted, too new, gone, failed or unlike. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { etcdMissing, startEtcd, type RunningEtcd } from '#test/etcd/etcdServer';
import { describeVSCode, newestVSCode } from './support/describeVSCode';
import { treeRow } from './support/explorer';
import { ListPanel } from './support/panel';
import { pageSays } from './support/parts';

const stored = (path: string, apiVersion: string, kind: string, metadata: object, rest = {}) =>
  [`/registry/${path}`, JSON.stringify({ apiVersion, kind, metadata, ...rest })] as const;

const pod = (namespace: string, name: string, app: string) =>
  stored(`pods/${namespace}/${name}`, 'v1', 'Pod', { namespace, name, labels: { app } });

function clusters(group: string, count: number) {
  const name = `clusters.${group}`;
  const names = { kind: 'Cluster', plural: 'clusters', singular: 'cluster' };
  const versions = [{ name: 'v1', served: true, storage: true }];
  const spec = { group, names, scope: 'Cluster', versions };
  const path = `apiextensions.k8s.io/customresourcedefinitions/${name}`;
  return [
    stored(path, 'apiextensions.k8s.io/v1', 'CustomResourceDefinition', { name }, { spec }),
    ...Array.from({ length: count }, (_, i) =>
      stored(`${group}/clusters/c${i}`, `${group}/v1`, 'Cluster', { name: `c${i}` }),
    ),
  ];
}

const involvedObject = { apiVersion: 'v1', kind: 'Pod', namespace: 'shop', name: 'web-c' };
const entries = [
  ...Array.from({ length: 7 }, (_, i) => pod('depot', `crane-${i}`, 'crane')),
  pod('shop', 'web-a', 'web'),
  pod('shop', 'web-b', 'web'),
  ...Array.from({ length: 2129 }, (_, i) => pod('yard', `job-${i}`, 'job')),
  stored('events/shop/e', 'v1', 'Event', { namespace: 'shop', name: 'e' }, { involvedObject }),
  ...clusters('east.example.org', 10),
  ...clusters('west.example.org', 2),
];

const sample = (name: string): Buffer =>
  readFileSync(join(import.meta.dirname, '../../samples', name));

describe.skipIf(etcdMissing('3.7'))('results', () => {
  let etcd: RunningEtcd | undefined;
  let earlier = '';
  afterAll(() => etcd?.stop());
  const prepare = async () => {
    etcd = await startEtcd('3.7');
    await etcd.writer.bulkLoad(entries);
    const revision = await etcd.writer.put(...pod('lab', 'old', 'probe'));
    await etcd.writer.compact(revision);
    await etcd.writer.put(...pod('lab', 'new', 'probe'));
    earlier = String(revision);
    const files = {
      'secrets.db': sample('secrets.db'),
      'encryption.yaml': sample('encryption.yaml'),
      'gone.etcdlist':
        'list pods --resource-version=1 --resource-version-match=Exact\nlist events\n',
    };
    const connections = [{ name: 'shop', endpoints: [etcd.endpoint] }];
    return { files, settings: { 'etcdList.connections': connections } };
  };

  describeVSCode([newestVSCode], { name: 'unknown results', prepare }, (workbench) => {
    const says = async (panel: ListPanel, text: string | RegExp): Promise<void> => {
      await panel.frame.getByText(text).first().waitFor();
    };

    it('says why the requests grow among few keys', async () => {
      const panel = await ListPanel.open(workbench());
      await panel.connect('shop');
      await panel.run({ resource: 'pods', labels: 'app=probe', limit: '1' });
      await says(panel, 'so requests double in size until 1 key matches.');
    });

    it('warns of the pipe of a pasted command', async () => {
      const { page } = workbench();
      const panel = await ListPanel.open(workbench());
      const pasted = '~/shop on main ❯ kubectl get pods -n shop | grep web';
      await page.evaluate((text) => navigator.clipboard.writeText(text), pasted);
      await panel.field('labels').click();
      await page.keyboard.press('Control+V');
      await says(panel, 'Only the command before | is run');
      expect(await panel.field('namespace').inputValue()).toBe('shop');
      await panel.button('Dismiss').click();
    });

    it("says that an Event's object no longer exists, and suggests no other", async () => {
      const panel = await ListPanel.open(workbench());
      await panel.run({ resource: 'events', namespace: '', labels: '', limit: '100' });
      await panel.grid.press('Shift+F10');
      await panel.untilEnded(() =>
        panel.frame.getByRole('menuitem', { name: 'Show object' }).press('Enter'),
      );
      await says(panel, 'This Pod no longer exists');
      expect(await panel.frame.getByText('Did you mean').count()).toBe(0);
      await panel.run({ fields: 'metadata.name=web-d' });
      await says(panel, 'Did you mean');
      await says(panel, 'No resources found');
    });

    it('does not compare two resources of one kind', async () => {
      const panel = await ListPanel.open(workbench());
      await panel.run({ resource: 'clusters.east.example.org', namespace: '', fields: '' });
      await panel.pressInMore('Pin');
      await panel.run({ resource: 'clusters.west.example.org' });
      await says(panel, 'they list different resources');
      await panel.button('Unpin').click();
    });

    it('says what a resourceVersion without a limit means, and reads it exactly', async () => {
      const panel = await ListPanel.open(workbench());
      await panel.run({ resource: 'pods', namespace: 'lab', limit: '', resourceVersion: earlier });
      await panel.footerSays(/^2 rows/);
      await says(panel, 'means "not older than"');
      await panel.follow(`Read exactly revision ${earlier}`);
      await panel.footerSays(/^1 row/);
      expect(await panel.totals.innerText()).not.toMatch(/not older than|Read exactly/);
    });

    it('gives a failed query no count of rows', async () => {
      const code = workbench();
      await code.openFile('gone.etcdlist');
      await code.palette('etcd LIST: Run all queries in file');
      expect(await pageSays(code, 'results.txt', /410/)).toMatch(/No\sresult/);
      await code.palette('View: Close All Editors');
    });

    it('calls the matches of encrypted objects unknown, and asks for their keys', async () => {
      const code = workbench();
      await code.palette('View: Show Explorer');
      await treeRow(code, /^secrets\.db/).click({ button: 'right' });
      await code.page.getByRole('menuitem', { name: 'Open etcd snapshot' }).hover();
      await code.page.keyboard.press('Enter');
      await code.statusBarItem(/^secrets\.db · snapshot$/).waitFor();
      const panel = await ListPanel.open(code);
      while (await panel.frame.locator('.chips .chip').first().isVisible()) {
        await panel.frame.locator('.chips .chip').first().click();
      }

      const ask = 'Choose EncryptionConfiguration…';
      await panel.run({ resource: 'secrets', namespace: '', labels: '!old', limit: '100' });
      await panel.planSays(/^no result/);
      await panel.button(ask).waitFor();
      expect(await panel.frame.getByText(/keys? matched/).count()).toBe(0);
      await panel.follow('Skip unreadable objects');
      await panel.planSays(/^unknown/);
      await says(panel, 'Matches are unknown: 3 objects could not be read');
      await panel.button(ask).click();
      await code.quickInput.getByText('encryption.yaml', { exact: true }).click();
      await panel.footerSays(/^3 rows · complete/);
    });
  });
});
