// Summarizes vitest's JSON reports at the end of a run.
import { existsSync, readFileSync, writeFileSync } from 'node:fs';

const outcomes = { passed: 'passed', skipped: 'skipped', todo: 'skipped' };

/** Arguments that make vitest print with these reporters, and write a report as well. */
export const reportTo = (file, reporters = ['default']) => [
  ...reporters.map((name) => `--reporter=${name}`),
  '--reporter=json',
  `--outputFile.json=${file}`,
];

/** The result of each test file. There are none if vitest died before it wrote the report. */
const resultsOf = (report) =>
  existsSync(report) ? JSON.parse(readFileSync(report, 'utf8')).testResults : [];

const hasPassed = ({ status, assertionResults }) =>
  status === 'passed' && assertionResults.every((test) => test.status in outcomes);

/** The paths of the test files that failed or did not end. */
export const failedFiles = (report) =>
  resultsOf(report).flatMap((result) => (hasPassed(result) ? [] : [result.name]));

/** Puts the results of a later run in the place of those of the same test files. */
export function replaceResults(report, laterReport) {
  const later = new Map(
    resultsOf(laterReport).map((result) => [result.name, { ...result, isSecondTry: true }]),
  );
  const testResults = resultsOf(report).map((result) => later.get(result.name) ?? result);
  writeFileSync(report, JSON.stringify({ testResults }));
}

/** A test that vitest itself ran again keeps the errors of its first try. */
const ranAgain = ({ isSecondTry, assertionResults }) =>
  isSecondTry || assertionResults.some(({ failureMessages }) => failureMessages?.length > 0);

/** The paths of the test files that passed only when they ran again. */
export const secondTries = (reports) =>
  reports
    .flatMap(resultsOf)
    .flatMap((result) => (ranAgain(result) && hasPassed(result) ? result.name : []));

/** The skipped tests, except for those in the files whose paths end as one of `expectedIn`. */
export const unexpectedSkips = (report, expectedIn = []) =>
  resultsOf(report)
    .filter(({ name }) => !expectedIn.some((file) => name.endsWith(file)))
    .flatMap(({ name, assertionResults }) =>
      assertionResults
        .filter(({ status }) => outcomes[status] === 'skipped')
        .map(({ fullName }) => `${name}: ${fullName}`),
    );

/** A file that failed to load, or whose set-up failed, has no failed test of its own. */
const brokenFiles = ({ testResults }) =>
  testResults.filter(
    ({ status, assertionResults }) =>
      status === 'failed' && !assertionResults.some((test) => test.status === 'failed'),
  ).length;

/** The failed tests with the start of their errors, for a reader who sees only the end of the output. */
export function failureLines(files) {
  const results = files.flatMap(resultsOf);
  const start = (text) =>
    text
      .split('\n')
      .slice(0, 6)
      .map((line) => `    ${line.slice(0, 200)}`);
  return results.flatMap(({ name, message, assertionResults }) => [
    ...(message ? [`FAILED ${name}`, ...start(message)] : []),
    ...assertionResults
      .filter(({ status }) => status === 'failed')
      .flatMap(({ fullName, failureMessages }) => [
        `FAILED ${name}: ${fullName}`,
        ...failureMessages.flatMap(start),
      ]),
  ]);
}

/** `12 passed, 0 failed` over all these reports; one that is missing counts as a failure. */
export function closingLine(files) {
  const counts = { passed: 0, failed: 0, skipped: 0 };
  for (const file of files) {
    if (!existsSync(file)) {
      counts.failed++;
      continue;
    }
    const report = JSON.parse(readFileSync(file, 'utf8'));
    const tests = report.testResults.flatMap(({ assertionResults }) => assertionResults);
    // A test is left `pending` when its process dies.
    for (const { status } of tests) counts[outcomes[status] ?? 'failed']++;
    counts.failed += brokenFiles(report);
  }
  const line = `${counts.passed} passed, ${counts.failed} failed`;
  return counts.skipped > 0 ? `${line}, ${counts.skipped} skipped` : line;
}
