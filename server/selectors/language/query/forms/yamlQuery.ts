/** Parses a query written in YAML, with the fields of `ListOptions`. */
import { isAlias, isMap, isScalar, isSeq, type Document, type Pair, type ParsedNode } from 'yaml';
import { FILTERS, OWN_FILTERS } from '#common/text/listFilters';
import { nearest } from '#common/input/nearest';
import { cellText } from '#common/text/escape';
import type { Span } from '#engine/kube/selectors/index';
import {
  diagnostic,
  type Diagnostic,
  type CodeAction,
  changeFixes,
  spanFix,
  withReason,
} from '../../diagnostics';
import { encodeText } from '#common/sourceText/encodeText';
import {
  unmappedText,
  verbatimText,
  type MappedText,
  documentSpan,
  wordEncoding,
} from '#common/sourceText/mappedText';
import { columnOf } from '#common/sourceText/lines';
import { splitLineAt } from '../../yaml/editYaml';
import { mapScalarText } from '../../yaml/scalarText';
import { explainSyntaxError } from '../../yaml/syntaxErrors';
import { acceptCommasInTags, findUnknownTag } from '../../yaml/unknownTag';
import { Anchors } from '../../yaml/yamlTree';
import { MATCH_CHOICES, BOOLEAN_CHOICES } from '../choices';
import type { SemanticToken } from '../model';
import { MAX_QUERY_DIAGNOSTICS } from '../options';
import { pagingOf } from '../paging';
import type {
  ParsedRequest,
  RequestedResource,
  RequestOption,
  QueryOptions,
  WordAtCursor,
  OptionValue,
} from '../parsedRequest';
import { contains } from '#common/sourceText/span';

// Fields of a query.

export interface YamlQueryField {
  readonly name: string;
  readonly type: 'text' | 'whole' | 'truth';
  /** The option that it states; undefined for those that say something else. */
  readonly option: RequestOption | undefined;
  readonly about: string;
}

function field(
  name: string,
  type: YamlQueryField['type'],
  option: RequestOption | undefined,
  about: string,
): YamlQueryField {
  return { name, type, option, about };
}

export const QUERY_FIELDS: readonly YamlQueryField[] = [
  field('name', 'text', undefined, 'Name of the query, for {{name.continue}} in later ones.'),
  field('resource', 'text', undefined, 'A resource as kubectl names it, such as pods.'),
  field('prefix', 'text', undefined, 'A prefix of keys in place of a resource.'),
  field('namespace', 'text', 'namespace', 'Namespace (default: all namespaces).'),
  ...FILTERS.map(({ name, description }) => field(name, 'text', name, `${description}.`)),
  field('limit', 'whole', 'limit', 'Maximum number of objects (default: all in one read).'),
  field('continue', 'text', 'continue', 'Start at this continue token.'),
  field(
    'resourceVersion',
    'text',
    'resourceVersion',
    'Read at this resource version, or a later one.',
  ),
  field('resourceVersionMatch', 'text', 'resourceVersionMatch', 'Exact or NotOlderThan.'),
  field('watch', 'truth', 'watch', 'A watch: its initial list is run.'),
  field('allowWatchBookmarks', 'truth', undefined, 'For a watch; has no effect here.'),
  field('sendInitialEvents', 'truth', 'sendInitialEvents', 'For a watch.'),
  field('timeoutSeconds', 'whole', 'timeoutSeconds', 'Has no effect here.'),
  field('follow', 'truth', undefined, 'With a limit, read all pages.'),
];

export type ParsedYamlDocument = Document.Parsed;

export interface ParsedYamlQuery {
  readonly request: ParsedRequest;
  readonly name: OptionValue | undefined;
}

interface WrittenField {
  readonly field: YamlQueryField;
  readonly key: Span;
  /** Undefined if the value is missing or invalid. */
  readonly text: MappedText | undefined;
  readonly isFaulty: boolean;
}

/** Reads the request and its name from one YAML document. Undefined for a document without content. */
export function parseYamlQuery(
  source: string,
  document: ParsedYamlDocument,
): ParsedYamlQuery | undefined {
  const { contents, errors } = document;
  const isEmpty = contents === null || (isScalar(contents) && contents.value === null);
  if (isEmpty && errors.length === 0) return undefined;

  const reader = new FieldParser(source, document);
  reader.read(contents);
  const { fields } = reader;
  return { request: toParsedRequest(source, document, reader), name: valueOf(fields, 'name') };
}

function toParsedRequest(
  source: string,
  { contents, range }: ParsedYamlDocument,
  { fields, diagnostics }: FieldParser,
): ParsedRequest {
  const span = contents === null ? { start: range[0], end: range[1] } : spanOf(contents);
  const anchor = fields[0]?.key ?? { start: span.start, end: Math.min(span.end, span.start + 1) };
  const options = optionsOf(fields);
  const follow = valueOf(fields, 'follow');
  const asked = follow?.text.text === 'true' ? follow.anchor : undefined;
  const paging = pagingOf(asked, options.get('limit')?.text.text, diagnostics);
  return {
    form: 'yaml',
    anchor,
    span,
    resource: isMap(contents) ? parseResource(fields, anchor, diagnostics) : undefined,
    options,
    paging,
    diagnostics,
    semanticTokens: fields.flatMap(fieldTokens),
    wordAt: (offset) => wordInValue(source, fields, offset) ?? wordInKey(source, contents, offset),
  };
}

function optionsOf(members: readonly WrittenField[]): QueryOptions {
  const options = new Map<RequestOption, OptionValue>();
  for (const { field, key, text, isFaulty } of members) {
    if (field.option && text) options.set(field.option, { text, anchor: key });

    // Keep a search filter without a value, so that `checkOwnFilters` reports it as empty.
    else if (field.option && OWN_FILTERS.some(({ name }) => name === field.option) && !isFaulty) {
      options.set(field.option, { text: verbatimText('', key.end, 'yaml'), anchor: key });
    }
  }

  return options;
}

function spanOf({ range: [start, end] }: ParsedNode): Span {
  return { start, end };
}

function valueOf(members: readonly WrittenField[], name: string): OptionValue | undefined {
  const member = members.find(({ field, text }) => field.name === name && text !== undefined);
  return member?.text && { text: member.text, anchor: member.key };
}

function parseResource(
  members: readonly WrittenField[],
  anchor: Span,
  diagnostics: Diagnostic[],
): RequestedResource | undefined {
  const resource = valueOf(members, 'resource');
  const prefix = valueOf(members, 'prefix');
  if (resource !== undefined && prefix !== undefined) {
    const message = 'Set either resource or prefix, not both.';
    diagnostics.push(diagnostic('query', message, prefix.anchor));
    return undefined;
  }

  if (prefix !== undefined) return { kind: 'prefix', prefix };
  if (resource !== undefined) return { kind: 'word', resource, name: undefined };

  const isReported = members.some(({ field, isFaulty }) => isFaulty && TARGETS.has(field.name));
  if (isReported) return undefined;

  const message =
    'Missing resource: set resource, such as pods, or prefix, such as /registry/pods/.';
  diagnostics.push(diagnostic('query', message, anchor));
  return undefined;
}

/** Upstream: `failWantMap` of `go.yaml.in/yaml/v2`. */
const NO_MERGE = 'yaml: map merge requires map or sequence of maps as the value';

const TARGETS: ReadonlySet<string> = new Set(['resource', 'prefix']);

class FieldParser {
  readonly fields: WrittenField[] = [];
  readonly diagnostics: Diagnostic[] = [];
  private readonly anchors: Anchors;
  /** Merging a map again adds nothing. */
  private readonly merged = new Set<unknown>();

  constructor(
    private readonly source: string,
    private readonly document: ParsedYamlDocument,
  ) {
    this.anchors = new Anchors(document.contents);
  }

  read(contents: ParsedNode | null): void {
    acceptCommasInTags(this.source, this.document);

    // Later errors mostly follow from the first.
    for (const error of this.document.errors.slice(0, 1)) {
      const { message, span } = explainSyntaxError(this.source, this.document, error);
      const start = Math.min(span.start, this.source.length);
      const end = Math.min(Math.max(span.end, start), this.source.length);
      this.diagnostics.push(diagnostic('query', message, { start, end }));
    }

    if (isMap(contents)) {
      const isMerge = ({ key }: Pair<ParsedNode>): boolean =>
        isScalar(key) && key.value === '<<' && key.type === 'PLAIN';
      for (const pair of contents.items) if (!isMerge(pair)) this.readPair(pair);

      // The query's own fields take precedence over merged ones.
      for (const pair of contents.items) {
        if (isMerge(pair)) this.merge(pair.value, spanOf(pair.key));
      }

      return;
    }

    if (contents === null) return;

    const message = 'Must be a mapping with fields such as resource and labelSelector.';
    const { start, end } = spanOf(contents);
    this.diagnostics.push(diagnostic('query', message, { start, end: Math.min(end, start + 1) }));
  }

  private readPair({ key, value }: Pair<ParsedNode, ParsedNode | null>): void {
    const span = spanOf(key);
    const name = isScalar(key) ? String(key.value) : '';
    const field = QUERY_FIELDS.find((each) => each.name === name);
    if (field === undefined) this.unknown(name, span);
    else if (this.fields.some((member) => member.field === field)) {
      this.diagnostics.push(diagnostic('query', `Duplicate field ${name}.`, span));
    } else this.add(field, value, span);
  }

  /** Suggests similar names only while diagnostics are still reported: the search is slow. */
  private unknown(name: string, span: Span): void {
    const names = this.diagnostics.length < MAX_QUERY_DIAGNOSTICS ? nearest(name, NAMES) : [];
    const fixes = changeFixes(names, (text) => [{ span, text }]);
    const hint = names[0] === undefined ? '' : ` Did you mean ${names[0]}?`;
    const message = `Unknown field "${cellText(name)}": it has no effect.${hint}`;
    this.diagnostics.push(
      withReason('droppedOption', diagnostic('no-effect', message, span, fixes)),
    );
  }

  /** Merges one level only, and ignores nested merges. */
  private merge(value: ParsedNode | null, key: Span): void {
    for (const each of isSeq(value) ? value.items : [value]) {
      const node = isAlias(each) ? this.anchors.resolve(each) : each;
      const span = each === null ? key : spanOf(each);
      if (isAlias(each) && node === undefined) this.unknownAnchor(each.source, span);
      else if (!isMap(node)) this.diagnostics.push(diagnostic('query', NO_MERGE, span));
      else if (!this.merged.has(node)) {
        this.merged.add(node);
        for (const pair of node.items) this.take(pair as Pair<ParsedNode, ParsedNode | null>);
      }
    }
  }

  private take({ key, value }: Pair<ParsedNode, ParsedNode | null>): void {
    const name = isScalar(key) ? String(key.value) : '';
    const field = QUERY_FIELDS.find((each) => each.name === name);
    const isGiven = this.fields.some((member) => member.field === field);
    if (field !== undefined && !isGiven) this.add(field, value, spanOf(key));
  }

  private add(field: YamlQueryField, value: ParsedNode | null, key: Span): void {
    const before = this.diagnostics.length;
    const text = this.textOf(field, value, key);
    this.fields.push({ field, key, text, isFaulty: this.diagnostics.length > before });
  }

  private textOf(
    field: YamlQueryField,
    value: ParsedNode | null,
    key: Span,
  ): MappedText | undefined {
    const node = isAlias(value) ? this.anchors.resolve(value) : value;
    const span = value === null ? key : spanOf(value);
    if (isAlias(value) && node === undefined) this.unknownAnchor(value.source, span);
    if (node === null || node === undefined) return undefined;

    if (!isScalar(node)) {
      this.diagnostics.push(this.notScalar(field, span));
      return undefined;
    }

    const tag = findUnknownTag(this.source, node);
    if (tag !== undefined) {
      const message = `Quote this value: YAML reads ${tag.name} as a tag, and drops it.`;
      this.diagnostics.push(diagnostic('query', message, tag.span, tag.fixes));
      return undefined;
    }

    if (node.value === null) return undefined;

    const text = this.typedText(field, node.value, node.source, span);
    if (text === undefined) return undefined;
    return isAlias(value) ? unmappedText(text, span) : mapScalarText(node, this.source, text);
  }

  /** Upstream: `go.yaml.in/yaml/v2` (`decode.go`). */
  private unknownAnchor(name: string, span: Span): void {
    const message = `yaml: unknown anchor '${cellText(name)}' referenced`;
    this.diagnostics.push(diagnostic('query', message, span));
  }

  private notScalar(field: YamlQueryField, span: Span): Diagnostic {
    const raw = this.source.slice(span.start, Math.min(span.end, span.start + 300));
    if (!raw.startsWith('{{')) {
      return diagnostic('query', `${field.name} must be a single value.`, span);
    }

    const fixes = raw.length < span.end - span.start ? [] : quoteFixes(raw, span);
    const message = 'Must be a string: quote it, because YAML reads {{ as a mapping.';
    return diagnostic('query', message, span, fixes);
  }

  /** The value as text; undefined, with a diagnostic, if it has the wrong type. */
  private typedText(
    { name, type }: YamlQueryField,
    value: unknown,
    source: string | undefined,
    span: Span,
  ): string | undefined {
    if (type === 'text' && typeof value === 'string') return value;
    if (type === 'whole' && typeof value === 'bigint') return String(value);
    if (type === 'truth' && typeof value === 'boolean') return String(value);

    if (type === 'text') {
      this.diagnostics.push(notText(name, source ?? String(value), span));
    } else {
      const wanted = type === 'whole' ? 'a whole number' : 'true or false';
      this.diagnostics.push(
        diagnostic('query', `${name} must be ${wanted}, without quotes.`, span),
      );
    }

    return undefined;
  }
}

function notText(name: string, source: string, span: Span): Diagnostic {
  const message = `${name} must be a string: quote "${cellText(source)}".`;
  return diagnostic('not-a-string', message, span, quoteFixes(source, span));
}

function quoteFixes(source: string, span: Span): CodeAction[] {
  const quoted = encodeText(source, 'yaml');
  return quoted === undefined ? [] : [spanFix('Add quotes', span, quoted)];
}

const NAMES = QUERY_FIELDS.map(({ name }) => name);

function fieldTokens({ field, key, text }: WrittenField): SemanticToken[] {
  const tokens: SemanticToken[] = [{ span: key, type: 'parameter' }];
  if (text === undefined) return tokens;

  const span = documentSpan(text);
  if (field.name === 'resource') tokens.push({ span, type: 'type' });
  else if (field.name === 'name') tokens.push({ span, type: 'variable' });
  else if (field.type === 'whole' || field.name === 'resourceVersion') {
    tokens.push({ span, type: 'number' });
  } else if (field.type === 'truth' || field.name === 'resourceVersionMatch') {
    tokens.push({ span, type: 'keyword' });
  } else if (field.name === 'prefix' || field.name === 'namespace') {
    tokens.push({ span, type: 'string' });
  }

  return tokens;
}

/** The word to complete, if the cursor is in a value. */
function wordInValue(
  source: string,
  members: readonly WrittenField[],
  offset: number,
): WordAtCursor | undefined {
  const member = members.find(
    ({ text }) => text !== undefined && contains(documentSpan(text), offset),
  );
  if (member?.text !== undefined) return valueWord(member.field, member.text);

  for (const { field, key } of members.filter(({ text }) => text === undefined)) {
    const typed = typedValue(source, key, offset);
    if (typed === undefined) continue;

    // Without quotes, YAML reads a reference as a mapping. Its completion adds them.
    const isReference = field.name === 'continue' && typed.startsWith('{');

    // A completion would become a part of a tag or an alias, as in `!app`.
    if (!isReference && !/^\w*$/.test(typed)) {
      const text = verbatimText(typed, offset - typed.length);
      return { kind: 'choice', text, encodingOf: () => 'plain' };
    }

    const rest = isReference ? splitLineAt(source, offset).behind.trimEnd() : '';
    return valueWord(field, verbatimText(typed + rest, offset - typed.length, 'yaml'));
  }

  return undefined;
}

/** What is typed between a key's colon and the offset, if that is nothing or one word, such as `tr`. */
function typedValue(source: string, key: Span, offset: number): string | undefined {
  return /^["']?[ \t]*:[ \t]+(\S*)$/.exec(source.slice(key.end, offset))?.[1];
}

function valueWord({ name, type }: YamlQueryField, text: MappedText): WordAtCursor | undefined {
  const place = { text, encodingOf: () => text.encoding };
  const choice = { ...place, kind: 'choice', isInSchema: true } as const;

  // In quotes, a boolean would be a string.
  if (type === 'truth') return { ...choice, choices: BOOLEAN_CHOICES, encodingOf: () => 'plain' };

  switch (name) {
    case 'labelSelector':
      return { ...place, kind: 'labels', encodingOf: () => wordEncoding(text) };
    case 'fieldSelector':
      return { ...place, kind: 'fields', encodingOf: () => wordEncoding(text) };
    case 'continue':
      return { ...place, kind: 'token' };
    case 'resource':
    case 'namespace':
      return { ...place, kind: name };
    case 'resourceVersionMatch':
      return { ...choice, choices: MATCH_CHOICES };
    default:
      // With no choices, the editor does not offer the file's words either.
      return { ...place, kind: 'choice' };
  }
}

// Field names at the cursor.

/** The word to complete at a key, at a word without its colon, or where a key may begin. */
export function wordInKey(
  source: string,
  contents: ParsedNode | null,
  offset: number,
): WordAtCursor | undefined {
  if (isScalar(contents)) {
    const word = spanOf(contents);
    return contains(word, offset) ? keyWord(source, word, []) : undefined;
  }

  if (!isMap(contents)) return undefined;

  const keys = contents.items.map(({ key }) => spanOf(key));
  const namesBut = (own: Span | undefined): string[] =>
    keys.filter((key) => key !== own).map((key) => unquote(source, key).text);
  const at = keys.find((key) => contains(key, offset));
  if (at !== undefined) return keyWord(source, at, namesBut(at));

  const column = contents.flow === true ? undefined : columnOf(source, keys[0]?.start ?? 0);
  return column === columnOf(source, offset)
    ? wordOnEmptyLine(source, offset, namesBut(undefined))
    : undefined;
}

/** The word to complete on an empty line; undefined on any other line. */
export function wordOnEmptyLine(
  source: string,
  offset: number,
  alreadyUsed: readonly string[] = [],
): WordAtCursor | undefined {
  const { before, behind } = splitLineAt(source, offset);
  if (`${before}${behind}`.trim() !== '') return undefined;
  return keyWord(source, { start: offset, end: offset }, alreadyUsed);
}

const CHOICES = QUERY_FIELDS.map(({ name, about }) => ({ text: name, detail: about }));

/** The word to complete with a field name. Undefined if none can be at this position. */
function keyWord(
  source: string,
  key: Span,
  alreadyUsed: readonly string[],
): WordAtCursor | undefined {
  const { text, start, isQuoted } = unquote(source, key);
  if (!/^\w*$/.test(text)) return undefined;

  const hasColon = /^[ \t]*:/.test(source.slice(key.end, key.end + MAX_COLON_DISTANCE));
  return {
    kind: 'choice',
    text: verbatimText(text, start),
    encodingOf: () => 'plain',
    choices: CHOICES,
    alreadyUsed,
    isInSchema: true,
    // No colon can be added after a closing quote that the completion does not replace.
    ...(hasColon || isQuoted ? {} : { suffix: ': ' }),
  };
}

/** How many blanks to skip when looking for a colon. Only generated files have more. */
const MAX_COLON_DISTANCE = 200;

function unquote(
  source: string,
  { start, end }: Span,
): { readonly text: string; readonly start: number; readonly isQuoted: boolean } {
  const text = source.slice(start, end);
  const inner = /^(["'])(.*)\1$/s.exec(text)?.[2];
  return inner === undefined
    ? { text, start, isQuoted: false }
    : { text: inner, start: start + 1, isQuoted: true };
}
