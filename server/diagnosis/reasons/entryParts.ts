/** What the files of the table of reasons share. */
import type { Counter } from '#engine/scrape/names/families';
import type { CounterRule } from './model';

/** Words a thing with its article: `the webhook audit`, or `a webhook` if its name is unknown. */
export function named(kind: string, name: string): string {
  if (name !== '') return `the ${kind} ${name}`;
  return /^[aeiou]/.test(kind) ? `an ${kind}` : `a ${kind}`;
}

/** What client-go's reflector logs before an error: its type, or in a structured log the key. */
const INFORMER_FAILS =
  /ailed to (?:list|watch)(?: (?:\*\S{1,200}|\S{1,200}, (?:Kind|Resource)=\w+): |(?:"|\s+\{).{0,400}?\berr(?:or)?"?[=:] ?")/;

/** Matches `line`, or an informer's error that starts with `cause`. */
export const orInformerError = (line: RegExp, cause: RegExp): RegExp =>
  new RegExp(`${line.source}|${INFORMER_FAILS.source}(?:${cause.source})`);

export const hasStatus =
  (...statuses: string[]) =>
  ({ status }: Counter): boolean =>
    statuses.includes(status);

export const refusedBy = (...plugins: string[]): CounterRule => ({
  role: 'admissionRejections',
  where: ({ index }) => plugins.includes(index),
  codes: [403],
  kinds: ['write'],
});
