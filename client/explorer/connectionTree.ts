/** The tree of connections. It never connects, and reads only the open source, while its rows are shown. */
import { EventEmitter, type TreeDataProvider, type TreeItem } from 'vscode';
import { isStillOpen, takeHandle, type ConnectionHandle } from '#protocol/messages/handle';
import { sameSource } from '#protocol/connections/sources';
import { disposeAll, type Subscription } from '../common/emitter';
import type { Connections } from '../connections/connections';
import type { KubeContexts } from '../connections/kubeContexts';
import { failureOfRequest } from '../common/failure';
import type { LspClient } from '../lsp/lspClient';
import type { StatusStore } from '../status/statusStore';
import { connectionNodes, isUncounted, resourceNodes, keyNodes, partialNodes } from './nodes';
import type { ConnectionNode, ExplorerNode, MessageNode, StoredNode } from './nodes';
import {
  connectionItem,
  connectItem,
  messageItem,
  moreItem,
  storedItem,
  otherKeysItem,
} from './treeItems';

export interface ConnectionTreeSetup {
  readonly lsp: Pick<LspClient, 'request' | 'storedSoFar'>;
  readonly status: StatusStore;
  readonly connections: Pick<Connections, 'all' | 'requested' | 'changed'> & {
    readonly contexts: Pick<KubeContexts, 'find' | 'isPinned'>;
  };
}

/** What a connection stores. While the read runs, `rows` is replaced as more is found. */
interface StoredRead {
  readonly handle: ConnectionHandle;
  rows: Promise<ExplorerNode[]>;
  /** For the connection's tooltip. */
  note?: string;
}

/** How many rows are sampled at once. More would crowd out the user's own list on a slow link. */
const SIZED_AT_ONCE = 13;

function failureNode(error: unknown): MessageNode {
  const { sentence: text, replacedSnapshot, needs } = failureOfRequest(error);
  if (needs === 'password') return { kind: 'message', text, needsPassword: true };
  return { kind: 'message', text, ...(replacedSnapshot && { replacedSnapshot }) };
}

export class ConnectionTree implements TreeDataProvider<ExplorerNode> {
  private readonly changed = new EventEmitter<ExplorerNode | undefined>();
  readonly onDidChangeTreeData = this.changed.event;
  private readonly subscriptions: readonly Subscription[];
  /** What the open connection stores, as it was read last. */
  private stored: StoredRead | undefined;
  /** The rows whose size has been asked for. */
  private readonly measured = new WeakSet<StoredNode>();
  private roots = '';

  constructor(private readonly setup: ConnectionTreeSetup) {
    this.subscriptions = [
      this.changed,
      setup.status.changed.on(() => this.showConnections()),
      setup.connections.changed.on(() => this.showConnections()),
    ];
  }

  /** Reads the kubeconfig again, everything that is expanded, and what the open files need. */
  async refresh(): Promise<void> {
    await Promise.all([this.refreshRows(), this.setup.connections.contexts.find(true)]);
  }

  private async refreshRows(): Promise<void> {
    const { status } = this.setup.status;

    if (status.state === 'connected') {
      // This brings the status and the open files up to date. If it fails, the rows say why.
      const probing = this.setup.lsp
        .request('etcdList/probe', { handle: this.handle })
        .catch(() => undefined);

      // A context's rows need its new login and metrics.
      if (status.source.kind === 'context') await probing;
    }

    this.stored = undefined;
    this.changed.fire(undefined);
  }

  getTreeItem(node: ExplorerNode): TreeItem {
    switch (node.kind) {
      case 'connection':
        return connectionItem(
          node,
          this.setup.connections.contexts.isPinned(node.source),
          this.current?.note,
        );
      case 'connect':
        return connectItem(node);
      case 'more':
        return moreItem(node);
      case 'otherKeys':
        return otherKeysItem();
      case 'message':
        return messageItem(node);
      default:
        return storedItem(node);
    }
  }

  async getChildren(node?: ExplorerNode): Promise<ExplorerNode[]> {
    if (node === undefined) return this.rootNodes();

    switch (node.kind) {
      case 'connection':
        return this.resourcesOf(node);
      case 'more':
        this.measure(node.nodes);
        return [...node.nodes];
      case 'otherKeys':
        return this.keysBelow('');
      case 'prefix':
        return this.keysBelow(node.resource);
      case 'resource':
        return this.namespacesOf(node);
      default:
        return [];
    }
  }

  dispose(): void {
    disposeAll(this.subscriptions);
  }

  private get handle(): ConnectionHandle {
    return takeHandle(this.setup.status.status);
  }

  /** The last read, unless it is of an earlier connection. */
  private get current(): StoredRead | undefined {
    return isStillOpen(this.stored?.handle, this.setup.status.status) ? this.stored : undefined;
  }

  /** Waits for the contexts only where the welcome view would flash. */
  private async rootNodes(): Promise<ExplorerNode[]> {
    const finding = this.setup.connections.contexts.find();
    if (this.connectionNodes().length === 0) await finding;
    return this.connectionNodes();
  }

  private connectionNodes(): ConnectionNode[] {
    const { connections, status } = this.setup;
    return connectionNodes(connections.all(), status.status, connections.requested);
  }

  /** A probe changes the status often: the tree is drawn again only when its rows differ. */
  private showConnections(): void {
    const { status, connections } = this.setup;
    const nodes = this.connectionNodes();
    const pinned = nodes.map(({ source }) => connections.contexts.isPinned(source));
    const state = [this.handle.number, this.failure, status.current.trusted];
    const roots = JSON.stringify([nodes, pinned, state]);
    if (roots === this.roots) return;

    this.roots = roots;
    this.changed.fire(undefined);
  }

  /** Why the source that was asked for last is not open. */
  private get failure(): string | undefined {
    const { status } = this.setup.status;
    const failure = status.state === 'disconnected' ? status.failure : undefined;
    return failure?.code === 'cancelled' ? undefined : failure?.sentence;
  }

  private async resourcesOf({ source, state }: ConnectionNode): Promise<ExplorerNode[]> {
    const { status } = this.setup.status;
    if (status.state !== 'connected' || !sameSource(status.source, source)) {
      if (state === 'opening') return [{ kind: 'message', text: 'Connecting…' }];

      const { requested } = this.setup.connections;
      const text = requested && sameSource(requested, source) ? this.failure : undefined;
      const connect = { kind: 'connect', source } as const;
      return text === undefined ? [connect] : [{ kind: 'message', text, failed: source }, connect];
    }

    const read = this.readStored(status.cannot.keys === undefined);
    try {
      const rows = await read.rows;
      const isPartial = rows.some((row) => row.kind === 'message' && row.isBusy);

      // Partial rows will be replaced, so their sizes would be read twice.
      if (!isPartial) {
        this.measure(
          rows.filter((row): row is StoredNode => row.kind === 'resource'),
          read,
        );
      }

      return rows;
    } catch (error) {
      // Read again the next time the node is expanded.
      if (this.stored === read) this.stored = undefined;
      return [{ ...failureNode(error), failed: source }];
    }
  }

  /** Reads the stored resources once for each connection, until the view is refreshed. */
  private readStored(hasKeys: boolean): StoredRead {
    const { handle, current } = this;
    if (current) return current;

    // VS Code draws nothing new until it has its first answer.
    let answer: ((rows: Promise<ExplorerNode[]>) => void) | undefined;
    const read: StoredRead = { handle, rows: new Promise((done) => (answer = done)) };
    const show = (rows: Promise<ExplorerNode[]>): void => {
      if (answer) answer(rows);
      else {
        read.rows = rows;
        if (this.stored === read) this.changed.fire(undefined);
      }

      answer = undefined;
    };

    const partials = this.setup.lsp.storedSoFar.on((soFar) =>
      show(Promise.resolve(partialNodes(soFar))),
    );
    const whole = this.requestStored(read, hasKeys);
    const end = (): void => {
      partials.dispose();
      show(whole);
    };

    whole.then(end, end);
    this.stored = read;
    return read;
  }

  private async requestStored(read: StoredRead, hasKeys: boolean): Promise<ExplorerNode[]> {
    const { handle } = read;
    const stored = await this.setup.lsp.request('etcdList/storedResources', { handle });

    // An etcd without Kubernetes objects shows its plain keys instead.
    if (hasKeys && stored.length === 0) return this.keysBelow('', handle);

    if (isUncounted(stored)) {
      read.note =
        "No counts: the API server's /metrics cannot be read, or has none yet. Refresh asks again.";
      this.changed.fire(undefined);
    }

    const nodes = resourceNodes(stored, hasKeys);
    return hasKeys ? [...nodes, { kind: 'otherKeys' }] : nodes;
  }

  private keysBelow(prefix: string, handle = this.handle): Promise<ExplorerNode[]> {
    const { status } = this.setup.status;
    const isDamaged = status.state === 'connected' && status.damage !== undefined;
    return this.setup.lsp.request('etcdList/keyLevel', { prefix, handle }).then(
      (level) => keyNodes(level, isDamaged),
      (error: unknown) => [failureNode(error)],
    );
  }

  /** Estimates the sizes of these rows from the top, and shows each. Ends with a refresh. */
  private measure(nodes: readonly StoredNode[], stored = this.stored): void {
    const handle = stored?.handle ?? this.handle;
    const unsized = nodes.filter((node) => node.prefix !== '' && !this.measured.has(node));
    for (const node of unsized) this.measured.add(node);
    const waiting = unsized.values();
    const measureNext = async (): Promise<void> => {
      for (const node of waiting) {
        const { prefix } = node;
        const { bytes } = await this.setup.lsp.request('etcdList/storedSize', { prefix, handle });

        // A refresh or another connection has replaced these rows.
        if (this.current !== stored) return;

        node.bytes = bytes;
        this.changed.fire(node);
      }
    };

    // After a failure the counts stay. Refreshing the view reads the sizes again.
    for (let i = 0; i < SIZED_AT_ONCE; i++) measureNext().catch(() => undefined);
  }

  private async namespacesOf({ resource, prefix }: StoredNode): Promise<ExplorerNode[]> {
    const { handle } = this;
    try {
      const found = await this.setup.lsp.request('etcdList/storedNamespaces', { prefix, handle });
      const nodes = found.namespaces.map(({ namespace, keys }): StoredNode => ({
        kind: 'namespace',
        resource,
        namespace,
        keys,
        countedAt: Date.now(),
        namespaced: true,
        prefix: `${prefix}${namespace}/`,
      }));
      if (!found.truncated) return nodes;
      return [...nodes, { kind: 'message', text: 'There are more namespaces.' }];
    } catch (error) {
      return [failureNode(error)];
    }
  }
}
