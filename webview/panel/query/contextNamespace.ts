/** Narrows a query of all namespaces to the context's, for a user who may not list namespaces. */
import { takeHandle } from '#protocol/messages/handle';
import type { PanelClient } from '#protocol/messages/panelRpc';
import type { Controller } from '../controller';
import type { PanelState } from '../state/panelState';

export function followContextNamespace(controller: Controller, rpc: PanelClient): void {
  const { store } = controller;
  store.subscribe((state, previous) => {
    const { status, query, connectionChanges } = state;
    const namespace = status.state === 'connected' ? status.contextNamespace : undefined;
    if (namespace === undefined || !isNewContext(state, previous)) return;

    // A continue token belongs to the namespace of its list.
    if (query.namespace !== '' || query.continueToken !== '') return;

    // Every cluster has namespaces, so none means a refusal. A failure shows nothing.
    rpc.call('namespaces', { handle: takeHandle(status) }).then(
      (names) => {
        const now = store.state;
        const isUnchanged = now.query === query && now.connectionChanges === connectionChanges;
        if (names.length === 0 && isUnchanged) controller.form.edit({ namespace });
      },
      () => undefined,
    );
  });
}

function isNewContext(state: PanelState, previous: PanelState | null): boolean {
  // The panel opens again as the user left it.
  if (!previous?.ready) return state.ready && state.example !== 'userNamespace';

  // A pasted command or an earlier run was written for this context.
  return state.connectionChanges !== previous.connectionChanges && previous.intended === null;
}
