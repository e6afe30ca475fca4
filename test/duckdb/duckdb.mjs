// Finds DuckDB's command line, and installs it from conda-forge.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { cacheDir } from '../programs/etcd/binaries.mjs';
import { condaInstall } from '../support/runner/condaInstall.mjs';
import { makeFolder } from '../support/runner/makeFolder.mjs';

const release = '1.5.1';
const folder = () => join(cacheDir(), 'duckdb', release);

/** Undefined when it is not installed. */
export function findDuckdb() {
  const program = join(folder(), 'env', 'bin', 'duckdb');
  return existsSync(program) ? program : undefined;
}

/** Prints one line. Returns its title if it failed. */
export function installDuckdb() {
  const title = `DuckDB ${release}`;
  try {
    makeFolder(folder(), (dir) => condaInstall(join(dir, 'env'), [`duckdb-cli=${release}`]));
    console.log(`${title}: ${findDuckdb()}`);
    return [];
  } catch (error) {
    console.log(`${title}: missing, skipping its tests: ${error.message}`);
    return [title];
  }
}
