/** `--snapshot`: reads a file as if it were an etcd. */
import type { EtcdReader } from '../etcd/interfaces';
import { BoltError } from '../snapshot/boltFile';
import { openSnapshot } from '../snapshot/openSnapshot';
import type { Context } from './context';
import { StoppedError, usageError } from './exit';
import { interruptibleSteps } from './interruptible';
import { cell } from './output/text';
import { printSize } from './quantities';
import { whyUnreadable } from './unreadableFile';

/** Throws `CliError`. */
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
  } catch (error) {
    if (signal.aborted || error instanceof StoppedError) throw error;
    throw usageError(`--snapshot ${cell(path)} cannot be read: ${why(error)}`, { cause: error });
  } finally {
    notes.clearStatus();
  }
}

function why(error: unknown): string {
  if (!(error instanceof BoltError)) return whyUnreadable(error, Infinity);
  return `${error.message}; use a file of "etcdctl snapshot save", or member/snap/db of a stopped etcd`;
}
