/** Activation: everything is made here and put together; nothing is started or read. */
import { join } from 'node:path';
import {
  commands,
  env,
  ExtensionMode,
  extensions,
  window,
  workspace,
  type ExtensionContext,
  type LogOutputChannel,
} from 'vscode';
import { after } from '#common/time/clock';
import type { InitializationOptions } from '#protocol/messages/lsp';
import { settingsSection } from '#protocol/names';
import type { Settings } from '#protocol/settings';
import { registerMcpServer } from './assistant/mcpProvider';
import type { WaysComparison } from './reports/compare/comparison';
import { connectionContextKeys } from './common/contextKeys';
import type { Subscription } from './common/emitter';
import { showWarning } from './common/notices';
import { commandHandlers } from './commands/handlers';
import type { CoreServices, Services } from './commands/services';
import { registerCommands } from './commands/register';
import { followWalkthroughSteps } from './commands/walkthroughSteps';
import { Connections } from './connections/connections';
import { isEncryptedKey } from './connections/keyFile';
import { KubeconfigFiles } from './connections/kubeconfigFiles';
import { prompts } from './connections/prompts';
import { Secrets } from './connections/secrets';
import { RecentTree } from './explorer/recentTree';
import { TokenHovers } from './hover/hoverProvider';
import { followManifests } from './language/manifestContext';
import { registerRuleTexts } from './lsp/ruleLink';
import { completesBySchema, schemaSetting } from './language/schemaCompletion';
import { startForSelectors } from './language/starter';
import type { ServerSetup } from './lsp/languageServer';
import { LspClient } from './lsp/lspClient';
import { RestartPolicy } from './lsp/restartPolicy';
import { TraceChannel } from './lsp/traceChannel';
import { registerPages } from './commands/registerPages';
import { expandConnection } from './settings/expand';
import { SettingsReader, toolsSetting } from './settings/settings';
import { StatusItem } from './status/statusItem';
import { StatusStore } from './status/statusStore';
import { makeViews } from './views';

const isTrusted = (): boolean => workspace.isTrusted;

// oxlint-disable-next-line architecture/no-module-state -- VS Code passes nothing to `deactivate`.
let stop: (() => Promise<void>) | undefined;

export function activate(context: ExtensionContext): void {
  const log = window.createOutputChannel('etcd LIST', { log: true });
  const settings = new SettingsReader(log);
  const trace = new TraceChannel(log, () => settings.read()['trace.server']);
  const lsp = makeLsp(context, settings, log, trace, {
    restore: () => connections.restore(),
    hoversAt: (document, position) => hovers.asksServer(document, position),
  });
  const status = new StatusStore(lsp, workspace.isTrusted);
  const secrets = new Secrets(context.secrets, context.globalState);
  const connections: Connections = makeConnections({ context, lsp, settings, secrets });
  const core: CoreServices = { context, log, lsp, settings, secrets, connections, status };

  const hovers: TokenHovers = new TokenHovers(lsp, (text) => log.info(text));
  const recent = new RecentTree(context.workspaceState, connections);
  const views = makeViews(core, recent);
  const services: Services = { ...core, ...views, history: recent.history };

  context.subscriptions.push(
    ...Object.values(views),
    hovers,
    connections.contexts,
    new StatusItem(status),
    status,
    trace,
    ...registerFeatures(services, views.comparison),
    ...followVSCode(services, [hovers, views.metrics], trace),
  );
  for (const each of [hovers, views.metrics]) each.setLanguages(settings.read().hoverLanguages);
  stop = () => shutDown(core);
}

/** VS Code waits for this, but not for a subscription that it disposes of. */
export async function deactivate(): Promise<void> {
  await stop?.();
}

/** Stops the language server after its users. What it says while it ends still goes into the log. */
async function shutDown({ context, lsp, log }: CoreServices): Promise<void> {
  try {
    for (const each of context.subscriptions.splice(0)) each.dispose();
  } finally {
    await lsp.dispose();
    log.dispose();
  }
}

function makeConnections({
  context,
  ...parts
}: Pick<CoreServices, 'context' | 'lsp' | 'settings' | 'secrets'>): Connections {
  return new Connections({
    ...parts,
    prompts,
    memory: context.workspaceState,
    everywhere: context.globalState,
    kubeconfig: new KubeconfigFiles(process.env),
    isTrusted,
    isBusy: () => parts.lsp.isBusy,
    expand: (connection) => {
      const folder = workspace.workspaceFolders?.find(({ uri }) => uri.scheme === 'file');
      return expandConnection(connection, {
        env: process.env,
        ...(folder && { folder: folder.uri.fsPath }),
      });
    },
    isEncrypted: isEncryptedKey,
  });
}

function registerFeatures(services: Services, comparison: WaysComparison): Subscription[] {
  const { context, log, lsp, panel } = services;
  return [
    ...registerCommands(commandHandlers(services), services),
    panel.register(),
    ...registerPages(services, comparison),
    startForSelectors(lsp),
    ...optional('the commands for manifests', log, () => [followManifests()]),
    ...optional('links to the manual', log, () => [registerRuleTexts(context.extensionUri)]),
    ...optional('the tools for the chat', log, () => registerMcpServer(services)),
    ...followWalkthroughSteps(services),
  ];
}

/** Starts a feature that the others do not need, so that its failure cannot end the activation. */
function optional(name: string, log: LogOutputChannel, add: () => Subscription[]): Subscription[] {
  try {
    return add();
  } catch (error) {
    log.warn(`Continuing without ${name}. ${String(error)}`);
    return [];
  }
}

function serverSettings(settings: SettingsReader): Omit<InitializationOptions, 'trusted'> {
  return {
    ...settings.read(),
    schemaCompletion: completesBySchema(),
    isVersionSet: settings.isSet('kubernetesVersion'),
    shell: env.shell,
  };
}

function makeLsp(
  context: ExtensionContext,
  settings: SettingsReader,
  log: LogOutputChannel,
  trace: TraceChannel,
  { restore, hoversAt }: Pick<ServerSetup, 'hoversAt'> & { readonly restore: () => Promise<void> },
): LspClient {
  const module = context.asAbsolutePath(join('dist', 'server', 'main.js'));
  const options = (): InitializationOptions => ({
    ...serverSettings(settings),
    trusted: workspace.isTrusted,
  });
  return new LspClient(
    async (hooks) => {
      // A window that only hovers over plain text never loads the language client.
      const { startLanguageServer } = await import('./lsp/languageServer');
      const warn = (text: string): void => void showWarning(text);
      const isInDevelopment = context.extensionMode === ExtensionMode.Development;
      const setup = { module, isInDevelopment, log, trace, options, hoversAt, warn };
      return startLanguageServer(setup, hooks);
    },
    new RestartPolicy(Date.now),
    after,
    restore,
  );
}

/** The settings that describe the API server that Explain models. */
const explainedBy: readonly (keyof Settings)[] = [
  'kubernetesVersion',
  'featureGates',
  'rangeStream',
];

function followVSCode(
  { lsp, settings, connections, status, log, panel, historyView }: Services,
  hovers: readonly Pick<TokenHovers, 'setLanguages'>[],
  trace: TraceChannel,
): readonly Subscription[] {
  const logged = (sent: Promise<void>): void => {
    sent.catch((error: unknown) =>
      log.warn(`Could not send a change to the language server. ${String(error)}`),
    );
  };

  const sendSettings = (): void =>
    logged(lsp.notify('etcdList/settings', serverSettings(settings)));
  return [
    status.changed.on((facts) => {
      connections.noteStatus(facts.status, facts.serverGone);
      historyView.followConnection();
      for (const [key, isSet] of Object.entries(connectionContextKeys(facts.status))) {
        void commands.executeCommand('setContext', key, isSet);
      }
    }),
    workspace.onDidChangeConfiguration((event) => {
      if (event.affectsConfiguration(schemaSetting)) sendSettings();
      if (event.affectsConfiguration(toolsSetting)) void connections.contexts.find();
      if (!event.affectsConfiguration(settingsSection)) return;

      const { hoverLanguages } = settings.read();
      for (const each of hovers) each.setLanguages(hoverLanguages);
      trace.refresh();
      connections.noteSettings();
      sendSettings();
      if (explainedBy.some((name) => event.affectsConfiguration(`${settingsSection}.${name}`))) {
        panel.explainAnew();
      }
    }),
    // An extension that completes YAML may have been added or removed.
    extensions.onDidChange(sendSettings),
    env.onDidChangeShell(sendSettings),
    workspace.onDidGrantWorkspaceTrust(() => {
      status.set({ trusted: true });
      const notified = lsp.notify('etcdList/trustGranted', null);

      // An open panel offers the contexts.
      logged(notified.then(() => (lsp.isStarted ? connections.contexts.find() : undefined)));
    }),
  ];
}
