/** `compare`: one list in several ways at one revision, side by side. */
import { counted } from '#common/text/numbers';
import { withoutWebTokens } from '#common/secrets/webTokens';
import { indentedJson } from '#engine/kube/print/json';
import { compareWays } from '#explain/compare/compare';
import { describeComparison, medianOf } from '#explain/compare/describeComparison';
import { forecastOf } from '#explain/compare/forecast';
import {
  ComparisonFailedError,
  overFetched,
  type ComparedWay,
  type Comparison,
  type RunFigures,
} from '#explain/compare/model';
import { describeForecast } from '#explain/compare/describeForecast';
import { comparisonFailure, hasFigures, type ComparedSubject } from '#explain/compare/words';
import { sampleKeys } from '#explain/answer/measure/measure';
import type { Report } from '#protocol/reports/report';
import { probeRangeStream } from '#engine/etcd/probe';
import { checkListRequest, storeConfig, type PreparedList } from '#engine/lists/prepare';
import { isPrefix } from '#engine/lists/request';
import type { EtcdAccess } from '#engine/sources/source';
import { createStore } from '#engine/store/list/list';
import { isUnfiltered } from '#engine/store/items/predicate';
import type { StoredValue } from '#engine/lists/targets/target';
import { roundMs } from '#engine/store/receipt/receiptForm';
import type { ComparePlan } from '../args/compare';
import { createProgress } from '../compare/progress';
import { reportText } from '../compare/reportText';
import { closedByReader, note, type Context } from '../context';
import { isUnreadable } from '#engine/store/errors';
import { unreadableText } from '../errors/describeError';
import { noteEmptyRoot, noticePrinter } from '../notes/notices';
import { CliError, ExitCode, failure, usageError } from '../exit';
import { kindNames } from '#engine/lists/targets/kindNames';
import { unrunServerText } from '#protocol/wording/planLines';
import { UserServer } from '../receipts/userServer';
import { repeatVerdict } from '../reports/repeatVerdict';
import { sameSourceCommand } from '../sources/sameSourceCommand';
import { listEngine, requireEtcd, withSession, type CommandSession } from '../sources/session';

interface CompareJob {
  readonly plan: ComparePlan;
  readonly context: Context;
  readonly session: CommandSession;
  readonly access: EtcdAccess;
  readonly prepared: PreparedList;
  readonly subject: ComparedSubject;
  readonly userServer: UserServer;
}

export async function runCompare(plan: ComparePlan, context: Context): Promise<ExitCode> {
  if (!plan.yes && context.confirm === undefined) {
    throw usageError('compare asks before it reads, and there is no terminal: use --yes');
  }

  checkListRequest(plan.request);
  return withSession(plan, context, async (session) => {
    const options = { signal: context.signal, notice: noticePrinter(context) };
    const access = requireEtcd(session.source);
    const prepared = await session.source.prepare(plan.request, options);
    if (!prepared.options.recursive) {
      throw usageError('this field selector names one object: there is only one way to read it');
    }

    const filtered = !isUnfiltered(prepared.options.predicate);
    const subject = {
      source: 'this etcd',
      filtered,
      toTheEnd: plan.toTheEnd,
      howToRepeat: 'add --repeat=5',
    };
    const userServer = new UserServer(session.source, plan, context);
    if (plan.output !== 'json') userServer.askBeside(prepared);

    const job = { plan, context, session, access, prepared, subject, userServer };
    if (await confirmComparison(job)) await compare(job);
    else context.notes.line('not compared');
    return ExitCode.done;
  });
}

/** Prints what each read method would cost, and asks whether to go on. True at once with `--yes` or no terminal. */
async function confirmComparison(job: CompareJob): Promise<boolean> {
  const { plan, context, prepared, session, subject } = job;
  const { target } = prepared;
  context.notes.status('counting and sampling the keys …');
  const sample = await sampleKeys(prepared, job.access, context.signal);
  const { limit, ways, rounds } = plan;
  const lacksStream = ways.includes('stream') && (await refusesStream(job));
  const forecasts = forecastOf(sample, { ...subject, ways, limit: Number(limit), lacksStream });
  printAsNotes(describeForecast(forecasts, sample, subject, rounds), context);
  if (sample.keys === 0 && mayBeKey(plan)) {
    note(context, `${MAYBE_KEY}: ${sameSourceCommand(['get', plan.request.resource], context)}`);
  }

  if (sample.keys === 0 && target.kind === 'objects') await noteEmptyRoot(session.source, context);
  if (plan.yes || context.confirm === undefined) return true;

  const times = rounds === 1 ? '' : `, each ${rounds} times`;
  const possible = forecasts.filter(({ estimate }) => estimate);
  return context.confirm(`Read it in ${counted(possible.length, 'way')}${times}? [y/N] `);
}

async function refusesStream({ access, prepared, context }: CompareJob): Promise<boolean> {
  const { signal } = context;
  const { answer } = await probeRangeStream(access.reader, prepared.keyPrefix, { signal });
  return answer === 'notSupported';
}

/** Whether the argument could name a single key, which `get` would read. */
function mayBeKey({ request }: ComparePlan): boolean {
  return isPrefix(request) && !request.resource.endsWith('/');
}

const MAYBE_KEY = 'no keys have this prefix; to read a single key';

function printAsNotes(report: Report, { notes }: Context): void {
  for (const line of reportText(report, notes).split('\n')) notes.line(line);
}

async function compare(job: CompareJob): Promise<void> {
  const { plan, context, session, access, prepared } = job;
  const { ways, rounds } = plan;
  const progress = createProgress(plan, context);
  try {
    const engine = listEngine(session, plan.gates, context);
    const store = createStore(storeConfig(prepared, access, engine));
    const list = { ...prepared, store, toEnd: plan.toTheEnd };
    const valueOf = ({ value }: StoredValue): Uint8Array => value;
    const hooks = { signal: context.signal, ...progress };
    const comparison = await compareWays({ list, ways, rounds, valueOf }, hooks);
    await printComparison(job, comparison);
  } catch (error) {
    if (!(error instanceof ComparisonFailedError)) throw error;

    printPartialComparison(job, error.comparison);
    throw toCliError(error);
  }
}

async function printComparison(
  { plan, context, prepared, subject, userServer }: CompareJob,
  comparison: Comparison,
): Promise<void> {
  context.notes.clearStatus();
  if (plan.output === 'json') {
    const json = comparisonJson(comparison, plan, prepared.target.name);
    await context.rows.write(withoutWebTokens(json));
    return;
  }

  const list = { ...prepared, request: { ...prepared.request, toEnd: plan.toTheEnd } };
  const yours = await userServer.laneOf(list);
  const served = yours && unrunServerText(yours, kindNames(list.target));
  const report = describeComparison(comparison, { ...subject, userServer: served }, true);
  const text = reportText(report, context.rows);
  await context.rows.write(text);
  repeatVerdict(text, [report], context);
}

/** Prints the results so far to standard error, because standard output may be closed by now. */
function printPartialComparison({ context, subject }: CompareJob, comparison: Comparison): void {
  if (closedByReader(context.signal)) return;

  context.notes.clearStatus();
  if (hasFigures(comparison)) printAsNotes(describeComparison(comparison, subject, false), context);
}

function toCliError(failed: ComparisonFailedError): unknown {
  const known = comparisonFailure(failed);
  if (known === undefined) return listFailure(failed.cause);

  const exitCode = known.kind === 'expired' ? ExitCode.expired : ExitCode.failed;
  const code = known.kind === 'differ' ? 'answersDiffer' : known.kind;
  return new CliError(known.sentence, exitCode, { cause: failed.cause, code });
}

/** Rewords the error for unreadable objects, since `compare` has no flag to skip them. Other errors stay. */
function listFailure(cause: unknown): unknown {
  if (!isUnreadable(cause)) return cause;
  return failure(unreadableText(cause, 'compare a namespace or prefix without it'), { cause });
}

/** The output of `compare -o json`. Its form is documented and stable (docs/json.md). */
function comparisonJson(
  { revision, ways, agreed }: Comparison,
  { request, limit, toTheEnd, rounds }: ComparePlan,
  resource: string,
): string {
  return `${indentedJson({
    resource,
    namespace: request.namespace === '' ? null : request.namespace,
    labelSelector: request.labelSelector,
    fieldSelector: request.fieldSelector,
    limit,
    toTheEnd,
    rounds,
    revision: revision === null ? null : revision.toString(),
    agreed,
    ways: ways.map(wayJson),
  })}\n`;
}

function wayJson({ way, figures, durationsMs, unsupported }: ComparedWay) {
  if (unsupported) return { way, supported: false };
  if (figures === undefined) return { way };

  return {
    way,
    ...figuresJson(figures),
    durationMs: roundMs(medianOf(durationsMs)),
    durationsMs: durationsMs.map(roundMs),
  };
}

function figuresJson(figures: RunFigures) {
  const { requests, lists, fetched, examined, evaluated, returned } = figures;
  const { bytes, largestReplyBytes, closedEarly } = figures;
  const counts = { requests, lists, fetched, examined, overFetched: overFetched(figures) };
  return { ...counts, evaluated, returned, bytes, largestReplyBytes, closedEarly };
}
