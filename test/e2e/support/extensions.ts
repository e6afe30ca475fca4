import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { findCodeServer } from '../codeServers.mjs';
import type { VSCodeVersion } from '../codeServers.mjs';
import { codeServerEnvironment } from './environment';

const root = resolve(import.meta.dirname, '../../..');

/** The packaged extension under test. */
export function vsixFile(): string {
  const file = process.env['ETCD_LIST_VSIX'] ?? join(root, 'build/e2e/etcd-list-explorer.vsix');
  if (!existsSync(file)) throw new Error(`${file} is missing: npm run test:e2e makes it`);
  return file;
}

/** Where the extension is installed once for all tests of this VS Code. */
export const extensionsFolder = (version: VSCodeVersion): string =>
  join(root, 'build/e2e', version, 'extensions');

/** Installs packages into `folder` with VS Code's own command line. */
export function installExtensions(
  version: VSCodeVersion,
  folder: string,
  packages: readonly string[],
): void {
  const program = findCodeServer(version);
  if (!program) throw new Error(`VS Code ${version} is missing: see node test/programs/get.mjs`);
  const home = mkdtempSync(join(tmpdir(), 'etcd-list-install-'));
  try {
    mkdirSync(folder, { recursive: true });
    const dirs = ['--user-data-dir', join(home, 'data'), '--extensions-dir', folder];
    const args = packages.flatMap((file) => ['--install-extension', file]);
    const { status, stdout, stderr } = spawnSync(program.node, [program.entry, ...dirs, ...args], {
      env: codeServerEnvironment(home),
      encoding: 'utf8',
    });
    if (status !== 0) throw new Error(`${packages.join(', ')}: not installed: ${stdout}${stderr}`);
  } finally {
    rmSync(home, { recursive: true, force: true });
  }
}
