/** Finds the chart of a file, and the user's Helm. */
import { accessSync, constants, existsSync, statSync } from 'node:fs';
import { delimiter, dirname, isAbsolute, join, relative, sep } from 'node:path';
import type { ChartRequest } from './model';

export const NO_HELM =
  'helm was not found: install it (https://helm.sh/docs/intro/install), or add its folder to PATH';

export function isInside(folder: string, path: string): boolean {
  const below = relative(folder, path);
  return !isAbsolute(below) && below.split(sep)[0] !== '..';
}

/** The nearest folder above an absolute path that has a Chart.yaml. */
export function findChart(path: string): string | undefined {
  const folder = dirname(path);
  if (existsSync(join(folder, 'Chart.yaml'))) return folder;
  return folder === path ? undefined : findChart(folder);
}

/** The outermost of the checked folders that holds the chart, or else the chart itself. */
export function rootOf(chart: string, folders: readonly string[]): string {
  return folders.reduce((root, folder) => (isInside(folder, root) ? folder : root), chart);
}

/**
 * Searches only the absolute folders of PATH. Left to itself, Windows would first try the current
 * folder, so there no program in the `checked` folders counts.
 */
export function findHelm(
  env: ChartRequest['env'],
  checked: readonly string[],
  isWindows = process.platform === 'win32',
): string | undefined {
  const [, path = ''] = Object.entries(env).find(([name]) => name.toUpperCase() === 'PATH') ?? [];
  return path
    .split(delimiter)
    .map((folder) => join(folder.replaceAll('"', ''), isWindows ? 'helm.exe' : 'helm'))
    .filter((file) => isAbsolute(file) && !(isWindows && checked.some((at) => isInside(at, file))))
    .find(isProgram);
}

function isProgram(file: string): boolean {
  try {
    accessSync(file, constants.X_OK);
    return statSync(file).isFile();
  } catch {
    return false;
  }
}
