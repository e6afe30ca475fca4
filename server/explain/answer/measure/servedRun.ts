/** What a list through an API server shows of its objects. */
import { exactly } from '#common/text/estimatedFigure';
import { activeFilters } from '#engine/lists/request';
import type { ServedTotal, ServerCounts } from '#protocol/costs/served';
import { planRequest, type CostedPlan } from '#explain/cost/plan';
import type { KnownObjects } from '#explain/cost/model';
import { findBasis } from './basis';
import type { Matches, StoredKeys } from '#explain/cost/estimateModel';
import type { ExplainRequest } from '#explain/ways/explainRequest';
import type { ServerFacts } from '#explain/facts/serverFacts';
import type { EstimateBasis } from '../summary/summary';

/**
 * Derives the counts and sizes for an estimate from a list through an API server. `run` is a
 * finished list, from its first object on. `sample` adds the counts and sizes that the run does not
 * show.
 */
export function servedBasis(
  asked: ExplainRequest,
  facts: ServerFacts,
  run: ServedTotal,
  sample?: StoredKeys,
): EstimateBasis {
  const before = findBasis(asked, facts, sample);

  // A short page suggests a proxy that hides rows, so the run's counts cannot be trusted.
  if (run.workedOut?.why === 'shortPage') return before;

  const { requests, returned, bytes } = run;
  const plan = planRequest(asked, facts)?.likely;
  const shown = keysOf(asked, plan, run);
  const seen = shown ?? Math.max(returned, checkedInEtcd(run) ?? 0);

  // The counts of the metrics may be old.
  const { resourceKeys = Infinity } = before.known;
  const isStale = shown === undefined && (before.known.keys ?? resourceKeys) < seen;
  const keys = isStale ? undefined : (shown ?? before.known.keys);
  const matches = keys === undefined ? undefined : matchesOf(run, keys, before.known.matches);
  const jsonBytes = exactly(returned > 0 ? bytes / returned : 0);
  const known: KnownObjects = {
    ...before.known,
    keys,
    matches,
    ...((isStale || resourceKeys < seen) && { resourceKeys: undefined }),
    ...(asked.namespace === '' && { resourceKeys: keys }),
    ...(returned > 0 && { jsonBytes }),
    ...(before.known.matchSizes && { matchSizes: { keys: returned, jsonBytes } }),
  };

  // After Next page, the run is neither the first page nor all of them.
  const isWholeRequest = requests === 1 || run.continue === '';
  const usesOthers = shown === undefined ? !isStale : matches && matches === before.known.matches;
  const others = usesOthers && before.text !== '' ? `, and ${before.text}` : '';
  return {
    known,
    text: `this run${others}`,
    ownReads: others === '' ? undefined : before.ownReads,
    ...(isWholeRequest && { sent: { objects: returned, bytes } }),
  };
}

/** The counters, unless they include lists of other clients. */
const ownCounts = ({ counts }: ServedTotal): ServerCounts | undefined =>
  counts?.otherLists === 0 ? counts : undefined;

/** The objects in the list's range; undefined if the run does not show them. */
function keysOf(
  asked: ExplainRequest,
  plan: CostedPlan | undefined,
  run: ServedTotal,
): number | undefined {
  if (run.workedOut?.etcd) return run.workedOut.etcd.keys;

  const isWhole = run.continue === '';
  if (activeFilters(asked).length === 0) {
    if (isWhole) return run.returned;
    if (run.remainingItemCount !== null) return run.returned + run.remainingItemCount;
  }

  const watchCache = ownCounts(run)?.watchCache;
  if (watchCache === undefined) return isWhole ? checkedInEtcd(run) : undefined;

  // The cache's counter equals the size of the range only if it scanned that range exactly once.
  const scansAll = scansOwnRange(plan) && (isWhole || !plan?.stopsScan);
  return run.requests === 1 && scansAll ? watchCache.evaluated : undefined;
}

function scansOwnRange(plan: CostedPlan | undefined): boolean {
  // An index scans fewer objects than the range has, and a scan of all namespaces scans more.
  if (plan === undefined || plan.index !== undefined) return false;
  return !plan.scansResource || plan.asked.namespace === '';
}

function matchesOf(
  run: ServedTotal,
  keys: number,
  sampled: Matches | undefined,
): Matches | undefined {
  const { returned } = run;
  if (keys === 0 || returned > keys) return undefined;

  if (run.continue === '') {
    return { kind: 'share', share: exactly(returned / keys), clustered: 'perhaps', counted: true };
  }

  const checked = checkedInEtcd(run);
  if (checked) return { kind: 'run', checkpoints: [{ keys: checked, matched: returned }] };

  // A page from the cache shows only that more objects match.
  if (sampled?.kind === 'known') return sampled.at.length > returned ? sampled : undefined;
  return sampled?.kind === 'share' && sampled.share.likely * keys > returned ? sampled : undefined;
}

function checkedInEtcd(run: ServedTotal): number | undefined {
  if (run.workedOut?.etcd) return run.workedOut.etcd.evaluated;

  const { etcd, watchCache } = ownCounts(run) ?? {};
  return watchCache ? undefined : etcd?.evaluated;
}
