/** Finds the chart of a file, and the user's Helm. */
import { lstatSync, readlinkSync, realpathSync } from 'node:fs';
import { basename, delimiter, dirname, join, normalize, resolve } from 'node:path';
import { isBelow } from '#common/files/localPath';
import { readPath, searchPath } from '#common/process/searchPath';
import { ChartError, type ChartRequest } from './model';

const SHARE = /^(?:\\|\/[\\/])/;
const MAX_LINKS = 40;

/** Whether a path exists, and is in the root also after following its links. */
export function mayRead(root: string, path: string): boolean {
  // The other `realpathSync` shortens `link/..` as text.
  const real = realpathSync.native;
  let links = 0;

  // Windows contacts a share as soon as a link to it is followed.
  const isLocal = (at: string): boolean => {
    if (at === root || at === dirname(at)) return true;
    if (!isLocal(dirname(at))) return false;
    if (!lstatSync(at, { throwIfNoEntry: false })?.isSymbolicLink()) return true;

    const target = readlinkSync(at);
    if (SHARE.test(target)) return false;

    links += 1;

    // Links may form a cycle.
    if (links > MAX_LINKS) return false;
    return isLocal(resolve(real(dirname(at)), target));
  };

  return holds(() => isBelow(root, path) && isLocal(path) && isBelow(real(root), real(path)));
}

const isChart = (folder: string): boolean =>
  holds(() => lstatSync(join(folder, 'Chart.yaml'), { throwIfNoEntry: false }) !== undefined);

/** The nearest folder above an absolute path that has a Chart.yaml. */
export function findChart(path: string): string | undefined {
  const folder = dirname(path);
  if (isChart(folder)) return folder;
  return folder === path ? undefined : findChart(folder);
}

/** Whether an absolute path is among the templates of a chart. */
export function isTemplate(path: string): boolean {
  const chart = path.includes('templates') ? findChart(path) : undefined;
  return chart !== undefined && isBelow(join(chart, 'templates'), path);
}

/** Whether an absolute path is a template or the values.yaml of a chart. */
export const isRenderedFrom = (path: string): boolean =>
  isTemplate(path) || (basename(path) === 'values.yaml' && isChart(dirname(path)));

/**
 * The chart to render for a file. A subchart is rendered with its parent's values, unless the checked
 * `folders` leave out the parent.
 */
export function chartToRender(path: string, folders: readonly string[] = []): string | undefined {
  const chart = findChart(path);
  if (chart === undefined) return undefined;

  const parent = dirname(dirname(chart));
  const isChecked = (at: string): boolean => folders.some((folder) => isBelow(folder, at));
  const isSubchart = basename(dirname(chart)) === 'charts' && isChart(parent);
  return isSubchart && isChecked(parent) === isChecked(chart)
    ? chartToRender(join(parent, 'Chart.yaml'), folders)
    : chart;
}

/** The outermost of the checked folders that holds the chart, or else the chart itself. */
export function rootOf(chart: string, folders: readonly string[]): string {
  return folders.reduce((root, folder) => (isBelow(folder, root) ? folder : root), chart);
}

/**
 * Finds the `helm` program. Searches only the absolute folders of PATH. Left to itself, Windows would
 * first try the current folder, so there no program in the `checked` folders counts. Throws
 * `ChartError`.
 */
export function findHelm(
  env: ChartRequest['env'],
  checked: readonly string[],
  isWindows = process.platform === 'win32',
): string {
  const folders = (readPath(env, isWindows) ?? '').split(delimiter);

  // An entry may have quotes, or `..` after a missing folder. What a shell would find comes first.
  const tidied = folders.map((folder) => normalize(folder.replaceAll('"', '')));
  const found = searchPath('helm', [...folders, ...tidied].join(delimiter), isWindows).files;
  const helm = found.find((file) => !isWindows || !checked.some((at) => isBelow(at, file)));
  if (helm !== undefined) return helm;

  throw new ChartError(
    found.length > 0
      ? `${found[0]} is not run, since it lies inside the checked folder: move it, or check a folder without it`
      : 'helm was not found: install it (https://helm.sh/docs/intro/install), or add its folder to PATH',
  );
}

/** Runs a test on the file system, and returns false if it throws. */
function holds(test: () => boolean): boolean {
  try {
    return test();
  } catch {
    return false;
  }
}
