/** Joins everything that went wrong at one time into one incident, and finds its causes. */
import { groupBy } from '../../common/groupBy';
import type { Fault } from '../reasons/model';
import {
  episodeOfCause,
  sendersOf,
  symptomsOf,
  type Cause,
  type ClientCause,
  type Victim,
} from './causes';
import { findConfigurationWrites, isOfFlowControl, type PricedInput } from './changes';
import { spanning, type Episode } from './episodes';
import { checkGuess, locate, type Location } from './locate';
import { rowsOf, type CountedInput, type Traffic } from './model';
import { indexByEpisode, type PeriodIndex } from './periodIndex';
import { lengthOf, overlaps, widened } from './periods';
import { downtime, type Restart } from './restart';
import { reasonOf, withSlowness, type StatedCause } from './statedCauses';
import { findSuspects, hasRisen, risesIn } from './suspects';
import { findSymptoms, joinSymptoms, type Symptom } from './symptoms';
import { PAUSE_MS, REACTION_MS, RISE } from './tuning';
import type { SenderDemand } from './senderDemand';

export interface Incident<T extends Traffic> {
  readonly episode: Episode;
  readonly symptoms: readonly Symptom<T>[];
  /** The main cause first, and victims last. */
  readonly causes: readonly Cause<T>[];
}

/** What went wrong in an input. `symptoms` are those that state no reason. */
export interface Troubles<T extends Traffic> {
  readonly stated: readonly StatedCause<T>[];
  readonly restarts: readonly Restart[];
  readonly symptoms: readonly Symptom<T>[];
  readonly refusals: readonly Symptom<T>[];
}

/** One trouble with its causes. Only parts with the same topic can belong together. */
interface Part<T extends Traffic> extends Incident<T> {
  readonly topic: unknown;
}

const SERVER = 'server';
const ONE_PART: readonly Fault[] = ['webhook', 'aggregatedApi', 'watchCache'];

export function findIncidents<T extends Traffic>(
  { stated, restarts, symptoms, refusals }: Troubles<T>,
  demands: readonly SenderDemand<T>[],
  input: PricedInput<T>,
): Incident<T>[] {
  const starved = symptoms.filter((symptom) => followsChange(symptom, input));
  // After a change of flow control, a client's retries are not to blame.
  const isStarved = ({ sender, episode }: SenderDemand<T>): boolean =>
    starved.some(
      (each) => each.affected[0]?.traffic.sender === sender && overlaps(each.episode, episode),
    );
  const senders = indexByEpisode(demands.filter((each) => !isStarved(each)));
  const statedParts = stated.map((cause) => statedPart(cause, senders, input));
  const statedIndex = indexByEpisode(statedParts);
  const parts = [
    ...statedParts,
    ...restarts.map((restart) => restartPart(restart, senders, input)),
    ...symptoms.map((symptom) => besideStated(symptomPart(symptom, senders, input), statedIndex)),
    ...refusals.map((symptom) => refusalPart(symptom, senders)),
  ];
  return [...groupBy(parts, ({ topic }) => topic).values()]
    .flatMap(groupByTime)
    .map((group) => joinParts(group, input));
}

const isGuess = (cause: Cause<Traffic> | undefined): boolean =>
  cause !== undefined && 'clue' in cause && (cause.clue === 'compared' || cause.clue === 'guessed');

/** A guess joins the incident of a reason that is stated for the same stretch of time. */
function besideStated<T extends Traffic>(part: Part<T>, stated: PeriodIndex<Part<T>>): Part<T> {
  const { since, until } = part.episode;
  const same = stated
    .during(part.episode)
    .find(
      ({ episode }) =>
        Math.max(Math.abs(episode.since - since), Math.abs(episode.until - until)) <= REACTION_MS,
    );
  return same && isGuess(part.causes[0]) ? { ...part, topic: same.topic } : part;
}

/**
 * Groups the parts that happen together. A long run of errors or of slowness stays apart from a
 * short incident in its middle, or it would hide that incident.
 */
function groupByTime<T extends Traffic>(parts: readonly Part<T>[]): Part<T>[][] {
  const groups: Part<T>[][] = [];
  const groupOf = new Map<Part<T>, Part<T>[]>();
  const placed = indexByEpisode<Part<T>>();
  for (const part of parts.toSorted((a, b) => lengthOf(b.episode) - lengthOf(a.episode))) {
    const longer = placed.during(part.episode).findLast((each) => includes(each, part.episode));
    const group = (longer && groupOf.get(longer)) ?? [];
    if (group.length === 0) groups.push(group);
    group.push(part);
    groupOf.set(part, group);
    placed.add(part);
  }
  return groups;
}

/** Whether a part's incident includes a shorter episode that overlaps it. */
function includes({ episode, symptoms }: Part<Traffic>, shorter: Episode): boolean {
  if (symptoms[0]?.kind === 'refused') return true;
  const beginsWithIt = Math.abs(shorter.since - episode.since) <= PAUSE_MS;
  if (symptoms[0]?.kind === 'slow')
    return beginsWithIt || RISE * lengthOf(shorter) >= lengthOf(episode);
  return beginsWithIt && Math.abs(shorter.until - episode.until) <= PAUSE_MS;
}

const accuse = <T extends Traffic>(
  demand: SenderDemand<T>,
  ...symptoms: Symptom<T>[]
): ClientCause<T> => ({ kind: 'client', demand, symptoms });

function statedPart<T extends Traffic>(
  cause: StatedCause<T>,
  senders: PeriodIndex<SenderDemand<T>>,
  input: PricedInput<T>,
): Part<T> {
  const { episode, symptom, stated } = cause;
  const { fault, mayBeLoad = false } = stated.reason;
  const clients =
    mayBeLoad && symptom !== undefined
      ? findSuspects(symptom, senders.near(episode), input)
          .filter(({ isNeedless }) => isNeedless)
          .filter(({ sender }) => symptom.affected.some((each) => each.traffic.sender !== sender))
          .map((demand) => accuse(demand, symptom))
      : [];
  const isOfOnePart = fault === 'webhook' || fault === 'aggregatedApi' || fault === 'client';
  const topic = isOfOnePart && !mayBeLoad ? cause : SERVER;
  return { topic, episode, symptoms: symptomsOf(cause), causes: [...clients, cause] };
}

/** Needless load that rose and lasted until the server went down probably brought it down. */
function restartPart<T extends Traffic>(
  restart: Restart,
  senders: PeriodIndex<SenderDemand<T>>,
  input: PricedInput<T>,
): Part<T> {
  const { since } = downtime(restart);
  const before = widened({ since, until: since }, REACTION_MS, 0);
  const clients = risesIn(before, senders.near(before), input)
    .filter(({ demand }) => demand.isNeedless && demand.episode.since < since)
    .map(({ demand }) => accuse(demand));
  const episode = episodeOfCause(restart);
  return { topic: SERVER, episode, symptoms: [], causes: [...clients.slice(0, 1), restart] };
}

function symptomPart<T extends Traffic>(
  symptom: Symptom<T>,
  senders: PeriodIndex<SenderDemand<T>>,
  input: PricedInput<T>,
): Part<T> {
  const { kind, episode } = symptom;
  const part = { topic: SERVER, episode, symptoms: [symptom] };
  const victim: Victim<T> = { kind: 'victim', symptom };
  const location = kind === 'throttled' ? undefined : locate(symptom, input);
  const suspects = findSuspects(symptom, senders.near(episode), input).filter((suspect) =>
    mayExplain(suspect, symptom, location),
  );
  const [client] = suspects;
  if (client !== undefined) {
    const victims = kind === 'slow' ? [] : victimsOf(symptom, client, input);
    return { ...part, causes: [...suspects.map((each) => accuse(each, symptom)), ...victims] };
  }
  if (followsChange(symptom, input)) return { ...part, topic: 'flowControl', causes: [victim] };
  if (location === undefined) return { ...part, causes: [victim] };
  return { ...part, causes: [{ ...checkGuess(location, symptom, input), symptom }] };
}

/** Whether a client's load agrees with which requests suffer. */
function mayExplain(
  suspect: SenderDemand<Traffic>,
  { affected }: Symptom<Traffic>,
  location: Location | undefined,
): boolean {
  // Load does not make only some writes wait.
  if (location?.kind === 'webhook' && location.isolated?.isOfWrites !== false) return false;
  if (location?.isolated === undefined) return true;
  if (affected.some(({ traffic }) => traffic.sender === suspect.sender)) return true;
  // Its load may hold up requests like its own, such as reads of the same resource.
  const own = suspect.top.traits ?? {};
  if (location.isolated.traits.every(({ kind, values }) => values.includes(own[kind] ?? '')))
    return true;
  // It may share an API server or a priority level with those who suffer.
  return location.kind === 'apiServer' && hasRisen(suspect);
}

/** Whether the throttling began just after somebody changed flow control. */
const followsChange = (
  { kind, episode }: Symptom<Traffic>,
  input: CountedInput<Traffic>,
): boolean =>
  kind === 'throttled' && findConfigurationWrites(episode.since, input).some(isOfFlowControl);

/** The other senders that suffer from a client's load. The client's own failures are in its finding. */
function victimsOf<T extends Traffic>(
  symptom: Symptom<T>,
  neighbor: SenderDemand<T>,
  input: PricedInput<T>,
): Victim<T>[] {
  const rows = new Set(rowsOf(symptom.affected));
  const others = symptom.affected
    .map(({ traffic }) => traffic)
    .filter(({ sender }) => sender !== neighbor.sender);
  return [...groupBy(others, ({ sender }) => sender).values()]
    .flatMap((traffic) => findSymptoms(symptom.kind, traffic, (_, row) => rows.has(row), input))
    .map((each) => ({ kind: 'victim', symptom: each, neighbor }));
}

/** Refusals belong together if one policy, quota or login check is behind them. */
function refusalPart<T extends Traffic>(
  symptom: Symptom<T>,
  senders: PeriodIndex<SenderDemand<T>>,
): Part<T> {
  const { episode, affected } = symptom;
  const rows = rowsOf(affected);
  const { reason, name = '' } = reasonOf(rows) ?? {};
  const storm = senders
    .during(episode)
    .find((each) => each.isNeedless && each.top === affected[0]?.traffic);
  const isShared = name !== '' || reason?.id === 'admission-denied' || rows[0]?.status === 401;
  return {
    topic: isShared ? `${reason?.id ?? ''} ${name}` : symptom,
    episode,
    symptoms: [symptom],
    causes: [storm === undefined ? { kind: 'victim', symptom } : accuse(storm, symptom)],
  };
}

const RANKS = { client: 1, restart: 2, webhook: 4, etcd: 4, apiServer: 4, victim: 5 };

/** Within an incident, the cause with the lowest rank leads. */
function rankInIncident(cause: Cause<Traffic>): number {
  if (cause.kind !== 'stated') return RANKS[cause.kind];
  // A watch cache restarts when etcd stalls, so its errors may be only an effect.
  const { fault, mayBeLoad } = cause.stated.reason;
  return fault === 'watchCache' ? 3 : mayBeLoad ? 2 : 0;
}

function joinParts<T extends Traffic>(
  parts: readonly Part<T>[],
  input: PricedInput<T>,
): Incident<T> {
  const symptoms = [...new Set(parts.flatMap((part) => part.symptoms))].sort(
    (a, b) => b.count - a.count,
  );
  const episode = spanning(parts.map((part) => part.episode));
  const [first] = symptoms;
  // Senders that are all refused for one reason are victims, however often they try again.
  if (first?.kind === 'refused' && parts.length > 1) {
    const symptom = joinSymptoms([first, ...symptoms.slice(1)], input);
    const stated = reasonOf(rowsOf(symptom.affected));
    const cause: Cause<T> =
      stated === undefined || sendersOf([symptom]) === 1
        ? { kind: 'victim', symptom }
        : { kind: 'stated', stated, symptom, lines: 0, episode, effects: [] };
    return { episode, symptoms: [symptom], causes: [cause] };
  }
  const keyOf = (cause: Cause<T>): unknown => {
    if (cause.kind === 'client') return cause.demand;
    return cause.kind === 'victim' && cause.neighbor === undefined ? cause.symptom.kind : cause;
  };
  // Clients keep their order, which is that of the longest symptom's suspects.
  const sizeOf = (cause: Cause<T>): number =>
    cause.kind === 'client' ? 0 : (symptomsOf(cause)[0]?.count ?? 0);
  const all = parts.flatMap((part) => part.causes);
  const causes = [...groupBy(all, keyOf).values()]
    .flatMap((same) => joinCauses(same, input))
    .sort((a, b) => rankInIncident(a) - rankInIncident(b) || sizeOf(b) - sizeOf(a));
  // Errors without a reason are only symptoms of a fault in the server, and so is a second guess.
  const isOfServer = causes[0]?.kind !== 'victim' && causes[0]?.kind !== 'client';
  // But a fault of one part, such as a webhook, does not explain why other requests suffer.
  const isOfOnePart =
    causes[0]?.kind === 'stated' && ONE_PART.includes(causes[0].stated.reason.fault);
  const ownCause = isOfOnePart ? causes.find((cause) => 'clue' in cause) : undefined;
  const isSymptom = (cause: Cause<T>): boolean =>
    'clue' in cause
      ? cause !== ownCause
      : cause.kind === 'victim' && cause.neighbor === undefined && isOfServer;
  const [main, ...rest] = causes;
  const shown = causes.filter((cause) => cause === main || !isSymptom(cause));
  if (main?.kind === 'stated' && !isOfOnePart)
    shown[0] = withSlowness(main, rest.filter(isSymptom).flatMap(symptomsOf), input);
  return { episode, symptoms, causes: shown };
}

/** Joins the symptoms of one client, or of the victims that nobody explains. */
function joinCauses<T extends Traffic>(
  same: readonly Cause<T>[],
  input: PricedInput<T>,
): Cause<T>[] {
  const [cause] = same;
  const [first, ...others] = same.flatMap(symptomsOf);
  if (cause === undefined || first === undefined) return same.slice(0, 1);
  if (cause.kind === 'client') return [accuse(cause.demand, first, ...others)];
  if (cause.kind !== 'victim') return [cause];
  return [{ ...cause, symptom: joinSymptoms([first, ...others], input) }];
}
