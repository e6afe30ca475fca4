/** Reads what is left of a continue token that a log line or a terminal cut off. */

export interface CutToken {
  /** The number of characters that are left. */
  readonly length: number;
  /** Empty unless all its digits are there. */
  readonly resourceVersion: string;
  /** The beginning of the page's last key, as far as it needs no JSON escape. */
  readonly key: string;
  readonly isKeyWhole: boolean;
}

/** Every API server starts a token with this. No other base64 is reported as a cut token. */
const HEAD = '{"v":"meta.k8s.io/v1","rv":';
/** The base64 of `{"v":"meta.k`. */
const MIN_LENGTH = 16;
/** No continue token is longer than this. */
const MAX_LENGTH = 4096;

const FIELDS = /^(-?\d+),(?:"start":"\/?([^"\\\ufffd\p{Cc}]*)(\\u0000)?)?/u;

/** Reads the revision and key from a continue token that lacks its end. Undefined for any other text. */
export function readCutToken(text: string): CutToken | undefined {
  if (text.length < MIN_LENGTH || text.length > MAX_LENGTH || /[^\w-]/.test(text)) return undefined;

  const json = Buffer.from(text, 'base64url').toString('utf8');
  const hasEnd = /["\d]\s*\}|\}\s*$/.test(json);
  if (hasEnd || !HEAD.startsWith(json.slice(0, HEAD.length))) return undefined;

  const [, resourceVersion = '', key = '', end] = FIELDS.exec(json.slice(HEAD.length)) ?? [];
  return { length: text.length, resourceVersion, key, isKeyWhole: end !== undefined };
}
