/** Commands that the user can paste. */
import { keepSlashes, shellWord, untrustedShellWord } from '#common/shellWord';

export interface Invocation {
  /** The command before the arguments: `etcd-list`, or `node start.mjs` in a checkout. */
  readonly program: string;
  readonly argv: readonly string[];
  /**
   * The connection has no TLS. Printed commands add `http://`, so that the variables of the shell
   * they are pasted into cannot turn it on.
   */
  readonly usesPlainText?: boolean;
}

const FLAGS_REPLACED_BY_TOKEN = ['--continue', '--resource-version', '--resource-version-match'];

const withHttp = (endpoints: string): string =>
  endpoints.replace(/[^,\s]+/g, (each) => (each.includes('://') ? each : `http://${each}`));

/** The command line that continues this invocation's list at `token`. */
export function continueCommand(invocation: Invocation, token: string): string {
  const { program, argv, usesPlainText = false } = invocation;
  const kept: string[] = [];
  for (let i = 0; i < argv.length; i++) {
    const word = argv[i] ?? '';
    if (FLAGS_REPLACED_BY_TOKEN.includes(word)) i++;
    else if (usesPlainText && word === '--endpoints') kept.push(word, withHttp(argv[++i] ?? ''));
    else if (usesPlainText && word.startsWith('--endpoints=')) {
      kept.push(`--endpoints=${withHttp(word.slice('--endpoints='.length))}`);
    } else if (!FLAGS_REPLACED_BY_TOKEN.some((flag) => word.startsWith(`${flag}=`)))
      kept.push(word);
  }
  const words = [program, ...kept.map(shellWord), untrustedShellWord(`--continue=${token}`)];
  return keepSlashes(words.join(' '));
}
