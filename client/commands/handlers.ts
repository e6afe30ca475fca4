/** Command handlers. Each delegates to one service. */
import { commands as vscodeCommands, env, window } from 'vscode';
import type { ExtensionContext, LogOutputChannel } from 'vscode';
import type { ConnectionStatus } from '../../server/protocol/status';
import * as names from '../../server/protocol/names';
import { FailureError } from '../../server/protocol/errors';
import { HistoryEntry } from '../../server/protocol/model';
import { fits } from '../../server/protocol/schema';
import { confirmed, showInformation } from '../common/notices';
import type { Connections } from '../connections/connections';
import type { Secrets } from '../connections/secrets';
import type { Contexts } from '../contexts/contexts';
import type { Explorer } from '../explorer/explorer';
import type { LspClient } from '../lsp/lspClient';
import type { Metrics } from '../metrics/metrics';
import type { ObjectDocuments } from '../objects/objectDocuments';
import type { History } from '../panel/history';
import type { ListPanel } from '../panel/listPanel';
import type { Queries } from '../queries/queries';
import type { SettingsReader } from '../settings/settings';
import type { StatusStore } from '../status/statusStore';
import { openTerminal } from '../terminal/openTerminal';
import { chooseSource, sourceOf } from '../usage/chooseSource';
import type { UsagePanels } from '../usage/usagePanels';
import { chooseConnection, chooseConnectionKind, runFromMenu } from './choices';
import { openDocumentation } from './openDocumentation';
import type { CommandHandlers } from './register';
import { tokenText } from './tokenArgument';

export interface Services {
  readonly context: ExtensionContext;
  readonly log: LogOutputChannel;
  readonly lsp: LspClient;
  readonly settings: SettingsReader;
  readonly secrets: Secrets;
  readonly connections: Connections;
  readonly status: StatusStore;
  readonly panel: ListPanel;
  readonly history: History;
  readonly queries: Queries;
  readonly metrics: Metrics;
  readonly objects: Pick<ObjectDocuments, 'reveal' | 'toggleManagedFields'>;
  readonly explorer: Pick<Explorer, 'handlers'>;
  readonly contexts: Contexts;
  readonly usage: UsagePanels;
}

export function commandHandlers(services: Services): CommandHandlers {
  const { context, log, lsp, settings, secrets, connections, status, panel, queries } = services;
  const { metrics, objects, explorer, contexts } = services;
  const { commands } = names;
  return {
    [commands.listResources]: () => {
      panel.show();
    },
    [commands.inspectToken]: async (argument) => {
      panel.inspectToken(await tokenToInspect(argument));
    },
    [commands.connect]: async () => {
      const choice = await chooseConnection(connections.listed());
      if (choice === undefined) return;
      if (choice.kind === 'demo') settle(await connections.connectDemo());
      else if (choice.kind === 'add') settle(await connections.add());
      else settle(await connections.connect(choice.name));
    },
    [commands.connectDemo]: async () => {
      settle(await connections.connectDemo());
    },
    [commands.addConnection]: () => addConnection(services),
    [commands.importConnection]: async () => {
      settle(await connections.import());
    },
    ...explorer.handlers(),
    [commands.showUsage]: (node) => showUsage(node, services),
    [commands.listContext]: (node) => contexts.list(node),
    [commands.analyzeContext]: (node) => contexts.analyze(node),
    [commands.removeContext]: (node) => contexts.remove(node),
    [commands.disconnect]: () => connections.disconnect(),
    [commands.probe]: () => connections.probe(),
    [commands.statusMenu]: () => runFromMenu(status.current, settings.read().rangeStream),
    [commands.toggleRangeStream]: () => toggleRangeStream(services),
    [commands.forgetPasswords]: async () => {
      const count = await secrets.forgetAll();
      const what = count === 1 ? '1 password or passphrase' : `${count} passwords and passphrases`;
      void showInformation(`Cleared ${what} from the secret storage of VS Code.`);
    },
    [commands.showLog]: () => {
      log.show();
    },
    [commands.openDocumentation]: () => openDocumentation(context.extensionUri),
    [commands.openTerminal]: () => openTerminal(context, lsp),
    [commands.revealValues]: (argument) => objects.reveal(argument),
    [commands.toggleManagedFields]: (argument) => {
      objects.toggleManagedFields(argument);
    },
    [commands.copySelector]: copySelector,
    [commands.showMetrics]: () => metrics.show(),
    [commands.readMetrics]: (argument) => metrics.readTexts(argument),
    ...queryHandlers(queries),
    ...recentHandlers(services),
  };
}

async function addConnection({ connections, contexts }: Services): Promise<void> {
  const kind = await chooseConnectionKind();
  if (kind === 'etcd') settle(await connections.add());
  if (kind === 'context' && (await contexts.add())) {
    await vscodeCommands.executeCommand(`${names.views.connections}.focus`);
  }
}

async function showUsage(
  node: unknown,
  { status, connections, contexts, usage }: Services,
): Promise<void> {
  const source =
    sourceOf(node) ?? (await chooseSource(status.current, connections.names(), contexts.names()));
  if (source !== undefined) await usage.show(source);
}

/** A code action hands the text over. */
async function copySelector(argument: unknown): Promise<void> {
  if (typeof argument !== 'string') return;
  await env.clipboard.writeText(argument);
  window.setStatusBarMessage('Copied the selector', 3000);
}

function queryHandlers(queries: Queries) {
  const { commands } = names;
  return {
    [commands.runQuery]: (argument: unknown) => queries.run(argument),
    [commands.runQueryToEnd]: (argument: unknown) => queries.run(argument, true),
    [commands.runQueryBeside]: (argument: unknown) => queries.runBeside(argument),
    [commands.runAllQueries]: (argument: unknown) => queries.runAll(argument),
    [commands.explainQuery]: (argument: unknown) => queries.explain(argument),
    [commands.compareQuery]: (argument: unknown) => queries.compare(argument),
    [commands.copyQueryAsKubectl]: (argument: unknown) => queries.copy(argument, 'kubectl'),
    [commands.copyQueryAsEtcdctl]: (argument: unknown) => queries.copy(argument, 'etcdctl'),
    [commands.copyQueryAs]: (argument: unknown) => queries.copy(argument),
  };
}

function recentHandlers({ history, panel }: Services) {
  const { commands } = names;
  return {
    [commands.openRun]: (entry: unknown) => {
      if (fits(HistoryEntry, entry)) panel.showPast(entry);
    },
    [commands.removeRun]: async (entry: unknown) => {
      if (!fits(HistoryEntry, entry)) return;
      await history.remove(entry);
      panel.refreshHistory();
    },
    [commands.clearRecent]: async () => {
      if (history.entries().length === 0) return;
      if (!(await confirmed('Clear all recent lists of this workspace?', 'Clear'))) return;
      await history.clear();
      panel.refreshHistory();
    },
  };
}

/** Throws if the connection failed, so that the command shows a notification. */
function settle(status: ConnectionStatus): void {
  if (status.state === 'disconnected' && status.failure) throw new FailureError(status.failure);
}

function tokenToInspect(argument: unknown): Promise<string> {
  const editor = window.activeTextEditor;
  const selection = editor ? editor.document.getText(editor.selection) : '';
  return tokenText({ argument, selection, clipboard: () => env.clipboard.readText() });
}

async function toggleRangeStream({ settings, lsp }: Services): Promise<void> {
  const on = !settings.read().rangeStream;
  await settings.setRangeStream(on);
  // Otherwise the next start of the language server reads the setting.
  if (lsp.isStarted) await lsp.request('etcdList/setRangeStreamGate', { on });
  window.setStatusBarMessage(`etcd LIST: RangeStream is ${on ? 'on' : 'off'}`, 3000);
}
