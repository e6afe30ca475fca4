/** The command of the hook for pre-commit, in a real repository. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { runCommand } from '#test/processes/inProcess';
import { folderWith } from '../helm/support';

const hooks = readFileSync(join(import.meta.dirname, '../../.pre-commit-hooks.yaml'), 'utf8');
const [hook] = parse(hooks) as [{ entry: string }];
const env = { PATH: process.env['PATH'] ?? '' };

const pod = (app: string): string =>
  `apiVersion: v1\nkind: Pod\nmetadata: {name: cart, labels: {app: ${app}}}\n`;

function repository(files: Record<string, string>): string {
  const root = folderWith({ '.gitignore': 'out/\n*.local.yaml\n', ...files });
  execFileSync('git', ['init', '--quiet', root], { env });
  return root;
}

function runHook(root: string) {
  const [, ...argv] = hook.entry.split(' ').map((word) => (word === '.' ? root : word));
  return runCommand(argv, { env });
}

it('runs for each commit on all files, and shows its output', () => {
  expect(hook).toMatchObject({ pass_filenames: false, always_run: true, verbose: true });
});

it('skips what Git ignores, unless it is added by force', async () => {
  const root = repository({
    'a.yaml': pod('cart'),
    'out/é b/a.yaml': pod('-'),
    'out/c/.etcd-list.yaml': 'wrong: 1',
  });
  expect((await runHook(root)).code).toBe(0);
  expect((await runCommand(['lint', root])).code).toBe(2);
  execFileSync('git', ['-C', root, 'add', '--force', 'out/é b'], { env });
  expect((await runHook(root)).code).toBe(1);
});

it('finds a fault across files that an ignored file would hide', async () => {
  const root = repository({
    'pod.yaml': pod('carts'),
    'pod.local.yaml': pod('cart'),
    'service.yaml':
      'apiVersion: v1\nkind: Service\nmetadata: {name: cart}\nspec: {selector: {app: cart}}',
  });
  expect((await runHook(root)).stdout).toContain('[selects-no-pod]');
});

it('says that it needs a repository', async () => {
  const { code, stderr } = await runHook(folderWith({ '.git': '', 'a.yaml': pod('cart') }));
  expect(code).toBe(2);
  expect(stderr).toContain('--skip-git-ignored needs git and a repository');
});
