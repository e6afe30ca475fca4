/** Keeps a password out of errors and requests, if it was typed as in `--user root PASSWORD`. */
import { existsSync } from 'node:fs';
import { isListName } from '#diagnosis/errorLines/pastedText';
import type { Environment } from '../context';
import { usageError } from '../exit';
import { FROM_WHERE, type ConnectionFlags } from './connection';

export const STRAY_WORD = `unexpected word after --user NAME: put a name or file before --user; for a password, ${FROM_WHERE}`;

function wordsAfterUser(argv: readonly string[]): string[] {
  // The words after `--` may be those of another program.
  const own = argv.includes('--') ? argv.slice(0, argv.indexOf('--')) : argv;
  const words = own.flatMap((word) => (word.startsWith('--user=') ? ['--user', word] : word));
  return words.filter((word, at) => words[at - 2] === '--user' && /^[^-]/.test(word));
}

/**
 * Returns the words after the user's name that no usage error may repeat. Any word with two dots
 * could name a custom resource, so it counts too.
 */
export function findPossiblePasswords(
  argv: readonly string[],
  commands: readonly string[],
): string[] {
  const isKnown = (word: string): boolean =>
    commands.includes(word) || (isListName(word) && !word.includes('.')) || existsSync(word);
  return wordsAfterUser(argv).filter((word) => !isKnown(word));
}

export const asksForPassword = (
  { user, passwordFile }: ConnectionFlags,
  env: Environment,
): boolean => user !== undefined && passwordFile === undefined && !env['ETCDCTL_PASSWORD'];

/** Refuses a later operand right after the user's name. As an object's name, it would be sent to etcd. */
export function refuseStrayPassword(
  argv: readonly string[],
  [first, ...later]: readonly string[],
): void {
  const isStray = (word: string): boolean => word !== first && later.includes(word);
  if (wordsAfterUser(argv).some(isStray)) throw usageError(STRAY_WORD);
}
