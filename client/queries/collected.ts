/** What the results document shows of a query: its rows and progress, and at the end its run's record. */
import { arrivingText, type Arriving } from '#common/text/arrivingText';
import { counted } from '#common/text/numbers';
import { joined } from '#common/text/sentences';
import type {
  ListColumns,
  ListDone,
  ListEvent,
  ListQuery,
  ListRow,
  RequestEntry,
} from '#protocol/model';
import type { EtcdCost } from '#protocol/costs/etcdCost';
import { isOwnRead } from '#protocol/costs/listCost';
import type { ServedPage } from '#protocol/costs/served';
import { kindsDoneText } from '#protocol/wording/kindsText';

/** A list may send a notice for every page. */
const MAX_NOTICES = 20;

export class Collected {
  /** Undefined if it was not run. */
  query: ListQuery | undefined;
  columns: ListColumns | null = null;
  /** Only the rows that are shown. */
  readonly rows: ListRow[] = [];
  rowCount = 0;
  /** The numbers of the list's requests so far, for its progress. */
  private readonly requests = new Set<number>();
  /** Why the rows may not be those that the query's author means. */
  warnings: readonly string[] = [];
  notices: readonly string[] = [];
  run: ListDone | undefined;
  etcdCost: EtcdCost | undefined;
  /** A sentence about what ended it early, or kept it from being run; empty for none. */
  ending = '';
  isRunning = true;
  arriving: Arriving | undefined;
  /** Only for a list of every kind on a context: all its requests so far. */
  allKinds: ServedPage | undefined;

  /** Keeps at most `room` rows, and counts all. */
  constructor(
    readonly title: string,
    private readonly room: number,
  ) {}

  take(body: ListEvent['body']): void {
    switch (body.kind) {
      case 'rows':
        this.rows.push(...body.rows.slice(0, this.room - this.rows.length));
        this.rowCount += body.rows.length;
        return;
      case 'request':
        this.count(body.request);
        this.arriving = body.arriving;
        return;
      case 'page':
        if (body.page.kinds) this.allKinds = body.page;
        this.requests.add(body.page.n);
        this.arriving = body.arriving;
        return;
      case 'columns':
        this.columns = body.columns;
        return;
      case 'notice':
        // A list that cannot begin gets no record, and a notice may say why.
        if (!body.isProgress) this.notices = [...this.notices, body.text].slice(0, MAX_NOTICES);
        return;
      default:
      // The record brings the totals.
    }
  }

  private count(request: RequestEntry): void {
    // A stream is known to be refused only after it has started.
    if (isOwnRead(request)) this.requests.delete(request.n);
    else this.requests.add(request.n);
  }

  done(run: ListDone): void {
    const { notes, revisionsNote, failure } = run;
    this.run = run;
    this.notices = [revisionsNote ?? [], notes].flat().slice(0, MAX_NOTICES);
    this.end(failure?.sentence ?? '');
  }

  /** Ends the list with a message, which may be empty. */
  end(sentence: string): void {
    this.ending = sentence;
    this.isRunning = false;
  }

  get progress(): string {
    const kinds = this.allKinds?.kinds;
    const done = kinds ? kindsDoneText(kinds) : counted(this.requests.size, 'request');
    return joined([counted(this.rowCount, 'row'), done, arrivingText(this.arriving)]);
  }
}
