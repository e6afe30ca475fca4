// `npm run test:mutants`: makes conditions false, one at a time, and names those that no unit
// test notices. test/README.md describes the options.
import { basename, dirname } from 'node:path';
import { parseArgs } from 'node:util';
import { ensureBuilt, root } from '../../scripts/setup.mjs';
import { FLOORS } from '../coverage/floors.mjs';
import { startStopwatch, totalLine } from '../support/runner/stopwatch.mjs';
import { draw } from './conditions.mjs';
import { openProgress } from './progress.mjs';
import { openUnitTests } from './unitTests.mjs';
import { allConditions, isInside, newConditions } from './sources.mjs';

/** So many trials share one process, and are lost by an interruption. */
const BATCH_SIZE = 60;
const AMPLE_TIMEOUT_MS = 160_000;

const { values: options, positionals: filters } = parseArgs({
  allowPositionals: true,
  options: {
    since: { type: 'string' },
    in: { type: 'string', multiple: true },
    count: { type: 'string', default: '40' },
    seed: { type: 'string', default: '1' },
  },
});
if (!/^[1-9]\d*$/.test(options.count)) throw new Error('--count must be a positive number');

function chooseConditions() {
  if (options.since === undefined) {
    const all = allConditions(root, options.in ?? Object.keys(FLOORS));
    console.log(`Drawing ${options.count} of ${all.length} conditions with seed ${options.seed}`);
    return draw(all, Number(options.count), options.seed);
  }
  const added = newConditions(root, options.since);
  const chosen = added.filter(({ file }) => !options.in || isInside(file, options.in));
  console.log(`Trying ${chosen.length} conditions that are new since ${options.since}`);
  return chosen;
}

function* batches(items) {
  for (let at = 0; at < items.length; at += BATCH_SIZE) yield items.slice(at, at + BATCH_SIZE);
}

/** Runs test files with nothing switched off, and notes in which tests each condition is true. */
async function survey(conditions, testFiles) {
  const ids = conditions.map(({ id }) => id);
  const lacksSurvey = (file) => {
    const seen = new Set(progress.get('survey', [file])?.ids);
    return ids.some((id) => !seen.has(id));
  };
  const unknown = testFiles.filter(lacksSurvey);
  console.log(`Running ${unknown.length} test files, to see which conditions each reaches`);
  for (const files of batches(unknown)) {
    const results = await tests.run(files.map((file) => ({ file, testTimeout: AMPLE_TIMEOUT_MS })));
    for (const [index, file] of files.entries()) {
      const { failure, ms, wasTrue } = results[index];
      if (failure === undefined) progress.set('survey', [file], { ids, ms, wasTrue });
      else console.log(`Left out ${file}, which fails with nothing switched off: ${failure}`);
    }
    progress.save();
  }
}

/** A trial for each file in which the condition was true, since no other can notice. Near and quick ones first. */
function trialsOf({ id, file: source }) {
  const trials = tests.files.flatMap((file) => {
    const { ms, wasTrue } = progress.get('survey', [file]) ?? {};
    const places = wasTrue?.[id];
    if (!places) return [];

    const isNamesake = basename(file).split('.')[0] === basename(source).split('.')[0];
    const isNear = basename(dirname(file)) === basename(dirname(source));
    const cost = (ms + 500) / (isNamesake ? 10 : 1) / (isNear ? 4 : 1);
    const only = places.load || places.hook ? undefined : Object.keys(places);
    const testTimeout = 3000 + 2 * ms;
    return { file, source, off: id, tests: only, isAtLoad: places.load, testTimeout, cost };
  });
  return trials.sort((a, b) => a.cost - b.cost);
}

const resultOf = ({ off, source, file }) => progress.get(off, [source, file]);

/** The first test that has noticed the condition, as `FILE: TITLE`. */
function killerOf({ id, file: source }) {
  for (const file of tests.files) {
    const failure = resultOf({ off: id, source, file })?.failure;
    if (failure !== undefined) return `${file}: ${failure}`;
  }
  return undefined;
}

/** Runs trials in one process, and saves their results. */
async function runBatch(trials) {
  const results = await tests.run(trials);

  // A test may have failed only because it needs a skipped one, or more time. Then the whole file decides.
  const failed = trials.filter((trial, at) => results[at].failure !== undefined);
  const controls = await tests.run(failed.map((trial) => ({ ...trial, off: undefined })));
  for (const [at, trial] of failed.entries()) {
    if (controls[at].failure === undefined) continue;
    const whole = { ...trial, tests: undefined, testTimeout: AMPLE_TIMEOUT_MS };
    [results[trials.indexOf(trial)]] = await tests.run([whole]);
  }

  for (const [at, { off, source, file }] of trials.entries()) {
    progress.set(off, [source, file], { failure: results[at].failure });
  }
  progress.save();
}

/** Most conditions die in their first file, so each round gives the rest twice as many files. */
async function tryConditions(conditions) {
  for (let files = 1; ; files *= 2) {
    const alive = conditions.filter((condition) => killerOf(condition) === undefined);
    const untried = (condition) => trialsOf(condition).filter((trial) => !resultOf(trial));
    const trials = alive.flatMap((condition) => untried(condition).slice(0, files));
    if (trials.length === 0) return;

    console.log(`${alive.length} conditions are unnoticed so far. Running ${trials.length} trials`);
    for (const batch of batches(trials.filter(({ isAtLoad }) => !isAtLoad))) await runBatch(batch);

    // A module is loaded once in a process, and would keep the wrong value for later trials.
    for (const trial of trials.filter(({ isAtLoad }) => isAtLoad)) await runBatch([trial]);
  }
}

const stopwatch = startStopwatch();

// Some tests start the built demo or worker.
await ensureBuilt();
const progress = openProgress();
const conditions = chooseConditions();
const tests = await openUnitTests(conditions, filters);
const unnoticed = () => conditions.filter((condition) => killerOf(condition) === undefined);

// Only the survivors of the quick files are worth the time of the slow ones.
const isSlow = (file) => file.endsWith('.slow.test.ts');
for (const files of [tests.files.filter((file) => !isSlow(file)), tests.files.filter(isSlow)]) {
  await survey(unnoticed(), files);
  await tryConditions(conditions);
}
await tests.close();

const survivors = unnoticed();
for (const condition of survivors) {
  const { file, line, text } = condition;
  console.log(`SURVIVED ${file}:${line}  ${text}`);
  console.log(`         true in ${trialsOf(condition).length} of the test files`);
}
console.log(totalLine(stopwatch()));
console.log(`Tests noticed ${conditions.length - survivors.length} of ${conditions.length}`);

// Vitest sets an exit code for the failures that we caused.
process.exit(survivors.length === 0 ? 0 : 1);
