/** The tree of connections. Nothing is sent before a person expands one. */
import { EventEmitter, ThemeIcon, TreeItem, TreeItemCollapsibleState } from 'vscode';
import type { TreeDataProvider } from 'vscode';
import { plainText } from '../../server/common/text/escape';
import { commands, settingIn } from '../../server/protocol/names';
import { disposeAll, type Subscription } from '../common/emitter';
import type { Connections } from '../connections/connections';
import { ensureOpen } from '../connections/ensureOpen';
import type { Contexts } from '../contexts/contexts';
import { failureOf } from '../lsp/failure';
import type { LspClient } from '../lsp/lspClient';
import type { StatusStore } from '../status/statusStore';
import {
  connectionNodes,
  resourceNodes,
  servedNodes,
  storedText,
  type ConnectionNode,
  type ContextNode,
  type ExplorerNode,
  type ServedNode,
  type StoredNode,
} from './nodes';

export interface ConnectionTreeSetup {
  readonly lsp: Pick<LspClient, 'request'>;
  readonly status: StatusStore;
  readonly connections: Pick<Connections, 'listed' | 'connect' | 'connectDemo' | 'changed'>;
  readonly contexts: Pick<Contexts, 'names'>;
}

const { Collapsed, Expanded, None } = TreeItemCollapsibleState;

export class ConnectionTree implements TreeDataProvider<ExplorerNode> {
  private readonly changed = new EventEmitter<ExplorerNode | undefined>();
  readonly onDidChangeTreeData = this.changed.event;
  private readonly subscriptions: readonly Subscription[];
  /** Of the connection that a person expanded; its resources are read once it is open. */
  private expanded: string | undefined;
  /** What the open connection stores, as it was read last. */
  private stored: Promise<ExplorerNode[]> | undefined;
  private storedOf: number | undefined;
  /** The resources of each context that was expanded. */
  private readonly served = new Map<string, Promise<ExplorerNode[]>>();
  private roots = '';

  constructor(private readonly setup: ConnectionTreeSetup) {
    this.subscriptions = [
      this.changed,
      setup.status.changed.on(() => {
        this.showConnections();
      }),
      setup.connections.changed.on(() => {
        this.showConnections();
      }),
    ];
  }

  /** Reads everything again that is expanded. */
  refresh(): void {
    this.stored = undefined;
    this.served.clear();
    this.changed.fire(undefined);
  }

  getTreeItem(node: ExplorerNode): TreeItem {
    switch (node.kind) {
      case 'connection':
        return this.connectionItem(node);
      case 'context':
        return contextItem(node);
      case 'served':
        return servedItem(node);
      case 'more':
        return new TreeItem(`More (${node.nodes.length})`, Collapsed);
      case 'message':
        return messageItem(node);
      default:
        return storedItem(node);
    }
  }

  async getChildren(node?: ExplorerNode): Promise<ExplorerNode[]> {
    if (node === undefined) return this.connectionNodes();
    switch (node.kind) {
      case 'connection':
        return this.resourcesOf(node);
      case 'context':
        return this.servedOf(node);
      case 'more':
        this.measure(node.nodes.filter((each) => each.kind !== 'served'));
        return [...node.nodes];
      case 'resource':
        return this.namespacesOf(node);
      default:
        return [];
    }
  }

  dispose(): void {
    disposeAll(this.subscriptions);
  }

  private get connectionNumber(): number | undefined {
    const { status } = this.setup.status;
    return status.state === 'connected' ? status.connectionNumber : undefined;
  }

  private connectionNodes(): ExplorerNode[] {
    const { connections, contexts, status } = this.setup;
    return connectionNodes(connections.listed(), status.status, contexts.names());
  }

  /** A probe changes the status often: the tree is drawn again only when its text or etcd differs. */
  private showConnections(): void {
    const roots = JSON.stringify([this.connectionNodes(), this.connectionNumber]);
    if (roots === this.roots) return;
    this.roots = roots;
    const saved = this.setup.contexts.names();
    for (const context of this.served.keys()) {
      if (!saved.includes(context)) this.served.delete(context);
    }
    this.changed.fire(undefined);
  }

  private connectionItem(node: ConnectionNode): TreeItem {
    const { name, state, description } = node;
    const isOpen = state === 'open';
    const item = new TreeItem(
      name === undefined ? 'Demo cluster' : plainText(name),
      isOpen && this.expanded === idOf(node) ? Expanded : Collapsed,
    );
    // Another item once it is open or closed: a closed connection is not expanded.
    item.id = `${isOpen ? 'open' : 'closed'}:${idOf(node)}`;
    item.description = description;
    item.iconPath = new ThemeIcon(connectionIcon(node));
    item.contextValue = `${name === undefined ? 'demo' : 'connection'}.${state}`;
    return item;
  }

  private async resourcesOf(node: ConnectionNode): Promise<ExplorerNode[]> {
    this.expanded = idOf(node);
    try {
      await ensureOpen(node.name, this.setup.status.status, this.setup.connections);
      return await this.readStored();
    } catch (error) {
      const { code, sentence } = failureOf(error);
      const text = code === 'cancelled' ? 'Not connected.' : sentence;
      return [{ kind: 'message', text: oneLine(text), failed: node }];
    }
  }

  /** Keeps failures too: the tree is redrawn often, and kubectl may open a login each time. */
  private servedOf({ context }: ContextNode): Promise<ExplorerNode[]> {
    const nodes = this.served.get(context) ?? this.requestServed(context);
    this.served.set(context, nodes);
    return nodes;
  }

  private async requestServed(context: string): Promise<ExplorerNode[]> {
    try {
      const { resources } = await this.setup.lsp.request('etcdList/contextUsage', { context });
      if (resources.length > 0) return servedNodes(context, resources);
      return [{ kind: 'message', text: 'The API server has not counted its objects yet.' }];
    } catch (error) {
      const text = oneLine(failureOf(error).sentence);
      return [{ kind: 'message', text, failed: { kind: 'context', context } }];
    }
  }

  /** Once for each connection, until it is refreshed. */
  private readStored(): Promise<ExplorerNode[]> {
    const number = this.connectionNumber;
    if (this.stored !== undefined && this.storedOf === number) return this.stored;
    const stored = this.requestStored();
    this.stored = stored;
    this.storedOf = number;
    // What failed is read again when it is expanded again.
    stored.catch(() => {
      if (this.stored === stored) this.stored = undefined;
    });
    return stored;
  }

  private async requestStored(): Promise<ExplorerNode[]> {
    const stored = await this.setup.lsp.request('etcdList/storedResources', null);
    if (stored.length === 0) {
      return [{ kind: 'message', text: 'Nothing is stored below the storage root.' }];
    }
    const nodes = resourceNodes(stored);
    this.measure(nodes.filter((each): each is StoredNode => each.kind === 'resource'));
    return nodes;
  }

  /** Estimates sizes one after the other, and shows each. Stops at the first that fails. */
  private measure(nodes: readonly StoredNode[]): void {
    const next = async (): Promise<void> => {
      const number = this.storedOf;
      for (const node of nodes) {
        if (node.bytes !== undefined) continue;
        const { prefix } = node;
        const { bytes } = await this.setup.lsp.request('etcdList/storedSize', { prefix });
        if (this.storedOf !== number) return;
        node.bytes = bytes;
        this.changed.fire(node);
      }
    };
    // The counts stay. Refreshing the view reads the sizes again.
    next().catch(() => undefined);
  }

  private async namespacesOf({ resource, prefix }: StoredNode): Promise<ExplorerNode[]> {
    try {
      const found = await this.setup.lsp.request('etcdList/storedNamespaces', { prefix });
      const nodes = found.namespaces.map(({ namespace, keys }): StoredNode => ({
        ...{ kind: 'namespace', resource, namespace, keys, namespaced: true },
        prefix: `${prefix}${namespace}/`,
      }));
      if (!found.truncated) return nodes;
      return [...nodes, { kind: 'message', text: 'There are more namespaces.' }];
    } catch (error) {
      return [{ kind: 'message', text: oneLine(failureOf(error).sentence) }];
    }
  }
}

const idOf = ({ name }: ConnectionNode): string => (name === undefined ? 'demo' : `name:${name}`);

function connectionIcon({ name, state, unreachable }: ConnectionNode): string {
  if (state === 'opening') return 'loading~spin';
  if (unreachable) return 'warning';
  if (name === undefined) return 'beaker';
  return state === 'open' ? 'vm-active' : 'vm';
}

const oneLine = (text: string): string => text.replace(/\s+/g, ' ');

function contextItem({ context }: ContextNode): TreeItem {
  const item = new TreeItem(plainText(context), Collapsed);
  item.id = `context:${context}`;
  item.description = 'kubeconfig context';
  item.iconPath = new ThemeIcon('cloud');
  item.contextValue = 'context';
  return item;
}

function servedItem(node: ServedNode): TreeItem {
  const item = new TreeItem(plainText(node.resource), None);
  item.description = storedText(node);
  item.tooltip = `${plainText(node.resource)} ${item.description}\nEstimated by the API server`;
  item.contextValue = 'served';
  return item;
}

function storedItem(node: StoredNode): TreeItem {
  const { kind, resource, namespace, namespaced, prefix } = node;
  const label = kind === 'namespace' ? namespace : resource;
  const item = new TreeItem(plainText(label), kind === 'resource' && namespaced ? Collapsed : None);
  item.description = storedText(node);
  // Screen readers read it in place of the label.
  item.tooltip = `${plainText(label)} ${item.description}\n${plainText(prefix)}`;
  item.contextValue = 'stored';
  return item;
}

function messageItem({ text, failed }: Extract<ExplorerNode, { kind: 'message' }>): TreeItem {
  const item = new TreeItem(text, None);
  item.tooltip = text;
  item.iconPath = new ThemeIcon(failed === undefined ? 'info' : 'warning');
  const setting = settingIn(text);
  if (failed?.kind === 'connection' && failed.name !== undefined) {
    const title = 'Diagnose connection';
    item.command = { command: commands.diagnoseConnection, title, arguments: [failed] };
  } else if (setting !== undefined) {
    const command = 'workbench.action.openSettings';
    item.command = { command, title: 'Open setting', arguments: [`@id:${setting}`] };
  } else if (failed !== undefined) {
    item.command = { command: commands.refreshExplorer, title: 'Try again' };
  }
  return item;
}
