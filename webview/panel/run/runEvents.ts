/** How the events of a list, and its end, change the run. */
import type { Failure } from '#protocol/messages/errors';
import type { ListDone, ListEvent } from '#protocol/model';
import { listEnding } from '#protocol/messages/failure';
import { isRunning, listsEveryKind, withRecord } from './run';
import type { Run, RunPage, RunRequest } from './run';
import { hasYourServer } from './runPlan';

type Draft = { -readonly [K in keyof Run]: Run[K] };

/**
 * Applies a batch of a list's events to the run. Events of another list, or that come again or too
 * late, change nothing. Arrays are copied once a batch: a followed list may have made tens of
 * thousands of requests.
 */
export function afterEvents(run: Run, events: readonly ListEvent[]): Run {
  if (!isRunning(run)) return run;

  const draft: Draft = { ...run };
  const requests: RunRequest[] = [];
  const pages: RunPage[] = [];
  for (const { listId, seq, body } of events) {
    if (listId !== run.listId || seq < draft.nextSeq) continue;

    // Events are numbered in order, so a gap means that some never arrived.
    draft.lost += seq - draft.nextSeq;
    draft.nextSeq = seq + 1;
    if (body.kind === 'request') {
      const { request, details, done, arriving } = body;
      requests.push({ ...request, ...details, ended: done, arriving });
    } else if (body.kind === 'page') {
      const { page, done, arriving } = body;
      pages.push({ ...page, ended: done, arriving });
    } else take(draft, body);
  }

  if (draft.nextSeq === run.nextSeq) return run;

  if (requests.length > 0) {
    return { ...draft, served: false, requests: withRequests(run.requests, requests) };
  }

  const last = pages.at(-1);
  if (last?.kinds) return { ...draft, pages: [last] };
  if (last) return { ...draft, served: true, pages: withRequests(run.pages, pages) };
  return draft;
}

function take(draft: Draft, body: Exclude<ListEvent['body'], { kind: 'request' | 'page' }>): void {
  switch (body.kind) {
    case 'rows':
      draft.rowChunks = [...draft.rowChunks, body.rows];
      draft.rowCount += body.rows.length;
      return;
    case 'totals':
      draft.total = body.total;
      draft.snapshots = body.snapshots;
      return;
    case 'columns':
      draft.columns = body.columns;
      draft.kind = body.columns.kind ?? null;
      return;
    case 'notice':
      if (body.isProgress) draft.progressNote = body.text;
      else if (body.mixesRevisions) draft.revisionsNote = body.text;

      // Each page may bring the same warning of the API server.
      else draft.notes = [...new Set([...draft.notes, body.text])];
  }
}

function withRequests<R extends { readonly n: number }>(
  before: readonly R[],
  changed: readonly R[],
): R[] {
  const requests = [...before];
  for (const request of changed) {
    // Numbers only grow: what is updated is near the end.
    const at = requests.findLastIndex(({ n }) => n <= request.n);
    if (requests[at]?.n === request.n) requests[at] = request;
    else requests.push(request);
  }

  return requests;
}

/** Ends the run with its record. */
export function afterDone(before: Run, listId: string, done: ListDone): Run {
  if (listId !== before.listId) return before;

  const { commands, otherRoots = [], damage: _, ...record } = done;

  // The phase still shows whether the user pressed Stop.
  const run = ended({ ...withRecord(before, record), phase: before.phase }, record.failure);
  const hasPlan = !listsEveryKind(run) && hasYourServer(run);
  return { ...run, isWorkingOut: !record.failure && hasPlan, commands, otherRoots };
}

/** Ends the run when its list was refused, or its answer will never come. */
export function afterRefusal(run: Run, listId: string, failure: Failure): Run {
  if (listId !== run.listId || !isRunning(run)) return run;
  return ended(run, failure);
}

/** Ends the run, for whatever reason: no more replies will come. */
function ended(run: Run, failure: Failure | undefined): Run {
  const cancelled = failure?.code === 'cancelled';

  // A user who has stopped the list needs no reason.
  const isByUser = run.phase === 'stopping' || failure?.isDeclined;
  const reason = cancelled && !isByUser ? [failure.sentence] : [];
  return {
    ...run,
    phase: listEnding(failure),
    failure: cancelled ? null : (failure ?? null),
    progressNote: undefined,
    ...(failure && { etcdCost: undefined, isWorkingOut: false }),
    notes: [...run.notes, ...reason],
    requests: run.requests.map(asEnded),
    pages: run.pages.map(asEnded),
  };
}

const asEnded = <R extends RunRequest | RunPage>(request: R): R =>
  request.ended ? request : { ...request, ended: true, arriving: undefined };
