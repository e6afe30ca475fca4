/** Finds the requests in API server logs, in whatever they are packed. */
import { addAbortSignal, type Readable } from 'node:stream';
import type { Clock } from '#common/time/clock';
import { peek, type Pieces } from '#common/archives/peek';
import { readAtMost, readPieces, SmallFileError } from '#common/files/smallFile';
import { isTar, tarEntries, TarError } from '#common/archives/tarEntries';
import { truncate } from '#common/text/escape';
import { Turns } from '#common/time/turns';
import { GzipError, isGzip, unpackGzip, withLaterGzip } from '#common/archives/unpackGzip';
import { UnpackLimit, UnpackLimitError } from '#common/archives/unpackLimit';
import { isZip, zipEntries, ZipError } from '#common/archives/zipEntries';
import { FileTally } from './fileTally';
import { MAX_ARCHIVE_DEPTH, MAX_HELD_ZIP_BYTES } from './limits';
import { listLogFiles, STDIN_PATH, whyNotOpened, type LogFile } from './logFiles';
import { UnreadableLog, type FileName, type LogReport, type SkipKind } from './logReport';
import { readLogText } from './readText';
import { ReportBuilder } from './reportBuilder';
import { SharedYear, type FileListener } from './sharedYear';

export interface LogProgress {
  /** Bytes as they are on disk. */
  readonly done: number;
  /** Undefined if one of the logs is a pipe. */
  readonly total: number | undefined;
  readonly path: string;
}

export interface ReadLogs extends FileListener {
  /** Called up to a hundred times a second. */
  readonly onProgress?: (progress: LogProgress) => void;
  /** Reading waits for it, so that a slow consumer of the requests needs no more memory. */
  readonly afterPiece?: () => Promise<void>;
  readonly signal: AbortSignal;
  readonly clock: Clock;
  /** Opens what the path `-` reads, for each pass. */
  readonly stdin?: () => Readable;
}

/**
 * Reads files, folders and `-`, and passes each request to `how.onRequest`. Rejects with the signal's
 * reason, and with `UnreadableLog` if one of `paths` is missing or damaged. A bad file in a folder or
 * an archive is only reported.
 */
export async function readLogs(paths: readonly string[], how: ReadLogs): Promise<LogReport> {
  const files = await listLogFiles(paths, how.signal);
  const reader = new LogReader(files, how);
  for (const file of files) await reader.readFile(file);
  reader.listener.flush();
  return reader.report.build();
}

const MAX_ENTRY_NAME = 300;
/** Enough to tell every kind of archive. */
const HEAD_BYTES = 512;

class LogReader {
  readonly report = new ReportBuilder();
  readonly listener: SharedYear;
  private readonly turns: Turns;
  private readonly total: number | undefined;
  private done = 0;
  /** Of the file that is being read. */
  private limit = new UnpackLimit(() => 0);

  constructor(
    files: readonly LogFile[],
    private readonly how: ReadLogs,
  ) {
    this.listener = new SharedYear(how, how.clock.now());
    this.turns = new Turns(how.clock);
    const total = files.reduce((sum, { size }) => sum + (size ?? NaN), 0);
    this.total = Number.isNaN(total) ? undefined : total;
  }

  async readFile({ path, size, isNamed, why }: LogFile): Promise<void> {
    if (why !== undefined) {
      this.report.skipFile({ path }, 'unreadable-file', why);
      return;
    }

    const before = this.done;

    // The entries of a zip file may overlap, and add up to more than its size.
    this.limit = new UnpackLimit(() => Math.min(this.done - before, size ?? Infinity));
    try {
      await this.read(this.open(path), { path }, 0, size !== undefined);
    } catch (error) {
      const kind = this.kindOf(error);

      // A file that is only cut off has still given valid requests, so it gets a warning.
      if (isNamed && kind !== 'cut-file') throw new UnreadableLog(path, { cause: error });

      this.skipFile({ path }, error);
    }

    if (size !== undefined) this.done = before + size;
  }

  private async *open(path: string): Pieces {
    const { signal, stdin } = this.how;
    const pieces: Pieces =
      path === STDIN_PATH && stdin !== undefined
        ? addAbortSignal(signal, stdin())
        : readPieces(path, { signal, pipes: true });
    for await (const piece of pieces) {
      this.done += piece.length;
      yield piece;
    }
  }

  private async read(
    pieces: Pieces,
    name: FileName,
    depth: number,
    isOnDisk = false,
  ): Promise<void> {
    if (depth > MAX_ARCHIVE_DEPTH) {
      this.report.skipFile(name, 'deep-archive');
      return;
    }

    const { head, all, close } = await peek(this.inTurns(pieces, name.path), HEAD_BYTES);
    try {
      if (isGzip(head)) await this.read(unpackGzip(all, this.limit), name, depth + 1);
      else if (isTar(head)) await this.readTar(all, name, depth + 1);
      else if (!isZip(head)) await this.readPlain(withLaterGzip(all, this.limit), name);
      else await this.readZip(isOnDisk ? name.path : await holdZip(all), name, depth + 1);
    } finally {
      await close();
    }
  }

  private async readPlain(pieces: Pieces, name: FileName): Promise<void> {
    this.listener.onFile(name);
    const tally = new FileTally(this.listener, this.how.clock.now());
    try {
      await readLogText(this.inTurns(pieces, name.path), tally);
    } finally {
      tally.flush();
      this.report.add(tally.read(name), tally.skipped(name));
    }
  }

  private async readTar(pieces: Pieces, name: FileName, depth: number): Promise<void> {
    for await (const entry of tarEntries(pieces)) {
      await this.readEntry(entry.pieces, entryName(name, entry.name), depth, entry.hasFailed);
    }
  }

  private async readZip(
    zip: string | Buffer | undefined,
    name: FileName,
    depth: number,
  ): Promise<void> {
    if (zip === undefined) {
      this.report.skipFile(name, 'large-zip');
      return;
    }

    const isOnDisk = typeof zip === 'string';
    for await (const entry of zipEntries(zip, this.limit)) {
      const pieces = this.counting(entry.pieces(), isOnDisk ? entry.packedSize / entry.size : 0);
      await this.readEntry(pieces, entryName(name, entry.name), depth);
    }
  }

  private async *counting(pieces: Pieces, packedShare: number): Pieces {
    for await (const piece of pieces) {
      this.done += piece.length * packedShare;
      yield piece;
    }
  }

  private async readEntry(
    pieces: Pieces,
    name: FileName,
    depth: number,
    isArchiveError?: () => boolean,
  ): Promise<void> {
    try {
      await this.read(pieces, name, depth);
    } catch (error) {
      // These errors end the whole archive. Any other costs only this entry.
      if (error instanceof UnpackLimitError || isArchiveError?.()) throw error;

      this.skipFile(name, error);
    }

    await this.giveTurn(name.path);
  }

  private skipFile(name: FileName, error: unknown): void {
    const kind = this.kindOf(error);
    const isOfSystem = kind === 'unreadable-file' && !(error instanceof ZipError);
    this.report.skipFile(name, kind, isOfSystem ? whyNotOpened(error) : (error as Error).message);
  }

  /** Throws the error if it is not about a file. */
  private kindOf(error: unknown): SkipKind {
    this.how.signal.throwIfAborted();
    if (error instanceof GzipError || error instanceof TarError) {
      return error.isCut ? 'cut-file' : 'damaged-file';
    }

    if (error instanceof UnpackLimitError) return 'damaged-file';
    if (error instanceof ZipError && error.code === 'DAMAGED_ZIP') return 'damaged-file';
    if (error instanceof Error && 'code' in error) return 'unreadable-file';

    throw error;
  }

  private async *inTurns(pieces: Pieces, path: string): Pieces {
    for await (const piece of pieces) {
      yield piece;
      await this.giveTurn(path);
    }
  }

  private async giveTurn(path: string): Promise<void> {
    const { total, how } = this;
    if (how.afterPiece) await how.afterPiece();
    if (this.turns.due()) {
      how.onProgress?.({ done: Math.min(Math.round(this.done), total ?? Infinity), total, path });
      await this.turns.give();
    }

    how.signal.throwIfAborted();
  }
}

/** Reads a zip archive into memory. Undefined if it is too large. */
const holdZip = (pieces: Pieces): Promise<Buffer | undefined> =>
  readAtMost(pieces, MAX_HELD_ZIP_BYTES).catch((error: unknown) => {
    if (error instanceof SmallFileError && error.code === 'TOO_LARGE') return undefined;

    throw error;
  });

function entryName({ path, entry }: FileName, name: string): FileName {
  const inner = name.replace(/^\.\//, '');

  // A copy, since a slice would keep a name of megabytes in memory.
  const short = truncate(entry === undefined ? inner : `${entry}/${inner}`, MAX_ENTRY_NAME);
  return { path, entry: Buffer.from(short).toString() };
}
