/** Writes a query as kubectl, API path, etcdctl and etcd-list commands, and for a query file. */
import { prefixEnd, utf8Lossy, utf8Strict } from '#common/cluster/bytes';
import { keepSlashes, programWord, untrustedShellWord } from '#common/shell/shellWord';
import { findOwnFilter, SERVER_FILTERS } from '#common/text/listFilters';
import { DEFAULT_ROOT } from '#engine/kube/resources/resources';
import { keyPrefixOf } from '#engine/lists/prepare';
import { filterArgs, readingFlags } from '#engine/lists/request';
import type { ListQuery, QueryCommands } from '#protocol/model';
import { needsRaw } from '#protocol/queries/copyForms';
import { selectionText } from '#protocol/wording/queryText';
import { StoreError } from '#engine/store/errors';
import type { ListOptions } from '#engine/store/interfaces';
import { etcdKey, prepareKey, storePathPrefix } from '#engine/store/options/keys';
import { validateListOptions } from '#engine/store/options/listOptions';
import type { ListTarget } from '#engine/lists/targets/target';
import {
  accessFlags,
  accessNote,
  sourceFlags,
  type NamedConnection,
  type SourceAccess,
} from '../connections/accessFlags';
import { queriedObjectName, parseLimit, toListRequest } from './query';

interface CommandParts {
  readonly query: ListQuery;
  readonly target: ListTarget;
  readonly connection: SourceAccess | undefined;
  /** All tokens are followed to the end. */
  readonly follow: boolean;
  /** The keys of the labels that a table shows as columns. */
  readonly labelColumns?: readonly string[] | undefined;
}

type ParsedParts = CommandParts & { readonly options: ListOptions };

type Quote = (text: string) => string;

/** Quotes a word for a query file, which has one syntax whatever the user's shell is. */
const fileWord: Quote = (text) => programWord(text, 'posix');

export function commandTexts(parts: ParsedParts): QueryCommands {
  const apiPath = buildApiPath(parts.query, parts.target);
  const { connection } = parts;
  const isEtcd = connection === undefined || 'reader' in connection;
  return {
    kubectl: apiPath && kubectlCommand(parts, needsRaw(parts.query) ? apiPath : undefined),
    kubectlRaw: apiPath && kubectlCommand(parts, apiPath),
    apiPath,
    ...(isEtcd && {
      etcdctl: keepSlashes(emptyIfRefused(() => etcdctlCommand(parts, connection))),
    }),
    etcdList: keepSlashes(etcdListCommand(parts)),
    queryFile: queryFileBlock(parts),
  };
}

/** For a query whose namespace only kubectl can find out. All forms but `kubectl get` are empty. */
export function withoutNamespace(parts: CommandParts): QueryCommands {
  const { query, target } = parts;
  const hasGet = buildApiPath(query, target) !== '' && !needsRaw(query);
  const kubectl = hasGet
    ? kubectlCommand({ ...parts, target: { ...target, namespaced: false } })
    : '';
  return { kubectl, kubectlRaw: '', apiPath: '', etcdList: '', queryFile: '' };
}

function contextFlags(connection: SourceAccess | undefined, word: Quote): string[] {
  if (connection === undefined || !('context' in connection)) return [];

  const { context, kubeconfig } = connection;
  const file = kubeconfig === undefined ? [] : [`--kubeconfig=${word(kubeconfig)}`];
  return [...file, `--context=${word(context)}`];
}

/** Builds a command's text, or returns an empty one if the engine refuses the request. */
function emptyIfRefused(text: () => string): string {
  try {
    return text();
  } catch (error) {
    if (error instanceof StoreError) return '';

    throw error;
  }
}

/** Percent-encoded as Go's `url.QueryEscape` would, with `%20` for a space. */
function queryEscape(text: string): string {
  // Lone surrogates, which cannot be encoded, become U+FFFD.
  const wellFormed = Buffer.from(text, 'utf8').toString('utf8');
  return encodeURIComponent(wellFormed).replace(
    /[!'()*]/g,
    (character) => `%${character.charCodeAt(0).toString(16).toUpperCase()}`,
  );
}

/** The query as a URL path. Empty for a prefix and for our own filters, which an API server does not offer. */
function buildApiPath(query: ListQuery, target: ListTarget): string {
  if (target.kind === 'values' || findOwnFilter(query)) return '';

  const { group, resource } = target.groupResource;
  const version = target.version === '' ? 'VERSION' : target.version;
  const base = group === '' ? `/api/${version}` : `/apis/${group}/${version}`;
  const scope =
    target.namespaced && query.namespace !== ''
      ? `/namespaces/${queryEscape(query.namespace)}`
      : '';
  const name = queriedObjectName(query);
  if (name !== undefined) return `${base}${scope}/${resource}/${queryEscape(name)}`;

  const limit = parseLimit(query.limit) ?? 0n;
  const parameters = [
    ...SERVER_FILTERS.map((filter) => [filter.name, query[filter.name] ?? ''] as const),
    ['limit', limit === 0n ? '' : limit.toString()],
    ['resourceVersion', query.resourceVersion],
    ['resourceVersionMatch', query.resourceVersionMatch],
    ['continue', query.continueToken],
  ] as const;
  const pairs = parameters.flatMap(([name, text]) =>
    text === '' ? [] : [`${name}=${queryEscape(text)}`],
  );
  return `${base}${scope}/${resource}${pairs.length > 0 ? `?${pairs.join('&')}` : ''}`;
}

/** kubectl reads an etcd or a backup through `serve`. On its own, it would read its default cluster. */
function kubectlCommand(parts: CommandParts, rawPath?: string): string {
  const { query, connection } = parts;
  const isDirect = connection === undefined || 'context' in connection;
  const word = isDirect ? programWord : untrustedShellWord;
  const get = ['kubectl get', ...(rawPath ? ['--raw', word(rawPath)] : getArgs(parts, word))];
  if (!rawPath) get.push(...labelColumnsFlag(parts, word));
  if (isDirect) return keepSlashes([...get, ...contextFlags(connection, word)].join(' '));

  const serve = query.skipUnreadable ? 'etcd-list serve --skip-unreadable' : 'etcd-list serve';
  return keepSlashes(withSource([serve], parts, ['--', ...get]));
}

function getArgs({ query, target, follow }: CommandParts, word: Quote): string[] {
  const name = queriedObjectName(query);
  if (name !== undefined) {
    return [word(target.name), word(name), ...namespaceFlag(query, target, word)];
  }

  return [
    word(target.name),
    ...selectionFlags(query, target, word),
    ...chunkSizeFlag(query, follow),
  ];
}

/**
 * The query's limit as `--chunk-size`, or 0 without one. kubectl always reads all pages, so the flag
 * is left out for a single page and for its default of 500.
 */
function chunkSizeFlag({ limit: text }: ListQuery, follow: boolean): string[] {
  const limit = parseLimit(text) ?? 0n;
  if (limit <= 0n) return ['--chunk-size=0'];
  return follow && limit !== 500n ? [`--chunk-size=${limit.toString()}`] : [];
}

const labelColumnsFlag = ({ labelColumns }: CommandParts, word: Quote): string[] =>
  labelColumns ? [`-L ${word(labelColumns.join(','))}`] : [];

function namespaceFlag(
  { namespace }: ListQuery,
  { namespaced, kind }: ListTarget,
  word: Quote,
): string[] {
  // A cluster-scoped resource needs no flag. A key prefix can still be filtered by namespace.
  if (!namespaced && (kind === 'objects' || namespace === '')) return [];
  return [namespace === '' ? '-A' : `-n ${word(namespace)}`];
}

/** The flags that kubectl and etcd-list share. */
function selectionFlags(query: ListQuery, target: ListTarget, word: Quote): string[] {
  return [...namespaceFlag(query, target, word), ...filterArgs(query, word)];
}

/** The flags that `etcd-list get` and a query file's `list` share. */
function requestFlags({ query, target, follow }: CommandParts, word: Quote): string[] {
  const limit = parseLimit(query.limit) ?? 0n;
  const flags = selectionFlags(query, target, word);
  if (limit > 0n) flags.push(`--limit=${limit.toString()}`);
  if (limit > 0n && follow) flags.push('--follow');
  return [...flags, ...positionFlags(query, word), ...readingFlags(toListRequest(query))];
}

function queryFileBlock(parts: CommandParts): string {
  const lines = [`### ${selectionText(parts.query)}`];
  if (parts.query.serveFrom !== undefined) {
    lines.push('# The panel used its watch cache. A query file reads etcd.');
  }

  const { connection } = parts;
  const flags = requestFlags(parts, fileWord);

  // `--context` alone would mean the context of that name in the default kubeconfig.
  if (connection && 'context' in connection && connection.kubeconfig !== undefined) {
    lines.push('# A query cannot name a kubeconfig, so this one runs on the open connection.');
  } else flags.push(...contextFlags(connection, fileWord));
  lines.push(['list', fileWord(parts.target.name), ...flags].join(' '));
  return `${lines.join('\n')}\n`;
}

function etcdListCommand(parts: CommandParts): string {
  const { query, target } = parts;
  const word = untrustedShellWord;
  const flags = [...requestFlags(parts, word), ...labelColumnsFlag(parts, word)];
  if ((parseLimit(query.limit) ?? 0n) <= 0n) flags.push('--chunk-size=0');
  if (query.serveFrom !== undefined) flags.push('--serve-from=watch-cache');
  return withSource(['etcd-list get', word(target.name), ...flags], parts);
}

/** Writes a command of etcd-list, with the flags of its source between `start` and `end`. */
function withSource(start: string[], parts: CommandParts, end: string[] = []): string {
  const { target, connection } = parts;
  const word = untrustedShellWord;
  const hasOwnRoot = target.kind === 'objects' && target.root !== DEFAULT_ROOT;
  const words = hasOwnRoot ? [...start, `--root=${word(target.root)}`] : [...start];
  if (connection === undefined) return words.join(' ');
  if ('context' in connection) return [...words, ...contextFlags(connection, word)].join(' ');

  // A query that skips objects has added the flag for a damaged snapshot already.
  const flags = sourceFlags(connection).filter((flag) => !words.includes(flag));
  const note = 'snapshot' in connection ? '' : accessNote(connection);
  return [...words, ...flags, ...end].join(' ') + note;
}

function positionFlags(query: ListQuery, word: Quote): string[] {
  const flags = [
    ['--continue', query.continueToken],
    ['--resource-version', query.resourceVersion],
    ['--resource-version-match', query.resourceVersionMatch],
  ] as const;
  return flags.flatMap(([flag, text]) => (text === '' ? [] : [`${flag}=${word(text)}`]));
}

/** The etcdctl command that reads the first page. */
function etcdctlCommand(
  { target, options }: ParsedParts,
  connection: NamedConnection | undefined,
): string {
  const hasAnyBytes = options.isRaw === true || options.isOutsideRoot === true;
  if (hasAnyBytes && !fitsInArguments(keyPrefixOf(target), options)) return '';

  const { range, limit, revision, note } = firstRead(target, options);
  const flags = [
    ...(limit > 0n ? [`--limit=${limit.toString()}`] : []),
    ...(revision > 0n ? [`--rev=${revision.toString()}`] : []),
    ...(connection?.reader.serializable ? ['--consistency=s'] : []),
  ];
  const words = ['etcdctl get', range, ...flags];
  if (connection === undefined) return words.join(' ') + note;
  return [...words, ...accessFlags(connection)].join(' ') + (note || accessNote(connection));
}

/** Whether etcdctl can take the range: an argument is text without NUL, and a dash starts a flag. */
function fitsInArguments(prefix: Uint8Array, options: ListOptions): boolean {
  const { continueKey } = validateListOptions(prefix, options);
  const keys = continueKey ? [continueKey.subarray(0, -1), prefixEnd(prefix)] : [prefix];
  return keys.every((key) => !key.includes(0) && utf8Strict(key)?.startsWith('-') === false);
}

interface FirstRead {
  readonly range: string;
  readonly limit: bigint;
  readonly revision: bigint;
  /** A comment below the command, or empty. */
  readonly note: string;
}

function firstRead(target: ListTarget, options: ListOptions): FirstRead {
  const { limit } = options.predicate;
  if (!options.recursive) {
    const root = storePathPrefix(target.root);
    const key = utf8Lossy(etcdKey(root, prepareKey(target.path, options.key, false)));
    return {
      range: programWord(key),
      limit: 0n,
      revision: readRevision(target, options),
      note: '',
    };
  }

  const prefix = keyPrefixOf(target, options.key);
  const { revision, continueKey } = validateListOptions(prefix, options);
  if (continueKey === undefined) {
    return { range: `--prefix ${programWord(utf8Lossy(prefix))}`, limit, revision, note: '' };
  }

  const start = utf8Lossy(continueKey);
  const range = (from: string): string =>
    `${programWord(from)} ${programWord(utf8Lossy(prefixEnd(prefix)))}`;
  if (!start.endsWith('\0')) return { range: range(start), limit, revision, note: '' };

  return {
    range: range(start.slice(0, -1)),
    limit: limit > 0n ? limit + 1n : limit,
    revision,
    note: '\n# This also returns the key before the start key, because an argument cannot end in NUL.',
  };
}

function readRevision(target: ListTarget, options: ListOptions): bigint {
  return validateListOptions(keyPrefixOf(target, options.key), options).revision;
}
