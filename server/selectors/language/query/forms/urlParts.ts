/**
 * What the path of a request to an API server names.
 *
 * Upstream: `RequestInfoFactory.NewRequestInfo` of `apiserver/pkg/endpoints/request`.
 */
import { goQuote } from '#common/go/goText';
import type { Span } from '#engine/kube/selectors/index';
import {
  type MappedText,
  sliceText,
  MappedTextBuilder,
  appendBytes,
  type EncodedByte,
} from '#common/sourceText/mappedText';

export interface ApiPath {
  /** Empty for the core group. */
  readonly group: string;
  readonly version: string;
  readonly resource: MappedText;
  readonly namespace: MappedText | undefined;
  readonly name: MappedText | undefined;
  readonly subresource: MappedText | undefined;
  /** The path of the old form of watches. */
  readonly watch: boolean;
}

/** Splits a decoded path into group, version, namespace, resource and name. Undefined if it names no resource. */
export function parseApiPath(path: MappedText): ApiPath | undefined {
  const [first, ...rest] = segmentsOf(path);
  if (first?.text === 'api') return versioned('', rest);

  const [group, ...below] = rest;
  return first?.text === 'apis' && group !== undefined ? versioned(group.text, below) : undefined;
}

/** Splits a path at its slashes. Those at the ends do not count, and inner segments may be empty. */
export function segmentsOf(path: MappedText): MappedText[] {
  const { text, encoding } = path;
  let start = 0;
  let end = text.length;
  while (start < end && text.charAt(start) === '/') start++;
  while (end > start && text.charAt(end - 1) === '/') end--;
  const segments: MappedText[] = [];
  while (start < end) {
    const slash = text.indexOf('/', start);
    const segmentEnd = slash < 0 || slash > end ? end : slash;
    segments.push(sliceText(path, start, segmentEnd, encoding));
    start = segmentEnd + 1;
  }

  return segments;
}

const NAMESPACE_SUBRESOURCES: readonly string[] = ['status', 'finalize'];

function versioned(group: string, rest: readonly MappedText[]): ApiPath | undefined {
  const [version, ...below] = rest;
  if (version === undefined) return undefined;

  const special = below[0]?.text;
  if (special === 'proxy' || (special === 'watch' && below.length < 2)) return undefined;

  const watch = special === 'watch';
  const parts = watch ? below.slice(1) : below;
  const isWithin = isWithinNamespace(parts);
  const [resource, name, subresource] = isWithin ? parts.slice(2) : parts;
  if (resource === undefined || resource.text === '') return undefined;

  return {
    group,
    version: version.text,
    resource,
    namespace: isWithin ? parts[1] : undefined,
    name,
    subresource,
    watch,
  };
}

/** Whether the segments are `namespaces/NAME/RESOURCE`, and not a subresource of the namespace itself. */
function isWithinNamespace([first, , third]: readonly MappedText[]): boolean {
  if (first?.text !== 'namespaces' || third === undefined) return false;
  return !NAMESPACE_SUBRESOURCES.includes(third.text);
}

// The parameters of a URL's query as Go's `url.ParseQuery` takes them.

export interface Parameter {
  /** Decoded; as written where it cannot be decoded. */
  readonly name: string;
  /** The characters of the name, in the source text. */
  readonly nameSpan: Span;
  /** Decoded; as written where it cannot be decoded. */
  readonly value: MappedText;
  /** From the name's first character to the value's last, in the source text. */
  readonly span: Span;
  /** Why Go leaves the parameter out, and the characters to blame; undefined for one it takes. */
  readonly problem: { readonly text: string; readonly span: Span } | undefined;
}

/** Go takes none of a query that has more. */
export const MAX_PARAMETERS = 10_000;

/** Splits at `&` and skips empty parts. Upstream: `url.parseQuery`. */
export function parseQueryString(source: MappedText, query: Span): Parameter[] {
  const parameters: Parameter[] = [];
  for (let start = query.start; start <= query.end;) {
    const found = source.text.indexOf('&', start);
    const end = found < 0 || found > query.end ? query.end : found;
    if (end > start) parameters.push(parseParameter(source, { start, end }));
    start = end + 1;
  }

  return parameters;
}

function parseParameter(source: MappedText, span: Span): Parameter {
  const raw = source.text.slice(span.start, span.end);
  const equals = raw.indexOf('=');
  const nameEnd = equals < 0 ? span.end : span.start + equals;
  const valueStart = equals < 0 ? span.end : nameEnd + 1;
  const nameSpan = { start: span.start, end: nameEnd };
  const name = decodePercent(source, nameSpan, ' ');
  const value = decodePercent(source, { start: valueStart, end: span.end }, ' ');
  return {
    name: 'text' in name ? name.text.text : source.text.slice(span.start, nameEnd),
    nameSpan,
    value: 'text' in value ? value.text : sliceText(source, valueStart, span.end, undefined),
    span,
    problem: problemOf(raw, span, name, value),
  };
}

function problemOf(
  raw: string,
  span: Span,
  name: ReturnType<typeof decodePercent>,
  value: ReturnType<typeof decodePercent>,
): Parameter['problem'] {
  const semicolon = raw.indexOf(';');
  if (semicolon >= 0) {
    const start = span.start + semicolon;
    return { text: 'invalid semicolon separator in query', span: { start, end: start + 1 } };
  }

  const bad = 'problem' in name ? name : value;
  return 'problem' in bad ? { text: bad.problem, span: bad.span } : undefined;
}

// Percent-encoding as Go's `net/url` reads it.

export type PercentDecoded =
  | { readonly text: MappedText }
  /** Upstream's text, and the characters of the source to blame. */
  | { readonly problem: string; readonly span: Span };

/**
 * Decodes a part of a text; `plus` is what a plus sign stands for: a blank in a query, itself in a
 * path. Upstream: `url.QueryUnescape`, `url.PathUnescape`.
 */
export function decodePercent(source: MappedText, part: Span, plus: ' ' | '+'): PercentDecoded {
  const raw = source.text.slice(part.start, part.end);
  const bad = /%(?![0-9A-Fa-f]{2})/.exec(raw);
  if (bad !== null) {
    const escape = raw.slice(bad.index, bad.index + 3);
    const start = part.start + bad.index;
    const problem = `invalid URL escape ${goQuote(escape)}`;
    return { problem, span: { start, end: start + escape.length } };
  }

  const builder = new MappedTextBuilder();
  for (let at = part.start; at < part.end;) {
    at = appendNext(builder, source.text, at, part.end, plus);
  }

  const { text, toDocument } = builder.build(part.end, 'percent');
  const encoding = source.encoding === undefined ? undefined : 'percent';
  return { text: { text, encoding, toDocument: placedIn(source, part, toDocument) } };
}

/** Maps spans to the document. An empty span at the part's end goes after its last character. */
function placedIn(
  source: MappedText,
  part: Span,
  place: (span: Span) => Span,
): (span: Span) => Span {
  return (span) => {
    const inner = place(span);
    if (inner.end > inner.start || inner.start < part.end || inner.start === 0) {
      return source.toDocument(inner);
    }

    const behind = source.toDocument({ start: inner.start - 1, end: inner.start }).end;
    return { start: behind, end: behind };
  };
}

/** Decodes and appends a plus sign, a run of escapes or a run of other characters. Returns where it ends. */
function appendNext(
  builder: MappedTextBuilder,
  raw: string,
  at: number,
  limit: number,
  plus: string,
): number {
  const character = raw.charAt(at);
  if (character === '+') {
    builder.append(plus, at, at + 1);
    return at + 1;
  }

  let end = at;
  if (character === '%') {
    const bytes: EncodedByte[] = [];
    for (; end < limit && raw.charAt(end) === '%'; end += 3) {
      bytes.push({ byte: parseInt(raw.slice(end + 1, end + 3), 16), start: end, end: end + 3 });
    }

    appendBytes(builder, bytes);
    return end;
  }

  while (end < limit && raw.charAt(end) !== '%' && raw.charAt(end) !== '+') end++;
  builder.appendVerbatim(raw.slice(at, end), at);
  return end;
}
