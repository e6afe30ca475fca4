// `npm run test:rest`: everything that `npm test` leaves out. Independent stages run side by side. A stage
// prints its output when it ends, and a table of times closes the run. Arguments name the stages to run (with
// what they need); without any, all run.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, mkdirSync, openSync, readFileSync, rmSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { ensureInstalled, root } from '../setup.mjs';
import { closingLine, failureLines, reportTo } from './support/reports.mjs';
import { startStopwatch, timeLine, totalLine } from './support/stopwatch.mjs';
import { v8Flags } from './support/v8Flags.mjs';

const logs = join(root, 'build', 'logs');
const reports = join(root, 'build', 'reports');
const vsix = join(root, 'build', 'etcd-list-explorer.vsix');
const reportOf = (name) => join(reports, `${name}.json`);

const vitest = ['node_modules/vitest/vitest.mjs', 'run'];
/** A stage whose tests count in the closing line. */
const tests = (name, needs, ...args) => ({
  name,
  needs,
  args: [...args, ...reportTo(reportOf(name))],
  report: reportOf(name),
});
const projects = (name, needs, ...names) =>
  tests(name, needs, ...vitest, '--maxWorkers=1', ...names.map((one) => `--project=${one}`));

/** In start order: the stages that others need, then the longest. */
const stages = [
  { name: 'package', needs: [], command: 'npm', args: ['run', 'package', '--', '--out', vsix] },
  { name: 'programs', needs: [], args: ['test/programs/getAll.mjs'] },
  { name: 'types', needs: [], args: ['node_modules/typescript/bin/tsc', '-b'] },
  {
    name: 'e2e',
    needs: ['package', 'programs'],
    args: ['test/e2e/run.mjs'],
    report: reportOf('e2e'),
  },
  projects('processes', ['package', 'programs'], 'store', 'fault', 'cli', 'lsp'),
  { name: 'lint', needs: [], args: ['node_modules/oxlint/bin/oxlint', '--type-aware'] },
  { name: 'wine', needs: ['programs'], args: ['test/wine/run.mjs'], report: reportOf('wine') },
  projects('large', [], 'large', 'large-mocked'),
  projects('referee', ['programs'], 'referee'),
  projects('drill', ['programs'], 'drill'),
  projects('cluster', ['package', 'programs'], 'cluster'),
  projects('cluster-newest', ['package', 'programs'], 'cluster-newest'),
  tests('panel', ['package'], ...vitest, '--config', 'test/webview/vitest.config.mts'),
  projects('duckdb', ['programs'], 'duckdb'),
  projects('install', [], 'install'),
  projects('windows', ['programs'], 'windows'),
  projects('compat', ['package'], 'compat'),
  projects('linux', ['package'], 'linux'),
  { name: 'corpus', needs: [], args: ['test/corpus/run.mjs'] },
  { name: 'generated', needs: [], args: ['generate/run.mjs', '--check'] },
  { name: 'unused', needs: ['generated'], args: ['test/unused.mjs'] },
  {
    name: 'format',
    needs: [],
    args: ['node_modules/prettier/bin/prettier.cjs', '--check', '--cache', '.'],
  },
];

/** Starts the etcds that the stages share; resolves with a function that stops them. */
async function startEtcds() {
  // Not a static import: the packages may have been installed only just now.
  const { runnerImport } = await import('vite');
  const { module } = await runnerImport(join(root, 'test/support/sharedEtcd.ts'), { root });
  return module.setup();
}
let stopEtcds;

/** Runs one stage to its end; resolves with its time and whether it passed. */
async function run({ name, command, args }) {
  console.log(`${name}: started`);
  const log = join(logs, `${name}.log`);
  const output = openSync(log, 'w');
  const stopwatch = startStopwatch();
  const child = spawn(command ?? process.execPath, command ? args : [...v8Flags, ...args], {
    cwd: root,
    stdio: ['ignore', output, output],
    env: {
      ...process.env,
      ETCD_LIST_VSIX: vsix,
      ETCD_LIST_E2E_REPORT: reportOf('e2e'),
      TEST_SIZE: 'full',
    },
  });
  const [code] = await once(child, 'exit');
  closeSync(output);
  console.log(`\n=== ${name}\n${readFileSync(log, 'utf8').trimEnd()}\n`);
  return { time: stopwatch(), passed: code === 0 };
}

/** Starts each stage once its dependencies have passed, at most one per core. */
async function runAll(chosen) {
  const results = new Map();
  const running = new Set();
  const waiting = new Set(chosen);
  const isReady = ({ needs }) => needs.every((need) => results.get(need)?.passed);
  while (waiting.size + running.size > 0) {
    const next = [...waiting].find(isReady);
    if (next && running.size < availableParallelism()) {
      waiting.delete(next);
      if (next.needs.includes('programs')) stopEtcds ??= await startEtcds();
      const end = run(next).then((result) => {
        results.set(next.name, result);
        running.delete(end);
      });
      running.add(end);
    } else if (running.size > 0) await Promise.race(running);
    else break;
  }
  return results;
}

function choose(names) {
  const unknown = names.filter((name) => !stages.some((stage) => stage.name === name));
  if (unknown.length > 0) {
    console.error(
      `No such stage: ${unknown.join(', ')}. There are: ${stages.map(({ name }) => name).join(', ')}`,
    );
    process.exit(2);
  }
  const wanted = new Set(names.length > 0 ? names : stages.map(({ name }) => name));
  for (const { name, needs } of stages.toReversed())
    if (wanted.has(name)) for (const need of needs) wanted.add(need);
  return stages.filter(({ name }) => wanted.has(name));
}

const stopwatch = startStopwatch();
const chosen = choose(process.argv.slice(2));
ensureInstalled();
rmSync(join(root, 'build', 'etcd-logs'), { recursive: true, force: true });
for (const folder of [logs, reports]) mkdirSync(folder, { recursive: true });
for (const { report } of chosen) if (report) rmSync(report, { force: true });

const results = await runAll(chosen).finally(() => stopEtcds?.());
const counted = chosen.flatMap(({ report }) => (report ? [report] : []));
for (const line of failureLines(counted).slice(0, 60)) console.log(line);
for (const { name, needs } of chosen) {
  const result = results.get(name);
  if (result) console.log(timeLine(name, result.time, result.passed ? 'passed' : 'FAILED'));
  else console.log(timeLine(name, { seconds: 0 }, `NOT RUN: needs ${needs.join(' and ')}`));
}
console.log(totalLine(stopwatch()));
if (counted.length > 0) console.log(closingLine(counted));
if (chosen.some(({ name }) => !results.get(name)?.passed)) process.exitCode = 1;
