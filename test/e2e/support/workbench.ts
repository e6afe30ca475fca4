import { randomUUID } from 'node:crypto';
import type { Page } from 'playwright-core';
import { killAll } from '#test/processes/processes';
import type { CodeServer, Folder, FolderOptions } from './codeServer';
import { newestVSCode } from '../codeServers.mjs';
import { OUR_PAGES } from './focus';
import { VSCodeWindow } from './vscodeWindow';
import { until } from './waiting';

/** Each theme's id in settings, and its file, which the workbench's classes name while it is active. */
export const themes = {
  light: { id: 'Light 2026', file: '2026-light' },
  dark: { id: 'Dark 2026', file: '2026-dark' },
  'classic light': { id: 'Visual Studio Light', file: 'light_vs' },
  'classic dark': { id: 'Visual Studio Dark', file: 'dark_vs' },
  'high contrast': { id: 'Default High Contrast', file: 'hc_black' },
  'high contrast light': { id: 'Default High Contrast Light', file: 'hc_light' },
} as const;

export type Theme = keyof typeof themes;

/**
 * Errors from VS Code itself: it has no account, marketplace or desktop, and it logs each error
 * notification.
 */
const noise: readonly RegExp[] = [
  /^Failed to load resource: (?!.*etcd-list)/,
  /Timed out waiting for authentication provider 'github'/,
  /\[lifecycle\] Long running operations during shutdown/,
  /\/static\/out\/[^)]*\/workbench[^)/]*\.js\)$/,
  // Thrown by its frame around a page, whose timers and messages may find the page closed.
  /^\w*Error: .*\n\s+at .*\/webview\/browser\/pre\//,
];

const isNoise = (text: string): boolean => noise.some((known) => known.test(text));

const notConnected = /^etcd LIST: choose a cluster$/;

/** A window of code-server, whose settings and processes a test can reach too. */
export class Workbench extends VSCodeWindow {
  private constructor(
    readonly server: CodeServer,
    readonly folder: Folder,
    page: Page,
  ) {
    super(page, folder.outDir);
  }

  /** Console errors without VS Code's own: our panel's exceptions and policy violations. */
  get panelErrors(): readonly string[] {
    return this.consoleErrors.filter((text) => text.includes(OUR_PAGES) || !isNoise(text));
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
   * Resets the window for another suite: closes editors, the panel, the connection and
   * notifications, and applies these files and settings.
   */
  async reuse(options: FolderOptions): Promise<Workbench> {
    this.forget();
    // VS Code reads the settings a while later. The title shows when it has.
    const title = `${options.name} ${randomUUID()}`;
    const settings = { ...options.settings, 'window.title': title };
    const folder = this.server.fillFolder(this.folder.path, { ...options, settings });
    const workbench = new Workbench(this.server, folder, this.page);
    if (!(await workbench.statusBarItem(notConnected).isVisible())) await workbench.disconnect();
    await workbench.palette('View: Close All Editors');
    if (await this.page.locator('.part.panel').isVisible()) {
      await workbench.palette('View: Toggle Panel Visibility');
    }
    await workbench.palette('Notifications: Clear All Notifications');
    await until('the new settings', async () => (await this.page.title()).includes(title));
    return workbench;
  }

  async disconnect(): Promise<void> {
    await this.palette('etcd LIST: Disconnect');
    await this.statusBarItem(notConnected).waitFor();
  }

  /** Closes the window, but keeps its page for the next one. */
  async close(): Promise<void> {
    this.forget();
    await this.page.goto('about:blank');
  }

  private forget(): void {
    for (const event of ['console', 'pageerror'] as const) this.page.removeAllListeners(event);
  }

  /** Reloads the window with VS Code's own command, which saves its state first. */
  async reload(): Promise<void> {
    const old = this.server.windowPids();
    const loaded = this.page.waitForEvent('load');
    await this.palette('Developer: Reload Window');
    await loaded;
    await this.ready();
    // An older code-server has no setting for its grace time, and may keep the old host for hours.
    if (this.server.address.version !== newestVSCode) {
      const hosts = this.server.processes('--type=extensionHost');
      await killAll(hosts.filter(({ pid }) => old.includes(pid)));
    }
    await until('the end of the old processes', () =>
      this.server.windowPids().every((pid) => !old.includes(pid)),
    );
  }

  async theme(theme: Theme): Promise<void> {
    const { id, file } = themes[theme];
    this.server.changeSettings({ 'workbench.colorTheme': id });
    await this.page.locator(`.monaco-workbench[class*="-themes-${file}-json"]`).waitFor();
  }

  /** Kills the server process that has `fragment` in its command line. */
  async killServer(fragment: string): Promise<number> {
    const [found, ...others] = await until(`a process with “${fragment}”`, () => {
      const processes = this.server.processes(fragment);
      return processes.length > 0 ? processes : undefined;
    });
    if (!found || others.length > 0) throw new Error(`several processes have “${fragment}”`);
    await killAll([found]);
    return found.pid;
  }
}
