// Builds one of our Go programs into the cache of the tests.
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, renameSync, rmSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';

export function goMissing() {
  return spawnSync('go', ['version'], { timeout: 30_000 }).error !== undefined;
}

/** All programs use this release, so that they share Go's build cache. Go downloads it if needed. */
const GO_RELEASE = 'go1.27.5';

const env = {
  HOME: homedir(),
  ...process.env,
  CGO_ENABLED: '0',
  GOWORK: 'off',
  GOTOOLCHAIN: GO_RELEASE,
  // The compiler is quicker if it collects garbage less often.
  GOGC: '300',
};

/** Runs Go in a module's folder and returns its output. Throws with the last lines of its stderr. */
export function runGo(source, ...words) {
  const result = spawnSync('go', words, { cwd: source, encoding: 'utf8', env });
  if (result.error) throw result.error;
  if (result.status !== 0) throw new Error(result.stderr.trim().split('\n').slice(-3).join(' '));
  return result.stdout;
}

/**
 * Builds a folder's program, or the package `main` of a module that it requires. The linker sets
 * `variables`, which are named `PACKAGE.NAME`. The binary appears atomically.
 */
export function buildGo(source, target, modules = 'readonly', main = '.', variables = {}) {
  const assignments = Object.entries(variables).map(([name, value]) => `-X ${name}=${value}`);
  const linkerFlags = ['-ldflags=-s -w', ...assignments].join(' ');
  mkdirSync(dirname(target), { recursive: true });
  const scratch = mkdtempSync(join(dirname(target), 'making-'));
  try {
    const binary = join(scratch, 'binary');
    // The linker drops the debug information, so the compiler need not make it.
    const flags = [`-mod=${modules}`, '-trimpath', '-gcflags=all=-dwarf=false', linkerFlags];
    runGo(source, 'build', ...flags, '-o', binary, main);
    renameSync(binary, target);
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}
