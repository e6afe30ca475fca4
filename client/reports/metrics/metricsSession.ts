/** Reads an API server's metrics for the metrics page, and runs the page's actions. */
import { commands as vscodeCommands, type CancellationToken } from 'vscode';
import { csvText } from '#common/text/csv';
import { cellText, plainText } from '#common/text/escape';
import {
  MetricsAction,
  type MetricsPageReport,
  type ScrapeSource,
} from '#protocol/reports/metrics';
import { defaultQuery } from '#protocol/model';
import { commands } from '#protocol/names';
import type { Table } from '#protocol/reports/report';
import { fits } from '#protocol/messages/schema';
import type { SourceId } from '#protocol/connections/sources';
import { copyToClipboard } from '../../common/statusMessage';
import type { Connections } from '../../connections/connections';
import type { LspCaller } from '../../lsp/lspClient';
import type { ListPanel } from '../../panel/listPanel';
import type { ResultDocuments } from '../../results/resultDocuments';
import { ReportSession, type ReportTab } from '../reportSession';
import type { ChosenTexts } from './choice';
import { chosenName, handOver, type ChosenText } from './sources';

export type MetricsSubject = ChosenTexts | { readonly context: SourceId };

export interface MetricsSetup {
  readonly lsp: LspCaller;
  readonly connections: Pick<Connections, 'ensureOpen' | 'nameOf' | 'contextParams'>;
  readonly panel: Pick<ListPanel, 'explainQuery'>;
  readonly texts: Pick<ResultDocuments, 'open'>;
}

export class MetricsSession extends ReportSession<MetricsPageReport> {
  private readonly name: string;

  constructor(
    private readonly subject: MetricsSubject,
    private readonly setup: MetricsSetup,
    tab: ReportTab<MetricsPageReport>,
  ) {
    const name = plainText(
      'context' in subject ? setup.connections.nameOf(subject.context) : scrapeNames(subject),
    );
    super(`API server metrics: ${name}`, tab);
    this.name = name;
  }

  refresh(): Promise<void> {
    const { subject } = this;
    return 'context' in subject ? this.readContext(subject.context, 0) : this.readTexts(subject);
  }

  protected async act(action: unknown): Promise<void> {
    const { report, subject, setup } = this;
    if (!fits(MetricsAction, action) || report === null) return;

    switch (action.kind) {
      case 'measure':
        if ('context' in subject) await this.readContext(subject.context, action.seconds);
        return;
      case 'list':
        return this.list(action.resource, report);
      case 'openText':
        await setup.texts.open(`etcd-list:/${encodeURIComponent(this.name)}`, report.text);
        return;
      case 'copyTable':
        return copyTable(report.tables[action.table]);
    }
  }

  private readContext(context: SourceId, seconds: number): Promise<void> {
    const text =
      seconds === 0
        ? `Reading the metrics of ${this.name}…`
        : `Measuring the next ${seconds} seconds on ${this.name}…`;
    return this.run(text, async ({ token, show }) => {
      const params = { ...this.setup.connections.contextParams(context), name: this.name, seconds };
      const read = await this.setup.lsp.request('etcdList/contextMetrics', params, token);
      if (token.isCancellationRequested) return;

      show({ ...read, origin: seconds === 0 ? 'context' : 'measurement' });
    });
  }

  private readTexts({ older, newer }: ChosenTexts): Promise<void> {
    return this.run(`Reading ${this.name}…`, async ({ token, show }) => {
      const params = {
        older: await this.handOverAll(older, token),
        newer: await this.handOverAll(newer, token),
        byServer: false,
      };
      const read = await this.setup.lsp.request('etcdList/readMetrics', params, token);
      if (token.isCancellationRequested) return;

      show({ ...read, origin: newer.some(({ kind }) => kind === 'file') ? 'file' : 'text' });
    });
  }

  private async handOverAll(
    texts: readonly ChosenText[],
    token: CancellationToken,
  ): Promise<ScrapeSource[]> {
    const sources: ScrapeSource[] = [];
    for (const text of texts) sources.push(await handOver(text, this.setup.lsp, token));
    return sources;
  }

  /** A scrape does not say which connection it belongs to, so its list is explained and not run. */
  private async list(resource: string, { tables }: MetricsPageReport): Promise<void> {
    const { subject, setup } = this;
    const objects = { resource, namespace: '', labelSelector: '', fieldSelector: '' };
    if ('context' in subject) {
      await setup.connections.ensureOpen(subject.context);
      await vscodeCommands.executeCommand(commands.listSelected, objects);
      return;
    }

    const stored =
      tables[0].rows.find(({ item }) => item?.resource === resource)?.item?.stored ?? null;
    const counts = stored !== null && { counts: { keys: String(stored) } };
    setup.panel.explainQuery({ query: { ...defaultQuery, resource, namespace: '' }, ...counts });
  }
}

function scrapeNames({ newer }: ChosenTexts): string {
  const names = newer.map(chosenName);
  return names.length > 2 ? `${names[0]} and ${names.length - 1} more` : names.join(' and ');
}

/** Copies a table to the clipboard as CSV. Unknown values become empty cells. */
async function copyTable(table: Table | undefined): Promise<void> {
  if (table === undefined) return;

  const headers = table.columns.map(({ header }) => header.toUpperCase());
  const rows = table.rows.map(({ cells }) =>
    cells.map(({ value }) => (typeof value === 'string' ? cellText(value) : value)),
  );
  await copyToClipboard(csvText(headers, rows, { keepControls: true }), 'the table as CSV');
}
