// Finds the releases of Node.js that the supported VS Codes bring, and installs them from conda-forge.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { cacheDir } from '../programs/etcd/binaries.mjs';
import { condaInstall } from '../support/runner/condaInstall.mjs';
import { makeFolder } from '../support/runner/makeFolder.mjs';

export const nodeReleases = ['22.19', '24'];

const folderOf = (release) => join(cacheDir(), 'node', release);
const programOf = (release) => join(folderOf(release), 'env', 'bin', 'node');

/** Where `installNodes()` puts the oldest release. */
export const oldestNode = programOf(nodeReleases[0]);

/** The path of the program, or undefined when it is not installed. */
export function findNode(release) {
  return existsSync(programOf(release)) ? programOf(release) : undefined;
}

/** Installs the release unless it is there. Returns the path of the program. */
function installNode(release) {
  makeFolder(folderOf(release), (dir) => condaInstall(join(dir, 'env'), [`nodejs=${release}`]));
  return findNode(release);
}

/** Installs what is needed and prints one line for each release. Returns the titles of those that failed. */
export function installNodes() {
  const missing = [];
  for (const release of nodeReleases) {
    const title = `Node.js ${release}`;
    try {
      console.log(`${title}: ${installNode(release)}`);
    } catch (error) {
      console.log(`${title}: missing, skipping its tests: ${error.message}`);
      missing.push(title);
    }
  }
  return missing;
}
