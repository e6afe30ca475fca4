import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { tempFolder } from '#test/tempFolder';
import { replaceResults, secondTries, unexpectedSkips } from '../support/runner/reports.mjs';

const folder = tempFolder();

/** Writes a report in which each file has one test with this status. */
function report(name: string, statuses: Record<string, string>): string {
  const testResults = Object.entries(statuses).map(([file, status]) => ({
    name: file,
    status: status === 'failed' ? 'failed' : 'passed',
    assertionResults: [{ status, fullName: 'works' }],
  }));
  writeFileSync(join(folder, name), JSON.stringify({ testResults }));
  return join(folder, name);
}

it('lists the skipped tests that the stage does not expect', () => {
  const file = report('skips', { '/p/a.ts': 'skipped', '/p/b.ts': 'todo', '/p/c.ts': 'passed' });
  expect(unexpectedSkips(file)).toEqual(['/p/a.ts: works', '/p/b.ts: works']);
  expect(unexpectedSkips(file, ['p/a.ts'])).toEqual(['/p/b.ts: works']);
});

it('lists the files that passed only at the second try', () => {
  const first = report('first', { 'a.ts': 'failed', 'b.ts': 'failed', 'c.ts': 'passed' });
  replaceResults(first, report('second', { 'a.ts': 'passed', 'b.ts': 'failed' }));
  expect(secondTries([first])).toEqual(['a.ts']);
});

it('lists a file in which one test passed only at the second try', () => {
  const fileWith = (name: string, failureMessages: string[]) => ({
    name,
    status: 'passed',
    assertionResults: [{ status: 'passed', failureMessages }],
  });
  const testResults = [fileWith('a.ts', ['expected 1 to be 2']), fileWith('b.ts', [])];
  writeFileSync(join(folder, 'retried'), JSON.stringify({ testResults }));
  expect(secondTries([join(folder, 'retried')])).toEqual(['a.ts']);
});
