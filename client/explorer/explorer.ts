/** The explorer in the activity bar: its views, and what their menus do. */
import { env, window } from 'vscode';
import type { Uri } from 'vscode';
import { plainText } from '../../server/common/text/escape';
import type { Diagnosis } from '../../server/protocol/connections';
import { FailureError } from '../../server/protocol/errors';
import { HistoryEntry, type ListQuery } from '../../server/protocol/model';
import { SelectedObjects } from '../../server/protocol/explorer';
import { commands, views } from '../../server/protocol/names';
import { fits } from '../../server/protocol/schema';
import { confirmed } from '../common/notices';
import { untrusted, type Connections } from '../connections/connections';
import { ensureOpen } from '../connections/ensureOpen';
import type { Contexts } from '../contexts/contexts';
import { DiagnosisSession } from '../diagnosis/diagnosisSession';
import { refused } from '../lsp/failure';
import type { LspClient } from '../lsp/lspClient';
import type { ListPanel } from '../panel/listPanel';
import { canRun, type Access } from '../queries/access';
import { copyText } from '../queries/copies';
import { editorAccess } from '../queries/editorAccess';
import { ReportPages } from '../reports/reportPages';
import type { StatusStore } from '../status/statusStore';
import { ConnectionTree } from './connectionTree';
import { listOf, type ConnectionNode, type StoredNode } from './nodes';
import { QueryTree } from './queryTree';
import type { RecentTree } from './recentTree';

export interface ExplorerSetup {
  readonly extension: Uri;
  readonly lsp: LspClient;
  readonly status: StatusStore;
  readonly connections: Connections;
  readonly contexts: Pick<Contexts, 'names'>;
  readonly panel: Pick<ListPanel, 'runQuery' | 'explainQuery'>;
  readonly recent: RecentTree;
}

/** The list that shows the point: few Pods match, and many are read. */
const DEMO_LIST: ListQuery = {
  ...listOf({ resource: 'pods', namespace: '' }),
  labelSelector: 'app=nginx',
};

const messageMs = 3000;

export class Explorer {
  private readonly tree: ConnectionTree;
  private readonly diagnoses: ReportPages<string, Diagnosis>;
  private readonly subscriptions: readonly { dispose(): unknown }[];
  private readonly access: Access;

  constructor(private readonly setup: ExplorerSetup) {
    const { extension, lsp, status, connections, contexts, recent } = setup;
    this.access = editorAccess(status);
    this.tree = new ConnectionTree({ lsp, status, connections, contexts });
    this.diagnoses = new ReportPages(
      extension,
      'diagnosis',
      (name, tab) => new DiagnosisSession(name, connections, tab),
    );
    const queries = new QueryTree(lsp);
    this.subscriptions = [
      ...[this.tree, queries, recent, this.diagnoses],
      window.registerTreeDataProvider(views.connections, this.tree),
      window.registerTreeDataProvider(views.queries, queries),
      window.registerTreeDataProvider(views.recent, recent),
    ];
  }

  dispose(): void {
    for (const each of this.subscriptions) each.dispose();
  }

  /** Arguments are nodes of the view, or anything, since keybindings hand them over too. */
  handlers() {
    return {
      [commands.refreshExplorer]: () => {
        this.tree.refresh();
      },
      [commands.listStored]: (node: unknown) => this.run(listOf(storedNode(node))),
      [commands.listSelected]: async (objects: unknown) => {
        if (fits(SelectedObjects, objects)) await this.run({ ...listOf(objects), ...objects });
      },
      [commands.listManifest]: () => this.listManifest(),
      [commands.explainStored]: (node: unknown) => {
        this.explain(node);
      },
      [commands.copyStoredAsKubectl]: async (node: unknown) => {
        const request = { query: listOf(storedNode(node)), continueOf: null, follow: true };
        await copy(await copyText(this.setup.lsp, request.query, request, 'kubectl'), 'kubectl');
      },
      [commands.copyKeyPrefix]: (node: unknown) => copy(storedNode(node).prefix, 'the key prefix'),
      [commands.runAgain]: async (entry: unknown) => {
        if (fits(HistoryEntry, entry)) await this.run(entry.query, entry.follow);
      },
      [commands.runDemoList]: () => this.runDemoList(),
      [commands.editConnection]: async (node: unknown) => {
        const name = await this.connectionName(node);
        if (name !== undefined) await this.setup.connections.edit(name);
      },
      [commands.renameConnection]: async (node: unknown) => {
        const name = await this.connectionName(node);
        if (name !== undefined) await this.setup.connections.rename(name);
      },
      [commands.removeConnection]: async (node: unknown) => {
        const name = await this.connectionName(node);
        if (name === undefined) return;
        const question = `Remove the connection "${plainText(name)}" from the settings?`;
        if (await confirmed(question, 'Remove')) await this.setup.connections.remove(name);
      },
      [commands.diagnoseConnection]: (node: unknown) => this.diagnose(node),
    };
  }

  private async run(query: ListQuery, follow = false): Promise<void> {
    if (!(await canRun(this.access))) return;
    this.setup.panel.runQuery({ query, follow, onEnd: () => undefined });
  }

  /** Lists the resource of the object at the cursor, in its namespace. */
  private async listManifest(): Promise<void> {
    const editor = window.activeTextEditor;
    const textDocument = { uri: editor?.document.uri.toString() ?? '' };
    const { line, character } = editor?.selection.active ?? { line: 0, character: 0 };
    const position = { line, character };
    const objects = await this.setup.lsp.request('etcdList/objectAt', { textDocument, position });
    if (objects === null) throw refused('Place the cursor in a Kubernetes object first.');
    await this.run(listOf(objects));
  }

  private explain(node: unknown): void {
    const { panel } = this.setup;
    if (node === undefined) panel.explainQuery({ query: DEMO_LIST });
    else {
      const stored = storedNode(node);
      panel.explainQuery({ query: listOf(stored), counts: { keys: String(stored.keys ?? '') } });
    }
  }

  /** Connects to the demo cluster when another etcd is open, or none. */
  private async runDemoList(): Promise<void> {
    await ensureOpen(undefined, this.setup.status.status, this.setup.connections);
    this.setup.panel.runQuery({ query: DEMO_LIST, follow: false, onEnd: () => undefined });
  }

  private async diagnose(node: unknown): Promise<void> {
    const name = await this.connectionName(node);
    if (name === undefined) return;
    if (!this.setup.status.current.trusted) throw new FailureError(untrusted);
    await this.diagnoses.show(name);
  }

  /** Of the node, else the person is asked. */
  private async connectionName(node: unknown): Promise<string | undefined> {
    const { kind, name } = (node ?? {}) as Partial<ConnectionNode>;
    if (kind === 'connection' && typeof name === 'string') return name;
    // VS Code would draw an icon for `$(x)`.
    const items = this.setup.connections
      .names()
      .map((each) => ({ label: each.replaceAll('$(', '$ ('), name: each }));
    const picked = await window.showQuickPick(items, { title: 'etcd LIST: Connection' });
    return picked?.name;
  }
}

function storedNode(node: unknown): StoredNode {
  const { kind, prefix } = (node ?? {}) as Partial<StoredNode>;
  const isStored = (kind === 'resource' || kind === 'namespace') && typeof prefix === 'string';
  if (isStored) return node as StoredNode;
  throw new FailureError({
    code: 'badRequest',
    sentence: 'Choose a resource in the etcd LIST view first.',
  });
}

async function copy(text: string, what: string): Promise<void> {
  await env.clipboard.writeText(text);
  window.setStatusBarMessage(`Copied ${what}`, messageMs);
}
