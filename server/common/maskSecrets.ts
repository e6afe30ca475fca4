/** Masks tokens and passwords in pasted text before it is shown. */
import { replaceWebTokens, withoutWebTokens } from './webTokens';

const URL_SECRETS: readonly RegExp[] = [
  /:\/\/[^\s/?#:@]*:([^\s/?#@]+)@/g,
  /[?&](?:[\w-]{0,30}(?:token|password|secret|signature)|api[_-]?key|sig)=([^&\s"']+)/gi,
];

const SECRETS: readonly RegExp[] = [
  // Headers, as curl takes them and as logs print them.
  /\b(?:(?:proxy-)?authorization|cookie|x-(?:auth|vault|api)-(?:token|key))\b["']?[ \t]*[:=][ \t]*["']?(?:(?:bearer|basic)[ \t]+)?([^"'\r\n]+)/gi,
  /\bbearer[ \t]+([^\s"']+)/gi,
  // Flags of kubectl and curl.
  /(?<=^|\s)--?(?:token|password|pass|oauth2-bearer|proxy-user)(?:=|[ \t]+)["']?([^\s"']+)/gi,
  /(?<=^|\s)(?:-u|--user)(?:=|[ \t]*)["']?[^\s"':]*:([^\s"']+)/g,
  ...URL_SECRETS,
];

/** Returns a text of the same length. */
export function maskSecrets(text: string): string {
  return mask(
    replaceWebTokens(text, (token) => '*'.repeat(token.length)),
    SECRETS,
  );
}

/** For a server's message, which may quote a token or a URL. "invalid bearer token" stays readable. */
export function maskMessage(message: string): string {
  return mask(withoutWebTokens(message), URL_SECRETS);
}

/** Masks the value in `password=…` and the like, wherever it is. */
export function maskNamedSecrets(text: string): string {
  return text.replace(/((?:token|key|secret|password)=)[^\s&;,)]+/gi, '$1***');
}

function mask(text: string, patterns: readonly RegExp[]): string {
  return patterns.reduce(
    (masked, pattern) =>
      masked.replace(pattern, (match: string, secret: string) => {
        const start = match.lastIndexOf(secret);
        return (
          match.slice(0, start) + '*'.repeat(secret.length) + match.slice(start + secret.length)
        );
      }),
    text,
  );
}
