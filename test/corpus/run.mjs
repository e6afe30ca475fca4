// `npm run test:corpus`: checks for false positives in other projects' manifests. Lints the YAML files
// of the checkouts in the folder CORPUS as `etcd-list lint` does, and prints a table. It fails when a
// report is neither in `explained.json` nor a confirmed overlap, when an explained report is missing,
// or when the CRD of a kind in the table of kinds has a selector that the table lacks.
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { ensureInstalled, root } from '../../scripts/setup.mjs';
import { findCheckouts } from './checkouts.mjs';

ensureInstalled();
// Imported late, because ensureInstalled() may have to install it first.
const { build } = await import('esbuild');

/** Bundles with esbuild, like the shipped code. */
async function bundle() {
  const outfile = join(root, 'build', 'corpus', 'main.cjs');
  await build({
    entryPoints: [join(import.meta.dirname, 'main.ts')],
    outfile,
    bundle: true,
    platform: 'node',
    target: 'node26',
    format: 'cjs',
    sourcemap: true,
    logLevel: 'warning',
  });
  return outfile;
}

try {
  const checkouts = findCheckouts();
  const { runCorpus } = (await import(pathToFileURL(await bundle()).href)).default;
  if (!runCorpus(checkouts)) process.exitCode = 1;
} catch (error) {
  console.error(error.cause ? error : error.message);
  process.exitCode = 1;
}
