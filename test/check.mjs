// `npm run check`: runs the stages of stages.mjs, independent ones side by side. A stage prints its output
// when it ends, and a table of times closes the run.
import { spawn } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { once } from 'node:events';
import { closeSync, mkdirSync, openSync, readFileSync, rmSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { ensureInstalled, root } from '../scripts/setup.mjs';
import { BREADTH, BY_NAME, EACH_COMMIT, vsix } from './stages.mjs';
import {
  closingLine,
  failureLines,
  secondTries,
  unexpectedSkips,
} from './support/runner/reports.mjs';
import { startStopwatch, timeLine, totalLine } from './support/runner/stopwatch.mjs';

const USAGE = `npm run check -- [STAGE…] [--all] [--shard=I/N] [--list]

  STAGE…        only these, with what they need; corpus and queries run only if you name them
  --all         also other systems and releases, large inputs, all tests in VS Code, and fresh seeds;
                a test that passes only at its second try fails the run
  --shard=I/N   the Ith of N parts, for N machines
  --list        print the names of the stages, and run none`;

const logs = join(root, 'build', 'logs');
const eachRelease = [...EACH_COMMIT, ...BREADTH];
const stages = [...eachRelease, ...BY_NAME];

/** Starts the etcds that the stages share; resolves with a function that stops them. */
async function startEtcds() {
  // Not a static import: the packages may have been installed only just now.
  const { runnerImport } = await import('vite');
  const { module } = await runnerImport(join(root, 'test/support/etcd/sharedEtcd.ts'), { root });
  return module.setup();
}
let stopEtcds;

/** Runs one stage to its end; resolves with its time, its unexpected skips and whether it passed. */
async function run({ name, command: [program, ...args], env, shortened, report, skips }) {
  console.log(`${name}: started`);
  const log = join(logs, `${name}.log`);
  const output = openSync(log, 'w');
  const stopwatch = startStopwatch();
  const child = spawn(program, args, {
    cwd: root,
    stdio: ['ignore', output, output],
    env: {
      ...process.env,
      ETCD_LIST_VSIX: vsix,
      TEST_SIZE: 'full',
      TEST_RELEASES: 'main',
      ...env,
      ...(!values.all && shortened),
    },
  });
  const [code] = await once(child, 'exit');
  closeSync(output);
  console.log(`\n=== ${name}\n${readFileSync(log, 'utf8').trimEnd()}\n`);
  // Without REQUIRE_ALL, a missing program may skip tests.
  const skipped = report && process.env.REQUIRE_ALL === '1' ? unexpectedSkips(report, skips) : [];
  return { time: stopwatch(), skipped, passed: code === 0 && skipped.length === 0 };
}

/** Starts each stage once its dependencies have passed, at most one per core. */
async function runAll(chosen) {
  const results = new Map();
  const running = new Set();
  const waiting = new Set(chosen);
  const hasEnded = (name) => results.has(name) || !chosen.some((stage) => stage.name === name);
  const isReady = ({ needs, after = [] }) =>
    needs.every((need) => results.get(need)?.passed) && after.every(hasEnded);
  while (waiting.size + running.size > 0) {
    const next = [...waiting].find(isReady);
    if (next && running.size < availableParallelism()) {
      waiting.delete(next);
      if (next.needs.includes('get-etcd')) stopEtcds ??= await startEtcds();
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

function refuse(message) {
  console.error(`${message}\n\n${USAGE}`);
  process.exit(2);
}

function readArguments() {
  const flag = { type: 'boolean' };
  const options = { all: flag, list: flag, shard: { type: 'string', default: '1/1' } };
  try {
    return parseArgs({ options, allowPositionals: true });
  } catch (error) {
    return refuse(error.message.split('. ')[0]);
  }
}

function choose(names, { all, shard }) {
  const known = stages.map(({ name }) => name);
  const unknown = names.filter((name) => !known.includes(name));
  if (unknown.length > 0) {
    refuse(`No such stage: ${unknown.join(', ')}. There are: ${known.join(', ')}`);
  }
  const [part, parts] = /^\d+\/\d+$/.test(shard) ? shard.split('/').map(Number) : [];
  if (!(part >= 1 && part <= parts)) refuse(`--shard=${shard} is no part: write it like 1/3.`);
  // A part gets only the programs that its own stages need.
  const tier = (all ? eachRelease : EACH_COMMIT).filter(({ name }) => !name.startsWith('get-'));
  const asked = names.length > 0 ? names : tier.map(({ name }) => name);
  const wanted = new Set(asked.filter((_, i) => i % parts === part - 1));
  if (wanted.size === 0) refuse(`The part ${shard} has no stage.`);
  for (const { name, needs } of stages.toReversed()) {
    if (wanted.has(name)) for (const need of needs) wanted.add(need);
  }
  return stages.filter(({ name }) => wanted.has(name));
}

function listStages() {
  const tiers = { 'Each commit': EACH_COMMIT, 'Also with --all': BREADTH, 'Only by name': BY_NAME };
  for (const [title, tier] of Object.entries(tiers)) {
    const names = tier.map(({ name }) => name).filter((name) => !name.startsWith('get-'));
    console.log(`${title}: ${names.join(', ')}`);
  }
  process.exit(0);
}

/** Sets the seeds that the caller has not set. Returns a line that says how to repeat the run. */
function chooseSeeds() {
  const settings = ['REFEREE_SEED', 'PROPERTY_SEED'].map((name) => {
    process.env[name] ||= String(randomInt(2 ** 31));
    return `${name}=${process.env[name]}`;
  });
  return `To repeat a stage with these seeds: ${settings.join(' ')} npm run check -- STAGE --all`;
}

const stopwatch = startStopwatch();
const { values, positionals } = readArguments();
if (values.list) listStages();
const chosen = choose(positionals, values);
const seeds = values.all ? chooseSeeds() : undefined;
if (seeds) console.log(seeds);
ensureInstalled();
rmSync(join(root, 'build', 'etcd-logs'), { recursive: true, force: true });
for (const folder of [logs, join(root, 'build', 'reports')]) mkdirSync(folder, { recursive: true });
const reports = chosen.flatMap(({ report }) => report ?? []);
for (const report of reports) rmSync(report, { force: true });

const results = await runAll(chosen).finally(() => stopEtcds?.());
for (const line of failureLines(reports).slice(0, 60)) console.log(line);
for (const [name, { skipped }] of results) {
  for (const test of skipped.slice(0, 10)) {
    console.log(`SKIPPED, which ${name} does not expect: ${test}`);
  }
}
for (const { name, needs, after = [] } of chosen) {
  const result = results.get(name);
  if (result) console.log(timeLine(name, result.time, result.passed ? 'passed' : 'FAILED'));
  else {
    console.log(
      timeLine(name, { seconds: 0 }, `NOT RUN: needs ${[...needs, ...after].join(', ')}`),
    );
  }
}
console.log(totalLine(stopwatch()));
if (seeds) console.log(seeds);
const flaky = secondTries(reports);
for (const file of flaky) console.log(`Passed at the second try only: ${file}`);
if (reports.length > 0) console.log(closingLine(reports));
const failed = chosen.flatMap(({ name }) => (results.get(name)?.passed ? [] : name));
if (failed.length > 0) {
  console.log(`These stages did not pass: ${failed.join(', ')}`);
  process.exitCode = 1;
}
if (values.all && flaky.length > 0) {
  console.log('With --all, every test must pass at its first try.');
  process.exitCode = 1;
}
