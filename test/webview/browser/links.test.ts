import type { Browser } from 'playwright-core';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { defaultQuery } from '#protocol/model';
import { launch, noBrowser, openPanel, type Panel } from '../support/browser';
import * as data from '../support/data';

describe.skipIf(noBrowser)("a row's links", () => {
  let browser: Browser;
  let panel: Panel;
  const events = { ...defaultQuery, resource: 'events', fieldSelector: 'involvedObject.name=a' };
  const resource = () => panel.textbox('resource').inputValue();
  const filter = () => panel.textbox('Filter').inputValue();

  beforeAll(async () => {
    browser = await launch();
  });
  beforeEach(async () => {
    panel = await openPanel(browser);
    panel.host.list = (_, emit) => {
      emit({ kind: 'rows', rows: data.rows(0, 8) });
      return Promise.resolve(data.done({ total: data.total({ continue: '' }) }));
    };
    panel.host.handlers.links = () => Promise.resolve({ events: { query: events } });
    await panel.run();
    await panel.textbox('Filter').fill('nginx-000003');
    await panel.says('1 of 8 rows');
  });
  afterEach(async () => {
    expect(panel.faults).toEqual([]);
    await panel.close();
  });
  afterAll(() => browser.close());

  it('runs a link without the filter, and Alt+Left brings the filter back', async () => {
    const { keyboard } = panel.page;
    expect(await panel.button('Back').count()).toBe(0);
    await panel.page.getByRole('grid').press('Shift+F10');
    await panel.page.getByRole('menuitem', { name: 'Show Events' }).press('Enter');
    await expect.poll(resource).toBe('events');
    expect(panel.host.called('links')).toMatchObject([{ row: { name: 'nginx-000003' } }]);
    await expect.poll(filter).toBe('');
    await panel.page.getByText('1 of 8 rows').waitFor({ state: 'detached' });
    await panel.settled();
    await keyboard.press('Alt+ArrowLeft');
    await panel.says('1 of 8 rows');
    expect([await resource(), await filter()]).toEqual(['pods', 'nginx-000003']);
    expect(await panel.button('Back').count()).toBe(0);
  });

  it('selects the newest Event after a link, and the earlier row after Back', async () => {
    const active = () => panel.page.locator('.grid .row.active .name').allInnerTexts();
    await panel.textbox('Filter').fill('nginx');
    await panel.says('8 of 8 rows');
    await panel.page.getByRole('grid').press('End');
    await panel.page.keyboard.press('ArrowUp');
    await panel.page.keyboard.press('Shift+F10');
    await panel.page.getByRole('menuitem', { name: 'Show Events' }).press('Enter');
    await expect.poll(() => panel.host.called('list').length).toBe(2);
    await panel.settled();
    await expect.poll(active).toEqual(['nginx-000007']);
    await panel.page.keyboard.press('Alt+ArrowLeft');
    await expect.poll(active).toEqual(['nginx-000006']);
  });

  it('offers the next link after Show Pods finds none, also after Back', async () => {
    const pods = { query: { ...defaultQuery, labelSelector: 'app=a' } };
    const replicaSets = { query: { ...pods.query, resource: 'replicasets.apps' } };
    const columns = { resource: 'jobs.batch', headers: [] };
    panel.host.handlers.links = () => Promise.resolve({ pods, replicaSets });
    panel.host.list = ({ query }, emit) => {
      emit({ kind: 'columns', columns });
      if (query.resource === 'jobs') emit({ kind: 'rows', rows: data.rows(0, 8) });
      return Promise.resolve(data.done({ total: data.total({ continue: '' }) }));
    };
    const earlier = { ...panel.host.handle, number: -1 };
    panel.host.notify('runQuery', { handle: earlier, query: defaultQuery, follow: false });
    await panel.says('The connection changed before the list ran. Run it again.');
    panel.host.notify('runQuery', {
      handle: panel.host.handle,
      query: { ...defaultQuery, resource: 'jobs' },
      follow: false,
    });
    await expect.poll(() => panel.host.called('list').length).toBe(2);
    await panel.settled();
    await panel.page.getByRole('grid').press('Shift+F10');
    await panel.page.getByRole('menuitem', { name: 'Show Pods' }).press('Enter');
    await panel.button('Show ReplicaSets').click();
    await expect.poll(resource).toBe('replicasets.apps');
    await panel.button('Show ReplicaSets').waitFor({ state: 'detached' });
    await panel.press('Back');
    await panel.button('Show ReplicaSets').waitFor();
  });

  it.each(['click', 'key'])(
    'offers a fix that runs as no error, and runs it with one %s',
    async (how) => {
      const fixes = [{ title: 'List all kinds', text: 'all kinds', runs: true }];
      const problem = {
        field: 'resource',
        severity: 'error',
        message: 'No.',
        start: 0,
        end: 3,
        fixes,
      } as const;
      panel.host.handlers.check = (query) =>
        Promise.resolve({
          ...data.check(query),
          problems: query.resource === 'all' ? [problem] : [],
        });
      await panel.textbox('resource').fill('all');
      await panel.textbox('resource').blur();
      const button = panel.page.getByRole('button', { name: 'List all kinds' });
      await button.waitFor();
      expect(await panel.page.locator('.problems li').innerText()).toMatch(
        /^No\.\s+List all kinds/,
      );
      expect(await panel.textbox('resource').getAttribute('aria-invalid')).toBeNull();
      if (how === 'click') await button.click();
      else {
        await panel.textbox('limit').press('Enter');
        await panel.page.locator('#resource:focus').waitFor();
        await button.waitFor();
        await panel.page.keyboard.press('Control+.');
      }

      await expect
        .poll(() => panel.host.called('list')[1])
        .toMatchObject({ query: { resource: '/registry/' } });
      expect(await panel.textbox('resource').inputValue()).toBe('all kinds');
    },
  );

  it('keeps a long selector and its remark inside the field', async () => {
    await panel.textbox('labels').fill(`app=${'a'.repeat(60)},`.repeat(4) + 'b');
    const remark = panel.page.locator('.labelSelector .remark');
    await remark.waitFor({ state: 'attached' });
    expect(await remark.evaluate((each) => each.getBoundingClientRect().width)).toBe(0);
  });

  it('offers Back after a lens, even if its list fails, and leaves Alt+Left to a text field', async () => {
    const failure = { code: 'etcd', sentence: 'Events are forbidden.' } as const;
    const { list } = panel.host;
    panel.host.list = () => Promise.resolve(data.done({ failure }));
    panel.host.notify('runQuery', {
      handle: panel.host.handle,
      query: events,
      follow: false,
      isLink: true,
    });
    await panel.says(failure.sentence);
    panel.host.list = list;
    await panel.textbox('labels').press('Alt+ArrowLeft');
    await panel.settled();
    expect(await resource()).toBe('events');
    await panel.press('Back');
    await panel.says('1 of 8 rows');
    expect(await resource()).toBe('pods');
  });
});
