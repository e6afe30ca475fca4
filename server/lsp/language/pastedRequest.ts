/** Finds the list in a text that the user pasted into the panel. */
import { maskSecrets } from '#common/secrets/maskSecrets';
import { contains } from '#common/sourceText/span';
import { appliedFilters } from '#common/text/listFilters';
import {
  OTHER_KUBECONFIG,
  type FileRequest,
  type PastedRequest,
} from '#protocol/queries/queryFiles';
import type { QueryClient } from '#protocol/queries/queryToExplain';
import type { Router } from '../router';
import type { DocumentWorker, HeldDocument } from './documentWorker';
import { fileContextOf } from './fileContext';
import { fileRequestOf } from './fileQueries';
import { isError, isIgnoredFlag } from '#selectors/language/diagnostics';

export function registerPastedRequest(router: Router, worker: DocumentWorker): void {
  let count = 0;
  router.handle('etcdList/pastedRequest', async ({ text }, { signal }) => {
    const uri = `pasted:${++count}`;
    const document = { uri, languageId: 'etcdlist', version: 1, getText: () => text };
    try {
      return await firstRequest(worker, document, signal);
    } finally {
      worker.forget(uri);
    }
  });
}

function pasted(
  { query, context, kubeconfig }: FileRequest,
  warnings: string[],
  client: QueryClient | undefined,
): PastedRequest {
  if (kubeconfig !== undefined) return { problem: OTHER_KUBECONFIG };

  const { name } = appliedFilters(query).find(({ placeholder }) => placeholder === '') ?? {};
  if (name) {
    return { problem: `The panel has no field for ${name}: run this list in an .etcdlist file.` };
  }

  return {
    query,
    ...(context !== undefined && { context }),
    ...(warnings.length > 0 && { warnings }),
    ...(client && { client }),
  };
}

const NO_FOLLOW = '--follow has no effect in the panel: select Fetch all pages after the first.';

async function firstRequest(
  worker: DocumentWorker,
  document: HeldDocument,
  signal: AbortSignal,
): Promise<PastedRequest> {
  const queries = await worker.request(document, 'queries', null, signal);
  const analysis = await worker.request(document, 'analyze', null, signal);
  const diagnostics = analysis.answered ? analysis.value.diagnostics : [];
  const first = queries.answered ? queries.value[0] : undefined;
  if (first?.request !== undefined) {
    const warnings = diagnostics
      .filter((each) => isIgnoredFlag(each) && contains(first.span, each.span.start))
      .map(({ message }) => message);
    if (first.form === 'list' && first.request.paging === 'toEnd') warnings.push(NO_FOLLOW);
    const { client } = fileContextOf(first.request, first, document.getText());
    return pasted(fileRequestOf(first.request), warnings, client);
  }

  const reason = diagnostics.find((each) => each.code === 'not-checked' || isError(each));
  return { problem: maskSecrets(first?.problem ?? reason?.message ?? 'It has no list request.') };
}
