// The `wine` stage: does with the last commit what a user of Windows does, on Windows' own Node.js under Wine.
// It clones, runs `npm start`, installs the command, and runs `npm test` on the files of `chosen.mjs`.
// Arguments name other test files; `test/` runs all quick tests.
import { execFileSync } from 'node:child_process';
import { copyFileSync, existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { runnerImport } from 'vite';
import { root } from '../../scripts/setup.mjs';
import { findEtcd } from '../programs/etcd/binaries.mjs';
import { startStopwatch, timeLine } from '../support/runner/stopwatch.mjs';
import { chosenFiles } from './chosen.mjs';
import { addPackages, missingPrograms, startMachine } from './machine.mjs';

const ETCD_VERSION = '3.6';
const report = join(root, 'build', 'reports', 'wine.json');
mkdirSync(dirname(report), { recursive: true });

const missing = [...missingPrograms(), ...(findEtcd(ETCD_VERSION) ? [] : [`etcd ${ETCD_VERSION}`])];
if (missing.length > 0) {
  console.log(`Missing, so nothing runs under Wine: ${missing.join(', ')}`);
  writeFileSync(report, JSON.stringify({ testResults: [] }));
  process.exit(process.env.REQUIRE_ALL === '1' ? 1 : 0);
}

// The machine stops on `exit`, which a signal would skip.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => process.exit(1));
const machine = startMachine();

const clone = join(machine.driveC, 'My projects', 'café');
const gitFlags = ['--quiet', '--depth=1', '--config=core.autocrlf=true'];
execFileSync('git', ['clone', ...gitFlags, pathToFileURL(root).href, clone]);
addPackages(clone);

/** Runs a command in the clone and prints its output. Throws if it fails. */
async function run(line, variables) {
  const stopwatch = startStopwatch();
  const { code, output } = await machine.run(line, clone, variables);
  console.log(`${output.trimEnd()}\n${timeLine(line.slice(0, 10), stopwatch())}\n`);
  if (code !== 0) throw new Error(`${line} ended with ${code}`);
  return output;
}

const files = process.argv.length > 2 ? process.argv.slice(2) : chosenFiles;
// Vitest ignores a name that matches no file.
const absent = files.filter((file) => !existsSync(join(clone, file)));
if (absent.length > 0) throw new Error(`The last commit has no ${absent.join(', ')}`);

if (!/: 100 returned/.test(await run('npm start'))) throw new Error('npm start listed no Pods');
await run('npm pack --silent');
await run(`npm install --global ${readdirSync(clone).find((name) => name.endsWith('.tgz'))}`);
machine.repairShim('etcd-list');

// A snapshot of the etcd that the stages share would hold all their keys.
const { module } = await runnerImport(join(root, 'test/support/etcd/etcdServer.ts'), { root });
const etcd = await module.startEtcd(ETCD_VERSION);
try {
  const flags = '--config=test/wine/vitest.config.mts --project=installed --maxWorkers=1';
  // The quick size leaves out a slow file, even if it is named.
  const size = files.some((file) => file.endsWith('.slow.test.ts')) ? '' : 'quick';
  const variables = { TEST_SIZE: size, ETCD_LIST_REPORT: '', WINE_ETCD_URL: etcd.url };
  await run(`npm test -- ${flags} ${files.join(' ')}`, variables);
} finally {
  await etcd.stop();
  const written = join(clone, 'build', 'reports', 'quick.json');
  if (existsSync(written)) copyFileSync(written, report);
}
