// Finds Helm, and installs it from conda-forge.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { cacheDir } from '../programs/etcd/binaries.mjs';
import { condaInstall } from '../support/runner/condaInstall.mjs';
import { makeFolder } from '../support/runner/makeFolder.mjs';
import { chosenReleases } from '../support/runner/releases.mjs';

export const newestHelm = '4.2.0';
export const olderHelm = '3.19.0';
export const helmReleases = chosenReleases([newestHelm, olderHelm], newestHelm);

const folder = (release) => join(cacheDir(), 'helm', release);

/** Undefined when it is not installed. */
export function findHelm(release) {
  const program = join(folder(release), 'env', 'bin', 'helm');
  return existsSync(program) ? program : undefined;
}

/** Prints one line. Returns its title if it failed. */
export function installHelm(release) {
  const title = `Helm ${release}`;
  try {
    const specs = [`kubernetes-helm=${release}`];
    makeFolder(folder(release), (dir) => condaInstall(join(dir, 'env'), specs));
    console.log(`${title}: ${findHelm(release)}`);
    return [];
  } catch (error) {
    console.log(`${title}: missing, skipping its tests: ${error.message}`);
    return [title];
  }
}
