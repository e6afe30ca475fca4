/** The part of a cost plan that a run's own totals show. The panel draws it while the list runs. */
import type { ListTotal, TotalEntry } from '../model';
import { countedLane, type CostPlan, type Lane } from './costPlan';
import { listCost } from './listCost';
import { asSent, isServed, type ServedPage } from './served';

export interface MeasuredRun extends Pick<CostPlan, 'state'> {
  readonly total: ListTotal;
  /** LIST requests that the totals of our own run cover. */
  readonly pages?: number | undefined;
  /** The size of etcd's replies to our own run, without samples. */
  readonly bytes?: number | undefined;
  readonly skipped?: number | undefined;
  readonly form?: ServedPage['form'] | undefined;
  readonly kind?: CostPlan['kind'] | undefined;
  readonly isDirect?: boolean | undefined;
}

const WHY_UNKNOWN = {
  running: 'pending',
  done: 'notKept',
  stopped: 'unfinished',
  failed: 'unfinished',
} as const;

/** The lane of the user's server until it is inferred, or if it never is. */
export const missingLane = (state: CostPlan['state']): Lane => ({
  is: 'unknown',
  why: WHY_UNKNOWN[state],
});

/** On a context, the plan has the user's server with its counters, if any. Otherwise it has only our run. */
export function measuredPlan(run: MeasuredRun): CostPlan {
  const { total, state, kind, form, isDirect, skipped, pages = 1 } = run;
  const common = { state, ...(kind && { kind }), ...(isDirect && { isDirect }) };
  const got = { rows: total.returned, ms: listCost(total).durationMs, ...(skipped && { skipped }) };
  if (!isServed(total)) {
    const uncached = ownLane(total, run.bytes);
    return { ...common, ran: 'uncached', got: { ...got, pages }, uncached };
  }

  const counted = countedLane(total.counts);
  const settings = counted ? 'counters' : 'defaults';
  return {
    ...common,
    ran: 'yours',
    got: {
      ...got,
      rows: asSent(total).returned,
      pages: total.requests - (total.failedRequests ?? 0),
      bytes: total.bytes,
      ...(form && { form }),
    },
    yours: { server: '', settings, lane: counted ?? missingLane(state) },
  };
}

function ownLane(total: TotalEntry, bytes: number | undefined): Lane {
  if (total.servedBy === 'mixed') return { is: 'unknown', servedBy: 'both', why: 'mixed' };

  // The receipt's `fetched` includes what our watch cache scanned.
  if (total.servedBy === 'watchcache') {
    return { is: 'measured', work: { servedBy: 'cache', keys: 0, scanned: total.fetched } };
  }

  const work = {
    servedBy: 'etcd',
    keys: total.fetched,
    requests: listCost(total).requests,
    ...(bytes !== undefined && { bytes }),
    ...(total.streamed && { isStreamed: true }),
  } as const;
  return { is: 'measured', work };
}
