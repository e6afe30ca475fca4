import { FailureError } from '../../server/protocol/errors';
import type { ConnectionStatus } from '../../server/protocol/model';
import type { Connections } from './connections';

/** Connects unless this etcd is the open one. Undefined names the demo cluster. Throws if it fails. */
export async function ensureOpen(
  name: string | undefined,
  status: ConnectionStatus,
  connections: Pick<Connections, 'connect' | 'connectDemo'>,
): Promise<void> {
  if (status.state === 'connected' && (status.isDemo ? undefined : status.name) === name) return;
  const opened = await (name === undefined ? connections.connectDemo() : connections.connect(name));
  if (opened.state === 'disconnected' && opened.failure) throw new FailureError(opened.failure);
}
