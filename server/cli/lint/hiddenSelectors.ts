/** Counts the selectors of a file that only the rendered manifests show, and finds the commands for them. */
import { dirname, extname, isAbsolute, join, relative, resolve, sep } from 'node:path';
import type { ProjectFiles } from '#selectors/checks/project/projectFiles';
import { programWord } from '#common/shell/shellWord';
import { chartToRender, isTemplate } from '#selectors/helm/find';
import type { ObjectIndex } from '#selectors/language/across/objectIndex';
import type { KustomizeContext } from '#selectors/language/kustomize/kustomizeContext';
import type { FileSummary } from '#selectors/language/manifest/summaries/summary';
import { STDIN } from '../files/readText';
import type { LintedFile } from './report';

export async function hiddenSelectors(
  path: string,
  selectorCount: number,
  summary: FileSummary | undefined,
  buildFolders: readonly string[] | undefined,
  { kustomize, setups }: { readonly kustomize: KustomizeContext; readonly setups: ProjectFiles },
): Promise<LintedFile['hidden']> {
  const templated = summary?.templatedSelectors ?? 0;

  // A Kustomize build may change any selector of the file, not only the templated ones.
  const selectors = buildFolders === undefined ? templated : selectorCount;

  // A template's plain selector may still be meant for another template's labels.
  const mayBeInChart = path !== STDIN && (templated > 0 || isTemplate(resolve(path)));
  const chart = mayBeInChart ? chartToRender(resolve(path)) : undefined;
  const shown = (file: string): string => (isAbsolute(path) ? file : localPath(file));
  let helmCommand: string | undefined;
  if (chart !== undefined && templated > 0) {
    const { release, values = [] } = setups.chart(chart) ?? {};
    const name = release?.name ? [release.name] : [];
    const flags = values.flatMap((file) => ['--values', shown(file)]);
    if (release?.namespace) flags.push('--namespace', release.namespace);
    helmCommand = pipeToLint('helm', 'template', ...name, shown(chart), ...flags);
  }

  const commands = helmCommand === undefined ? [] : [helmCommand];
  for (const folder of buildFolders ?? []) {
    const flags = (await kustomize.hasCharts(folder)) ? ['--enable-helm'] : [];
    commands.push(pipeToLint('kubectl', 'kustomize', ...flags, shown(folder)));
  }

  return { selectors, commands, helmCommand, ...(chart !== undefined && { chart: 'unrendered' }) };
}

const pipeToLint = (...words: string[]): string =>
  `${words.map((word) => programWord(word)).join(' ')} | etcd-list lint -`;

/** The folder of a kustomization that labels files outside of the run. */
export function partlyReadBuild(
  path: string,
  summary: FileSummary | undefined,
  paths: readonly string[],
  index: ObjectIndex,
): string[] | undefined {
  const overlay = summary?.overlay;
  if (!overlay?.labels.length || overlay.isComponent || path === STDIN) return undefined;

  const isRead = (resource: string): boolean =>
    index.overlays.byFolder.has(resource) ||
    paths.some((root) => join(resource, sep).startsWith(join(resolve(root), sep)));

  // A run on single files, as in a commit hook, names only the changed ones.
  const isFolder = (resource: string): boolean => extname(resource) === '';
  return overlay.resources.filter(isFolder).every(isRead) ? undefined : [dirname(resolve(path))];
}

/** A folder's path for a command line. Without `./`, a name may be read as a flag or as a remote repository. */
function localPath(folder: string): string {
  const path = relative('', folder) || '.';
  return /^\.\.?(?:$|[\\/])/.test(path) || isAbsolute(path) ? path : `./${path}`;
}
