// `npm run test:coverage`: counts the branches that the quick tests take in the folders of floors.mjs, and
// fails if one is below its floor. Arguments go to vitest, and turn the floors off.
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { root, runNode } from '../../scripts/setup.mjs';
import { v8Flags } from '../support/runner/v8Flags.mjs';
import { FLOORS, folderCoverage, PROJECTS } from './floors.mjs';

const args = process.argv.slice(2);
const reports = join(root, 'build', 'coverage');
const summary = join(reports, 'coverage-summary.json');

process.env.TEST_SIZE = 'quick';
// Another seed takes other branches.
delete process.env.PROPERTY_SEED;

rmSync(summary, { force: true });
process.exitCode = await runNode(
  ...v8Flags,
  'node_modules/vitest/vitest.mjs',
  'run',
  ...PROJECTS.map((name) => `--project=${name}`),
  '--coverage.enabled',
  '--coverage.reportOnFailure',
  `--coverage.reportsDirectory=${reports}`,
  ...['html', 'json', 'json-summary'].map((name) => `--coverage.reporter=${name}`),
  ...Object.keys(FLOORS).map((folder) => `--coverage.include=${folder}/**/*.ts`),
  '--coverage.exclude=**/generated/**',
  ...args,
);
// Without a summary, vitest failed to start and has printed the reason.
if (!existsSync(summary)) process.exit(1);

const rows = folderCoverage(JSON.parse(readFileSync(summary, 'utf8')), FLOORS);
for (const { folder, covered, total, percent, floor } of rows) {
  const taken = `${percent.toFixed(1).padStart(5)} % (${covered} of ${total} branches)`;
  console.log(`${folder.padEnd(32)}${taken.padEnd(34)}floor ${floor} %`);
}
console.log(`The branches that no test takes are marked in ${join(reports, 'index.html')}`);
const tooLow = rows.filter(({ isTooLow }) => isTooLow).map(({ folder }) => folder);
if (args.length === 0 && tooLow.length > 0) {
  console.log(`Below the floor: ${tooLow.join(', ')}. Add quick tests for the marked branches.`);
  process.exitCode = 1;
}
