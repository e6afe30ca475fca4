/** The question within a large run, and the one record that the panel and History show of it. */
import { afterAll, describe, expect, it } from 'vitest';
import { etcdMissing, startEtcd, type RunningEtcd } from '#test/etcd/etcdServer';
import { describeVSCode, newestVSCode } from './support/describeVSCode';
import { ListPanel } from './support/panel';
import { dialog, pageSays } from './support/parts';
import { pods } from './support/pods';
import { until } from './support/waiting';

/** Each has 0.2 MB, so they are 26 MB in all. */
const MAPS = 130;
const files = {
  'maps.etcdlist': 'kubectl get configmaps -n shop --chunk-size=10\nkubectl get pods -A\n',
};

function configMap(i: number): [string, string] {
  const metadata = { name: `map-${100 + i}`, namespace: 'shop' };
  const map = { apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { a: 'x'.repeat(2e5) } };
  return [`/registry/configmaps/shop/${metadata.name}`, JSON.stringify(map)];
}

describe.skipIf(etcdMissing('3.7'))('with etcd', () => {
  let etcd: RunningEtcd;
  const prepare = async () => {
    etcd = await startEtcd('3.7');
    await etcd.writer.bulkLoad(pods(10));
    for (let i = 0; i < MAPS; i++) await etcd.writer.put(...configMap(i));
    return {
      settings: { 'etcdList.connections': [{ name: 'staging', endpoints: [etcd.endpoint] }] },
    };
  };
  afterAll(() => etcd.stop());

  async function expireRevisions(): Promise<void> {
    await etcd.writer.put('/other', 'a');
    await etcd.writer.compact(await etcd.writer.put('/other', 'b'));
  }

  describeVSCode([newestVSCode], { name: 'large runs', files, prepare }, (workbench) => {
    let panel: ListPanel;

    async function answer(question: RegExp, button: string, picture: string): Promise<void> {
      const code = workbench();
      await dialog(code).getByText(question).waitFor();
      await code.screenshot(picture);
      await dialog(code).getByRole('button', { name: button, exact: true }).click();
    }

    async function showNewestOfHistory(): Promise<void> {
      await panel.more();
      await panel.button('History').click();
      await panel.frame.getByRole('menuitem').first().click();
      await panel.footerSays(/from history/);
    }

    it('keeps the note on mixed revisions in History', async () => {
      panel = await ListPanel.open(workbench());
      await panel.connect('staging');
      await panel.run({ limit: '5' });
      await expireRevisions();
      await panel.follow('Next page');
      await panel.follow('Continue at latest revision');
      await showNewestOfHistory();
      await panel.frame.getByText(/This list mixes revisions/).waitFor();
      await workbench().screenshot('mixed revisions in History');
    });

    it('asks in a query file, and keeps the rows after a no', async () => {
      const code = workbench();
      await code.openFile('maps.etcdlist');
      await code.page.locator('.codelens-decoration a', { hasText: 'Run all' }).first().click();
      await answer(
        /^This list has read 20 MB for 100 ConfigMaps so far, with 30 more/,
        'Cancel',
        'query file',
      );
      await pageSays(code, 'results.txt', /stopped/i);
      await code.screenshot('query file after a no');
      await code.palette('View: Close All Editors');
      panel = await ListPanel.open(code);
    });

    it('asks before the list with which a watch begins, and a no turns it off', async () => {
      const code = workbench();
      const watch = panel.frame.getByRole('switch', { name: 'Watch' });
      await panel.run({ resource: 'configmaps', namespace: 'shop', limit: '10' });
      await expireRevisions();
      await watch.click();
      await answer(
        /^This list has read 20 MB for 100 ConfigMaps so far\. Read the rest/,
        'Cancel',
        'watch',
      );
      await until('the end of the watch', async () => !(await watch.isChecked()));
      await panel.footerSays(/^10 of 130 rows/);
      await code.screenshot('watch after a no');
    });

    it('marks the export of a declined run, and has the cost once it has gone on', async () => {
      const code = workbench();
      await panel.run({ limit: '10' });
      await panel.button('Fetch all pages').click();
      await answer(
        /^This list has read 20 MB for 100 ConfigMaps since you continued it, with 20 /,
        'Cancel',
        'panel',
      );
      await panel.footerSays(/^110 rows · stopped/);
      await code.screenshot('panel after a no');
      await panel.menu('Export', /^Rows as CSV…/);
      await until('a name that is offered', async () =>
        (await code.quickBox.inputValue()).endsWith('.incomplete.csv'),
      );
      await code.quickBox.press('Escape');

      await panel.follow('Fetch all pages');
      await panel.footerSays(/^130 rows · complete/);
      await panel.planSays(/^130 ConfigMaps from 130 keys/);
      const keysOfServer = panel.totals.locator('.lane-keys').first();
      await keysOfServer.filter({ hasNotText: /unknown|…/ }).waitFor();
      const plan = await panel.planText();
      await code.screenshot('gone on');
      await showNewestOfHistory();
      expect(await panel.planText()).toBe(plan);
    });

    it('remembers a yes when a watch must list again', async () => {
      const code = workbench();
      await panel.ask({ limit: '' });
      await panel.untilEnded(async () => {
        await panel.button('Run').click();
        await answer(/^This reads all 130 configmaps/, 'Read everything', 'no limit');
      });
      await expireRevisions();
      await panel.frame.getByRole('switch', { name: 'Watch' }).click();
      await panel.frame.getByText(/listed again/).waitFor();
      await panel.footerSays(/^130 rows · complete · watching/);
      await code.screenshot('watch after a yes');
      expect(code.panelErrors).toEqual([]);
    });
  });
});
