import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { chromium } from 'playwright-core';
import type { Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, describe, expect, inject } from 'vitest';
import { requireOrSkip } from '#test/requireOrSkip';
import { findChromium, findCodeServer, newestVSCode, vscodeVersions } from '../codeServers.mjs';
import type { VSCodeVersion } from '../codeServers.mjs';
import { CodeServer } from './codeServer';
import type { FolderOptions } from './codeServer';
import { ListPanel } from './panel';
import { patienceMs, until } from './waiting';
import { Workbench } from './workbench';

export { newestVSCode, vscodeVersions };

export interface SuiteOptions extends FolderOptions {
  /** With `false`, reuses the previous suite's window, without its editors and connection. */
  readonly newWindow?: false;
  /** Starts another VS Code, which has none of the state that other suites have stored. */
  readonly newProfile?: true;
  /** Packages of other extensions that run beside ours. */
  readonly neighbours?: () => Promise<readonly string[]>;
  /** Called before VS Code opens, for values that are known only then, such as server ports. */
  readonly prepare?: () => Promise<Partial<Pick<FolderOptions, 'settings' | 'files'>>>;
}

const outcome = 'see node test/programs/get.mjs';

/**
 * Runs in each frame. A spinner is drawn sixty times a second, which takes most of the CPU time while a
 * list runs.
 */
function stopAnimations(): void {
  const still = (): CSSStyleSheet => {
    const sheet = new CSSStyleSheet();
    const rule = '{ animation: none !important; transition: none !important; }';
    sheet.replaceSync(`*, *::before, *::after ${rule}`);
    return sheet;
  };
  document.adoptedStyleSheets = [still()];
  const attach = Object.getOwnPropertyDescriptor(Element.prototype, 'attachShadow')
    ?.value as Element['attachShadow'];
  Element.prototype.attachShadow = function (init) {
    const shadow = attach.call(this, init);
    shadow.adoptedStyleSheets = [still()];
    return shadow;
  };
}

/** A page in a new browser context, with empty storage. */
async function newPage(): Promise<Page> {
  const browser = await chromium.connect(inject('browser'));
  const context = await browser.newContext({ viewport: { width: 1280, height: 800 } });
  context.setDefaultTimeout(patienceMs);
  await context.addInitScript(stopAnimations);
  await context.grantPermissions(['clipboard-read', 'clipboard-write']);
  return await context.newPage();
}

/** The shared window of the newest VS Code. Opening one takes half a minute of CPU time. */
let openWindow: Workbench | undefined;

/** Windows in which a test failed. It may have left anything open, so no suite reuses them. */
const spoiled = new WeakSet<Workbench>();

/** The panel keeps its query and its pin when it closes, so those of one suite would reach the next. */
async function clearKeptQuery(workbench: Workbench): Promise<void> {
  const panel = await ListPanel.open(workbench);
  await panel.ask({ resource: 'pods', namespace: '', labels: '', limit: '100' });
  await until('the options to be cleared', () =>
    panel.frame.evaluate(() => {
      const chip = document.querySelector<HTMLElement>('.chips .chip, [aria-label=Unpin]');
      chip?.click();
      return chip === null;
    }),
  );
  await workbench.palette('View: Close All Editors');
  await until('the panel to close', () => panel.frame.isDetached());
}

async function sharedWindow(options: SuiteOptions): Promise<Workbench> {
  const isWanted = options.newWindow === false;
  if (isWanted && openWindow && !spoiled.has(openWindow) && (await openWindow.isReusable())) {
    const workbench = await openWindow.reuse(options);
    await clearKeptQuery(workbench);
    return workbench;
  }
  const server = new CodeServer(inject('codeServer'));
  await openWindow?.close();
  if (openWindow) await server.removeFolder(openWindow.folder);
  return await Workbench.open(
    server,
    server.makeFolder(options),
    openWindow?.page ?? (await newPage()),
  );
}

async function ownWindow(version: VSCodeVersion, options: SuiteOptions): Promise<Workbench> {
  const server = await CodeServer.start(version, await options.neighbours?.());
  return await Workbench.open(server, server.makeFolder(options), await newPage());
}

/**
 * Runs the tests in each of these VS Code versions, in one window per version. A failed test leaves
 * a screenshot and logs in build/e2e.
 */
export function describeVSCode(
  versions: readonly VSCodeVersion[],
  options: SuiteOptions,
  tests: (workbench: () => Workbench, version: VSCodeVersion) => void,
): void {
  for (const version of versions) {
    const missing =
      requireOrSkip(`VS Code ${version}`, findCodeServer(version), outcome) ||
      requireOrSkip('Chromium', findChromium(), outcome);
    describe.skipIf(missing)(`${options.name}, in VS Code ${version}`, () => {
      const isShared = version === newestVSCode && !options.neighbours && !options.newProfile;
      let workbench: Workbench | undefined;

      beforeAll(async () => {
        const all = { ...options, ...(await options.prepare?.()) };
        if (isShared) workbench = openWindow = await sharedWindow(all);
        else workbench = await ownWindow(version, all);
      });

      afterEach(async ({ task }) => {
        if (task.result?.state !== 'fail' || !workbench) return;
        spoiled.add(workbench);
        await workbench.takeScreenshot(`failed ${task.name}`);
        const log = join(workbench.folder.outDir, 'console-errors.log');
        writeFileSync(log, workbench.consoleErrors.join('\n'));
      });

      afterAll(async () => {
        if (!workbench) return;
        if (!isShared) {
          await workbench.page.context().close();
          await workbench.server.stop();
        }
        // The next suite starts with an empty list.
        expect(workbench.errorsInOurFiles).toEqual([]);
      });

      tests(() => {
        if (!workbench) throw new Error('VS Code is not open yet');
        return workbench;
      }, version);
    });
  }
}
