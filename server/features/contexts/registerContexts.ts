/** Requests for kubeconfig contexts. A kubeconfig can start programs, so all of them need trust. */
import { clusterRows } from '../../cluster/clusterRows';
import type { GetOptions } from '../../cluster/kubectl';
import { scrapeTwice } from '../../cluster/scrapeTwice';
import type { Clock } from '../../common/clock';
import { counted } from '../../common/text/numbers';
import { plainMessage } from '../../notices/failureText';
import type { Scrape } from '../../metrics/scrape/model';
import { noListsText } from '../../metrics/scrape/noListsText';
import { readScrape } from '../../metrics/scrape/readScrape';
import type { StorageUsage } from '../../protocol/usage';
import type { ConnectionHolder } from '../connectionHolder';
import { badRequest, cancelled } from '../failures';
import { metricsRead } from '../metrics/readMetrics';
import type { Call, Router } from '../router';
import { KubectlRunner, type KubectlLimits } from './kubectlRunner';

export interface ContextParts {
  readonly holder: Pick<ConnectionHolder, 'requireTrust' | 'shutdown'>;
  readonly settings: { readonly current: KubectlLimits };
  readonly clock: Clock;
}

export function registerContexts(router: Router, { holder, settings, clock }: ContextParts): void {
  async function run<T>(call: Call, work: (kubectl: KubectlRunner) => Promise<T>): Promise<T> {
    holder.requireTrust('Trust this workspace to run kubectl.');
    const signal = AbortSignal.any([call.signal, holder.shutdown]);
    const runner = new KubectlRunner(settings.current, signal, clock);
    try {
      return await work(runner);
    } catch (error) {
      throw signal.aborted ? cancelled() : error;
    } finally {
      runner.close();
    }
  }
  const scrape = (kubectl: KubectlRunner, context: string, options?: GetOptions): Promise<Scrape> =>
    readScrape(context, kubectl.getter(context)('/metrics', options), {
      clock,
      signal: kubectl.signal,
    });

  router.handle('etcdList/contexts', (_, call) => run(call, (kubectl) => kubectl.contextNames()));
  router.handle('etcdList/contextUsage', ({ context }, call) =>
    run(call, async (kubectl) => contextUsage(await scrape(kubectl, context))),
  );
  router.handle('etcdList/contextMetrics', ({ context, seconds }, call) =>
    run(call, async (kubectl) => {
      const read = async (how?: GetOptions): Promise<Scrape> =>
        requireLists(await scrape(kubectl, context, how));
      const options = { sort: 'fetched', byServer: false } as const;
      if (seconds === 0) return metricsRead([await read()], [], options);
      const both = await scrapeTwice(read, seconds, { clock, signal: kubectl.signal });
      return metricsRead(both.newer, both.older, { ...options, seconds: both.seconds });
    }),
  );
  router.handle('etcdList/contextList', (query, call) =>
    run(call, async (kubectl) => {
      const { contextPage } = await import('./contextPage');
      return contextPage(query, kubectl.getter(query.context), { clock, signal: kubectl.signal });
    }),
  );
}

function requireLists(scrape: Scrape): Scrape {
  const problem = noListsText(scrape);
  if (problem !== undefined) throw badRequest(`${plainMessage(scrape.source)} ${problem}.`);
  return scrape;
}

function contextUsage({ stored }: Scrape): StorageUsage {
  const rows = clusterRows(stored);
  if (rows.length === 0) throw badRequest('The metrics of this API server have no object counts.');
  const filled = rows.filter(({ keys }) => keys > 0);
  const unknown = filled.filter(({ bytes }) => bytes === undefined).length;
  const noSize = `The API server reports no size for ${counted(unknown, 'resource')}. Kubernetes 1.34 and later report most sizes, but not that of events.`;
  return {
    total: {
      keys: filled.reduce((sum, { keys }) => sum + keys, 0),
      ...(unknown < filled.length && {
        bytes: filled.reduce((sum, { bytes = 0 }) => sum + bytes, 0),
      }),
    },
    resources: filled.map(({ resource, keys, bytes }) => ({
      name: resource,
      list: { resource, namespace: '' },
      keys,
      ...(bytes !== undefined && { bytes }),
      namespaces: [],
    })),
    databases: [],
    notes: [
      'Estimated by the API server, about once a minute. For namespaces, exact sizes and the quota, connect to etcd.',
      ...(unknown === 0 ? [] : [noSize]),
    ],
  };
}
