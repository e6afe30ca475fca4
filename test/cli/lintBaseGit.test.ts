/** How `lint --base` uses Git: which commit it reads, and that it runs, fetches and leaves nothing. */
import { chmodSync, existsSync, readdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { describe, expect, it } from 'vitest';
import { COPY_LIMITS, isWritable } from '#cli/lint/base/revisionCopy';
import { GIT_ENV, Repository, workload, type Edits } from '#test/lint/gitRepository';
import { cli } from '#test/processes/cli';
import { runCommand } from '#test/processes/inProcess';
import { tempFolder } from '#test/tempFolder';
import { waitFor } from '#test/waitFor';

const OLD = workload('app: kiln');
const NEW = workload('app: oven');
const REFUSED = { code: 1, refused: ['error app/a.yaml:6'] };

const changed = (): Repository =>
  Repository.with({ 'app/a.yaml': OLD }).commit({ 'app/a.yaml': NEW });

function cloneOf(origin: Repository, flag: string): Repository {
  origin.git(['config', 'uploadpack.allowFilter', 'true']);
  const clone = new Repository();
  clone.git(['clone', '--quiet', flag, pathToFileURL(origin.root).href, '.']);
  return clone;
}

/** Adds a commit to no branch, with a tree that Git itself would not write. */
function commitTree(repository: Repository, lines: string): void {
  const commit = repository.git(['commit-tree', '-mOdd', repository.git(['mktree'], lines)]);
  repository.git(['update-ref', 'HEAD', commit]);
}

describe('the commit', () => {
  it('is the merge base, so a branch that lags behind is not blamed', async () => {
    const repository = changed();
    repository.git(['switch', '--quiet', '--create', 'topic', 'HEAD^']);
    expect(await repository.commit().lint({ base: 'main' })).toMatchObject({
      code: 0,
      refused: [],
    });

    const result = await repository
      .edit({ 'app/a.yaml': workload('app: stove') })
      .lint({ base: 'main' });
    expect(result.message).toMatch(/ in \w{8} \(the merge base with main\) has app=kiln/);
  });

  it('is that of the merge in progress, whose changes the files have already', async () => {
    const repository = changed();
    repository.git(['switch', '--quiet', '--create', 'topic', 'HEAD^']);
    repository.commit().git(['merge', '--quiet', '--no-commit', 'main']);
    expect(await repository.lint({ base: 'main' })).toMatchObject({ code: 0, refused: [] });
    expect(await repository.lint({ base: 'HEAD' })).toMatchObject(REFUSED);
  });

  it.each([
    ['the new selector', NEW, []],
    ['a third selector', workload('app: stove'), REFUSED.refused],
    ['an invalid selector', workload('app: stove', { labels: 'app: kiln' }), REFUSED.refused],
    ['no such workload', '', REFUSED.refused],
  ])('is also the tag itself, if its side branch has %s', async (_, text, refused) => {
    const repository = changed();
    repository.git(['switch', '--quiet', '--create', 'release', 'HEAD^']);
    repository.commit({ 'app/a.yaml': text, notes: '' }).git(['tag', 'v1']);
    repository.git(['switch', '--quiet', 'main']);
    expect(await repository.lint({ base: 'v1' })).toMatchObject({ refused });
  });

  it.each<[Edits, string[]]>([
    [{}, ['--skip-git-ignored']],
    [{ 'north/stray.txt': '' }, []],
  ])('is read without new objects for a sparse index, with the files %j', async (more, flags) => {
    const repository = Repository.with({ 'north/a.yaml': OLD, 'south/b.yaml': '' });
    repository.git(['sparse-checkout', 'set', '--sparse-index', 'south']);
    repository.edit({ 'south/a.yaml': NEW }).git(['add', '--all']);
    const before = repository.git(['count-objects', '-v']);
    const result = await repository.edit(more).lint({ flags });
    expect(result).toMatchObject({ code: 0, refused: [] });
    expect(repository.git(['count-objects', '-v'])).toBe(before);
  });

  it('is found in a clone of depth 2', async () => {
    expect(await cloneOf(changed(), '--depth=2').lint({ base: 'HEAD^' })).toMatchObject(REFUSED);
  });

  it('is found in a hook of a linked work tree', async () => {
    const linked = new Repository();
    changed().git(['worktree', 'add', '--quiet', '--detach', linked.root]);
    const env = { GIT_DIR: linked.git(['rev-parse', '--absolute-git-dir']) };
    expect(await linked.lint({ base: 'HEAD^', paths: ['app'], env })).toMatchObject(REFUSED);
  });

  it('is found through a link to a folder of the repository', async () => {
    const link = join(tempFolder(), 'link');
    symlinkSync(join(changed().root, 'app'), link);
    const { stdout } = await runCommand(['lint', '--base=HEAD^', link], { env: GIT_ENV });
    expect(stdout).toContain(`${link}/a.yaml:6:19: error:`);
  });

  it('lacks what a sparse checkout hides', async () => {
    const repository = Repository.with({ 'north/a.yaml': OLD, 'south/b.yaml': '' });
    repository.git(['sparse-checkout', 'set', 'south']);
    expect(await repository.edit({ 'south/a.yaml': NEW }).lint()).toMatchObject({
      code: 0,
      refused: [],
    });
  });
});

describe('--skip-git-ignored with the GIT_DIR of a linked work tree', () => {
  const IGNORED = {
    '.gitignore': 'out/\n',
    'app/a.yaml': OLD,
    'app/out/b.yaml': workload('a b: c'),
  };

  it.each([
    ['in a folder of that work tree', (linked: Repository) => join(linked.root, 'app')],
    ['in files that a hook has exported', () => tempFolder(IGNORED)],
    [
      'in an export below another repository',
      () =>
        join(tempFolder({ '.git/HEAD': '', '.gitignore': '*.yaml\n', 'app/a.yaml': OLD }), 'app'),
    ],
    [
      'in a work tree that is mounted elsewhere',
      () => tempFolder({ ...IGNORED, '.git': 'gitdir: /no/such/worktrees/a\n' }),
    ],
  ])('checks only the files that count, %s', async (_, folderOf) => {
    const linked = new Repository();
    Repository.with({}).git(['worktree', 'add', '--quiet', '--detach', linked.root]);
    const env = { ...GIT_ENV, GIT_DIR: linked.git(['rev-parse', '--absolute-git-dir']) };
    const args = ['lint', '--skip-git-ignored', folderOf(linked.edit(IGNORED))];
    const { code, stderr } = await runCommand(args, { env });
    expect(stderr).toContain('1 file,');
    expect(code).toBe(0);
  });
});

describe('exits with 2 and the remedy', () => {
  const stops = (remedy: string) => ({
    code: 2,
    stderr: expect.stringContaining(remedy) as string,
  });

  it.each([
    ['nothing', 'fetch it'],
    ['^main', 'fetch it'],
    ['HEAD:app', 'fetch it'],
    ['--all', 'a branch, tag or commit'],
    ['', 'a branch, tag or commit'],
  ])('for the revision "%s"', async (base, remedy) => {
    expect(await changed().lint({ base })).toMatchObject(stops(remedy));
  });

  it('in a shallow clone', async () => {
    const clone = cloneOf(changed(), '--depth=1');
    expect(await clone.lint({ base: 'HEAD^' })).toMatchObject(stops('fetch-depth: 0'));
  });

  it.each([
    ['origin/old', '--depth=1'],
    ['origin/old', '--single-branch'],
    ['v1', '--depth=1'],
    ['HEAD^', '--depth=1'],
  ])('that makes %s work in a clone with %s', async (base, flag) => {
    const origin = changed();
    origin.git(['branch', 'old', 'HEAD^']);
    origin.git(['tag', 'v1', 'HEAD^']);
    const clone = cloneOf(origin, flag);

    const [, remedy = ''] = /"git (.*?)"/.exec((await clone.lint({ base })).stderr) ?? [];
    clone.git(remedy.split(' '));
    expect(await clone.lint({ base })).toMatchObject(REFUSED);
  });

  it('without a commit in common', async () => {
    const repository = changed();
    repository.git(['checkout', '--quiet', '--orphan', 'other']);
    expect(await repository.commit().lint({ base: 'main' })).toMatchObject(stops('fetch-depth: 0'));
  });

  it.each(['blob:none', 'tree:0'])(
    'in a clone with --filter=%s, and fetches nothing',
    async (filter) => {
      const clone = cloneOf(changed(), `--filter=${filter}`);
      const before = clone.git(['count-objects', '-v']);
      expect(await clone.lint({ base: 'HEAD^' })).toMatchObject(stops('without --filter'));
      expect(clone.git(['count-objects', '-v'])).toBe(before);
    },
  );

  it('without Git, or without a repository', async () => {
    expect(await changed().lint({ env: { PATH: tempFolder() } })).toMatchObject(
      stops('install it'),
    );
    const folder = new Repository().edit({ '.git': '', 'a.yaml': OLD });
    expect(await folder.lint()).toMatchObject(stops('run it in a clone'));
  });

  it('for a path outside the repository, or a missing one', async () => {
    expect(await changed().lint({ paths: ['.', '..'] })).toMatchObject(stops('one repository'));
    expect(await changed().lint({ paths: ['gone'] })).toMatchObject(stops('gone'));
  });

  it.each([
    [['-'], 'standard input'],
    [['--helm', '--values=-', '.'], 'standard input'],
    [['--snapshot=samples/shop.db', '.'], 'in place of a cluster'],
  ])('with %j', async (args, remedy) => {
    expect(await runCommand(['lint', '--base=HEAD', ...args])).toMatchObject(stops(remedy));
  });

  it('for too many files, unless they are outside the checked folder', async () => {
    const repository = changed();
    const blob = repository.git(['rev-parse', 'HEAD^:app/a.yaml']);
    const app = repository.git(['rev-parse', 'HEAD^:app']);
    const many = Array.from(
      { length: COPY_LIMITS.files },
      (_, i) => `100644 blob ${blob}\t${i}.yaml\n`,
    );
    commitTree(repository, `${many.join('')}040000 tree ${app}\tapp\n`);
    expect(await repository.lint()).toMatchObject(stops('name fewer folders'));
    expect(await repository.lint({ paths: ['app'] })).toMatchObject(REFUSED);
  });

  it('for too many bytes', async () => {
    const repository = changed();
    const blob = repository.git(
      ['hash-object', '-w', '--stdin'],
      '#'.repeat(COPY_LIMITS.bytes / 256),
    );
    const files = Array.from({ length: 257 }, (_, i) => `100644 blob ${blob}\t${i}.yaml\n`);
    commitTree(repository, files.join(''));
    expect(await repository.lint()).toMatchObject(stops('name fewer folders'));
  });
});

it('runs no program of the repository, and leaves its index alone', async () => {
  const repository = changed().commit({
    '.gitattributes': '*.yaml filter=f diff=d export-ignore\n',
  });
  const marker = join(tempFolder(), 'ran');
  const mark = `echo >> '${marker}'`;
  for (const key of ['filter.f.smudge', 'filter.f.clean', 'diff.d.textconv', 'core.fsmonitor']) {
    repository.git(['config', key, `${mark}; cat`]);
  }
  for (const hook of ['post-checkout', 'post-index-change', 'reference-transaction']) {
    repository.edit({ [`.git/hooks/${hook}`]: `#!/bin/sh\n${mark}\n` });
    chmodSync(join(repository.root, '.git/hooks', hook), 0o755);
  }
  const index = readFileSync(join(repository.root, '.git/index'));

  expect(await repository.edit({ 'app/a.yaml': NEW }).lint({ base: 'HEAD~2' })).toMatchObject(
    REFUSED,
  );
  expect(existsSync(marker)).toBe(false);
  expect(readFileSync(join(repository.root, '.git/index'))).toEqual(index);
});

describe('the temporary copy', () => {
  it('has nothing outside its folder, and is removed', async () => {
    const repository = changed();
    const app = repository.git(['rev-parse', 'HEAD^:app']);
    commitTree(repository, `040000 tree ${app}\t..\n040000 tree ${app}\tapp\n`);
    const temporary = tempFolder();

    const env = { ...GIT_ENV, TMPDIR: temporary };
    const { stdout } = await cli.run(['lint', '--base=HEAD', '.'], { env, cwd: repository.root });

    expect(stdout).toMatch(/^app\/a\.yaml:6:19: error:/);
    expect(readdirSync(temporary)).toEqual([]);
  });

  it.each(['../a', 'a/./b', 'a//b', '/a', 'a/.GIT/b'])('has no file %s', (name) => {
    expect(isWritable(name, false)).toBe(false);
    expect(isWritable(name, true)).toBe(false);
  });

  it.each(['..\\a', 'C:a', '.. /a', '.../a', 'a?.yaml', '<a>.yaml', 'a\t.yaml'])(
    'has a file %j, except on Windows',
    (name) => {
      expect(isWritable(name, false)).toBe(true);
      expect(isWritable(name, true)).toBe(false);
    },
  );

  it('has names with dots and blanks on Windows too', () => {
    expect(isWritable('.github/é b/..a.yaml', true)).toBe(true);
  });

  it('is removed after Ctrl-C', async () => {
    // This Git hangs while the copy is being filled.
    const programs = tempFolder({
      git: `#!/bin/sh\ncase "$*" in *cat-file*) : > "$(dirname "$0")/waits"; exec sleep 100;; esac\nPATH=$REAL_PATH exec git "$@"\n`,
    });
    chmodSync(join(programs, 'git'), 0o755);
    const temporary = tempFolder();
    const env = { PATH: `${programs}:${GIT_ENV.PATH}`, REAL_PATH: GIT_ENV.PATH, TMPDIR: temporary };

    const { code } = await cli.run(['lint', '--base=HEAD', changed().root], {
      env,
      whileRunning: async (child) => {
        await waitFor(() => existsSync(join(programs, 'waits')));
        expect(readdirSync(temporary)).toHaveLength(1);
        child.kill('SIGINT');
      },
    });

    expect(code).toBe(130);
    expect(readdirSync(temporary)).toEqual([]);
  });
});
