/** The one figure of a run that the headline and a pinned run show. It agrees with the chart's bars. */
import { appliedFilters } from '#common/text/listFilters';
import { counted, thousands } from '#common/text/numbers';
import { joinEtcdPages } from '#protocol/costs/etcdCost';
import { likelyOf } from '#protocol/costs/costPlan';
import { measuredPlan } from '#protocol/costs/measuredPlan';
import { isServed, type ServedTotal } from '#protocol/costs/served';
import { countedWork } from '#protocol/costs/serverWork';
import { wholeEtcdCost, type Run } from './run';

/** On etcd, this is our run's work, and on a context the API server's. A figure is undefined if it is unknown. */
export interface HeadlineWork {
  /** Read from etcd. */
  readonly keys?: number | undefined;
  /** A worked-out lower bound, if `keys` is unknown. */
  readonly minKeys?: number;
  /** Objects that a watch cache scanned, if it served the whole run. */
  readonly scanned?: number | undefined;
  readonly etcdRequests?: number | undefined;
  readonly isWorkedOut?: boolean;
}

export function headlineWork(run: Run): HeadlineWork {
  const { total } = run;
  if (!total) return {};
  if (isServed(total)) return servedWork(run, total);

  const lane = measuredPlan({ total, state: 'done' }).uncached;
  const etcdRequests = likelyOf(lane, 'requests');
  return { keys: likelyOf(lane, 'keys'), scanned: likelyOf(lane, 'scanned'), etcdRequests };
}

/** Prefers the server's counters to worked-out figures. */
function servedWork(run: Run, { counts }: ServedTotal): HeadlineWork {
  const byCounters = countedWork(counts);
  if (byCounters) return counts?.etcd ? { ...byCounters, scanned: undefined } : byCounters;

  const { scanned, isFromEtcd, lists } = wholeEtcdCost(run) ?? {};
  if (scanned !== undefined) return { scanned, isWorkedOut: true };

  const bars = isFromEtcd ? joinEtcdPages(lists) : undefined;
  if (!bars) return counts?.watchCache && !counts.etcd ? { keys: 0 } : {};

  const keys = bars.pages.reduce((sum, page) => sum + page.keys, 0);
  if (bars.pages.length > 0) return { keys, etcdRequests: bars.pages.length, isWorkedOut: true };

  // With a selector, a walk reads an unknown number of keys twice.
  if (appliedFilters(run.query).length > 0) return { minKeys: bars.evaluated };
  return { keys: bars.evaluated, isWorkedOut: true };
}

/** Undefined if the work is unknown. */
export function headlineWorkText(work: HeadlineWork): string | undefined {
  const { keys, minKeys, scanned, etcdRequests } = work;
  const mark = work.isWorkedOut ? ' (worked out)' : '';
  if (scanned !== undefined) return `scanned ${thousands(scanned)}${mark}`;
  if (minKeys !== undefined) return `at least ${counted(minKeys, 'key')} from etcd (worked out)`;
  if (keys === undefined) return undefined;

  const requests = etcdRequests ? `in ${counted(etcdRequests, 'etcd request')}` : 'from etcd';
  return `${counted(keys, 'key')} ${requests}${mark}`;
}
