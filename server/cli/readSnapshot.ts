/** `--snapshot`: reads a file as if it were an etcd. */
import { cellText } from '../common/text/escape';
import { bytesText } from '../common/text/numbers';
import type { EtcdReader } from '../etcd/interfaces';
import { openSnapshot } from '../snapshot/openSnapshot';
import type { Context } from './context';
import { interruptibleSteps } from './interruptible';

/** Throws `SnapshotFileError`. */
export async function readSnapshot(
  path: string,
  byteBudget: number,
  { clock, notes, signal }: Context,
): Promise<EtcdReader> {
  try {
    const onProgress = (bytes: number): void => {
      notes.status(`reading ${cellText(path)}: ${bytesText(bytes)} …`);
    };
    const runStep = interruptibleSteps(signal);
    return await openSnapshot(path, { byteBudget, clock, signal, onProgress, runStep });
  } finally {
    notes.clearStatus();
  }
}
