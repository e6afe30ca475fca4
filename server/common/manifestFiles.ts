/** Finds the YAML, JSON and query files below a folder. */
import type { Dirent } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { extname, join } from 'node:path';

const EXTENSIONS: ReadonlySet<string> = new Set(['.yaml', '.yml', '.json', '.etcdlist']);

export const SKIPPED_FOLDERS: ReadonlySet<string> = new Set(['node_modules', '.git', 'vendor']);

export interface UnreadableFolder {
  readonly folder: string;
  readonly error: unknown;
}

export function hasManifestExtension(path: string): boolean {
  return EXTENSIONS.has(extname(path).toLowerCase());
}

/**
 * Yields the files of a folder by name, then those of its subfolders, until `mayEnter` refuses one.
 * Does not follow links.
 */
export async function* manifestFiles(
  root: string,
  mayEnter: (folder: string) => boolean = () => true,
): AsyncGenerator<string | UnreadableFolder> {
  const waiting = [root];
  for (;;) {
    const folder = waiting.pop();
    if (folder === undefined || !mayEnter(folder)) return;
    try {
      const entries = await readdir(folder, { withFileTypes: true });
      yield* sortedPaths(folder, entries.filter(isManifest));
      waiting.push(...sortedPaths(folder, entries.filter(isSearched)).reverse());
    } catch (error) {
      yield { folder, error };
    }
  }
}

const isManifest = (entry: Dirent): boolean => entry.isFile() && hasManifestExtension(entry.name);

const isSearched = (entry: Dirent): boolean =>
  entry.isDirectory() && !SKIPPED_FOLDERS.has(entry.name);

function sortedPaths(folder: string, entries: readonly Dirent[]): string[] {
  return entries.map(({ name }) => join(folder, name)).sort();
}
