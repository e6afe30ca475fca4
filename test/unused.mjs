// Finds unused files, exports and packages. The second pass ignores the tests, so it also finds exports that
// only they use; mark one that must stay with @internal. `npm run generate` installs knip.
import { runNode } from '../scripts/setup.mjs';

const knip = ['generate/node_modules/knip/bin/knip.js', '--no-progress'];
for (const flags of [[], ['--production', '--include=files,exports,types']]) {
  if ((await runNode(...knip, ...flags)) !== 0) process.exitCode = 1;
}
