/** What a run cost, in one line. */
import { plainText } from '#common/text/escape';
import { counted, thousands } from '#common/text/numbers';
import { joined } from '#common/text/sentences';
import { duration, timeText } from '#common/text/time';
import { rowsCostText } from '#protocol/costText';
import type { ListTotal } from '#protocol/model';
import { listCost } from '#protocol/listCost';
import { isServed } from '#protocol/served';
import type { LastRun } from './lastRuns';

/**
 * Says in one line when and where a query last ran, and its cost or failure. `now` decides whether the day is
 * named; times are in milliseconds since 1970.
 */
export function receiptText(run: LastRun, now: number): string {
  const { at, total, failure, connectionName = '' } = run;
  const origin = joined([timeText(at, now), plainText(connectionName)]);
  const cost = total === undefined ? [] : [lastCostText(total)];
  if (failure === undefined) return joined([...cost, origin]);
  if (failure.code === 'cancelled') return joined(['Stopped', ...cost, origin]);
  return joined([`Failed: ${plainText(failure.sentence)}`, origin]);
}

function lastCostText(total: ListTotal): string {
  if (isServed(total)) return rowsCostText(total);
  const { fetched, returned } = total;
  const { requests, durationMs } = listCost(total);
  const keys = `${counted(fetched, 'key')} → ${thousands(returned)}`;
  return joined([counted(requests, 'request'), keys, duration(durationMs)]);
}
