/** Reads a scrape that is in memory, and yields to other work. */
import type { Clock } from '#common/time/clock';
import { runDirectly, Turns, type RunStep } from '#common/time/turns';
import type { Scrape } from '../model';
import { ScrapeReader } from './scrapeReader';
import type { MetricRole } from '../names/metricRole';

/** Characters between two yields: some milliseconds of work. */
const PIECE = 256 * 1024;

export interface ReadScrape {
  readonly clock: Clock;
  readonly signal: AbortSignal;
  readonly runStep?: RunStep;
  /** The metrics to keep; by default, those about lists. */
  readonly roles?: ReadonlyMap<string, MetricRole> | undefined;
}

/** Parses Prometheus metrics. Rejects with `ScrapeError`, and with the signal's reason as soon as it aborts. */
export async function readScrape(
  source: string,
  pieces: AsyncIterable<string> | Iterable<string>,
  { clock, signal, runStep = runDirectly, roles }: ReadScrape,
): Promise<Scrape> {
  const reader = new ScrapeReader(source, roles);
  const turns = new Turns(clock);
  for await (const piece of pieces) {
    for (let start = 0; start < piece.length; start += PIECE) {
      signal.throwIfAborted();
      reader.push(piece.slice(start, start + PIECE));
      if (turns.due()) await turns.give();
    }
  }

  signal.throwIfAborted();
  return runStep(() => reader.end());
}
