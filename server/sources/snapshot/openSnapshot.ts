/** Opens a snapshot or a copied data file of etcd. */
import { closeSync, fstatSync, openSync, statSync } from 'node:fs';
import { basename } from 'node:path';
import { BoltFile } from './boltFile';
import { BoltError, SnapshotFileError } from './errors';
import { SnapshotReader } from './snapshotReader';
import { readState, type ReadState } from './storedState';

type OpenSnapshot = ReadState & { readonly byteBudget: number };

/** Reads the whole file once to index its keys. Throws `SnapshotFileError`. */
export async function openSnapshot(path: string, how: OpenSnapshot): Promise<SnapshotReader> {
  try {
    return await indexFile(path, how);
  } catch (error) {
    const isOfFile = error instanceof BoltError || (error instanceof Error && 'syscall' in error);
    throw isOfFile ? new SnapshotFileError(path, error) : error;
  }
}

async function indexFile(path: string, how: OpenSnapshot): Promise<SnapshotReader> {
  // Opening a pipe would block until it has a writer.
  const found = statSync(path);
  if (!found.isFile() && !found.isDirectory()) {
    throw new BoltError('it is not a file: save it to a disk first');
  }
  const fd = openSync(path, 'r');
  try {
    const { size } = fstatSync(fd);
    const state = await readState(new BoltFile(fd, size), how);
    const { byteBudget, clock } = how;
    return new SnapshotReader({ fd, name: basename(path), size, state, byteBudget, clock });
  } catch (error) {
    closeSync(fd);
    // A damaged page points outside its bytes.
    if (error instanceof RangeError) throw new BoltError('it is damaged', { cause: error });
    throw error;
  }
}
