/** Asks Git what it ignores: only Git knows the user's own patterns, and the files added by force. */
import { execFile } from 'node:child_process';
import { statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { promisify } from 'node:util';
import { cellText } from '#common/text/escape';
import type { Context } from '../context';
import { usageError } from '../exit';

const LIST = ['ls-files', '-z', '--others', '--ignored', '--exclude-standard', '--directory'];

/** The ignored files and folders below those of `paths` that are folders. All paths are absolute. */
export async function gitIgnored(paths: readonly string[], context: Context): Promise<Set<string>> {
  const { env, signal } = context;
  // A repository must not choose a program: Windows looks in `cwd` first, and fsmonitor names one.
  const options = { env, signal, cwd: dirname(process.execPath), maxBuffer: Infinity };
  const ignored = new Set<string>();
  for (const path of paths) {
    try {
      if (!statSync(path, { throwIfNoEntry: false })?.isDirectory()) continue;
      const args = ['-C', path, '-c', 'core.fsmonitor=false', ...LIST];
      const { stdout } = await promisify(execFile)('git', args, options);
      for (const name of stdout.split('\0').slice(0, -1)) ignored.add(resolve(path, name));
    } catch (cause) {
      signal.throwIfAborted();
      const { stderr, message } = cause as Error & { stderr?: string };
      const why = cellText(stderr ? stderr.trim() : message);
      throw usageError(`--skip-git-ignored needs git and a repository: ${why}`, { cause });
    }
  }
  return ignored;
}
