/** Recognizes JSON Web Tokens. They look like continue tokens, but are credentials. */

export const WEB_TOKEN_WARNING =
  'This is a JSON Web Token, not a continue token. It is a credential, so it is not shown. If you have shared it, revoke it.';

/** A JSON object in base64url, then the other segments of a signed or encrypted token. */
const TOKEN = /(?:eyJ[\w-]|eyA[giK]|ewo[giJ]|ew0K)[\w-]{11}[\w-]*(?:={0,2}\.{1,2}[\w-]+){0,4}/;
/** `eyJ` in base64, which is how a token starts in a Secret's `data`, and that in base64 again. */
const ENCODED_STARTS = ['ZXlK', 'WlhsS'];
const CANDIDATE = new RegExp(
  `${TOKEN.source}|(?:${ENCODED_STARTS.join('|')})[\\w+/-]{16}[\\w+/-]*={0,2}`,
  'g',
);

const OBJECT_START = /^\{\s*"/;
/** Header parameters (RFC 7515), registered claims (RFC 7519) and a service account's claims. */
const MEMBER = /"(?:alg|typ|kid|iss|sub|aud|exp|nbf|iat|jti|kubernetes\.io[\w./-]{0,60})"\s*:/;
const CONTINUE_VERSION = /"v"\s*:\s*"meta\.k8s\.io/i;

/** Whether a text is a JSON Web Token. Does not parse the JSON, so that a token that was cut off counts too. */
function isWebToken(candidate: string): boolean {
  if (ENCODED_STARTS.some((start) => candidate.startsWith(start))) {
    return isWebToken(decode(candidate));
  }

  const json = decode(candidate.split('.', 1)[0] ?? '');
  return OBJECT_START.test(json) && MEMBER.test(json) && !CONTINUE_VERSION.test(json);
}

const decode = (base64: string): string => Buffer.from(base64, 'base64url').toString();

/** Where the text has tokens, or only their headers or payloads. */
export function findWebTokens(text: string): { readonly start: number; readonly end: number }[] {
  return [...text.matchAll(CANDIDATE)]
    .filter(([candidate]) => isWebToken(candidate))
    .map(({ 0: token, index }) => ({ start: index, end: index + token.length }));
}

export function hasWebToken(text: string): boolean {
  return findWebTokens(text).length > 0;
}

export function replaceWebTokens(text: string, replace: (token: string) => string): string {
  // A search is several times faster than a `replace` with a function that finds nothing.
  if (text.search(CANDIDATE) < 0) return text;
  return text.replace(CANDIDATE, (found) => (isWebToken(found) ? replace(found) : found));
}

/** Replaces each JSON Web Token with a placeholder, for a message that quotes what the user wrote. */
export function withoutWebTokens(message: string): string {
  return replaceWebTokens(message, () => '(a JSON Web Token, which is a credential)');
}
