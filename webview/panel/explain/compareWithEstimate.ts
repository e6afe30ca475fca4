/** Finds the row of an estimate that a run can be compared with. */
import {
  actualCost,
  compareWithReceipt,
  type ComparedFigure,
} from '#protocol/costs/compareWithReceipt';
import type { CostRow, ListEstimate, RowName } from '#protocol/costs/estimate';
import type { ListQuery, TotalEntry } from '#protocol/model';
import { sameQuery } from '#protocol/queries/sameQuery';
import { isServed } from '#protocol/costs/served';
import { progressOf, recordedBytes, type Run } from '../run/run';

export interface ComparedRun {
  readonly row: CostRow;
  readonly figures: readonly ComparedFigure[];
}

/** Pairs a run's figures with the estimated ones. Undefined unless this query ran in a way that the estimate covers. */
export function compareWithEstimate(
  estimate: ListEstimate | undefined,
  query: ListQuery | null,
  run: Run | null,
): ComparedRun | undefined {
  if (!estimate || !query || !run?.total) return undefined;
  if (!isOneList(run) || !sameQuery(query, run.query)) return undefined;
  if (isServed(run.total)) return undefined;

  const row = rowOf(estimate, run, run.total);

  // An older history entry has the bytes of the requests that it kept, and no sum.
  const hasBytes = recordedBytes(run) !== undefined || run.requests.length === run.total.requests;
  const actual = actualCost(run.total, hasBytes ? progressOf(run).bytes : undefined);
  return row && { row, figures: compareWithReceipt(row, actual) };
}

/** Whether the run succeeded without Next page, after which the totals cover several lists. */
export function isOneList({ phase, isContinued, failure }: Run): boolean {
  return phase === 'done' && !isContinued && failure === null;
}

/** The estimate's row for how the run was served: by the watch cache, in etcd's pages or as a stream. */
export function rowOf(
  { rows }: ListEstimate,
  { follow }: Pick<Run, 'follow'>,
  total: TotalEntry,
): CostRow | undefined {
  const named = (name: RowName) => rows.find((row) => row.name === name);

  // No estimate covers a list served partly from the cache and partly from etcd.
  if (total.servedBy === 'mixed') return undefined;
  if (total.servedBy === 'watchcache') return follow ? undefined : ofCache(named('asked'));
  if (follow) return named('toEnd');

  const way = total.streamed ? ['etcdStream'] : ['etcdPages', 'etcdKey'];
  return [named('asked'), named('atEtcd'), named('otherGate')].find(
    (row) => row && way.includes(row.way),
  );
}

const ofCache = (row: CostRow | undefined): CostRow | undefined =>
  row?.way === 'watchCache' ? row : undefined;
