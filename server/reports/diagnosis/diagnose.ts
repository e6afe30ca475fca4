/**
 * Asks five questions of counted requests. What can the input show (`verdict.ts`)? When did the
 * server suffer (`symptoms.ts`)? What does it say (`statedCauses.ts`)? Who rose when it began
 * (`senders.ts`, `suspects.ts`)? What sets the suffering requests apart (`contrast.ts`, `locate.ts`)?
 * The answer is a timeline (`timeline.ts`).
 */
import { groupBy } from '../../common/groupBy';
import { episodeOfCause, symptomsOf, type Cause } from './causes';
import {
  compare,
  findConfigurationWrites,
  withPrices,
  type ConfigurationWrite,
  type PricedInput,
  type RateChange,
} from './changes';
import { contrast, type Contrast } from './contrast';
import { estimateDemand, type Demand } from './demand';
import { mergeEpisodes, timesWithoutStrays, type Episode } from './episodes';
import { findIncidents, type Troubles } from './incidents';
import { largestDuring, type Largest } from './largestDuring';
import { splitByTraits } from './locate';
import { joinRisers } from './joinRisers';
import type { CountedInput, Period, Traffic } from './model';
import { measurePace } from './pace';
import { indexByEpisode } from './periodIndex';
import { downtime, findRestarts, interruptsInput, isPartOf, outlasts } from './restart';
import { addUpSenders } from './senders';
import {
  explains,
  findRefused,
  findStatedCauses,
  reasonOf,
  withSlowness,
  type StatedCause,
} from './statedCauses';
import { risesIn, type Rise } from './suspects';
import { findUnexplained, joinSymptoms, type Symptom } from './symptoms';
import { buildTimeline, sortCauses, type Entry } from './timeline';
import { REACTION_MS, TIME_SHARE, WINDOW_MS } from './tuning';
import type { SenderDemand } from './senderDemand';

/** A cause as it was in its worst episode. */
export type RecurringCause<T extends Traffic> = Cause<T> & {
  /** All episodes of the cause, the earliest first. */
  readonly episodes: readonly Episode[];
  /** The entry of the worst episode. */
  readonly entry: Entry<T>;
  /** Senders whose requests rose as the worst episode began, most time first. Some are innocent. */
  readonly risen: readonly Rise<T>[];
  readonly configurationWrites: readonly ConfigurationWrite<T>[];
};

/** The worst occurrence of an entry, with the episodes of all its occurrences. */
export interface RecurringEntry<T extends Traffic> extends Entry<T> {
  readonly episodes: readonly Episode[];
  readonly causes: readonly RecurringCause<T>[];
}

export interface Diagnosis<T extends Traffic> {
  /** The timeline, the worst entry first. */
  readonly entries: readonly RecurringEntry<T>[];
  /** The entries' causes in that order. Second causes follow all incidents, and victims come last. */
  readonly causes: readonly RecurringCause<T>[];
  /** Each sender's demand in each episode, the most work first. Tiny demands are left out. */
  readonly senders: readonly SenderDemand<T>[];
  /** The time that the input covers, without stray lines. */
  readonly times: Period | undefined;
  /** The time of a request for one object in the calmest stretch; see `Pace`. */
  readonly calmMs: number | undefined;
  /** Multiply a demand by this before showing it: an unusually fast server works less. */
  readonly scale: number;
  readonly demandOf: (traffic: T) => Demand;
  /** Compares the requests that suffer from a cause with the others. Undefined if none suffers. */
  readonly contrast: (cause: RecurringCause<T>) => Contrast | undefined;
  readonly compare: (traffic: T, period: Period) => RateChange<T>;
  readonly largestDuring: (period: Period) => Largest<T> | undefined;
}

const MAX_RISEN = 5;

export function diagnose<T extends Traffic>(whole: CountedInput<T>): Diagnosis<T> {
  const counted = { ...whole, times: timesWithoutStrays(whole) };
  const pace = measurePace(counted);
  const unexplained = findUnexplained(counted, pace).flatMap((each) =>
    splitByTraits(each, counted),
  );
  const throttled = unexplained
    .filter(({ kind }) => kind === 'throttled')
    .map(({ episode }) => episode);
  const input = withPrices(counted, (each) =>
    estimateDemand(each, pace, { ...counted, throttled }),
  );

  const { troubles, senders, demands } = findTroubles(unexplained, input);
  const timeline = buildTimeline(findIncidents(troubles, demands, input), demands, input);
  const entries = joinRecurring(joinRisers(timeline, input.traffic), senders, input);
  return {
    entries,
    causes: sortCauses(entries),
    senders: senders.sort((a, b) => b.work - a.work),
    times: counted.times,
    calmMs: pace.calmMs,
    scale: Math.min(1, pace.baseSlowdown),
    demandOf: input.demandOf,
    contrast: (cause) => contrastOf(cause, input),
    compare: (traffic, period) => compare(traffic, period, input),
    largestDuring: (period) => largestDuring(period, input),
  };
}

/** Sorts what went wrong by what explains it: a restart, a stated reason, or nothing yet. */
function findTroubles<T extends Traffic>(
  unexplained: readonly Symptom<T>[],
  input: PricedInput<T>,
): { troubles: Troubles<T>; senders: SenderDemand<T>[]; demands: SenderDemand<T>[] } {
  const restarts = findRestarts(input);
  // Errors and relists are normal while a server restarts, so they belong to the restart.
  const isOutsideRestart = ({ episode }: { readonly episode: Episode }): boolean =>
    !isPartOf(restarts, episode);
  const stated = findStatedCauses(input, unexplained).filter(
    (each) => isOutsideRestart(each) || each.stated.reason.fault === 'etcd',
  );
  const statedIndex = indexByEpisode(stated);
  const symptoms = unexplained.filter(
    (each) =>
      isOutsideRestart(each) &&
      !statedIndex.during(each.episode).some((cause) => explains(cause, each)),
  );
  const senders = addUpSenders(input, [
    ...[...stated, ...symptoms].map(({ episode }) => episode),
    ...restarts.map(downtime),
  ]);
  const demands = senders.filter((each) => isOutsideRestart(each) || outlasts(restarts, each));
  const unexplainedIndex = indexByEpisode(unexplained.filter(isOutsideRestart));
  const explainedBy = (cause: StatedCause<T>): Symptom<T>[] =>
    unexplainedIndex.during(cause.episode).filter((each) => explains(cause, each));
  const troubles = {
    stated: stated.map((cause) => withSlowness(cause, explainedBy(cause), input)),
    symptoms,
    restarts: restarts.filter((restart) => interruptsInput(restart, input)),
    refusals: findRefused(input).filter(isOutsideRestart),
  };
  return { troubles, senders, demands };
}

/** Compares the kind of symptom that most requests have. A client or a restart takes its incident's. */
function contrastOf<T extends Traffic>(
  cause: RecurringCause<T>,
  input: CountedInput<T>,
): Contrast | undefined {
  if ('isolated' in cause) return cause.isolated;
  const own = 'symptom' in cause ? symptomsOf(cause) : cause.entry.symptoms;
  const all = own.toSorted((a, b) => b.count - a.count);
  const [first, ...others] = all.filter(({ kind }) => kind === all[0]?.kind);
  return first && contrast(joinSymptoms([first, ...others], input), input);
}

/** Joins the entries with the same causes into one, which lists all their episodes. */
function joinRecurring<T extends Traffic>(
  timeline: readonly Entry<T>[],
  senders: readonly SenderDemand<T>[],
  input: PricedInput<T>,
): RecurringEntry<T>[] {
  const numbers = new Map<unknown, number>();
  const numberOf = (thing: unknown): number =>
    numbers.get(thing) ?? numbers.set(thing, numbers.size).size - 1;
  const keyOf = (cause: Cause<T>): string => causeKey(cause).map(numberOf).join();
  const entryKey = ({ kind, causes, demand, symptoms, episode, risers }: Entry<T>): string => {
    const [main] = causes;
    const parts: unknown[] = [
      kind,
      risers === undefined,
      ...causes.filter((each) => each === main || each.kind !== 'victim').map(keyOf),
    ];
    // Entries without a known cause are the same only with the same sender, symptoms and changes.
    if (demand && (main === undefined || 'clue' in main)) parts.push(...demandKey(demand));
    if (main && 'clue' in main) {
      parts.push(...new Set(symptoms.map((each) => each.kind).sort()));
      parts.push(findConfigurationWrites(episode.since, input, WINDOW_MS)[0]?.traffic);
    }
    return parts.map(numberOf).join();
  };
  return [...groupBy(timeline, entryKey).values()].map((same) => {
    const entry = same[0] as Entry<T>;
    const all = same.flatMap((each) => each.causes);
    const causes = [...groupBy(all, keyOf).values()].map((own) => {
      const cause = own[0] as Cause<T>;
      const episodes = mergeEpisodes(own.map(episodeOfCause));
      return { ...cause, entry, episodes, ...findChanges(cause, senders, input) };
    });
    return { ...entry, causes, episodes: mergeEpisodes(same.map(({ episode }) => episode)) };
  });
}

/** What all episodes of one cause have in common. */
function causeKey(cause: Cause<Traffic>): unknown[] {
  if (cause.kind === 'client') return demandKey(cause.demand);
  if (cause.kind === 'stated') {
    const { reason, name } = cause.stated;
    return [reason, reason.fault === 'watchCache' ? '' : name];
  }
  if (cause.kind === 'restart') return [cause.kind, cause.startedAt === undefined];
  if (cause.kind !== 'victim') return [cause.kind, JSON.stringify(cause.isolated?.traits)];
  const [most] = cause.symptom.affected;
  return [most?.traffic.sender, most?.rows[0]?.status, reasonOf(most?.rows ?? [])?.reason];
}

/** The work of a Kubernetes component is the same only if it is for the same workload. */
function demandKey({ sender, top, changes }: SenderDemand<Traffic>): unknown[] {
  const { rows } = changes[0];
  // The first and the last rows may be about the work before and after the episode.
  const middleRow = rows[Math.floor(rows.length / 2)];
  const workload = sender.isKubernetes && top.kind === 'write' && middleRow?.subject;
  return [sender, top.kind, top.resource, workload];
}

function findChanges<T extends Traffic>(
  cause: Cause<T>,
  senders: readonly SenderDemand<T>[],
  input: PricedInput<T>,
): Pick<RecurringCause<T>, 'risen' | 'configurationWrites'> {
  const episode = episodeOfCause(cause);
  const isWorthNaming = ({ demand, timeShare }: Rise<T>): boolean =>
    (cause.kind !== 'client' || cause.symptoms.length > 0 || demand === cause.demand) &&
    demand.episode.since <= episode.since + REACTION_MS &&
    timeShare >= TIME_SHARE.named;
  // Slowness is dated by its first slow requests, which may come a moment before its cause.
  const isSlow = cause.kind !== 'client' && symptomsOf(cause)[0]?.kind === 'slow';
  return {
    risen: risesIn(episode, senders, input).filter(isWorthNaming).slice(0, MAX_RISEN),
    configurationWrites: findConfigurationWrites(episode.since, input, isSlow ? WINDOW_MS : 0),
  };
}
