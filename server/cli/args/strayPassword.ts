/** Keeps a password out of errors and requests, if it was typed as in `--user root PASSWORD`. */
import { existsSync } from 'node:fs';
import { cellText } from '#common/text/escape';
import { isListName } from '#diagnosis/errorLines/pastedText';
import type { Environment } from '../context';
import { CliError, usageError } from '../exit';
import { FROM_WHERE, type ConnectionFlags } from './connection';

export const STRAY_WORD = `unexpected word after --user NAME: put a name or file before --user; for a password, ${FROM_WHERE}`;

function wordsAfterUser(argv: readonly string[]): string[] {
  // The words after `--` may be those of another program.
  const own = argv.includes('--') ? argv.slice(0, argv.indexOf('--')) : argv;
  const words = own.flatMap((word) => (word.startsWith('--user=') ? ['--user', word] : word));
  return words.filter((word, at) => words[at - 2] === '--user' && /^[^-]/.test(word));
}

/** Any word with two dots could name a custom resource, so only others count. */
const isBuiltInList = (word: string): boolean => isListName(word) && !word.includes('.');

/**
 * Checks the operand right after the user's name, if we would ask for the password. Refuses a later
 * operand, which would be sent to etcd as an object's name. Returns a first one that we do not know:
 * it may be a custom resource, but no usage error may repeat it.
 */
export function checkStrayPassword(
  argv: readonly string[],
  [first, ...later]: readonly string[],
  given: ConnectionFlags,
  env: Environment,
): string | undefined {
  const asksForPassword =
    given.user !== undefined && given.passwordFile === undefined && !env['ETCDCTL_PASSWORD'];
  const words = asksForPassword ? wordsAfterUser(argv) : [];
  if (words.some((word) => word !== first && later.includes(word))) throw usageError(STRAY_WORD);

  return words.find((word) => word === first && !isBuiltInList(word) && !existsSync(word));
}

/** Replaces an error that repeats the word after the user's name, unless that is a flag, a command or a resource. */
export function withoutStrayPassword(
  error: unknown,
  argv: readonly string[],
  commands: readonly string[],
): unknown {
  if (!(error instanceof CliError)) return error;

  const isKnown = (word: string): boolean => commands.includes(word) || isBuiltInList(word);
  const isRepeated = (word: string): boolean => error.message.includes(cellText(word));
  return wordsAfterUser(argv).some((word) => isRepeated(word) && !isKnown(word))
    ? usageError(STRAY_WORD)
    : error;
}
