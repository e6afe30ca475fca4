/** Step 3 of a diagnosis: what does the server say? */
import {
  FAILS_CLOSED,
  FAILS_OPEN,
  MAY_BE_OWN_TIMEOUT,
  NO_ANSWER_IN_TIME,
} from '#diagnosis/reasons/details';
import type { Reason, StatedReason } from '#diagnosis/reasons/model';
import { REASONS } from '#diagnosis/reasons/reasons';
import { EpisodeIndex } from '../traffic/episodeIndex';
import { episodeOf, spanning, splitRows, type Episode } from '../traffic/episodes';
import { groupsOf } from '../traffic/groups';
import type { CountedInput, CountedRow, InputSpan, Traffic } from '../model';
import { findOwnTimeout } from './ownTimeout';
import { byTime, datesOf, lengthOf, overlaps, rowsWithin, widened } from '../traffic/periods';
import {
  blamesServer,
  countOf,
  hasFailed,
  isMost,
  isMostOf,
  meanMs,
  msPerRequest,
  rowsOf,
  wasServed,
  withOutcome,
} from '../traffic/rows';
import { commonestMessage, findSymptoms, latePart, type Affected, type Symptom } from './symptoms';
import {
  AFFECTED,
  FREQUENT_LINES,
  LASTING_MS,
  MIN_EPISODE_MS,
  MIN_STATED_LINES,
  OBJECTIVE_MS,
  TIME_SLACK_MS,
  WINDOW_MS,
} from '../tuning';

/** A cause that the input itself states, naming the part at fault. */
export interface StatedCause {
  readonly kind: 'stated';
  readonly stated: StatedReason;
  /** The requests that suffer from the fault. Undefined if only log lines state it. */
  readonly symptom: Symptom | undefined;
  /** How many log lines state the reason, not counting the answers to requests. */
  readonly lines: number;
  /** The notes among `lines` on writes that a webhook let through unchecked. */
  readonly unchecked?: readonly CountedRow[];
  readonly episode: Episode;
  /** Other reasons that the input states for the same fault. */
  readonly effects: readonly StatedReason[];
  /** Slowness that the fault explains, although those requests state no reason. */
  readonly slowness?: readonly Symptom[];
}

export function statedCause(
  stated: StatedReason,
  episode: Episode,
  symptom?: Symptom,
  lines = 0,
): StatedCause {
  return { kind: 'stated', stated, symptom, lines, episode, effects: [] };
}

/** Groups rows by reason and name, except for a watch cache: its errors name only a revision. */
const reasonKey = ({ stated }: CountedRow): string =>
  stated?.reason.fault === 'watchCache'
    ? stated.reason.id
    : `${stated?.reason.id ?? ''} ${stated?.name ?? ''}`;

/** Adds to a reason the name that these rows agree on, and the detail that most of them have. */
function mergeStated(rows: readonly CountedRow[], reason: Reason): StatedReason {
  const names = new Set(rows.flatMap(({ stated }) => stated?.name || []));
  const details = [...Map.groupBy(rows, ({ stated }) => stated?.detail)];
  const [detail] = details.find(([, same]) => isMostOf(same, rows)) ?? [];
  const meaning = rows.find(({ stated }) => stated?.meaning)?.stated?.meaning;
  const storedKeys = [...new Set(rows.flatMap(({ stated }) => stated?.storedKeys ?? []))];
  return { reason, name: names.size === 1 ? [...names].join() : '', detail, meaning, storedKeys };
}

/**
 * Finds the faults that errors or log lines state outright. Returns one cause per fault and episode.
 * `unexplained` are the symptoms that state no reason.
 */
export function findStatedCauses(
  input: CountedInput,
  unexplained: readonly Symptom[],
): StatedCause[] {
  const causes = findCauses(input, new EpisodeIndex(unexplained), false);
  if (causes.length > 0 || input.traffic.length > 0) return joinEffects(causes);

  // In a log without requests, one line is enough: there is nothing else to show.
  return joinEffects(findCauses(input, new EpisodeIndex(), true));
}

/** Finds one cause per stated reason and episode, in answers to requests, in log lines, or in both. */
function findCauses(
  input: CountedInput,
  unexplained: EpisodeIndex<Symptom>,
  isOneLineEnough: boolean,
): StatedCause[] {
  const traffic = input.traffic.filter(
    // Skip health checks: a starting server fails them.
    ({ kind, rows }) => kind !== 'healthCheck' && rows.some(blamesServer),
  );
  const allLines = new Set(input.statedLines);
  for (const line of linesOfOwnTimeouts(input, unexplained)) allLines.delete(line);
  const answers = traffic.flatMap(({ rows }) => rows.filter(blamesServer));
  return [...Map.groupBy([...answers, ...allLines], reasonKey)].flatMap(([key, rows]) => {
    const reason = rows[0]?.stated?.reason;
    if (reason === undefined) return [];

    const lines = rows.filter((row) => allLines.has(row)).sort(byTime);
    const hasKey = (_: Traffic, row: CountedRow): boolean =>
      blamesServer(row) && reasonKey(row) === key;
    const kind = kindOf(rows.filter((row) => !allLines.has(row)));
    const symptoms = findSymptoms(kind, traffic, hasKey, input, reason);
    const [symptomIndex, total] = [new EpisodeIndex(symptoms), countOf(rows)];
    const causeOf = (symptom: Symptom | undefined, run: readonly CountedRow[]): StatedCause => {
      const stated = mergeStated([...run, ...(symptom?.rows ?? [])], reason);
      const episode = symptom?.episode ?? episodeOf(run, input);
      const unchecked = run.filter((row) => allLines.has(row) && wasServed(row));
      return { ...statedCause(stated, episode, symptom, countOf(run)), unchecked };
    };

    // Whether a run of log lines, without requests that state the reason, is worth a finding.
    const isEnough = ({ lines: count, episode }: StatedCause): boolean => {
      if (reason.isHarmless) return count >= FREQUENT_LINES;
      if (isOneLineEnough) return true;
      if (reason.minCount !== undefined) return total >= reason.minCount;

      const hasSymptom = unexplained.during(episode).length > 0;
      return count >= (hasSymptom ? MIN_STATED_LINES : AFFECTED.count);
    };

    return [
      ...symptoms.map((each) =>
        causeOf(each, rowsWithin(lines, widened(each.episode, TIME_SLACK_MS), input)),
      ),
      // Lines outside any symptom are a cause of their own. For etcd, so are answers too few for a symptom.
      ...splitRows(reason.fault === 'etcd' ? rows : lines)
        .map((run) => causeOf(undefined, run))
        .filter((cause) => isEnough(cause) && symptomIndex.during(cause.episode).length === 0)
        .map((cause) => withSymptom(cause, unexplained.during(cause.episode))),
    ];
  });
}

const failedLate = (row: CountedRow): boolean =>
  hasFailed(row) && msPerRequest(row) >= OBJECTIVE_MS.object;

/** The lines about a deadline that a client's own timeout explains, because no other client suffers then. */
function linesOfOwnTimeouts(input: CountedInput, symptoms: EpisodeIndex<Symptom>): CountedRow[] {
  const lines = input.statedLines?.filter(({ stated }) => stated?.detail === MAY_BE_OWN_TIMEOUT);
  if (!lines?.length) return [];

  const failures = symptoms.items.filter(({ kind }) => kind === 'failing');
  return failures
    .flatMap(({ affected }) => affected)
    .flatMap((own) => {
      const limitMs = findOwnTimeout([own]);
      if (limitMs === undefined) return [];

      const episode = episodeOf(own.rows, input);

      // A short timeout also runs out on a healthy etcd, so only others that wait for etcd count then.
      const showsWait = ({ traffic, rows }: Affected): boolean =>
        limitMs >= OBJECTIVE_MS.object || (traffic.needsEtcd && rows.some(failedLate));
      const othersWaits = symptoms
        .during(episode)
        .flatMap(({ affected }) => affected)
        .filter((each) => each.traffic.sender !== own.traffic.sender && showsWait(each))
        .map(({ rows }) => widened(episodeOf(rows, input), 0, meanMs(rows) || 0));
      return rowsWithin(lines, widened(episode, limitMs + WINDOW_MS), input).filter(
        ({ first: since, last: until }) =>
          !othersWaits.some((wait) => overlaps(wait, { since, until })),
      );
    });
}

/** Joins a cause with the symptom it explains: log lines say why, and requests for how long. */
function withSymptom(cause: StatedCause, unexplained: readonly Symptom[]): StatedCause {
  const symptom = unexplained.find((each) => explains(cause, each));
  if (symptom === undefined) return cause;
  return { ...cause, symptom, episode: spanning([cause.episode, symptom.episode]) };
}

/** Extends a fault's episode over the slowness that it explains, since only its worst moments give errors. */
export function withSlowness(
  cause: StatedCause,
  explained: readonly Symptom[],
  span: InputSpan,
): StatedCause {
  // The totals of a scrape do not show that slowness had the same time as an error.
  if (span.isScrape === true) return cause;

  const added = explained
    .filter((each) => each.kind === 'slow' && each !== cause.symptom)
    .map((each) => latePart(each, span));
  const slowness = [...(cause.slowness ?? []), ...added];
  const episode = spanning([cause, ...slowness].map((each) => each.episode));
  return { ...cause, slowness, episode };
}

/** What most of the requests that state a reason suffer from. */
function kindOf(rows: readonly CountedRow[]): Symptom['kind'] {
  if (isMostOf(withOutcome(rows, 'served'), rows)) return 'slow';
  return isMostOf(withOutcome(rows, 'throttled'), rows) ? 'throttled' : 'failing';
}

/** Whether a cause is only a webhook that fails open. Unless its calls timed out, it held up no request. */
export const harmsNoRequest = ({ stated, symptom }: StatedCause): boolean =>
  symptom === undefined && stated.meaning === FAILS_OPEN && stated.detail !== NO_ANSWER_IN_TIME;

/** Whether a fault such as a full etcd began only after this trouble, and so cannot explain it. */
export const beginsAfter = ({ stated, episode }: StatedCause, trouble: Episode): boolean =>
  stated.reason.isSudden === true && trouble.since < episode.since - TIME_SLACK_MS;

/** Whether `cause` is also why these requests suffer, although they do not say so. */
export function explains(cause: StatedCause, symptom: Symptom): boolean {
  if (cause.symptom === symptom || logsEachFailure(cause, symptom)) return true;
  if (beginsAfter(cause, symptom.episode)) return false;

  // A webhook or an API would be named in an error that comes at once, so only etcd explains it.
  const failsAtOnce = symptom.kind === 'failing' && symptom.meanMs < OBJECTIVE_MS.object;
  return (cause.stated.reason.fault === 'etcd' || !failsAtOnce) && hasSameScope(cause, symptom);
}

/**
 * Whether the log lines of a webhook that fails closed account for all of these failed writes. The API
 * server's line for a write has only the 500, and the webhook gets its own line.
 */
function logsEachFailure({ stated, symptom: own, lines }: StatedCause, symptom: Symptom): boolean {
  if (stated.meaning !== FAILS_CLOSED || own !== undefined || lines < symptom.count) return false;

  const areWrites = symptom.affected.every(({ traffic }) => traffic.kind === 'write');
  return areWrites && !commonestMessage(symptom) && symptom.rows.every((row) => row.status === 500);
}

/**
 * Whether the symptom overlaps the cause, and mostly hits its resources or its only sender. An etcd
 * fault covers all requests, unless its errors are for just one resource.
 */
function hasSameScope(cause: StatedCause, symptom: Symptom): boolean {
  if (!overlaps(cause.episode, symptom.episode)) return false;

  // Each line about a slow step is the trace of one slow request.
  if (cause.symptom === undefined && cause.stated.reason.step && symptom.kind === 'slow') {
    return isMost(cause.lines, symptom.count);
  }

  const resources = new Set(cause.symptom?.affected.map(({ traffic }) => traffic.resource));

  // An etcd fault in just one resource is the exception: that may be one damaged object.
  if (cause.stated.reason.fault === 'etcd' && resources.size !== 1) return true;

  const victims = fewVictims(cause);
  const victim = victims.length === 1 ? victims[0]?.sender : undefined;
  const same = symptom.affected.filter(
    ({ traffic }) => resources.has(traffic.resource) || traffic.sender === victim,
  );
  return isMostOf(rowsOf(same), symptom.rows);
}

/** For a reason with `askedFor`, a title names up to this many clients. With more, it blames the server. */
const MAX_NAMED_CLIENTS = 3;

/**
 * The main requests of each sender that gets a server's error, if a finding can name them all: one
 * sender, or a few clients that ask for what the server lacks. Otherwise none.
 */
export function fewVictims({ stated, symptom }: StatedCause): Traffic[] {
  if (symptom === undefined || stated.reason.fault === 'client') return [];

  const traffic = symptom.affected.map((each) => each.traffic);
  const victims = groupsOf(traffic, ({ sender }) => sender).map(([main]) => main);
  const areClients = victims.every(({ sender }) => !sender.isKubernetes);
  const max = areClients && stated.reason.askedFor !== undefined ? MAX_NAMED_CLIENTS : 1;
  return victims.length <= max ? victims : [];
}

/** Whether `effect` is another text for the fault of `cause`, or a watch cache that it stops. */
function isEffectOf(effect: StatedCause, cause: StatedCause): boolean {
  const [{ fault }, name] = [effect.stated.reason, effect.stated.name];
  const causeFault = cause.stated.reason.fault;
  if (causeFault === 'client' || beginsAfter(cause, effect.episode)) return false;

  // The same name means the same fault, except for a watch cache, whose name may be a revision.
  if (fault === causeFault && name !== '' && fault !== 'watchCache') {
    return name === cause.stated.name;
  }

  if (fault !== causeFault && fault !== 'watchCache') return false;
  if (harmsNoRequest(cause) || harmsNoRequest(effect)) return false;

  return (
    // Log lines alone do not show which requests suffer, so for them the same time is enough.
    effect.symptom === undefined ||
    cause.symptom === undefined ||
    hasSameScope(cause, effect.symptom)
  );
}

/** Joins the causes of one fault: it has several texts, and also stops watch caches. */
function joinEffects(all: readonly StatedCause[]): StatedCause[] {
  // The first in `REASONS` is the main cause. A watch cache or an unnamed webhook says least, so goes last.
  const rankOf = ({ stated: { reason, name } }: StatedCause): number => {
    const isVague = reason.fault === 'watchCache' || (reason.fault === 'webhook' && name === '');
    return REASONS.indexOf(reason) + (isVague ? REASONS.length : 0);
  };

  const faults = new EpisodeIndex<{ episode: Episode; cause: StatedCause }>();
  for (const each of all.toSorted((a, b) => rankOf(a) - rankOf(b))) {
    const fault = faults.during(each.episode).find(({ cause }) => isEffectOf(each, cause));
    if (fault === undefined) faults.add({ episode: each.episode, cause: each });
    else {
      const { symptom = each.symptom, effects } = fault.cause;
      fault.cause = { ...fault.cause, symptom, effects: [...effects, each.stated] };
    }
  }

  return faults.items.map(({ cause }) => cause);
}

/**
 * Whether a request was refused through its client's fault. A 404 or a plain conflict does not count:
 * healthy programs get both all the time.
 */
const isRefusal = ({ status, stated }: CountedRow): boolean =>
  stated === undefined
    ? status === 401 || status === 403 || status === 410
    : stated.reason.fault === 'client';

/**
 * Whether a terminating namespace refused a controller. For a while, controllers try to replace
 * what the namespace's deletion removes.
 */
export const isExpectedRefusal = ({ sender }: Traffic, { stated }: CountedRow): boolean =>
  sender.isKubernetes && stated?.reason.id === 'namespace-terminating';

/** Finds programs that keep being refused: one symptom per program, reason and episode. */
export function findRefused(input: CountedInput): Symptom[] {
  const refused = input.traffic.filter(
    // Skip health checks: a starting server refuses them until it has loaded its default roles.
    ({ kind, rows }) => kind !== 'healthCheck' && rows.some(isRefusal),
  );
  return groupsOf(refused, ({ sender }) => sender).flatMap((own) => {
    const refusals = own.flatMap(({ rows }) => rows.filter(isRefusal));
    const reasons = new Set(refusals.map(({ stated }) => stated?.reason));
    return [...reasons].flatMap((reason) => findRefusedFor(own, reason, input));
  });
}

function isLong(rows: readonly CountedRow[]): boolean {
  const dates = datesOf(rows);
  return dates !== undefined && lengthOf(dates) >= LASTING_MS;
}

function findRefusedFor(
  own: readonly Traffic[],
  reason: Reason | undefined,
  span: InputSpan,
): Symptom[] {
  const isServedNearby = ({ rows }: Traffic, { first, last }: CountedRow): boolean =>
    rowsWithin(rows, widened({ since: first, until: last }, WINDOW_MS), span).some(
      (row) => wasServed(row) && row.first <= last + WINDOW_MS && row.last >= first - WINDOW_MS,
    );

  // Ignore refusals that may be transient, if requests nearby were served: a retry solves a conflict, and a
  // kubelet may not read a deleted Pod. Other stated reasons always count.
  const mayBeTransient = ({ sender }: Traffic, { status }: CountedRow): boolean =>
    reason === undefined ||
    status === 409 ||
    (sender.isKubernetes && ['missing-permission', 'node-forbidden'].includes(reason.id));
  const hasReason = (row: CountedRow): boolean => isRefusal(row) && row.stated?.reason === reason;
  const isAffected = (traffic: Traffic, row: CountedRow): boolean =>
    hasReason(row) && !(mayBeTransient(traffic, row) && isServedNearby(traffic, row));

  // Brief refusals are no finding, and expected ones only if they go on for minutes.
  const lasts = ({ affected, rows: refusals }: Symptom): boolean => {
    const dates = datesOf(refusals);
    const isExpected = affected.every(({ traffic, rows }) =>
      rows.every((row) => isExpectedRefusal(traffic, row)),
    );
    if (isExpected) return splitRows(refusals, TIME_SLACK_MS).some(isLong);

    return (
      dates === undefined || reason?.minCount !== undefined || lengthOf(dates) >= MIN_EPISODE_MS
    );
  };

  const find = (counts: typeof isAffected): Symptom[] =>
    findSymptoms('refused', own, counts, span, reason).filter(lasts);
  const runs = new EpisodeIndex(find(isAffected));

  // The first and the last refusals of a run are near a served request, but belong to the run.
  const isInRun = (traffic: Traffic, { first: since, last: until }: CountedRow): boolean =>
    runs.during({ since, until }).some((run) => run.affected.some((of) => of.traffic === traffic));
  return find((each, row) => isAffected(each, row) || (hasReason(row) && isInRun(each, row)));
}

/** The reason that most of these requests state, if there is one. */
export function reasonOf(rows: readonly CountedRow[]): StatedReason | undefined {
  for (const [reason, same] of Map.groupBy(rows, ({ stated }) => stated?.reason)) {
    if (reason !== undefined && isMostOf(same, rows)) return mergeStated(same, reason);
  }

  return undefined;
}
