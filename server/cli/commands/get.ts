/** `get`: one page of a list, a list to its end, or one object. */
import { TokenLoopError } from '../../lists/errors';
import {
  checkRequest,
  prepareList,
  storeConfig,
  type PreparedList,
  type NonObjectCounts,
} from '../../lists/prepare';
import { runList, type ListHandlers, type ListOutcome, type Page } from '../../lists/run';
import { isStoreError } from '../../store/errors';
import { ListFailedError, type ListStore } from '../../store/interfaces';
import type { StoredValue } from '../../targets/target';
import type { GetPlan } from '../args/plan';
import { commandError } from '../commandError';
import { closedByReader, warn, type Context } from '../context';
import { emptyRootSentence } from '../describeError';
import { CliError, failure } from '../exit';
import { estimateBefore, sayAgainst } from '../explain/estimateGet';
import { noticePrinter } from '../notices';
import type { RowWriter } from '../output/rows';
import { keyText } from '../output/text';
import { SkippedObjects } from '../output/unreadable';
import { rowWriter } from '../output/writers';
import { thousands } from '../quantities';
import { plural } from '../receiptText';
import { Reporter } from '../reporter';
import { withStore } from '../withStore';
import { listEngine, withSession, type CommandSession } from '../session';
import { continueCommand } from '../shell';
import { makeStyle, wantsColour } from '../style';
import { isUnreadable, unreadableText } from '../unreadableObjects';

export async function runGet(plan: GetPlan, context: Context): Promise<void> {
  // A bad request needs no password and no connection.
  checkRequest(plan.request);
  await withSession(plan, context, (session) => getOn(session, plan, context));
}

/** Resolves with the token that the list ended with, empty at its end. */
export async function getOn(
  session: CommandSession,
  plan: GetPlan,
  context: Context,
): Promise<string> {
  const { request, output, gates } = plan;
  const showsKeysOnly = output === 'table' || output === 'name';
  const showsWholeObject = ['json', 'yaml', 'ndjson'].includes(output);
  const list = await prepareList(request, session, {
    signal: context.signal,
    notice: noticePrinter(context),
    needsContent: !showsKeysOnly,
    // One object is shown as far as it can be read.
    allowDamaged: request.name !== undefined && showsWholeObject,
  });
  const estimate = plan.explain ? await estimateBefore(plan, session, context) : undefined;
  const nonObjects: NonObjectCounts = { values: 0, encoded: 0 };
  const config = storeConfig(list, session, listEngine(session, gates, context), nonObjects);
  const served = { plan, context, name: list.target.name, features: session.features };
  try {
    return await withStore(served, config, async (store) => {
      const reporter = new Reporter(context, plan.receipt, list.options.predicate.limit);
      const outcome = await listFrom(store, { session, list, plan, context, reporter, nonObjects });
      const { total } = outcome.totals;
      if (estimate !== undefined && total !== undefined) {
        sayAgainst(estimate, reporter.spent, total, plan, context);
      }
      sayEnd(list, outcome, plan, context);
      return outcome.last?.continueToken ?? '';
    });
  } catch (error) {
    throw withoutSkipHint(plan, error);
  }
}

interface Listing {
  readonly session: CommandSession;
  readonly list: PreparedList;
  readonly plan: GetPlan;
  readonly context: Context;
  readonly reporter: Reporter;
  readonly nonObjects: NonObjectCounts;
}

/** Writes the rows and the receipt. Throws what the list failed with. */
async function listFrom(
  store: ListStore<StoredValue>,
  { session, list, plan, context, reporter, nonObjects }: Listing,
): Promise<ListOutcome> {
  const { signal } = context;
  const writer = writerOf(list, plan, context);
  const skipped = new SkippedObjects((text) => {
    warn(context, text);
  });
  const outcome = await runList(list, eventsOf(writer, skipped, reporter, context), {
    signal,
    store,
    nonObjects,
    etcd: session.reader,
    servedFrom: plan.serveFrom.kind === 'etcd' ? 'etcd' : 'watchCache',
  });
  skipped.end();
  try {
    signal.throwIfAborted();
    if (outcome.error !== undefined) {
      if (outcome.error instanceof ListFailedError) await writer.fail();
      throw outcome.error;
    }
    if (outcome.last !== undefined) await writer.end(outcome.last);
  } catch (error) {
    if (!closedByReader(signal)) sayFailure(error, outcome, plan, context, reporter);
    throw error;
  }
  if (!closedByReader(signal)) reporter.finish(outcome.totals);
  return outcome;
}

function eventsOf(
  writer: RowWriter,
  skipped: SkippedObjects,
  reporter: Reporter,
  context: Context,
): ListHandlers {
  return {
    notice: noticePrinter(context),
    rows: (items) => writer.rows(items),
    request: (record, state) => {
      reporter.request(record, state);
    },
    page: async ({ unreadable }) => {
      context.notes.clearStatus();
      await writer.pageEnd();
      for (const { key, error } of unreadable) skipped.add(key, error);
    },
  };
}

function writerOf({ target }: PreparedList, plan: GetPlan, context: Context): RowWriter {
  const { request, output, showSecrets, showManagedFields } = plan;
  const single = request.name !== undefined;
  return rowWriter(
    {
      output,
      kind: target.kind,
      columns: target.columns,
      single,
      namespaces: target.namespaced && (request.namespace === '' || single),
      showSecrets,
      showManagedFields,
      skipUnreadable: request.skipUnreadable && !single,
      terminal: context.rows.isTTY,
      style: makeStyle(wantsColour(context.rows.isTTY, context.env)),
      clock: context.clock,
      group: target.groupResource.group,
      notice: (text) => {
        warn(context, text);
      },
    },
    (text) => context.rows.write(text),
  );
}

/** Prints the totals of a failed list, and the command that continues it. */
function sayFailure(
  error: unknown,
  { totals, page }: ListOutcome,
  { receipt }: GetPlan,
  context: Context,
  reporter: Reporter,
): void {
  const token = mayGoOn(error) ? page.token : '';
  totals.failed(commandError(error), token);
  reporter.finish(totals);
  if (token !== '' && receipt === 'text') {
    context.notes.line(resumeLine(token, page.rows, context));
  }
}

/** Whether a retry of the failed page may succeed. */
function mayGoOn(error: unknown): boolean {
  const cause = error instanceof ListFailedError ? error.cause : error;
  // These errors are permanent.
  if (cause instanceof TokenLoopError || cause instanceof CliError) return false;
  return !isStoreError(cause, 'expired') && !isStoreError(cause, 'expiredWithContinue');
}

/** Prints what is missing, and the command that continues the list. */
function sayEnd(
  { target, keyPrefix }: PreparedList,
  { last, rows, skipped, emptyRoot }: ListOutcome,
  { receipt }: GetPlan,
  context: Context,
): void {
  if (last === undefined) return;
  if (rows === 0) {
    const what = target.kind === 'values' ? `keys below ${keyText(keyPrefix)}` : target.name;
    context.notes.line(
      skipped === 0
        ? `no ${what} found`
        : `no ${what} that can be read: ${thousands(skipped)} left out`,
    );
    if (emptyRoot !== undefined) context.notes.line(emptyRootSentence(emptyRoot));
  }
  if (last.continueToken === '' || receipt === 'json') return;
  for (const line of continueLines(last, context)) context.notes.line(line);
}

/** Drops the advice to skip unreadable objects where that is impossible. */
function withoutSkipHint({ request, serveFrom }: GetPlan, error: unknown): unknown {
  const cause = error instanceof ListFailedError ? error.cause : error;
  if (!isUnreadable(cause)) return error;
  if (request.name !== undefined) return failure(unreadableText(cause, ''), { cause: error });
  if (serveFrom.kind === 'etcd') return error;
  return failure(unreadableText(cause, WHOLE_CACHE), { cause: error });
}

const WHOLE_CACHE = 'a watch cache needs all objects of a resource: list from etcd';

/** Explains the continue token of a list that has more. */
function continueLines(
  { continueToken, resourceVersion, lastKey }: Page,
  { invocation, style }: Pick<Context, 'invocation' | 'style'>,
): string[] {
  const start = lastKey === undefined ? 'at its start key' : `right after ${keyText(lastKey)}`;
  return [
    `${style.bold('more follow, continue token:')} ${continueToken}`,
    `  revision ${resourceVersion}, starting ${start}`,
    `  expires (410) once etcd compacts revision ${resourceVersion}`,
    `  next page: ${continueCommand(invocation, continueToken)}`,
  ];
}

/** The command that continues a list after an error; `written` is the number of rows already printed from its last page. */
function resumeLine(
  token: string,
  written: number,
  { invocation, style }: Pick<Context, 'invocation' | 'style'>,
): string {
  const again = written === 0 ? '' : `, which prints ${plural(written, 'row')} again`;
  const command = continueCommand(invocation, token);
  return `${style.bold(`to resume${again}:`)} ${command}`;
}
