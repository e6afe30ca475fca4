/** Prints the cost of a list through an API server, which has counters instead of a receipt. */
import { arrivingText } from '#common/text/arrivingText';
import { servedLines } from '#protocol/costText';
import {
  toServerCounts,
  type ServerCost,
  type UnknownCost,
} from '#engine/sources/apiServer/serverCost';
import type { ListOutcome } from '#engine/lists/run';
import type { CommandError } from '#engine/lists/totals';
import type { OnServedPage, ServedTotal } from '#protocol/served';
import type { ServerCounters } from '#engine/sources/source';
import type { ReceiptForm } from './args/plan';
import { warn, type Context } from './context';
import { remainingLine } from './receiptText';

const NO_PAGE = { resourceVersion: 0n, remainingItemCount: null, continueToken: '' } as const;

export class ServerReceipt {
  private bytes = 0;
  private durationMs = 0;

  constructor(
    private readonly form: ReceiptForm,
    private readonly countsCost: boolean,
    private readonly context: Context,
  ) {}

  readonly onPage: OnServedPage = ({ n, bytes, durationMs }, done, arriving) => {
    const { notes } = this.context;
    if (arriving) notes.status(`request ${n}: ${arrivingText(arriving)} …`);
    else notes.clearStatus();
    if (!done) return;
    this.bytes += bytes;
    this.durationMs += durationMs;
  };

  async finish(counters: ServerCounters, { rows, last }: ListOutcome): Promise<void> {
    const cost = await counters.cost();
    if ('unknown' in cost && this.countsCost) {
      warn(
        this.context,
        `cost unknown: ${cost.unknown}; "etcd-list explain --context" estimates it`,
      );
    }
    const { resourceVersion, remainingItemCount, continueToken } = last ?? NO_PAGE;
    const position = {
      resourceVersion: resourceVersion === 0n ? null : resourceVersion.toString(),
      continue: continueToken,
      remainingItemCount: remainingItemCount === null ? null : Number(remainingItemCount),
    };
    if (this.form === 'json') {
      this.printJson(counters, rows, { ...costJson(cost), ...position });
      return;
    }
    const total: ServedTotal = {
      ...position,
      servedBy: 'apiServer',
      requests: counters.requests(),
      returned: rows,
      bytes: this.bytes,
      durationMs: this.durationMs,
      ...('unknown' in cost ? {} : { counts: toServerCounts(cost) }),
    };
    const lines = [...servedLines(total), ...remainingLine({ remainingItemCount })];
    for (const line of lines) this.context.notes.line(line);
  }

  /** `resume` is the continue token; empty for none. */
  fail(counters: ServerCounters, rows: number, error: CommandError, resume: string): void {
    if (this.form !== 'json') return;
    const end = { resourceVersion: null, continue: resume, remainingItemCount: null };
    this.printJson(counters, rows, { ...UNKNOWN, ...end, error });
  }

  private printJson(counters: ServerCounters, rows: number, rest: object): void {
    const measured = { bytes: this.bytes, durationMs: Number(this.durationMs.toFixed(3)) };
    const line = { type: 'apiServer', requests: counters.requests(), rows, ...measured, ...rest };
    this.context.notes.line(JSON.stringify(line));
  }
}

const UNKNOWN = { etcd: null, watchCache: null } as const;

/** Null where a cost is unknown. A missing counter means zero. */
function costJson(cost: ServerCost | UnknownCost): object {
  if ('unknown' in cost) return UNKNOWN;
  const { lists = 0, fetched = 0, evaluated = 0, returned = 0, requests = 0 } = cost.etcd ?? {};
  const { cache } = cost;
  return {
    etcd: { lists, fetched, evaluated, returned, requests },
    watchCache: {
      lists: cache?.lists ?? 0,
      evaluated: cache?.fetched ?? 0,
      returned: cache?.returned ?? 0,
    },
  };
}
