/** Command handlers. Each delegates to one service. */
import { env, window } from 'vscode';
import { takeHandle } from '#protocol/messages/handle';
import { HistoryEntry } from '#protocol/model';
import * as names from '#protocol/names';
import { fits } from '#protocol/messages/schema';
import { TokenOrigin } from '#protocol/messages/token';
import { confirmed, showInformation } from '../common/notices';
import { copyToClipboard, showDone } from '../common/statusMessage';
import { checkWorkspace } from '../language/checkWorkspace';
import { openSampleManifest } from '../language/sampleManifest';
import { showRecovery } from '../objects/showRecovery';
import { editorAccess } from '../status/editorAccess';
import { QueryLine, showQueryLine } from '../results/queryLinks';
import { newQueryFile } from '../queries/saveQuery';
import { runFromMenu } from '../status/runFromMenu';
import { openKubectlTerminal } from '../terminal/kubectlTerminal';
import { openTerminal } from '../terminal/openTerminal';
import { openDocumentation } from './openDocumentation';
import type { CommandHandlers } from './register';
import type { Services } from './services';
import { SourceCommands } from './sourceCommands';
import { textToExplain } from './textToExplain';
import { tokenText } from './tokenArgument';

export function commandHandlers(services: Services): CommandHandlers {
  const { context, log, lsp, settings, secrets, connections, status, panel, queries } = services;
  const { metrics, audits, objects, explorer, history, historyView } = services;
  const { commands } = names;
  return {
    [commands.listResources]: () => panel.showQuery(),
    [commands.checkWorkspace]: () => checkWorkspace(lsp),
    [commands.checkCluster]: () => services.clusterProblems.check(),
    [commands.inspectToken]: async (argument, origin) => {
      const text = await tokenToInspect(argument);
      panel.inspectToken({ text, ...(fits(TokenOrigin, origin) && { origin }) });
    },
    [commands.explainError]: async (argument) => {
      const text = await textToExplain(argument, lsp);
      if (text !== undefined) panel.explainText(text);
    },
    ...new SourceCommands(services).handlers(),
    ...explorer.handlers(),
    [commands.disconnect]: () => connections.disconnect(),
    [commands.probe]: () => connections.probe(),
    [commands.statusMenu]: () => runFromMenu(status.current, settings.read().rangeStream),
    [commands.toggleRangeStream]: () => toggleRangeStream(services),
    [commands.forgetPasswords]: async () => {
      const count = await secrets.forgetAll();
      const what = count === 1 ? '1 password or passphrase' : `${count} passwords and passphrases`;
      void showInformation(`Cleared ${what} from the secret storage of VS Code.`);
    },
    [commands.showLog]: () => log.show(),
    [commands.openDocumentation]: () => openDocumentation(context.extensionUri),
    [commands.openTerminal]: () => openTerminal(context, lsp, status.status),
    [commands.openKubectlTerminal]: () => openKubectlTerminal(lsp, editorAccess(status)),
    [commands.openStoredObject]: (argument) => objects.openNamed(argument),
    [commands.revealValues]: (argument) => objects.reveal(argument),
    [commands.toggleManagedFields]: (argument) => objects.toggleManagedFields(argument),
    [commands.followLink]: async (document, name) => {
      if (fits(QueryLine, document)) return showQueryLine(document);

      const link = objects.linkedQuery(document, name);
      panel.runQuery({ ...link, follow: false, isLink: true, onEnd: () => undefined });
    },
    [commands.showHistory]: (argument) => historyView.show(objects.historySubject(argument)),
    [commands.showRecovery]: (argument) =>
      showRecovery(lsp, objects, argument, takeHandle(status.status)),
    [commands.openChange]: (row) => historyView.open(row),
    [commands.copySelector]: async (text) => {
      if (typeof text === 'string') await copyToClipboard(text, 'the selector');
    },
    [commands.showMetrics]: () => metrics.show(),
    [commands.readMetrics]: (argument) => metrics.readTexts(argument),
    [commands.analyzeAuditLog]: (clicked, selected) => audits.analyze(clicked, selected),
    [commands.analyzeSampleLog]: () => audits.show(null),
    [commands.openSampleManifest]: openSampleManifest,
    [commands.newQueryFile]: () => newQueryFile(status.status),
    [commands.runQuery]: (argument) => queries.run(argument),
    [commands.runQueryToEnd]: (argument) => queries.run(argument, true),
    [commands.runQueryBeside]: (argument) => queries.runBeside(argument),
    [commands.runAllQueries]: (argument) => queries.runAll(argument),
    [commands.explainQuery]: (argument) => queries.explain(argument),
    [commands.compareQuery]: (argument) => queries.compare(argument),
    [commands.copyQueryAs]: (argument) => queries.copy(argument),
    [commands.openRun]: (entry) => {
      if (fits(HistoryEntry, entry)) panel.showPast(entry);
    },
    [commands.removeRun]: async (entry) => {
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

function tokenToInspect(argument: unknown): Promise<string> {
  const editor = window.activeTextEditor;
  const selection = editor ? editor.document.getText(editor.selection) : '';
  return tokenText({ argument, selection, clipboard: () => env.clipboard.readText() });
}

async function toggleRangeStream({ settings, lsp, status: { status } }: Services): Promise<void> {
  const on = !settings.read().rangeStream;
  await settings.setRangeStream(on);

  // A language server that is not running reads the setting when it starts.
  if (lsp.isStarted) await lsp.request('etcdList/setRangeStreamGate', { on });
  const text = `RangeStream is ${on ? 'on' : 'off'}`;
  const why = status.state === 'connected' ? status.cannot.chooseStream : undefined;
  if (why === undefined) showDone(`etcd LIST: ${text}`);
  else void showInformation(`${text} for etcd connections. It does not apply to this one: ${why}.`);
}
