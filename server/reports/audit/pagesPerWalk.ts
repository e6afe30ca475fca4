/** Joins the first and later pages of a caller's lists, which the log has as separate requests. */
import type { RequestGroup } from './callers';

/**
 * For each group of later pages, how many requests one of its walks took. Also for the first pages,
 * if each of them can have had a second one.
 */
export function pagesPerWalk(groups: readonly RequestGroup[]): Map<RequestGroup, number> {
  const walks = new Map<string, RequestGroup[]>();
  for (const group of groups.filter(({ shape }) => shape.verb === 'list' && shape.limit !== '0')) {
    const { resource, scope, labelSelector, fieldSelector, limit } = group.shape;
    const key = JSON.stringify([
      group.caller,
      resource,
      scope,
      labelSelector,
      fieldSelector,
      limit,
    ]);
    walks.set(key, [...(walks.get(key) ?? []), group]);
  }
  return new Map([...walks.values()].flatMap(withPages));
}

function withPages(groups: readonly RequestGroup[]): [RequestGroup, number][] {
  const count = (isContinued: boolean): number =>
    groups
      .filter(({ shape }) => shape.isContinued === isContinued && shape.resourceVersion !== '0')
      .reduce((sum, { requests }) => sum + requests, 0);
  const [first, later] = [Math.max(1, count(false)), count(true)];
  return groups
    .filter(({ shape }) => shape.isContinued || later >= first)
    .map((group) => [group, 1 + Math.max(1, later / first)]);
}
