/** Carries what only a query's file knows through the panel to the explanation. */
import { isBuiltByKubectl, type ExplainRequest } from '#explain/ways/explainRequest';
import { isTableRequest } from '#explain/ways/isTableRequest';
import type { Query, QueryRequest } from '#selectors/language/query/model';
import type { FileContext, QueryClient } from '#protocol/queries/queryToExplain';

/** `request` is the query's own, or the one that a server would refuse. `text` is the query's file. */
export function fileContextOf(request: QueryRequest, query: Query, text: string): FileContext {
  const { continue: from, watch } = request;
  const client = clientOf(request, query, text);
  const continues = from.kind === 'query' ? from.name : null;
  return { continues, isWatch: watch, ...(client && { client }) };
}

function clientOf(request: QueryRequest, query: Query, text: string): QueryClient | undefined {
  const isKubectl = isBuiltByKubectl(query, text);
  const { paging, isSorted, printsPart, followedBy } = request;
  const toEnd = paging === 'toEnd';
  if (!isKubectl && !toEnd) return undefined;

  return {
    isKubectl,
    toEnd,
    ...(isSorted && { isSorted }),
    ...(printsPart && { printsPart }),
    ...(isTableRequest(query, text) && { asksTable: true }),
    ...(followedBy && { followedBy }),
  };
}

export function withFileContext(
  request: ExplainRequest,
  context: FileContext | undefined,
): ExplainRequest {
  if (context === undefined) return request;

  const { continues, isWatch: watch, client } = context;

  // The tab's estimate covers all pages, whichever of them the client reads.
  const asked = { ...request, ...client, toEnd: request.toEnd, watch };
  return continues === null ? asked : { ...asked, from: { kind: 'tokenOf', list: continues } };
}
