import type { CancellationToken } from 'vscode';
import { FailureError } from '../../server/protocol/errors';
import type { ConnectionStatus } from '../../server/protocol/status';
import type { Connections } from './connections';

/** Connects unless this etcd is the open one. Undefined names the demo cluster. Throws if it fails. */
export async function ensureOpen(
  name: string | undefined,
  status: ConnectionStatus,
  connections: Pick<Connections, 'connect' | 'connectDemo'>,
  token?: CancellationToken,
): Promise<void> {
  if (status.state === 'connected' && (status.isDemo ? undefined : status.name) === name) return;
  const opened = await (name === undefined
    ? connections.connectDemo(token)
    : connections.connect(name, undefined, token));
  if (opened.state === 'disconnected' && opened.failure) throw new FailureError(opened.failure);
}
