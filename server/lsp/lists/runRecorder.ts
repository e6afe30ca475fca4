/** Writes a run's record. Each list counts from zero, and this is the one place that adds them up. */
import { addTotals } from '#protocol/costs/addTotals';
import { isServed, type ServedPage } from '#protocol/costs/served';
import { FailureError } from '#protocol/messages/errors';
import { listEnding, type Failure } from '#protocol/messages/failure';
import { maxRequests } from '#protocol/messages/keptRequests';
import type {
  Extent,
  KindNames,
  ListParams,
  ListTotal,
  NoticeLife,
  RequestDetails,
  RequestEntry,
  RunRecord,
  UnreadableEntry,
} from '#protocol/model';

/** Maximum number of unreadable objects to name; a page of the panel cannot show more. */
const MAX_UNREADABLE = 1000;

type RunOrigin = Pick<RunRecord, 'at' | 'connection' | 'source'>;
type Totals = Readonly<Record<'total' | 'complete', ListTotal | null>>;
type Growing = 'requests' | 'pages' | 'notes' | 'tokens' | 'interrupted' | 'unreadable';

/** The members of a record that change while it is read. */
type Draft = { -readonly [K in Growing]-?: NonNullable<RunRecord[K]>[number][] } & {
  -readonly [K in 'resume' | 'snapshots' | 'pagesRead' | 'kind' | 'revisionsNote']: RunRecord[K];
} & { bytes: number; skipped: number; total: ListTotal | null; complete: ListTotal | null };

const noToken = (): FailureError =>
  new FailureError({ code: 'badRequest', sentence: 'This run has no token to go on with.' });

export class RunRecorder {
  private readonly origin: RunOrigin;
  private readonly run: Draft;
  /** The totals of the lists before the one that is being read. */
  private before: Totals = { total: null, complete: null };
  /** The requests of that list, up to its last whole page. */
  private wholeRequests = 0;
  private isContinued = false;
  private resource: string | undefined;

  /** Throws `FailureError` if the run that `params` continues has no token to go on with. */
  constructor(
    private readonly params: ListParams,
    origin: RunOrigin,
  ) {
    const { run: earlier, atLatest } = params.more ?? {};

    // A run keeps the name that its connection had when it began.
    const { at, connection, source } = earlier ?? origin;
    this.origin = { at, connection, ...(source && { source }) };
    this.run = draftOf(earlier);
    if (earlier && atLatest) this.goOnAtLatest(earlier);
    else if (earlier) this.rewind(earlier);
  }

  /** The rows of an interrupted page are read again. Its cost still counts. */
  private rewind({ resume, total, snapshots }: RunRecord): void {
    if (!resume) throw noToken();

    this.run.total = { ...total, returned: resume.rows };
    this.run.snapshots = snapshots
      .filter(({ at }) => at <= resume.rows)
      // This snapshot keeps no rows, and the next rows may be of another revision.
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
    this.isContinued = total !== null;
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
    if (isDone) this.keep(this.run.pages, page);
    return page;
  }

  private numbered<R extends { readonly n: number }>(request: R): R {
    return { ...request, n: request.n + (this.before.total?.requests ?? 0) };
  }

  private keep<R extends { readonly bytes: number }>(requests: R[], request: R): void {
    this.run.bytes += request.bytes;

    // Drop from the middle, to keep the first and the latest requests.
    if (requests.length >= maxRequests) requests.splice(maxRequests / 2, 1);
    requests.push(request);
  }

  setResource(name: string, kind: KindNames | undefined): void {
    this.resource = name;
    this.run.kind = kind;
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
    run.pagesRead++;
    run.resume = token === '' ? null : { token, rows };
    if (run.resume) run.tokens.push(run.resume);
  }

  /** Takes the list's last totals. */
  endList(listTotal: ListTotal, hasFailed: boolean): void {
    this.setTotals(listTotal, !hasFailed);
    if (!hasFailed || isServed(listTotal)) return;

    for (let n = this.wholeRequests + 1; n <= listTotal.requests; n++) {
      this.run.interrupted.push(this.numbered({ n }).n);
    }
  }

  private setTotals(listTotal: ListTotal, isWhole: boolean): ListTotal {
    const { run, before } = this;
    const { limit } = this.params.query;
    const revision = listTotal.resourceVersion;
    run.snapshots = run.snapshots.map((each) => ({ ...each, revision: each.revision ?? revision }));
    if (isWhole) run.complete = addTotals(before.complete, listTotal, limit);
    run.total = addTotals(before.total, listTotal, limit);
    return run.total;
  }

  /** The record of the ended run, which must have totals. */
  end(failure: Failure | undefined): RunRecord {
    const { listId, query, follow } = this.params;
    const { total, pages, kind, skipped, revisionsNote, ...run } = this.run;
    if (!total) throw new Error('a run without totals');

    return {
      listId,
      ...this.origin,
      query,
      ...run,
      total,
      extent: this.extent(total, failure),
      ...(follow && { follow }),
      ...(this.isContinued && { isContinued: true }),
      ...(pages.length > 0 && { pages }),
      ...(kind && { kind }),
      ...(this.resource && { resource: this.resource }),
      ...(skipped > 0 && { skipped }),
      ...(revisionsNote !== undefined && { revisionsNote }),
      ...(failure && { failure }),
    };
  }

  private extent(total: ListTotal, failure: Failure | undefined): Extent {
    const { follow, query } = this.params;
    const ending = listEnding(failure);

    // Only Stop makes a list that was to be read to its end a shorter one.
    if (follow && ending !== 'stopped') return 'all';
    if (ending === 'done' && total.continue === '') return this.isContinued ? 'all' : 1;

    // On its way to the end, a search through an API server does not fill its pages.
    const filled = Math.ceil(total.returned / (Number(query.limit) || Infinity));
    return Math.max(1, Math.min(this.run.pagesRead, query.contains ? filled : Infinity));
  }
}

function draftOf(earlier: Partial<RunRecord> = {}): Draft {
  const { requests = [], pages = [], notes = [], tokens = [], snapshots = [] } = earlier;
  const {
    interrupted = [],
    unreadable = [],
    total = null,
    complete = null,
    resume = null,
  } = earlier;
  const { bytes = 0, skipped = 0, pagesRead = 0, kind, revisionsNote } = earlier;
  const lists = structuredClone({
    requests,
    pages,
    notes,
    tokens,
    interrupted,
    unreadable,
  }) as Pick<Draft, Growing>;
  return {
    ...lists,
    snapshots,
    total,
    complete,
    resume,
    bytes,
    skipped,
    pagesRead,
    kind,
    revisionsNote,
  };
}
