/** Step 2 of a diagnosis: does the server suffer, and since when? */
import { groupBy } from '../../common/groupBy';
import { sum } from '../../common/sum';
import {
  blamesServer,
  type CountedInput,
  type CountedRow,
  type Period,
  type Span,
  type Traffic,
} from './model';
import {
  byPeriod,
  countOf,
  filledShare,
  findEpisode,
  lengthOf,
  meanMs,
  periodOf,
  quantile,
  rowsWithin,
  within,
  type Episode,
} from './periods';
import {
  AFFECTED,
  CALM_MS,
  FASTEST_CALM,
  MOMENT_MS,
  OBJECTIVE_MS,
  QUANTILE,
  SLOWDOWN,
} from './tuning';

export interface Affected<T> {
  readonly traffic: T;
  readonly rows: readonly CountedRow[];
}

export interface Symptom<T extends Traffic> {
  readonly kind: 'slow' | 'failing' | 'throttled' | 'refused';
  /** During the episode; the most requests first. */
  readonly affected: readonly Affected<T>[];
  readonly count: number;
  /** With the requests of the same shapes that went well at that time. Undefined if the periods are too long to tell. */
  readonly of: number | undefined;
  /** NaN without durations. */
  readonly meanMs: number;
  readonly episode: Episode;
}

/** How fast the server answered requests for one object, which cost nearly the same everywhere. */
export interface Pace {
  /** For each period: 1 on a calm server, 20 if they took 20 times as long. */
  readonly slowdown: readonly number[];
  /** The same for the calmest stretch. */
  readonly calmest: number;
  /** For each period: whether most kinds of request were slow. */
  readonly isSlow: readonly boolean[];
  /** Of the calmest stretch, or of the time before the input. Undefined if that was slow too. */
  readonly calmMs: number | undefined;
}

export const isForOneObject = ({ kind }: Traffic): boolean => kind === 'get' || kind === 'write';

const calmMsOf = ({ kind }: Traffic): number => CALM_MS[kind === 'write' ? 'write' : 'get'];

/** A rejection comes at once, however slow the server is. */
const showsPace = ({ timed, outcome }: CountedRow): boolean =>
  timed > 0 && (outcome === 'served' || outcome === 'lost');

interface Vote {
  readonly ms: number;
  readonly slowdown: number;
}

/** A server that is a little faster than our figures is an ordinary one. */
const slowdownOf = (ratio: number): number =>
  ratio >= 1 ? ratio : Math.min(1, ratio / FASTEST_CALM);

/** For each period, one vote of each kind of request, so that no client or webhook decides alone. */
function collectVotes(input: CountedInput<Traffic>, reach: number): Vote[][] {
  const votes = Array.from({ length: input.timeline.length }, (): Vote[] => []);
  for (const traffic of input.traffic) {
    if (!isForOneObject(traffic) || !traffic.needsEtcd || traffic.isSlowOnly === true) continue;
    const rows = traffic.rows.filter(showsPace);
    const total = byPeriod(rows, input, ({ ms }) => ms);
    const timed = byPeriod(rows, input, (row) => row.timed);
    for (const [i, cast] of votes.entries()) {
      const near = { first: Math.max(0, i - reach), last: i + reach };
      const ms = within(total, near) / within(timed, near);
      if (ms > 0) cast.push({ ms, slowdown: slowdownOf(ms / calmMsOf(traffic)) });
    }
  }
  return votes;
}

export function measurePace(input: CountedInput<Traffic>): Pace {
  const reach = Math.floor(MOMENT_MS / 4 / input.timeline.bucketMs);
  const own = collectVotes(input, 0);
  const near = reach === 0 ? own : collectVotes(input, reach);
  const median = (votes: readonly Vote[] = [], name: keyof Vote): number | undefined =>
    quantile(votes.map((vote) => vote[name]));
  const slowdowns = near.flatMap((votes) => median(votes, 'slowdown') ?? []);
  const typicalMs = near.flatMap((votes) => median(votes, 'ms') ?? []);
  const calmestMs = Math.min(
    input.earlierMs ?? Infinity,
    quantile(typicalMs, QUANTILE.calm) ?? Infinity,
  );
  const slowMs = SLOWDOWN * Math.min(Math.max(calmestMs, CALM_MS.write), 2 * CALM_MS.write);
  const usual = quantile(slowdowns) ?? 1;
  return {
    slowdown: near.map((votes, i) =>
      Math.max(median(votes, 'slowdown') ?? usual, median(own[i], 'slowdown') ?? 0),
    ),
    calmest: quantile(slowdowns, QUANTILE.calm) ?? 1,
    isSlow: near.map((votes) => votes.length > 1 && (median(votes, 'ms') ?? 0) >= slowMs),
    calmMs: calmestMs < slowMs / 2 ? calmestMs : undefined,
  };
}

/** A client that reads slowly is not the server's fault. */
export function missesObjective(traffic: Traffic, row: CountedRow): boolean {
  if (!showsPace(row) || !(isForOneObject(traffic) || traffic.kind === 'list')) return false;
  const { sending } = traffic.waits;
  const share = sending === 0 ? 1 : 1 - sending / sum(traffic.rows.map(({ ms }) => ms));
  return (share * row.ms) / row.timed >= OBJECTIVE_MS[traffic.kind === 'list' ? 'list' : 'object'];
}

/** Undefined if so few requests are affected that it may be chance. */
export function findSymptom<T extends Traffic>(
  kind: Symptom<T>['kind'],
  traffic: readonly T[],
  isAffected: (traffic: T, row: CountedRow) => boolean,
  span: Span,
  minCount: number = AFFECTED.count,
): Symptom<T> | undefined {
  const all = traffic
    .map((each) => ({ traffic: each, rows: each.rows.filter((row) => isAffected(each, row)) }))
    .filter(({ rows }) => rows.length > 0);
  const allRows = all.flatMap(({ rows }) => rows);
  if (countOf(allRows) < minCount) return undefined;
  const episode = findEpisode(allRows, span);
  const affected = all
    .map((each) => ({ ...each, rows: rowsWithin(each.rows, episode, span) }))
    .filter(({ rows }) => rows.length > 0)
    .sort((a, b) => countOf(b.rows) - countOf(a.rows));
  const rows = affected.flatMap((each) => each.rows);
  const sentIn = (first: number, last: number): number =>
    sum(affected.map((each) => countOf(rowsWithin(each.traffic.rows, { first, last }, span))));
  const { first, last } = episode;
  const margin = Math.max(0, AFFECTED.windowMs - lengthOf(episode)) / 2 / span.timeline.bucketMs;
  const count = countOf(rows);
  const sentNearby =
    sentIn(first - margin, last + margin) * filledShare(episode, span, AFFECTED.windowMs);
  const minShare = minCount < AFFECTED.count ? 0 : AFFECTED.share;
  if (count < Math.max(minCount, minShare * sentNearby)) return undefined;
  const fillsItsPeriods = filledShare(episode, span, MOMENT_MS) >= 0.5;
  const of = fillsItsPeriods ? sentIn(first, last) : undefined;
  return { kind, affected, count, of, meanMs: meanMs(rows), episode };
}

/** Of the messages that the table of reasons lacks. */
export function commonestMessage({ kind, affected }: Symptom<Traffic>): string | undefined {
  if (kind === 'slow' || kind === 'refused') return undefined;
  const all = affected.flatMap(({ traffic }) => [...(traffic.messages ?? [])]);
  return [...groupBy(all, ([message]) => message)]
    .map(([message, same]) => ({ message, count: sum(same.map(([, count]) => count)) }))
    .sort((a, b) => b.count - a.count)[0]?.message;
}

export const hasFailed = ({ outcome }: CountedRow): boolean =>
  outcome === 'failed' || outcome === 'lost';

/** Answers that miss the objective, or a slow pace that lasts for more than a moment. */
function findSlowness<T extends Traffic>(
  input: CountedInput<T>,
  { isSlow }: Pace,
): Symptom<T> | undefined {
  const slowForMs = isSlow.filter(Boolean).length * input.timeline.bucketMs;
  const lasts = slowForMs >= MOMENT_MS || input.times === undefined;
  const isSlowed = (traffic: T, row: CountedRow): boolean =>
    isForOneObject(traffic) && showsPace(row) && row.ms / row.timed >= SLOWDOWN * calmMsOf(traffic);
  const isInSlowTime = (row: CountedRow): boolean => lasts && isSlow[periodOf(row, input)] === true;
  const isAffected = (traffic: T, row: CountedRow): boolean =>
    !blamesServer(row) &&
    (missesObjective(traffic, row) || (isInSlowTime(row) && isSlowed(traffic, row)));
  return findSymptom('slow', input.traffic, isAffected, input);
}

/** Of the requests that state no fault of the server. */
export interface Symptoms<T extends Traffic> {
  readonly slow: Symptom<T> | undefined;
  readonly failing: Symptom<T> | undefined;
  /** One for each sender. */
  readonly throttled: readonly Symptom<T>[];
  /** The server answered nothing. */
  readonly gap: Period | undefined;
}

export function findSymptoms<T extends Traffic>(input: CountedInput<T>, pace: Pace): Symptoms<T> {
  // A server that starts fails its health checks.
  const traffic = input.traffic.filter(({ kind }) => kind !== 'healthCheck');
  const isThrottled = (_: T, { outcome, stated }: CountedRow): boolean =>
    outcome === 'throttled' && (stated === undefined || stated.reason.fault === 'flowControl');
  return {
    slow: findSlowness(input, pace),
    failing: findSymptom(
      'failing',
      traffic,
      (_, row) => hasFailed(row) && !blamesServer(row),
      input,
    ),
    throttled: [...groupBy(traffic, ({ sender }) => sender).values()]
      .flatMap((own) => findSymptom('throttled', own, isThrottled, input) ?? [])
      .sort((a, b) => b.count - a.count),
    gap: findGap(input),
  };
}

const MAX_SILENCES = 10;

/** The longest silence before a start, or in which two senders would have called several times. */
function findGap({ traffic, startedAt = Infinity }: CountedInput<Traffic>): Period | undefined {
  const busy = traffic
    .flatMap(({ rows }) => rows.filter(({ first }) => first > 0))
    .sort((a, b) => a.first - b.first);
  const silences: Period[] = [];
  let end = busy[0]?.first ?? 0;
  // A server that stops still ends its watches for a while.
  let answered = end;
  for (const { first, last, ms, timed } of busy) {
    if (first - end >= OBJECTIVE_MS.object) {
      silences.push({ since: end - answered < MOMENT_MS / 2 ? answered : end, until: first });
    }
    end = Math.max(end, last + ms / Math.max(1, timed));
    if (timed > 0) answered = end;
  }
  const longest = silences.sort((a, b) => lengthOf(b) - lengthOf(a)).slice(0, MAX_SILENCES);
  return longest.find((gap) => {
    if (Math.abs(startedAt - gap.until) <= MOMENT_MS / 2) return true;
    if (lengthOf(gap) < MOMENT_MS / 2) return false;
    const missed = traffic.filter(
      ({ rows, isSlowOnly = false }) => !isSlowOnly && wouldCall(rows, gap),
    );
    return new Set(missed.map(({ sender }) => sender)).size >= 2;
  });
}

/** It calls before and after the gap, and its usual pauses are far shorter. */
function wouldCall(rows: readonly CountedRow[], gap: Period): boolean {
  const sorted = rows.toSorted((a, b) => a.first - b.first);
  const pauses = sorted.flatMap(({ first, last, count }, i) => {
    const next = sorted[i + 1];
    const insideMs = (last - first) / Math.max(1, count - 1);
    return next === undefined ? [] : Math.max(insideMs, next.first - last);
  });
  const callsBefore = sorted.some(({ first }) => first <= gap.since);
  const callsAfter = sorted.some(({ first }) => first >= gap.until);
  const usualMs = quantile(pauses, QUANTILE.pause) ?? Infinity;
  return callsBefore && callsAfter && SLOWDOWN * usualMs < lengthOf(gap);
}
