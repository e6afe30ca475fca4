/** Estimates a comparison for its page, and runs it once the user agrees. */
import { arrivingText } from '#common/text/arrivingText';
import { plainText } from '#common/text/escape';
import { counted } from '#common/text/numbers';
import {
  CompareAction,
  wayTitles,
  type CompareParams,
  type CompareProgress,
  type CompareReport,
  type WaysForecast,
} from '#protocol/compare';
import { FailureError } from '#protocol/errors';
import { queryText } from '#protocol/queryText';
import { fits } from '#protocol/schema';
import { refused } from '../lsp/failure';
import type { LspClient } from '../lsp/lspClient';
import { canRun, type EditorAccess } from '../queries/access';
import { followRun } from '../reports/followRun';
import { ReportSession, type ReportTab } from '../reports/reportSession';

export interface CompareSetup {
  readonly lsp: Pick<LspClient, 'request' | 'compareProgress'>;
  readonly access: EditorAccess;
}

export class CompareSession extends ReportSession<CompareReport> {
  /** Identifies the connection that the estimate is about. */
  private estimatedOn = '';

  constructor(
    private readonly params: CompareParams,
    private readonly setup: CompareSetup,
    tab: ReportTab<CompareReport>,
  ) {
    // A comparison always reads etcd, never the watch cache.
    const list = plainText(queryText({ ...params.query, serveFrom: undefined }));
    super(`Compare: ${list}${params.toTheEnd ? ' (all pages)' : ''}`, tab);
  }

  refresh(): Promise<void> {
    return this.run('Estimating what the comparison would read…', async ({ token, show }) => {
      const open = (await canRun(this.setup.access)) ? this.connectionId() : undefined;
      if (open === undefined) throw refused('Connect to etcd, then compare again.');
      show(null);
      const forecast = await this.setup.lsp.request('etcdList/forecastWays', this.params, token);
      if (token.isCancellationRequested) return;
      this.estimatedOn = open;
      show({ forecast });
    });
  }

  protected async act(message: unknown): Promise<void> {
    if (!fits(CompareAction, message)) return;
    const { report } = this;
    if (message.kind === 'decline') this.tab.close();
    // The user agreed to read the etcd that the page names, and no other.
    else if (this.connectionId() !== this.estimatedOn) await this.refresh();
    else if (report !== null && report.result === undefined) await this.compare(report);
  }

  private compare(question: CompareReport): Promise<void> {
    const { lsp } = this.setup;
    return this.run('Comparing…', async ({ token, progress, show }) => {
      const result = await followRun(
        lsp.compareProgress,
        (step) => progress(progressText(step, question.forecast)),
        (runId) => lsp.request('etcdList/compareWays', { ...this.params, runId }, token),
      );
      show({ ...question, result });
      if (result.failure !== undefined) throw new FailureError(result.failure);
    });
  }

  private connectionId(): string | undefined {
    const { status } = this.setup.access.facts();
    if (status.state !== 'connected') return undefined;
    // The numbers start again when the language server restarts.
    return `${status.connectionNumber} ${status.name}`;
  }
}

function progressText({ way, keys, arriving }: CompareProgress, { ways }: WaysForecast): string {
  if (!ways.includes(way)) return 'Comparing…';
  const read = keys === 0 ? '' : `: ${counted(keys, 'key')} so far`;
  const bytes = arriving ? `, ${arrivingText(arriving)}` : '';
  return `${wayTitles[way]} (${ways.indexOf(way) + 1} of ${ways.length})${read}${bytes}…`;
}
