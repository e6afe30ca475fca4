// Finds and installs Trino, from conda-forge, and Microsoft's KQL analyzer, from npm.
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { cacheDir } from '../programs/etcd/binaries.mjs';
import { condaInstall } from '../support/runner/condaInstall.mjs';
import { makeFolder } from '../support/runner/makeFolder.mjs';
import { npm } from '../support/runner/npm.mjs';

const TRINO_RELEASE = '434';
/** It has no dependencies, so it needs no lock file. */
const ANALYZER = '@kusto/language-service-next';
const ANALYZER_RELEASE = '12.4.1';

const trinoFolder = () => join(cacheDir(), 'trino', TRINO_RELEASE);
const analyzerFolder = () => join(cacheDir(), 'kql-analyzer', ANALYZER_RELEASE);
const ifExists = (path) => (existsSync(path) ? path : undefined);

/** The conda environment with Trino and its Java, if it is installed. */
export const findTrino = () => ifExists(join(trinoFolder(), 'env'));

/** The folder of the analyzer's package, if it is installed. */
export const findKqlAnalyzer = () => ifExists(join(analyzerFolder(), 'node_modules', ANALYZER));

/** Installs both, or throws: their stage runs only by name, so it must not skip its tests. */
export function installQueryEngines() {
  makeFolder(trinoFolder(), (dir) =>
    condaInstall(join(dir, 'env'), [`trino-server=${TRINO_RELEASE}`, 'openjdk=17']),
  );
  console.log(`Trino ${TRINO_RELEASE}: ${findTrino()}`);
  makeFolder(analyzerFolder(), (dir) => {
    const dependencies = { [ANALYZER]: ANALYZER_RELEASE };
    writeFileSync(join(dir, 'package.json'), JSON.stringify({ dependencies }));
    const log = `${analyzerFolder()}.log`;
    writeFileSync(log, '');
    npm(['install', '--ignore-scripts', '--no-package-lock'], { dir, log });
  });
  console.log(`KQL analyzer ${ANALYZER_RELEASE}: ${findKqlAnalyzer()}`);
}
