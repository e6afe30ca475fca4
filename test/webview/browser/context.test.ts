/** The panel on a kubeconfig context, and how it offers and keeps its source. */
import { join } from 'node:path';
import type { Browser } from 'playwright-core';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { FailureError } from '#protocol/messages/errors';
import type { HistoryEntry, ListParams } from '#protocol/model';
import { emptyQuery } from '../../../webview/panel/query/query';
import { launch, noBrowser, openPanel, patienceMs, root } from '../support/browser';
import type { OpenOptions, Panel } from '../support/browser';
import {
  allPages,
  firstPage,
  footerSays,
  pasteForContext,
  withContext,
} from '../support/contextStates';
import * as data from '../support/data';
import * as served from '../support/served';
import { themes } from '../support/themes';

describe.skipIf(noBrowser)('the panel', () => {
  let browser: Browser;
  let panel: Panel;
  beforeAll(async () => {
    browser = await launch();
  });
  afterEach(async () => {
    expect(panel.faults).toEqual([]);
    await panel.close();
  });
  afterAll(() => browser.close());

  const open = async (prepare: OpenOptions['prepare'], options: OpenOptions = {}) => {
    panel = await openPanel(browser, { ...options, ...(prepare && { prepare }) });
  };
  const textOf = (selector: string) => panel.page.locator(selector).innerText();
  const menuItems = () => panel.page.locator('.menu-item-text:visible').allInnerTexts();
  const hasFocus = (selector: string) => panel.page.locator(`${selector}:focus`).waitFor();
  const queryHasFocus = () => hasFocus('.labelSelector input');
  const disconnected: OpenOptions['prepare'] = (host) => {
    host.start = { ...data.start({ state: 'disconnected' }), connections: served.manySources };
  };

  describe('on a context', () => {
    it('sums the pages of a walk, and draws its keys but no bars', async () => {
      await open(withContext(served.forbidden), { width: 1400, height: 620 });
      await allPages(panel);
      expect(await panel.lanes()).toEqual([
        '0 keys assuming default settings → Your API server 1.34 scans 4,806 cached objects → 300 Pods 3 pages · 690.0 kB · 144 ms',
      ]);
      expect(await textOf('.plan-note')).toBe(
        "Your API server scans its cache again for each page, so an object can count more than once. The API server's own counters are unknown: this user may not read /metrics.",
      );
      expect(await panel.page.locator('.chart-box .bar').count()).toBe(0);
      expect(await textOf('.strip-labels')).toBe('3,003 checked');
      await panel.unfold('More');
      expect(await panel.button('Run with server counters').count()).toBe(0);
      await panel.page.getByRole('columnheader', { name: 'JSON SIZE' }).waitFor();
    });

    it("says that the counters include other clients' lists", async () => {
      await open(withContext({ counts: { ...served.fromCache.counts, otherLists: 2 } }));
      await firstPage(panel);
      expect(await textOf('.plan-note')).toBe(
        "Not measured: the server's counters include 2 lists of other clients.",
      );
    });

    it('draws the inferred pages and keys, marked as such, and names our own reads', async () => {
      await open(withContext({}), { width: 1400, height: 620 });
      await firstPage(panel);
      await expect
        .poll(() => panel.page.locator('.chart-box .size').allTextContents())
        .toEqual(['100', '200', '400', '800']);
      expect(await textOf('.chart-fold')).toBe(
        'Without a cache: etcd cannot filter by label, so requests double in size until 100 keys match.',
      );
      expect(await panel.page.locator('.strip-labels li').allInnerTexts()).toEqual([
        '1,200 checked',
        '300 fetched, not needed',
        '1,503 not read',
      ]);
      expect(await panel.page.locator('.chart-box .matches').count()).toBe(0);
      if (process.env['PICTURES'] === '1') await takePictures(panel, 'context-worked-out');
      await panel.page.locator('.chart-box .bar').last().click();
      expect(await textOf('.trips .row.selected')).toMatch(/^1\s+100\s+100\s+230.0 kB/);
      expect(await textOf('.trips-box .hint')).toContain('2 extra requests (2.0 kB)');
    });

    it('says how many objects a search had to fetch', async () => {
      await open(withContext({ sent: 300 }));
      await firstPage(panel);
      await panel.says('it sent 300 whole objects, and we kept 100.');
    });

    it('shows who served each page that has a token', async () => {
      await open(
        (host) => {
          withContext(served.forbidden)(host);
          host.list = served.servedList(served.forbidden, ['cache', 'etcd']);
        },
        { width: 900, height: 620 },
      );
      await allPages(panel);
      await panel.page.getByRole('tab', { name: 'Requests' }).click();
      await panel.says('Served by');
      expect(await textOf('.trips-box .hint')).toContain('continue token shows who served it');
      expect(await panel.page.locator('.trips .grid-body .cell.text').allInnerTexts()).toEqual([
        'watch cache',
        'etcd',
        '–',
      ]);
      if (process.env['PICTURES'] === '1') await takePictures(panel, 'context-served-by');
    });

    it('shows rows and starts a watch while the pages are still being inferred', async () => {
      await open(withContext({ continue: '' }));
      panel.host.openEnded.add('etcdCost');
      panel.host.handlers.etcdCost = () => new Promise(() => undefined);
      await panel.run();
      await footerSays(panel, '100 rows · complete');
      expect(await textOf('.lane-keys')).toBe('…');
      await panel.page.getByRole('switch', { name: 'Watch' }).click();
      await expect.poll(() => panel.host.called('watch')).toHaveLength(1);
    });

    it('offers no counters to a user who may not read them', async () => {
      await open(withContext({}));
      panel.host.handlers.etcdCost = () =>
        Promise.resolve({ ...served.firstPageCost, isMetricsForbidden: true });
      await firstPage(panel);
      await panel.unfold('More');
      expect(await panel.button('Run with server counters').count()).toBe(0);
    });

    it('says why the chart is gone after a later page was stopped', async () => {
      await open(withContext({}));
      await firstPage(panel);
      const { list } = panel.host;
      const failure = { code: 'cancelled', sentence: 'Stopped.' } as const;
      panel.host.list = async (...given) => ({ ...(await list(...given)), failure });
      await panel.button('Next page').click();
      await footerSays(panel, 'stopped');
      expect(await panel.lanes()).toEqual([
        'keys unknown → Your API server the list stopped early → 200 Pods stopped',
      ]);
    });

    it("says why a stored run without etcd's pages has no chart", async () => {
      await open(withContext({}));
      await panel.host.tell('showPast', {
        at: data.now,
        connection: 'prod',
        query: emptyQuery,
        requests: [],
        pages: [served.page(1)],
        total: served.servedTotal(),
      });
      expect(await textOf('.lane-keys')).toBe('keys unknown');
    });

    it('says in one line why it draws nothing', async () => {
      await open(withContext({}));
      panel.host.handlers.etcdCost = () =>
        Promise.resolve({ lists: [{ why: 'noCount', ownRequests: [] }] });
      await firstPage(panel);
      await panel.page.getByText('did not say how many objects follow').waitFor();
      expect(await panel.page.locator('.chart-box').isHidden()).toBe(true);
    });

    it('asks for the counters only after the button, and only for the pages of that run', async () => {
      await open(withContext({}));
      const asked = () =>
        (panel.host.called('list') as ListParams[]).map((list) => list.serverCounters === true);
      await firstPage(panel);
      await panel.button('Next page').click();
      await footerSays(panel, '200 rows');
      panel.host.list = served.servedList(served.fromCache);
      await panel.pressInMore('Run with server counters');
      await expect.poll(asked).toHaveLength(3);
      await footerSays(panel, '200 rows · more');
      await panel.button('Next page').click();
      await footerSays(panel, '300 rows');
      await panel.run();
      await expect.poll(asked).toEqual([false, false, true, true, false]);
    });

    it('names the caller of an audit log before the verdict', async () => {
      await open(withContext(served.fromCache));
      const inLog = {
        caller: 'inventory',
        requests: 40,
        finding: 'It lists all pods.',
        source: null,
      };
      await panel.host.tell('explainQuery', { query: emptyQuery, inLog });
      await panel.page.locator('.explain-verdict h2').first().waitFor();
      expect(await textOf('.explain-verdict')).toMatch(
        /^From the audit log: inventory sent 40 requests like this\s+It lists all pods\./,
      );
    });

    it("says that an example's counts are not the cluster's, until the list runs", async () => {
      await open(withContext(served.fromCache));
      const example = { query: emptyQuery, counts: { keys: '20000' }, isExample: true } as const;
      await panel.host.tell('explainQuery', example);
      const note = panel.page.getByText("The counts below are an example, not your cluster's.");
      await note.waitFor();
      await panel.run();
      await note.waitFor({ state: 'detached' });
    });

    it('says first that the requests of an audit log all failed, and why', async () => {
      await open(withContext(served.fromCache));
      const inLog = { caller: 'sync', requests: 40, failure: '504: too slow', source: null };
      await panel.host.tell('explainQuery', { query: emptyQuery, inLog });
      await panel.page.locator('.explain-verdict h2').first().waitFor();
      expect(await textOf('.explain-verdict')).toMatch(
        /^From the audit log: sync sent 40 requests like this, and all failed\s+.*504: too slow/,
      );
    });

    it('hides what the source cannot do, unless it is set', async () => {
      await open(withContext(served.fromCache));
      await panel.unfold('More');
      const controls = [
        panel.page.getByRole('combobox', { name: 'Read mode' }),
        panel.page.getByRole('combobox', { name: 'Serve from', exact: true }),
        panel.page.getByRole('checkbox', { name: 'Skip unreadable objects' }),
        panel.button('Compare ways to read…'),
      ];
      const shown = async () => {
        await panel.settled();
        return Promise.all(controls.map((control) => control.isVisible()));
      };
      expect(await shown()).toEqual([false, false, false, false]);
      const query = { ...emptyQuery, readMode: 'stream' } as const;
      await panel.host.tell('explainQuery', { query });
      expect(await shown()).toEqual([true, false, false, false]);
      await panel.host.tell('status', data.connected());
      expect(await shown()).toEqual([true, true, true, true]);
    });

    it('offers to run without the options that a context refuses', async () => {
      await open(withContext(served.fromCache));
      const { list } = panel.host;
      const sentence = 'An API server cannot skip unreadable objects.';
      panel.host.list = () => Promise.reject(new FailureError({ code: 'badRequest', sentence }));
      const query = { ...emptyQuery, limit: '7', readMode: 'pages', skipUnreadable: true } as const;
      await panel.host.tell('runQuery', { handle: panel.host.handle, query, follow: false });
      await panel.button('Run without unsupported options').waitFor();
      panel.host.list = list;
      await panel.button('Run without unsupported options').click();
      await footerSays(panel, '100 rows');
      expect(panel.host.called('list').at(-1)).toMatchObject({
        query: { limit: '7', readMode: 'auto', skipUnreadable: false },
      });
      expect(await panel.page.locator('.chip-text').allInnerTexts()).toEqual([]);
      expect(await panel.textbox('limit').inputValue()).toBe('7');
    });

    it('offers no etcdctl command, and exports the pages as measured', async () => {
      await open(withContext(served.forbidden));
      await firstPage(panel);
      await panel.button('Copy').click();
      expect(await menuItems()).toEqual([
        'As kubectl',
        'As kubectl --raw',
        'As API path',
        'As etcd-list',
      ]);
      await panel.page.getByRole('menuitem', { name: 'As kubectl all pages' }).waitFor();
      await panel.page.keyboard.press('Escape');
      await panel.button('Export').click();
      await panel.page.getByRole('menuitem', { name: /^Request log/ }).click();
      await panel.settled();
      const [{ text }] = panel.host.called('export') as [{ text: string }];
      const lines = text.trim().split('\n');
      expect(lines.map((line) => JSON.parse(line) as unknown)).toEqual([
        { type: 'page', ...served.page(1) },
        { type: 'workedOut', ...served.firstPageCost.lists[0] },
        { type: 'served', ...served.servedTotal(served.forbidden) },
      ]);
      await panel.button('Export').click();
      await panel.page.getByRole('menuitem', { name: /^Rows as JSON/ }).click();
      await panel.settled();
      const rows = panel.host.called('export').at(-1) as { text: string };
      expect(rows.text).toContain('nginx-000099');
      expect(rows.text).not.toContain('keyHex');
    });

    it('offers the replacement token of a 410', async () => {
      await open(withContext(served.fromCache));
      await firstPage(panel);
      const { list } = panel.host;
      const refused = { returned: 0, bytes: 0, durationMs: 5, continue: '', resourceVersion: null };
      panel.host.list = () =>
        Promise.resolve({ ...served.servedDone(refused), failure: data.expired });
      await panel.button('Next page').click();
      await panel.page.getByText('100 Pods failed').waitFor();
      panel.host.list = list;
      await panel.button('Continue at latest revision').click();
      await footerSays(panel, '200 rows');
      expect(panel.host.called('list').at(-1)).toMatchObject({
        more: { run: { failure: data.expired, total: { returned: 100 } }, atLatest: true },
      });
    });

    it('runs a cheaper way beside the pinned run', async () => {
      await open(withContext(served.fromCache));
      panel.host.list = served.listInShop;
      await panel.run();
      await panel.button('Why?').click();
      const namespace = 'shop';
      await panel.page.getByRole('button', { name: `Run in ${namespace}` }).press('Enter');
      await expect
        .poll(() => panel.host.called('list'))
        .toMatchObject([{}, { query: { namespace } }]);
      await panel.page.getByRole('row', { name: /^Difference/ }).waitFor();
      // The button has gone with the run, and its section keeps the focus.
      await hasFocus('.cheaper');
    });

    it('begins Explain with Cheaper, repeats no figure, and shows what Why? asks for', async () => {
      await open(withContext({}), { height: 600 });
      await firstPage(panel);
      await panel.button('Why?').click();
      await panel.says('Flow control');
      const why = await panel.page.locator('#why-run > p').boundingBox();
      expect(why!.y).toBeLessThan(600);
      expect(await textOf('.explain-tab')).toMatch(/^Cheaper\n/);
      expect(await textOf('.explain-tab')).not.toMatch(/3,003|1,500|50,000|230/);
    });

    it('links the guide even if no way is cheaper', async () => {
      await open(withContext(served.fromCache));
      panel.host.handlers.explain = (params) => {
        const answer = data.explained(params);
        return Promise.resolve({ ...answer, summary: { ...answer.summary, cheaper: [] } });
      };
      await panel.tab('Explain').click();
      await panel.button('Guide: Make a list cheaper').waitFor();
      expect(await textOf('.cheaper')).toBe('Guide: Make a list cheaper');
    });

    it('offers to measure', async () => {
      await open(withContext(served.fromCache));
      await firstPage(panel);
      await panel.button('Why?').click();
      await panel.page.getByText('Estimate for another cluster size').click();
      await panel.page.getByText('select Measure to sample').waitFor();
      await panel.settled();
      expect(await panel.button('Measure').isDisabled()).toBe(false);
    });
  });

  describe('without a connection', () => {
    it('offers the source used last, the demo, a new etcd, and a search of all', async () => {
      await open(disconnected);
      expect(await panel.page.locator('.empty vscode-button').allInnerTexts()).toEqual([
        'Connect to prod',
        'Try the demo cluster',
        'New etcd connection…',
        'Other ways to connect…',
      ]);
      await panel.button('Other ways to connect…').click();
      await panel.settled();
      expect(panel.host.called('chooseConnection')).toHaveLength(1);
      await panel.host.tell('status', served.onContext('eks-team-40'));
      await panel.page.getByRole('button', { name: 'Connection: eks-team-40' }).click();
      await panel.page.getByRole('menuitemradio', { name: 'eks-team-40', checked: true }).waitFor();
    });

    it('opens the connection menu on Enter, and returns to the query', async () => {
      await open(disconnected);
      await panel.textbox('labels').press('Enter');
      await hasFocus('.connection .menu-item');
      await panel.page.keyboard.press('ArrowDown');
      await panel.page.keyboard.press('Enter');
      await panel.button('List Pods').waitFor();
      await queryHasFocus();
      expect(panel.host.called('connect')).toEqual([
        { source: { kind: 'context', id: 'eks-team-1' } },
      ]);
    });

    it('focuses the query after connecting from the empty page', async () => {
      await open(disconnected);
      panel.host.handlers.connect = () => Promise.resolve({ state: 'disconnected' });
      await panel.host.tell('connections', served.manySources.toReversed());
      await panel.button('Connect to monday.db').click();
      await panel.host.tell('status', { state: 'connecting', name: 'monday.db' });
      await panel.settled();
      await panel.host.tell('status', data.connected());
      await panel.button('List Pods').waitFor();
      await panel.settled();
      await queryHasFocus();
      expect(panel.host.called('connect')).toEqual([
        { source: { kind: 'snapshot', id: '/backups/monday.db' } },
      ]);
    });
  });

  describe('with a query for another source', () => {
    const command = 'kubectl get nodes --context eks-prod';

    it.each([command, '--context eks-prod'])('does not run "%s" elsewhere', async (text) => {
      await open(undefined);
      await pasteForContext(panel, text);
      await panel.textbox('labels').fill('a=b');
      await panel.textbox('labels').press('Enter');
      await hasFocus('.intended vscode-button');
      expect(await textOf('.intended p')).toBe(
        'The pasted command is for the context "eks-prod", but you are connected to the etcd "prod".',
      );
      expect([...panel.host.called('list'), ...panel.host.called('connect')]).toEqual([]);
      await panel.page.keyboard.press('Enter');
      await panel.page.locator('.intended').waitFor({ state: 'detached' });
      await panel.run();
      await footerSays(panel, '100 rows');
      expect(await textOf('.run-of')).toContain('· eks-prod');
    });

    it('shows no warning when connected to the pasted context, or after another paste', async () => {
      await open(undefined);
      await pasteForContext(panel, command);
      await pasteForContext(panel, '--context eks-prod');
      await panel.page.locator('.intended').waitFor();
      await pasteForContext(panel, 'kubectl get nodes');
      expect(await panel.page.locator('.intended').count()).toBe(0);
      await panel.host.tell('status', served.onContext());
      await pasteForContext(panel, command);
      expect(await panel.page.locator('.intended').count()).toBe(0);
    });

    it('asks before it reruns a history entry on another source with the same name', async () => {
      await open(undefined);
      const entry: HistoryEntry = {
        at: data.now,
        connection: 'prod',
        source: { kind: 'context', id: 'prod' },
        query: emptyQuery,
        requests: [],
        pages: [served.page(1)],
        total: served.servedTotal(served.fromCache),
      };
      await panel.host.tell('showPast', entry);
      await panel.page.getByRole('table', { name: 'Requests to the API server' }).waitFor();
      expect(await panel.page.locator('.intended').count()).toBe(0);
      await panel.run();
      expect(await textOf('.intended p')).toBe(
        'This query last ran on the context "prod", but you are connected to the etcd "prod".',
      );
      expect(panel.host.called('list')).toEqual([]);
      await panel.button('Run on "prod"').click();
      await panel.page.getByRole('grid', { name: 'Rows' }).getByRole('gridcell').first().waitFor();
      expect(panel.host.called('connect')).toEqual([]);
    });
  });

  it('notes that the timings of a snapshot come from reading a file', async () => {
    const snapshot = { ...data.connected('monday.db'), cannot: { timeEtcd: 'a file was read' } };
    await open((host) => {
      host.start = data.start(snapshot);
    });
    await firstPage(panel);
    expect(await textOf('.plan-note')).toBe('A file was read.');
  });

  it('keeps the clock running while a request waits', async () => {
    await open(undefined, { ownDocument: true });
    panel.host.list = data.untilStopped;
    await panel.run();
    await footerSays(panel, '15 rows so far');
    await panel.settled();
    expect(await textOf('.got small')).toBe('so far');
    await panel.page.evaluate('performance.now = () => 2000');
    await expect
      .poll(() => textOf('.got small'), { timeout: patienceMs })
      .toMatch(/^running for 2 s$/);
    await panel.button('Stop').click();
    await footerSays(panel, '15 rows · stopped');
    expect(await textOf('.got small')).toBe('stopped');
  });
});

async function takePictures(panel: Panel, name: string): Promise<void> {
  for (const width of [400, 800]) {
    await panel.page.setViewportSize({ width, height: 620 });
    for (const theme of themes) {
      await panel.setTheme(theme);
      await panel.page.screenshot({
        path: join(root, `build/webview/${name}-${width}.${theme}.png`),
      });
    }
  }
}
