/** Reads metrics from files, or in parts from the client. */
import type { Clock } from '#common/time/clock';
import { decodedText } from '#common/files/decodedText';
import { readPieces } from '#common/files/smallFile';
import { ScrapeError } from '#engine/scrape/errors';
import { plainMessage } from '#engine/notices/failureText';
import { GzipError, unpackGzip } from '#common/archives/unpackGzip';
import { UnpackLimitError } from '#common/archives/unpackLimit';
import type { Scrape } from '#engine/scrape/model';
import { readScrape } from '#engine/scrape/read/readScrape';
import { ScrapeReader } from '#engine/scrape/read/scrapeReader';
import { noListsText } from '#engine/scrape/read/noListsText';
import type { FailureError } from '#protocol/messages/errors';
import type { ScrapePart, ScrapeSource } from '#protocol/reports/metrics';
import { badRequest } from '../editor/failures';

/** Maximum texts being received at once. The oldest is dropped. */
const MAX_TEXTS = 16;

interface Text {
  readonly name: string;
  readonly reader: ScrapeReader;
}

export class Scrapes {
  private readonly texts = new Map<string, Text>();

  constructor(private readonly clock: Clock) {}

  /** Parses one part. Throws `FailureError` if it is not metrics text. */
  take({ scrape, name, text, first }: ScrapePart): void {
    if (first) this.begin(scrape, name);
    const known = this.texts.get(scrape);
    if (known === undefined) throw badRequest('The beginning of this text is gone: read it again.');

    try {
      known.reader.push(text);
    } catch (error) {
      this.texts.delete(scrape);
      throw unread(known.name, error);
    }
  }

  /** A text in parts can be asked for once. Rejects with `FailureError`, and when it is stopped. */
  async read(source: ScrapeSource, signal: AbortSignal): Promise<Scrape> {
    const [name, scrape] =
      source.kind === 'file'
        ? [source.path, await this.readFile(source.path, signal)]
        : this.ended(source.scrape);
    const nothing = noListsText(scrape);
    if (nothing !== undefined) throw badRequest(`${plainMessage(name)} ${nothing}.`);
    return scrape;
  }

  private begin(scrape: string, name: string): void {
    this.texts.delete(scrape);
    const [oldest] = this.texts.keys();
    if (this.texts.size >= MAX_TEXTS && oldest !== undefined) this.texts.delete(oldest);
    this.texts.set(scrape, { name, reader: new ScrapeReader(name) });
  }

  private ended(scrape: string): [string, Scrape] {
    const known = this.texts.get(scrape);
    this.texts.delete(scrape);
    if (known === undefined) throw badRequest('This text is gone: read it again.');
    return [known.name, known.reader.end()];
  }

  private async readFile(path: string, signal: AbortSignal): Promise<Scrape> {
    const name = path.split(/[/\\]/).at(-1) ?? path;
    try {
      const pieces = decodedText(unpackGzip(readPieces(path, { signal })));
      return await readScrape(name, pieces, { clock: this.clock, signal });
    } catch (error) {
      signal.throwIfAborted();
      throw unread(name, error);
    }
  }
}

const REASONS: ReadonlyMap<string, string> = new Map([
  ['ENOENT', 'there is no such file'],
  ['EISDIR', 'it is a folder'],
  ['EACCES', 'you may not read it'],
  ['EPERM', 'you may not read it'],
  ['NOT_A_FILE', 'it is not a regular file'],
]);

function unread(name: string, error: unknown): FailureError {
  const shown = plainMessage(name);
  if (error instanceof ScrapeError) return badRequest(`${shown} is not read: ${error.message}.`);

  if (error instanceof GzipError || error instanceof UnpackLimitError) {
    return badRequest(`${shown} cannot be read: ${error.message}.`);
  }

  const code = (error as NodeJS.ErrnoException | null)?.code ?? 'the reason is not known';
  return badRequest(`${shown} cannot be read: ${REASONS.get(code) ?? plainMessage(code)}.`);
}
