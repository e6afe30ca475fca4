/** Explains why a file cannot be read. */
import { TarError } from '#common/archives/tarEntries';
import { cellText } from '#common/text/escape';
import { mebibytes } from '#common/text/numbers';
import { GzipError } from '#common/archives/unpackGzip';
import { UnpackLimitError } from '#common/archives/unpackLimit';
import { ZipError } from '#common/archives/zipEntries';

const REASONS: ReadonlyMap<string, string> = new Map([
  ['ENOENT', 'there is no such file'],
  ['EISDIR', 'it is a folder'],
  ['ENOTDIR', 'part of its path is not a folder'],
  ['EACCES', 'permission denied'],
  ['EPERM', 'permission denied'],
  ['ELOOP', 'its symbolic links form a loop'],
  ['ENAMETOOLONG', 'its name is too long'],
  ['EMFILE', 'too many files are open'],
  ['EIO', 'input/output error'],
  ['NOT_A_FILE', 'it is neither a file nor a pipe'],
]);

/** Words an error of `readSmallFile` or Node. `largest` is in bytes, a whole number of MiB. */
export function whyUnreadable(error: unknown, largest: number): string {
  if (
    error instanceof GzipError ||
    error instanceof TarError ||
    error instanceof ZipError ||
    error instanceof UnpackLimitError
  ) {
    return error.message;
  }

  const { code = 'unreadable', path = '' } = (error ?? {}) as NodeJS.ErrnoException;

  // No name on Windows has a quote, but "C:\my logs\" arrives with one.
  if (process.platform === 'win32' && path.includes('"')) {
    return 'Windows reads \\" as a quote, so remove the backslash at the end of the path';
  }

  if (process.platform === 'win32' && code === 'ENOENT' && /(?:^|\\)'/.test(path)) {
    return 'there is no such file, and cmd.exe reads only double quotes';
  }

  if (code === 'TOO_LARGE') return `it is larger than ${mebibytes(largest)}`;
  return REASONS.get(code) ?? cellText(code);
}
