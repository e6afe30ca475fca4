/** What lists counted, written to a file that was named. */
import { constants } from 'node:fs';
import { open, stat, type FileHandle } from 'node:fs/promises';
import { OWN_METRICS_HEADER, type StoreMetrics } from '../metrics/storeMetrics';
import { failure, usageError } from './exit';
import { shownName } from './readText';
import { whyUnwritable } from './unwritableFile';

function sentence(path: string, error: unknown): string {
  const code = (error as NodeJS.ErrnoException | null)?.code ?? 'unwritable';
  return `--metrics ${shownName(path)} cannot be written: ${whyUnwritable(code)}`;
}

/** Opening a pipe that nobody reads does not wait. */
const FLAGS = constants.O_WRONLY | constants.O_CREAT | constants.O_TRUNC | constants.O_NONBLOCK;

/**
 * The file is opened before `work`, so that an unwritable file is reported before anything is read,
 * and written after it, also when it fails. The failure of `work` comes before that of the file.
 */
export async function withMetricsFile<T>(
  path: string | undefined,
  metrics: StoreMetrics,
  work: () => Promise<T>,
): Promise<T> {
  if (path === undefined) return work();
  const file = await opened(path);
  let done: T;
  try {
    done = await work();
  } catch (error) {
    await write(file, metrics).catch(() => undefined);
    throw error;
  }
  try {
    await write(file, metrics);
  } catch (error) {
    throw failure(sentence(path, error), { cause: error });
  }
  return done;
}

async function opened(path: string): Promise<FileHandle> {
  try {
    if (await isReplaceable(path)) return await open(path, FLAGS);
  } catch (error) {
    throw usageError(sentence(path, error), { cause: error });
  }
  throw usageError(
    `--metrics would overwrite ${shownName(path)}, which etcd-list did not write. Name a new file, or read a scrape with "etcd-list metrics FILE"`,
  );
}

/** `audit --metrics` reads its file, so a user may well name a scrape here. */
async function isReplaceable(path: string): Promise<boolean> {
  const stats = await stat(path).catch(() => undefined);
  if (!stats?.isFile() || stats.size === 0) return true;
  const file = await open(path);
  try {
    const { buffer, bytesRead } = await file.read(Buffer.alloc(OWN_METRICS_HEADER.length));
    return buffer.toString('latin1', 0, bytesRead) === OWN_METRICS_HEADER;
  } finally {
    await file.close();
  }
}

async function write(file: FileHandle, { registry }: StoreMetrics): Promise<void> {
  try {
    await file.writeFile(await registry.metrics());
  } finally {
    await file.close();
  }
}
