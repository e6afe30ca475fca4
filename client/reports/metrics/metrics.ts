/** The commands about metrics: what this server counted, and what API servers did. */
import { randomUUID } from 'node:crypto';
import type { Uri } from 'vscode';
import type { MetricsPageReport, MetricsRead } from '#protocol/reports/metrics';
import type { SourceId } from '#protocol/connections/sources';
import { qualifiedId } from '../../connections/knownSource';
import { ResultDocuments, type ResultKind } from '../../results/resultDocuments';
import { ReportPages } from '../reportPages';
import { chooseTexts } from './choice';
import { MetricHovers } from './metricHover';
import { MetricsSession, type MetricsSetup, type MetricsSubject } from './metricsSession';
import type { ChosenText } from './sources';

const ownPages: ResultKind = {
  scheme: 'etcd-list-metrics',
  title: 'metrics.txt',
  gone: '# These metrics are from an earlier session. Show them again.\n',
  takesFocus: true,
};

/** A page's report as text. */
const readPages: ResultKind = {
  scheme: 'etcd-list-read-metrics',
  title: 'lists.txt',
  gone: 'These metrics are from an earlier session. Read them again.\n',
  takesFocus: true,
};

export class Metrics {
  private readonly own = new ResultDocuments(ownPages);
  private readonly texts = new ResultDocuments(readPages);
  readonly pages: ReportPages<MetricsSubject, MetricsPageReport>;
  private readonly hovers: MetricHovers;
  /** A page from before a reload has lost its pasted text, so it must not be found by that text. */
  private readonly windowId = randomUUID();

  /** `log` is called when a hover request fails. */
  constructor(
    extension: Uri,
    private readonly setup: Omit<MetricsSetup, 'texts'>,
    log: (text: string) => void,
  ) {
    this.hovers = new MetricHovers(setup.lsp, log);
    this.pages = new ReportPages(
      extension,
      'metrics',
      (subject, tab) => new MetricsSession(subject, { ...setup, texts: this.texts }, tab),
    );
  }

  setLanguages(ids: readonly string[]): void {
    this.hovers.setLanguages(ids);
  }

  async show(): Promise<void> {
    const { text } = await this.setup.lsp.request('etcdList/metrics', null);
    const none = '# No list has been run since the language server started.\n';
    await this.own.open('etcd-list:/etcd%20LIST', /^[^#\s]/m.test(text) ? text : none);
  }

  async readTexts(argument: unknown): Promise<void> {
    const chosen = await chooseTexts(argument);
    if (chosen === undefined) return;

    // The JSON of a `Uri` changes with what it has cached.
    const identify = (each: ChosenText): string =>
      each.kind === 'file' ? each.uri.toString() : this.windowId + each.text;
    const key = JSON.stringify([chosen.older.map(identify), chosen.newer.map(identify)]);
    await this.pages.show(chosen, key);
  }

  /** Reads the metrics beside the open connection, which stays as it is. */
  readContext(context: SourceId): Promise<void> {
    return this.pages.show({ context }, qualifiedId(context));
  }

  /** Shows an interval that was measured already. */
  showMeasurement(context: SourceId, read: MetricsRead, readAt?: number): Promise<void> {
    return this.pages.show(
      { context },
      qualifiedId(context),
      { ...read, origin: 'measurement' },
      readAt,
    );
  }

  dispose(): void {
    for (const part of [this.hovers, this.pages, this.texts, this.own]) part.dispose();
  }
}
