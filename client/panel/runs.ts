/** Runs the panel's lists and records them in the history. */
import type { CancellationToken } from 'vscode';
import type { WithHandle } from '#protocol/messages/handle';
import type {
  HistoryEntry,
  KindNames,
  ListDone,
  ListEvent,
  ListParams,
  RequestEntry,
  StoredView,
} from '#protocol/model';
import { addTotals } from '#protocol/costs/addTotals';
import type { EtcdCost } from '#protocol/costs/etcdCost';
import { maxRequests } from '#protocol/messages/keptRequests';
import { skippedIn } from '#protocol/costs/listCost';
import type { ServedPage } from '#protocol/costs/served';
import { refused } from '../lsp/failure';
import type { LspCaller } from '../lsp/lspClient';
import { maxRuns } from './history';

interface Run {
  /** The history entry that this list continues. */
  readonly before: HistoryEntry | undefined;
  /** Only as many requests as a history entry keeps. */
  readonly requests: RequestEntry[];
  readonly pages: ServedPage[];
  /** The size of all replies so far. */
  bytes: number;
  kind?: KindNames | undefined;
}

export class Runs {
  private readonly running = new Map<string, Run>();
  /** The entries of the lists that have ended, the latest last. After Back, an earlier one may be continued. */
  private readonly ended = new Map<string, HistoryEntry>();

  constructor(
    private readonly lsp: LspCaller,
    private readonly record: (entry: HistoryEntry) => void,
    private readonly now: () => number,
  ) {}

  async list(params: WithHandle<ListParams>, token: CancellationToken): Promise<ListDone> {
    const { listId } = params;
    if (this.running.has(listId)) throw refused('This list is already running.');

    const run = this.begin(params);
    const { before } = run;
    this.running.set(listId, run);
    const at = before?.at ?? this.now();

    // An entry has the name that its connection had at that time.
    const { connection, source } = before ?? { ...params.handle, connection: params.handle.name };
    try {
      const done = await this.lsp.request('etcdList/list', params, token);
      const entry = { at, connection, ...(source && { source }), ...entryOf(params, run, done) };
      this.keepEnded(params, entry);
      this.record(entry);
      return done;
    } catch (error) {
      // A refused list read nothing, so a retry continues the same entry.
      if (before) this.keepEnded(params, before);
      throw error;
    } finally {
      this.running.delete(listId);
    }
  }

  private keepEnded({ listId, position }: ListParams, entry: HistoryEntry): void {
    const { ended } = this;
    if (position) ended.delete(position.listId);
    ended.set(listId, entry);
    const [oldest = ''] = ended.keys();
    if (ended.size > maxRuns) ended.delete(oldest);
  }

  /** Also adds it to the list's entry in the history, unless a later list has ended. */
  async etcdCost(listId: string): Promise<EtcdCost> {
    const etcdCost = await this.lsp.request('etcdList/etcdCost', { listId });
    const [lastId, entry] = [...this.ended].at(-1) ?? [];
    if (entry && lastId === listId) this.record({ ...entry, etcdCost });
    return etcdCost;
  }

  /** Notes how an ended list is shown. Returns its entry, or undefined if it has none. */
  setView(listId: string, view: StoredView): (HistoryEntry & { view: StoredView }) | undefined {
    const before = this.ended.get(listId);
    if (!before) return undefined;

    const entry = { ...before, view };
    this.ended.set(listId, entry);
    return entry;
  }

  private begin({ position }: ListParams): Run {
    const before = position && this.ended.get(position.listId);
    if (!before) return { before, requests: [], pages: [], bytes: 0 };

    const { requests, pages = [], bytes = 0 } = before;
    return { before, requests: [...requests], pages: [...pages], bytes };
  }

  /** Records finished requests. Returns whether the event belongs to one of these lists. */
  take({ listId, body }: ListEvent): boolean {
    const run = this.running.get(listId);
    if (!run) return false;

    if (body.kind === 'request' && body.done) keep(run, run.requests, body.request);
    if (body.kind === 'page' && body.done) keep(run, run.pages, body.page);
    if (body.kind === 'columns') run.kind = body.columns.kind;
    return true;
  }

  get size(): number {
    return this.running.size;
  }
}

/** One history entry for all rows on the screen, however many lists returned them. */
function entryOf(
  { query, follow, position }: ListParams,
  { before, requests, pages, bytes, kind }: Run,
  done: ListDone,
): Omit<HistoryEntry, 'at' | 'connection'> {
  const { total, failure } = done;
  const skipped = (before?.skipped ?? 0) + skippedIn(done);

  // A continued list adds to the earlier totals. `position.rows` is what the panel has so far.
  const kept = before && position ? { ...before.total, returned: position.rows } : null;
  return {
    query,
    requests,
    ...(pages.length > 0 && { pages }),
    total: addTotals(kept, total, query.limit),
    bytes,
    ...(kind && { kind }),
    ...(skipped > 0 && { skipped }),
    ...(follow && { follow }),
    ...(before && { isContinued: true }),
    ...(before?.view && { view: before.view }),
    ...(failure && { failure }),
  };
}

function keep<R extends RequestEntry | ServedPage>(run: Run, requests: R[], ended: R): void {
  const request = { ...ended, n: ended.n + (run.before?.total.requests ?? 0) };
  run.bytes += request.bytes;

  // Drop from the middle, to keep the first and the latest requests.
  if (requests.length >= maxRequests) requests.splice(maxRequests / 2, 1);
  requests.push(request);
}
