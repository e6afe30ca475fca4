/** Imports a connection from etcdctl's variables, and from a command line of etcdctl. */
import { splitShell } from '../language/shell/splitCommand';
import {
  checkedEndpoints,
  ImportError,
  isPlainText,
  type ImportedConnection,
} from './importedConnection';

/** etcdctl's global flags that describe a connection. */
const FLAGS = [
  'endpoints',
  'cacert',
  'cert',
  'key',
  'user',
  'password',
  'insecure-transport',
  'insecure-skip-tls-verify',
] as const;
type Flag = (typeof FLAGS)[number];
type Values = ReadonlyMap<Flag, string>;

export const variableOf = (flag: Flag): string =>
  `ETCDCTL_${flag.toUpperCase().replaceAll('-', '_')}`;

/** Throws `ImportError` without any of them. */
export function connectionFromEnvironment(
  env: Readonly<Record<string, string | undefined>>,
): ImportedConnection {
  const values = new Map(
    FLAGS.map((flag) => [flag, env[variableOf(flag)] ?? ''] as const).filter(
      ([, value]) => value !== '',
    ),
  );
  if (values.size > 0) return connectionOf(values);
  throw new ImportError(
    'No ETCDCTL_ variable is set here. Set ETCDCTL_ENDPOINTS before you start this program.',
  );
}

/**
 * Takes what people paste: several lines with `export`, a prompt, `sudo`, or `kubectl exec` before the
 * command. Of several etcdctl commands, the first with flags for a connection counts. Throws `ImportError`.
 */
export function connectionFromCommand(text: string): ImportedConnection {
  const commands = commandsOf(text);
  const values = new Map<Flag, string>();
  for (const word of commands.flat()) takeVariable(values, word);
  const calls = commands.map(etcdctlArguments).filter((words) => words !== undefined);
  if (calls.length === 0 && values.size === 0) {
    throw new ImportError('There is no etcdctl command in this text. Paste one with its flags.');
  }
  for (const words of calls) {
    const flags = flagsOf(words);
    if (flags.size > 0) return connectionOf(new Map([...values, ...flags]));
  }
  return connectionOf(values);
}

interface Word {
  readonly text: string;
  readonly isCertain: boolean;
}

function etcdctlArguments(words: readonly Word[]): readonly Word[] | undefined {
  const program = words.findIndex(({ text }) => /(?:^|[/\\])etcdctl(?:\.exe)?$/i.test(text));
  return program < 0 ? undefined : words.slice(program + 1);
}

/** Web pages have non-breaking spaces in their commands, which no shell splits at. */
const ODD_BLANKS = /[^\S \t\r\n]/g;

/** A prompt would be read as a comment or a program. */
const PROMPT = /^[ \t]*(?:\S*[$#>%]|PS [^>\n]*>)[ \t]+/gm;

/** Operators that end a command, or first what may contain them: quotes, escapes, comments and redirections. */
const COMMAND_END =
  /(\$'(?:\\.|[^'\\\r\n])*'|'[^'\r\n]*'|"(?:\\.|[^"\\\r\n])*"|\\.|(?<!\S)#.*|[<>]&|&>)|[;|&]+/g;

function commandsOf(text: string): Word[][] {
  const lines = text
    .replace(ODD_BLANKS, ' ')
    .replace(PROMPT, '')
    .replace(COMMAND_END, (_, kept: string | undefined) => kept ?? '\n');
  const commands: Word[][] = [];
  for (let at = 0; at < lines.length;) {
    const { words, end } = splitShell(lines, at, lines.length);
    const command: Word[] = [];
    for (const { text: word, isCertain } of words) {
      // The command of a shell: sh -c "etcdctl …".
      if (/\betcdctl\s/.test(word.text)) commands.push(...commandsOf(word.text));
      // An input box of one line joins lines: a backslash at their end is then followed by a space.
      else command.push({ text: word.text.trim(), isCertain });
    }
    // PowerShell goes on in the next line without a backslash.
    if (command[0]?.text.startsWith('-')) commands.at(-1)?.push(...command);
    else commands.push(command);
    at = end + 1;
  }
  return commands;
}

function takeVariable(values: Map<Flag, string>, { text, isCertain }: Word): void {
  const [, name, value = ''] = /^(ETCDCTL_\w+)=(.*)$/s.exec(text) ?? [];
  const flag = FLAGS.find((each) => variableOf(each) === name);
  if (flag !== undefined) values.set(flag, expanded(variableOf(flag), value, isCertain));
}

function flagsOf(words: readonly Word[]): Values {
  const values = new Map<Flag, string>();
  words.forEach(({ text, isCertain }, i) => {
    const [, name, value] = /^--([^=]+)(?:=(.*))?$/s.exec(text) ?? [];
    const flag = FLAGS.find((each) => each === name);
    if (flag === undefined) return;
    if (value !== undefined) values.set(flag, expanded(`--${flag}`, value, isCertain));
    else if (flag.startsWith('insecure-')) values.set(flag, 'true');
    else {
      const next = words[i + 1];
      values.set(flag, expanded(`--${flag}`, next?.text ?? '', next?.isCertain ?? true));
    }
  });
  return values;
}

function expanded(name: string, value: string, isCertain: boolean): string {
  if (isCertain) return value;
  throw new ImportError(
    `The value of ${name} has a shell variable or command. Replace it with its value.`,
  );
}

function connectionOf(values: Values): ImportedConnection {
  const scheme = /^(?:0|f|false)$/i.test(values.get('insecure-transport') ?? '') ? 'https://' : '';
  const endpoints = (values.get('endpoints') ?? '127.0.0.1:2379')
    .split(',')
    .map((endpoint) => endpoint.trim())
    .filter((endpoint) => endpoint !== '')
    .map((endpoint) => (endpoint.includes('://') ? endpoint : `${scheme}${endpoint}`));
  return {
    name: '',
    endpoints: checkedEndpoints(endpoints),
    // etcdctl ignores them when the endpoints say http://.
    ...(isPlainText(endpoints) ? {} : tlsOf(values)),
    ...userOf(values),
    notes: [],
  };
}

function tlsOf(values: Values): Pick<ImportedConnection, 'ca' | 'cert' | 'key' | 'skipVerify'> {
  const [ca, cert, key] = [values.get('cacert'), values.get('cert'), values.get('key')];
  const skips = /^(?:1|t|true)$/i.test(values.get('insecure-skip-tls-verify') ?? '');
  return {
    ...(ca ? { ca } : {}),
    ...(cert ? { cert } : {}),
    ...(key ? { key } : {}),
    ...(skips && { skipVerify: true }),
  };
}

/** Without `--password`, `--user` is `name:password`. */
function userOf(values: Values): Pick<ImportedConnection, 'user' | 'password'> {
  const written = values.get('user') ?? '';
  if (written === '') return {};
  const password = values.get('password');
  if (password !== undefined) return { user: written, password };
  const colon = written.indexOf(':');
  if (colon < 0) return { user: written };
  return { user: written.slice(0, colon), password: written.slice(colon + 1) };
}
