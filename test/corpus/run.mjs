// `npm run test:corpus`: checks for false positives in third-party manifests. Downloads the modules
// in `go.mod` into Go's module cache, lints their YAML files as `etcd-list lint` does, and prints a
// table. It fails when a report is neither in `explained.json` nor a confirmed overlap, when an
// explained report is missing, or when the CRD of a kind in the table of kinds has a selector that
// the table lacks. A module that cannot be downloaded is skipped; with REQUIRE_ALL=1 that is an error.
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { ensureInstalled, root } from '../../scripts/setup.mjs';
import { getModules } from './modules.mjs';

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
    target: 'node20',
    format: 'cjs',
    sourcemap: true,
    logLevel: 'warning',
  });
  return outfile;
}

const modules = getModules();
const missing = modules.filter(({ folder }) => folder === undefined);
for (const { path, version, why } of missing) console.log(`${path} ${version}: skipped: ${why}`);
if (missing.length > 0 && process.env.REQUIRE_ALL === '1') {
  console.error(
    `REQUIRE_ALL=1, and these modules are missing: ${missing.map(({ path }) => path).join(', ')}`,
  );
  process.exit(1);
}
if (missing.length === modules.length) console.log('No module is there, so nothing was looked at.');
else {
  const { runCorpus } = (await import(pathToFileURL(await bundle()).href)).default;
  if (!runCorpus(modules)) process.exitCode = 1;
}
