/** Reads what `usage` and `metrics` need of a source, as far as it can answer. */
import type { Clock } from '#common/time/clock';
import { cellText } from '#common/text/escape';
import { bytesText } from '#common/text/numbers';
import { ScrapeError } from '#engine/scrape/errors';
import type { UnreadScrapes } from '#engine/scrape/model';
import { readScrape } from '#engine/scrape/read/readScrape';
import type { ServerReading } from '#engine/scrape/live/serverReading';
import type { EtcdReading } from '#protocol/reports/overview';
import { ClusterError, isForbidden, LockedOutError } from './apiServer/client/errors';
import { isServerFault } from './apiServer/healthMonitor';
import type { CountOptions, Source } from './source';

export type OverviewReading = ServerReading | EtcdReading;

export interface OverviewOptions extends Pick<CountOptions, 'mayCountAll'> {
  /** The source's name. A context uses its own name instead. */
  readonly name: string;
  /** How long to watch API servers. */
  readonly seconds: number;
  readonly isExact?: boolean;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  /** Gets a short phrase in lower case. */
  readonly onProgress: (text: string) => void;
  /** Gets what is known while the API servers are still watched. */
  readonly onPart?: (reading: ServerReading) => void;
}

/**
 * Reads the data for the overview, from etcd's keys or from the API servers. Throws if nothing can be
 * read, unless the account is refused. Of API servers, it returns what is known when the signal
 * aborts.
 */
export async function readOverview(
  source: Source,
  options: OverviewOptions,
): Promise<OverviewReading> {
  const { isExact = false, signal, onProgress } = options;
  if (!isApiServer(source)) {
    const etcdUsage = await source.measureUsage({
      signal,
      isExact,
      onProgress: (resource, _keys, readBytes) =>
        onProgress(`${bytesText(readBytes)} read; measuring ${cellText(resource)}`),
    });
    return { name: options.name, etcdUsage };
  }

  return readServers(source, options);
}

type ApiServer = Source & Required<Pick<Source, 'reportedUsage' | 'scrapeServers'>>;

const isApiServer = (source: Source): source is ApiServer =>
  source.reportedUsage !== undefined && source.scrapeServers !== undefined;

async function readServers(source: ApiServer, options: OverviewOptions): Promise<ServerReading> {
  const name = (): string => source.contextName ?? options.name;
  let known: Omit<ServerReading, 'name'> = {};
  const reading = (): ServerReading => ({
    ...known,
    name: name(),
    namespace: source.contextNamespace,
  });
  const learn = (part: typeof known): void => {
    known = { ...known, ...part };
    options.onPart?.(reading());
  };

  const readUsage = async (signal: AbortSignal): Promise<void> => {
    const { mayCountAll } = options;
    const read = () => source.reportedUsage(signal, { mayCountAll });
    try {
      const serverUsage = await read().catch((error: unknown) => {
        if (!isServerFault(error) || error.kind === 'timeout') throw error;
        return read();
      });
      learn({ serverUsage });
    } catch (error) {
      const noUsage = signal.aborted
        ? { isForbidden: false, why: 'the answer had not arrived yet' }
        : {
            ...unread(error),
            offersCount: mayCountAll === false && isForbidden(error),
            isLockedOut: error instanceof LockedOutError,
          };
      known = { ...known, noUsage };
    }
  };

  try {
    const scrapes = await source.scrapeServers({
      ...options,
      read: (text) => readScrape(name(), text, options),
      onReadiness: (health) => learn({ health }),
      onWatching: (watching) => learn({ watching }),
      alongside: readUsage,
    });
    return { ...reading(), scrapes };
  } catch (error) {
    if (known.serverUsage === undefined && !isForbidden(error)) throw error;
    return { ...reading(), scrapes: unread(error) };
  }
}

/** Turns a failed scrape into the reason why the metrics are missing. Rethrows an error that is not the cluster's. */
function unread(error: unknown): UnreadScrapes {
  if (!(error instanceof ClusterError || error instanceof ScrapeError)) throw error;
  return { isForbidden: isForbidden(error), why: error.message };
}
