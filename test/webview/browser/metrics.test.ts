import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { metricsRead } from '#lsp/reports/readMetrics';
import { ScrapeReader } from '#engine/scrape/read/scrapeReader';
import type { MetricsPageReport } from '#protocol/reports/metrics';
import { busyLoads, quietLoads, scrapeText } from '#test/reports/sampleScrape';
import { accessibilityFaults } from '../../e2e/support/axe';
import { applyTheme, launch, noBrowser, root } from '../support/browser';
import { openReportPage, type ReportPage } from '../support/reportPage';
import { themes } from '../support/themes';

function reportOf(text: string, origin: MetricsPageReport['origin'] = 'file'): MetricsPageReport {
  const reader = new ScrapeReader('prod');
  reader.push(text);
  return { ...metricsRead([reader.end()], [], { byServer: false }), origin };
}

const busy = scrapeText(busyLoads);
const quiet = scrapeText(quietLoads);
/** Has only the counters of the storage layer. */
const spiral = readFileSync(join(root, 'test/cli/scrapes/1.33.txt'), 'utf8');

const names = (page: Page): Promise<string[]> =>
  page.getByRole('grid').locator('tbody .name').allInnerTexts();
const rank = (page: Page): Promise<string> => page.locator('label:has(:checked)').innerText();
const unfold = (page: Page): Promise<void> => page.locator('summary').last().press('Enter');

describe.skipIf(noBrowser)('the metrics page', () => {
  let browser: Browser;
  beforeAll(async () => {
    browser = await launch();
  });
  afterAll(() => browser.close());

  async function open(report: MetricsPageReport): Promise<ReportPage> {
    const opened = await openReportPage(browser, 'metrics');
    onTestFinished(() => opened.page.close());
    await opened.show(report);
    return opened;
  }

  it.each([
    ['busy', busy],
    ['quiet', quiet],
    ['spiral', spiral],
  ])('fits a %s cluster into every width, and passes axe in every theme', async (name, text) => {
    const { page, faults } = await open(reportOf(text, 'context'));
    await unfold(page);
    for (const [index, theme] of themes.entries()) {
      await page.setViewportSize({ width: [400, 820, 1400][index % 3] ?? 0, height: 600 });
      await applyTheme(page, theme);
      expect(await accessibilityFaults(page.mainFrame())).toEqual([]);
      // A narrow table clips its zeros on purpose, and keeps them for screen readers.
      const cutOff = await page
        .locator('html, td, li')
        .evaluateAll(
          (all) =>
            all.filter(
              (each) =>
                getComputedStyle(each).clipPath === 'none' && each.scrollWidth > each.clientWidth,
            ).length,
        );
      expect(cutOff).toBe(0);
      const path = join(root, 'build/webview', `metrics-${name}.${theme}.png`);
      if (process.env['PICTURES'] === '1') await page.screenshot({ path, fullPage: true });
    }
    expect(faults).toEqual([]);
  });

  it("begins with the verdict, in the command line's sentences", async () => {
    const report = reportOf(busy);
    const { page } = await open(report);
    const card = page.getByRole('article').first();
    expect(await card.innerText()).toMatch(
      /^Lists of Pods are rejected with 429.*since server start.*598 of 638 lists of Pods got 429/s,
    );
    await card.getByRole('button', { name: 'Evidence' }).click();
    await unfold(page);
    const sentences = await page
      .locator('.finding h2, .finding li:visible, .advice p:visible, .notes p')
      .allInnerTexts();
    expect(sentences).toContainEqual(
      expect.stringMatching(/^598 of 638 lists of pods are rejected with 429/),
    );
    const printed = report.text.replaceAll(/\s+/g, ' ');
    for (const sentence of sentences) expect(printed).toContain(sentence);
  });

  it.each([
    ['busy', busy],
    ['spiral', spiral],
  ])('shows the same cells as the terminal for a %s cluster', async (_, text) => {
    const report = reportOf(text);
    const { page } = await open(report);
    await unfold(page);
    const rows = await page
      .locator('tbody tr')
      .evaluateAll((all) =>
        all.map((row) =>
          [...row.querySelectorAll('.link, .plain, td')].map((cell) => cell.textContent),
        ),
      );
    expect(rows).toHaveLength(report.tables.flatMap((table) => table.rows).length);
    // The terminal may break a long row.
    const printed = report.text.replaceAll(/\s+/g, ' ');
    for (const cells of rows) expect(printed).toContain(` ${cells.join(' ')} `);
  });

  it('ranks by what the first finding is about, until the user chooses', async () => {
    const { page, show } = await open(reportOf(busy));
    const longest = () => page.locator('tr:has(.fill[style*="width: 100%"]) .link').innerText();
    expect([await rank(page), await names(page)]).toEqual(['Sent', ['pods', 'events']]);
    expect(await longest()).toBe('pods');
    await page.getByRole('radio', { name: 'Sent' }).press('ArrowRight');
    await show(reportOf(busy));
    expect([await rank(page), await names(page)]).toEqual(['Time', ['events', 'pods']]);
    expect(await longest()).toBe('events');
    expect(await page.locator(':focus').getAttribute('type')).toBe('radio');

    const { events } = busyLoads;
    const atEtcd = await open(reportOf(scrapeText({ ...quietLoads, events })));
    expect(await rank(atEtcd.page)).toBe('From etcd');
    const slow = await open(
      reportOf(scrapeText({ pods: { lists: 80, bytes: 300e6, seconds: 900 } })),
    );
    expect(await rank(slow.page)).toBe('Time');
  });

  it('distinguishes unknown from 0, and does not rank by an unknown figure', async () => {
    const { page, show } = await open(reportOf(busy));
    await page.getByRole('radio', { name: 'From etcd' }).check();
    await unfold(page);
    const others = page.getByRole('grid', { name: 'Other resources' });
    expect(await others.getByRole('row', { name: /^nodes .* 0$/ }).count()).toBe(1);
    await others
      .getByRole('row')
      .last()
      .and(page.getByRole('row', { name: /^widgets .* unknown$/ }))
      .waitFor();
    await page.getByRole('radio', { name: 'Sent' }).check();
    await show(reportOf(spiral));
    expect(await rank(page)).toBe('From etcd');
    expect(await page.getByRole('radio', { name: 'Sent' }).isDisabled()).toBe(true);
  });

  it('shows no bar for a quiet cluster until the user unfolds them', async () => {
    const { page } = await open(reportOf(quiet));
    expect(await page.getByRole('status').innerText()).toMatch(
      /The data on 6 requests is not enough to say that all is well/,
    );
    await page.getByText(/^1 API server, read from/).waitFor();
    expect(await page.locator('.bar:visible').count()).toBe(0);
    await unfold(page);
    expect(await names(page)).toEqual(['nodes', 'widgets']);
  });

  it('lists a row on a click and on Enter, with one tab stop for all rows', async () => {
    const { page, lastSent } = await open(reportOf(busy, 'context'));
    await page.getByRole('radio', { name: 'Sent' }).press('Tab');
    await page.keyboard.press('ArrowDown');
    await page.keyboard.press('Enter');
    expect(await lastSent()).toEqual({ kind: 'list', resource: 'events' });
    await page.getByRole('row', { name: /^pods/ }).click();
    expect(await lastSent()).toEqual({ kind: 'list', resource: 'pods' });
    await page.keyboard.press('Tab');
    expect(await page.locator('summary:focus').count()).toBe(1);
    await page.keyboard.press('Enter');
    await page.getByRole('button', { name: 'Copy as CSV' }).first().click();
    expect(await lastSent()).toEqual({ kind: 'copyTable', table: 1 });
  });

  it('measures only on a context, and Cancel takes over the focus', async () => {
    const report = reportOf(busy, 'context');
    const { page, show, lastSent } = await open(report);
    const buttons = () => page.locator('header button').allInnerTexts();
    await page.getByRole('button', { name: 'Measure 60 seconds' }).press('Enter');
    expect(await lastSent()).toEqual({ kind: 'measure', seconds: 60 });
    await show(report, 'running', 'Measuring…');
    await page.keyboard.press('Enter');
    expect(await lastSent()).toEqual({ kind: 'cancel' });
    await show({ ...report, origin: 'measurement' });
    expect(await page.locator(':focus').innerText()).toBe('Since server start');
    await show({ ...report, origin: 'file' });
    expect(await buttons()).toEqual(['Open as text', 'Refresh']);
    await page.getByText('Select a resource to explain').waitFor();
    await show({ ...report, origin: 'text' });
    expect(await buttons()).toEqual(['Open as text']);
  });

  it('keeps a name from the scrape as text, and does not list it', async () => {
    const { page, sent, faults } = await open(
      reportOf(scrapeText({ '<img src=x>\u202e': busyLoads.pods })),
    );
    await unfold(page);
    expect(await names(page)).toEqual(['<img src=x>\\u202e']);
    expect(await page.locator('main').innerText()).not.toContain('\u202e');
    await page.getByRole('gridcell').first().click();
    await page.keyboard.press('Enter');
    expect([await sent(), await page.locator('img').count(), faults]).toEqual([['ready'], 0, []]);
  });
});
