/** What the editor asks of the language server on any source, and how its user interrupts that. */
import { join } from 'node:path';
import { CancellationTokenSource, ResponseError } from 'vscode-jsonrpc/node';
import type { Failure } from '#protocol/messages/failure';
import { query, type Client } from '#test/processes/lspClient';
import type { Outcome, Requests } from './sweep';

export type EditorJob = (client: Client) => Promise<Outcome>;

/** In virtual time. Shorter than any timeout that could end the request instead. */
const PATIENCE_MS = 500;

/** Runs a job, and presses Stop or Disconnect when the plan says so. */
export function asUser(client: Client, requests: Requests, job: EditorJob): Promise<Outcome> {
  return new Promise((resolve, reject) => {
    const stop = new CancellationTokenSource();
    let [hasActed, isWaiting] = [false, false];
    const reportFailure = (failure: Failure | undefined): void => {
      if (hasActed && failure) {
        resolve({ code: 1, answer: '', messages: `${failure.code}: ${failure.sentence}` });
      }
    };
    requests.onAction = (action) => {
      hasActed = true;
      if (action === 'Stop') stop.cancel();
      else client.request('etcdList/disconnect', null).catch(() => undefined);
      setTimeout(() => {
        if (isWaiting) resolve({ code: undefined, answer: '', messages: '' });
      }, PATIENCE_MS);
    };
    const request: Client['request'] = async (method, params) => {
      // The editor does not begin the next step of an interrupted job.
      if (hasActed) {
        reportFailure({ code: 'cancelled', sentence: 'Between two steps.' });
        throw new Error('the job was interrupted');
      }
      isWaiting = true;
      try {
        const result = await client.request(method, params, stop.token);
        reportFailure((result as { failure?: Failure } | null)?.failure);
        return result;
      } catch (error) {
        if (error instanceof ResponseError) reportFailure(error.data as Failure);
        throw error;
      } finally {
        isWaiting = false;
      }
    };
    job({ ...client, request }).then(resolve, reject);
  });
}

/** The texts of a page, one a line. They repeat all of its figures. */
function textsOf(value: unknown): string[] {
  if (typeof value === 'string') return [value];
  return typeof value === 'object' && value !== null ? Object.values(value).flatMap(textsOf) : [];
}

export const page =
  (read: (client: Client) => Promise<object>): EditorJob =>
  async (client) => {
    const { failure, ...shown }: { failure?: Failure } = await read(client);
    const answer = `${textsOf(shown).join('\n')}\n`;
    return { code: failure ? 1 : 0, answer, messages: failure?.sentence ?? '' };
  };

const runId = 'run';

export const usagePage = page((client) =>
  client.request('etcdList/usage', { runId, isExact: false }),
);

export const overviewPage = page((client) =>
  client.request('etcdList/overview', { runId, seconds: 1 }),
);

/** An audit log whose lists are slow enough for their selector to be sampled. */
export const SELECTOR_LOG = join(import.meta.dirname, 'selectors.jsonl');

/** With the sizes of the open cluster. */
export const auditPage = (log: string, anonymize = false): EditorJob =>
  page(async (client) => {
    const status = await client.request('etcdList/status', null);
    const source = status.state === 'connected' ? status.source : null;
    return client.request('etcdList/audit', {
      runId,
      paths: [log],
      range: null,
      source,
      anonymize,
    });
  });

export const comparePage = page(async (client) => {
  const params = { query: query({ limit: '9' }), toTheEnd: true };
  const forecast = await client.request('etcdList/forecastWays', params);
  return { forecast, ...(await client.request('etcdList/compareWays', params)) };
});

/** Both measurements of the panel: before a list without a limit, and for an estimate. */
export const measuring = page(async (client) => [
  await client.request('etcdList/measure', query()),
  await client.request('etcdList/explainList', {
    query: query({ labelSelector: 'app=web', limit: '2' }),
    follow: false,
    measure: true,
    given: { keys: '', matchRate: '', objectSize: '', clustered: false },
  }),
]);
