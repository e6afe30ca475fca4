/** Prints the cost of a list through an API server, which has counters instead of a receipt. */
import type { ServerCost, UnknownCost } from '../../cluster/serverCost';
import { counted, thousands } from '../../common/text/numbers';
import type { ListOutcome } from '../../lists/run';
import type { CommandError } from '../../lists/totals';
import type { ServerCounters } from '../../sources/source';
import type { ReceiptForm } from '../args/plan';
import { warn, type Context } from '../context';

export async function printServerCost(
  counters: ServerCounters,
  { rows, last }: ListOutcome,
  form: ReceiptForm,
  context: Context,
): Promise<void> {
  const cost = await counters.cost();
  if ('unknown' in cost) warn(context, `cost unknown: ${cost.unknown}`);
  if (form === 'json') {
    context.notes.line(
      receiptLine(counters, rows, { ...costJson(cost), continue: last?.continueToken ?? '' }),
    );
  } else if (!('unknown' in cost)) {
    for (const line of costLines(cost)) context.notes.line(line);
  }
}

/** The JSON line of a failed list. `resume` is the token to go on with, empty for none. */
export const failedReceiptLine = (
  counters: ServerCounters,
  rows: number,
  error: CommandError,
  resume: string,
): string => receiptLine(counters, rows, { ...UNKNOWN, continue: resume, error });

const receiptLine = (counters: ServerCounters, rows: number, rest: object): string =>
  JSON.stringify({ type: 'apiServer', requests: counters.requests(), rows, ...rest });

const UNKNOWN = { etcd: null, watchCache: null } as const;

function costLines({ etcd, cache, otherLists }: ServerCost): string[] {
  const count = (value: number | undefined): string =>
    value === undefined ? '?' : thousands(value);
  const lines: string[] = [];
  if (etcd !== undefined) {
    lines.push(
      `${count(etcd.fetched)} fetched : ${count(etcd.evaluated)} evaluated : ${count(etcd.returned)} returned   from etcd, in ${counted(etcd.requests ?? 0, 'request')}`,
    );
  }
  if (cache !== undefined) {
    lines.push(
      `${count(cache.fetched)} evaluated : ${count(cache.returned)} returned   from the watch cache`,
    );
  }
  if (lines.length === 0) lines.push('nothing was counted for this resource');
  if (otherLists > 0) {
    lines.push(`includes ${counted(otherLists, 'other list')} that ran at the same time`);
  }
  return lines;
}

/** Null where a cost is unknown. */
function costJson(cost: ServerCost | UnknownCost): object {
  if ('unknown' in cost) return UNKNOWN;
  const { etcd, cache } = cost;
  return {
    etcd: counts({
      lists: etcd?.lists,
      fetched: etcd?.fetched,
      evaluated: etcd?.evaluated,
      returned: etcd?.returned,
      requests: etcd?.requests,
    }),
    watchCache: counts({
      lists: cache?.lists,
      evaluated: cache?.fetched,
      returned: cache?.returned,
    }),
  };
}

/** What was not counted did not happen. */
const counts = (given: Readonly<Record<string, number | undefined>>): Record<string, number> =>
  Object.fromEntries(Object.entries(given).map(([name, count = 0]) => [name, count]));
