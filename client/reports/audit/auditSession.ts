/** Has the language server read audit logs for the audit page, and runs the page's actions. */
import { basename, join } from 'node:path';
import * as v from 'valibot';
import { window, type Uri } from 'vscode';
import { auditTitle } from '#common/reports/auditNames';
import { readPageFiles, savedPageHtml } from '#common/reports/savedPage';
import { takeHandle } from '#protocol/messages/handle';
import {
  AuditAction,
  TimeRange,
  type AuditPageReport,
  type AuditParams,
} from '#protocol/reports/auditPage';
import type { ListQuery } from '#protocol/model';
import { fits, record, type TypeOf } from '#protocol/messages/schema';
import { SourceId } from '#protocol/connections/sources';
import { chooseSource } from '../../connections/choices';
import { saveFile } from '../../common/saveFile';
import type { Connections } from '../../connections/connections';
import { DEMO } from '../../connections/knownSource';
import { refused } from '../../common/failure';
import type { LspClient } from '../../lsp/lspClient';
import type { ListPanel } from '../../panel/listPanel';
import { askForHandle, type EditorAccess } from '../../status/access';
import type { ResultDocuments } from '../../results/resultDocuments';
import { followRun } from '../followRun';
import { ReportSession, type ReportTab, type ReportWork } from '../reportSession';
import type { StoredReading, StoredPage } from '../storedPage';
import { loggedRequest } from './loggedRequest';
import type { RequestFilter } from '#protocol/reports/requestFilter';

/** Files and folders; null for the demo's sample log. */
export type Logs = AuditParams['paths'];

export interface AuditSetup {
  readonly extension: Uri;
  readonly lsp: Pick<LspClient, 'request' | 'auditProgress'>;
  readonly connections: Pick<Connections, 'ensureOpen' | 'isOpen' | 'findSources' | 'requireTrust'>;
  readonly panel: Pick<ListPanel, 'explainQuery' | 'runQuery'>;
  readonly access: EditorAccess;
  readonly texts: Pick<ResultDocuments, 'open'>;
}

const View = record({ range: v.nullable(TimeRange), source: v.nullable(SourceId) });
type View = TypeOf<typeof View>;

const WATCH = /[?&]watch=(?:1|true)\b/i;

const EXPORTS = [
  { label: 'With names', anonymize: false },
  {
    label: 'Anonymized',
    detail: "Replace all names except Kubernetes' own, also those of files and the cluster",
    anonymize: true,
  },
];

export class AuditSession extends ReportSession<AuditPageReport> {
  /** The view of the report that the page shows. */
  private view: View;

  constructor(
    private readonly logs: Logs,
    private readonly setup: AuditSetup,
    tab: ReportTab<AuditPageReport>,
  ) {
    super(auditTitle(logs?.map((path) => basename(path)) ?? ['demo sample']), tab);

    // Only the sample is known to belong to a cluster.
    this.view = { range: null, source: logs === null ? DEMO.source : null };
  }

  refresh(): Promise<void> {
    return this.show({});
  }

  override get reading(): StoredReading | undefined {
    const reading = super.reading;
    return reading && { ...reading, view: this.view };
  }

  override restore(page: Pick<StoredPage, 'title' | 'reading'>): void {
    super.restore(page);
    const view = page.reading?.view;
    if (fits(View, view)) this.view = view;
  }

  protected async act(action: unknown): Promise<void> {
    if (!fits(AuditAction, action) || this.report === null) return;

    const { report } = this;
    switch (action.kind) {
      case 'range':
        this.cancel();
        return this.show({ range: action.range });
      case 'addSizes':
        return this.addSizes();
      case 'removeSizes':
        return this.show({ source: null });
      case 'export':
        return this.export(report);
      case 'requests':
        return this.showRequests(action.filter);
      case 'explain': {
        const inFile = { continues: null, isWatch: WATCH.test(action.uri) };
        const inLog = loggedRequest(report, action, this.cluster());
        this.setup.panel.explainQuery({ query: await this.queryOf(action.uri), inFile, inLog });
        return;
      }
      case 'run':
        return this.runInPanel(await this.queryOf(action.uri));
    }
  }

  private show(change: Partial<View>): Promise<void> {
    return this.run('Reading the log…', async (page) => {
      const view = { ...this.view, ...change };
      const report = await this.read(view, false, page);
      if (page.token.isCancellationRequested) return;

      this.view = view;
      page.show(report);
    });
  }

  /** Never connects: once the source is closed, reports have no sizes. */
  private read(
    { range, source }: View,
    anonymize: boolean,
    { token, progress }: ReportWork<AuditPageReport>,
  ): Promise<AuditPageReport> {
    const { lsp, connections } = this.setup;
    const open = source !== null && connections.isOpen(source) ? source : null;
    const handle = open ? takeHandle(this.setup.access.facts().status) : undefined;
    const params = { paths: this.logs, range, source: open, anonymize, handle };
    return followRun(
      lsp.auditProgress,
      ({ text }) => progress(text),
      (runId) => lsp.request('etcdList/audit', { runId, ...params }, token),
    );
  }

  /** A filter without times gets those of the page. */
  private showRequests(chosen: RequestFilter): Promise<void> {
    const { lsp, texts } = this.setup;
    const { range } = this.view;

    // The end of a range is the start of the timeline's next bucket.
    const filter = { ...(range && { since: range.since, until: range.until - 0.001 }), ...chosen };
    return this.run('Reading the log…', async ({ token, progress }) => {
      const { text } = await followRun(
        lsp.auditProgress,
        (step) => progress(step.text),
        (runId) =>
          lsp.request('etcdList/auditRequests', { runId, paths: this.logs, filter }, token),
      );
      if (!token.isCancellationRequested) await texts.open('audit:Audit', text);
    });
  }

  protected override readOther(source: SourceId | undefined): Promise<void> {
    return this.addSizes(source);
  }

  private async addSizes(given?: SourceId): Promise<void> {
    const source = this.logs === null ? DEMO.source : (given ?? (await this.chooseCluster()));
    if (source === undefined) return;

    await this.setup.connections.ensureOpen(source);
    await this.show({ source });
  }

  private async chooseCluster(): Promise<SourceId | undefined> {
    const { connections } = this.setup;
    connections.requireTrust();
    const sources = await connections.findSources();
    if (sources.length > 0) return chooseSource('Which cluster is this log from?', sources);

    throw refused(
      "Sizes come from the log's cluster. Add its kubeconfig context, its etcd or a snapshot first.",
    );
  }

  private async queryOf(uri: string): Promise<ListQuery> {
    const pasted = await this.setup.lsp.request('etcdList/pastedRequest', { text: `GET ${uri}` });
    if ('query' in pasted) return pasted.query;

    throw refused(`The panel cannot take this request. ${pasted.problem}`);
  }

  /** The cluster that the log is from, if that is known. */
  private cluster(): SourceId | null {
    return this.logs === null ? DEMO.source : this.view.source;
  }

  /** Runs on the log's cluster if that is known; otherwise on the one the user connects to. */
  private async runInPanel(query: ListQuery): Promise<void> {
    const { connections, access, panel } = this.setup;
    const source = this.cluster();
    if (source !== null) await connections.ensureOpen(source);
    const handle = await askForHandle(access);
    if (handle) panel.runQuery({ handle, query, follow: false, onEnd: () => undefined });
  }

  private async export(shown: AuditPageReport): Promise<void> {
    const picked = await window.showQuickPick(EXPORTS, { title: 'etcd LIST: Export as HTML' });
    if (picked === undefined) return;
    if (!picked.anonymize) return this.save(this.title, shown);

    const anonymized = await this.readAnonymized();
    if (anonymized) await this.save(auditTitle([]), anonymized);
  }

  /** Undefined if the read failed or was cancelled. */
  private async readAnonymized(): Promise<AuditPageReport | undefined> {
    let anonymized: AuditPageReport | undefined;
    await this.run('Reading the log…', async (page) => {
      const report = await this.read(this.view, true, page);
      if (!page.token.isCancellationRequested) anonymized = report;
    });
    return anonymized;
  }

  private async save(title: string, report: AuditPageReport): Promise<void> {
    const files = await readPageFiles(join(this.setup.extension.fsPath, 'dist'), 'audit');
    await saveFile('audit.html', savedPageHtml({ title, report }, report.headline, files), {
      HTML: ['html'],
    });
  }
}
