/** No link leads out of the folder of `.etcd-list.yaml`. */
import { execFileSync } from 'node:child_process';
import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { runCommand } from '#test/processes/inProcess';
import { folderWith } from '../../helm/support';

const FILES = {
  'outside/Chart.yaml': '',
  'outside/values.yaml': 'password: hunter2',
  'repo/.git': '',
  'repo/chart/Chart.yaml': '',
  'repo/shared.yaml': 'failOn: warning',
};

it.each([
  ['charts: {link: {}}', '../outside'],
  ['charts: {chart: {values: [link]}}', '../outside/values.yaml'],
  ['charts: {chart: {values: [link/values.yaml]}}', '../outside'],
])('refuses %s with a link to %s', async (text, target) => {
  const repo = join(folderWith({ ...FILES, 'repo/.etcd-list.yaml': text }), 'repo');
  symlinkSync(target, join(repo, 'link'));
  const { code, stderr } = await runCommand(['lint', repo]);
  expect(code).toBe(2);
  expect(stderr).toContain('a link leads out of the folder');
});

it.each([
  ['../outside/values.yaml', 2],
  ['shared.yaml', 0],
])('with a project file that links to %s, exits with %i', async (target, expected) => {
  const repo = join(folderWith(FILES), 'repo');
  symlinkSync(target, join(repo, '.etcd-list.yaml'));
  const { code, stderr } = await runCommand(['lint', repo]);
  expect(code).toBe(expected);
  expect(stderr).not.toContain('password');
});

it('does not wait for a project file that is a pipe', async () => {
  const repo = join(folderWith(FILES), 'repo');
  execFileSync('mkfifo', [join(repo, '.etcd-list.yaml')]);
  expect((await runCommand(['lint', repo])).code).toBe(2);
});
