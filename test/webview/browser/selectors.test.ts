/** The Labels and Fields inputs: completion, fixes, pasted flags, and the first focus. */
import type { Browser } from 'playwright-core';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import type { SelectorPosition } from '#protocol/queries/check';
import { defaultQuery, type ListParams } from '#protocol/model';
import { launch, noBrowser, openPanel, patienceMs, type Panel } from '../support/browser';
import * as data from '../support/data';
import type { ScriptedHost } from '../support/host';
import { helpWithSelectors } from '../support/selectorHelp';

describe.skipIf(noBrowser)('a selector input', () => {
  let browser: Browser;
  let panel: Panel;
  const open = async (prepare: (host: ScriptedHost) => void = helpWithSelectors) => {
    panel = await openPanel(browser, { prepare });
    return { labels: panel.textbox('labels'), keyboard: panel.page.keyboard, host: panel.host };
  };
  const option = (name: RegExp) => panel.page.getByRole('option', { name });
  const warning = () => panel.page.getByText('No Pod has app=ngnix.', { exact: true });
  const listed = () =>
    (panel.host.called('list') as ListParams[]).map(({ query }) => query.labelSelector);
  const holds = (name: string, text: string) =>
    expect.poll(() => panel.textbox(name).inputValue(), { timeout: patienceMs }).toBe(text);
  const focused = () => panel.page.evaluate(() => document.activeElement?.id);

  beforeAll(async () => {
    browser = await launch();
  });
  afterEach(async () => {
    expect(panel.faults).toEqual([]);
    await panel.close();
  });
  afterAll(() => browser.close());

  it('has the focus at the start, and asks for no labels until the user types', async () => {
    const { host, keyboard } = await open((scripted) => {
      scripted.start = data.start(data.connected('demo', true));
    });
    expect(await focused()).toBe('labels');
    await keyboard.press('Enter');
    await panel.page.getByText('100 rows').first().waitFor();
    expect(listed()).toEqual(['app=nginx']);
    expect([...host.called('completeSelector'), ...host.called('checkMatches')]).toEqual([]);
  });

  it('completes the word at the cursor, and runs with Enter when nothing is chosen', async () => {
    const { labels, keyboard } = await open();
    await labels.fill('app=,tier');
    for (let i = 0; i < ',tier'.length; i++) await keyboard.press('ArrowLeft');
    await keyboard.type('n');
    await option(/^nginx 200 of 20,000 Pods$/).waitFor();
    await keyboard.press('ArrowDown');
    await keyboard.press('Enter');
    expect(await labels.getAttribute('aria-expanded')).toBe('false');
    await keyboard.type(',app=');
    await option(/^cart/).waitFor();
    expect(listed()).toEqual([]);
    await keyboard.press('Enter');
    await panel.page.getByText('100 rows').first().waitFor();
    expect(listed()).toEqual(['app=nginx,app=,tier']);
    expect(await labels.getAttribute('aria-expanded')).toBe('false');
  });

  describe('with a half-typed key', () => {
    const warned = () => panel.page.getByText('No Pod has this label.');
    const tabsTop = async () => (await panel.tab('Results').boundingBox())?.y;
    const offerTrack = ({ handlers }: ScriptedHost): void => {
      const item = {
        label: 'track',
        detail: '',
        text: 'track',
        start: 0,
        isPreselected: true,
      } as const;
      handlers.completeSelector = ({ text }) => {
        const items = text === 'tr' ? [{ ...item, end: 2 }] : [];
        return Promise.resolve({ items, isReading: false });
      };
      handlers.checkMatches = () => {
        const problem = { severity: 'warning', start: 0, end: 2 } as const;
        const message = 'No Pod has this label.';
        return Promise.resolve([{ ...problem, field: 'labelSelector', message }]);
      };
    };

    it('accepts the only suggestion with Enter, and runs with the next Enter', async () => {
      const { labels, keyboard } = await open(offerTrack);
      await labels.fill('tr');
      await panel.page.getByRole('option', { name: /^track/, selected: true }).waitFor();
      await keyboard.press('Enter');
      await holds('labels', 'track');
      await panel.settled();
      expect(listed()).toEqual([]);
      await keyboard.press('Enter');
      await expect.poll(listed).toEqual(['track']);
    });

    it('runs the key as typed after Escape', async () => {
      const { labels, keyboard } = await open(offerTrack);
      await labels.fill('tr');
      await option(/^track/).waitFor();
      await keyboard.press('Escape');
      await keyboard.press('Enter');
      await expect.poll(listed).toEqual(['tr']);
    });

    it('shows no warning behind the suggestions, and does not move the page', async () => {
      const { labels, keyboard, host } = await open(offerTrack);
      const top = await tabsTop();
      await labels.fill('tr');
      await expect.poll(() => host.called('checkMatches')).toHaveLength(1);
      await panel.settled();
      expect([await warned().isVisible(), await tabsTop()]).toEqual([false, top]);

      await keyboard.press('Escape');
      await warned().waitFor();
      const topBelowWarning = await tabsTop();
      await keyboard.press('Control+Space');
      await warned().waitFor({ state: 'hidden' });
      expect(await tabsTop()).toBe(topBelowWarning);
    });
  });

  it('accepts the best or the chosen suggestion with Tab, and then moves on', async () => {
    const { labels, keyboard } = await open();
    await labels.fill('app=ng');
    await option(/^nginx/)
      .getByText('Tab')
      .waitFor();
    await keyboard.press('Tab');
    await holds('labels', 'app=nginx');
    expect(await focused()).toBe('labels');
    await labels.fill('app=');
    await option(/^cart/).waitFor();
    await keyboard.press('ArrowUp');
    const chosen = await panel.page
      .locator('[role=option][aria-selected=true] > *')
      .first()
      .innerText();
    await keyboard.press('Tab');
    await holds('labels', `app=${chosen.replace(/\s*Tab$/, '')}`);
    await keyboard.press('Tab');
    expect(await focused()).not.toBe('labels');
  });

  it.each([
    ['app=nginx', 'Tab'],
    ['app=ng', 'Shift+Tab'],
  ])('leaves %s as it is with %s', async (text, key) => {
    const { labels, keyboard } = await open();
    await labels.fill(text);
    await option(/^nginx/).waitFor();
    await keyboard.press(key);
    expect(await labels.inputValue()).toBe(text);
    expect(await focused()).not.toBe('labels');
  });

  it('completes the start of a resource with Tab, but leaves its short name and kind alone', async () => {
    const { keyboard } = await open((host) => {
      const more = [
        { name: 'serviceaccounts', kind: 'ServiceAccount', shortNames: ['sa'] },
        { name: 'services', kind: 'Service', shortNames: ['svc'] },
        { name: 'ingressclasses.networking.k8s.io', kind: 'IngressClass' },
        { name: 'ingresses.networking.k8s.io', kind: 'Ingress', shortNames: ['ing'] },
      ].map((each) => ({ ...each, namespaced: true, stored: false }));
      host.handlers.resources = () => Promise.resolve([...data.resources, ...more]);
    });
    const results = [];
    for (const text of ['ds', 'ing', 'Service', 'sec']) {
      await panel.textbox('resource').fill(text);
      await option(new RegExp(text, 'i')).first().waitFor();
      await keyboard.press('Tab');
      results.push(await panel.textbox('resource').inputValue());
    }
    expect(results).toEqual(['ds', 'ing', 'Service', 'secrets']);
  });

  it('accepts a suggestion in the middle of a selector with Tab', async () => {
    const { labels, keyboard } = await open();
    await labels.fill('app=,tier');
    for (let left = ',tier'.length; left > 0; left--) await keyboard.press('ArrowLeft');
    await keyboard.type('ng');
    await option(/^nginx/)
      .getByText('Tab')
      .waitFor();
    await keyboard.press('Tab');
    await holds('labels', 'app=nginx,tier');
  });

  it('does not accept a suggestion for an earlier text with Tab', async () => {
    const { labels, keyboard, host } = await open();
    await labels.fill('app=');
    await option(/^cart/).waitFor();
    host.openEnded.add('completeSelector');
    host.handlers.completeSelector = () => new Promise(() => undefined);
    await keyboard.type('x');
    await keyboard.press('Tab');
    expect(await labels.inputValue()).toBe('app=x');
  });

  it('closes its list with Escape or when the cursor moves, and opens it with Ctrl+Space', async () => {
    const { labels, keyboard } = await open();
    await labels.fill('app=');
    for (const key of ['Escape', 'End']) {
      await option(/^cart/).waitFor();
      await keyboard.press(key);
      expect(await labels.getAttribute('aria-expanded')).toBe('false');
      await keyboard.press('Control+Space');
    }
    await option(/^cart/).click();
    await holds('labels', 'app=cart');
  });

  it('says below the suggestions that they come from a sample', async () => {
    const { labels, host } = await open();
    const items = [{ label: 'cart', detail: '', text: 'cart', start: 4, end: 4 }];
    const note = 'Only a sample was read; a namespace gives more';
    host.handlers.completeSelector = () => Promise.resolve({ items, isReading: false, note });
    await labels.fill('app=');
    await option(/^cart/).waitFor();
    expect(await panel.page.getByText(note).isVisible()).toBe(true);
  });

  it('says why there are no suggestions if the labels cannot be read', async () => {
    const { labels, host } = await open();
    const note = 'Cannot complete from the cluster. Permission denied.';
    host.handlers.completeSelector = () => Promise.resolve({ items: [], isReading: false, note });
    await labels.fill('app=');
    await panel.page.getByText(note).waitFor();
    await labels.press('Escape');
    await panel.page.getByText(note).waitFor({ state: 'hidden' });
    expect(await labels.inputValue()).toBe('app=');
  });

  it('asks again while the labels are being read', async () => {
    const { labels, host } = await open();
    const answer = host.handlers.completeSelector;
    host.handlers.completeSelector = () => {
      host.handlers.completeSelector = answer;
      return Promise.resolve({ items: [], isReading: true });
    };
    await labels.fill('app=');
    await option(/^cart/).waitFor();
    const asked = host.called('completeSelector') as SelectorPosition[];
    expect(asked.map(({ text }) => text)).toEqual(['app=', 'app=']);
  });

  it.each(['click', 'key'])('applies a fix with one %s, and keeps the focus', async (how) => {
    const { labels, keyboard } = await open();
    await labels.fill('app=ngnix');
    await warning().waitFor();
    expect(await panel.page.getByText('valid selector').count()).toBe(0);
    if (how === 'key') await keyboard.press('Control+.');
    else await panel.button('Did you mean nginx? (200 Pods)').click();
    await warning().waitFor({ state: 'detached' });
    expect(await labels.inputValue()).toBe('app=nginx');
    expect(await focused()).toBe('labels');
  });

  it('drops the warning when the list has rows after all', async () => {
    const { labels } = await open();
    await labels.fill('app=ngnix');
    await warning().waitFor();
    await panel.run();
    await warning().waitFor({ state: 'detached' });
    expect(listed()).toEqual(['app=ngnix']);
  });

  it('looks for a typo when a list from elsewhere returns nothing', async () => {
    const { host } = await open();
    host.list = (params, _emit, stopped) => data.onePercent(params, () => undefined, stopped);
    host.notify('runQuery', {
      handle: host.handle,
      query: { ...defaultQuery, labelSelector: 'app=ngnix' },
      follow: false,
    });
    await warning().waitFor();
    expect(host.called('checkMatches')).toHaveLength(1);
  });

  it.each([
    ['a whole list', {}, ['IF YOU DROP MATCHES THEIR VALUES', 'team=teal 1,204 <none> (1,204)']],
    ['a search', { contains: 'needle' }, []],
    ['a list of the past', { resourceVersion: '5' }, []],
  ])('counts the terms only below an empty, whole list: %s', async (_, more, expected) => {
    const { host } = await open();
    const values = [{ value: null, count: 1204 }];
    const terms = [{ term: 'team=teal', matches: 1204, values, moreValues: 0 }];
    const problem = { severity: 'warning', message: 'No match.', start: 0, end: 9, terms } as const;
    host.handlers.checkMatches = () => Promise.resolve([{ ...problem, field: 'labelSelector' }]);
    host.list = (params, _emit, stopped) => data.onePercent(params, () => undefined, stopped);
    const query = { ...defaultQuery, labelSelector: 'team=teal', ...more };
    host.notify('runQuery', { handle: host.handle, query, follow: false });

    await panel.says('No match.');
    const rows = await panel.page.locator('.term-counts tr').allInnerTexts();
    expect(rows.map((text) => text.replaceAll('\t', ' '))).toEqual(expected);
  });

  it('drops the warning on another cluster', async () => {
    const { labels, host } = await open();
    await labels.fill('app=ngnix');
    await warning().waitFor();
    await host.tell('status', data.connected('staging'));
    await panel.settled();
    expect(await warning().count()).toBe(0);
  });

  it('closes the suggestions for a pasted command, whose note they would cover', async () => {
    const { labels, keyboard, host } = await open();
    host.handlers.pastedRequest = () =>
      Promise.resolve({ query: { ...defaultQuery, labelSelector: 'app=' } });
    await labels.fill('kubectl get pods -l app=');
    for (const key of ['Control+A', 'Control+X']) await keyboard.press(key);
    await keyboard.type('app=');
    await option(/^cart/).waitFor();
    await keyboard.press('Control+V');
    await option(/^cart/).waitFor({ state: 'hidden' });
  });

  it('accepts a pasted -l flag, and keeps the rest of the query', async () => {
    const { labels, keyboard, host } = await open();
    host.handlers.pastedRequest = ({ text }) => {
      const labelSelector = text === 'kubectl get pods -l app=nginx' ? 'app=nginx' : '';
      const query = { ...defaultQuery, namespace: 'default', limit: '500', labelSelector };
      return Promise.resolve({ query });
    };
    await panel.textbox('namespace').fill('web');
    await labels.fill('-l app=nginx');
    for (const key of ['Control+A', 'Control+X', 'Control+V']) await keyboard.press(key);
    await holds('labels', 'app=nginx');
    await panel.settled();
    expect(host.called('keepQuery').at(-1)).toMatchObject({
      query: { namespace: 'web', limit: '100', labelSelector: 'app=nginx' },
    });
  });
});
