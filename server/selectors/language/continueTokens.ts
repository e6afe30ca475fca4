/** Finds continue tokens in a document or in pasted text. */
import { parseJson } from '#common/input/parseJson';
import { readCutToken, type CutToken } from './cutTokens';
import { CACHE_PLACEHOLDER, percentDecoded, repairToken } from './query/checks/repairToken';

export type TokenPlace = 'raw' | 'quoted' | 'parameter' | 'metadata' | 'text';

export interface FoundToken {
  readonly token: string;
  /** UTF-16 offsets in the text. */
  readonly start: number;
  readonly end: number;
  readonly place: TokenPlace;
  /** The token's padding was percent-encoded. */
  readonly percentEncoded: boolean;
}

/** Longer candidates are skipped: a start key has at most a few hundred bytes. */
const MAX_LENGTH = 64 * 1024;
/** A text that is a token alone may be any that a request could carry. */
const MAX_PASTED_LENGTH = 4 * 1024 * 1024;

/** Most JSON texts that are read in search of one token: each that is none costs a thrown error. */
const MAX_CANDIDATES = 20_000;

/**
 * A JSON object in base64 starts with `e` and a letter from `w` to `z`. It must follow a non-base64
 * character, Markdown's emphasis or an escape (JSON, C, or a URL's, encoded up to four times). Also
 * matches padding and the standard alphabet, so that these mistakes can be explained.
 */
const CANDIDATE =
  /(?:(?<![A-Za-z0-9_-])|(?<=(?<![A-Za-z0-9_-])_{1,3})|(?<=%(?:25){0,3}[0-9A-Fa-f]{2}|\\(?:[bfnrt]|u[0-9A-Fa-f]{4}|x[0-9A-Fa-f]{2})))e[w-z][A-Za-z0-9_+/-]{14,}(?:={1,2}|(?:%(?:25){0,3}3[dD]){1,2}|(?:\\u003[dD]){1,2}|(?:\\x3[dD]){1,2})?/g;

const ESCAPED_PADDING = /%(?:25){0,3}3d|\\u003d|\\x3d/gi;

/** Whether a text may hold a token at all; cheap. */
export function mayContainToken(text: string): boolean {
  return /e[w-z][A-Za-z0-9_+/-]{14}/.test(text);
}

/** Yields a text's continue tokens in order, in linear time. Stops after `MAX_CANDIDATES` texts that look like one. */
export function* findTokens(text: string): Generator<FoundToken, void, undefined> {
  let read = 0;
  for (const { 0: candidate, index } of text.matchAll(CANDIDATE)) {
    for (const written of candidateParts(withoutEmphasis(text, index, candidate))) {
      const json = decodeJsonObject(written);
      if (json === undefined) continue;

      read += 1;
      if (read > MAX_CANDIDATES) return;
      if (!isTokenJson(json)) continue;

      yield foundAt(text, index, written);
      break;
    }
  }
}

/** Drops the closing underscore of `_TOKEN_`. It is Markdown's, although base64url has that character too. */
function withoutEmphasis(text: string, start: number, candidate: string): string {
  return /_\*{0,2}$/.test(text.slice(Math.max(0, start - 3), start))
    ? candidate.replace(/_{1,3}$/, '')
    : candidate;
}

function foundAt(text: string, start: number, written: string): FoundToken {
  const end = start + written.length;
  return {
    token: written.replace(ESCAPED_PADDING, '='),
    start,
    end,
    place: placeOf(text, start, end),
    percentEncoded: written.includes('%'),
  };
}

/** The token under a place in one line; its last character's end counts as under. */
export function tokenAt(line: string, character: number): FoundToken | undefined {
  for (const found of findTokens(line)) {
    if (found.start <= character && character <= found.end) return found;
  }

  return undefined;
}

export interface FoundCutToken extends FoundToken {
  readonly cut: CutToken;
}

/** The tokens of a text that lack their end. */
export function findCutTokens(text: string): FoundCutToken[] {
  return [...text.matchAll(CANDIDATE)].flatMap(({ 0: candidate, index }) => {
    const [written = ''] = withoutEmphasis(text, index, candidate).split(/[^\w-]/, 1);
    const cut = readCutToken(written);
    return cut === undefined ? [] : [{ ...foundAt(text, index, written), cut }];
  });
}

/** Within this many characters a flag such as `--continue=` is looked for. */
const MAX_FLAG_LENGTH = 200;

/** Longest text shown as "not a token". */
const MAX_SHOWN_LENGTH = 2000;

/**
 * The token a person means by what they pasted: the whole text when it can be one, else the first
 * token in it, else the text itself, to be refused as upstream would.
 */
export function pastedToken(text: string): FoundToken {
  const flag = /^\s*-{0,2}continue(?:=|\s+)/.exec(text.slice(0, MAX_FLAG_LENGTH))?.[0];
  if (flag === undefined) return tokenIn(text);

  const found = tokenIn(text.slice(flag.length));
  const place = found.place === 'raw' || found.place === 'quoted' ? 'parameter' : found.place;
  const { start, end } = found;
  return { ...found, place, start: flag.length + start, end: flag.length + end };
}

function tokenIn(text: string): FoundToken {
  const offset = text.length - text.trimStart().length;
  const trimmed = text.trim();
  const quoted = /^(["'`])(.*)\1$/s.exec(trimmed);
  const inner = quoted?.[2] ?? trimmed;
  const start = offset + (quoted ? 1 : 0);
  const place = quoted ? 'quoted' : 'raw';
  if (inner.length <= MAX_PASTED_LENGTH && isAlone(inner)) {
    const token = inner.replace(ESCAPED_PADDING, '=');
    return { token, start, end: start + inner.length, place, percentEncoded: inner.includes('%') };
  }

  const [first] = findTokens(text);

  // A token with spaces in it only looks cut off.
  const isSpaced = first === undefined && repairToken(inner) !== undefined;
  const found = isSpaced ? undefined : (first ?? otherTokenIn(text));
  if (found !== undefined) return found;

  const token = inner.slice(0, MAX_SHOWN_LENGTH);
  return { token, start, end: start + token.length, place, percentEncoded: false };
}

/** Finds text that was sent as a token, but is not a token or is cut off. */
function otherTokenIn(text: string): FoundToken | undefined {
  const start = text.indexOf(CACHE_PLACEHOLDER);
  if (start >= 0) return foundAt(text, start, CACHE_PLACEHOLDER);
  return parameterIn(text) ?? findCutTokens(text.slice(0, MAX_PASTED_LENGTH))[0];
}

/** Whether the text is just one token, possibly wrapped over several lines. */
function isAlone(text: string): boolean {
  if (!/^(?:[A-Za-z0-9_+/=\r\n-]|%(?:25){0,3}3[dD]|\\u003[dD]|\\x3[dD])+$/.test(text)) return false;
  if (!/[\r\n]/.test(text)) return true;

  const json = decodeJsonObject(text);
  return (json !== undefined && isTokenJson(json)) || findTokens(text).next().done === true;
}

/** A URL's `continue` value, even if it is not a token: the API server would still get it. */
function parameterIn(text: string): FoundToken | undefined {
  const match = /[?&]continue=([^&#\s"'`]+)/.exec(text.slice(0, MAX_PASTED_LENGTH));
  const written = match?.[1];
  if (match === null || written === undefined) return undefined;

  const start = match.index + match[0].length - written.length;
  const percentEncoded = written.includes('%');
  const token = percentEncoded ? percentDecoded(written) : written;
  return { token, start, end: start + written.length, place: 'parameter', percentEncoded };
}

export interface TokenResource {
  /** With its group: `pods`, `deployments.apps`. */
  readonly resource: string;
  /** Empty for all namespaces. */
  readonly namespace: string;
}

const API_PATH =
  /\/(?:api\/v1|apis\/([a-z0-9.-]{1,253})\/v[0-9a-z]{1,20})\/(?:namespaces\/([a-z0-9.-]{1,253})\/)?([a-z0-9-]{1,63})\?[^\s"'`]{0,4096}$/;

/** The resource of the API path right before a token, if any. */
export function resourceBeforeToken(text: string, tokenStart: number): TokenResource | undefined {
  const match = API_PATH.exec(text.slice(Math.max(0, tokenStart - 8192), tokenStart));
  if (!match) return undefined;

  const [, group, namespace = '', plural = ''] = match;
  return { resource: group === undefined ? plural : `${plural}.${group}`, namespace };
}

/**
 * The kind of the objects of the list whose metadata follows the text: `Pod` after `kind: PodList`,
 * in any writing. Empty without one. A kind before a `---` or another token is that of another list.
 */
export function listKindIn(text: string): string {
  const marks = /\bkind["']?\s*:\s*["']?([A-Za-z]{0,63})List\b|^---|\beyJ2Ijoi/gm;
  return [...text.matchAll(marks)].at(-1)?.[1] ?? '';
}

/** The texts to try as a token: the whole candidate, and the part before its first `+` or `/`. */
function candidateParts(candidate: string): readonly string[] {
  if (candidate.length > MAX_LENGTH) return [];

  const [first = ''] = candidate.split(/[+/]/, 1);
  return first.length >= 16 && first !== candidate ? [candidate, first] : [candidate];
}

const SPACE: readonly (number | undefined)[] = [0x20, 0x09, 0x0a, 0x0d];
const CLOSING_BRACE = 0x7d;

/** Decodes base64 if the result ends like a JSON object. This cheap test rules out nearly all candidates. */
function decodeJsonObject(written: string): string | undefined {
  const bytes = Buffer.from(written.replace(ESCAPED_PADDING, '').replaceAll('=', ''), 'base64');
  let last = bytes.length - 1;
  while (SPACE.includes(bytes[last])) last -= 1;
  return bytes[last] === CLOSING_BRACE ? bytes.toString('utf8') : undefined;
}

/** Whether JSON looks like a continue token: it has Kubernetes' version, or two of a token's three fields. */
function isTokenJson(json: string): boolean {
  const value = parseJson(json);
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return false;

  const fields = new Map(Object.entries(value).map(([name, each]) => [name.toLowerCase(), each]));
  const version: unknown = fields.get('v');
  if (typeof version === 'string' && version.startsWith('meta.k8s.io')) return true;
  return ['v', 'rv', 'start'].filter((name) => fields.has(name)).length >= 2;
}

function placeOf(text: string, start: number, end: number): TokenPlace {
  const before = text.slice(Math.max(0, start - 40), start);
  if (
    /(?:^|[?&;]|%(?:25){0,3}(?:3[fF]|26)|\\u0026|\\x26)continue(?:=|%(?:25){0,3}3[dD]|\\u003[dD]|\\x3[dD])$/.test(
      before,
    )
  ) {
    return 'parameter';
  }

  if (/\bcontinue\\?["']?\s*[:=]\s*\\?["']?$/.test(before)) return 'metadata';

  const quote = before.at(-1) ?? '';
  if (/["'`]/.test(quote) && text[end] === quote) return 'quoted';
  return text.trim().length === end - start ? 'raw' : 'text';
}
