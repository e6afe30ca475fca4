import { basename, join } from 'node:path';
import { mkdirSync } from 'node:fs';
import type { Frame, Locator, Page } from 'playwright-core';
import type { CodeServer, Folder, FolderOptions } from './codeServer';
import { killAll } from '../../support/processes';
import { middleOf } from './textRange';
import { retry, until } from './waiting';

export type Theme = 'light' | 'dark' | 'high contrast' | 'high contrast light';

/** A theme's name in settings, and the class by which the workbench says that it is on. */
const themes: Readonly<Record<Theme, { readonly name: string; readonly marker: string }>> = {
  light: { name: 'Visual Studio Light', marker: 'vs' },
  dark: { name: 'Visual Studio Dark', marker: 'vs-dark' },
  'high contrast': { name: 'Default High Contrast', marker: 'hc-black' },
  'high contrast light': { name: 'Default High Contrast Light', marker: 'hc-light' },
};

/** Of VS Code itself: without an account, a marketplace and a desktop; each error that it notifies of. */
const noise: readonly RegExp[] = [
  /^Failed to load resource: (?!.*etcd-list)/,
  /Timed out waiting for authentication provider 'github'/,
  /\[lifecycle\] Long running operations during shutdown/,
  /\/static\/out\/[^)]*\/workbench[^)/]*\.js\)$/,
];

const escaped = (text: string): string => text.replace(/[.*+?^${}()|[\]\\]/g, String.raw`\$&`);

const notConnected = /^etcd LIST: choose a cluster$/;

/** What a person does in one window of VS Code. Every method resolves when its effect is seen. */
export class Workbench {
  /** Uncaught errors and console errors of the window and of the panels in it. */
  readonly consoleErrors: string[] = [];

  private constructor(
    readonly server: CodeServer,
    readonly folder: Folder,
    readonly page: Page,
  ) {
    page.on('pageerror', (error) => this.consoleErrors.push(String(error)));
    page.on('console', (message) => {
      if (message.type() !== 'error') return;
      this.consoleErrors.push(`${message.text()} (${message.location().url})`);
    });
  }

  /** The same without what VS Code says by itself: what is thrown in our panel, or breaks its policy. */
  get panelErrors(): readonly string[] {
    return this.consoleErrors.filter((text) => !noise.some((known) => known.test(text)));
  }

  static async open(server: CodeServer, folder: Folder, page: Page): Promise<Workbench> {
    const workbench = new Workbench(server, folder, page);
    await page.goto(folder.url);
    await workbench.ready();
    return workbench;
  }

  /** Opens another window of the same folder. */
  async openAnother(): Promise<Workbench> {
    return await Workbench.open(this.server, this.folder, await this.page.context().newPage());
  }

  /** Whether our extension runs in it, in a folder that was always trusted. */
  async isReusable(): Promise<boolean> {
    return (
      this.folder.isTrusted &&
      (await this.statusBarItem(/^etcd\b| · (RangeStream|snapshot)/).isVisible())
    );
  }

  /**
   * The same window for other tests: without editors, a panel, a connection and notifications, and
   * with these files and settings.
   */
  async reuse(options: FolderOptions): Promise<Workbench> {
    this.forget();
    const folder = this.server.fillFolder(this.folder.path, options);
    const workbench = new Workbench(this.server, folder, this.page);
    if (!(await workbench.statusBarItem(notConnected).isVisible()))
      await workbench.palette('etcd LIST: Disconnect');
    await workbench.statusBarItem(notConnected).waitFor();
    await workbench.palette('View: Close All Editors');
    if (await this.page.locator('.part.panel').isVisible())
      await workbench.palette('View: Toggle Panel Visibility');
    await workbench.palette('Notifications: Clear All Notifications');
    return workbench;
  }

  /** Ends the window and keeps its page, in which another can open. */
  async close(): Promise<void> {
    this.forget();
    await this.page.goto('about:blank');
  }

  private forget(): void {
    for (const event of ['console', 'pageerror'] as const) this.page.removeAllListeners(event);
  }

  /** Loads the window anew by VS Code's own command, which puts down what is to survive. */
  async reload(): Promise<void> {
    const loaded = this.page.waitForEvent('load');
    await this.palette('Developer: Reload Window');
    await loaded;
    await this.ready();
  }

  private async ready(): Promise<void> {
    await this.page.locator('.monaco-workbench').waitFor();
    // The extension host is there once the status bar has its remote entry.
    await this.page.locator('.statusbar-item').first().waitFor();
  }

  /** The open quick pick or input box. */
  get quickInput(): Locator {
    return this.page.locator('.quick-input-widget:visible');
  }

  /** Where one types in it. */
  get quickBox(): Locator {
    return this.quickInput.locator('input:not([type="checkbox"])').first();
  }

  /** The rows of the open quick pick. */
  get quickRows(): Locator {
    return this.quickInput.locator('.quick-input-list .monaco-list-row');
  }

  /**
   * Runs a command by its title in the palette, `Category: Title`. The palette lists a command only
   * once the manifest that contributes it is read, and looks only when it opens.
   */
  async palette(title: string): Promise<void> {
    await this.pick(
      `>${title}`,
      new RegExp(`^(Kubernetes )?${escaped(title)}(,|$)`),
      `“${title}” in the palette`,
    );
  }

  private async pick(typed: string, row: RegExp, what: string): Promise<void> {
    await retry(what, async (brief) => {
      // In an editor Escape would take the selection back.
      if (await this.quickInput.isVisible()) await this.page.keyboard.press('Escape');
      await this.page.keyboard.press('F1');
      await this.quickBox.fill(typed, brief);
      const option = this.quickInput.getByRole('option', { name: row }).first();
      await option.waitFor(brief);
      // A slow machine must not run a command twice.
      await option.click({ timeout: 10 * brief.timeout });
      return true;
    });
  }

  /** Opens a file of the workspace folder, or one with an absolute path, in an editor. */
  async openFile(path: string): Promise<void> {
    const name = basename(path);
    await this.pick(path, new RegExp(`^${escaped(name)}(,| |$)`), `“${path}” among the files`);
    const tab = this.page.locator(`.tab.active[data-resource-name="${name}"]`);
    await tab.waitFor();
    await this.page.locator('.editor-instance .view-line').first().waitFor();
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

  /** Rests the pointer on `text` in the active editor, and resolves with the hover that then shows. */
  async hoverOver(text: string, expected = /\S/): Promise<Locator> {
    const hover = this.page
      .locator('.monaco-hover:not(.hidden):not(.workbench-hover)')
      .filter({ hasText: expected })
      .filter({ hasNotText: /^Loading\.\.\.$/ })
      .first();
    await retry(`a hover with ${String(expected)} on “${text}”`, async (brief) => {
      const point = await middleOf(this.page, text);
      if (!point) return false;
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

  /** The lines that the active terminal shows, as they are wrapped, without what is scrolled away. */
  async terminalText(): Promise<string> {
    const rows = await this.page
      .locator('.terminal-wrapper.active .xterm-rows > div')
      .allTextContents();
    return rows.map((row) => row.replaceAll('\u00a0', ' ').trimEnd()).join('\n');
  }

  async theme(theme: Theme): Promise<void> {
    const { name, marker } = themes[theme];
    this.server.changeSettings({ 'workbench.colorTheme': name });
    await this.page.locator(`.monaco-workbench.${marker}`).waitFor();
  }

  /** Ends a server process without warning; `fragment` stands in its command line. */
  async killServer(fragment: string): Promise<number> {
    const [found, ...others] = await until(`a process with “${fragment}”`, () => {
      const processes = this.server.processes(fragment);
      return processes.length > 0 ? processes : undefined;
    });
    if (!found || others.length > 0) throw new Error(`several processes have “${fragment}”`);
    await killAll([found]);
    return found.pid;
  }

  /** Takes a screenshot where PICTURES=1 asks for them. */
  async screenshot(name: string, part?: Locator): Promise<void> {
    if (process.env['PICTURES'] === '1') await this.takeScreenshot(name, part);
  }

  async takeScreenshot(name: string, part?: Locator): Promise<void> {
    const dir = join(this.folder.outDir, 'screenshots');
    mkdirSync(dir, { recursive: true });
    const path = join(dir, `${name.replaceAll(/[^\w.-]+/g, '-')}.png`);
    await (part ?? this.page).screenshot({ path });
  }
}
