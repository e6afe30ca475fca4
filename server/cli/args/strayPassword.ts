/** Keeps a password out of usage errors, if it was typed as in `--user root PASSWORD`. */
import { cellText } from '#common/text/escape';
import { isListName } from '#diagnosis/errorLines/pastedText';
import { CliError, usageError } from '../exit';
import { FROM_WHERE } from './connection';

const STRAY_WORD = `unexpected word after --user NAME: for a password, ${FROM_WHERE}`;

/** Replaces an error that repeats the word after the user's name, unless that is a flag, a command or a resource. */
export function withoutStrayPassword(
  error: unknown,
  argv: readonly string[],
  commands: readonly string[],
): unknown {
  if (!(error instanceof CliError)) return error;

  const words = argv.flatMap((word) => (word.startsWith('--user=') ? ['--user', word] : word));
  const afterUser = words.filter((word, at) => words[at - 2] === '--user' && /^[^-]/.test(word));

  // Any word with two dots could name a custom resource.
  const isKnown = (word: string): boolean =>
    commands.includes(word) || (isListName(word) && !word.includes('.'));
  const isRepeated = (word: string): boolean => error.message.includes(cellText(word));
  return afterUser.some((word) => isRepeated(word) && !isKnown(word))
    ? usageError(STRAY_WORD)
    : error;
}
