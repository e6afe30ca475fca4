// `node test/referee/mutate.mjs [--count N] [--seed N] [--case N]` checks mutated tokens, selectors
// and stored values, and compares some results with upstream's. `--case` repeats one input of a
// seed.
import { ensureInstalled, root, runNode } from '../../scripts/setup.mjs';
import { getOracle } from '../programs/oracle/binary.mjs';

ensureInstalled();
process.env.REQUIRE_ALL = '1';
getOracle();
process.chdir(root);
// Imported late: esbuild may only just have been installed.
const { bundle } = await import('./bundle.mjs');
const main = await bundle('test/referee/mutations/main.ts', 'mutations');
process.exitCode = await runNode(main, ...process.argv.slice(2));
