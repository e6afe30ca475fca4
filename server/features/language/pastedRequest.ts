/** Finds the list in a text that the user pasted into the panel. */
import { maskSecrets } from '../../common/maskSecrets';
import { DIAGNOSTICS } from '../../language/diagnostics';
import type { PastedRequest } from '../../protocol/queryFiles';
import type { Router } from '../router';
import type { DocumentWorker, HeldDocument } from './documentWorker';
import { fileRequestOf } from './fileQueries';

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

async function firstRequest(
  worker: DocumentWorker,
  document: HeldDocument,
  signal: AbortSignal,
): Promise<PastedRequest> {
  const queries = await worker.request(document, 'queries', null, signal);
  const request = queries.answered ? queries.value[0]?.request : undefined;
  if (request !== undefined) return { query: fileRequestOf(request).query };
  const analysis = await worker.request(document, 'analyze', null, signal);
  const diagnostics = analysis.answered ? analysis.value.diagnostics : [];
  const reason = diagnostics.find(
    ({ code }) => code === 'not-checked' || DIAGNOSTICS[code].severity === 'error',
  );
  return { problem: maskSecrets(reason?.message ?? 'It has no list request.') };
}
