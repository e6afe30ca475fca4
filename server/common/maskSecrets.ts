/** Masks tokens and passwords in pasted text before it is shown. */
import { replaceWebTokens } from './webTokens';

const SECRETS: readonly RegExp[] = [
  // Headers, as curl takes them and as logs print them.
  /\b(?:(?:proxy-)?authorization|cookie|x-(?:auth|vault|api)-(?:token|key))\b["']?[ \t]*[:=][ \t]*["']?(?:(?:bearer|basic)[ \t]+)?([^"'\r\n]+)/gi,
  /\bbearer[ \t]+([^\s"']+)/gi,
  // Flags of kubectl and curl.
  /(?<=^|\s)--?(?:token|password|pass|oauth2-bearer|proxy-user)(?:=|[ \t]+)["']?([^\s"']+)/gi,
  /(?<=^|\s)(?:-u|--user)(?:=|[ \t]*)["']?[^\s"':]*:([^\s"']+)/g,
  // Addresses.
  /:\/\/[^\s/?#:@]*:([^\s/?#@]+)@/g,
  /[?&](?:access_token|id_token|token|password|secret)=([^&\s"']+)/gi,
];

/** Returns a text of the same length. */
export function maskSecrets(text: string): string {
  return SECRETS.reduce(
    (masked, pattern) =>
      masked.replace(pattern, (match: string, secret: string) => {
        const start = match.lastIndexOf(secret);
        return (
          match.slice(0, start) + '*'.repeat(secret.length) + match.slice(start + secret.length)
        );
      }),
    replaceWebTokens(text, (token) => '*'.repeat(token.length)),
  );
}
