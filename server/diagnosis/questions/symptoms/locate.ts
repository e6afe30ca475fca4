/** Part of step 5: do the requests that suffer point to a webhook, to etcd or to the API server? */
import { sum } from '#common/collections/sum';
import { contrast, fastMs, fitsSlowEtcd, isOfSender, isWebhook, type Contrast } from './contrast';
import { LEASES, type CountedInput, type CountedRow, type Traffic } from '../model';
import { bucketStart, rowsWithin, widened } from '../traffic/periods';
import { countOf, hasFailed, isMost, msPerRequest, rowsOf, totalMs } from '../traffic/rows';
import { partsAroundPause, type Symptom } from './symptoms';
import { CALM_MS, FEW_REQUESTS, OBJECTIVE_MS, REACTION_MS } from '../tuning';

/** The part of the server that a symptom points to. */
export interface Location {
  readonly kind: 'webhook' | 'etcd' | 'apiServer';
  /**
   * How we know. `measured`: the input has the time spent there. `isolated`: only the requests with
   * the traits of `isolated` suffered. `compared`: reads, writes and cached reads were compared.
   * `guessed`: that comparison did not decide.
   */
  readonly clue: 'measured' | 'isolated' | 'compared' | 'guessed';
  readonly isolated?: Contrast;
}

/** Whether a fault's location is only inferred (`compared` or `guessed`), and not `measured` or `isolated`. */
export const isGuess = ({ clue }: Location): boolean => clue === 'compared' || clue === 'guessed';

/**
 * Decides whether a symptom comes from etcd, a webhook or the API server. Tries the measured time, the
 * comparison, and then a guess. Undefined if errors point nowhere.
 */
export function locate(symptom: Symptom, input: CountedInput): Location | undefined {
  const found = contrast(symptom, input);
  const isolated = found?.isIsolated === true ? found : undefined;
  const traitKinds = isolated?.traits.map((trait) => trait.kind) ?? [];
  const isFailing = symptom.kind === 'failing';
  if (spentMostIn('webhook', symptom) && !traitKinds.includes('webhook')) {
    return { kind: 'webhook', clue: 'measured' };
  }

  if (isolated === undefined) return locateByClass(symptom, input);

  // The finding about errors already names their program, or in a scrape their resource.
  if (isFailing && (traitKinds.includes('program') || input.isScrape === true)) return undefined;

  // Only the requests in one API server's log suffer.
  if (traitKinds.includes('file')) return { kind: 'apiServer', clue: 'isolated', isolated };
  if (spentMostIn('etcd', symptom)) return locateByClass(symptom, input);

  // A sender's reads wait in its priority level. Other slow requests may share a webhook.
  const isInServer = isFailing || (traitKinds.some(isOfSender) && !isolated.areAllWrites);
  return isolatedIn(isInServer ? 'apiServer' : 'webhook', isolated, symptom);
}

/** The location of a fault that only certain requests have: `kind`, unless they may have waited for a webhook. */
function isolatedIn(kind: Location['kind'], isolated: Contrast, symptom: Symptom): Location {
  const waited = symptom.kind === 'slow' || symptom.meanMs >= OBJECTIVE_MS.object;

  // Writes through a mutating webhook may have waited for a validating one: without its time, it is a guess.
  if (waited && isolated.traits.some(isWebhook) && !spentMostIn('webhook', symptom)) {
    return { kind: 'webhook', clue: 'compared', isolated };
  }

  return { kind, clue: 'isolated', isolated };
}

const spentMostIn = (part: 'etcd' | 'webhook', { kind, affected, rows }: Symptom): boolean =>
  kind === 'slow' && isMost(sum(affected.map(({ traffic }) => traffic.waits[part])), totalMs(rows));

/** Locates a fault by comparing three classes of request: reads from etcd, writes, and reads that need no etcd. */
function locateByClass(symptom: Symptom, input: CountedInput): Location | undefined {
  const classes = compareClasses(symptom, input);
  const { etcdReads, writes, cachedReads, cachedReadsNearby } = classes;

  // etcd cannot delay a read from the cache, so if those suffer too, the API server is at fault.
  const goesBeyondEtcd =
    etcdReads !== 'fine' && (cachedReads === 'suffer' || cachedReadsNearby === 'suffer');
  if (goesBeyondEtcd) return { kind: 'apiServer', clue: 'compared' };
  if (spentMostIn('etcd', symptom)) return { kind: 'etcd', clue: 'measured' };
  if (etcdReads === 'suffer' && cachedReads === 'fine') return { kind: 'etcd', clue: 'compared' };

  const badWrites = whichWrites(symptom, classes);
  if (badWrites === 'all' && etcdReads === 'fine') return { kind: 'etcd', clue: 'compared' };

  // A webhook that fails is named in the error, so only etcd is left.
  if (symptom.kind === 'failing') {
    const failsWidely = badWrites === 'all' || (etcdReads === 'suffer' && writes !== 'fine');
    return failsWidely ? { kind: 'etcd', clue: 'guessed' } : undefined;
  }

  // Short stalls of etcd also slow only some writes, but unlike a webhook they catch Leases.
  const sparesLeases = symptom.affected.every(({ traffic }) => traffic.resource !== LEASES);
  if (badWrites === 'some' && sparesLeases && (etcdReads === 'fine' || writes === 'fine')) {
    return { kind: 'webhook', clue: 'compared' };
  }

  // A stalled etcd holds requests for seconds. A starved server slows them all by a factor.
  return { kind: symptom.meanMs < OBJECTIVE_MS.object ? 'apiServer' : 'etcd', clue: 'guessed' };
}

/**
 * Replaces a guess about the whole server with an `isolated` location, if only certain requests were
 * slow while Kubernetes' own components used etcd without delay.
 */
export function checkGuess(location: Location, symptom: Symptom, input: CountedInput): Location {
  if (location.kind === 'webhook' || !isGuess(location) || symptom.kind !== 'slow') return location;

  const fastKubernetesRows = input.traffic
    .filter(({ sender, needsEtcd }) => sender.isKubernetes && needsEtcd)
    .flatMap(({ rows }) => rowsWithin(rows, symptom.episode, input))
    .filter(({ ms, timed }) => ms / timed < fastMs(symptom));
  if (countOf(fastKubernetesRows) < FEW_REQUESTS) return location;

  const isolated = contrast(symptom, input);
  if (isolated === undefined || isolated.traits.every(fitsSlowEtcd)) return location;

  const { suffering, others } = isolated;

  // Short stalls catch the most frequent requests, such as Kubernetes' Leases, but not all of them.
  // They may catch all of a brief batch, but then also the other requests of those moments.
  const fitsStalls = others.matching > 0 || suffering.count - suffering.matching >= FEW_REQUESTS;
  const hitsKubernetes = symptom.affected.some(({ traffic }) => traffic.sender.isKubernetes);
  if (hitsKubernetes && fitsStalls) return location;
  return isolatedIn('apiServer', isolated, symptom);
}

/** Splits slowness in two at a pause, if different kinds of request are slow before and after it. */
export function splitByTraits(symptom: Symptom, input: CountedInput): Symptom[] {
  const parts = symptom.kind === 'slow' ? partsAroundPause(symptom, input) : [];
  const found = parts.map((part) => contrast(part, input));
  const differ =
    found.some((each) => each?.isIsolated === true) &&
    new Set(found.map((each) => JSON.stringify(each?.traits))).size > 1;
  return differ && contrast(symptom, input)?.isIsolated !== true ? parts : [symptom];
}

/** How most resources of a class of requests fared. `unseen` if there was no such request. */
type ClassHealth = 'suffer' | 'fine' | 'unseen';

/** How each class of requests fared during a symptom. */
type Comparison = Record<'etcdReads' | 'writes' | 'cachedReads' | 'cachedReadsNearby', ClassHealth>;

function compareClasses(symptom: Symptom, input: CountedInput): Comparison {
  const bucketOf = ({ first }: CountedRow): number => bucketStart(first, input.bucketMs);
  const badBuckets = new Set(symptom.rows.map(bucketOf));
  const meanwhile = ({ rows }: Traffic): CountedRow[] =>
    rowsWithin(rows, symptom.episode, input).filter((row) => badBuckets.has(bucketOf(row)));

  // Reads without etcd are rare, so one that stalls between or shortly before slow buckets counts too.
  const nearby = ({ rows }: Traffic): CountedRow[] =>
    rowsWithin(rows, widened(symptom.episode, REACTION_MS, 0), input);
  const gets = input.traffic.filter(({ kind }) => kind === 'get');
  const cachedGets = gets.filter(({ needsEtcd }) => !needsEtcd);
  const etcdGets = gets.filter(({ needsEtcd }) => needsEtcd);
  const writes = input.traffic.filter(({ kind }) => kind === 'write');
  return {
    etcdReads: healthOf(etcdGets, meanwhile, symptom),
    writes: healthOf(writes, meanwhile, symptom),
    cachedReads: healthOf(cachedGets, meanwhile, symptom),
    cachedReadsNearby: healthOf(cachedGets, nearby, symptom),
  };
}

/** Whether all or only some writes suffer. Undefined unless the symptom is mostly of writes. */
function whichWrites(
  { affected, count }: Symptom,
  { etcdReads, writes }: Comparison,
): 'all' | 'some' | undefined {
  const affectedWrites = affected.filter(({ traffic }) => traffic.kind === 'write');
  if (!isMost(countOf(rowsOf(affectedWrites)), count) || etcdReads === 'suffer') return undefined;

  const resources = new Set(affectedWrites.map(({ traffic }) => traffic.resource));

  // Hardly any webhook is called for Leases.
  const isWidespread = resources.size > 1 || resources.has(LEASES);
  return writes === 'suffer' && isWidespread ? 'all' : 'some';
}

/** A resource suffers if one in this many of its requests does. */
const SUFFERS_FROM_ONE_IN = 3;
/** Slow requests without etcd weigh more: a stall catches few, and etcd cannot delay them. */
const WEIGHT_WITHOUT_ETCD = 3;

function healthOf(
  all: readonly Traffic[],
  select: (traffic: Traffic) => CountedRow[],
  symptom: Symptom,
): ClassHealth {
  const counts = new Map<string, readonly [bad: number, all: number]>();
  for (const traffic of all) {
    const rows = select(traffic).filter((row) => row.timed > 0 && row.outcome !== 'throttled');
    if (rows.length === 0) continue;

    // A read without etcd is normally faster, so it counts as slow sooner.
    const slowMs = traffic.needsEtcd
      ? fastMs(symptom)
      : (fastMs(symptom) * CALM_MS.get) / CALM_MS.write;
    const bad = rows.filter((row) =>
      symptom.kind === 'slow' ? msPerRequest(row) >= slowMs : hasFailed(row),
    );
    const weight = traffic.needsEtcd ? 1 : WEIGHT_WITHOUT_ETCD;
    const [badSoFar, allSoFar] = counts.get(traffic.resource) ?? [0, 0];
    counts.set(traffic.resource, [badSoFar + weight * countOf(bad), allSoFar + countOf(rows)]);
  }

  if (counts.size === 0) return 'unseen';

  const suffering = [...counts.values()].filter(([bad, sent]) => SUFFERS_FROM_ONE_IN * bad >= sent);
  return isMost(suffering.length, counts.size) ? 'suffer' : 'fine';
}
