/** The timeline of an input: incidents, bursts and habits. This file puts them in order. */
import { groupBy } from '../../common/groupBy';
import { sum } from '../../common/sum';
import { sendersOf, type Cause } from './causes';
import { secondsOf, type PricedInput } from './changes';
import { spanning, splitAtPauses } from './episodes';
import type { Incident } from './incidents';
import { isHalfOrMore, isMostOf } from './majority';
import { blamesServer, type Traffic } from './model';
import { indexByEpisode } from './periodIndex';
import { countOf, lengthOf } from './periods';
import { intensityOf } from './senders';
import { hasRisen, risesIn } from './suspects';
import type { Symptom } from './symptoms';
import {
  CALM_BEFORE_MS,
  FEW_REQUESTS,
  HUGE_LIST_MS,
  MOMENT_MS,
  MUCH_TIME,
  OBJECTIVE_MS,
  TIME_SHARE,
} from './tuning';
import type { SenderDemand, Risers } from './senderDemand';

const KINDS = ['incident', 'burst', 'habit'] as const;
/** Multiplies the harm of an ongoing entry, so that it ranks above one that has ended. */
const ONGOING_WEIGHT = 3;

export interface Entry<T extends Traffic> extends Incident<T> {
  /**
   * `incident`: the server suffered, or refused requests in bulk. `burst`: a sender rose, and caused
   * no incident. `habit`: a sender asks for much, or is refused, throughout the input.
   */
  readonly kind: (typeof KINDS)[number];
  /** The sender of a burst or a habit. For an incident, the largest that rose and is not accused. */
  readonly demand: SenderDemand<T> | undefined;
  /** The burst overlaps an incident that it does not explain. */
  readonly isBesideIncident?: boolean;
  /** Set if several programs rose together. `demand` is the first of them. */
  readonly risers?: Risers<T>;
  /** The burst is worth a line only if other programs rose with it. `joinRisers` drops the rest. */
  readonly isSmall?: boolean;
}

/** All entries, the worst first. One without causes is a plain fact, and no finding. */
export function buildTimeline<T extends Traffic>(
  incidents: readonly Incident<T>[],
  demands: readonly SenderDemand<T>[],
  input: PricedInput<T>,
): Entry<T>[] {
  const accused = new Set(
    incidents.flatMap(({ causes }) => causes.map((each) => each.kind === 'client' && each.demand)),
  );
  const incidentIndex = indexByEpisode(incidents);
  const others = demands.filter(
    (each) => !accused.has(each) && !isRetrying(each, incidentIndex.near(each.episode)),
  );
  const otherIndex = indexByEpisode(others);
  const troubles = incidents.map((incident): Entry<T> => {
    const rise = risesIn(incident.episode, otherIndex.near(incident.episode), input).find(
      ({ demand, timeShare }) => timeShare >= TIME_SHARE.explains || isWorthALine(demand),
    );
    const demand = rise && mayMatter(rise.demand, incident) ? rise.demand : undefined;
    return { ...incident, kind: kindOfTrouble(incident), demand };
  });
  const isOnItsLine = (demand: SenderDemand<T>, { demand: named, episode }: Entry<T>): boolean =>
    named === demand && isHalfOrMore(lengthOf(episode), lengthOf(demand.episode));
  const troubleIndex = indexByEpisode(troubles.filter(({ kind }) => kind === 'incident'));
  const loads = others.filter(isWorthALine).flatMap((demand): Entry<T>[] => {
    const { episode, sender } = demand;
    const isLong =
      episode.isToEnd && isHalfOrMore(lengthOf(episode), lengthOf(input.times ?? episode));
    const kind = isLong && !hasRisen(demand) ? 'habit' : 'burst';
    const beside = troubleIndex.during(episode);
    const isBesideIncident = beside.length > 0;
    // Kubernetes' components try again and again while something else is broken.
    const isFinding =
      demand.isNeedless && !(sender.isKubernetes && isBesideIncident && kind === 'burst');
    if (!isFinding && beside.some((each) => isOnItsLine(demand, each))) return [];
    const causes: Cause<T>[] = isFinding ? [{ kind: 'client', demand, symptoms: [] }] : [];
    return [{ kind, episode, demand, symptoms: [], causes, isBesideIncident }];
  });
  const small = others
    .filter((demand) => !isWorthALine(demand))
    .map((demand): Entry<T> => {
      const { episode } = demand;
      return { kind: 'burst', episode, demand, symptoms: [], causes: [], isSmall: true };
    });
  return [...sortEntries([...troubles, ...joinOrdinaryWork(loads)], input), ...small];
}

/** Whether a sender that rose may matter to an incident: nothing explains it, or a client may fill etcd. */
function mayMatter(
  { sender }: SenderDemand<Traffic>,
  { causes: [main] }: Incident<Traffic>,
): boolean {
  if (main?.kind === 'stated') return main.stated.reason.fault === 'etcd' && !sender.isKubernetes;
  return main?.kind !== 'victim' || main.symptom.kind === 'throttled';
}

/** Refusals of one sender are no incident, unless they begin to stop Kubernetes itself. */
function kindOfTrouble({ symptoms, episode }: Incident<Traffic>): Entry<Traffic>['kind'] {
  const [first] = symptoms;
  if (first?.kind !== 'refused' || sendersOf(symptoms) > 1) return 'incident';
  if (episode.isFromStart && episode.isToEnd) return 'habit';
  return first.affected[0]?.traffic.sender.isKubernetes === true ? 'incident' : 'burst';
}

/** A backup reads one resource after another, and components work together. Each is one burst. */
function joinOrdinaryWork<T extends Traffic>(loads: readonly Entry<T>[]): Entry<T>[] {
  const isOrdinary = ({ kind, causes }: Entry<T>): boolean =>
    kind === 'burst' && causes.length === 0;
  const bySender = groupBy(
    loads.filter(isOrdinary),
    ({ demand }) => demand?.sender.isKubernetes || demand?.sender,
  );
  const runs = [...bySender].flatMap(([sender, own]) => {
    // Components belong together only if they begin together.
    const periods = own.map((entry) => {
      const { since, until } = entry.episode;
      return { since, until: sender === true ? since : until, entry };
    });
    periods.sort((a, b) => a.since - b.since);
    return splitAtPauses(periods, MOMENT_MS);
  });
  const joined = runs.map((run) => {
    const entries = run.map(({ entry }) => entry);
    return {
      ...entries.reduce((a, b) => ((b.demand?.work ?? 0) > (a.demand?.work ?? 0) ? b : a)),
      episode: spanning(entries.map(({ episode }) => episode)),
      isBesideIncident: entries.some((each) => each.isBesideIncident),
    };
  });
  return [...loads.filter((each) => !isOrdinary(each)), ...joined];
}

/** Kubernetes' routine gets no line until it rises. Nor does a single list, unless it is huge. */
function isWorthALine(demand: SenderDemand<Traffic>): boolean {
  const { isNeedless, sender, rate, work, changes, controllerWork } = demand;
  if (isNeedless) return true;
  if (sender.isKubernetes && !hasRisen(demand)) return false;
  const isFew = countOf(changes[0].rows) < FEW_REQUESTS && controllerWork.length === 0;
  return isFew ? 1000 * work >= HUGE_LIST_MS : rate >= MUCH_TIME.client;
}

/** Whether most of a sender's requests are those that an incident rejects or holds up. Retries are no demand. */
function isRetrying<T extends Traffic>(
  { changes: [top] }: SenderDemand<T>,
  incidents: readonly Incident<T>[],
): boolean {
  const rejected = new Set(
    incidents
      .flatMap(({ symptoms }) => symptoms.filter(({ kind }) => kind !== 'slow'))
      .flatMap(({ affected }) => affected.filter(({ traffic }) => traffic === top.traffic))
      .flatMap(({ rows }) => rows),
  );
  const retries = top.rows.filter((row) => rejected.has(row) || blamesServer(row));
  return isMostOf(retries, top.rows);
}

/** Incidents, then bursts, then habits. Within each, findings come first, and then the most harm. */
function sortEntries<T extends Traffic>(
  entries: readonly Entry<T>[],
  input: PricedInput<T>,
): Entry<T>[] {
  const rankOf = ({ kind, causes }: Entry<T>): number =>
    KINDS.indexOf(kind) + (causes.length === 0 ? KINDS.length : 0);
  const harms = new Map(
    entries.map((each) => [
      each,
      harmOf(each, input) * (each.episode.isToEnd ? ONGOING_WEIGHT : 1),
    ]),
  );
  return entries.toSorted(
    (a, b) => rankOf(a) - rankOf(b) || (harms.get(b) ?? 0) - (harms.get(a) ?? 0),
  );
}

/** The causes of sorted entries. Each incident's main cause comes first, and victims come last. */
export function sortCauses<C extends Cause<Traffic>>(
  entries: readonly { readonly kind: Entry<Traffic>['kind']; readonly causes: readonly C[] }[],
): C[] {
  const mains = entries.flatMap(({ kind, causes }) =>
    kind === 'incident' ? causes.slice(0, 1) : [],
  );
  const others = entries.flatMap(({ causes }) =>
    causes.filter((each, i) => i === 0 || each.kind !== 'victim'),
  );
  return [...new Set([...mains, ...others, ...entries.flatMap(({ causes }) => causes)])];
}

/**
 * An incident's harm is the time that requests lost in five minutes of it, times the senders that
 * lost it. A request that got no answer counts as one that missed the objective.
 */
function harmOf<T extends Traffic>(entry: Entry<T>, { demandOf }: PricedInput<T>): number {
  const { kind, causes, symptoms, episode, demand } = entry;
  if (kind !== 'incident') {
    const load = causes[0] === undefined ? demand : causes[0].kind === 'client' && causes[0].demand;
    return !load || demandOf(load.top).mayReadSlowly ? 0 : Math.sqrt(intensityOf(load));
  }
  if (causes.some(isOutage)) return Number.MAX_VALUE / ONGOING_WEIGHT;
  const lostMs = ({ kind: own, count, meanMs }: Symptom<T>): number =>
    count * Math.max(meanMs || 0, own === 'slow' ? 0 : OBJECTIVE_MS.object);
  const lines = sum(causes.map((cause) => (cause.kind === 'stated' ? cause.lines : 0)));
  const share = Math.min(1, CALM_BEFORE_MS / 1000 / secondsOf(episode));
  return share * (sum(symptoms.map(lostMs)) * sendersOf(symptoms) || lines * OBJECTIVE_MS.object);
}

const isOutage = (cause: Cause<Traffic>): boolean =>
  cause.kind === 'restart' && cause.gap !== undefined;
