/** Decodes a continue token and says whether the API server accepts it (rules T1 to T3). */
import { utf8, utf8Lossy } from '#common/cluster/bytes';
import { goJsonString } from '#common/go/goText';
import { cellText } from '#common/text/escape';
import type { TokenVerdict } from '#common/text/tokenVerdict';
import { hasWebToken, WEB_TOKEN_WARNING } from '#common/secrets/webTokens';
import { decodeContinue, TokenError, type DecodedToken } from '#engine/store/tokens/continueToken';
import { decodeRawUrlBase64, encodeRawUrlBase64 } from '#engine/store/tokens/goBase64';
import { parseTokenJson, type TokenFields } from '#engine/store/tokens/tokenJson';
import { repairToken, tokenAdvice } from './query/checks/repairToken';

export interface TokenExplanation {
  /** The JSON inside, printable; empty when there is none. */
  readonly json: string;
  /** Fields as far as they can be read, printable. */
  readonly version: string;
  readonly resourceVersion: string;
  /** With escapes, `\x00` for NUL and `\\` for a backslash; `unescapeTokenText` undoes them. */
  readonly start: string;
  /** Absolute key; empty when refused or when no prefix was given. */
  readonly resumesAt: string;
  readonly verdict: TokenVerdict;
  /** Upstream's whole text; empty when accepted. */
  readonly upstreamError: string;
  readonly why: string;
  readonly revisionMeaning: string;
  /** The likely cause of a refusal, and what to do. */
  readonly advice?: string;
  /** A valid token, if this one was only altered on its way. */
  readonly repaired?: string;
  /** Set if the token is valid. */
  readonly accepted?: DecodedToken;
}

const WHY: Readonly<Record<TokenVerdict, string>> = {
  ok: 'The start key is a clean path, so the token cannot lead outside the prefix of the list.',
  credential: WEB_TOKEN_WARNING,
  notAToken:
    'A token is a small JSON object in base64url without padding. If it does not decode, it was altered or does not come from kube-apiserver.',
  unrecognizedVersion:
    'The version says how to read the other fields. A server refuses a version that it does not know.',
  zeroRevision:
    'Zero would mean "any revision": pages of one list could then show different moments without anybody noticing.',
  emptyStart:
    'Without a start key the page would restart the list, so a client that follows tokens would never finish.',
  uncleanStart:
    'A start key with "..", "." or empty parts could lead out of the prefix of the list, into objects that the client may not read. It is refused and never repaired.',
};

const CREDENTIAL: TokenExplanation = {
  json: '',
  version: '',
  resourceVersion: '',
  start: '',
  resumesAt: '',
  verdict: 'credential',
  upstreamError: '',
  why: WHY.credential,
  revisionMeaning: '',
};

/**
 * Decodes a continue token, and says where it resumes or why the API server refuses it. `prefix` is the
 * list's etcd prefix with its trailing slash; undefined when it is not known.
 */
export function explainToken(token: string, prefix: Uint8Array | undefined): TokenExplanation {
  if (hasWebToken(token)) return CREDENTIAL;

  const fields = readFields(token);
  const parts = {
    json: printableJson(token),
    version: fields === undefined ? '' : cellText(fields.v),
    resourceVersion: fields === undefined ? '' : String(fields.rv),
    start: fields === undefined ? '' : escapeText(fields.start),
    revisionMeaning: fields === undefined ? '' : meaningOf(fields.rv),
  };
  try {
    const accepted = decodeContinue(token, prefix ?? utf8('/'));
    const resumesAt = prefix === undefined ? '' : escapeText(utf8Lossy(accepted.key));
    return { ...parts, resumesAt, verdict: 'ok', upstreamError: '', why: WHY.ok, accepted };
  } catch (error) {
    if (!(error instanceof TokenError)) throw error;

    const verdict = verdictOf(error, fields);
    const upstreamError = `invalid continue token: ${error.message}`;
    const refused = { resumesAt: '', revisionMeaning: '', verdict, upstreamError };
    const advice = tokenAdvice(token);
    const repaired = repairToken(token);
    return {
      ...parts,
      ...refused,
      why: WHY[verdict],
      ...(advice !== undefined && { advice }),
      ...(repaired !== undefined && { repaired }),
    };
  }
}

function readFields(token: string): TokenFields | undefined {
  try {
    return parseTokenJson(decodeRawUrlBase64(token));
  } catch {
    return undefined;
  }
}

function verdictOf(error: TokenError, fields: TokenFields | undefined): TokenVerdict {
  switch (error.kind) {
    case 'genericInvalidKey':
      return fields === undefined ? 'notAToken' : 'uncleanStart';
    case 'unrecognizedEncodedVersion':
      return 'unrecognizedVersion';
    case 'invalidStartRV':
      return 'zeroRevision';
    case 'emptyStartKey':
      return 'emptyStart';
  }
}

/**
 * The token's JSON for display, also if it has padding or the standard alphabet. Empty for JSON without
 * any field of a token, which may be a secret.
 */
function printableJson(token: string): string {
  const text = Buffer.from(token, 'base64').toString('utf8');
  return /^\s*\{/.test(text) && /"(?:v|rv|start)"\s*:/i.test(text) ? cellText(text) : '';
}

function meaningOf(revision: bigint): string {
  if (revision < 0n) {
    return 'The page is read at the latest revision: the list may miss changes to its earlier pages. An API server returns such a token with a 410 Gone.';
  }

  return '';
}

/** Text as one line that `unescapeTokenText` can read back. */
export function escapeText(text: string): string {
  return cellText(text.replaceAll('\\', '\\\\'));
}

const ESCAPE =
  /\\(?:x([0-9a-f]{2})|u\{((?:10|[0-9a-f])?[0-9a-f]{1,4})\}|u([0-9a-f]{4})|([nrt\\]))/gi;
const SHOWN =
  /^(?:[^\\]|\\(?:x[0-9a-f]{2}|u\{(?:10|[0-9a-f])?[0-9a-f]{1,4}\}|u[0-9a-f]{4}|[nrt\\]))*$/i;
const SHORT: ReadonlyMap<string, string> = new Map([
  ['n', '\n'],
  ['r', '\r'],
  ['t', '\t'],
  ['\\', '\\'],
]);

/** Undoes `escapeText`; undefined when a backslash does not begin an escape. */
export function unescapeTokenText(shown: string): string | undefined {
  if (!SHOWN.test(shown)) return undefined;

  return shown.replace(
    ESCAPE,
    (_, byte?: string, braced?: string, four?: string, short?: string) => {
      if (short !== undefined) return SHORT.get(short.toLowerCase()) ?? '';

      const hexDigits = byte ?? braced ?? four ?? '';
      return String.fromCodePoint(parseInt(hexDigits, 16));
    },
  );
}

/** A token of these fields, sound or not: what an inspector's editor makes. */
export function encodeTokenFields(version: string, revision: bigint, start: string): string {
  const json = `{"v":${goJsonString(version)},"rv":${String(revision)},"start":${goJsonString(start)}}`;
  return encodeRawUrlBase64(utf8(json));
}
