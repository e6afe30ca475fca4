/** Parses `list`: exactly one request, with the flags of `etcd-list get`. */
import { FILTERS } from '../../common/listFilters';
import { nearest } from '../../common/nearest';
import { cellText } from '../../kube/print/cellText';
import { diagnostic, type Diagnostic } from '../diagnostics';
import {
  connectionFlag,
  CONNECTION_HAS_NO_EFFECT,
  flagWithoutEffect,
  OUTPUT_HAS_NO_EFFECT,
  refusedFlag,
  ignoredFlag,
  requestFlag,
  type Flag,
} from '../shell/flags';
import { splitShell } from '../shell/splitCommand';
import { wordPart, type ShellWord } from '../shell/words';
import { documentSpan } from '../text/mappedText';
import { append } from './append';
import {
  commandTokens,
  parseCommand,
  FlagUses,
  splitsCleanly,
  wordInCommand,
  shellDiagnostics,
  withoutUncertain,
  type Command,
} from './commandRequest';
import type { QueryRequest } from './model';
import { pagingOf } from './paging';
import type {
  ParsedRequestAndEnd,
  RequestedResource,
  RequestOption,
  RequestOptions,
  OptionValue,
} from './parsedRequest';
import { joinReferences } from './references';

const OPTION_FLAGS: readonly (readonly [string, RequestOption])[] = [
  ['namespace', 'namespace'],
  ...FILTERS.map(({ flag, name }) => [flag.slice(2), name] as const),
  ['limit', 'limit'],
  ['continue', 'continue'],
  ['resource-version', 'resourceVersion'],
  ['resource-version-match', 'resourceVersionMatch'],
];

/** Reads the request whose first word, `list`, stands at this offset. */
export function parseListCommand(text: string, start: number, limit: number): ParsedRequestAndEnd {
  const { shell, diagnostics: split } = joinReferences(text, splitShell(text, start, limit));
  const keywords = shell.words.slice(0, 1);
  const command: Command = { ...parseCommand(text, shell, LIST_FLAGS), keywords, verbs: [] };
  const uses = new FlagUses(command.uses, 'list');
  const anchor = keywords[0]?.span ?? { start, end: start };
  const diagnostics = [...shellDiagnostics(text, shell), ...split, ...command.diagnostics];
  append(diagnostics, uses.diagnostics);
  append(diagnostics, uses.effectDiagnostics());
  const named: Diagnostic[] = [];
  const target = parseResource(command, anchor, named);
  if (splitsCleanly(text, shell)) append(diagnostics, named);
  const options = withoutUncertain(optionsOf(uses), shell);
  const follow = uses.isOn('follow') ? uses.get('follow')?.name : undefined;
  const paging = pagingOf(follow, options.get('limit')?.text.text, diagnostics);
  const request = {
    form: 'list' as const,
    anchor,
    span: { start, end: shell.words.at(-1)?.span.end ?? start },
    resource: target,
    options,
    allNamespaces: uses.isOn('all-namespaces'),
    withoutNamespace: 'all' as const,
    pageSize: undefined,
    paging,
    readMode: readModeOf(uses, diagnostics),
    skipUnreadable: uses.isOn('skip-unreadable'),
    diagnostics,
    semanticTokens: [...commandTokens(command), ...resourceTokens(command)],
    wordAt: (offset: number) => wordInCommand(command, offset),
  };
  return { request, end: shell.comment?.end ?? shell.end };
}

function optionsOf(uses: FlagUses): RequestOptions {
  const options = new Map<RequestOption, OptionValue>();
  for (const [flag, option] of OPTION_FLAGS) {
    const stated = uses.stated(flag);
    if (stated !== undefined) options.set(option, stated);
  }
  return options;
}

function readModeOf(uses: FlagUses, diagnostics: Diagnostic[]): QueryRequest['readMode'] {
  const stated = uses.stated('stream');
  const modes = { auto: 'auto', on: 'stream', off: 'pages' } as const;
  const text = stated?.text.text ?? 'auto';
  if (stated === undefined || text === 'auto' || text === 'on' || text === 'off') {
    return modes[text as keyof typeof modes];
  }
  const close = nearest(text, Object.keys(modes), 1)[0];
  const hint = close === undefined ? '' : `; did you mean ${close}?`;
  const message = `--stream "${cellText(text)}" is none of auto, on, off${hint}`;
  diagnostics.push(diagnostic('query', message, documentSpan(stated.text)));
  return 'auto';
}

function wordValue(word: ShellWord): OptionValue {
  return { text: wordPart(word, 0), anchor: word.span };
}

function parseResource(
  { operands }: Command,
  anchor: Diagnostic['span'],
  diagnostics: Diagnostic[],
): RequestedResource | undefined {
  const [first, second] = operands;
  if (first === undefined) {
    const message = 'list needs a resource, such as pods, or a prefix, such as /registry/pods/.';
    diagnostics.push(diagnostic('query', message, anchor));
    return undefined;
  }
  if (second !== undefined) {
    diagnostics.push(
      diagnostic(
        'query',
        `list takes one resource or prefix: "${cellText(second.text.text)}" is a second one. To filter, use -l or --field-selector.`,
        second.span,
      ),
    );
  }
  const resource = wordValue(first);
  const { text } = first.text;
  if (text.startsWith('/')) return { kind: 'prefix', prefix: resource };
  const wrong = resourceProblem(text);
  if (wrong === undefined) return { kind: 'word', resource, name: undefined };
  diagnostics.push(diagnostic('query', wrong, first.span));
  return undefined;
}

function resourceProblem(text: string): string | undefined {
  if (text.includes(',')) {
    return `"${cellText(text)}" names several resources: each list reads one, so write a block for each.`;
  }
  if (!text.includes('/')) return undefined;
  const [, name = ''] = text.split('/');
  return `list cannot get an object by name: use --field-selector metadata.name=${cellText(name)}, or kubectl get.`;
}

function resourceTokens({ operands }: Command) {
  return operands.slice(0, 1).map(({ span, text }) => ({
    span,
    type: text.text.startsWith('/') ? ('string' as const) : ('type' as const),
  }));
}

// Flags of `list`: those of `etcd-list get`, where they say what is requested.

export const LIST_FLAGS: readonly Flag[] = [
  requestFlag('-n --namespace', 'namespace', 'Namespace (default: all namespaces)'),
  requestFlag('-A --all-namespaces', 'switch', 'All namespaces, also if -n is given'),
  ...FILTERS.map(({ flag, shortFlag, syntax, description }) =>
    requestFlag(shortFlag ? `${shortFlag} ${flag}` : flag, syntax, description),
  ),
  requestFlag('--limit', 'whole', 'Read one page of up to n objects (default: all in one read)'),
  requestFlag('--follow', 'switch', 'With --limit, read all pages'),
  requestFlag('--continue', 'token', 'Start at this continue token'),
  requestFlag('--resource-version', 'version', 'Read at this resource version, or a later one'),
  requestFlag('--resource-version-match', 'match', 'How to match it: Exact or NotOlderThan'),
  requestFlag('--stream', 'stream', 'Use RangeStream: auto, on or off'),
  requestFlag('--skip-unreadable', 'switch', 'Skip objects that cannot be read, and name them'),
  refusedFlag(
    '--chunk-size',
    'whole',
    'Read all objects in pages of n',
    'list makes one request: use --limit, and add --follow to read all pages.',
  ),
  flagWithoutEffect('-o --output', 'text', 'Output format', OUTPUT_HAS_NO_EFFECT),
  flagWithoutEffect('--receipt', 'text', 'Receipt format', OUTPUT_HAS_NO_EFFECT),
  ignoredFlag('--show-secrets', 'switch', 'Show the values of Secrets'),
  ignoredFlag('--show-managed-fields', 'switch', 'Show managedFields in JSON and YAML'),
  refusedFlag(
    '--serve-from',
    'text',
    'Read from etcd or a watch cache',
    'Query files always read etcd: remove this flag, or use etcd-list get or the panel for a watch cache.',
  ),
  ignoredFlag('--watch-cache-limit', 'text', 'Maximum memory of the watch cache'),
  refusedFlag(
    '--feature-gates',
    'text',
    'API server feature gates',
    'Query files use the feature gates in the settings: remove this flag, or use etcd-list get.',
  ),
  ignoredFlag('--explain', 'switch', 'Estimate the cost first, and compare'),
  connectionFlag('endpoints', 'etcd endpoints'),
  connectionFlag('cacert', 'CA certificate file'),
  connectionFlag('cert', 'Client certificate file'),
  connectionFlag('key', 'Key file of the client certificate'),
  connectionFlag('user', 'etcd user'),
  connectionFlag('password-file', 'Password file'),
  connectionFlag('dial-timeout', 'Timeout to connect'),
  connectionFlag('command-timeout', 'Timeout of each etcd request'),
  connectionFlag('encryption-config', "The API server's EncryptionConfiguration"),
  connectionFlag('root', 'Storage root of the API server'),
  connectionFlag('byte-budget', 'Maximum size of an etcd response'),
  connectionFlag('from-manifest', 'Connect as this manifest does'),
  connectionFlag('snapshot', 'Snapshot file to read'),
  connectionFlag('context', 'kubectl context to list through'),
  flagWithoutEffect(
    '--insecure-skip-tls-verify',
    'switch',
    "Don't verify the server certificate",
    CONNECTION_HAS_NO_EFFECT,
  ),
  flagWithoutEffect('--insecure-transport', 'switch', 'Use plain text', CONNECTION_HAS_NO_EFFECT),
  flagWithoutEffect('--serializable', 'switch', 'Use serializable reads', CONNECTION_HAS_NO_EFFECT),
];
