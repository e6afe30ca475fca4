/** Writes a run's record. Each list counts from zero, and this is the one place that adds them up. */
import type { Clock } from '#common/time/clock';
import { addTotals } from '#protocol/costs/addTotals';
import type { ServedPage } from '#protocol/costs/served';
import { nothingRead } from '#protocol/costs/storedRun';
import { FailureError } from '#protocol/messages/errors';
import type { Failure } from '#protocol/messages/failure';
import { maxRequests } from '#protocol/messages/keptRequests';
import type {
  KindNames,
  ListParams,
  ListTotal,
  NoticeLife,
  RequestDetails,
  RequestEntry,
  RunRecord,
  UnreadableEntry,
} from '#protocol/model';
import type { OpenConnection } from '../connections/openConnection';

/** Maximum number of unreadable objects to name; a page of the panel cannot show more. */
const MAX_UNREADABLE = 1000;

type RunOrigin = Pick<RunRecord, 'at' | 'connection' | 'source' | 'isDamaged'>;
type Growing<T> = T extends readonly (infer Item)[] ? Item[] : T;

/** A record while it is read. */
type Draft = { -readonly [K in keyof Omit<RunRecord, 'total'>]: Growing<RunRecord[K]> } & {
  total: ListTotal | null;
};

const noToken = (): FailureError =>
  new FailureError({ code: 'badRequest', sentence: 'This run has no token to go on with.' });

/** The facts of a run that begins now on this connection. */
export const originOf = ({ name, id, damage }: OpenConnection, clock: Clock): RunOrigin => ({
  at: clock.now(),
  connection: name,
  source: id,
  ...(damage !== undefined && { isDamaged: true }),
});

export class RunRecorder {
  private readonly run: Draft;
  /** The totals of the lists before the one that is being read. */
  private before: Pick<Draft, 'total' | 'complete'> = { total: null, complete: null };
  /** The requests of that list, up to its last whole page. */
  private wholeRequests = 0;
  /** The index in the run of the next row that arrives. */
  private nextRow = 0;

  /** Throws `FailureError` if the run that `more` continues has no token to go on with. */
  constructor({ listId, query, follow, more }: ListParams, origin: RunOrigin) {
    const empty = { ...nothingRead(), ...origin, bytes: 0, pagesRead: 0, total: null };

    // A run keeps its start, and the name that its connection had then.
    const { failure: _, ...earlier } = structuredClone(more?.run ?? {}) as Partial<Draft>;
    this.run = { ...empty, ...earlier, listId, query, follow };
    if (more?.atLatest) this.goOnAtLatest(more.run);
    else if (more) this.rewind(more.run);
  }

  /** The rows of an interrupted page are read again. Its cost still counts. */
  private rewind({ resume, total, snapshots }: RunRecord): void {
    if (!resume) throw noToken();

    this.run.total = { ...total, returned: resume.rows };
    this.run.snapshots = snapshots
      .filter(({ at }) => at <= resume.rows)
      // No row of this revision is kept, and the next rows may be of another one.
      .map((each) => (each.at === resume.rows ? { ...each, revision: null } : each));
  }

  private goOnAtLatest({ failure, total, snapshots }: RunRecord): void {
    if (!failure?.continueToken) throw noToken();

    const { returned: rows, resourceVersion: before } = total;
    this.run.resume = { token: failure.continueToken, rows };
    this.run.snapshots = [...snapshots, { at: rows, revision: null, before }];
  }

  /** The token of the next page. Undefined before the first page, and after the last. */
  get nextToken(): string | undefined {
    return this.run.resume?.token;
  }

  /** What the client shows while the run is read. Undefined until it has totals. */
  get soFar(): Pick<RunRecord, 'total' | 'snapshots'> | undefined {
    const { total, snapshots } = this.run;
    return total ? { total, snapshots } : undefined;
  }

  beginList(): void {
    const { total, complete } = this.run;
    this.before = { total, complete };
    this.wholeRequests = 0;
    this.nextRow = total?.returned ?? 0;
    this.run.isContinued = total !== null;
  }

  /** Returns the request with its number in the run. */
  addRequest(entry: RequestEntry, isDone: boolean, details: RequestDetails = {}): RequestEntry {
    const request = this.numbered(entry);
    const { chunkSizes: _, ...kept } = details;
    if (isDone) this.keep(this.run.requests, { ...request, ...kept });
    return request;
  }

  /** Like `addRequest`, for a request to an API server. */
  addServedPage(entry: ServedPage, isDone: boolean): ServedPage {
    const page = this.numbered(entry);
    if (isDone) this.keep((this.run.pages ??= []), page);
    return page;
  }

  private numbered<R extends { readonly n: number }>(request: R): R {
    return { ...request, n: request.n + (this.before.total?.requests ?? 0) };
  }

  private keep<R extends { readonly bytes: number }>(requests: R[], request: R): void {
    this.run.bytes = (this.run.bytes ?? 0) + request.bytes;

    // Drop from the middle, to keep the first and the latest requests.
    if (requests.length >= maxRequests) requests.splice(maxRequests / 2, 1);
    requests.push(request);
  }

  setResource(name: string, kind: KindNames | undefined): void {
    this.run.resource = name;
    if (kind) this.run.kind = kind;
  }

  /** Takes the next rows, and returns those that the run has not had before an interruption. */
  takeUnseen<Row>(rows: readonly Row[]): readonly Row[] {
    const { seenRows = 0 } = this.run;
    const unseen = rows.slice(Math.max(0, seenRows - this.nextRow));
    this.nextRow += rows.length;
    this.run.seenRows = Math.max(seenRows, this.nextRow);
    return unseen;
  }

  addNote(text: string, { isProgress, mixesRevisions }: NoticeLife = {}): void {
    const { run } = this;

    // Each page may bring the same warning of the API server.
    const isNew = !isProgress && !run.notes.includes(text);
    if (mixesRevisions) run.revisionsNote = text;
    else if (isNew) run.notes.push(text);
  }

  addUnreadable(objects: readonly UnreadableEntry[]): void {
    const { run } = this;
    run.skipped += objects.length;
    run.unreadable.push(...objects.slice(0, MAX_UNREADABLE - run.unreadable.length));
  }

  /** Takes the list's totals at the end of a whole page. */
  endPage(listTotal: ListTotal): void {
    const { run } = this;
    const { continue: token, returned: rows } = this.setTotals(listTotal, true);
    this.wholeRequests = listTotal.requests;
    run.pagesRead = (run.pagesRead ?? 0) + 1;
    run.resume = token === '' ? null : { token, rows };
    if (run.resume) run.tokens.push(run.resume);
  }

  /** Takes the list's last totals. */
  endList(listTotal: ListTotal, hasFailed: boolean): void {
    this.setTotals(listTotal, !hasFailed);
    if (!hasFailed) return;

    for (let n = this.wholeRequests + 1; n <= listTotal.requests; n++) {
      this.run.interrupted.push(this.numbered({ n }).n);
    }
  }

  private setTotals(listTotal: ListTotal, isWhole: boolean): ListTotal {
    const { run, before } = this;
    const { limit } = run.query;
    const revision = listTotal.resourceVersion;
    run.snapshots = run.snapshots.map((each) => ({ ...each, revision: each.revision ?? revision }));
    if (isWhole) run.complete = addTotals(before.complete, listTotal, limit);
    run.total = addTotals(before.total, listTotal, limit);
    return run.total;
  }

  /** The record of the ended run, which must have totals. */
  end(failure: Failure | undefined): RunRecord {
    const { total } = this.run;
    if (!total) throw new Error('a run without totals');

    return { ...this.run, total, ...(failure && { failure }) };
  }
}
