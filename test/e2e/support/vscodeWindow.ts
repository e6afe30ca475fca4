import { basename, join } from 'node:path';
import { mkdirSync } from 'node:fs';
import type { Frame, Locator, Page } from 'playwright-core';
import { OUR_PAGES } from './focus';
import { clickRow, pick } from './quickPick';
import type { PickStep } from './quickPick';
import { middleOf } from './textRange';
import { retry, until } from './waiting';

/** A rectangle of the window, in pixels. */
type Area = Readonly<Record<'x' | 'y' | 'width' | 'height', number>>;

const escaped = (text: string): string => text.replace(/[.*+?^${}()|[\]\\]/g, String.raw`\$&`);

/** User actions in one VS Code window. Each method resolves once its effect is visible. */
export class VSCodeWindow {
  /** Uncaught errors and console errors of the window and of the panels in it. */
  readonly consoleErrors: string[] = [];

  constructor(
    readonly page: Page,
    private readonly outDir: string,
  ) {
    page.on('pageerror', (error) => this.consoleErrors.push(error.stack || String(error)));
    page.on('console', (message) => {
      if (message.type() !== 'error') return;
      this.consoleErrors.push(`${message.text()} (${message.location().url})`);
    });
  }

  /** The errors that name a file of our pages. */
  get errorsInOurFiles(): readonly string[] {
    return this.consoleErrors.filter((text) => text.includes(OUR_PAGES));
  }

  async ready(): Promise<void> {
    await this.page.locator('.monaco-workbench').waitFor();
    // The extension host is there once the status bar has its remote entry.
    await this.page.locator('.statusbar-item').first().waitFor();
    // Restoring the editors moves the focus, which would close a quick pick.
    await until('the editors to be restored', () =>
      this.page.evaluate(() => performance.getEntriesByName('code/didRestoreEditors').length > 0),
    );
  }

  /** The open quick pick or input box. */
  get quickInput(): Locator {
    return this.page.locator('.quick-input-widget:visible');
  }

  /** Its text input. */
  get quickBox(): Locator {
    return this.quickInput.locator('input:not([type="checkbox"])').first();
  }

  /** The rows of the open quick pick. */
  get quickRows(): Locator {
    return this.quickInput.locator('.quick-input-list .monaco-list-row');
  }

  /**
   * Runs a command by its palette title, `Category: Title`. `choices` are rows of the quick picks
   * that the command opens.
   */
  async palette(title: string, ...choices: readonly RegExp[]): Promise<void> {
    const rows = [new RegExp(`^${escaped(title)}(,|$)`), ...choices];
    await this.pick(`>${title}`, rows, [`“${title}” in the palette`, ...choices].join(', then '));
  }

  private async pick(typed: string, rows: readonly RegExp[], what: string): Promise<void> {
    const target = this.quickBox;
    const type: PickStep = { target, act: (options) => target.fill(typed, options) };
    const steps = [type, ...rows.map((row) => clickRow(this, row))];
    await pick(this, what, () => this.page.keyboard.press('F1'), steps);
  }

  /** Opens a file of the workspace folder, or one with an absolute path, in an editor. */
  async openFile(path: string): Promise<void> {
    const name = basename(path);
    await this.pick(path, [new RegExp(`^${escaped(name)}(,| |$)`)], `“${path}” among the files`);
    const tab = this.page.locator(`.tab.active[data-resource-name="${name}"]`);
    await tab.waitFor();
    // The tab comes first. Until the file is read, the editor shows the previous one.
    await this.editor(name).locator('.view-line').first().waitFor();
  }

  /** The text editor that shows the file with this name. */
  editor(name: string): Locator {
    return this.page.locator(`.editor-instance .monaco-editor[data-uri$="/${name}"]`);
  }

  /** Chooses a row of the quick pick that a command of ours has opened. */
  async choose(row: string | RegExp): Promise<void> {
    await this.quickInput.getByRole('option', { name: row }).first().click();
  }

  /** Fills the input box that a command of ours has opened, and accepts it. */
  async answer(text: string): Promise<void> {
    const input = this.quickBox;
    await input.fill(text);
    await input.press('Enter');
  }

  /** The items of the status bar whose text or accessible label matches. */
  statusBarItem(text: RegExp): Locator {
    const items = this.page.locator('.statusbar-item');
    const labelled = this.page.getByRole('button', { name: text });
    return items
      .filter({ hasText: text })
      .or(items.filter({ has: labelled }))
      .first();
  }

  /** The texts of the notifications that are shown. */
  async notifications(): Promise<string[]> {
    return await this.page.locator('.notification-list-item-message:visible').allInnerTexts();
  }

  async notification(text: RegExp): Promise<Locator> {
    const item = this.page.locator('.notification-list-item').filter({ hasText: text }).first();
    await item.waitFor();
    return item;
  }

  /** Hovers over `text` in the active editor, and returns the hover. */
  async hoverOver(text: string, expected = /\S/): Promise<Locator> {
    const hover = this.page
      .locator('.monaco-hover:not(.hidden):not(.workbench-hover)')
      .filter({ hasText: expected })
      .filter({ hasNotText: /Loading\.\.\.\s*$/ })
      .first();
    let tries = 0;
    await retry(`a hover with ${String(expected)} on “${text}”`, async (brief) => {
      const point = await middleOf(this.page, text);
      if (!point) return false;
      // A hover that came too early stays open with its old text, until a key closes it.
      if (tries++ > 0) await this.page.keyboard.press('Escape');
      await this.page.mouse.move(point.x, point.y + 60);
      await this.page.mouse.move(point.x, point.y, { steps: 3 });
      await hover.waitFor(brief);
      return true;
    });
    return hover;
  }

  /** The document of a webview panel, by its tab's title when several are open. */
  async panelFrame(title?: string | RegExp): Promise<Frame> {
    const matches = (found: string | null): boolean =>
      title === undefined ||
      (typeof title === 'string' ? found === title : title.test(found ?? ''));
    return await until(`a panel${title === undefined ? '' : ` “${String(title)}”`}`, async () => {
      for (const frame of this.page.frames()) {
        if (frame === this.page.mainFrame() || frame.isDetached()) continue;
        const element = await frame.frameElement();
        if ((await element.getAttribute('id')) !== 'active-frame') continue;
        if (matches(await element.getAttribute('title'))) return frame;
      }
      return undefined;
    });
  }

  /** The visible lines of the active terminal, as wrapped. */
  async terminalText(): Promise<string> {
    const rows = await this.page
      .locator('.terminal-wrapper.active .xterm-rows > div')
      .allTextContents();
    return rows.map((row) => row.replaceAll('\u00a0', ' ').trimEnd()).join('\n');
  }

  /** Takes a screenshot if PICTURES=1. */
  async screenshot(name: string, part?: Locator | Area): Promise<void> {
    if (process.env['PICTURES'] === '1') await this.takeScreenshot(name, part);
  }

  async takeScreenshot(name: string, part?: Locator | Area): Promise<void> {
    const dir = join(this.outDir, 'screenshots');
    mkdirSync(dir, { recursive: true });
    const path = join(dir, `${name.replaceAll(/[^\w.-]+/g, '-')}.png`);
    if (part && 'width' in part) await this.page.screenshot({ path, clip: part });
    else await (part ?? this.page).screenshot({ path });
  }
}
