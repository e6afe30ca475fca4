/** The one rule for needless work: much of the server's time, on the same objects again and again. */
import { sum } from '#common/collections/sum';
import { compareRate, extraWork, type PricedInput, type RateChange } from './changes';
import { isReplicaSetLoop, triggersControllers } from './creditControllers';
import { LEASES, type Traffic } from '../model';
import { datesOf, lengthOf, widened } from '../traffic/periods';
import { countOf, isMost, isMostOf, wasServed } from '../traffic/rows';
import type { Judgement, SenderDemand } from './senderDemand';
import {
  CALM_BEFORE_MS,
  CALM_MS,
  LASTING_MS,
  MIN_LOAD_SHARE,
  MUCH_TIME,
  REACTION_MS,
  REPEATS,
  ROUTINE_RATE,
  TIME_SLACK_MS,
} from '../tuning';

type Unjudged = Omit<SenderDemand, keyof Judgement>;

/** If each object gets exactly `REPEATS.object` requests, `CountedRow.again` counts only the last. */
const MIN_AGAIN_SHARE = 1 / REPEATS.object;
/** One request with this much work stands out in a cluster of any size. */
const HEAVY_REQUEST_MS = 2500;
/** Keeps `routineWork` above 0 for an episode of a single instant. */
const MIN_ROUTINE_SECONDS = 0.001;

export function judgeDemand(demand: Unjudged, input: PricedInput): Judgement {
  const { comparedTraffic, controllerWork, episode, work, share } = demand;
  const [top] = comparedTraffic;
  const seconds = (input.times === undefined ? CALM_BEFORE_MS : lengthOf(episode)) / 1000;
  const unusualWork = (change: RateChange): number =>
    Math.max(0, Math.min(extraWork(change), change.work - routineWork(change, seconds, input)));
  const isWaiting = waitsForRollout(demand, input);
  const isRepetitive = (change: RateChange): boolean =>
    asksAgain(change, input) && !(isWaiting && isNarrowRead(change.traffic));
  const triggeredWork = sum(controllerWork.map(extraWork));
  const allWork = sum(comparedTraffic.map(unusualWork)) + triggeredWork;

  // The controllers' work is repeated only if the writes that trigger it are.
  const repeatedWork =
    sum(comparedTraffic.filter(isRepetitive).map(unusualWork)) +
    (isRepetitive(top) ? triggeredWork : 0);

  // Divide by a minimum time, so that a few heavy requests do not give a high rate.
  const rate = allWork / Math.max(REACTION_MS / 1000, seconds);
  const standsOut = (share * allWork) / work > MIN_LOAD_SHARE || isHeavy(top.traffic, input);
  const isLarge = standsOut && rate >= minLargeRate(top, input);
  const isLoop = comparedTraffic.some((each) => isReplicaSetLoop(each, input));
  const isRepeated = isLoop || isMost(repeatedWork, allWork);
  return { rate, isRepeated, isLarge, isNeedless: isLoop || (isLarge && isRepeated) };
}

/** Whether a client has just changed workloads, each about once. Helm and a drain then poll them. */
function waitsForRollout({ sender, episode }: Unjudged, input: PricedInput): boolean {
  if (sender.isKubernetes || input.isScrape === true || lengthOf(episode) > LASTING_MS) {
    return false;
  }

  return input.traffic
    .filter((each) => each.sender === sender && triggersControllers(each))
    .map((each) => compareRate(each, widened(episode, REACTION_MS, 0), input))
    .filter(({ rows, extraShare }) => rows.some(wasServed) && isMost(extraShare))
    .some((change) => !asksAgain(change, input));
}

const isNarrowRead = ({ kind, listCost }: Traffic): boolean =>
  kind === 'get' || listCost?.isWide === false;

/** The seconds of work per second from which these requests are a large load. */
function minLargeRate({ traffic, rows }: RateChange, { costOf }: PricedInput): number {
  const { sender, isStartUp, kind } = traffic;
  if (sender.isKubernetes || isStartUp) return MUCH_TIME.kubernetes;

  const isSmallRead =
    kind !== 'write' && kind !== 'watch' && 1000 * costOf(traffic).secondsEach < CALM_MS.write;
  const isAnswered = isMostOf(rows.filter(wasServed), rows);
  return isSmallRead && isAnswered ? MUCH_TIME.smallReads : MUCH_TIME.client;
}

const isHeavy = (traffic: Traffic, { costOf }: PricedInput): boolean =>
  1000 * costOf(traffic).secondsEach >= HEAVY_REQUEST_MS;

/** Whether the sender asks for the same objects again and again in the episode. */
function asksAgain({ traffic, rows }: RateChange, input: PricedInput): boolean {
  const count = countOf(rows);

  // Use the counted repeats if the input has them. The rest of this function estimates them.
  if (rows.every(({ again }) => again !== undefined)) {
    return sum(rows.map(({ again = 0 }) => again)) >= MIN_AGAIN_SHARE * count;
  }

  const dates = input.isScrape === true ? undefined : datesOf(rows);

  // A counting query names only some objects, so guess: gets that end soon without a repeat are a backup.
  if (traffic.kind === 'get' && dates !== undefined) {
    const lastsToEnd = dates.until >= (input.times?.until ?? 0) - TIME_SLACK_MS;
    const seemsToRepeat =
      lastsToEnd || lengthOf(dates) >= LASTING_MS || rows.some(({ again }) => again);
    if (!seemsToRepeat) return false;
  }

  const timesPerObject = (traffic.repeats * count) / input.costOf(traffic).count;

  // A person may repeat a list a few times, but not one that is huge or never finishes.
  const isHeavyOrLost = isHeavy(traffic, input) || rows.some(({ outcome }) => outcome === 'lost');
  return timesPerObject >= REPEATS[traffic.kind === 'list' && !isHeavyOrLost ? 'list' : 'object'];
}

/** The work that healthy copies of a client would cause too, as for leader election. */
function routineWork({ traffic }: RateChange, seconds: number, { costOf }: PricedInput): number {
  const { kind, resource, sender } = traffic;
  if (kind === 'list' || sender.isKubernetes) return 0;

  const perSecond = sender.copies * ROUTINE_RATE[resource === LEASES ? 'lease' : 'other'];
  return perSecond * costOf(traffic).secondsEach * Math.max(MIN_ROUTINE_SECONDS, seconds);
}
