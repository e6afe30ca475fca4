/** Finding what fails: the columns that stay, their marks, and the ways into and out of Filter. */
import { join } from 'node:path';
import type { Browser } from 'playwright-core';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import type { ListRow } from '#protocol/model';
import { launch, noBrowser, openPanel, root, type Panel } from '../support/browser';
import { firstPage, withContext } from '../support/contextStates';
import * as data from '../support/data';
import { themes } from '../support/themes';

const pods = [
  ['1/1', 'Running'],
  ['0/1', 'CrashLoopBackOff'],
  ['0/1', 'Pending'],
  ['1/2', 'Running'],
  ['0/1', 'Completed'],
  ['1/1', 'Hibernating'],
].map((state, at) =>
  data.row(at, {
    name: `checkout-7db6d8ff4d-x2kq${at}`,
    cells: [...state, ...data.row(at).cells!.slice(2)],
  }),
);

const message = 'Failed to pull image "registry.example/shop/checkout:2.41": manifest unknown';
const events = [
  ['Normal', 'Scheduled'],
  ['Warning', 'Failed'],
].map((why, at) =>
  data.row(at, {
    cells: ['2m', ...why, `pod/${pods[1]!.name}`, 'spec.containers{app}', 'kubelet', message, '3'],
  }),
);

/** A window of 1,400 × 900 has a title bar and tabs above the page. */
const WINDOW_HEIGHT = 900;
const ABOVE_PAGE = 70;

describe.skipIf(noBrowser)('rows in trouble', () => {
  let browser: Browser;
  let panel: Panel;
  const show = async (resource: string, rows: readonly ListRow[], width = 1100): Promise<void> => {
    panel = await openPanel(browser, { width, height: WINDOW_HEIGHT - ABOVE_PAGE });
    panel.host.list = (_, emit) => {
      for (const body of data.pageEvents()) if (body.kind !== 'rows') emit(body);
      emit({ kind: 'rows', rows });
      return Promise.resolve(data.done());
    };
    await panel.textbox('resource').fill(resource);
    await panel.page.keyboard.press('Enter');
    await panel.says('more may follow');
    await panel.settled();
  };
  const headers = () => panel.page.getByRole('columnheader').allInnerTexts();
  const marks = () =>
    panel.page
      .locator('[data-state]')
      .evaluateAll((cells) => cells.map((cell) => `${cell.textContent} ${cell.dataset['state']}`));
  const hasFocus = (selector: string) => panel.page.locator(`${selector}:focus-within`).count();
  const takePictures = async (name: string) => {
    for (const theme of process.env['PICTURES'] === '1' ? themes : []) {
      await panel.setTheme(theme);
      await panel.page.screenshot({ path: join(root, `build/webview/${name}.${theme}.png`) });
    }
  };

  beforeAll(async () => {
    browser = await launch();
  });
  afterEach(async () => {
    expect(panel.faults).toEqual([]);
    await panel.close();
  });
  afterAll(() => browser.close());

  it.each([1400, 1040, 700, 520])(
    'marks Pods, and begins them high on the page at %i px',
    async (width) => {
      await show('pods', pods, width);
      await takePictures(`troubled-pods-${width}`);
      expect(await marks()).toEqual([
        '0/1 unready',
        'CrashLoopBackOff failing',
        '0/1 unready',
        'Pending waiting',
        '1/2 unready',
      ]);
      const failing = panel.page.locator('[data-state=failing]');
      expect(await failing.evaluate((cell) => cell.scrollWidth - cell.clientWidth)).toBe(0);
      expect(await panel.page.locator('.chart').isVisible()).toBe(true);
      const { y } = (await panel.page.locator('.grid .grid-body').boundingBox())!;
      expect(ABOVE_PAGE + y).toBeLessThanOrEqual(WINDOW_HEIGHT * (width < 1040 ? 0.6 : 0.5));
    },
  );

  it.each([
    [1400, ['NAMESPACE', 'LAST SEEN', 'TYPE', 'REASON', 'OBJECT', 'MESSAGE']],
    [700, ['REASON', 'OBJECT', 'MESSAGE']],
    [463, ['REASON', 'OBJECT', 'MESSAGE']],
  ])('keeps the reason and the message of Events at %i px', async (width, titles) => {
    await show('events', events, width);
    await takePictures(`troubled-events-${width}`);
    expect(await headers()).toEqual(titles);
    expect(await marks()).toEqual(['Failed failing']);
    const grid = panel.page.getByRole('grid');
    expect(await grid.evaluate((each) => each.scrollWidth - each.clientWidth)).toBe(0);
    const box = await grid.boundingBox();
    await grid.press('ArrowDown');
    const whole = panel.page.locator('.row-message');
    await expect.poll(() => whole.innerText()).toBe(message);
    await takePictures(`event-message-${width}`);
    expect(
      await whole.locator('..').evaluate((each) => each.scrollHeight - each.clientHeight),
    ).toBe(0);
    expect(await grid.boundingBox()).toEqual(box);
    expect(box!.height).toBeLessThan(100);
  });

  it('gives a warning a readable colour between orange and yellow in every theme', async () => {
    await show('pods', pods);
    for (const theme of themes) {
      await panel.setTheme(theme);
      const [red = 0, green = 0, blue = 0] = await panel.page
        .locator('[data-state=waiting]')
        .evaluate((cell) => {
          const canvas = document.createElement('canvas').getContext('2d')!;
          canvas.fillStyle = getComputedStyle(cell).color;
          canvas.fillRect(0, 0, 1, 1);
          return [...canvas.getImageData(0, 0, 1, 1).data].map((part) => (part / 255) ** 2.2);
        });
      expect(red > green && green > blue, theme).toBe(true);
      const light = 0.2126 * red + 0.7152 * green + 0.0722 * blue + 0.05;
      expect(theme.endsWith('light') ? 1.05 / light : light / 0.065, theme).toBeGreaterThan(4.5);
    }
  });

  it('dims the rows of another connection', async () => {
    await show('pods', pods);
    const opacity = () =>
      panel.page
        .locator('.grid .grid-body')
        .evaluate((body) => Number(getComputedStyle(body).opacity));
    expect(await opacity()).toBe(1);
    panel.host.notify('status', data.connected('prod', false, 1));
    await expect.poll(opacity).toBeLessThan(1);
    await takePictures('dimmed');
  });

  it('goes to Filter with / and Ctrl+F, and from there to the rows with Down', async () => {
    await show('pods', pods);
    const { keyboard } = panel.page;
    await panel.textbox('labels').press('/');
    expect(await panel.textbox('labels').inputValue()).toBe('/');
    await panel.tab('Requests').click();
    await keyboard.press('Control+f');
    expect(await hasFocus('.filter')).toBe(1);
    await keyboard.type('pending');
    await keyboard.press('ArrowDown');
    expect(await panel.page.locator('.grid:focus .row.active').innerText()).toContain('Pending');
    await keyboard.press('/');
    await keyboard.type('crash');
    expect(await panel.textbox('Filter').inputValue()).toBe('crash');
  });

  it('offers the search on a context too', async () => {
    panel = await openPanel(browser, { prepare: withContext({}) });
    await firstPage(panel);
    await panel.textbox('Filter').fill('redis');
    await panel.says('No rows match the filter.');
    expect(await panel.button('Search inside objects').count()).toBe(1);
  });

  it('says what a search misses, on its button and if it finds nothing', async () => {
    await show('pods', pods);
    await panel.textbox('Filter').fill('Redis');
    await panel.page
      .getByTitle(/Letter case counts/)
      .first()
      .waitFor();
    panel.host.list = () => Promise.resolve(data.done());
    await panel.button('Search inside objects').click();
    await panel.says('No resources found. Letter case counts');
  });

  it('searches all pages if the list had read them all', async () => {
    await show('pods', pods);
    await panel.press('Fetch all pages');
    await expect.poll(() => panel.host.called('list')).toHaveLength(2);
    await panel.settled();
    await panel.textbox('Filter').fill('redis');
    await panel.button('Search inside objects').click();
    await expect.poll(() => panel.host.called('list')[2]).toMatchObject({ follow: true });
  });

  it('searches everything at the revision of the list', async () => {
    await show('pods', pods);
    await panel.button('More').click();
    await panel.textbox('resourceVersion').fill('7');
    await panel.page.keyboard.press('Enter');
    await expect.poll(() => panel.host.called('list')).toHaveLength(2);
    await panel.settled();
    await panel.textbox('Filter').fill('redis');
    await panel.button('Search inside objects').click();
    await panel.button('Search everything').click();
    await expect
      .poll(() => panel.host.called('list')[3])
      .toMatchObject({ query: { resource: '/registry/', resourceVersion: '7' } });
  });

  it('offers to search inside the objects for a text that Filter misses', async () => {
    await show('pods', pods);
    const search = panel.button('Search inside objects');
    await panel.textbox('Filter').fill('!checkout');
    await panel.says('No rows match the filter.');
    expect(await search.count()).toBe(0);
    await panel.textbox('Filter').fill('Redis:7');
    await search.waitFor();
    await takePictures('search-offer');
    panel.host.list = (_, emit) => {
      emit({ kind: 'rows', rows: [{ ...pods[1]!, foundIn: 'spec.containers[0].image' }] });
      return Promise.resolve(data.done());
    };
    await search.click();
    await expect
      .poll(() => panel.host.called('list')[1])
      .toMatchObject({ query: { contains: 'Redis:7' } });
    await panel.says('spec.containers[0].image');
    await takePictures('found-in');
    expect(await panel.textbox('Filter').inputValue()).toBe('');
    await panel.button('Copy').click();
    const copies = await panel.page.getByRole('menuitem').allInnerTexts();
    expect(copies).toContain('As etcd-list');
    expect(copies.join()).not.toMatch(/kubectl|path/i);
    await panel.page.keyboard.press('Escape');
    await panel.button('Search everything').click();
    await expect
      .poll(() => panel.host.called('list')[2])
      .toMatchObject({ query: { resource: '/registry/', contains: 'Redis:7' } });
    await panel.settled();
    expect(await panel.button('Search everything').count()).toBe(0);
    await panel.press('Back');
    await panel.button('Search everything').waitFor();
    await panel.press('Back');
    await expect.poll(() => panel.textbox('Filter').inputValue()).toBe('Redis:7');
  });
});
