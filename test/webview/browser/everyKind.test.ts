/** What the panel draws for a list of every kind on a context. */
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { launch, noBrowser, openPanel } from '../support/browser';
import * as data from '../support/data';
import { FORBIDDEN, serveEveryKind } from '../support/everyKind';
import { page, servedDone } from '../support/served';

describe.skipIf(noBrowser)('a list of every kind', () => {
  let browser: Browser;
  beforeAll(async () => {
    browser = await launch();
  });
  afterAll(() => browser.close());

  it('follows a search in one resource, names its gaps, and offers nothing that it lacks', async () => {
    const panel = await openPanel(browser, {
      prepare: (host) => serveEveryKind(host, [FORBIDDEN], []),
    });
    await panel.unfold('More');
    await panel.textbox('resourceVersion').fill('7');
    await panel.textbox('contains').fill('old-db');
    await panel.run();
    await panel.button('Search everything').click();

    await panel.says('9 requests · 230.0 kB of metadata · 45 ms');
    await panel.says('5 of 7 kinds were not fully searched');
    await panel.says('Nothing found in 2 of 7 kinds');
    expect(panel.host.called('list')[1]).toMatchObject({
      query: { resource: '/registry/', resourceVersion: '' },
    });
    const text = await panel.page.locator('main').innerText();
    expect(text).not.toMatch(/Watch|Next page|JSON SIZE|Why\?|Reading…|ledgers/);

    await panel.button('Show all').click();
    await panel.says('ledgers.example.com');
    await panel.tab('Requests').click();
    await panel.says('keeps only their totals');
    await panel.tab('Explain').click();
    await panel.says('Name a resource to explain it.');
  });

  it('has no plan in Explain before a run, nor for its run once disconnected', async () => {
    const panel = await openPanel(browser, { prepare: (host) => serveEveryKind(host, []) });
    const explained = async (): Promise<string> => {
      await panel.tab('Explain').click();
      await panel.settled();
      return panel.page.locator('.explain-tab').innerText();
    };

    await panel.textbox('resource').fill('/registry/');
    await panel.textbox('labels').focus();
    expect(await explained()).toContain('Name a resource to explain it.');

    await panel.tab('Results').click();
    await panel.run();
    await panel.says('9 requests');
    panel.host.notify('status', { state: 'disconnected' });
    await panel.settled();
    expect(await explained()).toContain('Name a resource to explain it.');

    await panel.textbox('resource').fill('pods');
    await panel.textbox('labels').focus();
    expect(await explained()).not.toContain('Name a resource to explain it.');
  });

  it('offers to try all kinds after the everyday ones were refused', async () => {
    const panel = await openPanel(browser, {
      prepare: (host) => serveEveryKind(host, [FORBIDDEN]),
    });
    const { list } = panel.host;
    const failure = { code: 'etcd', sentence: 'Not tried.', hasUntriedKinds: true } as const;
    panel.host.list = () =>
      Promise.resolve({ ...servedDone({ returned: 0, continue: '' }), failure });
    await panel.textbox('resource').fill('/registry/');
    await panel.run();
    await panel.says('Not tried.');
    panel.host.list = list;
    await panel.button('Try all kinds').click();

    await panel.says('5 of 7 kinds were not fully searched');
    expect(panel.host.called('list')[1]).toMatchObject({ triesEveryKind: true });
  });

  it('offers all kinds for `all`, and keeps that name in the field and in an export', async () => {
    const panel = await openPanel(browser, { prepare: (host) => serveEveryKind(host, []) });
    const resource = panel.textbox('resource');
    await resource.fill('all');
    const offer = panel.page.getByRole('option', { selected: true });
    expect(await offer.innerText()).toMatch(/^all kinds[^]*includes Secrets$/);
    await resource.press('Enter');
    expect(await resource.inputValue()).toBe('all kinds');
    expect(panel.host.called('list')).toEqual([]);

    await panel.textbox('namespace').fill('shop');
    await panel.run();
    await panel.says('2 rows');
    expect(panel.host.called('list')).toMatchObject([{ query: { resource: '/registry/' } }]);
    expect(await resource.inputValue()).toBe('all kinds');
    expect(await panel.page.locator('.run-of').textContent()).toMatch(/^all kinds in shop /);
    await panel.button('Export').click();
    await panel.page.getByRole('menuitem', { name: /CSV/ }).click();
    await expect
      .poll(() => panel.host.called('export'))
      .toMatchObject([{ suggestedName: 'all-kinds-shop.csv' }]);
  });

  it("lists all kinds below etcd's own root, and copies no command of kubectl", async () => {
    const panel = await openPanel(browser, {
      prepare: (host) => {
        host.start = data.start(Object.assign(data.connected(), { root: '/kubernetes.io' }));
      },
    });
    const resource = panel.textbox('resource');
    await resource.fill('al');
    const offer = panel.page.getByRole('option', { name: /^all kinds/, selected: false });
    expect(await offer.innerText()).toMatch(/includes Secrets$/);
    await offer.click();
    await panel.run();
    await panel.says('100 rows');
    expect(panel.host.called('list')).toMatchObject([{ query: { resource: '/kubernetes.io/' } }]);
    expect(await resource.inputValue()).toBe('all kinds');
    await panel.button('Copy').click();
    expect(await panel.page.getByRole('menuitem').allInnerTexts()).toEqual([
      'As etcdctl',
      'As etcd-list',
    ]);
  });

  it('keeps a typed prefix, which the user may make longer', async () => {
    const panel = await openPanel(browser);
    const resource = panel.textbox('resource');
    await resource.fill('/registry/');
    await panel.settled();
    await resource.pressSequentially('pods/');
    expect(await resource.inputValue()).toBe('/registry/pods/');
  });

  it('shows how many kinds are done, also after Stop', async () => {
    const panel = await openPanel(browser, { prepare: (host) => serveEveryKind(host, []) });
    panel.host.list = async (_, emit, stopped) => {
      await panel.says('Finding the kinds…');
      emit({ kind: 'page', page: page(4, { kinds: { done: 2, total: 7 } }), done: false });
      await stopped;
      const failure = { code: 'cancelled', sentence: 'Stopped.' } as const;
      return { ...servedDone({ returned: 0, continue: '' }), failure };
    };
    await panel.textbox('resource').fill('/registry/');
    await panel.textbox('labels').fill('app=web');
    await panel.button('Run').click();

    await panel.says('2 of 7 kinds done · 4 requests');
    expect(await panel.page.locator('.chart-box').isVisible()).toBe(false);
    await panel.button('Stop').click();
    await panel.says('0 rows · stopped');
    await panel.says('2 of 7 kinds done');
  });
});
