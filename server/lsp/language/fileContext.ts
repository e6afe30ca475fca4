/** Carries a query file's `{{name.continue}}` and watch through the panel to the explanation. */
import type { ExplainRequest } from '#explain/ways/explainRequest';
import type { QueryRequest } from '#selectors/language/query/model';
import type { FileContext } from '#protocol/queryToExplain';

export function fileContextOf({ continue: from, watch }: QueryRequest): FileContext {
  return { continues: from.kind === 'query' ? from.name : null, isWatch: watch };
}

export function withFileContext(
  request: ExplainRequest,
  context: FileContext | undefined,
): ExplainRequest {
  if (context === undefined) return request;
  const { continues, isWatch: watch } = context;
  if (continues === null) return { ...request, watch };
  return { ...request, watch, from: { kind: 'tokenOf', list: continues } };
}
