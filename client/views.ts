/** Makes the extension's tabs, trees and documents, and gives each the others that it opens. */
import type { CoreServices, Services } from './commands/services';
import { WaysComparison } from './reports/compare/comparison';
import type { RecentTree } from './explorer/recentTree';
import { AuditPages } from './reports/audit/auditPages';
import { LargeReads } from './common/largeReads';
import { DoctorSession } from './reports/doctor/doctorSession';
import { Explorer } from './explorer/explorer';
import { Metrics } from './reports/metrics/metrics';
import { ClusterProblems } from './objects/clusterProblems';
import { HistoryView } from './objects/historyView';
import { ObjectDocuments } from './objects/objectDocuments';
import { OverviewSession } from './reports/overview/overviewSession';
import { ListPanel } from './panel/listPanel';
import { createWorkbench } from './workbench';
import { editorAccess } from './status/editorAccess';
import { Queries } from './queries/queries';
import { ReportPages } from './reports/reportPages';
import { UsagePanels } from './reports/usage/usagePanels';

type Reports = Pick<Services, 'metrics' | 'usage' | 'overviews' | 'diagnoses' | 'audits'>;

/** Each of these must be disposed of. */
export type Views = Reports & {
  readonly panel: ListPanel;
  readonly queries: Queries;
  readonly comparison: WaysComparison;
  readonly objects: ObjectDocuments;
  readonly historyView: HistoryView;
  readonly explorer: Explorer;
  readonly clusterProblems: ClusterProblems;
};

export function makeViews(core: CoreServices, recent: RecentTree): Views {
  const { context, log, lsp, status, connections } = core;
  const objects = new ObjectDocuments(lsp, status);
  const historyView = new HistoryView(lsp, status, objects);
  const access = editorAccess(status);
  const comparison = new WaysComparison(context.extensionUri, { lsp, access });
  const largeReads = new LargeReads(() => panel.refocus());

  const panel: ListPanel = new ListPanel(context.extensionUri, {
    lsp,
    status,
    connections,
    memory: recent.memory,
    everywhere: context.globalState,
    workbench: createWorkbench(log, objects, historyView, comparison, largeReads),
    log: (text) => log.warn(text),
  });
  lsp.confirmRead = (question) => largeReads.confirm(question);

  return {
    panel,
    queries: new Queries({ lsp, status, connections, panel, comparison, largeReads }),
    comparison,
    objects,
    historyView,
    ...makeReports(core, { panel, objects, access }),
    explorer: new Explorer({ lsp, status, connections, panel, recent, historyView }),
    clusterProblems: new ClusterProblems(lsp, status, objects),
  };
}

type ReportParts = Pick<Views, 'panel' | 'objects'> & {
  readonly access: ReturnType<typeof editorAccess>;
};

function makeReports(core: CoreServices, { panel, objects, access }: ReportParts): Reports {
  const { log, lsp, connections } = core;
  const extension = core.context.extensionUri;
  const metrics = new Metrics(extension, { lsp, connections, panel }, (text) => log.info(text));
  const usage = new UsagePanels(extension, { lsp, connections, objects });

  return {
    metrics,
    usage,
    overviews: new ReportPages(
      extension,
      'overview',
      (source, tab) =>
        new OverviewSession(source, { lsp, connections, metrics, usage, panel }, tab),
    ),
    diagnoses: new ReportPages(
      extension,
      'diagnosis',
      (source, tab) => new DoctorSession(source, connections, tab),
    ),
    audits: new AuditPages({ extension, lsp, connections, panel, access }),
  };
}
