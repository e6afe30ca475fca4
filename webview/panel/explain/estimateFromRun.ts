/** Fills in the estimate from a run, so that the two agree. */
import { exactly } from '#common/text/estimatedFigure';
import { appliedFilters } from '#common/text/listFilters';
import { actualCost } from '#protocol/costs/compareWithReceipt';
import type { CostRow, ListEstimate } from '#protocol/costs/estimate';
import { COST_FIGURES } from '#protocol/wording/estimateNames';
import { MAX_CHECKPOINTS, type GivenCost } from '#protocol/messages/explain';
import type { ListQuery, TotalEntry } from '#protocol/model';
import { isOneList, rowOf } from './compareWithEstimate';
import { completePages, progressOf, type Run } from '../run/run';
import { listReads, requestsMade, selectorsOf } from '../run/runPages';
import { hasExactRate, hasSeveralLists, percent } from '../run/whyRun';

/** How many keys the list ranges over; undefined if the run does not show it. */
function keysInRange(run: Run, total: TotalEntry): number | undefined {
  const count = listReads(run)[0]?.counted;
  if (count !== undefined) return count;

  // A past run that was resumed has examined some keys twice.
  if (run.isContinued && total.examined !== total.returned) return undefined;
  if (total.continue === '') return total.examined;
  return total.remainingItemCount === null ? undefined : total.examined + total.remainingItemCount;
}

/** The matches up to the end of each page; undefined if the run does not show where its lists ended. */
function findCheckpoints(run: Run, total: TotalEntry, keys: number): GivenCost['checkpoints'] {
  const last = { keys: total.examined, matched: total.returned };
  const reads = listReads(run).filter(({ error }) => error === undefined);
  const isKept = requestsMade(run) === null && reads.length <= MAX_CHECKPOINTS;
  if (!isKept || reads.some((read) => read.counted === undefined)) {
    return hasSeveralLists(run, total) ? undefined : [last];
  }

  let matched = 0;

  // A page was checked up to where the next one starts.
  const checkpoints = reads.map((read, i) => {
    const left = reads[i + 1]?.counted;
    matched += read.matched;
    return left === undefined ? last : { keys: keys - left, matched };
  });
  const isAscending = checkpoints.every((each, i) => each.keys > (checkpoints[i - 1]?.keys ?? 0));
  return isAscending && last.keys <= keys ? checkpoints : undefined;
}

/** The inputs of an estimate; undefined unless etcd served the run from its start at one revision. */
export function givenByRun(ended: Run): GivenCost | undefined {
  const run = completePages(ended);
  const { total } = run;
  const isWhole = run.phase === 'done' && run.query.continueToken === '';
  if (!total || !isWhole || total.servedBy !== undefined || run.snapshots.length > 0) {
    return undefined;
  }

  const keys = keysInRange(run, total);
  const reads = listReads(run);
  const fetched = reads.reduce((sum, read) => sum + read.keys, 0);
  if (keys === undefined || fetched === 0 || !hasExactRate(run, total)) return undefined;

  const size = reads.reduce((sum, read) => sum + read.bytes, 0) / fetched;
  const given = { keys: String(keys), objectSize: `${Math.round(size)}B`, clustered: false };
  if (selectorsOf(run).length === 0) return { ...given, matchRate: '' };

  const checkpoints = findCheckpoints(run, total, keys);
  const matchRate = percent(total.returned, total.examined).replace(' ', '');
  return checkpoints && { ...given, matchRate, checkpoints };
}

/** Like `givenByRun`, for a run whose requests were not kept. Undefined if its totals do not count the range. */
export function givenByTotal(total: TotalEntry, query: ListQuery): GivenCost | undefined {
  const { examined, returned, remainingItemCount, servedBy } = total;
  const remaining = total.continue === '' ? 0 : remainingItemCount;
  if (servedBy !== undefined || remaining === null || examined === 0) return undefined;

  const keys = String(examined + remaining);
  const given = { keys, matchRate: '', objectSize: '', clustered: false };
  if (appliedFilters(query).length === 0) return given;

  const matchRate = percent(returned, examined).replace(' ', '');
  return { ...given, matchRate, checkpoints: [{ keys: examined, matched: returned }] };
}

function measuredRow(row: CostRow, run: Run, total: TotalEntry): CostRow {
  // A run does not measure memory: keep the estimate for the objects, and add the real reply.
  const objects = (row.cost.held?.likely ?? 0) - (row.cost.largestReply?.likely ?? 0);
  const held = total.largestReplyBytes + objects;
  const actual = { ...actualCost(total, progressOf(run).bytes), held };
  const cost = { ...row.cost };
  for (const { name } of COST_FIGURES) cost[name] = exactly(actual[name] ?? 0);
  return { ...row, title: `${row.title} (measured)`, cost, isPartial: false };
}

/** Replaces the estimated figures with the run's measured ones, in the row for the way that it was served. */
export function withMeasuredRun(estimate: ListEstimate, run: Run): ListEstimate {
  const { total } = run;
  if (!total || total.servedBy !== undefined || run.phase !== 'done') return estimate;

  // After a failed request, the run has read otherwise than an API server would.
  if (listReads(run).some(({ error }) => error !== undefined)) return estimate;

  const isToEnd = hasSeveralLists(run, total) && total.continue === '';
  if (!isToEnd && !isOneList(run)) return estimate;

  const ran = rowOf(estimate, { follow: isToEnd }, total);
  if (!ran || (ran.way === 'etcdStream') !== total.streamed) return estimate;

  return {
    ...estimate,
    rows: estimate.rows.map((row) => (row === ran ? measuredRow(row, run, total) : row)),
  };
}
