/** Opens a snapshot or a copied data file of etcd. */
import { closeSync, fstatSync, openSync, statSync } from 'node:fs';
import { basename } from 'node:path';
import { BoltError, BoltFile } from './boltFile';
import { SnapshotReader } from './snapshotReader';
import { readState, type ReadState } from './storedState';

/**
 * Reads the whole file once to index its keys. Throws `BoltError` if it is not etcd data, and
 * Node's errors if it is unreadable.
 */
export async function openSnapshot(
  path: string,
  how: ReadState & { readonly byteBudget: number },
): Promise<SnapshotReader> {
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
