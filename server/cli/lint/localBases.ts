/** Finds the files that the kustomizations of the checked folders build from other folders. */
import { lstatSync, readdirSync, type Stats } from 'node:fs';
import { dirname, isAbsolute, join, relative, resolve, sep } from 'node:path';
import { isBelow } from '../../common/localPath';
import type { ObjectIndex } from '../../language/across/objectIndex';
import { foldersAbove } from '../../language/kustomize/repository';
import { isKustomization } from '../../language/manifest/kubeObject';
import { UnreadableFileError } from '../readText';
import { findFiles, unreadable, type FoundFile } from './files';

/** Like `findFiles`, followed by the bases. Index each file before asking for the next. */
export async function* findFilesAndBases(
  paths: readonly string[],
  index: ObjectIndex,
  mayEnter: (path: string) => boolean = () => true,
): AsyncGenerator<FoundFile | UnreadableFileError> {
  const waiting: string[] = [];
  for await (const file of findFiles(paths)) {
    yield file;
    if (!(file instanceof UnreadableFileError || file.isNamed)) waiting.push(file.path);
  }
  const seen = new Set(paths.map((path) => resolve(path)));
  const given = [...seen];
  for (const listedBy of waiting) {
    const { resources = [], patches = [] } = index.summaryOf(resolve(listedBy))?.overlay ?? {};
    const shown = (path: string): string => (isAbsolute(listedBy) ? path : relative('', path));
    for (const listed of [...resources, ...patches]) {
      if (given.some((each) => isBelow(each, listed)) || !mayEnter(listed)) continue;
      try {
        const file = localFile(listed, resolve(listedBy));
        if (file === undefined || seen.has(file)) continue;
        seen.add(file);
        waiting.push(shown(file));
        yield { path: shown(file), isNamed: false };
      } catch (error) {
        yield unreadable({ folder: shown(listed), error });
      }
    }
  }
}

/** The listed file, or the kustomization of the listed folder, if it is in the repository of `listedBy`. */
function localFile(listed: string, listedBy: string): string | undefined {
  const { tops, isRepository } = foldersAbove(listedBy);
  const shared = tops.find((top) => isBelow(top, listed));
  // A URL has a colon.
  if (shared === undefined || relative(shared, listed).includes(':')) return undefined;
  const stats = statBelow(shared, listed);
  // Without a repository, Kustomize's own rule is the boundary: a file is below its kustomization.
  if (stats?.isFile()) return isRepository || shared === dirname(listedBy) ? listed : undefined;
  const isFolder = listed === shared || stats?.isDirectory();
  const entries = isFolder ? readdirSync(listed, { withFileTypes: true }) : [];
  const found = entries.find((each) => each.isFile() && isKustomization(each.name));
  return found && join(listed, found.name);
}

/** Follows no link below `top`, since one may lead anywhere. */
function statBelow(top: string, path: string): Stats | undefined {
  let folder = top;
  for (const name of relative(top, path).split(sep).slice(0, -1)) {
    folder = join(folder, name);
    if (!lstatSync(folder, { throwIfNoEntry: false })?.isDirectory()) return undefined;
  }
  return lstatSync(path, { throwIfNoEntry: false });
}
