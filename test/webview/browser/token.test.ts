/** The Token tab: the tokens of a run, and a token from a hover. */
import type { Browser } from 'playwright-core';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { Emitter } from '#client/common/emitter';
import { encodeTokenFields, explainToken } from '#selectors/language/explainContinueToken';
import { FailureError } from '#protocol/messages/errors';
import { takeHandle } from '#protocol/messages/handle';
import type { RevisionCheck } from '#protocol/messages/token';
import { defaultQuery } from '#protocol/model';
import type { KeptQuery } from '#protocol/queries/keptQuery';
import { emptyQuery } from '../../../webview/panel/query/query';
import { launch, noBrowser, openPanel, type OpenOptions, type Panel } from '../support/browser';
import * as data from '../support/data';
import type { ListScript } from '../support/host';
import { onContext, servedDone } from '../support/served';

const PAGES = 4;
const tokenAfter = (page: number): string =>
  page < PAGES ? encodeTokenFields('meta.k8s.io/v1', 77n, `web/pod-${page}\0`) : '';

/** A page has one row. */
const paged: ListScript = ({ position, follow }, emit) => {
  const from = position?.rows ?? 0;
  const returned = follow ? PAGES - from : 1;
  const tokens = Array.from({ length: returned }, (_, index) => tokenAfter(from + index + 1));
  const total = data.total({
    returned,
    continue: tokens.at(-1) ?? '',
    remainingItemCount: PAGES - from - returned || null,
  });
  emit({ kind: 'rows', rows: data.rows(from, returned) });
  for (const [index, token] of tokens.entries()) {
    emit({ kind: 'totals', total: { ...total, continue: token, returned: index + 1 } });
  }
  return Promise.resolve(data.done({ total }));
};

describe.skipIf(noBrowser)('the Token tab', () => {
  let browser: Browser;
  let panel: Panel;
  let onEtcd: RevisionCheck;
  const says = (text: string) => panel.says(text);
  async function hasRows(...names: string[]): Promise<void> {
    const region = panel.page.getByRole('region', { name: 'Token of this run' });
    for (const name of names) await region.getByRole('row', { name }).waitFor();
    await panel.settled();
  }
  const asked = () => panel.host.called('decodeToken');

  async function open(options?: OpenOptions): Promise<void> {
    onEtcd = { kind: 'available', title: 'Still valid on prod', detail: '' };
    panel = await openPanel(browser, options);
    panel.host.list = paged;
    panel.host.handlers.decodeToken = ({ text, resource, askEtcd }) => {
      const { accepted, ...facts } = explainToken(text, Buffer.from(`/registry/${resource}/`));
      const check = accepted && askEtcd && { onEtcd };
      return Promise.resolve({ ...facts, token: text, ...check });
    };
  }

  async function runAndShow(): Promise<void> {
    await panel.run();
    await says('1 of 4 rows');
    await panel.tab('Continue token').click();
  }

  beforeAll(async () => {
    browser = await launch();
  });
  afterAll(() => browser.close());
  afterEach(async () => {
    const { faults } = panel;
    await panel.close();
    expect(faults).toEqual([]);
  });

  it('says that a watch cache made the token', async () => {
    await open();
    const token = encodeTokenFields('meta.k8s.io/v1', 77n, '/registry/pods/web/a\0');
    panel.host.list = () => Promise.resolve(data.done({ total: data.total({ continue: token }) }));
    await panel.run();
    await panel.tab('Continue token').click();
    await hasRows('resourceVersion 77');
    expect(await panel.page.getByRole('row', { name: 'From A watch cache' }).count()).toBe(1);
  });

  it('decodes the token for the list that ran, and only once the tab is open', async () => {
    await open();
    await panel.run();
    await says('1 of 4 rows');
    await panel.textbox('resource').fill('secrets');
    await panel.settled();
    expect(asked()).toEqual([]);
    await panel.tab('Continue token').click();
    await hasRows(
      'Continues after web/pod-1',
      'resourceVersion 77',
      'Validity Still valid on prod when checked at',
    );
    await says('"rv":77');
    expect(asked()).toEqual([
      { text: tokenAfter(1), resource: 'pods', namespace: '', askEtcd: true },
    ]);
  });

  it('counts the rest from the page that is shown, also after the query was edited', async () => {
    await open();
    await runAndShow();
    await says('3 more objects follow');
    await panel.button('Next page').click();
    await says('2 more objects follow');
    await panel.textbox('resource').fill('secrets');
    await panel.button('Next page').click();
    await says('1 more object follows');
    await panel.button('Earlier token').click();
    await says('2 more objects follow');
  });

  it('pages, steps back and copies with the keyboard', async () => {
    await open();
    await runAndShow();
    await panel.press('Next page');
    await hasRows('Continues after web/pod-2', 'resourceVersion 77', 'Validity Still valid');
    await says('Token 2 of 2 so far');
    await panel.press('Earlier token');
    await panel.page.keyboard.press('Enter');
    await hasRows('Continues after web/pod-1');
    await says('Token 1 of 2 so far');
    expect(await panel.button('Next page').isDisabled()).toBe(true);
    await panel.press('Copy token');
    await expect.poll(() => panel.host.called('copy')).toMatchObject([{ text: tokenAfter(1) }]);
    await panel.press('Later token');
    await says('Page 2 ends here.');
  });

  it('keeps the token of every page of Fetch all pages, and starts again with a new run', async () => {
    await open();
    await panel.run();
    await panel.button('Fetch all pages').click();
    await says('4 rows');
    await panel.tab('Continue token').click();
    await panel.page.getByText('Token 3 of 3', { exact: true }).waitFor();
    await expect.poll(() => panel.button('Next page').isDisabled()).toBe(true);
    await panel.button('Earlier token').click();
    await hasRows('Continues after web/pod-2');
    await runAndShow();
    await says('Token 1 of 1 so far');
  });

  it('says that the token has expired when the tab opens again, and shows the 410', async () => {
    await open();
    await runAndShow();
    await says('Still valid on prod when checked at');
    await panel.tab('Results').click();
    await panel.settled();
    onEtcd = { kind: 'compacted', title: 'Expired on prod (410 Gone)', detail: '' };
    await panel.tab('Continue token').click();
    await hasRows('Validity Expired on prod (410 Gone)');
    expect(await panel.page.getByText('more objects follow').count()).toBe(0);
    panel.host.list = data.failing(data.expired, 0);
    await panel.button('Next page').click();
    await says('Start again: the token has expired.');
    const sentence = panel.page.locator('.failure').getByText(data.expired.sentence);
    const quote = panel.page.locator('.failure q');
    expect([await sentence.isVisible(), await quote.isVisible()]).toEqual([false, false]);
    await panel.page.getByText('Full error').press('Enter');
    await sentence.waitFor();
    await quote.waitFor();
  });

  it('does not advise continuing after a 410 without a token', async () => {
    await open();
    panel.host.list = data.failing({ code: 'expired', status: 410, sentence: 'Compacted.' }, 0);
    await panel.run();
    await says(
      'The revision of this list has been compacted, so it can no longer be read. "Start again" lists the latest revision.',
    );
  });

  it("leads a snapshot's 410 with the revisions that it has", async () => {
    await open();
    await panel.host.tell('status', data.onDamagedSnapshot());
    const sentence = 'The snapshot has the revisions 5 to 9.';
    panel.host.list = data.failing({ code: 'expired', status: 410, sentence }, 0);
    await panel.run();
    await panel.page.locator('.failure-sentence').getByText(sentence).waitFor();
    expect(await panel.page.getByText('Full error').count()).toBe(0);
  });

  it('fetches the next page with Alt+PageDown from the query and from the rows, until the last', async () => {
    await open();
    await panel.run();
    await says('1 of 4 rows');
    const { keyboard } = panel.page;
    await panel.textbox('labels').focus();
    await keyboard.press('PageDown');
    await keyboard.press('Alt+Shift+PageDown');
    await panel.settled();
    expect(panel.host.called('list')).toHaveLength(1);
    await keyboard.press('Alt+PageDown');
    await says('2 of 4 rows');
    await panel.page.getByRole('grid').focus();
    for (const rows of ['3 of 4 rows', '4 rows']) {
      await panel.settled();
      await keyboard.press('Alt+PageDown');
      await panel.page.locator('.rows-text', { hasText: new RegExp(`^${rows}`) }).waitFor();
    }
    await keyboard.press('Alt+PageDown');
    await panel.settled();
    expect(panel.host.called('list')).toHaveLength(4);
    expect(await panel.page.locator('.footer [title*="Alt+PageDown"]').innerText()).toBe(
      'Next page',
    );
  });

  it('does not page with the key on another connection', async () => {
    await open();
    await runAndShow();
    await panel.host.tell('status', data.connected('staging'));
    await panel.settled();
    await panel.page.keyboard.press('Alt+PageDown');
    await panel.settled();
    expect(await panel.page.locator('.banner.trouble').count()).toBe(0);
    expect(panel.host.called('list')).toHaveLength(1);
  });

  it('moves the focus from a token to the query for List resources', async () => {
    await open();
    panel.host.notify('inspectToken', { text: tokenAfter(1) });
    await says('/registry/pods/web/pod-1');
    await panel.host.tell('focusQuery', null);
    const hasFocus = () => panel.textbox('labels').evaluate((box) => box.matches(':focus'));
    await expect.poll(hasFocus).toBe(true);
    await panel.page.keyboard.type('app=web');
    expect(await panel.textbox('labels').inputValue()).toBe('app=web');
  });

  it.each(['Explain', 'Continue token', 'Requests'])(
    'shows the rows of a query file, after %s',
    async (tab) => {
      await open();
      await panel.tab(tab).click();
      const handle = takeHandle(panel.host.start.status);
      await panel.host.tell('runQuery', { handle, query: emptyQuery, follow: false });
      await says('1 of 4 rows');
      expect(await panel.tab('Results').getAttribute('aria-selected')).toBe('true');
    },
  );

  it('shows the key of an inspected token once besides its field, and copies from one menu', async () => {
    await open();
    await runAndShow();
    const text = () => panel.page.locator('.token-tab').innerText();
    panel.host.notify('inspectToken', { text: tokenAfter(1) });
    await says('/registry/pods/web/pod-1');
    expect((await text()).match(/web\/pod-1/g)).toHaveLength(1);
    expect(await text()).not.toMatch(/last run|ends here/);
    for (const name of ['Token', 'Start key', 'As JSON']) {
      await panel.button('Copy').click();
      await panel.page.getByRole('menuitem', { name }).click();
    }
    await expect
      .poll(() => panel.host.called('copy'))
      .toMatchObject([
        { text: tokenAfter(1) },
        { text: String.raw`web/pod-1\x00` },
        { text: expect.stringContaining('"rv":77') as string },
      ]);
    await panel.page.getByText('Inspected token').click();
    await hasRows('Continues after web/pod-1');
  });

  it('keeps an earlier token of the run in view while the newest is inspected', async () => {
    await open();
    await runAndShow();
    await panel.button('Next page').click();
    await says('Token 2 of 2');
    await panel.button('Earlier token').click();
    panel.host.notify('inspectToken', { text: tokenAfter(2) });
    await says('/registry/pods/web/pod-2');
    await hasRows('Continues after web/pod-1');
  });

  it('checks the tokens again when the panel is shown, but not behind another tab', async () => {
    await open();
    await runAndShow();
    await panel.page.getByText('Inspect another token').click();
    await panel.textbox('Continue token').fill(tokenAfter(3));
    await says('✓ Still valid on prod when checked at');
    onEtcd = { kind: 'compacted', title: 'Expired on prod (410 Gone)', detail: '' };
    panel.host.notify('shown', null);
    await hasRows('Validity Expired on prod (410 Gone)');
    await says('! Expired on prod (410 Gone)');
    await panel.tab('Results').click();
    const before = asked().length;
    await panel.host.tell('shown', null);
    await panel.settled();
    expect(asked()).toHaveLength(before);
  });

  it('checks a pasted token only after the list has ended', async () => {
    await open();
    const ending = new Emitter<undefined>();
    panel.host.list = () =>
      new Promise((resolve) =>
        ending.on(() => resolve(data.done({ total: data.total({ continue: '' }) }))),
      );
    await panel.run();
    await panel.button('Stop').waitFor();
    panel.host.notify('inspectToken', {
      text: tokenAfter(3),
      origin: { resource: 'pods', namespace: '' },
    });
    await says('Not checked whether it has expired.');
    expect(asked()).not.toContainEqual(expect.objectContaining({ askEtcd: true }));
    ending.fire(undefined);
    await says('✓ Still valid on prod when checked at');
  });

  it('does not check the token on another connection', async () => {
    await open();
    await runAndShow();
    panel.host.notify('status', data.connected('prod', false, 1));
    await hasRows('Validity Not checked: this run is from prod');
    expect(await panel.button('Next page').isDisabled()).toBe(true);
  });

  it('shows the token of a context', async () => {
    await open({
      prepare: (host) => {
        host.start = data.start(onContext());
      },
    });
    panel.host.list = () => Promise.resolve(servedDone({ continue: tokenAfter(1) }));
    await panel.run();
    await says('more may follow');
    await panel.tab('Continue token').click();
    await says('How many more objects match is unknown until the last page is read.');
    const lifetime = panel.page.getByText('That revision lasts');
    expect(await lifetime.isVisible()).toBe(false);
    await panel.focus('Later token');
    await panel.page.keyboard.press('Tab');
    await panel.page.keyboard.press('Enter');
    await lifetime.waitFor();
    await hasRows(
      'Continues after web/pod-1',
      'resourceVersion 77',
      'Validity Still valid on prod when checked at',
    );
  });

  it('says that a token has expired if the snapshot lacks its revision', async () => {
    await open();
    onEtcd = { kind: 'compacted', title: 'Expired on prod (410 Gone)', detail: '' };
    panel.host.notify('status', data.onDamagedSnapshot());
    await panel.settled();
    await runAndShow();
    await hasRows('resourceVersion 77');
    const validity = panel.page.getByRole('row', { name: 'Validity' });
    expect(await validity.innerText()).toContain('Expired on prod');
  });

  it('says that the token of a snapshot never expires', async () => {
    await open();
    panel.host.notify('status', data.onDamagedSnapshot());
    await panel.settled();
    await runAndShow();
    await hasRows('Validity Never expires in this snapshot', 'Remaining 3 more objects');
    expect(await panel.page.getByText('When it expires').isVisible()).toBe(false);
  });

  it.each([
    [
      encodeTokenFields('meta.k8s.io/v1', -1n, 'a'),
      ['Continues at a', 'resourceVersion Latest', 'Validity Never expires'],
    ],
    ['page-2', ['Not decoded It is not in the format of kube-apiserver.']],
  ])('describes the unusual token %s', async (token, rows) => {
    await open();
    panel.host.list = () => Promise.resolve(data.done({ total: data.total({ continue: token }) }));
    await panel.run();
    await panel.settled();
    await panel.tab('Continue token').click();
    await hasRows(...rows);
  });

  it('shows the last token of a past run, without a page number', async () => {
    await open();
    panel.host.notify('showPast', data.history[0]!);
    await says('from history');
    await panel.tab('Continue token').click();
    await says('This run ended here.');
    await hasRows('Continues after web/nginx-009900', 'resourceVersion 84213');
  });

  it('says that a complete list has no token', async () => {
    await open();
    panel.host.list = data.manyRows(3);
    await panel.run();
    await says('3 rows');
    await panel.tab('Continue token').click();
    await says('This list has ended, so it has no continue token.');
    expect(await panel.textbox('Continue token').isVisible()).toBe(true);
  });

  it('shows the token and the reason when it cannot be decoded', async () => {
    await open();
    const sentence = 'The language server timed out.';
    panel.host.handlers.decodeToken = () =>
      Promise.reject(new FailureError({ code: 'timeout', sentence }));
    await runAndShow();
    await says(sentence);
    await says(tokenAfter(1));
  });

  it('inspects a pasted token below that of the run', async () => {
    await open();
    await runAndShow();
    await panel.page.getByText('Inspect another token').press('Enter');
    await panel.textbox('Continue token').fill(tokenAfter(3));
    await says('/registry/pods/web/pod-3');
    await hasRows('Continues after web/pod-1');
  });

  it('shows the token of a hover above that of the run, until the next run', async () => {
    await open();
    await runAndShow();
    const text = () => panel.page.locator('.token-tab').innerText();
    panel.host.notify('inspectToken', { text: tokenAfter(3) });
    await expect.poll(text).toMatch(/^Inspected token[^]*web\/pod-3[^]*last run[^]*ends here/);
    await runAndShow();
    await expect.poll(text).toMatch(/^Page \d+ ends here[^]*Inspect another token\s*$/);
  });

  it('keeps the resource of a hover until another token is pasted', async () => {
    await open();
    await runAndShow();
    const origin = { resource: 'events', namespace: '' };
    panel.host.notify('inspectToken', { text: tokenAfter(2), origin });
    await says('/registry/events/web/pod-2');
    expect(await panel.page.evaluate(() => window.savedState)).toMatchObject({
      tokenOrigin: origin,
    });
    await panel.textbox('Continue token').fill(tokenAfter(3));
    await says('/registry/pods/web/pod-3');
  });

  it('puts the resource of a hover into the query with its token', async () => {
    await open();
    const origin = { resource: 'events', namespace: 'web' };
    panel.host.notify('inspectToken', { text: tokenAfter(2), origin });
    await panel.button('Use in query').click();
    await expect.poll(() => panel.textbox('resource').inputValue()).toBe('events');
    expect(await panel.textbox('namespace').inputValue()).toBe('web');
  });

  describe('Use in query', () => {
    const request = { ...defaultQuery, namespace: 'web', fieldSelector: 'a=b', limit: '37' };
    const typeOldQuery = async () => {
      await panel.textbox('labels').fill('track=canary');
      await panel.textbox('limit').fill('20');
    };
    const usedQuery = async () => {
      await panel.button('Use in query').click();
      await panel.button('Clear continue token').waitFor();
      await panel.settled();
      return (panel.host.called('keepQuery').at(-1) as KeptQuery).query;
    };

    it('takes the whole request of a hover', async () => {
      await open();
      await typeOldQuery();
      const origin = { resource: 'pods', namespace: 'web', request };
      panel.host.notify('inspectToken', { text: tokenAfter(2), origin });
      await says('pods in web --field-selector a=b limit 37');
      expect(await usedQuery()).toEqual({ ...request, continueToken: tokenAfter(2) });
    });

    it('keeps Skip unreadable objects, which no URL can state', async () => {
      await open();
      await panel.unfold('More');
      await panel.page.getByRole('checkbox', { name: 'Skip unreadable objects' }).click();
      await panel.button('More').click();
      const origin = { resource: 'pods', namespace: 'web', request };
      panel.host.notify('inspectToken', { text: tokenAfter(2), origin });
      await says('limit 37');
      expect(await usedQuery()).toMatchObject({ limit: '37', skipUnreadable: true });
    });

    it('skips unreadable objects if the request does', async () => {
      await open();
      const origin = { resource: 'pods', request: { ...request, skipUnreadable: true } };
      panel.host.notify('inspectToken', { text: tokenAfter(2), origin });
      await says('limit 37');
      expect(await usedQuery()).toMatchObject({ skipUnreadable: true });
    });

    it('takes the whole request of a pasted URL, and forgets it for the next token', async () => {
      await open();
      await typeOldQuery();
      const { decodeToken } = panel.host.handlers;
      panel.host.handlers.decodeToken = async (...given) => ({
        ...(await decodeToken(...given)),
        request,
      });
      panel.host.notify('inspectToken', { text: tokenAfter(2) });
      await says('limit 37');
      expect(await usedQuery()).toEqual({ ...request, continueToken: tokenAfter(2) });
      panel.host.handlers.decodeToken = decodeToken;
      await panel.textbox('Continue token').first().fill(tokenAfter(3));
      await says('Unknown: the token came without its request.');
    });

    it.each([
      ['pods', 'track=canary'],
      ['events', ''],
    ])('says that the selector of a lone token of %s is unknown', async (resource, kept) => {
      await open();
      await typeOldQuery();
      panel.host.notify('inspectToken', { text: tokenAfter(2), origin: { resource } });
      await says('Unknown: the token came without its request.');
      expect(await usedQuery()).toMatchObject({ resource, labelSelector: kept, limit: '20' });
    });
  });
});
