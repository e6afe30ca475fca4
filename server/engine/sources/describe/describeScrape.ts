/** Describes an API server from its metrics. */
import { TRANSFORMATIONS } from '#engine/scrape/names/families';
import { samplesNamed, type Scrape } from '#engine/scrape/model';
import type { ServerDescription } from '#engine/store/cache/versions/serverDescription';
import { rangeStreamFrom } from '../apiServer/serverStreaming';

/** Reads an API server's version and features from metrics. Of several, uses the first that reports its version. */
export function describeScrape(scrape: Scrape): ServerDescription {
  const server = scrape.build ?? scrape.servers[0];
  const hasStreamed = rangeStreamFrom(scrape).rangeStream.answer === 'supported';
  const encrypts = samplesNamed(scrape.servers, TRANSFORMATIONS).length > 0;
  return {
    // Absent, not empty, so that it does not replace the answer of /version.
    ...(scrape.build && { version: scrape.build.version }),
    reportedGates: server?.gates,
    ...(hasStreamed && {
      rangeStream: { answer: true, because: "the API server's metrics count streamed lists" },
    }),
    ...(encrypts && { hasEncryption: true }),
    stored: scrape.stored,
    scrape,
  };
}
