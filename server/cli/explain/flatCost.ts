/** A cost as the documented fields of JSON. No other output flattens a lane. */
import { exactly, type Figure } from '#common/text/estimatedFigure';
import { casesOf, servedByOf, spanOfLane, type Lane } from '#protocol/costs/costPlan';
import { onlyKnown, plus, times, widened } from '#explain/cost/figures';
import type { CostWithLane, OtherCase, RequestCost } from '#explain/cost/model';

type FlatCost = RequestCost & { readonly otherwise?: OtherCase };

/** If the lane has several cases, `low` and `high` span them all. A figure that one of them lacks is absent. */
export function flatCost({ lane, bytesPerKey, forJson, ...cost }: CostWithLane): FlatCost {
  const { etcd, scanned: ownScan, largestReply: ownReply, ...rest } = cost;
  const scanned = ownScan && spanOfLane(lane, 'scanned');
  if (forJson === undefined) return { ...cost, ...(scanned && { scanned }) };

  const { otherwise, largestEtcdReply } = forJson;
  const keys = spanOfLane(lane, 'keys');
  const requestsByCase = casesOf(lane).map(requestsOf);
  if (otherwise) requestsByCase.push(otherwise.cost.etcd.requests);
  const requests = spanning(etcd.requests, requestsByCase);
  const largestReply = spanning(ownReply, [exactly(0), largestEtcdReply]);
  return {
    ...rest,
    etcd: onlyKnown({ requests, keys, bytes: times(keys, bytesPerKey) }),
    ...onlyKnown({ scanned, largestReply, otherwise }),
  };
}

/** A lane leaves out the request for etcd's revision, which the cache may send. */
function requestsOf(lane: Lane): Figure | undefined {
  const requests = spanOfLane(lane, 'requests');
  return servedByOf(lane) === 'etcd' ? requests : plus(requests, exactly(1));
}

function spanning(
  figure: Figure | undefined,
  others: readonly (Figure | undefined)[],
): Figure | undefined {
  const known = others.filter((each) => each !== undefined);
  return figure && known.length === others.length ? widened(figure, known) : undefined;
}
