/** Reads the text of a file or of standard input. */
import { addAbortSignal } from 'node:stream';
import { decodedText, decodeText, whyNotText } from '#common/files/decodedText';
import { readAtMost, readPieces, readSmallFile } from '#common/files/smallFile';
import { cellText } from '#common/text/escape';
import { unpackGzip } from '#common/archives/unpackGzip';
import type { Context } from '../context';
import { whyUnreadable } from '#engine/notices/unreadableFile';
import { usageError } from '../exit';

export const MAX_TEXT_BYTES = 64 * 1024 * 1024;

export const STDIN = '-';

export function shownName(path: string): string {
  if (path === '') return '""';
  return path === STDIN ? 'standard input' : cellText(path);
}

export class UnreadableFileError extends Error {
  override readonly name = 'UnreadableFileError';
  constructor(
    readonly path: string,
    readonly why: string,
    options?: ErrorOptions,
  ) {
    super(`${shownName(path)} cannot be read: ${why}`, options);
  }
}

/** Reads a file or standard input. Rejects with `UnreadableFileError`, or the signal's reason as soon as it aborts. */
export async function readText(
  path: string,
  { stdin, signal }: Pick<Context, 'stdin' | 'signal'>,
): Promise<string> {
  try {
    const bytes =
      path === STDIN
        ? await readAtMost(addAbortSignal(signal, stdin), MAX_TEXT_BYTES)
        : await readSmallFile(path, { signal, pipes: true, largest: MAX_TEXT_BYTES });
    return decodeText(bytes);
  } catch (error) {
    signal.throwIfAborted();
    throw new UnreadableFileError(path, whyUnreadable(error, MAX_TEXT_BYTES), { cause: error });
  }
}

/** Reads a file or standard input of any size, in pieces. Unpacks gzip. */
export function streamText(
  file: string,
  { stdin, signal }: Pick<Context, 'stdin' | 'signal'>,
): AsyncIterable<string> {
  const pieces =
    file === STDIN
      ? (addAbortSignal(signal, stdin) as AsyncIterable<Buffer>)
      : readPieces(file, { signal, pipes: true });
  return decodedText(unpackGzip(pieces));
}

/** Reads a file or standard input. Throws `CliError` if it is unreadable or not text. */
export async function readTextFile(file: string, context: Context): Promise<string> {
  try {
    const text = await readText(file, context);
    const why = whyNotText(text);
    if (why !== undefined) throw new UnreadableFileError(file, `it ${why}`);
    return text;
  } catch (error) {
    if (!(error instanceof UnreadableFileError)) throw error;

    throw usageError(error.message, { cause: error });
  }
}
