/** Finding a row: Fields, the filter, the client's pages in the chart, and plain values. */
import { join } from 'node:path';
import type { Browser } from 'playwright-core';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { launch, noBrowser, openPanel, root, type Panel } from '../support/browser';
import * as data from '../support/data';
import type { ListScript } from '../support/host';
import { themes } from '../support/themes';

const plainValues: ListScript = (_, emit) => {
  const plain = { namespace: '', labels: [], created: '', cells: [] };
  const rows = ['hunter2', '{"replicas": 3}'].map((value, at) =>
    data.row(at, { ...plain, name: `/config/key-${at}`, value }),
  );
  emit({ kind: 'rows', rows });
  return Promise.resolve(data.done({ total: data.total({ returned: 2, continue: '' }) }));
};

describe.skipIf(noBrowser)('finding a row', () => {
  let browser: Browser;
  let panel: Panel;
  const headers = async () =>
    (await panel.page.getByRole('columnheader').allInnerTexts()).map((text) => text.trim());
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

  it.each([1100, 480])('moves a field selector out of Labels at %i px', async (width) => {
    panel = await openPanel(browser, { width });
    const fieldSelector = 'status.phase!=Running';
    const fixes = [{ title: 'Move to Fields', text: '', fieldSelector }];
    const problem = {
      field: 'labelSelector',
      severity: 'warning',
      message: 'A field.',
      start: 0,
      end: 1,
      fixes,
    } as const;
    panel.host.handlers.check = (query) =>
      Promise.resolve({ ...data.check(query), problems: query.labelSelector ? [problem] : [] });
    expect(await panel.textbox('fields').isVisible()).toBe(width === 1100);
    await panel.textbox('labels').fill(fieldSelector);
    await panel.press('Move to Fields');
    await panel.says('A crashing Pod counts as Running');
    expect(await panel.textbox('labels').inputValue()).toBe('');
    expect(await panel.page.locator('#fields:focus').inputValue()).toBe(fieldSelector);
  });

  it('marks the next page in the chart, and says that filter and sort miss later pages', async () => {
    panel = await openPanel(browser);
    await panel.textbox('fields').fill('status.phase=Running');
    await panel.run();
    await panel.says('more may follow');
    expect(await panel.page.locator('.page-start, .coverage').count()).toBe(0);
    await panel.press('Next page');
    await panel.says('200 rows');
    expect(await panel.page.locator('line.page-start').allTextContents()).toEqual([
      'Page 2 of rows begins',
    ]);
    await panel.textbox('Filter').fill('web !api');
    await panel.says(/^Only the fetched pages are filtered$/);
    await panel.page.getByRole('columnheader', { name: 'SIZE' }).click();
    await panel.says('Only the fetched pages are filtered and sorted');
    await takePictures('some-pages');
    panel.host.list = () => Promise.resolve(data.done({ total: data.total({ continue: '' }) }));
    await panel.press('Next page');
    await panel.page.locator('.coverage').waitFor({ state: 'detached' });
  });

  it('shows plain values on request, for one prefix, and neither saves nor exports them', async () => {
    panel = await openPanel(browser);
    panel.host.list = plainValues;
    const list = async (prefix: string) => {
      await panel.textbox('resource').fill(prefix);
      await panel.page.keyboard.press('Enter');
      await panel.button('Show values').waitFor();
      await expect.poll(headers).toEqual(['NAME', 'SIZE', 'REVISION']);
      expect(await panel.page.content()).not.toContain('hunter2');
    };
    await list('/config/');
    await panel.press('Show values');
    await panel.says('hunter2');
    expect(await headers()).toEqual(['NAME', 'VALUE', 'SIZE', 'REVISION']);
    await takePictures('values');
    await panel.press('Export');
    await panel.page.getByRole('menuitem', { name: 'Rows as JSON' }).click();
    await expect.poll(() => panel.host.called('export')).toHaveLength(1);
    const saved = await panel.page.evaluate(() => window.savedState);
    expect(JSON.stringify([saved, panel.host.calls])).not.toContain('hunter2');
    await list('/other/');
    await panel.page.getByText('/config/key-0').click({ button: 'right' });
    await panel.page.getByRole('menuitem', { name: 'Open value' }).waitFor();
  });

  it('sorts by plain values only while they are shown', async () => {
    panel = await openPanel(browser);
    panel.host.list = plainValues;
    const names = () => panel.page.locator('.grid-body .cell.name').allTextContents();
    await panel.press('Run');
    await panel.press('Show values');
    await panel.button('VALUE').click();
    await panel.button('VALUE').click();
    await expect.poll(names).toEqual(['/config/key-1', '/config/key-0']);
    await panel.press('Hide values');
    await expect.poll(names).toEqual(['/config/key-0', '/config/key-1']);
  });

  it('filters by plain values only while they are shown', async () => {
    panel = await openPanel(browser);
    panel.host.list = plainValues;
    const count = () => panel.page.locator('.grid-tools .count').innerText();
    await panel.press('Run');
    await panel.textbox('Filter').fill('hunter');
    await expect.poll(count).toContain('of 2 rows');
    expect(await count()).toBe('0 of 2 rows');
    await panel.press('Show values');
    await expect.poll(count).toBe('1 of 2 rows');
    await panel.press('Hide values');
    await expect.poll(count).toBe('0 of 2 rows');
    await panel.textbox('Filter').fill('!hunter');
    await expect.poll(count).toBe('2 of 2 rows');
    await panel.press('Show values');
    await expect.poll(count).toBe('1 of 2 rows');
    await panel.textbox('resource').fill('/other/');
    await panel.page.keyboard.press('Enter');
    await expect.poll(() => panel.textbox('Filter').inputValue()).toBe('');
    await panel.textbox('Filter').fill('!hunter');
    await expect.poll(count).toBe('2 of 2 rows');
  });

  it('offers no kubectl command for an object in the list of all keys', async () => {
    panel = await openPanel(browser);
    await panel.textbox('resource').fill('""');
    await panel.page.keyboard.press('Enter');
    await panel.page.getByRole('gridcell').first().click({ button: 'right' });
    await panel.page.getByRole('menuitem', { name: 'Open as YAML' }).waitFor();
    expect(await panel.page.getByRole('menuitem', { name: 'as kubectl' }).count()).toBe(0);
  });

  it('does not squeeze Show values in a narrow panel', async () => {
    panel = await openPanel(browser);
    panel.host.list = plainValues;
    await panel.press('Run');
    const width = async () => (await panel.button('Show values').boundingBox())!.width;
    const wide = await width();
    await panel.textbox('Filter').fill('config');
    await panel.page.setViewportSize({ width: 460, height: 700 });
    await takePictures('values-narrow');
    expect(await width()).toBeCloseTo(wide);
  });

  it('connects again to ask for a user, when a list finds that etcd requires one', async () => {
    panel = await openPanel(browser);
    const failure = { code: 'etcd', sentence: 'etcd requires a user.', needs: 'user' } as const;
    panel.host.list = () => Promise.resolve(data.done({ failure }));
    await panel.run();
    await panel.press('Enter a user…');
    await expect
      .poll(() => panel.host.called('connect'))
      .toEqual([{ source: { kind: 'etcd', id: 'prod' } }]);
  });
});
