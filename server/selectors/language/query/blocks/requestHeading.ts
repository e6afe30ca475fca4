import { maskMessage, maskSecrets } from '#common/secrets/maskSecrets';
import { lineAt } from '#common/sourceText/lines';
import { truncate } from '#common/text/escape';
import type { Query } from '../model';

const MAX_HEADING_LENGTH = 200;
/** More is masked than shown: a password in a URL is known only by the `@` after it. */
const MAX_MASKED_LENGTH = 4000;
/** Any text may follow a pipe, a `#` or curl's flag for a header. */
const FREE_TEXT = /(?:\||\s(?:#|-H|--header)).*/;

/** Masks and shortens a command, which may have been pasted with a token. */
export const commandHeading = (command: string): string =>
  truncate(maskSecrets(command), MAX_HEADING_LENGTH);

/** The first line of a query's request, masked and shortened. */
export function requestHeading(text: string, query: Query): string {
  const { request } = query;
  const written = maskSecrets(writtenRequest(text, query));

  // In a valid request, `auth=on` is a selector and must stay readable.
  const line = request ? written.replace(FREE_TEXT, maskMessage) : maskMessage(written);

  // The request continues on the next line.
  return truncate(line.endsWith('\\') ? `${line.slice(0, -1)}…` : line, MAX_HEADING_LENGTH);
}

function writtenRequest(text: string, { anchor, span, listEnd = span.end }: Query): string {
  const { start } = anchor;
  const { end } = lineAt(text, start, Math.min(listEnd, start + MAX_MASKED_LENGTH));
  const line = text.slice(start, end).trimEnd();

  // In an audit event or a log line, the address is in quotes, and other fields follow it.
  const anchored = line.slice(0, anchor.end - start);
  const isAddress = /^(?:\\?\/|https?:)/.test(anchored);
  const isQuoted = /^\\?["']/.test(line.slice(anchored.length));
  return isAddress && isQuoted ? anchored.replaceAll('\\u0026', '&') : line;
}
