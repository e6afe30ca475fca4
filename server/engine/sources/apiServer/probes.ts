/** Requests for one row, whose continue token shows who serves such a list. */
import type { ListTarget } from '#engine/lists/targets/target';
import { capabilitiesOf } from '#engine/store/cache/versions/capabilities';
import { defaultGates } from '#engine/store/cache/versions/gates';
import { isCachedByDefault } from '#engine/store/cache/versions/serverDescription';
import { nearestVersion } from '#engine/store/cache/versions/version';

/**
 * Matches every object, so etcd reads only one. A cache that is still filling answers a list with a
 * selector with 429, where it would leave a plain one to etcd.
 */
export const PROBE = { labelSelector: '!etcd-list.invalid/probe' } as const;

/** How long an answer waits for all our requests for one row, which only add a remark to it. */
export const OWN_REQUESTS_MS = 5000;

/** Any watch cache serves this, and unlike `resourceVersion=0`, it keeps to the limit. */
export const ANY_REVISION = { resourceVersion: '1', resourceVersionMatch: 'NotOlderThan' } as const;

/** The release of the program that stores a resource. Empty if that may be an aggregated API, which has its own. */
export const storingRelease = ({ servedBy }: ListTarget, release = ''): string =>
  servedBy === 'otherServer' || servedBy === 'unknown' ? '' : release;

/** Whether a probe can show more than the rules do, for a list's first page or for a later one. */
export function isWorthProbing(
  { groupResource }: ListTarget,
  release: string,
  page: 'first' | 'later',
): boolean {
  const version = nearestVersion(release);
  if (version === undefined || !capabilitiesOf(version).marksCacheTokens) return false;
  if (!isCachedByDefault(groupResource, version)) return false;
  return page === 'first' || defaultGates(version).ListFromCacheSnapshot;
}
