/** Lists that are counted first, fail or resume, and where the focus goes. */
import type { Browser } from 'playwright-core';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { packMessage } from '#client/panel/packMessage';
import { FailureError, type Failure } from '#protocol/messages/errors';
import type { ConnectionStatus } from '#protocol/connections/status';
import type { ListParams, Measure } from '#protocol/model';
import { waitFor } from '#test/waitFor';
import {
  launch,
  noBrowser,
  openPanel,
  patienceMs,
  type OpenOptions,
  type Panel,
} from '../support/browser';
import * as data from '../support/data';
import type { ListScript } from '../support/host';

const until = <T>(condition: () => T | Promise<T>) => waitFor(condition, { timeoutMs: patienceMs });

const gone: Failure = { code: 'etcd', sentence: 'Etcd does not answer any more.' };

/** Two complete pages of ten rows and five rows of a third, then the given failure. */
const interruptedList =
  (failure: Failure): ListScript =>
  async (_, emit, stopped) => {
    for (let page = 1; page <= 2; page++) {
      emit({ kind: 'request', request: data.request(page), done: true });
      emit({ kind: 'rows', rows: data.rows(page * 10 - 10, 10) });
      const returned = page * 10;
      const so = { requests: page, returned, continue: `token-${page}`, fetched: page * 100 };
      emit({ kind: 'totals', total: data.total(so) });
    }
    emit({ kind: 'rows', rows: data.rows(20, 5) });
    if (failure.code === 'cancelled') await stopped;
    const total = data.total({ requests: 3, returned: 25, fetched: 250, continue: '' });
    return data.done({ total, failure });
  };

const rest: ListScript = (_, emit) => {
  emit({ kind: 'rows', rows: data.rows(20, 10) });
  return Promise.resolve(data.done({ total: data.total({ continue: '', returned: 10 }) }));
};

describe.skipIf(noBrowser)('running a list', () => {
  let browser: Browser;
  let panel: Panel;
  const open = async (list?: ListScript, options: OpenOptions = {}): Promise<Panel> => {
    panel = await openPanel(browser, {
      ...options,
      prepare: (host) => {
        if (list) host.list = list;
        options.prepare?.(host);
      },
    });
    return panel;
  };
  const says = (text: string | RegExp) => panel.says(text);
  const lists = () => panel.host.called('list') as ListParams[];
  const focused = () => panel.page.evaluate(() => document.activeElement?.textContent.trim());
  const focusOn = (text: string) => expect.poll(focused).toBe(text);
  const names = () => panel.page.locator('.grid-body .cell.name').allTextContents();

  beforeAll(async () => {
    browser = await launch();
  });
  afterEach(async () => {
    expect(panel.faults).toEqual([]);
    await panel.close();
  });
  afterAll(() => browser.close());

  it('offers another storage root when this one is empty', async () => {
    await open(() => {
      const total = data.total({ fetched: 0, returned: 0, continue: '' });
      return Promise.resolve(data.done({ total, otherRoots: ['/kubernetes.io'] }));
    });
    await panel.run();
    await panel.page.getByText('Use /kubernetes.io').click();
    await until(() => panel.host.called('connect').length === 1);
  });

  it('clears a warning that no longer applies after the run', async () => {
    await open();
    const warning = {
      field: 'resource',
      severity: 'warning',
      message: 'Not read yet.',
      start: 0,
      end: 1,
    } as const;
    panel.host.handlers.check = (query) =>
      Promise.resolve({ ...data.check(query), problems: lists().length === 0 ? [warning] : [] });
    await panel.page.locator('#resource').fill('widgets');
    await says(warning.message);
    await panel.run();
    await panel.page.getByText(warning.message).waitFor({ state: 'detached' });
  });

  describe('without a limit', () => {
    const unlimited = async (measure: Omit<Measure, 'streams'>, streams = false) => {
      await open();
      panel.host.handlers.measure = () => Promise.resolve({ ...measure, streams });
      await panel.textbox('limit').fill('');
      await panel.run();
    };

    it('counts first, and asks with the expected size', async () => {
      await unlimited({ keys: '20000', bytes: 52_340_000, budget: 512e6 });
      await until(() => lists().length === 1);
      expect(panel.host.called('confirmUnlimited')).toEqual([
        {
          text: 'This reads all 20,000 pods in one reply of about 52 MB, without a limit.',
          resource: 'pods',
          fillsCache: false,
          handle: panel.host.handle,
        },
      ]);
      expect(lists()[0]?.confirmed).toBe(true);
    });

    it.each([
      ['many small objects', { keys: '5000', bytes: 2e6, budget: 512e6 }, true],
      [
        'over the budget, which the engine refuses',
        { keys: '20000', bytes: 600e6, budget: 512e6 },
        false,
      ],
    ])('does not ask: %s', async (_, measure, confirmed) => {
      await unlimited(measure);
      await until(() => lists().length === 1);
      expect(panel.host.called('confirmUnlimited')).toEqual([]);
      expect(lists()[0]?.confirmed).toBe(confirmed);
    });

    it('asks when there is no byte budget', async () => {
      await unlimited({ keys: '400', bytes: 600e6, budget: -1 });
      await until(() => lists().length === 1);
      expect(panel.host.called('confirmUnlimited')).toHaveLength(1);
    });

    it('asks before a stream too', async () => {
      await unlimited({ keys: '20000', bytes: 52_340_000, budget: -1 }, true);
      await until(() => lists().length === 1);
      expect(panel.host.called('confirmUnlimited')).toEqual([
        {
          text: 'This reads all 20,000 pods as a stream of about 52 MB, without a limit.',
          resource: 'pods',
          fillsCache: false,
          handle: panel.host.handle,
        },
      ]);
    });

    it('shows a failed count like a failed list', async () => {
      await open();
      panel.host.handlers.measure = () => Promise.reject(new FailureError(gone));
      await panel.textbox('limit').fill('');
      await panel.run();
      await panel.page.locator('.failure', { hasText: gone.sentence }).waitFor();
      await panel.button('Run again').waitFor();
      expect(lists()).toEqual([]);
    });

    it('can be stopped while counting', async () => {
      await open();
      let answer: () => void = () => undefined;
      panel.host.handlers.measure = () =>
        new Promise((resolve) => {
          answer = () => {
            resolve({ keys: '20000', bytes: 1, budget: -1, streams: true });
          };
        });
      await panel.textbox('limit').fill('');
      await panel.run();
      await until(() => panel.host.called('measure').length === 1);
      await says('Counting objects…');
      const status = panel.page.locator('.heard[role=status]');
      expect(await status.textContent()).toBe('Counting objects before listing.');
      await panel.button('Stop').click();
      await panel.page.getByText('Counting objects…').first().waitFor({ state: 'hidden' });
      await panel.button('Stop').waitFor({ state: 'hidden' });
      await until(() => panel.host.cancelled.length === 1);
      answer();
      await panel.settled();
      expect(panel.host.called('confirmUnlimited')).toEqual([]);
      expect(lists()).toEqual([]);
    });
  });

  describe('after a kubeconfig has changed', () => {
    const failure: Failure = {
      code: 'badRequest',
      sentence: 'It may be another cluster.',
      mustConnectAgain: true,
    };

    it('offers to connect when a list fails', async () => {
      await open(() => Promise.resolve(data.done({ failure })));
      await panel.run();
      await panel.press('Connect…');
      await expect.poll(() => panel.host.called('chooseConnection')).toHaveLength(1);
    });

    it("scrolls to Copy's refusal, which offers to connect", async () => {
      await open(undefined, { height: 300 });
      panel.host.handlers.copy = () => Promise.reject(new FailureError(failure));
      await panel.run();
      await panel.page.locator('.rows-part').evaluate((rows) => rows.scrollIntoView());
      await panel.button('Copy').click();
      await panel.page.getByRole('menuitem', { name: 'As etcd-list' }).click();
      expect((await panel.button('Connect…').boundingBox())?.y).toBeGreaterThanOrEqual(0);
    });
  });

  it('says that it lists again if a declined list has no token', async () => {
    await open(data.declined);
    await panel.run();
    await says('0 rows · stopped');
    await panel.button('List again').waitFor();
    panel.host.list = data.onePercent;
    await panel.button('Relist all pages').click();
    await says('100 rows · more may follow');
    expect(panel.host.tokens).toEqual([undefined, undefined]);
    expect(lists().map(({ follow }) => follow)).toEqual([false, true]);
  });

  it('says in the footer why a list with a selector has no count of the rest', async () => {
    await open();
    await panel.textbox('labels').fill('app=nginx');
    await panel.run();
    const footer = panel.page.getByTitle('there is no remainingItemCount');
    expect(await footer.innerText()).toBe('100 rows · more may follow');
  });

  it('stops with Escape, unless that closes a menu', async () => {
    await open(interruptedList({ code: 'cancelled', sentence: 'Stopped.' }));
    await panel.run();
    await says('25 rows so far');
    await panel.button('Copy').click();
    await panel.page.keyboard.press('Escape');
    await panel.settled();
    expect(panel.host.cancelled).toEqual([]);
    await panel.page.keyboard.press('Escape');
    await says('25 rows · stopped');
  });

  describe('after an interruption', () => {
    it('goes on after the last complete page', async () => {
      await open(interruptedList(gone), { height: 1600 });
      await panel.run();
      await says(gone.sentence);
      expect(await names()).toHaveLength(25);
      panel.host.list = rest;
      await panel.button('Fetch all pages').click();
      await says('30 rows · complete');
      expect(await names()).toEqual(data.rows(0, 30).map(({ name }) => name));
      expect(panel.host.tokens[1]).toBe('token-2');
    });

    it('goes on with Next page after Stop', async () => {
      await open(interruptedList({ code: 'cancelled', sentence: 'Stopped.' }));
      await panel.run();
      await says('25 rows so far');
      await panel.button('Stop').click();
      await says('25 rows · stopped');
      panel.host.list = rest;
      await panel.button('Next page').click();
      await says('30 rows · complete');
      expect(lists()[1]).toMatchObject({
        more: { run: { resume: { token: 'token-2' } } },
        follow: false,
      });
    });

    it('shows no cost when nothing was read', async () => {
      await open((_, emit) => {
        const none = { keys: 0, matched: 0, bytes: 0 };
        emit({ kind: 'request', request: data.request(1, none), done: true });
        const total = data.total({ requests: 1, fetched: 0, returned: 0, continue: '' });
        return Promise.resolve(data.done({ total, failure: gone }));
      });
      await panel.run();
      await says(gone.sentence);
      expect(await panel.page.locator('.totals .plan').count()).toBe(0);
      expect(await panel.page.locator('.chart').isVisible()).toBe(false);
    });
  });

  it('takes compressed messages in order with the others', async () => {
    await open(data.untilStopped);
    await panel.run();
    await says('15 rows so far');
    const { listId } = lists()[0]!;
    const post = (seq: number, count: number) => {
      const body = { kind: 'rows', rows: data.rows(seq, count) };
      const packed = packMessage({
        jsonrpc: '2.0',
        method: 'listEvents',
        params: [[{ listId, seq, body }]],
      });
      return packed instanceof Uint8Array ? [...packed] : packed;
    };
    const messages = [post(1000, 500), post(1001, 1), post(1002, 500)];
    expect(messages.map((each) => Array.isArray(each))).toEqual([true, false, true]);
    await panel.page.evaluate((all) => {
      for (const each of all) postMessage(Array.isArray(each) ? new Uint8Array(each) : each, '*');
    }, messages);
    // A batch that is overtaken is dropped.
    await says('1,016 rows so far');
  });

  it('says how many objects a past run skipped', async () => {
    await open(data.onePercent);
    await panel.host.tell('showPast', { ...data.history[0]!, skipped: 1 });
    await says('Skipped 1 unreadable object');
  });

  it('skips unreadable objects for one run only', async () => {
    await open(
      data.failing({ code: 'unreadable', sentence: 'The object at /x cannot be read.', key: '/x' }),
    );
    await panel.run();
    await says('The object at /x cannot be read.');
    panel.host.list = data.onePercent;
    await panel.button('Skip unreadable objects').click();
    await says('100 rows · more may follow');
    await panel.run();
    await until(() => lists().length === 3);
    expect(lists().map(({ query }) => query.skipUnreadable)).toEqual([false, true, false]);
  });

  it('enables Run again once a crashed language server is back', async () => {
    await open();
    const failure = { code: 'internal', sentence: 'It ended six times and was given up.' } as const;
    panel.host.notify('status', { state: 'disconnected' });
    panel.host.notify('serverGone', { recovered: false, failure });
    await says(failure.sentence);
    expect(await panel.page.getByText('Restarting…').count()).toBe(0);
    expect(await panel.button('Run').isDisabled()).toBe(true);
    panel.host.notify('status', data.connected());
    await expect.poll(() => panel.button('Run').isDisabled()).toBe(false);
  });

  it('shows a connection failure once', async () => {
    await open(undefined, {
      prepare: (host) => {
        host.start = data.start({ state: 'disconnected' });
        host.handlers.connect = () => {
          host.notify('status', { state: 'disconnected', failure: gone });
          return Promise.reject(new FailureError(gone));
        };
      },
    });
    await panel.button('Try the demo cluster').click();
    await says('Not connected');
    await panel.settled();
    const shown = panel.page
      .getByText(gone.sentence)
      .and(panel.page.locator(':not([role=status] *)'));
    expect(await shown.count()).toBe(1);
  });

  it('shows a warning sign and "not ready" when a check of /readyz has failed', async () => {
    await open();
    const status = data.connected() as Extract<ConnectionStatus, { state: 'connected' }>;
    panel.host.notify('status', { ...status, notReady: ['etcd'] });
    await panel.page.locator('.dot.warning').waitFor();
    const button = panel.page.getByRole('button', { name: /^Connection/ });
    expect(await button.getAttribute('aria-label')).toBe('Connection: prod, not ready');
  });

  it('shows a warning sign and "unreachable" when etcd does not answer', async () => {
    await open();
    const button = panel.page.getByRole('button', { name: /^Connection/ });
    expect(await button.getAttribute('aria-label')).toBe('Connection: prod');
    const status: ConnectionStatus = data.connected();
    panel.host.notify('status', {
      ...(status as Extract<ConnectionStatus, { state: 'connected' }>),
      rangeStream: { answer: 'unknown', reason: gone.sentence },
      unreachable: { since: 1, cause: 'closed', reason: gone.sentence },
    });
    await panel.page.locator('.dot.warning').waitFor();
    expect(await button.getAttribute('aria-label')).toBe('Connection: prod, unreachable');
    expect(await button.innerText()).toMatch(/^prod\s+unreachable$/);
    panel.host.notify('status', data.connected());
    await panel.page.locator('.dot.connected').waitFor();
    expect(await button.getAttribute('aria-label')).toBe('Connection: prod');
    expect(await button.innerText()).toBe('prod');
  });

  describe('from the keyboard', () => {
    it.each(['Next page', 'Fetch all pages'])('keeps the focus: %s', async (name) => {
      await open();
      await panel.run();
      await says('100 rows · more may follow');
      panel.host.list = data.untilStopped;
      await panel.press(name);
      await focusOn('Stop');
      const ends: (() => void)[] = [];
      panel.host.list = (_, emit) =>
        new Promise((resolve) => {
          ends.push(() => {
            emit({ kind: 'rows', rows: data.rows(900, 7) });
            resolve(data.done());
          });
        });
      await panel.page.keyboard.press('Enter');
      await focusOn(name);
      await panel.press('Run');
      await until(() => ends.length === 1);
      ends[0]?.();
      await says('7 rows · more may follow');
      await panel.press(name);
      await focusOn('Stop');
      await until(() => ends.length === 2);
      ends[1]?.();
      await focusOn(name);
    });

    it('keeps the focus when the pressed button disappears', async () => {
      await open(data.failing(gone));
      await panel.run();
      await says(gone.sentence);
      panel.host.list = data.untilStopped;
      await panel.press('Run again');
      await focusOn('Stop');
      await panel.page.keyboard.press('Enter');
      await focusOn('Run');
    });

    it('keeps the focus when started from the banner or the empty state', async () => {
      await open(data.untilStopped);
      await panel.press('List Pods');
      await focusOn('Stop');
      await panel.page.keyboard.press('Enter');
      await focusOn('Run');
      panel.host.notify('serverGone', { recovered: false });
      panel.host.notify('serverGone', { recovered: true });
      await panel.press('Run again');
      await focusOn('Stop');
    });
  });
});
