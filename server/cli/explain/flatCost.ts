/** A cost as the documented fields of JSON. No other output flattens a lane. */
import { exactly, type Figure } from '#common/text/estimatedFigure';
import { casesOf, servedByOf, spanOfLane } from '#protocol/costs/costPlan';
import { onlyKnown, plus, times, widened } from '#explain/cost/figures';
import type { CostWithLane, RequestCost } from '#explain/cost/model';

/** If the lane has several cases, `low` and `high` span them all. A figure that one of them lacks is absent. */
export function flatCost({ lane, bytesPerKey, ...cost }: CostWithLane): RequestCost {
  const { etcd, scanned: ownScan, largestReply: ownReply, ...rest } = cost;
  const scanned = ownScan && spanOfLane(lane, 'scanned');
  if (lane.is !== 'eitherOr') return { ...cost, ...(scanned && { scanned }) };

  const keys = spanOfLane(lane, 'keys');
  const bytes = times(keys, bytesPerKey);

  // A lane leaves out the cache's request for etcd's revision.
  const usesCache = casesOf(lane).some((each) => servedByOf(each) !== 'etcd');
  const mostRequests = plus(spanOfLane(lane, 'requests'), exactly(usesCache ? 1 : 0));
  return {
    ...rest,
    etcd: onlyKnown({ requests: upTo(etcd.requests, mostRequests), keys, bytes }),
    ...onlyKnown({ scanned, largestReply: upTo(ownReply, bytes) }),
  };
}

const upTo = (figure: Figure | undefined, most: Figure | undefined): Figure | undefined =>
  figure && most && widened(figure, [exactly(most.high), exactly(0)]);
