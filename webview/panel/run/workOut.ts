/** Asks the language server what a finished list costs the user's API server. */
import type { EtcdCost } from '#protocol/costs/etcdCost';
import type { PanelClient } from '#protocol/messages/panelRpc';
import { failureOfError } from '../host/failures';
import type { Store } from '../state/store';
import { isElsewhere, wholeEtcdCost } from './run';

/** Never rejects: a failure becomes the reason why the keys are unknown. */
export async function workOut(store: Store, rpc: PanelClient, listId: string): Promise<void> {
  const etcdCost = await rpc.call('etcdCost', { listId }).catch((error: unknown): EtcdCost => {
    const message = failureOfError(error).sentence;
    return { lists: [{ why: 'failed', message, ownRequests: [] }] };
  });
  store.dispatch({ type: 'etcdCost', listId, etcdCost });
}

/** Updates the shown run's plan after the Kubernetes version or the feature gates change. */
export function workOutAgain(store: Store, rpc: PanelClient): void {
  const { run, status } = store.state;
  if (!run || run.past || !wholeEtcdCost(run)) return;

  // The language server forgets a list when its connection closes.
  const isOpen = status.state === 'connected' && !isElsewhere(run, status);
  if (isOpen) void workOut(store, rpc, run.listId);
}
