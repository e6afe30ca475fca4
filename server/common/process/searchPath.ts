/**
 * Looks a program up in PATH. Node.js would also search the current folder, which may be a repository
 * that nobody has checked: on Windows always, and elsewhere for a relative or empty entry of PATH.
 */
import { accessSync, constants, lstatSync, statSync } from 'node:fs';
import { delimiter, extname, isAbsolute, sep } from 'node:path';

export type ProgramEnvironment = Readonly<Record<string, string | undefined>>;

export interface FoundPrograms {
  /** The files in the absolute folders, best first. */
  readonly files: readonly string[];
  /** Whether a relative folder has the program too. */
  readonly isInRelativeFolder: boolean;
}

/** Finds a program's bare name in a value of PATH. */
export function searchPath(
  command: string,
  path: string,
  isWindows = process.platform === 'win32',
): FoundPrograms {
  const folders = path
    .split(delimiter)
    .map((folder) => (isWindows ? folder.replaceAll('"', '') : folder))
    .filter((folder) => folder !== '');
  const names = isWindows ? windowsNames(command) : [command];

  // `join` would resolve a `..` that follows a symbolic link to the wrong folder.
  const found = folders
    .flatMap((folder) => names.map((name) => folder + sep + name))
    .filter((file) => isProgram(file, isWindows));
  const files = found.filter((file) => isAbsolute(file));
  return { files, isInRelativeFolder: files.length < found.length };
}

export function readPath(
  env: ProgramEnvironment,
  isWindows = process.platform === 'win32',
): string | undefined {
  if (!isWindows) return env['PATH'];

  // Windows usually spells it `Path`.
  return Object.entries(env).find(([name]) => name.toUpperCase() === 'PATH')?.[1];
}

/** What Node.js searches if an environment has no PATH. */
export const defaultPath = (isWindows = process.platform === 'win32'): string =>
  isWindows ? (process.env['PATH'] ?? '') : '/usr/bin:/bin';

/** The files that Node.js would try. It cannot start a `.cmd` file. */
function windowsNames(command: string): string[] {
  const withEndings = [`${command}.com`, `${command}.exe`];
  return extname(command) === '' ? withEndings : [command, ...withEndings];
}

function isProgram(file: string, isWindows: boolean): boolean {
  try {
    // `stat` fails for the aliases that the Microsoft Store installs.
    if (isWindows) return !lstatSync(file).isDirectory();

    accessSync(file, constants.X_OK);
    return statSync(file).isFile();
  } catch {
    return false;
  }
}
