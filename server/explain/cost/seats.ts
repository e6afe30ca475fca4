/**
 * The seats of API Priority and Fairness that a request takes (rules A1 to A5).
 * Upstream: `width.go` and `list_work_estimator.go` in `pkg/util/flowcontrol/request`.
 */
import { isKeyPrefix } from '#common/text/keyPrefix';
import { readsEarlierState } from '#common/text/laterPages';
import { exactly, type Figure } from '#common/text/estimatedFigure';
import { pathSegmentNameErrors } from '#engine/kube/selectors/index';
import { capabilitiesOf } from '#engine/store/cache/versions/capabilities';
import { spanOf } from './figures';
import type { ExplainRequest } from '#explain/ways/explainRequest';
import type { ServerFacts } from '#explain/facts/serverFacts';
import { isWatch, type CostedPlan } from './plan';

const OBJECTS_PER_SEAT = 100;
const BYTES_PER_SEAT = 100_000;
/** The cache streams its answer, so upstream counts at most this much. */
const MAX_CACHE_BYTES = 1_000_000;
/** Upstream's size for objects that it has not measured. */
const MAX_OBJECT_BYTES = 1_500_000;

/**
 * The most that the default priority levels give one request, with the default of 600 requests in
 * flight: workload-low (service accounts), global-default (users), and a level without queues.
 */
const LEVEL_MAXIMUM: Figure = { likely: 37, low: 8, high: 100 };

/** The count and size of all objects of the resource, whatever the request selects. */
export interface SeatInputs {
  readonly objects: number | undefined;
  readonly size: Figure | undefined;
}

export interface Seats {
  readonly seats: Figure | undefined;
  readonly rule: string;
  readonly isAlwaysOneSeat?: true;
}

const ONE: Seats = { seats: exactly(1), rule: '1 seat', isAlwaysOneSeat: true };

/** Estimates the seats that flow control charges. `asked` is the plan's request, or one of its later pages. */
export function estimateSeats(plan: CostedPlan, asked: ExplainRequest, inputs: SeatInputs): Seats {
  if (isKeyPrefix(asked.resource)) return { seats: undefined, rule: 'no seats' };
  if (!isPricedAsList(plan)) return ONE;

  const fromCache = isWatch(plan.kind) || isExpectedFromCache(asked, plan.facts);
  const request = { asked, fromCache, isSingle: selectsOneName(plan) };

  // Since 1.34 seats follow bytes, unless the gate SizeBasedListCostEstimate is off (rule A4).
  if (
    capabilitiesOf(plan.facts.version).hasSeatsBySize &&
    plan.facts.countsSeatsByObjects !== true
  ) {
    return seatsBySize(request, inputs, plan.hasCache);
  }

  return request.isSingle ? ONE : seatsByCount(request, inputs);
}

function isPricedAsList({ kind, asked, facts, list }: CostedPlan): boolean {
  // Objects are counted under the core group's name, so upstream finds no count for this group.
  if (list.resource.group === 'events.k8s.io') return false;
  if (!isWatch(kind)) return kind === 'list' || kind === 'walk';
  if (!facts.gates.WatchList) return false;

  // Since 1.35 a watch that implies its initial events also counts as a list (rule A1).
  const isLegacy =
    capabilitiesOf(facts.version).pricesLegacyWatches && /^0?$/.test(asked.resourceVersion);
  return asked.sendInitialEvents === true || isLegacy;
}

function selectsOneName({ list }: CostedPlan): boolean {
  const name = list.predicate.field?.requiresExactMatch('metadata.name') ?? '';
  return name !== '' && pathSegmentNameErrors(name).length === 0;
}

/** Whether flow control expects the cache to serve the list. It ignores snapshots and missing caches. */
function isExpectedFromCache(asked: ExplainRequest, facts: ServerFacts): boolean {
  const { version, gates, progress } = facts;
  if (readsEarlierState(asked, asked.from.kind !== 'beginning')) return false;

  const isOld = !capabilitiesOf(version).paginates;

  // The cache of 1.30 cannot paginate. It serves version 0 only because it ignores that limit.
  if (isOld && asked.limit > 0n && asked.resourceVersion !== '0') return false;
  if (asked.resourceVersion !== '') return true;
  return gates.ConsistentListFromCache && (isOld || progress.answer !== false);
}

interface SeatRequest {
  readonly asked: ExplainRequest;
  readonly fromCache: boolean;
  readonly isSingle: boolean;
}

const hasSelector = ({ labelSelector, fieldSelector }: ExplainRequest): boolean =>
  labelSelector !== '' || fieldSelector !== '';

const limited = ({ limit }: ExplainRequest, objects: number): number =>
  limit > 0n ? Math.min(Number(limit), objects) : objects;

function seatsByCount({ asked, fromCache }: SeatRequest, inputs: SeatInputs): Seats {
  const seatsFor = (objects: number): number => {
    const page = limited(asked, objects);

    // Upstream counts the page twice, or with a selector the page and all objects (rule A3).
    const fromEtcd = page + (hasSelector(asked) ? objects : page);
    return (fromCache ? objects : fromEtcd) / OBJECTS_PER_SEAT;
  };

  const { objects } = inputs;
  const most = clamp(exactly(seatsFor(Infinity)), 10).high;
  const counted = fromCache || hasSelector(asked) ? '100 objects of the resource' : '50 objects';
  return {
    seats: objects === undefined ? undefined : clamp(exactly(seatsFor(objects)), 10),
    rule: `up to ${most} seats, one per ${counted}`,
    ...(most === 1 && ONE),
  };
}

/** The seats by the bytes that a list loads. The server measures sizes only for a resource with a watch cache. */
function seatsBySize(request: SeatRequest, inputs: SeatInputs, isMeasured: boolean): Seats {
  const { fromCache, isSingle } = request;
  const size = isMeasured ? inputs.size : exactly(MAX_OBJECT_BYTES);
  const objects = inputs.objects ?? (isSingle ? 1 : undefined);
  const mostBytes = fromCache ? MAX_CACHE_BYTES : Infinity;
  const most = clamp(exactly(mostBytes / BYTES_PER_SEAT), 100).high;
  const each = isMeasured
    ? 'one per 100 kB that the server expects to load'
    : 'as the server assumes 1.5 MB for an object without a cache';
  const rule = `up to ${most} seats, ${each}`;
  if (objects === undefined || size === undefined) return { seats: undefined, rule };

  const loaded = loadedObjects(request, objects);
  const seats = [size.likely, size.low, size.high].map(
    (bytes) => Math.min(loaded * bytes, mostBytes) / BYTES_PER_SEAT,
  );
  return { seats: clamp(spanOf(seats), 100), rule };
}

function loadedObjects({ asked, fromCache, isSingle }: SeatRequest, objects: number): number {
  if (isSingle) return 1;

  const page = limited(asked, objects);

  // With a selector, upstream assumes that etcd reads at least half of all objects (rule A4).
  return !fromCache && hasSelector(asked) ? Math.max(page, Math.floor(objects / 2)) : page;
}

function clamp(seats: Figure, limit: number): Figure {
  const of = (end: 'likely' | 'low' | 'high'): number =>
    Math.max(1, Math.min(Math.ceil(seats[end]), limit, LEVEL_MAXIMUM[end]));
  return { likely: of('likely'), low: of('low'), high: of('high') };
}
