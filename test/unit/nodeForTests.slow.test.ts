import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, it } from 'vitest';

const urlOf = (file: string): string =>
  JSON.stringify(pathToFileURL(join(import.meta.dirname, file)).href);

function runAs(version: string, code: string) {
  const pretend = `Object.defineProperty(process.versions, 'node', { value: '${version}' });`;
  const args = ['--input-type=module', '--eval', `${pretend} ${code}`];
  return spawnSync(process.execPath, args, { encoding: 'utf8' });
}

const check = `(await import(${urlOf('../support/runner/nodeForTests.mjs')})).checkNodeForTests();`;

it.each(['18.20.8', '20.18.3', '21.7.3', '22.0.0', '22.11.0'])(
  'the tests refuse Node.js %s, and name the versions that work',
  (version) => {
    const { status, stderr } = runAs(version, check);
    expect(stderr).toContain('20.19 or a later 20, or 22.12 or newer');
    expect(status).toBe(1);
  },
);

it.each(['20.19.0', '20.20.2', '22.12.0', '24.0.0'])('the tests accept Node.js %s', (version) => {
  expect(runAs(version, check)).toMatchObject({ status: 0, stderr: '' });
});
