import type { ConnectionStatus } from '#protocol/connections/status';

/** @internal Set while an etcd is connected; `when` clauses of the manifest name it. */
export const isConnectedContext = 'etcdList.connected';

/** @internal Set while the open source gives no access to etcd's keys, as on a kubeconfig context. */
export const lacksKeysContext = 'etcdList.lacksKeys';

export const connectionContextKeys = (status: ConnectionStatus): Record<string, boolean> => ({
  [isConnectedContext]: status.state === 'connected',
  [lacksKeysContext]: status.state === 'connected' && status.cannot.keys !== undefined,
});

/** Set while the active editor shows a manifest. */
export const isManifestContext = 'etcdList.isManifest';

/** Set while the active editor shows an object whose values can be revealed. */
export const isMaskedContext = 'etcdList.isMasked';

/** Set once a history was read. Until then its view is hidden. */
export const hasHistoryContext = 'etcdList.hasHistory';

/** Set once a kubectl terminal has sent a list. Until then their view is hidden. */
export const hasClientListsContext = 'etcdList.hasClientLists';
