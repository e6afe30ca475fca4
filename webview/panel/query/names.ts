/** Names to offer while typing: of resources, namespaces and keys. */
import type { ConnectionStatus } from '#protocol/connections/status';
import { takeHandle } from '#protocol/messages/handle';
import type { KeyEntry } from '#protocol/messages/explorer';
import type { ResourceEntry } from '#protocol/model';
import type { PanelClient } from '#protocol/messages/panelRpc';
import type { Store } from '../store';

export type NameKind = 'resources' | 'namespaces';

export const countRefreshes = (status: ConnectionStatus): number =>
  status.state === 'connected' ? (status.refreshes ?? 0) : 0;

export class NameSuggestions {
  /** The connection that each kind was last loaded from, and the number of its refreshes. */
  private readonly asked: Record<NameKind, string> = { resources: '', namespaces: '' };
  private readonly failed = new Set<NameKind>();
  /** The number of the connection whose resources are being read. */
  private reading: number | undefined;

  constructor(
    private readonly store: Store,
    private readonly rpc: PanelClient,
  ) {}

  /**
   * To be called when a box is entered or used; asks once of each connection and after each Refresh,
   * and what failed again when the box is entered. Without names typing still works, so a failure is not shown: a user may be
   * kept to a part of what is stored.
   */
  async offer(what: NameKind, entered: boolean): Promise<void> {
    const { store, asked, failed } = this;
    const { connectionNumber, status } = store.state;
    const source = [connectionNumber, countRefreshes(status)].join();
    const isAgain = asked[what] === source;
    if (isAgain && !(entered && failed.has(what))) return;
    if (what === 'namespaces' && status.state !== 'connected') return;

    asked[what] = source;
    failed.delete(what);
    const current = (): boolean => store.state.connectionNumber === connectionNumber;
    try {
      await this.ask(what, current);
    } catch {
      // Keep the suggestions as they are.
      if (current()) failed.add(what);
    }
  }

  showSoFar(soFar: readonly ResourceEntry[]): void {
    const { store, reading } = this;
    if (reading === store.state.connectionNumber) store.dispatch({ type: 'resourcesSoFar', soFar });
  }

  /** Empty if the keys cannot be read. */
  async keysBelow(prefix: string): Promise<readonly KeyEntry[]> {
    const handle = takeHandle(this.store.state.status);
    const level = await this.rpc.call('keyLevel', { prefix, handle }).catch(() => undefined);
    return level?.entries ?? [];
  }

  private async ask(what: NameKind, current: () => boolean): Promise<void> {
    const { store, rpc } = this;
    if (what === 'resources') {
      this.reading = store.state.connectionNumber;
      const resources = await rpc.call('resources', null).finally(() => {
        if (!current()) return;

        this.reading = undefined;
        store.dispatch({ type: 'resourcesSoFar', soFar: null });
      });
      if (current()) store.dispatch({ type: 'resources', resources });
    } else {
      const namespaces = await rpc.call('namespaces', { handle: takeHandle(store.state.status) });

      // A refusal gives no names, and Refresh may have lifted it by the next time.
      if (namespaces.length === 0) this.failed.add(what);
      if (current()) store.dispatch({ type: 'namespaces', namespaces });
    }
  }
}
