/** Sums the receipts of a list that is followed through its continue tokens. */
import { addReceipts } from '#common/text/addReceipts';
import type { RequestRecord, TotalRecord } from '#engine/store/interfaces';

export interface CommandError {
  readonly code: string;
  readonly message: string;
  /** Token of a 410 response, to continue at the latest revision. */
  readonly continue?: string;
}

/** The sum of a command's lists, and its error if it failed. */
export interface CommandTotal extends TotalRecord {
  readonly error?: CommandError;
}

export class Totals {
  private sum: TotalRecord | undefined;
  private failure: { readonly error: CommandError; readonly resume: string } | undefined;
  private lists = 0;

  /** `limit` is the client's, zero for none. */
  constructor(private readonly limit: bigint) {}

  /** LIST requests so far. */
  get pages(): number {
    return this.lists;
  }

  /** Numbers the requests of the next list on from those so far. */
  numbered(record: RequestRecord): RequestRecord {
    return { ...record, n: record.n + (this.sum?.requests ?? 0) };
  }

  add(total: TotalRecord): void {
    this.lists++;
    const before = this.sum;
    this.sum = before === undefined ? total : addReceipts(before, total, this.limit);
  }

  /** The command failed; `resume` is the token to continue with, empty for none. */
  failed(error: CommandError, resume: string): void {
    this.failure = { error, resume };
  }

  get total(): CommandTotal | undefined {
    if (this.sum === undefined || this.failure === undefined) return this.sum;

    const { error, resume } = this.failure;
    return { ...this.sum, error, ...(resume === '' ? {} : { continueToken: resume }) };
  }

  setDuration(durationMs: number): void {
    this.sum &&= { ...this.sum, durationMs };
  }

  /** A token may have lost its key, or etcd refused the keys below a granted one. */
  markSkipped(): void {
    this.sum &&= { ...this.sum, mayHaveSkipped: true, remainingItemCount: null };
  }
}
