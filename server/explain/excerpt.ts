import { cellText } from '../common/text/escape';

const LONGEST_VALUE = 120;

/** Untrusted text, escaped and cut to fit in a sentence. */
export function excerpt(text: string): string {
  const plain = cellText(text.length > 4 * LONGEST_VALUE ? text.slice(0, 4 * LONGEST_VALUE) : text);
  return plain.length <= LONGEST_VALUE ? plain : `${plain.slice(0, LONGEST_VALUE)}…`;
}
