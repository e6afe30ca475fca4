import { cellText, truncate } from '#common/text/escape';

const MAX_VALUE_LENGTH = 120;

/** Untrusted text, escaped and cut to fit in a sentence. */
export function excerpt(text: string): string {
  return truncate(cellText(text.slice(0, 4 * MAX_VALUE_LENGTH)), MAX_VALUE_LENGTH);
}
