/** Runs the smoke test in desktop VS Code. Untried: it has never started one. */
import { execSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { _electron, type ElectronApplication } from 'playwright-core';
import { afterAll, afterEach, beforeAll } from 'vitest';
import { quietSettings, writeFiles } from '../support/codeServer';
import { environmentWithHome } from '../support/environment';
import { smokeFiles, smokeTests } from '../support/smokeTests';
import { useTlsServers } from '../support/tlsServers';
import { VSCodeWindow } from '../support/vscodeWindow';
import { patienceMs } from '../support/waiting';

const { DESKTOP_PROGRAM: executablePath = '', DESKTOP_CLI: cli = '' } = process.env;
const out = resolve('build/desktop');
const home = mkdtempSync(join(tmpdir(), 'etcd-list-'));
const profile = ['user-data', 'extensions'].map((name) => `--${name}-dir=${join(home, name)}`);
const displayLogin = { XAUTHORITY: join(homedir(), '.Xauthority') };
// A portable VS Code ignores --user-data-dir, and would open its owner's profile.
const env = { ...displayLogin, ...environmentWithHome(home), VSCODE_PORTABLE: home };
const noKeychain = ['--use-inmemory-secretstorage', '--use-mock-keychain'];
const flags = ['--disable-workspace-trust', '--skip-welcome', `--logsPath=${join(out, 'logs')}`];
const args = [join(home, 'smoke'), ...profile, ...flags, ...noKeychain];
const tlsSettings = useTlsServers();
let app: ElectronApplication | undefined;
let code: VSCodeWindow;

async function restart(): Promise<void> {
  await app?.close();
  app = await _electron.launch({ executablePath, args, env, timeout: patienceMs });
  app.context().setDefaultTimeout(patienceMs);
  code = new VSCodeWindow(await app.firstWindow({ timeout: patienceMs }), out);
  await code.page.setViewportSize({ width: 1280, height: 800 });
  await code.ready().finally(() => code.takeScreenshot('start'));
}

beforeAll(async () => {
  const settings = { ...quietSettings, ...tlsSettings(), 'files.autoSave': 'afterDelay' };
  writeFiles(home, { 'user-data/User/settings.json': JSON.stringify(settings) });
  writeFiles(join(home, 'smoke'), smokeFiles);
  // Windows looks for these folders in each home.
  for (const name of ['Local', 'Roaming']) {
    mkdirSync(join(home, 'AppData', name), { recursive: true });
  }
  const install = [cli, ...profile, '--install-extension', join(out, 'extension.vsix')];
  execSync(install.map((word) => `"${word}"`).join(' '), { env });
  await restart();
});

afterEach(async ({ task }) => {
  if (task.result?.state === 'fail') await code.takeScreenshot(`failed ${task.name}`);
});

afterAll(async () => {
  await app?.close();
  rmSync(home, { recursive: true, force: true, maxRetries: 10 });
});

const readText = (electron: { clipboard: { readText(): string } }) => electron.clipboard.readText();
const readClipboard = async () => (await app?.evaluate(readText)) ?? '';
smokeTests({ workbench: () => code, restart, readClipboard });
