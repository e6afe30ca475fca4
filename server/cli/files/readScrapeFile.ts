/** Reads a scrape for a command, and turns failures into command-line errors. */
import { ScrapeError } from '#engine/scrape/errors';
import type { Scrape } from '#engine/scrape/model';
import { readScrape } from '#engine/scrape/read/readScrape';
import { skippedLines } from '#engine/scrape/read/skippedLines';
import { whyUnreadable } from '#engine/notices/unreadableFile';
import { ClusterError } from '#engine/sources/apiServer/client/errors';
import { warn, type Context } from '../context';
import { CliError, failure, StoppedError, usageError } from '../exit';
import { interruptibleSteps } from '../terminal/interruptible';
import { shownName, STDIN, UnreadableFileError } from './readText';
import type { MetricRole } from '#engine/scrape/names/metricRole';

/** Parses a file of Prometheus metrics, and warns about skipped lines. */
export async function readScrapeFile(
  file: string,
  text: AsyncIterable<string>,
  context: Context,
  roles?: ReadonlyMap<string, MetricRole>,
): Promise<Scrape> {
  const { clock, signal } = context;
  try {
    const scrape = await readScrape(scrapeName(file), text, {
      clock,
      signal,
      runStep: interruptibleSteps(signal),
      roles,
    });
    for (const warning of skippedLines(scrape)) warn(context, warning);
    return scrape;
  } catch (error) {
    signal.throwIfAborted();
    if ([CliError, StoppedError, ClusterError].some((kind) => error instanceof kind)) throw error;

    if (error instanceof ScrapeError) {
      throw failure(`${shownName(file)} cannot be read: ${error.message}`, { cause: error });
    }

    const unreadable = new UnreadableFileError(file, whyUnreadable(error, Infinity));
    throw usageError(unreadable.message, { cause: error });
  }
}

const scrapeName = (file: string): string => (file === STDIN ? 'stdin' : file);
