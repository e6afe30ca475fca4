/** Reads a source for its overview page, and opens the pages behind the answers. */
import { commands as vscodeCommands, env } from 'vscode';
import { plainText } from '#common/text/escape';
import type { MetricsRead } from '#protocol/reports/metrics';
import { commands, DEFAULT_OVERVIEW_SECONDS } from '#protocol/names';
import {
  allAdvice,
  OverviewAction,
  overviewTitle,
  type Overview,
  type OverviewPageReport,
  type OverviewProgress,
} from '#protocol/reports/overview';
import { fits } from '#protocol/messages/schema';
import type { SourceId } from '#protocol/connections/sources';
import type { UsageReport } from '#protocol/reports/usage';
import type { Connections } from '../../connections/connections';
import type { LspClient } from '../../lsp/lspClient';
import type { Metrics } from '../metrics/metrics';
import type { ListPanel } from '../../panel/listPanel';
import { followRun } from '../followRun';
import { ReportSession, type ReportTab } from '../reportSession';
import type { UsagePanels } from '../usage/usagePanels';

export interface OverviewSetup {
  readonly lsp: Pick<LspClient, 'request' | 'overviewProgress'>;
  readonly connections: Pick<Connections, 'ensureOpen' | 'nameOf'>;
  readonly metrics: Pick<Metrics, 'readContext' | 'showMeasurement'>;
  readonly usage: Pick<UsagePanels, 'show'>;
  readonly panel: Pick<ListPanel, 'show'>;
}

export class OverviewSession extends ReportSession<OverviewPageReport> {
  /** Kept for the metrics page: the counters since the server's start may not show the same cause. */
  private measurement: MetricsRead | undefined;
  private usage: { readonly report: UsageReport; readonly readAt: number } | undefined;

  constructor(
    private readonly source: SourceId,
    private readonly setup: OverviewSetup,
    tab: ReportTab<OverviewPageReport>,
  ) {
    super(overviewTitle(setup.connections.nameOf(source)), tab);
  }

  refresh(mayCountAll = false): Promise<void> {
    const { lsp, connections } = this.setup;
    return this.run('Connecting…', async ({ token, progress, show }) => {
      const showAnswers = (overview: Overview): void =>
        show({ ...overview, hasMetrics: this.source.kind === 'context' });
      this.measurement = undefined;
      this.usage = undefined;
      if (this.report === null) showAnswers({ about: [], health: [], parts: [], blindSpots: [] });
      const handle = await connections.ensureOpen(this.source, token);

      // A context may have been renamed since the page opened.
      this.title = overviewTitle(connections.nameOf(this.source));
      progress('Reading…');
      const onStep = (step: OverviewProgress): void => {
        if ('text' in step) progress(plainText(step.text));
        else if ('usage' in step) this.usage = { report: step.usage, readAt: Date.now() };
        else showAnswers(step.overview);
      };

      const params = { seconds: DEFAULT_OVERVIEW_SECONDS, mayCountAll, handle };
      const { metrics, usage, ...overview } = await followRun(
        lsp.overviewProgress,
        onStep,
        (runId) => lsp.request('etcdList/overview', { runId, ...params }, token),
      );
      if (token.isCancellationRequested) return;

      this.measurement = metrics;
      if (usage) this.usage = { report: usage, readAt: Date.now() };
      showAnswers(overview);
    });
  }

  protected override hasFigures(report: OverviewPageReport | null): boolean {
    return report !== null && report.about.length + report.parts.length > 0;
  }

  protected override async readOther(source: SourceId | undefined): Promise<void> {
    await vscodeCommands.executeCommand(commands.showOverview, { source });
  }

  protected async act(action: unknown): Promise<void> {
    if (!fits(OverviewAction, action)) return;

    const { source, report, measurement } = this;
    const { connections, metrics, usage, panel } = this.setup;
    switch (action.kind) {
      case 'openMetrics':
        return measurement
          ? metrics.showMeasurement(source, measurement, this.reading?.readAt)
          : metrics.readContext(source);
      case 'countAll':
        return this.refresh(true);
      case 'openUsage':
        return usage.show(source, undefined, this.usage?.report, this.usage?.readAt);
      case 'openAuditLog':
        return vscodeCommands.executeCommand(
          source.kind === 'demo' ? commands.analyzeSampleLog : commands.analyzeAuditLog,
        );
      case 'list': {
        // The user may have switched to another source since the report.
        await connections.ensureOpen(source);
        const { resource, namespace, labelSelector } = action;
        const objects = { resource, namespace, labelSelector, fieldSelector: '' };

        // The command alone would open the panel beside this page.
        panel.show();
        return vscodeCommands.executeCommand(commands.listSelected, objects);
      }
      case 'copy': {
        const lines = report && allAdvice(report)[action.advice]?.commands;

        // Without a last line break, a terminal waits for Enter.
        if (lines) await env.clipboard.writeText(lines.join('\n'));
      }
    }
  }
}
