/** The one composition root of the language server. */
import {
  MessageType,
  ShowMessageNotification,
  TextDocuments,
  TextDocumentSyncKind,
  type Connection,
  type ShowMessageParams,
} from 'vscode-languageserver/node';
import { TextDocument } from 'vscode-languageserver-textdocument';
import { after, systemClock } from '#common/time/clock';
import type { Log } from '#common/process/log';
import { readSmallFile } from '#common/files/smallFile';
import { CONFIRM_READ, type ConfirmRead } from '#protocol/queries/unlimited';
import { registerAudit } from './reports/registerAudit';
import { registerCheck } from './queryBar/check';
import { registerCompare } from './reports/compare';
import { registerExplorer } from './resources/explorer';
import { registerExplainList } from './explain/explainList';
import { registerMeasure } from './lists/measure';
import { registerQueryCommands } from './queries/queryCommands';
import { registerConnection } from './connecting/connection';
import { registerConnectionHelp } from './connecting/connectionHelp';
import { ConnectionHolder } from './connections/connectionHolder';
import { loginNotices } from './connections/loginNotices';
import { registerContexts } from './connecting/registerContexts';
import type { StartDemo } from './connections/demoProcess';
import { Editor } from './editor/editor';
import { engineGates } from './connections/known/engineGates';
import { registerHover } from './language/features/hover';
import { MetricsPort } from './ports/ownMetricsPort';
import { registerMetrics } from './reports/readMetrics';
import { registerCheckCluster } from './language/cluster/checkCluster';
import { registerCheckWorkspace } from './language/workspace/checkWorkspace';
import { DocumentWorker, type StartThread } from './language/worker/documentWorker';
import { withQueryHover, registerExplain } from './language/queryFiles/explainQuery';
import { registerFileQueries } from './language/queryFiles/fileQueries';
import { registerObjectAt } from './language/features/objectAt';
import { registerPastedRequest } from './queryBar/pastedRequest';
import { queryCapabilities } from './language/queryFiles/queryCapabilities';
import { languageCapabilities, registerLanguage } from './language/registerLanguage';
import { registerSelectorInputs } from './queryBar/selectorInputs';
import { connectionFacts, type KnownServer } from './connections/known/connectionFacts';
import { registerRuns } from './lists/run';
import { registerServe } from './ports/serve';
import { registerWatch } from './lists/watch';
import { LabelStore } from './labelIndexes/labelStore';
import { registerHistory } from './objects/history';
import { registerOpenObject } from './objects/openObject';
import { registerOverview } from './reports/overview';
import { progressStarter } from './editor/progress';
import { registerResources } from './resources/resources';
import { createRouter } from './requests/router';
import { isTrusted, ServerSettings } from './editor/settings';
import {
  createDocument,
  permissions,
  standardRequestsOnly,
  type Standalone,
} from './requests/standalone';
import { statusLogger } from './connections/statusLog';
import { registerToken } from './tokens/token';
import { registerUsage } from './reports/usage';
import { WatchCacheManager, registerWatchCaches } from './watchCaches/watchCacheManager';
import { createStoreMetrics, type StoreMetrics } from '#engine/ownMetrics/storeMetrics';
import type { LspNotification, LspNotifications } from '#protocol/messages/lsp';
import { Taken } from '#protocol/model';
import { fits } from '#protocol/messages/schema';
import { etcdOpener } from '#engine/sources/openSource';
import type { Notify } from './requests/services';

export interface ServerParts {
  readonly connection: Connection;
  readonly startDemo: StartDemo;
  readonly startWorker: StartThread;
  readonly version: string;
  readonly standalone?: Standalone | undefined;
}

/**
 * Registers the language server's handlers, and starts listening. Returns a function that closes the
 * connection to the source, and ends its credential plugin.
 */
export function startServer(parts: ServerParts): () => void {
  const { connection, startDemo, startWorker, standalone } = parts;
  const hasExtension = standalone === undefined;
  const send: Send = (method, value) => connection.sendNotification(method, value);
  const notify: Notify = (method, value) => void send(method, value).catch(() => undefined);
  const log: Log = connection.console;
  const warn = (text: string): void => log.warn(text);
  const settings = new ServerSettings(warn);
  const logStatus = statusLogger(log);
  const holder = new ConnectionHolder((status) => {
    logStatus(status);
    stored.connectionChanged();
    language.statusChanged(holder.status);
    notify('etcdList/statusChanged', status);
  }, systemClock.now());
  const fault = (text: string): void => connection.console.error(text);
  const allRequests = createRouter(connection, { fault, failure: warn }, holder);
  const router = hasExtension ? allRequests : standardRequestsOnly(allRequests);
  const startProgress = progressStarter(() => connection.window.createWorkDoneProgress());
  const metrics = createStoreMetrics();
  const caches = new WatchCacheManager({
    limitMiB: () => settings.current['watchCache.memoryLimitMiB'],
    gates: () => engineGates(holder, settings),
    send: (infos) => notify('etcdList/watchCaches', infos),
    clock: systemClock,
    log,
    metrics,
  });
  registerWatchCaches(router, caches);
  const logins = loginNotices(connection);
  const shared = { holder, settings, startProgress, clock: systemClock, log, metrics, caches };
  const readFile = readSmallFile;
  registerConnection(router, { ...shared, logins, etcdOpener, readFile, startDemo });
  registerConnectionHelp(router, shared);
  const confirmRead: ConfirmRead = (question) => connection.sendRequest(CONFIRM_READ, question);
  registerRuns(router, {
    ...shared,
    confirmRead,
    onRun: (run) => stored.noteRun(run),
    sendEvents: (events) => send('etcdList/listEvents', events),
    onTaken: (listener) => {
      connection.onNotification('etcdList/taken', (value: unknown) => {
        // A notification has no response, so an invalid one is ignored.
        if (fits(Taken, value)) listener(value);
      });
    },
  });
  registerWatch(router, { ...shared, confirmRead });
  registerServe(router, shared, notify);
  registerResources(router, notify);
  registerExplorer(router, notify);
  registerUsage(router, notify);
  registerOverview(router, shared, (progress) => send('etcdList/overviewProgress', progress));
  registerContexts(router, shared, logins);
  registerCheck(router, holder, caches);
  registerMeasure(router, shared);
  registerQueryCommands(router, holder);
  registerOpenObject(router, startProgress);
  registerHistory(router, startProgress);
  registerToken(router, holder);
  registerMetrics(router, systemClock, metrics);
  registerAudit(router, shared, notify);
  registerCompare(router, shared, notify);
  const documents = new TextDocuments({ create: createDocument, update: TextDocument.update });
  documents.listen(connection);
  const stored = new LabelStore(shared);
  const worker = new DocumentWorker({ startThread: startWorker, after, fault });
  const editor = new Editor(connection);
  const language = registerLanguage(connection, {
    editor,
    startProgress,
    worker,
    documents,
    stored,
    after,
    hasExtension,
    ...permissions(holder, standalone),
    severities: () => settings.current['diagnostics.severity'],
    settings: () => settings.current,
    schemaCompletes: () => settings.current.schemaCompletion,
  });
  const facts = (): Promise<KnownServer> =>
    Promise.resolve(connectionFacts(holder, settings.current));
  const explaining = { worker, documents, stored, facts, hasExtension };
  registerHover(
    router,
    documents,
    holder,
    withQueryHover(explaining, language.hover),
    hasExtension,
  );
  registerFileQueries(router, documents, worker);
  registerPastedRequest(router, worker);
  registerObjectAt(router, documents);
  registerSelectorInputs(router, holder, { stored, ...language.workspace });
  registerCheckWorkspace(router, language.checks, startProgress);
  registerCheckCluster(router, shared);
  registerExplain(router, explaining);
  registerExplainList(router, shared);
  const port = metricsPort(connection, metrics, log);
  holder.shutdown.addEventListener('abort', () => language.checks.marks.cancelTimer?.());
  registerLifecycle(parts, { editor, holder, worker, settings, port }, () => {
    stored.settingsChanged();
    language.settingsChanged();
  });
  connection.listen();
  return () => holder.end();
}

function metricsPort(connection: Connection, metrics: StoreMetrics, log: Log): MetricsPort {
  return new MetricsPort({
    metrics,
    warn: (message) => {
      log.warn(message);
      const params: ShowMessageParams = { type: MessageType.Warning, message };

      // A client that is gone needs no warning.
      connection.sendNotification(ShowMessageNotification.type, params).catch(() => undefined);
    },
    info: (text) => log.info(text),
  });
}

type Send = <N extends LspNotification>(method: N, value: LspNotifications[N]) => Promise<void>;

interface LifecycleParts {
  readonly editor: Editor;
  readonly holder: ConnectionHolder;
  readonly worker: DocumentWorker;
  readonly settings: ServerSettings;
  readonly port: MetricsPort;
}

function registerLifecycle(
  { connection, version, standalone }: ServerParts,
  { editor, holder, worker, settings, port }: LifecycleParts,
  onSettingsChanged: () => void,
): void {
  const applySettings = (value: unknown): void => {
    settings.update(value);
    holder.setGate(settings.current.rangeStream);
    holder.setMaxNameAge(settings.current['completion.maxAgeSeconds'] * 1000);
    port.apply(settings.current['metrics.port']);
    onSettingsChanged();
  };

  const trust = (): void => {
    if (standalone) return;

    holder.trust();
    port.trust();
    onSettingsChanged();
  };

  let registerQueryFeatures = (): void => undefined;
  connection.onInitialize((params) => {
    editor.initialize(params);
    applySettings(params.initializationOptions);
    if (isTrusted(params.initializationOptions)) trust();
    const forQueries = queryCapabilities(params.capabilities, connection);
    registerQueryFeatures = forQueries.register;
    return {
      capabilities: {
        textDocumentSync: { openClose: true, save: true, change: TextDocumentSyncKind.Incremental },
        hoverProvider: true,
        ...languageCapabilities,
        // Helix would ask us, instead of its YAML server, to format every file.
        ...(!standalone && forQueries.initial),
        // Not every editor lets a server register for these later.
        ...(standalone && {
          workspace: { workspaceFolders: { supported: true, changeNotifications: true } },
        }),
      },
      serverInfo: { name: 'etcd-list-explorer', version },
    };
  });
  connection.onInitialized(() => registerQueryFeatures());
  connection.onNotification('etcdList/trustGranted', trust);
  connection.onNotification('etcdList/settings', applySettings);
  const end = (): void => {
    holder.end();
    worker.dispose();
    port.stop();
  };

  connection.onShutdown(end);
  connection.onExit(end);
}
