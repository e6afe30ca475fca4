/** Opens a snapshot, packed or not, or etcd's data file or folder. */
import { closeSync, fstatSync } from 'node:fs';
import { basename } from 'node:path';
import { GzipError } from '../../common/unpackGzip';
import { UnpackLimitError } from '../../common/unpackLimit';
import { ZipError } from '../../common/zipEntries';
import { BoltFile } from './boltFile';
import { openDataFile } from './dataFile';
import { BoltError, SnapshotFileError, UnusableSnapshotError } from './errors';
import { findDamage, HASH_BYTES } from './findDamage';
import { SnapshotReader } from './snapshotReader';
import { readState, type ReadState } from './storedState';

type OpenSnapshot = ReadState & { readonly byteBudget: number };

const FILE_ERRORS = [BoltError, UnusableSnapshotError, GzipError, ZipError, UnpackLimitError];

/** Reads the whole file to check it, and again to index its keys. Throws `SnapshotFileError`. */
export async function openSnapshot(path: string, how: OpenSnapshot): Promise<SnapshotReader> {
  try {
    return await indexFile(path, how);
  } catch (error) {
    if (!(error instanceof Error)) throw error;
    const isOfFile = 'syscall' in error || FILE_ERRORS.some((kind) => error instanceof kind);
    throw isOfFile ? new SnapshotFileError(path, error) : error;
  }
}

async function indexFile(path: string, how: OpenSnapshot): Promise<SnapshotReader> {
  const fd = await openDataFile(path, how);
  let damage: string | undefined;
  try {
    const { size: fileSize } = fstatSync(fd);
    const file = new BoltFile(fd, fileSize);
    const needed = file.neededBytes;
    damage = await findDamage(fd, { size: fileSize, needed }, how);
    // etcd grows its data file ahead of time. Its own size, and its quota, leave that part out.
    const size = fileSize > needed + HASH_BYTES ? needed : fileSize;
    if (damage !== undefined) how.onDamage?.(damage);
    const state = await readState(file, how);
    const { byteBudget, clock } = how;
    const hasChecksum = fileSize % 512 !== 0;
    const health = { hasChecksum, ...(damage && { damage: { why: damage, lost: [] } }) };
    return new SnapshotReader({ fd, name: basename(path), size, state, health, byteBudget, clock });
  } catch (error) {
    closeSync(fd);
    if (damage !== undefined && (error instanceof BoltError || error instanceof RangeError)) {
      const why = `${damage}, and its keys cannot be found; use another copy`;
      throw new UnusableSnapshotError(why, { cause: error });
    }
    // A damaged page points outside its bytes.
    if (error instanceof RangeError) throw new BoltError('it is damaged', { cause: error });
    throw error;
  }
}
