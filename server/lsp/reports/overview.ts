/** The overview of the open connection, read as `etcd-list overview` does. */
import type { Clock } from '#common/time/clock';
import { upperFirst } from '#common/text/sentences';
import type { Overview, OverviewProgress, OverviewRead } from '#protocol/reports/overview';
import { overviewReport } from '#diagnosis/overview/overviewReport';
import { sampleLoad } from '#diagnosis/overview/sampleLoad';
import { sampleLogStream } from '#engine/sources/demo/sampleAuditLog';
import { readOverview, type OverviewReading } from '#engine/sources/readOverview';
import { metricsRead } from './readMetrics';
import type { Router } from '../requests/router';
import { etcdUsagePage, serverUsagePage } from './usage';

export function registerOverview(
  router: Router,
  { clock }: { readonly clock: Clock },
  sendProgress: (progress: OverviewProgress) => Promise<void>,
): void {
  // Fails only if the client is gone.
  const send = (progress: OverviewProgress): void => {
    sendProgress(progress).catch(() => undefined);
  };

  router.handle('etcdList/overview', async ({ runId, seconds, mayCountAll = false }, call) => {
    const { signal, connection } = call;
    const { source, name, turns } = connection;
    let hasSentUsage = false;
    const read = () =>
      readOverview(source, {
        name,
        seconds,
        mayCountAll,
        // As on the command line: reading all of a file loads no etcd.
        isExact: connection.id.kind === 'snapshot',
        clock,
        signal,
        onProgress: (text) => send({ runId, text: `${upperFirst(text)}…` }),
        onPart: (reading) => {
          if (reading.serverUsage && !hasSentUsage) {
            send({ runId, usage: serverUsagePage(reading.serverUsage) });
          }

          hasSentUsage = reading.serverUsage !== undefined;
          send({ runId, overview: overviewReport(reading) });
        },
      });

    // Our label samples wait, since the API server would count them as load.
    const reading = await (turns?.list(read, signal) ?? read());
    const isDemo = connection.id.kind === 'demo';
    const load = isDemo ? await sampleLoad({ stdin: sampleLogStream, clock, signal }) : undefined;
    signal.throwIfAborted();
    const { damage } = connection;
    return {
      ...overviewRead(reading, overviewReport(reading, load)),
      ...(damage && { damage }),
    };
  });
}

function overviewRead(reading: OverviewReading, overview: Overview): OverviewRead {
  if ('etcdUsage' in reading) return { ...overview, usage: etcdUsagePage(reading.etcdUsage) };

  const { scrapes } = reading;
  if (scrapes === undefined || 'why' in scrapes) return overview;

  const { newer, older, ...between } = scrapes;
  return { ...overview, metrics: metricsRead(newer, older, { byServer: false, ...between }) };
}
