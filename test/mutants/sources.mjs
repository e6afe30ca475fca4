// Chooses conditions from a Git checkout: all of them, or those that are new since a commit.
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { findConditions } from './conditions.mjs';

const PARTS = ['client', 'server', 'webview'];

const git = (root, ...args) =>
  execFileSync('git', args, { cwd: root, encoding: 'utf8', maxBuffer: Infinity });

/** AssemblyScript is compiled ahead of the tests, so it can have no switch. */
const isSource = (file) => /\.tsx?$/.test(file) && !/\/(assembly|generated)\/|\.gen\./.test(file);

const listFiles = (root, command, ...args) =>
  git(root, command, '-z', ...args, '--', ...PARTS)
    .split('\0')
    .filter(isSource);

const untrackedFiles = (root) => listFiles(root, 'ls-files', '--others', '--exclude-standard');

function conditionsOnDisk(root, file) {
  const path = join(root, file);
  return existsSync(path) ? findConditions(file, readFileSync(path, 'utf8')) : [];
}

export const isInside = (file, paths) =>
  paths.some((path) => file === path || file.startsWith(path.replace(/\/?$/, '/')));

export const allConditions = (root, paths) =>
  [...listFiles(root, 'ls-files'), ...untrackedFiles(root)]
    .filter((file) => isInside(file, paths))
    .flatMap((file) => conditionsOnDisk(root, file));

/** The conditions that touch a changed line, on the side of the diff that `sign` names. */
function onChangedLines(conditions, diff, sign) {
  const hunks = [...diff.matchAll(new RegExp(`^@@[^@]* \\${sign}(\\d+)(?:,(\\d+))? `, 'gm'))]
    .map(([, from, count = 1]) => ({ from: Number(from), count: Number(count) }))
    .filter(({ count }) => count > 0);
  return conditions.filter(({ line, lastLine }) =>
    hunks.some(({ from, count }) => lastLine >= from && line < from + count),
  );
}

/** The conditions that the working tree adds to `commit`. One that is gone elsewhere has only moved. */
export function newConditions(root, commit) {
  const changed = (filter) =>
    listFiles(root, 'diff', '--name-only', '--no-renames', `--diff-filter=${filter}`, commit);
  const inCommit = (file) => findConditions(file, git(root, 'show', `${commit}:${file}`));
  const newFiles = [...changed('A'), ...untrackedFiles(root)];
  const added = newFiles.flatMap((file) => conditionsOnDisk(root, file));
  const removed = changed('D').flatMap(inCommit);
  for (const file of changed('M')) {
    const diff = git(root, 'diff', '--no-color', '--no-ext-diff', '-U0', commit, '--', file);
    added.push(...onChangedLines(conditionsOnDisk(root, file), diff, '+'));
    removed.push(...onChangedLines(inCommit(file), diff, '-'));
  }

  // Each removed condition accounts for one added one, at best in its own file.
  const left = new Set(added);
  for (const isSameFile of [true, false]) {
    for (const old of [...removed]) {
      const moved = [...left].find(
        ({ file, text }) => text === old.text && (file === old.file) === isSameFile,
      );
      if (!moved) continue;
      left.delete(moved);
      removed.splice(removed.indexOf(old), 1);
    }
  }
  return [...left];
}
