// The VS Code versions that the tests use, and where to find them and the browser. `get.mjs`
// installs them.
import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { cacheDir } from '../programs/etcd/binaries.mjs';
import { chosenReleases } from '../support/runner/releases.mjs';

/**
 * code-server is a VS Code that a browser can drive. Each release needs a specific Node.js, which
 * is installed next to it, so the tests' own Node.js does not matter. `replaced` has the versions
 * of packages that a release would otherwise download from outside the package registry.
 */
const releases = {
  1.151: { codeServer: '4.151.0', node: '24.24.1' },
  // The oldest that package.json supports.
  1.105: {
    codeServer: '4.105.1',
    node: '22.19.0',
    replaced: { ripgrep: '1.18.0', watcher: '2.5.1' },
  },
};

export const newestVSCode = '1.151';
export const oldestVSCode = '1.105';
/** The versions of this run. */
export const vscodeVersions = chosenReleases([newestVSCode, oldestVSCode], newestVSCode);

export function releaseOf(version) {
  return releases[version];
}

export const nodePackage = `node-${process.platform === 'win32' ? 'win' : process.platform}-${process.arch}`;

/** The folder that `get.mjs` fills for this version. */
export function codeServerDir(version) {
  const { codeServer, node } = releaseOf(version);
  return join(cacheDir(), 'code-server', `${codeServer}-node${node}`);
}

/** The paths that start this VS Code, or undefined if it is not built. */
export function findCodeServer(version) {
  const modules = join(codeServerDir(version), 'node_modules');
  const found = {
    node: join(modules, nodePackage, 'bin', 'node'),
    entry: join(modules, 'code-server', 'out', 'node', 'entry.js'),
  };
  return existsSync(found.node) && existsSync(found.entry) ? found : undefined;
}

export function onPath(...names) {
  const dirs = (process.env.PATH ?? '').split(delimiter);
  return names
    .flatMap((name) => dirs.map((dir) => join(dir, name)))
    .find((file) => existsSync(file));
}

/**
 * The browser in `CHROMIUM_BIN`, or one on PATH. The headless shell comes first, because tests take
 * half the CPU time in it.
 */
export function findChromium() {
  const named = process.env.CHROMIUM_BIN;
  if (named) return existsSync(named) ? named : undefined;
  return onPath(
    'chromium-headless-shell',
    'chromium',
    'chromium-browser',
    'google-chrome',
    'google-chrome-stable',
  );
}
