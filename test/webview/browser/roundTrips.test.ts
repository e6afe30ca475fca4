import type { Browser } from 'playwright-core';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import type { RequestEntry } from '#protocol/model';
import { launch, noBrowser, openPanel, type OpenOptions, type Panel } from '../support/browser';
import * as data from '../support/data';

const many = 5000;

describe.skipIf(noBrowser)('round trips', () => {
  let browser: Browser;
  let panel: Panel;
  const open = async (options: OpenOptions): Promise<void> => {
    panel = await openPanel(browser, options);
  };
  const table = () => panel.page.getByRole('table', { name: 'Requests to etcd' });
  /** The rendered rows, by row index. */
  const drawn = async (): Promise<ReadonlyMap<number, readonly string[]>> =>
    new Map(
      await table()
        .locator('.grid-body')
        .evaluate((body) =>
          Array.from(body.querySelectorAll('[role="row"]'), (row) => {
            const cells = Array.from(row.children, ({ textContent }) => textContent);
            return [Number(row.getAttribute('aria-rowindex')), cells] as const;
          }),
        ),
    );
  const chartLabel = () => panel.page.locator('.chart').getAttribute('aria-label');
  const toEnd = () =>
    panel.page.locator('.trips-scroller').evaluate((scroller) => {
      scroller.scrollTop = scroller.scrollHeight;
    });

  beforeAll(async () => {
    browser = await launch();
  });
  afterEach(async () => {
    expect(panel.faults).toEqual([]);
    await panel.close();
  });
  afterAll(() => browser.close());

  /** Runs a list that makes the requests that the result is called with, until it is stopped. */
  async function runByHand(): Promise<(request: RequestEntry) => Promise<void>> {
    let send: (request: RequestEntry) => void = () => undefined;
    await open({
      ownDocument: true,
      prepare: (host) => {
        host.list = async (_, emit, stopped) => {
          send = (request) => emit({ kind: 'request', request, done: true });
          send(data.request(1));
          await stopped;
          return data.done();
        };
      },
    });
    await panel.run();
    await panel.page.locator('.uncached .flow-label', { hasText: '1 request' }).waitFor();
    return async (request) => {
      send(request);
      await panel.page
        .locator('.uncached .flow-label', { hasText: `${request.n} requests` })
        .waitFor();
    };
  }

  it('have a named bar before their reply', async () => {
    const send = await runByHand();
    await panel.page.getByRole('tab', { name: /^Requests/ }).click();
    await send(data.request(2, { durationMs: 0, firstByteMs: 0 }));
    await table().getByRole('img', { name: 'no reply yet' }).waitFor();
  });

  it('do not set back the clock of a running list, however short they are', async () => {
    const send = await runByHand();
    const clocks = [];
    for (const [index, ms] of [1500, 1600, 28_000].entries()) {
      await panel.page.evaluate(`performance.now = () => ${ms}`);
      await send(data.request(index + 2, { durationMs: 1 }));
      clocks.push(await panel.page.locator('.got small').textContent());
    }
    expect(clocks).toEqual(['running for 1 s', 'running for 1 s', 'running for 28 s']);
  });

  it('show their whole start key, and their operation only if one is no plain page', async () => {
    const send = await runByHand();
    await panel.tab('Requests').click();
    const startKey = '/registry/pods/messaging-staging/feed-proxy-sxftb552pk-6shj4\u0000';
    const operation = table().getByRole('columnheader', { name: 'Operation' });
    const cutOff = () =>
      table()
        .locator('.cell')
        .evaluateAll((cells) =>
          cells
            .filter((cell) => cell.scrollWidth > cell.clientWidth)
            .map((cell) => cell.textContent),
        );
    await send(data.request(2, { startKey }));
    await table().getByText('feed-proxy').waitFor();
    expect([await operation.isVisible(), await cutOff()]).toEqual([false, []]);
    await send(data.request(3, { operation: 'listStream', chunks: 12 }));
    await table().getByText('listStream (12 chunks)').waitFor();
    expect([await operation.isVisible(), await cutOff()]).toEqual([true, []]);
  });

  it('all appear in the table, including the newest of a running list', async () => {
    let next: (from: number, to: number) => void = () => undefined;
    await open({
      prepare: (host) => {
        host.list = async (_, emit, stopped) => {
          next = (from, to) => {
            for (let n = from; n <= to; n++) {
              emit({ kind: 'request', request: data.request(n, { matched: n % 7 }), done: true });
            }
          };
          next(1, many);
          await stopped;
          return data.done();
        };
      },
    });
    await panel.run();
    await panel.tab('Requests').click();
    await expect.poll(() => table().getAttribute('aria-rowcount')).toBe(String(many + 1));
    expect((await drawn()).get(2)?.slice(0, 5)).toEqual(['1', 'list', '100', '100', '1']);
    expect((await drawn()).size).toBeLessThan(100);
    expect(await panel.page.locator('.chart .page-start').count()).toBeLessThan(10);
    await toEnd();
    await expect.poll(async () => (await drawn()).get(many + 1)?.[0]).toBe('5,000');
    next(many + 1, many + 1);
    await toEnd();
    await expect.poll(() => table().getAttribute('aria-rowcount')).toBe(String(many + 2));
    await toEnd();
    await expect.poll(async () => (await drawn()).get(many + 2)?.[0]).toBe('5,001');
    await expect
      .poll(chartLabel)
      .toMatch(
        /^Chart of 5,001 requests: 500,100 keys read, .* Sizes: 100 → 100 → 100 → … → 100\. The Requests tab lists each request\.$/,
      );
  });

  it('have a bar each, which names its request and opens it', async () => {
    await open({});
    await panel.run();
    const bar = panel.page.locator('.chart-box .bar').nth(2);
    await bar.click();
    expect(await bar.locator('title').textContent()).toBe('Request 3: 400 keys, 4 matched, 17 ms');
    expect(await table().locator('.row.selected .cell').first().innerText()).toBe('3');
    const last = panel.page.locator('.chart-box .bar').nth(6);
    expect(await last.locator('.matches').textContent()).toBe('37');
    expect(await last.locator('title').textContent()).toContain('but not checked: 2,799 keys');
    expect(await panel.page.locator('.chart .unused').count()).toBe(1);
    const legend = await panel.page.locator('.chart-box .strip-labels li').allInnerTexts();
    expect(legend).toEqual([
      '9,901 checked',
      '2,799 fetched, not needed',
      '37,300 not read',
      'matched',
    ]);
  });

  const strip = () => panel.page.locator('.strip').first();

  it('fill a strip of all keys, whose token opens the Token tab', async () => {
    await open({});
    await panel.run();
    const token = 'Continue token: the next page starts after key 9,901';
    await panel.press(token);
    expect(await strip().getByRole('listitem').allTextContents()).toEqual([
      '9,901 checked',
      '2,799 fetched, not needed',
      '37,300 not read',
    ]);
    const bar = (await strip().locator('.strip-bar').boundingBox())!;
    const mark = (await strip().locator('.token-mark').boundingBox())!;
    expect((mark.x + mark.width / 2 - bar.x) / bar.width).toBeCloseTo(9901 / 50_000, 2);
    await panel.page.getByText('Page 1 ends here.').waitFor();
    expect(await panel.tab('Continue token').evaluate((tab) => tab.matches(':focus'))).toBe(true);
  });

  it('leave the strip open until etcd has sent a count', async () => {
    const send = await runByHand();
    expect(await strip().innerText()).toMatch(/^keys\s+Reading…\s+100 checked\s+end unknown$/);
    await send(data.request(2, { counted: 900 }));
    expect(await strip().innerText()).toMatch(
      /^all 1,000 keys\s.*\s800 not read\s+matched\s+asked for, not received$/s,
    );
  });

  it('form a waterfall, in which each begins where the one before ended', async () => {
    const send = await runByHand();
    await panel.tab('Requests').click();
    await send(data.request(2, { firstByteMs: 100, durationMs: 900, decodeMs: 100 }));
    await send(data.request(3, { firstByteMs: 100, durationMs: 300 }));
    const boxesOf = (name: string) =>
      table()
        .getByRole('img', { name })
        .locator('.swatch')
        .evaluateAll((parts) =>
          parts.map((part) => part.getBoundingClientRect().toJSON() as DOMRect),
        );
    const [waiting, receiving] = await boxesOf('waiting 100 ms, receiving 800 ms');
    const [next] = await boxesOf('waiting 100 ms, receiving 200 ms');
    expect(receiving!.width / waiting!.width).toBeCloseTo(8, 1);
    // Decoding took as long as waiting, and is the gap between the bars.
    expect(next!.left - receiving!.right).toBeCloseTo(waiting!.width, 0);
    await panel.says('Most of the time went into receiving');
  });

  it('leave no empty line above the time strip if no part took most of the time', async () => {
    const send = await runByHand();
    await panel.tab('Requests').click();
    await send(data.request(2, { firstByteMs: 9000, durationMs: 18_000, decodeMs: 9000 }));
    const time = panel.page.locator('.strip', { has: panel.page.locator('.swatch.decoding') });
    await time.waitFor();
    expect(await time.locator('.strip-caption').isVisible()).toBe(false);
  });

  it('need no bars if there is only one', async () => {
    await open({
      prepare: (host) => {
        host.list = data.manyRows(10);
      },
    });
    await panel.run();
    await panel.page.getByText('10 rows · complete').waitFor();
    expect(await panel.page.locator('.chart-bars').isVisible()).toBe(false);
  });

  it('appear in the chart while the list runs, the pending one as an outline', async () => {
    await open({
      prepare: (host) => {
        host.list = data.untilStopped;
      },
    });
    await panel.textbox('labels').fill('app=nginx');
    await panel.run();
    const bars = panel.page.locator('.chart-box .bar');
    await expect.poll(() => bars.count()).toBe(5);
    expect(await bars.locator('.asked').count()).toBe(1);
    expect(await bars.last().locator('.size').textContent()).toBe('1,600');
    expect(await panel.page.locator('.chart .cap').count()).toBe(0);
  });

  it('fold into a line of sizes with the keyboard', async () => {
    await open({});
    await panel.run();
    const fold = panel.page.locator('.chart-fold');
    await fold.waitFor();
    await fold.press('Enter');
    await panel.settled();
    expect(await fold.getAttribute('aria-expanded')).toBe('false');
    expect(await panel.page.locator('.chart').isVisible()).toBe(false);
    await panel.page.getByText('100 → 200 → 400 → … → 6,400').waitFor();
  });

  it('show the cap once a page reaches it', async () => {
    await open({
      prepare: (host) => {
        host.list = (_, emit) => {
          for (const [index, limit] of [4000, 8000, 10_000].entries()) {
            const request = data.request(index + 1, { limit, keys: limit });
            emit({ kind: 'request', request, done: true });
          }
          return Promise.resolve(data.done());
        };
      },
    });
    await panel.run();
    await panel.page.getByText('cap of 10,000').waitFor();
  });

  it('show the chunks of a stream, and not our size sample', async () => {
    await open({
      prepare: (host) => {
        host.list = (_, emit) => {
          emit({ kind: 'request', request: data.request(1, { sample: true }), done: true });
          const request = data.request(2, { operation: 'listStream', keys: 70, chunks: 3 });
          const chunkSizes = [10, 20, 40].map((keys) => ({ keys, matched: 1 }));
          emit({ kind: 'request', request, done: true, details: { chunkSizes } });
          return Promise.resolve(data.done());
        };
      },
    });
    await panel.run();
    await panel.button('This run: etcd streams the keys in chunks.').waitFor();
    expect(await chartLabel()).toMatch(
      /^Chart of 3 chunks: 70 keys read, 3 returned. Sizes: 10 → 20 → 40\./,
    );
  });

  it('show a note when the history kept only some of them', async () => {
    const [entry] = data.history;
    const total = data.total({ requests: 1000 });
    await open({
      prepare: (host) => {
        host.start = {
          ...data.start(),
          history: [
            { ...entry!, total },
            { ...entry!, at: entry!.at - 1, total, requests: [] },
          ],
        };
      },
    });
    const choose = async (index: number): Promise<void> => {
      await panel.unfold('More');
      await panel.button('History').click();
      await panel.page.getByRole('menuitem').nth(index).click();
    };
    await choose(0);
    await panel.page
      .getByText('History keeps only the start and end of a long run: 2 of 1,000 requests.')
      .waitFor();
    await expect.poll(chartLabel).toMatch(/^Chart of 2 of 1,000 requests:/);
    expect((await drawn()).size).toBe(2);
    await choose(1);
    await panel.page.getByText('History no longer has the requests of this run.').waitFor();
  });

  it('counts no filtered rows for a run from the history, which has none', async () => {
    const entry = { ...data.history[0]!, view: { filter: 'web', sort: null } };
    await open({ prepare: (host) => void (host.start = { ...data.start(), history: [entry] }) });
    await panel.unfold('More');
    await panel.button('History').click();
    await panel.page.getByRole('menuitem').first().click();
    await panel.page.getByRole('tab', { name: 'Results' }).click();
    await expect
      .poll(() => panel.page.getByRole('textbox', { name: 'Filter' }).inputValue())
      .toBe('web');
    expect(await panel.page.locator('.grid-tools .count').textContent()).toBe('');
  });
});
