/** Prints the cost of a list through an API server, which gives no receipt of its etcd requests. */
import { arrivingText } from '#common/text/arrivingText';
import { thousands } from '#common/text/numbers';
import { wrapText } from '#common/text/wrapText';
import { ownRequestsText, whyNoPagesText } from '#protocol/wording/workedOutText';
import { servedLines } from '#protocol/wording/costText';
import {
  toServerCounts,
  type ServerCost,
  type UnknownCost,
} from '#engine/sources/apiServer/serverCost';
import type { PreparedList } from '#engine/lists/prepare';
import type { ListOutcome } from '#engine/lists/run';
import type { CommandError } from '#engine/lists/totals';
import type { EtcdCost } from '#protocol/costs/etcdCost';
import type { QueryCost } from '#protocol/costs/queryCosts';
import type { OnServedPage, ServedPage, ServedTotal, WorkedOut } from '#protocol/costs/served';
import type { OpenList, ServerCounters } from '#engine/sources/source';
import type { GetPlan } from '../args/plan';
import { warn, type Context } from '../context';
import { pageChart } from './pageChart';
import { printReceiptLine } from './printReceiptLine';
import { remainingLine } from './receiptText';
import type { UserServer } from './userServer';

const NO_PAGE = { resourceVersion: 0n, remainingItemCount: null, continueToken: '' } as const;

interface Listed {
  readonly list: PreparedList;
  readonly plan: GetPlan;
  readonly userServer: UserServer;
}

export class ServerReceipt {
  readonly countsCost: boolean;
  /** Known after `finish`. */
  cost: QueryCost | undefined;
  private bytes = 0;
  private durationMs = 0;
  private form: ServedPage['form'];

  constructor(
    private readonly listed: Listed,
    private readonly context: Context,
  ) {
    const { request, receipt, serverCounters } = listed.plan;

    // A server does not count a get as a list, so its metrics would show nothing.
    this.countsCost = request.name === undefined && (serverCounters || receipt === 'json');
  }

  readonly onPage: OnServedPage = ({ n, bytes, durationMs, form }, done, arriving) => {
    const { notes } = this.context;
    if (arriving) notes.status(`request ${n}: ${arrivingText(arriving)} …`);
    else notes.clearStatus();
    if (!done) return;

    this.form = form;
    this.bytes += bytes;
    this.durationMs += durationMs;
  };

  /** Prints nothing for a list from etcd. */
  async finish({ counters, workOutPages }: OpenList, { rows, last }: ListOutcome): Promise<void> {
    if (counters === undefined) return;

    const { plan } = this.listed;
    const { notes } = this.context;
    const cost = await counters.cost();
    if ('unknown' in cost && this.countsCost) {
      warn(this.context, `the server's counters are unknown: ${cost.unknown}`);
    }

    const { resourceVersion, remainingItemCount, continueToken } = last ?? NO_PAGE;
    const position = {
      resourceVersion: resourceVersion === 0n ? null : resourceVersion.toString(),
      continue: continueToken,
      remainingItemCount: remainingItemCount === null ? null : Number(remainingItemCount),
    };
    const total: ServedTotal = {
      ...position,
      servedBy: 'apiServer',
      requests: counters.requests(),
      returned: rows,
      bytes: this.bytes,
      durationMs: this.durationMs,
      ...('unknown' in cost ? {} : { counts: toServerCounts(cost) }),
    };
    if (plan.receipt === 'text') {
      if (rows > 0 && notes.isTTY && this.context.rows.isTTY) notes.line('');
      this.print(servedLines(total, this.form));
      if (plan.verbose) this.print(remainingLine({ remainingItemCount }));
    }

    // A watch must start at once.
    const isWanted = plan.request.name === undefined && plan.watch === undefined;
    const workedOut = isWanted ? await workOutPages?.(this.context.signal) : undefined;
    const etcdCost = workedOut && (await this.summarize(total, workedOut));
    this.cost = { cluster: etcdCost?.cluster, rows, bytes: this.bytes, form: this.form };
    if (plan.receipt === 'json') {
      const json = workedOut ? { ...workedOut, summary: etcdCost?.summary } : null;
      this.printJson(counters, rows, { ...costJson(cost), ...position, workedOut: json });
    } else if (workedOut) {
      const width = notes.columns ?? Infinity;
      this.print(wrapText(etcdCost?.summary ?? '', '', '', width));
      this.print(pageChart(workedOut.etcd?.pages ?? [], this.context));
      const parts = pagesCaption(workedOut);
      const line = parts.join(' · ');
      this.print(line.length > width ? parts : [line]);
    }
  }

  /** Who serves the list, and what it takes from etcd, or why that is unknown. */
  private async summarize(total: ServedTotal, workedOut: WorkedOut): Promise<EtcdCost> {
    const { list, userServer } = this.listed;
    const { whoServes } = await import('#explain/answer/whoServes');
    const facts = await userServer.facts();
    const who = whoServes(list, facts, total, workedOut.etcd, { why: workedOut.why });
    const noVersion = facts.isUnread ? "The server's version could not be read." : '';
    const summary = [noVersion, who.summary, whyNoPagesText(workedOut)].filter(Boolean).join(' ');
    return { ...who, summary, lists: [workedOut] };
  }

  private print(lines: readonly string[]): void {
    for (const line of lines) if (line !== '') this.context.notes.line(line);
  }

  /** `resume` is the continue token; empty for none. */
  fail(counters: ServerCounters, rows: number, error: CommandError, resume: string): void {
    if (this.listed.plan.receipt !== 'json') return;

    const end = { resourceVersion: null, continue: resume, remainingItemCount: null };
    this.printJson(counters, rows, { ...UNKNOWN, ...end, workedOut: null, error });
  }

  private printJson(counters: ServerCounters, rows: number, rest: object): void {
    const measured = { bytes: this.bytes, durationMs: Number(this.durationMs.toFixed(3)) };
    const figures = { requests: counters.requests(), rows, ...measured, ...rest };
    printReceiptLine({ type: 'apiServer', ...figures }, this.context);
  }
}

/** Names our own requests for working out etcd's pages. Empty if we sent none: then the summary says it all. */
function pagesCaption(workedOut: WorkedOut): string[] {
  const own = ownRequestsText(workedOut);
  if (own === '') return [];
  if (workedOut.etcd === undefined) return [`sent ${own}`];

  const { pages, keys, evaluated } = workedOut.etcd;
  if (pages.length === 0) return [`worked out from ${own}`];

  const scanned = `${thousands(evaluated)} of ${thousands(keys)} keys evaluated`;
  return [scanned, `worked out from ${own}`];
}

const UNKNOWN = { etcd: null, watchCache: null } as const;

/** An API server's counters for the JSON receipt. Null where a cost is unknown. A missing counter means zero. */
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
