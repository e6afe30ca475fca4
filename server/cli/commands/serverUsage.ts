/** `usage --context` and `usage --metrics`: what an API server says about its etcd. */
import { cellText } from '#common/text/escape';
import { ruleText } from '#engine/scrape/live/requestsInFlight';
import { isEmptyUsage, serverUsage, type ServerUsage } from '#engine/scrape/storage/serverUsage';
import { STORAGE_ROLES } from '#engine/scrape/names/storageRoles';
import { lacksPermission, LockedOutError } from '#engine/sources/apiServer/client/errors';
import type { Source } from '#engine/sources/source';
import { LISTS_SECRETS } from '#protocol/reports/usage';
import { serverReport } from '#diagnosis/usage/serverReport';
import {
  describeCountedNamespace,
  describeLostGroups,
  resourceToMeasure,
} from '#diagnosis/usage/serverVerdict';
import type { ServerUsagePlan } from '../args/usage';
import { warn, type Context } from '../context';
import { failAfterAnswer } from '../errors/describeError';
import { failure } from '../exit';
import { readScrapeFile } from '../files/readScrapeFile';
import { shownName, streamText } from '../files/readText';
import { handOver } from '../reports/handOver';
import { repeatVerdict } from '../reports/repeatVerdict';
import { sameSourceCommand } from '../sources/sameSourceCommand';
import { sourceName, withSource } from '../sources/session';
import { commandLine } from '../terminal/shell';
import { noteTryingAll, tryAllText } from '../usage/lockedOut';
import { printUsage } from '../usage/printUsage';
import { serverUsageCsv, serverUsageDocument, serverUsageJson } from '../usage/serverFormats';

export async function runServerUsage(plan: ServerUsagePlan, context: Context): Promise<void> {
  const { scrapeFile, top, verbose } = plan;
  if (plan.ignoresExact) {
    warn(
      context,
      'ignoring --exact: an API server reports only estimates, and only for whole resources',
    );
  }

  const usage = await (scrapeFile === undefined
    ? askServer(plan, context)
    : readFile(scrapeFile, context));
  const gaps = [...describeCountedNamespace(usage), ...describeLostGroups(usage)];
  if (plan.output === 'csv') for (const gap of gaps) warn(context, gap);
  const now = context.clock.now();
  const reported = serverReport(usage, { top, now, isBrief: !verbose });
  const steps = measureSteps(usage, plan, context);
  const report = { ...reported, verdict: [...reported.verdict, ...steps] };
  const formats = {
    table: () => printUsage(report, verbose, context.rows),
    csv: () => serverUsageCsv(usage),
    json: () => serverUsageJson(usage, now),
  };
  const text = formats[plan.output]();
  await context.rows.write(text);
  handOver(context, () => ({ kind: 'usage', document: serverUsageDocument(usage, now) }));
  if (plan.output === 'table') repeatVerdict(text, [report], context);
  else for (const step of steps) context.notes.line(step);
}

/** Names the command that measures a resource, if the report does not show the largest one. */
function measureSteps(usage: ServerUsage, plan: ServerUsagePlan, context: Context): string[] {
  const resource = resourceToMeasure(usage);
  if (resource === undefined) return [];

  const scope = usage.namespace === undefined ? [] : ['-n', usage.namespace];

  // A saved scrape does not say which context it came from.
  const command =
    plan.scrapeFile === undefined
      ? sameSourceCommand(['usage', resource, ...scope], context)
      : commandLine(['usage', resource, '--context', 'NAME'], context.invocation);
  return [`To measure a resource, run: ${command}`];
}

function askServer(plan: ServerUsagePlan, context: Context): Promise<ServerUsage> {
  const { connection, triesAll } = plan;
  return withSource(connection, context, async (source) => {
    if (source.reportedUsage === undefined) throw failure('this needs a kubeconfig context');

    context.notes.status(`asking ${cellText(sourceName(source, connection))} …`);
    const onCoreError = failAfterAnswer(context);
    const options = {
      onCoreError,
      ...(triesAll && { mayCountAll: true, onLockedOut: noteTryingAll(context) }),
    };
    const usage = await source.reportedUsage(context.signal, options).catch((error: unknown) => {
      throw error instanceof LockedOutError ? lockedOutFailure(error, source, context) : error;
    });
    context.notes.clearStatus();
    return usage;
  });
}

function lockedOutFailure(cause: LockedOutError, source: Source, context: Context): Error {
  const refusal = cause.message.replace(/\.$/, '');
  const tryAll = tryAllText(sameSourceCommand(['usage', '--yes'], context));

  // No role helps if a gateway blocks the metrics.
  const role = lacksPermission(cause) ? ` This account needs ${ruleText('/metrics')}.` : '';
  const words = ['usage', '-n', source.defaultNamespace ?? 'NAMESPACE'];
  const measureOne = `To see what fills your namespace (this ${LISTS_SECRETS}), run: ${sameSourceCommand(words, context)}`;
  return failure(`${refusal}.${role} ${tryAll}\n${measureOne}`, { cause });
}

async function readFile(file: string, context: Context): Promise<ServerUsage> {
  const usage = serverUsage(
    await readScrapeFile(file, streamText(file, context), context, STORAGE_ROLES),
  );
  if (!isEmptyUsage(usage)) return usage;

  throw failure(
    `${shownName(file)} has no counts of stored objects or of writes: use the output of "kubectl get --raw /metrics", its lines with apiserver_storage_objects, etcd's /metrics, "etcdctl endpoint status -w json", or lines with a count and then a resource`,
  );
}
