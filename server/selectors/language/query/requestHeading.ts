import { maskSecrets } from '#common/maskSecrets';
import { truncate } from '#common/text/escape';
import type { Query } from './model';

const MAX_HEADING_LENGTH = 200;

/** Masks and shortens a command, which may have been pasted with a token. */
export const commandHeading = (command: string): string =>
  truncate(maskSecrets(command), MAX_HEADING_LENGTH);

/** The first line of a query's request, masked and shortened. */
export function requestHeading(text: string, { anchor: { start }, span }: Query): string {
  const excerpt = text.slice(start, Math.min(span.end, start + MAX_HEADING_LENGTH + 1));
  const end = excerpt.search(/[\r\n]/);
  const line = (end < 0 ? excerpt : excerpt.slice(0, end)).trimEnd();
  // The request continues on the next line.
  return commandHeading(line.endsWith('\\') ? `${line.slice(0, -1)}…` : line);
}
