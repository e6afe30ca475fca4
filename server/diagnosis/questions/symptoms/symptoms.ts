/** Step 2 of a diagnosis: when did the server suffer? Each run of bad requests is a symptom of its own. */
import type { Reason } from '#diagnosis/reasons/model';
import { episodeOf, findRises, splitAtPauses, type Episode } from '../traffic/episodes';
import { groupsOf, totalsOf, type NonEmpty } from '../traffic/groups';
import type { CountedInput, CountedRow, InputSpan, Period, Traffic } from '../model';
import { isForOneObject, defaultCalmMsOf, showsLatency, type Latency } from '../traffic/latency';
import {
  bucketStart,
  byTime,
  datesOf,
  filledShare,
  lengthOf,
  rowsWithin,
  widened,
} from '../traffic/periods';
import {
  blamesServer,
  countOf,
  hasFailed,
  isFlowControlRejection,
  isHalfOrMore,
  meanMs,
  medianMs,
  msPerRequest,
  rowsOf,
  totalMs,
  wasServed,
} from '../traffic/rows';
import {
  AFFECTED,
  CALM_BEFORE_MS,
  LASTING_MS,
  MIN_EPISODE_MS,
  MIN_SLOW_MS,
  OBJECTIVE_MS,
  PAUSE_MS,
  REACTION_MS,
  RISE,
  SLOWDOWN,
  TIME_SLACK_MS,
  WINDOW_MS,
} from '../tuning';

/** Some traffic, and those of its rows that suffered. */
export interface Affected {
  readonly traffic: Traffic;
  readonly rows: readonly CountedRow[];
}

export interface Symptom {
  /** Unlike the outcome of a row, `refused` leaves out a plain 404 or 409: see `isRefusal`. */
  readonly kind: 'slow' | 'failing' | 'throttled' | 'refused';
  /** The requests that suffered during the episode, the largest group first. */
  readonly affected: NonEmpty<Affected>;
  /** The rows of all of `affected`. */
  readonly rows: readonly CountedRow[];
  readonly count: number;
  /** All requests of the affected traffic in the episode, good or bad. Undefined if the buckets are too long. */
  readonly sent: number | undefined;
  /** `sent` may be too high: one of its rows reaches beyond the episode. */
  readonly isSentRough: boolean;
  /** The mean duration of the affected requests; NaN if none has one. */
  readonly meanMs: number;
  readonly episode: Episode;
  /** Set if mild slowness came first: from `since`, answers missed `OBJECTIVE_MS`, and took `ms` on average. */
  readonly worsening?:
    { readonly since: number; readonly beforeMs: number; readonly ms: number } | undefined;
}

/** Whether a request took `slowMs` or longer. A list ignores `slowMs`, and needs `OBJECTIVE_MS.list`. */
export const isSlow = (
  isList: boolean,
  ms: number,
  slowMs: number = OBJECTIVE_MS.object,
): boolean => ms >= (isList ? OBJECTIVE_MS.list : slowMs);

/** An affected row, and the time for which it counts as trouble. */
interface Hit extends Period {
  readonly traffic: Traffic;
  readonly row: CountedRow;
}

/** A client that backs off waits up to this many times its last pause, and at most `maxMs`. */
const BACK_OFF = { factor: 3, maxMs: 300_000 } as const;
/** A bad answer lasts until its traffic's next one, if that comes within this. A refusal lasts until fixed. */
const MAX_BRIDGED_MS = {
  slow: 0,
  failing: BACK_OFF.maxMs,
  throttled: BACK_OFF.maxMs,
  refused: Infinity,
};

const countHits = (hits: readonly Hit[]): number => countOf(hits.map(({ row }) => row));
const areMany = (hits: readonly Hit[]): boolean => countHits(hits) >= AFFECTED.count;

type IsAffected = (traffic: Traffic, row: CountedRow) => boolean;

/** The affected rows. A failure lasts until the next one if nothing was served in between. */
function hitsOf(traffic: Traffic, isAffected: IsAffected, maxPauseMs: number): Hit[] {
  const hits: (Omit<Hit, 'until'> & { until: number })[] = [];
  let servedAt = 0;
  for (const row of traffic.rows) {
    if (isAffected(traffic, row)) {
      const before = hits.at(-1);
      const goesOn = before !== undefined && servedAt < before.row.last;
      if (goesOn && row.first - before.row.last <= maxPauseMs) before.until = row.first;
      hits.push({ traffic, row, since: row.first, until: row.last });
    } else if (wasServed(row)) servedAt = Math.max(servedAt, row.last);
  }

  return hits;
}

/** Finds one symptom per episode, unless so few requests are affected that it may be chance. */
export function findSymptoms(
  kind: Symptom['kind'],
  traffic: readonly Traffic[],
  isAffected: IsAffected,
  span: InputSpan,
  reason?: Reason,
): Symptom[] {
  const hits = traffic
    .flatMap((each) => hitsOf(each, isAffected, MAX_BRIDGED_MS[kind]))
    // A row without a time fits no episode, unless the whole input has no times.
    .filter(({ since }) => since > 0 || span.times === undefined)
    .sort((a, b) => a.since - b.since);
  const pauseMs = kind === 'slow' ? Math.max(REACTION_MS, span.bucketMs) : PAUSE_MS;
  const runs = splitAtPauses(hits, pauseMs);
  const symptomsIn = (run: Hit[]): Symptom[] => withoutTrickle(kind, run, span);
  if (reason?.minCount === undefined) {
    const symptoms = runs.filter(areMany).flatMap(symptomsIn);
    return symptoms.filter((symptom) => affectsEnough(symptom, span));
  }

  // A reason with `minCount` needs that many requests in the whole input, however short each run is.
  if (countHits(hits) < reason.minCount) return [];

  // Do not split its refusals: a list that outlasts compaction fails only every few minutes.
  return kind === 'refused' ? [symptomOf(kind, hits, span)] : runs.flatMap(symptomsIn);
}

/**
 * Turns a run of bad requests into symptoms. Of a long run in which most requests are fine, it keeps
 * only the spikes, if there are any: a few steady errors are no incident.
 */
function withoutTrickle(kind: Symptom['kind'], run: readonly Hit[], span: InputSpan): Symptom[] {
  const whole = symptomOf(kind, run, span);
  if (lengthOf(whole.episode) <= LASTING_MS || isHalfOrMore(whole.count, whole.sent ?? 0)) {
    return [whole];
  }

  const rows = run.map(({ row }) => row);
  const rises = findRises(rows, { ...span, times: whole.episode }).map(({ since, until }) =>
    run.filter(({ row }) => row.first >= since && row.first <= until),
  );
  return rises.length === 0 ? [whole] : rises.map((hits) => symptomOf(kind, hits, span));
}

/** Joins symptoms of one kind into one, such as the refusals of several senders. */
export function joinSymptoms(same: NonEmpty<Symptom>, span: InputSpan): Symptom {
  return same.length === 1 ? same[0] : symptomOf(same[0].kind, same.flatMap(hitsIn), span);
}

const hitsIn = ({ affected }: Symptom): Hit[] =>
  affected.flatMap(({ traffic, rows }) =>
    rows.map((row) => ({ traffic, row, since: row.first, until: row.last })),
  );

/** The parts of a symptom before and after its longest pause, if each could be an incident. */
export function partsAroundPause(symptom: Symptom, span: InputSpan): Symptom[] {
  const hits = hitsIn(symptom).sort((a, b) => a.since - b.since);
  const runs = splitAtPauses(hits, Math.max(TIME_SLACK_MS, span.bucketMs));
  const pauses = runs.slice(1).map((run, i) => run[0].since - (runs[i]?.at(-1)?.until ?? 0));
  const at = pauses.indexOf(Math.max(...pauses)) + 1;
  const parts = [runs.slice(0, at).flat(), runs.slice(at).flat()];
  return parts.every(areMany) ? parts.map((part) => symptomOf(symptom.kind, part, span)) : [];
}

/** Narrows slowness to the late requests, which miss `OBJECTIVE_MS`. Keeps all if only a few are late. */
export function latePart(slowness: Symptom, span: InputSpan): Symptom {
  const hits = hitsIn(slowness).filter(({ traffic, row }) =>
    isSlow(traffic.kind === 'list', msPerRequest(row)),
  );
  return areMany(hits) ? symptomOf('slow', hits, span) : slowness;
}

/** All rows of the affected traffic, good or bad, in the buckets of a period. */
const rowsIn = (affected: readonly Affected[], period: Period, span: InputSpan): CountedRow[] =>
  affected.flatMap(({ traffic }) => rowsWithin(traffic.rows, period, span));

/** Whether enough of the affected traffic suffers. A short episode includes the minutes around it. */
function affectsEnough({ affected, count, episode }: Symptom, span: InputSpan): boolean {
  const around = widened(episode, Math.max(0, CALM_BEFORE_MS - lengthOf(episode)) / 2);
  return isFrequent(count, countOf(rowsIn(affected, around, span)) * filledShare(around, span));
}

/** Whether `count` bad requests among `total` are more than chance. */
export const isFrequent = (count: number, total: number): boolean =>
  count >= Math.max(AFFECTED.count, AFFECTED.share * total);

/** Builds a symptom, with its counts and its episode, from the affected rows. `hits` must not be empty. */
function symptomOf(kind: Symptom['kind'], hits: readonly Hit[], span: InputSpan): Symptom {
  const affected = [...Map.groupBy(hits, ({ traffic }) => traffic)]
    .map(([traffic, own]): Affected => ({ traffic, rows: own.map(({ row }) => row) }))
    .sort((a, b) => countOf(b.rows) - countOf(a.rows)) as [Affected, ...Affected[]];
  const rows = hits.map(({ row }) => row).sort(byTime);
  const dated = datesOf(rows) ?? { since: 0, until: 0 };
  const until = kind === 'slow' ? undefined : endOfFailures(affected, dated, span);
  const fillsItsBuckets = isHalfOrMore(filledShare(dated, span, MIN_EPISODE_MS));

  // A card shows whole seconds, so count the rows of those, and not all of their buckets.
  const [from, to] = [bucketStart(dated.since, 1000), bucketStart(dated.until, 1000) + 1000];
  const sent = rowsIn(affected, dated, span).filter((row) => row.last >= from && row.first < to);
  return {
    kind,
    affected,
    rows: rowsOf(affected),
    count: countOf(rows),
    sent: fillsItsBuckets ? countOf(sent) : undefined,
    isSentRough: sent.some(({ first, last }) => first < from || last >= to),
    meanMs: meanMs(rows),
    episode: episodeOf(rows, span, until),
  };
}

/**
 * When the failures ended: for a client that backs off, at its next success or the input's end.
 * Undefined if it only stopped trying, or if some of its requests were served all along.
 */
function endOfFailures(
  affected: readonly Affected[],
  { until }: Period,
  span: InputSpan,
): number | undefined {
  const [before, last] = affected[0]?.rows.slice(-2) ?? [];
  const pauseMs = before && last ? Math.min(BACK_OFF.maxMs, last.first - before.last) : 0;
  const backOffMs = BACK_OFF.factor * pauseMs;

  // A success proves that the client kept trying, so wait for one as long as an episode may pause.
  const afterwards = { since: until, until: until + Math.max(PAUSE_MS, backOffMs) };
  const later = rowsIn(affected, afterwards, span);
  const servedAt = datesOf(later.filter((row) => wasServed(row) && row.last >= until))?.since;

  // A success within the same few seconds shows that the client did not back off.
  if (servedAt !== undefined) return servedAt - until > WINDOW_MS ? servedAt : undefined;

  // Without that proof, the failures go on only if the input ends before the next try is due.
  const inputEnd = span.times?.until ?? Infinity;
  return inputEnd <= until + Math.max(TIME_SLACK_MS, backOffMs) ? inputEnd : undefined;
}

/** The most frequent error message among those that the table of reasons lacks. */
export function commonestMessage({ kind, affected }: Symptom): string | undefined {
  if (kind === 'slow' || kind === 'refused') return undefined;
  return totalsOf(affected.flatMap(({ traffic }) => [...(traffic.messages ?? [])]))[0]?.[0];
}

/** How long the same requests take at other times. Undefined unless they are clearly faster then. */
export function usualMsOf({ affected, episode, meanMs: slowMs }: Symptom): number | undefined {
  const otherTimes = rowsOf(affected.map(({ traffic }) => traffic)).filter(
    (row) => showsLatency(row) && (row.last < episode.since || row.first > episode.until),
  );
  const ms = medianMs(otherTimes);
  return ms && RISE * ms <= slowMs ? ms : undefined;
}

/** The share of the requests' time without sending: a client that reads slowly is not the server's fault. */
export const serverShare = ({ waits, rows }: Traffic): number =>
  waits.sending === 0 ? 1 : 1 - waits.sending / totalMs(rows);

/** Finds answers that miss `OBJECTIVE_MS`, or a latency that stays high for `MIN_EPISODE_MS`. */
function findSlowness(all: readonly Traffic[], latency: Latency, span: CountedInput): Symptom[] {
  const serverShares = new Map(all.map((each) => [each, serverShare(each)]));
  const missesObjective = (each: Traffic, { ms, timed }: CountedRow): boolean =>
    isSlow(each.kind === 'list', ((serverShares.get(each) ?? 1) * ms) / timed);
  const isHeldUp = (each: Traffic, { ms, timed, first }: CountedRow): boolean =>
    isForOneObject(each) &&
    ms / timed >= SLOWDOWN * defaultCalmMsOf(each) &&
    latency.at(first).isSlow;
  const isAffected = (each: Traffic, row: CountedRow): boolean =>
    showsLatency(row) && !blamesServer(row) && (missesObjective(each, row) || isHeldUp(each, row));
  const judged = all.filter((each) => isForOneObject(each) || each.kind === 'list');
  const lateRows = (affected: readonly Affected[]): CountedRow[] =>
    affected.flatMap((each) => each.rows.filter((row) => missesObjective(each.traffic, row)));
  const isSignificant = ({ affected, rows, episode }: Symptom): boolean => {
    const windows = new Set(
      rows.map(({ first }) => latency.at(first)).filter((each) => each.isSlow),
    );

    // One slow window may be a brief stall, unless a single bucket is as long as an episode.
    const lasts =
      span.times === undefined ||
      (lengthOf(episode) >= MIN_EPISODE_MS &&
        (windows.size > 1 || span.bucketMs >= MIN_EPISODE_MS));
    return lasts || countOf(lateRows(affected)) >= AFFECTED.count;
  };

  return findSymptoms('slow', judged, isAffected, span)
    .filter(isSignificant)
    .map((each) => ({
      ...each,
      episode: untilLastSlowAnswer(each.episode, span),
      worsening: findWorsening(each, lateRows(each.affected), span),
    }));
}

/** Ends an episode at its last slow answer: a bucket is slow by its mean, even if its end was fine. */
function untilLastSlowAnswer(episode: Episode, input: CountedInput): Episode {
  const lastBucket = { since: bucketStart(episode.until, input.bucketMs), until: episode.until };
  const single = episode.isToEnd ? undefined : input.singleRequests?.(lastBucket);
  if (single === undefined || single.until < episode.until) return episode;

  const slow = single.rows.filter(({ ms, shared }) =>
    isSlow(shared.verb === 'list', ms, MIN_SLOW_MS),
  );
  const end = slow.reduce((latest, { first, ms }) => Math.max(latest, first + ms), 0);
  return end > episode.since ? { ...episode, until: Math.min(episode.until, end) } : episode;
}

/** Finds when mild slowness turned into answers that miss the objective. `late` has those answers. */
function findWorsening(
  { rows, episode }: Symptom,
  late: readonly CountedRow[],
  span: InputSpan,
): Symptom['worsening'] {
  const [rise] = findRises(late.toSorted(byTime), { ...span, times: episode });
  if (rise === undefined || rise.since - episode.since < REACTION_MS) return undefined;

  const beforeMs = meanMs(rows.filter(({ first }) => first < rise.since));
  const ms = meanMs(rows.filter(({ first }) => first >= rise.since && first <= rise.until));
  return ms >= RISE * beforeMs ? { since: rise.since, beforeMs, ms } : undefined;
}

/** Finds the symptoms whose requests state no server fault. Each throttled sender gets its own. */
export function findUnexplained(input: CountedInput, latency: Latency): Symptom[] {
  // Skip health checks: a starting server fails them.
  const traffic = input.traffic.filter(({ kind }) => kind !== 'healthCheck');
  const isFailure = (_: Traffic, row: CountedRow): boolean =>
    hasFailed(row) && !blamesServer(row) && row.stated?.reason.fault !== 'client';
  const isThrottled = (_: Traffic, row: CountedRow): boolean => isFlowControlRejection(row);
  return [
    ...findSymptoms('failing', traffic, isFailure, input),
    ...findSlowness(traffic, latency, input),
    ...groupsOf(traffic, ({ sender }) => sender).flatMap((own) =>
      findSymptoms('throttled', own, isThrottled, input),
    ),
  ];
}
