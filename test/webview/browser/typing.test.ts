/** What the page requests and shows while the user types. */
import type { Browser } from 'playwright-core';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { defaultQuery } from '#protocol/model';
import type { EncodeTokenParams } from '#protocol/messages/token';
import { FailureError } from '#protocol/messages/errors';
import { waitFor } from '#test/waitFor';
import { maxSavedText } from '../../../webview/panel/state/savedState';
import {
  launch,
  noBrowser,
  openPanel,
  patienceMs,
  type OpenOptions,
  type Panel,
} from '../support/browser';
import * as data from '../support/data';

const refuse = (sentence: string) =>
  Promise.reject(new FailureError({ code: 'badRequest', sentence }));

/** Like the server, requires a numeric revision and complete escapes in the start key. */
function encodeToken({ resourceVersion, start }: EncodeTokenParams) {
  if (!/^-?\d+$/.test(resourceVersion)) return refuse('The resourceVersion is not a whole number.');
  if (/\\x?[0-9a-f]?$/.test(start)) return refuse('The start key ends within an escape.');
  return Promise.resolve({ ...data.tokenFacts(start), resourceVersion, start });
}

describe.skipIf(noBrowser)('while the user types', () => {
  let browser: Browser;
  let panel: Panel;
  const open = async (options?: OpenOptions): Promise<Panel> => {
    panel = await openPanel(browser, options);
    return panel;
  };
  const says = (text: string | RegExp) => panel.says(text);
  const box = (name: string) => panel.page.getByRole('combobox', { name, exact: true });

  beforeAll(async () => {
    browser = await launch();
  });
  afterEach(async () => {
    expect(panel.faults).toEqual([]);
    await panel.close();
  });
  afterAll(() => browser.close());

  it.each([
    ['Raise etcdList.byteBudgetMiB.', 'etcdList.byteBudgetMiB'],
    ['Set tls.ca to the CA.', 'etcdList.connections'],
  ])('offers to open the setting named in "%s"', async (sentence, id) => {
    await open();
    panel.host.handlers.list = () => refuse(sentence);
    const opened = new Promise((resolve) => {
      panel.host.handlers.openSetting = (params) => {
        resolve(params);
        return Promise.resolve(null);
      };
    });
    await panel.page.getByRole('button', { name: 'Run', exact: true }).click();
    await panel.page.getByRole('button', { name: 'Open setting' }).click();
    expect(await opened).toEqual({ id });
  });

  it('fills the query bar from a pasted command instead of inserting its text', async () => {
    await open();
    const { page, host } = panel;
    await box('namespace').fill('kubectl get cm -n web --token=s3cret');
    await page.keyboard.press('Control+A');
    await page.keyboard.press('Control+X');
    await page.keyboard.press('Control+V');
    await says('Cannot use the pasted text. It has no list request.');
    expect(await box('namespace').inputValue()).toBe('');
    const query = { ...defaultQuery, resource: 'configmaps', namespace: 'web' };
    host.handlers.pastedRequest = () => Promise.resolve({ query });
    await page.keyboard.press('Control+V');
    await expect.poll(() => box('resource').inputValue()).toBe('configmaps');
    expect(await page.locator('.banner.trouble').count()).toBe(0);
    expect(await box('namespace').inputValue()).toBe('web');
  });

  it('keeps a pasted resource when Tab follows, although suggestions were open', async () => {
    await open();
    const { page, host } = panel;
    const query = { ...defaultQuery, resource: 'secrets' };
    host.handlers.pastedRequest = () => Promise.resolve({ query });
    await box('resource').fill('kubectl get secrets');
    await page.keyboard.press('Control+A');
    await page.keyboard.press('Control+X');
    await page.keyboard.type('conf');
    await page.getByRole('option', { name: /^configmaps/ }).waitFor();
    await page.keyboard.press('Control+V');
    await expect.poll(() => box('resource').inputValue()).toBe('secrets');
    await page.keyboard.press('Tab');
    await panel.settled();
    expect(await box('resource').inputValue()).toBe('secrets');
  });

  it('keeps the token fields editable while they are invalid', async () => {
    await open();
    panel.host.handlers.encodeToken = encodeToken;
    panel.host.notify('inspectToken', { text: 'eyJ2' });
    await says(/✓ Still valid on prod/);
    const { keyboard } = panel.page;
    const taken = panel.page.getByText(/✓ Still valid on prod/);
    const revision = panel.textbox('Revision (rv)');
    await revision.focus();
    await keyboard.press('Control+a');
    await keyboard.press('Delete');
    await says('The resourceVersion is not a whole number.');
    expect(await taken.count()).toBe(0);
    // The pasted token no longer matches the fields.
    await expect.poll(() => panel.textbox('Continue token').inputValue()).toBe('');
    await keyboard.press('-');
    await panel.settled();
    await says('The resourceVersion is not a whole number.');
    await keyboard.press('1');
    await taken.waitFor();
    expect(await revision.inputValue()).toBe('-1');
    await panel.textbox('Start key (start)').focus();
    await keyboard.press('Control+a');
    for (const key of ['w', 'e', 'b', '\\', 'x', '0']) {
      await keyboard.press(key);
      await panel.settled();
    }
    await says('The start key ends within an escape.');
    await keyboard.press('0');
    await taken.waitFor();
    expect(await panel.textbox('Start key (start)').inputValue()).toBe('web\\x00');
    expect(await panel.page.getByText('ends within an escape').count()).toBe(0);
  });

  it('requests suggestions when their box gets the focus, once per connection', async () => {
    await open();
    const asked = () =>
      ['resources', 'namespaces'].map((name) => panel.host.called(name as 'resources').length);
    await panel.settled();
    expect(asked()).toEqual([0, 0]);
    await box('resource').click();
    await panel.page.getByRole('option', { name: /pods/ }).waitFor();
    expect(asked()).toEqual([1, 0]);
    await box('namespace').focus();
    await panel.page.keyboard.press('ArrowDown');
    await panel.page.getByRole('option', { name: 'kube-system' }).waitFor();
    await box('resource').focus();
    await box('namespace').focus();
    await panel.settled();
    expect(asked()).toEqual([1, 1]);
    panel.host.notify('status', { state: 'disconnected' });
    panel.host.notify('status', { state: 'connecting', name: 'prod' });
    panel.host.notify('status', data.connected());
    await panel.settled();
    expect(asked()).toEqual([1, 1]);
    await box('resource').focus();
    await box('namespace').focus();
    await panel.settled();
    expect(asked()).toEqual([2, 2]);
  });

  describe('a resource and Tab', () => {
    /** So many begin with `po` that their list scrolls. */
    const many = Array.from({ length: 40 }, (_, i) => ({
      name: `policies.g${i}.example.com`,
      kind: '',
      namespaced: true,
      stored: true,
    }));
    const shortNames: Record<string, string[]> = { pods: ['po'], configmaps: ['cm'] };
    const resources = [
      ...many,
      ...data.resources.map((each) => ({ ...each, shortNames: shortNames[each.name] ?? [] })),
    ];

    async function typeResource(text: string, first: string): Promise<void> {
      await open();
      panel.host.handlers.resources = () => Promise.resolve(resources);
      await box('resource').focus();
      await panel.page.keyboard.press('Control+A');
      await panel.page.keyboard.type(text);
      const options = panel.page.getByRole('option');
      await expect.poll(() => options.first().textContent()).toMatch(new RegExp(`^${first}`));
    }

    it.each([
      ['po', 'pods'],
      ['cm', 'configmaps'],
      ['deployments', 'deployments.apps'],
    ])('offers the resource of %s first, and goes on to the next fields', async (text, first) => {
      await typeResource(text, first);
      await panel.page.keyboard.press('Tab');
      await panel.page.keyboard.type('shop');
      await panel.page.keyboard.press('Tab');
      await panel.page.keyboard.type('app=api\n');
      await expect
        .poll(() => panel.host.called('list').at(-1))
        .toMatchObject({ query: { resource: text, namespace: 'shop', labelSelector: 'app=api' } });
    });

    it('accepts the marked suggestion of a half-typed name', async () => {
      await typeResource('depl', 'deployments.apps');
      await panel.page.keyboard.press('Tab');
      expect(await box('resource').inputValue()).toBe('deployments.apps');
    });
  });

  it('applies arrow keys that were pressed before the suggestions arrived', async () => {
    await open();
    let answer: () => void = () => undefined;
    panel.host.handlers.resources = () =>
      new Promise((resolve) => {
        answer = () => {
          resolve(data.resources);
        };
      });
    await box('resource').focus();
    for (let presses = 0; presses < 3; presses++) await panel.page.keyboard.press('ArrowDown');
    await waitFor(() => panel.host.called('resources').length === 1, { timeoutMs: patienceMs });
    answer();
    await panel.page.getByRole('option', { name: /^pods/, selected: true }).waitFor();
  });

  it('offers the names that are found so far, and says that more are being read', async () => {
    await open();
    let answer: () => void = () => undefined;
    panel.host.handlers.resources = () =>
      new Promise((resolve) => (answer = () => resolve(data.resources)));
    await box('resource').click();
    await waitFor(() => panel.host.called('resources').length === 1, { timeoutMs: patienceMs });
    panel.host.notify('resourcesSoFar', data.resources.slice(0, 1));
    const note = panel.page.getByText('Reading more names…');
    const configMaps = panel.page.getByRole('option', { name: /^configmaps/ });
    await configMaps.waitFor();
    expect(await note.count()).toBe(1);
    await box('resource').fill('nod');
    await configMaps.waitFor({ state: 'detached' });
    expect(await note.isVisible()).toBe(true);
    answer();
    await panel.page.getByRole('option', { name: /^nodes/ }).waitFor();
    expect(await note.count()).toBe(0);
  });

  it('accepts typed names, without an error, when reading suggestions is denied', async () => {
    await open();
    panel.host.handlers.resources = () => refuse('permission denied');
    panel.host.handlers.namespaces = () => refuse('permission denied');
    await box('resource').fill('secrets');
    await box('namespace').fill('web');
    await panel.settled();
    expect(await panel.page.locator('.banner').count()).toBe(0);
    await panel.run();
    await says('100 rows');
    expect(panel.host.called('list')[0]).toMatchObject({
      query: { resource: 'secrets', namespace: 'web' },
    });
  });

  it('saves only the start of a large pasted text', async () => {
    await open();
    await panel.tab('Continue token').click();
    await panel.textbox('Continue token').fill('ä'.repeat(maxSavedText));
    await panel.settled();
    const saved = await panel.page.evaluate(
      () => (window.savedState as { tokenText: string }).tokenText,
    );
    expect(saved).toBe('ä'.repeat(maxSavedText / 2));
  });
});
