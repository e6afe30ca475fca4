/** Keeps a password out of errors and requests, if it was typed as in `--user root PASSWORD`. */
import { cellText } from '#common/text/escape';
import { isListName } from '#diagnosis/errorLines/pastedText';
import type { Environment } from '../context';
import { CliError, usageError } from '../exit';
import { FROM_WHERE, type ConnectionFlags } from './connection';

const STRAY_WORD = `unexpected word after --user NAME: put a name or file before --user; for a password, ${FROM_WHERE}`;

function wordsAfterUser(argv: readonly string[]): string[] {
  // The words after `--` may be those of another program.
  const own = argv.includes('--') ? argv.slice(0, argv.indexOf('--')) : argv;
  const words = own.flatMap((word) => (word.startsWith('--user=') ? ['--user', word] : word));
  return words.filter((word, at) => words[at - 2] === '--user' && /^[^-]/.test(word));
}

/**
 * Refuses a later operand right after the user's name, if we would ask for the password. As an
 * object's name or a file, it would be sent to etcd or quoted.
 */
export function refuseStrayPassword(
  argv: readonly string[],
  [first, ...later]: readonly string[],
  given: ConnectionFlags,
  env: Environment,
): void {
  const asksForPassword =
    given.user !== undefined && given.passwordFile === undefined && !env['ETCDCTL_PASSWORD'];
  const isStray = (word: string): boolean => word !== first && later.includes(word);
  if (asksForPassword && wordsAfterUser(argv).some(isStray)) throw usageError(STRAY_WORD);
}

/** Replaces an error that repeats the word after the user's name, unless that is a flag, a command or a resource. */
export function withoutStrayPassword(
  error: unknown,
  argv: readonly string[],
  commands: readonly string[],
): unknown {
  if (!(error instanceof CliError)) return error;

  // Any word with two dots could name a custom resource.
  const isKnown = (word: string): boolean =>
    commands.includes(word) || (isListName(word) && !word.includes('.'));
  const isRepeated = (word: string): boolean => error.message.includes(cellText(word));
  return wordsAfterUser(argv).some((word) => isRepeated(word) && !isKnown(word))
    ? usageError(STRAY_WORD)
    : error;
}
