/** The page in Chromium, with the same document and content policy as in VS Code. */
import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { buildSync } from 'esbuild';
import { chromium, type Browser, type Page } from 'playwright-core';
import { findChromium } from '../../e2e/codeServers.mjs';
import { requireOrSkip } from '#test/requireOrSkip';
import { waitFor } from '#test/waitFor';
import { webviewHtml } from '#client/common/html';
import type { Message } from '#protocol/messages/panelRpc';
import * as data from './data';
import { ScriptedHost } from './host';
import { addLag, lagMs } from './lag';
import { bodyClass, variables, type Theme } from './themes';

export const root = resolve(import.meta.dirname, '../../..');
const bundle = join(root, 'dist/webview');
const executablePath = findChromium();
/** Timeout for conditions. It is generous, because a busy machine is slow. */
export const patienceMs = 60_000;
const origin = 'https://panel.test';

export const noBrowser = requireOrSkip(
  'Chromium',
  executablePath,
  'there is none on PATH, nor at $CHROMIUM_BIN',
);

export const launch = (): Promise<Browser> =>
  chromium.launch({
    ...(executablePath !== undefined && { executablePath }),
    args: ['--no-sandbox', '--disable-gpu', '--disable-quic', '--disable-background-networking'],
  });

const html = webviewHtml({
  cspSource: origin,
  nonce: 'dGVzdC1ub25jZQ',
  styleNonce: 'c3R5bGUtbm9uY2U',
  script: `${origin}/main.js`,
  style: `${origin}/style.css`,
  language: 'en',
});

declare global {
  interface Window {
    toHost: (message: unknown) => void;
    toTest: (text: string) => void;
    startPanel: () => void;
    savedState?: unknown;
  }
}

export interface OpenOptions {
  readonly prepare?: (host: ScriptedHost) => void;
  readonly theme?: Theme;
  readonly width?: number;
  readonly height?: number;
  /** Loads the built bundle into a new document, which no later test uses. */
  readonly ownDocument?: boolean;
  readonly saved?: unknown;
}

export class Panel {
  constructor(
    readonly page: Page,
    readonly host: ScriptedHost,
    /** Content policy violations, uncaught errors and logged errors. */
    readonly faults: readonly string[],
    /** Resolves when everything that the host has posted has reached the page. */
    private readonly delivered: () => Promise<void>,
    readonly close: () => Promise<void>,
  ) {}

  button = (name: string) => this.page.getByRole('button', { name, exact: true });
  /** A text input, with or without suggestions. */
  textbox = (name: string) =>
    this.page
      .getByRole('textbox', { name, exact: true })
      .or(this.page.getByRole('combobox', { name, exact: true }));
  tab = (name: string) => this.page.getByRole('tab', { name });

  /** Waits for the text, and for the library's controls, which follow the page a frame later. */
  async says(text: string | RegExp): Promise<void> {
    await this.page.getByText(text).first().waitFor();
    await this.shown();
  }

  /** Each lane of the run's plan as it is drawn, as in `0 keys assuming default settings → Your API server 1.34 …`. */
  async lanes(within = '.totals'): Promise<string[]> {
    await this.settled();
    return this.page.locator(`${within} .lane`).evaluateAll((lanes) =>
      lanes.map((lane) =>
        Array.from(lane.querySelectorAll<HTMLElement>('.flow-label, .server, .got'))
          .map(({ innerText }) => innerText.replaceAll(/\s+/g, ' ').trim())
          .join(' → '),
      ),
    );
  }

  /** Expands the options under ⋯, or the details of a run. */
  async unfold(name: 'More' | 'Details'): Promise<void> {
    if (name === 'Details') return this.pressInMore(name);
    const button = this.button(name);
    if ((await button.getAttribute('aria-expanded')) !== 'true') await button.click();
  }

  /** Presses a button under ⋯, which then closes. */
  async pressInMore(name: string): Promise<void> {
    await this.unfold('More');
    await this.button(name).click();
    await this.page.locator('#more').waitFor({ state: 'hidden' });
  }

  /** Tries until it works: the library's buttons take the focus only a frame after they are enabled. */
  async focus(name: string): Promise<void> {
    const hasFocus = () =>
      this.button(name).evaluate((button) => {
        button.focus();
        return button.matches(':focus');
      });
    await waitFor(hasFocus, { what: `the focus on ${name}` });
  }

  /** Presses a button with the keyboard. */
  async press(name: string): Promise<void> {
    await this.focus(name);
    await this.page.keyboard.press('Enter');
  }

  async run(): Promise<void> {
    await this.button('Run').click();
  }

  /**
   * Waits until the page has rendered all messages and only lists are still pending. Tests must
   * wait for debounced actions themselves.
   */
  async settled(): Promise<void> {
    let calls: number;
    do {
      calls = this.host.calls.length;
      await this.host.answered();
      await this.delivered();
      await this.shown();
    } while (this.host.calls.length > calls);
  }

  /** The page handles messages in order and renders them in the next frame. */
  private async shown(): Promise<void> {
    await this.page.evaluate(
      () =>
        new Promise<void>((resolve) => {
          const marker = new MessageChannel();
          const taken = ({ ports }: MessageEvent): void => {
            if (ports.length === 0) return;
            window.removeEventListener('message', taken);
            requestAnimationFrame(() =>
              requestAnimationFrame(() => {
                resolve();
              }),
            );
          };
          window.addEventListener('message', taken);
          window.postMessage(null, '*', [marker.port1]);
        }),
    );
  }

  async setTheme(theme: Theme): Promise<void> {
    await applyTheme(this.page, theme);
    await this.settled();
  }
}

export async function applyTheme(page: Page, theme: Theme): Promise<void> {
  const declarations = variables(theme).map(([name, value]) => `${name}: ${value};`);
  await page.evaluate(
    ({ css, name }) => {
      document.documentElement.style.cssText = `${css} background: var(--vscode-editor-background)`;
      document.body.className = name;
    },
    { css: declarations.join(' '), name: bodyClass[theme] },
  );
}

/** Runs before the page's scripts. The clock is frozen, but timers and frames are real. */
function installApi(now: number): void {
  Date.now = () => now;
  performance.now = () => 0;
  const acquireVsCodeApi = () => {
    const saved = decodeURIComponent(location.hash.slice(1));
    window.savedState = saved === '' ? undefined : JSON.parse(saved);
    // A closed panel must not reach the next test.
    const root = document.querySelector('main');
    return {
      postMessage: (message: unknown) => {
        if (root?.isConnected) window.toHost(message);
      },
      getState: () => window.savedState,
      setState: (next: unknown) => {
        if (root?.isConnected) window.savedState = next;
      },
    };
  };
  Object.assign(globalThis, { acquireVsCodeApi });
  document.addEventListener(
    'securitypolicyviolation',
    ({ violatedDirective, blockedURI, sample }) => {
      window.toTest(`policy: ${violatedDirective} ${blockedURI} ${sample}`);
    },
  );
}

/** Receives the messages and errors of the panel that is open in a tab. */
interface Listener {
  readonly onMessage: (message: Message) => void;
  readonly onFault: (text: string) => void;
}

let restartable: string | undefined;

function restartableScript(): string {
  const entryPoints = [join(import.meta.dirname, 'restartable.ts')];
  restartable ??= buildSync({ entryPoints, bundle: true, target: 'chrome138', write: false })
    .outputFiles.map(({ text }) => text)
    .join('');
  return restartable;
}

/** A browser tab that shows one panel after another. */
class Tab {
  listener: Listener | undefined;
  isFree = true;
  private isRestartable = false;

  private constructor(readonly page: Page) {}

  static async open(browser: Browser): Promise<Tab> {
    const context = await browser.newContext({
      timezoneId: 'UTC',
      locale: 'en-US',
      reducedMotion: 'reduce',
    });
    const page = await context.newPage();
    page.setDefaultTimeout(patienceMs);
    const tab = new Tab(page);
    const fault = (text: string) => tab.listener?.onFault(text);
    page.on('pageerror', (error) => fault(`error: ${error.message}`));
    page.on('console', (message) => {
      if (message.type() === 'error') fault(`console: ${message.text()}`);
    });
    await page.exposeFunction('toHost', (message: Message) => tab.listener?.onMessage(message));
    await page.exposeFunction('toTest', fault);
    await page.addInitScript(installApi, data.now);
    await addLag(page);
    await page.route(`${origin}/**`, (route) => {
      const name = new URL(route.request().url()).pathname.slice(1);
      if (name === '') return route.fulfill({ contentType: 'text/html', body: html });
      if (name !== 'main.js' && name !== 'style.css') return route.fulfill({ status: 204 });
      const contentType = name === 'main.js' ? 'text/javascript' : 'text/css';
      const isReplaced = name === 'main.js' && tab.isRestartable;
      const body = isReplaced ? restartableScript() : readFileSync(join(bundle, name));
      return route.fulfill({ contentType, body });
    });
    return tab;
  }

  async start({
    saved,
    ownDocument = saved !== undefined,
    theme = 'dark',
  }: OpenOptions): Promise<void> {
    const { page } = this;
    if (ownDocument || !this.isRestartable) {
      this.isRestartable = !ownDocument;
      await page.goto('about:blank');
      await page.goto(
        `${origin}/#${saved === undefined ? '' : encodeURIComponent(JSON.stringify(saved))}`,
      );
    }
    await applyTheme(page, theme);
    if (this.isRestartable) await page.evaluate('startPanel()');
  }

  async free(): Promise<void> {
    this.listener = undefined;
    await this.page.evaluate(() => {
      document.querySelector('main')?.replaceWith(document.createElement('main'));
      window.dispatchEvent(new Event('pagehide'));
    });
    await this.page.mouse.move(0, 0);
    this.isFree = true;
  }
}

const tabs = new WeakMap<Browser, Tab[]>();

async function freeTab(browser: Browser): Promise<Tab> {
  const all = tabs.get(browser) ?? [];
  tabs.set(browser, all);
  const free = all.find(({ isFree }) => isFree);
  if (free) return free;
  const tab = await Tab.open(browser);
  all.push(tab);
  return tab;
}

export async function openPanel(browser: Browser, options: OpenOptions = {}): Promise<Panel> {
  const tab = await freeTab(browser);
  tab.isFree = false;
  const { page } = tab;
  const { width = 1100, height = 720 } = options;
  const size = page.viewportSize();
  if (size?.width !== width || size.height !== height) {
    await page.setViewportSize({ width, height });
  }
  const faults: string[] = [];
  const waiting: Message[] = [];
  let delivery: Promise<void> = Promise.resolve();
  const deliver = (): void => {
    const messages = waiting.splice(0);
    // Send JSON text: Playwright takes a minute to serialize a large list value by value.
    const post = (text: string): void => {
      for (const each of JSON.parse(text) as unknown[]) window.postMessage(each, '*');
    };
    // The page may have closed by now.
    delivery = page.evaluate(post, JSON.stringify(messages)).catch(() => undefined);
  };
  const host = new ScriptedHost((message) => {
    if (tab.listener !== listener || waiting.push(message) > 1) return;
    if (lagMs > 0) setTimeout(deliver, lagMs);
    else setImmediate(deliver);
  });
  const listener: Listener = {
    onMessage: (message) => {
      host.receive(message);
    },
    onFault: (text) => faults.push(text),
  };
  tab.listener = listener;
  options.prepare?.(host);
  await tab.start(options);
  const delivered = async (): Promise<void> => {
    while (waiting.length > 0) await new Promise((resolve) => setImmediate(resolve));
    await delivery;
  };
  const panel = new Panel(page, host, faults, delivered, () => tab.free());
  await panel.settled();
  await page.locator('main:not([hidden])').waitFor();
  return panel;
}
