/** Part of step 4: if no client explains a symptom, which requests suffer shows where it comes from. */
import { sum } from '../../common/sum';
import { LEASES, type CountedInput, type Traffic } from './model';
import { countOf, periodOf } from './periods';
import { hasFailed, isForOneObject, type Symptom } from './symptoms';
import { BURST_MS, CALM_MS, OBJECTIVE_MS, RISE, SLOWDOWN, SUFFERING_ONE_IN } from './tuning';

export interface Location {
  readonly kind: 'webhook' | 'etcd' | 'apiServer';
  /**
   * How we know. `measured`: the input has the time spent there. `compared`: other requests were
   * fine, or not. `guessed`: the input has no such other requests.
   */
  readonly clue: 'measured' | 'compared' | 'guessed';
  /** For a webhook that is only suspected: the requests that were fine meanwhile. */
  readonly unaffected?: 'reads' | 'writes';
}

/** Undefined for server errors that point nowhere. */
export function locate<T extends Traffic>(
  symptom: Symptom<T>,
  input: CountedInput<T>,
): Location | undefined {
  const { affected, kind } = symptom;
  const ms = sum(affected.flatMap(({ rows }) => rows.map((row) => row.ms)));
  const spentMostIn = (part: 'etcd' | 'webhook'): boolean =>
    kind === 'slow' && sum(affected.map(({ traffic }) => traffic.waits[part])) > ms / 2;
  if (spentMostIn('webhook')) return { kind: 'webhook', clue: 'measured' };

  const compared = compareRequests(symptom, input);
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
  if (writes === 'some' && (reads === 'fine' || compared.writes === 'fine'))
    return { kind: 'webhook', clue: 'compared', unaffected: reads === 'fine' ? 'reads' : 'writes' };
  // A stalled etcd holds requests for seconds. A starved server slows them all by a factor.
  return { kind: symptom.meanMs < OBJECTIVE_MS.object ? 'apiServer' : 'etcd', clue: 'guessed' };
}

/** How most resources of a class of requests fared. `unseen` if none was asked for. */
type Fate = 'suffer' | 'fine' | 'unseen';

/** `others` are reads that need no etcd. */
type Comparison = Readonly<Record<'reads' | 'writes' | 'others' | 'othersNearby', Fate>>;

function compareRequests<T extends Traffic>(
  symptom: Symptom<T>,
  input: CountedInput<T>,
): Comparison {
  const periods = new Set(
    symptom.affected.flatMap(({ rows }) => rows.map((row) => periodOf(row, input))),
  );
  const meanwhile = fateIn(symptom, input, (period) => periods.has(period));
  // Reads without etcd are rare, so one that stalls between or shortly before slow periods counts too.
  const { first, last } = symptom.episode;
  const before = first - BURST_MS / input.timeline.bucketMs;
  const nearby = fateIn(symptom, input, (period) => period >= before && period <= last);
  const needsNoEtcd = ({ kind, needsEtcd }: T): boolean => kind === 'get' && !needsEtcd;
  return {
    reads: meanwhile(({ kind, needsEtcd }) => kind === 'get' && needsEtcd),
    writes: meanwhile(({ kind }) => kind === 'write'),
    others: meanwhile(needsNoEtcd),
    othersNearby: nearby(needsNoEtcd),
  };
}

/** Undefined unless the symptom is one of writes. */
function whichWrites(
  { affected, count }: Symptom<Traffic>,
  { reads, writes }: Comparison,
): 'all' | 'some' | undefined {
  const written = affected.filter(({ traffic }) => traffic.kind === 'write');
  const isMostlyWrites = 2 * sum(written.map(({ rows }) => countOf(rows))) > count;
  if (!isMostlyWrites || reads === 'suffer') return undefined;
  const resources = new Set(written.map(({ traffic }) => traffic.resource));
  // Hardly any webhook is called for Leases.
  const isWide = resources.size > 1 || resources.has(LEASES);
  return writes === 'suffer' && isWide ? 'all' : 'some';
}

function fateIn<T extends Traffic>(
  symptom: Symptom<T>,
  input: CountedInput<T>,
  isCompared: (period: number) => boolean,
): (isOfClass: (traffic: T) => boolean) => Fate {
  // Nearer to the suffering requests than to calm ones, as a ratio.
  const slowMs = Math.min(symptom.meanMs / SLOWDOWN, Math.sqrt(symptom.meanMs * CALM_MS.write));
  return (isOfClass) => {
    const counts = new Map<string, readonly [bad: number, all: number]>();
    for (const traffic of input.traffic.filter((each) => isForOneObject(each) && isOfClass(each))) {
      const rows = traffic.rows.filter((row) => row.timed > 0 && isCompared(periodOf(row, input)));
      if (rows.length === 0) continue;
      const limit = traffic.needsEtcd ? slowMs : (slowMs * CALM_MS.get) / CALM_MS.write;
      const bad = rows.filter((row) =>
        symptom.kind === 'slow' ? row.ms / row.timed >= limit : hasFailed(row),
      );
      // A server that stalls catches few of its quickest requests, and etcd cannot delay any of them.
      const weight = traffic.needsEtcd ? 1 : RISE;
      const [before, all] = counts.get(traffic.resource) ?? [0, 0];
      counts.set(traffic.resource, [before + weight * countOf(bad), all + countOf(rows)]);
    }
    if (counts.size === 0) return 'unseen';
    const suffering = [...counts.values()].filter(([bad, all]) => SUFFERING_ONE_IN * bad >= all);
    return 2 * suffering.length > counts.size ? 'suffer' : 'fine';
  };
}
