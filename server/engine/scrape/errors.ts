/** The text is not a scrape. The message is the end of a sentence. */
export class ScrapeError extends Error {
  override readonly name = 'ScrapeError';
}
