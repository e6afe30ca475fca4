import { spawn, type ChildProcess } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import {
  closeSync,
  cpSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { createServer } from 'node:net';
import { once } from 'node:events';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { killAll, processesMarked } from '#test/processes/processes';
import type { Process } from '#test/processes/processes';
import { findCodeServer } from '../codeServers.mjs';
import type { VSCodeVersion } from '../codeServers.mjs';
import { codeServerEnvironment } from './environment';
import { extensionsFolder, installExtensions, vsixFile } from './extensions';
import { until } from './waiting';

export type Settings = Readonly<Record<string, unknown>>;

export interface FolderOptions {
  /** Names the folder of its logs and screenshots. */
  readonly name: string;
  /** Files of the workspace folder by their relative paths. */
  readonly files?: Readonly<Record<string, string | Uint8Array>>;
  readonly settings?: Settings;
  /** With `false` VS Code asks for trust, and the folder is not trusted at first. */
  readonly trusted?: boolean;
}

/** A workspace folder to open in a window. */
export interface Folder {
  readonly url: string;
  readonly path: string;
  /** Where logs and screenshots are kept. */
  readonly outDir: string;
  readonly isTrusted: boolean;
}

/** What another process needs to use a running VS Code. */
export interface CodeServerAddress {
  readonly version: VSCodeVersion;
  readonly port: number;
  /** The folder of its settings, its state and its workspace folders. */
  readonly home: string;
  /** An environment variable that marks its processes. */
  readonly mark: string;
}

const root = resolve(import.meta.dirname, '../../..');
const outOf = (version: VSCodeVersion): string => join(root, 'build/e2e', version);
/** Each starts the next. */
const windowPrograms = ['--type=extensionHost', '/dist/server/main.js', '/dist/demo/main.js'];

/**
 * Turns off chat, welcome pages, update checks and telemetry. Without the GPU, the terminal renders
 * its text into the DOM, where tests can read it.
 */
export const quietSettings: Settings = {
  'chat.disableAIFeatures': true,
  'workbench.startupEditor': 'none',
  'workbench.tips.enabled': false,
  'workbench.reduceMotion': 'on',
  'editor.cursorBlinking': 'solid',
  'workbench.secondarySideBar.defaultVisibility': 'hidden',
  'remote.autoForwardPorts': false,
  'terminal.integrated.gpuAcceleration': 'off',
  'workbench.enableExperiments': false,
  'workbench.settings.enableNaturalLanguageSearch': false,
  'telemetry.telemetryLevel': 'off',
  'update.mode': 'none',
  'update.showReleaseNotes': false,
  'extensions.ignoreRecommendations': true,
  'git.enabled': false,
  'json.schemaDownload.enable': false,
  'npm.fetchOnlinePackageInfo': false,
  'window.commandCenter': false,
  'security.workspace.trust.startupPrompt': 'never',
  'security.workspace.trust.banner': 'never',
};

async function freePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const address = server.address();
  if (address === null || typeof address === 'string') throw new Error('no port');
  await once(server.close(), 'close');
  return address.port;
}

export function writeFiles(
  folder: string,
  files: Readonly<Record<string, string | Uint8Array>>,
): void {
  for (const [name, content] of Object.entries(files)) {
    const file = join(folder, name);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, content);
  }
}

/** Writes atomically, so that VS Code never reads a partial file. */
function writeSettings(file: string, settings: Settings): void {
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(`${file}.new`, JSON.stringify(settings, null, 2));
  renameSync(`${file}.new`, file);
}

/** A running VS Code. It has one window at a time, except for windows of the same folder. */
export class CodeServer {
  private readonly data: string;
  private readonly userSettings: string;
  /** VS Code in a browser reads the user settings only once, but watches this file. */
  private readonly machineSettings: string;
  private settings: Settings = {};
  private changes: Settings = {};

  constructor(readonly address: CodeServerAddress) {
    this.data = join(address.home, 'data');
    this.userSettings = join(this.data, 'User', 'settings.json');
    this.machineSettings = join(this.data, 'Machine', 'settings.json');
  }

  /** Starts VS Code with the packaged extension and `neighbours`. Resolves when it answers. */
  static async start(
    version: VSCodeVersion,
    neighbours: readonly string[] = [],
  ): Promise<CodeServer> {
    const program = findCodeServer(version);
    if (!program) throw new Error(`VS Code ${version} is missing: see node test/programs/get.mjs`);
    const home = mkdtempSync(join(tmpdir(), 'etcd-list-e2e-'));
    // VS Code takes PATH from a login shell, which may reset it.
    writeFiles(home, { '.bash_profile': 'PATH="$HOME/bin:$PATH"\n' });
    let extensions = extensionsFolder(version);
    if (neighbours.length > 0) {
      extensions = join(home, 'extensions');
      installExtensions(version, extensions, [vsixFile(), ...neighbours]);
    }
    const port = await freePort();
    const id = randomUUID();
    const server = new CodeServer({ version, port, home, mark: `ETCD_LIST_E2E_SERVER=${id}` });
    writeSettings(server.machineSettings, {});
    const args = [
      ...['--auth', 'none', '--bind-addr', `127.0.0.1:${port}`],
      ...['--disable-telemetry', '--disable-update-check', '--disable-getting-started-override'],
      ...['--user-data-dir', server.data, '--extensions-dir', extensions],
    ];
    const logFile = join(outOf(version), `code-server-${port}.log`);
    mkdirSync(outOf(version), { recursive: true });
    const log = openSync(logFile, 'w');
    const start = (): ChildProcess =>
      spawn(program.node, [program.entry, ...args], {
        env: { ...codeServerEnvironment(home), ETCD_LIST_E2E_SERVER: id },
        stdio: ['ignore', log, log],
      });
    let child = start();
    try {
      await until(`VS Code ${version} (its log is ${logFile})`, async () => {
        // It gives up when its own child process takes more than 10 seconds to start.
        if (child.exitCode !== null) child = start();
        return (await fetch(`http://127.0.0.1:${port}/healthz`)).ok;
      });
      return server;
    } catch (error) {
      await server.stop();
      throw error;
    } finally {
      closeSync(log);
    }
  }

  /** Makes a folder with these files and settings, to be opened in a new window. */
  makeFolder(options: FolderOptions): Folder {
    const path = join(this.address.home, options.name.replaceAll(/\W+/g, '-'));
    const trust = { 'security.workspace.trust.enabled': options.trusted === false };
    writeSettings(this.userSettings, { ...quietSettings, ...trust });
    return this.fillFolder(path, options);
  }

  /** Adds these files to a folder, and replaces the previous suite's settings. */
  fillFolder(path: string, options: FolderOptions): Folder {
    const { name, files = {}, settings = {}, trusted = true } = options;
    const { version, port } = this.address;
    const outDir = join(outOf(version), name);
    for (const dir of [path, outDir]) mkdirSync(dir, { recursive: true });
    writeFiles(path, files);
    this.settings = settings;
    this.changes = {};
    this.changeSettings({});
    const url = `http://127.0.0.1:${port}/?folder=${encodeURIComponent(path)}`;
    return { url, path, outDir, isTrusted: trusted };
  }

  /** The processes of its windows. */
  windowPids(): number[] {
    return windowPrograms.flatMap((program) => this.processes(program)).map(({ pid }) => pid);
  }

  /** Waits for each process of a closed window in turn, so that a timeout names the one at fault. */
  async untilWindowEnded(): Promise<void> {
    for (const program of windowPrograms) {
      await until(`the end of ${program}`, () => this.processes(program).length === 0);
    }
  }

  /** Keeps the logs of a window that is closed, and removes its folder. */
  async removeFolder({ path, outDir }: Folder): Promise<void> {
    await this.untilWindowEnded();
    const logs = join(this.data, 'logs');
    cpSync(logs, join(outDir, 'logs'), { recursive: true });
    for (const run of readdirSync(logs)) {
      for (const log of readdirSync(join(logs, run))) {
        if (log.startsWith('exthost')) rmSync(join(logs, run, log), { recursive: true });
      }
    }
    rmSync(path, { recursive: true, force: true });
  }

  /** Changes settings while VS Code runs. `undefined` reverts a change. */
  changeSettings(changes: Settings): void {
    this.changes = { ...this.changes, ...changes };
    const changed = Object.entries(this.changes).filter(([, value]) => value !== undefined);
    writeSettings(this.machineSettings, { ...this.settings, ...Object.fromEntries(changed) });
  }

  /** Its processes that have `fragment` in an argument. */
  processes(fragment: string): Process[] {
    const own = processesMarked(this.address.mark);
    return own.filter(({ args }) => args.some((arg) => arg.includes(fragment)));
  }

  /** Everything that VS Code has written so far: settings, state and logs. */
  writtenText(): string {
    const files = readdirSync(this.data, { recursive: true, withFileTypes: true });
    return files
      .filter((file) => file.isFile())
      .map((file) => readFileSync(join(file.parentPath, file.name), 'latin1'))
      .join('\n');
  }

  async stop(): Promise<void> {
    // VS Code may start a process just before it is killed, such as cpuUsage.sh for a terminal.
    const own = (): Process[] => processesMarked(this.address.mark);
    for (let left = own(); left.length > 0; left = own()) await killAll(left);
    rmSync(this.address.home, { recursive: true, force: true });
  }
}
