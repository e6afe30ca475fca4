/** Requests about contexts that are not open. A kubeconfig can start programs, so they need trust. */
import type { ClientOptions } from '#engine/sources/apiServer/client/contextClient';
import { plainMessage } from '#engine/notices/failureText';
import type { Scrape } from '#engine/scrape/model';
import { noListsText } from '#engine/scrape/read/noListsText';
import { readScrape } from '#engine/scrape/read/readScrape';
import type { MetricsRead } from '#protocol/reports/metrics';
import { contextSource, sameSource, type SourceId } from '#protocol/connections/sources';
import { openSource } from '#engine/sources/openSource';
import { badRequest, cancelled } from '../editor/failures';
import { metricsRead } from '../reports/readMetrics';
import type { RequestCall, Router } from '../requests/router';
import { clientOptions, type ContextOptions } from '../connections/etcd/clientOptions';
import type { LoginNotices } from '../connections/loginNotices';
import type { OpenConnection } from '../connections/openConnection';
import type { ReadTurns } from '../connections/etcd/readTurns';
import type { Services } from '../requests/services';

export function registerContexts(router: Router, services: Services, logins: LoginNotices): void {
  const { holder, settings, clock } = services;
  async function run<T>(
    call: RequestCall,
    options: ContextOptions,
    work: (client: ClientOptions) => Promise<T>,
  ): Promise<T> {
    holder.requireTrust('Trust this workspace to read your kubeconfig.');
    const signal = AbortSignal.any([call.signal, holder.shutdown]);
    try {
      return await work(clientOptions(settings, signal, clock, options));
    } catch (error) {
      throw signal.aborted ? cancelled() : error;
    }
  }

  router.handle('etcdList/contexts', (params, call) =>
    run(call, params, async (client) =>
      (await import('#engine/sources/apiServer/client/contextClient')).findContexts(client),
    ),
  );
  router.handle('etcdList/contextMetrics', (params, call) => {
    const { context, kubeconfig, name = context, seconds } = params;
    const { turns, pinned } = connectionTo(contextSource(context, kubeconfig)) ?? {};
    return run(call, { kubeconfig, showLogin: logins(name) }, (client) =>
      readMetrics({ context, name, seconds }, { ...client, pinned }, turns),
    );
  });
  function connectionTo(context: SourceId): OpenConnection | undefined {
    const { current } = holder;
    return current && sameSource(current.id, context) ? current : undefined;
  }
}

/**
 * Scrapes the metrics of a context's API servers, once or over `seconds`. If that context is open,
 * `turns` holds back our own background lists during those seconds.
 */
async function readMetrics(
  { context, name, seconds }: { context: string; name: string; seconds: number },
  client: ClientOptions,
  turns: ReadTurns | undefined,
): Promise<MetricsRead> {
  const source = await openSource({ kind: 'context', name: context, client }, client);
  const read = async (text: AsyncIterable<string>): Promise<Scrape> =>
    requireLists(await readScrape(name, text, client));
  const scrape = () => source.scrapeServers({ ...client, read, seconds: seconds || undefined });
  try {
    const waits = seconds > 0 && turns !== undefined;
    const { newer, older, ...between } = await (waits
      ? turns.list(scrape, client.signal)
      : scrape());
    client.signal.throwIfAborted();
    const notes = seconds === 0 ? turns?.sampleNotes : undefined;
    return metricsRead(newer, older, { byServer: false, ...between, notes });
  } finally {
    source.close();
  }
}

function requireLists(scrape: Scrape): Scrape {
  const problem = noListsText(scrape);
  if (problem !== undefined) throw badRequest(`${plainMessage(scrape.source)} ${problem}.`);
  return scrape;
}
