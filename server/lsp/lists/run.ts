/** Handles `etcdList/list`: reads a run's pages, sends events meanwhile, and answers with the run's record. */
import type { Clock } from '#common/time/clock';
import { counted } from '#common/text/numbers';
import { asksEachKind } from '#protocol/connections/sources';
import type { ListDone, ListParams, Taken } from '#protocol/model';
import type { ConfirmRead } from '#protocol/queries/unlimited';
import type { OpenConnection } from '../connections/openConnection';
import { badRequest, isEtcdFailure } from '../editor/failures';
import type { Progress, StartProgress } from '../editor/progress';
import type { Router } from '../requests/router';
import { RecentLists, type ChangedObjects } from '../connections/known/changedObjects';
import { EtcdCosts } from './etcdCosts';
import { describeListFailure, list, type ListDeps, type OpenRun } from './list';
import { ListEventSender, type SendEvents } from './listEventSender';
import { ReadGuard } from './readGuard';
import { originOf, RunRecorder } from './runRecorder';

export interface RunDeps extends ListDeps {
  readonly sendEvents: SendEvents;
  /** Registers the handler for `etcdList/taken`. */
  readonly onTaken: (take: (taken: Taken) => void) => void;
  readonly startProgress: StartProgress;
  readonly confirmRead: ConfirmRead;
}

/** The panel shows the progress at once. The spinner in the status bar would slow a short list. */
const PROGRESS_DELAY_MS = 3000;
/** VS Code draws its status bar again for each report of progress. */
const PROGRESS_EVERY_MS = 500;

export function registerRuns(router: Router, deps: RunDeps): void {
  const running = new Map<string, ListEventSender>();
  const costs = new EtcdCosts(deps);
  router.handle('etcdList/etcdCost', ({ listId, hasChart }) => costs.workOut(listId, hasChart));
  deps.onTaken(({ listId, seq }) => running.get(listId)?.acknowledge(seq));
  router.handle('etcdList/list', async (params, { signal, connection }) => {
    if (running.has(params.listId)) {
      throw badRequest('A list with this listId is already running: wait for its end, or stop it.');
    }

    const recorder = new RunRecorder(params, originOf(connection, deps.clock));
    const isShown = params.follow && params.silent !== true;
    const progress = isShown
      ? deps.startProgress('Fetching all pages', true, PROGRESS_DELAY_MS)
      : undefined;

    const stopped = progress ? AbortSignal.any([signal, progress.signal]) : signal;
    const guard = new ReadGuard(params, deps.holder.handle, deps.confirmRead, stopped);
    const { signal: stop } = guard;

    // Stopping also ends a list that waits for its client.
    const ackSignal = params.acknowledged === true ? stop : undefined;
    const events = new ListEventSender(params.listId, deps.sendEvents, deps.clock, ackSignal);
    running.set(params.listId, events);
    const run: OpenRun = {
      params,
      connection,
      recorder,
      events,
      costs,
      guard,
      basis: costs.basisFor(params, connection),
      listed: keepForWatch(params, connection),
      reportRows: rowReporter(progress, deps.clock),
    };
    const read = (): Promise<ListDone> => readRun(run, deps);
    try {
      return await (connection.turns?.list(read, stop) ?? read());
    } finally {
      // A notice may also explain an error, as when discovery failed for the resource's group.
      await events.drain();
      events.dispose();
      running.delete(params.listId);
      progress?.end();
    }
  });
}

/** Reads the pages that the client asked for. Rejects only if the first of them could not begin. */
async function readRun(run: OpenRun, deps: ListDeps): Promise<ListDone> {
  const { params, connection, recorder, events, costs, basis } = run;
  const { follow, pages = 1 } = params;
  if (recorder.soFar) events.totals(recorder.soFar);

  // The engine follows the tokens of a list that is read to its end.
  const lists = follow ? 1 : pages;
  let last = await list(run, deps);
  for (let n = 1; n < lists && !last.failure && recorder.nextToken !== undefined; n++) {
    try {
      last = await list(run, deps);
    } catch (error) {
      // The earlier pages have sent their rows, so they need their record.
      last = { ...last, failure: describeListFailure(error, connection) };
    }
  }

  const { failure, ...facts } = last;
  const isDeclined = failure && run.guard.isDeclined;
  const record = recorder.end(isDeclined ? { ...failure, isDeclined } : failure);
  if (basis) costs.keep(record, basis, connection);
  if (failure && isEtcdFailure(failure)) deps.log.warn(`etcdList/list: ${failure.sentence}`);
  return {
    ...record,
    ...facts,
    ...(connection.damage !== undefined && { damage: connection.damage }),
  };
}

/**
 * Returns a function that reports the number of rows as progress, at most every
 * `PROGRESS_EVERY_MS`.
 */
function rowReporter(progress: Progress | undefined, clock: Clock) {
  let reportedAt = -Infinity;
  return (rows: number, isLast: boolean): void => {
    if (!isLast && clock.monotonic() - reportedAt < PROGRESS_EVERY_MS) return;

    reportedAt = clock.monotonic();
    progress?.report(counted(rows, 'row'));
  };
}

/** Returns where to keep a list's objects, so that Watch can name their first change. Undefined if no watch can follow. */
function keepForWatch(params: ListParams, connection: OpenConnection): ChangedObjects | undefined {
  const isOfPanel = params.silent !== true;
  const canWatch =
    connection.source.cannot.changes === undefined &&
    !asksEachKind(params.query, connection.source);
  if (!isOfPanel || !canWatch) return undefined;

  connection.listed ??= new RecentLists();
  return connection.listed.forList(params);
}
