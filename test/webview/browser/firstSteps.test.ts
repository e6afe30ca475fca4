/** A new user's way from the first screen to the doubling pages, without typing. */
import { join } from 'node:path';
import type { Browser } from 'playwright-core';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { FailureError } from '#protocol/messages/errors';
import type { ListParams } from '#protocol/model';
import { accessibilityFaults } from '../../e2e/support/axe';
import { launch, noBrowser, openPanel, root, type Panel } from '../support/browser';
import { footerSays } from '../support/contextStates';
import * as data from '../support/data';
import type { ListScript } from '../support/host';
import * as served from '../support/served';
import { themes } from '../support/themes';

const current = { ...served.contextChoice('shop-dev'), isCurrent: true as const };
const inShop = Object.assign(served.onContext('shop-dev'), { contextNamespace: 'shop' });
const LINK = 'See what a selector costs: app=reports, limit 2';

/** The user may list Pods, but not Events. */
const onlyPods: ListScript = ({ query }, emit) => {
  const sentence = 'Listing events is forbidden.';
  if (query.resource !== 'pods') {
    return Promise.reject(new FailureError({ code: 'etcd', sentence, status: 403 }));
  }
  const rows = query.labelSelector ? served.shopRows.slice(24, 26) : served.shopRows;
  emit({ kind: 'rows', rows });
  emit({ kind: 'page', page: served.page(1, { rows: rows.length }), done: true });
  return Promise.resolve(served.servedDone({ returned: rows.length, continue: '' }));
};

describe.skipIf(noBrowser)('a new user', () => {
  let browser: Browser;
  let panel: Panel;
  beforeAll(async () => {
    browser = await launch();
  });
  afterEach(async () => {
    expect(panel.faults).toEqual([]);
    await panel.close();
  });
  afterAll(() => browser.close());

  async function open(width = 1100): Promise<void> {
    panel = await openPanel(browser, {
      width,
      prepare: (host) => {
        const connections = [current, ...served.manySources];
        host.start = { ...data.start({ state: 'disconnected' }), connections };
        host.list = onlyPods;
        host.handlers.connect = () => host.tell('status', inShop).then(() => inShop);
        host.handlers.etcdCost = () =>
          Promise.resolve({ lists: [served.workedOut(40, 40, [40], 0)] });
      },
    });
  }
  const buttons = () => panel.page.locator('.empty vscode-button').allInnerTexts();
  const lastQuery = () => (panel.host.called('list').at(-1) as ListParams).query;

  async function picture(name: string): Promise<void> {
    await panel.settled();
    for (const theme of process.env['PICTURES'] === '1' ? themes : []) {
      await panel.setTheme(theme);
      await panel.page.screenshot({ path: join(root, `build/webview/${name}.${theme}.png`) });
    }
  }

  it.each([1100, 520])('runs a label selector with three clicks, at %i px', async (width) => {
    await open(width);
    await picture(`first-screen-${width}`);
    await panel.button('Connect to shop-dev').click();
    await panel.button('List Pods').waitFor();
    await picture(`first-lists-${width}`);
    await panel.button('List Pods').click();
    await panel.button(LINK).waitFor();
    await picture(`first-link-${width}`);
    expect(await accessibilityFaults(panel.page.mainFrame())).toEqual([]);
    await panel.press(LINK);
    await footerSays(panel, '2 rows');
    expect(lastQuery()).toMatchObject({
      namespace: 'shop',
      labelSelector: 'app=reports',
      limit: '2',
    });
    expect(await panel.textbox('labels').inputValue()).toBe('app=reports');
    await panel.host.tell('history', [{ ...data.history[0]!, source: current.source }]);
    await panel.button('Back').click();
    await footerSays(panel, '40 rows');
    await panel.settled();
    expect(await panel.button(LINK).count()).toBe(0);
  });

  it('gets List Pods again after the demo', async () => {
    await open();
    await panel.host.tell('status', data.connected('demo', true));
    await panel.button('List Pods').click();
    await footerSays(panel, '2 rows');
    await panel.button('Why?').click();
    await panel.host.tell('status', inShop);
    await panel.button('List Pods').click();
    await footerSays(panel, '40 rows');
    expect(lastQuery()).toMatchObject({ namespace: 'shop', labelSelector: '' });
  });

  it('sees the current context first, and second after using another connection', async () => {
    await open();
    const rest = ['Try the demo cluster', 'New etcd connection…', 'Other ways to connect…'];
    expect(await buttons()).toEqual(['Connect to shop-dev', ...rest]);
    await panel.host.tell('connections', [...served.manySources, current]);
    await panel.settled();
    expect(await buttons()).toEqual(['Connect to prod', 'Connect to shop-dev', ...rest]);
  });

  it('goes on to the Pods if Warning Events are forbidden', async () => {
    await open();
    await panel.button('Connect to shop-dev').click();
    await panel.button('List Warning Events').click();
    await panel.says('Listing events is forbidden.');
    const events = { resource: 'events', namespace: 'shop', fieldSelector: 'type=Warning' };
    expect(lastQuery()).toMatchObject(events);
    await picture('first-events-forbidden');
    await panel.button('List Pods').click();
    await panel.button(LINK).waitFor();
    expect(lastQuery()).toMatchObject({ resource: 'pods', namespace: 'shop', fieldSelector: '' });
    expect(await panel.button('List Warning Events').count()).toBe(0);
  });

  it('lists Pods although the query names another resource', async () => {
    await open();
    await panel.button('Connect to shop-dev').click();
    await panel.textbox('resource').fill('nodes');
    await panel.textbox('labels').fill('zone=a');
    await panel.press('List Pods');
    await footerSays(panel, '40 rows');
    expect(await panel.textbox('resource').inputValue()).toBe('pods');
  });
});
