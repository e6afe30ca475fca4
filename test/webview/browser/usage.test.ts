import { join } from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { printUsage } from '#cli/usage/printUsage';
import type { ServerUsage } from '#engine/scrape/storage/serverUsage';
import type { UsageReport } from '#protocol/reports/usage';
import { textCell } from '#protocol/reportLayout/table';
import { etcdReport } from '#diagnosis/usage/etcdReport';
import { serverReport } from '#diagnosis/usage/serverReport';
import { etcdUsage, resourceUsage, totals } from '#test/reports/etcdUsage';
import { accessibilityFaults } from '../../e2e/support/axe';
import { applyTheme, launch, noBrowser, root } from '../support/browser';
import { openReportPage, type ReportPage } from '../support/reportPage';
import { themes } from '../support/themes';

const place = { resource: 'configmaps', namespace: 'ops' };
const stored = { ...place, isOutside: false };
const key = '/registry/configmaps/ops/<b>state</b>';
const none = { objects: 0, examples: 0, bytes: 0 };
const measured = etcdUsage(
  [
    { ...resourceUsage('pods', 4e7), marginBytes: 4e6 },
    resourceUsage('configmaps', 1e7, ['ops'], 6e7),
  ],
  {
    alarms: [{ alarm: 'NOSPACE', memberId: 'a1' }],
    databases: [
      {
        endpoint: 'https://etcd-0.example.com:2379',
        sizeBytes: 1.3e8,
        inUseBytes: 1.1e8,
        quotaBytes: 1.3e8,
        oldBytes: undefined,
      },
    ],
    otherKeys: 20,
    groups: [
      {
        ...totals(20, 4e6),
        resource: 'mesh/',
        namespace: '',
        isOutside: true,
        large: none,
        huge: none,
      },
    ],
    families: [
      { ...totals(25, 4e6), ...stored, kind: 'helm', name: 'Helm release shop', writer: undefined },
    ],
    mostRewritten: [
      {
        ...stored,
        key,
        name: '<b>state</b>',
        writes: 3001,
        bytes: 6e7,
        isDeleted: false,
        writer: 'operator',
        fields: ['data.tick'],
        revisions: ['8', '9'],
      },
    ],
  },
);
const scraped: ServerUsage = {
  rows: [
    { resource: 'secrets', keys: 40, bytes: 407_500_000 },
    { resource: 'pods', keys: undefined, bytes: undefined },
  ],
  hasAllResources: true,
  hasMetrics: true,
  databases: [],
  writes: [
    {
      resource: 'leases.coordination.k8s.io',
      writes: 900,
      create: 0,
      update: 900,
      delete: 0,
      perSecond: 1.5,
    },
  ],
  failedWrites: 0,
  countsClientWrites: false,
  servers: 1,
  seconds: 600,
  scrapedAt: 0,
};
const full = etcdReport(measured, { top: 'page' });
const reported = serverReport(scraped, { top: 'page', now: 0 });
const mesh = 'mesh/ (outside /registry/)';

const names = (page: Page): Promise<string[]> =>
  page.getByRole('treegrid').locator('tbody :is(.link, .plain)').allInnerTexts();

describe.skipIf(noBrowser)('the usage page', () => {
  let browser: Browser;
  beforeAll(async () => {
    browser = await launch();
  });
  afterAll(() => browser.close());

  async function open(usage: UsageReport): Promise<ReportPage> {
    const opened = await openReportPage(browser, 'usage');
    onTestFinished(() => opened.page.close());
    await opened.show(usage);
    return opened;
  }

  it('offers to list every resource only if the report waits for that', async () => {
    const empty = {
      verdict: ['Not counted.'],
      findings: [],
      tables: [],
      notes: [],
      objects: [],
      databases: [],
      hasAlarm: false,
    };
    const { page, show, lastSent } = await open(empty);
    const button = page.getByRole('button', { name: /every resource, including Secrets/ });
    expect(await button.count()).toBe(0);
    await show({ ...empty, offersCount: true }, 'running');
    expect(await button.count()).toBe(0);
    await show({ ...empty, offersCount: true });
    await button.click();
    await expect.poll(lastSent).toEqual({ kind: 'countAll' });
  });

  it('offers a namespace and its Secrets, and says what each reads of Secrets', async () => {
    const unsized = { resource: 'secrets', namespace: 'ops' };
    const { page, lastSent } = await open({ ...reported, offeredNamespace: 'ops', unsized });
    await page.getByText('every kind, including Secrets').getByRole('button').click();
    await expect.poll(lastSent).toEqual({ kind: 'measure', list: { ...unsized, resource: '' } });
    await page.getByText('downloads their values').getByRole('button').click();
    await expect.poll(lastSent).toEqual({ kind: 'measure', list: unsized });
  });

  it('offers to enter a password only after etcd has refused it', async () => {
    const { page, lastSent } = await open(full);
    const button = page.getByRole('button', { name: 'Enter password' });
    expect(await button.count()).toBe(0);
    await page.evaluate((data) => window.dispatchEvent(new MessageEvent('message', { data })), {
      kind: 'status',
      state: 'failed',
      text: 'Refused.',
      needsPassword: true,
    });
    await button.click();
    await expect.poll(lastSent).toEqual({ kind: 'enterPassword' });
  });

  it("opens the report of a whole namespace from that namespace's row", async () => {
    const { page, lastSent } = await open(full);
    await page.getByRole('button', { name: 'Whole namespace' }).click();
    const list = { resource: '', namespace: 'ops' };
    await expect.poll(lastSent).toEqual({ kind: 'measure', list });
  });

  it.each([
    ['full', full],
    ['context', reported],
  ])('fits a %s report into every width, and passes axe in every theme', async (name, usage) => {
    const { page, faults } = await open(usage);
    for (const [index, theme] of themes.entries()) {
      await page.setViewportSize({ width: [1100, 360, 700][index % 3] ?? 0, height: 500 });
      await applyTheme(page, theme);
      const path = join(root, 'build/webview', `usage-${name}.${theme}.png`);
      if (process.env['PICTURES'] === '1') await page.screenshot({ path, fullPage: true });
      expect(await accessibilityFaults(page.mainFrame())).toEqual([]);
      const cutOff = await page
        .locator('html, td:not(.zero), th, pre')
        .evaluateAll((all) => all.filter((each) => each.scrollWidth > each.clientWidth).length);
      expect(cutOff).toBe(0);
    }
    expect(faults).toEqual([]);
  });

  it('begins with the alarm, and opens the rows down to the object that it blames', async () => {
    const { page, lastSent, show } = await open(full);
    expect(await page.getByRole('status').innerText()).toMatch(/^etcd is full .*NOSPACE/);
    expect(await names(page)).toEqual([
      'configmaps',
      'ops',
      '<b>state</b>',
      'Reading objects…',
      'pods',
      mesh,
    ]);
    expect(await lastSent()).toEqual({ kind: 'readObjects', list: place });
    const largestObjects = [{ ...stored, key: '/other', name: 'other', bytes: 900 }];
    const { objects } = etcdReport({ ...measured, largestObjects }, { top: 'page' });
    await show({ ...full, opened: [{ list: place, objects }] });
    expect((await names(page)).slice(2, 5)).toEqual(['<b>state</b>', 'other', 'pods']);
    // A row shows its note while it has the keyboard's focus.
    await page.locator('[aria-level="2"]').first().press('ArrowDown');
    expect(await page.locator('[aria-level="3"]').first().innerText()).toMatch(
      /3,001 writes by operator · changes data\.tick[^]*~60\.0 MB/,
    );
  });

  it('says what Enter does, and keeps the notes of a table without actions in view', async () => {
    const resources = full.tables[0]!;
    const { cells, item } = resources.rows[0]!;
    const rows = [{ cells, item: { ...item!, measure: place } }];
    const tables = [
      { ...resources, rows },
      { ...resources, title: 'With actions', rows },
      { ...resources, title: 'Plain', rows: [{ cells, note: 'A remark.' }] },
    ];
    const { page, lastSent } = await open({ ...full, tables });
    expect(await page.locator('table[aria-description*="to measure"]').count()).toBe(1);
    expect(await page.getByText('A remark.').isVisible()).toBe(true);
    await page.getByRole('grid', { name: 'With actions' }).locator('.link').click();
    await expect.poll(lastSent).toEqual({ kind: 'measure', list: place });
  });

  it('works with the keyboard alone', async () => {
    const { page, lastSent, show } = await open(full);
    const press = async (...keys: string[]): Promise<unknown> => {
      for (const each of keys) await page.keyboard.press(each);
      return lastSent();
    };
    const compare = { kind: 'openObject', key };
    expect(await press('Tab', 'Tab', 'Tab', 'Enter')).toEqual(compare);
    await press('Tab', 'Tab');
    await show({ ...full, opened: [{ list: place, objects: [] }] });
    expect(await press('Enter')).toEqual({ kind: 'copy', remedy: 1 });
    expect(await press('Tab', 'Tab', 'Tab', 'ArrowRight', 'ArrowRight', 'Enter')).toEqual(compare);
    expect(await press('ArrowLeft', 'Enter')).toEqual({ kind: 'list', list: place });
    await press('ArrowLeft');
    expect(await names(page)).toEqual(['configmaps', 'ops', 'pods', mesh]);
  });

  it('keeps the next resource in view until the user asks for all namespaces', async () => {
    const resources = [resourceUsage('configmaps', 5e6, ['a', 'b', 'c', 'd', 'e'])];
    const { page } = await open(
      etcdReport({ ...measured, resources, mostRewritten: [] }, { top: 'page' }),
    );
    await page.getByRole('row', { name: /^configmaps \d/ }).press('ArrowRight');
    expect(await names(page)).toEqual(['configmaps', 'a', 'b', 'c', 'Show 2 more', mesh]);
    await page.getByRole('row', { name: 'Show 2 more' }).press('Enter');
    expect(await page.locator('tr:focus .link').innerText()).toBe('d');
  });

  it('shows the folded rows of a table of objects on request', async () => {
    const resources = full.tables[0]!;
    const rows = ['ash', 'elm', 'fir'].map((text) => ({ cells: [textCell(text)] }));
    const { page } = await open({
      ...full,
      tables: [resources, { ...resources, title: 'Groups', rows, firstRows: 1 }],
    });
    const groups = page.getByRole('grid', { name: 'Groups' });
    await groups.getByRole('row', { name: 'Show 2 more' }).click();
    await groups.getByRole('row', { name: 'fir' }).waitFor();
  });

  it.each([
    ['an etcd', full, etcdReport(measured, { top: 10 }), 'pods|200|40.0 MB ± 10 %|0 B'],
    ['an API server', reported, serverReport(scraped, { top: 10, now: 0 }), 'pods|–|–|–|–'],
  ])('shows the cells of the terminal for %s', async (_, shown, printed, sample) => {
    const { page } = await open(shown);
    const rows = await page
      .locator('tbody tr:not([aria-level="3"])')
      .evaluateAll((all) =>
        all.map((row) =>
          [...row.children]
            .map((cell) => (cell.querySelector('.link') ?? cell).textContent)
            .join('|'),
        ),
      );
    const lines = printUsage(printed)
      .split('\n')
      .map((line) => line.trim().split(/ {2,}/).join('|'));
    expect(rows.join('\n')).toContain(sample);
    expect(lines).toEqual(expect.arrayContaining(rows));
  });
});
