/** Says from an explanation why or when an API server reads etcd for a list. */
import { upperFirst } from '#common/text/sentences';
import type { ServingWay } from '#protocol/costs/estimate';
import { snapshotBranch } from '#explain/cost/plan';
import { isFork, likelyPath, type Explanation, type Trail } from '#explain/ways/model';

const readsEtcd = (way: ServingWay): boolean => way !== 'watchCache' && way !== 'refused';

/** The unlikely conditions under which the list reads etcd. */
function conditions({ end }: Trail): string[] {
  if (!isFork(end)) return [];

  const { when, trail } = end.otherwise;
  const here = readsEtcd(likelyPath(trail).end.way) ? [when] : [];
  return [...here, ...conditions(end.likely.trail)];
}

/** Says why the watch cache is not used: the last of the likely decisions about it (rules C1 to C6). */
export function whyNotCached({ steps, end }: Trail): string | undefined {
  const later = isFork(end) ? whyNotCached(end.likely.trail) : undefined;
  if (later !== undefined) return later;
  if (isFork(end) && end.rule.startsWith('C')) return `Most likely, ${end.likely.when}.`;

  const text = steps.findLast(({ rule }) => rule.startsWith('C'))?.text;
  return text && upperFirst(text);
}

/** Clauses that follow "It reads etcd if". None unless the watch cache usually serves every page. */
export function etcdExceptions({ server, trail, following }: Explanation): string[] {
  const isCached = likelyPath(trail).end.way === 'watchCache';
  if (server === undefined || !isCached || snapshotBranch(trail)) return [];
  if (following && readsEtcd(likelyPath(following).end.way)) return [];

  const exceptions = ['the watch cache is turned off for this resource', ...conditions(trail)];
  const later = (following ? conditions(following) : [])
    .filter((when) => !exceptions.includes(when))
    .map((when) => `on a later page, ${when}`);
  return [...exceptions, ...later];
}
