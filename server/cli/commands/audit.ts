/** `audit`: whose lists load the API server, and what they cost etcd. */
import { ANONYMIZED_NOTE, anonymizeGroup, Anonymizer } from '../../reports/audit/anonymize';
import { CallerTally } from '../../reports/audit/callers';
import { requestsOf } from '../../reports/audit/loggedRequest';
import { rankCallers } from '../../reports/audit/rankCallers';
import { bytesText, counted, thousands } from '../../common/text/numbers';
import { Turns } from '../../common/turns';
import { GzipError } from '../../common/unpackGzip';
import { LineSplitter } from '../../metrics/scrape/lineSplitter';
import type { AuditPlan } from '../args/plan';
import { auditFacts, noteFacts } from '../audit/auditFacts';
import { auditCsv, auditJson, auditText, type AuditReport } from '../audit/report';
import { ClusterInputs } from '../clusterInputs';
import { note, warn, type Context } from '../context';
import { failure, usageError, type CliError } from '../exit';
import { interruptible } from '../interruptible';
import { shownName, STDIN } from '../readText';
import { streamText } from '../streamText';
import { whyUnreadable } from '../../notices/unreadableFile';

/** Returns what messages call a file. */
type NameFile = (path: string) => string;

/** Paths often name a cluster or a person, so `--anonymize` numbers the files, logs first. */
function fileNamer({ anonymizes, files, server: { metricsFile } }: AuditPlan): NameFile {
  if (!anonymizes) return shownName;
  const anonymizer = new Anonymizer();
  const nameFile: NameFile = (path) => (path === STDIN ? shownName(path) : anonymizer.file(path));
  for (const path of metricsFile === undefined ? files : [...files, metricsFile]) nameFile(path);
  return nameFile;
}

export async function runAudit(plan: AuditPlan, context: Context): Promise<void> {
  const nameFile = fileNamer(plan);
  const inputs = new ClusterInputs(plan, context, {
    readsObjects: true,
    nameFile: plan.anonymizes ? nameFile : undefined,
  });
  await inputs.readFiles();
  const tally = new CallerTally();
  const cut = await readLogs(plan.files, nameFile, tally, context);
  context.notes.clearStatus();
  const { report } = tally;
  if (report.requests === 0) throw cut ?? failure(NO_REQUESTS);
  warnOfUngrouped(report.ungrouped, context);
  const facts = await auditFacts(report, plan, inputs, context).finally(() => {
    inputs.close();
  });
  const { stored } = facts;
  const groups = await interruptible(() => rankCallers(report, { facts, stored }), context.signal);
  await printReport({ ...report, groups }, plan, context);
  if (stored.size === 0 && plan.output === 'table') note(context, NO_COUNTS);
  noteFacts(facts, groups, plan, context);
  if (cut !== undefined) throw cut;
}

const NO_REQUESTS =
  'no list, watch or get was found: audit needs an audit log (JSON lines), or a log of kube-apiserver with -v=3';

function warnOfUngrouped(count: number, context: Context): void {
  if (count === 0) return;
  warn(
    context,
    `${thousands(count)} requests are not shown: the log has too many different callers and requests`,
  );
}

async function printReport(report: AuditReport, plan: AuditPlan, context: Context): Promise<void> {
  const anonymizer = new Anonymizer();
  const groups = plan.anonymizes
    ? report.groups.map((group) => anonymizeGroup(group, anonymizer))
    : report.groups;
  const printed = { json: auditJson, csv: auditCsv, table: auditText }[plan.output];
  await context.rows.write(printed({ ...report, groups }, plan.top));
  if (plan.anonymizes) note(context, ANONYMIZED_NOTE);
}

const NO_COUNTS =
  'to see the keys and bytes, add --endpoints, or --metrics with a file from "kubectl get --raw /metrics"';

/** Returns the error that ends the command if a gzip file is cut off. Its whole lines are counted. */
async function readLogs(
  files: readonly string[],
  nameFile: NameFile,
  tally: CallerTally,
  context: Context,
): Promise<CliError | undefined> {
  const cut: string[] = [];
  for (const file of files) {
    try {
      await readLog(file, nameFile, tally, context);
    } catch (error) {
      const { cause } = error as Error;
      if (!(cause instanceof GzipError && cause.isCut)) throw error;
      cut.push(nameFile(file));
    }
  }
  if (cut.length === 0) return undefined;
  return usageError(
    `${cut.join(', ')}: the gzip file is cut off, so the requests after the cut are missing`,
  );
}

async function readLog(
  file: string,
  nameFile: NameFile,
  tally: CallerTally,
  context: Context,
): Promise<void> {
  const turns = new Turns(context.clock);
  let unread = 0;
  const lines = new LineSplitter(({ text }) => {
    const requests = requestsOf(text);
    if (requests === undefined) unread++;
    for (const request of requests ?? []) tally.add(request);
  });
  let characters = 0;
  for await (const piece of textOf(file, nameFile, context)) {
    lines.push(piece);
    characters += piece.length;
    if (!turns.due()) continue;
    context.notes.status(`reading ${nameFile(file)}: ${bytesText(characters)} …`);
    await turns.give();
    context.signal.throwIfAborted();
  }
  lines.end();
  if (unread > 0) {
    warn(context, `${nameFile(file)}: skipped ${counted(unread, 'unreadable line')}`);
  }
}

async function* textOf(file: string, nameFile: NameFile, context: Context): AsyncGenerator<string> {
  try {
    yield* streamText(file, context);
  } catch (error) {
    context.signal.throwIfAborted();
    const why = whyUnreadable(error, Infinity);
    throw usageError(`${nameFile(file)} cannot be read: ${why}`, { cause: error });
  }
}
