/** Finds the request that a continue token came with. A token holds neither its selector nor its limit. */
import type { FoundToken } from '#selectors/language/continueTokens';
import type { ListQuery } from '#protocol/model';
import { fileRequestOf } from '../queries/fileRequest';

/** Longer texts are not parsed as a whole, since that would block the language server. */
const MAX_REQUEST_LENGTH = 32 * 1024;

/** A URL's path and query up to a token, and the rest of that query. */
const URL_START = /\/apis?\/[^\s"'`?]{1,1000}\?[^\s"'`]*$/;
const URL_END = /^(?:[^\s"'`\\]|\\u0026)*/;

/** A value that a script or a manual has yet to fill in, such as `$NS` or `{namespace}`. */
const PLACEHOLDER = /[${<]/;

/**
 * The list request in `text` that sends the token, without that token. Undefined if the text has
 * none, or only a part of one.
 */
export async function findTokenRequest(
  text: string,
  found: FoundToken,
): Promise<ListQuery | undefined> {
  const isCutCommand = text.trimEnd().endsWith('\\');
  if (!text.includes('continue') || isCutCommand) return undefined;

  // Few texts need the parser, so it is loaded late.
  const { QueryFile } = await import('#selectors/language/query/queryFile');
  for (const candidate of [text, urlAround(text, found)]) {
    if (candidate.length > MAX_REQUEST_LENGTH) continue;

    const queries = new QueryFile(candidate)
      .queries()
      .flatMap(({ request }) => (request ? fileRequestOf(request).query : []));
    const query = queries.find(({ continueToken }) => continueToken === found.token);
    if (query === undefined) continue;

    // Other options refuse a placeholder. These two would accept it, and match nothing.
    const isTemplate = PLACEHOLDER.test(query.namespace) || PLACEHOLDER.test(query.fieldSelector);
    return isTemplate ? undefined : { ...query, continueToken: '' };
  }

  return undefined;
}

/** The URL around a token as a request, for a log whose format we do not know. Empty without one. */
function urlAround(text: string, { start, end }: FoundToken): string {
  const [head] = URL_START.exec(text.slice(Math.max(0, start - MAX_REQUEST_LENGTH), start)) ?? [];
  if (head === undefined) return '';

  const [tail = ''] = URL_END.exec(text.slice(end, end + MAX_REQUEST_LENGTH)) ?? [];
  return `GET ${head}${text.slice(start, end)}${tail}`;
}
