import type { Browser } from 'playwright-core';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import type { ListParams, ListRow } from '#protocol/model';
import { launch, noBrowser, openPanel, type Panel } from '../support/browser';
import * as data from '../support/data';

describe.skipIf(noBrowser)('the grid', () => {
  let browser: Browser;
  let panel: Panel;
  const show = async (rows: readonly ListRow[]): Promise<void> => {
    panel = await openPanel(browser, {
      prepare: (host) => {
        host.list = (_, emit) => {
          emit({ kind: 'rows', rows });
          return Promise.resolve(data.done({ total: data.total({ continue: '' }) }));
        };
      },
    });
    await panel.run();
    await panel.page.getByText(/rows? · complete/).waitFor();
  };
  const cell = (column: string) => panel.page.locator(`.grid-body .cell.${column}`).first();
  const copied = (): string[] =>
    (panel.host.called('copy') as { text: string }[]).map(({ text }) => text);

  beforeAll(async () => {
    browser = await launch();
  });
  afterEach(async () => {
    expect(panel.faults).toEqual([]);
    await panel.close();
  });
  afterAll(() => browser.close());

  it('copies the active cell, and escapes tabs when it copies a row', async () => {
    await show([data.row(1, { name: 'one\ttwo', labels: [['a', 'b\nc']] })]);
    await panel.page.getByRole('grid').focus();
    const { keyboard } = panel.page;
    for (const key of ['ArrowRight', 'ArrowRight', 'Control+c']) await keyboard.press(key);
    await panel.settled();
    expect(copied()).toEqual(['one\ttwo']);
    for (const key of ['ArrowLeft', 'ArrowLeft', 'Control+c']) await keyboard.press(key);
    await expect.poll(() => copied()[1]?.split('\t')[1]).toBe('one\\ttwo');
  });

  it('offers the ten commonest labels, and leaves the other columns automatic', async () => {
    const rare = Array.from({ length: 30 }, (_, i) => [`rare-${i + 10}`, 'x'] as const);
    const long = ['rare-39', 'a value that is longer than its key'] as const;
    await show([
      ...data.rows(0, 250).map((row) => ({ ...row, labels: [['tier', 'web'] as const] })),
      data.row(250, { labels: [...rare.slice(0, -1), long] }),
    ]);
    const { page, host } = panel;
    const labels = page.getByRole('menuitemcheckbox', { name: /^label:/ });
    await panel.button('Columns').click();
    expect(await labels.count()).toBe(10);
    expect(await page.getByRole('menu').getByRole('separator').count()).toBe(2);
    await labels.first().click();
    await panel.button('label:tier').waitFor();
    host.handlers.pickLabel = () => Promise.resolve('rare-39');
    await page.getByRole('menuitem', { name: 'Find a label… 31 keys' }).click();
    await expect
      .poll(async () => (await panel.button('label:rare-39').boundingBox())?.width)
      .toBeGreaterThan(180);
    const kept = () => host.called('keepColumns').at(-1) as { choice: { shown?: string[] } | null };
    expect(kept().choice).toEqual({ widths: [], labels: ['tier', 'rare-39'] });

    await panel.button('Columns').click();
    await page.getByRole('menuitemcheckbox', { name: 'AGE' }).click();
    await expect.poll(() => kept().choice?.shown).toContain('name');
    expect(kept().choice?.shown?.join()).not.toContain('label:');
    await labels.last().click();
    await panel.button('label:rare-39').waitFor({ state: 'detached' });
    expect(await labels.last().getAttribute('aria-checked')).toBe('false');
    await page.getByRole('menuitem', { name: 'Reset columns' }).click();
    await panel.button('label:tier').waitFor({ state: 'detached' });
  });

  describe('sorted by a column', () => {
    const names = () => panel.page.locator('.grid-body .cell.name').allTextContents();
    const choose = async (role: 'menuitem' | 'menuitemcheckbox', name: string): Promise<void> => {
      await panel.button('Columns').click();
      await panel.page.getByRole(role, { name }).click();
      await panel.page.keyboard.press('Escape');
    };
    const sortBy = async (title: string): Promise<void> => {
      await show([
        data.row(1, { name: 'a', labels: [['tier', 'web']], size: 900 }),
        data.row(2, { name: 'b', labels: [['tier', 'db']], size: 100 }),
      ]);
      await choose('menuitemcheckbox', 'label:tier');
      await panel.button(title).click();
      await expect.poll(names).toEqual(['b', 'a']);
    };

    it.each([
      ['label:tier', 'menuitemcheckbox', 'label:tier'],
      ['label:tier', 'menuitem', 'Reset columns'],
      ['SIZE', 'menuitemcheckbox', 'SIZE'],
    ] as const)('ends the sort by %s after the %s "%s"', async (title, role, entry) => {
      await sortBy(title);
      await choose(role, entry);
      await expect.poll(names).toEqual(['a', 'b']);
    });

    it('keeps the sort if another column leaves, or the panel lacks room for it', async () => {
      await sortBy('SIZE');
      await panel.page.setViewportSize({ width: 360, height: 800 });
      await panel.button('SIZE').waitFor({ state: 'detached' });
      await choose('menuitemcheckbox', 'label:tier');
      await panel.button('label:tier').waitFor({ state: 'detached' });
      await panel.settled();
      expect(await names()).toEqual(['b', 'a']);
    });

    it('keeps the sort of a past run until the rows that fill its column have arrived', async () => {
      await show(data.rows(0, 2));
      const view = { filter: '', sort: { column: '=STATUS', cell: 1, descending: true } };
      await panel.host.tell('showPast', { ...data.history[0]!, view });
      await panel.tab('Results').click();
      await panel.says('Rows are not stored');

      let sendRest: (() => void) | undefined;
      panel.host.list = async (_, emit) => {
        emit({ kind: 'rows', rows: [data.row(1, { name: 'a', cells: ['0/1', ''] })] });
        await new Promise<void>((resolve) => (sendRest = resolve));
        emit({ kind: 'rows', rows: [data.row(2, { name: 'b' })] });
        return data.done();
      };
      await panel.run();
      await expect.poll(names).toEqual(['a']);
      sendRest?.();
      const header = panel.page.getByRole('columnheader', { name: 'STATUS' });
      await expect.poll(() => header.getAttribute('aria-sort')).toBe('descending');
    });
  });

  it('gives no verdict on a filter while the list runs', async () => {
    await show(data.rows(0, 3));
    const verdict = panel.page.locator('.none p');
    await panel.textbox('Filter').fill('absent');
    await verdict.waitFor();
    let sendRows: (() => void) | undefined;
    panel.host.list = async (_, emit, stopped) => {
      sendRows = () => emit({ kind: 'rows', rows: data.rows(0, 2) });
      await stopped;
      return data.done();
    };
    await panel.run();
    await expect.poll(() => sendRows).toBeDefined();
    await panel.says('0 of 0 rows');
    expect(await verdict.count()).toBe(0);
    sendRows?.();
    await panel.says('0 of 2 rows');
    expect(await verdict.count()).toBe(0);
  });

  it.each([
    ['the same list', {}, 'nginx'],
    ['another list of the resource', { labelSelector: 'app=web' }, ''],
  ])('has, after a command opens %s, the filter that belongs to it', async (_, edit, filter) => {
    await show(data.rows(0, 3));
    const { host } = panel;
    await panel.textbox('Filter').fill('nginx');
    await panel.says('3 of 3 rows');
    const [{ query }] = host.called('list') as [ListParams];
    await host.tell('runQuery', {
      handle: host.handle,
      query: { ...query, ...edit },
      follow: false,
    });
    await expect.poll(() => host.called('list')).toHaveLength(2);
    await panel.settled();
    expect(await panel.textbox('Filter').inputValue()).toBe(filter);
  });

  it('copies all rows after Ctrl+A, even if text was selected before', async () => {
    await show(data.rows(0, 3));
    await cell('name').selectText();
    for (const key of ['Control+a', 'Control+c']) await panel.page.getByRole('grid').press(key);
    await expect.poll(() => copied()[0]?.match(/\tnginx-/g)).toHaveLength(3);
  });

  it('hides its own shortcuts from VS Code, and no other keys', async () => {
    await show(data.rows(0, 3));
    const heard = await panel.page.evaluateHandle(() => {
      const keys: string[] = [];
      window.addEventListener('keydown', ({ key }) => {
        if (key !== 'Control' && key !== 'Meta') keys.push(key);
      });
      return keys;
    });
    const own = ['Control+a', 'Meta+a', 'Control+c', 'Control+Space', 'Control+f'];
    for (const key of [...own, 'Control+b', 'Control+PageDown', 'F1', 'Space']) {
      await panel.page.getByRole('grid').press(key);
    }
    await panel.textbox('labels').press('Control+z');
    expect(await heard.jsonValue()).toEqual(['b', 'PageDown', 'F1', ' ', 'z']);
  });

  it('copies a row with Caps Lock on', async () => {
    await show(data.rows(0, 1));
    await panel.page.getByRole('grid').focus();
    await panel.page.keyboard.press('Control+C');
    await panel.settled();
    expect(copied()[0]).toContain('nginx-000000');
  });

  it('copies a row with a Cyrillic keyboard layout', async () => {
    await show(data.rows(0, 1));
    const grid = panel.page.getByRole('grid');
    await grid.focus();
    await grid.dispatchEvent('keydown', { key: '\u0441', code: 'KeyC', ctrlKey: true });
    await expect.poll(() => copied()[0]).toContain('nginx-000000');
  });

  it('offers a filter for every label, and the default menu only in text fields', async () => {
    const labels = Array.from({ length: 20 }, (_, n) => [`label-${n}`, 'x'] as const);
    await show([data.row(0, { labels })]);
    const opensDefaultMenu = (element: Element) =>
      element.dispatchEvent(
        new MouseEvent('contextmenu', { bubbles: true, cancelable: true, composed: true }),
      );
    expect(await panel.tab('Requests').evaluate(opensDefaultMenu)).toBe(false);
    expect(await panel.textbox('Filter').evaluate(opensDefaultMenu)).toBe(true);
    expect(await cell('name').evaluate(opensDefaultMenu)).toBe(false);
    expect(
      await menu()
        .getByText(/^Filter by/)
        .count(),
    ).toBe(20);
  });

  it('escapes invisible and bidi characters in names', async () => {
    const names = { namespace: 'w\u200beb', name: 'nginx-\u202efdp.exe' };
    await show([data.row(1, { ...names, labels: [['a\u2066', 'b\u0007']] })]);
    expect(await cell('namespace').textContent()).toBe('w\\u200beb');
    expect(await cell('name').textContent()).toBe('nginx-\\u202efdp.exe');
    expect(await cell('labels').textContent()).toBe('a\\u2066=b\\x07');
  });

  it('keeps the DOM rows in order at any scroll position', async () => {
    await show(data.rows(0, 500));
    const grid = panel.page.getByRole('grid');
    // Find and read the rows in one step: `evaluateAll` takes two, and the grid reuses its rows.
    const indexes = () =>
      grid.evaluate((element) =>
        [...element.querySelectorAll('.grid-body .row')].map((row) =>
          Number(row.getAttribute('aria-rowindex')),
        ),
      );
    await grid.focus();
    for (const top of [150, 400, 300, 9000, 8700, 100]) {
      await grid.evaluate((element, to) => {
        element.scrollTop = to;
      }, top);
      const first = Math.floor(top / 22) + 2;
      await expect.poll(indexes).toContain(first + 3);
      const seen = await indexes();
      // The active row comes before the visible ones.
      expect(seen[0]).toBeLessThanOrEqual(first);
      expect(seen).toEqual(seen.toSorted((a, b) => a - b));
    }
  });

  it('removes the rows of the previous list', async () => {
    await show(data.rows(0, 500));
    panel.host.list = (_, emit) => {
      emit({ kind: 'rows', rows: data.rows(900, 2) });
      return Promise.resolve(data.done({ total: data.total({ continue: '', returned: 2 }) }));
    };
    await panel.run();
    await panel.page.getByText('2 rows · complete').waitFor();
    const names = panel.page.locator('.grid-body .cell.name');
    expect(await names.allTextContents()).toEqual(['nginx-000900', 'nginx-000901']);
  });

  it('grows its rows with the font size', async () => {
    await show(data.rows(0, 500));
    const heights = () =>
      panel.page.evaluate(() => {
        const [first, second] = document.querySelectorAll('.grid-body .row');
        const top = (row?: Element) => row?.getBoundingClientRect().top ?? NaN;
        return [
          top(second) - top(first),
          first?.getBoundingClientRect().height,
          document.querySelector('.grid-body')?.getBoundingClientRect().height,
        ];
      });
    expect(await heights()).toEqual([22, 22, 11_000]);
    await panel.page.evaluate(() => {
      document.documentElement.style.setProperty('--vscode-font-size', '20px');
    });
    await expect.poll(heights).toEqual([34, 34, 17_000]);
  });

  const menu = () => panel.page.getByRole('menu', { name: 'Selected rows' });
  const selected = () => panel.page.locator('.grid-body .row[aria-selected=true]').count();

  it('selects several rows, and copies them as a table whose cells stay text', async () => {
    await show([...data.rows(0, 8), data.row(8, { name: '=1+1' })]);
    await panel.page.evaluate(() => {
      window.addEventListener('copy', ({ clipboardData }) => {
        document.title = clipboardData?.getData('text/html') ?? '';
      });
    });
    const { keyboard } = panel.page;
    const namespace = (at: number) => panel.page.locator('.grid-body .cell.namespace').nth(at);
    await namespace(1).click();
    await namespace(3).click({ modifiers: ['Shift'] });
    await namespace(8).click({ modifiers: ['ControlOrMeta'] });
    await expect.poll(selected).toBe(4);
    await keyboard.press('Control+c');
    await expect.poll(copied).toHaveLength(1);
    const lines = copied()[0]
      ?.split('\n')
      .map((line) => line.split('\t').slice(0, 4));
    expect(lines).toEqual([
      ['NAMESPACE', 'NAME', 'READY', 'STATUS'],
      ['default', 'nginx-000001', '1/1', 'Running'],
      ['kube-system', 'nginx-000002', '1/1', 'Running'],
      ['web', 'nginx-000003', '1/1', 'Completed'],
      ['kube-system', "'=1+1", '1/1', 'Running'],
    ]);
    expect(await panel.page.title()).toContain('1/1</td>');
    for (const key of ['Control+a', 'Escape', 'Shift+ArrowUp']) await keyboard.press(key);
    await expect.poll(selected).toBe(2);
  });

  it('keeps the rows of an open menu when a sorted list ends', async () => {
    await show(data.rows(0, 8));
    panel.host.list = data.untilStopped;
    await panel.run();
    await panel.page.getByText('15 rows so far').waitFor();
    await panel.page.getByRole('columnheader', { name: 'AGE' }).click();
    await cell('namespace').click({ button: 'right' });
    const items = await menu().getByRole('menuitem').allInnerTexts();
    // A real click would close the menu.
    await panel.button('Stop').dispatchEvent('click');
    await panel.page.getByText('15 rows · stopped').waitFor();
    await panel.settled();
    expect(await menu().getByRole('menuitem').allInnerTexts()).toEqual(items);
    await menu().getByText('Copy name').click();
    await expect.poll(copied).toEqual([expect.stringMatching(/^nginx-/)]);
  });

  it('opens a row menu with the mouse and with the keyboard', async () => {
    await show(data.rows(0, 8));
    await cell('namespace').click({ button: 'right' });
    const items = menu().getByRole('menuitem');
    expect(await items.allInnerTexts()).toEqual([
      'Open as YAML',
      'Show history',
      'Show manifests for recovery',
      'Show Events',
      'Show owner',
      'Copy name',
      'Copy row with headers',
      'Copy as kubectl',
      'Copy as kubectl --raw',
      'Filter by app=nginx',
      'Filter by tier=web',
      'Filter by pod-template-hash=5d59d67564',
      'Add column label:app',
      'Add column label:tier',
      'Add column label:pod-template-hash',
    ]);
    await items.filter({ hasText: /^Copy as kubectl$/ }).click();
    await expect.poll(copied).toEqual([data.commands.kubectl]);
    expect(panel.host.called('commands')[0]).toMatchObject({
      namespace: 'web',
      fieldSelector: 'metadata.name=nginx-000000',
      named: true,
    });
    await panel.page.keyboard.press('Shift+ArrowDown');
    await panel.page.keyboard.press('Shift+F10');
    await items.filter({ hasText: 'Copy 2 names' }).click();
    await expect.poll(() => copied()[1]).toBe('nginx-000000\nnginx-000001');
    // Right-click a row outside the selection.
    await panel.page.locator('.grid-body .cell.namespace').nth(4).click({ button: 'right' });
    await items.filter({ hasText: 'Filter by tier=web' }).click();
    await expect.poll(() => panel.host.called('list').length).toBe(2);
    expect(panel.host.called('list')[1]).toMatchObject({ query: { labelSelector: 'tier=web' } });
  });

  it('remembers the chosen columns and their widths for each resource', async () => {
    await show(data.rows(0, 8));
    const heads = panel.page.getByRole('columnheader');
    await panel.button('Columns').click();
    for (const title of ['SIZE', 'IP', 'LABELS']) {
      await panel.page.getByRole('menuitemcheckbox', { name: title, exact: true }).click();
    }
    await panel.page.keyboard.press('Escape');
    const titles = await heads.allInnerTexts();
    expect([titles.includes('SIZE'), titles.includes('NODE')]).toEqual([false, true]);
    const name = panel.page.getByRole('columnheader', { name: 'NAME', exact: true });
    const before = (await name.boundingBox())!.width;
    await panel.focus('NAME');
    await panel.page.keyboard.press('Shift+ArrowRight');
    await expect.poll(async () => (await name.boundingBox())!.width).toBe(Math.round(before) + 16);
    const kept = panel.host.called('keepColumns').at(-1) as { resource: string; choice: object };
    expect(kept).toMatchObject({
      resource: 'pods',
      choice: { widths: [{ id: 'name', width: Math.round(before) + 16 }] },
    });
    await panel.close();
    panel = await openPanel(browser, {
      prepare: (host) => {
        host.start = { ...data.start(), columnChoices: { pods: kept.choice as never } };
      },
    });
    await panel.run();
    await expect.poll(() => heads.allInnerTexts()).toEqual(titles);
    await panel.button('Columns').click();
    await panel.page.getByRole('menuitem', { name: 'Reset columns' }).click();
    await expect
      .poll(() => panel.host.called('keepColumns'))
      .toEqual([{ resource: 'pods', choice: null }]);
  });

  it('keeps NAMESPACE after a choice in one namespace, until the user hides it', async () => {
    await show(data.rows(0, 3));
    const head = panel.page.getByRole('columnheader', { name: 'NAMESPACE', exact: true });
    const toggle = async (name: string) => {
      await panel.button('Columns').click();
      await panel.page.getByRole('menuitemcheckbox', { name, exact: true }).click();
      await panel.page.keyboard.press('Escape');
    };
    const listIn = async (namespace: string) => {
      await panel.textbox('namespace').fill(namespace);
      await panel.run();
    };

    await listIn('web');
    await head.waitFor({ state: 'detached' });
    await toggle('AGE');
    await toggle('AGE');
    await listIn('');
    await head.waitFor();
    await toggle('NAMESPACE');
    await toggle('AGE');
    await head.waitFor({ state: 'detached' });
  });

  it('keeps NAMESPACE hidden if a stored choice lacks it', async () => {
    const columnChoices = { pods: { shown: ['name'], widths: [] } };
    panel = await openPanel(browser, {
      prepare: (host) => void (host.start = { ...data.start(), columnChoices }),
    });
    await panel.run();
    await panel.button('Columns').click();
    await panel.page.getByRole('menuitemcheckbox', { name: 'AGE', exact: true }).click();
    await expect
      .poll(() => panel.page.getByRole('columnheader').allInnerTexts())
      .toEqual(['NAME', 'AGE']);
  });

  it('opens an object once: by a click on its name, or a double click anywhere', async () => {
    await show(data.rows(0, 20));
    const opened = () => panel.host.called('openObject').length;
    await cell('name').dblclick();
    await panel.settled();
    expect(opened()).toBe(1);
    await cell('labels').dblclick();
    await panel.settled();
    expect(opened()).toBe(2);
    await cell('age').click();
    await panel.button('NAME').dblclick();
    await panel.settled();
    expect(opened()).toBe(2);
  });
});
