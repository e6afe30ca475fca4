/** Checks a parsed request and makes the request that the engine runs. */
import { OWN_FILTERS, readFilters } from '#common/text/listFilters';
import { maskMessage } from '#common/secrets/maskSecrets';
import { cellText } from '#common/text/escape';
import { repairToken } from './repairToken';
import { hasWebToken } from '#common/secrets/webTokens';
import { goQuote } from '#common/go/goText';
import { nearest } from '#common/input/nearest';
import {
  type Span,
  escapeFieldValue,
  parseInt64,
  parseShardSelector,
  pathSegmentNameErrors,
  SelectorError,
} from '#engine/kube/selectors/index';
import {
  diagnostic,
  notFound,
  type Diagnostic,
  type CodeAction,
  changeFixes,
  optionalFix,
  replaceValue,
  spanFix,
  withReason,
} from '../../diagnostics';
import { RUNS_FIRST_LIST } from '../../shell/kubectlFlags';
import { DIAGNOSTICS } from '../../rules';
import type { SelectorTarget, SelectorInfo, SelectorRequirement } from '../../model';
import {
  checkFieldText,
  checkLabelText,
  fieldRequirements,
  labelRequirements,
} from '../../selectors/checkSelector';
import { documentSpan } from '#common/sourceText/mappedText';
import { append } from '../append';
import { checkListOptions, type OptionProblem } from './checkListOptions';
import { MATCH_CHOICES } from '../choices';
import type { ContinueSource, SemanticToken, QueryRequest } from '../model';
import type { QueryFileOptions } from '../options';
import { checkServer } from './otherServer';
import {
  isTrueOption,
  valueSpan,
  optionText,
  type ParsedRequest,
  type OptionValue,
} from '../parsedRequest';
import { hasStrayBrace, referenceIn, type QueryNames } from '../references';
import { resolveQueryResource, type ResolvedResource } from './resolveResource';
import { fieldSelectorTokens, labelSelectorTokens } from '../editor/semanticTokens';

export interface CheckContext {
  readonly options: QueryFileOptions;
  readonly names: QueryNames;
  readonly index: number;
}

export interface CheckedRequest {
  readonly diagnostics: readonly Diagnostic[];
  readonly request: QueryRequest | undefined;
  readonly sent?: QueryRequest;
  readonly unresolved?: Pick<QueryRequest, 'resource' | 'namespace'>;
  readonly selector: SelectorInfo;
  readonly selectorSpans: readonly Span[];
  readonly target: SelectorTarget;
  readonly fieldNames: readonly string[];
  readonly semanticTokens: readonly SemanticToken[];
}

export function isError({ code }: Diagnostic): boolean {
  return DIAGNOSTICS[code].severity === 'error';
}

/** Checks a parsed query. Returns its diagnostics and, if none is an error, the request for the engine. */
export function checkRequest(parsed: ParsedRequest, context: CheckContext): CheckedRequest {
  const uses = `The query uses ${context.options.source ?? 'the open connection'}.`;
  const diagnostics = parsed.diagnostics.map((each) =>
    each.reason === 'callerOnly' ? { ...each, message: `${each.message} ${uses}` } : each,
  );
  append(diagnostics, checkServer(parsed.server, context.options, uses));
  const target =
    parsed.resource && resolveQueryResource(parsed.resource, context.options, diagnostics);
  const namespace = checkNamespace(parsed, target, context.options, diagnostics);
  const selectors = checkSelectors(parsed, target, diagnostics);
  const name = checkName(parsed, target, namespace, diagnostics);
  const source = continueSource(parsed, context, diagnostics);
  checkOptions(parsed, namespace, diagnostics);
  checkWatch(parsed, diagnostics);
  checkOwnFilters(parsed, diagnostics);
  checkShard(parsed, diagnostics);
  const fieldSelector = name ?? optionText(parsed.options, 'fieldSelector');
  const from = selectorTarget(parsed, target, namespace);
  const isImplied = namespace !== '' && !parsed.options.has('namespace');

  // Without -n, the namespace is a guess: the resource may have none, and a context that is not
  // open may have another.
  const isAssumed = isImplied && target?.namespaced === undefined;
  const isUnknown = isImplied && parsed.cluster && !contextNamespace(parsed, context.options);
  const written =
    target &&
    source &&
    toQueryRequest(parsed, {
      resource: target.resource,
      namespace,
      ...(isAssumed && { isNamespaceAssumed: true }),
      ...(isUnknown && { usesContextNamespace: true }),
      fieldSelector,
      limit: limitOf(parsed),
      continue: source,
      named: name !== undefined,
    });

  // A run reads the CRD again, and then decides on its fields.
  const stopsRun = (found: Diagnostic): boolean =>
    isError(found) && !(found.code === 'unsupported-field' && target?.isFromDefinition === true);
  const request = diagnostics.some(stopsRun) ? undefined : written;
  const continued = parsed.options.get('continue');
  if (request !== undefined && continued !== undefined) {
    diagnostics.push(...context.names.checkSource({ request, target: from }, valueSpan(continued)));
  }

  const unresolved = target?.isFromDefinition && withoutDefinitions(parsed, context.options);
  return {
    diagnostics,
    request,
    ...(written && { sent: written }),
    ...(unresolved && { unresolved }),
    selector: selectorInfo(parsed, request, from, selectors.requirements),
    selectorSpans: selectors.spans,
    target: from,
    fieldNames: target?.fields?.names ?? [],
    semanticTokens: [
      ...parsed.semanticTokens,
      ...selectors.tokens,
      ...continueSemanticTokens(parsed),
    ],
  };
}

/** The resource and namespace that a request has while no CRD is known. */
function withoutDefinitions(
  parsed: ParsedRequest,
  options: QueryFileOptions,
): CheckedRequest['unresolved'] {
  const noCrds = { ...options, customResources: [], suggests: false };
  const target = parsed.resource && resolveQueryResource(parsed.resource, noCrds, []);
  if (target === undefined) return undefined;
  return { resource: target.resource, namespace: checkNamespace(parsed, target, noCrds, []) };
}

function selectorInfo(
  { span, anchor }: ParsedRequest,
  request: QueryRequest | undefined,
  target: SelectorTarget,
  requirements: readonly SelectorRequirement[],
): SelectorInfo {
  const alternatives = request && [
    { labels: request.labelSelector, fields: request.fieldSelector },
  ];
  const isComplete = alternatives !== undefined;
  return {
    form: 'text',
    span,
    anchor,
    target,
    requirements,
    alternatives,
    isComplete,
    emptyMeaning: 'all',
  };
}

function selectorTarget(
  { cluster }: ParsedRequest,
  target: ResolvedResource | undefined,
  namespace: string,
): SelectorTarget {
  return {
    resource: target?.target.resource,
    namespace: namespace === '' ? target?.target.namespace : namespace,
    ...(cluster && { cluster }),
  };
}

interface CheckedSelectors {
  readonly requirements: readonly SelectorRequirement[];
  readonly spans: readonly Span[];
  readonly tokens: readonly SemanticToken[];
}

function checkSelectors(
  { options }: ParsedRequest,
  target: ResolvedResource | undefined,
  diagnostics: Diagnostic[],
): CheckedSelectors {
  const requirements: SelectorRequirement[] = [];
  const spans: Span[] = [];
  const tokens: SemanticToken[] = [];
  const labels = options.get('labelSelector')?.text;
  if (labels !== undefined && labels.text !== '') {
    const checked = checkLabelText(labels, target?.fields);
    append(diagnostics, checked.diagnostics);
    spans.push(documentSpan(labels));
    append(requirements, labelRequirements(labels, checked.parsed));
    append(tokens, labelSelectorTokens(labels, checked.parsed));
  }

  const fields = options.get('fieldSelector')?.text;
  if (fields !== undefined && fields.text !== '') {
    const checked = checkFieldText(fields, target?.fields);
    append(diagnostics, checked.diagnostics);
    spans.push(documentSpan(fields));
    append(requirements, fieldRequirements(fields, checked.parsed));
    append(tokens, fieldSelectorTokens(fields, checked.parsed));
  }

  return { requirements, spans, tokens };
}

/** Where the query's continue token comes from. Undefined if it names a token that cannot be used. */
function continueSource(
  { options }: ParsedRequest,
  { names, index }: CheckContext,
  diagnostics: Diagnostic[],
): ContinueSource | undefined {
  const stated = options.get('continue');
  const token = stated?.text.text ?? '';
  if (stated === undefined || token === '' || isTrueOption(options.get('watch'))) {
    return { kind: 'none' };
  }

  const reference = referenceIn(token);
  if (reference !== undefined) return names.resolve(reference, stated, index, diagnostics);

  if (hasStrayBrace(token)) {
    const message = 'A reference has two braces on each side: write {{name.continue}}.';
    diagnostics.push(diagnostic('query', message, valueSpan(stated)));
    return undefined;
  }

  return hasWebToken(token) ? undefined : { kind: 'token', token };
}

function continueSemanticTokens({ options }: ParsedRequest): SemanticToken[] {
  const stated = options.get('continue');
  if (stated === undefined || stated.text.text === '') return [];

  const type = referenceIn(stated.text.text) === undefined ? 'string' : 'variable';
  return [{ span: documentSpan(stated.text), type }];
}

/** Upstream decodes the tokens of lists alone. */
const WATCH_IGNORES_TOKEN = 'Watches ignore continue tokens.';

function checkWatch({ options }: ParsedRequest, diagnostics: Diagnostic[]): void {
  const watch = options.get('watch');
  if (watch === undefined || !isTrueOption(watch)) return;

  diagnostics.push(diagnostic('no-effect', RUNS_FIRST_LIST, valueSpan(watch)));
  const token = options.get('continue');
  if (token === undefined || token.text.text === '' || diagnostics.some(isError)) return;

  diagnostics.push(diagnostic('no-effect', WATCH_IGNORES_TOKEN, valueSpan(token)));
}

/** Reports a search filter with an empty text, which would list everything. */
function checkOwnFilters({ options }: ParsedRequest, diagnostics: Diagnostic[]): void {
  for (const { name, argument } of OWN_FILTERS) {
    const stated = options.get(name);
    if (stated?.text.text !== '') continue;

    const message = `${name} is empty: give the ${argument} to search for.`;
    diagnostics.push(diagnostic('query', message, stated.anchor));
  }
}

/** Reports an invalid shard selector. `explain` still goes on, since a server without the gate ignores it. */
function checkShard({ options }: ParsedRequest, diagnostics: Diagnostic[]): void {
  const stated = options.get('shardSelector')?.text;
  if (!stated?.text) return;

  try {
    parseShardSelector(stated.text);
  } catch (error) {
    if (!(error instanceof SelectorError)) throw error;

    const { start, end } = error.span;
    const span = end > start ? stated.toDocument(error.span) : documentSpan(stated);
    const message = `invalid shard selector: ${cellText(maskMessage(error.message))}`;
    diagnostics.push(withReason('notRun', diagnostic('request', message, span)));
  }
}

function toQueryRequest(
  request: ParsedRequest,
  parts: Pick<
    QueryRequest,
    'resource' | 'namespace' | 'fieldSelector' | 'limit' | 'named' | 'continue'
  >,
): QueryRequest {
  const { options, mayBeMissing, cluster } = request;
  const match = optionText(options, 'resourceVersionMatch');
  const resourceVersion = optionText(options, 'resourceVersion');
  const watch = isTrueOption(options.get('watch'));

  // A watch may state a match without a version. Its initial list is then the latest state.
  const isLatest = watch && resourceVersion === '';
  const hasMatch = !isLatest && (match === 'Exact' || match === 'NotOlderThan');
  return {
    ...readFilters((name) => optionText(options, name)),
    ...parts,
    resourceVersion,
    resourceVersionMatch: hasMatch || !watch ? match : '',
    paging: request.paging ?? 'one',
    readMode: request.readMode ?? 'auto',
    skipUnreadable: request.skipUnreadable ?? false,
    ...(mayBeMissing === true && parts.named ? { mayBeMissing } : {}),
    ...(cluster && { cluster }),
    watch,
    ...remarksOf(request),
  };
}

function remarksOf(request: ParsedRequest): Partial<QueryRequest> {
  const { unknown, hasReadEtcd, logged, deleteCollection, followedBy, options } = request;
  const events = options.get('sendInitialEvents');
  return {
    ...(unknown && { unknown }),
    ...(hasReadEtcd && { hasReadEtcd }),
    ...(request.hasReadCache && { hasReadCache: true }),
    ...(request.sentObjects !== undefined && { sentObjects: request.sentObjects }),
    ...(logged && { logged }),
    ...(deleteCollection && { deleteCollection }),
    ...(followedBy && { followedBy }),
    ...(request.isSorted && { isSorted: true }),
    ...(request.printsPart && { printsPart: true }),
    ...(request.labelColumns && { labelColumns: request.labelColumns }),
    ...(events &&
      isTrueOption(options.get('watch')) && { sendInitialEvents: isTrueOption(events) }),
  };
}

// Namespace and name.

/** The namespace that is read; empty for all. */
function checkNamespace(
  request: ParsedRequest,
  target: ResolvedResource | undefined,
  options: QueryFileOptions,
  diagnostics: Diagnostic[],
): string {
  const stated = request.options.get('namespace');
  if (stated !== undefined) {
    return statedNamespace(request, stated, target, diagnostics);
  }

  if (request.allNamespaces || !request.usesCurrentNamespace) return '';
  if (target?.namespaced === false) return '';

  const current = options.namespace ?? contextNamespace(request, options);
  if (target !== undefined) diagnostics.push(assumedNamespace(request, current));
  return current ?? 'default';
}

/** The namespace of the open context. Undefined unless the query is for that context. */
function contextNamespace(
  { cluster }: ParsedRequest,
  { context }: QueryFileOptions,
): string | undefined {
  if (context === undefined || cluster?.kubeconfig !== undefined) return undefined;

  const isOpen = cluster === undefined || cluster.context === context.name;
  return isOpen ? (context.namespace ?? 'default') : undefined;
}

function statedNamespace(
  request: ParsedRequest,
  { text, anchor }: OptionValue,
  target: ResolvedResource | undefined,
  diagnostics: Diagnostic[],
): string {
  if (request.allNamespaces) return '';

  if (target?.namespaced === false && !target.isPrefix) {
    diagnostics.push(notNamespaced(request, target, anchor));
    return '';
  }

  return text.text;
}

/** Reports a namespace on a cluster-scoped resource. In a URL path this is a 404. Other forms ignore the namespace. */
function notNamespaced(request: ParsedRequest, target: ResolvedResource, anchor: Span): Diagnostic {
  const fact = `${cellText(target.name)} are not namespaced`;
  if (request.resource?.kind === 'path') return notFound(`${fact}.`, anchor);
  return diagnostic('no-effect', `${fact}: the namespace has no effect.`, anchor);
}

function assumedNamespace(
  { anchor, span, cluster }: ParsedRequest,
  known: string | undefined,
): Diagnostic {
  const message =
    known === undefined
      ? "Without -n, this query reads the context's namespace, or default on etcd and snapshots."
      : `Without -n, this query reads the namespace ${cellText(known)}.`;

  // Another context may have any namespace.
  const current = known ?? (cluster === undefined ? 'default' : '');
  const at = { start: span.end, end: span.end };
  const fixes = [spanFix('Read all namespaces', at, ' -A', false)];
  if (/^[a-z0-9-]+$/.test(current)) {
    fixes.unshift(spanFix(`Write -n ${current}`, at, ` -n ${current}`));
  }

  return diagnostic('assumed-namespace', message, anchor, fixes);
}

/** The field selector for the named object; undefined without a name. */
function checkName(
  request: ParsedRequest,
  target: ResolvedResource | undefined,
  namespace: string,
  diagnostics: Diagnostic[],
): string | undefined {
  const name = request.resource?.kind === 'prefix' ? undefined : request.resource?.name;
  if (name === undefined) return undefined;

  const text = name.text.text;
  const wrong = pathSegmentNameErrors(text);
  const isPath = request.resource?.kind === 'path';
  if (wrong.length > 0) {
    const message = `invalid resource name ${goQuote(text)}: [${wrong.join(' ')}]`;

    // kubectl refuses it by itself, and asks nobody.
    diagnostics.push(diagnostic(isPath ? 'request' : 'query', message, name.anchor));
  }

  if (isPath && target?.namespaced === true && namespace === '') {
    const message = `${cellText(target.name)} are namespaced, so the path needs a namespace.`;
    diagnostics.push(notFound(message, name.anchor));
  }

  return `metadata.name=${escapeFieldValue(text)}`;
}

// The other options.

/** The limit as a decimal; empty if the query has none. */
function limitOf({ pageSize, options }: ParsedRequest): string {
  if (pageSize !== undefined) return String(pageSize);

  const stated = options.get('limit');
  return stated === undefined ? '' : String(parseInt64(stated.text.text) ?? 0n);
}

/** Puts each problem of `checkListOptions` on the option that has it. */
function checkOptions(
  { options, pageSize }: ParsedRequest,
  namespace: string,
  diagnostics: Diagnostic[],
): void {
  const token = optionText(options, 'continue');
  const events = options.get('sendInitialEvents');
  const problems = checkListOptions({
    namespace: options.has('namespace') ? namespace : undefined,
    limit: pageSize === undefined ? options.get('limit')?.text.text : undefined,
    timeoutSeconds: options.get('timeoutSeconds')?.text.text,
    resourceVersion: optionText(options, 'resourceVersion'),
    resourceVersionMatch: optionText(options, 'resourceVersionMatch'),
    continue: token,
    isTokenPending: referenceIn(token) !== undefined || hasStrayBrace(token),
    watch: isTrueOption(options.get('watch')),
    sendInitialEvents: events && isTrueOption(events),
  });
  for (const { option, code, message } of problems) {
    // If the faulty option is not written, blame the option that requires or forbids it.
    const stated = options.get(option) ?? events ?? options.get('continue') ?? options.get('watch');
    if (stated === undefined) continue;

    diagnostics.push(diagnostic(code, message, valueSpan(stated), optionFixes(option, stated)));
  }
}

function optionFixes(option: OptionProblem['option'], stated: OptionValue): CodeAction[] {
  if (option === 'resourceVersionMatch') return matchFixes(stated);
  return option === 'continue' ? tokenFixes(stated) : [];
}

function matchFixes({ text }: OptionValue): CodeAction[] {
  const names = MATCH_CHOICES.map((choice) => choice.text);
  if (names.includes(text.text)) return [];

  const lower = text.text.toLowerCase();
  const same = names.filter((name) => name.toLowerCase() === lower);
  const meant = new Set([...same, ...nearest(text.text, names)]);
  return changeFixes([...meant], (name) => replaceValue(text, name));
}

function tokenFixes({ text }: OptionValue): CodeAction[] {
  const repaired = repairToken(text.text);
  return repaired === undefined
    ? []
    : optionalFix('Repair the token', replaceValue(text, repaired));
}
