/** If no client explains a symptom, the requests that suffer show where it comes from. */
import { sum } from '../../common/sum';
import { contrast, fastMs, fitsSlowEtcd, isOfSender, type Contrast } from './contrast';
import { isMost } from './majority';
import {
  hasFailed,
  LEASES,
  rowsOf,
  type CountedInput,
  type CountedRow,
  type Period,
  type Traffic,
} from './model';
import { isForOneObject } from './pace';
import { bucketStart, countOf, rowsWithin, widened } from './periods';
import { partsAroundPause, type Symptom } from './symptoms';
import { CALM_MS, FEW_REQUESTS, OBJECTIVE_MS, REACTION_MS } from './tuning';

export interface Location {
  readonly kind: 'webhook' | 'etcd' | 'apiServer';
  /**
   * How we know. `measured`: the input has the time spent there. `isolated`: only the requests with
   * the traits of `isolated` suffered. `compared`: other classes of request were fine, or not.
   * `guessed`: the input has no such other requests.
   */
  readonly clue: 'measured' | 'isolated' | 'compared' | 'guessed';
  readonly isolated?: Contrast;
}

/** Finds the part of the server that a symptom points to; undefined if its errors point nowhere. */
export function locate<T extends Traffic>(
  symptom: Symptom<T>,
  input: CountedInput<T>,
): Location | undefined {
  const { affected, kind } = symptom;
  const ms = sum(rowsOf(affected).map((row) => row.ms));
  const spentMostIn = (part: 'etcd' | 'webhook'): boolean =>
    kind === 'slow' && isMost(sum(affected.map(({ traffic }) => traffic.waits[part])), ms);
  const found = contrast(symptom, input);
  const isolated = found?.isIsolated === true ? found : undefined;
  const traits = isolated?.traits.map((trait) => trait.kind) ?? [];
  if (spentMostIn('webhook') && !traits.includes('webhook'))
    return { kind: 'webhook', clue: 'measured' };
  // The finding about errors already names their program, or in a scrape their resource.
  if (isolated && kind === 'failing' && (traits.includes('program') || input.isSummed === true))
    return undefined;
  if (isolated && (traits.includes('file') || !spentMostIn('etcd'))) {
    const isOfServer =
      traits.includes('file') ||
      kind === 'failing' ||
      (traits.some(isOfSender) && !isolated.isOfWrites);
    return { kind: isOfServer ? 'apiServer' : 'webhook', clue: 'isolated', isolated };
  }

  const compared = compareClasses(symptom, input);
  const { reads, others, othersNearby } = compared;
  const slowsAll = reads !== 'fine' && (others === 'suffer' || othersNearby === 'suffer');
  if (slowsAll) return { kind: 'apiServer', clue: 'compared' };
  if (spentMostIn('etcd')) return { kind: 'etcd', clue: 'measured' };
  if (reads === 'suffer' && others === 'fine') return { kind: 'etcd', clue: 'compared' };
  const writes = whichWrites(symptom, compared);
  if (writes === 'all' && reads === 'fine') return { kind: 'etcd', clue: 'compared' };
  // A webhook that fails is named in the error, so only etcd is left.
  if (kind === 'failing') {
    const failsWidely = writes === 'all' || (reads === 'suffer' && compared.writes !== 'fine');
    return failsWidely ? { kind: 'etcd', clue: 'guessed' } : undefined;
  }
  // Short stalls of etcd also slow only some writes, but unlike a webhook they catch Leases.
  const sparesLeases = affected.every(({ traffic }) => traffic.resource !== LEASES);
  if (writes === 'some' && sparesLeases && (reads === 'fine' || compared.writes === 'fine'))
    return { kind: 'webhook', clue: 'compared' };
  // A stalled etcd holds requests for seconds. A starved server slows them all by a factor.
  return { kind: symptom.meanMs < OBJECTIVE_MS.object ? 'apiServer' : 'etcd', clue: 'guessed' };
}

/**
 * Replaces a guess about the whole server with the count that contradicts it: only certain requests
 * were slow, while Kubernetes' own components used etcd without delay.
 */
export function checkGuess<T extends Traffic>(
  location: Location,
  symptom: Symptom<T>,
  input: CountedInput<T>,
): Location {
  const { kind, clue } = location;
  const isGuess = kind !== 'webhook' && (clue === 'compared' || clue === 'guessed');
  if (!isGuess || symptom.kind !== 'slow') return location;
  const fastOfKubernetes = input.traffic
    .filter(({ sender, needsEtcd }) => sender.isKubernetes && needsEtcd)
    .flatMap(({ rows }) => rowsWithin(rows, symptom.episode, input))
    .filter(({ ms, timed }) => ms / timed < fastMs(symptom));
  if (countOf(fastOfKubernetes) < FEW_REQUESTS) return location;
  const isolated = contrast(symptom, input);
  if (isolated === undefined || isolated.traits.every(fitsSlowEtcd)) return location;
  // Short stalls catch the most frequent requests, such as Kubernetes' Leases, but not all of them.
  const hitsKubernetes = symptom.affected.some(({ traffic }) => traffic.sender.isKubernetes);
  if (hitsKubernetes && isolated.others.matching > 0) return location;
  return { kind: 'apiServer', clue: 'isolated', isolated };
}

/** Splits slowness at a short pause if only some requests suffer on one side, and others on the other. */
export function splitByTraits<T extends Traffic>(
  symptom: Symptom<T>,
  input: CountedInput<T>,
): Symptom<T>[] {
  const parts = symptom.kind === 'slow' ? partsAroundPause(symptom, input) : [];
  const found = parts.map((part) => contrast(part, input));
  const differ =
    found.some((each) => each?.isIsolated === true) &&
    new Set(found.map((each) => JSON.stringify(each?.traits))).size > 1;
  return differ && contrast(symptom, input)?.isIsolated !== true ? parts : [symptom];
}

/** How most resources of a class of requests fared. `unseen` if none was asked for. */
type Health = 'suffer' | 'fine' | 'unseen';

/** How each class of requests fared during a symptom. `others` are reads that need no etcd. */
type Comparison = Readonly<Record<'reads' | 'writes' | 'others' | 'othersNearby', Health>>;

function compareClasses(symptom: Symptom<Traffic>, input: CountedInput<Traffic>): Comparison {
  const { episode, affected } = symptom;
  const bucketOf = ({ first }: CountedRow): number => bucketStart(first, input.bucketMs);
  const buckets = new Set(affected.flatMap(({ rows }) => rows.map(bucketOf)));
  const isMeanwhile = (row: CountedRow): boolean => buckets.has(bucketOf(row));
  const meanwhile = healthIn(symptom, input, episode, isMeanwhile);
  // Reads without etcd are rare, so one that stalls between or shortly before slow buckets counts too.
  const nearby = healthIn(symptom, input, widened(episode, REACTION_MS, 0), () => true);
  const needsEtcdToRead = ({ kind, needsEtcd }: Traffic): boolean => kind === 'get' && needsEtcd;
  const needsNoEtcd = ({ kind, needsEtcd }: Traffic): boolean => kind === 'get' && !needsEtcd;
  return {
    reads: meanwhile(needsEtcdToRead),
    writes: meanwhile(({ kind }) => kind === 'write'),
    others: meanwhile(needsNoEtcd),
    othersNearby: nearby(needsNoEtcd),
  };
}

/** Whether all or only some writes suffer. Undefined unless the symptom is mostly of writes. */
function whichWrites(
  { affected, count }: Symptom<Traffic>,
  { reads, writes }: Comparison,
): 'all' | 'some' | undefined {
  const written = affected.filter(({ traffic }) => traffic.kind === 'write');
  if (!isMost(countOf(rowsOf(written)), count) || reads === 'suffer') return undefined;
  const resources = new Set(written.map(({ traffic }) => traffic.resource));
  // Hardly any webhook is called for Leases.
  const isWide = resources.size > 1 || resources.has(LEASES);
  return writes === 'suffer' && isWide ? 'all' : 'some';
}

/** A resource suffers if one in this many of its requests does. */
const SUFFERS_FROM_ONE_IN = 3;
/** Slow requests without etcd weigh more: a stall catches few, and etcd cannot delay them. */
const WEIGHT_WITHOUT_ETCD = 3;

function healthIn<T extends Traffic>(
  symptom: Symptom<T>,
  input: CountedInput<T>,
  period: Period,
  isCompared: (row: CountedRow) => boolean,
): (isOfClass: (traffic: T) => boolean) => Health {
  const slowMs = fastMs(symptom);
  return (isOfClass) => {
    const counts = new Map<string, readonly [bad: number, all: number]>();
    for (const traffic of input.traffic.filter((each) => isForOneObject(each) && isOfClass(each))) {
      const rows = rowsWithin(traffic.rows, period, input).filter(
        (row) => row.timed > 0 && row.outcome !== 'throttled' && isCompared(row),
      );
      if (rows.length === 0) continue;
      const limit = traffic.needsEtcd ? slowMs : (slowMs * CALM_MS.get) / CALM_MS.write;
      const bad = rows.filter((row) =>
        symptom.kind === 'slow' ? row.ms / row.timed >= limit : hasFailed(row),
      );
      const weight = traffic.needsEtcd ? 1 : WEIGHT_WITHOUT_ETCD;
      const [before, all] = counts.get(traffic.resource) ?? [0, 0];
      counts.set(traffic.resource, [before + weight * countOf(bad), all + countOf(rows)]);
    }
    if (counts.size === 0) return 'unseen';
    const suffering = [...counts.values()].filter(([bad, all]) => SUFFERS_FROM_ONE_IN * bad >= all);
    return isMost(suffering.length, counts.size) ? 'suffer' : 'fine';
  };
}
