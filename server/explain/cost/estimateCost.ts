/** Prices a request for one API server, from what is known of its objects. Reads nothing. */
import { exactly, type Figure } from '#common/text/estimatedFigure';
import type { EtcdEstimate } from '#protocol/costs/estimate';
import { onlyKnown, plus, times } from './figures';
import { nextPage, type ExplainRequest } from '#explain/ways/explainRequest';
import type { ServerFacts } from '#explain/facts/serverFacts';
import { knownWork, resourceKeysOf, type KnownWork } from './knownWork';
import type { CostFigures, KnownObjects, OtherCase, RequestCost, SentCost } from './model';
import { hidesOptions, requestKind, planRequest, type CostedPlan, type Plans } from './plan';
import { describeCosts, describeUnknownCosts } from './rules';
import { estimateSeats, type SeatInputs } from './seats';
import { sentSizes, sizesOf, type Sizes } from './sizes';

/**
 * Prices one case: the server has the version in `facts`, and its cache has every snapshot that it
 * may have. To say who serves a list or what it reads, take the lane of `estimateWithLane`.
 */
export function estimateCost(
  asked: ExplainRequest,
  facts: ServerFacts,
  known: KnownObjects = {},
): RequestCost {
  return costOfPlans(asked, planKnownPages(asked, facts, known), known);
}

/** `estimateCost` for a caller that has the result of `planKnownPages`. */
export function costOfPlans(
  asked: ExplainRequest,
  plans: Plans | undefined,
  known: KnownObjects,
): RequestCost {
  return plans ? price(plans.likely, known) : { kind: requestKind(asked), ...REFUSED };
}

/** Prices the less likely case, if a snapshot in the cache decides who serves a request. */
export function estimateOtherCase(
  asked: ExplainRequest,
  facts: ServerFacts,
  known: KnownObjects,
): OtherCase | undefined {
  const { otherwise, when = '' } = planKnownPages(asked, facts, known) ?? {};
  if (otherwise === undefined) return undefined;

  const { bytesPerKey: _, ...cost } = price(otherwise, known);
  return { when, cost };
}

/** The plans of a request, without later pages if it is known to have none. Undefined for a refused request. */
export function planKnownPages(
  asked: ExplainRequest,
  facts: ServerFacts,
  known: KnownObjects,
): Plans | undefined {
  const plans = planRequest(asked, facts);
  if (plans?.likely.laterWay === undefined) return plans;

  const { likely, otherwise } = plans;
  const fitsLimit = known.keys !== undefined && known.keys <= likely.limit;
  if (!fitsLimit && knownWork(likely, known).lists?.high !== 1) return plans;

  // In etcd, the one page reads its range to the end, as a walk does.
  const firstOnly = (plan: CostedPlan): CostedPlan => ({
    ...plan,
    laterWay: plan.way === 'watchCache' ? undefined : plan.way,
  });
  const differs = otherwise !== undefined && otherwise.way !== likely.way;
  if (!differs) return { likely: firstOnly(likely) };
  return { ...plans, likely: firstOnly(likely), otherwise: firstOnly(otherwise) };
}

/** Whether a list is known to end with its first response, so that it has no later page. */
export const fitsOneResponse = (
  asked: ExplainRequest,
  facts: ServerFacts,
  known: KnownObjects,
): boolean => estimateCost({ ...asked, toEnd: true }, facts, known).requests?.high === 1;

const NO_FIGURES = { etcd: {}, sent: {}, isWorstCase: false, isPartial: false } as const;

const REFUSED: Omit<RequestCost, 'kind'> = {
  ...NO_FIGURES,
  way: 'refused',
  rules: {
    etcd: 'reads nothing',
    server: 'refuses the request',
    client: 'gets an error',
    seats: 'held only briefly',
  },
};

function price(plan: CostedPlan, known: KnownObjects): RequestCost {
  const { kind, way, laterWay } = plan;
  if (hidesOptions(plan)) return { kind, way, ...NO_FIGURES, rules: describeUnknownCosts(plan) };

  const sizes = sizesOf(plan.list.resource, known);
  const work = knownWork(plan, known);
  const requests = kind === 'walk' ? work.lists : exactly(1);
  const inputs: SeatInputs = {
    objects: resourceKeysOf(plan, known),
    size: known.resourceBytesPerKey ?? sizes.stored,
  };
  const { seats, rule, isAlwaysOneSeat } = estimateSeats(plan, plan.asked, inputs);
  return {
    kind,
    way,
    ...onlyKnown({ laterWay, requests, scanned: work.scanned, seats, isAlwaysOneSeat }),
    ...sumSeats(plan, inputs, seats, requests),
    etcd: etcdCost(plan, work, sizes),
    ...onlyKnown({ largestReply: times(work.replyKeys, sizes.stored), bytesPerKey: sizes.stored }),
    sent: sentCost(plan, work.returned, requests, sentSizes(plan.list.resource, known)),
    rules: describeCosts(plan, rule),
    isWorstCase: work.isWorstCase,
    isPartial: work.isPartial,
  };
}

function sumSeats(
  plan: CostedPlan,
  inputs: SeatInputs,
  first: Figure | undefined,
  requests: Figure | undefined,
): Pick<CostFigures, 'laterSeats' | 'totalSeats'> {
  const mayHaveLaterPages =
    plan.kind === 'walk' && plan.laterWay !== undefined && requests?.high !== 1;
  if (!mayHaveLaterPages) return onlyKnown({ totalSeats: first });

  const laterSeats = estimateSeats(plan, nextPage(plan.asked), inputs).seats;
  const totalSeats = plus(first, times(plus(requests, exactly(-1)), laterSeats));
  return onlyKnown({ laterSeats, totalSeats });
}

function etcdCost(plan: CostedPlan, work: KnownWork, { stored }: Sizes): Partial<EtcdEstimate> {
  const { keys } = work;
  const requests = plus(work.etcdRequests, exactly(plan.asksRevision ? 1 : 0));
  return onlyKnown({ requests, keys, bytes: times(keys, stored) });
}

/** Bytes around the items of a list: its kind, its version and perhaps a token. */
const LIST_BYTES: Figure = { likely: 90, low: 20, high: 400 };
/** Bytes around the object of a watch event. */
const EVENT_BYTES: Figure = { likely: 60, low: 20, high: 100 };

function sentCost(
  { kind, list }: CostedPlan,
  objects: Figure | undefined,
  requests: Figure | undefined,
  sizes: Sizes,
): SentCost {
  const lists = kind === 'get' ? exactly(0) : times(requests, LIST_BYTES);
  const around = kind.startsWith('watch') ? times(objects, EVENT_BYTES) : lists;
  const bytes = (size: Figure | undefined) => plus(times(objects, size), around);
  return onlyKnown({
    objects,
    json: bytes(sizes.json),
    protobuf: list.resource.isCustom ? undefined : bytes(sizes.protobuf),
    metadata: bytes(sizes.metadata),
  });
}
