/** Where a finding shows in the timeline and in the table. */
import { groupBy } from '../../common/groupBy';
import type { AuditFinding, AuditTimeline, AuditTrace, TracedRequest } from '../../protocol/audit';
import { MEASURES, type AuditMeasure } from '../../protocol/auditMeasures';
import type { RateChange } from '../diagnosis/changes';
import { episodeOfCause, trafficOf } from '../diagnosis/causes';
import type { RecurringCause } from '../diagnosis/diagnose';
import type { RequestOutcome } from '../diagnosis/model';
import { isForOneObject } from '../diagnosis/pace';
import { countOf, rowsWithin } from '../diagnosis/periods';
import { isSlow } from '../diagnosis/symptoms';
import { CALM_MS, SLOWDOWN } from '../diagnosis/tuning';
import { byBucket } from './count/series';
import { rounded } from './describePrograms';
import { mainControllerWork } from './findings/describeDemand';
import { requestText } from './findings/words';
import type { LoggedTraffic } from './rank/loggedTraffic';
import type { FindingContext } from './findings/findingContext';
import type { SenderDemand } from '../diagnosis/senderDemand';

type Cause = RecurringCause<LoggedTraffic>;

export interface TraceContext extends FindingContext {
  /** The traffic of the programs that the report shows. */
  readonly traffic: readonly LoggedTraffic[];
}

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
  cause: Cause,
  { kind }: AuditFinding,
  context: TraceContext,
): AuditTrace {
  const failure = mainFailure(cause, context);
  const measure = failure ?? MEASURES.find((each) => each === kind) ?? 'load';
  if (cause.kind === 'client') {
    const demands = cause.entry.risers?.demands ?? [cause.demand];
    return { measure, requests: demands.flatMap((demand) => traceDemand(demand, context)) };
  }
  // A slow server delays everybody, so no request stands for it.
  if (failure === undefined && kind !== 'webhook') return { measure, requests: [] };
  const requests = trafficOf(cause)
    .slice(0, MAX_REQUESTS)
    .map((traffic) => traced(context.diagnosis.compare(traffic, episodeOfCause(cause)), context));
  return { measure, requests };
}

/** How most of the affected requests failed; undefined if they were only slow. */
function mainFailure(cause: Cause, context: TraceContext): AuditMeasure | undefined {
  if (!('symptom' in cause) || cause.symptom?.kind === 'slow') return undefined;
  const failed = trafficOf(cause)
    .flatMap(({ rows }) => rowsWithin(rows, episodeOfCause(cause), context))
    .filter(({ outcome }) => outcome !== 'served');
  const [most] = [...groupBy(failed, ({ outcome }) => FAILURE_OF[outcome])].sort(
    ([, a], [, b]) => countOf(b) - countOf(a),
  );
  return most?.[0];
}

function traced(
  { traffic, before, rate }: RateChange<LoggedTraffic>,
  context: TraceContext,
): TracedRequest {
  const { program, row } = context.shown(traffic);
  const rates = context.times === undefined ? null : { before: before ?? null, during: rate };
  return { caller: program.name, request: requestText(row), rates };
}

/** The heaviest requests of a sender, and the main ones of the controllers that it set off. */
export function traceDemand(
  demand: SenderDemand<LoggedTraffic>,
  context: TraceContext,
): TracedRequest[] {
  const [top] = demand.changes;
  const heaviest = demand.changes
    .filter((each) => each.work * each.extraShare >= MIN_WORK_SHARE * top.work * top.extraShare)
    .slice(0, MAX_REQUESTS);
  return heaviest.concat(mainControllerWork(demand) ?? []).map((change) => traced(change, context));
}

/** Mean durations by bucket. Skips watches and `exec`, which stay open, and 429s, which come at once. */
export function answerTimes(traffic: readonly LoggedTraffic[], timeline: AuditTimeline): number[] {
  const rows = traffic
    .filter(({ kind }) => kind !== 'watch' && kind !== 'other')
    .flatMap((each) => each.rows)
    .filter(({ first, outcome }) => first >= timeline.start && outcome !== 'throttled');
  const timed = byBucket(rows, timeline, (row) => row.timed);
  return byBucket(rows, timeline, ({ ms }) => ms).map((ms, i) => rounded(ms / (timed[i] || 1)));
}

/** The slowest row of each bucket, if it is slow. A mean of all requests hides it. */
export function slowTimes(traffic: readonly LoggedTraffic[], timeline: AuditTimeline): number[] {
  const slowest = new Array<number>(timeline.length).fill(0);
  for (const each of traffic.filter((one) => isForOneObject(one) || one.kind === 'list')) {
    for (const { first, ms, timed } of each.rows) {
      const bucket = Math.floor((first - timeline.start) / timeline.bucketMs);
      if (bucket < 0 || !isSlow(each.kind === 'list', ms / timed, SLOWDOWN * CALM_MS.write))
        continue;
      slowest[bucket] = Math.max(slowest[bucket] ?? 0, rounded(ms / timed));
    }
  }
  return slowest;
}
