/** Asks an API server whether it is ready. */
import { text as readText } from 'node:stream/consumers';
import { findFailedChecks } from '#common/cluster/findFailedChecks';
import { StatusError } from '../apiServer/client/errors';
import type { GetPath } from '../apiServer/client/kubectl';

/** The names of the failed checks of `/readyz`. Empty also if the server does not say. Never rejects. */
export async function readFailedChecks(get: GetPath): Promise<string[]> {
  const reply = get('/readyz?verbose', { alsoStatus: 500, noRetries: true });

  // kubectl passes the answer on in its error.
  const text = await readText(reply).catch((error: unknown) =>
    error instanceof StatusError ? error.upstream : '',
  );
  return findFailedChecks(text);
}
