/**
 * Asks four questions of counted requests. What can the input show (`blindSpots.ts`)? Does the server
 * suffer (`symptoms.ts`)? Who asks for how much (`senders.ts`)? Does that explain the suffering
 * (`explain.ts`, and else `locate.ts`)?
 */
import { groupBy } from '../../common/groupBy';
import { estimateDemand, type Demand } from './demand';
import { findExplanation, type Measured } from './explain';
import { locate, type Location } from './locate';
import type { CountedInput, Period, Span, Traffic } from './model';
import { lengthOf } from './periods';
import { findRestart, interruptsInput, isPartOf, ledTo, outlasts, type Restart } from './restart';
import { addUpSenders, type SenderDemand } from './senders';
import { explains, findRefused, findStatedCauses, type StatedCause } from './statedCauses';
import { findSymptom, findSymptoms, measurePace, type Symptom } from './symptoms';
import { BRIEF, HUGE_LIST_MS, MOMENT_MS, OBJECTIVE_MS, RISE, ROUTINE_FACTOR } from './tuning';

export interface ClientCause<T extends Traffic> {
  readonly kind: 'client';
  readonly demand: SenderDemand<T>;
  /** What it explains. */
  readonly symptoms: readonly Symptom<T>[];
}

/** No client explains the symptom. */
export interface ServerCause<T extends Traffic> extends Location {
  readonly symptom: Symptom<T>;
}

/** The requests of one sender do not get through. */
export interface Victim<T extends Traffic> {
  readonly kind: 'victim';
  readonly symptom: Symptom<T>;
  /** Who kept the server busy at that time. */
  readonly neighbor?: SenderDemand<T> | undefined;
}

export type Cause<T extends Traffic> =
  StatedCause<T> | ClientCause<T> | ServerCause<T> | Restart | Victim<T>;

/** The requests that a cause is about, whether they do harm or suffer. */
export function trafficOf<T extends Traffic>(cause: Cause<T>): readonly T[] {
  if (cause.kind === 'restart') return [];
  if (cause.kind === 'client') return cause.demand.traffic;
  return cause.symptom?.affected.map(({ traffic }) => traffic) ?? [];
}

export interface Diagnosis<T extends Traffic> {
  /** The most harmful first. */
  readonly causes: readonly Cause<T>[];
  /** The client with the most demand, whether or not it is a cause. */
  readonly largest: SenderDemand<T> | undefined;
  /** Of the calmest stretch; see `Pace`. */
  readonly calmMs: number | undefined;
  /** Multiply demand by it to show it: a server that is faster than usual works less. */
  readonly scale: number;
  readonly demandOf: (traffic: T) => Demand;
}

export function diagnose<T extends Traffic>(input: CountedInput<T>): Diagnosis<T> {
  const pace = measurePace(input);
  const { slow, failing, throttled, gap } = findSymptoms(input, pace);
  const span = { ...input, throttled: throttled.map(({ episode }) => episode) };
  const demands = new Map(input.traffic.map((each) => [each, estimateDemand(each, pace, span)]));
  const demandOf = (traffic: T): Demand =>
    demands.get(traffic) ?? estimateDemand(traffic, pace, span);
  const restart = findRestart(gap, input.startedAt);
  const isNews = ({ episode }: { readonly episode: Period }): boolean =>
    !isPartOf(restart, episode);
  const all = addUpSenders(input, demandOf);
  const senders = all.filter((each) => each.isLarge && (isNews(each) || outlasts(restart, each)));
  const measured = { ...input, wasCalm: pace.calmMs !== undefined, demandOf };
  const unexplained = [failing, slow, ...throttled].filter((each) => each !== undefined);
  const stated = findStatedCauses(input, unexplained).filter(
    (each) => isNews(each) || each.stated.reason.fault === 'etcd',
  );
  const isExplained = (symptom: Symptom<T>): boolean =>
    stated.some((cause) => explains(cause, symptom));
  const symptoms = unexplained.filter((each) => isNews(each) && !isExplained(each));
  const { clients, servers, victims } = assignSymptoms(symptoms, senders, measured);

  const refused = findRefused(input)
    .filter(isNews)
    .map((symptom): Victim<T> => ({ kind: 'victim', symptom }));
  const accused = new Set(clients.map(({ demand }) => demand.sender));
  const isAccused = ({ symptom }: Victim<T>): boolean =>
    symptom.affected.every(({ traffic }) => accused.has(traffic.sender));
  const causes: Cause<T>[] = [
    ...stated.map((cause) => ({
      ...cause,
      symptom: cause.symptom ?? unexplained.find((each) => explains(cause, each)),
    })),
    ...byHarm(clients, (cause) => harmOf(cause, demandOf)),
    ...oneOfEach(servers),
    ...(restart && interruptsInput(restart, input) ? [restart] : []),
    ...[...victims, ...refused].filter((each) => !isAccused(each)),
  ];
  const placeOf = (cause: Cause<T>): number => ORDER.indexOf(rankOf(cause, restart, measured));
  return {
    causes: causes.sort((a, b) => placeOf(a) - placeOf(b)),
    largest: all.find(({ sender }) => !sender.isKubernetes),
    calmMs: pace.calmMs,
    scale: Math.min(1, pace.calmest),
    demandOf,
  };
}

/** Gives each symptom to a client, or else to a part of the server. Needless work is a cause without any. */
function assignSymptoms<T extends Traffic>(
  symptoms: readonly Symptom<T>[],
  senders: readonly SenderDemand<T>[],
  input: CountedInput<T> & Measured<T>,
): { clients: ClientCause<T>[]; servers: ServerCause<T>[]; victims: Victim<T>[] } {
  const slow = symptoms.find(({ kind }) => kind === 'slow');
  const explained = new Map<SenderDemand<T>, Symptom<T>[]>();
  const servers: ServerCause<T>[] = [];
  const victims: Victim<T>[] = [];
  for (const symptom of symptoms) {
    const location = symptom.kind === 'throttled' ? undefined : locate(symptom, input);
    const client =
      location?.kind === 'webhook' ? undefined : findExplanation(symptom, senders, input);
    if (client) {
      explained.set(client, [...(explained.get(client) ?? []), symptom]);
      if (symptom !== slow) victims.push(...victimsOf(symptom, client, input));
    } else if (location) {
      servers.push({ ...location, symptom });
    } else if (symptom !== slow && !isTimeOut(symptom, slow)) {
      if (symptom.kind === 'failing') victims.push({ kind: 'victim', symptom });
      else victims.push(...victimsOf(symptom, undefined, input));
    }
  }
  const clients = senders
    .filter((each) => each.isNeedless || explained.has(each))
    .map((demand): ClientCause<T> => ({
      kind: 'client',
      demand,
      symptoms: explained.get(demand) ?? [],
    }));
  return { clients, servers, victims };
}

/** The requests failed because the server was slow, which is a finding of its own. */
const isTimeOut = (
  { kind, episode, meanMs }: Symptom<Traffic>,
  slow: Symptom<Traffic> | undefined,
): boolean =>
  kind === 'failing' &&
  meanMs >= OBJECTIVE_MS.object &&
  slow !== undefined &&
  episode.first <= slow.episode.last &&
  episode.last >= slow.episode.first;

/** The most harmful first. But if Kubernetes' load began just after a like one, it probably reacts to that. */
function byHarm<T extends Traffic>(
  clients: readonly ClientCause<T>[],
  harm: (cause: ClientCause<T>) => number,
): ClientCause<T>[] {
  const sorted = clients.toSorted((a, b) => harm(b) - harm(a));
  const [top, next, ...rest] = sorted;
  if (top === undefined || next === undefined) return sorted;
  const delayMs = top.demand.episode.since - next.demand.episode.since;
  const beganJustAfter = delayMs > 0 && delayMs < MOMENT_MS;
  const isAlike = RISE * harm(next) >= harm(top);
  if (!top.demand.sender.isKubernetes || !beganJustAfter || !isAlike) return sorted;
  const origin = { ...next, symptoms: [...next.symptoms, ...top.symptoms] };
  return [origin, { ...top, symptoms: [] }, ...rest];
}

function victimsOf<T extends Traffic>(
  symptom: Symptom<T>,
  neighbor: SenderDemand<T> | undefined,
  span: Span,
): Victim<T>[] {
  const rows = new Set(symptom.affected.flatMap((each) => each.rows));
  const bySender = groupBy(
    symptom.affected.map(({ traffic }) => traffic),
    ({ sender }) => sender,
  );
  const own = [...bySender.values()].flatMap(
    (traffic) => findSymptom(symptom.kind, traffic, (_, row) => rows.has(row), span) ?? [],
  );
  return (own.length > 0 ? own : [symptom]).map((each) => ({
    kind: 'victim',
    symptom: each,
    neighbor,
  }));
}

/** Slow and failing requests often point to the same place. The one that affects more stays. */
function oneOfEach<T extends Traffic>(causes: readonly ServerCause<T>[]): ServerCause<T>[] {
  const sorted = causes.toSorted((a, b) => b.symptom.count - a.symptom.count);
  const byPlace = groupBy(sorted, ({ kind }) => kind);
  return [...byPlace.values()].flatMap((same) => same.slice(0, 1));
}

/** Flow control that rejects only the sender itself protects the others. */
const hurtsOthers = ({ demand, symptoms }: ClientCause<Traffic>): boolean =>
  symptoms.some(
    ({ kind, affected }) =>
      kind !== 'throttled' || affected.some(({ traffic }) => traffic.sender !== demand.sender),
  );

/** Queues grow with the square of the load, so a storm does more harm than a long drizzle. */
function harmOf<T extends Traffic>(
  cause: ClientCause<T>,
  demandOf: (traffic: T) => Demand,
): number {
  const { demand } = cause;
  const { mayReadSlowly, each } = demandOf(demand.top);
  // A client that may only read slowly gets the price of an ordinary list.
  const sureShare = mayReadSlowly ? HUGE_LIST_MS / ROUTINE_FACTOR / 1000 / each : 1;
  const forChange = demand.episode.isFromStart ? 1 : ROUTINE_FACTOR;
  const forVictims = hurtsOthers(cause) ? ROUTINE_FACTOR : 1;
  return demand.rate * demand.work * sureShare ** 2 * forChange * forVictims;
}

/** What explains suffering comes first, then needless work, then those who only suffer. */
const ORDER = [
  'stated',
  'harmfulClient',
  'server',
  'needlessClient',
  'unsureServer',
  'victim',
] as const;

function rankOf<T extends Traffic>(
  cause: Cause<T>,
  restart: Restart | undefined,
  { times, wasCalm }: Measured<T>,
): (typeof ORDER)[number] {
  switch (cause.kind) {
    case 'client':
      return hurtsOthers(cause) || ledTo(restart, cause.demand)
        ? 'harmfulClient'
        : 'needlessClient';
    case 'stated':
      return cause.stated.reason.fault === 'client' ? 'victim' : 'stated';
    case 'restart':
      return 'server';
    case 'victim':
      return 'victim';
    default: {
      if (cause.kind === 'webhook' && cause.clue !== 'compared') return 'stated';
      const briefMs = times ? Math.min(BRIEF.ms, BRIEF.ofInput * lengthOf(times)) : 0;
      const isBrief = lengthOf(cause.symptom.episode) < briefMs;
      // Without a calm stretch, nothing shows that a needless load is not the cause.
      const mayBeLoad = !wasCalm && cause.clue !== 'measured';
      return isBrief || mayBeLoad ? 'unsureServer' : 'server';
    }
  }
}
