/** The files that `lint` is given: single ones, whole folders, standard input. */
import { stat } from 'node:fs/promises';
import { basename, dirname, resolve } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { decodeText } from '#common/files/decodedText';
import { manifestFiles, readAtOnce, type UnreadableFolder } from '#common/files/manifestFiles';
import { MAX_FILE_BYTES } from '#common/files/smallFile';
import type { Context } from '../context';
import { usageError } from '../exit';
import { MAX_TEXT_BYTES, readText, STDIN, UnreadableFileError } from '../files/readText';
import { whyUnreadable } from '#engine/notices/unreadableFile';

export interface FoundFile {
  readonly path: string;
  /** The user named the file itself, not a folder above it. */
  readonly isNamed: boolean;
}

/**
 * Yields each file once, in the order given. Yields an error for an unreadable folder. Rejects with
 * a usage error before the first file if a path does not exist.
 */
export async function* findFiles(
  paths: readonly string[],
): AsyncGenerator<FoundFile | UnreadableFileError> {
  const given: { path: string; isFolder: boolean }[] = [];
  for (const path of paths) {
    given.push({ path, isFolder: path !== STDIN && (await isFolder(path)) });
  }

  const seen = new Set<string>();
  for (const { path, isFolder } of given) {
    for await (const found of isFolder ? manifestFiles(path) : [path]) {
      if (typeof found !== 'string') {
        yield unreadable(found);
        continue;
      }

      const whole = found === STDIN ? STDIN : resolve(found);
      if (!seen.has(whole)) yield { path: found, isNamed: !isFolder };
      seen.add(whole);
    }
  }
}

/** Rejects with a usage error if the path does not exist. */
export async function isFolder(path: string): Promise<boolean> {
  try {
    return (await stat(path)).isDirectory();
  } catch (error) {
    throw usageError(unreadable({ folder: path, error }).message, { cause: error });
  }
}

/** The file or folder whose findings a given path asks for. A Chart.yaml stands for its templates. */
export const reportedBelow = (path: string): string =>
  basename(path) === 'Chart.yaml' ? dirname(path) : path;

export function unreadable({ folder, error }: UnreadableFolder): UnreadableFileError {
  return new UnreadableFileError(folder, whyUnreadable(error, MAX_TEXT_BYTES), { cause: error });
}

/** Reads a manifest's text. Rejects like `readText`. */
export async function readManifest(path: string, context: Context): Promise<string> {
  // Lets Node.js handle signals.
  await nextTurn();
  const bytes = path === STDIN ? undefined : readAtOnce(path, MAX_FILE_BYTES);
  if (bytes === undefined) return readText(path, context);
  return decodeText(bytes);
}
