/** Estimates what a list costs, as it would be served and in the other ways. Reads nothing. */
import { exactly } from '#common/text/estimatedFigure';
import { servedByOf, spanOfLane } from '#protocol/costs/costPlan';
import type { RowName } from '#protocol/costs/estimate';
import { cacheLimit } from '#engine/store/cache/firstSource';
import { thousands } from '#common/text/numbers';
import { isUnfiltered } from '#engine/store/items/predicate';
import { mayStream } from '#engine/store/streams/streamRule';
import type { ExplainRequest } from '#explain/ways/explainRequest';
import {
  cacheReading,
  keyReading,
  pagesReading,
  streamReading,
  toEndReading,
  type Reading,
} from '#explain/cost/readings';
import type { Estimate, EstimateRow, StoredKeys } from '#explain/cost/estimateModel';
import { onlyKnown, sumOf, times } from '#explain/cost/figures';
import type { CostWithLane } from '#explain/cost/model';
import { doubling, naive } from '#explain/cost/estimatePages';
import { assumptionsOf } from './assumptions';
import { likelyPath, type Explanation, type ServingOutcome } from '#explain/ways/model';
import { parseRequest } from '#explain/ways/parseRequest';

/**
 * Estimates what etcd reads for a list, and for its alternatives. Undefined for a refused request,
 * and for a shard, whose matches no sample has.
 */
export function estimateOf(
  asked: ExplainRequest,
  explanation: Explanation,
  stored: StoredKeys,
): Estimate | undefined {
  const shape = listShape(asked);
  if (shape === undefined || asked.shardSelector !== undefined) return undefined;

  // Without a selector, every key matches.
  const fitted: StoredKeys = shape.filtered ? stored : { ...stored, matches: { kind: 'all' } };
  const rows = rowsOf({ asked, explanation, stored: fitted, ...shape });
  if (rows.length === 0) return undefined;
  return { stored: fitted, assumptions: assumptionsOf(fitted, rows, asked.from), rows };
}

/** Puts a row for all pages first, if the query reads several. The other rows are of one page, unless they say so. */
export function withWholeQuery(estimate: Estimate, cost: CostWithLane): Estimate {
  const { lane, laterWay, requests: lists, sent, bytesPerKey, isPartial } = cost;
  const [keys, requests] = [spanOfLane(lane, 'keys'), spanOfLane(lane, 'requests')];
  const [first, ...others] = estimate.rows;
  if (laterWay === undefined || lists?.high === 1 || first === undefined) return estimate;

  const rows = [{ ...first, title: 'Its first page' }, ...others];
  if (!keys || !requests || !sent.objects) return { ...estimate, rows };

  const servedBy = servedByOf(lane);
  const whole: EstimateRow = {
    name: 'allPages',
    title: 'This query',
    way: first.way,
    ...(servedBy === undefined && { servedBy: 'cache or etcd' }),
    ...(servedBy === 'both' && { servedBy: 'cache, then etcd' }),
    cost: {
      // The lane leaves out the first page's request for etcd's revision.
      requests: sumOf([requests, first.way === 'watchCache' ? first.cost.requests : exactly(0)]),
      keys,
      returned: sent.objects,
      ...onlyKnown({ lists, bytes: times(keys, bytesPerKey) }),
    },
    pages: [],
    isPartial,
  };
  return { ...estimate, rows: [whole, ...rows] };
}

interface ListShape {
  /** The list's limit; 0 for none. */
  readonly limit: number;
  readonly filtered: boolean;
  readonly recursive: boolean;
}

interface EstimateInput extends ListShape {
  readonly asked: ExplainRequest;
  readonly explanation: Explanation;
  readonly stored: StoredKeys;
}

/** What an estimate needs to know of the list; undefined for a refused one. */
export function listShape(asked: ExplainRequest): ListShape | undefined {
  const read = parseRequest(asked);
  if (read.kind === 'refused') return undefined;

  const { predicate, narrowed } = read.request;
  const { limit } = predicate;
  return {
    limit: limit <= 0n ? 0 : Math.min(Number(limit), Number.MAX_SAFE_INTEGER),
    filtered: !isUnfiltered(predicate),
    recursive: narrowed.recursive,
  };
}

function rowsOf(input: EstimateInput): EstimateRow[] {
  const { explanation, limit, recursive } = input;
  const served = likelyPath(explanation.trail).end;
  if (served.way === 'refused') return [];

  const atEtcd = likelyPath(explanation.atEtcd ?? explanation.trail).end;
  const asked = row('asked', 'This query', served, readingBy(served, input));
  const others = recursive && atEtcd.way !== 'etcdKey';
  return [
    asked,
    ...(explanation.atEtcd === undefined
      ? []
      : [row('atEtcd', 'The same from etcd', atEtcd, readingBy(atEtcd, input))]),
    ...(others && atEtcd.way !== 'watchCache' ? otherGate(atEtcd, input) : []),
    ...(others && limit > 0 ? withLimit(atEtcd, input) : []),
    ...otherRequests(input),
  ];
}

function row(
  name: RowName,
  title: string,
  { way }: Pick<ServingOutcome, 'way'>,
  reading: Reading,
): EstimateRow {
  return { name, title, way, ...reading };
}

function readingBy({ way, asksRevision }: ServingOutcome, input: EstimateInput): Reading {
  const { stored, limit, recursive, asked } = input;
  switch (way) {
    case 'etcdStream':
      return streamReading(stored, limit);
    case 'etcdKey':
      // The key may not exist.
      return keyReading(stored, { likely: 1, low: 0, high: 1 });
    case 'watchCache': {
      const most = recursive ? Number(cacheLimit(BigInt(limit), asked.resourceVersion)) : 1;
      return cacheReading(stored, most, asksRevision === true);
    }
    default:
      return pagesReading(stored, limit, doubling);
  }
}

const STREAM = { way: 'etcdStream' } as const;
const PAGES = { way: 'etcdPages' } as const;

/** Estimates the list with the gate `EtcdRangeStream` flipped, or on an etcd without the RPC. */
function otherGate({ way }: ServingOutcome, { stored, limit, filtered, recursive }: EstimateInput) {
  if (way === 'etcdStream') {
    const title = 'The same from etcd, without RangeStream';
    return [row('otherGate', title, PAGES, pagesReading(stored, limit, doubling))];
  }

  if (!mayStream({ recursive, limit: BigInt(limit), filtered })) return [];

  const title = 'The same from etcd, with RangeStream';
  return [row('otherGate', title, STREAM, streamReading(stored, limit))];
}

function withLimit(
  { way }: ServingOutcome,
  { stored, limit, asked }: EstimateInput,
): EstimateRow[] {
  const size = thousands(limit);
  const served = way === 'watchCache' ? PAGES : { way };
  return [
    row('naive', `Fixed pages of ${size}`, PAGES, pagesReading(stored, limit, naive)),
    ...(asked.toEnd
      ? [
          row('toEnd', 'From etcd, to the end', served, toEndReading(stored, limit, doubling)),
          row(
            'naiveToEnd',
            `Fixed pages of ${size}, to the end`,
            PAGES,
            toEndReading(stored, limit, naive),
          ),
        ]
      : []),
    row('withoutLimit', 'Without a limit, one read', PAGES, pagesReading(stored, 0, doubling)),
    row('streamed', 'Without a limit, streamed', STREAM, streamReading(stored, 0)),
  ];
}

/** Estimates two alternatives: a get by name, and `resourceVersion=0` if the watch cache would serve it. */
function otherRequests(input: EstimateInput): EstimateRow[] {
  const { explanation, stored } = input;
  return explanation.alternatives.flatMap(({ name, title, trail }) => {
    const { end } = likelyPath(trail);
    if (name === 'oneKey') return [row('oneKey', 'Get by name', end, readingOfGet(end, stored))];
    if (name !== 'resourceVersion0' || end.way !== 'watchCache') return [];

    const reading = readingBy(end, { ...input, limit: 0 });
    return [row('resourceVersion0', title, end, reading)];
  });
}

/** The cost of getting an object that exists. */
function readingOfGet({ way, asksRevision }: ServingOutcome, stored: StoredKeys): Reading {
  if (way !== 'watchCache') return keyReading(stored, exactly(1));

  const one: StoredKeys = { ...stored, keys: 1, matches: { kind: 'all' } };
  return cacheReading(one, 1, asksRevision === true);
}
