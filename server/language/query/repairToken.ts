/** Restores continue tokens that were changed on their way through URLs, logs and terminals. */
import { utf8 } from '../../common/bytes';
import { decodeContinue } from '../../store/continueToken';

/** What programs print for a variable that has no value. */
const UNSET = new Set(['', 'undefined', 'null', 'none', 'nil', '<nil>', '<none>', '<no value>']);

export const isUnsetValue = (text: string): boolean => UNSET.has(text.trim().toLowerCase());

/** No token is longer. */
const MAX_LENGTH = 4096;

/**
 * Without padding, percent-encoding, spaces and line breaks, in the alphabet of URLs. Undefined if this
 * changes nothing or makes no token.
 */
export function repairToken(text: string): string | undefined {
  if (text.length > MAX_LENGTH) return undefined;
  const token = decodePercent(text)
    .replace(/\s+/g, '')
    .replace(/=+$/, '')
    .replaceAll('+', '-')
    .replaceAll('/', '_');
  return token !== text && isToken(token) ? token : undefined;
}

function decodePercent(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

function isToken(text: string): boolean {
  try {
    decodeContinue(text, utf8('/'));
    return true;
  } catch {
    return false;
  }
}
