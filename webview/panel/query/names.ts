/** Names to offer while typing: of resources, namespaces and keys. */
import { isKeyPrefix } from '#common/text/keyPrefix';
import type { ConnectionStatus } from '#protocol/connections/status';
import { takeHandle } from '#protocol/messages/handle';
import type { KeyEntry } from '#protocol/messages/explorer';
import type { ResourceEntry } from '#protocol/model';
import type { PanelClient } from '#protocol/messages/panelRpc';
import { failureOfError } from '../host/failures';
import type { Run } from '../run/run';
import type { Store } from '../state/store';
import { fullResourceName } from './query';

export type NameKind = 'resources' | 'namespaces';

export const countRefreshes = (status: ConnectionStatus): number =>
  status.state === 'connected' ? (status.refreshes ?? 0) : 0;

/** The last read of one kind of names. */
interface NameRead {
  /** The connection's number, and that of its refreshes. */
  readonly source: string;
  readonly at: number;
  state: 'reading' | 'read' | 'failed' | 'refused' | 'outdated';
}

/** The resources whose objects are the names of each kind. */
const NAMED_BY: Readonly<Record<NameKind, string>> = {
  resources: 'customresourcedefinitions.apiextensions.k8s.io',
  namespaces: 'namespaces',
};

export class NameSuggestions {
  private readonly reads = new Map<NameKind, NameRead>();
  /** The number of the connection whose resources are being read. */
  private reading: number | undefined;

  constructor(
    private readonly store: Store,
    private readonly rpc: PanelClient,
  ) {}

  /**
   * Reads the names if they are due. Call it when a box is entered or used. A failure is not shown:
   * typing works without names, and a user may be kept to a part of what is stored.
   */
  async offer(what: NameKind, entered: boolean): Promise<void> {
    const { store } = this;
    const { connectionChanges, status } = store.state;
    const last = this.lastRead(what);
    if (last && !this.isDue(last, entered)) return;
    if (what === 'namespaces' && status.state !== 'connected') return;

    const read: NameRead = { source: this.source, at: Date.now(), state: 'reading' };
    this.reads.set(what, read);
    const current = (): boolean => store.state.connectionChanges === connectionChanges;
    try {
      // The names that the user has are better than a part of the new ones.
      if (what === 'resources') await this.readResources(current, !last || last.state === 'failed');
      else await this.readNamespaces(current);

      // Every cluster has namespaces, so none means a 403, and each 403 is in its audit log.
      const isContext = status.state === 'connected' && status.source.kind === 'context';
      const isRefused = isContext && store.state[what].length === 0;
      read.state = isRefused ? 'refused' : 'read';
    } catch (error) {
      read.state = failureOfError(error).status === 403 ? 'refused' : 'failed';
    }
  }

  private get source(): string {
    const { connectionChanges, status } = this.store.state;
    return [connectionChanges, countRefreshes(status)].join();
  }

  /** Undefined after a Refresh or on another connection. */
  private lastRead(what: NameKind): NameRead | undefined {
    const read = this.reads.get(what);
    return read?.source === this.source ? read : undefined;
  }

  private isDue({ state, at }: NameRead, entered: boolean): boolean {
    if (state === 'outdated') return true;
    if (!entered) return false;
    if (state !== 'read') return state === 'failed';

    const { status } = this.store.state;
    return status.state === 'connected' && Date.now() - at >= (status.maxNameAgeMs ?? Infinity);
  }

  /** Learns from a list that has succeeded, so that Tab does not turn its names into others. */
  noteListed({ query, rowCount }: Run): void {
    const { store } = this;
    const { resources, namespaces } = store.state;
    const name = fullResourceName(query, resources);
    const isNewResource = !isKeyPrefix(name) && !resources.some((each) => each.name === name);
    if (isNewResource && this.lastRead('resources')) {
      const entry = { name, kind: '', shortNames: [], namespaced: true, stored: rowCount > 0 };
      store.dispatch({ type: 'resources', resources: [...resources, entry] });
    }

    const { namespace } = query;
    if (namespace !== '' && !namespaces.includes(namespace)) {
      // An empty list may also be of a namespace that does not exist.
      if (rowCount === 0) this.outdate('namespaces');
      else store.dispatch({ type: 'namespaces', namespaces: [...namespaces, namespace] });
    }

    if (name === NAMED_BY.resources) this.outdate('resources');
    if (name === NAMED_BY.namespaces) this.outdate('namespaces');
  }

  private outdate(what: NameKind): void {
    const read = this.lastRead(what);
    if (read?.state === 'read') read.state = 'outdated';
  }

  showSoFar(soFar: readonly ResourceEntry[]): void {
    const { store, reading } = this;
    if (reading === store.state.connectionChanges) {
      store.dispatch({ type: 'resourcesSoFar', soFar });
    }
  }

  /** Empty if the keys cannot be read. */
  async keysBelow(prefix: string): Promise<readonly KeyEntry[]> {
    const handle = takeHandle(this.store.state.status);
    const level = await this.rpc.call('keyLevel', { prefix, handle }).catch(() => undefined);
    return level?.entries ?? [];
  }

  private async readResources(current: () => boolean, showsSoFar: boolean): Promise<void> {
    const { store, rpc } = this;
    if (showsSoFar) this.reading = store.state.connectionChanges;
    const resources = await rpc.call('resources', null).finally(() => {
      if (!current()) return;

      this.reading = undefined;
      store.dispatch({ type: 'resourcesSoFar', soFar: null });
    });
    if (current()) store.dispatch({ type: 'resources', resources });
  }

  private async readNamespaces(current: () => boolean): Promise<void> {
    const { store, rpc } = this;
    const namespaces = await rpc.call('namespaces', { handle: takeHandle(store.state.status) });
    if (current()) store.dispatch({ type: 'namespaces', namespaces });
  }
}
