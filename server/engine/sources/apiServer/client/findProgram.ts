/** Finds kubectl or a credential plugin, but never in the current folder, which in VS Code is the workspace. */
import { realpathSync } from 'node:fs';
import { delimiter } from 'node:path';
import {
  defaultPath,
  readPath,
  searchPath,
  type ProgramEnvironment,
} from '#common/process/searchPath';
import { cellText } from '#common/text/escape';
import { ProgramStartError } from './errors';

/** We refuse to run a program that only a relative folder of PATH has. */
export class RelativeFolderError extends ProgramStartError {}

export const notFound = (command: string, cause?: unknown): ProgramStartError =>
  new ProgramStartError(
    `${cellText(command)} was not found: install it, or add its folder to PATH`,
    { cause },
  );

/**
 * Returns the files that a command may mean, best first. A path stays as it is. A bare name is looked up in the
 * absolute folders of the user's PATH, and then of the PATH in `ownEnv`, which has the program's own
 * variables. Throws `ProgramStartError`.
 */
export function findPrograms(
  command: string,
  env: ProgramEnvironment,
  ownEnv: ProgramEnvironment = {},
  isWindows = process.platform === 'win32',
): [string, ...string[]] {
  const isPath = isWindows ? /[\\/:]/.test(command) : command.includes('/');
  if (isPath) return [command];

  const usersPath = readPath(env, isWindows) ?? defaultPath(isWindows);
  const path = usersPath + delimiter + (readPath(ownEnv, isWindows) ?? '');
  const { files, isInRelativeFolder } = searchPath(command, path, isWindows);
  const [first, ...others] = files;
  if (first !== undefined) return [first, ...others];
  if (!isInRelativeFolder) throw notFound(command);

  throw new RelativeFolderError(
    `${cellText(command)} is not run from a relative folder of PATH: add the folder's absolute path`,
  );
}

/** The program in the PATH of `ownEnv`, unless it is the file that has `started` already. */
export function findHiddenProgram(
  command: string,
  started: string,
  ownEnv: ProgramEnvironment,
): string | undefined {
  if (readPath(ownEnv) === undefined) return undefined;

  try {
    const [own] = findPrograms(command, ownEnv);
    return realpathSync.native(own) === realpathSync.native(started) ? undefined : own;
  } catch {
    return undefined; // Its own PATH does not have the program.
  }
}
