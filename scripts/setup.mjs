// What every entry point needs first: the right Node.js, and the packages of the lock file.
// It must itself run on any Node.js, to say that another one is needed.
import { spawn, spawnSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { constants } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';

export const root = dirname(dirname(fileURLToPath(import.meta.url)));

function checkNode() {
  // We require 26, but refuse only what cannot work: the tests under Wine run on 22.
  if (Number.parseInt(process.versions.node) >= 22) return;
  console.error(`etcd LIST Explorer needs Node.js 26 or newer; this is ${process.version}.`);
  process.exit(1);
}

function packagesOf(file) {
  try {
    return JSON.parse(readFileSync(join(root, file), 'utf8')).packages;
  } catch (error) {
    if (error.code === 'ENOENT') return undefined;
    throw error;
  }
}

/** Whether node_modules holds the versions of package-lock.json, by npm's own record of it. */
function isInstalled(folder) {
  const installed = packagesOf(join(folder, 'node_modules/.package-lock.json'));
  if (!installed) return false;
  return Object.entries(packagesOf(join(folder, 'package-lock.json'))).every(
    ([path, { version, optional, devOptional }]) =>
      path === '' || optional || devOptional || installed[path]?.version === version,
  );
}

/** Installs the packages of a folder of the project, or leaves the process with a sentence. */
export function ensureInstalled(folder = '.') {
  checkNode();
  if (isInstalled(folder)) return;
  console.log(`Installing the packages of ${join(folder, 'package-lock.json')} (npm ci)`);
  const cli = process.env.npm_execpath;
  // Without `--ignore-scripts` npm would run `prepare`, which runs this file.
  // A global install from a Git URL, as pre-commit makes, passes its `--global` on to scripts.
  const args = ['ci', '--include=dev', '--ignore-scripts', '--global=false'];
  const own = cli?.endsWith('npm-cli.js');
  const options = { cwd: join(root, folder), stdio: 'inherit' };
  const { status } = own
    ? spawnSync(process.execPath, [cli, ...args], options)
    : spawnSync('npm', args, { ...options, shell: process.platform === 'win32' });
  if (status === 0) return;
  console.error('npm ci failed; its message stands above.');
  process.exit(1);
}

/** A build writes this file last. It has the build's start time, its mode and esbuild's metafile outputs. */
export const buildRecord = join(root, 'build', 'bundles.json');

const buildInputs = [
  'scripts/esbuild.mjs',
  'generate/notices.mjs',
  'package.json',
  'tsconfig.base.json',
  'node_modules/.package-lock.json',
];

/** NaN for a missing file, so that every comparison fails. */
const changedAt = (file) =>
  statSync(resolve(root, file), { throwIfNoEntry: false })?.mtimeMs ?? NaN;

/** The record of the last build, unless a source or a bundle has changed since. */
function currentBuild() {
  if (!existsSync(buildRecord)) return undefined;
  const build = JSON.parse(readFileSync(buildRecord, 'utf8'));
  const sources = ['client', 'server', 'webview'].flatMap((folder) => [
    folder,
    ...readdirSync(join(root, folder), { recursive: true }).map((file) => join(folder, file)),
  ]);
  const endedAt = changedAt(buildRecord);
  const isCurrent =
    [...buildInputs, ...sources].every((file) => changedAt(file) < build.startedAt) &&
    Object.keys(build.outputs).every((file) => changedAt(file) <= endedAt);
  return isCurrent ? build : undefined;
}

async function buildForProduction() {
  console.log('Building (node scripts/esbuild.mjs --production)');
  const code = await runNode('scripts/esbuild.mjs', '--production', '--quiet');
  if (code !== 0) process.exit(code);
}

/** Builds `dist/` unless it is up to date. Leaves the process when the build fails. */
export async function ensureBuilt() {
  if (!currentBuild()) await buildForProduction();
}

/** Runs a Node.js program in the foreground; resolves with its exit code. */
export const runNode = (...args) => runWith('inherit', args);

/** The same, with only what it prints on standard error. */
export const runNodeWithoutOutput = (...args) => runWith('ignore', args);

/** As `runNode`, but in the current folder, for a command line with the user's paths. */
export const runNodeHere = (...args) => runWith('inherit', args, process.cwd());

function runWith(output, args, cwd = root) {
  const stdio = ['inherit', output, 'inherit'];
  const child = spawn(process.execPath, args, { cwd, stdio });
  // A terminal sends Ctrl-C to the child as well: passed on, it would arrive twice.
  const terminal = [process.stdin, process.stdout, process.stderr].some((stream) => stream.isTTY);
  process.on('SIGINT', () => terminal || child.kill('SIGINT'));
  process.on('SIGTERM', () => child.kill('SIGTERM'));
  return new Promise((done, reject) => {
    child.on('error', reject);
    child.on('exit', (code, signal) => done(code ?? 128 + constants.signals[signal]));
  });
}

if (fileURLToPath(import.meta.url) === realpathSync(process.argv[1])) {
  ensureInstalled();
  if (process.argv.includes('--build') && !currentBuild()?.production) await buildForProduction();
}
