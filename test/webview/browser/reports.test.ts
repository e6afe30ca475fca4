import { join } from 'node:path';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import * as reports from '#test/reports/sampleReports';
import { accessibilityFaults } from '../../e2e/support/axe';
import { applyTheme, launch, noBrowser, root } from '../support/browser';
import { openReportPage, type ReportPage } from '../support/reportPage';
import { themes } from '../support/themes';

const question = { forecast: reports.forecastWithoutStream };
const result = { forecast: reports.forecast, result: reports.compared };
const stopped = { ...question, result: reports.stopped };
const diagnosis = { connection: 'prod', endpoints: [reports.healthy, reports.broken] };

describe.skipIf(noBrowser)('report pages', () => {
  let browser: Browser;
  beforeAll(async () => {
    browser = await launch();
  });
  afterAll(() => browser.close());

  async function open(kind: string): Promise<ReportPage> {
    const opened = await openReportPage(browser, kind);
    onTestFinished(() => opened.page.close());
    return opened;
  }

  it.each([
    ['question', 'compare', question],
    ['result', 'compare', result],
    ['stopped', 'compare', stopped],
    ['diagnosis', 'diagnosis', diagnosis],
  ])('%s fits every width and passes axe in every theme', async (name, kind, report) => {
    const { page, show, faults } = await open(kind);
    await show(report);
    for (const fold of await page.locator('details:not([open]) > summary').elementHandles()) {
      await fold.press('Enter');
    }
    for (const [index, theme] of themes.entries()) {
      const width = [400, 800, 1400][index % 3] ?? 0;
      await page.setViewportSize({ width, height: 600 });
      await applyTheme(page, theme);
      expect(await accessibilityFaults(page.mainFrame())).toEqual([]);
      const cutOff = await page
        .locator('html, th, td, li')
        .evaluateAll((all) => all.filter((each) => each.scrollWidth > each.clientWidth).length);
      expect(cutOff).toBe(0);
      const path = join(root, 'build/webview', `${name}.${theme}.png`);
      if (process.env['PICTURES'] === '1') await page.screenshot({ path, fullPage: true });
    }
    expect(faults).toEqual([]);
  });

  it('hatches the bars of a closed stream that are lower bounds', async () => {
    const { page, show } = await open('compare');
    const ways = [reports.finishedWay('pages', 7), reports.closedStream(5000)];
    await show({ ...question, result: reports.comparedOf(ways) });
    const chart = (name: string) => page.getByRole('table', { name, exact: true });
    await chart('Bytes').getByText('≥ 10.0 MB').waitFor();
    const hatched = (name: string) => chart(name).locator('.hatched').count();
    const counts = await Promise.all(['Requests', 'Fetched', 'Bytes', 'Time'].map(hatched));
    expect(counts).toEqual([0, 1, 1, 0]);
  });

  it('says when it was read, marks old figures, and stores what it is given', async () => {
    const { page } = await open('diagnosis');
    const post = (data: object) =>
      page.evaluate(
        (each) => window.dispatchEvent(new MessageEvent('message', { data: each })),
        data,
      );
    await post({ kind: 'report', title: 'prod', report: diagnosis, readAt: 61_000 });
    const header = page.locator('header');
    expect(await header.innerText()).toContain('Read at 1970-01-01 00:01:01 UTC');
    await post({ kind: 'status', state: 'failed', text: 'No answer.', outdatedBy: 'failure' });
    expect(await header.innerText()).toMatch(
      /Old figures: read at .*01 UTC, and kept because the latest read failed/,
    );
    expect(await accessibilityFaults(page.mainFrame())).toEqual([]);
    await post({ kind: 'store', page: { key: 'a' } });
    expect(await page.evaluate('stored')).toEqual({ key: 'a' });
  });

  it('offers to read again in place of a report of another shape', async () => {
    const { page, show, sent } = await open('compare');
    await show({ forecast: { report: { verdict: [], tables: [{}], notes: [] } } });
    expect(await page.getByRole('status').allInnerTexts()).toEqual([
      'Cannot show these figures. Read them again.',
    ]);
    await page.getByRole('button', { name: 'Compare again…' }).click();
    await show(result);
    await page.getByRole('table', { name: 'Requests' }).waitFor();
    expect([await sent(), await page.locator('h1').count()]).toEqual([['ready', 'refresh'], 1]);
  });

  it('runs and cancels a comparison from the keyboard, and keeps the focus', async () => {
    const { page, show, sent } = await open('compare');
    const focused = page.locator(':focus');
    await show(null, 'running', 'Estimating…');
    await page.keyboard.press('Tab');
    await show(question);
    // An Enter meant for Cancel must not start the comparison.
    await page.keyboard.press('Enter');
    expect(await page.getByRole('row', { name: /^Stream/ }).innerText()).toMatch(/no RangeStream/);
    // The table may scroll, so it is a tab stop too.
    await page.keyboard.press('Tab');
    await page.keyboard.press('Tab');
    await page.keyboard.press('Enter');
    await show(question, 'running', 'Comparing…');
    expect(await page.getByRole('button').allInnerTexts()).toEqual(['Cancel']);
    await page.keyboard.press('Enter');
    expect(await sent()).toEqual(['ready', 'agree', 'cancel']);
    await show(stopped, 'idle', 'Cancelled.');
    expect(await focused.innerText()).toBe('Compare again…');
    expect(await page.getByRole('status').innerText()).toBe(
      'Cancelled. 1 of 3 ways finished on prod.',
    );
    const cells = page.getByRole('table', { name: 'Requests' }).getByRole('cell');
    expect(await cells.allTextContents()).toEqual([
      '7',
      'This etcd has no RangeStream',
      '31 Incomplete',
      'Not run',
    ]);
  });

  it('moves through the usage tree with the arrow keys, and lists a row', async () => {
    const { page, show, lastSent } = await open('usage');
    const row = (resource: string, namespace = '') => ({
      cells: [{ text: namespace || resource }],
      item: { list: { resource, namespace }, bar: { live: 5, history: 0, margin: 0 } },
    });
    const rows = [{ ...row('pods'), children: [row('pods', 'web')] }, row('nodes')];
    const tables = [{ title: 'Resources', columns: [{ header: 'Resource' }], rows, more: 0 }];
    await show({ verdict: [], findings: [], tables, objects: [], databases: [], notes: [] });
    await page.getByRole('button', { name: 'Refresh' }).press('Tab');
    for (const [keys, { item }] of [
      [['ArrowRight', 'ArrowRight'], row('pods', 'web')],
      [['ArrowLeft'], row('pods')],
      [['End'], row('nodes')],
      [['ArrowUp'], row('pods', 'web')],
    ] as const) {
      for (const key of [...keys, 'Enter']) await page.keyboard.press(key);
      expect(await lastSent()).toEqual({ kind: 'list', list: item.list });
    }
  });

  it('expands the failed endpoint, shows the fix at its step, and does not render markup', async () => {
    const { page, show, sent } = await open('diagnosis');
    await show(diagnosis);
    const steps = await page.getByRole('listitem').allTextContents();
    expect(steps).toHaveLength(3);
    expect(steps[1]).toMatch(/<b>etcd-1<\/b> has expired.*To fix it: Renew /);
    await page.getByRole('button', { name: 'Edit connection…' }).press('Enter');
    await page.keyboard.press('Escape');
    expect(await sent()).toEqual(['ready', 'edit', 'cancel']);
  });
});
