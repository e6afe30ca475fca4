/** Collects the events of a list for the results document. */
import { arrivingText, type Arriving } from '#common/text/arrivingText';
import { counted } from '#common/text/numbers';
import { joined } from '#common/text/sentences';
import type {
  ListColumns,
  ListDone,
  ListEvent,
  ListTotal,
  RequestEntry,
  ListRow,
  ListQuery,
} from '#protocol/model';
import type { EtcdCost } from '#protocol/costs/etcdCost';
import { isOwnRead } from '#protocol/costs/listCost';
import type { ServedPage } from '#protocol/costs/served';
import { kindsDoneText } from '#protocol/wording/kindsText';
import type { Result } from './resultText';

/** A list may send a notice for every page. */
const MAX_NOTICES = 20;

export class Collected implements Result {
  afterToken = false;
  inOneNamespace = false;
  columns: ListColumns | null = null;
  limit = 0;
  /** Counted only while the list follows its tokens. */
  lists = 0;
  readonly rows: ListRow[] = [];
  rowCount = 0;
  private readonly bytesOf = new Map<number, number>();
  bytes = 0;
  warnings: readonly string[] = [];
  readonly notices: string[] = [];
  total: ListTotal | undefined;
  etcdCost: EtcdCost | undefined;
  unreadable: ListDone['unreadable'] = [];
  moreUnreadable = 0;
  damage: string | undefined;
  ending = '';
  isRunning = true;
  arriving: Arriving | undefined;
  allKinds: ServedPage | undefined;

  /** Keeps at most `room` rows, and counts all. */
  constructor(
    readonly title: string,
    private readonly room: number,
  ) {}

  start({ continueToken, limit, namespace }: ListQuery): void {
    this.inOneNamespace = namespace !== '';
    this.afterToken = continueToken !== '';
    this.limit = Number(limit);
  }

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
        else this.addBytes(body.page);
        this.arriving = body.arriving;
        return;
      case 'totals':
        this.total = body.total;
        this.lists += 1 + (body.earlierPages?.length ?? 0);
        return;
      case 'columns':
        this.columns = body.columns;
        return;
      case 'notice':
        if (!body.isProgress && this.notices.length < MAX_NOTICES) this.notices.push(body.text);
    }
  }

  private count(request: RequestEntry): void {
    // A single key has no pages.
    if (request.endKey === null) this.limit = 0;

    // A stream is known to be refused only after it has started.
    if (isOwnRead(request)) this.bytesOf.delete(request.n);
    else this.addBytes(request);
  }

  private addBytes({ n, bytes }: Pick<RequestEntry, 'n' | 'bytes'>): void {
    this.bytes += bytes - (this.bytesOf.get(n) ?? 0);
    this.bytesOf.set(n, bytes);
  }

  done({ total, unreadable, moreUnreadable = 0, failure, damage }: ListDone): void {
    // A list that fails sends no totals of its own.
    if (failure) this.lists++;
    this.total = total;
    this.damage = damage;
    this.unreadable = unreadable;
    this.moreUnreadable = moreUnreadable;
    this.end(failure?.sentence ?? '');
  }

  /** Ends the list with a message, which may be empty. */
  end(sentence: string): void {
    this.ending = sentence;
    this.isRunning = false;
  }

  get progress(): string {
    const kinds = this.allKinds?.kinds;
    const done = kinds ? kindsDoneText(kinds) : counted(this.bytesOf.size, 'request');
    return joined([counted(this.rowCount, 'row'), done, arrivingText(this.arriving)]);
  }
}
