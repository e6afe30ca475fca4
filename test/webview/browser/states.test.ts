import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { launch, noBrowser, openPanel, root, type Panel } from '../support/browser';
import { contextStates } from '../support/contextStates';
import { states } from '../support/states';
import { themes } from '../support/themes';

const pictures = join(root, 'build/webview');
const golden = join(import.meta.dirname, '../golden');
const reset = process.env['RESET_GOLDEN'] === '1';
const axe = readFileSync(join(root, 'node_modules/axe-core/axe.min.js'), 'utf8');

interface AxeResult {
  readonly violations: readonly {
    readonly id: string;
    readonly help: string;
    readonly nodes: readonly { readonly html: string; readonly failureSummary?: string }[];
  }[];
}

/**
 * Together, these states show every part of the page. Themes differ only in colors, so only these
 * run in all themes.
 */
const inAllThemes = new Set([
  ...['not-connected', 'watch-cache', 'problem', 'done', 'row-active', 'export-menu', 'trouble'],
  ...['many-round-trips', 'expired', 'token-refused', 'explain-held', 'history'],
  ...['label-suggestions', 'label-typo', 'why', 'context-requests', 'pasted-context'],
  ...['token-of-run', 'damaged-snapshot'],
]);

/** Grid rows are all alike, and axe measures even excluded elements. */
function keepFirstRows(): void {
  for (const row of document.querySelectorAll('.grid-body .row:nth-child(n + 5)')) row.remove();
}

/** Returns axe-core's violations, one line each. Runs all rules unless some are named. */
async function violationsIn({ page }: Panel, rules?: readonly string[]): Promise<string[]> {
  const options = {
    preload: false,
    selectors: false,
    resultTypes: ['violations'],
    ...(rules && { runOnly: rules }),
  };
  const violations = await page.evaluate<AxeResult['violations']>(
    `axe.run(${JSON.stringify(options)}).then((all) => all.violations)`,
  );
  return violations.flatMap(({ id, help, nodes }) =>
    nodes.map(({ html, failureSummary }) => `${id}: ${help}: ${html} ${failureSummary ?? ''}`),
  );
}

async function compareTree(panel: Panel, name: string): Promise<void> {
  const tree = `${await panel.page.locator('body').ariaSnapshot()}\n`;
  const file = join(golden, `${name}.aria.txt`);
  if (reset) writeFileSync(file, tree);
  if (!existsSync(file)) throw new Error(`${file} is missing; RESET_GOLDEN=1 writes it`);
  expect(tree).toBe(readFileSync(file, 'utf8'));
}

describe.skipIf(noBrowser)('each state of the panel', () => {
  let browser: Browser;
  beforeAll(async () => {
    browser = await launch();
  });
  afterAll(() => browser.close());

  it.each([...states, ...contextStates])('$name', async (state) => {
    const panel = await openPanel(browser, state);
    onTestFinished(panel.close);
    await state.reach(panel);
    await panel.settled();
    await compareTree(panel, state.name);
    if (!(await panel.page.evaluate(() => 'axe' in window))) await panel.page.evaluate(axe);
    const found: string[] = [];
    const withPictures = process.env['PICTURES'] === '1';
    if (!withPictures) await panel.page.evaluate(keepFirstRows);
    const shown = withPictures || inAllThemes.has(state.name) ? themes : themes.slice(0, 1);
    for (const [index, theme] of shown.entries()) {
      if (index > 0) await panel.setTheme(theme);
      if (withPictures) {
        await panel.page.screenshot({ path: join(pictures, `${state.name}.${theme}.png`) });
      }
      const violations = await violationsIn(panel, index > 0 ? ['color-contrast'] : undefined);
      found.push(...violations.map((violation) => `${theme}: ${violation}`));
    }
    expect(found).toEqual([]);
    expect(panel.faults).toEqual([]);
  });
});
