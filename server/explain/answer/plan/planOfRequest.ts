/** Fills the cost plan of a list that has not run. */
import { isKeyPrefix } from '#common/text/keyPrefix';
import { pluralKind } from '#engine/kube/resources/pluralKind';
import { findResource } from '#engine/kube/resources/resources';
import type { CostPlan } from '#protocol/costs/costPlan';
import type { KnownObjects, RequestCost, SentCost } from '#explain/cost/model';
import type { CostedPlan } from '#explain/cost/plan';
import { askedFormat } from '#explain/cost/sizes';
import { toAmount, yourServer } from './yourLane';

/** Undefined for a request that is no list of an API server, such as a get, a watch or a prefix. */
export function planOfRequest(
  { asked, facts, kind, limit }: CostedPlan,
  { sent, requests, isPartial }: RequestCost,
  known: KnownObjects,
): CostPlan | undefined {
  const isList = kind === 'list' || kind === 'walk';
  if (!isList || isKeyPrefix(asked.resource)) return undefined;

  // A simulation that stopped early has only minimums.
  const { objects, [askedFormat(asked)]: bytes }: SentCost = isPartial ? {} : sent;
  const got = {
    ...(objects && { rows: toAmount(objects) }),
    ...(requests && !isPartial && { pages: toAmount(requests) }),
    ...(bytes && { bytes: toAmount(bytes) }),
    ...(asked.asksTable && { form: 'table' as const }),
    ...(kind === 'list' && limit > 0 && { limit }),
  };
  const { kind: one, resource = '' } = findResource(asked.resource)?.resource ?? {};
  const names = one ? { kind: { one, many: pluralKind(one, resource) } } : {};
  return {
    ran: 'neither',
    state: 'done',
    ...names,
    got,
    yours: yourServer(asked, facts, { known }),
  };
}
