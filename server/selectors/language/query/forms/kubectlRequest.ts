/**
 * `kubectl get`: what kubectl would request. Its pages of 500 are followed to the end.
 *
 * Upstream: `kubectl/pkg/cmd/get`, `cli-runtime/pkg/resource` (`Builder`, whose texts these errors are).
 */
import { cellText } from '#common/text/escape';
import { ALL_IS_NOT_ALL, EVERY_KIND } from '#common/text/keyPrefix';
import type { Span } from '#engine/kube/selectors/index';
import { diagnostic, withReason, type Diagnostic, spanFix } from '../../diagnostics';
import { goParseIntLiteral } from '#engine/kube/goNumbers';
import { DELETE_FLAGS, KUBECTL_GET_FLAGS, PARTIAL_OUTPUT } from '../../shell/kubectlFlags';
import { type ShellWord, wordPart } from '#common/shell/words';
import { type MappedText, trimText } from '#common/sourceText/mappedText';
import {
  commandTokens,
  parseCommand,
  type FlagUses,
  wordInCommand,
  withoutUncertain,
  type ParsedCommand,
} from './commandRequest';
import {
  asDelete,
  type ParsedRequest,
  type ParsedRequestAndEnd,
  type RequestedResource,
  type RequestOption,
  type QueryOptions,
  type OptionValue,
} from '../parsedRequest';
import { parseUrlRequest } from './urlRequest';

const KUBECTL_VERBS = [{ text: 'get', detail: 'list a resource' }];

/** Upstream: `cmdutil.DefaultChunkSize`. */
const DEFAULT_CHUNK_SIZE = 500n;

/** Parses the request that starts with `kubectl` at this offset. */
export function parseKubectlGet(text: string, start: number, limit: number): ParsedRequestAndEnd {
  const within = { start, end: limit };
  const asGet = parseCommand(text, within, 'kubectl', KUBECTL_GET_FLAGS);
  const isDelete = asGet.operands[0]?.text.text === 'delete';
  const read = isDelete ? parseCommand(text, within, 'kubectl', DELETE_FLAGS) : asGet;
  const { uses, anchor, diagnostics, end } = read;
  const [verb, ...operands] = read.operands;
  const isOtherCommand = isCommandName(verb, diagnostics) && verb.text.text !== 'get';
  const verbErrors = checkVerb(verb, anchor, isOtherCommand);
  if (!isDelete) diagnostics.push(...verbErrors);
  const keywords = verb ? [...read.keywords, verb] : read.keywords;
  const command = { ...read, operands, keywords, verbs: KUBECTL_VERBS };
  const raw = uses.get('raw')?.value;
  const listed = raw ? rawRequest(command, raw) : listRequest(command);

  // Another command has its own flags and operands, so those of `get` say nothing about them.
  if (isOtherCommand && !isDelete) {
    return { request: { ...listed, resource: undefined, diagnostics: verbErrors }, end };
  }

  const request = isDelete ? deleteRequest(listed, uses, verbErrors) : listed;
  return { request: { ...request, cluster: uses.cluster() }, end };
}

/** False after a mistake such as an unknown flag: the word may be that flag's value, and a secret. */
function isCommandName(
  word: ShellWord | undefined,
  found: readonly Diagnostic[],
): word is ShellWord {
  if (word === undefined || !/^[a-z][a-z-]{0,30}$/.test(word.text.text)) return false;
  return !found.some(({ code, span }) => code === 'query' && span.start < word.span.start);
}

function checkVerb(verb: ShellWord | undefined, anchor: Span, mayName: boolean): Diagnostic[] {
  if (verb?.text.text === 'get') return [];

  const rule = 'Only kubectl get is supported';
  if (verb === undefined) return [diagnostic('query', `${rule}.`, anchor)];

  const message = mayName ? `${rule}, so kubectl ${verb.text.text} does not run.` : `${rule}.`;
  return [diagnostic('query', message, verb.span, [spanFix('Change to get', verb.span, 'get')])];
}

/** Adapts a request to `kubectl delete`. */
function deleteRequest(
  listed: ParsedRequest,
  uses: FlagUses,
  errors: readonly Diagnostic[],
): ParsedRequest {
  const { resource, options, diagnostics } = listed;
  const selects = uses.isOn('all') || options.has('labelSelector') || options.has('fieldSelector');
  if (resource?.kind !== 'word' || resource.name !== undefined || !selects) {
    return asDelete(listed, errors);
  }

  // kubectl lists without a limit and deletes one by one. Only `--raw` deletes a collection.
  return {
    ...listed,
    pageSize: 0n,
    paging: 'one',
    followedBy: 'deletes',
    diagnostics: [...diagnostics, ...errors.map((error) => withReason('notRun', error))],
  };
}

/** Builds the request that `kubectl get` sends. */
function listRequest(command: ParsedCommand): ParsedRequest {
  const { uses, diagnostics, span, anchor } = command;
  const options = withoutUncertain(optionsOf(uses), command);
  const allNamespaces = uses.isOn('all-namespaces');
  const named: Diagnostic[] = [];
  const resource = kubectlTarget(command.operands, anchor, named);
  named.push(...checkName(resource, options, allNamespaces));

  // Wrongly split words or a missing verb have their own error, which these would only follow.
  if (command.splitsCleanly && command.keywords.length > 1) diagnostics.push(...named);
  const chunk = chunkSize(uses, diagnostics);
  const labelColumns = labelColumnsOf(uses);
  const isNamed = resource?.kind === 'word' && resource.name !== undefined;
  return {
    form: 'kubectl',
    anchor,
    span,
    resource,
    options,
    allNamespaces,
    usesCurrentNamespace: true,
    pageSize: isNamed ? 0n : chunk,
    paging: chunk > 0n && !isNamed ? 'toEnd' : 'one',
    ...((uses.isOn('watch') || uses.isOn('watch-only')) && { followedBy: 'watch' }),
    ...(Boolean(uses.stated('sort-by')?.text.text) && { isSorted: true }),
    ...(PARTIAL_OUTPUT.test(uses.stated('output')?.text.text ?? '') && { printsPart: true }),
    ...(labelColumns.length > 0 && { labelColumns }),
    mayBeMissing: uses.isOn('ignore-not-found'),
    diagnostics,
    semanticTokens: [
      ...commandTokens(command),
      ...command.operands.slice(0, 1).map((word) => ({ span: word.span, type: 'type' as const })),
    ],
    wordAt: (offset) => wordInCommand(command, offset),
  };
}

const labelColumnsOf = (uses: FlagUses): string[] =>
  uses.all
    .filter(({ flag }) => flag.name === 'label-columns')
    .flatMap(({ value }) => value?.text.split(',') ?? [])
    .filter((key) => key !== '');

/** Reads the selector and namespace flags. Like kubectl, it trims selectors and ignores an empty namespace. */
function optionsOf(uses: FlagUses): QueryOptions {
  const options = new Map<RequestOption, OptionValue>();
  const put = (flag: string, option: RequestOption): void => {
    const stated = uses.stated(flag);
    if (stated === undefined) return;

    const text = trimText(stated.text);
    if (text.text !== '') options.set(option, { ...stated, text });
  };

  put('selector', 'labelSelector');
  put('field-selector', 'fieldSelector');
  const namespace = uses.stated('namespace');
  if (namespace !== undefined && namespace.text.text !== '') options.set('namespace', namespace);
  return options;
}

function checkName(
  target: RequestedResource | undefined,
  options: QueryOptions,
  allNamespaces: boolean,
): Diagnostic[] {
  if (target?.kind !== 'word' || target.name === undefined) return [];

  const { name, resource } = target;
  if (options.has('labelSelector') || options.has('fieldSelector')) {
    const message =
      // The two share an anchor if they are one word, as in `pod/web`.
      name.anchor === resource.anchor
        ? 'selectors and the all flag cannot be used when passing resource/name arguments'
        : 'name cannot be provided when a selector is specified';
    return [diagnostic('query', message, name.anchor)];
  }

  if (!allNamespaces) return [];

  const message = 'a resource cannot be retrieved by name across all namespaces';
  return [diagnostic('query', message, name.anchor)];
}

/** The page size that kubectl uses. With `--sort-by` it is 0, since kubectl then reads everything at once. */
function chunkSize(uses: FlagUses, diagnostics: Diagnostic[]): bigint {
  const use = uses.get('chunk-size');
  const parsed = use?.value && goParseIntLiteral(use.value.text);
  const chunk = parsed !== undefined && 'value' in parsed ? parsed.value : DEFAULT_CHUNK_SIZE;
  const sort = uses.stated('sort-by');
  if (sort !== undefined && sort.text.text !== '') {
    const message = 'As in kubectl, --sort-by disables paging. But here it does not sort the rows.';
    diagnostics.push(withReason('notApplied', diagnostic('no-effect', message, sort.anchor)));
    return 0n;
  }

  if (chunk < 0n && use !== undefined) {
    diagnostics.push(diagnostic('no-effect', 'A negative limit means no limit.', use.name));
  }

  return chunk;
}

/** Parses the URL of `--raw`, and reports the arguments and flags that may not go with it. */
function rawRequest(command: ParsedCommand, raw: MappedText): ParsedRequest {
  const { uses, diagnostics, span, anchor } = command;
  const [operand] = command.operands;
  if (operand !== undefined) {
    const message = 'arguments may not be passed when --raw is specified';
    diagnostics.push(diagnostic('query', message, operand.span));
  }

  for (const name of ['selector', 'watch', 'watch-only', 'output']) {
    diagnostics.push(...checkRawFlag(uses, name));
  }

  const inner = parseUrlRequest(raw, { form: 'kubectl', anchor, span });
  return {
    ...inner,
    diagnostics: [...diagnostics, ...inner.diagnostics],
    semanticTokens: [...commandTokens(command), ...inner.semanticTokens],
    wordAt: (offset) => inner.wordAt(offset) ?? wordInCommand(command, offset),
  };
}

function checkRawFlag(uses: FlagUses, name: string): Diagnostic[] {
  const use = uses.get(name);
  if (use === undefined || (use.flag.value === 'switch' && !uses.isOn(name))) return [];

  const message =
    name === 'output'
      ? '--raw and --output are mutually exclusive'
      : '--raw may not be specified with other flags that filter the server request or alter the output';
  return [diagnostic('query', message, use.name)];
}

// The resource of `kubectl get`.
//
// Upstream: `Builder.ResourceTypeOrNameArgs` of `cli-runtime/pkg/resource`, whose texts these are where
// kubectl refuses too.
//

/** Reads the resource, and perhaps one name, from kubectl's operands. Reports anything else, and returns undefined. */
export function kubectlTarget(
  operands: readonly ShellWord[],
  anchor: Span,
  diagnostics: Diagnostic[],
): RequestedResource | undefined {
  const [first, second] = operands;
  if (first === undefined) {
    diagnostics.push(diagnostic('query', 'Required resource not specified.', anchor));
    return undefined;
  }

  const refused = severalTypes(first) ?? slashProblem(operands) ?? severalObjects(operands);
  if (refused !== undefined) {
    diagnostics.push(refused);
    return undefined;
  }

  const slash = first.text.text.indexOf('/');
  const resource = partValue(first, 0, slash < 0 ? undefined : slash);
  if (slash >= 0) return { kind: 'word', resource, name: partValue(first, slash + 1) };

  const name = second === undefined ? undefined : partValue(second, 0);
  return { kind: 'word', resource, name };
}

function partValue(word: ShellWord, start: number, end?: number): OptionValue {
  return { text: wordPart(word, start, end), anchor: word.span };
}

function severalTypes({ text: { text }, span }: ShellWord): Diagnostic | undefined {
  const [types = ''] = text.split('/', 1);
  if (types === 'all') {
    const message = `${ALL_IS_NOT_ALL}. Use a separate query for each type, or "list ${EVERY_KIND}" for every kind.`;
    return diagnostic('query', message, span);
  }

  if (!types.includes(',')) return undefined;

  const message = `"${cellText(types)}" names several types: kubectl makes a LIST for each, so use a separate query for each.`;
  return diagnostic('query', message, span);
}

function slashProblem(operands: readonly ShellWord[]): Diagnostic | undefined {
  const joined = operands.filter(({ text }) => text.text.includes('/'));
  if (joined.length === 0) return undefined;

  const apart = operands.find(({ text }) => !text.text.includes('/'));
  if (apart !== undefined) {
    const message =
      "there is no need to specify a resource type as a separate argument when passing arguments in resource/name form (e.g. 'kubectl get resource/<resource_name>' instead of 'kubectl get resource resource/<resource_name>'";
    return diagnostic('query', message, apart.span);
  }

  for (const { text, span } of joined) {
    const [resource, name, more] = text.text.split('/', 3);
    if (more !== undefined) {
      const message = 'arguments in resource/name form may not have more than one slash';
      return diagnostic('query', message, span);
    }

    if (resource === '' || name === '') {
      const message = 'arguments in resource/name form must have a single resource and name';
      return diagnostic('query', message, span);
    }
  }

  return undefined;
}

function severalObjects(operands: readonly ShellWord[]): Diagnostic | undefined {
  const isJoined = operands[0]?.text.text.includes('/') === true;
  const extra = operands[isJoined ? 1 : 2];
  if (extra === undefined) return undefined;

  const message = 'kubectl reads these objects one by one: use a separate query for each name.';
  return diagnostic('query', message, extra.span);
}
