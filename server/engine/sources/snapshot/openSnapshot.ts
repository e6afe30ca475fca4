/** Opens a snapshot, packed or not, or etcd's data file or folder. */
import { closeSync, fstatSync } from 'node:fs';
import { basename } from 'node:path';
import { GzipError } from '#common/archives/unpackGzip';
import { UnpackLimitError } from '#common/archives/unpackLimit';
import { ZipError } from '#common/archives/zipEntries';
import type { SnapshotHealth } from '#protocol/connections/snapshotHealth';
import { BoltFile } from './boltFile';
import { findDataFile, openDataFile } from './dataFile';
import { BoltError, SnapshotFileError, UnusableSnapshotError } from './errors';
import { FILE_CHANGED, replacementCheck, sameFileCheck } from './fileChanges';
import { findDamage, HASH_BYTES, SECTOR_BYTES, WRONG_HASH } from './findDamage';
import { SnapshotReader } from './snapshotReader';
import { readState, type ReadState, type StoredState } from './storedState';

type OpenSnapshot = ReadState & { readonly byteBudget: number };

const FILE_ERRORS = [BoltError, UnusableSnapshotError, GzipError, ZipError, UnpackLimitError];

/** Reads the whole file to check it and to index its keys. Throws `SnapshotFileError`. */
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
  const found = findDataFile(path);
  const fd = await openDataFile(found, how);
  try {
    const { size: fileSize } = fstatSync(fd);
    const file = new BoltFile(fd, fileSize);
    const isSameFile = sameFileCheck(fd, file);
    const checks = { isSameFile, isReplaced: replacementCheck(found, fd) };
    const { fileDamage, state } = await checkAndIndex(fd, file, how);

    // A file that is cut off has no hash either, but may have been a snapshot.
    const tailBytes = fileSize < file.neededBytes ? undefined : fileSize % SECTOR_BYTES;
    const isDataFile = tailBytes === 0;
    if (!isDataFile && !isSameFile()) throw new UnusableSnapshotError(FILE_CHANGED);

    const describe = (pageDamage: string | undefined): string => {
      const why = [fileDamage, pageDamage].filter(Boolean).join(', and ');
      return isDataFile ? `${why} (a likely cause is copying the file of a running member)` : why;
    };

    if (state === undefined) {
      throw refusal(describe('its top-level index is lost, so its keys cannot be found'));
    }

    const { losses } = state;
    const hasChecksum = tailBytes === HASH_BYTES;

    // Before 3.6, a compaction could also remove a deletion at its revision. A newer etcd may have
    // restored such data, so the right hash outweighs the missing write.
    const isIntact = hasChecksum && fileDamage === undefined && losses.why === undefined;
    if (state.hasVersion && !isIntact) losses.expectCompactedWrite();
    if (losses.links.size > 0 && state.size.revisions === 0) {
      throw refusal(describe('all pages with its keys are lost'));
    }

    if (losses.unreadable !== undefined && how.skipsDamage !== true) {
      throw new SnapshotFileError(path, refusal(describe(losses.unreadable)), true);
    }

    let health: SnapshotHealth = { hasChecksum, isDataFile };
    if (fileDamage !== undefined || losses.why !== undefined) {
      const why = describe(losses.unreadable ?? losses.why);
      health = { ...health, damage: { why, lost: losses.lostRevisions() } };
    }

    // etcd grows its data file ahead of time. Its own size, and its quota, leave that part out.
    const size = fileSize > file.neededBytes + HASH_BYTES ? file.neededBytes : fileSize;
    const { byteBudget, clock } = how;
    const name = basename(path);
    return new SnapshotReader({
      fd,
      path,
      name,
      size,
      state,
      health,
      ...checks,
      byteBudget,
      clock,
    });
  } catch (error) {
    closeSync(fd);
    throw error;
  }
}

const refusal = (why: string): UnusableSnapshotError =>
  new UnusableSnapshotError(`${why}; use another copy if you have one`);

interface Findings {
  readonly fileDamage: string | undefined;
  /** Undefined if the root is lost. */
  readonly state: StoredState | undefined;
}

/** Hashes and indexes the file at the same time. */
async function checkAndIndex(fd: number, file: BoltFile, how: OpenSnapshot): Promise<Findings> {
  const stop = new AbortController();
  const signal = AbortSignal.any([how.signal, stop.signal]);
  let isIndexing = false;
  const onProgress: ReadState['onProgress'] = (bytes, step) => {
    if (!isIndexing) how.onProgress?.(bytes, step);
  };

  const check = findDamage(
    fd,
    { size: file.size, needed: file.neededBytes },
    { signal, onProgress },
  );
  const checkEnded = Promise.allSettled([check]);
  try {
    // Only the hash shows whether zeros inside a value may be damage.
    const distrustsZeros = how.skipsDamage === true && (await check) === WRONG_HASH;
    isIndexing = true;
    const state = await readState(file, { ...how, distrustsZeros }).catch((error: unknown) => {
      if (error instanceof BoltError) return undefined;

      throw error;
    });
    isIndexing = false;
    return { fileDamage: await check, state };
  } finally {
    stop.abort();
    await checkEnded;
  }
}
