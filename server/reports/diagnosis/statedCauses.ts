/** Step 3 of a diagnosis: what does the server say? */
import { groupBy } from '../../common/groupBy';
import type { Reason, StatedReason } from '../reasons/model';
import { REASONS } from '../reasons/reasons';
import { blamesServer, type CountedInput, type CountedRow, type Span, type Traffic } from './model';
import { countOf, findEpisode, lengthOf, overlaps, type Episode } from './periods';
import { findSymptom, type Symptom } from './symptoms';
import { AFFECTED, MOMENT_MS, OBJECTIVE_MS } from './tuning';

/** The input names the part at fault. */
export interface StatedCause<T extends Traffic> {
  readonly kind: 'stated';
  readonly stated: StatedReason;
  /** The requests that suffer from it. Undefined if only lines of a log state it. */
  readonly symptom: Symptom<T> | undefined;
  /** How many lines of a log state it, besides the answers. */
  readonly lines: number;
  readonly episode: Episode;
  /** Further reasons that the same fault gives. */
  readonly effects: readonly StatedReason[];
}

/** A reason that fewer lines state is chance, even while requests suffer. */
const MIN_LINES = 3;

/** A cache has no name: its errors have its revision instead. */
const keyOf = ({ stated }: CountedRow): string =>
  stated?.reason.fault === 'watchCache'
    ? stated.reason.id
    : `${stated?.reason.id ?? ''} ${stated?.name ?? ''}`;

/** The reason of these rows, with a name only if all that have one agree. */
function statedIn(rows: readonly CountedRow[], reason: Reason): StatedReason {
  const names = new Set(rows.flatMap(({ stated }) => stated?.name || []));
  return { reason, name: names.size === 1 ? [...names].join() : '' };
}

/** One cause for each fault. `unexplained` are the symptoms whose requests state no reason. */
export function findStatedCauses<T extends Traffic>(
  input: CountedInput<T>,
  unexplained: readonly Symptom<T>[],
): StatedCause<T>[] {
  const traffic = input.traffic.filter(({ kind }) => kind !== 'healthCheck');
  const lines = new Set(input.statedLines);
  const answers = traffic.flatMap(({ rows }) => rows.filter(blamesServer));
  const causes = [...groupBy([...answers, ...lines], keyOf)].flatMap(([key, rows]) => {
    const reason = rows[0]?.stated?.reason;
    if (reason === undefined) return [];
    const answered = rows.filter((row) => !lines.has(row));
    const isOwn = (_: T, row: CountedRow): boolean => blamesServer(row) && keyOf(row) === key;
    const symptom = findSymptom(kindOf(answered), traffic, isOwn, input, reason.minCount);
    const logged = rows.filter((row) => lines.has(row));
    const episode = symptom?.episode ?? findEpisode(rows, input);
    const cause = { stated: statedIn(rows, reason), symptom, lines: countOf(logged), episode };
    const suffers = unexplained.some((each) => overlaps(each.episode, episode));
    const minLines = reason.minCount ?? (suffers ? MIN_LINES : AFFECTED.count);
    const isFound = symptom !== undefined || cause.lines >= minLines;
    return isFound ? [{ ...cause, kind: 'stated' as const, effects: [] }] : [];
  });
  return joinEffects(causes);
}

function kindOf(rows: readonly CountedRow[]): Symptom<Traffic>['kind'] {
  const most = (...outcomes: CountedRow['outcome'][]): boolean =>
    2 * countOf(rows.filter(({ outcome }) => outcomes.includes(outcome))) > countOf(rows);
  return most('served') ? 'slow' : most('throttled') ? 'throttled' : 'failing';
}

/** Whether `cause` is also why these requests suffer, although they do not say so. */
export function explains<T extends Traffic>(cause: StatedCause<T>, symptom: Symptom<T>): boolean {
  // An error that comes at once would name a webhook or an API too.
  const failsAtOnce = symptom.kind === 'failing' && symptom.meanMs < OBJECTIVE_MS.object;
  return (cause.stated.reason.fault === 'etcd' || !failsAtOnce) && reaches(cause, symptom);
}

/** The symptom is of the same time and the same resources. Everything needs etcd. */
function reaches<T extends Traffic>(cause: StatedCause<T>, symptom: Symptom<T>): boolean {
  if (!overlaps(cause.episode, symptom.episode)) return false;
  const resources = new Set(cause.symptom?.affected.map(({ traffic }) => traffic.resource));
  // One damaged object stops only the requests for its resource.
  if (cause.stated.reason.fault === 'etcd' && resources.size !== 1) return true;
  const same = symptom.affected.filter(({ traffic }) => resources.has(traffic.resource));
  return 2 * countOf(same.flatMap(({ rows }) => rows)) > symptom.count;
}

function isEffectOf<T extends Traffic>(effect: StatedCause<T>, cause: StatedCause<T>): boolean {
  const [{ fault }, name] = [effect.stated.reason, effect.stated.name];
  const causeFault = cause.stated.reason.fault;
  if (!overlaps(effect.episode, cause.episode) || causeFault === 'client') return false;
  if (fault === causeFault && name !== '' && fault !== 'watchCache')
    return name === cause.stated.name;
  if (fault !== causeFault && fault !== 'watchCache') return false;
  return (
    effect.symptom === undefined || cause.symptom === undefined || reaches(cause, effect.symptom)
  );
}

/** A cache cannot start without etcd or its conversion webhook, and one fault has several texts. */
function joinEffects<T extends Traffic>(all: readonly StatedCause<T>[]): StatedCause<T>[] {
  const placeOf = ({ stated: { reason, name } }: StatedCause<T>): number =>
    REASONS.indexOf(reason) +
    (reason.fault === 'watchCache' || (reason.fault === 'webhook' && name === '')
      ? REASONS.length
      : 0);
  const causes: StatedCause<T>[] = [];
  for (const each of all.toSorted((a, b) => placeOf(a) - placeOf(b))) {
    const at = causes.findIndex((cause) => isEffectOf(each, cause));
    const cause = causes[at];
    if (cause === undefined) causes.push(each);
    else {
      const symptom = cause.symptom ?? each.symptom;
      causes[at] = { ...cause, symptom, effects: [...cause.effects, each.stated] };
    }
  }
  const sizeOf = ({ symptom, lines }: StatedCause<T>): number => symptom?.count ?? lines;
  const isOfClient = ({ stated }: StatedCause<T>): number =>
    Number(stated.reason.fault === 'client');
  return causes.sort((a, b) => isOfClient(a) - isOfClient(b) || sizeOf(b) - sizeOf(a));
}

/** Healthy programs look for objects that may not exist, and meet conflicts. */
const isRefusal = ({ status, stated }: CountedRow): boolean =>
  stated === undefined
    ? status === 401 || status === 403 || status === 410
    : stated.reason.fault === 'client';

/** Nothing was served around the last refusal. */
function neverWorks({ rows }: Traffic): boolean {
  const end = rows.findLast(isRefusal)?.last ?? 0;
  return !rows.some(
    ({ outcome, first, last }) =>
      outcome === 'served' && first <= end && last >= end - MOMENT_MS / 2,
  );
}

/** One for each program and reason: it keeps sending what the server rightly refuses. */
export function findRefused<T extends Traffic>(input: CountedInput<T>): Symptom<T>[] {
  const refused = input.traffic.filter(
    ({ kind, rows }) => kind !== 'healthCheck' && rows.some(isRefusal),
  );
  return [...groupBy(refused, ({ sender }) => sender).values()]
    .flatMap((own) => {
      const refusals = own.flatMap(({ rows }) => rows.filter(isRefusal));
      const reasons = new Set(refusals.map(({ stated }) => stated?.reason));
      return [...reasons].flatMap((reason) => findRefusal(own, reason, input) ?? []);
    })
    .sort((a, b) => b.count - a.count);
}

function findRefusal<T extends Traffic>(
  own: readonly T[],
  reason: Reason | undefined,
  span: Span,
): Symptom<T> | undefined {
  const isOwn = (row: CountedRow): boolean => isRefusal(row) && row.stated?.reason === reason;
  // A conflict is solved by the next try. Other reasons hold for their objects, whatever else works.
  const isLasting = ({ rows }: T): boolean =>
    reason !== undefined && !rows.some((row) => isOwn(row) && row.status === 409);
  const traffic = own.filter((each) => isLasting(each) || neverWorks(each));
  const symptom = findSymptom('refused', traffic, (_, row) => isOwn(row), span, reason?.minCount);
  const lasts = symptom && (span.times === undefined || lengthOf(symptom.episode) >= MOMENT_MS);
  return lasts ? symptom : undefined;
}

/** The reason that most of these requests state, if there is one. */
export function reasonOf(rows: readonly CountedRow[]): StatedReason | undefined {
  for (const [reason, same] of groupBy(rows, ({ stated }) => stated?.reason)) {
    if (reason !== undefined && 2 * countOf(same) > countOf(rows)) return statedIn(same, reason);
  }
  return undefined;
}
