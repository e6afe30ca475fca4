/** The queries of an open document, for the extension to run. */
import type { TextDocuments } from 'vscode-languageserver/node';
import type { TextDocument } from 'vscode-languageserver-textdocument';
import type { Query } from '#selectors/language/query/model';
import { requestHeading } from '#selectors/language/query/blocks/requestHeading';
import type { FileQueries, FileQuery } from '#protocol/queries/queryFiles';
import { queryText } from '#protocol/wording/queryText';
import { fileRequestOf } from '../../queries/fileRequest';
import type { Router } from '../../requests/router';
import type { DocumentWorker } from '../worker/documentWorker';
import { fileContextOf } from '../../queries/fileContext';
import { currentResult, rangeOf } from './queryFeatures';

export function registerFileQueries(
  router: Router,
  documents: Pick<TextDocuments<TextDocument>, 'get'>,
  worker: DocumentWorker,
): void {
  router.handle('etcdList/queries', ({ uri }, { signal }) => {
    const document = documents.get(uri);
    return document === undefined ? null : fileQueries(worker, document, signal);
  });
}

/** Parses the queries of a query file. Null when there is no result, or the document has changed meanwhile. */
export async function fileQueries(
  worker: DocumentWorker,
  document: TextDocument,
  signal?: AbortSignal,
): Promise<FileQueries | null> {
  const { version } = document;
  const queries = await currentResult(worker, document, 'queries', null, signal);
  if (queries === undefined) return null;
  return { version, queries: queries.map((query) => fileQueryOf(document, query)) };
}

function fileQueryOf(document: TextDocument, query: Query): FileQuery {
  const { name = '', title = '', span, anchor, form, problem, changesTarget, stopReason } = query;
  const { unresolved } = query;
  const request = query.request
    ? { ...fileRequestOf(query.request), ...(unresolved && { unresolved }) }
    : null;
  const heading =
    form === 'yaml' && request
      ? queryText(request.query)
      : requestHeading(document.getText(), query);
  const context = query.request && fileContextOf(query.request, query, document.getText());
  return {
    name,
    label: name || title || heading,
    range: rangeOf(document, span),
    anchor: rangeOf(document, anchor),
    request,
    ...(context?.client && { client: context.client }),
    ...(problem !== undefined && { problem }),
    ...(changesTarget && { changesTarget }),
    ...(stopReason && { stopReason }),
    ...(query.warnings && { warnings: query.warnings }),
  };
}
