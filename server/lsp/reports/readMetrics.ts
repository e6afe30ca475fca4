/** Scrapes of API servers as tables, text and hovers. */
import type { Clock } from '#common/time/clock';
import { cellText } from '#common/text/escape';
import { asSentence } from '#common/text/sentences';
import { escapeMarkdown } from '#selectors/language/tokenMarkdown';
import { ScrapeError } from '#engine/scrape/errors';
import { skippedLines } from '#engine/scrape/read/skippedLines';
import { explainLine } from '#diagnosis/metrics/explainLine';
import type { ClusterScrapes, Scrape } from '#engine/scrape/model';
import type { ServerHealth } from '#engine/scrape/live/serverHealth';
import { metricsReport } from '#diagnosis/metrics/report';
import { describeMetrics } from '#diagnosis/metrics/output/describeMetrics';
import { rankingOf } from '#diagnosis/metrics/output/resourceTable';
import { printReport } from '#protocol/reportLayout/printReport';
import type { StoreMetrics } from '#engine/ownMetrics/storeMetrics';
import type {
  HoverMetricParams,
  MetricsRead,
  ReadMetricsParams,
  ScrapeSource,
} from '#protocol/reports/metrics';
import { cancelled, badRequest } from '../editor/failures';
import type { Router } from '../requests/router';
import { Scrapes } from './scrapes';
import type { MetricsReport } from '#diagnosis/metrics/reportModel';

export function registerMetrics(router: Router, clock: Clock, { registry }: StoreMetrics): void {
  const scrapes = new Scrapes(clock);
  router.handle('etcdList/metrics', async () => ({ text: await registry.metrics() }));
  router.handle('etcdList/scrapePart', (part) => {
    scrapes.take(part);
    return null;
  });
  router.handle('etcdList/readMetrics', async (params, { signal }) => {
    const older = await readAll(params.older, scrapes, signal);
    const newer = await readAll(params.newer, scrapes, signal);
    return metricsRead(newer, older, params);
  });
  router.handle('etcdList/hoverMetric', hoverMetric);
}

async function readAll(
  sources: readonly ScrapeSource[],
  scrapes: Scrapes,
  signal: AbortSignal,
): Promise<Scrape[]> {
  const read: Scrape[] = [];
  try {
    for (const source of sources) read.push(await scrapes.read(source, signal));
  } catch (error) {
    throw signal.aborted ? cancelled() : error;
  }

  return read;
}

interface ReportOptions
  extends Pick<ReadMetricsParams, 'sort' | 'byServer'>, Omit<ClusterScrapes, 'older' | 'newer'> {
  readonly health?: ServerHealth;
  readonly notes?: readonly string[] | undefined;
}

export function metricsRead(
  newer: readonly Scrape[],
  older: readonly Scrape[],
  options: ReportOptions,
): MetricsRead {
  const report = reportOf(newer, older, options);
  const faults = [...older, ...newer].flatMap(skippedLines).map((text) => `${text}.`);
  const described = describeMetrics(report, { isVerbose: true });
  const notes = [...faults, ...report.notes, ...(options.notes ?? []), ...described.notes];
  const shown = { ...described, notes };
  return { ...shown, ranking: rankingOf(report), text: printReport(shown, { isVerbose: true }) };
}

function reportOf(
  newer: readonly Scrape[],
  older: readonly Scrape[],
  { sort, seconds, ...options }: ReportOptions,
): MetricsReport {
  try {
    return metricsReport(newer, older, { ...options, sort, seconds, top: MAX_ROWS });
  } catch (error) {
    if (!(error instanceof ScrapeError)) throw error;

    const sentence = cellText(error.message);
    throw badRequest(asSentence(sentence));
  }
}

/** Maximum rows sent per table. No API server has this many resources. */
const MAX_ROWS = 1000;

function hoverMetric({ lines, index }: HoverMetricParams): { markdown: string } | null {
  const explained = explainLine(lines, index);
  if (explained === undefined) return null;

  // `escapeMarkdown` cuts long texts, so escape each word.
  const text = (sentence: string): string => sentence.split(' ').map(escapeMarkdown).join(' ');
  const { about, beside, words } = explained;
  const parts = [
    text(about),
    ...(beside === '' ? [] : [`**${text(beside)}**`]),
    ...(words === undefined ? [] : [text(words.meaning)]),
    ...(words === undefined || words.advice.length === 0
      ? []
      : [words.advice.map((advice) => `- ${text(advice)}`).join('\n')]),
  ];
  return { markdown: parts.join('\n\n') };
}
