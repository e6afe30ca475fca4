/** `metrics`: which lists cost most, from the metrics of API servers. */
import { thousands } from '#common/text/numbers';
import { lineWidth } from '#common/text/wrapText';
import { ScrapeError } from '#engine/scrape/errors';
import { metricsDocument, reportJson } from '#diagnosis/metrics/output/reportJson';
import type { Scrape } from '#engine/scrape/model';
import type { LiveScrapes } from '#engine/scrape/live/serverHealth';
import { metricsReport } from '#diagnosis/metrics/report';
import { noListsText } from '#engine/scrape/read/noListsText';
import { printReport } from '#protocol/reportLayout/printReport';
import { describeMetrics } from '#diagnosis/metrics/output/describeMetrics';
import { contextLabel } from '../args/contextFlags';
import type { MetricsPlan } from '../args/metrics';
import { note, warn, type Context } from '../context';
import { ExitCode, failure } from '../exit';
import { interruptible } from '../terminal/interruptible';
import { handOver } from '../reports/handOver';
import { warnIfNotReady, writeAnswer } from '../reports/liveServer';
import { readScrapeFile } from '../files/readScrapeFile';
import { shownName, streamText } from '../files/readText';
import { repeatVerdict } from '../reports/repeatVerdict';
import { sameSourceCommand } from '../sources/sameSourceCommand';
import { noteUsageCommand } from '../reports/noteUsageCommand';
import type { ContextPlan } from '../args/connection';
import type { MetricsReport } from '#diagnosis/metrics/reportModel';

/** The default number of rows with `--sort` or `--by-server`. */
const DEFAULT_ROWS = 10;

export async function runMetrics(plan: MetricsPlan, context: Context): Promise<ExitCode> {
  const scrapes =
    plan.context === undefined
      ? {
          older: await readScrapeFiles(plan.since, context),
          newer: await readScrapeFiles(plan.files, context),
        }
      : await scrapeContext(plan.context, plan.seconds, context);

  // After Ctrl-C, a context still gets a report of what is known.
  const isCutShort = plan.context !== undefined && context.signal.aborted;
  const { signal } = isCutShort ? new AbortController() : context;
  const usageCommand = plan.context && sameSourceCommand(['usage'], context);
  const build = (): MetricsReport =>
    metricsReport(scrapes.newer, scrapes.older, { ...plan, ...scrapes, usageCommand });
  const report = await interruptible(build, signal).catch((error: unknown) => {
    throw error instanceof ScrapeError ? failure(error.message, { cause: error }) : error;
  });
  for (const text of report.notes) warn(context, text);
  const others = thousands(report.others);
  if (plan.verbose && report.others > 0) note(context, `${others} other metrics were skipped`);
  const print = (): string => {
    if (plan.output === 'json') return reportJson(report);

    const isVerbose = plan.verbose;
    const wantsRows = !isVerbose && (plan.sort !== undefined || plan.byServer);
    const top = plan.top ?? (wantsRows ? DEFAULT_ROWS : undefined);
    const described = describeMetrics(report, { top, isVerbose });
    const width = lineWidth(context.rows);
    return printReport(described, { isVerbose, width, showMore: '--top=0 shows all' });
  };

  const output = await interruptible(print, signal);
  await writeAnswer(output, context);
  handOver(context, () => ({ kind: 'metrics', document: metricsDocument(report) }));
  if (plan.context) noteUsageCommand(report.verdict.findings, context);
  if (plan.output !== 'json') {
    repeatVerdict(output, [describeMetrics(report, { top: 1, isVerbose: false })], context);
  }

  return ExitCode.done;
}

async function readScrapeFiles(files: readonly string[], context: Context): Promise<Scrape[]> {
  const scrapes: Scrape[] = [];
  for (const file of files) scrapes.push(await readListMetrics(file, context));
  return scrapes;
}

async function scrapeContext(
  plan: ContextPlan,
  seconds: number | undefined,
  context: Context,
): Promise<LiveScrapes> {
  const { openSource } = await import('#engine/sources/openSource');
  const { contextAddress } = await import('../sources/session');
  const source = await openSource(contextAddress(plan, context), context);
  const { clock, signal, notes } = context;
  try {
    return await source.scrapeServers({
      seconds,
      clock,
      signal,
      read: (text) => readListMetrics(contextLabel(plan), context, text),
      onReadiness: warnIfNotReady(context),
      onProgress: (text) => notes.status(`${text} …`),
    });
  } finally {
    notes.clearStatus();
    source.close();
  }
}

async function readListMetrics(
  file: string,
  context: Context,
  text = streamText(file, context),
): Promise<Scrape> {
  const scrape = await readScrapeFile(file, text, context);
  const problem = noListsText(scrape);
  if (problem !== undefined) throw failure(`${shownName(file)} ${problem}`);
  return scrape;
}
