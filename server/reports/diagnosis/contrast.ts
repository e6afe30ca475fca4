/**
 * Step 5 of a diagnosis: what sets the requests that suffered apart from the others of the same time?
 * The answer is a count. It says who suffers, not who is guilty.
 */
import { sum } from '../../common/sum';
import { isHalfOrMore, isMost } from './majority';
import {
  blamesServer,
  rowsOf,
  type ComparedPeriod,
  type ComparedRow,
  type CountedInput,
  type CountedRow,
  type Period,
  type Traffic,
  type TraitKind,
} from './model';
import { bucketStart, countOf, datesOf, rowsWithin } from './periods';
import { isSlow, type Symptom } from './symptoms';
import { AFFECTED, CALM_MS, FEW_REQUESTS, OBJECTIVE_MS, SLOWDOWN } from './tuning';

/** A request has the trait if it has one of the values. */
export interface Trait {
  readonly kind: TraitKind;
  readonly values: readonly string[];
}

/** Requests, and how many of them have all traits of a contrast. */
export interface Share {
  readonly count: number;
  readonly matching: number;
}

export interface Contrast extends Period {
  readonly kind: Symptom<Traffic>['kind'];
  /** From this duration on, a request counted as slow. Undefined if its duration did not decide. */
  readonly slowMs: number | undefined;
  /** Up to three traits, or none if all kinds of request suffer alike. */
  readonly traits: readonly Trait[];
  readonly suffering: Share;
  readonly others: Share;
  /** All requests that suffered are writes. */
  readonly isOfWrites: boolean;
  /** Similar requests without the traits were fine at the same moments, so the whole server was not at fault. */
  readonly isIsolated: boolean;
  /** Only a part of the symptom's time was compared. */
  readonly isPartial: boolean;
  /** The input has only counts for that time, without webhooks, groups and the like. */
  readonly isOfCounts: boolean;
}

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
export const isOfSender = (kind: TraitKind): boolean => OF_SENDER.some((each) => each === kind);
/** A webhook or a priority level is often set up for a few of these. */
const MAY_BE_SEVERAL: readonly TraitKind[] = ['resource', 'namespace', 'program'];
const MAX_VALUES = 3;
/** Of a request's groups or webhooks. The candidates of all kinds must fit 31 bits. */
const MAX_CANDIDATES = 7;
/** The share of the suffering requests that a trait needs to be tried, and to replace a guess. */
const MIN_SHARE = { candidate: 0.8, isolated: 0.9 } as const;
/**
 * A trait's gap is 1, less the share of the others that have it, less `perMiss` times the share of the
 * suffering requests that lack it, less `perValue` for each further value. Within `tie`, gaps are equal.
 */
const GAP = { min: 0.3, tie: 0.05, perMiss: 3, perValue: 0.04 } as const;
/** A smaller gap is enough if all suffering requests have the trait, and that is this unlikely. */
const MAX_CHANCE = 1e-6;

const valuesOf = ({ own, shared }: ComparedRow, kind: TraitKind): readonly string[] => {
  const value = own?.[kind] ?? shared[kind] ?? '';
  return typeof value !== 'string' ? value : value === '' ? [] : [value];
};

const has = (row: ComparedRow, { kind, values }: Trait): boolean =>
  valuesOf(row, kind).some((value) => values.includes(value));

const matches = (row: ComparedRow, traits: readonly Trait[]): boolean =>
  traits.every((trait) => has(row, trait));

const shareOf = (rows: readonly ComparedRow[], traits: readonly Trait[]): Share => ({
  count: countOf(rows),
  matching: countOf(rows.filter((row) => matches(row, traits))),
});

/** Undefined if no request of the symptom can be compared. */
export function contrast<T extends Traffic>(
  symptom: Symptom<T>,
  input: CountedInput<T>,
): Contrast | undefined {
  const period = datesOf(rowsOf(symptom.affected)) ?? { since: 0, until: input.times?.until ?? 0 };
  const single = period.since > 0 ? input.singleRequests?.(period) : undefined;
  const found =
    (single && compare(symptom, single, 1000)) ??
    compare(symptom, countsIn(period, input), input.bucketMs);
  return (
    found && { ...found, isPartial: found.since > period.since || found.until + 1 < period.until }
  );
}

/** The traits that any input shows. */
export function targetTraits({
  kind,
  resource,
  needsEtcd,
}: Pick<Traffic, 'kind' | 'resource' | 'needsEtcd'>): ComparedRow['shared'] {
  return {
    access: kind === 'write' ? kind : kind === 'other' ? '' : 'read',
    source: needsEtcd && (kind === 'get' || kind === 'write') ? 'etcd' : '',
    resource,
    apiGroup: resource.split('.').slice(1).join('.'),
    verb: kind === 'list' || kind === 'watch' ? kind : '',
  };
}

function countsIn(period: Period, input: CountedInput<Traffic>): ComparedPeriod {
  const { traffic, bucketMs } = input;
  const rows = traffic
    .filter(({ kind }) => kind !== 'healthCheck')
    .flatMap((each) => {
      const shared = each.traits ?? targetTraits(each);
      const own = input.isSummed ? each.rows : rowsWithin(each.rows, period, input);
      return own.map((row) => ({ ...row, shared }));
    });
  const [since, last] = [bucketStart(period.since, bucketMs), bucketStart(period.until, bucketMs)];
  return { since, until: last + bucketMs - 1, rows };
}

function compare(
  symptom: Symptom<Traffic>,
  compared: ComparedPeriod,
  momentMs: number,
): Omit<Contrast, 'isPartial'> | undefined {
  const { kind } = symptom;
  const { suffering, others, slowMs } = split(symptom, compared.rows);
  if (suffering.length === 0) return undefined;
  // Of traits that separate equally well, the first wins. Errors more often depend on the sender.
  const kinds = kind === 'slow' ? [...OF_TARGET, ...OF_SENDER] : [...OF_SENDER, ...OF_TARGET];
  const traits = findTraits(suffering, others, ['file', ...kinds]);
  const shares = { suffering: shareOf(suffering, traits), others: shareOf(others, traits) };
  const isOfWrites = suffering.every(({ shared }) => shared.access === 'write');

  const moments = new Set(suffering.map(({ first }) => bucketStart(first, momentMs)));
  // Fast reads do not clear etcd if mostly writes suffer: its disk may be slow.
  const isMostlyWrites = isMost(shareOf(suffering, [WRITES]).matching, shares.suffering.count);
  const spared = others.filter(
    (row) =>
      matches(row, isMostlyWrites ? [FROM_ETCD, WRITES] : [FROM_ETCD]) &&
      !matches(row, traits) &&
      moments.has(bucketStart(row.first, momentMs)) &&
      (kind !== 'slow' || row.ms / row.timed < fastMs(symptom)),
  );
  return {
    kind,
    since: compared.since,
    until: compared.until,
    slowMs,
    traits,
    ...shares,
    isOfWrites,
    isIsolated: isIsolated(traits, shares, countOf(spared)),
    isOfCounts: suffering[0]?.own === undefined,
  };
}

const WRITES: Trait = { kind: 'access', values: ['write'] };
const FROM_ETCD: Trait = { kind: 'source', values: ['etcd'] };

/** A time between those of calm and of slow requests. A request that takes less was not held up. */
export const fastMs = ({ meanMs }: Symptom<Traffic>): number =>
  Math.min(meanMs / SLOWDOWN, Math.sqrt(meanMs * CALM_MS.write));

/** Requests that suffered in another way are on neither side. */
function split(
  { kind, affected }: Symptom<Traffic>,
  all: readonly ComparedRow[],
): Record<'suffering' | 'others', ComparedRow[]> & Pick<Contrast, 'slowMs'> {
  const rows = rowsOf(affected);
  const reasons = new Set(rows.map(({ stated }) => stated));
  const statuses = new Set(rows.map(({ status }) => status));
  const late = rows.filter(({ ms, timed }) => isSlow(false, ms / timed));
  const isMild = kind === 'slow' && !isHalfOrMore(countOf(late), countOf(rows));
  const slowMs = isMild ? SLOWDOWN * CALM_MS.write : OBJECTIVE_MS.object;
  const isByDuration = kind === 'slow' && !rows.every(blamesServer);
  const wasSlow = ({ shared, ms, timed }: ComparedRow): boolean =>
    isSlow(shared.verb === 'list', ms / timed, slowMs);
  const hasSameAnswer = ({ stated, status, outcome }: CountedRow): boolean =>
    reasons.has(stated) && (kind === 'slow' || (statuses.has(status) && outcome !== 'served'));
  const suffers = (row: ComparedRow): boolean =>
    isByDuration ? wasSlow(row) && row.outcome !== 'throttled' : hasSameAnswer(row);
  const wasFine = (row: ComparedRow): boolean =>
    (row.outcome === 'served' || row.outcome === 'refused') && !wasSlow(row) && !suffers(row);

  const suffering = all.filter(suffers);
  // The duration of a watch says nothing, and a list may take long on a healthy server.
  const skipped = new Set(kind === 'slow' ? ['watch', 'list'] : ['watch']);
  for (const { shared } of suffering) skipped.delete(shared.verb ?? '');
  const others = all.filter(
    (row) =>
      wasFine(row) && !skipped.has(row.shared.verb ?? '') && (kind !== 'slow' || row.timed > 0),
  );
  return { suffering, others, slowMs: isByDuration ? slowMs : undefined };
}

/** The values of one kind that most of these requests have, alone or, for some kinds, together. */
function candidatesOf(suffering: readonly ComparedRow[], kind: TraitKind): Trait[] {
  const counts = new Map<string, number>();
  for (const row of suffering) {
    for (const value of valuesOf(row, kind))
      counts.set(value, (counts.get(value) ?? 0) + row.count);
  }
  const values = [...counts].sort(([, a], [, b]) => b - a).map(([value]) => value);
  const isUnion = MAY_BE_SEVERAL.includes(kind);
  return values
    .slice(0, isUnion ? MAX_VALUES : MAX_CANDIDATES)
    .map((value, i) => ({ kind, values: isUnion ? values.slice(0, i + 1) : [value] }))
    .filter((trait) => partOf(shareOf(suffering, [trait])) >= MIN_SHARE.candidate);
}

/**
 * Whether a mutating webhook may be where these requests suffered. A log names no validating webhook,
 * so one that fine requests passed too may only stand for the writes that another one holds up.
 */
function mayHoldUp(
  webhook: Trait,
  suffering: readonly ComparedRow[],
  others: readonly ComparedRow[],
): boolean {
  const passed = suffering.filter((row) => has(row, webhook));
  const suspect = countOf(passed.filter((row) => row.waitedElsewhere !== true));
  return suspect >= MIN_SHARE.candidate * (countOf(passed) + shareOf(others, [webhook]).matching);
}

const isWebhook = ({ kind }: Trait): boolean => kind === 'webhook';
const isWrites = ({ kind, values }: Trait): boolean => kind === 'access' && values[0] === 'write';

/** A slow etcd delays the requests that need it, and a slow disk only the writes. */
export const fitsSlowEtcd = (trait: Trait): boolean =>
  isWrites(trait) || (trait.kind === 'source' && trait.values[0] === 'etcd');

/** Reads the rows once, and returns a function that counts those with any choice of the candidates. */
function counterOf(
  rows: readonly ComparedRow[],
  candidates: readonly Trait[],
): (traits: readonly Trait[]) => Share {
  const bitsOf = (isSet: (trait: Trait) => boolean): number =>
    candidates.reduce((bits, trait) => 2 * bits + Number(isSet(trait)), 0);
  const counts = new Map<number, number>();
  for (const row of rows) {
    const bits = bitsOf((trait) => has(row, trait));
    counts.set(bits, (counts.get(bits) ?? 0) + row.count);
  }
  return (traits) => {
    const wanted = bitsOf((trait) => traits.includes(trait));
    const matching = sum(
      [...counts].map(([bits, count]) => ((bits & wanted) === wanted ? count : 0)),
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
  const [among, elsewhere] = [counterOf(suffering, candidates), counterOf(others, candidates)];
  const scored = [...candidates.map((trait) => [trait]), ...pairs, ...triples].flatMap((traits) => {
    const [missed, rest] = [1 - partOf(among(traits)), elsewhere(traits)];
    // Each further value must pay for itself, or any few requests would have something in common.
    const values = sum(traits.map((trait) => trait.values.length));
    const gap = 1 - GAP.perMiss * missed - partOf(rest) - GAP.perValue * (values - 1);
    // A trait of most others still counts if so many suffer that some would lack it by chance.
    const hasNoException = missed === 0 && partOf(rest) ** among(traits).count < MAX_CHANCE;
    const isChance =
      isMost(rest.matching, rest.count) && rest.count - rest.matching < AFFECTED.count;
    const size = isVague(traits) ? values + MAX_VALUES : values;
    return (gap < GAP.min && !hasNoException) || isChance
      ? []
      : [{ traits, gap, size, matching: rest.matching }];
  });
  const most = Math.max(...scored.map(({ gap }) => gap));
  const close = scored.filter(({ gap }) => gap >= most - GAP.tie).sort((a, b) => a.size - b.size);
  const fewest = Math.min(...close.map(({ matching }) => matching));
  // Take the simplest, unless it matches about twice as many of the others as the sharpest does.
  return close.find(({ matching }) => matching < 2 * fewest + FEW_REQUESTS)?.traits ?? [];
}

const partOf = ({ count, matching }: Share): number => matching / count;

function isIsolated(
  traits: readonly Trait[],
  { suffering, others }: Pick<Contrast, 'suffering' | 'others'>,
  spared: number,
): boolean {
  const exceptions = suffering.count - suffering.matching;
  if (partOf(suffering) < MIN_SHARE.isolated) return false;
  if (spared < FEW_REQUESTS || spared / (spared + exceptions) < MIN_SHARE.isolated) return false;
  // An API server may be slow now and then. Other traits fit short stalls of etcd by chance.
  return traits.some(({ kind }) => kind === 'file') || others.matching <= suffering.matching;
}
