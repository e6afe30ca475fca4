import { execFileSync, execSync, spawnSync } from 'node:child_process';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { beforeAll, describe, expect, it } from 'vitest';
import { requireOrSkip } from '#test/requireOrSkip';
import { tempFolder } from '#test/tempFolder';
import { isFull } from '#test/testSize';
import { findKubernetes } from '../cluster/programs.mjs';
import { npmInBox, packedClone } from './box';

/** Tests every way to install the command line, from a clean clone into folders outside it. */
const root = join(import.meta.dirname, '..', '..');
const box = tempFolder();
const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as {
  version: string;
};
let clone = '';
let tarball = '';

const npmIn = (folder: string, ...args: string[]): string => npmInBox(box, folder, args);

const runs = (program: string, ...args: string[]): string =>
  execFileSync(program, args, { encoding: 'utf8', cwd: box, stdio: 'pipe' });

beforeAll(() => {
  ({ clone, tarball } = packedClone(box));
});

it('npm pack makes a small package with only the command line', () => {
  // Ordinary growth stays far below this. Source maps or a bundled node_modules would exceed it.
  expect(statSync(tarball).size).toBeLessThan(4_000_000);
  const files = runs('tar', '-tzf', tarball).trim().split('\n');
  expect(files).toContain('package/dist/cli/main.js');
  expect(files).toContain('package/dist/server/main.js');
  for (const notice of ['LICENSE', 'NOTICE', 'SECURITY.md', 'dist/THIRD-PARTY-NOTICES.txt']) {
    expect(files).toContain(`package/${notice}`);
  }
  expect(files.filter((file) => /\.(ts|map)$/.test(file))).toEqual([]);
});

it('npm pack prints only the name of the file, as pre-commit 3 expects', () => {
  const output = execFileSync('npm', ['pack', '--dry-run', '--loglevel=warn'], {
    cwd: clone,
    encoding: 'utf8',
  });
  expect(output).toBe(`etcd-list-explorer-${version}.tgz\n`);
});

it('the package has a description, and every file that its README links to', () => {
  const read = (file: string): string => runs('tar', '-xzOf', tarball, `package/${file}`);
  expect(read('package.json')).toMatch(/"description": "See what a Kubernetes LIST costs etcd/);
  const files = runs('tar', '-tzf', tarball).split('\n');
  const links = [...read('README.md').matchAll(/\]\((?!https:|#)([^)#]+)/g)];
  expect(links.length).toBeGreaterThan(5);
  expect(
    links.map(([, path]) => `package/${path}`).filter((file) => !files.includes(file)),
  ).toEqual([]);
});

it('npm install of the package gives a working etcd-list, and no other package', () => {
  npmIn('local', 'install', tarball);
  const modules = join(box, 'local', 'node_modules');
  expect(readdirSync(modules).filter((name) => !name.startsWith('.'))).toEqual([
    'etcd-list-explorer',
  ]);
  const program = join(modules, '.bin', 'etcd-list');
  expect(runs(program, '--version')).toBe(`${version}\n`);
  const rows = runs(program, 'demo', '--pods=50', '--', 'get', 'pods', '--limit=3', '-o', 'name');
  expect(rows.trim().split('\n')).toHaveLength(3);
  expect(runs(program, 'demo', '--pods=50', '--', 'audit', '-o', 'html')).toContain('uPlot');
});

describe('after npm install -g', () => {
  const prefix = join(box, 'prefix');
  const installed = join(prefix, 'lib/node_modules/etcd-list-explorer');
  const kubernetes = findKubernetes();

  /** What each command in samples/README.md must print, by its first argument. */
  const outputs: Record<string, RegExp> = {
    get: /^shop +cart-\S+ +0\/1 +Running /m,
    serve: /^cart +1\/1 +1 +1 /m,
    history: /^34 +changed .* data\.mode$/m,
    recover: /^kind: Deployment$/m,
  };
  const readme = readFileSync(join(root, 'README.md'), 'utf8');
  const samplesPage = readFileSync(join(root, 'samples/README.md'), 'utf8');
  const examples = [
    ...samplesPage.matchAll(/^ {4}(etcd-list (\w+).* samples\/.*?(?: > (\S+))?)$/gm),
  ].map(([, line = '', name = '', file]) => ({ line, name, file }));

  beforeAll(() => {
    npmIn('global', 'install', '--global', `--prefix=${prefix}`, tarball);
  });

  it('etcd-list and its kubectl plugin are on the PATH', () => {
    // kubectl runs the second as `kubectl etcd-list`.
    for (const name of ['etcd-list', 'kubectl-etcd_list']) {
      expect(runs(join(prefix, 'bin', name), '--version')).toBe(`${version}\n`);
    }
  });

  it('the demo prints the lines that the README shows for npm start', () => {
    const list = ['demo', 'get', 'pods', '-l', 'app=nginx', '--limit=100', '-o', 'name'];
    const { stderr } = spawnSync(join(prefix, 'bin', 'etcd-list'), list, { encoding: 'utf8' });
    const shown = /```text\n([^`]+)\n```/
      .exec(readme)![1]!
      .split(/ *… *|\n/)
      .filter(Boolean);
    expect(shown.length).toBeGreaterThan(3);
    expect(shown.filter((line) => !stderr.includes(line))).toEqual([]);
  });

  it('each example of samples/README.md has an expected output', () => {
    expect(examples.map(({ name }) => name)).toEqual(Object.keys(outputs));
  });

  it.skipIf(requireOrSkip('kubectl', kubernetes, 'see test/README.md')).each(examples)(
    'the example of $name on a sample works as printed',
    ({ line, name, file }) => {
      const PATH = [join(prefix, 'bin'), kubernetes, process.env['PATH']].join(delimiter);
      const env = { PATH, HOME: join(box, 'home') };
      const stdout = execSync(line, { cwd: installed, env, encoding: 'utf8', stdio: 'pipe' });
      expect(file ? readFileSync(join(installed, file), 'utf8') : stdout).toMatch(outputs[name]!);
    },
  );
});

// This installs all packages and builds once more, so only `--all` runs it.
if (isFull) {
  it('npm install of the git URL builds an etcd-list that npx runs', () => {
    npmIn('git', 'install', '--allow-git=root', `git+${pathToFileURL(clone).href}`);
    const output = npmIn('git', 'exec', '--no-install', '--', 'etcd-list', '--version');
    expect(output.split('\n')).toContain(version);
  });
}
