import type { Browser, Locator } from 'playwright-core';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { launch, noBrowser, openPanel, type Panel } from '../support/browser';
import * as data from '../support/data';

/** A Pod name of typical length. */
const longName = 'checkout-service-frontend-7db6d8ff4d-x2kqz';

const [aRun] = data.history;
const longRun = {
  ...aRun!,
  query: { ...aRun!.query, labelSelector: 'app.kubernetes.io/name in (checkout,cart),tier!=cache' },
};

const isWider = (locator: Locator): Promise<boolean> =>
  locator.evaluate(({ scrollWidth, clientWidth }) => scrollWidth > clientWidth);

function cutPlaceholders(inputs: HTMLInputElement[]): string[] {
  const context = document.createElement('canvas').getContext('2d')!;
  const isCut = (input: HTMLInputElement): boolean => {
    const { fontSize, fontFamily, paddingLeft, paddingRight } = getComputedStyle(input);
    context.font = `${fontSize} ${fontFamily}`;
    const room = input.clientWidth - parseFloat(paddingLeft) - parseFloat(paddingRight);
    return context.measureText(input.placeholder).width > room + 1;
  };

  return inputs.filter(isCut).map(({ placeholder }) => placeholder);
}

describe.skipIf(noBrowser)('the layout', () => {
  let browser: Browser;
  let panel: Panel;
  const show = async (width: number, height = 800): Promise<void> => {
    panel = await openPanel(browser, {
      width,
      height,
      prepare: (host) => {
        host.list = (_, emit) => {
          for (const body of data.pageEvents()) {
            if (body.kind !== 'rows') emit(body);
          }
          const labels = data.row(0).labels;
          const more = [...labels, ['app.kubernetes.io/managed-by', 'helm'] as const];
          const rows = data.rows(0, 100).map((row) => ({ ...row, name: longName, labels: more }));
          emit({ kind: 'rows', rows });
          return Promise.resolve(data.done());
        };
      },
    });
    await panel.run();
    await panel.page.getByText('100 rows · more may follow').waitFor();
    await panel.settled();
  };
  const box = async (locator: Locator) => {
    const { x, y, width, height } = (await locator.first().boundingBox())!;
    return { x, y, width, height, right: x + width, bottom: y + height };
  };
  const isCut = (column: string): Promise<boolean> =>
    panel.page
      .locator(`.grid-body .cell.${column}`)
      .first()
      .evaluate(({ scrollWidth, clientWidth }) => scrollWidth > clientWidth);

  beforeAll(async () => {
    browser = await launch();
  });
  afterEach(async () => {
    expect(panel.faults).toEqual([]);
    await panel.close();
  });
  afterAll(() => browser.close());

  it.each([
    [463, 800, 'dark'],
    [463, 800, 'high-contrast'],
    [320, 600, 'dark'],
    [700, 480, 'light'],
    [550, 360, 'dark'],
  ] as const)(
    'keeps the footer visible and the rows reachable at %d × %d (%s)',
    async (width, height, theme) => {
      await show(width, height);
      await panel.setTheme(theme);
      await panel.button('More').click();
      await panel.textbox('continue token').waitFor();
      await panel.settled();
      expect((await box(panel.page.locator('.footer'))).bottom).toBeLessThanOrEqual(height);
      expect((await box(panel.button('Fetch all pages'))).bottom).toBeLessThanOrEqual(height);
      expect((await box(panel.page.getByRole('grid'))).height).toBeGreaterThanOrEqual(100);
      const sideways = await panel.page.evaluate(() =>
        [document.documentElement, document.querySelector('main')!].map(
          ({ scrollWidth, clientWidth }) => scrollWidth - clientWidth,
        ),
      );
      expect(sideways).toEqual([0, 0]);
      // The top of the page scrolls away, so that the whole grid becomes visible.
      await panel.page.locator('main').evaluate((main) => {
        main.scrollTop = main.scrollHeight;
      });
      const footer = await box(panel.page.locator('.footer'));
      expect((await box(panel.page.getByRole('grid'))).bottom).toBeLessThanOrEqual(footer.y + 1);
    },
  );

  it.each([
    [320, ['NAMESPACE', 'NAME', 'STATUS']],
    [480, ['NAMESPACE', 'NAME', 'READY', 'STATUS']],
    [640, ['NAMESPACE', 'NAME', 'READY', 'STATUS']],
  ] as const)('shows only the columns that fit at %d', async (width, titles) => {
    await show(width);
    const heads = panel.page.getByRole('columnheader');
    expect(await heads.allInnerTexts()).toEqual(titles);
    for (const title of titles) {
      const header = panel.page.getByRole('columnheader', { name: title, exact: true });
      expect((await box(header)).right, title).toBeLessThanOrEqual(width);
      expect(await isWider(header.locator('.head-title')), title).toBe(false);
    }
    expect(await isCut('namespace')).toBe(false);
  });

  it.each([860, 922, 1280])(
    'does not truncate the read mode, the placeholder or a history entry at %d',
    async (width) => {
      panel = await openPanel(browser, {
        width,
        prepare: (host) => {
          host.start = { ...data.start({ state: 'disconnected' }), history: [longRun] };
        },
      });
      await panel.unfold('More');
      const ways = panel.page.locator('vscode-dropdown').first();
      for (const way of ['auto', 'pages', 'stream']) {
        const cut = await ways.evaluate((element, value) => {
          (element as HTMLSelectElement).value = value;
          const text = element.shadowRoot!.querySelector('.selected-value')!;
          return new Promise<number>((resolve) => {
            requestAnimationFrame(() => {
              resolve(text.scrollWidth - text.clientWidth);
            });
          });
        }, way);
        expect(cut, way).toBeLessThanOrEqual(0);
      }
      const limit = panel.page.locator('vscode-text-field.limit input');
      await limit.fill('100000');
      expect(await isWider(limit)).toBe(false);
      await panel.page.locator('#namespace').fill('all namespaces');
      expect(await isWider(panel.page.locator('#namespace'))).toBe(false);
      await panel.button('History').click();
      const asked = panel.page.locator('.history .menu-item-text');
      expect(await asked.innerText()).toBe(
        'pods in web -l app.kubernetes.io/name in (checkout,cart),tier!=cache limit 100',
      );
      expect(await isWider(asked)).toBe(false);
    },
  );

  it.each([640, 660, 681, 800, 1100])(
    'shows the last column and the field labels at %d',
    async (width) => {
      await show(width);
      const last = panel.page.getByRole('columnheader').last();
      expect((await box(last)).right).toBeLessThanOrEqual(width);
      for (const name of ['in', 'Labels']) {
        const label = panel.page.getByText(name, { exact: true }).first();
        const { width: room, height } = await box(label);
        expect(Math.min(room, height), name).toBeGreaterThan(10);
      }
    },
  );

  it('widens the History menu for a long entry', async () => {
    panel = await openPanel(browser, {
      prepare: (host) => {
        host.start = { ...data.start(), history: [longRun] };
      },
    });
    await panel.unfold('More');
    await panel.button('History').click();
    expect((await box(panel.page.locator('.history .menu-list'))).width).toBe(440);
  });

  it.each([520, 800, 1400])('labels all seven pages without overlap at %d', async (width) => {
    await show(width);
    const labels = await panel.page.locator('.chart :is(.size, .arrow)').all();
    const boxes = await Promise.all(labels.map(box));
    expect(boxes).toHaveLength(13);
    boxes.slice(1).forEach(({ x }, index) => {
      expect(x).toBeGreaterThanOrEqual(boxes[index]!.right);
    });
    expect(boxes.at(-1)!.right).toBeLessThan(width);
  });

  it.each([720, 860, 920, 1280])(
    'keeps Labels, Fields and the buttons on one line at %d',
    async (width) => {
      await show(width);
      const labels = await box(panel.page.locator('#labels'));
      expect(labels.width).toBeGreaterThanOrEqual(160);
      for (const control of [panel.textbox('fields'), panel.button('Run'), panel.button('More')]) {
        const { y, height, right } = await box(control);
        expect(Math.abs(y + height / 2 - (labels.y + labels.height / 2))).toBeLessThan(3);
        expect(right).toBeLessThanOrEqual(width);
      }
      const namespace = panel.page.locator('#namespace');
      expect((await box(namespace)).width).toBeGreaterThanOrEqual(100);
    },
  );

  it.each([1520, 1800])(
    'keeps the whole query on one line at %d with a long connection name and collapsed options in use',
    async (width) => {
      const name = 'production-europe-west-1-primary';
      panel = await openPanel(browser, {
        width,
        prepare: (host) => {
          host.start = { ...data.start(data.connected(name)) };
        },
      });
      await panel.button('More').click();
      await panel.textbox('resourceVersion').fill('7');
      await panel.textbox('continue token').fill('x');
      await panel.button('More').click();
      await panel.button('Clear continue token').waitFor();
      const resource = await box(panel.page.locator('#resource'));
      for (const control of [panel.button('Run'), panel.button('More')]) {
        const { y, height, right } = await box(control);
        expect(Math.abs(y + height / 2 - (resource.y + resource.height / 2))).toBeLessThan(3);
        expect(right).toBeLessThanOrEqual(width);
      }
    },
  );

  it.each([640, 700, 900, 1400])(
    'has Contains in the first line at %d, without a chip',
    async (width) => {
      await show(width);
      await panel.textbox('contains').fill('redis');
      await panel.settled();
      const resource = await box(panel.page.locator('#resource'));
      expect(Math.abs((await box(panel.page.locator('#contains'))).y - resource.y)).toBeLessThan(3);
      expect(await panel.page.locator('.chip').count()).toBe(0);
      await panel.page.setViewportSize({ width: 500, height: 800 });
      await panel.button('Clear contains redis').waitFor();
    },
  );

  it('shows the sort indicator in a narrow column', async () => {
    await show(463);
    for (const title of ['NAMESPACE', 'NAME', 'STATUS']) {
      const header = panel.page.getByRole('columnheader', { name: title, exact: true });
      await header.getByRole('button').click();
      await expect.poll(() => header.getAttribute('aria-sort')).not.toBe('none');
      const mark = await box(header.locator('.sort-mark'));
      expect(mark.width, title).toBeGreaterThan(5);
      expect(mark.right, title).toBeLessThanOrEqual((await box(header)).right);
    }
  });

  it('keeps every tab and button reachable in a very narrow panel', async () => {
    await show(200);
    const inSight = [
      panel.button('More'),
      ...['Results', 'Requests', 'Explain', 'Continue token'].map(panel.tab),
    ];
    for (const each of inSight) {
      const { right, height } = await box(each);
      expect(right).toBeLessThanOrEqual(200);
      expect(height).toBeLessThan(32);
    }
    expect(await panel.page.locator('.chart').isVisible()).toBe(false);
    expect(await panel.page.locator('.chart-sizes').innerText()).toBe(
      '100 → 200 → 400 → … → 6,400 keys per request',
    );
  });

  it('gives inline code a transparent background', async () => {
    panel = await openPanel(browser, { ownDocument: true });
    // VS Code's default style for pages. In high contrast, our text would be white on white.
    await panel.page.evaluate(() => {
      const sheet = new CSSStyleSheet();
      sheet.replaceSync('@layer vscode-default { code { background: #fff; padding: 1px 3px } }');
      document.adoptedStyleSheets = [sheet];
    });
    await panel.textbox('labels').fill('app=nginx,tier in (web');
    const code = panel.page.locator('.problems code').first();
    await code.waitFor();
    const style = await code.evaluate((element) => getComputedStyle(element).backgroundColor);
    expect(style).toBe('rgba(0, 0, 0, 0)');
  });

  it.each([900, 1500])('does not truncate names at %d', async (width) => {
    await show(width);
    expect(await isCut('name')).toBe(false);
  });

  it('makes NAME as wide as the widest name of all rows, and no wider', async () => {
    const names = [...Array<string>(300).fill('i'.repeat(30)), 'm'.repeat(20)];
    const rows = names.map((name, index) => data.row(index, { name }));
    const listOnly = async (shown: typeof rows): Promise<number> => {
      panel.host.list = (_, emit) => {
        emit({ kind: 'rows', rows: shown });
        return Promise.resolve(data.done({ total: data.total({ returned: shown.length }) }));
      };
      await panel.run();
      await panel.page.locator('.rows-text', { hasText: `${shown.length} row` }).waitFor();
      await panel.page.getByRole('grid').press('End');
      await panel.settled();
      return await panel.page
        .locator('.grid-body .cell.name', { hasText: shown.at(-1)!.name })
        .last()
        .evaluate((cell) => {
          const text = document.createRange();
          text.selectNodeContents(cell);
          return cell.getBoundingClientRect().right - text.getBoundingClientRect().right;
        });
    };

    panel = await openPanel(browser, { width: 1440 });
    const deleted = data.row(0, { name: 'web-0', isBeingDeleted: true });
    for (const shown of [rows, rows.slice(0, 2), [deleted]]) {
      const roomAfterName = await listOnly(shown);
      expect(roomAfterName).toBeGreaterThanOrEqual(8);
      expect(roomAfterName).toBeLessThan(30);
    }
  });

  it.each(['prod', 'production-europe-west-1-primary'])(
    'cuts off no placeholder from 1,280 px on, beside the connection %s',
    async (name) => {
      panel = await openPanel(browser, {
        prepare: (host) => {
          host.start = data.start(data.connected(name));
        },
      });
      await panel.run();
      await panel.unfold('More');
      const inputs = panel.page.locator('input[placeholder]:visible');
      for (const input of await inputs.all()) await input.fill('');
      expect(await inputs.count()).toBe(9);
      // The first two are a window of 1,280 px, with and without the side bar.
      const widths = [922, 1222, ...Array.from({ length: 18 }, (_, step) => 1280 + 20 * step)];
      for (const width of widths) {
        await panel.page.setViewportSize({ width, height: 800 });
        await panel.settled();
        expect(await inputs.evaluateAll(cutPlaceholders), `at ${width}`).toEqual([]);
      }
    },
  );

  it('lets the user choose columns in a narrow panel', async () => {
    await show(490);
    await panel.button('Columns').click();
    await panel.page.getByRole('menuitemcheckbox', { name: 'IP', exact: true }).click();
    await panel.page.getByRole('columnheader', { name: 'IP' }).waitFor();
    expect((await box(panel.button('Columns'))).right).toBeLessThanOrEqual(490);
  });

  it("gives secondary buttons the theme's secondary border", async () => {
    await show(1100);
    const border = (name: string) =>
      panel
        .button(name)
        .first()
        .evaluate((element) => {
          const control = element.shadowRoot?.querySelector('.control') ?? element;
          return getComputedStyle(control).borderTopColor;
        });
    const set = (variable: string, value: string) =>
      panel.page.evaluate(
        ([name, text]) => {
          document.documentElement.style.setProperty(name!, text!);
          document.body.className = `${document.body.className} again`;
        },
        [variable, value],
      );
    await set('--vscode-button-secondaryBorder', '');
    await set('--vscode-button-border', 'rgb(0, 105, 204)');
    for (const name of ['Run', 'Next page']) {
      await expect.poll(() => border(name)).toBe('rgb(0, 105, 204)');
    }
    await set('--vscode-button-secondaryBorder', 'rgb(216, 216, 216)');
    await expect.poll(() => border('Next page')).toBe('rgb(216, 216, 216)');
    expect(await border('Run')).toBe('rgb(0, 105, 204)');
  });
});
