import type { Browser } from 'playwright-core';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { defaultQuery } from '#protocol/model';
import { launch, noBrowser, openPanel, type Panel } from '../support/browser';
import * as data from '../support/data';

describe.skipIf(noBrowser)('the selected row', () => {
  let browser: Browser;
  let panel: Panel;
  const fieldSelector = 'involvedObject.kind=Pod,involvedObject.name=a';
  const links = {
    events: { query: { ...defaultQuery, resource: 'events', fieldSelector } },
    owner: { whyNot: 'Pod a has no owner.' },
  };
  const problems = [{ subject: 'Ready=False', text: '<b>No room</b>' }];
  const grid = () => panel.page.getByRole('grid');
  const below = () => panel.page.getByRole('group', { name: 'Selected row' });
  const isActiveRowInView = () =>
    grid().evaluate((element) => {
      const row = element.querySelector('.row.active')?.getBoundingClientRect();
      const { top, bottom } = element.getBoundingClientRect();
      return row !== undefined && row.top > top && row.bottom <= bottom + 1;
    });

  beforeAll(async () => {
    browser = await launch();
  });
  beforeEach(async () => {
    panel = await openPanel(browser);
    panel.host.handlers.summary = () => Promise.resolve({ links, problems });
    await panel.run();
    await panel.says('100 rows');
  });
  afterEach(async () => {
    expect(panel.faults).toEqual([]);
    await panel.close();
  });
  afterAll(() => browser.close());

  it('has its own words and the links that lead somewhere, and stays in view', async () => {
    expect(panel.host.called('summary')).toEqual([]);
    await grid().press('End');
    await panel.says('<b>No room</b>');
    expect(await below().getByRole('button').allInnerTexts()).toEqual(['Show Events']);
    expect(await below().getByRole('button').getAttribute('title')).toContain(fieldSelector);
    await expect.poll(isActiveRowInView).toBe(true);
    panel.host.notify('status', data.connected('staging'));
    await panel.button('Show Events').waitFor({ state: 'detached' });
  });

  it('leads to its newest Warning by keyboard, without the column OBJECT', async () => {
    const rows = ['Warning', 'Warning', 'Normal'].map((type, at) =>
      data.row(at, {
        version: `1${at}`,
        cells: ['2m', type, 'Why', 'pod/a', '', '', `Text ${at}`],
      }),
    );
    panel.host.list = (_, emit) => {
      emit({ kind: 'rows', rows });
      return Promise.resolve(data.done());
    };
    await grid().focus();
    await panel.button('Show Events').waitFor();
    while ((await below().locator(':focus').count()) === 0) await panel.page.keyboard.press('Tab');
    await panel.page.keyboard.press('Enter');
    await expect.poll(() => below().locator('.row-message').allInnerTexts()).toEqual(['Text 1']);
    expect(await panel.page.locator('.grid:focus').count()).toBe(1);
    expect(await panel.page.getByRole('columnheader').allInnerTexts()).not.toContain('OBJECT');
  });

  it('is the first new one after Next page', async () => {
    await panel.press('Next page');
    await panel.says('200 rows');
    await expect.poll(() => grid().getAttribute('aria-activedescendant')).toBe('row-100');
    await expect.poll(isActiveRowInView).toBe(true);
  });
});
