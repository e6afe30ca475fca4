/** Code lenses above queries. */
import type { CodeLens } from 'vscode-languageserver/node';
import type { TextDocument } from 'vscode-languageserver-textdocument';
import { commands } from '#protocol/names';
import type { QueryPlace } from '#protocol/queries/queryFiles';
import type { DocumentWorker } from '../worker/documentWorker';
import { currentResult, rangeOf } from './queryFeatures';

/** Queries with lenses; a generated file may have thousands. */
export const MAX_QUERIES_WITH_LENSES = 500;

/** The Run and Explain lenses above each query that has no errors, and Run all above the first of several. */
export async function queryLenses(
  worker: DocumentWorker,
  document: TextDocument,
  signal?: AbortSignal,
): Promise<CodeLens[]> {
  const { uri, version } = document;
  const queries = (await currentResult(worker, document, 'queries', null, signal)) ?? [];
  const lenses: CodeLens[] = queries
    .slice(0, MAX_QUERIES_WITH_LENSES)
    .flatMap(({ anchor, request }, index) => {
      if (request === undefined) return [];

      const place: QueryPlace = { uri, version, index };
      const range = rangeOf(document, anchor);
      return [
        { range, command: { title: 'Run', command: commands.runQuery, arguments: [place] } },
        {
          range,
          command: { title: 'Explain', command: commands.explainQuery, arguments: [place] },
        },
      ];
    });
  const [first, second] = queries;
  if (first && second && queries.some(({ request }) => request !== undefined)) {
    const place: QueryPlace = { uri, version, index: 0 };
    const command = { title: 'Run all', command: commands.runAllQueries, arguments: [place] };
    lenses.unshift({ range: rangeOf(document, first.anchor), command });
  }

  const next = queries[MAX_QUERIES_WITH_LENSES];
  if (next === undefined) return lenses;
  return [...lenses, { range: rangeOf(document, next.anchor), command: NO_MORE_LENSES }];
}

/** A command without a name does nothing when it is clicked. */
const NO_MORE_LENSES = {
  title: `Only the first ${MAX_QUERIES_WITH_LENSES} queries have actions above them. Run others from the context menu`,
  command: '',
};
