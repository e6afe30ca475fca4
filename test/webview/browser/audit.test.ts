import { join } from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { auditText } from '#cli/audit/auditText';
import { cellText } from '#common/text/escape';
import type { AuditProgram, AuditRow } from '#protocol/reports/audit';
import type { AuditPageReport } from '#protocol/reports/auditPage';
import { accessibilityFaults } from '../../e2e/support/axe';
import {
  auditReport,
  entry,
  eventfulAudit,
  finishedAudit,
  MINUTE,
  PLAIN_FACT,
  START,
} from '../support/auditReport';
import { applyTheme, launch, noBrowser, root } from '../support/browser';
import { openReportPage, type ReportPage } from '../support/reportPage';
import { openSavedPage } from '../support/savedPage';
import { themes } from '../support/themes';

const programs = (page: Page): Promise<string[]> =>
  page.locator('[aria-level="1"][aria-expanded] .plain').allInnerTexts();
const programRow = (page: Page, name: string) =>
  page.getByRole('row').filter({ has: page.getByText(name, { exact: true }) });
const legend = (page: Page): Promise<string[]> =>
  page.locator('.legend.programs li').allInnerTexts();
const button = (page: Page, name: string) => page.getByRole('button', { name, exact: true });
const cards = (page: Page): Promise<string[]> =>
  page.getByRole('article').getByRole('heading').allInnerTexts();
const FIRST_CARDS = ['Card of crawler', 'Card of agent-1', 'Card of agent-2'];
const markedRows = (page: Page): Promise<string[]> =>
  page.locator('.marked .plain').allInnerTexts();
const rowsOf = (caller: string): string[] => [caller, `list pods -A -l owner=${caller}`];
const lines = (page: Page) => page.locator('label.entry');
const selectedLine = (page: Page): Promise<string> =>
  page.locator('.entry:has(:checked) .cause').innerText();
const minutes = (from: number, to: number) => ({
  kind: 'range',
  range: { since: START + from * MINUTE, until: START + to * MINUTE },
});

async function drag(page: Page, fromMinute: number, toMinute: number): Promise<void> {
  const { x, y, width } = (await page.locator('.u-over').last().boundingBox())!;
  await page.mouse.move(x + (width * fromMinute) / 60, y + 40);
  await page.mouse.down();
  await page.mouse.move(x + (width * toMinute) / 60, y + 40, { steps: 3 });
  await page.mouse.up();
  await page.mouse.move(0, 0);
}

async function clickChart(page: Page, minute: number): Promise<void> {
  const plot = page.locator('.u-over').last();
  const { width } = (await plot.boundingBox())!;
  await plot.click({ position: { x: (width * minute) / 60, y: 40 } });
}

/** The first and last minute of each band, measured on the chart's own axis. */
async function bandMinutes(page: Page, selector = '.band'): Promise<number[][]> {
  const plot = (await page.locator('.u-over').last().boundingBox())!;
  const boxes = await Promise.all(
    (await page.locator(selector).all()).map((band) => band.boundingBox()),
  );
  const minuteAt = (x: number): number => Math.round((60 * (x - plot.x)) / plot.width);
  return boxes.map((box) => [minuteAt(box!.x), minuteAt(box!.x + box!.width)]);
}

/** Of the axis labels: the color of the first opaque pixel left of the bars. */
const labelColor = (page: Page): Promise<string> =>
  page
    .locator('canvas')
    .last()
    .evaluate((canvas: HTMLCanvasElement) => {
      const { data } = canvas.getContext('2d')!.getImageData(0, 0, 50, 120);
      const at = data.findIndex((value, i) => i % 4 === 3 && value > 200);
      return data[at - 3]! > 128 ? 'light' : 'dark';
    });

describe.skipIf(noBrowser)('the audit page', () => {
  let browser: Browser;
  beforeAll(async () => {
    browser = await launch();
  });
  afterAll(() => browser.close());

  async function open(report = auditReport()): Promise<ReportPage> {
    const opened = await openReportPage(browser, 'audit');
    onTestFinished(() => opened.page.close());
    await opened.show(report);
    return opened;
  }

  const openSaved = (report: AuditPageReport, title = 'Audit log') =>
    openSavedPage(browser, 'audit', { title, report }, report.headline);

  it.each([
    ['with', {}],
    ['without', { findings: [], episodes: [] }],
  ])('shows the largest scan and a remark at 900 px, %s findings', async (_, overrides) => {
    const audit = { ...finishedAudit(), ...overrides };
    const [crawler, victim, ...agents] = audit.programs;
    const withRow = (program: AuditProgram, figures: Partial<AuditRow>): AuditProgram => ({
      ...program,
      rows: program.rows.map((row) => ({ ...row, ...figures })),
    });
    const last = [
      withRow(agents[8]!, { scanned: 94_000 }),
      withRow(agents[9]!, { remark: 'It cannot match.' }),
    ];
    const all = [crawler!, victim!, ...agents.slice(0, 8), ...last];
    const { page } = await open(auditReport({ ...audit, programs: all }));
    await page.setViewportSize({ width: 900, height: 900 });
    const scanned = programRow(page, 'agent-8').locator('[data-title=Scanned]');
    await expect.poll(() => scanned.isVisible()).toBe(true);
    expect(await scanned.innerText()).toContain('94,000');
    expect(await page.getByText(/^It cannot match/).isVisible()).toBe(true);

    const request = page.locator('tr[aria-level="2"] .plain').last();
    await request.hover();
    expect((await request.boundingBox())?.width).toBeGreaterThan(40);
  });

  it('folds the card of a victim whose cause has a card', async () => {
    const audit = finishedAudit();
    const findings = audit.findings.map((each, i) =>
      i === 0 ? { ...each, severity: 'error' as const } : { ...each, causedBy: 'crawler' },
    );
    const { page } = await open(auditReport({ ...audit, findings }));
    expect(await page.getByRole('article').count()).toBe(1);
    await page.getByText('1 more finding').click();
    expect(await page.getByRole('article').count()).toBe(2);
  });

  it('shows no chart and no ranking without requests, but keeps the way back from a range', async () => {
    const audit = finishedAudit();
    const empty = { ...audit, total: { ...audit.total, requests: 0 }, programs: [], notes: [] };
    const { page } = await open(auditReport(empty));
    expect(await page.locator('body').innerText()).not.toMatch(/0 requests|Rank by|sizes|Load est/);
    expect(await page.locator('canvas').count()).toBe(0);
    const narrowed = await open(auditReport(empty, { isNarrowed: true }));
    await button(narrowed.page, 'Show whole log').waitFor();
  });

  it('fits into every width, and passes axe in every theme', async () => {
    const { page, faults } = await open(auditReport(eventfulAudit()));
    await lines(page).nth(1).click();
    await button(page, 'Evidence').first().click();
    for (const [index, theme] of themes.entries()) {
      await page.setViewportSize({ width: [360, 920, 1400][index % 3] ?? 0, height: 600 });
      await applyTheme(page, theme);
      expect(await accessibilityFaults(page.mainFrame())).toEqual([]);
      const cutOff = await page
        .locator('html, .cells, .entries, td, li')
        .evaluateAll((all) => all.filter((each) => each.scrollWidth > each.clientWidth).length);
      expect(cutOff).toBe(0);
      const path = join(root, 'build/webview', `audit.${theme}.png`);
      if (process.env['PICTURES'] === '1') await page.screenshot({ path, fullPage: true });
    }
    expect(faults).toEqual([]);
  });

  it('shows the findings, warnings and assumptions without a click, and unknown bytes as a dash', async () => {
    const { page, sent } = await open();
    expect(await page.locator('main').innerText()).toMatch(
      /crawler lists Pods every minute.*Throttled beside.*skipped 4 unreadable.*690 requests \(60 throttled\), 2026-03-09 10:00:00 to 11:00:00 UTC.*assumes Kubernetes 1\.37/s,
    );
    expect(await page.locator('[data-title=Sent]').first().innerText()).toBe('–');
    expect(await sent()).toEqual(['ready']);
  });

  it('shows the same figures for a request as the terminal', async () => {
    const { page } = await open();
    const cell = (title: string) =>
      page.locator(`[aria-level="2"] [data-title=${title}]`).textContent();
    const cells = await Promise.all(['Load', 'Time', 'Requests', 'Sent'].map(cell));
    const printed = auditText(finishedAudit(), { top: 1, isVerbose: false, hasCounts: true });
    const line = printed.split('\n').find((each) => each.startsWith('~120 s'))!;
    expect(cells.slice(0, 4)).toEqual(['~120 s', '120 s', '30', '–']);
    expect(line.trim().split(/ {2,}/).slice(0, 4)).toEqual(cells.slice(0, 4));
  });

  it('narrows to the buckets that the mouse drags over, in either direction', async () => {
    const { page, lastSent } = await open();
    await drag(page, 20.5, 39.5);
    expect(await lastSent()).toEqual(minutes(20, 40));
    await expect.poll(() => legend(page)).toContain('crawler ~40.0 s');
    await drag(page, 12.5, 3.5);
    expect(await lastSent()).toEqual(minutes(3, 13));
  });

  it('narrows with the keyboard, and goes back to the whole log', async () => {
    const { page, lastSent, show } = await open();
    await page.getByRole('combobox', { name: 'From' }).focus();
    for (const key of ['End', 'Tab', 'ArrowUp', 'Tab', 'Enter']) await page.keyboard.press(key);
    expect(await lastSent()).toEqual(minutes(58, 59));
    await show({ ...auditReport(), isNarrowed: true });
    for (const key of ['Tab', 'Enter']) await page.keyboard.press(key);
    expect(await lastSent()).toEqual({ kind: 'range', range: null });
  });

  it('ranks by the chosen figure, and adds up the programs without a card', async () => {
    const { page } = await open();
    expect(await legend(page)).toEqual(['crawler ~120 s', 'victim ~30.0 s', 'All others ~60.0 s']);
    expect(await programs(page)).toHaveLength(10);
    await programRow(page, 'Show 2 more').press('Enter');
    expect(await page.locator(':focus .plain').innerText()).toBe('agent-8');
    await page.getByRole('radio', { name: 'Throttled' }).check();
    expect((await programs(page))[0]).toBe('victim');
    expect(await legend(page)).toEqual(['victim 60']);
  });

  it('opens a program into its requests, which lead to Explain and Run', async () => {
    const { page, lastSent } = await open();
    const uri = '/api/v1/pods?labelSelector=owner%3Dvictim';
    await programRow(page, 'victim').focus();
    for (const key of ['Enter', 'Tab', 'Enter']) await page.keyboard.press(key);
    expect(await lastSent()).toEqual({ kind: 'explain', uri, caller: 'victim' });
    for (const key of ['Tab', 'Enter']) await page.keyboard.press(key);
    expect(await lastSent()).toEqual({ kind: 'run', uri, caller: 'victim' });
  });

  it('shows the requests of a card, a line and a row, but not in a file', async () => {
    const audit = eventfulAudit();
    const report = auditReport({
      ...audit,
      findings: audit.findings.map((each) => ({
        ...each,
        trace: { ...each.trace!, filters: [{ caller: each.caller }] },
      })),
      episodes: audit.episodes.map((each) => ({ ...each, filter: { since: each.since! } })),
      programs: audit.programs.map((each) => ({
        ...each,
        filter: { name: each.name },
        rows: each.rows.map((row) => ({ ...row, shape: 'pods' })),
      })),
    });
    const { page, lastSent } = await open(report);
    const name = /^Show requests/;
    await page.getByRole('article').first().getByRole('button', { name }).click();
    expect(await lastSent()).toEqual({ kind: 'requests', filter: { caller: 'crawler' } });
    await lines(page).nth(2).click();
    for (const key of ['Tab', 'Enter']) await page.keyboard.press(key);
    expect(await lastSent()).toEqual({ kind: 'requests', filter: { since: START + 15 * MINUTE } });
    await page.locator('.marked').last().hover();
    await page.locator('.marked').last().getByRole('button', { name }).click();
    const filter = { name: 'agent-5', shape: 'pods' };
    expect(await lastSent()).toEqual({ kind: 'requests', filter });
    expect(await accessibilityFaults(page.mainFrame())).toEqual([]);
    expect(await (await openSaved(report)).page.getByRole('button', { name }).count()).toBe(0);
  });

  it('puts the charts between the cards and the lines, with slow answers beside the mean', async () => {
    const times = (ms: number) => Array.from({ length: 60 }, (_, i) => (i === 30 ? ms : 0));
    const audit = { ...eventfulAudit(), answerMs: times(90), slowMs: times(2800) };
    const { page } = await open(auditReport(audit));
    expect(await page.locator('main').innerText()).toMatch(
      /3 more findings.*Latency\s+Mean up to 90 ms\s+Mean of the slowest kind of request up to 2\.8 s.*What happened/s,
    );
  });

  it('paints bands opaque, with an incident above a shorter burst', async () => {
    const episodes = [entry('crawler', 0, [[10, 40]]), entry('agent-5', 1, [[20, 25]], PLAIN_FACT)];
    const { page } = await open(auditReport({ ...finishedAudit(), episodes }));
    const [incident, burst] = await page
      .locator('.band')
      .evaluateAll((all) =>
        all
          .map((band) => getComputedStyle(band))
          .map((style) => [style.zIndex, style.backgroundColor]),
      );
    expect(Number(incident?.[0])).toBeGreaterThan(Number(burst?.[0]));
    expect([incident?.[1], burst?.[1]].join()).not.toMatch(/\/|rgba/);
  });

  it('ranks by findings at first, and in the order of the load on request', async () => {
    const { page } = await open(auditReport(eventfulAudit()));
    expect(await page.getByRole('radio', { name: 'Findings' }).isChecked()).toBe(true);
    expect((await programs(page)).slice(0, 2)).toEqual(['crawler', 'agent-1']);
    await page.getByRole('radio', { name: 'Load' }).check();
    expect((await programs(page)).slice(0, 2)).toEqual(['crawler', 'victim']);
  });

  it('says beside a request when the log has no query string', async () => {
    const { page } = await open();
    const note = page.getByText('The log has no query string');
    expect(await note.count()).toBe(0);
    await programRow(page, 'victim').click();
    expect(await note.count()).toBe(1);
  });

  it('drops columns on a narrow page, and keeps one line for each row', async () => {
    const { page } = await open();
    const headers = () => page.locator('thead th:visible').allInnerTexts();
    expect(await headers()).toContain('Throttled');
    await page.setViewportSize({ width: 360, height: 600 });
    await expect.poll(headers).toEqual(['Program', 'Load']);
    const heights = await page
      .locator('tbody tr')
      .evaluateAll((all) => all.map((row) => row.clientHeight));
    expect(Math.max(...heights)).toBeLessThan(32);
  });

  it('marks the program and the rows of a finding without an entry, also in a file', async () => {
    const { page, faults } = await openSaved(auditReport(eventfulAudit()));
    await page.getByText('3 more findings').click();
    await button(page, 'Card of victim').press('Enter');
    expect(await legend(page)).toEqual([
      'crawler ~120 s',
      'agent-1 ~6.0 s',
      'agent-2 ~6.0 s',
      'victim ~30.0 s',
      'All others ~48.0 s',
    ]);
    expect((await programs(page))[0]).toBe('victim');
    expect(await page.locator('.marked').last().innerText()).toContain('0 → 120/min');
    expect(await page.locator('.entries :checked, .bands :checked').count()).toBe(0);
    expect(faults).toEqual([]);
  });

  it('shows three cards, and then one line for each entry', async () => {
    const { page } = await open(auditReport(eventfulAudit()));
    expect(await cards(page)).toEqual(FIRST_CARDS);
    const texts = (await lines(page).allInnerTexts()).map((text) => text.replace(/\s+/g, ' '));
    expect(texts).toEqual([
      '10:02:00 2 min answers took 2 s · agent-1 lists Pods',
      '10:10:00 2 min answers took 2 s · agent-3 lists Pods; also at 10:50:00',
      '10:15:00 3 min agent-5 lists Pods',
      '10:22:00 2 min answers took 2 s · agent-2 lists Pods',
      '10:30:00 15 min answers took 2 s · crawler lists Pods',
      'throughout agent-4 lists Pods',
    ]);
    expect(await selectedLine(page)).toBe('answers took 2 s · crawler lists Pods');
    expect(await markedRows(page)).toEqual(rowsOf('crawler'));
  });

  it('folds the fourth of four cards, also if it is about totals', async () => {
    const audit = finishedAudit();
    const standout = {
      ...audit.findings[0]!,
      since: START,
      until: START,
      signs: [],
      evidence: '',
      command: '',
    };
    const standouts = ['First time', 'Second time'].map((title) => ({ ...standout, title }));
    const { page } = await open(auditReport({ ...audit, totals: { summary: '', standouts } }));
    expect((await cards(page)).slice(2)).toEqual(['First time']);
    await page.getByText('1 more finding').click();
    expect((await cards(page)).slice(2)).toEqual(['First time', 'Second time']);
  });

  it('has a band but no list if the cards show every entry', async () => {
    const { page } = await open();
    expect(await page.locator('.entries').count()).toBe(0);
    expect(await bandMinutes(page)).toEqual([[30, 60]]);
  });

  it('draws a band for each time of an incident or a burst, and none for a habit', async () => {
    const { page } = await openSaved(auditReport(eventfulAudit()));
    const expected = [
      [2, 4],
      [10, 12],
      [50, 52],
      [15, 18],
      [22, 24],
      [30, 45],
    ];
    expect(await bandMinutes(page)).toEqual(expected);
    await page.evaluate(() => window.dispatchEvent(new Event('beforeprint')));
    await page.emulateMedia({ media: 'print' });
    expect(await bandMinutes(page)).toEqual(expected);
  });

  it('opens the card of a band, selects its line and marks its rows', async () => {
    const { page, sent } = await open(auditReport(eventfulAudit()));
    await clickChart(page, 51);
    expect(await cards(page)).toEqual([...FIRST_CARDS, 'Card of agent-3']);
    expect(await selectedLine(page)).toMatch(/ agent-3 /);
    expect(await bandMinutes(page, ':checked ~ .band')).toEqual([
      [10, 12],
      [50, 52],
    ]);
    expect(await markedRows(page)).toEqual(rowsOf('agent-3'));
    expect(await sent()).toEqual(['ready']);
  });

  it('selects a range, and no band, with a drag inside a band', async () => {
    const { page, lastSent } = await open(auditReport(eventfulAudit()));
    await page.locator('.u-over').last().scrollIntoViewIfNeeded();
    await drag(page, 15.5, 17.5);
    expect(await lastSent()).toEqual(minutes(15, 18));
    expect(await selectedLine(page)).toBe('answers took 2 s · crawler lists Pods');
  });

  it('marks the rows of a plain fact, which has no card', async () => {
    const { page } = await open(auditReport(eventfulAudit()));
    await page.locator('.band.note .mark').click();
    expect(await cards(page)).toEqual(FIRST_CARDS);
    expect(await page.locator('article.selected').count()).toBe(0);
    expect(await markedRows(page)).toEqual(rowsOf('agent-5'));
  });

  it('selects the line and the band of a card', async () => {
    const { page } = await open(auditReport(eventfulAudit()));
    await button(page, 'Card of agent-2').click();
    expect(await selectedLine(page)).toBe('answers took 2 s · agent-2 lists Pods');
    expect(await bandMinutes(page, ':checked ~ .band')).toEqual([[22, 24]]);
    expect(await cards(page)).toEqual(FIRST_CARDS);
  });

  it('selects lines and bands with the keyboard alone', async () => {
    const { page, lastSent } = await open(auditReport(eventfulAudit()));
    const press = async (...keys: string[]): Promise<void> => {
      for (const key of keys) await page.keyboard.press(key);
    };
    await page.getByRole('button', { name: 'Show range' }).focus();
    await press('Tab', 'ArrowDown');
    expect(await cards(page)).toEqual([...FIRST_CARDS, 'Card of agent-4']);
    await press('Tab', 'Enter');
    expect(await lastSent()).toMatchObject({ kind: 'explain', caller: 'agent-4' });
    await page.getByText('3 more findings').focus();
    await press('Tab', 'Space');
    expect(await bandMinutes(page, ':focus ~ .band')).toEqual([[2, 4]]);
    expect(await markedRows(page)).toEqual(rowsOf('agent-1'));
    await press('ArrowRight');
    expect(await cards(page)).toEqual([...FIRST_CARDS, 'Card of agent-3']);
    await page.getByRole('button', { name: 'Show range' }).focus();
    await press('Tab', 'ArrowDown');
    expect(await selectedLine(page)).toBe('agent-5 lists Pods');
  });

  it('shows the less harmful entries on request, and counts those that the report lacks', async () => {
    const audit = finishedAudit();
    const facts = Array.from({ length: 12 }, (_, i) =>
      entry(`agent-${i}`, i + 1, [[i, i + 1]], PLAIN_FACT),
    );
    const episodes = [...facts, ...audit.episodes];
    const { page } = await open(auditReport({ ...audit, episodes, moreEpisodes: 5 }));
    expect(await lines(page).count()).toBe(11);
    await button(page, 'Show 7 less harmful entries').press('Enter');
    expect(await lines(page).count()).toBe(13);
    await page.getByText('Not shown: 5 less harmful entries').waitFor();
    await page.keyboard.press('Enter');
    expect(await lines(page).count()).toBe(11);
  });

  it("keeps an incident of seconds visible in a day's log, even within a long burst", async () => {
    const audit = finishedAudit();
    const timeline = { start: START, bucketMs: 24 * MINUTE, length: 60 };
    const episodes = [
      entry('crawler', 0, [[720, 720.2]]),
      entry('agent-5', 1, [[600, 900]], PLAIN_FACT),
    ];
    const { page } = await open(auditReport({ ...audit, timeline, episodes }));
    expect((await page.locator('.band.error').boundingBox())?.width).toBeGreaterThanOrEqual(6);
    await clickChart(page, 27);
    expect(await selectedLine(page)).toBe('agent-5 lists Pods');
    await clickChart(page, 30);
    expect(await selectedLine(page)).toBe('answers took 2 s · crawler lists Pods');
  });

  it('names the cluster that the sizes came from', async () => {
    const { page, show, sent } = await open();
    const add = button(page, 'Add object sizes…');
    expect(await add.getAttribute('title')).toMatch(/^A log has no object counts/);
    await add.click();
    await show(auditReport(finishedAudit(), { cluster: 'prod' }));
    await page.getByText('Object counts and sizes are from prod').waitFor();
    await button(page, 'Remove object sizes').click();
    expect(await sent()).toEqual(['ready', 'addSizes', 'removeSizes']);
  });

  it('has no timeline for a log without times', async () => {
    const { page, faults } = await open(
      auditReport({ ...finishedAudit(), timeline: null, from: null, to: null }),
    );
    expect(await page.getByRole('region', { name: 'Timeline' }).count()).toBe(0);
    expect(await programs(page)).toContain('crawler');
    expect(faults).toEqual([]);
  });

  it('works as a file that loads nothing, and has no buttons that need VS Code', async () => {
    const { page, faults } = await openSaved(auditReport());
    expect(await page.getByRole('status').innerText()).toBe('crawler loads the API server most.');
    await drag(page, 20.5, 39.5);
    await expect.poll(() => legend(page)).toContain('crawler ~40.0 s');
    const name = /Explain|Run|requests|Export|Refresh|sizes|Show range/;
    expect(await page.getByRole('button', { name }).count()).toBe(0);
    expect(faults).toEqual([]);
  });

  it("follows the browser's theme as a file, and prints light with its folds open", async () => {
    const { page } = await openSaved(auditReport());
    expect(await accessibilityFaults(page.mainFrame())).toEqual([]);
    expect(await labelColor(page)).toBe('dark');
    await page.emulateMedia({ colorScheme: 'dark' });
    await expect.poll(() => labelColor(page)).toBe('light');
    expect(await accessibilityFaults(page.mainFrame())).toEqual([]);
    await page.evaluate(() => window.dispatchEvent(new Event('beforeprint')));
    await expect.poll(() => labelColor(page)).toBe('dark');
    expect(await page.locator('details:not([open])').count()).toBe(0);
  });

  it.each([
    '</script></title></noscript><b id="injected">',
    '<!--<script>',
    `"quoted" 'name' &amp; $& \\`,
    'a\u202eb\u2028c\u0000d\u001b[2J\ud800',
  ])('keeps the name %j as text in a file', async (name) => {
    const episodes = [
      entry(
        name,
        0,
        [
          [1, 2],
          [5, 6],
        ],
        { effect: name },
      ),
    ];
    const { page, faults } = await openSaved(
      auditReport({ ...finishedAudit(name), episodes }, { cluster: name }),
      cellText(name),
    );
    expect((await programs(page))[0]).toBe(cellText(name));
    expect(await selectedLine(page)).toContain(cellText(name));
    expect(await page.title()).toBe(cellText(name));
    expect(await page.locator('main').textContent()).not.toMatch(/[\p{Cc}\p{Cf}\p{Cs}\p{Zl}]/u);
    expect(await page.locator('#injected').count()).toBe(0);
    expect(faults).toEqual([]);
  });
});
