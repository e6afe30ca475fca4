// A Windows machine under Wine, with Windows' own Node.js and npm. The cache keeps an installed one. Each run
// gets a copy with a Wine server of its own, so it finds nothing of an earlier run and can end all its processes.
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import {
  copyFileSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { join, win32 } from 'node:path';
import { cacheDir } from '../programs/etcd/binaries.mjs';
import { condaInstall } from '../support/runner/condaInstall.mjs';
import { makeFolder } from '../support/runner/makeFolder.mjs';
import { npm } from '../support/runner/npm.mjs';

/** Node.js 26 cannot reserve its memory under Wine 8. */
const NODE_RELEASE = '22.22';
const COMPILER = 'x86_64-w64-mingw32-gcc';
/** The folders below `C:` where npm installs commands. */
const GLOBAL_PACKAGES = ['users', 'Zoë Adams', 'npm'];
/** Ends a command that hangs. The longest takes about ten minutes. */
const COMMAND_TIMEOUT_MS = 3_600_000;

const cache = join(cacheDir(), 'wine');
const prngSource = join(import.meta.dirname, 'processPrng.c');

/** Debian has them in the packages wine, wine64, gcc and gcc-mingw-w64-x86-64-win32. */
export const missingPrograms = () =>
  ['wine', 'gcc', COMPILER].filter((program) => spawnSync(program, ['--version']).error);

const hashOf = (...parts) => createHash('sha256').update(parts.join()).digest('hex').slice(0, 12);

/** Copies a folder as hard links, which takes no time. Nothing may write to the files. */
const linkFolder = (from, to) => execFileSync('cp', ['-al', from, to]);

/** Windows programs inherit these variables, so they get none of this machine's others. */
const environmentOf = (prefix) => ({
  PATH: process.env.PATH,
  // Wine links Documents and Desktop to the home folder.
  HOME: prefix,
  // Wine reads and writes file names in this encoding.
  LANG: 'C.UTF-8',
  WINEPREFIX: prefix,
  WINEDEBUG: '-all',
  // Wine would offer to download Mono and Gecko, and write menu entries.
  WINEDLLOVERRIDES: 'mscoree,mshtml,winemenubuilder.exe=',
  WINEPATH: `C:\\Program Files\\nodejs;${win32.join('C:', ...GLOBAL_PACKAGES)}`,
  npm_config_prefix: win32.join('C:', ...GLOBAL_PACKAGES),
  npm_config_offline: 'true',
  npm_config_update_notifier: 'false',
  NO_COLOR: '1',
});

/** Ends the processes of this prefix only, and waits until Wine has saved its registry. */
function shutDown(prefix) {
  for (const flag of ['--kill', '--wait']) {
    spawnSync('wineserver', [flag], { env: environmentOf(prefix), stdio: 'ignore' });
  }
}

function installWindows(prefix) {
  const wine = (...args) =>
    execFileSync('wine', args, { env: environmentOf(prefix), stdio: 'ignore' });
  try {
    wine('wineboot', '--init');
    // Node.js refuses Windows 7, which Wine 8 claims to be.
    wine('winecfg', '-v', 'win10');
  } finally {
    shutDown(prefix);
  }
  const dll = join(prefix, 'drive_c/windows/system32/bcryptprimitives.dll');
  execFileSync(COMPILER, ['-shared', '-o', dll, prngSource, '-lbcrypt']);
  const node = join(prefix, 'drive_c/Program Files/nodejs');
  condaInstall(node, ['--platform=win-64', `nodejs=${NODE_RELEASE}`]);
}

function installedPrefix() {
  const wine = execFileSync('wine', ['--version'], { env: environmentOf(cache) });
  const prefix = join(cache, `node-${NODE_RELEASE}-${hashOf(wine, readFileSync(prngSource))}`);
  makeFolder(prefix, installWindows);
  return prefix;
}

/** Gives a clone the packages that `npm ci` installs on Windows. Linux's npm downloads them, once. */
export function addPackages(clone) {
  const { packages } = JSON.parse(readFileSync(join(clone, 'package-lock.json'), 'utf8'));
  const folder = join(cache, `packages-${hashOf(JSON.stringify(packages))}`);
  makeFolder(folder, (dir) => {
    for (const file of ['package.json', 'package-lock.json']) {
      copyFileSync(join(clone, file), join(dir, file));
    }
    const flags = ['--include=dev', '--ignore-scripts', '--os=win32', '--cpu=x64'];
    npm(['ci', ...flags], { dir, log: join(cache, 'npm.log') });
  });
  linkFolder(join(folder, 'node_modules'), join(clone, 'node_modules'));
}

/** Starts a new machine. It is stopped and deleted when this process exits. */
export function startMachine() {
  const installed = installedPrefix();
  // Hard links need the same file system as the cache.
  const prefix = mkdtempSync(join(cache, 'running-'));
  process.on('exit', () => {
    shutDown(prefix);
    rmSync(prefix, { recursive: true, force: true, maxRetries: 5 });
  });
  for (const entry of readdirSync(installed, { withFileTypes: true })) {
    // The files at the top are the registry, which Wine writes to.
    const copy = entry.isDirectory() ? linkFolder : copyFileSync;
    copy(join(installed, entry.name), join(prefix, entry.name));
  }
  const driveC = join(prefix, 'drive_c');
  const sendmsg = join(prefix, 'sendmsg.so');
  execFileSync('gcc', ['-shared', '-fPIC', '-o', sendmsg, join(import.meta.dirname, 'sendmsg.c')]);
  // The server stays between two commands, and ends by itself a minute after the last one.
  execFileSync('wineserver', ['--persistent=60'], { env: environmentOf(prefix), stdio: 'ignore' });

  /** Runs a line of cmd.exe, which must not contain quotes. Resolves with its exit code and output. */
  async function run(line, cwd, variables = {}) {
    // Windows' Node.js cannot use a pipe or a file that Linux has opened.
    const child = spawn('wine', ['cmd', '/c', `${line} <NUL >C:\\output.txt 2>&1`], {
      cwd,
      env: { ...environmentOf(prefix), LD_PRELOAD: sendmsg, ...variables },
      stdio: 'ignore',
      timeout: COMMAND_TIMEOUT_MS,
    });
    const [code] = await once(child, 'exit');
    return { code, output: readFileSync(join(driveC, 'output.txt'), 'utf8') };
  }

  /**
   * npm's `.cmd` files jump to a missing label to avoid a question after Ctrl+C. Windows then runs the rest
   * of the line, but Wine 8 does not, so this removes the jump. The `title` after it must stay: Node.js 22
   * aborts in a hidden console without one.
   */
  function repairShim(name) {
    const file = join(driveC, ...GLOBAL_PACKAGES, `${name}.cmd`);
    const jump = 'endLocal & goto #_undefined_# 2>NUL || ';
    writeFileSync(file, readFileSync(file, 'utf8').replace(jump, ''));
  }
  return { driveC, run, repairShim };
}
