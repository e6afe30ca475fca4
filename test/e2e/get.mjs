// Installs the VS Code versions and tools that the end-to-end tests need, and reports any that are
// missing.
import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { makeFolder } from '../support/runner/makeFolder.mjs';
import { npm } from '../support/runner/npm.mjs';
import { findYamlServer } from '../programs/yamlServer/find.mjs';
import { makeYamlServer, yamlServerName } from '../programs/yamlServer/make.mjs';
import {
  codeServerDir,
  findChromium,
  findCodeServer,
  nodePackage,
  onPath,
  releaseOf,
} from './codeServers.mjs';

const hasLibrary = (name) =>
  spawnSync('pkg-config', ['--exists', name], { stdio: 'ignore' }).status === 0;

/** Debian packages needed to compile VS Code's native modules. */
const buildNeeds = [
  ['g++', () => onPath('g++', 'c++')],
  ['make', () => onPath('make')],
  ['python3', () => onPath('python3')],
  ['pkg-config', () => onPath('pkg-config')],
  ['libkrb5-dev', () => hasLibrary('krb5-gssapi')],
  ['libsecret-1-dev', () => hasLibrary('libsecret-1')],
];
const browserNeeds = [['chromium-headless-shell', findChromium]];

const absent = (needs) => needs.filter(([, found]) => !found()).map(([name]) => name);

function apt(...args) {
  const env = { ...process.env, DEBIAN_FRONTEND: 'noninteractive' };
  return spawnSync('apt-get', args, { stdio: 'ignore', env }).status === 0;
}

/** Installs missing packages if it can, and throws with the names of any that are still missing. */
function ensure(needs) {
  const wanted = absent(needs);
  if (wanted.length === 0) return;
  if (process.getuid?.() === 0 && onPath('apt-get')) {
    console.log(`installing ${wanted.join(', ')}`);
    const install = () => apt('install', '-y', '--no-install-recommends', ...wanted);
    if (!install() && apt('update')) install();
  }
  const left = absent(needs);
  if (left.length > 0) throw new Error(`not installed: ${left.join(', ')} (Debian's names)`);
}

const install = ['install', '--save-exact'];

/** Installs a release that would download ripgrep and its file watcher from GitHub, with the registry's builds instead. */
function installAround({ ripgrep, watcher }, spec, where) {
  const vscode = join(where.dir, 'node_modules', 'code-server', 'lib', 'vscode');
  const without = { ...where, env: { ...where.env, npm_config_ignore_scripts: 'true' } };
  npm([...install, spec, `@vscode/ripgrep-universal@${ripgrep}`], without);
  const ofVSCode = ['--omit=dev', '--legacy-peer-deps', `@parcel/watcher@${watcher}`];
  npm([...install, ...ofVSCode], { ...without, dir: vscode });
  const binaries = join(where.dir, 'node_modules', '@vscode', 'ripgrep-universal', 'bin');
  const target = join(vscode, 'node_modules', '@vscode', 'ripgrep', 'bin');
  cpSync(join(binaries, `${process.platform}-${process.arch}`), target, { recursive: true });
  npm(['rebuild'], { ...where, dir: vscode });
  npm(['rebuild'], where);
}

function build(version) {
  if (process.platform !== 'linux') throw new Error('these tests run on Linux only');
  ensure(buildNeeds);
  const { codeServer, node, replaced } = releaseOf(version);
  console.log(`VS Code ${version}: building code-server ${codeServer}, minutes the first time`);
  const target = codeServerDir(version);
  const log = `${target}.log`;
  mkdirSync(dirname(target), { recursive: true });
  writeFileSync(log, '');
  makeFolder(target, (dir) => {
    writeFileSync(join(dir, 'package.json'), '{ "private": true }\n');
    npm([...install, `${nodePackage}@${node}`], { dir, log });
    const ownNode = join(dir, 'node_modules', nodePackage);
    const env = {
      PATH: [join(ownNode, 'bin'), process.env.PATH].join(delimiter),
      npm_config_nodedir: ownNode,
    };
    const where = { dir, log, env };
    // code-server ships an npm-shrinkwrap.json that pins its dependencies.
    if (replaced) installAround(replaced, `code-server@${codeServer}`, where);
    else npm([...install, `code-server@${codeServer}`], where);
  });
  if (!findCodeServer(version)) throw new Error(`${target} is not complete, see ${log}`);
}

function attempt(name, action) {
  const start = performance.now();
  try {
    console.log(`${name}: ${action()}`);
    return true;
  } catch (error) {
    const seconds = Math.round((performance.now() - start) / 1000);
    console.log(`${name}: missing after ${seconds} s, its tests are skipped: ${error.message}`);
    return false;
  }
}

/** Installs missing tools, prints one line for each, and returns the names of any still missing. */
export function getCodeServers(versions) {
  const browser = attempt('Chromium', () => {
    ensure(browserNeeds);
    return findChromium();
  });
  const missing = versions.filter(
    (version) =>
      !attempt(`VS Code ${version}`, () => {
        if (!findCodeServer(version)) build(version);
        return codeServerDir(version);
      }),
  );
  const neighbour = attempt(yamlServerName, () => {
    if (!findYamlServer()) makeYamlServer();
    return findYamlServer().entry;
  });
  return [
    ...(browser ? [] : ['Chromium']),
    ...missing.map((version) => `VS Code ${version}`),
    ...(neighbour ? [] : [yamlServerName]),
  ];
}
