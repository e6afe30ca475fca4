// `npm run bench`: builds what is missing, then compares etcd-list with the floor and with its peers.
import { join } from 'node:path';
import { ensureBuilt, ensureInstalled, root } from '../../scripts/setup.mjs';

ensureInstalled();
await ensureBuilt();
// Not a static import: the packages may have been installed only just now.
const { runnerImport } = await import('vite');
const { module } = await runnerImport(join(root, 'test/bench/main.ts'), { root });
try {
  await module.runBench(process.argv.slice(2));
} catch (error) {
  console.error(`bench: ${error.message}`);
  process.exitCode = 1;
}
