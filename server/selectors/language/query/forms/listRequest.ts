/** Parses `list`: exactly one request, with the flags of `etcd-list get`. */
import { FILTERS } from '#common/text/listFilters';
import { nearest } from '#common/input/nearest';
import { cellText } from '#common/text/escape';
import { diagnostic, type Diagnostic } from '../../diagnostics';
import { OUTPUT_HAS_NO_EFFECT, type ShellFlag } from '../../shell/flags';
import { RUNS_FIRST_LIST } from '../../shell/kubectlFlags';
import { wordPart } from '#common/shell/words';
import { documentSpan } from '#common/sourceText/mappedText';
import { append } from '../append';
import {
  commandTokens,
  parseCommand,
  type FlagUses,
  wordInCommand,
  withoutUncertain,
  type ParsedCommand,
} from './commandRequest';
import { GET_FLAGS } from './getFlags';
import type { QueryRequest } from '../model';
import { pagingOf } from '../paging';
import type {
  ParsedRequestAndEnd,
  RequestedResource,
  RequestOption,
  QueryOptions,
  OptionValue,
  ParsedRequest,
} from '../parsedRequest';

const OPTION_FLAGS: readonly (readonly [string, RequestOption])[] = [
  ['namespace', 'namespace'],
  ...FILTERS.map(({ flag, name }) => [flag.slice(2), name] as const),
  ['limit', 'limit'],
  ['continue', 'continue'],
  ['resource-version', 'resourceVersion'],
  ['resource-version-match', 'resourceVersionMatch'],
];

/** Parses the request that starts with `list` at this offset. */
export function parseListCommand(text: string, start: number, limit: number): ParsedRequestAndEnd {
  const command = parseCommand(text, { start, end: limit }, 'list', LIST_FLAGS);
  const { uses, diagnostics, anchor, span, end } = command;
  const named: Diagnostic[] = [];
  const resource = parseResource(command, named);

  // If a shell splits the words wrongly, errors about the resource would only follow from that.
  if (command.splitsCleanly) append(diagnostics, named);
  const options = withoutUncertain(optionsOf(uses), command);
  const follow = uses.isOn('follow') ? uses.get('follow')?.name : undefined;
  const paging = pagingOf(follow, options.get('limit')?.text.text, diagnostics);
  const request: ParsedRequest = {
    form: 'list',
    anchor,
    span,
    resource,
    options,
    allNamespaces: uses.isOn('all-namespaces'),
    paging,
    readMode: readModeOf(uses, diagnostics),
    skipUnreadable: uses.isOn('skip-unreadable'),
    cluster: uses.cluster(),
    diagnostics,
    semanticTokens: [...commandTokens(command), ...resourceTokens(command)],
    wordAt: (offset) => wordInCommand(command, offset),
  };
  return { request, end };
}

function optionsOf(uses: FlagUses): QueryOptions {
  const options = new Map<RequestOption, OptionValue>();
  for (const [flag, option] of OPTION_FLAGS) {
    const stated = uses.stated(flag);
    if (stated !== undefined) options.set(option, stated);
  }

  return options;
}

function readModeOf(uses: FlagUses, diagnostics: Diagnostic[]): QueryRequest['readMode'] {
  const stated = uses.stated('stream');
  if (stated === undefined) return 'auto';

  const modes = { auto: 'auto', on: 'stream', off: 'pages' } as const;
  const { text } = stated.text;
  if (text === 'auto' || text === 'on' || text === 'off') return modes[text];

  const close = nearest(text, Object.keys(modes), 1)[0];
  const hint = close === undefined ? '' : `; did you mean ${close}?`;
  const message = `--stream "${cellText(text)}" is none of auto, on, off${hint}`;
  diagnostics.push(diagnostic('query', message, documentSpan(stated.text)));
  return 'auto';
}

function parseResource(
  { operands, anchor, uses }: ParsedCommand,
  diagnostics: Diagnostic[],
): RequestedResource | undefined {
  const [first, second] = operands;
  const prefix = uses.stated('prefix');
  if (prefix !== undefined) {
    const { span } = uses.get('prefix')?.valueWord ?? { span: prefix.anchor };
    if (span.start > prefix.anchor.end && /^--?[a-z]/i.test(prefix.text.text)) {
      const lacksValue = 'Put the start of the keys right after --prefix: this is a flag.';
      diagnostics.push(diagnostic('query', lacksValue, span));
      return undefined;
    }

    const message = 'Use either --prefix or a resource, not both.';
    if (first !== undefined) diagnostics.push(diagnostic('query', message, first.span));
    return { kind: 'prefix', prefix, isRaw: true };
  }

  if (first === undefined) {
    const message = 'list needs a resource, such as pods, or a prefix, such as /registry/pods/.';
    diagnostics.push(diagnostic('query', message, anchor));
    return undefined;
  }

  if (second !== undefined) {
    const message = `list takes one resource or prefix: "${cellText(second.text.text)}" is a second one. To filter, use -l or --field-selector.`;
    diagnostics.push(diagnostic('query', message, second.span));
  }

  const resource = { text: wordPart(first, 0), anchor: first.span };
  const { text } = first.text;
  if (/^[/"]/.test(text)) return { kind: 'prefix', prefix: resource };

  const wrong = resourceProblem(text);
  if (wrong === undefined) return { kind: 'word', resource, name: undefined };

  diagnostics.push(diagnostic('query', wrong, first.span));
  return undefined;
}

function resourceProblem(text: string): string | undefined {
  if (text.includes(',')) {
    return `"${cellText(text)}" names several resources: each list reads one, so use a separate query for each.`;
  }

  if (!text.includes('/')) return undefined;
  if (text.endsWith('/')) return 'To list etcd keys, use --prefix. A resource has no slash.';

  const [, name = ''] = text.split('/');
  return `list cannot get an object by name: use --field-selector metadata.name=${cellText(name)}, or kubectl get.`;
}

function resourceTokens({ operands }: ParsedCommand) {
  return operands.slice(0, 1).map(({ span, text }) => ({
    span,
    type: text.text.startsWith('/') ? ('string' as const) : ('type' as const),
  }));
}

// Flags of `list`: those of `etcd-list get`, where they say what is requested.

type GetFlag = (typeof GET_FLAGS)[number];

/** What a flag does in a query. It can override the flag's value and description. */
type Rule = Pick<ShellFlag, 'effect'> & Partial<Pick<ShellFlag, 'why' | 'value' | 'about'>>;

const GROUP_RULES = {
  filter: { effect: 'request' },
  connection: { effect: 'callerOnly' },
} as const;

const ONLY_IN_GET: Rule = { effect: 'noEffect', why: 'Use it with etcd-list get.' };

const RULES: Readonly<Record<Exclude<GetFlag, { group: string }>['name'], Rule>> = {
  namespace: { effect: 'request', value: 'namespace' },
  'all-namespaces': { effect: 'request' },
  limit: {
    effect: 'request',
    value: 'whole',
    about: 'Read one page of up to n objects (default: all in one read)',
  },
  prefix: { effect: 'request' },
  watch: { effect: 'noEffect', why: RUNS_FIRST_LIST },
  'watch-only': { effect: 'noEffect', why: RUNS_FIRST_LIST },
  'output-watch-events': ONLY_IN_GET,
  follow: { effect: 'request' },
  continue: { effect: 'request', value: 'token' },
  'resource-version': { effect: 'request', value: 'version' },
  'resource-version-match': { effect: 'request', value: 'match' },
  stream: { effect: 'request', value: 'stream', about: 'Use RangeStream: auto, on or off' },
  'skip-unreadable': {
    effect: 'request',
    about: 'Skip objects that cannot be read, and name them',
  },
  'chunk-size': {
    effect: 'refused',
    value: 'whole',
    why: 'list makes one request: use --limit, and add --follow to read all pages.',
  },
  revision: {
    effect: 'refused',
    why: 'To read at a revision, use --resource-version=N --resource-version-match=Exact.',
  },
  'serve-from': {
    effect: 'refused',
    why: 'A query always reads etcd: remove this flag. For a watch cache, use etcd-list get or Serve from in the panel.',
  },
  'feature-gates': {
    effect: 'refused',
    why: 'A query uses the feature gates in the settings: remove this flag, or use etcd-list get.',
  },
  output: { effect: 'noEffect', why: OUTPUT_HAS_NO_EFFECT },
  receipt: { effect: 'noEffect', why: OUTPUT_HAS_NO_EFFECT },
  context: { effect: 'request', about: 'Run the query on this kubeconfig context' },
  kubeconfig: GROUP_RULES.connection,
  'keys-only': ONLY_IN_GET,
  'no-headers': ONLY_IN_GET,
  'show-labels': ONLY_IN_GET,
  'label-columns': ONLY_IN_GET,
  'show-secrets': { effect: 'callerOnly' },
  metrics: { effect: 'callerOnly' },
  yes: { effect: 'callerOnly' },
  'show-storage': ONLY_IN_GET,
  'show-managed-fields': ONLY_IN_GET,
  'watch-cache-limit': ONLY_IN_GET,
  'server-counters': ONLY_IN_GET,
  explain: ONLY_IN_GET,
  verbose: ONLY_IN_GET,
};

const LIST_FLAGS: readonly ShellFlag[] = GET_FLAGS.map((flag) => ({
  why: '',
  ...flag,
  ...('group' in flag ? GROUP_RULES[flag.group] : RULES[flag.name]),
}));
