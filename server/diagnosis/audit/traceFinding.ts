/** Where a finding shows in the timeline and in the table. */
import type {
  AuditFinding,
  AuditTimeline,
  AuditTrace,
  TracedRequest,
} from '#protocol/reports/audit';
import { MEASURES, type AuditMeasure } from '#protocol/reports/auditMeasures';
import { symptomsOf, trafficOf } from '#diagnosis/questions/causes';
import { compareVictim, extraWork, type RateChange } from '#diagnosis/questions/demand/changes';
import type { RecurringCause } from '#diagnosis/questions/diagnose';
import { totalsOf } from '#diagnosis/questions/traffic/groups';
import type { RequestOutcome, Traffic } from '#diagnosis/questions/model';
import { isForOneObject } from '#diagnosis/questions/traffic/latency';
import { rowsWithin } from '#diagnosis/questions/traffic/periods';
import { relistsOf } from '#diagnosis/questions/demand/relists';
import { countOf } from '#diagnosis/questions/traffic/rows';
import type { SenderDemand } from '#diagnosis/questions/demand/senderDemand';
import { isSlow } from '#diagnosis/questions/symptoms/symptoms';
import { MIN_SLOW_MS } from '#diagnosis/questions/tuning';
import { byBucket } from './count/series';
import { rounded } from './describePrograms';
import { mainControllerWork } from './findings/describeDemand';
import type { FindingContext } from './findings/findingContext';
import { findMainRequests } from './findings/mainRequests';
import { requestText } from './findings/words';

const MAX_REQUESTS = 3;
/** A finding omits a culprit's requests below this share of the work of its heaviest one. */
const MIN_WORK_SHARE = 0.2;

const FAILURE_OF: Readonly<Record<RequestOutcome, AuditMeasure | undefined>> = {
  served: undefined,
  throttled: 'throttled',
  refused: 'refused',
  failed: 'unfinished',
  lost: 'unfinished',
};

export function traceFinding(
  cause: RecurringCause,
  { kind }: AuditFinding,
  context: FindingContext,
): AuditTrace {
  const failure = mainFailure(cause, context);
  const measure = failure ?? MEASURES.find((each) => each === kind) ?? 'load';
  if (cause.kind === 'client') {
    const demands = cause.entry.risers?.demands ?? [cause.demand];
    return { measure, requests: demands.flatMap((demand) => traceDemand(demand, context)) };
  }

  // A slow server delays everybody, so no request stands for it.
  if (failure === undefined && kind !== 'webhook') return { measure, requests: [] };

  const { input } = context.diagnosis;

  // An informer's first list has a row of its own, which shows no repeats.
  const relists = symptomsOf(cause)
    .flatMap((each) => relistsOf(each, input))
    .filter(({ rows }) => countOf(rows) > 1);
  const requests = [trafficOf(cause), relists.map(({ traffic }) => traffic)]
    .flatMap((some) => some.slice(0, MAX_REQUESTS))
    .map((traffic) => traced(compareVictim(traffic, cause.episode, input), context));
  return { measure, requests };
}

/** The commonest kind of failure among the affected requests; undefined if they were only slow. */
function mainFailure(cause: RecurringCause, context: FindingContext): AuditMeasure | undefined {
  if (!('symptom' in cause) || cause.symptom?.kind === 'slow') return undefined;

  const failed = trafficOf(cause)
    .flatMap(({ rows }) => rowsWithin(rows, cause.episode, context))
    .filter(({ outcome }) => outcome !== 'served');
  return totalsOf(failed.map(({ outcome, count }) => [FAILURE_OF[outcome], count]))[0]?.[0];
}

function traced({ traffic, before, rate }: RateChange, context: FindingContext): TracedRequest {
  const showsRates = context.times !== undefined && traffic.isSlowOnly !== true;
  const rates = showsRates ? { before: before ?? null, during: rate } : null;
  return {
    caller: context.programOf(traffic).name,
    request: requestText(context.rowOf(traffic)),
    rates,
  };
}

/** The heaviest requests of a sender, and the main ones of the controllers that it set off. */
export function traceDemand(demand: SenderDemand, context: FindingContext): TracedRequest[] {
  const [top] = demand.comparedTraffic;
  const heaviest = demand.comparedTraffic
    .filter((each) => extraWork(each) >= MIN_WORK_SHARE * extraWork(top))
    .slice(0, MAX_REQUESTS);
  const triggered = mainControllerWork(findMainRequests(demand, context), context);
  return heaviest.concat(triggered ?? []).map((change) => traced(change, context));
}

/** Mean durations by bucket. Skips watches and `exec`, which stay open, and 429s, which come at once. */
export function answerTimes(traffic: readonly Traffic[], timeline: AuditTimeline): number[] {
  const rows = traffic
    .filter(({ kind }) => kind !== 'watch' && kind !== 'other')
    .flatMap((each) => each.rows)
    .filter(({ first, outcome }) => first >= timeline.start && outcome !== 'throttled');
  const timed = byBucket(rows, timeline, (row) => row.timed);
  return byBucket(rows, timeline, ({ ms }) => ms).map((ms, i) => rounded(ms / (timed[i] || 1)));
}

/** For each time bucket, the mean milliseconds of its slowest row, or 0 if none is slow. An overall mean hides it. */
export function slowTimes(traffic: readonly Traffic[], timeline: AuditTimeline): number[] {
  const slowest = new Array<number>(timeline.length).fill(0);
  for (const each of traffic.filter((one) => isForOneObject(one) || one.kind === 'list')) {
    for (const { first, ms, timed } of each.rows) {
      const bucket = Math.floor((first - timeline.start) / timeline.bucketMs);
      if (bucket < 0 || !isSlow(each.kind === 'list', ms / timed, MIN_SLOW_MS)) continue;

      slowest[bucket] = Math.max(slowest[bucket] ?? 0, rounded(ms / timed));
    }
  }

  return slowest;
}
