/**
 * Requests and notifications between the extension host and the language server. Cancelling a
 * request cancels the etcd call behind it. A failed request answers `ResponseError` whose `data` is a
 * `Failure`.
 */
import * as v from 'valibot';
import type { ConnectionHandle, WithHandle } from './handle';
import {
  AuditParams,
  AuditQueryParams,
  AuditRequestsParams,
  type AuditPageReport,
  type AuditProgress,
} from '../reports/auditPage';
import {
  CompareParams,
  type CompareProgress,
  type WaysCompared,
  type WaysForecast,
} from '../reports/compare';
import {
  ImportParams,
  type DiagnosedEndpoint,
  type ImportResult,
} from '../connections/connections';
import { ContextMetricsParams, ContextsParams, type FoundContexts } from '../connections/contexts';
import { ExplainParams, type ExplainedList } from './explain';
import {
  PrefixParams,
  type SelectedObjects,
  type StoredNamespaces,
  type StoredResource,
  type StoredSize,
  type KeyLevel,
} from './explorer';
import type { EtcdCost } from '../costs/etcdCost';
import type { History } from '../reports/history';
import { HistoryParams, RecoverParams, type RecoveryDocument } from './historyParams';
import { HoverPlace, type HoverText } from './hover';
import {
  HoverMetricParams,
  ReadMetricsParams,
  ScrapePart,
  type MetricsRead,
} from '../reports/metrics';
import {
  CommandsParams,
  ConnectParams,
  ListParams,
  ListQuery,
  OpenObjectParams,
  type AccessVariables,
  type ListDone,
  type ListEvent,
  type Measure,
  type OpenedObject,
  type QueryCommands,
  type ResourceEntry,
  type Taken,
} from '../model';
import {
  DecodeTokenParams,
  EncodeTokenParams,
  HoverTokenParams,
  type HoverToken,
  type TokenFacts,
} from './token';
import {
  SelectorPosition,
  CheckClusterParams,
  type CheckedCluster,
  type CheckedWorkspace,
  type CheckResult,
  type QueryProblem,
  type SelectorCompletions,
} from '../queries/check';
import { ConnectContextParams, ConnectSnapshotParams } from '../connections/sources';
import type { ConnectionStatus } from '../connections/status';
import { ObjectAddress } from './storedObject';
import {
  MAX_PASTE_LENGTH,
  QueryPlace,
  type FileQueries,
  type PastedRequest,
} from '../queries/queryFiles';
import type { QueryToExplain } from '../queries/queryToExplain';
import { flag, nothing, record, text, whole, type TypeOf } from './schema';
import { ServeParams, type ClientRun, type ServeStarted } from './serve';
import type { Settings } from '../settings';
import { OverviewParams, type OverviewProgress, type OverviewRead } from '../reports/overview';
import { UsageParams, type UsageProgress, type UsageReport } from '../reports/usage';
import { WatchId, WatchParams, type WatchUpdate } from './watch';
import type { WatchCacheInfo } from '../connections/watchCache';

/** The parameters of the requests that need a connection, and end with it. */
export const connectionParams = {
  'etcdList/probe': nothing,
  'etcdList/renameConnection': record({ name: text() }),
  'etcdList/namespaces': nothing,
  'etcdList/storedResources': nothing,
  'etcdList/keyLevel': PrefixParams,
  'etcdList/storedNamespaces': PrefixParams,
  'etcdList/storedSize': PrefixParams,
  'etcdList/usage': UsageParams,
  'etcdList/overview': OverviewParams,
  'etcdList/checkCluster': CheckClusterParams,
  'etcdList/measure': ListQuery,
  'etcdList/list': ListParams,
  'etcdList/watch': WatchParams,
  'etcdList/serve': ServeParams,
  'etcdList/forecastWays': CompareParams,
  'etcdList/compareWays': CompareParams,
  'etcdList/openObject': OpenObjectParams,
  'etcdList/openNamedObject': ObjectAddress,
  'etcdList/history': HistoryParams,
  'etcdList/recover': RecoverParams,
};

/** The parameters of each request. */
export const requestParams = {
  ...connectionParams,
  'etcdList/connect': ConnectParams,
  'etcdList/connectDemo': record({ pods: whole(1, 1_000_000) }),
  'etcdList/connectContext': ConnectContextParams,
  'etcdList/connectSnapshot': ConnectSnapshotParams,
  'etcdList/importConnection': ImportParams,
  'etcdList/diagnose': ConnectParams,
  'etcdList/disconnect': nothing,
  'etcdList/status': nothing,
  'etcdList/accessVariables': nothing,
  'etcdList/setRangeStreamGate': record({ on: flag }),
  'etcdList/resources': nothing,
  'etcdList/contexts': ContextsParams,
  'etcdList/contextMetrics': ContextMetricsParams,
  'etcdList/objectAt': HoverPlace,
  'etcdList/check': ListQuery,
  'etcdList/checkMatches': ListQuery,
  'etcdList/checkWorkspace': nothing,
  'etcdList/completeSelector': SelectorPosition,
  'etcdList/etcdCost': record({ listId: text(200), hasChart: v.exactOptional(flag) }),
  'etcdList/watchUpdate': WatchId,
  'etcdList/stopWatchCache': record({ resource: text(1000) }),
  'etcdList/commands': CommandsParams,
  'etcdList/queries': record({ uri: text() }),
  'etcdList/pastedRequest': record({ text: text(MAX_PASTE_LENGTH) }),
  'etcdList/explain': QueryPlace,
  'etcdList/explainList': ExplainParams,
  'etcdList/decodeToken': DecodeTokenParams,
  'etcdList/encodeToken': EncodeTokenParams,
  'etcdList/hoverToken': HoverTokenParams,
  'etcdList/metrics': nothing,
  'etcdList/scrapePart': ScrapePart,
  'etcdList/readMetrics': ReadMetricsParams,
  'etcdList/hoverMetric': HoverMetricParams,
  'etcdList/audit': AuditParams,
  'etcdList/auditRequests': AuditRequestsParams,
  'etcdList/auditQuery': AuditQueryParams,
  'textDocument/hover': HoverPlace,
};

/** The result of each request. */
interface Results {
  'etcdList/connect': ConnectionStatus;
  'etcdList/connectDemo': ConnectionStatus;
  /** Logs in and reads `/version`, then `/metrics` if it may. */
  'etcdList/connectContext': ConnectionStatus;
  /** Reads the whole file once, and shows its own progress. */
  'etcdList/connectSnapshot': ConnectionStatus;
  /** Reads the file that is named; sends nothing. */
  'etcdList/importConnection': ImportResult;
  /** Checks each endpoint step by step; the open connection stays as it is. */
  'etcdList/diagnose': readonly DiagnosedEndpoint[];
  'etcdList/disconnect': ConnectionStatus;
  'etcdList/status': ConnectionStatus;
  /** How etcdctl and etcd-list reach the etcd of the open connection; null without one. */
  'etcdList/accessVariables': AccessVariables | null;
  'etcdList/probe': ConnectionStatus;
  /** Gives the open connection another name. It stays open, and its handles stay valid. */
  'etcdList/renameConnection': ConnectionStatus;
  'etcdList/setRangeStreamGate': ConnectionStatus;
  /** Built-in resources and what is stored. Reads no values. */
  'etcdList/resources': readonly ResourceEntry[];
  /** Namespaces stored, at most 2,000; one keys-only read. */
  'etcdList/namespaces': readonly string[];
  /** Largest first. Reads no values. */
  'etcdList/storedResources': readonly StoredResource[];
  'etcdList/keyLevel': KeyLevel;
  'etcdList/storedNamespaces': StoredNamespaces;
  'etcdList/storedSize': StoredSize;
  'etcdList/usage': UsageReport;
  'etcdList/overview': OverviewRead;
  /** Names in the kubeconfig; contacts no server. */
  'etcdList/contexts': FoundContexts;
  'etcdList/contextMetrics': MetricsRead;
  /** The list that returns the object at a position; null where there is none. */
  'etcdList/objectAt': SelectedObjects | null;
  'etcdList/check': CheckResult;
  /** Warns of selectors that match no stored object. May read a sample of labels, as completion does. */
  'etcdList/checkMatches': readonly QueryProblem[];
  /** Publishes the problems of all files and charts, and shows its own progress. */
  'etcdList/checkWorkspace': CheckedWorkspace;
  /** With `toRead`, nothing was checked: so many objects need confirmation. */
  'etcdList/checkCluster': CheckedCluster | { readonly toRead: number };
  'etcdList/completeSelector': SelectorCompletions;
  /** Estimates what a list without a limit would read, from a count and a small sample. */
  'etcdList/measure': Measure;
  'etcdList/list': ListDone;
  /** The plan of a run that has succeeded. */
  'etcdList/etcdCost': EtcdCost;
  /** Stays open while the watch runs, and fails with the reason for its end. Null if the user declines its list. */
  'etcdList/watch': null;
  /** Answers within a second; null once the watch has ended. */
  'etcdList/watchUpdate': WatchUpdate | null;
  /** Stays open while it serves, and fails with the reason for its end. */
  'etcdList/serve': null;
  /** What comparing the ways to read a list would read, from a bounded sample of at most 500 objects. */
  'etcdList/forecastWays': WaysForecast;
  /** Reads the list in every way. Returns partial results on failure or cancellation. */
  'etcdList/compareWays': WaysCompared;
  /** Answered when its watch has ended; also when there is none. */
  'etcdList/stopWatchCache': null;
  'etcdList/commands': QueryCommands;
  /** Null for a document that the server does not hold, or could not look at. */
  'etcdList/queries': FileQueries | null;
  /** The first list in a command, URL or log. Reads nothing. */
  'etcdList/pastedRequest': PastedRequest;
  /** A file's query as the Explain tab takes it. Reads nothing. Null if the document has changed. */
  'etcdList/explain': QueryToExplain | null;
  /** How an API server would serve a query, and its cost. Reads etcd only if `measure` is set. */
  'etcdList/explainList': ExplainedList;
  'etcdList/openObject': OpenedObject;
  'etcdList/openNamedObject': OpenedObject;
  'etcdList/history': History;
  'etcdList/recover': RecoveryDocument;
  'etcdList/decodeToken': TokenFacts;
  'etcdList/encodeToken': TokenFacts;
  /** Null if there is no token under the pointer. */
  'etcdList/hoverToken': HoverToken | null;
  /** What this server counted so far, as Prometheus text. */
  'etcdList/metrics': { text: string };
  /** Sends one part of a metrics text to parse. */
  'etcdList/scrapePart': null;
  'etcdList/readMetrics': MetricsRead;
  /** Null for a line that is not a list metric. */
  'etcdList/hoverMetric': { markdown: string } | null;
  'etcdList/audit': AuditPageReport;
  /** What `audit --requests` prints. */
  'etcdList/auditRequests': { text: string };
  /** What `audit --print-query` prints. */
  'etcdList/auditQuery': { text: string; warning: string | null };
  /** LSP's own, for documents that the server holds; null as above. */
  'textDocument/hover': HoverText | null;
}

export type LspRequest = keyof typeof requestParams;
export type LspRequests = {
  [M in LspRequest]: { params: TypeOf<(typeof requestParams)[M]>; result: Results[M] };
};

export type ConnectionRequest = keyof typeof connectionParams;

/** What the extension must send. Three requests use a connection only for some parameters. */
export type SentParams<M extends LspRequest> = M extends ConnectionRequest
  ? WithHandle<LspRequests[M]['params']>
  : M extends 'etcdList/audit' | 'etcdList/commands' | 'etcdList/explainList'
    ? LspRequests[M]['params'] & { readonly handle: ConnectionHandle | undefined }
    : LspRequests[M]['params'];

/** Server to client. */
export interface LspNotifications {
  'etcdList/statusChanged': ConnectionStatus;
  /** A batch, in order. */
  'etcdList/listEvents': readonly ListEvent[];
  /** All watch caches of the open connection, after each change. */
  'etcdList/watchCaches': readonly WatchCacheInfo[];
  /** All that a slow `etcdList/resources` has found so far. */
  'etcdList/resourcesSoFar': readonly ResourceEntry[];
  /** All that a slow `etcdList/storedResources` has found so far, with final counts. */
  'etcdList/storedSoFar': readonly StoredResource[];
  'etcdList/usageProgress': UsageProgress;
  'etcdList/overviewProgress': OverviewProgress;
  'etcdList/compareProgress': CompareProgress;
  'etcdList/auditProgress': AuditProgress;
  'etcdList/serveStarted': ServeStarted;
  /** The lists that are new or have more pages, oldest first. */
  'etcdList/clientLists': readonly ClientRun[];
}

/** The options that the client sends when the server starts. */
export interface InitializationOptions extends Settings {
  /** Whether the workspace is trusted. The network stays off until it is. */
  readonly trusted: boolean;
  /**
   * Another extension completes YAML by the schemas that extensions contribute, so that members and words
   * of query documents are left to it.
   */
  readonly schemaCompletion: boolean;
  /** The user has set `kubernetesVersion`, perhaps to its default. */
  readonly isVersionSet?: boolean;
  /** The program of VS Code's default terminal. Commands are quoted for it. */
  readonly shell?: string;
}

/** Client to server: the workspace became trusted, settings changed, a batch of events was taken. */
export interface ClientNotifications {
  'etcdList/trustGranted': null;
  'etcdList/settings': Omit<InitializationOptions, 'trusted'>;
  'etcdList/taken': Taken;
}

export type LspNotification = keyof LspNotifications;
export type ClientNotification = keyof ClientNotifications;
