import { expect, it } from 'vitest';
import { onConnection } from '#lsp/connections/onConnection';
import type { OpenConnection } from '#lsp/connections/openConnection';
import { unlessAborted } from '#lsp/editor/failures';

function startRead(parts: Partial<OpenConnection> = {}) {
  const [request, closing] = [new AbortController(), new AbortController()];
  const connection = { closed: closing.signal, ...parts } as unknown as OpenConnection;
  const reading = onConnection(connection, request.signal, (signal) =>
    unlessAborted(new Promise(() => undefined), signal),
  );
  return { request, closing, reading };
}

it.each([
  [undefined, 'The connection was closed.'],
  [{ at: 1, sentence: 'Another etcd answers.' }, 'Another etcd answers.'],
])('ends a read with its connection, and says why (replaced: %j)', async (closedBy, sentence) => {
  const { closing, reading } = startRead({ closedBy });
  closing.abort();
  await expect(reading).rejects.toMatchObject({ failure: { code: 'notConnected', sentence } });
});

it('does not blame the connection for a read that the user has cancelled', async () => {
  const { request, closing, reading } = startRead();
  request.abort();
  closing.abort();
  await expect(reading).rejects.toMatchObject({ failure: { code: 'cancelled' } });
});
