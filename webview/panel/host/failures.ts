/** Reports failures of requests other than lists. */
import { isElsewhere } from '../run/run';
import { nameOf } from '../state/state';
import type { Store } from '../state/store';
import { otherConnectionText } from '../state/texts';
import { failureIn, type Failure } from '#protocol/messages/errors';
import type { PanelRequest, PanelRequests } from '#protocol/messages/panel';
import type { PanelClient } from '#protocol/messages/panelRpc';

/** Runs an action. If it fails, shows the failure and returns undefined. A cancellation is not shown. */
export async function attempt<T>(store: Store, action: () => Promise<T>): Promise<T | undefined> {
  try {
    return await action();
  } catch (error) {
    const failure = failureOfError(error);
    if (failure.code !== 'cancelled') store.dispatch({ type: 'trouble', failure });
    return undefined;
  }
}

/** Asks the host for something that has no result here, and shows its failure. */
export function send<M extends PanelRequest>(
  store: Store,
  rpc: PanelClient,
  method: M,
  params: PanelRequests[M]['params'],
): void {
  void attempt(store, () => rpc.call(method, params));
}

/** Shows an error and returns true if the rows came from another connection. */
export function reportOtherConnection(store: Store, run = store.state.run): boolean {
  const { status } = store.state;
  if (!run || !isElsewhere(run, status)) return false;

  const sentence = otherConnectionText(run, nameOf(status));
  store.dispatch({ type: 'trouble', failure: { code: 'notConnected', sentence } });
  return true;
}

export function failureOfError(error: unknown): Failure {
  const text = error instanceof Error ? error.message : String(error);
  return (
    failureIn(error) ?? {
      code: 'internal',
      sentence: `Unexpected error in the panel: ${text}.`,
    }
  );
}
