/**
 * Step 4 of a diagnosis: what each sender asked for, in each of its episodes.
 *
 * First, each sender's traffic is cut into stretches: the times in which it rose, or else its whole
 * time. Then each stretch, the most intense first, becomes a demand: all that the sender asked for
 * in that time, and the controllers' work that its writes set off. Traffic that is part of a demand
 * starts no second one for the same time.
 *
 * Work is the time that requests would take on a calm server, in seconds (`demand.ts`).
 */
import { groupBy } from '../../common/groupBy';
import { sum } from '../../common/sum';
import { compare, extraWork, type PricedInput, type RateChange } from './changes';
import { Controllers, isControlled } from './creditControllers';
import { episodeOf, findRises, type Episode } from './episodes';
import { isMost } from './majority';
import {
  wasServed,
  LEASES,
  type CountedRow,
  type Period,
  type Sender,
  type InputSpan,
  type Traffic,
} from './model';
import { judgeDemand } from './needless';
import { PeriodIndex } from './periodIndex';
import {
  bucketStart,
  byTime,
  countOf,
  filledShare,
  lengthOf,
  rowsWithin,
  widened,
} from './periods';
import { CALM_BEFORE_MS, CALM_MS, MUCH_TIME, REACTION_MS, REPEATS, WINDOW_MS } from './tuning';
import type { SenderDemand } from './senderDemand';

/**
 * A stretch is skipped below this share of `MUCH_TIME.client` over `REACTION_MS`. It is less than 1,
 * because several small stretches of a sender may be large together.
 */
const MIN_SHARE_OF_MUCH = 0.25;
/** More rises than this are a habit that comes in bursts. */
const MAX_EXPLAINING_RISES = 3;
/** With more failures than this for each served request, a bucket is full of failures. */
const FAILURES_PER_SERVED = 9;
/** A healthy watch stays open for minutes, so more new ones than this may show a cut connection. */
const FEW_NEW_WATCHES = 10;

/** A sender's requests in a stretch where they rose, or else over their whole time. */
interface Stretch<T> {
  readonly traffic: readonly [T, ...T[]];
  readonly episode: Episode;
  readonly work: number;
}

/** Each sender's demands, the most intense first. Near `incidents`, even a small rise counts. */
export function addUpSenders<T extends Traffic>(
  input: PricedInput<T>,
  incidents: readonly Period[],
): SenderDemand<T>[] {
  const adder = new SenderAdder(input);
  const incidentIndex = new PeriodIndex((period: Period) => period, incidents);
  const bySender = groupBy(input.traffic, ({ sender }) => sender);
  const stretches = [...bySender.values()]
    .flatMap((own) => {
      // Also try a sender's lists together: a crawler lists many resources, each only a few times.
      const lists = own.filter(({ kind }) => kind === 'list');
      return [...own.map((each) => [each]), ...(lists.length > 1 ? [lists] : [])];
    })
    .flatMap((traffic) => stretchesOf(traffic, input, incidentIndex))
    .sort((a, b) => intensityOf(b) - intensityOf(a));
  const demands: SenderDemand<T>[] = [];
  const taken = new Map<T, PeriodIndex<Period>>();
  const isTaken = (traffic: T, episode: Period): boolean =>
    taken
      .get(traffic)
      ?.near(episode)
      .some((other) => other.since <= episode.until && episode.since <= other.until) === true;
  for (const stretch of stretches) {
    if (stretch.traffic.every((each) => isTaken(each, stretch.episode))) continue;
    const demand = adder.add(stretch);
    if (demand === undefined || isTaken(demand.top, demand.episode)) continue;
    demands.push(demand);
    // Requests that did not rise stay free for their own, longer stretch.
    const own = demand.changes.filter((each, i) => i === 0 || mayBeNew(each));
    for (const { traffic } of [...own, ...demand.controllerWork]) {
      const periods = taken.get(traffic) ?? new PeriodIndex((period: Period) => period);
      taken.set(traffic, periods);
      periods.add(demand.episode);
    }
  }
  return demands;
}

/** The traffic rose, or the input has no earlier time to compare it with. */
const mayBeNew = ({ hasRisen, before }: RateChange<Traffic>): boolean =>
  hasRisen || before === undefined;

/** Queues grow with the square of the load, so a short, heavy load ranks above a long, light one. */
export function intensityOf({ work, episode }: Pick<Stretch<unknown>, 'work' | 'episode'>): number {
  const ms = Math.max(REACTION_MS, lengthOf(episode));
  return (work / ms) ** 2 * Math.min(ms, CALM_BEFORE_MS);
}

function minWorkMs({ kind, sender }: Traffic): number {
  if (kind === 'watch' && !sender.isKubernetes) return FEW_NEW_WATCHES * CALM_MS.watch;
  return MUCH_TIME.client * REACTION_MS * MIN_SHARE_OF_MUCH;
}

/** The stretches of this traffic that have enough work, or any work during an incident. */
function stretchesOf<T extends Traffic>(
  [first, ...others]: readonly T[],
  input: PricedInput<T>,
  incidents: PeriodIndex<Period>,
): Stretch<T>[] {
  if (first === undefined) return [];
  const traffic = [first, ...others] as const;
  const rows = others.length === 0 ? first.rows : traffic.flatMap((each) => each.rows).sort(byTime);
  const workIn = (period: Period): number =>
    sum(traffic.map((each) => compare(each, period, input).work));
  const minWork = input.isSummed ? 0 : minWorkMs(first) / 1000;
  const matters = ({ episode, work }: Stretch<T>): boolean =>
    work > minWork || (work > 0 && incidents.during(episode).length > 0);
  const whole = {
    traffic,
    episode: episodeOf(rows, input),
    work: sum(traffic.map((each) => input.demandOf(each).total)),
  };
  if (!matters(whole)) return [];
  const rises = findRises(rows, input).map((rise) => ({
    traffic,
    episode: episodeOf(withoutRoutine(rowsWithin(rows, rise, input), input), input),
    work: workIn(rise),
  }));
  // Keep the whole stretch too, unless a few rises explain it: small bursts may add up.
  const isExplained =
    isMost(sum(rises.map(({ work }) => work)), whole.work) && rises.length <= MAX_EXPLAINING_RISES;
  return (isExplained ? rises : [...rises, whole]).filter(matters);
}

/** Drops the few served requests in a bucket full of failures: they would stretch the episode. */
function withoutRoutine(rows: readonly CountedRow[], { bucketMs }: InputSpan): CountedRow[] {
  return [...groupBy(rows, ({ first }) => bucketStart(first, bucketMs)).values()].flatMap((own) => {
    const failed = own.filter((row) => !wasServed(row));
    return countOf(failed) > FAILURES_PER_SERVED * countOf(own.filter(wasServed)) ? failed : own;
  });
}

class SenderAdder<T extends Traffic> {
  private readonly controllers: Controllers<T>;
  private readonly leaders: ReadonlyMap<T, Sender>;
  private readonly bySender: ReadonlyMap<Sender, readonly T[]>;

  constructor(private readonly input: PricedInput<T>) {
    this.controllers = new Controllers(input);
    this.leaders = findRivals(input.traffic);
    this.bySender = groupBy(input.traffic, (each) => this.senderOf(each));
  }

  private senderOf(traffic: T): Sender {
    return this.leaders.get(traffic) ?? traffic.sender;
  }

  /** Adds up a sender's demand in a stretch. Undefined if it is only Kubernetes' routine. */
  add({ traffic: [anchor], episode: stretch }: Stretch<T>): SenderDemand<T> | undefined {
    const { input } = this;
    const { isKubernetes } = anchor.sender;
    const controllers =
      isKubernetes || isControlled(anchor) ? this.controllers.during(stretch) : [];
    // If a write set off this traffic, directly or through another controller, its writer is the sender.
    const origin = controllers.find(({ traffic }) => traffic === anchor)?.origin;
    const sender = this.senderOf(origin ?? anchor);
    const episode = origin === undefined ? stretch : this.fromFirstWrite(origin, stretch);
    const controllerWork = controllers.filter(
      (each) => each.origin?.sender === sender && each.traffic.sender !== sender,
    );
    const triggeredBy = (traffic: T): number =>
      sum(controllerWork.filter((each) => each.trigger === traffic).map(extraWork));
    const own = sender.isKubernetes
      ? controllers.filter(
          (each) =>
            each.traffic.sender === sender &&
            !controllerWork.includes(each) &&
            (each.trigger === undefined || each.traffic === origin),
        )
      : (this.bySender.get(sender) ?? []).map((each) => compare(each, episode, input));
    const weightOf = (each: RateChange<T>): number => extraWork(each) + triggeredBy(each.traffic);
    const [top, ...others] = own
      .filter(({ work }) => work > 0)
      .sort((a, b) => weightOf(b) - weightOf(a));
    if (top === undefined) return undefined;
    const changes = [top, ...others] as const;
    // A client's own work counts in full, and Kubernetes' only beyond its earlier rate.
    const ownWork = sum(changes.map((each) => (sender.isKubernetes ? extraWork(each) : each.work)));
    const work = ownWork + sum(controllerWork.map(extraWork));
    const risen = [...changes.filter(mayBeNew), ...controllerWork];
    const extraTime = sum(risen.map(({ time, extraShare }) => time * extraShare));
    const compared = episode.until === 0 ? { since: 0, until: input.times?.until ?? 0 } : episode;
    const othersWork = Math.max(0, input.totalOf(compared, 'work') - work);
    const share = work / (work + othersWork * filledShare(episode, input));
    const demand = { sender, changes, controllerWork, episode, work, share };
    return {
      ...demand,
      top: top.traffic,
      traffic: changes.map(({ traffic }) => traffic),
      extraTime,
      ...judgeDemand(demand, input),
    };
  }

  /** Moves the stretch's start to the first write that set it off. */
  private fromFirstWrite({ rows }: T, stretch: Episode): Episode {
    const nearby = rowsWithin(rows, widened(stretch, REACTION_MS, 0), this.input);
    const first = nearby.find(wasServed)?.first;
    const isLate = first !== undefined && !stretch.isFromStart && first > stretch.since + WINDOW_MS;
    return { ...stretch, since: isLate ? first : Math.min(stretch.since, first ?? Infinity) };
  }
}

/** Maps the writes of clients that keep changing the same object to the busiest of them. */
function findRivals<T extends Traffic>(all: readonly T[]): Map<T, Sender> {
  const writers = all.filter(
    ({ target, resource, sender, repeats }) =>
      target !== undefined &&
      resource !== LEASES &&
      !sender.isKubernetes &&
      repeats >= REPEATS.object,
  );
  const groups = groupBy(writers, ({ resource, target = '' }) => `${resource} ${target}`);
  const leaders = new Map<T, Sender>();
  for (const group of groups.values()) {
    const [busiest, ...others] = group.sort((a, b) => b.repeats - a.repeats);
    if (busiest === undefined) continue;
    for (const rival of others) leaders.set(rival, busiest.sender);
  }
  return leaders;
}
