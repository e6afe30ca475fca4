// `npm run test:e2e`: installs what the tests need, packages the extension and tests that package
// in VS Code. Arguments go to vitest. Logs go to build/e2e, and so do screenshots with PICTURES=1.
import { spawnSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join, relative } from 'node:path';
import { ensureInstalled, root, runNode } from '../../scripts/setup.mjs';
import { getEtcds } from '../programs/etcd/get.mjs';
import { failedFiles, replaceResults, reportTo } from '../support/runner/reports.mjs';
import { v8Flags } from '../support/runner/v8Flags.mjs';
import { vscodeVersions } from './codeServers.mjs';
import { getCodeServers } from './get.mjs';

const out = join(root, 'build', 'e2e');
const vsix = process.env.ETCD_LIST_VSIX ?? join(out, 'etcd-list-explorer.vsix');
const report = process.env.ETCD_LIST_REPORT ?? join(out, 'report.json');

/** Processes from this run that are still alive. They all inherit `mark` in their environment. */
function leftBehind(mark) {
  return readdirSync('/proc').flatMap((pid) => {
    if (!/^\d+$/.test(pid) || Number(pid) === process.pid) return [];
    const read = (name) => readFileSync(`/proc/${pid}/${name}`, 'utf8').split('\0');
    try {
      return read('environ').includes(mark) ? [{ pid, command: read('cmdline').join(' ') }] : [];
    } catch {
      return [];
    }
  });
}

function must(step, code) {
  if (code === 0) return;
  console.error(`${step} failed, so no test ran.`);
  process.exit(1);
}

const vitest = ['node_modules/vitest/vitest.mjs', 'run', '--config', 'test/e2e/vitest.config.mts'];
const runTests = (file, args) => runNode(...v8Flags, ...vitest, ...reportTo(file), ...args);

/**
 * Runs all files, and each that failed once more, since VS Code moves the focus unpredictably.
 * Each gets a new VS Code: in a used window it would meet what other tests have changed.
 */
async function runAllTests() {
  const code = await runTests(report, []);
  const failed = failedFiles(report).map((file) => relative(root, file));
  // Such an error belongs to no file, and may have kept later files from running.
  if (failed.length === 0 || existsSync(join(out, 'unhandled-errors.log'))) return code;
  const second = join(out, 'second-try.json');
  let secondCode = 0;
  for (const file of failed) {
    const fileCode = await runTests(second, [file]);
    replaceResults(report, second);
    if (fileCode === 0) console.log(`Passed at the second try only: ${file}`);
    secondCode ||= fileCode;
  }
  return secondCode;
}

ensureInstalled();
// The logs of the other VS Code stay: they may be those of a stage that has just failed.
for (const name of [...vscodeVersions, 'unhandled-errors.log', 'second-try.json', 'report.json']) {
  rmSync(join(out, name), { recursive: true, force: true });
}
mkdirSync(out, { recursive: true });
const missing = [
  ...getCodeServers(vscodeVersions),
  ...getEtcds().map((version) => `etcd ${version}`),
];
must(
  `REQUIRE_ALL=1: getting ${missing.join(', ')}`,
  process.env.REQUIRE_ALL === '1' ? missing.length : 0,
);
if (!process.env.ETCD_LIST_VSIX) {
  const script = ['run', 'package', '--', '--out', vsix];
  const options = { cwd: root, stdio: 'inherit', shell: process.platform === 'win32' };
  must('Packaging', spawnSync('npm', script, options).status);
}

const id = randomUUID();
process.env.ETCD_LIST_E2E_RUN = id;
const args = process.argv.slice(2);
process.exitCode = await (args.length === 0 ? runAllTests() : runTests(report, args));
console.log(`Logs and screenshots of this run are in ${out}`);
const left = process.platform === 'linux' ? leftBehind(`ETCD_LIST_E2E_RUN=${id}`) : [];
for (const { pid, command } of left) {
  console.error(`process ${pid} was left behind and is ended now: ${command}`);
  process.kill(Number(pid), 'SIGKILL');
  process.exitCode ||= 1;
}
