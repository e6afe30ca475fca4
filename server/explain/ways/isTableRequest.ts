import { splitShell } from '#common/shell/splitCommand';
import type { Query } from '#selectors/language/query/model';
import { parseFlags } from '#selectors/language/shell/flags';
import { asksForTable, KUBECTL_GET_FLAGS } from '#selectors/language/shell/kubectlFlags';
import { isBuiltByKubectl } from './explainRequest';

/** Whether a query gets kubectl's table, and not whole objects. `text` is the query's file. */
export function isTableRequest(query: Query, text: string): boolean {
  // To sort, kubectl asks for whole objects with its table.
  const { isSorted, followedBy } = query.request ?? query.sent ?? {};
  if (!isBuiltByKubectl(query, text) || isSorted || followedBy === 'deletes') return false;

  const { words } = splitShell(text, query.anchor.start, query.span.end);
  return asksForTable(parseFlags(words, KUBECTL_GET_FLAGS).uses);
}
