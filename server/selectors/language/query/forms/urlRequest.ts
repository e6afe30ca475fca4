/** Parses the request in an API server's URL. */
import { maskMessage } from '#common/secrets/maskSecrets';
import { nearest } from '#common/input/nearest';
import { cellText } from '#common/text/escape';
import { BUILT_IN } from '#engine/kube/resources/resources';
import type { Span } from '#engine/kube/selectors/index';
import { diagnostic, notFound, type Diagnostic, changeFixes, withReason } from '../../diagnostics';
import type { CompletionChoice } from '../../model';
import { encodeText } from '#common/sourceText/encodeText';
import {
  type MappedText,
  sliceText,
  documentSpan,
  offsetInText,
} from '#common/sourceText/mappedText';
import { PARAMETER_CHOICES, MATCH_CHOICES, BOOLEAN_CHOICES } from '../choices';
import type { SemanticToken, SemanticTokenType } from '../model';
import {
  type ParsedRequest,
  type RequestedResource,
  type RequestOption,
  type OptionValue,
  type WordAtCursor,
  bareValue,
  type QueryOptions,
} from '../parsedRequest';
import {
  parseApiPath,
  type ApiPath,
  decodePercent,
  MAX_PARAMETERS,
  parseQueryString,
  type Parameter,
} from './urlParts';
import { contains } from '#common/sourceText/span';
import { SERVER_FILTERS } from '#common/text/listFilters';

export interface Url {
  readonly url: MappedText;
  /** The path's span in the URL. */
  readonly path: Span;
  readonly parameters: readonly Parameter[];
  readonly apiPath: ApiPath | undefined;
}

export function parseUrlRequest(
  source: MappedText,
  { form, anchor, span }: Pick<ParsedRequest, 'form' | 'anchor' | 'span'>,
): ParsedRequest {
  const diagnostics: Diagnostic[] = [];
  const url = parseUrl(source, anchor, diagnostics);
  const isObject = url.apiPath?.name !== undefined;
  const options = parseOptions(url, isObject, diagnostics);
  return {
    form,
    anchor,
    span,
    resource: parseResource(url, diagnostics),
    options,
    server: sliceText(source, 0, url.path.start, source.encoding),
    pageSize: isObject ? 0n : undefined,
    diagnostics,
    semanticTokens: urlTokens(url),
    wordAt: (offset) => wordInUrl(url, offset),
  };
}

/** A server's address, and the path of a cluster behind Rancher. */
const BEFORE_PATH = /^(?:[A-Za-z][A-Za-z0-9+.-]*:\/\/[^/?#]*)?(?:\/k8s\/clusters\/[^/?#]+(?=\/))?/;

/** Splits a URL into its API path and parameters. Ignores the scheme and host. */
function parseUrl(url: MappedText, anchor: Span, diagnostics: Diagnostic[]): Url {
  const { text } = url;
  const host = BEFORE_PATH.exec(text.slice(0, 2000))?.[0].length ?? 0;
  const mark = text.indexOf('?', host);
  const path = { start: host, end: mark < 0 ? text.length : mark };
  const query = { start: Math.min(text.length, path.end + 1), end: text.length };
  const parameters = parseQueryString(url, query);
  const decoded = decodePercent(url, path, '+');
  if ('problem' in decoded) {
    diagnostics.push(diagnostic('request', decoded.problem, url.toDocument(decoded.span)));
    return { url, path, parameters, apiPath: undefined };
  }

  const apiPath = parseApiPath(decoded.text);
  if (apiPath === undefined) diagnostics.push(noResource(url, path, anchor));
  return { url, path, parameters: limitParameters(url, parameters, diagnostics), apiPath };
}

/** What an API server answers by itself: its health, its metrics, what it serves. */
const OWN_PATHS =
  /^\/*(?:api(?:\/v1)?|apis(?:\/[^/]+){0,2}|version|(?:healthz|livez|readyz|metrics|openapi|logs|debug|\.well-known)(?:\/.*)?)?\/*$/s;

function noResource(url: MappedText, path: Span, anchor: Span): Diagnostic {
  const text = url.text.slice(path.start, Math.min(path.end, path.start + 200));
  const what = `"${cellText(maskMessage(text))}" is not the path of a resource, such as /api/v1/pods or /apis/apps/v1/namespaces/web/deployments.`;
  const place = url.text === '' ? anchor : visibleSpan(url, path);

  // The API server does answer these paths, so they are no 404.
  if (OWN_PATHS.test(text)) return diagnostic('query', what, place);
  return notFound(what, place);
}

/** The span to underline for a part of a URL. An empty part is shown on the character before it. */
function visibleSpan(url: MappedText, { start, end }: Span): Span {
  if (end > start || start === 0) return url.toDocument({ start, end });
  return url.toDocument({ start: start - 1, end });
}

function limitParameters(
  url: MappedText,
  parameters: readonly Parameter[],
  diagnostics: Diagnostic[],
): readonly Parameter[] {
  const first = parameters[MAX_PARAMETERS];
  if (first === undefined) return parameters;

  const message = `The API server ignores all of these parameters: there are more than ${MAX_PARAMETERS}.`;
  diagnostics.push(diagnostic('no-effect', message, url.toDocument(first.span)));
  return [];
}

const OPTIONS: ReadonlySet<string> = new Set<RequestOption>([
  ...SERVER_FILTERS.map(({ name }) => name),
  'limit',
  'resourceVersion',
  'resourceVersionMatch',
  'continue',
  'watch',
  'sendInitialEvents',
  'timeoutSeconds',
]);

/** Known, and without any bearing on what is read. */
const IGNORED_PARAMETERS: ReadonlySet<string> = new Set([
  'allowWatchBookmarks',
  'pretty',
  'timeout',
  'includeObject',
]);

function isOption(name: string): name is RequestOption {
  return OPTIONS.has(name);
}

/** Reads a URL's options, and reports useless ones. A get of one object keeps only namespace and resourceVersion. */
function parseOptions(
  { url, parameters, apiPath }: Url,
  isObject: boolean,
  diagnostics: Diagnostic[],
): QueryOptions {
  const options = new Map<RequestOption, OptionValue>();
  if (apiPath?.namespace !== undefined) options.set('namespace', bareValue(apiPath.namespace));
  const seen = new Set<string>();
  const reportDropped = (message: string, span: Span): void => {
    diagnostics.push(withReason('droppedOption', diagnostic('no-effect', message, span)));
  };

  for (const parameter of parameters) {
    const { name, problem, nameSpan, value } = parameter;
    const anchor = visibleSpan(url, nameSpan);
    if (problem !== undefined) {
      reportDropped(
        `The API server ignores this parameter: ${problem.text}`,
        url.toDocument(problem.span),
      );
      continue;
    }

    if (IGNORED_PARAMETERS.has(name)) continue;

    if (!isOption(name)) {
      diagnostics.push(unknownParameter(url, parameter, anchor));
    } else if (seen.has(name)) {
      reportDropped(`Duplicate ${name}: the API server uses the first one.`, anchor);
    } else if (isObject && name !== 'resourceVersion') {
      const message = `${name} has no effect: the path names one object.`;
      diagnostics.push(diagnostic('no-effect', message, anchor));
    } else {
      options.set(name, { text: value, anchor });
    }

    seen.add(name);
  }

  if (apiPath?.watch === true && !isObject) {
    const text = { ...sliceText(apiPath.resource, 0, 0, undefined), text: 'true' };
    options.set('watch', { text, anchor: documentSpan(apiPath.resource) });
  }

  return options;
}

const PARAMETER_NAMES = PARAMETER_CHOICES.map(({ text }) => text);

function unknownParameter(
  url: MappedText,
  { name, nameSpan }: Parameter,
  anchor: Span,
): Diagnostic {
  const names = nearest(name, PARAMETER_NAMES);
  const fixes = changeFixes(names, (text) => [{ span: url.toDocument(nameSpan), text }]);
  const hint = names[0] === undefined ? '' : ` Did you mean ${names[0]}?`;
  const message = `Unknown parameter "${cellText(name)}": it has no effect.${hint}`;
  const found = diagnostic(
    'no-effect',
    message,
    anchor,
    nameSpan.end > nameSpan.start ? fixes : [],
  );
  return withReason('droppedOption', found);
}

function parseResource({ apiPath }: Url, diagnostics: Diagnostic[]): RequestedResource | undefined {
  if (apiPath === undefined) return undefined;

  const { group, version, resource, name, subresource } = apiPath;
  if (subresource !== undefined) {
    const message = 'Subresources are not stored: end the path with the name to read the object.';
    diagnostics.push(diagnostic('query', message, documentSpan(subresource)));
    return undefined;
  }

  return {
    kind: 'path',
    group,
    version,
    resource: bareValue(resource),
    name: name && bareValue(name),
  };
}

const VALUE_TOKEN_TYPES: Readonly<Partial<Record<string, SemanticTokenType>>> = {
  limit: 'number',
  resourceVersion: 'number',
  timeoutSeconds: 'number',
  resourceVersionMatch: 'keyword',
  watch: 'keyword',
  sendInitialEvents: 'keyword',
};

/** The semantic tokens of a URL, apart from selectors and continue tokens, which get theirs when checked. */
function urlTokens({ url, parameters, apiPath }: Url): SemanticToken[] {
  const parts: SemanticToken[] = [];
  const put = (span: Span, type: SemanticTokenType): void => {
    parts.push({ span, type });
  };

  if (apiPath !== undefined) {
    put(documentSpan(apiPath.resource), 'type');
    if (apiPath.namespace !== undefined) put(documentSpan(apiPath.namespace), 'string');
    if (apiPath.name !== undefined) put(documentSpan(apiPath.name), 'string');
  }

  for (const { name, nameSpan, span, value } of parameters) {
    put(url.toDocument({ start: span.start - 1, end: span.start }), 'operator');
    put(url.toDocument(nameSpan), 'parameter');
    put(
      url.toDocument({ start: nameSpan.end, end: Math.min(span.end, nameSpan.end + 1) }),
      'operator',
    );
    const type = VALUE_TOKEN_TYPES[name];
    if (type !== undefined) put(documentSpan(value), type);
  }

  return parts;
}

// The word at the cursor.

export function wordInUrl(url: Url, offset: number): WordAtCursor | undefined {
  if (!contains(documentSpan(url.url), offset) || url.url.encoding === undefined) return undefined;

  const at = offsetInText(url.url, offset);
  if (at <= url.path.end) return at < url.path.start ? undefined : wordInPath(url, offset);

  const parameter = url.parameters.find(({ span }) => contains(span, at));
  if (parameter === undefined) return parameterNameWord(url, { start: at, end: at });
  if (at <= parameter.nameSpan.end) return parameterNameWord(url, parameter.nameSpan);
  return parameterValueWord(parameter);
}

function parameterNameWord({ url, parameters }: Url, span: Span): WordAtCursor {
  return {
    kind: 'flag',
    text: sliceText(url, span.start, span.end, 'plain'),
    encodingOf: () => 'plain',
    choices: PARAMETER_CHOICES,
    suffix: url.text.charAt(span.end) === '=' ? '' : '=',
    alreadyUsed: parameters.filter(({ nameSpan }) => nameSpan !== span).map(({ name }) => name),
  };
}

function parameterValueWord({ name, value }: Parameter): WordAtCursor | undefined {
  const place = { text: value, encodingOf: () => 'percent' as const };
  switch (name) {
    case 'labelSelector':
      return { ...place, kind: 'labels' };
    case 'fieldSelector':
      return { ...place, kind: 'fields' };
    case 'continue':
      return { ...place, kind: 'token', encodingOf: () => 'plain' };
    case 'resourceVersionMatch':
      return { ...place, kind: 'choice', choices: MATCH_CHOICES };
    case 'watch':
    case 'allowWatchBookmarks':
    case 'sendInitialEvents':
      return { ...place, kind: 'choice', choices: BOOLEAN_CHOICES };
    default:
      return undefined;
  }
}

/** Completes a namespace if the cursor is on one, and otherwise whole paths. */
function wordInPath({ url, path, apiPath }: Url, offset: number): WordAtCursor {
  const namespace = namespaceAt(url, path, offset);
  if (namespace !== undefined) {
    return { kind: 'namespace', text: namespace, encodingOf: () => 'percent' };
  }

  const text = sliceText(url, path.start, path.end, 'plain');
  const choices = pathChoices(namespaceIn(url, path, apiPath));
  return { kind: 'choice', text, encodingOf: () => 'plain', choices };
}

/** The path segment after `namespaces`, as written, if the offset is in it. */
function namespaceAt(url: MappedText, path: Span, offset: number): MappedText | undefined {
  const raw = url.text.slice(path.start, path.end);
  const before = /^\/(?:api|apis\/[^/]+)\/[^/]+\/(?:watch\/)?namespaces\//.exec(raw)?.[0];
  if (before === undefined) return undefined;

  const slash = raw.indexOf('/', before.length);
  const end = slash < 0 ? raw.length : slash;
  const segment = sliceText(url, path.start + before.length, path.start + end, 'percent');
  return contains(documentSpan(segment), offset) ? segment : undefined;
}

/** The namespace whose resources to complete, also if the path so far ends with `namespaces/NAME/`. */
function namespaceIn(
  { text }: MappedText,
  path: Span,
  apiPath: ApiPath | undefined,
): string | undefined {
  const isOpen = text.charAt(path.end - 1) === '/' && apiPath?.resource.text === 'namespaces';
  return (isOpen ? apiPath.name : apiPath?.namespace)?.text;
}

function pathChoices(namespace: string | undefined): CompletionChoice[] {
  return BUILT_IN.flatMap(({ group, resource, versions, kind, namespaced }) => {
    const [version = ''] = versions;
    const base = group === '' ? `/api/${version}` : `/apis/${group}/${version}`;
    const all = { text: `${base}/${resource}`, detail: kind };
    if (namespaced !== true || namespace === undefined || namespace === '') return [all];

    const scope = `namespaces/${encodeText(namespace, 'percent') ?? ''}`;
    return [{ text: `${base}/${scope}/${resource}`, detail: `${kind} in ${namespace}` }, all];
  });
}
