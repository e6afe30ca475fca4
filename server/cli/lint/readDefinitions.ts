/** Reads the definitions of custom resources among the files, so that selectors in the others can be checked. */
import { stat } from 'node:fs/promises';
import { mergeDefinitions } from '../../language/knownResources';
import { customDefinitions } from '../../language/manifest/customDefinitions';
import type { KnownCustomResource } from '../../language/query/options';
import type { Context } from '../context';
import { interruptible } from '../interruptible';
import { readText, STDIN, UnreadableFileError } from '../readText';
import { findFiles } from './files';

export async function readDefinitions(
  paths: readonly string[],
  context: Context,
): Promise<KnownCustomResource[]> {
  const found: KnownCustomResource[][] = [];
  for await (const file of findFiles(paths)) {
    context.signal.throwIfAborted();
    if (file instanceof UnreadableFileError || file.path === STDIN) continue;
    found.push(await definitionsIn(file.path, context));
  }
  return mergeDefinitions(found.flat());
}

/** A pipe can be read only once, and a file that cannot be read is reported where it is checked. */
async function definitionsIn(path: string, context: Context): Promise<KnownCustomResource[]> {
  try {
    if (!(await stat(path)).isFile()) return [];
    const text = await readText(path, context);
    return await interruptible(() => customDefinitions(text), context.signal, text.length);
  } catch (error) {
    context.signal.throwIfAborted();
    if (error instanceof UnreadableFileError || isSystemError(error)) return [];
    throw error;
  }
}

function isSystemError(error: unknown): boolean {
  return error instanceof Error && 'code' in error;
}
