import { join } from 'node:path';
import type { Browser } from 'playwright-core';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { defaultQuery } from '#protocol/model';
import type { WatchStep, WatchUpdate } from '#protocol/messages/watch';
import { waitFor } from '#test/waitFor';
import { launch, noBrowser, openPanel, root, type Panel } from '../support/browser';
import * as data from '../support/data';
import { themes } from '../support/themes';

describe.skipIf(noBrowser)('Watch', () => {
  let browser: Browser;
  let panel: Panel;
  let answer: ((update: WatchUpdate) => void) | undefined;
  let fail: (error: Error) => void;
  const toggle = () => panel.page.getByRole('switch', { name: 'Watch' });
  const footer = () => panel.page.locator('.footer').innerText();
  const rowOf = (number: number) => panel.page.getByRole('row', { name: data.row(number).name });
  const change = (kind: 'ADDED' | 'MODIFIED' | 'DELETED', number: number): WatchStep => ({
    kind,
    row: data.row(number, { version: '99000' }),
  });

  async function send(...steps: WatchStep[]): Promise<void> {
    await waitFor(() => answer !== undefined);
    const cost = { read: 1240, matched: 12, bytes: 3_100_000 };
    answer?.({ steps, cost, skipped: 0, isBehind: steps.length >= 500 });
    answer = undefined;
    await waitFor(() => answer !== undefined);
    await panel.settled();
  }

  /** Lists the first of two pages. By default, they have the rows 10 to 209. */
  async function list(remainingItemCount = 100, pageSize = 100): Promise<void> {
    answer = undefined;
    panel = await openPanel(browser);
    const { host } = panel;
    host.list = ({ position }, emit) => {
      emit({ kind: 'request', request: data.request(1), done: true });
      emit({ kind: 'rows', rows: data.rows(position ? 10 + pageSize : 10, pageSize) });
      const total = data.total({
        continue: position ? '' : 'next',
        resourceVersion: '80000',
        remainingItemCount,
      });
      return Promise.resolve(data.done({ total }));
    };
    host.handlers.watch = () => new Promise((_, reject) => (fail = reject));
    host.handlers.watchUpdate = () => new Promise((resolve) => (answer = resolve));
    await panel.run();
    await panel.page.locator('.switch[aria-disabled=false]').waitFor();
    await panel.settled();
  }

  async function watch(): Promise<void> {
    await list();
    expect(await footer()).toMatch(/^100 of 200 rows · read at \d/);
    await toggle().press('Space');
    await send({ kind: 'watching' });
  }

  async function pictures(name: string): Promise<void> {
    if (process.env['PICTURES'] !== '1') return;
    for (const theme of themes) {
      await panel.setTheme(theme);
      await panel.page.screenshot({ path: join(root, `build/webview/${name}.${theme}.png`) });
    }
  }

  beforeAll(async () => {
    browser = await launch();
  });
  afterEach(async () => {
    expect(panel.faults).toEqual([]);
    await panel.close();
  });
  afterAll(() => browser.close());

  it('shows what a search could not read, while the updates say so', async () => {
    await watch();
    const line = () => panel.page.locator('.watch-line').innerText();
    const cost = { read: 1, matched: 0, bytes: 9 };
    const reply = answer;
    answer = undefined;
    reply?.({ steps: [], cost, skipped: 0, unsearched: 'One is masked.', isBehind: false });
    await expect.poll(line).toContain('One is masked.');
    await send();
    await expect.poll(line).not.toContain('masked');
  });

  it('fetches the other pages, marks changes, and leaves the totals alone', async () => {
    await watch();
    expect(panel.host.called('watch')).toMatchObject([{ revision: '80000' }]);
    const totals = panel.page.getByRole('region', { name: 'Totals' });
    const before = await totals.innerText();
    expect(before).toContain('listed before the watch');
    await send(
      change('ADDED', 1),
      change('MODIFIED', 12),
      change('DELETED', 10),
      change('DELETED', 11),
    );
    await panel.says('1,240 changes read · 12 matched · 3.1 MB');
    expect(await footer()).toMatch(/^199 rows · complete · watching/);
    expect(await rowOf(1).getAttribute('aria-description')).toBe('just added');
    expect(await rowOf(12).getAttribute('aria-description')).toBe('just changed');
    expect(await totals.innerText()).toBe(before);
    await pictures('watch');
  });

  it("shows a row's last change in a column, and its earlier ones once it is selected", async () => {
    await watch();
    const header = panel.page.getByRole('columnheader', { name: 'CHANGED' });
    expect(await header.count()).toBe(0);

    const at = (second: number) => new Date(2026, 0, 1, 14, 3, second).getTime();
    const changes = [
      { text: 'by a: status.ready', count: 30, at: at(9), isStated: true as const },
      { text: 'by restorer: spec.replicas', count: 1, at: at(7) },
      { text: 'by <b>tuner: spec.replicas', count: 11, at: at(5), isStated: true as const },
    ];
    await send({ kind: 'MODIFIED', row: data.row(12, { version: '99000', changes }) });
    await header.waitFor();
    await rowOf(12).getByRole('gridcell', { name: 'by a: status.ready' }).click();
    await expect
      .poll(() => panel.page.locator('.row-change').allInnerTexts())
      .toEqual([
        'Changed 14:03:09 (last of 30) by a: status.ready',
        'Seen 14:03:07 by restorer: spec.replicas',
        'Changed 14:03:05 (last of 11) by <b>tuner: spec.replicas',
      ]);

    await panel.run();
    await header.waitFor({ state: 'detached' });
  });

  it('keeps a sort by the last change after Back, even if sorting takes a while', async () => {
    await list(1000, 1000);
    await toggle().press('Space');
    await send({ kind: 'watching' });
    const changes = [{ text: 'spec.replicas', count: 1, at: data.now }];
    await send({ kind: 'MODIFIED', row: data.row(12, { version: '99000', changes }) });
    await panel.button('CHANGED').click();

    const { host, page } = panel;
    const header = page.getByRole('columnheader', { name: 'CHANGED' });
    const query = { ...defaultQuery, resource: 'events' };
    await host.tell('runQuery', { handle: host.handle, query, follow: false, isLink: true });
    await header.waitFor({ state: 'detached' });

    // With this clock, each step of the sort uses up its slice of time.
    await page.evaluate(() => {
      let now = performance.now();
      performance.now = () => (now += 10);
    });
    await panel.press('Back');
    await header.waitFor();
    expect(await header.getAttribute('aria-sort')).toBe('ascending');
  });

  it('cuts a long change before the name of an object that is being deleted', async () => {
    await watch();
    await panel.page.setViewportSize({ width: 922, height: 700 });
    const changes = [{ text: 'metadata.deletionTimestamp, '.repeat(5), count: 1, at: 0 }];
    const row = data.row(12, { version: '99000', changes, isBeingDeleted: true });
    await send({ kind: 'MODIFIED', row });

    const cutWidth = (selector: string) =>
      panel.page.locator(selector).evaluate((box) => box.scrollWidth - box.clientWidth);
    expect(await cutWidth('.being-deleted [data-column=changed]')).toBeGreaterThan(0);
    expect(await cutWidth('.being-deleted [data-column=name]')).toBe(0);
    expect(await cutWidth('.grid')).toBe(0);
  });

  it("gives a row's changes the room that few rows leave free", async () => {
    await watch();
    const changes = Array.from({ length: 10 }, (_, i) => ({
      text: `by w${i}: a`,
      count: 1,
      at: 0,
    }));
    const row = data.row(12, { version: '99000', changes });
    await send({ kind: 'listing' }, { kind: 'row', row }, { kind: 'listed', revision: '99000' });
    await rowOf(12).getByRole('gridcell', { name: 'by w0: a' }).click();
    await expect.poll(() => panel.page.locator('.row-change').count()).toBe(10);

    const hiddenHeight = (selector: string) =>
      panel.page.locator(selector).evaluate((box) => box.scrollHeight - box.clientHeight);
    expect(await hiddenHeight('.row-words')).toBe(0);
    expect(await hiddenHeight('.grid-box .grid')).toBe(0);
  });

  it('stays off if the user declines to read the other pages', async () => {
    await list(10_000_000);
    panel.host.list = data.declined;
    await toggle().click();
    await panel.says('100 rows · stopped');
    await panel.settled();
    expect(await toggle().isChecked()).toBe(false);
    expect(panel.host.called('watch')).toEqual([]);
  });

  it.each(['expired', 'expiredWithContinue'] as const)(
    'lists again if the other pages fail as %s',
    async (code) => {
      await list(10_000_000);
      const { host, page } = panel;
      const totals = page.getByRole('region', { name: 'Totals' });
      const before = await totals.innerText();
      host.list = data.failing({ ...data.expired, code });
      await page.locator('.name .head-button').click();
      await toggle().click();
      await page.locator('.failure, .watch-line.stale').waitFor();
      expect(await totals.innerText()).toBe(before);
      await panel.says(/^410 Gone.*Listing again/);
      expect(await footer()).toMatch(/^100 of 10,000,100 rows · not current/);
      expect(await panel.button('Next page').isDisabled()).toBe(true);

      await send({ kind: 'listing' }, { kind: 'row', row: data.row(13) });
      await send({ kind: 'listed', revision: '90000' }, { kind: 'watching' });
      await panel.says('listed again after 410 Gone');
      expect(await footer()).toMatch(/^1 row · complete · watching/);
      expect(await rowOf(13).count()).toBe(1);
      expect(await page.locator('.coverage').count()).toBe(0);

      await toggle().click();
      await panel.settled();
      expect(await panel.button('Next page').isDisabled()).toBe(true);
      await toggle().click();
      await expect
        .poll(() => host.called('watch'))
        .toMatchObject([{ revision: '0' }, { revision: '90000' }]);
      expect(host.called('list')).toHaveLength(2);
    },
  );

  it('does not call the first page complete if the watch ends before its new list', async () => {
    await list();
    panel.host.list = data.failing(data.expired);
    await toggle().click();
    await send({ kind: 'listing' }, { kind: 'row', row: data.row(13) });
    await toggle().click();
    await expect.poll(footer).toMatch(/^100 of 200 rows · read at/);
    await toggle().click();
    await expect
      .poll(() => panel.host.called('watch'))
      .toMatchObject([{ revision: '0' }, { revision: '0' }]);
  });

  it('stays off if the other pages fail for another reason', async () => {
    await list();
    panel.host.list = data.failing(data.overBudget);
    await toggle().click();
    await panel.page.locator('.failure').waitFor();
    expect(await toggle().isChecked()).toBe(false);
    expect(panel.host.called('watch')).toEqual([]);
  });

  it('says why it lists again', async () => {
    await watch();
    await send({ kind: 'expired', retryInMs: 0 });
    await panel.says("410 Gone: the watch's revision is no longer available.");
    await send({ kind: 'expired', retryInMs: 0, refusedReplay: 5001 });
    await panel.says('410 Gone: to catch up, etcd must read 5,001 revisions');
    const historyChange = 'another etcd cluster answers at a:1';
    await send({ kind: 'expired', retryInMs: 0, historyChange });
    await panel.says(`Listing again, because ${historyChange}`);
    await send({ kind: 'listing' }, { kind: 'listed', revision: '9' }, { kind: 'watching' });
    await panel.says('listed again at');
    await panel.says(`because ${historyChange}`);
  });

  it('opens each row at its own revision, and exports the rows shown', async () => {
    await watch();
    const open = (number: number) => rowOf(number).locator('.name').click();
    await send(change('MODIFIED', 12));
    await open(12);
    await open(13);
    await send(
      { kind: 'expired', retryInMs: 0 },
      { kind: 'listing' },
      { kind: 'row', row: data.row(13) },
    );
    await send({ kind: 'listed', revision: '90000' }, { kind: 'watching' }, change('ADDED', 1));
    await panel.says('listed again after 410 Gone');
    await open(13);
    await panel.button('Export').click();
    await panel.page.getByRole('menuitem', { name: 'Rows as JSON' }).click();
    await panel.settled();
    expect(panel.host.called('openObject')).toMatchObject(
      ['99000', '80000', '90000'].map((revision) => ({ revision })),
    );
    const [file] = panel.host.called('export') as [{ text: string; suggestedName: string }];
    expect(file.suggestedName).toBe('pods.json');
    expect(JSON.parse(file.text)).toMatchObject([
      { name: 'nginx-000001' },
      { name: 'nginx-000013' },
    ]);
  });

  it('keeps the sort, the scroll position and the focused row', async () => {
    await watch();
    for (let click = 0; click < 2; click++) await panel.page.locator('.name .head-button').click();
    for (let page = 0; page < 3; page++) await panel.page.getByRole('grid').press('PageDown');
    await panel.settled();
    const active = panel.page.locator('.row.active.selected .name');
    const place = async () => [await active.innerText(), (await active.boundingBox())?.y];
    const before = await place();
    await send(...Array.from({ length: 40 }, (_, at) => change('ADDED', 300 + at)));
    expect(await place()).toEqual(before);
    await send(change('DELETED', 209), change('DELETED', 10));
    expect(await place()).toEqual(before);
    await panel.page.keyboard.press('Home');
    await active.getByText('nginx-000339').waitFor();
  });

  it('says that the rows are not current during a backlog, or after a break or an end', async () => {
    await watch();
    await send(...Array.from({ length: 500 }, () => change('MODIFIED', 12)));
    expect(await footer()).toContain('catching up · read at');
    await send({ kind: 'broken', reason: 'etcd does not answer.' });
    await panel.says('The watch is broken, and keeps trying. etcd does not answer.');
    expect(await footer()).toContain('not current · read at');
    expect(await panel.page.locator('.outdated').count()).toBe(1);
    await pictures('watch-broken');
    await send({ kind: 'watching' });
    expect(await panel.page.locator('.outdated').count()).toBe(0);
    expect(await footer()).toContain('watching');
    fail(new Error('closed'));
    await panel.says('The watch ended.');
    expect(await toggle().isChecked()).toBe(false);
    expect(await footer()).toContain('not current · read at');
  });

  it('keeps its rows while off, resumes before the last change, and ends with a new query', async () => {
    await watch();
    await send(change('ADDED', 1));
    await toggle().click();
    expect(await footer()).toMatch(/^201 rows · complete · read at/);
    expect(await rowOf(1).getAttribute('data-change')).toBeNull();
    await toggle().click();
    await expect.poll(() => panel.host.called('watch')).toHaveLength(2);
    await panel.run();
    await panel.says(/^100 of 200 rows/);
    expect(panel.host.called('watch')[1]).toMatchObject({ revision: '98999' });
    expect(panel.host.cancelled.filter((method) => method === 'watch')).toHaveLength(2);
    expect(await toggle().isChecked()).toBe(false);
    expect(await rowOf(1).count()).toBe(0);
  });
});
