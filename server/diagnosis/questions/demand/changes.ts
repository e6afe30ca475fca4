/** Part of step 4: what changed? Compares request rates with the time before, and finds configuration writes. */
import { sum } from '#common/collections/sum';
import type { TrafficCost } from '../traffic/trafficCost';
import { episodeOf } from '../traffic/episodes';
import type { CountedInput, CountedRow, Period, Traffic } from '../model';
import {
  bucketStart,
  byTime,
  datesOf,
  indexFrom,
  lengthOf,
  rowsWithin,
  timeBefore,
  widened,
} from '../traffic/periods';
import { countOf, wasServed } from '../traffic/rows';
import { PAUSE_MS, RISE, TIME_SLACK_MS, WINDOW_MS } from '../tuning';

/** An input, with the estimated cost of its requests. */
export interface PricedInput extends CountedInput {
  readonly costOf: (traffic: Traffic) => TrafficCost;
  /** The total of all senders during a period, in seconds; see `TrafficCost`. */
  readonly totalOf: (period: Period, name: 'work' | 'time') => number;
  /** The time to compare a period with. Undefined if the input has too little of it, or only slow requests. */
  readonly calmBefore: (period: Period) => Period | undefined;
}

export function withPrices(
  input: CountedInput,
  estimate: (traffic: Traffic) => TrafficCost,
): PricedInput {
  const costs = new Map(input.traffic.map((each) => [each, estimate(each)]));
  const byBucket = new Map<number, { first: number; work: number; time: number }>();
  for (const [{ rows }, { workOf, timeOf }] of costs) {
    for (const row of rows) {
      const first = bucketStart(row.first, input.bucketMs);
      const total = byBucket.get(first) ?? { first, work: 0, time: 0 };
      byBucket.set(first, total);
      total.work += workOf(row);
      total.time += timeOf(row);
    }
  }

  const totals = [...byBucket.values()].sort(byTime);
  const isSlowOnly = input.traffic.every((each) => each.isSlowOnly);
  return {
    ...input,
    calmBefore: (period) => {
      const calm = timeBefore(period, input);
      if (calm === undefined || isSlowOnly) return undefined;

      // A gap in the input is not calm, so start at the first request after a long one.
      const first = totals[indexFrom(totals, bucketStart(calm.since, input.bucketMs))]?.first;
      if (first === undefined || first > calm.until + 1 - WINDOW_MS) return undefined;
      return first - calm.since > PAUSE_MS ? { ...calm, since: first } : calm;
    },
    costOf: (traffic) => costs.get(traffic) ?? estimate(traffic),
    totalOf: (period, name) =>
      rowsWithin(totals, period, input).reduce((all, each) => all + each[name], 0),
  };
}

/** One `Traffic` during a period, compared with the calm time before. `rows` are those of the period. */
export interface RateChange {
  readonly traffic: Traffic;
  readonly rows: readonly CountedRow[];
  /** Requests a second in the period, and before it. `before` is undefined if the input cannot show it. */
  readonly rate: number;
  readonly before: number | undefined;
  /** Far more requests got through than before. Throttled and failed ones do not count. */
  readonly hasRisen: boolean;
  /** The share of the requests that exceeds the earlier rate; 1 if that rate is unknown. */
  readonly extraShare: number;
  /** `work` and `time` are in seconds; see `TrafficCost`. */
  readonly work: number;
  readonly time: number;
}

/** Whether the traffic rose, or the input has no earlier time to compare it with. */
export const mayBeNew = ({ hasRisen, before }: RateChange): boolean =>
  hasRisen || before === undefined;

/** The seconds of work beyond the earlier rate. */
export const extraWork = ({ work, extraShare }: RateChange): number => work * extraShare;

/** The requests beyond the earlier rate. */
export const extraCount = ({ rows, extraShare }: RateChange): number => countOf(rows) * extraShare;

export const workOf = (changes: readonly RateChange[]): number =>
  sum(changes.map(({ work }) => work));

/** A period's seconds, to compute a rate. It counts as at least `WINDOW_MS`, or a short one's rate would be huge. */
export const secondsOf = (period: Period): number => Math.max(WINDOW_MS, lengthOf(period)) / 1000;

const gotThrough = ({ outcome }: CountedRow): boolean =>
  outcome !== 'throttled' && outcome !== 'failed';

/** Compares some traffic during a period with the calm time before it. */
export function compareRate(traffic: Traffic, period: Period, input: PricedInput): RateChange {
  const cost = input.costOf(traffic);
  const rows = rowsWithin(traffic.rows, period, input);
  const [work, time] = [sum(rows.map(cost.workOf)), sum(rows.map(cost.timeOf))];
  const rate = countOf(rows) / secondsOf(period);
  const calm = rows.length === 0 || traffic.isSlowOnly ? undefined : input.calmBefore(period);
  const before = calm && countOf(rowsWithin(traffic.rows, calm, input)) / secondsOf(calm);
  const hasRisen =
    before !== undefined && countOf(rows.filter(gotThrough)) / secondsOf(period) > RISE * before;
  const extraShare = before === undefined ? 1 : Math.max(0, 1 - before / rate);
  return { traffic, rows, rate, before, hasRisen, extraShare, work, time };
}

/**
 * Like `compareRate`, for requests that did not begin with the period. A steady rate must look steady, so
 * this divides by the whole buckets that it counts, and leaves out the time before the sender started.
 */
export function compareVictim(traffic: Traffic, period: Period, input: PricedInput): RateChange {
  const change = compareRate(traffic, period, input);
  const [calm, { bucketMs, times }] = [input.calmBefore(period), input];
  if (!change.before || calm === undefined || times === undefined) return change;

  const { since, isFromStart } = episodeOf(traffic.rows, input);
  const active = isFromStart ? calm : { ...calm, since: Math.max(calm.since, since) };

  // A sender that started only just before has no earlier rate, so measure it from its own start.
  const isNew = active.since > calm.since && lengthOf(active) < TIME_SLACK_MS;
  const last = datesOf(change.rows)?.until ?? period.until;
  if (isNew) return compareRate(traffic, { since, until: last }, input);

  const until = Math.min(times.until, bucketStart(period.until, bucketMs) + bucketMs);
  return {
    ...change,
    before: (change.before * secondsOf(calm)) / secondsOf(active),
    rate: countOf(change.rows) / secondsOf({ since: calm.until, until }),
  };
}

export const CRDS = 'customresourcedefinitions.apiextensions.k8s.io';

/** Writing one of these resources changes how the server treats other clients' requests. */
const CONFIGURATION: ReadonlySet<string> = new Set([
  'apiservices.apiregistration.k8s.io',
  'clusterrolebindings.rbac.authorization.k8s.io',
  CRDS,
  'flowschemas.flowcontrol.apiserver.k8s.io',
  'mutatingwebhookconfigurations.admissionregistration.k8s.io',
  'prioritylevelconfigurations.flowcontrol.apiserver.k8s.io',
  'resourcequotas',
  'validatingadmissionpolicybindings.admissionregistration.k8s.io',
  'validatingwebhookconfigurations.admissionregistration.k8s.io',
]);

const writesConfiguration = ({ kind, resource, subresource }: Traffic): boolean =>
  kind === 'write' && subresource === '' && CONFIGURATION.has(resource);

export interface ConfigurationWrite {
  readonly traffic: Traffic;
  readonly row: CountedRow;
  readonly at: number;
}

export const isOfFlowControl = ({ traffic }: ConfigurationWrite): boolean =>
  traffic.resource.endsWith('.flowcontrol.apiserver.k8s.io');

/** A program lists once after a change of a CRD, and again if the next change interrupts it. */
const MAX_LISTS_PER_CHANGE = 2;

/** Whether repeated changes of a CRD explain these lists of its objects. */
export function causesRelists(
  { traffic: writes, row }: ConfigurationWrite,
  { traffic: lists, rows }: RateChange,
): boolean {
  const writesTheirCrd = writes.resource === CRDS && row.subject === `/${lists.resource}`;
  if (!writesTheirCrd || lists.kind !== 'list') return false;

  const lastListAt = rows.at(-1)?.last ?? 0;
  const updates = writes.rows.filter(({ status, subject, first }) => {
    const isUpdate = status === 200 && subject === row.subject;
    const isInPeriod = first >= row.first && first <= lastListAt;
    return isUpdate && isInPeriod;
  });
  const changes = countOf(updates);
  const repeats = (lists.repeats * countOf(rows)) / countOf(lists.rows);
  const explainedLists = MAX_LISTS_PER_CHANGE * lists.sender.copies * changes;
  return changes > 1 && repeats <= explainedLists;
}

/** A sender that wrote configuration this often in the minutes before does so routinely. */
const MIN_ROUTINE_WRITES = 3;

/**
 * Finds changes of configuration that may have started an incident at `onset`, the latest first. For
 * each sender and resource, that is the last write before, or else the first up to `laterMs` after.
 */
export function findConfigurationWrites(
  onset: number,
  input: CountedInput,
  laterMs = 0,
): ConfigurationWrite[] {
  if (input.times === undefined || input.isScrape === true) return [];

  const near = widened({ since: onset, until: onset }, PAUSE_MS, laterMs);
  const earlier = timeBefore(near, input);
  return input.traffic
    .filter((each) => writesConfiguration(each) && !each.sender.isKubernetes)
    .flatMap((traffic) => {
      const servedIn = (period: Period): CountedRow[] =>
        rowsWithin(traffic.rows, period, input).filter(wasServed);

      // A long bucket shows only the times of its first and its last write.
      const writes = servedIn(near)
        .map((row) => ({ traffic, row, at: row.last <= onset ? row.last : row.first }))
        .filter(({ at }) => at >= near.since && at <= near.until);
      const write = writes.findLast(({ at }) => at <= onset) ?? writes[0];
      const isRoutine = earlier !== undefined && servedIn(earlier).length >= MIN_ROUTINE_WRITES;
      return write === undefined || isRoutine ? [] : [write];
    })
    .sort((a, b) => b.at - a.at);
}
