import type { Browser, Locator } from 'playwright-core';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import type { DecodeTokenParams, RevisionCheck } from '#protocol/messages/token';
import type { ListParams, ListRow } from '#protocol/model';
import { waitFor, type WaitOptions } from '#test/waitFor';
import {
  launch,
  noBrowser,
  openPanel,
  patienceMs,
  type OpenOptions,
  type Panel,
} from '../support/browser';
import * as data from '../support/data';
import { states } from '../support/states';
import { emptyQuery } from '../../../webview/panel/query/query';

const until = <T>(condition: () => T | Promise<T>, options?: WaitOptions) =>
  waitFor(condition, { timeoutMs: patienceMs, ...options });

describe.skipIf(noBrowser)('the panel', () => {
  let browser: Browser;
  let panel: Panel;
  const open = async (options?: OpenOptions): Promise<Panel> => {
    panel = await openPanel(browser, options);
    return panel;
  };
  const says = (text: string | RegExp) => panel.says(text);
  const cells = (column: string) =>
    panel.page.locator(`.grid-body .cell.${column}`).allTextContents();
  const lists = (): ListParams[] => panel.host.called('list') as ListParams[];

  beforeAll(async () => {
    browser = await launch();
  });
  afterEach(async () => {
    expect(panel.faults).toEqual([]);
    await panel.close();
  });
  afterAll(() => browser.close());

  it('shows the totals of a selector that matches one in a hundred', async () => {
    await open();
    await panel.textbox('labels').fill('app=nginx');
    await says('valid selector');
    await panel.run();
    await says('100 rows · more may follow');
    expect((await panel.lanes()).at(-1)).toMatch(/^12,700 keys 7 requests · 24.8 MB · measured → /);
    const labels = (name: string) => panel.page.locator(`.chart-box .${name}`).allTextContents();
    expect((await labels('size')).join(' ')).toBe('100 200 400 800 1,600 3,200 6,400');
    expect((await labels('matches')).join(' ')).toBe('1 2 4 8 16 32 37');
    await panel.unfold('Details');
    await panel.settled();
    expect((await panel.page.locator('.details').innerText()).replace(/\s+/g, ' ')).toBe(
      'Evaluated 9,901 objects Keys read per object returned 127 Largest reply 12.5 MB With fixed pages 100 requests Read as pages Revision 84213',
    );
    expect(lists()[0]?.query).toMatchObject({
      resource: 'pods',
      labelSelector: 'app=nginx',
      limit: '100',
    });
  });

  it('keeps markup in names as text', async () => {
    const evil = '<img src=x onerror="window.hacked=1">';
    await open({
      prepare: (host) => {
        host.list = (_, emit) => {
          emit({ kind: 'rows', rows: [data.row(1, { name: evil, labels: [['a', evil]] })] });
          return Promise.resolve(data.done({ total: data.total({ returned: 1 }) }));
        };
      },
    });
    await panel.run();
    await says('1 row ·');
    expect(await cells('name')).toEqual([evil]);
    expect(await panel.page.locator('img').count()).toBe(0);
  });

  it('ignores events of a list that a newer one replaced', async () => {
    let finishFirst: () => void = () => undefined;
    await open({
      prepare: (host) => {
        host.list = (params, emit) => {
          if (params.query.labelSelector === 'second') {
            emit({ kind: 'rows', rows: [data.row(2, { name: 'of-the-second' })] });
            return Promise.resolve(data.done());
          }
          return new Promise((resolve) => {
            finishFirst = () => {
              emit({ kind: 'rows', rows: [data.row(1, { name: 'of-the-first' })] });
              resolve(data.done());
            };
          });
        };
      },
    });
    await panel.run();
    await until(() => lists().length === 1);
    await panel.textbox('labels').fill('second');
    await panel.run();
    await says('of-the-second');
    finishFirst();
    await panel.settled();
    expect(await cells('name')).toEqual(['of-the-second']);
    expect(panel.host.cancelled).toEqual(['list']);
    expect(lists()[0]?.listId).not.toBe(lists()[1]?.listId);
  });

  it('drops events that arrive out of order, and warns that rows may be missing', async () => {
    await open({
      prepare: (host) => {
        host.list = (_, emit) => {
          emit({ kind: 'rows', rows: [data.row(0)] }, 0);
          emit({ kind: 'rows', rows: [data.row(2)] }, 2);
          emit({ kind: 'rows', rows: [data.row(1)] }, 1);
          return Promise.resolve(data.done());
        };
      },
    });
    await panel.run();
    await says('Some rows may be missing');
    expect(await cells('name')).toEqual([data.row(0).name, data.row(2).name]);
  });

  it('stops a running list and keeps its rows', async () => {
    await open({
      prepare: (host) => {
        host.list = data.untilStopped;
      },
    });
    await panel.run();
    await says('15 rows so far');
    await panel.button('Stop').click();
    await says('15 rows · stopped');
    await says('15 Pods stopped');
    expect(panel.host.cancelled).toEqual(['list']);
  });

  it('continues from the token for Next page and Fetch all pages', async () => {
    await open();
    await panel.run();
    await says('100 rows · more may follow');
    await panel.button('Next page').click();
    await says('200 rows · more may follow');
    panel.host.list = (_, emit) => {
      emit({ kind: 'rows', rows: data.rows(900, 7) });
      return Promise.resolve(data.done({ total: data.total({ continue: '', returned: 7 }) }));
    };
    await panel.button('Fetch all pages').click();
    await says('207 rows · complete');
    await panel.page.locator('.grid:focus').waitFor();
    expect(lists().map(({ follow }, index) => [follow, panel.host.tokens[index]])).toEqual([
      [false, undefined],
      [false, data.total().continue],
      [true, data.total().continue],
    ]);
    expect(lists().map(({ query }) => query.continueToken)).toEqual(['', '', '']);
    expect(await panel.textbox('continue token').count()).toBe(0);
  });

  it('copies nothing when the list has no such command', async () => {
    await open({
      prepare: (host) => {
        host.list = (_, emit) => {
          emit({ kind: 'rows', rows: data.rows(0, 3) });
          return Promise.resolve(data.done({ commands: { ...data.commands, etcdctl: '' } }));
        };
      },
    });
    await panel.run();
    await says('3 rows');
    await panel.button('Copy').click();
    await panel.page.getByRole('menuitem', { name: 'As etcdctl' }).click();
    await says('This list has no etcdctl command');
    expect(panel.host.called('copy')).toEqual([]);
  });

  it('keeps menus in view on a small page, and ignores Enter during IME composition', async () => {
    await open({
      width: 640,
      height: 400,
      prepare: (host) => void (host.start = { ...host.start, history: data.history }),
    });
    await panel.unfold('More');
    await panel.button('History').click();
    const box = await panel.page.getByRole('menu', { name: 'History' }).boundingBox();
    expect(box?.x).toBeGreaterThanOrEqual(0);
    expect((box?.x ?? 0) + (box?.width ?? 641)).toBeLessThanOrEqual(640);
    await panel.page.keyboard.press('Escape');
    await panel.textbox('labels').evaluate((element) => {
      const init = { key: 'Enter', isComposing: true, bubbles: true, composed: true };
      element.dispatchEvent(new KeyboardEvent('keydown', init));
    });
    await panel.textbox('labels').fill('app=nginx');
    await panel.settled();
    expect(lists()).toEqual([]);
  });

  it('keeps the focus on its entry of History when another run arrives', async () => {
    await open({ prepare: (host) => void (host.start = { ...host.start, history: data.history }) });
    await panel.unfold('More');
    await panel.button('History').click();
    const focused = panel.page.locator('.menu-item:focus');
    const entry = await focused.innerText();
    panel.host.notify('history', [{ ...data.history[0]!, at: data.now }, ...data.history]);
    await panel.settled();
    expect(await focused.innerText()).toBe(entry);
  });

  it('refuses to continue or open rows from an earlier connection', async () => {
    await open();
    await panel.run();
    await says('100 rows · more may follow');
    panel.host.notify('status', data.connected('prod', false, 1));
    await says('100 rows · more may follow · from an earlier connection');
    for (const name of ['Next page', 'Fetch all pages']) {
      expect(await panel.button(name).isDisabled()).toBe(true);
    }
    await panel.page.locator('.grid-body .row .cell.name').first().click();
    await says(/^These rows are from/);
    expect(panel.host.called('openObject')).toEqual([]);
    await panel.run();
    await says('100 rows · more may follow');
    await panel.button('Next page').click();
    await says('200 rows · more may follow');
    expect(lists()).toHaveLength(3);
    await panel.page.locator('.grid-body .row .cell.name').first().click();
    await until(() => panel.host.called('openObject').length === 1);
    expect(panel.host.called('openObject')).toMatchObject([{ handle: { number: 104 } }]);
  });

  it('shows why a list was cancelled when the user did not stop it', async () => {
    const sentence = 'The connection was closed while the list ran: run it again.';
    await open({
      prepare: (host) => {
        host.list = () => Promise.resolve(data.done({ failure: { code: 'cancelled', sentence } }));
      },
    });
    await panel.run();
    await says(sentence);
    await says('Stopped before the first row arrived.');
  });

  it('continues after a 410, and marks the rows from the later revision', async () => {
    await open({
      prepare: (host) => {
        host.list = data.failing(data.expired);
      },
    });
    await panel.run();
    await says('Start again: the token has expired.');
    panel.host.list = (_, emit) => {
      emit({ kind: 'rows', rows: data.rows(5000, 3) });
      return Promise.resolve(data.done({ total: data.total({ resourceVersion: '90117' }) }));
    };
    await panel.button('Continue at latest revision').click();
    await says(/Rows below were read at a later revision \(90117\)/);
    expect(panel.host.tokens[1]).toBe(data.expired.continueToken);
    expect(await panel.page.locator('.row.later').count()).toBe(3);
    await expect
      .poll(() => panel.page.getByRole('status').first().textContent())
      .toContain('later revision');
  });

  it('does not ask in Explain to run a list that has run, but mixed revisions', async () => {
    await open({
      prepare: (host) => {
        host.list = data.failing(data.expired);
      },
    });
    const showExplain = (): Promise<void> =>
      panel.page.getByRole('tab', { name: 'Explain' }).click();
    await showExplain();
    await says('The figures are unknown: run the list, or enter them below.');
    await panel.run();
    await says('Start again: the token has expired.');
    panel.host.list = () => Promise.resolve(data.done());
    await panel.button('Continue at latest revision').click();
    await showExplain();
    await says('This run does not show the figures: enter them below.');
  });

  it('announces to screen readers that a watch cache is ready or has stopped', async () => {
    await open();
    const heard = panel.page.locator('.heard[role=status]');
    panel.host.notify('watchCaches', [data.watchCache({ state: 'filling' })]);
    await panel.settled();
    expect(await heard.textContent()).not.toContain('watch cache');
    panel.host.notify('watchCaches', [data.watchCache({ state: 'ready', objects: 3000 })]);
    await expect
      .poll(() => heard.textContent())
      .toBe('The watch cache of pods is ready: 3,000 objects.');
    // Announces a change that arrives together with another.
    const others = [data.watchCache({ state: 'filling', resource: 'nodes' }), data.watchCache()];
    panel.host.notify('watchCaches', others);
    await panel.settled();
    panel.host.notify('watchCaches', [
      data.watchCache({ state: 'refilling' }),
      data.watchCache({ state: 'ready', resource: 'nodes', objects: 2 }),
    ]);
    await expect
      .poll(() => heard.textContent())
      .toBe('The watch cache of nodes is ready: 2 objects.');
    const failure = 'It took more than its limit.';
    panel.host.notify('watchCaches', [data.watchCache({ state: 'stopped', failure })]);
    await expect
      .poll(() => heard.textContent())
      .toBe(`The watch cache of pods stopped. ${failure}`);
  });

  it('keeps the focus on the Measure button, and announces the estimate', async () => {
    await open();
    await panel.page.getByRole('tab', { name: 'Explain' }).click();
    const answer = panel.host.handlers.explain;
    let measured: () => void = () => undefined;
    panel.host.handlers.explain = async (params, token) => {
      if (params.measure) await new Promise<void>((resolve) => (measured = resolve));
      return answer(params, token);
    };
    const focused = () => panel.page.evaluate(() => document.activeElement?.textContent.trim());
    await panel.page.getByText('Estimate for another cluster size').press('Enter');
    await panel.press('Measure');
    await expect.poll(focused).toBe('Stop measuring');
    measured();
    await expect.poll(focused).toBe('Measure');
    await expect
      .poll(() => panel.page.locator('.heard[role=status]').textContent())
      .toBe('The estimate is ready.');
  });

  it('marks the offending characters and does not run', async () => {
    await open();
    await panel.textbox('labels').fill('tier in (web');
    await panel.page.locator('.problems mark').waitFor();
    expect(await panel.page.locator('.problems mark').textContent()).toBe('(web');
    await panel.run();
    await until(() => panel.page.evaluate(() => document.activeElement?.id === 'labels'));
    expect(lists()).toEqual([]);
    await panel.textbox('labels').fill('tier in (web)');
    await panel.page.locator('.problems mark').waitFor({ state: 'detached' });
  });

  it('exposes warnings to screen readers, and sets aria-invalid only for errors', async () => {
    await open();
    panel.host.handlers.check = (query) => {
      const warning = {
        severity: 'warning',
        message: 'Not known here.',
        start: 0,
        end: 1,
      } as const;
      const error = { ...warning, severity: 'error', message: 'Not a number.' } as const;
      const problems = [
        { ...warning, field: 'resource' },
        { ...warning, field: 'labelSelector' },
        { ...warning, field: 'limit' },
        { ...error, field: 'limit' },
      ] as const;
      return Promise.resolve({ ...data.check(query), problems });
    };
    await panel.unfold('More');
    await panel.textbox('limit').fill('x');
    const heard = (input: Locator) =>
      input.evaluate((it) => [
        it.getAttribute('aria-description'),
        it.getAttribute('aria-invalid'),
      ]);
    await expect
      .poll(() => heard(panel.textbox('limit')))
      .toEqual(['Not known here. Not a number.', 'true']);
    expect(await heard(panel.page.locator('#resource'))).toEqual(['Not known here.', null]);
    expect(await heard(panel.textbox('labels'))).toEqual(['Not known here.', null]);
  });

  it('asks before an unlimited read, and does not run when the user declines', async () => {
    await open();
    panel.host.handlers.confirmUnlimited = () => Promise.resolve({ yes: false });
    await panel.unfold('More');
    await panel.textbox('limit').fill('');
    await panel.run();
    await until(() => panel.host.called('confirmUnlimited').length === 1);
    await panel.settled();
    expect(lists()).toEqual([]);
    panel.host.handlers.confirmUnlimited = () => Promise.resolve({ yes: true });
    await panel.run();
    await until(() => lists().length === 1);
    expect(lists()[0]).toMatchObject({ confirmed: true });
  });

  it('reports that the language server stopped, and offers Run again after its restart', async () => {
    await open({
      prepare: (host) => {
        host.list = data.untilStopped;
      },
    });
    await panel.run();
    await says('15 rows so far');
    panel.host.notify('serverGone', { recovered: false });
    await says('The language server stopped during this list.');
    const logs = panel.button('Show log');
    expect(await logs.count()).toBe(1);
    expect(await panel.button('Run again').count()).toBe(0);
    panel.host.notify('serverGone', { recovered: true });
    await says('The language server restarted during this list.');
    expect(await panel.page.getByText('Restarting…').count()).toBe(0);
    expect(await logs.count()).toBe(1);
    panel.host.list = data.onePercent;
    await panel.button('Run again').click();
    await says('100 rows · more may follow');
    expect(await panel.page.locator('.banner').count()).toBe(0);
  });

  it('sorts, filters and exports the visible rows', async () => {
    await open();
    await panel.run();
    await says('100 rows');
    await panel.button('SIZE').click();
    await panel.textbox('Filter').fill('KUBE');
    await says(/of 100 rows/);
    await panel.settled();
    const sizes = (await cells('size')).map((text) => Number(text.replace(' kB', '')));
    expect(sizes.at(-1)).toBeGreaterThan(sizes[0]!);
    expect(sizes).toEqual(sizes.toSorted((a, b) => a - b));
    expect(new Set(await cells('namespace'))).toEqual(new Set(['kube-system']));
    await panel.button('Export').click();
    await panel.page.getByRole('menuitem', { name: /^Rows as NDJSON/ }).click();
    const [{ text, suggestedName } = { text: '', suggestedName: '' }] = (await until(
      () => panel.host.called('export')[0] && panel.host.called('export'),
    )) as { text: string; suggestedName: string }[];
    expect(suggestedName).toBe('pods-rv84213.ndjson');
    const exported = text
      .trimEnd()
      .split('\n')
      .map((line) => JSON.parse(line) as ListRow);
    expect(new Set(exported.map(({ namespace }) => namespace))).toEqual(new Set(['kube-system']));
    expect(exported[0]).toHaveProperty('STATUS');
    expect(exported[0]).not.toHaveProperty('NOMINATED NODE');
  });

  it('shows and runs a query that the host sends', async () => {
    await open();
    await panel.page.getByRole('tab', { name: 'Continue token' }).click();
    const query = { ...emptyQuery, resource: 'nodes', limit: '7', continueToken: 'eyJ2' };
    panel.host.notify('runQuery', { handle: panel.host.handle, query, follow: true });
    await expect
      .poll(() => panel.host.called('list').at(-1))
      .toMatchObject({ query, follow: true });
    await panel.button('Clear continue token').waitFor();
    await panel.unfold('More');
    await expect.poll(() => panel.textbox('continue token').inputValue()).toBe('eyJ2');
    const rows = panel.page.getByRole('tab', { name: 'Results' });
    await expect.poll(() => rows.getAttribute('aria-selected')).toBe('true');
  });

  it('wraps around the tabs with the arrow keys, and leaves Token when a list starts', async () => {
    await open();
    const selected = () => panel.page.getByRole('tab', { selected: true }).innerText();
    await panel.tab('Continue token').click();
    for (const [key, tab] of [
      ['ArrowRight', 'Results'],
      ['ArrowLeft', 'Continue token'],
      ['Home', 'Results'],
      ['End', 'Continue token'],
    ] as const) {
      await panel.page.keyboard.press(key);
      await expect.poll(selected).toBe(tab);
    }
    await panel.run();
    await expect.poll(selected).toBe('Results');
  });

  it('inspects a token, edits its fields, and uses it', async () => {
    await open();
    panel.host.notify('inspectToken', { text: 'eyJ2' });
    await says(/✓ Still valid on prod/);
    expect(await panel.textbox('Continue token').evaluate((box) => box.matches(':focus'))).toBe(
      true,
    );
    expect(panel.host.called('decodeToken').at(-1)).toMatchObject({ text: 'eyJ2', askEtcd: true });
    await panel.textbox('Start key (start)').fill('../secrets/');
    await says('Invalid: the start key could point outside the listed resource');
    expect(await panel.textbox('Continue token').inputValue()).toBe(data.tokenFacts('..').token);
    expect(panel.host.called('encodeToken').at(-1)).toMatchObject({
      start: '../secrets/',
      resourceVersion: '84213',
    });
    await panel.textbox('Start key (start)').fill('web/a\\x00');
    await says(/✓ Still valid on prod/);
    await panel.button('Use in query').click();
    await panel.unfold('More');
    await expect
      .poll(() => panel.textbox('continue token').inputValue())
      .toBe(data.tokenFacts('').token);
    await panel.button('More').click();
    await panel.button('Clear continue token').click();
    await panel.button('Clear continue token').waitFor({ state: 'hidden' });
  });

  it('opens each row at the revision it was read at, even when sorted', async () => {
    const later = states.find(({ name }) => name === 'later-snapshot')!;
    await later.reach(await open({ ...later, width: 1400 }));
    const version = panel.button('REVISION');
    const caption = panel.page.locator('.later-caption');
    expect(await caption.isVisible()).toBe(false);
    await version.click();
    await says('Marked rows were read at a later revision (90117)');
    await version.click();
    const openRow = async (at: number, rows: number) => {
      await panel.page.locator('.grid-body .cell.name').nth(at).click();
      await until(() => panel.host.called('openObject').length === rows);
    };
    const marked = panel.page.locator('.grid-body .row.later').first();
    expect(await marked.getAttribute('title')).toBe('read at a later revision (90117)');
    await openRow(0, 1);
    await version.click();
    await caption.waitFor({ state: 'hidden' });
    await openRow(0, 2);
    const opened = panel.host.called('openObject') as { row: ListRow; revision: string }[];
    expect(opened.map(({ row, revision }) => [Number(row.version) >= 75_000, revision])).toEqual([
      [true, '90117'],
      [false, '84213'],
    ]);
  });

  it('keeps the sort for the next page and the same query, and resets it for another', async () => {
    await open();
    await panel.run();
    await says('100 rows');
    await panel.button('SIZE').click();
    const head = panel.page.getByRole('columnheader', { name: 'SIZE' });
    await expect.poll(() => head.getAttribute('aria-sort')).toBe('ascending');
    await panel.button('Next page').click();
    await says('200 rows');
    expect(await head.getAttribute('aria-sort')).toBe('ascending');
    await panel.run();
    await says('100 rows');
    expect(await head.getAttribute('aria-sort')).toBe('ascending');
    await panel.page.getByRole('combobox', { name: 'namespace' }).fill('web');
    await panel.page.keyboard.press('Enter');
    await expect.poll(() => head.getAttribute('aria-sort')).toBe('none');
    await says('100 rows');
    expect((await cells('name'))[0]).toBe(data.row(0).name);
  });

  it('shows how many objects matched before a list failed', async () => {
    await open({
      prepare: (host) => {
        host.list = (_, emit) => {
          emit({ kind: 'request', request: data.request(1, { matched: 3 }), done: true });
          const sentence = 'The object at /x cannot be read.';
          return Promise.resolve(data.done({ failure: { code: 'unreadable', sentence } }));
        };
      },
    });
    await panel.run();
    await says('3 objects matched, but rows appear only after a page is complete.');
  });

  const valid = `✓ On staging when checked at ${new Date(data.now).toISOString().slice(11, 16)}`;
  const onEtcd = (kind: RevisionCheck['kind']) => ({
    onEtcd: { kind, title: 'On staging', detail: 'The reason.' },
  });

  it.each([
    [onEtcd('available'), [valid], 'The reason.'],
    [onEtcd('compacted'), ['! On staging'], 'The reason.'],
    [onEtcd('elsewhere'), ['? On staging'], 'The reason.'],
    [onEtcd('failed'), ['? On staging'], 'The reason.'],
    [{}, ['✓ Valid format'], 'Not checked whether it has expired.'],
    [{ resourceVersion: '-1' }, ['✓ Valid'], 'for pods in all namespaces, as in the query'],
    [
      { ...onEtcd('available'), otherList: 'From elsewhere.' },
      ['! Does not fit the query', valid],
      'From elsewhere.',
    ],
  ])('shows only the verdicts known for a token: %j', async (known, titles, detail) => {
    await open();
    const facts = { ...data.tokenFacts('') };
    delete facts.onEtcd;
    panel.host.handlers.decodeToken = () => Promise.resolve({ ...facts, ...known });
    panel.host.notify('inspectToken', { text: 'eyJ2' });
    await says(detail);
    expect(await panel.page.locator('.verdict-title').allInnerTexts()).toEqual(titles);
  });

  it('repairs an altered token with the keyboard', async () => {
    await open();
    const altered = { ...data.tokenFacts('..'), advice: 'It was altered.', repaired: 'eyJ2' };
    panel.host.handlers.decodeToken = ({ text }) =>
      Promise.resolve(text === 'eyJ2' ? data.tokenFacts('') : altered);
    panel.host.notify('inspectToken', { text: 'eyJ2%3D' });
    await says('It was altered.');
    await panel.press('Repair the token');
    await panel.button('Repair the token').waitFor({ state: 'hidden' });
    await panel.page.keyboard.press('End');
    await panel.page.keyboard.type('x');
    expect(await panel.textbox('Continue token').inputValue()).toBe('eyJ2x');
  });

  it('hides the totals of another query on the Explain tab', async () => {
    panel = await openPanel(browser);
    await panel.run();
    const totals = panel.page.getByRole('region', { name: 'Totals' });
    await totals.waitFor();
    await panel.tab('Explain').click();
    await panel.settled();
    expect(await totals.isVisible()).toBe(true);
    await panel.textbox('labels').fill('app=web');
    await totals.waitFor({ state: 'hidden' });
    expect(await panel.page.locator('.chart-box').isVisible()).toBe(false);
    await panel.textbox('labels').fill('');
    await totals.waitFor();
  });

  it('offers the demo cluster in an untrusted workspace', async () => {
    panel = await openPanel(browser, {
      prepare: (host) => {
        host.start = { ...data.start({ state: 'disconnected' }), trusted: false };
      },
    });
    await panel.page.getByRole('button', { name: /^Connection/ }).click();
    const offered = await panel.page.locator('.connection .menu-item-text').allInnerTexts();
    expect(offered).toEqual(['Demo cluster', 'Manage workspace trust', 'Show log']);
    await panel.page.keyboard.press('Escape');
    await panel.button('Try the demo cluster').click();
    await panel.page.getByText('100 rows · more may follow').waitFor();
    expect(panel.host.called('list')).toMatchObject([{ query: { labelSelector: 'app=nginx' } }]);
  });

  it("keeps the user's own query on the way to the demo, and does not run it", async () => {
    await open({
      prepare: (host) => {
        host.start = data.start({ state: 'disconnected' });
      },
    });
    await panel.textbox('labels').fill('app=cart');
    await panel.button('Connect to demo cluster').click();
    await panel.button('List Pods').waitFor();
    await panel.settled();
    expect(await panel.textbox('labels').inputValue()).toBe('app=cart');
    expect(panel.host.called('list')).toEqual([]);
  });

  it('does not check a token against etcd while disconnected', async () => {
    await open({
      prepare: (host) => {
        host.start = data.start({ state: 'disconnected' });
      },
    });
    panel.host.notify('inspectToken', { text: 'eyJ2' });
    await says(/✓ Still valid on prod/);
    expect(await panel.textbox('Continue token').evaluate((box) => box.matches(':focus'))).toBe(
      true,
    );
    // Showing the tab asks once more, if that frame comes late.
    const asked = panel.host.called('decodeToken') as DecodeTokenParams[];
    expect(new Set(asked.map(({ askEtcd }) => askEtcd))).toEqual(new Set([false]));
    expect(panel.host.called('namespaces')).toEqual([]);
  });

  it('keeps the focus on the button of a watch cache while others come and go', async () => {
    await open({
      prepare: (host) => {
        const watchCaches = ['nodes', 'pods'].map((resource) => data.watchCache({ resource }));
        host.start = { ...data.start(), watchCaches };
      },
    });
    const focused = () =>
      panel.page.evaluate(() => document.activeElement?.getAttribute('aria-label'));
    await panel.focus('Stop local cache of pods');
    panel.host.notify('watchCaches', [data.watchCache({ resource: 'pods' })]);
    await panel.button('Stop local cache of nodes').waitFor({ state: 'detached' });
    expect(await focused()).toBe('Stop local cache of pods');
  });

  it("has a watch cache's revision in its tooltip once it is ready and has one", async () => {
    await open({
      prepare: (host) => {
        const watchCaches = [
          data.watchCache(),
          data.watchCache({ resource: 'nodes', state: 'stopped' }),
          data.watchCache({ resource: 'events', revision: '0' }),
        ];
        host.start = { ...data.start(), watchCaches };
      },
    });
    await panel.button('Stop local cache of pods').waitFor();
    const lines = panel.page.locator('.watch-cache p');
    expect(await lines.evaluateAll((all) => all.map((line) => line.getAttribute('title')))).toEqual(
      ['At revision 84213, with 3 snapshots in memory', null, null],
    );
    expect(await lines.nth(1).innerText()).toMatch(/of nodes · stopped$/);
  });

  it('restores the focus when the window regains it', async () => {
    await open({ ownDocument: true });
    const focused = () => panel.page.evaluate(() => document.activeElement?.id);
    const leave = (come: boolean) =>
      panel.page.evaluate((come) => {
        (document.activeElement as HTMLElement).blur();
        window.dispatchEvent(new FocusEvent('blur'));
        if (come) window.dispatchEvent(new FocusEvent('focus'));
      }, come);
    const resource = panel.page.locator('#resource');
    await resource.focus();
    await leave(false);
    expect(await focused()).toBe('');
    await resource.focus();
    await leave(true);
    expect(await focused()).toBe('resource');
    // A disabled button does not get the focus back.
    await panel.focus('Run');
    panel.host.notify('status', { state: 'disconnected' });
    await expect.poll(() => panel.button('Run').isDisabled()).toBe(true);
    await leave(true);
    expect(await panel.page.evaluate(() => document.activeElement?.textContent)).not.toBe('Run');
  });

  it('focuses Stop if a run started while a dialog had the focus', async () => {
    await open({ ownDocument: true });
    await panel.run();
    const fetchAll = panel.button('Fetch all pages');
    await until(() => fetchAll.isEnabled());
    panel.host.list = data.untilStopped;
    await fetchAll.focus();
    await fetchAll.evaluate(async (button: HTMLElement) => {
      button.blur();
      await new Promise(requestAnimationFrame);
      button.click();
    });
    await panel.button('Stop').waitFor();
    await until(() => fetchAll.isDisabled());
    const focused = () => panel.page.evaluate(() => document.activeElement?.id);
    expect(await focused()).toBe('');
    await panel.page.evaluate(() => window.dispatchEvent(new FocusEvent('focus')));
    expect(await focused()).toBe('stop');
  });

  it('outlines the focused field, and moves the focus from Why? to Explain', async () => {
    await open();
    const outline = () =>
      panel.page
        .locator('.labelSelector .combobox-box')
        .evaluate((root) => getComputedStyle(root).outlineStyle);
    await panel.focus('Run');
    expect(await outline()).toBe('none');
    await panel.textbox('labels').press('Enter');
    expect(await outline()).toBe('solid');
    await panel.press('Why?');
    await panel.settled();
    expect(await panel.page.evaluate(() => document.activeElement?.id)).toBe('tab-explain');
  });

  it('restores its saved state', async () => {
    await open();
    await panel.textbox('labels').fill('app=nginx');
    await panel.tab('Continue token').click();
    const saved = await until(() =>
      panel.page.evaluate(() =>
        JSON.stringify(window.savedState).includes('"token"') ? window.savedState : undefined,
      ),
    );
    await panel.close();
    await open({ saved });
    expect(await panel.textbox('labels').inputValue()).toBe('app=nginx');
    expect(await panel.tab('Continue token').getAttribute('aria-selected')).toBe('true');
  });

  it('connects, lists, copies and pages with the keyboard alone', async () => {
    await open({
      ownDocument: true,
      prepare: (host) => {
        host.start = data.start({ state: 'disconnected' });
      },
    });
    const { keyboard } = panel.page;
    const tabTo = async (what: string): Promise<void> => {
      await until(
        async () => {
          await keyboard.press('Tab');
          return panel.page.evaluate((wanted) => {
            const active = document.activeElement;
            // Between the last and the first tab stop, nothing has the focus.
            if (active === document.body) return false;
            const label = active?.getAttribute('aria-label') ?? '';
            return `${active?.id ?? ''}|${label}|${active?.textContent ?? ''}`.includes(wanted);
          }, what);
        },
        { what: `the focus on ${what}`, intervalMs: 0 },
      );
    };
    await tabTo('Connection');
    await keyboard.press('Enter');
    await keyboard.press('ArrowDown');
    await keyboard.press('ArrowDown');
    await keyboard.press('Enter');
    await says('Ready');
    await tabTo('resource');
    await until(() => panel.host.called('resources').length >= 1);
    await panel.settled();
    for (const key of ['ArrowDown', 'ArrowDown', 'ArrowDown', 'Enter']) await keyboard.press(key);
    expect(await panel.page.locator('#resource').inputValue()).toBe('pods');
    await tabTo('labels');
    expect(await panel.textbox('labels').inputValue()).toBe('app=nginx');
    await keyboard.press('Enter');
    await says('100 rows · more may follow');
    await tabTo('Results');
    await keyboard.press('ArrowRight');
    await expect.poll(() => panel.tab('Requests').getAttribute('aria-selected')).toBe('true');
    await keyboard.press('ArrowLeft');
    await panel.settled();
    await tabTo('|Rows|');
    for (const key of ['End', 'ArrowUp', 'Control+c', 'Enter']) await keyboard.press(key);
    await until(() => panel.host.called('openObject').length === 1);
    expect(panel.host.called('openObject')[0]).toMatchObject({
      resource: 'pods',
      revision: '84213',
    });
    const [copied] = panel.host.called('copy') as { text: string }[];
    expect(copied?.text.split('\t').slice(0, 4)).toEqual(
      ['kube-system', 'nginx-006335', '1/1', 'Running'], // prettier-ignore
    );
    const active = await panel.page.getByRole('grid').getAttribute('aria-activedescendant');
    expect(active).toBe('row-98');
    expect(await panel.page.locator(`#${active ?? ''}`).getAttribute('aria-rowindex')).toBe('100');
    await tabTo('Next page');
    await keyboard.press('Enter');
    await says('200 rows · more may follow');
  });
});
