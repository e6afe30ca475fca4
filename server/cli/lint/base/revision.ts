/** Finds the commit that `--base` means, and lists its files. */
import { existsSync, realpathSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { isBelow, withParents } from '#common/files/localPath';
import { cellText } from '#common/text/escape';
import type { Context } from '../../context';
import { usageError } from '../../exit';
import { isFolder } from '../files';
import { GitError, runGit } from '../runGit';

export interface TreeEntry {
  /** From the repository's root, with slashes. */
  readonly name: string;
  readonly id: string;
  readonly type: 'file' | 'link' | 'submodule';
}

export interface Revision {
  /** The real path of the work tree. */
  readonly root: string;
  /** As the user gave it. */
  readonly name: string;
  /** The merge base of the user's revision and HEAD. */
  readonly commit: string;
  /** The user's revision itself. */
  readonly namedCommit: string;
  /** Such as `origin/main (3fa2c1d0)`. */
  readonly title: string;
  readonly entries: readonly TreeEntry[];
  /** The links and submodules of today's checkout. */
  readonly unfollowed: readonly TreeEntry[];
}

export const LACKS_FILES =
  '--base: Git lacks the files of that revision, as in a partial clone. Clone without --filter. For actions/checkout, remove filter and sparse-checkout.';

const SHORT_ID_LENGTH = 8;

/** Rejects with a usage error that names the remedy. `revision` must not start with a dash. */
export async function findRevision(
  revision: string,
  paths: readonly string[],
  context: Context,
): Promise<Revision> {
  const root = await findRoot(paths, context);
  const git = gitIn(root, context);
  const isShallow = await git(['rev-parse', '--is-shallow-repository'], LACKS_FILES);
  const fetchMore = fetchAdvice(revision, isShallow === 'true');

  const unknown = `--base: Git knows no commit "${revision}". Check the name, or fetch it. ${fetchMore}`;
  const named = await git(['rev-parse', '--verify', '--quiet', `${revision}^{commit}`], unknown);

  // Git also accepts an exclusion, such as `^main`.
  if (!/^[0-9a-f]+$/.test(named)) throw usageError(cellText(unknown));

  const unrelated = `--base: "${revision}" and HEAD have no commit in common. ${fetchMore}`;

  // During a merge, the files have the other branch's changes already.
  const parents = await git(['rev-parse', '--revs-only', 'HEAD', 'MERGE_HEAD'], unrelated);
  const commit = await git(['merge-base', named, ...parents.split('\n')], unrelated);

  const short = commit.slice(0, SHORT_ID_LENGTH);
  let title = `${revision} (${short})`;
  if (commit !== named) title = `${short} (the merge base with ${revision})`;
  else if (commit.startsWith(revision)) title = short;

  const entries = await listEntries(root, commit, context);
  return { root, name: revision, commit, namedCommit: named, title, ...entries };
}

/** The user's revision itself, in place of its merge base. */
export async function namedRevision(revision: Revision, context: Context): Promise<Revision> {
  const { root, namedCommit } = revision;
  return { ...revision, commit: namedCommit, ...(await listEntries(root, namedCommit, context)) };
}

/** Returns a function that runs Git, and rejects with `problem` as a usage error if Git fails. */
function gitIn(root: string, context: Context) {
  return async (args: readonly string[], problem: string): Promise<string> => {
    const output = await runGit(root, args, context).catch((cause: unknown) => {
      throw cause instanceof GitError ? usageError(cellText(problem), { cause }) : cause;
    });
    return output.toString().trimEnd();
  };
}

const REMOTE_BRANCH = /^(origin|upstream)\/(?!HEAD\b)(\w[\w./-]*)(?:[~^]\d*)*$/;

/** Says how to get a revision and its history. A clone of one branch fetches no other unless it is named. */
function fetchAdvice(revision: string, isShallow: boolean): string {
  const [, remote, branch] = REMOTE_BRANCH.exec(revision) ?? [];
  const what = branch ? `${remote} +${branch}:refs/remotes/${remote}/${branch}` : '--tags';
  const command = `git fetch ${isShallow ? '--unshallow ' : ''}${what}`;
  const naming = branch ? '' : " Name the remote's branch as origin/BRANCH.";
  return `Run "${command}", or set fetch-depth: 0 for actions/checkout.${naming}`;
}

async function listEntries(
  root: string,
  commit: string,
  context: Context,
): Promise<Pick<Revision, 'entries' | 'unfollowed'>> {
  const git = gitIn(root, context);
  const tree = await git(['ls-tree', '-r', '-z', commit], LACKS_FILES);

  // Without --sparse, Git expands a sparse index, which writes trees. Git before 2.35 lacks the flag.
  const list = (...flags: string[]): Promise<string> =>
    git(['ls-files', '-t', '--stage', '-z', ...flags], '--base: Git cannot read its index');
  const index = await list('--sparse').catch(() => list());
  return parseEntries(root, tree, index);
}

/** The root of the work tree that has all the paths. */
async function findRoot(paths: readonly string[], context: Context): Promise<string> {
  const [first = '.'] = paths;
  const folder = (await isFolder(first)) ? realPath(first) : dirname(realPath(first));
  const output = await runGit(folder, ['rev-parse', '--show-toplevel'], context).catch(
    (cause: unknown) => {
      if (!(cause instanceof GitError)) throw cause;

      const problem =
        cause.code === 'ENOENT'
          ? 'git was not found: install it, or add its folder to PATH'
          : `run it in a clone of your repository. Git says: ${cause.message}`;
      throw usageError(cellText(`--base needs Git: ${problem}`), { cause });
    },
  );

  const root = realPath(output.toString().replace(/\r?\n$/, ''));
  const outside = paths.find((path) => !isBelow(root, realPath(path)));
  if (outside === undefined) return root;

  throw usageError(cellText(`--base compares one repository, and ${outside} is not in ${root}`));
}

/** The absolute path without links, as far as it exists. */
export function realPath(path: string): string {
  const whole = resolve(path);
  try {
    return realpathSync.native(whole);
  } catch {
    return dirname(whole) === whole ? whole : join(realPath(dirname(whole)), basename(whole));
  }
}

const TREE_ENTRY = /^(?<mode>\d+) \w+ (?<id>\w+)\t(?<name>.*)$/s;
const INDEX_ENTRY = /^(?<tag>\S) (?<mode>\d+) (?<id>\w+) \d\t(?<name>.*)$/s;
const TYPES: Readonly<Record<string, TreeEntry['type']>> = { 120000: 'link', 160000: 'submodule' };

function parseEntries(
  root: string,
  tree: string,
  index: string,
): Pick<Revision, 'entries' | 'unfollowed'> {
  const parse = (output: string, pattern: RegExp): (TreeEntry & { tag: string })[] =>
    output.split('\0').flatMap((line) => {
      const { tag = '', mode = '', id = '', name } = pattern.exec(line)?.groups ?? {};
      return name === undefined ? [] : { tag, name, id, type: TYPES[mode] ?? 'file' };
    });

  const today = parse(index, INDEX_ENTRY);

  // A file that a sparse checkout hides is not deleted, so it must be absent from both sides.
  // A sparse index lists whole folders, with a slash at the end.
  const skipped = new Set(
    today.filter(({ tag }) => tag === 'S').map(({ name }) => name.replace(/\/$/, '')),
  );
  const isHidden = (name: string): boolean =>
    withParents(name).some((it) => skipped.has(it)) && !existsSync(join(root, name));
  return {
    entries: parse(tree, TREE_ENTRY).filter(({ name }) => !isHidden(name)),
    unfollowed: today.filter(({ type }) => type !== 'file'),
  };
}
