/**
 * Part of step 4: does the input link a sender's load to a harm? The same time or a large share links
 * nobody. Without a link, the incident and the sender's waste stay two separate facts.
 */
import { sum } from '#common/collections/sum';
import { extraCount, mayBeNew, secondsOf, type RateChange } from './changes';
import { isForOneObject } from '../traffic/latency';
import type { Location } from '../symptoms/locate';
import type { CountedInput, Flow, InputSpan, Period, Traffic } from '../model';
import { lengthOf, rowsWithin } from '../traffic/periods';
import {
  countOf,
  isFlowControlRejection,
  isMost,
  isMostOf,
  meanMs,
  rowsOf,
  totalMs,
  withOutcome,
} from '../traffic/rows';
import { hasRisen, type SenderDemand } from './senderDemand';
import type { Affected, Symptom } from '../symptoms/symptoms';
import { BUSY_SHARE } from '../tuning';

/** A loop that waits for each answer has one request in flight, however slow the server is. */
const FLOOD_IN_FLIGHT = 2;
/** Requests a second, as client-go allows by default. Fewer reads of the cache pile up in any stall. */
const FLOOD_RATE = 5;
/** Waiting is uneven, so a sender's requests stand out only if they take this many times as long as everybody's. */
const STANDS_OUT = 2;
/** These requests keep their seat until they end. A watch or an exec does not. */
const SEATED_KINDS: readonly Traffic['kind'][] = ['get', 'list', 'write'];

/** How well the input shows that a sender's load did the harm. */
export type Link = 'measured' | 'guessed';

/** The flow of these requests during some trouble. A FlowSchema that was written later says nothing about that time. */
export function flowDuring(
  traffic: Traffic,
  { since }: Period,
  input: CountedInput,
): Flow | undefined {
  const flow = input.flowOf?.(traffic);
  return (flow?.writtenAt ?? 0) > since ? undefined : flow;
}

/** How many of the suffering requests are the sender's own. */
export const ownCount = ({ sender }: SenderDemand, { affected }: Symptom): number =>
  sum(affected.map(({ traffic, rows }) => (traffic.sender === sender ? countOf(rows) : 0)));

/** How long the other senders' small requests took. A median would be too low: a few requests wait far longer than most. */
function commonWaitMs({ sender }: SenderDemand, all: readonly Affected[]): number {
  const others = all.filter(({ traffic }) => traffic.sender !== sender && isForOneObject(traffic));
  return meanMs(rowsOf(others)) || 0;
}

/** The requests of a period that flow control let in. */
function admittedDuring(all: readonly Traffic[], period: Period, span: InputSpan): Affected[] {
  return all
    .filter(({ kind }) => SEATED_KINDS.includes(kind))
    .map((traffic) => ({
      traffic,
      rows: rowsWithin(traffic.rows, period, span).filter(
        ({ outcome, timed }) => outcome !== 'throttled' && timed > 0,
      ),
    }));
}

/** Whether a sender's requests took most of the measured time in the priority level of some 429s, however few they were. */
export function holdsSeats(demand: SenderDemand, symptom: Symptom, input: CountedInput): boolean {
  const { kind, affected, episode } = symptom;
  const [{ traffic: victim }] = affected;
  if (kind !== 'throttled' || victim.isThrottledElsewhere === true) return false;

  const levelOf = (traffic: Traffic): string | undefined =>
    flowDuring(traffic, episode, input)?.level;
  const level = levelOf(victim);
  if (level === undefined || levelOf(demand.mostAdded) !== level) return false;

  const own = rowsOf(admittedDuring([demand.mostAdded], episode, input));
  const busyMs = BUSY_SHARE * lengthOf(episode);
  if (totalMs(own) < busyMs) return false;

  // Time that the others waited too, in the level's queue or for a stalled server, is not the sender's doing.
  const others = input.traffic.filter(({ sender }) => sender !== demand.sender);
  const admitted = admittedDuring(others, episode, input);
  const neighbors = rowsOf(admitted.filter(({ traffic }) => levelOf(traffic) === level));
  const waitMs = Math.max(meanMs(neighbors) || 0, commonWaitMs(demand, admitted));
  const ownMs = totalMs(own) - countOf(own) * waitMs;
  return ownMs >= busyMs && isMost(ownMs, totalMs(own) + totalMs(neighbors));
}

/** Links a load to 429s: its own, or those of its priority level. */
export function linkToThrottling(
  demand: SenderDemand,
  symptom: Symptom,
  input: CountedInput,
): Link | undefined {
  const [{ traffic: victim }] = symptom.affected;
  if (holdsSeats(demand, symptom, input)) return 'measured';
  if (!demand.isLarge || victim.isThrottledElsewhere === true) return undefined;
  if (ownCount(demand, symptom) > 0) return 'measured';

  const levelOf = (traffic: Traffic): string | undefined =>
    flowDuring(traffic, symptom.episode, input)?.level;
  const level = levelOf(victim);
  const load = [demand.comparedTraffic[0], ...demand.controllerWork].map(({ traffic }) => traffic);
  const levels = load.map(levelOf);
  if (level !== undefined && levels.includes(level)) return 'measured';
  if (level !== undefined && !levels.includes(undefined)) return undefined;

  // A client that fills a priority level usually gets some of its 429s too.
  const isThrottledToo = [...demand.comparedTraffic, ...demand.controllerWork]
    .filter(({ traffic }) => !traffic.isThrottledElsewhere)
    .flatMap(({ traffic }) => rowsWithin(traffic.rows, symptom.episode, input))
    .some(isFlowControlRejection);
  return isThrottledToo ? 'guessed' : undefined;
}

/** Links a load to slow or lost requests. `location` is the part of the server that they point to. */
export function linkToSlowness(
  demand: SenderDemand,
  symptom: Symptom,
  location: Location | undefined,
): Link | undefined {
  const link = linkByTime(demand, commonWaitMs(demand, symptom.affected));

  // Even a client that keeps etcd busy may only have met a slow disk.
  const pointsToEtcd = location?.kind === 'etcd';
  if (pointsToEtcd && location.clue === 'measured') {
    return link && usesEtcd(demand) ? 'guessed' : undefined;
  }

  // While etcd stalls, the reads of anybody who comes to look pile up, so that is no sign of a flood.
  const onlyLooks = pointsToEtcd && demand.mostAdded.kind !== 'write';

  // Requests that take as long as everybody's may only have waited, but a flood of them looks the same.
  if (link === undefined) return !onlyLooks && isFlood(demand) ? 'guessed' : undefined;

  const harmsOnlyItself = ownCount(demand, symptom) === symptom.count;
  return harmsOnlyItself ? 'measured' : link;
}

/** Links a load to a restart that followed it. */
export function linkToRestart(demand: SenderDemand, input: CountedInput): Link | undefined {
  const admitted = admittedDuring(input.traffic, demand.episode, input);
  return linkByTime(demand, commonWaitMs(demand, admitted));
}

function isFlood(demand: SenderDemand): boolean {
  const { comparedTraffic, controllerWork, episode, extraTime } = demand;
  const seconds = secondsOf(episode);
  if (extraTime < FLOOD_IN_FLIGHT * seconds) return false;

  const added = sum([...comparedTraffic.filter(mayBeNew), ...controllerWork].map(extraCount));
  return usesEtcd(demand) || added >= FLOOD_RATE * seconds;
}

/** Whether a load reaches etcd. The log's annotations overrule our model, since a cache can be off. */
export const usesEtcd = ({ mostAdded: { traits, waits, rows } }: SenderDemand): boolean =>
  traits?.source !== 'cache' || isMost(waits.etcd, totalMs(rows));

/**
 * Links a load to trouble of the whole server, if it kept the server busy. `waitMs` is how long
 * everybody's requests waited then, which is not the sender's doing.
 */
function linkByTime(demand: SenderDemand, waitMs: number): Link | undefined {
  const { comparedTraffic, controllerWork, episode, extraTime, work } = demand;
  const [top] = comparedTraffic;
  if (isTimed(top)) {
    const added = [...comparedTraffic.filter(mayBeNew), ...controllerWork];
    const waitedSeconds = (sum(added.map(extraCount)) * waitMs) / 1000;
    const busySeconds = BUSY_SHARE * secondsOf(episode);

    // Whatever they waited, the requests needed at least their estimated work.
    if (Math.min(extraTime, work) >= busySeconds) return 'measured';
    if (extraTime - waitedSeconds < busySeconds) return undefined;

    // Requests that took a little longer than everybody's may have worked, or only been unlucky.
    return extraTime >= STANDS_OUT * waitedSeconds ? 'measured' : 'guessed';
  }

  // Traces show no earlier rate to rise from, and a request without an end may have run until the crash.
  const areLost = isMostOf(withOutcome(top.rows, 'lost'), top.rows);
  return hasRisen(demand) || top.traffic.isSlowOnly === true || areLost ? 'guessed' : undefined;
}

/** Whether the input has the time that the server spent on these requests. That of an open watch says nothing. */
function isTimed({ traffic, rows }: RateChange): boolean {
  if (traffic.kind === 'watch' || traffic.isSlowOnly === true) return false;

  const admitted = rows.filter(({ outcome }) => outcome !== 'throttled');
  return isMost(sum(admitted.map(({ timed }) => timed)), countOf(admitted));
}
