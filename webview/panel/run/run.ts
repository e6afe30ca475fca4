/** A run in the panel: its record from the language server, its rows, and what arrives while it is read. */
import type { Arriving } from '#common/text/arrivingText';
import { isEveryKind } from '#common/text/keyPrefix';
import { sampleCost, type OwnReads } from '#common/text/ownReads';
import type { ConnectionHandle } from '#protocol/messages/handle';
import type { Failure } from '#protocol/messages/errors';
import type { EtcdCost } from '#protocol/costs/etcdCost';
import { isOwnRead, listBytes, ownReadsIn } from '#protocol/costs/listCost';
import { isServed, kindsIn, type ServedPage } from '#protocol/costs/served';
import { sameSource, type SourceId } from '#protocol/connections/sources';
import type { ConnectionStatus } from '#protocol/connections/status';
import type {
  Extent,
  HistoryEntry,
  KindNames,
  ListColumns,
  ListQuery,
  ListTotal,
  QueryCommands,
  RequestDetails,
  RequestEntry,
  ListRow,
  RunRecord,
} from '#protocol/model';
import { DAMAGED_RUN, extentOf, nothingRead, toRunRecord } from '#protocol/costs/storedRun';
import { listEnding, type ListEnding } from '#protocol/messages/failure';
import { isOn, type WatchState } from '../watch/watchState';

export type Phase = 'running' | 'stopping' | ListEnding;

/** Why a list was started. */
export type RunCause = 'fresh' | 'nextPage' | 'laterSnapshot' | 'resume';

interface LiveState {
  /** False while its reply is still coming. */
  readonly ended: boolean;
  /** Only while a slow reply arrives. For a stream, it counts all messages. */
  readonly arriving?: Arriving | undefined;
}

export interface RunRequest extends RequestEntry, RequestDetails, LiveState {}

export interface RunPage extends ServedPage, LiveState {}

/** The members of a record that the panel has in another form. */
type Replaced =
  'source' | 'requests' | 'pages' | 'total' | 'bytes' | 'failure' | 'kind' | 'etcdCost';

export interface Run extends Omit<RunRecord, Replaced> {
  /** The last record, to store or to hand back for more pages. Null until the run first ends. */
  readonly record: RunRecord | null;
  readonly extent: Extent;
  /** Rows of two connections are never one list. Null for a run from the history. */
  readonly connectionNumber: number | null;
  /** Null if unknown, as for an older entry of the history. */
  readonly source: SourceId | null;
  /** From `clusterKey`. Absent for a run from the history. */
  readonly cluster?: string;
  /** Of the snapshot that was read. They stay with its rows when another source is opened. */
  readonly damage?: string | undefined;
  readonly writeTime?: string | undefined;
  /** The list goes through an API server: it has `pages` and no `requests`. */
  readonly served: boolean;
  /** Why its last list was started; absent for the first. */
  readonly cause?: RunCause;
  readonly phase: Phase;
  readonly nextSeq: number;
  /** The number of events that never arrived. */
  readonly lost: number;
  readonly requests: readonly RunRequest[];
  readonly pages: readonly RunPage[];
  /** What the language server inferred. That of the earlier pages stays until the new one is here, so that rows do not jump. */
  readonly etcdCost?: EtcdCost | undefined;
  readonly isWorkingOut?: boolean;
  /** The requests before the user last asked for more. */
  readonly requestOffset: number;
  /** Grows by appending; no chunk is ever changed. */
  readonly rowChunks: readonly (readonly ListRow[])[];
  readonly rowCount: number;
  /** The rows before the user last asked for more. */
  readonly rowsBefore: number;
  /** Null until the first totals arrive. */
  readonly total: ListTotal | null;
  /** What the running list reads besides its objects. */
  readonly progressNote?: string | undefined;
  readonly failure: Failure | null;
  readonly commands: QueryCommands | null;
  /** Null until the server sends the columns. */
  readonly columns: ListColumns | null;
  /** Null if the kind is unknown. */
  readonly kind: KindNames | null;
  /** Storage roots that hold keys, where the one that was listed holds none. */
  readonly otherRoots: readonly string[];
  /** A run of the history, or from before a reload: its rows were not kept. */
  readonly past: boolean;
  /** What a past run was opened from. It is stored again as it was. */
  readonly entry?: HistoryEntry;
}

export function freshRun(
  listId: string,
  query: ListQuery,
  follow: boolean,
  connection = '',
  connectionNumber: number | null = null,
): Run {
  return {
    ...nothingRead(),
    record: null,
    listId,
    at: 0,
    connection,
    connectionNumber,
    source: null,
    served: false,
    query,
    follow,
    extent: 1,
    phase: 'running',
    nextSeq: 0,
    lost: 0,
    pages: [],
    requestOffset: 0,
    rowChunks: [],
    rowCount: 0,
    rowsBefore: 0,
    total: null,
    failure: null,
    commands: null,
    columns: null,
    kind: null,
    otherRoots: [],
    past: false,
  };
}

/** Shows a record. The run keeps its rows, all its requests, and the present name of its source. */
export function withRecord(run: Run, record: RunRecord): Run {
  const { listId, connection, source, query, requests, pages } = run;
  const own = { listId, connection, source, query, requests, pages };
  const phase = listEnding(record.failure);
  return {
    ...run,
    ...record,
    ...own,
    record,
    phase,
    failure: phase === 'failed' ? (record.failure ?? null) : null,
    served: isServed(record.total),
    extent: extentOf(record),
  };
}

/** Whether the run asks an API server for each kind in turn. Its only page then stands for all requests. */
export const listsEveryKind = ({ served, query }: Run): boolean => served && isEveryKind(query);

/** The requests that the run sent, to etcd or to an API server. */
export const requestsOf = (run: Run): readonly (RunRequest | RunPage)[] =>
  run.served ? run.pages : run.requests;

/** The run's inferred cost. Undefined while it lacks the run's last list. */
export const wholeEtcdCost = (run: Run): EtcdCost | undefined =>
  isRunning(run) || run.isWorkingOut ? undefined : run.etcdCost;

/** Whether a run through an API server still waits for etcd's pages to be first inferred. */
export const awaitsEtcdCost = (run: Run): boolean =>
  run.served && !run.etcdCost && (isRunning(run) || run.isWorkingOut === true);

/** The reply that is arriving now, if it is slow. */
export const arrivingIn = (run: Run): Arriving | undefined => requestsOf(run).at(-1)?.arriving;

/** The bytes of a request, with those of a message that is still incomplete. */
export const bytesSoFar = ({ bytes, arriving }: RunRequest | RunPage): number =>
  Math.max(bytes, arriving?.received ?? 0);

/** A request for more pages of a run. */
export interface Continuation {
  readonly listId: string;
  /** The pages to read from here on. */
  readonly extent: Extent;
  readonly cause: RunCause;
}

/** Shows that a run goes on. It drops the rows of an interrupted page, which is read again. */
export function continuedRun(before: Run, { listId, extent, cause }: Continuation): Run {
  const run = before.record ? withRecord(before, before.record) : before;
  const rows = cause === 'laterSnapshot' ? run.rowCount : (run.resume?.rows ?? 0);
  return {
    ...run,
    listId,
    follow: extent === 'all',
    extent: extent === 'all' ? extent : run.extent,
    cause,
    phase: 'running',
    nextSeq: 0,
    requestOffset: requestsOf(run).length,
    rowChunks: firstRows(run.rowChunks, rows),
    rowCount: rows,
    rowsBefore: rows,
    isContinued: true,
    failure: null,
    commands: null,
  };
}

/**
 * The run as if it had never been interrupted: a stopped one ends after its last complete page, and
 * a resumed one has read no key twice.
 */
export function completePages(run: Run): Run {
  const { phase, complete, interrupted } = run;
  const wasInterrupted = phase === 'stopped' || (phase === 'done' && interrupted.length > 0);
  if (!wasInterrupted || !complete || isServed(complete)) return run;

  const dropped = new Set(interrupted);
  const requests = run.requests.filter(({ n }) => !dropped.has(n));
  return { ...run, phase: 'done', total: complete, requests, interrupted: [] };
}

/** The revision that the row at this index was listed at; empty where its list has not said it. */
export function revisionAt({ snapshots, total }: Run, index: number): string {
  const next = snapshots.find(({ at }) => index < at);
  const revision = next
    ? next.before
    : (snapshots.at(-1) ?? { revision: total?.resourceVersion }).revision;
  return revision ?? '';
}

/** The row's index in the order of the list; -1 if it is not in this run. */
export function indexOfRow({ rowChunks }: Run, row: ListRow): number {
  let before = 0;
  for (const chunk of rowChunks) {
    const at = chunk.indexOf(row);
    if (at >= 0) return before + at;

    before += chunk.length;
  }

  return -1;
}

function firstRows(chunks: Run['rowChunks'], count: number): Run['rowChunks'] {
  const kept: (readonly ListRow[])[] = [];
  let left = count;
  for (const chunk of chunks) {
    if (left <= 0) break;

    kept.push(chunk.length <= left ? chunk : chunk.slice(0, left));
    left -= chunk.length;
  }

  return kept;
}

/** Transient failures, after which a list can resume. */
const passing: ReadonlySet<string> = new Set<Failure['code']>([
  'etcd',
  'timeout',
  'internal',
  'notConnected',
]);

/** Whether a list that was stopped or broke off can go on after its last whole page. */
export function canResume(run: Run): boolean {
  const { resume, failure, phase, past, rowCount } = run;
  if (past || !resume || rowCount < resume.rows) return false;
  return phase === 'stopped' || (phase === 'failed' && passing.has(failure?.code ?? ''));
}

/** Shows a stored run. */
export function pastRun(entry: HistoryEntry): Run {
  const record = toRunRecord(entry);
  const { query, connection, source = null, follow, requests, pages = [] } = record;
  return {
    ...withRecord(freshRun('', query, follow, connection), record),
    source,
    damage: record.isDamaged && DAMAGED_RUN,
    // An interrupted page was read again if a whole one follows it.
    requestOffset: requests.findLast(({ n }) => !record.interrupted.includes(n))?.n ?? 0,
    requests: requests.map((request) => ({ ...request, ended: true })),
    pages: pages.map((page) => ({ ...page, ended: true })),
    past: true,
    entry,
  };
}

/** Whether the user can continue the run's list with Next page. */
export function hasNextPage(run: Run, status: ConnectionStatus, watch: WatchState): boolean {
  // A watch's rows stay when it is turned off.
  const isWatched = isOn(watch) || watch.rows !== undefined;
  if (isWatched || run.past || isElsewhere(run, status) || listsEveryKind(run)) return false;

  // Stop may come in the first page, or just after the last.
  if (run.phase === 'stopped') return run.complete?.continue !== '';
  return canResume(run) || (run.phase === 'done' && Boolean(run.total?.continue));
}

/** Whether Stop or the limit has ended a list of every kind. It has no token, so it must start again. */
export function isCutOff(run: Run): boolean {
  const hasHitLimit = kindsIn(run.total)?.gaps.some(({ why }) => why === 'limit') ?? false;
  return listsEveryKind(run) && !run.past && (run.phase === 'stopped' || hasHitLimit);
}

/** Whether the run can only go on by listing again, since it has no token. */
export const mustListAgain = (run: Run): boolean =>
  isCutOff(run) ||
  (run.phase === 'stopped' && !run.past && !canResume(run) && run.complete?.continue !== '');

export type RunningRun = Run & { readonly phase: 'running' | 'stopping' };

/**
 * Whether another connection is open than the one that this run asked: behind the same name there may
 * be another etcd by now. A run of the history knows only its source.
 */
export function isElsewhere(run: Run, status: ConnectionStatus): boolean {
  if (status.state !== 'connected') return false;

  const { connectionNumber } = run;
  if (connectionNumber !== null) return status.connectionNumber !== connectionNumber;
  return isOfOtherSource(run, status);
}

/** Whether another source is open than the one that this run read. A reconnect opens the same source. */
export function isOfOtherSource({ connection, source }: Run, status: ConnectionStatus): boolean {
  if (status.state !== 'connected') return false;
  if (source) return !sameSource(source, status.source);

  // An entry without a source is older than contexts and snapshots.
  return status.name !== connection || ['context', 'snapshot'].includes(status.source.kind);
}

/** The handle for all work on a run's rows. */
export function handleOfRun({ connectionNumber, connection, source }: Run): ConnectionHandle {
  return { number: connectionNumber, name: connection, source };
}

/** Equal for two connections if a command for one reads the cluster of the other. */
export function clusterKey(status: ConnectionStatus): string {
  if (status.state !== 'connected') return '';

  const { source, endpoints, root, fingerprint, replaced } = status;
  return JSON.stringify([source, endpoints, root, fingerprint, replaced?.at]);
}

export const isRunning = (run: Run | null): run is RunningRun =>
  run !== null && (run.phase === 'running' || run.phase === 'stopping');

/** Whether the run shows another list than before. Runs from history have no id, so they are compared by identity. */
export const isOtherList = (run: Run, previous: Run | null): boolean =>
  run.past ? run !== previous : run.listId !== previous?.listId;

/** Whether a list ended since the last frame. It may also have started since then. */
export const hasEnded = (run: Run, previous: Run | null): boolean =>
  !isRunning(run) && (isRunning(previous) || isOtherList(run, previous));

/** Operations that only count or ask the revision; their keys are not objects of the list. */
const countingOperations: ReadonlySet<string> = new Set([
  'listWithCount',
  'getCurrentResourceVersion',
]);

/** The record's bytes, without samples. Undefined while the run is read, and for an older entry of the history. */
export const recordedBytes = (run: Run): number | undefined =>
  run.record && !isRunning(run) ? listBytes(run.record) : undefined;

/** What the list has cost, without our own reads. */
export interface RunProgress {
  readonly requests: number;
  /** Keys read from etcd. It means nothing for a list through an API server. */
  readonly fetched: number;
  readonly returned: number;
  readonly bytes: number;
  readonly durationMs: number;
}

/** Adds up a run's requests, keys, rows, bytes and time so far. */
export function progressOf(run: Run): RunProgress {
  let fetched = 0;
  let size = 0;
  let durationMs = 0;
  const requests = run.served ? run.pages : run.requests.filter((request) => !isOwnRead(request));
  for (const request of requests) {
    if ('operation' in request && !countingOperations.has(request.operation)) {
      fetched += request.keys;
    }

    size += bytesSoFar(request);
    durationMs += request.durationMs;
  }

  return {
    requests: listsEveryKind(run) ? (run.pages[0]?.n ?? 0) : requests.length,
    fetched,
    returned: run.past ? (run.total?.returned ?? 0) : run.rowCount,
    bytes: recordedBytes(run) ?? size,
    durationMs,
  };
}

/**
 * The samples and refused streams that we sent besides the list. The totals have them once the list
 * has ended; history may have dropped their requests.
 */
export function ownReadsOf(run: Run): OwnReads {
  if (run.total && !isRunning(run)) return ownReadsIn(run.total);

  const samples = sampleCost(run.requests);
  const refusedStreams = run.requests.filter(({ refused }) => refused).length;
  return { refusedStreams, ...(samples && { samples }) };
}
