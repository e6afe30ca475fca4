/**
 * Step 4 of a diagnosis: what each sender asked for, in each of its episodes.
 *
 * First, each sender's traffic is cut into stretches: the times in which it rose, or else its whole
 * time. Then each stretch, the most intense first, becomes a demand: all that the sender asked for
 * in that time, and the controllers' work that its writes trigger. Traffic that is part of a demand
 * starts no second one for the same time.
 *
 * Work is the time that requests would take on a calm server, in seconds (`traffic/trafficCost.ts`).
 */
import { sum } from '#common/collections/sum';
import {
  compareRate,
  extraWork,
  mayBeNew,
  workOf,
  type PricedInput,
  type RateChange,
} from './changes';
import { Controllers, triggersControllers, type ControllerWork } from './creditControllers';
import { EpisodeIndex, type HasEpisode } from '../traffic/episodeIndex';
import { episodeOf, findRises, type Episode } from '../traffic/episodes';
import { groupsOf, type NonEmpty } from '../traffic/groups';
import {
  LEASES,
  type CountedRow,
  type InputSpan,
  type Period,
  type Sender,
  type Traffic,
} from '../model';
import { judgeDemand } from './needless';
import {
  bucketStart,
  byTime,
  filledShare,
  lengthOf,
  rowsWithin,
  widened,
} from '../traffic/periods';
import { countOf, isMost, rowsOf, wasServed } from '../traffic/rows';
import type { SenderDemand } from './senderDemand';
import { CALM_BEFORE_MS, CALM_MS, MUCH_TIME, REACTION_MS, REPEATS, WINDOW_MS } from '../tuning';

/** A stretch needs only this share of `MUCH_TIME.client`, since several may be large together. */
const MIN_SHARE_OF_MUCH = 0.25;
/** More rises than this are a habit that comes in bursts. */
const MAX_EXPLAINING_RISES = 3;
/** With more failures than this for each served request, a bucket is full of failures. */
const FAILURES_PER_SERVED = 9;
/** A healthy watch stays open for minutes, so more new ones than this may show a cut connection. */
const FEW_NEW_WATCHES = 10;

/** A sender's requests in a stretch where they rose, or else over their whole time. */
interface Stretch {
  readonly traffic: NonEmpty<Traffic>;
  readonly episode: Episode;
  readonly work: number;
}

/** Finds each sender's periods of notable load, the most intense first. During `incidents`, even a small one counts. */
export function findDemands(input: PricedInput, incidents: readonly HasEpisode[]): SenderDemand[] {
  const builder = new DemandBuilder(input);
  const incidentIndex = new EpisodeIndex(incidents);
  const stretches = groupsOf(input.traffic, ({ sender }) => sender)
    .flatMap((own): NonEmpty<Traffic>[] => {
      // Also try a sender's lists together: a crawler lists many resources, each only a few times.
      const [list, ...moreLists] = own.filter(({ kind }) => kind === 'list');
      const single = own.map((each) => [each] as const);
      return list && moreLists.length > 0 ? [...single, [list, ...moreLists]] : single;
    })
    .flatMap((traffic) => stretchesOf(traffic, input, incidentIndex))
    .sort((a, b) => intensityOf(b) - intensityOf(a));
  const demands: SenderDemand[] = [];
  const byTraffic = new Map<Traffic, EpisodeIndex<SenderDemand>>();
  const isCounted = (traffic: Traffic, { since, until }: Period): boolean => {
    const near = byTraffic.get(traffic)?.near({ since, until }) ?? [];
    return near.some(({ episode }) => episode.since <= until && since <= episode.until);
  };

  for (const stretch of stretches) {
    if (stretch.traffic.every((each) => isCounted(each, stretch.episode))) continue;

    const demand = builder.build(stretch);
    if (demand === undefined || isCounted(demand.mostAdded, demand.episode)) continue;

    demands.push(demand);

    // Other traffic that did not rise is not marked as counted, so it can start its own, longer demand.
    const own = demand.comparedTraffic.filter((each, i) => i === 0 || mayBeNew(each));
    for (const { traffic } of [...own, ...demand.controllerWork]) {
      const index = byTraffic.get(traffic) ?? new EpisodeIndex();
      byTraffic.set(traffic, index);
      index.add(demand);
    }
  }

  return demands;
}

/** Scores a load. Queues grow with the square of the load, so a short, heavy load ranks above a long, light one. */
export function intensityOf({ work, episode }: Pick<Stretch, 'work' | 'episode'>): number {
  const ms = Math.max(REACTION_MS, lengthOf(episode));
  return (work / ms) ** 2 * Math.min(ms, CALM_BEFORE_MS);
}

function minWorkMs({ kind, sender }: Traffic): number {
  if (kind === 'watch' && !sender.isKubernetes) return FEW_NEW_WATCHES * CALM_MS.watch;
  return MUCH_TIME.client * REACTION_MS * MIN_SHARE_OF_MUCH;
}

/** The periods in which these requests rose or ran, if they caused enough work, or any during an incident. */
function stretchesOf(
  traffic: NonEmpty<Traffic>,
  input: PricedInput,
  incidents: EpisodeIndex,
): Stretch[] {
  const [first] = traffic;
  const rows = traffic.length === 1 ? first.rows : rowsOf(traffic).sort(byTime);
  const workIn = (period: Period): number =>
    workOf(traffic.map((each) => compareRate(each, period, input)));
  const minWork = input.isScrape ? 0 : minWorkMs(first) / 1000;
  const matters = ({ episode, work }: Stretch): boolean =>
    work > minWork || (work > 0 && incidents.during(episode).length > 0);
  const whole = {
    traffic,
    episode: episodeOf(rows, input),
    work: sum(traffic.map((each) => input.costOf(each).work)),
  };
  if (!matters(whole)) return [];

  const rises = findRises(rows, input).map((rise) => ({
    traffic,
    episode: episodeOf(dropFewServed(rowsWithin(rows, rise, input), input), input),
    work: workIn(rise),
  }));

  // Keep the whole stretch too, unless a few rises explain it: small bursts may add up.
  const isExplained =
    isMost(sum(rises.map(({ work }) => work)), whole.work) && rises.length <= MAX_EXPLAINING_RISES;
  return (isExplained ? rises : [...rises, whole]).filter(matters);
}

/** Drops the few served requests in a bucket full of failures: they would stretch the episode. */
function dropFewServed(rows: readonly CountedRow[], { bucketMs }: InputSpan): CountedRow[] {
  return groupsOf(rows, ({ first }) => bucketStart(first, bucketMs)).flatMap((own) => {
    const failed = own.filter((row) => !wasServed(row));
    return countOf(failed) > FAILURES_PER_SERVED * countOf(own.filter(wasServed)) ? failed : own;
  });
}

class DemandBuilder {
  private readonly controllers: Controllers;
  /** Writes of clients that fight over one object count for the busiest of these clients. */
  private readonly busiestRivals: ReadonlyMap<Traffic, Sender>;
  private readonly bySender: ReadonlyMap<Sender, readonly Traffic[]>;

  constructor(private readonly input: PricedInput) {
    this.controllers = new Controllers(input);
    this.busiestRivals = findRivals(input.traffic);
    this.bySender = Map.groupBy(input.traffic, (each) => this.senderOf(each));
  }

  private senderOf(traffic: Traffic): Sender {
    return this.busiestRivals.get(traffic) ?? traffic.sender;
  }

  /** Adds up a sender's demand in a stretch. Undefined if it is only Kubernetes' routine. */
  build({ traffic: [first], episode: stretch }: Stretch): SenderDemand | undefined {
    const { input } = this;
    const involvesControllers = first.sender.isKubernetes || triggersControllers(first);
    const allControllerWork = involvesControllers ? this.controllers.during(stretch) : [];

    // If a write triggered this traffic, even through a controller, its writer is the sender.
    const rootTrigger = allControllerWork.find(({ traffic }) => traffic === first)?.rootTrigger;
    const sender = this.senderOf(rootTrigger ?? first);
    const episode = rootTrigger === undefined ? stretch : this.fromFirstWrite(rootTrigger, stretch);
    const controllerWork = allControllerWork.filter(
      (each) => each.rootTrigger?.sender === sender && each.traffic.sender !== sender,
    );

    // A Kubernetes component's own work is only the work that nobody else triggered.
    const isOwn = ({ traffic, trigger }: ControllerWork): boolean =>
      traffic.sender === sender && (trigger === undefined || traffic === rootTrigger);
    const own = sender.isKubernetes
      ? allControllerWork.filter(isOwn)
      : (this.bySender.get(sender) ?? []).map((each) => compareRate(each, episode, input));
    const triggeredBy = (traffic: Traffic): number =>
      sum(controllerWork.filter((each) => each.trigger === traffic).map(extraWork));
    const weightOf = (each: RateChange): number => extraWork(each) + triggeredBy(each.traffic);
    const [heaviest, ...others] = own
      .filter(({ work }) => work > 0)
      .sort((a, b) => weightOf(b) - weightOf(a));
    if (heaviest === undefined) return undefined;

    const comparedTraffic = [heaviest, ...others] as const;

    // A client's own work counts in full, and Kubernetes' only beyond its earlier rate.
    const ownWork = sender.isKubernetes
      ? sum(comparedTraffic.map(extraWork))
      : workOf(comparedTraffic);
    const work = ownWork + sum(controllerWork.map(extraWork));
    const risen = [...comparedTraffic.filter(mayBeNew), ...controllerWork];
    const extraTime = sum(risen.map(({ time, extraShare }) => time * extraShare));

    // An episode that ends at 0 has no times, so compare it with the whole input.
    const period = episode.until === 0 ? { since: 0, until: input.times?.until ?? 0 } : episode;
    const othersWork = Math.max(0, input.totalOf(period, 'work') - work);

    // The total covers whole buckets, so scale it down to the part that the episode fills.
    const share = work / (work + othersWork * filledShare(episode, input));
    const mostAdded = heaviest.traffic;
    const demand = {
      sender,
      mostAdded,
      comparedTraffic,
      controllerWork,
      episode,
      work,
      share,
      extraTime,
    };
    return { ...demand, ...judgeDemand(demand, input) };
  }

  /** Moves the stretch's start to the first write that triggered it: back, or forward by over a window. */
  private fromFirstWrite({ rows }: Traffic, stretch: Episode): Episode {
    const nearby = rowsWithin(rows, widened(stretch, REACTION_MS, 0), this.input);
    const first = nearby.find(wasServed)?.first;
    const isLate = first !== undefined && !stretch.isFromStart && first > stretch.since + WINDOW_MS;
    return { ...stretch, since: isLate ? first : Math.min(stretch.since, first ?? Infinity) };
  }
}

/** Maps the writes of clients that keep changing the same object to the busiest of them. */
function findRivals(all: readonly Traffic[]): Map<Traffic, Sender> {
  const writers = all.filter(
    ({ mostWritten, resource, sender, repeats }) =>
      mostWritten !== undefined &&
      // Sharing a Lease is leader election, not a fight.
      resource !== LEASES &&
      !sender.isKubernetes &&
      repeats >= REPEATS.object,
  );
  const busiestRivals = new Map<Traffic, Sender>();

  // A write of the status cannot undo one of the object. One of `scale` can.
  const targetOf = ({ resource, subresource, mostWritten = '' }: Traffic): string =>
    `${resource} ${mostWritten} ${subresource === 'status'}`;
  for (const group of groupsOf(writers, targetOf)) {
    const [busiest, ...rivals] = group.sort((a, b) => b.repeats - a.repeats);
    for (const rival of rivals) busiestRivals.set(rival, busiest.sender);
  }

  return busiestRivals;
}
