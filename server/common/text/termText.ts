/** The table that counts each term of a label selector without matches. */
import { cellText } from './escape';
import { thousands } from './numbers';

/** What a label selector without matches would match without one of its terms. */
export interface TermCount {
  readonly term: string;
  readonly matches: number;
  /** The most frequent values that those objects have for the term's label. Null if they lack it. */
  readonly values: readonly { readonly value: string | null; readonly count: number }[];
  readonly moreValues: number;
}

export const TERM_HEADERS: readonly string[] = ['IF YOU DROP', 'MATCHES', 'THEIR VALUES'];

/** The sentences that the table needs, if any. */
export function termNotes(terms: readonly TermCount[], fieldSelector: string): string[] {
  const notes: string[] = [];
  if (terms.every(({ matches }) => matches === 0)) notes.push('Dropping one term is not enough.');
  if (fieldSelector !== '') notes.push('The counts ignore the field selector.');
  return notes;
}

export function termCells({ term, matches, values, moreValues }: TermCount): string[] {
  const named = values.map(({ value, count }) => `${valueText(value)} (${thousands(count)})`);
  if (moreValues > 0) named.push(`${thousands(moreValues)} more`);
  return [cellText(term), thousands(matches), named.join(', ')];
}

function valueText(value: string | null): string {
  if (value === null) return '<none>';
  return value === '' ? '""' : cellText(value);
}
