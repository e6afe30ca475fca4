/** Part of step 4 of a diagnosis: whose requests explain a symptom? */
import { secondsOf, type PricedInput } from './changes';
import type { Episode } from '../traffic/episodes';
import { holdsSeats, linkToSlowness, linkToThrottling, ownCount, type Link } from './links';
import type { Location } from '../symptoms/locate';
import type { CountedRow, InputSpan, Period } from '../model';
import { lengthOf, overlaps, rowsWithin, widened } from '../traffic/periods';
import { countOf, isHalfOrMore, isMost, meanMs } from '../traffic/rows';
import { hasRisen, type SenderDemand } from './senderDemand';
import type { Symptom } from '../symptoms/symptoms';
import {
  AFFECTED,
  FEW_REQUESTS,
  MIN_EPISODE_MS,
  PAUSE_MS,
  TIME_SHARE,
  TIME_SLACK_MS,
  WINDOW_MS,
} from '../tuning';

/** A sender whose requests became much more frequent. */
export interface Rise {
  readonly demand: SenderDemand;
  /** The share of all measured time in the incident that the sender's extra requests took. */
  readonly timeShare: number;
}

/** A sender that explains a symptom. */
export interface Suspect {
  readonly demand: SenderDemand;
  readonly link: Link;
}

/** The senders' rises in load that fit the period's timing, sorted by their share of the measured request time. */
export function risesIn(
  period: Period,
  demands: readonly SenderDemand[],
  input: PricedInput,
): Rise[] {
  // A sender that rose much earlier is no suspect, unless the trouble ended when it stopped.
  const fitsInTime = ({ since, until, isToEnd }: Episode): boolean =>
    since >= period.since - PAUSE_MS || (!isToEnd && until <= period.until + TIME_SLACK_MS);
  return demands
    .filter((each) => hasRisen(each) && overlaps(each.episode, period) && fitsInTime(each.episode))
    .map((demand) => {
      const own = extraTimeUntilEnd(demand, period);
      const compared = { ...period, since: Math.min(demand.episode.since, period.since) };
      return { demand, timeShare: own / Math.max(own, input.totalOf(compared, 'time')) || 0 };
    })
    .sort((a, b) => b.timeShare - a.timeShare);
}

/** Whether a sender's rise began or ended during the trouble. Otherwise its rate was steady all through it. */
export const coincides = ({ demand: { episode } }: Rise, trouble: Period): boolean =>
  episode.since >= trouble.since - TIME_SLACK_MS ||
  (!episode.isToEnd && episode.until <= trouble.until + TIME_SLACK_MS);

/** The measured time of a sender's extra requests, up to the end of the period. */
function extraTimeUntilEnd({ episode, extraTime }: SenderDemand, { until }: Period): number {
  return extraTime * Math.min(1, secondsOf({ since: episode.since, until }) / secondsOf(episode));
}

/** The senders that explain a symptom, the main cause first. `location` is the part of the server that it points to. */
export function findSuspects(
  symptom: Symptom,
  demands: readonly SenderDemand[],
  input: PricedInput,
  location?: Location,
): Suspect[] {
  const hasTimeouts = symptom.rows.some(({ outcome }) => outcome === 'lost');

  // Load causes timeouts (`lost`). An error that comes at once has another cause.
  if (symptom.kind === 'failing' && !hasTimeouts) return [];

  const linked = demands
    .filter((each) => overlaps(each.episode, symptom.episode) && coversMost(each, symptom, input))
    .flatMap((demand): Suspect[] => {
      const link =
        symptom.kind === 'throttled'
          ? linkToThrottling(demand, symptom, input)
          : linkToSlowness(demand, symptom, location);
      return link === undefined ? [] : [{ demand, link }];
    });

  // Without a calm time before the symptom, no rise can show. Only then may a steady load explain it.
  const lacksCalm = symptom.episode.isFromStart || input.calmBefore(symptom.episode) === undefined;
  if (lacksCalm) return chooseSteady(linked, symptom, input);

  const risen = chooseRisen(
    linked.map(({ demand }) => demand),
    symptom,
    input,
  );
  return risen.flatMap((each) => linked.filter(({ demand }) => demand === each));
}

/** Chooses the sender that takes the most time, if its load is wasteful. A measured link goes before a guess. */
function chooseSteady(linked: readonly Suspect[], symptom: Symptom, input: PricedInput): Suspect[] {
  const isWasteful = (demand: SenderDemand): boolean =>
    demand.isNeedless || (demand.isLarge && isThrottled(demand, symptom));

  // A server that was never calm hides what requests cost, so their estimate may be far too low.
  const takesMostTime = (demand: SenderDemand): boolean =>
    isPersistent(demand, symptom, input) &&
    harmsOthers(demand, symptom) &&
    isMost(demand.extraTime, input.totalOf(demand.episode, 'time'));

  // The time includes waiting, of which the victim with the most requests has the most.
  const rankOf = ({ link }: Suspect): number => (link === 'measured' ? 0 : 1);
  return linked
    .filter(
      ({ demand, link }) => isWasteful(demand) || (link === 'measured' && takesMostTime(demand)),
    )
    .sort((a, b) => rankOf(a) - rankOf(b) || b.demand.extraTime - a.demand.extraTime)
    .slice(0, 1)
    .map(({ demand, link }) => ({ demand, link: isWasteful(demand) ? link : 'guessed' }));
}

/** Chooses the senders whose rise fits the symptom, the best fit first. */
function chooseRisen(
  demands: readonly SenderDemand[],
  symptom: Symptom,
  input: PricedInput,
): SenderDemand[] {
  const suspects = risesIn(symptom.episode, demands, input)
    .filter(({ demand }) => isPersistent(demand, symptom, input))
    .filter(({ demand }) => !roseTooLate(demand.episode, symptom, input))
    .filter(
      ({ demand, timeShare }) =>
        demand.isNeedless || (timeShare >= TIME_SHARE.explains && harmsOthers(demand, symptom)),
    );

  // Weight each sender's share of time by how closely its episode matches the symptom's.
  const fitOf = ({ demand }: Rise): number => overlapShare(demand.episode, symptom.episode);
  suspects.sort((a, b) => b.timeShare * fitOf(b) - a.timeShare * fitOf(a));

  // Kubernetes' components mostly react, so they are never a second cause.
  const isSecondCause = (rise: Rise): boolean =>
    rise.timeShare >= TIME_SHARE.named && isMost(fitOf(rise)) && !rise.demand.sender.isKubernetes;
  return suspects.filter((rise, i) => i === 0 || isSecondCause(rise)).map(({ demand }) => demand);
}

/** How much two periods overlap: 1 if they are the same, near 0 if they hardly meet. */
function overlapShare(a: Period, b: Period): number {
  const both = { since: Math.max(a.since, b.since), until: Math.min(a.until, b.until) };
  const either = { since: Math.min(a.since, b.since), until: Math.max(a.until, b.until) };
  return secondsOf(both) / secondsOf(either);
}

/** Whether a load is more than passing work: it asks for the same again, or keeps the seats that others need. */
const isPersistent = (demand: SenderDemand, symptom: Symptom, input: PricedInput): boolean =>
  demand.isRepeated || holdsSeats(demand, symptom, input);

/** Whether the sender's own requests are among the throttled ones. */
const isThrottled = (demand: SenderDemand, symptom: Symptom): boolean =>
  symptom.kind === 'throttled' && ownCount(demand, symptom) > 0;

/** Whether others suffer for more than a moment. In a short stall, any sender may take most time. */
const harmsOthers = (demand: SenderDemand, symptom: Symptom): boolean =>
  symptom.count - ownCount(demand, symptom) >= FEW_REQUESTS &&
  (symptom.kind !== 'slow' || lengthOf(symptom.episode) >= MIN_EPISODE_MS);

const affectedIn = (period: Period, { affected }: Symptom, span: InputSpan): CountedRow[] =>
  affected.flatMap(({ rows }) => rowsWithin(rows, period, span));

/** Whether at least half of the affected requests came while the server worked for the suspect. */
function coversMost(
  { episode, comparedTraffic: [top] }: SenderDemand,
  symptom: Symptom,
  input: PricedInput,
): boolean {
  // The episode ends when the last request begins, but the server goes on working for it.
  const lingersMs = Math.max(TIME_SLACK_MS, (1000 * top.time) / countOf(top.rows));
  const meanwhile = affectedIn(widened(episode, WINDOW_MS, lingersMs), symptom, input);
  return isHalfOrMore(countOf(meanwhile), symptom.count);
}

/** Whether the symptom began before the rise. Earlier slowness counts if it was over half as bad as during it. */
function roseTooLate(rise: Period, symptom: Symptom, span: InputSpan): boolean {
  const before = { since: symptom.episode.since, until: rise.since - TIME_SLACK_MS };
  const early = lengthOf(before) > 0 ? affectedIn(before, symptom, span) : [];
  if (countOf(early) < AFFECTED.count) return false;
  return symptom.kind !== 'slow' || isMost(meanMs(early), meanMs(affectedIn(rise, symptom, span)));
}
