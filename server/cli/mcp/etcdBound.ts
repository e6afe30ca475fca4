/** Keeps a tool's list on etcd within its bound. etcd builds a reply even if we refuse it, so each page is judged before it is asked for. */
import { bytesText, mebibytes } from '#common/text/numbers';
import type { EtcdReader } from '#engine/etcd/interfaces';
import type { PreparedList } from '#engine/lists/prepare';
import { roughListSize } from '#engine/sources/listSize';
import { nextPageKeys } from '#protocol/costs/doublingPages';
import { MAX_LIGHT_OBJECTS } from '#protocol/queries/unlimited';
import { failure, type CliError } from '../exit';
import type { ReceiptLine } from '../receipts/receiptJson';
import { MAX_TOOL_BYTES } from './readBound';

/** It leaves room for the sample, and for its error. */
const MAX_FIRST_PAGE_BYTES = 16 * 1024 * 1024;

export const NARROW_IT = 'Name a namespace, or ask the user to run the command';

type RequestLine = Extract<ReceiptLine, { readonly type: 'request' }>;

export class EtcdBound {
  private bytes = 0;
  private matched = 0;
  private sampledMean = 0;

  constructor(
    private readonly limit: number,
    /** The byte budget of the list. */
    private readonly replyBytes: number,
  ) {}

  /** Samples the list's range. Throws `CliError` if its first page is likely to be too large. */
  async refuseLargePage(list: PreparedList, etcd: EtcdReader, signal: AbortSignal): Promise<void> {
    if (this.limit <= MAX_LIGHT_OBJECTS || !list.options.recursive) return;

    const { keyPrefix, request } = list;
    const { continueToken } = request;
    const { keys, bytes } = await roughListSize({ etcd, keyPrefix, continueToken, signal });
    this.sampledMean = bytes / Math.max(1, keys);
    const pageBytes = Math.min(this.limit, keys) * this.sampledMean;
    if (pageBytes <= MAX_FIRST_PAGE_BYTES) return;

    const fitting = Math.max(1, Math.floor(MAX_FIRST_PAGE_BYTES / this.sampledMean));
    throw failure(
      `this page would read about ${bytesText(pageBytes)} from etcd, and a tool's first page may have ${mebibytes(MAX_FIRST_PAGE_BYTES)}. Set the limit to ${fitting}, or ask the user to run the command`,
    );
  }

  /** Returns an error if the list would go on with a page that may take it past the bound. */
  afterRequest({
    keys,
    limit,
    matched,
    counted = 0n,
    bytes,
    error,
  }: RequestLine): CliError | undefined {
    // A refused reply was larger than the budget, and a smaller page follows it.
    const isRefused = error?.code === 'replyTooLarge';
    this.bytes += isRefused ? this.replyBytes : bytes;
    this.matched += matched;
    const nextKeys =
      this.matched < this.limit ? Math.min(nextPageKeys(Number(limit)), Number(counted) - keys) : 0;
    const mean = Math.max(this.sampledMean, bytes / Math.max(1, keys));
    const nextBytes = Math.min(this.replyBytes, isRefused ? Infinity : nextKeys * mean);
    if (nextBytes <= 0 || this.bytes + nextBytes <= MAX_TOOL_BYTES) return undefined;

    return failure(
      `stopped after ${bytesText(this.bytes)} from etcd, before the page was full. ${NARROW_IT}`,
    );
  }
}
