// Builds the etcd servers and kine for the tests, and reports any that it cannot build.
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { buildGo } from '../oracle/build.mjs';
import {
  cachedBinary,
  etcdVersions,
  findEtcd,
  findKine,
  kine,
  moduleDir,
  pinnedRelease,
  releaseOf,
} from './binaries.mjs';

/** Runs a program. Throws with the last line of its stderr if it fails. */
function run(program, args, options = {}) {
  const result = spawnSync(program, args, {
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'pipe'],
    ...options,
  });
  if (result.error?.code === 'ENOENT') throw new Error(`${program} is not installed`);
  if (result.error) throw result.error;
  if (result.status === 0) return;
  const lines = result.stderr.trim().split('\n');
  throw new Error(`${program} ${args[0]}: ${lines.at(-1) || `exit status ${result.status}`}`);
}

/** Lets `make` fill a scratch folder and moves the result in place in one step. */
function intoCache(version, make) {
  const target = cachedBinary(version);
  mkdirSync(dirname(target), { recursive: true });
  const scratch = mkdtempSync(join(dirname(target), 'making-'));
  try {
    renameSync(make(scratch), target);
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
  return target;
}

const nameOf = (version) => (version === kine ? kine : `etcd ${version}`);

function buildWithGo(version) {
  run('go', ['version']);
  console.log(
    `${nameOf(version)}: building ${pinnedRelease(version)} with Go, minutes the first time`,
  );
  buildGo(moduleDir(version), cachedBinary(version));
  return cachedBinary(version);
}

/** Debian still carries the old server; its package is unpacked, not installed. */
function unpackFromDebian(version) {
  return intoCache(version, (scratch) => {
    const download = () =>
      run('apt-get', ['download', `etcd-server=${version}.*`], { cwd: scratch });
    try {
      download();
    } catch (error) {
      if (process.getuid?.() !== 0) throw error;
      run('apt-get', ['update']);
      download();
    }
    const archive = readdirSync(scratch).find((name) => name.endsWith('.deb'));
    run('dpkg-deb', ['-x', archive, '.'], { cwd: scratch });
    return join(scratch, 'usr', 'bin', 'etcd');
  });
}

/** Builds the missing servers, prints one line for each, and returns the versions still missing. */
export function getEtcds(versions = etcdVersions) {
  return versions.filter((version) => {
    try {
      const make = moduleDir(version) ? buildWithGo : unpackFromDebian;
      const binary = findEtcd(version) ?? make(version);
      console.log(`etcd ${version}: ${binary} (${releaseOf(binary)})`);
      return false;
    } catch (error) {
      console.log(`etcd ${version}: missing, its tests are skipped: ${error.message}`);
      return true;
    }
  });
}

/** Builds kine if it is missing, prints a line, and returns whether it is available. */
export function getKine() {
  try {
    console.log(`kine: ${findKine() ?? buildWithGo(kine)} (${pinnedRelease(kine)})`);
    return true;
  } catch (error) {
    console.log(`kine: missing, its tests are skipped: ${error.message}`);
    return false;
  }
}
