/** Commands that the user can paste. */
import { keepSlashes, untrustedShellWord } from '#common/shell/shellWord';
import { OWN_FILTERS } from '#common/text/listFilters';
import { namespaceForToken } from '#engine/lists/namespaceField';
import type { ListRequest } from '#engine/lists/request';

export interface Invocation {
  /** The command before the arguments: `etcd-list`, or `node start.mjs` in a checkout. */
  readonly program: string;
  readonly argv: readonly string[];
  /**
   * The connection has no TLS. Printed commands add `http://`, so that the variables of the shell
   * they are pasted into cannot turn it on.
   */
  readonly usesPlainText?: boolean;
  /** The list that the arguments ask for, if they are those of `get`. */
  readonly list?: ListRequest;
  /** What the user typed, if `argv` is the `get` for one query of `run`. */
  readonly typedArgv?: readonly string[];
  readonly source?: GivenSource;
  /** `demo`, its flags and `--`. */
  readonly demo?: readonly string[];
}

export interface GivenSource {
  /** False if neither a flag nor a variable names an etcd or a snapshot. */
  readonly namesEtcd: boolean;
  /** For each command, those of the source's given flags that it accepts. */
  readonly flags: ReadonlyMap<string, readonly string[]>;
}

export const commandLine = (words: readonly string[], { program }: Invocation): string =>
  keepSlashes([program, ...words.map(untrustedShellWord)].join(' '));

/** The arguments that run a command in the demo, if this one runs there. */
export const demoWords = ({ demo = [] }: Invocation): readonly string[] => demo;

const FLAGS_REPLACED_BY_TOKEN = ['--continue', '--resource-version', '--resource-version-match'];

const withHttp = (endpoints: string): string =>
  endpoints.replace(/[^,\s]+/g, (each) => (each.includes('://') ? each : `http://${each}`));

/** Adds `-n` to the arguments. Drops `-A`, which would overrule it, even from joined flags such as `-Aoname`. */
function inNamespace(argv: readonly string[], namespace: string): string[] {
  const kept = argv.flatMap((word, at) => {
    // The value of `--contains` is free text, even if it looks like `-A`.
    if (OWN_FILTERS.some(({ flag }) => flag === argv[at - 1])) return [word];
    if (/^(?:-A|--all-namespaces)(?:=|$)/.test(word)) return [];
    return [word.replace(/^(-[wy]*)A/, '$1')];
  });
  return [...kept, '-n', namespace];
}

/** The command line that continues this invocation's list at `token`. */
export function continueCommand(invocation: Invocation, token: string): string {
  const { list, usesPlainText = false } = invocation;
  const namespace = list && namespaceForToken(list, token);
  const argv = namespace === undefined ? invocation.argv : inNamespace(invocation.argv, namespace);
  const kept: string[] = [];
  for (let i = 0; i < argv.length; i++) {
    const word = argv[i] ?? '';
    if (FLAGS_REPLACED_BY_TOKEN.some((flag) => word.startsWith(`${flag}=`))) continue;

    if (FLAGS_REPLACED_BY_TOKEN.includes(word)) {
      // Skip the flag's value too, which is the next word.
      i++;
    } else if (usesPlainText && word === '--endpoints') {
      i++;
      kept.push(word, withHttp(argv[i] ?? ''));
    } else if (usesPlainText && word.startsWith('--endpoints=')) {
      kept.push(`--endpoints=${withHttp(word.slice('--endpoints='.length))}`);
    } else {
      kept.push(word);
    }
  }

  return commandLine([...kept, `--continue=${token}`], invocation);
}
