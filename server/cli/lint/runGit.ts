/** Runs Git so that a repository can neither choose a program nor make Git fetch. */
import { execFile } from 'node:child_process';
import { existsSync, realpathSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { withParents } from '#common/files/localPath';
import { defaultPath, readPath, searchPath } from '#common/process/searchPath';
import type { Context, Environment } from '../context';

const SETTINGS = [
  // Git before 2.36 takes the value `false` for a program.
  'core.fsmonitor=',
  // Otherwise a stray file makes Git expand a sparse index, which writes trees.
  'sparse.expectFilesOutsideOfPatterns=true',
];

export class GitError extends Error {
  override readonly name = 'GitError';

  /** `code` is Git's exit code, or that of Node.js, such as `ENOENT`. */
  constructor(
    message: string,
    readonly code: unknown,
  ) {
    super(message);
  }
}

/**
 * Runs Git in a folder, and returns its output. Rejects with a `GitError`, or the signal's reason.
 * Use only commands that read: `diff`, `archive` and `worktree` run the repository's filters and hooks.
 */
export function runGit(
  folder: string,
  args: readonly string[],
  { env, signal }: Context,
  { input = '', maxBytes = Infinity } = {},
): Promise<Buffer> {
  const [program] = searchPath('git', readPath(env) ?? defaultPath()).files;
  if (program === undefined) return Promise.reject(new GitError('git was not found', 'ENOENT'));

  // A repository must not choose a program, and fsmonitor names one.
  const all = ['-C', folder, ...SETTINGS.flatMap((it) => ['-c', it]), ...args];
  const options = { env: environment(env, folder), signal, maxBuffer: maxBytes };

  return new Promise((resolve, reject) => {
    const git = execFile(
      program,
      all,
      { ...options, encoding: 'buffer' },
      (error, stdout, stderr) => {
        if (signal.aborted) reject(signal.reason as Error);
        else if (error) reject(new GitError(stderr.toString().trim() || error.message, error.code));
        else resolve(stdout);
      },
    );

    // Git may end before it has read everything. Its exit code says why.
    git.stdin?.on('error', () => undefined).end(input);
  });
}

/** The root of the linked work tree around a folder. Undefined if the folder is in none. */
function linkedRoot(folder: string): string | undefined {
  if (!existsSync(folder)) return undefined;

  const root = withParents(realpathSync(folder)).find((each) => existsSync(join(each, '.git')));
  return root !== undefined && statSync(join(root, '.git')).isFile() ? root : undefined;
}

function environment(env: Environment, folder: string): Environment {
  // A hook in a linked work tree gets only GIT_DIR, with which Git takes any folder for the root.
  const isLinked = basename(dirname(env['GIT_DIR'] ?? '')) === 'worktrees';
  return {
    ...env,
    GIT_WORK_TREE: env['GIT_WORK_TREE'] ?? (isLinked ? linkedRoot(folder) : undefined),
    // A partial clone fetches a missing object, with a program that its configuration names.
    GIT_NO_LAZY_FETCH: '1',
    GIT_ALLOW_PROTOCOL: '',
  };
}
