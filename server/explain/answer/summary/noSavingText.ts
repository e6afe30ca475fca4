/** Says so if no change to a request would make it read less. */
import { thousands } from '#common/text/numbers';
import { ADVISED_LIMIT } from '#protocol/costs/cheaperList';
import { fitsOneResponse } from '#explain/cost/estimateCost';
import type { CheaperWay, KnownObjects, RequestCost } from '#explain/cost/model';
import type { CostedPlan } from '#explain/cost/plan';
import { excerpt } from '#explain/ways/excerpt';
import { kindPlural } from '../figureText';
import { mayBeRepeated } from './watchInstead';

/**
 * What is left to do about a list whose cheaper `ways` save no keys. Undefined if one of them may,
 * and for a request that reads only a part of its range.
 */
export function noSavingText(
  plan: CostedPlan,
  cost: RequestCost,
  known: KnownObjects,
  ways: readonly CheaperWay[],
): string | undefined {
  if (!isPlainWholeList(plan, known)) return undefined;

  const { asked, hasCache, list } = plan;
  const advice = `List less often, or ${asked.isKubectl ? 'watch with -w' : 'watch'}.`;
  if (hasCache) {
    const change = asked.isKubectl ? 'flag of kubectl' : 'change to this list';
    if (ways.length > 0 || mayGainFromPageSize(plan, cost)) return undefined;

    // A namespace or a selector may still save much, but returns other rows.
    return `No ${change} is known to save much for the same rows. ${advice}`;
  }

  if (ways.some((way) => savesKeys(cost, way))) return undefined;

  const objects = kindPlural(asked.resource) ?? excerpt(list.resource.name);
  const isInAllNamespaces = list.resource.namespaced === true && list.narrowed.namespace === '';
  const where = isInAllNamespaces ? 'in all namespaces' : 'here';
  const all = known.keys === undefined ? 'all of them' : `all ${thousands(known.keys)}`;
  return `Every list of ${objects} ${where} reads ${all}. ${advice}`;
}

/** Says so if every one of a list's cheaper `ways` returns other rows. */
export function fewerRowsText(ways: readonly CheaperWay[]): string | undefined {
  const dropsRows = ({ name, namespace }: CheaperWay): boolean =>
    name === 'indexedField' || (name === 'oneNamespace' && namespace === undefined);
  return ways.length > 0 && ways.every(dropsRows)
    ? 'Each of these ways narrows the list.'
    : undefined;
}

/** Whether a client lists a whole range, and could watch it instead. */
function isPlainWholeList(plan: CostedPlan, known: KnownObjects): boolean {
  const { asked, facts, kind } = plan;
  return mayBeRepeated(plan) && (kind === 'walk' || fitsOneResponse(asked, facts, known));
}

/** Whether another limit may help: a larger one saves requests, and none at all can keep a list in the cache. */
function mayGainFromPageSize({ way, laterWay, limit }: CostedPlan, cost: RequestCost): boolean {
  if (cost.requests?.high === 1) return false;
  return limit < ADVISED_LIMIT || (way === 'watchCache' && laterWay !== 'watchCache');
}

function savesKeys(before: RequestCost, { name, cost }: CheaperWay): boolean {
  // A namespace reads less, also if its objects were not counted.
  if (name === 'oneNamespace') return true;
  return (cost.etcd.keys?.likely ?? Infinity) < (before.etcd.keys?.likely ?? 0);
}
