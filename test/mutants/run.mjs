// `npm run test:mutants`: makes random `if` conditions false, one at a time, and counts how many
// of them `npm test` notices. test/README.md describes the options.
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { parseArgs } from 'node:util';
import { ensureBuilt, root } from '../../scripts/setup.mjs';
import { startStopwatch, totalLine } from '../support/runner/stopwatch.mjs';
import { allConditions, draw, hash } from './conditions.mjs';
import { openQuickTests } from './quickTests.mjs';

const { values: options, positionals: filters } = parseArgs({
  allowPositionals: true,
  options: {
    count: { type: 'string', default: '40' },
    seed: { type: 'string', default: '1' },
    except: { type: 'string', multiple: true, default: [] },
    survivors: { type: 'boolean', default: false },
    reuse: { type: 'boolean', default: false },
  },
});
if (!/^[1-9]\d*$/.test(options.count)) throw new Error('--count must be a positive number');

const folder = join(root, 'build', 'mutants');
const pathOf = (name) => join(folder, `${name}.json`);
const load = (name) => JSON.parse(readFileSync(pathOf(name), 'utf8'));
const save = (name, value) => writeFileSync(pathOf(name), JSON.stringify(value));

function chooseConditions() {
  const all = allConditions();
  if (options.survivors) {
    const survivors = load(`seed-${options.seed}`).filter(({ failure }) => failure === undefined);
    return all.filter(({ id }) => survivors.some((each) => each.id === id));
  }
  const earlier = new Set(options.except.flatMap((seed) => load(`seed-${seed}`).map((c) => c.id)));
  const left = all.filter(({ id }) => !earlier.has(id));
  console.log(`Drawing ${options.count} of ${left.length} conditions with seed ${options.seed}`);
  return draw(left, Number(options.count), options.seed);
}

/** For each test file that passes: its time, and the conditions that were true in it. */
async function surveyTests(tests) {
  const earlier = options.reuse && existsSync(pathOf('survey')) ? load('survey') : {};
  const version = (file) => hash(readFileSync(join(root, file)));
  const known = tests.files.filter((file) => earlier[file]?.version === version(file));
  const survey = Object.fromEntries(known.map((file) => [file, earlier[file]]));
  const unknown = tests.files.filter((file) => !known.includes(file));
  console.log(`Running ${unknown.length} test files, to see which conditions each reaches`);
  await tests.survey(unknown, (file, { passed, ...result }) => {
    if (passed) survey[file] = { ...result, version: version(file) };
    else console.log(`Left out ${file}: it fails with nothing switched off`);
    save('survey', { ...earlier, ...survey });
  });
  return survey;
}

/** The files in which the condition was true, since no other can notice. Near and quick ones first. */
function relatedFiles({ id, file: source }, survey) {
  const cost = (file) => {
    const isNamesake = basename(file, '.test.ts') === basename(source, '.ts');
    const isNear = basename(dirname(file)) === basename(dirname(source));
    return (survey[file].ms + 500) / (isNamesake ? 10 : 1) / (isNear ? 4 : 1);
  };
  return Object.keys(survey)
    .filter((file) => survey[file].wasTrue.includes(id))
    .sort((a, b) => cost(a) - cost(b));
}

const stopwatch = startStopwatch();
await ensureBuilt();
mkdirSync(folder, { recursive: true });
const conditions = chooseConditions();
const tests = await openQuickTests(filters);
const survey = await surveyTests(tests);
const timeLimitMs = (file) => 30_000 + 5 * survey[file].ms;
const results = [];
for (const condition of conditions) {
  const { id, file, line, text } = condition;
  const files = relatedFiles(condition, survey);
  const failure = files.length > 0 ? await tests.firstFailure(files, id, timeLimitMs) : undefined;
  results.push({ id, file, line, text, failure });
  console.log(`${failure === undefined ? 'SURVIVED' : 'killed  '} ${file}:${line}  if (${text})`);
  console.log(`         ${failure ?? `true in ${files.length} of the test files`}`);
}
await tests.close();
if (!options.survivors) save(`seed-${options.seed}`, results);
const killed = results.filter(({ failure }) => failure !== undefined).length;
console.log(`${totalLine(stopwatch())}\nScore: ${killed} of ${results.length} killed`);
// Vitest sets an exit code for the failures that we caused.
process.exit(0);
