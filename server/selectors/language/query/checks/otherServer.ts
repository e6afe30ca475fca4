/** Says that a query does not go to the server that its URL names. */
import { documentSpan, type MappedText } from '#common/sourceText/mappedText';
import { diagnostic, withReason, type Diagnostic } from '../../diagnostics';
import type { QueryFileOptions } from '../options';

/**
 * Marks the part of a URL before its API path, unless that names the open server. `uses` says where the
 * query goes. The message never quotes the address, which may have a password.
 */
export function checkServer(
  server: MappedText | undefined,
  options: QueryFileOptions,
  uses: string,
): Diagnostic[] {
  // `lint` sends the query to no server.
  const mayRun = options.source !== undefined || options.isInEditor;
  if (!mayRun || !server?.text) return [];

  const open = options.server ?? options.context?.server;
  if (open !== undefined && isSameServer(server.text, open)) return [];

  const message = `The server in this URL has no effect in a query. ${uses}`;
  return [withReason('otherServer', diagnostic('idle-flag', message, documentSpan(server)))];
}

/** `written` may be only a path, such as that of a cluster behind Rancher. */
function isSameServer(written: string, open: string): boolean {
  const address = (text: string): string => {
    const { origin, pathname } = new URL(text, open);
    return origin + pathname.replace(/\/$/, '');
  };

  return URL.canParse(written, open) && address(written) === address(open);
}
