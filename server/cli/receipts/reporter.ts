/** Prints the receipt of a list to standard error. The brief form waits for the list's end. */
import { thousands } from '#common/text/numbers';
import { receiptLines, retryText } from '#protocol/wording/costText';
import type { RequestRecord, RequestState } from '#engine/store/interfaces';
import { totalToJson } from '#engine/store/receipt/receiptForm';
import type { ReceiptForm } from '../args/plan';
import { closedByReader, note, throttledStatus, type Context } from '../context';
import { pageChart, type ChartPage } from './pageChart';
import type { PlanOutput } from './planOutput';
import { printReceiptLine } from './printReceiptLine';
import { requestLine, totalLine } from './receiptJson';
import { receiptHeader, roundTripLine, runningText, remainingLine } from './receiptText';
import type { CommandTotal, Totals } from '#engine/lists/totals';

export class Reporter {
  private hasHeader = false;
  private matched = 0;
  private bytes = 0;
  /** The size of the replies so far, without samples. */
  listBytes = 0;
  private isSingleKey = false;
  /** Lines of failed requests, held back until another request succeeds. */
  private pendingLines: string[] = [];
  private readonly pages: ChartPage[] = [];
  /** Why requests failed, by error code. */
  private readonly failures = new Map<string, string>();
  private nextNumber = 1;
  private readonly showStatus: (text: () => string) => void;
  private readonly ended = new Map<number, RequestRecord>();

  constructor(
    private readonly context: Context,
    private readonly form: ReceiptForm | 'brief',
    /** The size of the fixed pages to compare with. 0 for no comparison. */
    private readonly limit: bigint,
  ) {
    this.showStatus = throttledStatus(context);
  }

  /** Request numbers run on across pages, and lines are printed in their order. */
  request(record: RequestRecord, state: RequestState): void {
    if (state === 'done') {
      this.ended.set(record.n, record);
      this.writeEnded();
    } else if (this.form !== 'brief' || state === 'arriving') {
      this.showStatus(() => runningText(record));
    } else this.showProgress(record, state);
  }

  omitChart(): void {
    this.pages.length = 0;
  }

  /** Writes the totals of all pages; none for a list that read nothing, whose error says it all. */
  finish({ total, pages }: Totals, plan?: PlanOutput): void {
    const { notes, rows } = this.context;
    notes.clearStatus();
    if (total === undefined) return;

    if (this.form === 'json') {
      printReceiptLine(totalLine(total), this.context);
      return;
    }

    // Lines are still held back only if the list failed before any data arrived.
    if (this.pendingLines.length > 0 && total.error && total.error.code !== 'cancelled') return;

    const isBrief = this.form === 'brief';
    if (isBrief && total.fetched === 0 && total.error && total.error.code !== 'cancelled') return;

    this.flush();
    const totals = this.totalText(total, pages, plan?.isDrawn === true);

    // A drawn plan goes right below the chart. A plan in sentences reads better after the totals.
    const cost = plan?.isDrawn ? [...plan.lines, ...totals] : [...totals, ...(plan?.lines ?? [])];
    const lines = [...pageChart(this.pages, this.context), ...cost];
    const hasTable = !isBrief || total.returned > 0;
    if (hasTable && notes.isTTY && rows.isTTY && lines.length > 0) notes.line('');
    for (const line of lines) notes.line(line);
    if (!total.error) for (const text of this.failures.values()) note(this.context, text);
  }

  private showProgress(record: RequestRecord, state: RequestState): void {
    const { notes, rows } = this.context;
    const matched = this.matched + record.matched;

    // The reader's output would land in the status line.
    if (rows.isPipe && matched > 0) return;

    const text = (): string => `${thousands(matched)} found · ${runningText(record)}`;

    // A request that hangs reports only its start.
    if (state === 'started') notes.status(text());
    else this.showStatus(text);
  }

  /**
   * A request may end after a later one, such as a failed read after the check that it triggered.
   */
  private writeEnded(): void {
    for (;;) {
      const record = this.ended.get(this.nextNumber);
      if (record === undefined) return;

      this.ended.delete(this.nextNumber);
      this.nextNumber++;
      this.matched += record.matched;
      this.bytes += record.bytes;
      if (!record.sample) this.listBytes += record.bytes;
      this.isSingleKey = record.endKey === undefined;
      if (this.form === 'brief') this.keep(record);
      else if (this.form === 'text') this.pendingLines.push(this.line(record));
      else if (!closedByReader(this.context.signal)) {
        printReceiptLine(requestLine(record), this.context);
      }

      // As text, a failure before any data waits: if the list fails too, its error says it all.
      if (this.bytes > 0 || record.error === undefined) this.flush();
    }
  }

  private keep(record: RequestRecord): void {
    const { limit, keys, matched, bytes, durationMs, error } = record;

    // Neither a sample nor a refused stream is a page of the list.
    if (record.sample || record.refused) return;

    if (error) {
      const text = retryText(record) ?? `a request failed (${error.code}), and the list went on`;
      this.failures.set(error.code, text);
    } else if (limit > 0n && record.endKey !== undefined) {
      this.pages.push({ limit, keys, measured: { matched, bytes, durationMs } });
    }
  }

  private flush(): void {
    const lines = this.pendingLines.splice(0);
    if (closedByReader(this.context.signal)) return;

    for (const line of lines) this.context.notes.line(line);
  }

  private line(record: RequestRecord): string {
    const { style, notes } = this.context;
    const columns = notes.isTTY ? notes.columns : undefined;
    const line = roundTripLine(record, this.matched, style, columns);
    if (this.hasHeader) return line;

    this.hasHeader = true;
    return `${receiptHeader(style, columns)}\n${line}`;
  }

  private totalText(total: CommandTotal, pages: number, isDrawn: boolean): string[] {
    if (total.requests === 0 && total.servedBy === undefined) return [];

    const list = { limit: this.isSingleKey ? 0 : this.limit, lists: pages, bytes: this.listBytes };
    const bold = (text: string): string => this.context.style.bold(text);
    const isBrief = this.form === 'brief';
    const lines = receiptLines(totalToJson(total, Number), { ...list, isBrief, isDrawn }, bold);
    return isBrief ? lines : [...lines, ...remainingLine(total)];
  }
}
