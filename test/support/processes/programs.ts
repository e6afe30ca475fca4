/** The programs in `dist/`. The global setup `build.mjs` builds them before the tests. */
import { join } from 'node:path';

export const dist = join(import.meta.dirname, '../../../dist');

/** The Node.js that runs them. */
export const node = process.env['TEST_NODE'] ?? process.execPath;

export const programs = {
  cli: join(dist, 'cli', 'main.js'),
  demo: join(dist, 'demo', 'main.js'),
  languageServer: join(dist, 'server', 'main.js'),
  /** The thread of the language server that reads documents. */
  worker: join(dist, 'server', 'worker.js'),
};
