/** The explorer in the activity bar: its views, and what their menus do. */
import { window } from 'vscode';
import { takeHandle, type ConnectionHandle } from '#protocol/messages/handle';
import { SelectedObjects } from '#protocol/messages/explorer';
import { HistoryEntry, type ListQuery } from '#protocol/model';
import { commands, views } from '#protocol/names';
import { fits } from '#protocol/messages/schema';
import { listOfEntry, type PanelList } from '#protocol/queries/panelList';
import type { QueryToExplain } from '#protocol/queries/queryToExplain';
import { copyToClipboard } from '../common/statusMessage';
import type { Connections } from '../connections/connections';
import { DEMO } from '../connections/knownSource';
import { refused } from '../common/failure';
import type { LspClient } from '../lsp/lspClient';
import type { HistoryView } from '../objects/historyView';
import type { ListPanel } from '../panel/listPanel';
import { askForHandle, type EditorAccess } from '../status/access';
import { copyText } from '../queries/copies';
import { editorAccess } from '../status/editorAccess';
import type { StatusStore } from '../status/statusStore';
import { ClientListTree } from './clientListTree';
import { ConnectionTree } from './connectionTree';
import { explanationOf, listOfNode, withContextNamespace, type StoredNode } from './nodes';
import { QueryTree } from './queryTree';
import type { RecentTree } from './recentTree';

export interface ExplorerSetup {
  readonly lsp: LspClient;
  readonly status: StatusStore;
  readonly connections: Connections;
  readonly panel: Pick<ListPanel, 'runQuery' | 'explainQuery' | 'showPast'>;
  readonly recent: RecentTree;
  readonly historyView: Pick<HistoryView, 'show'>;
}

/** The list that shows the point: few Pods match, and many are read. */
const DEMO_LIST: ListQuery = {
  ...listOfNode({ resource: 'pods', namespace: '' }),
  labelSelector: 'app=nginx',
};

const DEMO_COST: QueryToExplain = {
  query: DEMO_LIST,
  counts: { keys: '20000', matchRate: '1%', objectSize: '2KiB' },
  isExample: true,
};

export class Explorer {
  private readonly tree: ConnectionTree;
  private readonly subscriptions: readonly { dispose(): unknown }[];
  private readonly access: EditorAccess;

  constructor(private readonly setup: ExplorerSetup) {
    const { lsp, status, connections, recent } = setup;
    this.access = editorAccess(status);
    this.tree = new ConnectionTree({ lsp, status, connections });
    const queries = new QueryTree(lsp);
    const clientLists = new ClientListTree();
    this.subscriptions = [
      this.tree,
      queries,
      recent,
      window.registerTreeDataProvider(views.connections, this.tree),
      window.registerTreeDataProvider(views.queries, queries),
      window.registerTreeDataProvider(views.recent, recent),
      clientLists,
      lsp.clientLists.on((runs) => clientLists.add(runs)),
      window.registerTreeDataProvider(views.clientLists, clientLists),
    ];
  }

  dispose(): void {
    for (const each of this.subscriptions) each.dispose();
  }

  /** Lists a resource of the open connection in the panel. */
  list(objects: Pick<StoredNode, 'resource' | 'namespace'>): Promise<void> {
    return this.run(listOfNode(objects));
  }

  /** Arguments are nodes of the view, or anything, since keybindings hand them over too. */
  handlers() {
    const row = (node: unknown): StoredNode =>
      withContextNamespace(storedNode(node), this.setup.status.status);
    const handle = () => takeHandle(this.setup.status.status);
    return {
      [commands.refreshExplorer]: () => this.tree.refresh(),
      [commands.listStored]: (node: unknown) => this.list(row(node)),
      [commands.listSelected]: async (objects: unknown) => {
        if (fits(SelectedObjects, objects)) await this.run({ ...listOfNode(objects), ...objects });
      },
      [commands.listManifest]: () => this.listManifest(),
      [commands.explainStored]: (node: unknown) => {
        const given = node === undefined ? DEMO_COST : explanationOf(row(node));
        this.setup.panel.explainQuery(given);
      },
      [commands.copyStoredAsKubectl]: async (node: unknown) => {
        const request = { query: listOfNode(row(node)), continueOf: null, follow: true };
        const text = await copyText(this.setup.lsp, request.query, request, 'kubectl', handle());
        await copyToClipboard(text, 'kubectl');
      },
      [commands.showDeleted]: (node: unknown) => {
        // A resource leaves the tree with its last object, so a connection's row searches all.
        const { resource = '', namespace = '' } = (node ?? {}) as Partial<StoredNode>;
        return this.setup.historyView.show({ resource, namespace, handle: handle() });
      },
      [commands.copyKeyPrefix]: (node: unknown) =>
        copyToClipboard(storedNode(node).prefix, 'the key prefix'),
      [commands.runAgain]: async (entry: unknown) => {
        if (fits(HistoryEntry, entry)) await this.runAgain(entry);
      },
      [commands.runDemoList]: (how: unknown) => this.runDemoList(how === 'stream'),
    };
  }

  private async run(
    query: ListQuery,
    opened?: ConnectionHandle,
    repeats?: PanelList,
  ): Promise<void> {
    const handle = opened ?? (await askForHandle(this.access));
    if (!handle) return;

    const how = { follow: repeats?.extent === 'all', ...(repeats && { repeats }) };
    this.setup.panel.runQuery({ handle, query, ...how, onEnd: () => undefined });
  }

  /** Lists the resource of the object at the cursor, in its namespace. */
  private async listManifest(): Promise<void> {
    const editor = window.activeTextEditor;
    const textDocument = { uri: editor?.document.uri.toString() ?? '' };
    const { line, character } = editor?.selection.active ?? { line: 0, character: 0 };
    const position = { line, character };
    const objects = await this.setup.lsp.request('etcdList/objectAt', { textDocument, position });
    if (objects === null) throw refused('Place the cursor in a Kubernetes object first.');

    await this.run(listOfNode(objects));
  }

  private async runAgain(entry: HistoryEntry): Promise<void> {
    const { connections, panel } = this.setup;
    const { source } = entry;

    // The panel asks where to run it.
    if (source && connections.isGone(source)) {
      panel.showPast(entry);
      return;
    }

    const handle = source && (await connections.ensureOpen(source));
    await this.run(entry.query, handle, listOfEntry(entry));
  }

  /** With a selector, only a list without a limit is streamed. */
  private async runDemoList(streams: boolean): Promise<void> {
    const handle = await this.setup.connections.ensureOpen(DEMO.source);
    await this.run(streams ? { ...DEMO_LIST, limit: '' } : DEMO_LIST, handle);
  }
}

function storedNode(node: unknown): StoredNode {
  const { resource, prefix } = (node ?? {}) as Partial<StoredNode>;
  const isStored = typeof resource === 'string' && typeof prefix === 'string';
  if (isStored) return node as StoredNode;

  throw refused('Choose a resource in the Connections view first.');
}
