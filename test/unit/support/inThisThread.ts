import type { StartThread } from '#lsp/language/worker/documentWorker';
import { openDocument } from '#selectors/language/openDocument';
import { RequestHandler } from '#selectors/language/worker/requestHandler';

/** A worker for the language server that needs no build, and that a virtual clock waits for. */
export const inThisThread: StartThread = ({ received }) => {
  const handler = new RequestHandler(openDocument);
  return {
    send(message) {
      const answer = handler.handle(message);
      if (answer !== undefined) queueMicrotask(() => received(structuredClone(answer)));
    },
    cancel: () => undefined,
    end: () => undefined,
  };
};
