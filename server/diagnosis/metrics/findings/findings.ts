/**
 * The findings of scrapes. Counters have no time before them, so they cannot show what caused an
 * incident. They show that the server suffered, what it stated, and which requests took the time.
 */
import { counted, thousands } from '#common/text/numbers';
import { upperFirst } from '#common/text/sentences';
import { utcClock } from '#common/text/utcTime';
import { webhookCalls } from '#engine/scrape/requests/webhooks';
import { MAX_FIGURES } from '#protocol/wording/cardText';
import type { HealthCheck } from '#protocol/reports/report';
import { symptomsOf, type Cause } from '#diagnosis/questions/causes';
import { checkHealth } from '#diagnosis/questions/checkHealth';
import { diagnose } from '#diagnosis/questions/diagnose';
import { groupsOf } from '#diagnosis/questions/traffic/groups';
import { locate } from '#diagnosis/questions/symptoms/locate';
import type { CountedRow } from '#diagnosis/questions/model';
import { countOf, rowsOf } from '#diagnosis/questions/traffic/rows';
import type { SenderDemand } from '#diagnosis/questions/demand/senderDemand';
import { reasonOf } from '#diagnosis/questions/symptoms/statedCauses';
import { joinSymptoms } from '#diagnosis/questions/symptoms/symptoms';
import { MUCH_TIME, REPEATS } from '#diagnosis/questions/tuning';
import { sortBySeverity } from '#diagnosis/questions/verdict';
import { findConflicts, storageFaults } from '../counters/countedFaults';
import { countedReasons } from '../counters/countedReasons';
import {
  describeDemand,
  describeWaste,
  mayChangeNothing,
  type DescribedDemand,
} from './describeDemand';
import { describeIncident, type IncidentCause } from './describeIncident';
import { describeReason, faultyServers } from './describeReasons';
import { accountName, seenMost, seenText } from './describeSample';
import { describeTime, shapeText, targetOf, targetText, timeTaken, tookText } from './describeTime';
import type { Context, DescribedFinding, MetricsFinding, RequestRow, ServerGroup } from '../model';
import { periodText } from '../period';
import { countRequests } from '../output/requestTable';
import { scrapedTraffic } from '../counters/scrapedTraffic';

/** Findings that a screen shows before it folds the rest. */
export const MAX_SHOWN_FINDINGS = 5;

export interface Findings {
  readonly findings: readonly MetricsFinding[];
  readonly health: readonly HealthCheck[];
  readonly requests: number;
  /** Sentences about where the time went, and about waste that is too little for a finding. */
  readonly timeSpent: readonly string[];
  readonly minor: readonly string[];
  readonly requestRows: readonly RequestRow[];
}

const HEADLINE_FINDINGS = 2;

export const headlineOf = (findings: readonly MetricsFinding[]): string =>
  findings
    .slice(0, HEADLINE_FINDINGS)
    .map(({ sentence }) => sentence)
    .join(' ');

function contextOf(group: ServerGroup): Context {
  const reasons = countedReasons(group.servers);
  const diagnosis = diagnose(scrapedTraffic(group, reasons));
  const when = whenText(group);
  return {
    ...group,
    reasons,
    webhooks: new Map(webhookCalls(group.servers).map((each) => [each.name, each])),
    diagnosis,
    times: timeTaken(diagnosis.input.traffic),
    wording: {
      usualMs: () => diagnosis.calmMs,
      meanMs: ({ meanMs }) => meanMs,
      resource: ({ resource }) => resource,
      stated: ({ name }) => name,
      mayQuote: false,
      when: () => when,
      time: utcClock,
    },
    when,
  };
}

export function findingsOf(groups: readonly ServerGroup[], scale?: number): Findings {
  const results = groups.map(contextOf).map((context) => {
    const { server, diagnosis, times, sample } = context;
    const named = (text: string): string => (server === '' ? text : `${server}: ${text}`);
    const found = [...factsFirst(findIncidents(context)), ...findHabits(context)];
    const traffic = diagnosis.input.traffic.filter(({ isWatchStart }) => !isWatchStart);
    const seen = found.length === 0 ? seenText(times[0]?.traffic ?? [], sample) : '';
    return {
      findings: found.map(({ kind, resource, ...each }) => ({
        kind,
        server,
        resource,
        ...each,
        sentence: named(each.sentence),
        when: named(spanText(context)),
      })),
      timeSpent: [describeTime(times), seen].filter((text) => text !== '').map(named),
      minor: minorWaste(context, found).map(named),
      requestRows: countRequests(traffic, context),
      causes: diagnosis.causes,
      traffic,
    };
  });
  const traffic = results.flatMap((each) => each.traffic);
  const requestRows = results.flatMap((each) => each.requestRows);
  const passedOn = requestRows.filter(({ isPassedOn }) => isPassedOn).map(asUnavailable);
  const causes = results.flatMap((each) => each.causes);
  return {
    findings: results.flatMap((each) => each.findings),
    health: checkHealth({ traffic }, passedOn, causes, false, scale),
    requests: countOf(rowsOf(traffic)),
    timeSpent: results.flatMap((each) => each.timeSpent),
    minor: results.flatMap((each) => each.minor),
    requestRows,
  };
}

/** The requests that an aggregated API did not answer. */
function asUnavailable({ errors: count }: RequestRow): CountedRow {
  return { outcome: 'failed', status: 503, count, timed: 0, ms: 0, first: 0, last: 0 };
}

/** Says on a card which time the counters cover, such as `watched for 30 s`. */
function spanText({ period, older, restartedAt }: ServerGroup): string {
  if (restartedAt !== undefined) return `since ${utcClock(restartedAt)} UTC`;
  if (older.length > 0) return period === undefined ? '' : `watched for ${periodText(period)}`;
  return `since server start${period === undefined ? '' : ` (${periodText(period)})`}`;
}

function whenText({ period, older, restartedAt, sample }: ServerGroup): string {
  const between = sample === undefined ? 'between the scrapes' : 'of watching';
  const span = older.length === 0 || restartedAt !== undefined ? 'since server start' : between;
  return period === undefined ? `, ${span}` : `, in ${periodText(period)} ${span}`;
}

const MAX_MINOR = 3;

function minorWaste(context: Context, found: readonly DescribedFinding[]): string[] {
  return context.loads
    .toSorted((a, b) => (b.etcd?.clients.fetched ?? 0) - (a.etcd?.clients.fetched ?? 0))
    .flatMap((load) => {
      const waste = describeWaste(load, context);
      const isNamed = found.some(
        ({ kind, resource }) => kind === waste?.kind && resource === load.resource,
      );
      return waste === undefined || isNamed ? [] : [waste.sentence];
    })
    .slice(0, MAX_MINOR);
}

/** The incidents of the diagnosis, and the faults that only counters show. */
function findIncidents(context: Context): DescribedFinding[] {
  const described = withoutSuspects(context).map((cause) => describeIncident(cause, context));
  const named = new Set(described.map(({ program }) => program));
  const called = faultyServers(context)
    .filter(({ reason, name }) => !named.has(name || reason.fault))
    .map((each) => describeReason(each, context.when, context));
  const faults = [
    ...context.loads.flatMap((load) => storageFaults(load, context.reasons)),
    ...called,
  ];

  // A webhook without a name is one of the named ones.
  const isCovered = ({ reason, resource, program }: DescribedFinding): boolean =>
    faults.some(
      (other) =>
        reason !== undefined &&
        other.reason === reason &&
        (other.kind === 'webhook' ? program === 'webhook' : other.resource === resource),
    );
  const found = joinEffects([...faults, ...described.filter((each) => !isCovered(each))]);
  const conflicts = findConflicts(context.diagnosis.input.traffic, context.when).filter(
    ({ resource }) =>
      !found.some((each) => each.reason === 'conflict' && each.resource === resource),
  );
  return [...found, ...conflicts];
}

/** Merges errors without a reason, and a cache that cannot start, into the stated fault of their resource. */
function joinEffects(all: readonly DescribedFinding[]): DescribedFinding[] {
  const isEffect = ({ kind, reason }: DescribedFinding): boolean =>
    reason === 'cache-not-ready' || (reason === undefined && ['rejected', 'failed'].includes(kind));
  const faults = all.filter(
    (each) =>
      each.basis === 'stated' && each.kind !== 'refused' && each.resource !== '' && !isEffect(each),
  );
  const faultOf = (each: DescribedFinding): DescribedFinding | undefined =>
    isEffect(each) ? faults.find(({ resource }) => resource === each.resource) : undefined;
  return all
    .filter((each) => faultOf(each) === undefined)
    .map((fault) => {
      const effects = all.filter((each) => faultOf(each) === fault);
      if (effects.length === 0) return fault;

      return {
        ...fault,
        severity: effects.some(({ severity }) => severity === 'error') ? 'error' : fault.severity,
        figures: [fault, ...effects].flatMap(({ figures }) => figures).slice(0, MAX_FIGURES),
        evidence: [...(fault.evidence ?? []), ...effects.map(({ sentence }) => sentence)],
      };
    });
}

/** Sorts findings by severity, and then facts before guesses: all findings of a scrape are about the same time. */
function factsFirst(all: readonly DescribedFinding[]): DescribedFinding[] {
  const guesses = all.filter(({ basis }) => basis === 'guessed');
  return sortBySeverity([...all.filter((each) => !guesses.includes(each)), ...guesses]);
}

/**
 * The causes of the incidents, with no client blamed. The diagnosis blames the heaviest repeated
 * requests for a symptom, but counters cannot prove that.
 */
function withoutSuspects({ diagnosis }: Context): IncidentCause[] {
  const { input } = diagnosis;
  const isOfServer = (cause: Cause): boolean => cause.kind !== 'client' && cause.kind !== 'victim';
  const causes = diagnosis.causes.filter(isOfServer) as IncidentCause[];
  const explained = new Set(causes.flatMap(symptomsOf));

  // A fault of the server explains slowness and errors, but not who is turned away.
  const symptoms = diagnosis.entries
    .flatMap((entry) =>
      entry.causes.some(isOfServer)
        ? entry.symptoms.filter(({ kind }) => kind === 'throttled')
        : entry.symptoms,
    )
    .filter((each) => !explained.has(each));
  const alike = groupsOf(
    symptoms,
    ({ kind, rows }) => `${kind} ${reasonOf(rows)?.reason.id ?? ''}`,
  );
  const others = alike.map((same): IncidentCause => {
    const symptom = joinSymptoms(same, input);
    const location = symptom.kind === 'slow' ? locate(symptom, input) : undefined;
    return location ? { ...location, symptom } : { kind: 'victim', symptom };
  });
  return [...causes, ...others];
}

/** Requests that take much time on the same objects, and lists that make etcd read for nothing. */
function findHabits(context: Context): DescribedFinding[] {
  const habits = context.diagnosis.causes
    .flatMap((cause) => (cause.kind === 'client' ? cause : []))
    // Retries of a refused request are a part of that incident.
    .filter(({ demand, symptoms }) => demand.isNeedless && symptoms[0]?.kind !== 'refused')
    .map(({ demand }) => describeHabit(demand, describeDemand(demand.mostAdded, context), context));
  const isNew = (waste: DescribedFinding): boolean =>
    !habits.some(({ kind, resource }) => kind === waste.kind && resource === waste.resource);
  return [...habits, ...findWaste(context).filter(isNew)];
}

/**
 * Finds repeated lists that make etcd read keys for nothing, if their load is large. Every "kubectl
 * describe" does that to Events, so those count only as the clients' largest load.
 */
function findWaste(context: Context): DescribedFinding[] {
  const { demands } = context.diagnosis;
  const largest = demands.find(({ sender }) => !sender.isKubernetes);
  const seconds = context.diagnosis.input.bucketMs / 1000;
  return demands.flatMap((demand) => {
    const { kind, resource, isWatchStart, repeats } = demand.mostAdded;
    const load = context.loads.find((each) => each.resource === resource);
    if (kind !== 'list' || isWatchStart || load === undefined || repeats < REPEATS.list) return [];

    const isLarge =
      demand === largest || (resource !== 'events' && demand.work / seconds >= MUCH_TIME.client);
    const waste = describeWaste(load, context);
    return isLarge && waste ? describeHabit(demand, waste, context) : [];
  });
}

function describeHabit(
  { mostAdded, comparedTraffic }: SenderDemand,
  described: DescribedDemand,
  { times, period, sample, when }: Context,
): DescribedFinding {
  const traffic = comparedTraffic.map((each) => each.traffic);
  const time = times.find((each) => each.traffic.includes(mostAdded));
  const fact = time
    ? upperFirst(tookText(time))
    : `The server answers ${shapeText(traffic)} again and again`;
  const rows = rowsOf(traffic.filter(({ isWatchStart }) => !isWatchStart));
  const count = countOf(rows.filter(({ outcome }) => outcome !== 'throttled'));
  const rate = count / (period?.seconds ?? Infinity);
  const requests = mayChangeNothing(mostAdded)
    ? `${counted(count, 'write request')} for ${targetText(traffic)}`
    : shapeText(traffic, count);
  const asked = `${requests}${rate < 1 ? '' : `, ${thousands(Math.round(rate))} a second`}`;
  const users = seenMost(traffic, sample)?.users;
  const name = users && `${accountName(users.slice(0, 1))}${users.length > 1 ? ', …' : ''}`;
  const sentences = [`${fact}${when}: ${asked}.`, described.sentence, seenText(traffic, sample)];
  return {
    ...described,
    ...(users && { accounts: users }),
    ...targetOf(mostAdded),
    severity: 'warning',
    basis: 'measured',
    title: name === undefined ? fact : `${fact}; seen most from ${name}`,
    figures: [asked, ...described.figures],
    sentence: sentences.filter((text) => text !== '').join(' '),
  };
}
