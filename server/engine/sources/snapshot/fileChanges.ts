/** Notices that `cp` or `scp` wrote other data into an open file, which our index no longer fits. */
import { fstatSync, statSync } from 'node:fs';
import { stat } from 'node:fs/promises';
import type { BoltFile } from './boltFile';
import { HASH_BYTES, readBytes, SECTOR_BYTES } from './findDamage';
import { pagesFrom, revisionPages, revisionsOn, type DataFile } from './history';

export const FILE_CHANGED =
  'the file changed after it was opened; open it again, or run the command again';

/** Returns a test of whether the file still has the content that it has now. */
export function sameFileCheck(fd: number, { pageSize, size }: BoltFile): () => boolean {
  // Compares both meta pages and the hash. The file's times would also change with `touch` or `mv`.
  const head = (): Buffer => readBytes(fd, 0, pageSize + SECTOR_BYTES);
  const tail = (): Buffer => readBytes(fd, size - HASH_BYTES, HASH_BYTES);
  const opened = { head: head(), tail: tail() };
  return () => head().equals(opened.head) && tail().equals(opened.tail);
}

/** Returns a test of whether another file has taken the path, while `fd` still has the old data. */
export function replacementCheck(path: string, fd: number): () => Promise<boolean> {
  const opened = statSync(path);

  // We read an archive from an unpacked copy, which does not change if the archive is overwritten.
  const isUnpacked = fstatSync(fd).ino !== opened.ino;
  return async () => {
    const { ino, size } = await stat(path).catch(() => opened);
    return ino !== opened.ino || (isUnpacked && size !== opened.size);
  };
}

/** Returns a test of whether a data file still has our last write. A running etcd may add to it meanwhile. */
export function sameHistoryCheck(file: DataFile, revision: bigint): () => boolean {
  const opened = readWrite(file, revision);
  const isDataFile = (): boolean => fstatSync(file.fd).size % SECTOR_BYTES === 0;
  return () => opened !== undefined && isDataFile() && readWrite(file, revision) === opened;
}

function readWrite(file: DataFile, revision: bigint): string | undefined {
  try {
    for (const page of revisionPages(file, pagesFrom(revision))) {
      for (const found of revisionsOn(page)) {
        if (found.revision >= revision) return found.message.toString('latin1');
      }
    }
  } catch {
    // A file that is half copied has no such write.
  }

  return undefined;
}
