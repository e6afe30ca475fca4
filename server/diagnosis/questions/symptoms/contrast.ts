/**
 * Step 5 of a diagnosis: what sets the requests that suffered apart from the others of the same time?
 * The answer is a count. It says who suffers, not who is guilty.
 */
import { sum } from '#common/collections/sum';
import { totalsOf } from '../traffic/groups';
import type {
  ComparedPeriod,
  ComparedRow,
  CountedInput,
  CountedRow,
  Period,
  Traffic,
  TraitKind,
} from '../model';
import { bucketStart, datesOf, rowsWithin } from '../traffic/periods';
import {
  blamesServer,
  countOf,
  isHalfOrMore,
  isMost,
  meanMs,
  msPerRequest,
  totalMs,
} from '../traffic/rows';
import { isSlow, type Symptom } from './symptoms';
import { AFFECTED, CALM_MS, FEW_REQUESTS, MIN_SLOW_MS, OBJECTIVE_MS, SLOWDOWN } from '../tuning';

/** A request has the trait if it has one of the values. */
export interface Trait {
  readonly kind: TraitKind;
  readonly values: readonly string[];
}

/** Requests, and how many of them have all traits of a contrast. */
export interface MatchCount {
  readonly count: number;
  readonly matching: number;
}

export interface Contrast extends Period {
  readonly kind: Symptom['kind'];
  /** From this duration on, a request counted as slow. Undefined if its duration did not decide. */
  readonly slowMs: number | undefined;
  /** Up to three traits, or none if all kinds of request suffer alike. */
  readonly traits: readonly Trait[];
  readonly suffering: MatchCount;
  readonly others: MatchCount;
  /** All requests that suffered are writes. */
  readonly areAllWrites: boolean;
  /** Similar requests without the traits were fine at the same moments, so the whole server was not at fault. */
  readonly isIsolated: boolean;
  /** Only a part of the symptom's time was compared. */
  readonly isPartial: boolean;
  /** The input has only counts for that time, without webhooks, groups and the like. */
  readonly hasOnlyCounts: boolean;
}

/** The traits of what a request is for, and of who sends it. `origin`: Kubernetes itself, or another client. */
const OF_TARGET = [
  'access',
  'source',
  'webhook',
  'resource',
  'apiGroup',
  'namespace',
  'verb',
] as const;
const OF_SENDER = ['program', 'user', 'group', 'address', 'origin'] as const;
export const isOfSender = (kind: string): boolean => OF_SENDER.some((each) => each === kind);
/** A trait of these kinds may have several values: a webhook is often set up for a few resources. */
const MAY_BE_SEVERAL: readonly TraitKind[] = ['resource', 'namespace', 'program'];
const MAX_VALUES = 3;
/** Values to try of `webhook` and of `group`. */
const MAX_CANDIDATES = 7;
/** The share of the suffering requests that a trait needs to be tried, and for `isIsolated`. */
const MIN_SHARE = { candidate: 0.8, isolated: 0.9 } as const;
/** A webhook is a suspect if this share of the requests through it suffered. */
const MIN_HELD_UP_SHARE = 0.8;
/** In a tie, vague traits count as this many more values. */
const VAGUE_PENALTY = 3;
/**
 * Traits score 1 if all suffering requests have them and no others do. They lose the share of the
 * others that have them, `perMiss` times the share of the suffering that lack them, and `perValue` for
 * each further value. Below `min` they tell nothing, and scores within `tie` count as equal.
 */
const SCORE = { min: 0.3, tie: 0.05, perMiss: 3, perValue: 0.04 } as const;
/** A lower score is enough if all suffering requests have the traits, and chance explains that less often than this. */
const MAX_CHANCE = 1e-6;
/** Simpler traits win a tie, unless they match this many times as many of the other requests. */
const MAX_EXTRA_MATCHES = 2;
/** Single requests count as simultaneous if they begin in the same second. */
const SECOND_MS = 1000;

/** A row's values for one kind of trait, as a list. Empty if it has none. */
const valuesOf = ({ own, shared }: ComparedRow, kind: TraitKind): readonly string[] => {
  const value = own?.[kind] ?? shared[kind] ?? '';
  if (typeof value !== 'string') return value;
  return value === '' ? [] : [value];
};

const has = (row: ComparedRow, { kind, values }: Trait): boolean =>
  valuesOf(row, kind).some((value) => values.includes(value));

const matches = (row: ComparedRow, traits: readonly Trait[]): boolean =>
  traits.every((trait) => has(row, trait));

const countWith = (rows: readonly ComparedRow[], traits: readonly Trait[]): MatchCount => ({
  count: countOf(rows),
  matching: countOf(rows.filter((row) => matches(row, traits))),
});

/** Finds what sets a symptom's requests apart from those that were fine then. Undefined if none can be compared. */
export function contrast(
  symptom: Symptom,
  input: CountedInput,
  skipped?: TraitKind,
): Contrast | undefined {
  const period = datesOf(symptom.rows) ?? { since: 0, until: input.times?.until ?? 0 };
  const single = period.since > 0 ? input.singleRequests?.(period) : undefined;
  const found =
    (single && contrastIn(symptom, single, SECOND_MS, skipped)) ??
    contrastIn(symptom, countsIn(period, input), input.bucketMs);
  return (
    found && { ...found, isPartial: found.since > period.since || found.until + 1 < period.until }
  );
}

/**
 * The mean time of a symptom's slow requests: those that are for its resources or blame etcd. Prefers
 * single requests, since its rows may have fast ones too.
 */
export function slowMeanMs(symptom: Symptom, input: Pick<CountedInput, 'singleRequests'>): number {
  const period = symptom.kind === 'slow' ? datesOf(symptom.rows) : undefined;
  const all = (period && input.singleRequests?.(period)?.rows) ?? [];
  const resources = new Set(symptom.affected.map(({ traffic }) => traffic.resource));
  const isOwn = ({ shared, stated }: ComparedRow): boolean =>
    resources.has(shared.resource ?? '') || stated?.reason.fault === 'etcd';
  return meanMs(split(symptom, all.filter(isOwn)).suffering) || symptom.meanMs;
}

function accessOf(kind: Traffic['kind']): string {
  if (kind === 'write') return 'write';
  return kind === 'other' ? '' : 'read';
}

/** The traits that follow from a request's kind and resource, which both logs and scrapes show. */
export function targetTraits({
  kind,
  resource,
  needsEtcd,
}: Pick<Traffic, 'kind' | 'resource' | 'needsEtcd'>): ComparedRow['shared'] {
  return {
    access: accessOf(kind),
    source: needsEtcd && (kind === 'get' || kind === 'write') ? 'etcd' : '',
    resource,
    apiGroup: resource.split('.').slice(1).join('.'),
    verb: kind === 'list' || kind === 'watch' ? kind : '',
  };
}

/** The counted rows of a period, for an input without single requests. */
function countsIn(period: Period, input: CountedInput): ComparedPeriod {
  const { traffic, bucketMs } = input;
  const rows = traffic
    .filter(({ kind }) => kind !== 'healthCheck')
    .flatMap((each) => {
      const shared = each.traits ?? targetTraits(each);
      const own = input.isScrape ? each.rows : rowsWithin(each.rows, period, input);
      return own.map((row) => ({ ...row, shared }));
    });
  const [since, last] = [bucketStart(period.since, bucketMs), bucketStart(period.until, bucketMs)];
  return { since, until: last + bucketMs - 1, rows };
}

/** Finds the traits that set the requests with a symptom apart from the others. Undefined if none has the symptom. */
function contrastIn(
  symptom: Symptom,
  compared: ComparedPeriod,
  bucketMs: number,
  skipped?: TraitKind,
): Omit<Contrast, 'isPartial'> | undefined {
  const { kind } = symptom;
  const { suffering, others, slowMs } = split(symptom, compared.rows);
  if (suffering.length === 0) return undefined;

  // Of traits that separate equally well, the first wins. Errors more often depend on the sender.
  const kinds = kind === 'slow' ? [...OF_TARGET, ...OF_SENDER] : [...OF_SENDER, ...OF_TARGET];
  const traits = findTraits(suffering, others, ['file', ...kinds.filter((one) => one !== skipped)]);
  const counts = { suffering: countWith(suffering, traits), others: countWith(others, traits) };
  const areAllWrites = suffering.every(({ shared }) => shared.access === 'write');

  const badBuckets = new Set(suffering.map(({ first }) => bucketStart(first, bucketMs)));

  // Fast reads do not clear etcd if mostly writes suffer: its disk may be slow.
  const isMostlyWrites = isMost(countWith(suffering, [WRITES]).matching, counts.suffering.count);
  const needingEtcd = isMostlyWrites ? [FROM_ETCD, WRITES] : [FROM_ETCD];

  // The spared requests needed etcd in the same moments as the suffering ones, and were fine.
  const spared = others.filter((row) => {
    if (!matches(row, needingEtcd) || matches(row, traits)) return false;

    const isSimultaneous = badBuckets.has(bucketStart(row.first, bucketMs));
    if (!isSimultaneous) return false;
    return kind !== 'slow' || msPerRequest(row) < fastMs(symptom);
  });
  return {
    kind,
    since: compared.since,
    until: compared.until,
    slowMs,
    traits,
    ...counts,
    areAllWrites,
    isIsolated: isIsolated(traits, counts, countOf(spared)),
    hasOnlyCounts: suffering[0]?.own === undefined,
  };
}

const WRITES: Trait = { kind: 'access', values: ['write'] };
const FROM_ETCD: Trait = { kind: 'source', values: ['etcd'] };

/** The milliseconds below which a request counts as not held up by this slowness. */
export const fastMs = ({ meanMs: ms }: Symptom): number =>
  // The root lies halfway, as a ratio, between a calm answer and these slow ones.
  Math.min(ms / SLOWDOWN, Math.sqrt(ms * CALM_MS.write));

/** Finds the requests with this symptom, and those that were fine. Drops all other requests. */
function split(
  { kind, rows }: Symptom,
  all: readonly ComparedRow[],
): Record<'suffering' | 'others', ComparedRow[]> & Pick<Contrast, 'slowMs'> {
  const reasons = new Set(rows.map(({ stated }) => stated));
  const statuses = new Set(rows.map(({ status }) => status));
  const late = rows.filter((row) => msPerRequest(row) >= OBJECTIVE_MS.object);

  // If most of the slow requests still meet the objective, a lower limit must set them apart,
  // unless the late ones are an incident by themselves, and took most of the time.
  const lateOnesDominate = countOf(late) >= AFFECTED.count && isMost(totalMs(late), totalMs(rows));
  const isMild =
    kind === 'slow' && !isHalfOrMore(countOf(late), countOf(rows)) && !lateOnesDominate;
  const slowMs = isMild ? MIN_SLOW_MS : OBJECTIVE_MS.object;

  // If all slow requests state a reason, that reason selects them instead of their duration.
  const isByDuration = kind === 'slow' && !rows.every(blamesServer);
  const wasSlow = ({ shared, ms, timed }: ComparedRow): boolean =>
    isSlow(shared.verb === 'list', ms / timed, slowMs);
  const hasSameAnswer = ({ stated, status, outcome }: CountedRow): boolean =>
    reasons.has(stated) && (kind === 'slow' || (statuses.has(status) && outcome !== 'served'));
  const suffers = (row: ComparedRow): boolean =>
    isByDuration ? wasSlow(row) && row.outcome !== 'throttled' : hasSameAnswer(row);
  const wasFine = (row: ComparedRow): boolean =>
    (row.outcome === 'served' || row.outcome === 'refused') && !wasSlow(row) && !suffers(row);

  // A scrape of /metrics or an exec may take long on a healthy server, so its duration is no symptom.
  const isExpectedLong = (row: ComparedRow): boolean => isByDuration && row.shared.access === '';
  const suffering = all.filter((row) => suffers(row) && !isExpectedLong(row));

  // The duration of a watch says nothing, and a list may take long on a healthy server.
  const skipped = new Set(kind === 'slow' ? ['watch', 'list'] : ['watch']);
  for (const { shared } of suffering) skipped.delete(shared.verb ?? '');
  const isComparable = ({ shared, timed }: ComparedRow): boolean => {
    if (skipped.has(shared.verb ?? '')) return false;

    // A request without a duration is not known to be fast.
    return kind !== 'slow' || timed > 0;
  };

  const others = all.filter((row) => wasFine(row) && isComparable(row));
  return { suffering, others, slowMs: isByDuration ? slowMs : undefined };
}

/** The values of one kind that most of these requests have, alone or, for some kinds, together. */
function candidatesOf(suffering: readonly ComparedRow[], kind: TraitKind): Trait[] {
  const counts = suffering.flatMap((row) =>
    valuesOf(row, kind).map((value) => [value, row.count] as const),
  );
  const values = totalsOf(counts).map(([value]) => value);
  const isUnion = MAY_BE_SEVERAL.includes(kind);
  return values
    .slice(0, isUnion ? MAX_VALUES : MAX_CANDIDATES)
    .map((value, i) => ({ kind, values: isUnion ? values.slice(0, i + 1) : [value] }))
    .filter((trait) => shareOf(countWith(suffering, [trait])) >= MIN_SHARE.candidate);
}

/**
 * Whether most requests through this mutating webhook suffered, and may have waited in it. If many were
 * fine, the cause may be a validating webhook for some of the same writes, which a log never names.
 */
function mayHoldUp(
  webhook: Trait,
  suffering: readonly ComparedRow[],
  others: readonly ComparedRow[],
): boolean {
  const passed = suffering.filter((row) => has(row, webhook));
  const suspect = countOf(passed.filter((row) => row.waitedElsewhere !== true));
  return suspect >= MIN_HELD_UP_SHARE * (countOf(passed) + countWith(others, [webhook]).matching);
}

export const isWebhook = ({ kind }: Trait): boolean => kind === 'webhook';
const isWrites = ({ kind, values }: Trait): boolean => kind === 'access' && values[0] === 'write';

/** Whether etcd could explain a trait: a slow etcd delays the requests that need it, and a slow disk only the writes. */
export const fitsSlowEtcd = (trait: Trait): boolean =>
  isWrites(trait) || (trait.kind === 'source' && trait.values[0] === 'etcd');

/** Reads the rows once, and returns a function that counts those with any choice of the candidates. */
function counterOf(
  rows: readonly ComparedRow[],
  candidates: readonly Trait[],
): (traits: readonly Trait[]) => MatchCount {
  // A key has a 1 in the place of each candidate that its rows have.
  const counts = new Map<string, number>();
  for (const row of rows) {
    const key = candidates.map((trait) => (has(row, trait) ? '1' : '0')).join('');
    counts.set(key, (counts.get(key) ?? 0) + row.count);
  }

  return (traits) => {
    const places = traits.map((trait) => candidates.indexOf(trait));
    const matching = sum(
      [...counts].map(([key, count]) => (places.every((at) => key[at] === '1') ? count : 0)),
    );
    return { count: sum(counts.values()), matching };
  };
}

/** Whether traits tell a reader little: all service accounts, or a sender in a pair. These lose a tie. */
const isVague = (traits: readonly Trait[]): boolean =>
  traits.some(({ kind, values }) =>
    traits.length > 1 ? isOfSender(kind) : values.includes('system:serviceaccounts'),
  );

/** Finds the trait, or else the few traits, whose shares on the two sides differ most. */
function findTraits(
  suffering: readonly ComparedRow[],
  others: readonly ComparedRow[],
  kinds: readonly TraitKind[],
): readonly Trait[] {
  if (Math.min(countOf(suffering), countOf(others)) < FEW_REQUESTS) return [];

  const candidates = kinds
    .flatMap((kind) => candidatesOf(suffering, kind))
    .filter((trait) => !isWebhook(trait) || mayHoldUp(trait, suffering, others));
  const pairs = candidates
    .flatMap((trait, i) => candidates.slice(0, i).map((first) => [first, trait]))
    .filter((pair) => !pair.some(isWebhook));

  // An admission webhook selects writes by both resource and namespace.
  const triples = pairs
    .filter((pair) => pair.map(({ kind }) => kind).join() === 'resource,namespace')
    .flatMap((pair) => candidates.filter(isWrites).map((writes) => [writes, ...pair]));
  const [inSuffering, inOthers] = [counterOf(suffering, candidates), counterOf(others, candidates)];
  const scored = [...candidates.map((trait) => [trait]), ...pairs, ...triples].flatMap(
    (traits) => scoreTraits(traits, inSuffering(traits), inOthers(traits)) ?? [],
  );
  const best = Math.max(...scored.map(({ score }) => score));
  const tied = scored.filter(({ score }) => score >= best - SCORE.tie);
  const fewest = Math.min(...tied.map(({ otherMatches }) => otherMatches));
  const simplest = tied
    .sort((a, b) => a.complexity - b.complexity)
    .find(({ otherMatches }) => otherMatches < MAX_EXTRA_MATCHES * fewest + FEW_REQUESTS);
  return simplest?.traits ?? [];
}

/** Scores how well the traits set the suffering requests apart from the others. Undefined if they do not. */
function scoreTraits(traits: readonly Trait[], suffering: MatchCount, others: MatchCount) {
  const missed = 1 - shareOf(suffering);

  // Each further value must pay for itself, or any few requests would have something in common.
  const values = sum(traits.map((trait) => trait.values.length));
  const score = 1 - SCORE.perMiss * missed - shareOf(others) - SCORE.perValue * (values - 1);

  // Keep a common trait if every suffering request has it, and they are too many for a coincidence.
  const hasNoException = missed === 0 && shareOf(others) ** suffering.count < MAX_CHANCE;

  // If nearly every request has the traits, too few lack them to compare with.
  const fewOthersLackIt =
    isMost(others.matching, others.count) && others.count - others.matching < AFFECTED.count;
  if ((score < SCORE.min && !hasNoException) || fewOthersLackIt) return undefined;

  const complexity = isVague(traits) ? values + VAGUE_PENALTY : values;
  return { traits, score, complexity, otherMatches: others.matching };
}

const shareOf = ({ count, matching }: MatchCount): number => matching / count;

/** Whether nearly all suffering requests have the traits, and nearly all without them were spared. */
function isIsolated(
  traits: readonly Trait[],
  { suffering, others }: Pick<Contrast, 'suffering' | 'others'>,
  spared: number,
): boolean {
  const exceptions = suffering.count - suffering.matching;
  if (shareOf(suffering) < MIN_SHARE.isolated) return false;
  if (spared < FEW_REQUESTS || spared / (spared + exceptions) < MIN_SHARE.isolated) return false;

  // If most requests with the traits were fine, short stalls of etcd may have caught the rest by chance.
  // A log file is the exception: one API server may well be slow only now and then.
  return traits.some(({ kind }) => kind === 'file') || others.matching <= suffering.matching;
}
