/** `metrics`: which lists cost most, from the metrics of API servers. */
import { setTimeout } from 'node:timers/promises';
import { grouped } from '../../metrics/scrape/formatNumber';
import { reportJson } from '../../metrics/scrape/reportJson';
import type { Scrape } from '../../metrics/scrape/model';
import { readScrape } from '../../metrics/scrape/readScrape';
import { ScrapeError } from '../../metrics/scrape/scrapeReader';
import { metricsReport, type MetricsReport } from '../../metrics/scrape/report';
import { noListsText } from '../../metrics/scrape/noListsText';
import { reportText } from '../../metrics/scrape/reportText';
import type { MetricsPlan } from '../args/plan';
import { note, warn, type Context } from '../context';
import { CliError, ExitCode, failure, usageError } from '../exit';
import { kubectlGet } from '../cluster/kubectl';
import { cell } from '../output/text';
import { shownName, STDIN, UnreadableFileError } from '../readText';
import { streamText } from '../streamText';
import { whyUnreadable } from '../unreadableFile';

export async function runMetrics(plan: MetricsPlan, context: Context): Promise<ExitCode> {
  const read =
    plan.context === undefined
      ? { older: await scrapesOf(plan.since, context), newer: await scrapesOf(plan.files, context) }
      : await scrapesOfCluster(plan.context, plan.seconds, context);
  const report = reportOf(read.newer, read.older, { ...plan, ...read });
  for (const text of report.notes) warn(context, text);
  const others = grouped(report.others);
  if (report.others > 0) note(context, `${others} other metrics were skipped`);
  const style = { clean: cell, bold: (line: string) => context.rowStyle.bold(line) };
  const text = plan.output === 'json' ? reportJson(report) : reportText(report, style);
  await context.rows.write(text);
  return ExitCode.done;
}

function reportOf(
  newer: readonly Scrape[],
  older: readonly Scrape[],
  plan: MetricsPlan,
): MetricsReport {
  try {
    return metricsReport(newer, older, plan);
  } catch (error) {
    if (error instanceof ScrapeError) throw failure(error.message, { cause: error });
    throw error;
  }
}

/** Reads the files in order, and warns about skipped lines. */
async function scrapesOf(files: readonly string[], context: Context): Promise<Scrape[]> {
  const scrapes: Scrape[] = [];
  for (const file of files) scrapes.push(await scrapeOf(file, context));
  return scrapes;
}

/** Tries to reach the same API server again behind a load balancer. */
const MOST_TRIES = 20;

interface ClusterScrapes {
  /** To subtract. */
  readonly older: readonly Scrape[];
  readonly newer: readonly Scrape[];
  /** The time that really passed between the two. */
  readonly seconds?: number;
}

async function scrapesOfCluster(
  cluster: string,
  seconds: number | undefined,
  context: Context,
): Promise<ClusterScrapes> {
  const read = (): Promise<Scrape> =>
    scrapeOf(cluster, context, kubectlGet(cluster, '/metrics', context));
  context.notes.status(`reading the metrics of ${cell(cluster)} …`);
  const first = await read();
  const readAt = context.clock.monotonic();
  if (seconds === undefined) return { older: [], newer: [first] };
  context.notes.status(`reading them again in ${seconds} s …`);
  await setTimeout(seconds * 1000, undefined, { signal: context.signal }).catch(() => undefined);
  context.signal.throwIfAborted();
  for (let tries = 1; tries <= MOST_TRIES; tries++) {
    const second = await read();
    const passed = (context.clock.monotonic() - readAt) / 1000;
    context.notes.clearStatus();
    if (second.servers[0]?.startedAt === first.servers[0]?.startedAt) {
      return { older: [first], newer: [second], seconds: passed };
    }
    if (tries === 1)
      note(context, 'a load balancer answers from several API servers: trying again');
  }
  throw failure(
    `the API server that answered first did not answer again in ${MOST_TRIES} tries: use a context that names one server`,
  );
}

async function scrapeOf(
  file: string,
  context: Context,
  text = streamText(file, context),
): Promise<Scrape> {
  const scrape = await parsed(file, text, context);
  sayFaults(scrape, context);
  const nothing = noListsText(scrape);
  if (nothing !== undefined) throw failure(`${shownName(file)} ${nothing}`);
  return scrape;
}

async function parsed(
  file: string,
  text: AsyncIterable<string>,
  { clock, signal }: Context,
): Promise<Scrape> {
  try {
    return await readScrape(nameOf(file), text, { clock, signal });
  } catch (error) {
    signal.throwIfAborted();
    if (error instanceof CliError) throw error;
    if (error instanceof ScrapeError) {
      throw failure(`${shownName(file)} cannot be read: ${error.message}`, { cause: error });
    }
    const unreadable = new UnreadableFileError(file, whyUnreadable(error, Infinity));
    throw usageError(unreadable.message, { cause: error });
  }
}

const nameOf = (file: string): string => (file === STDIN ? 'stdin' : file);

/** Skipped lines to report one by one; the rest is counted. */
const TOLD_FAULTS = 5;

function sayFaults({ source, faults, faultCount, openEnd }: Scrape, context: Context): void {
  for (const { line, why } of faults.slice(0, TOLD_FAULTS)) {
    warn(context, `${source}:${line}: skipped: ${why}`);
  }
  const more = faultCount - Math.min(faults.length, TOLD_FAULTS);
  if (more > 0) warn(context, `${source}: ${grouped(more)} more lines were skipped`);
  const isTold = faults.some(({ line }) => line === openEnd);
  if (openEnd !== undefined && !isTold) {
    warn(
      context,
      `${source}:${openEnd}: the file does not end in a line break: if it was cut off, its last number may be wrong`,
    );
  }
}
