/** `--snapshot`: reads a file as if it were an etcd. */
import type { EtcdReader } from '../etcd/interfaces';
import { openSnapshot } from '../snapshot/openSnapshot';
import type { Context } from './context';
import { interruptibleSteps } from './interruptible';
import { cell } from './output/text';
import { printSize } from './quantities';

/** Throws `SnapshotFileError`. */
export async function readSnapshot(
  path: string,
  byteBudget: number,
  { clock, notes, signal }: Context,
): Promise<EtcdReader> {
  try {
    const onProgress = (bytes: number): void => {
      notes.status(`reading ${cell(path)}: ${printSize(bytes)} …`);
    };
    const runStep = interruptibleSteps(signal);
    return await openSnapshot(path, { byteBudget, clock, signal, onProgress, runStep });
  } finally {
    notes.clearStatus();
  }
}
