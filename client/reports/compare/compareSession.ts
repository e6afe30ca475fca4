/** Estimates a comparison for its page, and runs it once the user agrees. */
import { arrivingText } from '#common/text/arrivingText';
import { plainText } from '#common/text/escape';
import { counted } from '#common/text/numbers';
import { isStillOpen, type ConnectionHandle } from '#protocol/messages/handle';
import {
  CompareAction,
  wayTitles,
  type CompareParams,
  type CompareProgress,
  type CompareReport,
  type WaysForecast,
} from '#protocol/reports/compare';
import { FailureError } from '#protocol/messages/errors';
import { listText } from '#protocol/wording/queryText';
import { fits } from '#protocol/messages/schema';
import { refused } from '../../common/failure';
import type { LspClient } from '../../lsp/lspClient';
import { askForHandle, type EditorAccess } from '../../status/access';
import { followRun } from '../followRun';
import { ReportSession, type ReportTab } from '../reportSession';

export interface CompareSetup {
  readonly lsp: Pick<LspClient, 'request' | 'compareProgress'>;
  readonly access: EditorAccess;
}

export class CompareSession extends ReportSession<CompareReport> {
  private estimatedOn: ConnectionHandle | undefined;

  constructor(
    private readonly params: CompareParams,
    private readonly setup: CompareSetup,
    tab: ReportTab<CompareReport>,
  ) {
    // A comparison always reads etcd, never the watch cache.
    const query = { ...params.query, serveFrom: undefined };
    super(`Compare: ${plainText(listText({ query, extent: params.toTheEnd ? 'all' : 1 }))}`, tab);
  }

  refresh(): Promise<void> {
    return this.run('Estimating what the comparison would read…', async ({ token, show }) => {
      const handle = await askForHandle(this.setup.access);
      if (!handle) throw refused('Connect to etcd, then compare again.');

      show(null);
      const params = { ...this.params, handle };
      const forecast = await this.setup.lsp.request('etcdList/forecastWays', params, token);
      if (token.isCancellationRequested) return;

      this.estimatedOn = handle;
      show({ forecast });
    });
  }

  protected async act(message: unknown): Promise<void> {
    if (!fits(CompareAction, message)) return;

    const { report, estimatedOn: handle } = this;
    if (message.kind === 'decline') this.tab.close();

    // The user agreed to read the etcd that the page names, and no other.
    else if (!handle || !isStillOpen(handle, this.setup.access.facts().status)) {
      await this.refresh();
    } else if (report !== null && report.result === undefined) await this.compare(report, handle);
  }

  private compare(question: CompareReport, handle: ConnectionHandle): Promise<void> {
    const { lsp } = this.setup;
    return this.run('Comparing…', async ({ token, progress, show }) => {
      const result = await followRun(
        lsp.compareProgress,
        (step) => progress(progressText(step, question.forecast)),
        (runId) => lsp.request('etcdList/compareWays', { ...this.params, runId, handle }, token),
      );
      show({ ...question, result });
      if (result.failure !== undefined) throw new FailureError(result.failure);
    });
  }
}

function progressText({ way, keys, arriving }: CompareProgress, { ways }: WaysForecast): string {
  if (!ways.includes(way)) return 'Comparing…';

  const read = keys === 0 ? '' : `: ${counted(keys, 'key')} so far`;
  const bytes = arriving ? `, ${arrivingText(arriving)}` : '';
  return `${wayTitles[way]} (${ways.indexOf(way) + 1} of ${ways.length})${read}${bytes}…`;
}
