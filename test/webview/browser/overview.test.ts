import { join } from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import type { OverviewPageReport, OverviewPart } from '#protocol/reports/overview';
import { accessibilityFaults } from '../../e2e/support/axe';
import { applyTheme, launch, noBrowser, root } from '../support/browser';
import { openReportPage, type ReportPage } from '../support/reportPage';
import { openSavedPage } from '../support/savedPage';
import { themes } from '../support/themes';

const bar = (name: string, length: number, text: string) => ({
  name,
  length,
  figure: { value: length, text, certainty: 'measured' as const },
});
const blame = '<b>inventory</b> lists all Pods';
const load: OverviewPart = {
  question: 'load',
  status: 'trouble',
  verdict: [blame],
  findings: [
    {
      severity: 'warning',
      title: blame,
      when: 'in 30 s',
      basis: 'measured',
      figures: ['40 lists'],
      nextStep: 'Use an informer.',
      summary: blame,
      evidence: ['40 lists in 30 s'],
      advice: [{ text: 'Ask for PartialObjectMetadata.' }],
    },
  ],
  bars: { title: 'In flight', rows: [bar('<b>inventory</b>'.repeat(9), 0.8, '80 %')] },
  tables: [],
  notes: [],
};
const usage: OverviewPart = {
  question: 'usage',
  status: 'healthy',
  verdict: ['Secrets are the largest part.'],
  findings: [
    {
      severity: 'note',
      title: 'Secrets pile up',
      when: '',
      basis: 'measured',
      figures: [],
      nextStep: '',
      summary: 'Secrets pile up.',
      evidence: [],
      advice: [{ text: 'Find them.', commands: ['kubectl get sa'] }],
    },
  ],
  gauge: { text: '2 GB of 8 GB', sizeBytes: 2e9, limitBytes: 8e9 },
  bars: { title: 'Largest resources', rows: [bar('secrets', 1, '610 MB')] },
  tables: [],
  notes: [],
};
const report: OverviewPageReport = {
  about: ['prod', '2 API servers'],
  health: [{ status: 'healthy', text: 'API server ready' }],
  parts: [load, usage],
  blindSpots: ['History needs etcd or a snapshot.'],
  hasMetrics: true,
};

const titles = (page: Page): Promise<(string | null)[]> =>
  page.locator('.question').evaluateAll((all) => all.map(({ ariaLabel }) => ariaLabel));
const section = (page: Page, name: string) => page.getByRole('region', { name });

describe.skipIf(noBrowser)('the overview page', () => {
  let browser: Browser;
  beforeAll(async () => {
    browser = await launch();
  });
  afterAll(() => browser.close());

  async function open(): Promise<ReportPage> {
    const opened = await openReportPage(browser, 'overview');
    onTestFinished(() => opened.page.close());
    await opened.show(report);
    return opened;
  }

  it('offers to list every resource only if the report waits for that', async () => {
    const { page, show, lastSent } = await open();
    const button = page.getByRole('button', { name: /every resource, including Secrets/ });
    expect(await button.count()).toBe(0);
    await show({ ...report, offersCount: true }, 'running');
    expect(await button.count()).toBe(0);
    await show({ ...report, offersCount: true });
    await button.click();
    await expect.poll(lastSent).toEqual({ kind: 'countAll' });
  });

  it('fits into every width, and passes axe in every theme', async () => {
    const { page, faults } = await open();
    for (const theme of themes) {
      await applyTheme(page, theme);
      expect(await accessibilityFaults(page.mainFrame())).toEqual([]);
      await page.screenshot({ path: join(root, 'build/webview', `overview.${theme}.png`) });
    }
    for (const width of [320, 720]) {
      await page.setViewportSize({ width, height: 700 });
      expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(width);
    }
    expect(faults).toEqual([]);
  });

  it('shows the damage of a snapshot in place of "No finding"', async () => {
    const { page, show } = await open();
    const calm = { ...report, parts: [{ ...usage, findings: [] }] };
    await show(calm);
    expect(await page.locator('main').innerText()).toContain('No finding');
    await show({ ...calm, damage: 'The snapshot is damaged.' });
    const text = await page.locator('main').innerText();
    expect(text).toContain('The snapshot is damaged.');
    expect(text).not.toContain('No finding');
  });

  it('fills in the answers as they arrive, and keeps what was typed', async () => {
    const { page, show, lastSent } = await open();
    await show({ ...report, parts: [usage] }, 'running', 'Watching…');
    expect(await titles(page)).toEqual(['API server load', 'What fills etcd', 'What a list costs']);
    expect(await section(page, 'API server load').innerText()).toContain('Waiting for the answer…');
    expect(await section(page, 'What fills etcd').innerText()).toContain('610 MB');
    await page.getByRole('button', { name: 'Cancel' }).click();
    expect(await lastSent()).toEqual({ kind: 'cancel' });
    await page.getByLabel('Labels').fill('app=web');
    await show(report);
    expect(await page.getByRole('status').innerText()).toBe('prod · 2 API servers');
    expect(await section(page, 'API server load').innerText()).toContain(blame);
    expect(await page.getByText('History needs etcd').isVisible()).toBe(false);
    await page.keyboard.press('Enter');
    expect(await lastSent()).toEqual({
      kind: 'list',
      resource: 'pods',
      namespace: '',
      labelSelector: 'app=web',
    });
    await page.getByText('Caveats').click();
    expect(await page.getByText('History needs etcd').isVisible()).toBe(true);
  });

  it('shows the health, and draws the bars and the gauge to scale', async () => {
    const { page } = await open();
    expect(await page.getByRole('list', { name: 'Health' }).innerText()).toBe('API server ready');
    const widths = await page
      .locator('.fill')
      .evaluateAll((all) => all.map((each) => each.style.width));
    expect(widths).toEqual(['80%', '25%', '100%']);
  });

  it('gives a limited account a note, and starts the form in its namespace', async () => {
    const { page, show, lastSent } = await open();
    await show({ ...report, parts: [], missing: 'It may not read metrics.', namespace: 'shop' });
    expect(await page.locator('.missing').innerText()).toBe('It may not read metrics.');
    expect(await page.locator('.failed, .error, .trouble').count()).toBe(0);
    expect(await page.getByRole('button', { name: /Metrics|Usage/ }).count()).toBe(0);
    await page.getByRole('button', { name: 'Run' }).click();
    expect(await lastSent()).toMatchObject({ kind: 'list', namespace: 'shop' });
  });

  it('puts the most urgent answer first', async () => {
    const { page, show } = await open();
    await show({ ...report, parts: [usage, load] });
    expect((await titles(page)).slice(0, 2)).toEqual(['What fills etcd', 'API server load']);
  });

  it('offers an audit log, and no metrics, for an etcd', async () => {
    const { page, show } = await open();
    await show({ ...report, parts: [usage], hasMetrics: false });
    const row = section(page, 'API server load');
    expect(await row.getByRole('button').allInnerTexts()).toEqual(['Open an audit log…']);
    expect(await row.getByRole('img').count()).toBe(0);
  });

  it('reaches every action with the keyboard', async () => {
    const { page, sent, lastSent } = await open();
    const pressNext = async (times: number): Promise<void> => {
      for (let i = 0; i < times; i++) {
        await page.keyboard.press('Tab');
        await page.keyboard.press('Enter');
      }
    };
    // Refresh, the load's fold and buttons, the usage's fold, and its command.
    await pressNext(6);
    expect(await lastSent()).toEqual({ kind: 'copy', advice: 1 });
    await pressNext(2);
    expect((await sent()).join(' ')).toBe(
      'ready refresh openMetrics openAuditLog copy openUsage list',
    );
  });

  it('is saved with its advice and without actions, and loads nothing', async () => {
    const saved = { title: 'Overview: prod', report };
    const { page, faults } = await openSavedPage(browser, 'overview', saved, blame);
    expect(await titles(page)).toEqual(['API server load', 'What fills etcd']);
    await page.getByRole('button', { name: 'Evidence' }).last().click();
    expect(await page.locator('main').textContent()).not.toContain('PartialObjectMetadata');
    expect(await page.locator('main').innerText()).toContain('kubectl get sa');
    expect(await page.locator('button:not(.fold), input, b').count()).toBe(0);
    expect(faults).toEqual([]);
  });
});
