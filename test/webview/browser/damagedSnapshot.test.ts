/** The panel on a snapshot that is read although it is damaged. */
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { launch, noBrowser, openPanel, type OpenOptions, type Panel } from '../support/browser';
import { footerSays } from '../support/contextStates';
import * as data from '../support/data';

describe.skipIf(noBrowser)('the panel on a damaged snapshot', () => {
  let browser: Browser;
  beforeAll(async () => {
    browser = await launch();
  });
  afterAll(() => browser.close());

  async function open(options: OpenOptions = {}): Promise<Panel> {
    const panel = await openPanel(browser, {
      ...options,
      prepare: (host) => {
        host.start = data.start(data.onDamagedSnapshot());
      },
    });
    onTestFinished(panel.close);
    await panel.settled();
    return panel;
  }
  const banner = ({ page }: Panel) => page.getByRole('region', { name: 'Damaged snapshot' });

  it('shows the damage before a run, and gives no all-clear without rows', async () => {
    const panel = await open();
    expect(await banner(panel).innerText()).toBe(data.damage);
    expect(await panel.page.locator('.connection .dot.warning').count()).toBe(1);
    const total = data.total({ requests: 1, returned: 0, continue: '' });
    panel.host.list = () => Promise.resolve(data.done({ total }));
    await panel.press('Run');
    await panel.says('No resources found in what is left of the damaged snapshot');
    await panel.page.keyboard.press('Escape');
    await panel.settled();
    expect(await banner(panel).innerText()).toBe(data.damage);
    expect(await panel.page.locator('.rows-text').innerText()).toBe(
      'No rows · some may be missing',
    );
    expect(await panel.page.locator('.footer').innerText()).toContain(data.writeTime);
    expect(await panel.page.locator('main > [role=status]').innerText()).toMatch(/is damaged\.$/);
    expect(panel.faults).toEqual([]);
  });

  it('keeps the damage and the time with the rows, until another source opens', async () => {
    const panel = await open();
    await panel.run();
    await footerSays(panel, 'more may follow');
    await panel.host.tell('status', { state: 'disconnected' });
    await panel.settled();
    expect(await banner(panel).innerText()).toBe(data.damage);
    expect(await panel.page.locator('.footer').innerText()).toContain(data.writeTime);
    await panel.host.tell('status', data.connected());
    await banner(panel).waitFor({ state: 'detached' });
    await panel.run();
    await panel.says(/ · read at /);
    expect(panel.faults).toEqual([]);
  });

  it('lists again once the keys are chosen, but not if the user cancels', async () => {
    const panel = await open();
    const { host } = panel;
    const failure = {
      code: 'unreadable',
      sentence: 'Encrypted.',
      needsEncryptionConfig: true,
    } as const;
    host.list = () => Promise.resolve(data.done({ failure }));
    host.handlers.connect = () => Promise.resolve(data.onDamagedSnapshot());
    await panel.press('Run');
    await panel.press('Choose EncryptionConfiguration…');
    await panel.settled();
    expect(host.called('list')).toHaveLength(1);

    host.handlers.connect = async () => {
      const status = Object.assign(data.onDamagedSnapshot(), { connectionNumber: 77 });
      await host.tell('status', status);
      return status;
    };
    await panel.press('Choose EncryptionConfiguration…');
    await expect.poll(() => host.called('list')).toHaveLength(2);
  });

  it('fits a narrow panel, where Tab still leads from Run to the rows', async () => {
    const panel = await open({ width: 360, height: 700 });
    await panel.press('Run');
    await footerSays(panel, 'more may follow');
    const { page } = panel;
    const isInGrid = () => page.evaluate(() => document.activeElement?.role === 'grid');
    for (let step = 0; step < 20 && !(await isInGrid()); step++) await page.keyboard.press('Tab');
    expect(await isInGrid()).toBe(true);
    expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBeLessThanOrEqual(
      360,
    );
  });
});
