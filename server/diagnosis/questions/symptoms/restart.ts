/** Restarts of the API server, and what is normal around one. */
import type { CountedInput, CountedRow, Period, InputSpan, Traffic } from '../model';
import { byTime, lengthOf, quantile, rowsWithin, widened } from '../traffic/periods';
import { wasServed } from '../traffic/rows';
import type { Symptom } from './symptoms';
import { CALM_BEFORE_MS, REACTION_MS, TIME_SLACK_MS, WARM_UP_MS, WINDOW_MS } from '../tuning';
import type { SenderDemand } from '../demand/senderDemand';

export interface Restart {
  readonly kind: 'restart';
  /** When the server was silent: any gap is an outage. Undefined if none, as when other servers answered. */
  readonly gap: Period | undefined;
  /** When the server started. Undefined if the input shows only the silence. */
  readonly startedAt: number | undefined;
}

/** Only the longest silences are examined. */
const MAX_SILENCES = 50;
/** Some logs have only whole seconds, so a shorter pause shows nothing. */
const MIN_SILENCE_MS = 1000;
/** A sender would have called in a silence that lasts this many times its longest usual pause. */
const MISSED_CALLS = 5;
const USUAL_PAUSE_QUANTILE = 0.9;

/** One sender may just pause, so a silence needs this many that would have called. */
const MIN_MISSING_SENDERS = 2;

/** Finds restarts and outages of the API server, from its logged starts and from gaps that regular senders leave. */
export function findRestarts(input: CountedInput): Restart[] {
  const { traffic, starts = [] } = input;
  const startAtEnd = ({ since, until }: Period, withinMs: number): number | undefined =>
    starts.find((at) => at > since && Math.abs(at - until) <= withinMs);
  const missesSenders = (gap: Period): boolean => {
    const missed = traffic.filter((each) => !each.isSlowOnly && wouldCall(each.rows, gap, input));
    return new Set(missed.map(({ sender }) => sender)).size >= MIN_MISSING_SENDERS;
  };

  const restarts: Restart[] = [];
  const silences = findSilences(traffic)
    // A short silence may be chance, so it counts only if a logged start ends it.
    .filter((gap) => lengthOf(gap) >= WINDOW_MS || startAtEnd(gap, WINDOW_MS) !== undefined)
    .sort((a, b) => lengthOf(b) - lengthOf(a));
  for (const gap of silences.slice(0, MAX_SILENCES)) {
    const isSameRestart = (each: Restart): boolean =>
      isDueToRestart([each], gap) || isDueToRestart([{ ...each, gap }], downtime(each));
    if (restarts.some(isSameRestart)) continue;

    if (startAtEnd(gap, WINDOW_MS) !== undefined || missesSenders(gap)) {
      restarts.push({ kind: 'restart', gap, startedAt: startAtEnd(gap, REACTION_MS) });
    }
  }

  // A start leaves no silence if other API servers answered meanwhile.
  const withoutSilence = starts.filter((at) => !restarts.some(({ startedAt }) => startedAt === at));
  return [
    ...restarts,
    ...withoutSilence.map((startedAt): Restart => ({ kind: 'restart', gap: undefined, startedAt })),
  ];
}

/** The periods in which no request ran. */
function findSilences(traffic: readonly Traffic[]): Period[] {
  const dated = traffic.flatMap(({ rows }) => rows.filter(({ first }) => first > 0)).sort(byTime);
  const silences: Period[] = [];
  let busyUntil = dated[0]?.first ?? 0;

  // When a request last got an answer. A stopping server still ends watches for a while.
  let answeredAt = busyUntil;
  for (const { first, last, ms, timed } of dated) {
    const since = busyUntil - answeredAt < WINDOW_MS ? answeredAt : busyUntil;
    if (first - busyUntil >= MIN_SILENCE_MS) silences.push({ since, until: first });
    busyUntil = Math.max(busyUntil, last + ms / Math.max(1, timed));
    if (timed > 0) answeredAt = busyUntil;
  }

  return silences;
}

/** Whether a sender calls before and after the gap, so often that it would have called in it too. */
function wouldCall(all: readonly CountedRow[], gap: Period, span: InputSpan): boolean {
  const rows = rowsWithin(all, widened(gap, CALM_BEFORE_MS), span).sort(byTime);
  const pauses = rows.flatMap(({ first, last, count }, i) => {
    const next = rows[i + 1];
    const insideMs = (last - first) / Math.max(1, count - 1);
    return next === undefined ? [] : Math.max(insideMs, next.first - last);
  });
  const callsBefore = rows.some(({ first }) => first <= gap.since);
  const callsAfter = rows.some(({ first }) => first >= gap.until);
  const usualPauseMs = quantile(pauses, USUAL_PAUSE_QUANTILE) ?? Infinity;
  return callsBefore && callsAfter && MISSED_CALLS * usualPauseMs < lengthOf(gap);
}

export const downtime = ({ gap, startedAt = 0 }: Restart): Period =>
  gap ?? { since: startedAt, until: startedAt };

/** Whether the restart is within the input. A log may simply begin with the server's start. */
export function interruptsInput({ gap, startedAt = 0 }: Restart, { times }: InputSpan): boolean {
  const begin = times?.since ?? 0;
  return gap === undefined ? startedAt > begin + WINDOW_MS : gap.since >= begin;
}

/** Whether a restart explains the period: requests fail, answers are slow, informers list again. */
export const isDueToRestart = (restarts: readonly Restart[], { since, until }: Period): boolean =>
  restarts
    .map(downtime)
    .some(
      (down) =>
        since >= down.since - WINDOW_MS &&
        since <= down.until + REACTION_MS &&
        until <= down.until + WARM_UP_MS,
    );

/** Whether a restart explains refusals. It does not if the server had long been serving these requests. */
export function isRefusedForRestart(restarts: readonly Restart[], refusals: Symptom): boolean {
  const { episode, affected } = refusals;
  const { rows } = affected[0].traffic;
  const servedAt = rows.findLast((row) => wasServed(row) && row.last < episode.since)?.last ?? 0;
  const unready = restarts.filter((each) => servedAt <= downtime(each).until + TIME_SLACK_MS);
  return isDueToRestart(unready, episode);
}

/**
 * Whether needless work (large and repeated, or a controller's loop) began before each restart or
 * goes on after it, and so is not due to it.
 */
export const outlasts = (
  restarts: readonly Restart[],
  { episode, isNeedless }: SenderDemand,
): boolean =>
  isNeedless &&
  restarts
    .map(downtime)
    .every((down) => episode.since < down.since || episode.until > down.until + REACTION_MS);
