/** Prints the receipt of a list to standard error while it runs. */
import { receiptLines } from '#protocol/costText';
import type { RequestRecord, RequestState } from '#engine/store/interfaces';
import { totalToJson } from '#engine/store/receiptForm';
import type { ReceiptForm } from './args/plan';
import { closedByReader, throttledStatus, type Context } from './context';
import { requestJson, totalJson } from './receiptJson';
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
  private nextNumber = 1;
  private readonly showStatus: (text: () => string) => void;
  private readonly ended = new Map<number, RequestRecord>();

  constructor(
    private readonly context: Context,
    private readonly form: ReceiptForm,
    private readonly limit: bigint,
  ) {
    this.showStatus = throttledStatus(context);
  }

  /** Request numbers run on across pages, and lines are printed in their order. */
  request(record: RequestRecord, state: RequestState): void {
    if (state === 'done') {
      this.ended.set(record.n, record);
      this.writeEnded();
    } else {
      this.showStatus(() => runningText(record));
    }
  }

  /** Writes the totals of all pages; none for a list that read nothing, whose error says it all. */
  finish({ total, pages }: Totals): void {
    const { notes, rows } = this.context;
    notes.clearStatus();
    if (total === undefined) return;
    if (this.pendingLines.length > 0 && total.error && total.error.code !== 'cancelled') return;
    this.flush();
    const lines = this.totalText(total, pages);
    if (this.form === 'text' && notes.isTTY && rows.isTTY && lines.length > 0) notes.line('');
    for (const line of lines) notes.line(line);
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
      this.pendingLines.push(this.line(record));
      if (this.form === 'json' || this.bytes > 0 || record.error === undefined) this.flush();
    }
  }

  private flush(): void {
    const lines = this.pendingLines.splice(0);
    if (closedByReader(this.context.signal)) return;
    for (const line of lines) this.context.notes.line(line);
  }

  private line(record: RequestRecord): string {
    if (this.form === 'json') return requestJson(record);
    const { style, notes } = this.context;
    const columns = notes.isTTY ? notes.columns : undefined;
    const line = roundTripLine(record, this.matched, style, columns);
    if (this.hasHeader) return line;
    this.hasHeader = true;
    return `${receiptHeader(style, columns)}\n${line}`;
  }

  private totalText(total: CommandTotal, pages: number): string[] {
    if (this.form === 'json') return [totalJson(total)];
    if (total.requests === 0 && total.servedBy === undefined) return [];
    const list = { limit: this.isSingleKey ? 0 : this.limit, lists: pages, bytes: this.listBytes };
    const bold = (text: string): string => this.context.style.bold(text);
    return [...receiptLines(totalToJson(total, Number), list, bold), ...remainingLine(total)];
  }
}
