/** An etcd that holds no Kubernetes: its tree, its lists and its values. */
import { afterAll, describe, expect, it } from 'vitest';
import { etcdMissing, startEtcd, type RunningEtcd } from '#test/etcd/etcdServer';
import { describeVSCode, newestVSCode } from './support/describeVSCode';
import { expand, pictures, treeRow } from './support/explorer';
import { ListPanel } from './support/panel';

const entries: (readonly [string, string])[] = [
  ['config/db/host', 'db-1.internal'],
  ['config/db/pool', '{"min":2,"max":40}'],
  ['config/db/port', '5432'],
  ['config/flags/new-checkout', '{"enabled":true,"percent":25}'],
  ['config/flags/search', '{"enabled":false}'],
  ['config/log-level', 'info'],
  ['leader', 'worker-2'],
  ...Array.from({ length: 120 }, (_, i) => [`/services/web/${i}`, `10.0.0.${i}:8080`] as const),
  ...Array.from({ length: 11 }, (_, i) => [`/locks/job-${i}`, 'worker-1'] as const),
];

describe.skipIf(etcdMissing('3.7'))('on an etcd without Kubernetes', () => {
  let etcd: RunningEtcd | undefined;
  afterAll(() => etcd?.stop());
  const prepare = async () => {
    etcd = await startEtcd('3.7');
    await etcd.writer.bulkLoad(entries);
    return { settings: { 'etcdList.connections': [{ name: 'shop', endpoints: [etcd.endpoint] }] } };
  };

  describeVSCode([newestVSCode], { name: 'plain etcd', newWindow: false, prepare }, (workbench) => {
    it('completes a prefix level by level with the keyboard', async () => {
      const panel = await ListPanel.open(workbench());
      await panel.button('Connect to shop').click();
      await panel.connectedTo('shop');
      const input = panel.frame.getByRole('combobox', { name: 'resource', exact: true });
      await input.fill('conf');
      await panel.frame.getByRole('option', { name: /"config\/".*6 keys/ }).waitFor();
      await input.press('Tab');
      await input.press('d');
      await panel.frame.getByRole('option', { name: /"config\/db\/".*3 keys/ }).waitFor();
      await input.press('Tab');
      expect(await input.inputValue()).toBe('"config/db/"');
      await panel.untilEnded(() => input.press('Enter'));
      await panel.footerSays(/^3 rows/);
    });

    it('lists a prefix of the tree, and opens a value as JSON', async () => {
      const code = workbench();
      await code.palette('View: Show LIST Explorer');
      await expand(code, /^shop etcd/);
      await treeRow(code, /^\/services\/ 120/).waitFor();
      await expand(code, /^config\/ 6/);
      await treeRow(code, /^db\/ 3/).waitFor();
      const panel = await ListPanel.find(code);
      const row = treeRow(code, /^config\/ 6/);
      await row.hover();
      await panel.untilEnded(() => row.getByRole('button', { name: 'List' }).click());
      await panel.footerSays(/^6 rows/);
      await panel.button('Show values').click();
      await panel.frame.getByText('db-1.internal').waitFor();
      await pictures(code, 'plain-etcd');
      await panel.frame.getByRole('gridcell', { name: 'config/db/pool' }).dblclick();
      await code.page.getByRole('tab', { name: /pool \(shop\)\.json/ }).waitFor();
    });
  });
});
