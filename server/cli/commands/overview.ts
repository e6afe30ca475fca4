/** `overview`: the answers of `metrics` and `usage`, on one screen. */
import { lineWidth } from '#common/text/wrapText';
import { overviewTitle, type Overview, type OverviewPart } from '#protocol/reports/overview';
import { anonymizeReading } from '#diagnosis/overview/anonymizeReading';
import { overviewReport } from '#diagnosis/overview/overviewReport';
import { printOverview } from '#diagnosis/overview/printOverview';
import { coverageOf } from '#diagnosis/usage/describeMembers';
import { readOverview, type OverviewReading } from '#engine/sources/readOverview';
import type { OverviewPlan } from '../args/overview';
import { note, type Context } from '../context';
import { ExitCode } from '../exit';
import { handOver } from '../reports/handOver';
import { warnIfNotReady, writeAnswer } from '../reports/liveServer';
import { overviewDocument, type PartCommands } from '../reports/overviewDocument';
import { pageHtml } from '../reports/pageHtml';
import { repeatVerdict } from '../reports/repeatVerdict';
import { noteCoverage } from '../sources/noteCoverage';
import { sameSourceCommand } from '../sources/sameSourceCommand';
import { sourceName, withSource } from '../sources/session';
import { commandLine } from '../terminal/shell';
import { tryAllText } from '../usage/lockedOut';

export async function runOverview(plan: OverviewPlan, context: Context): Promise<ExitCode> {
  const { connection, seconds, anonymize } = plan;
  const { clock, signal, notes } = context;
  const onReadiness = warnIfNotReady(context);
  let isReady = false;
  const shown = <R extends OverviewReading>(read: R): R =>
    anonymize ? anonymizeReading(read) : read;
  const read = await withSource({ ...connection, explainsSplit: true }, context, (source) =>
    readOverview(source, {
      name: plan.isDemo ? 'the demo cluster' : sourceName(source, connection),
      // A file can be read whole without loading an etcd.
      isExact: connection.snapshot !== undefined,
      seconds,
      clock,
      signal,
      onProgress: (text) => notes.status(`${text} …`),
      onPart: (part) => {
        const { health } = shown(part);
        if (health !== undefined) onReadiness(health);
        isReady = health?.readiness.isReady === true;
      },
    }),
  ).catch((error: unknown) => {
    if (isReady) note(context, 'the API server is ready');
    throw error;
  });
  notes.clearStatus();
  const reading = shown(read);
  const report = overviewReport(
    reading,
    plan.isDemo ? await demoLoad(anonymize, context) : undefined,
  );
  const commands = commandsFor(plan, context);
  const isLockedOut = 'noUsage' in read && read.noUsage.isLockedOut === true;
  const untried = isLockedOut ? [tryAllText(`${commands.usage} --yes`)] : [];
  const overview = { ...report, blindSpots: [...report.blindSpots, ...untried] };
  const document = overviewDocument(overview, commands);
  const formats = {
    table: () => printOverview(overview, commands, lineWidth(context.rows)),
    json: () => `${JSON.stringify(document, null, 2)}\n`,
    html: () => overviewHtml(overview, reading.name),
  };
  const output = await formats[plan.output]();
  await writeAnswer(output, context);
  handOver(context, () => ({ kind: 'overview', document }));
  if ('etcdUsage' in read && !anonymize) noteCoverage(coverageOf(read.etcdUsage), context);
  if (plan.output === 'table') repeatVerdict(output, overview.parts, context);
  return overview.parts.length === 0 ? ExitCode.failed : ExitCode.done;
}

/** Reports the load in the demo's sample audit log. Imports its code late, since it needs all of `audit`. */
async function demoLoad(anonymize: boolean, { clock, signal }: Context): Promise<OverviewPart> {
  const { sampleLoad } = await import('#diagnosis/overview/sampleLoad');
  const { sampleLogStream } = await import('#engine/sources/demo/sampleAuditLog');
  return sampleLoad({ stdin: sampleLogStream, clock, signal, anonymize });
}

function commandsFor(plan: OverviewPlan, context: Context): PartCommands {
  // The source's flags would show the names that --anonymize hides.
  const command = (...words: string[]): string =>
    plan.anonymize ? commandLine(words, context.invocation) : sameSourceCommand(words, context);
  return {
    load: plan.isDemo ? command('audit') : `${command('metrics')} --interval=${plan.seconds}s`,
    usage: command('usage'),
  };
}

function overviewHtml(report: Overview, name: string): Promise<string> {
  const answers = [report.missing ?? [], ...report.parts.map(({ verdict }) => verdict)].flat();
  return pageHtml('overview', { title: overviewTitle(name), report }, answers.join(' '));
}
