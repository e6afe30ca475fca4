/** Counts the selectors of a file that only the rendered manifests show, and finds the commands for them. */
import { dirname, extname, isAbsolute, join, relative, resolve, sep } from 'node:path';
import { programWord } from '../../common/shellWord';
import { findChart } from '../../helm/find';
import type { KustomizeContext } from '../../language/across/kustomizeContext';
import type { FileSummary } from '../../language/manifest/summary';
import { STDIN } from '../readText';
import type { LintedFile } from './report';

export async function hiddenSelectors(
  path: string,
  selectorCount: number,
  summary: FileSummary | undefined,
  buildFolders: readonly string[] | undefined,
  kustomize: KustomizeContext,
): Promise<LintedFile['hidden']> {
  const templated = summary?.templatedSelectors ?? 0;
  const selectors = buildFolders === undefined ? templated : selectorCount;
  const chart = templated > 0 && path !== STDIN ? findChart(resolve(path)) : undefined;
  const command = (program: string, folder: string): string =>
    `${program} ${programWord(isAbsolute(path) ? folder : localPath(folder))} | etcd-list lint -`;
  const commands = chart === undefined ? [] : [command('helm template', chart)];
  for (const folder of buildFolders ?? []) {
    const flag = (await kustomize.hasCharts(folder)) ? ' --enable-helm' : '';
    commands.push(command(`kubectl kustomize${flag}`, folder));
  }
  return { selectors, commands, ...(chart !== undefined && { chart: 'unrendered' }) };
}

/** The folder of a kustomization that labels files outside of the run. */
export function partlyReadBuild(
  path: string,
  summary: FileSummary | undefined,
  paths: readonly string[],
): string[] | undefined {
  const overlay = summary?.overlay;
  if (!overlay?.labels.length || overlay.isComponent || path === STDIN) return undefined;
  const roots = paths.map((each) => join(resolve(each), sep));
  const isRead = (resource: string): boolean =>
    roots.some((root) => join(resource, sep).startsWith(root));
  // A run on single files, as in a commit hook, names only the changed ones.
  const isFolder = (resource: string): boolean => extname(resource) === '';
  return overlay.resources.filter(isFolder).every(isRead) ? undefined : [dirname(resolve(path))];
}

/** Without the dot, a name may be read as a flag or as a remote repository. */
function localPath(folder: string): string {
  const path = relative('', folder) || '.';
  return /^\.\.?(?:$|[\\/])/.test(path) || isAbsolute(path) ? path : `./${path}`;
}
