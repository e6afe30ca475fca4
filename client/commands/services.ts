import type { ExtensionContext, LogOutputChannel } from 'vscode';
import type { DoctorReport } from '#protocol/connections/connections';
import type { OverviewPageReport } from '#protocol/reports/overview';
import type { SourceId } from '#protocol/connections/sources';
import type { AuditPages } from '../reports/audit/auditPages';
import type { Connections } from '../connections/connections';
import type { Secrets } from '../connections/secrets';
import type { Explorer } from '../explorer/explorer';
import type { LspClient } from '../lsp/lspClient';
import type { Metrics } from '../reports/metrics/metrics';
import type { ClusterProblems } from '../objects/clusterProblems';
import type { HistoryView } from '../objects/historyView';
import type { ObjectDocuments } from '../objects/objectDocuments';
import type { History } from '../panel/history';
import type { ListPanel } from '../panel/listPanel';
import type { Queries } from '../queries/queries';
import type { ReportPages } from '../reports/reportPages';
import type { SettingsReader } from '../settings/settings';
import type { StatusStore } from '../status/statusStore';
import type { UsagePanels } from '../reports/usage/usagePanels';

/** The parts of the extension that every view builds on. */
export interface CoreServices {
  readonly context: ExtensionContext;
  readonly log: LogOutputChannel;
  readonly lsp: LspClient;
  readonly settings: SettingsReader;
  readonly secrets: Secrets;
  readonly connections: Connections;
  readonly status: StatusStore;
}

/** The parts of the extension that commands use. */
export interface Services extends CoreServices {
  readonly panel: ListPanel;
  readonly history: History;
  readonly queries: Queries;
  readonly metrics: Metrics;
  readonly audits: AuditPages;
  readonly objects: Pick<
    ObjectDocuments,
    | 'reveal'
    | 'toggleManagedFields'
    | 'openNamed'
    | 'historySubject'
    | 'recoverySubject'
    | 'linkedQuery'
  >;
  readonly historyView: Pick<HistoryView, 'show' | 'open' | 'followConnection'>;
  readonly clusterProblems: Pick<ClusterProblems, 'check'>;
  readonly explorer: Pick<Explorer, 'handlers' | 'list'>;
  readonly usage: UsagePanels;
  readonly overviews: ReportPages<SourceId, OverviewPageReport>;
  readonly diagnoses: ReportPages<SourceId, DoctorReport>;
}
