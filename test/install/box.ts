/** Runs Git and npm in a box: a temporary folder outside the project. */
import { execFileSync } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { homedir } from 'node:os';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect } from 'vitest';
import { makeFolder } from '../support/runner/makeFolder.mjs';
import { npm } from '../support/runner/npm.mjs';

const root = join(import.meta.dirname, '..', '..');

/** Runs npm in its own folder with a clean home. Only npm's cache is shared with this machine. */
export function npmInBox(box: string, folder: string, args: string[]): string {
  const dir = resolve(box, folder);
  mkdirSync(dir, { recursive: true });
  // Without a package.json, npm installs into the nearest parent folder that has one.
  const manifest = join(dir, 'package.json');
  if (!existsSync(manifest)) writeFileSync(manifest, '{}');
  const log = join(box, 'npm.log');
  const home = join(box, 'home');
  const cache = process.env['npm_config_cache'] ?? join(homedir(), '.npm');
  rmSync(log, { force: true });
  npm(args, { dir, log, env: { HOME: home, npm_config_cache: cache } });
  return readFileSync(log, 'utf8');
}

/**
 * A clone of the last commit, with Git's Windows default for line ends, and its npm package. They are made
 * once for all stages.
 */
export function packedClone(box: string): { clone: string; tarball: string } {
  const commit = execFileSync('git', ['rev-parse', 'HEAD'], { cwd: root, encoding: 'utf8' });
  const clone = join(root, 'build', 'clones', commit.trim());
  makeFolder(clone, (dir) => {
    const flags = ['--quiet', '--depth=1', '--config=core.autocrlf=true'];
    execFileSync('git', ['clone', ...flags, pathToFileURL(root).href, dir]);
    // `prepare` finds the packages there, as after the first command in a clone.
    symlinkSync(join(root, 'node_modules'), join(dir, 'node_modules'));
    npmInBox(box, dir, ['pack']);
  });
  const packed = readdirSync(clone).filter((name) => name.endsWith('.tgz'));
  expect(packed).toHaveLength(1);
  return { clone, tarball: join(clone, packed[0]!) };
}
