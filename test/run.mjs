// `npm test`: installs and builds what is missing, then runs the tests that need neither Go nor a real
// etcd, except for the slowest files. Arguments go to vitest. `npm run check` runs the rest too.
import { existsSync, mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { ensureBuilt, ensureInstalled, root, runNode } from '../scripts/setup.mjs';
import { closingLine, reportTo } from './support/runner/reports.mjs';
import { startStopwatch, timeLine, totalLine } from './support/runner/stopwatch.mjs';
import { v8Flags } from './support/runner/v8Flags.mjs';

const projects = ['unit', 'mocked', 'page', 'vectors', 'smoke'];
// `minimal` prints only the failures and the summary.
const reporters = ['minimal', './test/support/runner/progressReporter.mjs'];
const report = process.env.ETCD_LIST_REPORT || join(root, 'build', 'reports', 'quick.json');

const runsAll = process.argv.length === 2;

// A file that is named runs even if it is slow.
if (runsAll) process.env.TEST_SIZE ??= 'quick';

const stopwatch = startStopwatch();
const times = [];

async function timed(name, step) {
  const time = startStopwatch();
  await step();
  times.push(timeLine(name, time()));
}

await timed('npm ci', ensureInstalled);
// Otherwise the project `smoke` builds by itself, if one of its files is among those named.
if (runsAll) await timed('build', ensureBuilt);
mkdirSync(join(report, '..'), { recursive: true });
rmSync(report, { force: true });
await timed('tests', async () => {
  process.exitCode = await runNode(
    ...v8Flags,
    'node_modules/vitest/vitest.mjs',
    'run',
    ...projects.map((name) => `--project=${name}`),
    ...reportTo(report, reporters),
    ...process.argv.slice(2),
  );
});
console.log([...times, totalLine(stopwatch())].join('\n'));
// Without a report, vitest failed to start and has printed the reason.
if (existsSync(report)) console.log(closingLine([report]));
