import { keepSlashes, untrustedShellWord } from '#common/shellWord';
import type { Context } from './context';

/** A quoted command that reads the same source as this one. */
export function sameSourceCommand(
  start: readonly string[],
  plan: { readonly connectionWords: readonly string[]; readonly skipUnreadable: boolean },
  { invocation }: Context,
): string {
  const words = [...start, ...plan.connectionWords];
  if (plan.skipUnreadable) words.push('--skip-unreadable');
  return keepSlashes([invocation.program, ...words.map(untrustedShellWord)].join(' '));
}
